/**
 * Delivers the export of a collection. Anything may have been withdrawn during an interruption, so the rows that were written
 * before are then reviewed. A file is corrected. Standard output cannot be, so its last line reports the problem.
 */
import type { ExportRow } from "../../archive/services/export-service.ts";
import { cursorText, parseCursor } from "../../features/read/exports/cursor.ts";
import { type EndRow, GAPS, lineOf, type Shortfall } from "../../features/read/exports/json-lines.ts";
import type { ArchiveIo } from "../archive-command.ts";
import { RepeatedRows } from "./repeated-rows.ts";
import { partsUntilEnd, type Range, Retries, refuseFailed, resumedRows } from "./resumed-rows.ts";
import { type Review, WrittenRows } from "./written-rows.ts";

const WITHDRAWN: Shortfall = {
  code: "withdrawn",
  detail: "rows were withdrawn or changed after they were printed: discard them, and export again with --output",
};
const CHUNK_CHARS = 512 * 1024;

export class CollectionExport {
  readonly #io: ArchiveIo;
  readonly #range: Range;
  #rows = 0;
  #hasGaps = false;
  #problems: readonly Shortfall[] = [];
  /** Set if written rows need a correction. */
  #review: Review | undefined;

  constructor(io: ArchiveIo, range: Range) {
    this.#io = io;
    this.#range = range;
  }

  get needsCorrection(): boolean {
    return this.#review !== undefined;
  }

  /** The last line, once all others were read. */
  get end(): EndRow {
    const problems = [...this.#problems, ...(this.#hasGaps ? [GAPS] : []), ...(this.#review ? [WITHDRAWN] : [])];
    return { kind: "end", complete: problems.length === 0, rows: this.#rows, problems };
  }

  /** @param id - of the export that is open */
  async *lines(id: string): AsyncGenerator<string, void> {
    const retries = new Retries(this.#io.signal);
    const written = new WrittenRows();
    const repeated = new RepeatedRows();
    for await (const { text, rows, end } of resumedRows(this.#io, id, this.#range, retries)) {
      const added = rows.filter((row) => repeated.isNew(row));
      for (const row of added) written.add(this.#counted(row));
      this.#problems = end?.problems.filter(({ code }) => code !== GAPS.code) ?? [];
      if (added.length > 0) yield added.length === rows.length ? text : added.map(lineOf).join("");
    }
    const review = retries.hasRetried && this.#rows > 0 ? await this.#reviewOf(written) : undefined;
    if (review?.isAllConfirmed === false) this.#review = review;
    yield lineOf(this.end);
  }

  /** @param lines - those that `lines` has returned */
  async *corrected(lines: AsyncIterable<string>): AsyncGenerator<string, void> {
    const review = this.#review;
    [this.#rows, this.#hasGaps, this.#review] = [0, false, undefined];
    let text = "";
    for await (const line of lines) {
      const written = JSON.parse(line) as ExportRow | EndRow;
      const row = written.kind === "end" ? undefined : review?.corrected(written);
      if (row !== undefined) text += lineOf(this.#counted(row));
      if (text.length < CHUNK_CHARS) continue;
      this.#io.signal.throwIfAborted();
      yield text;
      text = "";
    }
    yield text + lineOf(this.end);
  }

  #counted(row: ExportRow): ExportRow {
    this.#rows += 1;
    this.#hasGaps ||= row.kind === "gap";
    return row;
  }

  async #confirmAll(review: Review, id: string): Promise<void> {
    for await (const { rows, end } of partsUntilEnd(this.#io, id)) {
      for (const row of rows) review.confirm(row);
      refuseFailed(end);
    }
  }

  /** An interruption of the list may hide another withdrawal, so the review then begins again. */
  async #reviewOf(written: WrittenRows): Promise<Review> {
    const { after, rows, ...selection } = this.#range;
    // The export may have begun within the rows of a capture.
    const cursor = parseCursor(after?.trim() ?? "");
    const start = cursor && { after: cursorText({ ...cursor, row: 0 }) };
    const retries = new Retries(this.#io.signal);
    for (;;) {
      try {
        const review = written.review(rows === "captures");
        const id = await retries.open(this.#io, { ...selection, ...start, rows: "captures" });
        await this.#confirmAll(review, id);
        return review;
      } catch (error) {
        if (!(await retries.mayRetry(error))) throw error;
      }
    }
  }
}
