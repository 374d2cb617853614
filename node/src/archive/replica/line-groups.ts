/** Divides journal lines into groups whose files are applied together. Pure. */
import type { JournalLines, JournalPage } from "../archive.ts";
import { type JournalEntry, parseLine, type Withdrawal } from "../catalog/journal.ts";
import { keyOf } from "../catalog/superseded-lines.ts";

const LINE_FEED = 10;
/**
 * A few files at a time, so that large ones are readable soon after they arrive. Files of an incomplete group are
 * dropped at startup. Values do not count: they need no transfer, and each group costs two flushes.
 */
const GROUP_LIMITS = { files: 64, fileBytes: 1024 ** 3 } as const;

/** @param lines - complete lines */
export function* lineGroups({
  start,
  lines,
}: JournalLines): Generator<JournalLines & { readonly count: number }, void> {
  for (let from = 0; from < lines.length;) {
    let to = from;
    let count = 0;
    let files = 0;
    let fileBytes = 0;
    while (to < lines.length && files < GROUP_LIMITS.files && fileBytes < GROUP_LIMITS.fileBytes) {
      const end = lines.indexOf(LINE_FEED, to) + 1;
      const { entry, edit } = parseLine(textOf(lines.subarray(to, end)));
      if (edit === undefined) files += 1;
      fileBytes += entry?.size ?? 0;
      to = end;
      count += 1;
    }
    yield { start: start + from, lines: lines.subarray(from, to), count };
    from = to;
  }
}

/** Divides lines before each file that is added after its withdrawal, so that nothing of its earlier storage is reused. */
export function* splitAtReturns({ start, lines }: JournalLines): Generator<JournalLines, void> {
  const withdrawn = new Set<string>();
  let from = 0;
  for (let at = 0; at < lines.length;) {
    const end = lines.indexOf(LINE_FEED, at) + 1;
    const { entry, withdrawal } = parseLine(textOf(lines.subarray(at, end)));
    if (withdrawal !== undefined) withdrawn.add(withdrawal.hash);
    if (entry !== undefined && withdrawn.has(entry.hash)) {
      yield { start: start + from, lines: lines.subarray(from, at) };
      withdrawn.clear();
      from = at;
    }
    at = end;
  }
  yield { start: start + from, lines: lines.subarray(from) };
}

function textOf(lines: Uint8Array): string {
  return Buffer.from(lines).toString("utf8");
}

/** The last line about each file, which is the one that counts. */
export function lastLines({ lines }: JournalLines): readonly (JournalEntry | Withdrawal)[] {
  const last = new Map<string, JournalEntry | Withdrawal>();
  for (const text of textOf(lines).split("\n")) {
    const { entry, withdrawal } = parseLine(text);
    const line = entry ?? withdrawal;
    if (line !== undefined) last.set(keyOf(line), line);
  }
  return [...last.values()];
}

/** Lines on this page, and about how many follow it. */
export function estimateLines(start: number, { lines, end }: Pick<JournalPage, "lines" | "end">): number {
  let count = 0;
  for (let at = lines.indexOf(LINE_FEED); at !== -1; at = lines.indexOf(LINE_FEED, at + 1)) count += 1;
  return count + Math.ceil(((end - start - lines.length) * count) / lines.length);
}
