/**
 * Remembers the passages (`../report/passages.ts`) that a run has seen. Those that have not occurred for long are forgotten, which
 * only makes pages count as new. The caller provides the transaction.
 */

import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { prepared } from "../../../archive/storage/database.ts";
import type { PageMarks } from "../links/page-marks.ts";
import { isOwnAddress } from "../report/address-forms.ts";
import type { Contents, Vocabulary } from "../report/passages.ts";
import type { Target } from "./targets.ts";

/** Up to twice as many are kept, which takes 4 MB. */
const KEPT = 100_000;
/** V8 stores such numbers without an object. */
const SMALL = 2 ** 30 - 1;

/** A page in another format may have so many words of its own, such as the names of columns, but no other number. */
const WORDS_OF_A_FORMAT = 8;

function saltedWith(place: string, checksums: readonly number[]): readonly number[] {
  const salt = crc32(place);
  return checksums.map((one) => (one ^ salt) & SMALL);
}

export class SeenPassages {
  readonly #database: DatabaseSync;
  #recent = new Set<number>();
  #earlier = new Set<number>();
  /** The first row of `#recent`. */
  #firstRow = 0;
  #isLoaded = false;

  constructor(database: DatabaseSync) {
    this.#database = database;
  }

  clear(): void {
    this.#recent = new Set();
    this.#earlier = new Set();
    this.#firstRow = 0;
  }

  /** Whether the response has something that the run has not seen. It is seen afterwards. */
  isNew(
    { url, source }: Pick<Target, "url" | "source">,
    { passages, vocabulary }: Contents,
    { kind, isNoindex }: PageMarks,
  ): boolean {
    if (!this.#isLoaded) this.#load();
    if (kind === "page" && vocabulary !== undefined) this.#add(url, [...vocabulary.words, ...vocabulary.numbers]);
    if (passages === undefined) return true;
    const hasNew = this.#add(new URL(url).host, passages);
    if (kind !== "page") return hasNew && !(vocabulary && this.#isConverted(source?.referrer ?? "", vocabulary));
    // A list, an old version or another edition may show the whole text before the page itself does.
    const isFirstOfFolder =
      isOwnAddress(url) && !isNoindex && this.#add(new URL(".", url).href, [passages.reduce((sum, one) => sum ^ one)]);
    return hasNew || isFirstOfFolder;
  }

  /** Whether a text is that page in another format. */
  #isConverted(page: string, { words, numbers }: Vocabulary): boolean {
    const unseen = (checksums: readonly number[]) =>
      saltedWith(page, checksums).filter((one) => !this.#recent.has(one) && !this.#earlier.has(one));
    return unseen(numbers).length === 0 && unseen(words).length <= WORDS_OF_A_FORMAT;
  }

  /** @returns whether one of them is new in that place */
  #add(place: string, checksums: readonly number[]): boolean {
    const added = saltedWith(place, checksums).filter((one) => !this.#recent.has(one));
    if (added.length === 0) return false;
    const isNew = added.some((one) => !this.#earlier.has(one));
    const row = prepared(this.#database, "INSERT INTO passages (checksums) VALUES (?)").run(Int32Array.from(added));
    this.#remember(Number(row.lastInsertRowid), added);
    return isNew;
  }

  #remember(row: number, passages: Iterable<number>): void {
    for (const passage of passages) this.#recent.add(passage);
    if (this.#recent.size < KEPT) return;
    prepared(this.#database, "DELETE FROM passages WHERE id < ?").run(this.#firstRow);
    [this.#earlier, this.#recent, this.#firstRow] = [this.#recent, new Set(), row + 1];
  }

  #load(): void {
    this.#isLoaded = true;
    for (const { id, checksums } of prepared(this.#database, "SELECT * FROM passages ORDER BY id").all())
      this.#remember(Number(id), new Int32Array(Uint8Array.from(checksums as Uint8Array).buffer));
  }
}
