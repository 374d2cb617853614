/**
 * Reads captures for the rows of their texts or their links. What cannot be read becomes a row that says so.
 *
 * They are read and extracted in groups, because opening a file and calling a thread cost as much as parsing a page.
 */
import { isDocument } from "../../../archive/captures/document-formats.ts";
import { isNote } from "../../../archive/captures/record-class.ts";
import type { StoredCapture } from "../../../archive/catalog/stored-capture.ts";
import type { ExportRow, GapReason } from "../../../archive/services/export-service.ts";
import type { RawCapture } from "../../../archive/services/raw-capture-service.ts";
import { isFileFault } from "../../../archive/storage/errors.ts";
import { WarcError } from "../../../archive/warc/errors.ts";
import type { FileSource } from "../../../archive/warc/index.ts";
import { isHtmlType } from "../../../collect/crawl/links/references.ts";
import { isFaultOfInput, isStall } from "../../../platform/threads/errors.ts";
import { ReplayError } from "../../../replay/errors.ts";
import { type TextBody, textBodyOf } from "../../../replay/texts/text-body.ts";
import { DocumentError } from "../../../search/documents/errors.ts";
import { isMedia, isSearchable, PAGE_URL, RENDERED_TEXT_URL } from "../../../search/index/capture-body.ts";
import { hasReadableBody } from "../../../search/text/text-extractor.ts";
import type { ContentReader, Contents, Link } from "./content-reader.ts";

type OpenFile = (hash: string) => Promise<FileSource>;

export interface ContentSource<Item> {
  readonly collection: string;
  readonly openFile: OpenFile;
  /** Opens exactly the capture of this item. */
  readonly open: (item: Item, openFile: OpenFile) => Promise<RawCapture>;
  readonly reader: Pick<ContentReader, "admit" | "extract">;
  readonly signal: AbortSignal;
}

interface WithCapture {
  readonly capture: StoredCapture;
}

type Origin = Pick<ExportRow, "collection" | "url" | "timestamp">;
type Rows = readonly ExportRow[];

/** How the rows of one kind of export are made. Where a step returns rows, the later ones are not needed. */
interface Steps<Content> {
  readonly urlOf: (capture: StoredCapture) => string;
  readonly ofCapture?: (origin: Origin, capture: StoredCapture) => Rows | undefined;
  readonly ofBody: (origin: Origin, body: TextBody) => Rows | undefined;
  readonly ofContent: (read: ReadBody, content: Content) => Rows;
}

interface ReadBody {
  readonly origin: Origin;
  readonly capture: StoredCapture;
  readonly body: TextBody;
}

type Read = ReadBody | { readonly rows: Rows; readonly bytesRead?: number } | { readonly failure: unknown };

const STEPS: { readonly [Kind in keyof Contents]: Steps<Contents[Kind]> } = {
  texts: {
    urlOf: ({ url }) => RENDERED_TEXT_URL.exec(url)?.[1] ?? url,
    ofBody: (origin, { input: { mime }, isLong }) => {
      if (!isDocument(mime)) return hasReadableBody(mime) ? undefined : [];
      return isLong ? [gap(origin, "too-large")] : undefined;
    },
    ofContent: ({ origin, capture, body }, { language = null, title, text, hiddenText }) => {
      const { collection, url, timestamp } = origin;
      const [status, mime, rendered] = [body.status, body.input.mime, url !== capture.url];
      return [{ kind: "text", collection, url, timestamp, status, mime, rendered, language, title, text, hiddenText }];
    },
  },
  links: {
    urlOf: ({ url }) => url,
    ofCapture: (origin, { url, redirect }) => {
      const target = redirect === undefined ? undefined : URL.parse(redirect, url)?.href;
      return target === undefined ? undefined : linkRows(origin, "redirect", [{ target, text: null }]);
    },
    ofBody: (_origin, { input }) => (isHtmlType(input.mime) ? undefined : []),
    ofContent: ({ origin }, { pages, embedded }) => [
      ...linkRows(origin, "page", pages),
      ...linkRows(origin, "resource", embedded),
    ],
  },
};

const linkRows = (
  { collection, url, timestamp }: Origin,
  relation: "page" | "resource" | "redirect",
  links: readonly Link[],
): Rows => links.map(({ target, text }) => ({ kind: "link", collection, url, timestamp, relation, target, text }));

const gap = (origin: Origin, reason: GapReason): ExportRow => ({ kind: "gap", ...origin, reason });

/** A group ends with the opened capture that exceeds one of these, and before and after a document. */
const GROUP = { bodies: 64, bytes: 1024 ** 2 } as const;

/** Yields the items in order and in groups, each with its rows. No body is held or read between two groups. */
export async function* contentRows<Item extends WithCapture, Kind extends keyof Contents>(
  kind: Kind,
  items: readonly Item[],
  source: ContentSource<Item>,
): AsyncGenerator<readonly (readonly [Item, Rows])[], void> {
  /** The end of a group whose extraction has failed. Its captures are tried one by one. */
  let suspectsEnd = 0;
  /** What the thread leaves of a group is read again, so the next group is no larger than what it took. */
  let limit = items.length;
  for (let at = 0; at < items.length;) {
    const rest = items.slice(at, at + (at < suspectsEnd ? 1 : limit));
    const { results, suspects = 0, isCut } = await firstRows(kind, rest, source);
    limit = isCut === true ? results.length : Math.min(2 * limit, items.length);
    suspectsEnd = Math.max(suspectsEnd, at + suspects);
    at += results.length;
    yield results.flatMap((result, index) => ("rows" in result && rest[index] ? [[rest[index], result.rows]] : []));
    for (const result of results) if ("failure" in result) throw result.failure;
  }
}

