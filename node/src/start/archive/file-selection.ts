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
import { WarcError } from "../../archive/warc/errors.ts";
import type { ArchiveRecord } from "../../archive/warc/record.ts";
import { readArchive, readRecordAt } from "../../archive/warc/record-reader.ts";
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
    revisitsIn: (...file) => revisitsIn(parts, ...file),
    searchResultsIn: async (collection, hash, signal) => {
      const known = results.get(hash);
      if (known !== undefined) return known;
      const sequence = await index.read("sequenceOf", { collection, hash }, signal);
      if (sequence === undefined) return new Set();
      await using source = await parts.integrity.openToCopy(hash);
      const digests = await searchResultsOf(source, withoutMedia(capturesOf(parts, sequence, signal)), signal);
      results.set(hash, digests, (digests.size + 1) * DIGEST_BYTES);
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

/** In stored order. */
async function* capturesOf(
  { index }: Parts,
  sequence: number,
  signal: AbortSignal,
): AsyncGenerator<readonly StoredCapture[], void> {
  for (let skip = 0; ; skip += CAPTURES_PER_CALL) {
    const captures = await index.read("blobCaptures", { sequence, skip, limit: CAPTURES_PER_CALL }, signal);
    yield captures;
    if (captures.length < CAPTURES_PER_CALL) return;
  }
}

async function* withoutMedia(
  batches: AsyncIterable<readonly StoredCapture[]>,
): AsyncGenerator<StoredCapture, undefined> {
  for await (const batch of batches) yield* batch.filter(({ mime }) => !/^(?:image|audio|video|font)\//.test(mime));
}

/** In one pass: opening each record would take a request to a bucket, or decode all before it in its gzip member. */
async function searchResultsOf(
  source: FileSource,
  captures: AsyncIterator<StoredCapture, undefined>,
  signal: AbortSignal,
): Promise<ReadonlySet<string>> {
  const digests = new Set<string>();
  let next = (await captures.next()).value;
  if (next === undefined) return digests;
  for await (const entry of readArchive(source, signal, () => (next?.place.skip === 0 ? next.place.offset : 0))) {
    const { offset, skip } = next.place;
    if (entry.kind === "damage" || entry.record.place.offset !== offset || entry.record.place.skip !== skip) continue;
    if (holdsResults(entry.record)) digests.add(digestKey(next.digest));
    next = (await captures.next()).value;
    if (next === undefined) return digests;
  }
  throw new WarcError("NO_RECORD", { offset: next.place.offset, reason: "the file has changed" });
}

async function* revisitsIn(
  parts: Parts,
  collection: string,
  hash: string,
  signal: AbortSignal,
): AsyncGenerator<readonly RevisitTarget[], void> {
  const sequence = await parts.index.read("sequenceOf", { collection, hash }, signal);
  if (sequence === undefined) return;
  await using files = new AsyncDisposableStack();
  let source: FileSource | undefined;
  for await (const captures of capturesOf(parts, sequence, signal)) {
    const targets: RevisitTarget[] = [];
    for (const capture of captures.filter(({ type }) => type === "revisit")) {
      source ??= files.use(await parts.integrity.openToCopy(hash));
      await using opened = await readRecordAt(endingWith(source, capture.place), capture.place, signal);
      targets.push(targetOf(capture, opened.record));
    }
    if (targets.length > 0) yield targets;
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
