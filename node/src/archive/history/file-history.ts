/** Tells the state of files, and records what happens to them after they were added. Only the primary records. */
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { WithdrawnFile } from "../catalog/calls.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { EditService, NewEdit } from "../edits/edits.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import { encodeEvents, FREED_COPY, freedNote, withdrawalLine } from "./encode.ts";
import { type Decider, type FileName, type Shelf, strictness, type Withdrawn } from "./file-state.ts";
import type { KnownFile } from "./history-table.ts";
import { ERASED_ELSEWHERE, reviewEdit, TRASH_REVIEW } from "./review-mark.ts";
import { readStoredName, storedName } from "./stored-names.ts";

export type { KnownFile };

/** A decision to withdraw a file. For one that is withdrawn already, it is recorded only if its cause is stricter. */
export interface Decision extends Pick<Withdrawn, "cause" | "successor" | "isDateUnknown"> {
  /** Default: this archive. */
  readonly by?: Decider | undefined;
  /** Where the bytes go. Without it and `unlessHeld`, a takedown or deletion also erases them from the trash. */
  readonly keepIn?: Shelf | undefined;
  /** RFC 3339. The trash expires as if they had come at this time. Default: now. */
  readonly keptAt?: string | undefined;
  /** Also records the withdrawal of a file that the collection never held, so that it does not accept the file later. */
  readonly evenIfUnknown?: boolean;
  /** Does nothing, and returns `undefined`, if the collection holds the file. */
  readonly unlessHeld?: boolean;
  /** The same, but it erases the file from the trash. */
  readonly unlessRestored?: boolean;
}

export const shelfOf = ({ keepIn, cause, by }: Decision): Shelf | undefined =>
  keepIn ?? (cause === "trashed" && by !== "owner" ? "trash" : undefined);

const emptiesTrash = ({ cause, keepIn, unlessHeld }: Decision): boolean =>
  (cause === "takedown" || cause === "deleted") && keepIn === undefined && unlessHeld !== true;

interface HistoryParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly ingest: Pick<IngestService, "addStored" | "withdraw">;
  readonly edits: Pick<EditService, "get" | "list" | "write">;
  /** Runs a change if the volume and the index can be written. */
  readonly write: <T>(change: () => Promise<T>) => Promise<T>;
}

const PAGE = 1_000;
const now = (): string => wholeSeconds(new Date());

/** Each move adds before it removes, so an interruption loses nothing. All calls can throw a `StorageError`. */
export class FileHistory {
  readonly #parts: HistoryParts;
  /** By the hash of a file. */
  readonly #locks = new Semaphore();

  constructor(parts: HistoryParts) {
    this.#parts = parts;
  }

