/**
 * Provides the `recordDigest` of index lines, with which a player verifies a record without reading the whole file, and the
 * other facts of `record-facts.ts`.
 */
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { isFileFault } from "../../archive/storage/errors.ts";
import type { FileSource } from "../../archive/warc/index.ts";
import type { KeptDigests } from "./kept-digests.ts";
import { type RecordFacts, RecordProbe } from "./record-facts.ts";

export type OpenFile = (hash: string) => Promise<FileSource>;

export interface DigestSources {
  readonly kept: Pick<KeptDigests, "of">;
  /** For records whose digests were not kept. */
  readonly open: OpenFile;
}

const READ_BYTES = 1024 ** 2;
/** Neighbouring records are read together, because each read of a file in a bucket is a request. */
const MAX_GAP_BYTES = 64 * 1024;
const CONCURRENT_FILES = 8;

/** A capture gets no digest if its length is unknown, or its file was withdrawn or lost before it is read again. */
export async function recordDigests(
  captures: readonly StoredCapture[],
  { kept, open }: DigestSources,
  signal: AbortSignal,
): Promise<ReadonlyMap<StoredCapture, RecordFacts>> {
  const digests = new Map<StoredCapture, RecordFacts>();
  for (const capture of captures) {
    const digest = kept.of(capture);
    if (digest !== undefined) digests.set(capture, digest);
  }
  const others = captures.filter((capture) => capture.place.length > 0 && !digests.has(capture));
  const files = [...Map.groupBy(others, ({ hash }) => hash)];
  const takeFiles = async (): Promise<void> => {
    for (let file = files.pop(); file !== undefined; file = files.pop()) {
      const [hash, ofFile] = file;
      try {
        await using source = await open(hash);
        for await (const [capture, digest] of digestsIn(source, ofFile, signal)) digests.set(capture, digest);
      } catch (error) {
        if (!isFileFault(error)) throw error;
      }
    }
  };
  await Promise.all(Array.from({ length: CONCURRENT_FILES }, takeFiles));
  return digests;
}

async function* digestsIn(
  source: FileSource,
  captures: readonly StoredCapture[],
  signal: AbortSignal,
): AsyncGenerator<readonly [StoredCapture, RecordFacts], void> {
  for (const { start, end, members } of runsOf(captures)) {
    const digests = members.map((capture) => ({ capture, probe: new RecordProbe() }));
    for (let position = start; position < end; position += READ_BYTES) {
      signal.throwIfAborted();
      const bytes = await source.read(position, Math.min(READ_BYTES, end - position));
      for (const { capture, probe } of digests) {
        const from = capture.place.offset - position;
        probe.update(bytes.subarray(Math.max(0, from), Math.max(0, from + capture.place.length)));
      }
    }
    for (const { capture, probe } of digests) yield [capture, probe.facts()];
  }
}

interface Run {
  readonly start: number;
  end: number;
  readonly members: StoredCapture[];
}

/** Each run is one long record, or records that one read covers. */
function runsOf(captures: readonly StoredCapture[]): readonly Run[] {
  const runs: Run[] = [];
  for (const capture of captures.toSorted((a, b) => a.place.offset - b.place.offset)) {
    const { offset: start, length } = capture.place;
    const end = start + length;
    const run = runs.at(-1);
    if (run === undefined || start - run.end > MAX_GAP_BYTES || end - run.start > READ_BYTES) {
      runs.push({ start, end, members: [capture] });
      continue;
    }
    run.end = Math.max(run.end, end);
    run.members.push(capture);
  }
  return runs;
}
