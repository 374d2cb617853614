/**
 * Closes the mirrored collections when the journal may have gone back in time, until their holders have said which
 * versions they have. The journal notes in which file and term it was written, so a restored backup, a copied data
 * folder and a promoted replica all notice the change. A snapshot of a whole file system does not.
 */
import { existsSync } from "node:fs";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PeerCaller } from "../../../archive/caller.ts";
import { journalIdentity } from "../../../archive/catalog/journal-identity.ts";
import { internalEdit } from "../../../archive/edits/edits.ts";
import type { RollbackCause } from "../../../archive/lifecycle/closing-marks.ts";
import { handoverEdit } from "../../../archive/lifecycle/stored-handovers.ts";
import type { PrimaryAssignment } from "../../../contract/primary-assignment.ts";
import { membersOf } from "../../../contract/settings/accept-entries.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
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
    const { dataDir, assignment, services, store } = this.#parts;
    const origin = { file: await journalIdentity(dataDir), term: assignment?.term ?? 0 };
    const { file, term } = membersOf((await services.edits.get(...ORIGIN))?.value);
    if (file === origin.file && term === origin.term) return;
    const cause = this.#causeAfter(term);
    const records = store.allOwn().map(({ record }) => beforeDeletion(record));
    if (cause !== undefined) {
      const names = records.flatMap((record) => (knownHolders(record).length > 0 ? record.collection : []));
      await services.collectionList.overrides.marks.awaitHolders(names, cause);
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

  /** An erased collection keeps its mark, and waits when it is recovered. */
  isWaiting(collection: string): boolean {
    const { collectionList } = this.#parts.services;
    return collectionList.overrides.marks.rollbackOf(collection) !== undefined && !collectionList.isErased(collection);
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
    // Earlier releases do not say whether a later notice has closed them.
    if (unknown.length === 0 && !hasLostMark && follows !== undefined) this.#noteResponse(collection, nodeId);
    const lost = unknown.filter((version) => version <= lostUpTo);
    if (lost.length > 0 && (await this.#mayHaveLostVersions(collection)))
      await services.collectionList.overrides.marks.awaitRecord(collection, Math.max(...lost));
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
   * @param ask - resolves when the holder's version is known here, or has closed the collection
   * @throws {RecordError} `RECORD_NOT_READY` if it stays closed
   */
  async askHolders(collection: string, ask: (holder: string) => Promise<void>): Promise<void> {
    const { overrides } = this.#parts.services.collectionList;
    if (this.needsAdoption(collection)) throw new RecordError("RECORD_NOT_READY", { collection });
    await Promise.allSettled(
      this.awaited(collection).map((id) => ask(id).then(() => this.#noteResponse(collection, id))),
    );
    // A failover is unattended, so a single partner that is down must not keep the collection closed.
    const isEnough = overrides.marks.rollbackOf(collection) === "promotion" && this.#responded.has(collection);
    if (!isEnough && this.awaited(collection).length > 0) throw new RecordError("RECORD_NOT_READY", { collection });
    if (this.isWaiting(collection)) await overrides.marks.stopAwaitingHolders(collection);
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