  async state({ collection, hash }: FileName, signal?: AbortSignal): Promise<KnownFile> {
    return (await this.#parts.index.read("fileStates", [{ collection, hash }], signal))[0] as KnownFile;
  }

  /** Has an entry for each hash. */
  async states(
    collection: string,
    hashes: readonly string[],
    signal?: AbortSignal,
  ): Promise<ReadonlyMap<string, KnownFile>> {
    const states = new Map<string, KnownFile>();
    for (let at = 0; at < hashes.length; at += PAGE) {
      const files = hashes.slice(at, at + PAGE).map((hash) => ({ collection, hash }));
      for (const state of await this.#parts.index.read("fileStates", files, signal)) states.set(state.hash, state);
    }
    return states;
  }

  /** Their state in each collection that has, keeps or has withdrawn them, also in deleted ones. */
  async everywhere(hashes: readonly string[], signal?: AbortSignal): Promise<readonly KnownFile[]> {
    const states: KnownFile[] = [];
    for (let at = 0; at < hashes.length; at += PAGE)
      states.push(...(await this.#parts.index.read("statesOfHashes", hashes.slice(at, at + PAGE), signal)));
    return states;
  }

  async freedOf(collection: string, hashes: readonly string[], signal?: AbortSignal): Promise<ReadonlySet<string>> {
    const states = await this.states(collection, hashes, signal);
    return new Set(hashes.filter((hash) => states.get(hash)?.cause === "freed"));
  }

  async *freedFiles(collection: string, signal: AbortSignal): AsyncGenerator<string, void> {
    const query = { kind: FREED_COPY, prefix: `${collection}/`, limit: PAGE };
    let after: string | undefined;
    do {
      const page = await this.#parts.edits.list({ ...query, after }, signal);
      const noted = page.flatMap(({ key, value }) => (value === true ? key.slice(query.prefix.length) : []));
      yield* await this.freedOf(collection, noted, signal);
      after = page[PAGE - 1]?.key;
    } while (after !== undefined);
  }

  /** In the trash, `receivedAt` is the time of the deletion. */
  async keptFile({ collection, hash }: FileName, shelf: Shelf, signal?: AbortSignal): Promise<CatalogBlob | undefined> {
    const file = await this.#parts.index.read("blob", { collection: storedName(collection, shelf), hash }, signal);
    return file && { ...file, collection };
  }

  /** In pages, none of which is empty, the newest first. */
  async *keptFiles(
    collection: string,
    shelf: Shelf,
    signal: AbortSignal,
  ): AsyncGenerator<readonly CatalogBlob[], void> {
    const query = { collection: storedName(collection, shelf), limit: PAGE };
    let before: number | undefined;
    do {
      const page = await this.#parts.index.read("blobs", { ...query, before }, signal);
      if (page.length > 0) yield page.map((file) => ({ ...file, collection }));
      before = page[PAGE - 1]?.sequence;
    } while (before !== undefined);
  }

  async keepsAny(collection: string, shelf: Shelf, signal: AbortSignal): Promise<boolean> {
    const query = { collection: storedName(collection, shelf), before: undefined, limit: 1 };
    return (await this.#parts.index.read("blobs", query, signal)).length > 0;
  }

  /** The collections that have files there. */
  async collectionsWith(shelf: Shelf, signal: AbortSignal): Promise<readonly string[]> {
    const names = await this.#parts.index.read("namesWithFiles", undefined as never, signal);
    return names.map(readStoredName).flatMap((one) => (one.shelf === shelf ? one.collection : []));
  }

  /** Use `WithdrawalService`, which also covers the file's versions and its text. A retry completes an interrupted call. */
  async withdraw({ collection, hash }: FileName, decision: Decision): Promise<WithdrawnFile | undefined> {
    const file = { collection, hash };
    const stored = readStoredName(collection);
    using _turn = await this.#locks.acquire(hash);
    // Former primaries of released versions name the shelf.
    if (stored.shelf !== undefined) {
      await this.#discard({ ...stored, hash }, stored.shelf);
      return await this.#parts.index.read("withdrawn", file);
    }
    for (;;) {
      const before = await this.state(file);
      const isKnown = before.cause !== undefined || decision.evenIfUnknown;
      if (before.isHeld ? decision.unlessHeld || decision.unlessRestored : !isKnown) return undefined;
      if (await this.#carryOut(before, decision)) return await this.#parts.index.read("withdrawn", file);
    }
  }

  /** Ends the withdrawals of files whose bytes are elsewhere. @param others - are stored in the same transaction */
  async readmit(collection: string, hashes: readonly string[], ...others: readonly NewEdit[]): Promise<void> {
    const at = new Date().toISOString();
    const barred = [...(await this.states(collection, hashes)).values()].filter(({ mayCopyHere }) => !mayCopyHere);
    const edits = [...others, ...barred.map(({ hash }) => freedNote({ collection, hash, at }, true))];
    if (edits.length > 0) await this.#parts.edits.write(...edits);
  }

  /** Puts a file that the collection does not have on a shelf. @param store - uploads it under this name */
  async keepNew({ collection }: FileName, shelf: Shelf, store: (name: string) => Promise<unknown>): Promise<void> {
    await store(storedName(collection, shelf));
  }

  /** Runs `add` unless the collection has withdrawn the file. No withdrawal comes in between. */
  async unlessWithdrawn(file: FileName, add: () => Promise<unknown>): Promise<void> {
    using _turn = await this.#locks.acquire(file.hash);
    if ((await this.state(file)).mayCopyHere) await add();
  }

  /** Moves a file from a shelf into its collection. @returns false if it is not on the shelf */
  async bringBack(file: FileName, shelf: Shelf): Promise<boolean> {
    const { ingest, write } = this.#parts;
    using _turn = await this.#locks.acquire(file.hash);
    return await write(async () => {
      // It arrives anew, after its withdrawal: other histories tell the two arrivals apart by their times.
      const from = storedName(file.collection, shelf);
      const isBack = await ingest.addStored({ hash: file.hash, from, to: file.collection });
      if (isBack) await this.#discard(file, shelf);
      return isBack;
    });
  }

  /** Moves a file from a mirror's quarantine into the trash of the collection that the mirror becomes, for review. */
  async releaseQuarantined(file: FileName, collection: string, isErased: boolean): Promise<void> {
    const { ingest, edits, write } = this.#parts;
    const { hash } = file;
    using _turn = await this.#locks.acquire(hash);
    await edits.write(reviewEdit({ collection, hash }, isErased));
    await write(async () => {
      const [from, to] = [storedName(file.collection, "quarantine"), storedName(collection, "trash")];
      if (await ingest.addStored({ hash, from, to, receivedAt: now() })) await this.#discard(file, "quarantine");
    });
  }

  /**
   * Removes a file from a shelf. The cause of its withdrawal stays.
   *
   * @param isDue - is asked while nothing else can move the file
   * @returns whether it was removed
   */
  async discard(
    file: FileName,
    shelf: Shelf,
    isDue?: (kept: CatalogBlob) => boolean | Promise<boolean>,
  ): Promise<boolean> {
    using _turn = await this.#locks.acquire(file.hash);
    const kept = await this.keptFile(file, shelf);
    if (kept === undefined || (await isDue?.(kept)) === false) return false;
    await this.#parts.write(() => this.#discard(file, shelf));
    return true;
  }

  async isUnreviewed(file: FileName): Promise<boolean> {
    return (await this.#parts.edits.get(TRASH_REVIEW, reviewEdit(file).key)) !== undefined;
  }

  /** Whether a withdrawn file waits for a person's decision, also if this archive lacks its bytes. */
  async isInReview(state: KnownFile): Promise<boolean> {
    const { hasBytes, hiddenBy, withdrawal } = state;
    const isOpen = hasBytes || hiddenBy === "quarantined" || withdrawal?.by === "owner";
    return hiddenBy !== undefined && isOpen && this.isUnreviewed(state);
  }

  /** The files in the trash that another history has erased. */
  async erasedElsewhere(signal: AbortSignal): Promise<readonly FileName[]> {
    const files: FileName[] = [];
    let after: string | undefined;
    do {
      const marks = await this.#parts.edits.list({ kind: TRASH_REVIEW, after, limit: PAGE }, signal);
      for (const { key, value, collection = "" } of marks)
        if (value === ERASED_ELSEWHERE) files.push({ collection, hash: key.slice(collection.length + 1) });
      after = marks[PAGE - 1]?.key;
    } while (after !== undefined);
    return files;
  }

  async endReview(file: FileName): Promise<void> {
    if (await this.isUnreviewed(file)) await this.#parts.edits.write({ ...reviewEdit(file), value: null });
  }

  /** @returns false if the file has arrived or was replaced since its state was read */
  async #carryOut(before: KnownFile, decision: Decision): Promise<boolean> {
    const { ingest, edits } = this.#parts;
    const shelf = shelfOf(decision);
    if (before.isHeld && shelf !== undefined) await this.#keep(before, shelf, decision.keptAt);
    const isErased = emptiesTrash(decision) && before.kept.trash !== undefined;
    const lines = encodeEvents(eventsOf(before, decision, isErased), before);
    if (lines.length === 0) return ingest.withdraw(before, undefined);
    for (const line of lines) {
      if ("kind" in line) await edits.write({ ...line, editedAt: new Date().toISOString() });
      if ("withdrawnAt" in line && !(await ingest.withdraw(before, line))) return false;
    }
    if (isErased) await this.#discard(before, "trash");
    return true;
  }

  async #keep(file: FileName, shelf: Shelf, receivedAt = now()): Promise<void> {
    const { collection, hash } = file;
    // An earlier entry would expire too soon.
    if (shelf === "trash") await this.#removeEntry(file, shelf);
    await this.#parts.ingest.addStored({ hash, from: collection, to: storedName(collection, shelf), receivedAt });
  }

  async #discard(file: FileName, shelf: Shelf): Promise<void> {
    await this.#removeEntry(file, shelf);
    if (shelf === "trash") await this.endReview(file);
  }

  async #removeEntry({ collection, hash }: FileName, shelf: Shelf): Promise<void> {
    const line = withdrawalLine({ type: "discarded", collection, hash, shelf, at: now() });
    await this.#parts.ingest.withdraw({ ...line, isHeld: true }, line);
  }
}

function eventsOf(before: KnownFile, decision: Decision, isErased: boolean): readonly Withdrawn[] {
  const { collection, hash, withdrawal, wasFreed } = before;
  const { cause, by = "archive", successor, isDateUnknown } = decision;
  const event = { type: "withdrawn", collection, hash, at: now(), cause, by, successor, isDateUnknown } as const;
  if (withdrawal === undefined || strictness(event) > strictness(withdrawal)) return [event];
  // Another primary may have restored it from the trash. Only a withdrawal that it has not seen overrules that.
  if (isErased) return [{ ...event, cause: before.mayCopyElsewhere ? cause : "takedown" }];
  // An interruption has left the note by which earlier releases count it as freed.
  return wasFreed && withdrawal.cause !== "freed" ? [withdrawal] : [];
}
