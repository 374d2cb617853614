/**
 * Merges the records that holders have and this archive's lineage does not know: its own, after any number of losses, and those of
 * the former owners of its collections. Their restrictions come back, and the next record says so. See `displacedBy`.
 */

import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PeerCaller } from "../../../archive/caller.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { RecordQuery, RecordResponse } from "../../../protocol/collection-messages.ts";
import type { CollectionRecord, CollectionRef } from "../../../protocol/collection-record.ts";
import { ASFP_LIMITS } from "../../../protocol/limits.ts";
import {
  isUnknownTo,
  knows,
  type Lineage,
  lineageOf,
  type Mark,
  markOf,
  marksIn,
  union,
} from "../../../protocol/record-lineage.ts";
import { hasOwnEntry, isKnownVersion, unconfirmedEdit, versionEdit } from "../owner/known-versions.ts";
import type { PublishOptions } from "../owner/publisher.ts";
import type { FeedState } from "../records/feed-state.ts";
import type { RecordCalls } from "../records/record-calls.ts";
import { ownRef, type RecordStore } from "../records/record-store.ts";
import { fileChanges, mergedFiles } from "./feed-files.ts";
import { type ReturningFiles, returningEdit } from "./returning-files.ts";
import { type RestrictionParts, takeRestrictions } from "./take-restrictions.ts";

export interface LostRecordsParts extends RestrictionParts {
  readonly changes: Pick<AuditLogService, "record">;
  readonly services: RestrictionParts["services"] & Pick<ArchiveServices, "mirrorStates">;
  readonly store: RecordStore;
  readonly calls: RecordCalls;
  readonly returning: Pick<ReturningFiles, "of">;
  /** This node's id, then its former ones. */
  readonly ownIds: () => readonly string[];
  readonly isBlocked: (nodeId: string) => boolean;
  readonly resetBackoff: (nodeId: string) => void;
  readonly logger: Pick<Logger, "warn">;
}

interface Owner {
  /** See `Recovery.refresh`. */
  readonly sign: (collection: string, options?: PublishOptions) => Promise<boolean>;
  readonly mayMerge: (collection: string) => boolean;
  /** Whether it is closed, because later rules may be lost. */
  readonly isClosed: (collection: string) => boolean;
  readonly startedMs: () => number;
}

/** A collection of this archive, under the owner and the name by which a holder knows it. */
interface Origin extends CollectionRef {
  readonly name: string;
  /** For a former owner: when it ceased to be that. Its later changes decide nothing. */
  readonly untilMs?: number;
}

interface Claim extends Origin {
  readonly peer: string;
  readonly isTrusted: boolean;
  readonly marks: readonly Mark[];
  /** Whether files that only the lost records list come back too. */
  readonly takesFiles: boolean;
}

/** How long a holder's request waits for the merge. */
const WAIT_MS = 4_000;
const ASK_MS = 30_000;
const RETRY = { firstMs: 1_000, maxMs: 300_000, jitter: 0.25 };

export class LostRecords {
  readonly #parts: LostRecordsParts;
  readonly #owner: Owner;
  readonly #queue: ReconcileQueue;
  /** By collection, then by holder. */
  readonly #claims = new Map<string, Map<string, Claim>>();
  /** `COLLECTION PEER`, for the holders that have reported only known marks since the start. */
  readonly #confirmed = new Set<string>();
  /** By collection: the marks whose restrictions were applied since the start, even if the rest of their merge is still to come. */
  readonly #hidden = new Map<string, Lineage>();

