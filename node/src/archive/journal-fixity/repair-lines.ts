/**
 * Repairs damaged journal lines by overwriting them with the same number of bytes. No line moves, so the offsets that catalogs,
 * replicas and backups know stay valid.
 */
import { closeSync, fsyncSync, openSync } from "node:fs";
import { messageOf } from "../../contract/coded-error.ts";
import { isReadable } from "../catalog/journal.ts";
import { type ByteRange, type DigestRecord, JournalDigests, lineDigest, writeAt } from "../catalog/journal-digests.ts";
import { journalRange } from "./damaged-lines.ts";

/**
 * Another copy of the journal, such as a replica's or a backup's. It need not be trusted, and may even have different lines,
 * because a line is taken from it only if it matches the digest (hash) that is stored here for the damaged line.
 */
export interface JournalCopy {
  readonly name: string;
  /** Returns the copy's bytes from `range.start` on. There may be more or fewer than were asked for. */
  readonly read: (range: ByteRange) => Promise<Uint8Array | undefined>;
}

export type JournalCopies = (signal: AbortSignal) => AsyncIterable<JournalCopy>;

export interface Repair {
  readonly repaired: readonly (ByteRange & { readonly source: string })[];
  /** Why some copies could not be read. */
  readonly failures: readonly string[];
}

/**
 * How many bytes one repair may hash while it tries to correct single flipped bits. Each bit that is tried needs a hash of the
 * whole line, so the work grows with the square of the line's length. Lines that would exceed this limit are not tried.
 */
const SEARCH_BYTES = 128 * 1024 ** 2;
const READ_AHEAD_BYTES = 256 * 1024;

export async function repairLines(
  journal: string,
  damaged: readonly DigestRecord[],
  sources: readonly JournalCopies[],
  signal: AbortSignal,
): Promise<Repair> {
  const left = new Set(damaged);
  const repaired: Repair["repaired"][number][] = [];
  const failures: string[] = [];
  const offer = (line: DigestRecord, bytes: Uint8Array | undefined, source: string): void => {
    if (bytes === undefined || lineDigest(bytes) !== line.digest) return;
    overwrite(journal, bytes, line.start);
    left.delete(line);
    repaired.push({ start: line.start, end: line.end, source });
  };
  const noteFailure = (error: unknown): void => {
    signal.throwIfAborted();
    failures.push(messageOf(error));
  };
  const takeFrom = async ({ name, read }: JournalCopy): Promise<void> => {
    let part = { start: 0, bytes: new Uint8Array() as Uint8Array };
    for (const line of left) {
      const { start, end } = line;
      if (end > part.start + part.bytes.length)
        part = { start, bytes: (await read({ start, end: end + READ_AHEAD_BYTES })) ?? new Uint8Array() };
      offer(line, part.bytes.subarray(start - part.start, end - part.start), name);
    }
  };
  const takeFromAny = async (copies: JournalCopies): Promise<void> => {
    for await (const copy of copies(signal)) {
      await takeFrom(copy).catch(noteFailure);
      if (left.size === 0) return;
    }
  };
  let budget = SEARCH_BYTES;
  for (const line of damaged) {
    const cost = 8 * (line.end - line.start) ** 2;
    if (cost > budget) continue;
    budget -= cost;
    offer(line, withBitCorrected(journalRange(journal, line), line.digest), "its digest");
  }
  for (const copies of sources) if (left.size > 0) await takeFromAny(copies).catch(noteFailure);
  return { repaired, failures };
}

/**
 * Repairs a line in which a single bit has changed, by flipping each bit in turn until the line matches its digest (hash). This
 * needs no other copy, so it also works for a line that was written after the last backup.
 */
function withBitCorrected(bytes: Buffer, digest: string): Buffer | undefined {
  for (const [at, byte] of bytes.entries()) {
    for (let bit = 0; bit < 8; bit += 1) {
      bytes[at] = byte ^ (1 << bit);
      if (lineDigest(bytes) === digest) return bytes;
    }
    bytes[at] = byte;
  }
  return undefined;
}

/**
 * Makes damaged journal lines count as intact without repairing them. Lines that cannot be parsed are overwritten with spaces,
 * and the others stay as they are. All get new digests (hashes), so that checks no longer report them.
 */
export function acceptLines(journal: string, damaged: readonly DigestRecord[]): void {
  using digests = new JournalDigests(journal);
  for (const run of adjacentRuns(damaged)) {
    const [{ start }, { end, index }] = [run[0] as DigestRecord, run.at(-1) as DigestRecord];
    const bytes = journalRange(journal, { start, end });
    const [next] = digests.read(index + 1, 1);
    // The damage may have destroyed the line feed at the end of these lines. Write it again, because the next line would
    // otherwise be unreadable too. Skip that if no readable line is at the offset recorded for the next one, as when somebody
    // has inserted text by hand and so moved all later lines.
    const following = next === undefined ? "" : journalRange(journal, next).toString();
    if (following.trim() !== "" && isReadable(following)) bytes.write("\n", bytes.length - 1);
    for (let from = 0, to = bytes.indexOf("\n"); to !== -1; from = to + 1, to = bytes.indexOf("\n", from))
      if (!isReadable(bytes.toString("utf8", from, to))) bytes.fill(" ", from, to);
    overwrite(journal, bytes, start);
    const renewed = run.map((line) => ({
      ...line,
      isLate: true,
      digest: lineDigest(bytes.subarray(line.start - start, line.end - start)),
    }));
    digests.write(renewed, true);
  }
}

function adjacentRuns(records: readonly DigestRecord[]): readonly (readonly DigestRecord[])[] {
  const runs: DigestRecord[][] = [];
  for (const record of records) {
    const run = runs.at(-1);
    if (run?.at(-1)?.index === record.index - 1) run.push(record);
    else runs.push([record]);
  }
  return runs;
}

function overwrite(journal: string, bytes: Uint8Array, start: number): void {
  using opened = new DisposableStack();
  const file = opened.adopt(openSync(journal, "r+"), closeSync);
  writeAt(file, bytes, start);
  fsyncSync(file);
}
