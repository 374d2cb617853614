/**
 * Signs a new record whenever a mirrored collection of this archive has changed. A collection is published from the
 * moment that a peer asks for it in this process, so a restored archive signs nothing before it has heard its mirrors.
 */

import { randomBytes } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import { COLLECTION_IMAGE } from "../../../archive/collections/collection-images.ts";
import { DESCRIPTION } from "../../../archive/collections/collection-list.ts";
import { PAGE_ERASURE } from "../../../archive/erasure/erasure-store.ts";
import type { Lifecycle } from "../../../archive/lifecycle/describe-collection.ts";
import { handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import { hasOwnPages, WITHDRAWN_PAGE } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { isRestricted } from "../../../contract/collections/collection-rules.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { FenceError } from "../../../platform/lifecycle/write-fence.ts";
import type { Permit } from "../../../platform/limits/semaphore.ts";
import { defaultResyncMs, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import {
  blocksOf,
  type FeedBlock,
  type FeedEntry,
  fileLists,
  mergedEntries,
} from "../../../protocol/collection-feed.ts";
import {
  beforeDeletion,
  type CollectionRecord,
  type KnownMirror,
  needsCustody,
  signCollectionRecord,
} from "../../../protocol/collection-record.ts";
import { markOf } from "../../../protocol/record-lineage.ts";
import { isAhead } from "../../../protocol/signed-versions.ts";
import type { NodeKeys } from "../../identity/key-files.ts";
import { onFileChange } from "../loop/collection-events.ts";
import type { CollectionLoop } from "../loop/collection-loop.ts";
import { CollectionProblems } from "../loop/collection-problems.ts";
import type { FeedState } from "../records/feed-state.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";
import { PUBLISHED_KINDS } from "./change-edits.ts";
import type { Confirmations } from "./confirmations.ts";
import { FeedTracker, type TrackerParts } from "./feed-tracker.ts";
import { unconfirmedPart, versionEdit, versionsAbove } from "./known-versions.ts";
import { nextRecord } from "./next-record.ts";
import {
  contributorsOf,
  deletedContent,
  formerSigner,
  type OwnerPeers,
  type RecordContent,
  recordContent,
  relayedEntry,
  removedContent,
  undeclaredEntry,
  wireHandovers,
} from "./record-content.ts";
import { type WatchedPeers, watchedPeers } from "./watched-peers.ts";

export interface PublisherParts extends TrackerParts {
  readonly services: TrackerParts["services"] &
    Pick<ArchiveServices, "settings" | "collectionList" | "withdrawnPages" | "mirrorStates">;
  readonly confirmations: Pick<Confirmations, "of" | "editsToKeep">;
  readonly store: RecordStore;
  /** A first record would then remove every file. */
  readonly isVolumeLost?: () => boolean;
  readonly keys: () => Pick<NodeKeys, "nodeId" | "serviceKey" | "delegation">;
  /** This node's id, then its former ones. */
  readonly ownIds: () => readonly string[];
  readonly peers: OwnerPeers;
  readonly loop: CollectionLoop;
  /** Gets the reason of a failure, and `undefined` when all records are signed again. */
  readonly report: (problem: string | undefined) => void;
}

export interface PublishOptions {
  /** A peer that mirrors the collection. */
  readonly mirror?: Pick<KnownMirror, "node_id" | "collection"> | undefined;
  /** A peer that asks for the record, and whether it promises to enforce the rules. */
  readonly follower?: { readonly nodeId: string; readonly enforces: boolean } | undefined;
  /** A peer that an administrator admits, even if the collection is restricted. */
  readonly admitted?: string;
  /** Files of a lost record to list, although they are not back yet. */
  readonly files?: readonly string[];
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

interface Comparison {
  /** Monotonic. */
  readonly atMs: number;
  /** An event has come since, or it has failed. */
  isOutdated: boolean;
}

/** Changes within this time share a version. */
const PAUSE_MS = 400;
const MERGE_BLOCKS = 256;
const REMOVALS: Partial<Record<Lifecycle["is"], "trashed" | "undeclared">> = {
  trashed: "trashed",
  absent: "undeclared",
};

export class Publisher implements Component {
  readonly name = "collection records";
  readonly #parts: PublisherParts;
  readonly #watched: WatchedPeers;
  readonly #lifetime = new AbortController();
  readonly #problems: CollectionProblems;
  /** By collection: when the loop last compared it with its record. */
  readonly #compared = new Map<string, Comparison>();
  /** Without a value until the next pass has compared everything. */
  readonly #active = new Map<string, Published | undefined>();
  /** By collection: the versions that a lower one has replaced. Holders may have them. */
  readonly #replaced = new Map<string, readonly number[]>();
  /** By collection: the run of this process. */
  readonly #runs = new Map<string, number | undefined>();
  #endRole: (() => Promise<void>) | undefined;

  constructor(parts: PublisherParts) {
    this.#watched = watchedPeers(parts.peers);
    this.#parts = { ...parts, peers: this.#watched.peers };
    this.#problems = new CollectionProblems(parts.report);
    const { edits, settings } = parts.services;
    const changed = () => this.#addAll();
    for (const kind of [...PUBLISHED_KINDS, PAGE_ERASURE]) {
      edits.cached(kind).onChange((edited) => {
        for (const { key } of edited) {
          const [name = ""] = key.split("/");
          // An erasure has the key of its page's withdrawal, whose entry says whether crawls skip the page.
          this.#active.get(name)?.tracker.touch({ kind: kind === PAGE_ERASURE ? WITHDRAWN_PAGE : kind, key });
          if (this.#active.has(name)) this.#add(name);
        }
      });
    }
    for (const kind of [DESCRIPTION, COLLECTION_IMAGE]) edits.cached(kind).onChange(changed);
    parts.services.collectionList.handovers.onChange(changed);
    parts.store.lineages.onChange((name) => {
      // A merged record can have a later version than the next one would get, and its holder would then take none.
      this.#replaced.delete(name);
      if (this.#active.has(name)) this.#add(name);
    });
    for (const kind of ["collections", "policies", "crawls", "sites"] as const) settings.onChange(kind, changed);
  }

  /** Call it when the trust in a peer or its addresses may have changed. */
  readonly peersChanged = (): void => {
    if (this.#watched.hasChanged()) this.#addAll();
  };

  /** Call it when the keys of this archive or of a peer may have changed. */
  readonly keysChanged = (): void => this.#addAll();

  async start(): Promise<void> {
    const { loop, services } = this.#parts;
    onFileChange(services.holdings, () => this.#addAll(PAUSE_MS));
    this.#endRole = loop.register("owner", {
      keys: () => this.#active.keys(),
      reconcile: (name) => this.#reconcile(name),
    });
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    await this.#endRole?.();
  }

  /** Signs what has changed, and from now on does so by itself. It takes the collection's turn. @throws {StorageError} */
  async publish(name: string, options: PublishOptions = {}): Promise<void> {
    using _turn = await this.#parts.loop.queue.turn(name, this.#lifetime.signal);
    const wasActive = this.#active.has(name);
    await this.#publish(name, options).catch((error: unknown) => {
      // The loop retries it, and reports the failure.
      this.#add(name);
      throw error;
    });
    if (!wasActive && this.#active.has(name)) this.#add(name, PAUSE_MS);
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
    const permit = await this.#parts.loop.queue.turn(name, this.#lifetime.signal);
    this.#active.delete(name);
    return permit;
  }

  #add(name: string, withinMs = 0): void {
    const compared = this.#compared.get(name);
    if (compared !== undefined) compared.isOutdated = true;
    this.#parts.loop.queue.add(name, withinMs);
  }

  #addAll(withinMs = 0): void {
    for (const name of this.#active.keys()) this.#add(name, withinMs);
  }

  async #reconcile(name: string): Promise<Requeue> {
    if (!this.#active.has(name)) {
      this.#compared.delete(name);
      this.#problems.clear(name);
      return undefined;
    }
    // The loop also runs for the other roles, which must not keep the catalog's thread running.
    const [last, atMs] = [this.#compared.get(name), performance.now()];
    const waitMs = last === undefined ? 0 : nextComparisonMs(last) - atMs;
    if (waitMs > 0) return Math.ceil(waitMs);
    const compared = { atMs, isOutdated: false };
    this.#compared.set(name, compared);
    try {
      await this.#publish(name, {});
      this.#problems.clear(name);
      return nextComparisonMs(compared) - performance.now();
    } catch (error) {
      this.#lifetime.signal.throwIfAborted();
      compared.isOutdated = true;
      if (error instanceof FenceError) return "retry";
      this.#problems.set(name, `cannot publish the record of "${name}" for its mirrors: ${messageOf(error)}`);
      return "retry";
    }
  }

  async #publish(name: string, options: PublishOptions): Promise<void> {
    const { store, keys } = this.#parts;
    const { signal } = this.#lifetime;
    if (this.#contentOf(name, options) === undefined) return this.#pause(name);
    try {
      const before = store.own(name);
      const earlier = await this.#earlierVersions(before);
      const isRestored = await this.#isRestoredAhead(before);
      // Read before the withdrawals and rules, so that the record has those of all these marks.
      const known = store.lineages.of(name);
      const { feed, hasWithdrawals } = await this.#extendFeed(name, options.files ?? [], signal);
      // Read after the files, so that no file is published under rules that are older than it.
      const content = this.#contentOf(name, options);
      if (content === undefined) throw new Error("the collection was removed or closed");
      const { nodeId: owner, delegation, serviceKey } = keys();
      const id = before?.id ?? randomBytes(16).toString("hex");
      const draft = { owner, collection: name, id, ...content, ...(feed && { feed }) };
      const isForced = options.isForced === true;
      const record = nextRecord({
        before,
        isRestored,
        draft,
        hasWithdrawals,
        earlier,
        known,
        run: this.#runs.get(name),
        delegation,
        isForced,
        nowMs: Date.now(),
      });
      if (record === undefined) return;
      const { version } = record;
      const signed = signCollectionRecord(record, serviceKey);
      const holders = before === undefined ? [] : this.#parts.confirmations.editsToKeep(before);
      await this.#keepFormerSigner(name, before);
      const replaced = earlier.filter((one) => one > version);
      // A restored version has no entry of its own yet.
      const versions = [...replaced.filter((one) => one === before?.version), version].map((one) =>
        versionEdit(name, one),
      );
      await store.save(ownRef(name), { signed }, signal, ...versions, ...holders);
      const mark = markOf(record);
      if (mark?.version === version) this.#runs.set(name, mark.run);
      if (this.#replaced.has(name)) this.#replaced.set(name, replaced);
    } catch (error) {
      this.#active.set(name, undefined);
      throw error;
    }
  }

  /** After a restore without the key, only the stored record tells under which identity a group keeps the collection. */
  async #keepFormerSigner(name: string, last: CollectionRecord | undefined): Promise<void> {
    const { services, ownIds } = this.#parts;
    const state = services.collectionList.handovers.of(name);
    const restoredFrom = formerSigner(state, last, (nodeId) => ownIds().includes(nodeId));
    if (restoredFrom !== undefined && state.restoredFrom === undefined)
      await services.edits.write(handoverEdit(name, { ...state, restoredFrom }));
  }

  async #isRestoredAhead(last: CollectionRecord | undefined): Promise<boolean> {
    if (last === undefined || last.version <= Date.now()) return false;
    return (await unconfirmedPart(this.#parts.services.edits, last.collection))?.version === last.version;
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

  /** A closed collection stays active: custodians do not notice the closing, so nobody may ask when it opens again. */
  #pause(name: string): void {
    if (this.#awaitsNewOwner(name)) this.#active.set(name, undefined);
    else if (!this.#parts.services.collectionList.isInDoubt(name)) this.#active.delete(name);
    else if (this.#active.has(name)) this.#active.set(name, undefined);
  }

  /** After a handover was repeated, the mirror has no rules to pass on until those of the new owner are applied. */
  #awaitsNewOwner(name: string): boolean {
    const { collectionList, mirrorStates } = this.#parts.services;
    const isSignedOver = collectionList.stateOf(name).handover?.giving === "signed";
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
    const removal = REMOVALS[collectionList.lifecycleOf(name).is];
    const before = last && removal === undefined ? beforeDeletion(last) : last;
    const entry = this.#entryOf(name, last);
    if (entry === undefined || collectionList.isInDoubt(name) || this.#awaitsNewOwner(name)) return undefined;
    const mirrors = before?.mirrors ?? [];
    const addresses = mirrors.find(({ node_id }) => node_id === mirror?.node_id)?.addresses ?? [];
    const state = {
      entry,
      description: collectionList.descriptionOf(name),
      image: collectionList.images.hashOf(name),
      siteNotes: settings.list("sites"),
      openCollections: settings
        .list("collections")
        .filter((one) => one.mirror === undefined && one.holders === undefined && !isRestricted(one))
        .flatMap((one) => (hasOwnPages(services.withdrawnPages.of(one.name)) ? [] : one.name)),
      policies: settings.list("policies"),
      contributors: contributorsOf(settings, name, peers),
      enforcers: nextEnforcers((before?.enforcers ?? []).map(peers.current), needsCustody(entry), options),
      everHeldBy: [...this.#parts.confirmations.of(name).keys()],
      hasWithdrawnPages: hasOwnPages(services.withdrawnPages.of(name)),
      mirrors: mirror === undefined ? mirrors : [...mirrors, { ...mirror, addresses }],
    };
    const owners = wireHandovers(collectionList.handovers.of(name));
    return { ...recordContent(state, peers), ...owners, ...(removal && removedContent(removal, last)) };
  }

  #entryOf(name: string, last: CollectionRecord | undefined): CollectionConfig | undefined {
    const { collectionList } = this.#parts.services;
    const entry = collectionList.withTrashed().find((one) => one.name === name);
    const isSignedOver = collectionList.handovers.of(name).offer?.signed !== undefined;
    if (last === undefined && this.#parts.isVolumeLost?.()) return undefined;
    if (entry === undefined) return last === undefined || isSignedOver ? undefined : undeclaredEntry(last);
    if (entry.mirror === undefined) return entry;
    return last !== undefined && isSignedOver ? relayedEntry(entry, last) : undefined;
  }

  /** Signing a deletion again, as after a change of keys, would replace a later, lost record that has undone it. */
  #deletionOf(last: CollectionRecord): RecordContent | undefined {
    const { collectionList } = this.#parts.services;
    // A former owner that deletes its mirror deletes only its own copy.
    if (collectionList.stateOf(last.collection).handover?.giving === "signed") return undefined;
    const awaited = collectionList.overrides.marks.awaitedVersion(last.collection) ?? 0;
    return last.deleted === true && awaited > last.version ? undefined : deletedContent(last);
  }

  async #extendFeed(name: string, lostFiles: readonly string[], signal: AbortSignal): Promise<ExtendedFeed> {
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
    head = await this.#append(name, head, fileLists(lostFiles));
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

/** Without events, all collections are compared at the same time, so that the catalog's thread starts only once. */
function nextComparisonMs({ atMs, isOutdated }: Comparison): number {
  return isOutdated ? atMs + PAUSE_MS : (Math.floor(atMs / defaultResyncMs()) + 1) * defaultResyncMs();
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
