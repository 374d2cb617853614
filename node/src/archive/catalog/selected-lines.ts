/**
 * Parses only some lines of a journal. Most lines of an old one are values that its reader has no use for, such as the audit
 * log, and recognising them by their beginning is ten times faster than parsing them. Pure.
 */
import { type JournalLine, parseLine } from "./journal.ts";

/** Kinds of values. Lines about files are always selected. */
export type Kinds = ReadonlySet<string> | "all";

export const ONLY_FILES: Kinds = new Set();

const LINE_FEED = 10;
const VALUE_START = Buffer.from('{"kind":"');

/** @returns a function that parses whole lines, which begin at the offset `start`. It leaves out those that are unreadable */
export function lineSelector(kinds: Kinds): (lines: Buffer, start: number) => JournalLine[] {
  // A kind from a bucket may have any name, which its lines may escape.
  const isPlain = kinds !== "all" && [...kinds].every((kind) => /^[a-z-]+$/.test(kind));
  const names = isPlain ? Array.from(kinds, (kind) => Buffer.from(`${kind}"`)) : undefined;
  const isWanted = ({ entry, withdrawal, edit }: Omit<JournalLine, "end">): boolean =>
    edit === undefined ? (entry ?? withdrawal) !== undefined : kinds === "all" || kinds.has(edit.kind);
  return (lines, start) => {
    const selected: JournalLine[] = [];
    for (let from = 0, to = 0; from < lines.length; from = to) {
      // Lines end with a line feed and with nothing else, not even with a U+2028 in a filename.
      to = lines.indexOf(LINE_FEED, from) + 1 || lines.length;
      if (names !== undefined && isOtherValue(lines, from, names)) continue;
      const { entry, withdrawal, edit } = parseLine(lines.toString("utf8", from, to));
      const line = { entry, withdrawal, edit, end: start + to };
      if (isWanted(line)) selected.push(line);
    }
    return selected;
  };
}

function isOtherValue(lines: Buffer, from: number, names: readonly Buffer[]): boolean {
  if (!hasAt(lines, from, VALUE_START)) return false;
  for (const name of names) if (hasAt(lines, from + VALUE_START.length, name)) return false;
  return true;
}

function hasAt(lines: Buffer, from: number, bytes: Buffer): boolean {
  for (let at = 0; at < bytes.length; at += 1) if (lines[from + at] !== bytes[at]) return false;
  return true;
}
