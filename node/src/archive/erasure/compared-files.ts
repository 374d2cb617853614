/**
 * Stores what this archive has seen for itself when it compared a file, the original, with its copy without erased pages. The
 * owner compares them when it writes the copy, and a holder when it has both. `../catalog/file-copies.ts` says what follows
 * for readers.
 */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../../contract/cryptography/sha256.ts";
import type { AddressInTime } from "../../model/takedowns/address-in-time.ts";
import { lazyValidator } from "../../platform/lazy-validator.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { SeenCapture } from "../catalog/access.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { type Arrival, COMPARED_FILE, type FileAge } from "../catalog/file-copies.ts";
import type { CaptureName } from "../catalog/same-captures.ts";
import type { EditService } from "../edits/edits.ts";
import type { FileName, Shelf } from "../history/file-state.ts";
import { collectionOf } from "../history/listed-names.ts";
import type { ArchiveParser } from "../ingest/archive-parser.ts";
import type { IngestService } from "../ingest/ingest-service.ts";
import type { UnlistedFile } from "../ingest/listing-hooks.ts";
import type { StoredFiles } from "../services/stored-files.ts";
import type { CaptureRow } from "../warc/index.ts";
import type { RecordIds } from "../withdrawals/record-ids.ts";
import { fileKey } from "./erasure-store.ts";
import { type Difference, DifferenceSchema } from "./file-difference.ts";

/** An `Arrival`. The catalog validates its origin. */
const ArrivalSchema = Type.Object({ heldSince: Type.String(), origin: Type.Optional(Type.Unknown()) });

const CopySchema = Type.Object({
  hash: Sha256Hex,
  /** When the copy arrived. `arrival` applies only until it leaves the collection. */
  receivedAt: Type.String(),
  /** Of the original's records. */
  arrival: ArrivalSchema,
  /** Only a holder counts. The owner states only `added`. */
  ...Type.Partial(DifferenceSchema).properties,
});
export type ComparedCopy = Static<typeof CopySchema>;

/** A file that lacks records of the original, apart from those of the withdrawn pages with this digest. */
const MismatchSchema = Type.Object({ hash: Sha256Hex, pages: Type.String(), lostRecords: Type.Integer() });
type Mismatch = Static<typeof MismatchSchema>;

const ComparedSchema = Type.Object({
  /** The same, noted before the original went into the quarantine, whose entries have the time of that move. */
  arrival: Type.Optional(ArrivalSchema),
  copy: Type.Optional(CopySchema),
  /** Newest first. */
  mismatches: Type.Optional(Type.Array(MismatchSchema)),
});
type Compared = Static<typeof ComparedSchema>;
const isCompared = lazyValidator(ComparedSchema);

interface ComparedParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly edits: Pick<EditService, "get" | "list" | "write">;
  readonly ingest: Pick<IngestService, "listingHooks">;
  readonly parser: Pick<ArchiveParser, "findIds" | "compare">;
  readonly recordIds: Pick<RecordIds, "attachedIn" | "noteErased" | "learn">;
  readonly stored: Pick<StoredFiles, "check">;
}

const PAGE = 1_000;
/** How many captures of a file are looked for in other files. */
const SAMPLE = 3;
const MAX_MISMATCHES = 8;

function firstCaptures(file: UnlistedFile): readonly CaptureRow[] {
  const rows: CaptureRow[] = [];
  for (const row of file.captures()) if (rows.push(row) === PAGE) break;
  return rows;
}

export class ComparedFiles {
  readonly #parts: ComparedParts;
  readonly #turns = new Semaphore();

  constructor(parts: ComparedParts) {
    this.#parts = parts;
  }

  /** A comparison that the listener saves applies from the moment at which the file's captures are listed. */
  onArrival(listener: (file: UnlistedFile) => Promise<void>, until: AbortSignal): void {
    this.#parts.ingest.listingHooks.listen(listener, until);
  }

  async ages(collection: string, hashes: readonly string[], signal?: AbortSignal): Promise<Map<string, FileAge>> {
    const ages = await this.#parts.index.read("fileAges", { collection, hashes }, signal);
    return new Map(ages.map((age) => [age.hash, age]));
  }

