/**
 * Writes the list of a URL's captures (Memento TimeMap) as links (RFC 7089, 5), as JSON, or as lines, in the forms of
 * MemGator, or as the JSON of the Wayback Machine. Pure.
 */
import { surt } from "../../../archive/captures/surt.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { replayPath } from "../../../contract/collections/replay-path.ts";
import { mementoDate } from "../../../web/responses/capture-headers.ts";

export const TIME_MAP_TYPES = {
  link: "application/link-format",
  json: "application/json",
  cdxj: "text/x-cdxj",
} as const;
export type TimeMapFormat = keyof typeof TIME_MAP_TYPES;

type Capture = Pick<ListedCapture, "timestamp" | "url" | "otherArchive">;

export interface TimeMapParts {
  /** Links are absolute, because clients store them without the URL of the list. */
  readonly origin: string;
  /** Name of the collection or view: the first segment of the capture paths. */
  readonly view: string;
  readonly url: string;
  /** Only captures with a valid date. */
  readonly captures: readonly Capture[];
  /** Timestamp at which the next page starts, 14 digits. */
  readonly next: string | undefined;
}

export function writeTimeMap(format: TimeMapFormat, parts: TimeMapParts): string {
  switch (format) {
    case "link":
      return links(parts);
    case "json":
      return `${JSON.stringify(json(parts))}\n`;
    case "cdxj":
      return lines(parts);
  }
}

const WAYBACK_COLUMNS = ["urlkey", "timestamp", "original", "mimetype", "statuscode", "digest", "length"];

/** A list of rows, of which the first names the columns. `-` stands for an unknown value: peers do not list lengths. */
export function waybackRows(captures: readonly ListedCapture[]): string {
  const rows = captures.map(({ url, timestamp, mime, status, digest }) =>
    [surt(url), timestamp, url, mime, status, digest.replace(/^sha1:/i, ""), undefined].map((value) =>
      String(value || "-"),
    ),
  );
  return `${JSON.stringify(rows.length === 0 ? [] : [WAYBACK_COLUMNS, ...rows])}\n`;
}

/** The URL of the TimeMap, optionally starting at `from`. */
export function timeMapPath({ origin, view, url }: TimeMapParts, format: TimeMapFormat, from?: string): string {
  return `${origin}/${view}/timemap/${format}/${from === undefined ? "" : `${from}/`}${url}`;
}

function timeGate({ origin, view, url }: TimeMapParts): string {
  return `${origin}/${view}/timegate/${url}`;
}

function uriOf({ origin, view }: TimeMapParts, { timestamp, url, otherArchive }: Capture): string {
  return origin + replayPath(otherArchive?.view ?? view, timestamp, url);
}

/** Names the Memento or CDX archive that has a capture. */
function sourceOf({ otherArchive }: Capture): { readonly archive?: string } {
  return otherArchive === undefined ? {} : { archive: otherArchive.name };
}

function relationOf({ captures }: TimeMapParts, at: number): string {
  return [...(at === 0 ? ["first"] : []), ...(at === captures.length - 1 ? ["last"] : []), "memento"].join(" ");
}

function links(parts: TimeMapParts): string {
  const { captures, url, next } = parts;
  const first = captures[0];
  const last = captures.at(-1);
  const span =
    first === undefined || last === undefined
      ? ""
      : `; from="${mementoDate(first.timestamp)}"; until="${mementoDate(last.timestamp)}"`;
  const type = `type="${TIME_MAP_TYPES.link}"`;
  const all = [
    `<${url}>; rel="original"`,
    `<${timeMapPath(parts, "link")}>; rel="self"; ${type}${span}`,
    ...(next === undefined
      ? []
      : [`<${timeMapPath(parts, "link", next)}>; rel="timemap"; ${type}; from="${mementoDate(next)}"`]),
    `<${timeGate(parts)}>; rel="timegate"`,
    ...captures.map((capture, at) => {
      const date = mementoDate(capture.timestamp);
      // Simple clients split the list at these characters, even within quotes.
      const name = capture.otherArchive?.name.replace(/["\\<>,;]/g, "");
      const source = name === undefined ? "" : `; archive="${name}"`;
      return `<${uriOf(parts, capture)}>; rel="${relationOf(parts, at)}"; datetime="${date}"${source}`;
    }),
  ];
  return `${all.join(",\n")}\n`;
}

function mapUris(parts: TimeMapParts) {
  return {
    link_format: timeMapPath(parts, "link"),
    json_format: timeMapPath(parts, "json"),
    cdxj_format: timeMapPath(parts, "cdxj"),
  };
}

function json(parts: TimeMapParts): object {
  const list = parts.captures.map((capture) => ({
    datetime: new Date(mementoDate(capture.timestamp)).toISOString().replace(".000", ""),
    uri: uriOf(parts, capture),
    ...sourceOf(capture),
  }));
  return {
    original_uri: parts.url,
    self: timeMapPath(parts, "json"),
    ...(parts.next === undefined ? {} : { next: timeMapPath(parts, "json", parts.next) }),
    mementos: { list, first: list[0], last: list.at(-1) },
    timemap_uri: mapUris(parts),
    timegate_uri: timeGate(parts),
  };
}

function lines(parts: TimeMapParts): string {
  const { captures, url, next } = parts;
  const head = [
    line("!context", ["http://tools.ietf.org/html/rfc7089"]),
    line("!id", { uri: timeMapPath(parts, "cdxj") }),
    line("!keys", ["memento_datetime_YYYYMMDDhhmmss"]),
    line("!meta", { original_uri: url }),
    line("!meta", { timegate_uri: timeGate(parts) }),
    line("!meta", { timemap_uri: mapUris(parts) }),
    ...(next === undefined ? [] : [line("!meta", { next: timeMapPath(parts, "cdxj", next) })]),
  ];
  const rows = captures.map((capture, at) =>
    line(capture.timestamp, {
      uri: uriOf(parts, capture),
      rel: relationOf(parts, at),
      datetime: mementoDate(capture.timestamp),
      ...sourceOf(capture),
    }),
  );
  return [...head, ...rows].join("");
}

function line(key: string, value: object): string {
  return `${key} ${JSON.stringify(value)}\n`;
}
