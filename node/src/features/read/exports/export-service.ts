/** Selects the visible captures of a collection or a search, and turns them into rows as these are requested. */
import type { SearchService } from "../../../archive/archive.ts";
import { wrappedPage } from "../../../archive/captures/record-address.ts";
import { surt } from "../../../archive/captures/surt.ts";
import { type AccessScope, isVisible } from "../../../archive/catalog/access.ts";
import type { CaptureReader, StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import { AccessError } from "../../../archive/errors.ts";
import type { FileIntegrity } from "../../../archive/integrity/file-integrity.ts";
import { preferringIntact } from "../../../archive/integrity/intact-captures.ts";
import type { ExportBatch, ExportContent, ExportRow, ExportService } from "../../../archive/services/export-service.ts";
import type { OriginalSources, RawCapture } from "../../../archive/services/raw-capture-service.ts";
import type { SiteListService } from "../../../archive/services/site-list.ts";
import { digestKey } from "../../../archive/warc/digest.ts";
import { timestampText } from "../../../model/captures/timestamp.ts";
import { openScope } from "../../../replay/cdx-queries/joined-captures.ts";
import { ReplayError } from "../../../replay/errors.ts";
import { EarlierContents, type HeldCapture, lookUpOf, readableOriginal } from "../../../replay/originals.ts";
import { openCapture } from "../../../replay/raw-capture.ts";
import { allHits } from "../../../search/all-hits.ts";
import type { MatchListing } from "../../../search/match-listing.ts";
import type { ListedMatch } from "../../../search/query/index-query.ts";
import type { ContentReader } from "./content-reader.ts";
import { cursorText } from "./cursor.ts";
import { type SelectedCapture, selectedCaptures } from "./selected-captures.ts";

export interface ExportParts {
  readonly index: CaptureReader;
  readonly integrity: Pick<FileIntegrity, "open" | "damaged">;
  readonly scopeOf: (collection: string) => AccessScope | undefined;
  readonly matches: MatchListing;
  readonly search: SearchService;
  readonly reader: ContentReader;
  readonly siteList: Pick<SiteListService, "recorded">;
}

interface Run extends ExportParts {
  readonly content: ExportContent;
  readonly sources: OriginalSources;
  readonly signal: AbortSignal;
}

export function createExportService(parts: ExportParts): ExportService {
  const runOf = (content: ExportContent, sources: OriginalSources, signal: AbortSignal): Run => {
    const index = preferringIntact(parts.index, parts.integrity.damaged);
    return { ...parts, index, content, sources, signal };
  };
  return {
    async *ofCollection(collection, selection, content, sources, signal) {
      const run = runOf(content, sources, signal);
      // One for all batches, so that the original of a revisit does not depend on where an export began.
      const contents = new EarlierContents();
      const recorded = parts.siteList.recorded(collection);
      for await (const batch of selectedCaptures(run.index, collection, selection, recorded, signal))
        yield* batchesOf(run, collection, batch, contents);
    },
    async *ofSearch(search, content, sources, signal) {
      const run = runOf(content, sources, signal);
      for await (const { matches, isCut, isPrefixCut, isInexact } of parts.matches(search, signal)) {
        if (isInexact) yield { rows: [], isInexact };
        if (isCut || isPrefixCut) yield { rows: [], lacksMatches: true };
        yield* batchesOfMatches(run, matches);
      }
    },
    hitsOf: (search, needsAllWords, signal) => allHits(parts, search, needsAllWords, signal),
  };
}

/** Captures that are looked up at once. More would delay the look-ups of other readers. */
const LOOK_UPS = 16;

/** Keeps the order of the matches. */
async function* batchesOfMatches(run: Run, matches: readonly ListedMatch[]): AsyncGenerator<ExportBatch, void> {
  for (let at = 0; at < matches.length;) {
    const collection = matches[at]?.collection ?? "";
    const next = matches.slice(at, at + LOOK_UPS);
    const end = next.findIndex((match) => match.collection !== collection);
    const found = await Promise.all((end < 0 ? next : next.slice(0, end)).map((match) => captureOf(run, match)));
    const captures = found.filter((capture) => capture !== undefined);
    if (captures.length < found.length) yield { rows: [], lacksMatches: true };
    const selected = captures.map((capture) => ({ capture, skippedRows: 0 }));
    yield* batchesOf(run, collection, selected, new EarlierContents());
    at += found.length;
  }
}

/** The rules are read for each batch, because an export can take hours. */
async function* batchesOf(
  run: Run,
  collection: string,
  captures: readonly SelectedCapture[],
  contents: EarlierContents,
): AsyncGenerator<ExportBatch, void> {
  const { index, integrity, scopeOf, reader, content, signal } = run;
  const scope = scopeOf(collection);
  if (scope === undefined) throw new AccessError("COLLECTION_UNKNOWN", { collection });
  const visible = captures.filter(({ capture }) => isVisible(scope, capture));
  if (content === "captures") {
    yield confirmed(await captureBatch(run, collection, visible, contents));
    return;
  }
  // Loaded on demand, with the parsers that it needs.
  const { contentRows } = await import("./content-rows.ts");
  const originalsIn = new Map<string, () => void>();
  const suppliers = new Map<StoredCapture, StoredCapture>();
  const open = ({ capture }: SelectedCapture, openFile: FileIntegrity["open"]): Promise<RawCapture> => {
    const onRecord = (opened: StoredCapture): void => void suppliers.set(capture, opened);
    const files = { captures: index, open: openFile, onRecord };
    return openCapture(files, scope, capture, signal).catch(async (error: unknown) => {
      if (!(error instanceof ReplayError && error.code === "ORIGINAL_MISSING")) throw error;
      const readable = run.sources();
      const original = await originalOf(run, collection, capture, readable.collections);
      if (original === undefined) throw error;
      // The first has watched the longest.
      originalsIn.getOrInsert(original.collection, () => readable.confirm(original.collection));
      return openCapture({ ...files, captures: only(original) }, openScope(collection), capture, signal);
    });
  };
  const wanted = visible.filter(({ skippedRows }) => skippedRows !== Number.POSITIVE_INFINITY);
  const source = { collection, open, openFile: (hash: string) => integrity.open(hash), reader, signal };
  for await (const group of contentRows(content, wanted, source)) {
    const rows = group.flatMap(([selected, found]) => {
      const supplier = suppliers.get(selected.capture) ?? selected.capture;
      return withCursors(selected, supplier === selected.capture ? found : withOriginal(supplier, found));
    });
    yield confirmed({ rows, originalsIn });
  }
}

function confirmed(batch: ExportBatch): ExportBatch {
  for (const confirm of batch.originalsIn?.values() ?? []) confirm();
  return batch;
}

const withOriginal = ({ digest }: StoredCapture, rows: readonly ExportRow[]): readonly ExportRow[] =>
  rows.map((row) => (row.kind === "gap" ? row : { ...row, originalDigest: known(digest) }));

function withCursors({ capture, record, skippedRows }: SelectedCapture, rows: readonly ExportRow[]) {
  if (record === undefined) return rows;
  const { urlkey, timestamp } = capture;
  const cursorAt = (at: number) => cursorText({ urlkey, timestamp, record, row: skippedRows + at + 1 });
  return rows.slice(skippedRows).map((row, at) => ({ ...row, cursor: cursorAt(at) }));
}

const only = (capture: StoredCapture): CaptureReader => ({
  async *scan() {
    yield [capture];
  },
});

async function originalOf(run: Run, collection: string, revisit: StoredCapture, readable: readonly string[]) {
  return readableOriginal(run, await lookUpOf(run, revisit, run.signal), { collection, readable }, run.signal);
}

async function captureBatch(
  run: Run,
  collection: string,
  captures: readonly SelectedCapture[],
  contents: EarlierContents,
): Promise<ExportBatch> {
  const { collections: readable, confirm } = run.sources();
  const rows: ExportRow[] = [];
  const originalsIn = new Map<string, () => void>();
  for (const selected of captures) {
    const { capture, skippedRows } = selected;
    const earlier = contents.pass(capture);
    if (skippedRows > 0) continue;
    let original: HeldCapture | undefined;
    if (capture.type === "revisit")
      original = earlier ? { ...earlier, collection } : await originalOf(run, collection, capture, readable);
    const holder = original?.collection;
    if (holder !== undefined) originalsIn.set(holder, () => confirm(holder));
    rows.push(...withCursors(selected, [captureRow(collection, capture, original)]));
  }
  return { rows, originalsIn };
}

function placeOf({ collection, url, timestamp, hash, place, digest }: HeldCapture) {
  return {
    collection,
    url,
    timestamp,
    file: hash,
    offset: place.offset,
    length: lengthOf(place),
    digest: known(digest),
  };
}

const lengthOf = ({ length, skip }: StoredCapture["place"]): number | null =>
  length > 0 && skip === 0 ? length : null;

/** The record that has the text of a match: the page itself, or what a browser showed of it. */
async function captureOf({ index, signal }: Run, match: ListedMatch): Promise<StoredCapture | undefined> {
  const timestamp = timestampText(match.timestamp);
  const keys = [match.urlkey, surt(`urn:text:${match.url}`), surt(`urn:textFinal:${match.url}`)];
  let other: StoredCapture | undefined;
  for (const keyFrom of keys) {
    const range = { keyFrom, keyTo: undefined, timeFrom: timestamp, timeTo: timestamp, descending: false };
    for await (const batch of index.scan(match.collection, range, signal)) {
      const same = batch.find(({ digest }) => digestKey(digest) === match.digest);
      if (same !== undefined) return same;
      // A revisit need not have the digest of its original.
      other ??= batch.find(({ type }) => type === "revisit");
    }
  }
  return other;
}

const known = (value: string): string | null => (value === "-" || value === "" ? null : value);

/** New fields go last, because some programs read columns by position. */
function captureRow(collection: string, capture: StoredCapture, original: HeldCapture | undefined): ExportRow {
  const { url, timestamp, urlkey, type, method = "GET", status = null, redirect = null, hash, place } = capture;
  return {
    kind: "capture",
    collection,
    url,
    timestamp,
    urlkey,
    record: type,
    method,
    status,
    mime: known(capture.mime),
    digest: known(capture.digest),
    redirect,
    file: hash,
    offset: place.offset,
    ...(type === "revisit" && { original: original === undefined ? null : placeOf(original) }),
    host: URL.parse(wrappedPage(url) ?? url)?.hostname || null,
    length: lengthOf(place),
  };
}
