/** Fetches the records of mirrored collections from their owners and holders, and stores those that are newer. */

import { isDeepStrictEqual } from "node:util";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import { isPeerError } from "../../../platform/outgoing/errors.ts";
import {
  COLLECTION_RECORDS,
  type HistoryPart,
  historyUpTo,
  type RecordQuery,
  type RecordResponse,
} from "../../../protocol/collection-messages.ts";
import {
  type CollectionRecord,
  type CollectionRef,
  closesCopyOf,
  isRemoval,
  type SignedNotice,
} from "../../../protocol/collection-record.ts";
import { knows, marksText } from "../../../protocol/record-lineage.ts";
import type { Pulled } from "../../documents/document-follower.ts";
import { type Cursor, cursorOf } from "../../documents/peer-watches.ts";
import type { PeerCalls } from "../../peers/peer-calls.ts";
import type { PeerLinks } from "../../peers/peer-links.ts";
import { isInTrash } from "../follow/trash-undo.ts";
import { displacedBy, marksKept, recordsOf } from "./displaced-records.ts";
import type { CollectionClient, PullOptions } from "./interfaces.ts";
import { fetchNotice, invalid, RecordCalls } from "./record-calls.ts";
import type { HeldRecord } from "./record-edits.ts";
import type { RecordStore } from "./record-store.ts";

export interface RecordClientParts {
  readonly calls: PeerCalls & Pick<PeerLinks, "withoutSession">;
  readonly store: RecordStore;
  /** The present id of a node that may have moved to another identity. */
  readonly current: (nodeId: string) => string;
  /** This node's id, and its former ones. */
  readonly ownIds: () => readonly string[];
  readonly isPlain: (nodeId: string) => boolean;
}

export class RecordClient implements CollectionClient {
  readonly #parts: RecordClientParts;
  readonly #calls: RecordCalls;
  readonly #locks = new Semaphore();

  constructor(parts: RecordClientParts) {
    this.#parts = parts;
    this.#calls = new RecordCalls(parts.calls, parts.store);
  }

  readonly offers: CollectionClient["offers"] = async (peer, signal) => {
    const offers = await this.#calls.offers(peer, signal);
    return this.#parts.isPlain(peer) ? undefined : offers;
  };

