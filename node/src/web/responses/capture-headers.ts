/** Builds the headers of a replayed capture: the recorded ones, made harmless, and the Memento headers. */

import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import {
  archivedPath,
  MEMORY_DATABASE_PATH,
  type Purpose,
  replayPath,
} from "../../contract/collections/replay-path.ts";
import { FLASH_PLAYER_PATH } from "../../model/replay/flash-player.ts";
import { type Header, needed, type WantedHeader, withinBudget } from "./header-budget.ts";

/** These headers describe the body, so they keep their original names, like {@link bodyHeaders}. */
const DESCRIBES_BODY: ReadonlySet<string> = new Set(["content-language", "content-disposition", "content-location"]);
/** Allows leap seconds. */
const DATED = /^(?!0000)\d{4}(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\d|3[01])(?:[01]\d|2[0-3])[0-5]\d(?:[0-5]\d|60)$/;
/**
 * Scripts run in an opaque origin, so they can access neither the cookies nor the pages of this host. Everything they
 * load comes from this archive, which treats them as anonymous clients.
 */
const PAGE_POLICY = [
  "sandbox allow-downloads allow-forms allow-modals allow-pointer-lock allow-popups allow-presentation allow-scripts",
  "default-src 'self' data: blob: 'unsafe-inline' 'unsafe-eval'",
  "form-action 'self'",
  "base-uri 'self'",
].join("; ");
/** For bodies that are not rewritten, should a browser open them as a page. */
const UNCHANGED_POLICIES: Partial<Record<ShownAs["purpose"], string>> = {
  id: "sandbox",
  xhr: "sandbox; default-src 'none'",
};
/** Adjacent parts never match the same whitespace. That avoids backtracking, since a peer may send a lot of it. */
const REFRESH = /^\s*(?:([\d.]+)\s*)?[;,]\s*(?:url\s*=\s*)?["']?([^"']+)/i;
export const PREFIX = "X-Archive-Orig-";
const TOKEN = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;
/** Control characters, which Node refuses in a header value, and line separators. */
const FORBIDDEN_VALUE = /[^\t\x20-\x7e\x80-\u2027\u202a-\uffff]/g;
const BEYOND_LATIN_1 = /[\u0100-\uffff]/;

/** Without these a browser cannot show the body. */
const DECODES_BODY = /^content-(?:type|encoding|range)$/i;
/** Far more than valid values of those headers take together. */
const MAX_BODY_HEADER_CHARS = 400;

export interface ShownAs {
  /** The collection into which redirects are rewritten. */
  readonly collection: string;
  /** `id`: the bytes as they were recorded. */
  readonly purpose: Purpose | "id";
  /** Precedes all paths. It is added here, because it counts against the size of the headers. */
  readonly pathPrefix?: string;
  /** The page may load nothing from other collections and views. */
  readonly isConfined?: boolean;
  /** How the request spelled its path, if recorded redirects must keep that. */
  readonly redirectsBelow?: PathForm | undefined;
  /** Replaces the path in the link to the capture itself. */
  readonly mementoUrl?: string | undefined;
}

/** The parts of a capture's path that are neither its time nor its URL. */
export interface PathForm {
  readonly collection: string;
  /** Such as `id_`, or empty. */
  readonly modifier: string;
}

type Place = Omit<ShownAs, "purpose">;

/** @param budgetBytes - default: what proxies accept */
export function replayHeaders(capture: RawCapture, shown: ShownAs, budgetBytes?: number): readonly Header[] {
  const fields = validFields(capture);
  const location = fields.find(([name]) => name.toLowerCase() === "location");
  const recorded = fields
    .filter(([name]) => !DECODES_BODY.test(name))
    .flatMap((field) =>
      recordedHeader(capture, shown, field).map((header): WantedHeader => {
        const need = needOf(header, field === location && capture.status >= 300 && capture.status < 400);
        return { header: asBytes(header), need };
      }),
    );
  const date = dateOf(capture);
  const wanted = [
    ...needed("required", bodyHeaders(capture)),
    ...recorded,
    ...needed("required", ownHeaders(capture, shown, date)),
    ...mementoLinks(shown, capture, date),
  ];
  return withOneLink(withinBudget(wanted, budgetBytes));
}

/** Peers read the target of a redirect from the prefixed header. */
function needOf([name]: Header, isRedirect: boolean): WantedHeader["need"] {
  if (isRedirect) return name === "Location" ? "required" : "important";
  return name.startsWith(PREFIX) ? "optional" : "important";
}

/** The headers of a TimeGate's redirect to a capture. @param links - to other captures, as far as there is room */
export function timeGateHeaders(
  place: Place,
  capture: Pick<RawCapture, "url" | "timestamp">,
  links: readonly string[] = [],
): readonly Header[] {
  const { collection, pathPrefix = "" } = place;
  const location: Header = ["Location", pathPrefix + replayPath(collection, capture.timestamp, capture.url)];
  const others = needed(
    "optional",
    links.map((link): Header => ["Link", link]),
  );
  return withOneLink(
    withinBudget([...mementoLinks(place, capture, dateOf(capture)), ...others, ...needed("required", [location])]),
  );
}

/** Some Memento clients read only one `Link` header. */
function withOneLink(headers: readonly Header[]): readonly Header[] {
  const links = headers.filter(([name]) => name === "Link").map(([, value]) => value);
  const others = headers.filter(([name]) => name !== "Link");
  return links.length === 0 ? others : [...others, ["Link", links.join(", ")]];
}

/** The recorded headers that are needed to decode the body. Of an overlong type, only the character set is kept. */
export function bodyHeaders(capture: RawCapture): readonly Header[] {
  const kept: Header[] = [];
  let leftChars = MAX_BODY_HEADER_CHARS;
  for (const field of validFields({ headers: capture.headers.filter(([name]) => DECODES_BODY.test(name)) })) {
    const [name, recorded] = asBytes(field);
    const isLongType = recorded.length > MAX_BODY_HEADER_CHARS / 2 && name.toLowerCase() === "content-type";
    const value = isLongType ? shortType(recorded) : recorded;
    if (name.length + value.length > leftChars) continue;
    leftChars -= name.length + value.length;
    kept.push([name, value]);
  }
  return kept;
}

function shortType(type: string): string {
  const [essence = "", ...parameters] = type.split(";");
  return [essence, ...parameters.filter((parameter) => /^\s*(?:charset|boundary)=/i.test(parameter))].join(";");
}

/** The recorded fields that Node can send, other than {@link bodyHeaders}. */
export function otherFields(capture: RawCapture): readonly Header[] {
  return validFields(capture)
    .filter(([name]) => !DECODES_BODY.test(name))
    .map(asBytes);
}

/** Node sends each character as one byte, so text beyond Latin-1 is encoded as the UTF-8 that was recorded. */
function asBytes([name, value]: Header): Header {
  return [name, BEYOND_LATIN_1.test(value) ? Buffer.from(value).toString("latin1") : value];
}

function validFields({ headers }: Pick<RawCapture, "headers">): readonly Header[] {
  return headers
    .filter(([name]) => TOKEN.test(name))
    .map(([name, value]): Header => [name, value.replace(FORBIDDEN_VALUE, "")]);
}

function recordedHeader(capture: RawCapture, shown: ShownAs, [name, value]: Header): Header[] {
  const lower = name.toLowerCase();
  if (DESCRIBES_BODY.has(lower)) return [[name, value]];
  const kept: Header = [`${PREFIX}${name}`, value];
  if (lower === "location") {
    const target = archivedTarget(capture, shown, value);
    return target === undefined ? [kept] : [kept, ["Location", target]];
  }
  const [, delay = "", next] = (lower === "refresh" && shown.purpose !== "id" && REFRESH.exec(value)) || [];
  const target = next === undefined ? undefined : archivedTarget(capture, shown, next);
  return target === undefined ? [kept] : [kept, ["Refresh", `${delay};url=${target}`]];
}

function archivedTarget({ url, timestamp }: RawCapture, shown: ShownAs, location: string): string | undefined {
  const target = URL.parse(location, url);
  if (target?.protocol !== "http:" && target?.protocol !== "https:") return undefined;
  const { collection, modifier } = shown.redirectsBelow ?? { ...shown, modifier: `${shown.purpose}_` };
  return (shown.pathPrefix ?? "") + archivedPath(collection, timestamp + modifier, target.href);
}

export function replayPolicy(shown: ShownAs): string {
  return UNCHANGED_POLICIES[shown.purpose] ?? pagePolicy(shown);
}

/** A request must pass both policies: the first names the host, and the second the paths. */
function pagePolicy({ collection, pathPrefix = "", isConfined }: ShownAs): string {
  if (isConfined !== true) return PAGE_POLICY;
  const source = (path: string) => `*:*${(pathPrefix + path).replace(/[;,]/g, encodeURIComponent)}`;
  const sources = [`/${collection}/`, FLASH_PLAYER_PATH, MEMORY_DATABASE_PATH].map(source);
  const loads = `default-src ${sources.join(" ")} data: blob: 'unsafe-inline' 'unsafe-eval'`;
  return `${PAGE_POLICY}, ${loads}; form-action ${sources[0]}`;
}

function ownHeaders(capture: RawCapture, shown: ShownAs, date: string | undefined): Header[] {
  const { purpose } = shown;
  const length = purpose === "xhr" ? capture.compressed?.originalLength : undefined;
  return [
    ...(date === undefined ? [] : [["Memento-Datetime", date] as const]),
    ["Content-Security-Policy", replayPolicy(shown)],
    // A script reads the recorded headers of its own request.
    ...(purpose === "xhr" ? [["Access-Control-Expose-Headers", "*"] as const] : []),
    ...(length === undefined ? [] : [["Archive-Length", String(length)] as const]),
    ...(capture.heldBy === undefined ? [] : [["ASFP-Source", capture.heldBy] as const]),
    ["Referrer-Policy", "no-referrer"],
    // Browsers prefetch DNS names of links regardless of the policy.
    ["X-DNS-Prefetch-Control", "off"],
  ];
}

/** False for a capture with an unparsable date, or one that an older index holds under an invalid date. */
export function isDated(timestamp: string): boolean {
  return DATED.test(timestamp);
}

function dateOf({ timestamp }: Pick<RawCapture, "timestamp">): string | undefined {
  return isDated(timestamp) ? mementoDate(timestamp) : undefined;
}

/** The links of a capture (RFC 7089, 2.2), which must have the first. None if the URL cannot be written in a header. */
function mementoLinks(
  { collection, pathPrefix = "", mementoUrl }: Place,
  { url, timestamp }: Pick<RawCapture, "url" | "timestamp">,
  date: string | undefined,
): WantedHeader[] {
  const original = URL.parse(url)?.href;
  if (original === undefined) return [];
  const links = [
    `<${original}>; rel="original"`,
    `<${pathPrefix}/${collection}/timegate/${original}>; rel="timegate"`,
    `<${pathPrefix}/${collection}/timemap/link/${original}>; rel="timemap"; type="application/link-format"`,
  ];
  if (date !== undefined) {
    const memento = mementoUrl ?? pathPrefix + replayPath(collection, timestamp, original);
    links.push(`<${memento}>; rel="memento"; datetime="${date}"`);
  }
  return links.map((link, index) => ({ header: ["Link", link], need: index === 0 ? "important" : "optional" }));
}

/** @param timestamp - 14 digits that are a date */
export function mementoDate(timestamp: string): string {
  const part = (start: number, end: number): number => Number(timestamp.slice(start, end));
  // Avoids `Date.UTC`, which maps the years 0 to 99 to 1900 to 1999.
  const date = new Date(0);
  date.setUTCFullYear(part(0, 4), part(4, 6) - 1, part(6, 8));
  date.setUTCHours(part(8, 10), part(10, 12), part(12, 14));
  return date.toUTCString();
}
