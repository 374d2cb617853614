/** Reads a journal, or a part of one, from a stream, and reduces it to the last line about each file and each value. */
import type { Readable } from "node:stream";
import { type Edit, type JournalEntry, type JournalLine, parseLine, type Withdrawal } from "./journal.ts";
import { keyOf } from "./superseded-lines.ts";

export type ParsedLine = Omit<JournalLine, "end">;

/** Files and withdrawals by `keyOf`, values by `editKey`. Deleted values are included, with the value `null`. */
export interface JournalState {
  readonly files: ReadonlyMap<string, JournalEntry>;
  readonly withdrawals: ReadonlyMap<string, Withdrawal>;
  readonly edits: ReadonlyMap<string, Edit>;
}

export const editKey = ({ kind, key }: Pick<Edit, "kind" | "key">): string => `${kind} ${key}`;

export async function finalState(journal: Readable): Promise<JournalState> {
  const files = new Map<string, JournalEntry>();
  const withdrawals = new Map<string, Withdrawal>();
  const edits = new Map<string, Edit>();
  for await (const { entry, withdrawal, edit } of parsedLines(journal)) {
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
  for await (const { edit } of parsedLines(journal)) {
    if (edit?.value === null && kinds.has(edit.kind)) removals.set(editKey(edit), edit);
  }
  return removals;
}

export async function* parsedLines(journal: Readable): AsyncGenerator<ParsedLine, void> {
  for await (const line of linesOf(journal)) yield parseLine(line);
}

/** Lines end with a line feed and with nothing else: `readline` would also split those whose filename has a U+2028 in it. */
export async function* linesOf(input: Readable): AsyncGenerator<string, void> {
  let rest = "";
  for await (const text of input.setEncoding("utf8") as AsyncIterable<string>) {
    const lines = `${rest}${text}`.split("\n");
    rest = lines.pop() ?? "";
    yield* lines;
  }
  if (rest !== "") yield rest;
}