  readonly pull = async (peer: string, ref: CollectionRef, options: PullOptions): Promise<Pulled> => {
    const { store, current, isPlain } = this.#parts;
    const { local, signal } = options;
    const owner = current(ref.owner);
    const reportNow = () => (peer === owner ? options.report?.() : undefined);
    try {
      const report = reportNow();
      const query = { owner, collection: ref.collection, ...heldFor(owner, store.get(ref)), local, ...report };
      const response = await this.#calls.record(peer, query, signal);
      // No mirror of a plain peer begins. An existing one goes on, because it would otherwise miss the owner's takedowns.
      if (isPlain(owner) && store.get(ref) === undefined) return { state: "unsupported" };
      if (response === undefined) return { state: "not-offered" };
      const result = await this.#take(peer, ref, response, signal);
      const isSettled =
        !("local" in result) || peer === owner || (await this.#takeDisplaced(peer, ref, response, signal));
      const held = store.get(ref);
      return {
        ...result,
        isOutdated: () => !isSettled || held !== store.get(ref) || !isDeepStrictEqual(report, reportNow()),
      };
    } catch (error) {
      // Once one of the two has left their group, neither admits the other. A copy that readers see must still close.
      const isShown = store.get(ref)?.record.rules["access"] === "Public";
      const isRefused = isPeerError(error, ["NOT_ADMITTED"]) || (isShown && isPeerError(error, ["NOT_TRUSTED"]));
      if (peer === owner && isRefused && (await this.#isClosedBy(owner, ref, signal))) return { state: "revoked" };
      throw error;
    }
  };

  /** A refused handshake is not signed, so it closes nothing by itself. */
  async #isClosedBy(owner: string, ref: CollectionRef, signal: AbortSignal): Promise<boolean> {
    const { store, calls, ownIds } = this.#parts;
    const held = store.get(ref);
    if (held === undefined || held.isRevoked) return held !== undefined;
    const [holder = ""] = ownIds();
    const notice = await fetchNotice(calls, { owner, holder, record: held.record }, signal);
    if (notice?.notice.owner !== owner || !closesCopyOf(notice, ownIds())) return false;
    return (await this.#revoke(ref, notice, signal)).state === "revoked";
  }

  async #take(peer: string, ref: CollectionRef, response: RecordResponse, signal: AbortSignal): Promise<Pulled> {
    const { signed, local } = response;
    const owner = this.#parts.current(ref.owner);
    // The owner may admit a trusted peer that its record does not list.
    const notices = peer === owner ? [response.notice] : [signed?.closure, response.notice ?? signed?.notice];
    const notice = notices.find((one) => one?.notice.owner === owner && closesCopyOf(one, this.#parts.ownIds()));
    if (notice !== undefined) return this.#revoke(ref, notice, signal);
    if (local === undefined) return { state: "not-offered" };
    const closure = this.#parts.store.get(ref)?.revokedBy?.notice;
    // Other holders need not know of the notice, and the owner may have lost it. A closed copy misses no restriction.
    if (peer !== owner && (closure?.owner === owner || closure?.only !== undefined)) return { state: "revoked" };
    // The owner can end such a notice without a new version.
    if (closure?.only !== undefined && response.version === closure.version) await this.#readmit(ref, signal);
    const found = { local, cursor: cursorOf(response, COLLECTION_RECORDS.waitPath) };
    if (await this.#store(peer, ref, response, signal)) return { state: "stored", ...found };
    if (peer === owner) await this.#confirm(ref, response, signal);
    return compared(this.#parts.store.get(ref), response.version, found);
  }

  /** @returns whether the record was newer */
  async #store(peer: string, ref: CollectionRef, response: RecordResponse, signal: AbortSignal): Promise<boolean> {
    const { store, current } = this.#parts;
    const { signed } = response;
    if (signed === undefined) return false;
    const { record } = signed;
    const owner = current(ref.owner);
    if (current(record.owner) !== owner) throw invalid("it is of another owner");
    // A former identity can sign nothing new.
    if (record.owner !== owner) return false;
    const unconfirmed = peer === owner ? unconfirmedIn(response) : historyUpTo(record);
    // Another record that is stored during the fetch may delete some of the parts.
    let fetchedBeside: string | undefined;
    for (;;) {
      {
        using _held = await this.#locks.acquire(`${ref.owner}/${ref.collection}`, signal);
        const held = store.get(ref);
        if (!isNewer(record, held) || relaysUndo(peer, record, held)) return false;
        const { sig = "" } = held?.signed ?? {};
        if (sig === fetchedBeside) {
          const displaced = displacedBy(record, signedIn(held));
          return await store.save(ref, { signed, unconfirmed, displaced }, signal).then(() => true);
        }
        fetchedBeside = sig;
      }
      // Without the lock, so that a slow holder cannot delay the owner's record.
      await this.#calls.fetchParts(peer, ref, record, signal);
    }
  }

  /** @param response - of the owner */
  async #confirm(ref: CollectionRef, response: RecordResponse, signal: AbortSignal): Promise<void> {
    const { store } = this.#parts;
    using _held = await this.#locks.acquire(`${ref.owner}/${ref.collection}`, signal);
    const [held, unconfirmed] = [store.get(ref), unconfirmedIn(response)];
    if (held?.record.version === response.version && !isDeepStrictEqual(held.unconfirmed, unconfirmed))
      await store.save(ref, { ...held, unconfirmed }, signal);
  }

  /**
   * Another holder can have restrictions that the newest record lacks, and the owner may never return to merge them.
   *
   * @returns `false` if the stored record has changed meanwhile, so that the holder must be asked again
   */
  async #takeDisplaced(
    peer: string,
    ref: CollectionRef,
    { marks = [] }: RecordResponse,
    signal: AbortSignal,
  ): Promise<boolean> {
    const { store } = this.#parts;
    const before = store.get(ref);
    if (before?.record.lineage === undefined) return true;
    if (marks.every((mark) => recordsOf(before).some(({ lineage }) => knows(lineage, mark)))) return true;
    const { owner, collection } = before.record;
    const { signed, displaced: others = [] } = (await this.#calls.record(peer, { owner, collection }, signal)) ?? {};
    const offered = [signed ?? [], others].flat().filter(({ record }) => record.version < before.record.version);
    const displaced = displacedBy(before.record, [...before.displaced, ...offered]);
    const added = displaced.filter((one) => !before.displaced.includes(one));
    for (const { record } of added) await this.#calls.fetchBlocks(peer, ref, record, signal);
    using _held = await this.#locks.acquire(`${ref.owner}/${ref.collection}`, signal);
    if (store.get(ref) !== before) return false;
    if (added.length > 0) await store.save(ref, { ...before, displaced }, signal);
    return true;
  }

  async #revoke(ref: CollectionRef, revokedBy: SignedNotice, signal: AbortSignal): Promise<Pulled> {
    const { store } = this.#parts;
    using _held = await this.#locks.acquire(`${ref.owner}/${ref.collection}`, signal);
    const held = store.get(ref);
    const { only, version } = revokedBy.notice;
    const isOfHeldVersion = only !== undefined && held?.isRevoked === false && version === held.record.version;
    if (held !== undefined && (isOfHeldVersion || isNewer(revokedBy.notice, held)))
      await store.save(ref, { ...held, revokedBy }, signal);
    return { state: store.get(ref)?.isRevoked === true ? "revoked" : "not-offered" };
  }

  async #readmit(ref: CollectionRef, signal: AbortSignal): Promise<void> {
    const { store } = this.#parts;
    using _held = await this.#locks.acquire(`${ref.owner}/${ref.collection}`, signal);
    const held = store.get(ref);
    const isLatest = held !== undefined && held.record.version === held.revokedBy?.notice.version;
    if (isLatest) await store.save(ref, { ...held, revokedBy: undefined }, signal);
  }
}

const signedIn = (held: HeldRecord | undefined) => (held === undefined ? [] : [...held.displaced, held.signed]);

/** What a query says about the stored records. */
function heldFor(owner: string, held?: HeldRecord): Pick<RecordQuery, "after" | "marks" | "id"> {
  // An owner asks for a version that it has lost, and an excerpt cannot restore it.
  if (held?.record.owner !== owner || held.record.excerpt === true) return { id: held?.record.id };
  return { after: held.record.version, marks: marksText(marksKept(held)) || undefined, id: held.record.id };
}

/** Without other members, which would be stored. */
const unconfirmedIn = ({ unconfirmed }: RecordResponse): HistoryPart | undefined =>
  unconfirmed && { version: unconfirmed.version, blocks: unconfirmed.blocks };

/** @param statement - of the owner's present identity, which supersedes all that a former one has signed */
function isNewer(statement: Pick<CollectionRecord, "owner" | "version" | "excerpt">, held?: HeldRecord): boolean {
  const last = held?.revokedBy?.notice ?? held?.record;
  if (last?.owner !== statement.owner || statement.version > last.version) return true;
  // The notice of the same version may have come from another holder first, or may have been ended by the owner.
  const endsNotice = statement.excerpt === true || ("id" in statement && held?.revokedBy?.notice.only !== undefined);
  return endsNotice && held?.isRevoked === true && statement.version === last.version;
}

/** A return from the trash needs no consent, so it counts only from the owner, which may have lost the move instead of undoing it. */
function relaysUndo(peer: string, record: CollectionRecord, held: HeldRecord | undefined): boolean {
  return peer !== record.owner && record.owner === held?.record.owner && isInTrash(held) && !isRemoval(record);
}

function compared(held: HeldRecord | undefined, version: number, found: { local: string; cursor: Cursor }): Pulled {
  if (held === undefined) return { state: "not-offered" };
  if (held.isRevoked) return { state: "revoked" };
  return { state: version === held.record.version ? "current" : "behind", ...found };
}
