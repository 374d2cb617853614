/**
 * Closes the mirrored collections when the journal may have gone back in time, until their holders have said which
 * versions they have. The journal notes in which file and term it was written, so a restored backup, a copied data
 * folder and a promoted replica all notice the change. A snapshot of a whole file system does not.
 *
 * After an automatic failover, a replica that served readers a moment before asks each holder only once. Opening without a
 * response shows nothing that it did not show, and a mirror must not make an archive less available. A replica that a person
 * promotes may have been cut off for days, so it needs a response.
 */
import { existsSync } from "node:fs";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PeerCaller } from "../../../archive/caller.ts";
import { journalIdentity } from "../../../archive/catalog/journal-identity.ts";
import { internalEdit } from "../../../archive/edits/edits.ts";
import type { RollbackCause } from "../../../archive/lifecycle/closing-marks.ts";
import { handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import type { PrimaryAssignment } from "../../../contract/admin/primary-assignment.ts";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { CollectionCause } from "../../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import type { RecordQuery } from "../../../protocol/collection-messages.ts";
import { beforeDeletion, knownHolders } from "../../../protocol/collection-record.ts";
import { isKnownVersion, lastRestoreMs, unconfirmedEdit } from "../owner/known-versions.ts";
import { formerSigner, type OwnerPeers } from "../owner/record-content.ts";
import { RecordError } from "../records/errors.ts";
import type { RecordStore } from "../records/record-store.ts";

export interface RollbackCheckParts {
  readonly dataDir: string;
  /** With which this member has started; `undefined` if the archive has one process. */
  readonly assignment: PrimaryAssignment | undefined;
  /** Whether this member served readers by its stored rules until a moment before its start. */
  readonly wasServing: boolean;
  readonly services: Pick<ArchiveServices, "edits" | "collectionList">;
  readonly store: Pick<RecordStore, "own" | "allOwn" | "onChange">;
  readonly peers: Pick<OwnerPeers, "current" | "isBlocked">;
  readonly ownIds: () => readonly string[];
  readonly logger: Pick<Logger, "warn">;
}

interface JournalOrigin {
  readonly file: string;
  readonly term: number;
}

const ORIGIN = ["journal-origin", "primary"] as const;
/** How long after a restore a holder's unsigned report can close a collection. A signed record can do so at any time. */
const UNSIGNED_REPORT_WINDOW_MS = 30 * DAY_MS;

/** Starts after the journal is complete, and before the listeners. */
export class RollbackCheck implements Component {
  readonly name = "rollback check";
  readonly #parts: RollbackCheckParts;
  /** The holders that have responded since the start, by collection. */
  readonly #responded = new Map<string, Set<string>>();
  #unsaved: JournalOrigin | undefined;

  constructor(parts: RollbackCheckParts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    const { dataDir, assignment, wasServing, services, store } = this.#parts;
    const origin = { file: await journalIdentity(dataDir), term: assignment?.term ?? 0 };
    const { file, term } = membersOf((await services.edits.get(...ORIGIN))?.value);
    if (file === origin.file && term === origin.term) return;
    const cause = this.#causeAfter(term);
    const records = store.allOwn().map(({ record }) => beforeDeletion(record));
    if (cause !== undefined) {
      const { marks } = services.collectionList.overrides;
      const held = records.filter((record) => knownHolders(record).length > 0);
      const holders = new Map(held.map((record) => [record.collection, knownHolders(record)]));
      const absent = records.flatMap(({ collection }) => (this.#isAbsent(collection) ? collection : []));
      if (cause === "restore") await marks.awaitAfterRestore([...new Set([...holders.keys(), ...absent])]);
      else await marks.awaitAfterPromotion(holders, wasServing && assignment?.isFailover === true);
      if (records.length > 0) await services.edits.write(...records.map((record) => unconfirmedEdit(record)));
    }
    this.#unsaved = origin;
    store.onChange(() => void this.#saveOrigin());
    await this.#saveOrigin();
  }

  async stop(): Promise<void> {
    this.#unsaved = undefined;
  }

  /** The collections that are closed until their holders respond. */
  waiting(): readonly string[] {
    return this.#parts.store.allOwn().flatMap(({ ref }) => (this.isWaiting(ref.collection) ? ref.collection : []));
  }

  /**
   * An erased collection keeps its mark, and waits when it is recovered. So does one that was restored before its declaration,
   * whose absence must not be signed.
   */
  isWaiting(collection: string): boolean {
    const { collectionList } = this.#parts.services;
    const cause = collectionList.overrides.marks.rollbackOf(collection);
    if (cause === undefined || collectionList.isErased(collection)) return false;
    return cause !== "restore" || !this.#isAbsent(collection);
  }

  #isAbsent(collection: string): boolean {
    return this.#parts.services.collectionList.lifecycleOf(collection).is === "absent";
  }

  /** Holders have nothing under a new identity. After a restore without the key, only an adoption brings their record. */
  needsAdoption(collection: string): boolean {
    const { services, store, ownIds } = this.#parts;
    const state = services.collectionList.handovers.of(collection);
    const { isRestored = false, isPending, seen = 0 } = state.gathering ?? {};
    if (isRestored && (isPending || seen === 0)) return true;
    return formerSigner(state, store.own(collection), (id) => ownIds().includes(id)) !== undefined;
  }

  /** The holders for which the collection is closed. */
  awaited(collection: string): readonly string[] {
    const { store, peers } = this.#parts;
    const record = store.own(collection);
    if (record === undefined || !this.isWaiting(collection)) return [];
    const silent = knownHolders(beforeDeletion(record))
      .map(peers.current)
      .filter((id) => this.#responded.get(collection)?.has(id) !== true);
    return [...new Set([...silent, ...this.unconfirmed(collection)])].filter((id) => !peers.isBlocked(id));
  }

  /** Names the holders without whose response a collection has opened after a promotion. */
  unansweredCauses(nameOf: (nodeId: string) => string): readonly CollectionCause[] {
    const { services, store, peers } = this.#parts;
    const { collectionList } = services;
    return store.allOwn().flatMap(({ record }) => {
      const { collection } = record;
      const unanswered = collectionList.overrides.marks.unanswered(collection).map(peers.current);
      if (unanswered.length === 0 || this.isWaiting(collection) || collectionList.isTrashedOrErased(collection))
        return [];
      const holders = knownHolders(record).map(peers.current);
      const names = unanswered.filter((id) => holders.includes(id) && !peers.isBlocked(id)).map((id) => nameOf(id));
      const cause = `collection "${collection}" is open, but these holders have not responded since the failover, and may have later restrictions: ${names.join(", ")}`;
      return names.length === 0 ? [] : { collection, cause };
    });
  }

  /** After an adoption from a backup: the holders that have not given the record of the former identity. */
  unconfirmed(collection: string): readonly string[] {
    const { services, peers } = this.#parts;
    return services.collectionList.handovers.of(collection).gathering?.awaited?.map(peers.current) ?? [];
  }

  /** Goes on without the awaited holders. A later restore does not wait for the former identity's record again. */
  async giveUp(collection: string): Promise<void> {
    const { edits, collectionList } = this.#parts.services;
    const { gathering, ...state } = collectionList.handovers.of(collection);
    if (gathering !== undefined && this.unconfirmed(collection).length > 0)
      await edits.write(handoverEdit(collection, { ...state, gathering: { ...gathering, awaited: [] } }));
    await collectionList.overrides.marks.stopAwaitingHolders(collection);
  }

  /**
   * A holder that this archive cannot call still reports its version. That is not signed, so it closes the collection
   * only if this archive may have lost one.
   *
   * @param lostUpTo - a later version cannot have been lost
   * @param hasLostMark - it keeps a record that this archive must fetch, so its report is not enough
   * @throws {StorageError}
   */
  async noteReport(
    { nodeId, isTrusted }: PeerCaller,
    query: RecordQuery,
    lostUpTo: number,
    hasLostMark: boolean,
  ): Promise<void> {
    const { services, store } = this.#parts;
    const { collection, id, after, follows, closed, applied = 0 } = query;
    // A holder that an earlier release has restored keeps the restrictions of a later record than it has.
    const versions = [closed ?? 0, Math.max(after ?? 0, applied)].filter((version) => version > 0);
    if (!isTrusted || (closed ?? after) === undefined || id === undefined || id !== store.own(collection)?.id) return;
    const areKnown = await Promise.all(versions.map((version) => isKnownVersion(services.edits, collection, version)));
    const unknown = versions.filter((_version, at) => areKnown[at] !== true);
    const { marks } = services.collectionList.overrides;
    const isCurrent = unknown.length === 0 && !hasLostMark;
    // Only a report says whether a later notice has closed the holder.
    if (isCurrent && follows !== undefined) this.#noteResponse(collection, nodeId);
    const lost = unknown.filter((version) => version <= lostUpTo);
    if (lost.length > 0 && (await this.#mayHaveLostVersions(collection)))
      await marks.awaitRecord(collection, Math.max(...lost));
    if (!isCurrent) await marks.requireResponse(collection);
    else await marks.noteAnswer(collection, (id) => this.#parts.peers.current(id) === nodeId);
  }

  async #mayHaveLostVersions(collection: string): Promise<boolean> {
    const sinceMs = await lastRestoreMs(this.#parts.services.edits, collection);
    return this.isWaiting(collection) || (sinceMs !== undefined && Date.now() - sinceMs < UNSIGNED_REPORT_WINDOW_MS);
  }

  #noteResponse(collection: string, holder: string): void {
    if (!this.awaited(collection).includes(holder)) return;
    this.#responded.set(collection, (this.#responded.get(collection) ?? new Set<string>()).add(holder));
  }

  /**
   * Asks each awaited holder once, and opens the collection if it has enough responses.
   *
   * @param ask - resolves when the holder's version is known here, or has closed the collection. It calls `onReached` as soon as
   *   it has the holder's response.
   * @throws {RecordError} `RECORD_NOT_READY` if it stays closed
   */
  async askHolders(collection: string, ask: (holder: string, onReached: () => void) => Promise<void>): Promise<void> {
    const { services, peers } = this.#parts;
    const { marks } = services.collectionList.overrides;
    if (this.needsAdoption(collection)) {
      await marks.requireResponse(collection);
      throw new RecordError("RECORD_NOT_READY", { collection });
    }
    const reached = new Set<string>();
    await Promise.allSettled(
      this.awaited(collection).map((id) =>
        ask(id, () => reached.add(id)).then(() => this.#noteResponse(collection, id)),
      ),
    );
    const responded = this.#responded.get(collection);
    // A response that could not be applied may have later restrictions.
    if ([...reached].some((id) => responded?.has(id) !== true)) await marks.requireResponse(collection);
    await marks.noteAnswer(collection, (id) => responded?.has(peers.current(id)) === true);
    const isEnough =
      marks.waitsBriefly(collection) || (marks.rollbackOf(collection) === "promotion" && responded !== undefined);
    if (!isEnough && this.awaited(collection).length > 0) throw new RecordError("RECORD_NOT_READY", { collection });
    if (this.isWaiting(collection)) await marks.stopAwaitingHolders(collection);
  }

  /** @param term - of the stored origin, which journals of earlier releases lack */
  #causeAfter(term: unknown): RollbackCause | undefined {
    const { dataDir, assignment } = this.#parts;
    if (typeof term !== "number") return existsSync(dataFiles(dataDir).restoredBackup) ? "restore" : undefined;
    if (assignment?.state !== "Starting" || assignment.term <= term) return "restore";
    return assignment.isLossless === true && assignment.term === term + 1 ? undefined : "promotion";
  }

  /** Not before the first record, because an empty journal marks a new archive. */
  async #saveOrigin(): Promise<void> {
    const { services, store, logger } = this.#parts;
    const origin = this.#unsaved;
    if (origin === undefined || store.allOwn().length === 0) return;
    this.#unsaved = undefined;
    await services.edits.write(internalEdit(...ORIGIN, origin)).catch((err: unknown) => {
      this.#unsaved = origin;
      logger.warn({ err }, "cannot store the origin of the journal");
    });
  }
}
