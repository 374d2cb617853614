/**
 * Signs a new record whenever a mirrored collection of this archive has changed. A collection is published from the
 * moment that a peer asks for it in this process, so a restored archive signs nothing before it has heard its mirrors.
 */

import { randomBytes } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { COLLECTION_IMAGE } from "../../../archive/collections/collection-images.ts";
import { DESCRIPTION } from "../../../archive/collections/collection-list.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { untilAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { type Permit, Semaphore } from "../../../platform/limits/semaphore.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { blocksOf, type FeedBlock, type FeedEntry, mergedEntries } from "../../../protocol/collection-feed.ts";
import {
  beforeDeletion,
  type CollectionRecord,
  type KnownMirror,
  needsCustody,
  rulesVersionOf,
  signCollectionRecord,
} from "../../../protocol/collection-record.ts";
import { isAhead, needsNewVersion, nextVersion } from "../../../protocol/signed-versions.ts";
import type { NodeKeys } from "../../identity/key-files.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";
import { PUBLISHED_KINDS } from "./change-edits.ts";
import type { Confirmations } from "./confirmations.ts";
import { FeedTracker, type TrackerParts } from "./feed-tracker.ts";
import { versionEdit, versionsAbove } from "./known-versions.ts";
import {
  contributorsOf,
  deletedContent,
  type OwnerPeers,
  type RecordContent,
  recordContent,
  relayedEntry,
  trashedContent,
  wireHandovers,
} from "./record-content.ts";
import { type WatchedPeers, watchedPeers } from "./watched-peers.ts";

export interface PublisherParts extends TrackerParts {
  readonly services: TrackerParts["services"] &
    Pick<ArchiveServices, "settings" | "collectionList" | "withdrawnPages" | "mirrorStates">;
  readonly confirmations: Pick<Confirmations, "of" | "editsToKeep">;
  readonly store: RecordStore;
  readonly keys: () => Pick<NodeKeys, "nodeId" | "serviceKey" | "delegation">;
  readonly peers: OwnerPeers;
  /** Gets the reason of a failed pass, and `undefined` after one that succeeded. */
  readonly report: (problem: string | undefined) => void;
}

export interface PublishOptions {
  /** A peer that mirrors the collection. */
  readonly mirror?: Pick<KnownMirror, "node_id" | "collection"> | undefined;
  /** A peer that asks for the record, and whether it promises to enforce the rules. */
  readonly follower?: { readonly nodeId: string; readonly enforces: boolean } | undefined;
  /** A peer that an administrator admits, even if the collection is restricted. */
  readonly admitted?: string;
  /** Signs even if nothing has changed. */
  readonly isForced?: boolean;
}

type FeedHead = CollectionRecord["feed"];

interface ExtendedFeed {
  readonly feed: FeedHead;
  /** Whether withdrawals were added or ended. */
  readonly hasWithdrawals: boolean;
}

interface Published {
  readonly tracker: FeedTracker;
  /** The blocks from this position on are small, and not merged yet. */
  tailStart: number;
}

/** Changes within this time share a version. */
const PAUSE_MS = 400;
/** For changes that raise no event, such as a new key or a peer's new address. */
const CHECK_MS = 5_000;
/** Between two passes over all collections while nothing changes. */
const IDLE_PASS_MS = 600_000;
const MERGE_BLOCKS = 256;

export class Publisher implements Component {
  readonly name = "collection records";
  readonly #parts: PublisherParts;
  readonly #watched: WatchedPeers;
  readonly #lifetime = new AbortController();
  readonly #locks = new Semaphore();
  /** Without a value until the next pass has compared everything. */
  readonly #active = new Map<string, Published | undefined>();
  /** By collection: the versions that a lower one has replaced. Holders may have them. */
  readonly #replaced = new Map<string, readonly number[]>();
  #changed = Promise.withResolvers<void>();
  #running: Promise<unknown> = Promise.resolve();

