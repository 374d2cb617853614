/** Builds the headers of a replayed capture: the recorded ones, made harmless, and the Memento headers. */

import type { RawCapture } from "../../archive/services/raw-capture-service.ts";
import { archivedPath, type Purpose, replayPath } from "../../contract/replay-path.ts";

/** These headers describe the body, so they keep their original names. */
const DESCRIBES_BODY: ReadonlySet<string> = new Set([
  "content-type",
  "content-encoding",
  "content-language",
  "content-disposition",
  "content-location",
  "content-range",
]);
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
/** Adjacent parts never match the same whitespace. That avoids backtracking, since a peer may send a lot of it. */
const REFRESH = /^\s*(?:([\d.]+)\s*)?[;,]\s*(?:url\s*=\s*)?["']?([^"']+)/i;
export const PREFIX = "X-Archive-Orig-";
const TOKEN = /^[!#$%&'*+.^_`|~0-9A-Za-z-]+$/;
/** Control characters, which Node refuses in a header value, and line separators. */
const FORBIDDEN_VALUE = /[^\t\x20-\x7e\x80-\u2027\u202a-\uffff]/g;
const BEYOND_LATIN_1 = /[\u0100-\uffff]/;

export type Header = readonly [name: string, value: string];

export interface ShownAs {
  /** The collection into which redirects are rewritten. */
  readonly collection: string;
  /** `id`: the bytes as they were recorded. */
  readonly purpose: Purpose | "id";
}

export function replayHeaders(capture: RawCapture, shown: ShownAs): readonly Header[] {
  const recorded = validFields(capture).flatMap((field) => recordedHeader(capture, shown, field));
  return [...recorded.map(asBytes), ...ownHeaders(capture, shown)];
}

/** The recorded fields that Node can send. */
export function sendableFields(capture: RawCapture): readonly Header[] {
  return validFields(capture).map(asBytes);
}

/** Node sends each character as one byte, so text beyond Latin-1 is encoded as the UTF-8 that was recorded. */
function asBytes([name, value]: Header): Header {
  return [name, BEYOND_LATIN_1.test(value) ? Buffer.from(value).toString("latin1") : value];
}

function validFields({ headers }: RawCapture): readonly Header[] {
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
  return archivedPath(shown.collection, `${timestamp}${shown.purpose}_`, target.href);
}

function ownHeaders(capture: RawCapture, { collection, purpose }: ShownAs): Header[] {
  return [
    ...(isDated(capture.timestamp) ? [["Memento-Datetime", mementoDate(capture.timestamp)] as const] : []),
    ...mementoLinks(collection, capture),
    ["Content-Security-Policy", purpose === "id" ? "sandbox" : PAGE_POLICY],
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

/** The `Link` header of a capture (RFC 7089, 2.2). Omitted if the URL cannot be written in a header. */
export function mementoLinks(collection: string, { url, timestamp }: Pick<RawCapture, "url" | "timestamp">): Header[] {
  const original = URL.parse(url)?.href;
  if (original === undefined) return [];
  const links = [
    `<${original}>; rel="original"`,
    `</${collection}/timegate/${original}>; rel="timegate"`,
    `</${collection}/timemap/link/${original}>; rel="timemap"; type="application/link-format"`,
  ];
  if (isDated(timestamp)) {
    const memento = replayPath(collection, timestamp, original);
    links.push(`<${memento}>; rel="memento"; datetime="${mementoDate(timestamp)}"`);
  }
  return [["Link", links.join(", ")]];
}

/** @param timestamp - 14 digits that are a date */
export function mementoDate(timestamp: string): string {
  const [, year, month, day, hour, minute, second] =
    /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)$/.exec(timestamp)?.map(Number) ?? [];
  // Avoids `Date.UTC`, which maps the years 0 to 99 to 1900 to 1999.
  const date = new Date(0);
  date.setUTCFullYear(year ?? 1970, (month ?? 1) - 1, day);
  date.setUTCHours(hour ?? 0, minute, second);
  return date.toUTCString();
}
