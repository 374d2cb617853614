/** A parser thread. It keeps untrusted files out of the main thread and has a memory limit. */

import { epochSecondsOf } from "../../model/captures/timestamp.ts";
import { threadMain } from "../../platform/threads/this-thread.ts";
import { handleCalls } from "../../platform/threads/worker-calls.ts";
import type { ArchiveReport } from "../captures/archive-report.ts";
import { type AttachedRecord, attachedRecordsOf, identifiedRecordsOf } from "../captures/attached-records.ts";
import { type CaptureVisitor, readCaptures } from "../captures/read-captures.ts";
import type { ParseResult } from "../catalog/calls.ts";
import { SpoolWriter } from "../catalog/capture-spool.ts";
import { rewriteFailure } from "../erasure/errors.ts";
import { FileLocations, type LocationSettings } from "../locations/file-locations.ts";
import { StorageError, storageErrorOf } from "../storage/errors.ts";
import { type ByteSource, type CaptureRow, describeFileType, memorySource, openFileSource } from "../warc/index.ts";
import type { ParseCalls, PlaceInput, SmallParseResult } from "./archive-parser.ts";
import { HashingSource, ReadProgress } from "./hashing-source.ts";

/** Maximum number of captures of a small file, which are held in memory. */
const MAX_ROWS = 2_000;

/** Few threads need it, and it loads the access rules. */
const loadErasure = () => import("../erasure/rewrite-file.ts");

/** What the catalog keeps of the report. */
function readingOf({
  format,
  compression,
  records,
  damaged,
  digests,
  oddPayloads,
  segments,
  created,
}: ArchiveReport): ParseResult {
  return {
    format,
    compression,
    records,
    damaged,
    digests: { ...digests, ...oddPayloads, ...(segments > 0 && { segments }) },
    reason: undefined,
    createdSeconds: created === undefined ? undefined : epochSecondsOf(created),
  };
}

async function readFile(source: ByteSource, visitor: CaptureVisitor, signal?: AbortSignal): Promise<ParseResult> {
  const found: { attached?: readonly AttachedRecord[] } = {};
  const attached = (records: readonly AttachedRecord[]): void => {
    if (records.length > 0) found.attached = records;
  };
  return { ...readingOf(await readCaptures(source, { ...visitor, attached }, signal)), ...found };
}

async function readSmall(bytes: Uint8Array): Promise<SmallParseResult | undefined> {
  const rows: CaptureRow[] = [];
  const tooMany = new AbortController();
  const row = (capture: CaptureRow): void => {
    if (rows.push(capture) > MAX_ROWS) tooMany.abort();
  };
  try {
    return { reading: await readFile(memorySource(bytes), { row }, tooMany.signal), rows };
  } catch (error) {
    if (tooMany.signal.aborted) return undefined;
    throw error;
  }
}

async function parse(source: ByteSource, spool: string, isIndexFile = false): ReturnType<ParseCalls["parse"]> {
  using rows = new SpoolWriter(spool);
  const reading = await readFile(source, { row: (row) => rows.write(row), isIndexFile });
  const advice = reading.records === 0 ? await describeFileType(source) : undefined;
  return { reading, captures: rows.rows, advice };
}

export const main = await threadMain((options: LocationSettings) => {
  const files = new FileLocations(options);

  async function withHashing<T>(
    { place, startSizes, progress }: PlaceInput,
    work: (source: HashingSource) => Promise<T>,
  ): Promise<T> {
    await using opened = await files.inPlace.open(place);
    const interrupted = () =>
      new StorageError("SOURCE_UNAVAILABLE", { source: place.file.source, reason: "reading it was interrupted" });
    return await work(new HashingSource(opened, startSizes, new ReadProgress(progress), interrupted));
  }

  const calls: ParseCalls = {
    parseSmall: async (files) => {
      const readings: (SmallParseResult | undefined)[] = [];
      for (const bytes of files) readings.push(await readSmall(bytes));
      return readings;
    },
    parse: async ({ spool, isIndexFile, ...file }) => {
      if ("place" in file)
        return withHashing(file, async (source) => ({
          ...(await parse(source, spool)),
          hashes: await source.finish(),
        }));
      await using source = await ("hash" in file ? files.open(file.hash) : openFileSource(file.path));
      return await parse(source, spool, isIndexFile);
    },
    hash: (input) => withHashing(input, (source) => source.finish()),
    findPages: async ({ pages, ...file }) => {
      await using source = await ("hash" in file ? files.open(file.hash) : openFileSource(file.path));
      return await (await loadErasure()).findPages(source, pages);
    },
    findAttached: async (hash) => {
      await using source = await files.open(hash);
      return await attachedRecordsOf(source);
    },
    findIds: async (hash) => {
      await using source = await files.open(hash);
      return await identifiedRecordsOf(source);
    },
    rewrite: async ({ hash, source: unstored, pages, path, hasVersions, known }) => {
      await using opened = await (unstored === undefined ? files.open(hash) : openFileSource(unstored));
      const damaged = () => rewriteFailure("it is damaged");
      const source = new HashingSource(opened, [], new ReadProgress(), damaged);
      const rewritten = await (await loadErasure()).rewriteFile(source, pages, path, hasVersions, known);
      // No later check could find damage that has passed into the copy, because its hash is computed from the damaged bytes.
      if ((await source.finish()).hash !== hash) throw damaged();
      return rewritten;
    },
    separate: async (input) => (await import("../withdrawals/separate-hidden.ts")).separateHidden(input),
    compare: async ({ original: hash, copy: file, pages, known }) => {
      const { compareFiles } = await import("../erasure/compare-files.ts");
      await using original = await files.open(hash);
      if ("bytes" in file) return await compareFiles(original, memorySource(file.bytes), pages, known);
      await using copy = await ("hash" in file ? files.open(file.hash) : openFileSource(file.path));
      return await compareFiles(original, copy, pages, known);
    },
  };

  handleCalls(() => calls, {
    name: "archive reader",
    errorOf: (error) => storageErrorOf(error, ""),
    close: () => void files[Symbol.asyncDispose](),
  });
});
