/** Reads a journal, or a part of one, from a stream, and reduces it to the last line about each file and each value. */
import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import type { Edit, JournalEntry, JournalLine, Withdrawal } from "./journal.ts";
import { type Kinds, lineSelector } from "./selected-lines.ts";
import { keyOf } from "./superseded-lines.ts";

export type ParsedLine = Omit<JournalLine, "end">;

/** Files and withdrawals by `keyOf`, values by `editKey`. Deleted values are included, with the value `null`. */
export interface JournalState {
  readonly files: ReadonlyMap<string, JournalEntry>;
  readonly withdrawals: ReadonlyMap<string, Withdrawal>;
  readonly edits: ReadonlyMap<string, Edit>;
}

export const editKey = ({ kind, key }: Pick<Edit, "kind" | "key">): string => `${kind} ${key}`;

/** @param kinds - of the values. All values of a whole journal do not fit into memory */
export async function finalState(journal: Readable, kinds: Kinds = "all"): Promise<JournalState> {
  const files = new Map<string, JournalEntry>();
  const withdrawals = new Map<string, Withdrawal>();
  const edits = new Map<string, Edit>();
  for await (const { entry, withdrawal, edit } of parsedLines(journal, kinds)) {
    if (edit !== undefined) edits.set(editKey(edit), edit);
    if (entry !== undefined) {
      files.set(keyOf(entry), entry);
      withdrawals.delete(keyOf(entry));
    }
    if (withdrawal !== undefined) {
      withdrawals.set(keyOf(withdrawal), withdrawal);
      files.delete(keyOf(withdrawal));
    }
  }
  return { files, withdrawals, edits };
}

/** The last removal of each value of these kinds, by `editKey`. */
export async function removalsIn(journal: Readable, kinds: ReadonlySet<string>): Promise<ReadonlyMap<string, Edit>> {
  const removals = new Map<string, Edit>();
  for await (const { edit } of parsedLines(journal, kinds)) {
    if (edit?.value === null) removals.set(editKey(edit), edit);
  }
  return removals;
}

/** The lines about files, and the values of these kinds. Their `end` counts from the start of the stream. */
export async function* parsedLines(journal: Readable, kinds: Kinds): AsyncGenerator<JournalLine, void> {
  const select = lineSelector(kinds);
  let start = 0;
  for await (const lines of wholeLines(journal)) {
    for (const line of select(lines, start)) yield line;
    start += lines.length;
  }
}

/** Only a line that spans chunks is copied. The last one may be incomplete. */
export async function* wholeLines(chunks: AsyncIterable<Buffer | string>): AsyncGenerator<Buffer, void> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    const bytes = typeof chunk === "string" ? Buffer.from(chunk) : chunk;
    const [first, last] = [bytes.indexOf("\n") + 1, bytes.lastIndexOf("\n") + 1];
    if (last > 0) yield* [Buffer.concat([rest, bytes.subarray(0, first)]), bytes.subarray(first, last)];
    rest = last > 0 ? bytes.subarray(last) : Buffer.concat([rest, bytes]);
  }
  yield rest;
}

/** The same for equal lines, in whichever order their members were written. */
export function lineText({ entry, withdrawal, edit }: ParsedLine): string {
  return `${JSON.stringify(entry ?? withdrawal ?? edit)}\n`;
}

const CHUNK_BYTES = 256 * 1024;

/** The bytes from `start` up to, and without, `end`. */
export function journalPart(path: string, start = 0, end = Number.POSITIVE_INFINITY): Readable {
  return end <= start ? Readable.from([]) : createReadStream(path, { start, end: end - 1, highWaterMark: CHUNK_BYTES });
}
