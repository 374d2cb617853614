/** Looks up and opens captures, in one collection or in all collections of a view. */

import type { ArchiveServices } from "../../archive/archive.ts";
import { type CaptureUse, isError } from "../../archive/captures/capture-choice.ts";
import { originsStartingWith } from "../../archive/captures/captured-origins.ts";
import { isHostKey, mayBeAttached } from "../../archive/captures/record-address.ts";
import { isNote } from "../../archive/captures/record-class.ts";
import { surt } from "../../archive/captures/surt.ts";
import { type AccessScope, isVisible, requestedKeysOf, visibleTimes } from "../../archive/catalog/access.ts";
import { captureCounter } from "../../archive/catalog/blocks/capture-counter.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { AllTimesInput } from "../../archive/catalog/capture-times.ts";
import { withoutNotes } from "../../archive/catalog/notes.ts";
import type { CaptureCounter, CaptureReader, StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { FileIntegrity } from "../../archive/integrity/file-integrity.ts";
import { preferringIntact } from "../../archive/integrity/intact-captures.ts";
import type { CdxService } from "../../archive/services/cdx-service.ts";
import type {
  CaptureListService,
  ListedCapture,
  RawCaptureService,
} from "../../archive/services/raw-capture-service.ts";
import { localView, type View } from "../../archive/services/view.ts";
import { isFileFault, StorageError } from "../../archive/storage/errors.ts";
import { WarcError } from "../../archive/warc/errors.ts";
import type { RestartPoints } from "../../archive/warc/index.ts";
import { passedThrough } from "../../archive/warc/index.ts";
import type { ShownCaptures } from "../../collect/missing-resources.ts";
import { timestampText } from "../../model/captures/timestamp.ts";
import { BusyFiles } from "../../replay/busy-files.ts";
import { CdxError } from "../../replay/cdx-queries/errors.ts";
import { joinCaptures, openScope } from "../../replay/cdx-queries/joined-captures.ts";
import { createCdxService } from "../../replay/cdx-queries/pywb/dialect.ts";
import { keyRange } from "../../replay/cdx-queries/pywb/range.ts";
import { waybackResponse } from "../../replay/cdx-queries/wayback/dialect.ts";
import { heldCaptures } from "../../replay/held-captures.ts";
import { urlsToTry } from "../../replay/lookup/url-lookup.ts";
import { bestCapture } from "../../replay/nearest.ts";
import { preferringCopies } from "../../replay/prefer-copies.ts";
import { RecentRecords } from "../../replay/recent-records.ts";
import { nearestCapture } from "../../replay/shown-capture.ts";

interface Parts {
  readonly restartPoints?: RestartPoints | undefined;
  readonly index: CaptureIndex;
  readonly integrity: Pick<FileIntegrity, "open" | "suspect"> & {
    readonly damaged: Pick<FileIntegrity["damaged"], "has" | "size">;
  };
}

type ScopeOf = (collection: string) => AccessScope | undefined;

interface Reading {
  readonly captures: CaptureReader;
  readonly scope: AccessScope;
  /** Set if several collections are read as one. */
  readonly isJoined?: true;
  /** Of the same captures. */
  readonly counter?: CaptureCounter | undefined;
}

export function captureServices(
  parts: Parts,
  scopeOf: ScopeOf,
): Pick<
  ArchiveServices,
  "cdx" | "captures" | "captureLists" | "heldCaptures" | "fileCaptures" | "origins" | "missingResources"
> {
  const shownIndex = withoutNotes(parts.index);
  const reading = (view: View) => readingOf(view.withNotes ? parts.index : shownIndex, scopeOf, view);
  const held = { captures: captureService(parts, reading), captureLists: listService(parts.index, reading) };
  const cdx = cdxService((view) => ({ ...reading(view), counter: counterOf(parts.index, scopeOf, view) }));
  const shown = shownCaptures({ ...held, cdx }, parts);
  return {
    ...held,
    heldCaptures: heldCaptures({
      index: parts.index,
      open: parts.integrity.open,
      damaged: parts.integrity.damaged,
      reading,
    }),
    fileCaptures: { of: (...file) => capturesOfFile(parts.index, ...file) },
    origins: {
      startingWith: (view, keyPrefix, signal) => {
        const { captures, scope } = reading(view);
        return originsStartingWith(captures, scope.name, keyPrefix, signal);
      },
    },
    cdx,
    missingResources: {
      of: async (view, page, signal) => {
        // Loaded on demand, with the parsers that it needs.
        const { findMissingResources } = await import("../../collect/missing-resources.ts");
        return findMissingResources(shown, view, page, signal);
      },
    },
  };
}

const CAPTURES_PER_CALL = 1_000;

async function* capturesOfFile(
  index: CaptureIndex,
  collection: string,
  hash: string,
  signal: AbortSignal,
): AsyncGenerator<ListedCapture, void> {
  const sequence = await index.read("sequenceOf", { collection, hash }, signal);
  if (sequence === undefined) return;
  for (let skip = 0; ; skip += CAPTURES_PER_CALL) {
    const found = await index.read("blobCaptures", { sequence, skip, limit: CAPTURES_PER_CALL }, signal);
    yield* found.filter((capture) => !isNote(capture)).map((capture) => listed({ ...capture, collection }));
    if (found.length < CAPTURES_PER_CALL) return;
  }
}

function shownCaptures(
  services: Pick<ArchiveServices, "captures" | "captureLists" | "cdx">,
  { integrity }: Parts,
): ShownCaptures {
  const { captures, captureLists, cdx } = services;
  return {
    captures,
    captureLists,
    isDamaged: (hash) => integrity.damaged.has(hash),
    resource: async (view, wanted, signal) => {
      const others = { ...view, requestedUrl: wanted.url };
      const reader = { cdx: cdx.query.bind(cdx, others), nearest: captures.nearest.bind(captures, others) };
      const find = async (use: CaptureUse) => {
        for await (const url of urlsToTry(reader, { ...wanted, use }, signal)) {
          const held = await captureLists.best(url === wanted.url ? view : others, url, wanted.timestamp, signal, use);
          if (held !== undefined) return { url, held };
        }
        return undefined;
      };
      const found = await find("resource");
      // A frame is a page, for which replay tries other URLs and replaces fewer errors.
      const mayBeFrame = found === undefined || (found.held.mime === "text/html" && !isError(found.held));
      return mayBeFrame ? find("page") : found;
    },
  };
}

/** @throws {CdxError} `COLLECTION_UNKNOWN` */
function readingOf(index: CaptureReader, ownScopeOf: ScopeOf, view: View): Reading {
  const { name, requestedUrl } = view;
  const scopeOf: ScopeOf = (collection) => {
    const scope = ownScopeOf(collection);
    return scope && requestedUrl !== undefined ? { ...scope, requestedKeys: requestedKeysOf(requestedUrl) } : scope;
  };
  if (view.collections[0] !== name) {
    const scopes = view.collections.flatMap((name) => scopeOf(name) ?? []);
    return { captures: joinCaptures(index, scopes), scope: openScope(view.name), isJoined: true };
  }
  const scope = scopeOf(name);
  if (scope === undefined) throw new CdxError("COLLECTION_UNKNOWN", { collection: name });
  return { captures: index, scope };
}

/** The catalog's counts include notes, and cannot apply the restrictions of a requested URL. */
function counterOf(index: CaptureIndex, scopeOf: ScopeOf, view: View): CaptureCounter | undefined {
  if (view.withNotes !== true || view.requestedUrl !== undefined) return undefined;
  const names = view.collections[0] === view.name ? [view.name] : view.collections;
  return captureCounter(
    index,
    names.flatMap((name) => scopeOf(name) ?? []),
  );
}

export function cdxService(reading: (view: View) => Reading): CdxService {
  return {
    query: async (view, ...args) => {
      const { captures, counter, scope } = reading(view);
      const service = createCdxService({ captures, counter, scopeOf: () => scope, firstKey: view.firstKey });
      return service.query(scope.name, ...args);
    },
    wayback: async (view, ...args) => waybackResponse({ ...reading(view), now: new Date() }, ...args),
  };
}

const KEYS_PER_CALL = 1_000;

/** A POST is also hidden by its URL, and an attached record with its page. Their keys and times do not show that. */
const needsRows = ({ url, urlkey }: Readonly<Record<"url" | "urlkey", string>>): boolean =>
  /__wb_method=/i.test(urlkey) || (mayBeAttached(url) && (!isHostKey(urlkey) || /^metadata:/i.test(url)));

/** Reads the captures of a key until one is visible. @param timestamp - absent: any time */
async function hasVisible(
  index: CaptureReader,
  scope: AccessScope,
  { urlkey, timestamp }: { readonly urlkey: string; readonly timestamp?: string },
  signal: AbortSignal,
): Promise<boolean> {
  const range = { keyFrom: urlkey, keyTo: undefined, timeFrom: timestamp, timeTo: timestamp, descending: false };
  for await (const batch of index.scan(scope.name, range, signal))
    if (batch.some((capture) => isVisible(scope, capture))) return true;
  return false;
}

/** The first capture decides for most URLs. The others are read in further rounds. */
async function shownUrls(
  index: CaptureIndex,
  scope: AccessScope,
  urls: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const shown: string[] = [];
  const all = urls.map((url) => ({ url, urlkey: surt(url), after: -1 }));
  for (const one of all) if (needsRows(one) && (await hasVisible(index, scope, one, signal))) shown.push(one.url);
  let open = all.filter((one) => !needsRows(one));
  for (let limit = 1; open.length > 0; limit = 100) {
    const keys = open.map(({ urlkey, after }) => [urlkey, after] as const);
    const found = await index.read("captureTimes", { collection: scope.name, keys, limit }, signal);
    open = open.flatMap((one, at) => {
      const times = found[at] ?? [];
      const isShown = times.some((time) => isVisible(scope, { urlkey: one.urlkey, timestamp: timestampText(time) }));
      if (isShown) shown.push(one.url);
      return isShown || times.length < limit ? [] : { ...one, after: times.at(-1) ?? -1 };
    });
  }
  return shown;
}

const TIMES_PER_CALL = 25_000;

/** The times of the visible captures of a URL, oldest first, in batches. */
async function* timesOf(
  index: CaptureIndex,
  { captures, scope, isJoined }: Reading,
  url: string,
  signal: AbortSignal,
): AsyncGenerator<Float64Array, void> {
  const urlkey = keyRange(url, "exact").keyFrom;
  // The index alone does not show which records several collections share.
  if (isJoined || needsRows({ url, urlkey })) {
    const range = { keyFrom: urlkey, keyTo: undefined, timeFrom: undefined, timeTo: undefined, descending: false };
    for await (const batch of captures.scan(scope.name, range, signal))
      yield Float64Array.from(
        batch.filter((capture) => isVisible(scope, capture)),
        ({ timestamp }) => Number(timestamp),
      );
    return;
  }
  for (let after: number | undefined = -1; after !== undefined;) {
    const page: AllTimesInput = { collection: scope.name, urlkey, after, limit: TIMES_PER_CALL };
    const times = await index.read("allTimes", page, signal);
    yield visibleTimes(scope, urlkey, times);
    after = times.length < TIMES_PER_CALL ? undefined : times.at(-1);
  }
}

function listService(index: CaptureIndex, reading: (view: View) => Reading): CaptureListService {
  return {
    times: async (view, url, limit, signal) => {
      const batches: Float64Array[] = [];
      let length = 0;
      for await (const batch of timesOf(index, reading(view), url, signal)) {
        batches.push(batch);
        length += batch.length;
        if (length >= limit) break;
      }
      const found = new Float64Array(length);
      let at = 0;
      for (const batch of batches) {
        found.set(batch, at);
        at += batch.length;
      }
      return found.subarray(0, limit);
    },
    scan: (collection, range, signal) =>
      joinCaptures(index, [reading(localView(collection)).scope]).scan(collection, range, signal),
    shownOf: async (collection, urls, signal) => {
      const { scope } = reading(localView(collection));
      const shown: string[] = [];
      for (let at = 0; at < urls.length; at += KEYS_PER_CALL) {
        shown.push(...(await shownUrls(index, scope, urls.slice(at, at + KEYS_PER_CALL), signal)));
      }
      return new Set(shown);
    },
    shownAt: async (collection, captures, signal) => {
      const { scope } = reading(localView(collection));
      const keys = captures.map(({ url, timestamp }) => [surt(url), Number(timestamp) - 1] as const);
      const found = await index.read("captureTimes", { collection: scope.name, keys, limit: 1 }, signal);
      const isShown: boolean[] = [];
      for (const [at, { url, timestamp }] of captures.entries()) {
        const seen = { urlkey: surt(url), timestamp };
        if (needsRows({ ...seen, url })) isShown.push(await hasVisible(index, scope, seen, signal));
        else isShown.push(found[at]?.[0] === Number(timestamp) && isVisible(scope, seen));
      }
      return captures.filter((_capture, at) => isShown[at]);
    },
    best: async (view, url, timestamp, signal, use) => {
      const { captures, scope } = reading(view);
      const found = await bestCapture(captures, scope, { url, timestamp, use }, signal);
      return found && listed(found);
    },
    list: async (view, url, { from, limit }, signal) => {
      const { captures, scope } = reading(view);
      const range = { keyFrom: surt(url), keyTo: undefined, timeFrom: from, timeTo: undefined, descending: false };
      const found: ListedCapture[] = [];
      for await (const batch of captures.scan(scope.name, range, signal)) {
        const visible = batch.filter((capture) => isVisible(scope, capture));
        found.push(...visible.slice(0, limit - found.length).map(listed));
        if (found.length >= limit) break;
      }
      return found;
    },
  };
}

function listed({
  collection = "",
  timestamp,
  url,
  mime,
  status,
  digest,
  hash,
  original,
  redirect,
}: StoredCapture): ListedCapture {
  return { collection, timestamp, url, mime, status, digest, file: original ?? hash, ...(redirect && { redirect }) };
}

function captureService({ integrity, restartPoints }: Parts, reading: (view: View) => Reading): RawCaptureService {
  const files = new BusyFiles(integrity.open);
  const recent = new RecentRecords(integrity.damaged);
  return {
    nearest: async (view, timestamp, url, signal, use) => {
      const { captures, scope } = reading(view);
      let opened = "";
      const open = (hash: string) => {
        opened = hash;
        return integrity.damaged.has(hash) ? integrity.open(hash) : files.open(hash);
      };
      const reported = (error: unknown, hash = opened): unknown => {
        const named = inFile(error, hash);
        if (isFileFault(named)) integrity.suspect("hash" in named.details ? named.details.hash : hash);
        return named;
      };
      try {
        const preferred = preferringIntact(preferringCopies(captures, integrity.damaged), integrity.damaged);
        const deps = { captures: preferred, scopeOf: () => scope, open, recent, restartPoints, reported };
        const capture = await nearestCapture(
          deps,
          scope.name,
          { url, timestamp, use, accept: view.accept, digest: view.digest },
          signal,
        );
        // Other files may have been opened after the one with its body.
        const ofBody = (error: unknown) => reported(error, capture?.contentId?.split(" ").at(-3));
        return capture && { ...capture, body: passedThrough(capture.body, (chunks) => withErrors(chunks, ofBody)) };
      } catch (error) {
        throw reported(error);
      }
    },
  };
}

async function* withErrors(
  body: AsyncIterable<Uint8Array>,
  errorOf: (error: unknown) => unknown,
): AsyncGenerator<Uint8Array, void> {
  try {
    yield* body;
  } catch (error) {
    throw errorOf(error);
  }
}

/** The indexed record is no longer at its offset, so the file was damaged after it was stored. */
function inFile(error: unknown, hash: string): unknown {
  if (!(error instanceof WarcError)) return error;
  if (error.code !== "NO_RECORD" && error.code !== "BLOCK_DAMAGED") return error;
  return new StorageError("BLOB_DAMAGED", { hash, ...error.details }, { cause: error });
}