  constructor(parts: PublisherParts) {
    this.#watched = watchedPeers(parts.peers);
    this.#parts = { ...parts, peers: this.#watched.peers };
    const { edits, settings } = parts.services;
    for (const kind of PUBLISHED_KINDS) {
      edits.cached(kind).onChange((changed) => {
        for (const published of this.#active.values()) for (const edit of changed) published?.tracker.touch(edit);
        this.wake();
      });
    }
    for (const kind of [DESCRIPTION, COLLECTION_IMAGE]) edits.cached(kind).onChange(this.wake);
    parts.services.collectionList.handovers.onChange(this.wake);
    for (const kind of ["collections", "policies", "crawls", "sites"] as const) settings.onChange(kind, this.wake);
  }

  readonly wake = (): void => this.#changed.resolve();

  async start(): Promise<void> {
    const { signal } = this.#lifetime;
    this.#running = Promise.all([this.#run(signal), this.#watchFiles(signal)]);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    this.wake();
    await this.#running;
    for (const name of this.#active.keys()) (await this.#locks.acquire(name)).release();
  }

  /** Signs what has changed, and from now on does so by itself. @throws {StorageError} */
  async publish(name: string, options: PublishOptions = {}): Promise<void> {
    using _held = await this.#locks.acquire(name, this.#lifetime.signal);
    await this.#publish(name, options).catch((error: unknown) => {
      // The passes retry it, and report the failure.
      this.wake();
      throw error;
    });
  }