  /** The last file with which this one was compared. */
  async copyOf(original: FileName): Promise<ComparedCopy | undefined> {
    return (await this.#get(original)).copy;
  }

  /** The same for all files of a collection, by the hash of the original. */
  async copiesIn(collection: string, signal?: AbortSignal): Promise<ReadonlyMap<string, ComparedCopy>> {
    const query = { kind: COMPARED_FILE, prefix: `${collection}/`, limit: PAGE };
    const copies = new Map<string, ComparedCopy>();
    let after: string | undefined;
    do {
      const page = await this.#parts.edits.list({ ...query, after }, signal);
      for (const { key, value } of page)
        if (isCompared(value) && value.copy) copies.set(key.slice(query.prefix.length), value.copy);
      after = page[PAGE - 1]?.key;
    } while (after !== undefined);
    return copies;
  }

  async mismatchesOf(original: FileName): Promise<readonly Mismatch[]> {
    return (await this.#get(original)).mismatches ?? [];
  }

  /** Spares a later comparison of the same files. */
  async noteMismatch(original: FileName, mismatch: Mismatch): Promise<void> {
    const others = (await this.mismatchesOf(original)).filter(({ hash }) => hash !== mismatch.hash);
    await this.#update(original, { mismatches: [mismatch, ...others].slice(0, MAX_MISMATCHES) });
  }

  /** Call it before a file goes into the quarantine, so that a copy which arrives later can still get its date. */
  async noteAge(file: FileName): Promise<void> {
    const arrival = await this.#arrivalOf(file);
    if (arrival !== undefined) await this.#update(file, { arrival });
  }

  /** @param original - in its collection, or else its entry in the quarantine */
  async save(original: CatalogBlob, copy: Omit<ComparedCopy, "arrival">): Promise<void> {
    const known = (await this.#arrivalOf(original)) ?? (await this.#get(original)).arrival;
    const arrival = known ?? { heldSince: original.receivedAt, origin: original.origin };
    await this.#update(original, { copy: { ...copy, arrival } });
  }

  /**
   * Reads both files. A stored one is checked against its hash first, because its date is that of exactly these bytes.
   *
   * @returns `undefined` if one of them is damaged
   * @throws {ErasureError} `REWRITE_FAILED` if a part of either cannot be read
   */
  async compare(
    original: CatalogBlob,
    copy: CatalogBlob | UnlistedFile,
    pages: readonly AddressInTime[],
    signal: AbortSignal,
  ): Promise<Difference | undefined> {
    const { stored, parser, recordIds } = this.#parts;
    const content = "content" in copy ? copy.content : { hash: copy.hash };
    for (const file of [original, content])
      if ("hash" in file && !(await stored.check(file.hash, signal, true))) return undefined;
    const { hash, size } = original;
    const collection = collectionOf(original.collection);
    await recordIds.learn(collection, signal);
    const known = await recordIds.attachedIn({ collection, hash }, pages, signal);
    await recordIds.noteErased({ collection, hash }, pages, await parser.findIds(hash, size, signal), known);
    return parser.compare({ original: hash, copy: content, pages, known }, original.size + copy.size, signal);
  }

  /**
   * Guesses which files may be the original or the copy of this one: those with its name, or with one of its first captures.
   *
   * @param isKept - false for the captures that a copy may lack
   * @param shelf - looks there instead of in the file's collection
   */
  async similarTo(
    file: CatalogBlob | UnlistedFile,
    isKept: (capture: SeenCapture) => boolean,
    signal: AbortSignal,
    shelf?: Shelf,
  ): Promise<readonly string[]> {
    const { index } = this.#parts;
    const { collection, hash, filename } = file;
    const first: readonly (SeenCapture & CaptureName)[] =
      "content" in file
        ? firstCaptures(file)
        : await index.read("blobCaptures", { sequence: file.sequence, skip: 0, limit: PAGE }, signal);
    const captures = first.filter(isKept).slice(0, SAMPLE);
    return index.read("similarFiles", { collection, onShelf: shelf, hash, filename, captures }, signal);
  }

  /** The files of all collections and shelves after a sequence, oldest first. */
  filesAfter(sequence: number, signal: AbortSignal): Promise<readonly CatalogBlob[]> {
    return this.#parts.index.read("blobsAfter", { sequence, limit: PAGE }, signal);
  }

  async #arrivalOf({ collection, hash }: FileName): Promise<Arrival | undefined> {
    const age = (await this.ages(collection, [hash])).get(hash);
    return age && { heldSince: age.heldSince, origin: age.origin };
  }

  async #get(original: FileName): Promise<Compared> {
    const value = (await this.#parts.edits.get(COMPARED_FILE, fileKey(original)))?.value;
    return isCompared(value) ? value : {};
  }

  async #update(original: FileName, members: Compared): Promise<void> {
    using _turn = await this.#turns.acquire();
    const value = { ...(await this.#get(original)), ...members };
    const { collection } = original;
    await this.#parts.edits.write({ kind: COMPARED_FILE, key: fileKey(original), value, collection, author: "" });
  }
}
