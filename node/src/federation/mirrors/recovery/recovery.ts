/**
 * Keeps an archive that was restored or rebuilt from signing an older state over its mirrors' records. It asks its
 * mirrors before it signs, notices versions that it does not know, and restores them.
 */

import type { PeerCaller } from "../../../archive/caller.ts";
import { reopeningStep } from "../../../archive/lifecycle/closing-reasons.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { typedAddress } from "../../../contract/identity/federation-url.ts";
import { literalId } from "../../../contract/identity/present-id.ts";
import type { Recoverable, Recovered, RestoreStatus } from "../../../model/collections/restore-status.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import { FenceError, type WriteFence } from "../../../platform/lifecycle/write-fence.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue, type Requeue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { CollectionOffer, RecordQuery } from "../../../protocol/collection-messages.ts";
import { isDeletion, knownHolders, trustedMirrors } from "../../../protocol/collection-record.ts";
import { ASFP_LIMITS } from "../../../protocol/limits.ts";
import { hasOwnEntry, isKnownVersion, versionEdit } from "../owner/known-versions.ts";
import type { PublishOptions } from "../owner/publisher.ts";
import { RecordError } from "../records/errors.ts";
import { ownRef } from "../records/record-store.ts";
import { CollectionRestorer, type RecordSource, type RestoreRequest, refused } from "./collection-restorer.ts";
import { DeletedContent } from "./deleted-content.ts";
import { LostRecords, type LostRecordsParts } from "./lost-records.ts";
import { namedPeerEdit, removeNamedPeers } from "./named-peers.ts";
import { failuresOf, PendingRestore } from "./pending-restore.ts";
import type { GroupChoices, RejoinGroups, UndecidedMembers } from "./rebuilt.ts";
import { listRecoverable } from "./recoverable.ts";
import type { DeletedContentParts } from "./recovery-sources.ts";
import { awaitsFiles } from "./returning-files.ts";
import type { RollbackCheck } from "./rollback-check.ts";

export interface RecoveryParts extends DeletedContentParts, Pick<LostRecordsParts, "isBlocked"> {
  readonly services: DeletedContentParts["services"] & LostRecordsParts["services"];
  readonly fence: WriteFence;
  readonly rollback: RollbackCheck;
  readonly resetBackoff: (nodeId: string) => void;
  /** The node id of whoever responds at an address. */
  readonly identify: (endpoint: string, signal: AbortSignal) => Promise<string>;
  /** Whether a peer announces the feature `mirror-rules`. */
  readonly canEnforce: (nodeId: string) => boolean;
  readonly rejoinGroups: RejoinGroups;
  readonly undecidedMembers: UndecidedMembers;
  readonly logger: Logger;
}

/** A mirror that responds later is checked when it calls. */
const SURVEY_MS = 4_000;
/** After a start, the operator may still have to deliver the peers, or to write them back from a backup. */
const PEERS_RETURN_MS = 5 * 60_000;
/** How long a mirror that cannot be called keeps its unknown record. After that, it must get new restrictions again. */
const FETCH_RECORD_MS = 5 * 60_000;
/** The collection is closed meanwhile, so the delay stays short. */
const RETRY = { firstMs: 1_000, maxMs: 3_000, jitter: 0.25 };
/** How long a mirror's request waits for a restore. */
const WAIT_MS = 2_000;

export class Recovery implements Component {
  readonly name = "restore from mirrors";
  readonly #parts: RecoveryParts;
  readonly #restorer: CollectionRestorer;
  readonly #lost: LostRecords;
  readonly #deleted: DeletedContent;
  /** Its runs wait for peers, so they are not part of the loop that applies takedowns. */
  readonly #queue: ReconcileQueue;
  readonly #monotonicStartMs = performance.now();
  /** Nothing is signed for these collections. */
  readonly #pending = new Map<string, PendingRestore>();
  /** `COLLECTION PEER`, for the mirrors that have shown a known version since the start. */
  readonly #confirmed = new Set<string>();
  /** The same for those that were asked for a notice. */
  readonly #checked = new Set<string>();
  /** The same for those with an unknown version: until when they get no record, which would replace it. */
  readonly #heldBackUntilMs = new Map<string, number>();
  /** The same for those with an unread notice. */
  readonly #noticeUntilMs = new Map<string, number>();
  /** The holders in its records that were not trusted at the start, and have not called since. */
  #absent = new Set<string>();
  /** By collection: the version that somebody else has signed. */
  readonly #suspicious = new Map<string, number>();
  readonly #started = Promise.withResolvers<void>();
  readonly #undecided: UndecidedMembers;
  #running: Promise<unknown> = Promise.resolve();