  /** The number of files that its next record would withdraw. It changes nothing. */
  async countUnsignedWithdrawals(name: string, signal: AbortSignal): Promise<number> {
    if (this.#parts.store.own(name) === undefined) return 0;
    const feed = await this.#parts.store.feed(ownRef(name), signal);
    let count = 0;
    for await (const entries of new FeedTracker(this.#parts, name, feed).entries(feed, signal))
      count += entries.filter((entry) => "file" in entry && "withdrawn" in entry && entry.withdrawn).length;
    return count;
  }

  /** Stops publishing a collection until the next `publish`, which waits for the permit. */
  async suspend(name: string): Promise<Permit> {
    const permit = await this.#locks.acquire(name, this.#lifetime.signal);
    this.#active.delete(name);
    return permit;
  }

  async #run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#changed = Promise.withResolvers();
      const problems: string[] = [];
      const [{ nodeId }, dueMs] = [this.#parts.keys(), performance.now() + IDLE_PASS_MS];
      for (const name of Array.from(this.#active.keys())) {
        using _held = await this.#locks.acquire(name);
        if (!this.#active.has(name)) continue;
        await this.#publish(name, {}).catch((error: unknown) => {
          problems.push(`cannot publish the record of "${name}" for its mirrors: ${messageOf(error)}`);
        });
      }
      if (!signal.aborted) this.#parts.report(problems[0]);
      await background.pause(PAUSE_MS, { signal }).catch(() => undefined);
      const timer = background.every(CHECK_MS, () => {
        const isDue = problems.length > 0 || performance.now() >= dueMs || this.#parts.keys().nodeId !== nodeId;
        if (this.#watched.hasChanged() || isDue || [...this.#active.keys()].some((name) => this.#isMisdated(name)))
          this.wake();
      });
      await untilAborted(this.#changed.promise, signal);
      timer.cancel();
    }
  }

  async #watchFiles(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await untilAborted(this.#parts.services.holdings.nextChange(), signal);
      if (this.#active.size > 0) this.wake();
    }
  }

  async #publish(name: string, options: PublishOptions): Promise<void> {
    const { store, keys } = this.#parts;
    const { signal } = this.#lifetime;
    if (this.#contentOf(name, options) === undefined) return this.#pause(name);
    try {
      const before = store.own(name);
      const earlier = await this.#earlierVersions(before);
      const { feed, hasWithdrawals } = await this.#extendFeed(name, signal);
      // Read after the files, so that no file is published under rules that are older than it.
      const content = this.#contentOf(name, options);
      if (content === undefined) throw new Error("the collection was removed or closed");
      const { nodeId: owner, delegation, serviceKey } = keys();
      const id = before?.id ?? randomBytes(16).toString("hex");
      const draft = { owner, collection: name, id, ...content, ...(feed && { feed }) };
      const {
        version: _version,
        rules_version: _rulesVersion,
        delegation: _delegation,
        ...signedBefore
      } = before ?? {};
      const nowMs = Date.now();
      const isMisdated = this.#isMisdated(name, nowMs);
      if (isDeepStrictEqual(draft, signedBefore) && !isMisdated && options.isForced !== true) return;
      const hasSameRules = before !== undefined && !hasWithdrawals && isDeepStrictEqual(before.rules, draft.rules);
      // A holder with a replaced version may lack the rules of a lower one, so all must confirm them again.
      const since = hasSameRules && !isMisdated && { rules_version: rulesVersionOf(before) };
      const version = nextVersion(earlier, nowMs);
      const signed = signCollectionRecord({ ...draft, ...since, version, delegation }, serviceKey);
      const holders = before === undefined ? [] : this.#parts.confirmations.editsToKeep(before);
      const replaced = earlier.filter((one) => one > version);
      // A restored version has no entry of its own yet.
      const known = [...replaced.filter((one) => one === before?.version), version];
      await store.save(ownRef(name), { signed }, signal, ...known.map((one) => versionEdit(name, one)), ...holders);
      this.#replaced.set(name, replaced);
    } catch (error) {
      this.#active.set(name, undefined);
      throw error;
    }
  }

  /** Those that the next version may have to exceed. */
  async #earlierVersions(last: CollectionRecord | undefined): Promise<readonly number[]> {
    if (last === undefined) return [];
    const { collection, version } = last;
    const cached = isAhead(version, Date.now()) ? undefined : this.#replaced.get(collection);
    const above =
      cached ?? (await versionsAbove(this.#parts.services.edits, collection, Math.min(version, Date.now())));
    this.#replaced.set(collection, above);
    return [...new Set([version, ...above])];
  }

  #isMisdated(name: string, nowMs = Date.now()): boolean {
    const last = this.#parts.store.own(name);
    if (last === undefined) return false;
    // After a jump of the clock, it may have been signed before the keys were renewed.
    const isExpired = ({ delegation }: CollectionRecord["delegation"]) => isAhead(last.version, delegation.not_after);
    if (isExpired(last.delegation) && !isExpired(this.#parts.keys().delegation)) return true;
    return needsNewVersion(last.version, this.#replaced.get(name) ?? [], nowMs);
  }

  /** A closed collection stays active: custodians do not notice the closing, so nobody may ask when it opens again. */
  #pause(name: string): void {
    if (this.#awaitsNewOwner(name)) this.#active.set(name, undefined);
    else if (!this.#parts.services.collectionList.overrides.isClosed(name)) this.#active.delete(name);
    else if (this.#active.has(name)) this.#active.set(name, undefined);
  }

  /** After a handover was repeated, the mirror has no rules to pass on until those of the new owner are applied. */
  #awaitsNewOwner(name: string): boolean {
    const { collectionList, mirrorStates } = this.#parts.services;
    const isSignedOver = collectionList.handovers.of(name).offer?.signed !== undefined;
    return isSignedOver && mirrorStates.all.get(name)?.transition?.type === "taking-over";
  }

  /** @returns `undefined` if it is no collection of this archive, or a later record of it may be lost */
  #contentOf(name: string, options: PublishOptions): RecordContent | undefined {
    const { mirror } = options;
    const { services, store, peers } = this.#parts;
    const { settings, collectionList } = services;
    const last = store.own(name);
    if (collectionList.isErased(name)) return last && this.#deletionOf(last);
    // In the trash it is only closed, because some mirrors have consented in advance to a deletion.
    const isTrashed = collectionList.isTrashed(name);
    const before = last && !isTrashed ? beforeDeletion(last) : last;
    const entry = this.#entryOf(name, last);
    if (entry === undefined || collectionList.overrides.isClosed(name) || this.#awaitsNewOwner(name)) return undefined;
    const mirrors = before?.mirrors ?? [];
    const addresses = mirrors.find(({ node_id }) => node_id === mirror?.node_id)?.addresses ?? [];
    const state = {
      entry,
      description: collectionList.descriptionOf(name),
      image: collectionList.images.hashOf(name),
      siteNotes: settings.list("sites"),
      policies: settings.list("policies"),
      contributors: contributorsOf(settings, name, peers),
      enforcers: nextEnforcers((before?.enforcers ?? []).map(peers.current), needsCustody(entry), options),
      everHeldBy: [...this.#parts.confirmations.of(name).keys()],
      hasWithdrawnPages: services.withdrawnPages.of(name).length > 0,
      mirrors: mirror === undefined ? mirrors : [...mirrors, { ...mirror, addresses }],
    };
    const owners = wireHandovers(collectionList.handovers.of(name));
    return { ...recordContent(state, peers), ...owners, ...(isTrashed && trashedContent(last)) };
  }

  #entryOf(name: string, last: CollectionRecord | undefined): CollectionConfig | undefined {
    const { collectionList } = this.#parts.services;
    const entry = collectionList.withTrashed().find((one) => one.name === name);
    if (entry?.mirror === undefined) return entry;
    return last && collectionList.handovers.of(name).offer?.signed && relayedEntry(entry, last);
  }

  /** Signing a deletion again, as after a change of keys, would replace a lost record that has undone it. */
  #deletionOf(last: CollectionRecord): RecordContent | undefined {
    const { overrides, handovers } = this.#parts.services.collectionList;
    // A former owner that deletes its mirror deletes only its own copy.
    if (handovers.of(last.collection).offer?.signed !== undefined) return undefined;
    const awaited = overrides.awaitedVersion(last.collection);
    return last.deleted === true && awaited !== undefined ? undefined : deletedContent(last);
  }

  async #extendFeed(name: string, signal: AbortSignal): Promise<ExtendedFeed> {
    const { store, services } = this.#parts;
    const before = store.own(name)?.feed;
    // Deleting a collection withdraws its files here. The mirrors must not be asked to delete theirs.
    const isDeleted = () => services.collectionList.isErased(name);
    if (isDeleted()) return { feed: before, hasWithdrawals: false };
    const feed = await store.feed(ownRef(name), signal);
    const published = this.#active.get(name) ?? {
      tracker: new FeedTracker(this.#parts, name, feed),
      tailStart: feed.chain.length,
    };
    this.#active.set(name, published);
    const isMerging = feed.chain.length - published.tailStart >= MERGE_BLOCKS;
    let head = isMerging ? await this.#mergeTail(name, feed, published.tailStart, signal) : before;
    let hasWithdrawals = false;
    for await (const entries of published.tracker.entries(feed, signal)) {
      hasWithdrawals ||= entries.some((entry) => "withdrawn" in entry);
      head = await this.#append(name, head, entries);
    }
    const blocks = head?.blocks ?? 0;
    if (isMerging || blocks > feed.chain.length + 1) published.tailStart = blocks;
    return { feed: isDeleted() ? before : head, hasWithdrawals };
  }

  /** Every version adds a block, so a new mirror would otherwise fetch one for each change in the collection's life. */
  async #mergeTail(name: string, feed: FeedState, start: number, signal: AbortSignal): Promise<FeedHead> {
    const blocks: FeedBlock[] = [];
    for (const hash of feed.chain.slice(start)) {
      const block = await this.#parts.store.block(ownRef(name), hash, signal);
      if (block === undefined) throw new Error("a block of its feed is not stored");
      blocks.push(block);
    }
    const head = feed.chain[start - 1];
    return this.#append(name, head === undefined ? undefined : { head, blocks: start }, mergedEntries(blocks));
  }

  async #append(name: string, feed: FeedHead, entries: readonly FeedEntry[]): Promise<FeedHead> {
    const blocks = [...blocksOf(entries, feed?.head)];
    await this.#parts.store.saveBlocks(ownRef(name), blocks);
    const head = blocks.at(-1)?.hash;
    return head === undefined ? feed : { head, blocks: (feed?.blocks ?? 0) + blocks.length };
  }
}

/** A restricted collection gets a new enforcer only from an administrator. One that was downgraded loses its place. */
function nextEnforcers(
  before: readonly string[],
  isRestricted: boolean,
  { follower, admitted }: PublishOptions,
): readonly string[] {
  if (admitted !== undefined) return [...before, admitted];
  if (follower === undefined) return before;
  if (!follower.enforces) return before.filter((nodeId) => nodeId !== follower.nodeId);
  return isRestricted ? before : [...before, follower.nodeId];
}