  constructor(parts: LostRecordsParts, owner: Owner) {
    this.#parts = parts;
    this.#owner = owner;
    this.#queue = new ReconcileQueue({
      keys: () => this.#claims.keys(),
      reconcile: (name, signal) => this.#reconcile(name, signal),
      onError: (err, collection) => parts.logger.warn({ err, collection }, "cannot merge a lost record of a holder"),
      retry: RETRY,
    });
  }

  start(): void {
    this.#queue.start();
  }

  stop(): Promise<void> {
    return this.#queue.stop();
  }

  /** Whether a holder's query names a mark that this archive does not know. */
  lacks(name: string, { marks }: Pick<RecordQuery, "marks">): boolean {
    const known = this.#parts.store.lineages.of(name);
    return marksIn(marks).some((mark) => !knows(known, mark));
  }

  /** Starts a merge if the query calls for one, and waits a short time for it. The holder keeps its records until it succeeds. */
  async compare(
    { nodeId: peer, isTrusted }: Pick<PeerCaller, "nodeId" | "isTrusted">,
    query: RecordQuery,
  ): Promise<void> {
    const origin = query.marks === undefined ? undefined : this.#originOf(query);
    if (origin === undefined || (origin.untilMs !== undefined && !isTrusted)) return;
    const { name } = origin;
    if (!this.lacks(name, query)) return void this.#confirmed.add(`${name} ${peer}`);
    // A thief of the key could otherwise add files at any time. Only an adopter in a group takes those of a former owner.
    const isFirst = !this.#confirmed.has(`${name} ${peer}`);
    const takesFiles = isTrusted && (origin.untilMs === undefined ? isFirst : this.#gatheredIn(name) !== undefined);
    const claims = this.#claims.get(name) ?? new Map<string, Claim>();
    this.#claims.set(name, claims.set(peer, { ...origin, peer, isTrusted, marks: marksIn(query.marks), takesFiles }));
    this.#parts.resetBackoff(peer);
    await this.#queue.run(name, AbortSignal.timeout(WAIT_MS)).catch(() => undefined);
  }

  /**
   * Applies only the restrictions in a holder's response, for a collection that is about to open. It signs nothing, so the rest
   * follows when that holder calls.
   */
  async hide(name: string, peer: string, response: RecordResponse | undefined, signal: AbortSignal): Promise<void> {
    const [owner = ""] = this.#parts.ownIds();
    const origin = { name, owner, collection: name };
    for (const record of this.#unknownIn(origin, response)) await this.#restrict(origin, peer, record, signal);
  }

  /**
   * A holder that a lost record has closed has only its notice. After a rebuild all earlier versions count as known, so only
   * the mark shows the loss. Each notice closes the collection once, so that its holder cannot undo a reopening.
   */
  async closeFor(name: string, { notice }: Pick<RecordResponse, "notice">): Promise<void> {
    const { services, store, ownIds } = this.#parts;
    const own = store.own(name);
    if (notice === undefined || own === undefined || notice.notice.owner !== ownIds()[0]) return;
    const { version } = notice.notice;
    if (!isUnknownTo(store.lineages.of(name), notice.notice)) return;
    const { edits, collectionList } = services;
    if (!(await isKnownVersion(edits, name, version)) || (await hasOwnEntry(edits, name, version))) return;
    // No record has this version, so an administrator decides. The next one stands for a disputed deletion.
    await collectionList.overrides.marks.awaitRecord(name, own.version + 2);
    await edits.write(versionEdit(name, version));
  }

  #originOf({ owner, collection }: CollectionRef): Origin | undefined {
    const { services, ownIds, current } = this.#parts;
    if (owner === ownIds()[0]) return { name: collection, owner, collection };
    const isAsked = (ref: CollectionRef) => ref.collection === collection && current(ref.owner) === current(owner);
    const { handovers } = services.collectionList;
    for (const name of handovers.names()) {
      const { adoptions = [], received = [] } = handovers.of(name);
      const former = [...adoptions, ...received.map(({ handover }) => handover)].findLast(isAsked);
      if (former !== undefined) return { name, owner, collection, untilMs: former.version };
    }
    // An adoption outside a group leaves only the state of the former mirror.
    const states = [...services.mirrorStates.all];
    const [name] = states.find(([, state]) => state.transition?.type === "adopted" && isAsked(state)) ?? [];
    return name === undefined ? undefined : { name, owner, collection, untilMs: services.mirrorStates.savedAtMs(name) };
  }

  async #reconcile(name: string, signal: AbortSignal): Promise<Requeue> {
    const claims = this.#claims.get(name) ?? new Map<string, Claim>();
    const failures: unknown[] = [];
    // Anybody can claim a mark. So a peer that is not trusted comes last, and gets one short attempt for each request.
    for (const claim of [...claims.values()].sort((one, other) => Number(other.isTrusted) - Number(one.isTrusted))) {
      const limit = claim.isTrusted ? signal : anySignal([signal, AbortSignal.timeout(WAIT_MS)]);
      const isDone = await this.#merge(claim, limit).catch((error: unknown) => {
        failures.push(error);
        return !claim.isTrusted;
      });
      if (isDone && claims.get(claim.peer) === claim) claims.delete(claim.peer);
    }
    if (claims.size === 0) this.#claims.delete(name);
    if (failures.length > 0) throw failures[0];
    return claims.size === 0 ? undefined : "retry";
  }

  /** @returns `false` if it must be tried again */
  async #merge(claim: Claim, signal: AbortSignal): Promise<boolean> {
    const { services, store, calls, isBlocked } = this.#parts;
    const { name, owner, collection, peer } = claim;
    if (!this.#isOwned(name) || isBlocked(peer)) return !services.collectionList.isTrashed(name);
    const isHidden = (mark: Mark) => knows(this.#hidden.get(name), mark) || knows(store.lineages.of(name), mark);
    if (!this.#owner.mayMerge(name) || (this.#owner.isClosed(name) && claim.marks.every(isHidden))) return false;
    const response = await calls.record(peer, { owner, collection }, anySignal([signal, AbortSignal.timeout(ASK_MS)]));
    for (const record of this.#unknownIn(claim, response))
      if (!(await this.#mergeRecord(claim, response?.local, record, signal))) return false;
    return true;
  }

  /** @param local - the holder's name for the collection */
  async #mergeRecord(
    claim: Claim,
    local: string | undefined,
    record: CollectionRecord,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { services, store, isBlocked, changes } = this.#parts;
    const { name, owner, peer } = claim;
    if (this.#isLeftAlone(claim, record)) return true;
    let isDisputed = false;
    // The marks of a blocked former owner only become known, so that holders follow this archive.
    if (claim.untilMs === undefined || !isBlocked(owner)) {
      const feed = await this.#restrict(claim, peer, record, signal);
      if (!(await this.#listFiles(claim, local, record, feed, signal))) return false;
      isDisputed = await this.#isDisputed(claim, feed, signal);
      const subject = `${name}: took the restrictions of ${new Date(record.version).toISOString()} from a holder`;
      await changes.record("", { action: "restore", collection: name, subject });
    }
    await services.edits.write(...store.lineages.editsFor(name, record));
    const signed = store.own(name) !== undefined && (await this.#owner.sign(name)) ? store.own(name) : undefined;
    if (signed === undefined) return true;
    await services.edits.write(unconfirmedEdit(signed));
    // No record has this version, so an administrator decides.
    if (isDisputed) await services.collectionList.overrides.marks.awaitRecord(name, signed.version + 1);
    return true;
  }

  /** Whether a lost record has brought back files that are erased here. Its holder may have their last copies. */
  async #isDisputed({ name, untilMs, takesFiles }: Claim, lost: FeedState, signal: AbortSignal): Promise<boolean> {
    if (!takesFiles || untilMs !== undefined) return false;
    return (await mergedFiles(this.#parts.services, name, fileChanges(lost, false), signal)).disputed.length > 0;
  }

  /** The marks of such a record of a former owner stay unknown, because another holder may have an earlier one among them. */
  #isLeftAlone({ name, owner, untilMs }: Origin, record: CollectionRecord): boolean {
    if (untilMs === undefined) return false;
    // `Gathering` takes the records that are newer than those which the adopter has had.
    if (record.version > (this.#gatheredIn(name) ?? record.version)) return true;
    return (markOf(record) ?? record).version >= untilMs && !this.#parts.isBlocked(owner);
  }

  /** If this archive has adopted the collection in a group: the version of the newest record that it has had. */
  #gatheredIn(name: string): number | undefined {
    const { gathering } = this.#parts.services.collectionList.handovers.of(name);
    return gathering && Math.max(gathering.version, gathering.seen ?? 0);
  }

  #isOwned(name: string): boolean {
    return this.#parts.services.collectionList.own().some((entry) => entry.name === name);
  }

  #unknownIn(origin: Origin, response: RecordResponse | undefined): readonly CollectionRecord[] {
    const { signed, displaced = [] } = response ?? {};
    const known = this.#parts.store.lineages.of(origin.name);
    const records = this.#isOwned(origin.name) ? [signed ?? [], displaced].flat().map(({ record }) => record) : [];
    // A record of a former key needs a person, because that key may have been stolen.
    return records.filter((one) => one.owner === origin.owner && one.excerpt !== true && isUnknownTo(known, one));
  }

  async #restrict(origin: Origin, peer: string, record: CollectionRecord, signal: AbortSignal): Promise<FeedState> {
    const { services, store, calls } = this.#parts;
    const { name, untilMs } = origin;
    await calls.fetchBlocks(peer, ownRef(name), record, signal);
    const feed = await store.readFeed(ownRef(name), record, signal);
    // A person may have ended some of them since.
    if (!isUnknownTo(this.#hidden.get(name), record)) return feed;
    const own = store.own(name);
    // Its withdrawals may have been undone in a lost state, so holders must not erase for them. Each can get a block of its own.
    if (own !== undefined) await services.edits.write(unconfirmedEdit(own, feed.withdrawnFiles().length));
    await takeRestrictions(this.#parts, name, { record, feed, isOwn: untilMs === undefined }, signal);
    this.#hidden.set(name, union([...(this.#hidden.get(name) ?? []), ...lineageOf(record)]));
    // A holder may have reported this version before a later record displaced it.
    if (untilMs === undefined) await services.collectionList.overrides.marks.settle(name, record.version);
    return feed;
  }

  /**
   * Adds the files of a lost record to the feed, and has them copied back. Among them are the copies of an erasure.
   *
   * @returns `false` if nothing may be signed now
   */
  async #listFiles(
    { name, peer, untilMs, takesFiles }: Claim,
    local: string | undefined,
    record: CollectionRecord,
    lost: FeedState,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { services, store, returning } = this.#parts;
    const wasLost = record.version < (untilMs ?? this.#owner.startedMs() + ASFP_LIMITS.clockSlackMs);
    if (!takesFiles || !wasLost || local === undefined || record.deleted === true) return true;
    const own = await store.feed(ownRef(name), signal);
    const files: string[] = [];
    for await (const listed of store.filesIn(ownRef(name), lost.chain, signal))
      files.push(...listed.filter((file) => lost.isCurrent(file) && !own.isListed(file)));
    // No other holder's copy of this record needs to be restored then.
    const known = record.owner === this.#parts.ownIds()[0] ? [versionEdit(name, record.version)] : [];
    if (files.length === 0) return services.edits.write(...known).then(() => true);
    if (!(await this.#owner.sign(name, { files }))) return false;
    const { sources = [], awaited = [], ...running } = returning.of(name) ?? {};
    const all = [...sources.filter((one) => one.peer !== peer), { peer, collection: local }];
    await services.edits.write(returningEdit(name, { ...running, sources: all, awaited, isCopying: true }), ...known);
    return true;
  }
}
