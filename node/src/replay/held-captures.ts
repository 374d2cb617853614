/**
 * Opens every copy that this archive has of one capture, given by its exact URL and time. Replay, in contrast, opens only
 * one copy, and may show another capture in its place.
 */

import { recordTimestamp } from "../archive/captures/record-date.ts";
import { placeKey } from "../archive/captures/record-place.ts";
import { surt } from "../archive/captures/surt.ts";
import { type AccessScope, isVisible } from "../archive/catalog/access.ts";
import type { CaptureIndex } from "../archive/catalog/capture-index.ts";
import type { CaptureReader, StoredCapture } from "../archive/catalog/stored-capture.ts";
import type { DamageList } from "../archive/integrity/damaged-files.ts";
import type { HeldCapture, HeldCaptureService, HeldRecord } from "../archive/services/held-captures.ts";
import type { RawCapture } from "../archive/services/raw-capture-service.ts";
import type { View } from "../archive/services/view.ts";
import { type ArchiveRecord, type FileSource, readArchive } from "../archive/warc/index.ts";
import { fieldOf } from "../model/captures/header-field.ts";
import { ReplayError } from "./errors.ts";
import { isUnreadable, openCapture, sameBytes } from "./raw-capture.ts";

interface Reading {
  readonly captures: CaptureReader;
  readonly scope: AccessScope;
}

interface HeldParts {
  readonly index: Pick<CaptureIndex, "read">;
  readonly open: (hash: string) => Promise<FileSource>;
  readonly damaged: Pick<DamageList, "has">;
  readonly reading: (view: View) => Reading;
}

const INFO_BYTES = 64 * 1024;
const SOFTWARE_CHARS = 200;

export function heldCaptures(parts: HeldParts): HeldCaptureService {
  return {
    at: (view, wanted, signal) => heldAt(parts, parts.reading(view), wanted, signal),
    softwareOf: ({ records }, signal) => softwareOf(parts, records[0].file.hash, signal),
  };
}

async function* heldAt(
  parts: HeldParts,
  reading: Reading,
  wanted: Pick<StoredCapture, "url" | "timestamp">,
  signal: AbortSignal,
): AsyncGenerator<HeldCapture | "unreadable", void> {
  for await (const stored of storedAt(reading, wanted, signal)) {
    await using opened = new AsyncDisposableStack();
    const held = await open(parts, reading, stored, signal).catch((error: unknown) => {
      if (error instanceof ReplayError) return undefined;
      if (isUnreadable(error)) return "unreadable" as const;
      throw error;
    });
    if (held === undefined) continue;
    if (held === "unreadable") yield held;
    else yield await withFiles(parts, { ...held, capture: opened.use(held.capture) }, signal);
  }
}

/**
 * Lists the visible captures with exactly this URL and time. A WARC `conversion` record, which has only the text that was
 * extracted from a page, is listed only if the page itself is missing. Replay has the same rule.
 */
async function* storedAt(
  { captures, scope }: Reading,
  { url, timestamp }: Pick<StoredCapture, "url" | "timestamp">,
  signal: AbortSignal,
): AsyncGenerator<StoredCapture, void> {
  const range = { keyFrom: surt(url), keyTo: undefined, timeFrom: timestamp, timeTo: timestamp, descending: false };
  const isOwn = (one: StoredCapture) => one.url === url && one.original === undefined && isVisible(scope, one);
  let text: StoredCapture | undefined;
  let hasPage = false;
  for await (const batch of captures.scan(scope.name, range, signal)) {
    const { pages = [], texts = [] } = Object.groupBy(batch.filter(isOwn), ({ type }) =>
      type === "conversion" ? "texts" : "pages",
    );
    text ??= texts[0];
    hasPage ||= pages.length > 0;
    yield* pages;
  }
  if (text !== undefined && !hasPage) yield text;
}

interface OpenedRecord {
  readonly stored: StoredCapture;
  readonly headers: ArchiveRecord["headers"];
}

interface Opened {
  readonly capture: RawCapture;
  readonly records: readonly OpenedRecord[];
}

async function open(
  parts: HeldParts,
  { captures, scope }: Reading,
  wanted: StoredCapture,
  signal: AbortSignal,
): Promise<Opened> {
  const records: OpenedRecord[] = [];
  const onRecord = (stored: StoredCapture, { headers }: ArchiveRecord): void => {
    records.push({ stored: { collection: scope.name, ...stored }, headers });
  };
  return { capture: await openCapture({ captures, open: parts.open, onRecord }, scope, wanted, signal), records };
}

/**
 * Adds the catalog's entry of the file to each record of an opened capture. A capture in a file that is known to be damaged
 * counts as unreadable even though it opened, because the file's bytes are not those that the archive received.
 */
async function withFiles(
  { index, damaged }: HeldParts,
  { capture, records }: Opened,
  signal: AbortSignal,
): Promise<HeldCapture | "unreadable"> {
  const held: HeldRecord[] = [];
  for (const { stored, headers } of records) {
    const { collection = "", hash, place } = stored;
    const file = await index.read("blob", { collection, hash }, signal);
    const [age] = await index.read("fileAges", { collection, hashes: [hash], place: placeKey(place) }, signal);
    if (file === undefined || age === undefined || damaged.has(file.hash)) return "unreadable";
    held.push({ file, heldSince: age.heldSince, origin: age.origin, copiedFrom: fieldOf(headers, "warc-source-uri") });
  }
  const [own, ...original] = held;
  return own ? { capture, records: [own, ...original], isOriginalGuessed: isGuess(records) } : "unreadable";
}

function isGuess([revisit, original]: readonly OpenedRecord[]): boolean {
  if (revisit === undefined || original === undefined || sameBytes(revisit.stored)(original.stored)) return false;
  return recordTimestamp(fieldOf(revisit.headers, "warc-refers-to-date") ?? "") !== original.stored.timestamp;
}

async function softwareOf(parts: HeldParts, hash: string, signal: AbortSignal): Promise<string | undefined> {
  await using source = await parts.open(hash);
  for await (const entry of readArchive(source, signal)) {
    if (entry.kind !== "record" || entry.record.type !== "warcinfo") return undefined;
    let fields = Buffer.alloc(0);
    for await (const chunk of entry.record.block.chunks()) {
      fields = Buffer.concat([fields, chunk]);
      if (fields.length >= INFO_BYTES) break;
    }
    const named = /^software:(.*)$/im.exec(fields.toString())?.[1]?.trim();
    return named ? named.slice(0, SOFTWARE_CHARS).toWellFormed() : undefined;
  }
  return undefined;
}