  constructor(parts: RecoveryParts) {
    this.#parts = parts;
    this.#undecided = parts.undecidedMembers;
    this.#lost = new LostRecords(parts, {
      sign: (collection, options) => this.refresh(collection, options),
      // While somebody else signs with the key, no record is taken for a lost one.
      mayMerge: (collection) =>
        !this.#pending.has(collection) && !this.#suspicious.has(collection) && parts.fence.mayWrite(),
      isClosed: (collection) => this.#isClosed(collection),
      startedMs: () => this.#startedMs,
    });
    this.#restorer = new CollectionRestorer(parts, parts.rejoinGroups, this.#lost);
    this.#deleted = new DeletedContent(parts, this.#restorer);
    this.#queue = new ReconcileQueue({
      keys: () => [...this.#pending.keys(), ...parts.rollback.waiting()],
      reconcile: (collection) => this.#reconcile(collection),
      onError: (err, collection) => parts.logger.debug({ err, collection }, "a collection stays closed"),
      retry: RETRY,
    });
  }

  async start(): Promise<void> {
    const { store, services, returning, rollback, isTrusted, current } = this.#parts;
    await removeNamedPeers(this.#parts).catch((err: unknown) =>
      this.#parts.logger.error({ err }, "cannot remove the peer of an unfinished rebuild"),
    );
    const holders = store.allOwn().flatMap(({ record }) => knownHolders(record).map(current));
    this.#absent = new Set(holders.filter((id) => !isTrusted(id)));
    const mirrors = store.allOwn().flatMap(({ ref }) => this.#mirrorsOf(ref.collection));
    // A former primary can hand over a closed collection.
    services.settings.onChange("collections", () => {
      for (const collection of rollback.waiting()) this.#queue.add(collection);
    });
    this.#queue.start();
    this.#lost.start();
    returning.start();
    this.#running = Promise.allSettled([this.#settleRestored(), this.#survey([...new Set(mirrors)])]).finally(
      this.#started.resolve,
    );
  }

  async stop(): Promise<void> {
    await Promise.all([this.#queue.stop(), this.#lost.stop(), this.#parts.returning.stop(), this.#running]);
  }

  /** What needs the attention of an administrator. */
  readonly problem = (): string | undefined => {
    const [failed] = [...this.#pending].flatMap(([name, pending]) =>
      pending.hasFailed ? `collection "${name}": ${this.#failuresOf(name)}` : [],
    );
    const [closed] = this.#closed();
    const [suspicious] = this.#suspicious.keys();
    const why = closed && `collection "${closed}": ${this.#whyClosed(closed)}`;
    if (suspicious === undefined) return failed ?? why ?? this.#parts.returning.problem();
    return (
      `a mirror has reported a record of "${suspicious}" that this node did not sign; ` +
      "stop any second node with this identity, or else run archive-node identity recover"
    );
  };

  /** A former primary has signed these versions, and has sent all its changes. So they are neither lost nor a thief's. */
  async afterMerge(collection: string, versions: ReadonlySet<number>): Promise<void> {
    const { marks } = this.#parts.services.collectionList.overrides;
    await this.#parts.fence.whenWritable(this.#queue.lifetime);
    if (versions.has(this.#suspicious.get(collection) ?? 0)) this.#suspicious.delete(collection);
    const awaited = marks.awaitedVersion(collection) ?? 0;
    if (versions.has(awaited)) await marks.settle(collection, awaited);
    // Holders may have a higher version than this primary's, even if the merge has changed nothing here.
    await this.refresh(collection, { isForced: true });
  }

  /** Whether it is too early to take a holder that is not trusted for one that was removed. */
  readonly mayReturn = async (nodeId: string): Promise<boolean> => {
    await this.#started.promise;
    return this.#absent.has(nodeId) && Date.now() - this.#startedMs < PEERS_RETURN_MS;
  };

  /** See `RecordServerParts`. */
  readonly prepare = async (caller: PeerCaller, query: RecordQuery, mayHave: () => boolean): Promise<void> => {
    const { publisher, services } = this.#parts;
    const { collection, after = 0 } = query;
    const notReady = () => new RecordError("RECORD_NOT_READY", { collection });
    await this.#checkUndecided(caller, query);
    if (!caller.isTrusted && !mayHave()) return;
    // The holder may already have a record of the successor.
    if (!this.#parts.fence.mayWrite()) throw notReady();
    await this.#catchUp(caller, query, mayHave);
    const isAhead = (await this.#isAhead(caller, query)) || (await this.#keepsNotice(caller, query));
    if (caller.isTrusted || !isAhead) await this.#lost.compare(caller, query);
    // A peer that claims a version, and is slow to show it, must not keep restrictions from the other mirrors.
    const isKnown = this.#pending.has(collection) && (await isKnownVersion(services.edits, collection, after));
    const mayGoOn = isKnown && query.after !== undefined && !this.#hasFound(collection);
    if ((this.#pending.has(collection) && !mayGoOn) || isAhead || this.#isClosed(collection)) throw notReady();
    if (!mayHave()) return;
    await publisher.publish(collection, this.#optionsFor(caller, query)).catch((error: unknown) => {
      throw this.#queue.lifetime.aborted || error instanceof FenceError ? notReady() : error;
    });
  };

  /** See `LostRecords.compare`. */
  readonly compareMarks: LostRecords["compare"] = (caller, query) => this.#lost.compare(caller, query);

  /** Signs what has changed without the request of a mirror. @returns `false` while nothing may be signed */
  readonly refresh = async (collection: string, options?: PublishOptions): Promise<boolean> => {
    const { store, publisher } = this.#parts;
    await this.#started.promise;
    if (store.own(collection) === undefined) await this.#beforeFirstRecord(collection);
    if (this.#hasFound(collection) || this.#isClosed(collection)) return false;
    await publisher.publish(collection, options);
    return true;
  };

  /** Goes on with the present settings, without the record that may be lost. @returns whether the collection was closed */
  readonly reopen = async (collection: string, author: string): Promise<boolean> => {
    const { services, changes } = this.#parts;
    if (!this.#isClosed(collection)) return false;
    const isLost = services.collectionList.overrides.marks.awaitedVersion(collection) !== undefined;
    await services.collectionList.overrides.marks.settle(collection);
    await this.#parts.rollback.giveUp(collection);
    const subject = `${collection}: reopened without its latest record`;
    await changes.record(author, { action: "change-collection", collection, subject });
    // A holder that has shown its record and then left would otherwise keep all later changes from the other holders.
    this.#pending.delete(collection);
    // A needless version would replace a later record at a holder that has not responded yet.
    await this.refresh(collection, { isForced: isLost });
    return true;
  };

  /** @returns the number of files that `reopen` would withdraw at the mirrors; `undefined` if it would do nothing */
  readonly previewReopening = async (collection: string, signal: AbortSignal): Promise<number | undefined> =>
    this.#isClosed(collection) ? this.#parts.publisher.countUnsignedWithdrawals(collection, signal) : undefined;

  /**
   * Trusts the archive at an address, and restores all collections of this archive that it or their other mirrors keep.
   * Resolves when their settings are back, and this archive is in its groups again. The files follow.
   *
   * @param nodeId - the id that it must have
   * @throws {RecordError} {@link PeerError} {@link PeerSettingsError}
   */
  readonly restoreFrom = async (
    { address, nodeId, ...choices }: GroupChoices & { readonly address: string; readonly nodeId?: string | undefined },
    author: string,
    signal: AbortSignal,
  ): Promise<readonly string[]> => {
    const { identify } = this.#parts;
    const endpoint = typedAddress(address);
    if (endpoint === undefined) throw refused("write its address like https://archive.example.org:8443");
    const peer = await identify(endpoint, signal);
    if (nodeId !== undefined && nodeId !== peer) throw refused(`the archive at this address has the node id ${peer}`);
    const rejoin = () => this.#restorer.rejoinGroups(peer, { ...choices, author }, signal);
    try {
      await this.#trustIf(peer, endpoint, author, async () => {
        // A member need not own a collection, or have one at this peer.
        if ((await this.#ownOffers(peer, signal)).length === 0 && !(await rejoin()).includes(peer))
          throw refused("it keeps no collection of this node id; import the identity key first");
      });
      return await this.#restoreAll(peer, author, rejoin, signal);
    } finally {
      await this.#finishWith(peer, signal);
    }
  };

  /** The named peer stays marked while a group may still have to replace its entry. */
  async #finishWith(peer: string, signal: AbortSignal): Promise<void> {
    const { services, store } = this.#parts;
    if (this.#queue.lifetime.aborted) return;
    const mayBeMember = signal.aborted || store.allOwn().some(({ record }) => record.placement !== undefined);
    if (!(mayBeMember && this.#restorer.addedPeers.has(peer))) await services.edits.write(namedPeerEdit(peer, false));
  }

  /** @param check - needs the trust, and ends it by throwing */
  async #trustIf(peer: string, endpoint: string, author: string, check: () => Promise<void>): Promise<void> {
    const { services, isTrusted, peerEditor, changes } = this.#parts;
    if (isTrusted(peer)) return check();
    const isNew = (peerEditor.entryOf(peer)?.owner ?? "group") === "group";
    if (isNew) await services.edits.write(namedPeerEdit(peer, true));
    await peerEditor.add(peer, endpoint, author);
    if (isNew) this.#restorer.addedPeers.add(peer);
    try {
      await check();
      await changes.record(author, { action: "trust-peer", subject: peer });
    } catch (error) {
      if (this.#restorer.addedPeers.delete(peer)) await peerEditor.remove(peer, author);
      throw error;
    }
  }

  /** A deletion ends the publishing, so what has changed until then must be signed first. Never rejects. */
  readonly prepareDeletion = async (collection: string): Promise<void> => {
    if (this.#parts.store.own(collection) !== undefined) await this.refresh(collection).catch(() => false);
  };

  /** What was deleted here, and may still be in the trash, the backups or the mirrors. */
  readonly recoverable = (signal: AbortSignal): Promise<readonly Recoverable[]> => listRecoverable(this.#parts, signal);

  /**
   * Undoes the deletion of a collection, or of some of its files. Resolves when its settings are back. The files follow.
   *
   * @throws {RecordError} {@link PeerError} {@link StorageError}
   */
  readonly recover = async (
    { name, files = [] }: { readonly name: string; readonly files?: readonly string[] | undefined },
    author: string,
    signal: AbortSignal,
  ): Promise<Recovered> => {
    await this.#started.promise;
    const recovered = await this.#deleted.recover(name, files, author, signal).catch(async (error: unknown) => {
      // It may have suspended the publishing, and no mirror asks again by itself.
      if (this.#parts.store.own(name) !== undefined) await this.refresh(name).catch(() => false);
      throw error;
    });
    // If a holder is absent, the status says so.
    if (files.length === 0) await this.#askHolders(name, signal).catch(() => undefined);
    if (this.#parts.store.own(name) !== undefined) await this.refresh(name);
    const feed = await this.#parts.store.feed(ownRef(name), signal);
    return { ...recovered, withdrawnFiles: Math.max(recovered.withdrawnFiles ?? 0, feed.withdrawnFiles().length) };
  };

  /** The collections whose restore has not finished. */
  readonly status = async (signal: AbortSignal): Promise<readonly RestoreStatus[]> => {
    const { returning, store, services, isTrusted, nameOf } = this.#parts;
    const totals = await services.collections.totals();
    const copying = new Map(returning.all().map((one) => [one.collection, one]));
    const statusOf = async (collection: string): Promise<RestoreStatus> => {
      const { sources = [], awaited = [], backedUp = 0 } = copying.get(collection) ?? {};
      const stalled = returning.problemOf(collection);
      const problem = this.#problemOf(collection);
      const ids = new Set([...sources.map(({ peer }) => peer), ...awaited]);
      const state = this.#pending.has(collection)
        ? "Reading"
        : awaitsFiles(copying.get(collection) ?? {})
          ? "Copying"
          : "Restored";
      return {
        collection,
        state: problem === undefined ? state : "Blocked",
        ...(stalled !== undefined && { problem: stalled }),
        ...problem,
        files: totals.get(collection)?.files ?? 0,
        totalFiles: Math.max(backedUp, (await store.feed(ownRef(collection), signal)).countFiles()),
        holders: [...ids].map((nodeId) => ({ nodeId, name: nameOf(nodeId), isTrusted: isTrusted(nodeId) })),
      };
    };
    return Promise.all(
      [...new Set([...this.#pending.keys(), ...copying.keys(), ...this.#closed()])].sort().map(statusOf),
    );
  };

  /** Stops waiting for files that no mirror has. @returns whether the collection was waiting */
  readonly end = (collection: string): Promise<boolean> => this.#parts.returning.end(collection);

  /** @returns the files that `end` would withdraw again, and the holders that it would give up; `undefined` if it would do nothing */
  readonly previewEnd = async (collection: string, signal: AbortSignal) => {
    const { returning, services, nameOf } = this.#parts;
    const running = returning.of(collection);
    if (running === undefined) return undefined;
    const { withdrawn = [], awaited } = running;
    const held = await services.holdings.heldOf(collection, withdrawn, signal);
    return {
      files: withdrawn.length - held.size,
      holders: awaited.map((nodeId) => ({ nodeId, name: nameOf(nodeId) })),
    };
  };

  /** The present ids of the trusted mirrors in its record. */
  #mirrorsOf(collection: string): readonly string[] {
    const { store, current } = this.#parts;
    const record = store.own(collection);
    return record === undefined ? [] : trustedMirrors(record).map(({ node_id }) => current(node_id));
  }

  async #isAhead({ nodeId, isTrusted }: PeerCaller, { collection, after }: RecordQuery): Promise<boolean> {
    if (after === undefined || this.#parts.services.collectionList.isErased(collection)) return false;
    if (isTrusted) return performance.now() < (this.#heldBackUntilMs.get(`${collection} ${nodeId}`) ?? 0);
    // Nothing is restored from a peer that is not trusted, but neither is it sent an older state.
    const { store, services } = this.#parts;
    return after > (store.own(collection)?.version ?? 0) && !(await isKnownVersion(services.edits, collection, after));
  }

  /** A record would replace the notice that this archive has not read yet, and which may be the only sign of a loss. */
  async #keepsNotice({ nodeId }: PeerCaller, { collection, closed }: RecordQuery): Promise<boolean> {
    const key = `${collection} ${nodeId}`;
    if (closed === undefined || this.#checked.has(key) || this.#parts.store.own(collection) === undefined) return false;
    if (await hasOwnEntry(this.#parts.services.edits, collection, closed)) return false;
    const untilMs = this.#noticeUntilMs.get(key) ?? performance.now() + FETCH_RECORD_MS;
    this.#noticeUntilMs.set(key, untilMs);
    return performance.now() < untilMs;
  }

  #optionsFor(
    { nodeId, isPlain, isTrusted }: PeerCaller,
    { collection, after, local, follows }: RecordQuery,
  ): PublishOptions {
    if (isPlain) {
      // A holder that sends no report closes its copy only for a later version than its own. A deletion has closed it already.
      const own = this.#parts.store.own(collection);
      return {
        isForced: isTrusted && follows === undefined && own !== undefined && after === own.version && !isDeletion(own),
      };
    }
    // A holder also asks without a report, for example before an adoption.
    if ((follows ?? local) === undefined && this.#parts.canEnforce(nodeId)) return {};
    const mirror = local === undefined ? undefined : { node_id: literalId(nodeId), collection: local };
    return { mirror, follower: { nodeId, enforces: follows !== undefined } };
  }

  #problemOf(collection: string): Pick<RestoreStatus, "problem" | "isClosed"> | undefined {
    const problem = this.#failuresOf(collection);
    if (this.#closed().includes(collection)) return { problem: problem ?? this.#whyClosed(collection), isClosed: true };
    return problem === undefined ? undefined : { problem };
  }

  /** Nothing is stricter than a deletion, so no lost version delays it. */
  #isClosed(collection: string): boolean {
    const { collectionList } = this.#parts.services;
    return collectionList.isInDoubt(collection) && !collectionList.isErased(collection);
  }

  #whyClosed(collection: string): string {
    const { services, rollback, nameOf, ownIds } = this.#parts;
    const own = this.#parts.store.own(collection);
    if (own !== undefined && services.collectionList.overrides.marks.awaitedVersion(collection) === own.version + 1) {
      const what = isDeletion(own)
        ? "it was deleted"
        : "files that archive-node collection recoverable lists as withdrawn were brought back";
      const remedy = `recover the files that you want back, check its settings, and run archive-node collection reopen ${collection}`;
      return `it is closed, because ${what} in a state that this archive has lost; ${remedy}. Holders may then erase the other files`;
    }
    if (rollback.needsAdoption(collection))
      return `it is closed, because its holders may have later rules under this archive's former identity; adopt it on the group's page, or ${reopeningStep("rollback", collection)}`;
    const awaited = rollback.awaited(collection).map((id) => nameOf(id));
    const step = rollback.unconfirmed(collection).length > 0 ? " to confirm the adoption" : "";
    // A record of a former key is restored only on request, because that key may have been stolen.
    const onRequest =
      ownIds().length > 1 ? " (after a change of keys, with archive-node collection restore ADDRESS)" : "";
    const verb = this.#undecided().length > 0 ? "approve" : "connect";
    const { reasons } = services.collectionList.lifecycleOf(collection);
    const reason = reasons.includes("lost-record") ? "lost-record" : "rollback";
    const cause =
      reason === "rollback"
        ? `its holders may have later rules after a restore or failover; wait for ${awaited.join(", ") || "them"}${step}`
        : `this archive has lost a later version of its rules; ${verb} a holder that has their record${onRequest}`;
    return `it is closed, because ${cause}, or ${reopeningStep(reason, collection)}`;
  }

  #askHolders(collection: string, signal: AbortSignal): Promise<void> {
    return this.#parts.rollback.askHolders(collection, async (peer, onReached) => {
      const limit = anySignal([signal, AbortSignal.timeout(SURVEY_MS)]);
      const version = await this.#restorer.checkHolder({ collection, peer }, limit, onReached);
      if (version !== undefined && this.#parts.isTrusted(peer)) await this.#compare(collection, peer, version);
    });
  }

  /** Without those that are closed only while the first attempt to restore them runs. */
  #closed(): readonly string[] {
    const names = this.#parts.services.collectionList.own().map(({ name }) => name);
    return names.filter((name) => this.#isClosed(name) && !this.#isReading(name));
  }

  #isReading(collection: string): boolean {
    return this.#pending.get(collection)?.hasFailed === false;
  }

  /** The node may have stopped between storing a record and opening its collection. */
  async #settleRestored(): Promise<void> {
    const { edits, collectionList } = this.#parts.services;
    for (const name of this.#closed()) {
      const version = collectionList.overrides.marks.awaitedVersion(name) ?? 0;
      if (await isKnownVersion(edits, name, version)) await collectionList.overrides.marks.settle(name, version);
    }
  }

  /** Once for each holder since the start. One that cannot be called must still get the record. */
  async #checkNotice(collection: string, peer: string): Promise<void> {
    if (this.#parts.store.own(collection) === undefined || this.#checked.has(`${collection} ${peer}`)) return;
    const signal = anySignal([this.#queue.lifetime, AbortSignal.timeout(SURVEY_MS)]);
    this.#parts.resetBackoff(peer);
    await this.#restorer.checkNotice({ collection, peer }, this.#startedMs + ASFP_LIMITS.clockSlackMs, signal).then(
      () => this.#checked.add(`${collection} ${peer}`),
      () => undefined,
    );
  }

  async #catchUp(caller: PeerCaller, query: RecordQuery, mayHave: () => boolean): Promise<void> {
    const { store, rollback } = this.#parts;
    const { collection, after, follows, closed } = query;
    await this.#started.promise;
    this.#absent.delete(caller.nodeId);
    const lostUpTo = this.#lostUpTo(collection, caller.nodeId);
    await rollback.noteReport(caller, query, lostUpTo, this.#lost.lacks(collection, query));
    // Without a report, a holder may be closed too. A notice is signed and only closes, so it needs no trust.
    const mayHaveNotice = closed !== undefined || (follows === undefined && caller.isTrusted);
    // A holder does not report the version of a former key's record.
    const mayHaveLost =
      after === undefined
        ? caller.isTrusted && this.#restorer.repeatsDeletion(collection)
        : mayHaveNotice && after <= lostUpTo;
    if (mayHaveLost) await this.#checkNotice(collection, caller.nodeId);
    if (after !== undefined && caller.isTrusted) await this.#compare(collection, caller.nodeId, after);
    else if (store.own(collection) === undefined && mayHave()) await this.#beforeFirstRecord(collection);
    if (this.#isReading(collection))
      await this.#queue.run(collection, AbortSignal.timeout(WAIT_MS)).catch(() => undefined);
  }

  /** The mirrors of one collection, and the approved members of its group, may keep others that the first mirror does not. */
  async #restoreAll(
    first: string,
    author: string,
    rejoin: () => Promise<readonly string[]>,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const { isTrusted } = this.#parts;
    const [asked, restored] = [new Set<string>(), new Set<string>()];
    const failed = new Map<string, string>();
    let members: readonly string[] = [];
    for (let peers = [first]; peers.length > 0;) {
      for (const peer of peers) asked.add(peer);
      const waiting = peers[0] === first ? signal : anySignal([signal, AbortSignal.timeout(SURVEY_MS)]);
      const requestsOf = async (peer: string) =>
        (await this.#ownOffers(peer, waiting).catch(() => [])).map(({ collection }) => ({ collection, peer, author }));
      const requests = (await Promise.all(peers.map(requestsOf))).flat().filter(({ collection }) => {
        return !restored.has(collection) && restored.add(collection);
      });
      await Promise.all(requests.map((request) => this.#restoreNow(request, failed)));
      const mirrors = [...restored].flatMap((name) => this.#mirrorsOf(name));
      peers = [...new Set(mirrors)].filter((peer) => !asked.has(peer) && isTrusted(peer));
      if (peers.length > 0) continue;
      members = (await rejoin()).filter((peer) => !asked.has(peer));
      peers = members.filter(isTrusted);
    }
    for (const [name, problem] of await this.#keptOnlyBy(members, signal))
      if (!restored.has(name)) failed.set(name, problem);
    const names = [...restored].filter((name) => !failed.has(name)).sort();
    if (failed.size === 0) return names;
    const problems = Array.from(failed, ([name, problem]) => `collection "${name}": ${problem}`);
    throw new RecordError("RESTORE_INCOMPLETE", { restored: names, problems });
  }

  /**
   * Nothing is taken from a member that is not approved. It could show an old record, which lacks later takedowns and still
   * approves that member.
   *
   * @returns the collections that are left out for that reason, each with its problem
   */
  async #keptOnlyBy(members: readonly string[], signal: AbortSignal): Promise<readonly (readonly [string, string])[]> {
    const { store, nameOf } = this.#parts;
    const waiting = anySignal([signal, AbortSignal.timeout(SURVEY_MS)]);
    const ask = async (peer: string) => {
      const offers = await this.#ownOffers(peer, waiting).catch(() => []);
      const problem = `${nameOf(peer)} keeps it, but is not approved; approve that member, or restore from its address`;
      return offers.flatMap(({ collection }) => (store.own(collection) ? [] : [[collection, problem] as const]));
    };
    return (await Promise.all(members.map(ask))).flat();
  }

  /** @param failed - gets the problem, unless the restore is tried again and so has it in its status */
  async #restoreNow(request: RestoreRequest, failed: Map<string, string>): Promise<void> {
    const { collection } = request;
    using _turn = await this.#queue.turn(collection);
    const pending = this.#pendingOf(collection);
    const source = Object.assign(pending.add(request), { request, failure: undefined });
    await this.#attempt(pending, source);
    if (this.#pending.has(collection)) this.#queue.schedule(collection, RETRY.firstMs);
    const problem = pending.sources.includes(source) ? undefined : failuresOf([source], this.#parts.nameOf);
    if (problem !== undefined) failed.set(collection, problem);
  }

  async #ownOffers(peer: string, signal: AbortSignal): Promise<readonly CollectionOffer[]> {
    const [nodeId] = this.#parts.ownIds();
    return ((await this.#parts.calls.offers(peer, signal)) ?? []).filter(({ owner }) => owner === nodeId);
  }

  async #beforeFirstRecord(collection: string): Promise<void> {
    const members = this.#isClosed(collection) ? [] : this.#undecided();
    await Promise.all([
      this.#survey(this.#parts.connected()),
      ...members.map((peer) => this.#closeIfKept(collection, peer)),
    ]);
  }

  /** The member may have been away when the first record was signed. */
  async #checkUndecided({ nodeId }: PeerCaller, { collection, after }: RecordQuery): Promise<void> {
    if (after === undefined || this.#isClosed(collection) || !this.#undecided().includes(nodeId)) return;
    if (!(await isKnownVersion(this.#parts.services.edits, collection, after)))
      await this.#closeIfKept(collection, nodeId);
  }

  /** Nothing is restored from a member that is not approved, but a declared collection must not replace its record. */
  async #closeIfKept(collection: string, peer: string): Promise<void> {
    const { services, resetBackoff } = this.#parts;
    if (services.settings.get("collections", collection) === undefined) return;
    resetBackoff(peer);
    const signal = anySignal([this.#queue.lifetime, AbortSignal.timeout(SURVEY_MS)]);
    await this.#restorer
      .checkVersion({ collection, peer }, this.#lostUpTo(collection, peer), signal)
      .catch(() => undefined);
  }

  async #survey(peers: readonly string[]): Promise<void> {
    const signal = anySignal([this.#queue.lifetime, AbortSignal.timeout(SURVEY_MS)]);
    const ask = async (peer: string) => {
      const offers = await this.#ownOffers(peer, signal);
      for (const { collection, version } of offers)
        if (version !== undefined) await this.#compare(collection, peer, version);
      for (const { collection } of offers) if (!signal.aborted) await this.#checkNotice(collection, peer);
    };
    await Promise.allSettled(peers.filter(this.#parts.isTrusted).map(ask));
  }

  /** Starts a restore if a mirror has a version that this archive does not know. */
  async #compare(collection: string, peer: string, version: number): Promise<void> {
    const { services, store } = this.#parts;
    const own = store.own(collection);
    const key = `${collection} ${peer}`;
    if (this.#isNoted(collection, version)) return;
    if (own?.version === version || (await isKnownVersion(services.edits, collection, version))) {
      this.#confirmed.add(key);
      this.#heldBackUntilMs.delete(key);
    } else if (own !== undefined && !this.#mayBeLost(collection, peer, version))
      await this.#supersede(collection, peer, version);
    else {
      // The mirror is up, and a backoff from its absence could outlast the time for which it keeps its record.
      this.#parts.resetBackoff(peer);
      const exists = services.settings.get("collections", collection) !== undefined;
      if (exists && !this.#heldBackUntilMs.has(key))
        this.#heldBackUntilMs.set(key, performance.now() + FETCH_RECORD_MS);
      if (!this.#pending.has(collection)) this.#queue.schedule(collection);
      this.#pendingOf(collection).add({ collection, peer });
    }
  }

  /** A lost version of a deleted collection is only noted. It is applied if the deletion is undone. */
  #isNoted(collection: string, version: number): boolean {
    const { collectionList } = this.#parts.services;
    return (
      collectionList.isTrashedOrErased(collection) &&
      version <= (collectionList.overrides.marks.awaitedVersion(collection) ?? 0)
    );
  }

  /** By the present clock, which may have been corrected since. */
  get #startedMs(): number {
    return Math.round(Date.now() - (performance.now() - this.#monotonicStartMs));
  }

  /** A version that this archive has lost was signed before the start, and some mirror has had it since. */
  #mayBeLost(collection: string, peer: string, version: number): boolean {
    const isUnconfirmed = (id: string) => !this.#confirmed.has(`${collection} ${id}`);
    return version <= this.#lostUpTo(collection, peer) && [peer, ...this.#mirrorsOf(collection)].some(isUnconfirmed);
  }

  /** The latest lost version that this holder can have. */
  #lostUpTo(collection: string, peer: string): number {
    // Versions stay ahead after the correction of a clock that was fast. A thief gains nothing: it could date its record earlier.
    return this.#startedMs + (this.#confirmed.has(`${collection} ${peer}`) ? 0 : ASFP_LIMITS.clockSlackMs);
  }

  /** Somebody else signs with this archive's key. Such a record must not delete files here, or add custodians. */
  async #supersede(collection: string, peer: string, version: number): Promise<void> {
    const { services, publisher, logger, calls, ownIds } = this.#parts;
    if (!this.#parts.fence.mayWrite() || this.#suspicious.has(collection) || this.#pending.has(collection)) return;
    const [owner = ""] = ownIds();
    const found = await calls.record(peer, { owner, collection }, this.#queue.lifetime).catch(() => undefined);
    if (found?.signed?.record.owner !== owner || found.signed.record.version !== version) return;
    this.#suspicious.set(collection, version);
    logger.error({ peer, collection, version }, "a mirror has a record that this node did not sign");
    // Its holders would otherwise keep it for a lost record.
    const marks = this.#parts.store.lineages.editsFor(collection, found.signed.record);
    await services.edits.write(versionEdit(collection, version), ...marks);
    await publisher.publish(collection, { isForced: true });
  }

  async #reconcile(collection: string): Promise<Requeue> {
    const { rollback, isTrusted } = this.#parts;
    const run = (signal: AbortSignal) => this.#askHolders(collection, signal);
    this.#queue.setTask(collection, "holders", rollback.isWaiting(collection) ? { run } : undefined);
    const pending = this.#pending.get(collection);
    if (pending === undefined) return undefined;
    if (!this.#parts.fence.mayWrite()) return RETRY.firstMs;
    // An administrator who does not want the record of a mirror removes or blocks that peer.
    await this.#keepOnly(collection, pending, ({ request }) => isTrusted(request.peer));
    for (const source of pending.sources)
      if (this.#pending.get(collection)?.sources.includes(source) === true) await this.#attempt(pending, source);
    return this.#pending.has(collection) ? "retry" : undefined;
  }

  /** Never rejects. */
  async #attempt(pending: PendingRestore, source: RecordSource): Promise<void> {
    const { collection, peer } = source.request;
    try {
      await this.#restorer.restore(source, this.#queue.lifetime);
      source.failure = undefined;
      this.#heldBackUntilMs.delete(`${collection} ${peer}`);
    } catch (error) {
      if (messageOf(error) !== source.failure)
        this.#parts.logger.warn({ peer, collection, err: error }, "cannot restore a collection");
      source.failure = messageOf(error);
      const hasResponded = error instanceof RecordError && error.code === "RESTORE_REFUSED";
      if (hasResponded) this.#heldBackUntilMs.delete(`${collection} ${peer}`);
    }
    // A pending restore stops the publishing. So a mere claim gets one attempt, and a shown record is asked for only until
    // another holder has sent it, or an administrator has gone on without it.
    const isAwaited = this.#parts.services.collectionList.overrides.marks.awaitedVersion(collection) !== undefined;
    await this.#keepOnly(collection, pending, (one) => (one.hasShown ? isAwaited : one !== source));
  }

  /** Stops asking the other holders. One that reports an unknown version again is asked again. Never rejects. */
  async #keepOnly(collection: string, pending: PendingRestore, isKept: (one: RecordSource) => boolean): Promise<void> {
    const { store, publisher } = this.#parts;
    const { hasShown } = pending;
    pending.keepOnly(isKept);
    if (pending.sources.length === 0 && this.#pending.get(collection) === pending) this.#pending.delete(collection);
    // A shown record has suspended the publisher, which tries again after this call, and reports its own failures.
    if (hasShown && !pending.hasShown && store.own(collection) !== undefined)
      await publisher.publish(collection).catch(() => undefined);
  }

  #pendingOf(collection: string): PendingRestore {
    const pending = this.#pending.get(collection) ?? new PendingRestore();
    this.#pending.set(collection, pending);
    return pending;
  }

  /** Whether a mirror has shown a record that this archive has signed, and that is not restored yet. */
  #hasFound(collection: string): boolean {
    return this.#pending.get(collection)?.hasShown === true;
  }

  #failuresOf(collection: string): string | undefined {
    return failuresOf(this.#pending.get(collection)?.sources ?? [], this.#parts.nameOf);
  }
}
