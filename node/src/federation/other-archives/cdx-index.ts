/**
 * Lists captures from a CDX server. All dialects understand the same first request and respond with lines. They differ
 * in how a long list continues:
 *
 * - the Wayback Machine and OpenWayback end it with an empty line and a resumption key;
 * - OutbackCDX and pywb (which Arquivo.pt runs) have no key, and send the whole list if there is no limit;
 * - pywb with a ZipNum index sends only one page of it, and tells the number of pages on request.
 */
import { type ArchiveIndex, inParts } from "./archive-index.ts";
import type { ArchiveRequests, Asking, IndexResponse } from "./archive-requests.ts";
import { captureFrom } from "./capture-fields.ts";
import { OtherArchiveError } from "./errors.ts";
import type { ListQuery, OtherCapture } from "./other-archive.ts";

type Parameters = Readonly<Record<string, string>>;
type Parts = AsyncGenerator<readonly OtherCapture[], void>;

interface CdxPage extends Pick<IndexResponse, "cutAtBytes"> {
  readonly lines: readonly string[];
  readonly resumeKey: string | undefined;
}

const PAGE_ROWS = 10_000;
const NEAR_ROWS = 10;
const MAX_PAGES = { reader: 10, background: 10_000 };
/** A ZipNum page has several blocks of 3,000 lines, so fewer captures of one URL are all on the first. */
const ROWS_OF_ONE_PAGE = 1_000;
/** Key, timestamp and more fields, or a JSON object. */
const LINE = /^(?:\S+ \d{4,17} \S|\{.*"timestamp")/;

export class CdxIndex implements ArchiveIndex {
  readonly #endpoint: string;
  readonly #requests: ArchiveRequests;

  constructor(endpoint: string, requests: ArchiveRequests) {
    this.#endpoint = endpoint;
    this.#requests = requests;
  }

  readonly near = async (url: string, timestamp: string, asking: Asking): Promise<readonly OtherCapture[]> => {
    const query = { url, matchType: "exact", sort: "closest", closest: timestamp, limit: String(NEAR_ROWS) };
    const { lines } = await this.#page(query, asking);
    return lines.slice(0, PAGE_ROWS).flatMap((line) => captureOfLine(line) ?? []);
  };

  async *list(query: ListQuery, asking: Asking): Parts {
    const parameters = this.#parametersOf(query);
    const limited = { ...parameters, limit: String(PAGE_ROWS), showResumeKey: "true" };
    const first = await this.#page(limited, asking);
    yield* capturesOf(first);
    if (first.resumeKey !== undefined) return yield* this.#resumed(limited, first.resumeKey, asking);
    const { length } = first.lines;
    if (length === PAGE_ROWS) yield* capturesOf(await this.#page(parameters, asking), length);
    const mayBePywb = first.lines[0]?.endsWith("}") ?? parameters["from"] !== undefined;
    if (mayBePywb && (query.match === "prefix" || length >= ROWS_OF_ONE_PAGE)) yield* this.#paged(parameters, asking);
  }

  #parametersOf({ url, match, from, to }: ListQuery): Parameters {
    // OutbackCDX, whose indexes have any name, rejects times with a prefix.
    const takesTimes = match === "exact" || /cdx\/?$/.test(new URL(this.#endpoint).pathname);
    return { url, matchType: match, ...(takesTimes && from && { from }), ...(takesTimes && to && { to }) };
  }

  async *#resumed(parameters: Parameters, firstKey: string, asking: Asking): Parts {
    const used = new Set<string>();
    for (let resumeKey: string | undefined = firstKey; resumeKey !== undefined; ) {
      if (used.has(resumeKey) || used.size >= maxPagesFor(asking)) throw endlessList();
      used.add(resumeKey);
      const page: CdxPage = await this.#page({ ...parameters, resumeKey }, asking);
      yield* capturesOf(page);
      resumeKey = page.resumeKey;
    }
  }

  /** The pages after the first. */
  async *#paged(parameters: Parameters, asking: Asking): Parts {
    const counting = this.#urlOf({ ...parameters, showNumPages: "true", limit: "1" });
    const pages = await this.#requests.index(counting, asking, pageCountOf);
    for (let page = 1; page < pages; page += 1) {
      if (page >= maxPagesFor(asking)) throw endlessList();
      yield* capturesOf(await this.#page({ ...parameters, page: String(page) }, asking));
    }
  }

  #page(parameters: Parameters, asking: Asking): Promise<CdxPage> {
    return this.#requests.index(this.#urlOf(parameters), asking, pageOf);
  }

  #urlOf(parameters: Parameters): string {
    const url = new URL(this.#endpoint);
    for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
    return url.href;
  }
}

function maxPagesFor({ isForReader }: Asking): number {
  return isForReader ? MAX_PAGES.reader : MAX_PAGES.background;
}

function endlessList(): OtherArchiveError {
  return new OtherArchiveError("BAD_RESPONSE", { reason: "the list of captures does not end" });
}

async function* capturesOf({ lines, cutAtBytes }: CdxPage, skipped = 0): Parts {
  yield* inParts(lines.slice(skipped), captureOfLine);
  if (cutAtBytes !== undefined) throw new OtherArchiveError("TOO_LARGE", { maxBytes: cutAtBytes });
}

function pageCountOf({ status, text }: IndexResponse): number {
  return status === 200 ? Number(/"pages":\s*(\d+)/.exec(text.slice(0, 200))?.[1] ?? 1) : 1;
}

function pageOf({ status, text, cutAtBytes }: IndexResponse): CdxPage {
  // That is how some versions of pywb report an empty list. Any other 404 means that the endpoint is wrong.
  if (status === 404 && /no captures found/i.test(text)) return { lines: [], resumeKey: undefined, cutAtBytes };
  if (status !== 200) throw new OtherArchiveError("FAILED", { status });
  const rows = text.trimEnd();
  const lastBreak = rows.lastIndexOf("\n");
  // A page whose captures are all hidden has only the key.
  const hasKey = lastBreak !== -1 && rows.slice(rows.lastIndexOf("\n", lastBreak - 1) + 1, lastBreak).trim() === "";
  const key = hasKey ? rows.slice(lastBreak + 1) : undefined;
  const lines = (hasKey ? rows.slice(0, lastBreak) : rows).match(/[^\s].*/g) ?? [];
  if (lines[0]?.startsWith("CDX ") === true) lines.shift();
  if (lines[0] !== undefined && !LINE.test(lines[0])) {
    throw new OtherArchiveError("BAD_RESPONSE", { reason: "the response is not a CDX list" });
  }
  // The key is sent percent-encoded.
  return { lines, cutAtBytes, resumeKey: key && (new URLSearchParams(`key=${key}`).get("key") ?? undefined) };
}

/** The text formats of all servers start with the same six fields. */
function captureOfLine(line: string): OtherCapture | undefined {
  if (line.startsWith("{")) return captureFrom(objectOf(line));
  const [key = "", timestamp = "", url = "", mime, status, digest] = line.split(" ", 6);
  if (!url.startsWith("{")) return captureFrom({ timestamp, url, mime, status, digest });
  const fields = objectOf(line.slice(key.length + timestamp.length + 2));
  // A response to a request with a body cannot be replayed by its URL.
  return key.includes("__wb_method=") ? undefined : captureFrom({ ...fields, timestamp });
}

function objectOf(json: string): Readonly<Record<string, unknown>> {
  try {
    return JSON.parse(json) as Record<string, unknown>;
  } catch {
    return {};
  }
}
