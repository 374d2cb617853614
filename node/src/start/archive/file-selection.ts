/** Finds files by their captures, and reads what only their records say. */
import { recordTimestamp } from "../../archive/captures/record-date.ts";
import { surt } from "../../archive/captures/surt.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import { excludedPrefixes } from "../../archive/catalog/exclusion.ts";
import { keysBeginning } from "../../archive/catalog/key-ranges.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { FileIntegrity } from "../../archive/integrity/file-integrity.ts";
import type { CaptureLimits, FileSelectionService, RevisitTarget } from "../../archive/services/file-selection.ts";
import { type ArchiveRecord, endingWith, type FileSource, readRecordAt } from "../../archive/warc/index.ts";
import type { HiddenCaptures } from "../../archive/withdrawals/hidden-captures.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { firstMoment, lastMoment } from "../../model/takedowns/address-in-time.ts";
import { identifiesContent } from "../../replay/raw-capture.ts";

interface Parts {
  readonly index: CaptureIndex;
  readonly integrity: Pick<FileIntegrity, "openToCopy">;
}

const CAPTURES_PER_CALL = 1_000;

export function fileSelection(parts: Parts): FileSelectionService {
  const { index } = parts;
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
