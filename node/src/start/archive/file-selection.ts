/** Finds files by their captures, and reads what only their records say. */
import { recordTimestamp } from "../../archive/captures/record-date.ts";
import { surt } from "../../archive/captures/surt.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import { excludedPrefixes } from "../../archive/catalog/exclusion.ts";
import { keysBeginning } from "../../archive/catalog/key-ranges.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { FileIntegrity } from "../../archive/integrity/file-integrity.ts";
import type { CaptureLimits, FileSelectionService, RevisitTarget } from "../../archive/services/file-selection.ts";
import { endingWith, type FileSource } from "../../archive/warc/byte-source.ts";
import { digestKey } from "../../archive/warc/digest.ts";
import type { ArchiveRecord } from "../../archive/warc/record.ts";
import { readRecordAt } from "../../archive/warc/record-reader.ts";
import type { HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import { firstMoment, lastMoment } from "../../contract/address-in-time.ts";
import { fieldOf } from "../../contract/header-field.ts";
import { holdsResults } from "../../contract/site-search.ts";
import { RecentValues } from "../../platform/limits/recent-values.ts";
import { identifiesContent } from "../../replay/raw-capture.ts";

interface Parts {
  readonly index: CaptureIndex;
  readonly integrity: Pick<FileIntegrity, "openToCopy">;
}

const CAPTURES_PER_CALL = 1_000;
const CACHE_BYTES = 4 * 1024 ** 2;
const DIGEST_BYTES = 100;

export function fileSelection(parts: Parts): FileSelectionService {
  const { index } = parts;
  // Many sites of a campaign share a file.
  const results = new RecentValues<ReadonlySet<string>>(CACHE_BYTES);
  return {
    matching: async (collection, hashes, limits, signal) => {
      const captures = rangesOf(limits);
      const found: string[] = [];
      // One file at a time, so that the lookups of readers are served in between.
      for (const hash of hashes) {
        found.push(...(await index.read("filesWithCaptures", { collection, hashes: [hash], captures }, signal)));
      }
      return found;
    },
    revisitsIn: (collection, hash, signal) => readRecords(parts, REVISITS, { collection, hash }, signal),
    searchResultsIn: async (collection, hash, signal) => {
      const known = results.get(hash);
      if (known !== undefined) return known;
      const digests = new Set<string>();
      let isHeld = false;
      for await (const batch of readRecords(parts, RESULTS, { collection, hash }, signal)) {
        isHeld = true;
        for (const digest of batch.flat()) digests.add(digest);
      }
      if (isHeld) results.set(hash, digests, (digests.size + 1) * DIGEST_BYTES);
      return digests;
    },
    originalsOf: (collection, targets, signal) => {
      const keyed = targets.map(({ url, ...rest }) => ({ ...rest, urlkey: surt(url) }));
      return index.read("originalFiles", { collection, targets: keyed }, signal);
    },
  };
}

function rangesOf({ sites, from = "", to = "" }: CaptureLimits): readonly HiddenCaptures[] {
  const prefixes = sites?.flatMap((site) => excludedPrefixes(`*.${site}`)) ?? [""];
  return prefixes.map((prefix) => ({ ...keysBeginning(prefix), timeFrom: firstMoment(from), timeTo: lastMoment(to) }));
}

/** Takes from some records of a file what the index lacks. */
interface RecordQuery<T> {
  readonly isWanted: (capture: StoredCapture) => boolean;
  readonly read: (capture: StoredCapture, record: ArchiveRecord) => T;
}

const REVISITS: RecordQuery<RevisitTarget> = { isWanted: ({ type }) => type === "revisit", read: targetOf };
const RESULTS: RecordQuery<readonly string[]> = {
  isWanted: ({ mime }) => !/^(?:image|audio|video|font)\//.test(mime),
  read: ({ digest }, record) => (holdsResults(record) ? [digestKey(digest)] : []),
};

async function* readRecords<T>(
  { index, integrity }: Parts,
  { isWanted, read }: RecordQuery<T>,
  file: { readonly collection: string; readonly hash: string },
  signal: AbortSignal,
): AsyncGenerator<readonly T[], void> {
  const sequence = await index.read("sequenceOf", file, signal);
  if (sequence === undefined) return;
  await using files = new AsyncDisposableStack();
  let source: FileSource | undefined;
  for (let skip = 0; ; skip += CAPTURES_PER_CALL) {
    const captures = await index.read("blobCaptures", { sequence, skip, limit: CAPTURES_PER_CALL }, signal);
    const found: T[] = [];
    for (const capture of captures.filter(isWanted)) {
      source ??= files.use(await integrity.openToCopy(file.hash));
      await using opened = await readRecordAt(endingWith(source, capture.place), capture.place, signal);
      found.push(read(capture, opened.record));
    }
    if (found.length > 0) yield found;
    if (captures.length < CAPTURES_PER_CALL) return;
  }
}

/** The reference of the record may name another URL. */
function targetOf(capture: StoredCapture, record: ArchiveRecord): RevisitTarget {
  return {
    url: fieldOf(record.headers, "warc-refers-to-target-uri") || capture.url,
    timestamp: recordTimestamp(fieldOf(record.headers, "warc-refers-to-date") ?? "") ?? capture.timestamp,
    ...(identifiesContent({ capture, record }) && { digest: capture.digest }),
  };
}
