/**
 * Lists captures from a CDX server. All dialects understand the same first request and respond with lines. They differ
 * in how a long list continues:
 *
 * - the Wayback Machine and OpenWayback end it with an empty line and a resumption key;
 * - OutbackCDX has no key, and sends as many rows as it is asked for. After an error it adds a warning;
 * - pywb (which Arquivo.pt runs) has no key either. It applies the limit first and removes excluded rows afterwards, so a
 *   short response proves nothing. Its default limit is 100,000, and its setting `query_limit` overrides that of a request;
 * - pywb with a ZipNum index sends only one page of the list, and tells the number of pages on request.
 */
import { fieldOf } from "../../model/captures/header-field.ts";
import { earliestTimestamp, epochSecondsOf, latestTimestamp, timestampOf } from "../../model/captures/timestamp.ts";
import { explanationIn } from "../../platform/outgoing/error-page.ts";
import { type ArchiveIndex, inParts } from "./archive-index.ts";
import type { ArchiveRequests, Asking, IndexResponse } from "./archive-requests.ts";
import { captureFrom } from "./capture-fields.ts";
import { OtherArchiveError } from "./errors.ts";
import type { ListQuery, OtherCapture } from "./other-archive.ts";

type Parameters = Readonly<Record<string, string>>;
type Parts = AsyncGenerator<readonly OtherCapture[], void>;

interface CdxPage {
  readonly lines: readonly string[];
  readonly resumeKey?: string | undefined;
  /** As far as the response shows it. */
  readonly software?: "pywb" | "outback" | undefined;
  /** Why the response lacks its end. */
  readonly cut?: OtherArchiveError | undefined;
}

/** A part of a list of pywb. */
interface Period {
  readonly parameters: Parameters;
  /** The last of its rows that an earlier response had. */
  readonly lastKnown: string | undefined;
}

