/**
 * Parses only some lines of a journal. Most lines of an old one are values that its reader has no use for, such as the audit
 * log, and recognising them by their beginning is ten times faster than parsing them. Pure.
 */
import { type JournalLine, parseLine } from "./journal.ts";

/** Kinds of values. Lines about files are always selected. */
export type Kinds = ReadonlySet<string> | "all";

export const ONLY_FILES: Kinds = new Set();

/** @returns a function that parses whole lines, which begin at the offset `start`. It leaves out those that are unreadable */
export function lineSelector(kinds: Kinds): (lines: Buffer, start: number) => JournalLine[] {
  // A kind from a bucket may have any name.
  const names = kinds === "all" ? undefined : [...kinds].map((kind) => (/^[a-z-]+$/.test(kind) ? kind : '[^"]*'));
  const unwanted = names && new RegExp(`\\{"kind":"(?!(?:${names.join("|")})")`, "y");
  const isWanted = ({ entry, withdrawal, edit }: Omit<JournalLine, "end">): boolean =>
    edit === undefined ? (entry ?? withdrawal) !== undefined : kinds === "all" || kinds.has(edit.kind);
  return (lines, start) => {
    // One character for each byte. Lines end with a line feed and with nothing else, not even with a U+2028 in a filename.
    const text = lines.toString("latin1");
    const selected: JournalLine[] = [];
    for (let from = 0, to = 0; from < text.length; from = to) {
      to = text.indexOf("\n", from) + 1 || text.length;
      if (unwanted !== undefined) unwanted.lastIndex = from;
      if (unwanted?.test(text) === true) continue;
      const { entry, withdrawal, edit } = parseLine(lines.toString("utf8", from, to));
      const line = { entry, withdrawal, edit, end: start + to };
      if (isWanted(line)) selected.push(line);
    }
    return selected;
  };
}