/** @returns the rows of the first items, of which the last may have failed; or none, if it is unknown which has */
async function firstRows<Item extends WithCapture, Kind extends keyof Contents>(
  kind: Kind,
  items: readonly Item[],
  source: ContentSource<Item>,
): Promise<{
  readonly results: readonly Exclude<Read, ReadBody>[];
  readonly suspects?: number;
  readonly isCut?: boolean;
}> {
  const { reader, signal } = source;
  using _admitted = await reader.admit(signal);
  const group = await readGroup(STEPS[kind], items, source);
  const inputs = group.flatMap((read) => ("body" in read ? read.body.input : []));
  let contents: readonly Contents[Kind][];
  try {
    contents = await reader.extract(kind, inputs, signal);
  } catch (error) {
    signal.throwIfAborted();
    if (gapReasonOf(error) === undefined) throw error;
    if (inputs.length > 1) return { results: [], suspects: group.length };
    return { results: group.map((read) => ("body" in read ? failed(read.origin, error) : read)) };
  }
  const results: Exclude<Read, ReadBody>[] = [];
  const unused = contents.values();
  for (const read of group) {
    const result = "body" in read ? withContent(STEPS[kind], read, unused.next().value) : read;
    if (result === undefined) break;
    results.push(result);
  }
  return { results, isCut: results.length < group.length };
}

function withContent<Content extends { readonly isCut: boolean }>(
  steps: Steps<Content>,
  read: ReadBody,
  content: Content | undefined,
): { readonly rows: Rows } | undefined {
  if (content === undefined) return undefined;
  const rows = steps.ofContent(read, content);
  const isCut = content.isCut || read.body.isLong || read.body.isRecordedInPart;
  return { rows: isCut ? [...rows, gap(read.origin, "truncated")] : rows };
}

async function readGroup<Item extends WithCapture>(
  steps: Steps<never>,
  items: readonly Item[],
  source: ContentSource<Item>,
): Promise<readonly Read[]> {
  await using files = new AsyncDisposableStack();
  const openFile = keepingOpen(source.openFile, files);
  const group: Read[] = [];
  let [bodies, bytes] = [0, 0];
  for (const item of items) {
    if (bodies > 0 && isDocument(item.capture.mime.toLowerCase())) break;
    const read = await readCapture(steps, item.capture, source, () => source.open(item, openFile));
    group.push(read);
    const size = sizeOf(read);
    if (size === undefined) continue;
    bodies += 1;
    bytes += size;
    if (bodies >= GROUP.bodies || bytes >= GROUP.bytes) break;
  }
  return group;
}

/** @returns `undefined` if the capture was not opened, and infinity if it ends its group */
function sizeOf(read: Read): number | undefined {
  if ("rows" in read) return read.bytesRead;
  return "failure" in read || isDocument(read.body.input.mime) ? Number.POSITIVE_INFINITY : read.body.input.body.length;
}

/** Opens the first files only once, and leaves it to the stack to close them. */
function keepingOpen(open: OpenFile, stack: AsyncDisposableStack): OpenFile {
  const kept = new Map<string, FileSource>();
  return async (hash) => {
    const file = kept.get(hash) ?? (await open(hash));
    if (kept.has(hash) || file.isReusable !== true || kept.size >= GROUP.bodies) return file;
    const lent = { ...stack.use(file), [Symbol.asyncDispose]: async (): Promise<void> => {} };
    kept.set(hash, lent);
    return lent;
  };
}

async function readCapture(
  steps: Steps<never>,
  capture: StoredCapture,
  { collection, signal }: Pick<ContentSource<never>, "collection" | "signal">,
  open: () => Promise<RawCapture>,
): Promise<Read> {
  const origin = { collection, url: steps.urlOf(capture), timestamp: capture.timestamp };
  const known = steps.ofCapture?.(origin, capture) ?? (mayHaveContent(capture, origin.url) ? undefined : []);
  if (known !== undefined) return { rows: known };
  try {
    await using raw = await open();
    const body = await textBodyOf(raw, origin.url);
    if (body === undefined) return { rows: [], bytesRead: 0 };
    const rows = steps.ofBody(origin, body);
    return rows === undefined ? { origin, capture, body } : { rows, bytesRead: body.input.body.length };
  } catch (error) {
    signal.throwIfAborted();
    return failed(origin, error);
  }
}

/** An image is skipped only if its address agrees. A page can have two `Content-Type` fields, and the catalog has the first. */
const MEDIA_NAME = /\.(?:jpe?g|png|gif|webp|avif|ico|svg|mp[34]|webm|ogg)(?:$|\?)/i;

function mayHaveContent(capture: StoredCapture, url: string): boolean {
  const mime = capture.mime === "-" ? "" : capture.mime.toLowerCase();
  const revisit = capture.type === "revisit";
  if (!PAGE_URL.test(url) || !isSearchable({ mime, revisit, isNote: isNote(capture) })) return false;
  return revisit || !(isMedia({ url, mime }) && MEDIA_NAME.test(url));
}

function failed(origin: Origin, error: unknown): Exclude<Read, ReadBody> {
  const reason = gapReasonOf(error);
  return reason === undefined ? { failure: error } : { rows: [gap(origin, reason)], bytesRead: 0 };
}

/** `undefined` for a failure that is not that of one capture, such as an unreachable bucket. It ends the export. */
function gapReasonOf(error: unknown): GapReason | undefined {
  if (error instanceof ReplayError) return error.code === "ORIGINAL_MISSING" ? "original-missing" : "index-only";
  if (error instanceof WarcError || isFileFault(error)) return "damaged";
  // The export lists the gap, and the next one tries again. A document that always stalls must not end them all.
  return isFaultOfInput(error) || isStall(error) || error instanceof DocumentError ? "unreadable" : undefined;
}