const PAGE_ROWS = 10_000;
/** Not 0, which means no row to OutbackCDX. */
const ALL_ROWS = { limit: "1000000000" };
const NEAR_ROWS = 10;
const MAX_PAGES = { reader: 10, background: 10_000 };
const MAX_PERIODS = { reader: 1, background: 2_000 };
/** Readers do not wait for the evidence that a shorter list is complete. */
const DOUBTFUL_ROWS = 1_000;
/** Key, timestamp and more fields, or a JSON object. */
const LINE = /^(?:\S+ \d{4,17} \S|\{.*"timestamp")/;
/** Of OutbackCDX. It may follow half a row. */
const WARNING = /warning: output may be incomplete.*/;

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
    if (asking.isForReader && first.lines.length < DOUBTFUL_ROWS) return;
    if (first.software === "pywb") return yield* this.#restOfPywb(parameters, first, asking);
    if (first.lines.length !== PAGE_ROWS) return;
    const whole = await this.#page({ ...parameters, ...ALL_ROWS }, asking);
    yield* capturesOf(whole, first);
    const doubt = whole.software === "outback" ? undefined : doubtAbout(whole);
    if (doubt !== undefined) throw doubt;
  }

  #parametersOf({ url, match, from, to }: ListQuery): Parameters {
    // OutbackCDX, whose indexes have any name, rejects times with a prefix.
    const takesTimes = match === "exact" || /cdx\/?$/.test(new URL(this.#endpoint).pathname);
    return { url, matchType: match, ...(takesTimes && from && { from }), ...(takesTimes && to && { to }) };
  }

  async *#resumed(parameters: Parameters, firstKey: string, asking: Asking): Parts {
    const used = new Set<string>();
    for (let resumeKey: string | undefined = firstKey; resumeKey !== undefined;) {
      if (used.has(resumeKey) || used.size >= maxPagesFor(asking)) throw endlessList();
      used.add(resumeKey);
      const page: CdxPage = await this.#page({ ...parameters, resumeKey }, asking);
      yield* capturesOf(page);
      resumeKey = page.resumeKey;
    }
  }

  async *#restOfPywb(query: Parameters, first: CdxPage, asking: Asking): Parts {
    // Otherwise an empty list is replaced by that of similar URLs.
    const parameters = { ...query, allowFuzzy: "false" };
    const counting = this.#urlOf({ ...parameters, showNumPages: "true", limit: "1" });
    const pages = await this.#requests.index(counting, asking, pageCountOf);
    if (pages <= 1) return yield* this.#inPeriods({ parameters, lastKnown: first.lines.at(-1) }, asking);
    for (let page = 0; page < pages; page += 1) {
      if (page >= maxPagesFor(asking)) throw endlessList();
      const lastKnown = page === 0 ? first.lines.at(-1) : undefined;
      yield* this.#inPeriods({ parameters: { ...parameters, page: String(page) }, lastKnown }, asking);
    }
  }

  /** pywb cannot continue a list, but it selects by time before it applies its limit. */
  async *#inPeriods(all: Period, asking: Asking): Parts {
    const waiting = [all];
    let left = asking.isForReader ? MAX_PERIODS.reader : MAX_PERIODS.background;
    let problem: OtherArchiveError | undefined;
    for (let period = waiting.pop(); period !== undefined; period = waiting.pop()) {
      const { lines, cut } = await this.#proven(period, asking);
      const known = period.lastKnown === undefined ? 0 : lines.indexOf(period.lastKnown) + 1;
      yield* inParts(lines.slice(known), captureOfLine);
      if (cut === undefined) continue;
      const halves = left > 2 ? halvesOf(period.parameters, lines) : [];
      if (halves.length === 0) problem ??= cut;
      left -= halves.length;
      waiting.push(...halves);
    }
    if (problem !== undefined) throw problem;
  }

  /**
   * The rows of a query to pywb, or none if all are known. The evidence that they are all is that they include the first
   * row in reverse order. That is asked for first, so that a capture that is added meanwhile does no harm.
   */
  async #proven({ parameters, lastKnown }: Period, asking: Asking): Promise<CdxPage> {
    const reversed = this.#urlOf({ ...parameters, sort: "reverse", limit: "1" });
    const last = await this.#requests.index(reversed, asking, firstRowOf);
    if (last !== undefined && last === lastKnown) return { lines: [] };
    const whole = await this.#page({ ...parameters, ...ALL_ROWS }, asking);
    const { lines } = whole;
    if (whole.cut !== undefined || (last !== undefined && last === lines.at(-1))) return whole;
    // If the last row is excluded, it has to be enough that the server obeys limits.
    const mayBeCut =
      last === undefined
        ? lines.length > 1 && (await this.#page({ ...parameters, limit: "1" }, asking)).lines.length > 1
        : !lines.includes(last);
    const limited = `the archive limits its list, and has sent ${lines.length} rows (query_limit in pywb)`;
    return { lines, cut: mayBeCut ? incomplete(limited) : doubtAbout(whole) };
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

const incomplete = (reason: string): OtherArchiveError => new OtherArchiveError("INCOMPLETE", { reason });

/** For a list without other evidence of its end. Servers have round limits. */
function doubtAbout({ lines: { length } }: CdxPage): OtherArchiveError | undefined {
  if (length === 0 || length % PAGE_ROWS !== 0) return undefined;
  return incomplete(`the list ends after exactly ${length} rows, which may be a limit of the archive`);
}

/** Divides a period at the median of its first rows. @returns nothing if they are of one second, or not of this period */
function halvesOf(parameters: Parameters, lines: readonly string[]): readonly Period[] {
  const timeOf = (line: string) => /^\S+ (\d{14}) /.exec(line)?.[1] ?? "";
  const times = lines.map(timeOf).sort();
  const { from = "1900", to = "9999" } = parameters;
  const [first = "", last = ""] = [times[0], times.at(-1)];
  const middle = times.slice(times.length >> 1).find((time) => time > first);
  if (middle === undefined || first < earliestTimestamp(from) || last > latestTimestamp(to)) return [];
  const before = timestampOf(new Date((epochSecondsOf(middle) - 1) * 1_000));
  const half = (bound: Parameters, isEarlier: boolean): Period => ({
    parameters: { ...parameters, ...bound },
    // A slice of a response would keep all of it in memory.
    lastKnown: structuredClone(lines.findLast((line) => timeOf(line) < middle === isEarlier)),
  });
  // The later one is read first, in case the caller stops early.
  return [half({ to: before }, true), half({ from: middle }, false)];
}

/** @param known - its rows are left out */
async function* capturesOf({ lines, cut }: CdxPage, known?: CdxPage): Parts {
  const skipped = new Set(known?.lines);
  yield* inParts(lines, (line) => (skipped.has(line) ? undefined : captureOfLine(line)));
  if (cut !== undefined) throw cut;
}

function pageCountOf({ status, text }: IndexResponse): number {
  return status === 200 ? Number(/"pages":\s*(\d+)/.exec(text.slice(0, 200))?.[1] ?? 1) : 1;
}

/** A server may reject the order. */
function firstRowOf(response: IndexResponse): string | undefined {
  return response.status === 400 ? undefined : pageOf(response).lines[0];
}

function pageOf({ status, text, fields, cutAtBytes }: IndexResponse): CdxPage {
  // That is how some versions of pywb report an empty list. Any other 404 means that the endpoint is wrong.
  if (status === 404 && /no captures found/i.test(text)) return { lines: [], software: "pywb" };
  if (status !== 200) throw new OtherArchiveError("FAILED", { status, said: explanationIn(text) });
  const { rows, key, complaint } = partsOf(text.trimEnd());
  const lines = rows.match(/[^\s].*/g) ?? [];
  if (lines[0]?.startsWith("CDX ") === true) lines.shift();
  if (lines[0] !== undefined && !LINE.test(lines[0])) {
    throw new OtherArchiveError("BAD_RESPONSE", { reason: "the response is not a CDX list" });
  }
  const broken = complaint === undefined ? undefined : incomplete(complaint);
  return {
    lines,
    // The key is sent percent-encoded.
    resumeKey: key && (new URLSearchParams(`key=${key}`).get("key") ?? undefined),
    software: softwareOf(fields, lines[0]),
    cut: cutAtBytes === undefined ? broken : new OtherArchiveError("TOO_LARGE", { maxBytes: cutAtBytes }),
  };
}

function softwareOf(fields: IndexResponse["fields"], row: string | undefined): CdxPage["software"] {
  if (fieldOf(fields, "outbackcdx-urlkey") !== undefined) return "outback";
  return (row?.endsWith("}") ?? /cdxj|ndjson/.test(fieldOf(fields, "content-type") ?? "")) ? "pywb" : undefined;
}

/** The last line may be something else than a row. */
function partsOf(text: string): { readonly rows: string; readonly key?: string; readonly complaint?: string } {
  const lastBreak = text.lastIndexOf("\n");
  const [rows, last] = [text.slice(0, lastBreak + 1), text.slice(lastBreak + 1)];
  // A page whose captures are all hidden has only the key.
  const isApart = lastBreak !== -1 && rows.slice(text.lastIndexOf("\n", lastBreak - 1) + 1).trim() === "";
  const complaint = complaintIn(last, !isApart && LINE.test(rows.slice(0, 16_384).trimStart()));
  if (complaint !== undefined) return { rows, complaint };
  return isApart ? { rows, key: last } : { rows: text };
}

/** A server that fails after its first rows can no longer change the status. @param line - the last one */
function complaintIn(line: string, followsRows: boolean): string | undefined {
  const isRow = LINE.test(line);
  const said = WARNING.exec(line)?.[0] ?? (followsRows && !isRow && /\S \S|<\//.test(line) ? line : undefined);
  if (said !== undefined) return `the list ends with the message "${explanationIn(said) ?? ""}"`;
  return isRow && /^(?:\S+ \S+ )?\{/.test(line) && !line.endsWith("}")
    ? "the list ends in the middle of a row"
    : undefined;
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
