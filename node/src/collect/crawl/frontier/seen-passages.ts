/**
 * Remembers the passages (`../report/passages.ts`) that a run has seen. Those that have not occurred for long are forgotten, which
 * only makes pages count as new. The caller provides the transaction.
 */

import type { DatabaseSync } from "node:sqlite";
import { crc32 } from "node:zlib";
import { prepared } from "../../../archive/storage/database.ts";
import type { PageMarks } from "../links/page-marks.ts";
import { isOwnAddress } from "../report/address-forms.ts";
import type { Contents } from "../report/passages.ts";

/** Up to twice as many are kept, which takes 4 MB. */
const KEPT = 100_000;
/** V8 stores such numbers without an object. */
const SMALL = 2 ** 30 - 1;

/** A page in another format may have so many words of its own, such as the names of columns, but no other number. */
const WORDS_OF_A_FORMAT = 8;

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
  isNew(url: string, { passages, vocabulary }: Contents, { kind, isNoindex }: PageMarks): boolean {
    const { host, pathname } = new URL(url);
    const numbers = this.#add(host + pathname, vocabulary?.numbers ?? []);
    const words = this.#add(host + pathname, vocabulary?.words ?? []);
    if (passages === undefined) return true;
    // A list or an old version may show the whole text before the page itself does.
    const whole = isOwnAddress(url) && !isNoindex ? [passages.reduce((sum, one) => sum ^ one, 1)] : [];
    const isConverted = kind !== "page" && vocabulary !== undefined && numbers === 0 && words <= WORDS_OF_A_FORMAT;
    return this.#add(host, [...passages, ...whole]) > 0 && !isConverted;
  }

  /** @returns how many of them are new in that place */
  #add(place: string, checksums: readonly number[]): number {
    if (!this.#isLoaded) this.#load();
    const salt = crc32(place);
    const added = checksums.map((one) => (one ^ salt) & SMALL).filter((one) => !this.#recent.has(one));
    if (added.length === 0) return 0;
    const { length } = added.filter((one) => !this.#earlier.has(one));
    const row = prepared(this.#database, "INSERT INTO passages (checksums) VALUES (?)").run(Int32Array.from(added));
    this.#remember(Number(row.lastInsertRowid), added);
    return length;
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
