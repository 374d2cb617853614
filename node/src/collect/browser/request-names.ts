/** Names the requests of a page, so that a new one can be told from a repeated one. Pure. */
import { hash } from "node:crypto";
import { bodyFields } from "../../archive/captures/post-append.ts";

/** The clock of a browser pod may differ. */
const NOW_MS = 60_000;
const MAX = { fields: 200, bodyBytes: 1024 ** 2, nameChars: 4_096 };
/** Stands for the fields of a body that cannot be told apart. */
const OPAQUE = "&*";
const CODE = /\.(?:m?js|css|wasm|woff2?|ttf|otf|ico)$/;

/** The URL, with the digest of a body as its fragment. */
export const requestName = (url: string, body: Buffer | null | undefined): string =>
  body ? `${url}#${hash("sha1", body, "base64url")}` : url;

/** Tables number their requests. Without the position of a row, a `draw` may be that of a lottery. */
const withoutCounter = (query: string): string =>
  /(?:^|[?&])(?:start|iDisplayStart)=/.test(query) ? query.replace(/(?<=^|[?&])(?:draw|sEcho)=\d+/, "") : query;

/**
 * The same for requests that differ only in their number. The fragment also has short digests of the body's fields.
 *
 * @param type - of the body
 */
export function unnumberedName(url: string, body: Buffer | undefined, type = ""): string {
  if (body === undefined) return url;
  const unnumbered = Buffer.from(withoutCounter(body.toString("latin1")), "latin1");
  const fields = body.length > MAX.bodyBytes ? undefined : bodyFields(type, unnumbered);
  if (fields === undefined || fields.length > MAX.fields) return `${requestName(url, unnumbered)}${OPAQUE}`;
  const digests = fields.map((field) => field.map(shortDigest).join("="));
  return [requestName(url, unnumbered), ...digests].join("&");
}

const shortDigest = (text: string): string => hash("sha1", text, "base64url").slice(0, 4);

export interface RequestParts {
  /** The origin, and the segments of the path. */
  readonly path: readonly string[];
  /** Of the query and the body. */
  readonly fields: ReadonlyMap<string, string>;
  /** Its body may differ from that of another request in any part. */
  readonly isOpaque: boolean;
}

export function partsOf(name: string): RequestParts {
  const [address = "", query = ""] = name
    .slice(0, MAX.nameChars)
    .replace(/#[^&]*/, "?")
    .split(/\?(.*)/s, 2);
  const fields = new Map<string, string>();
  for (const [at, field] of query.split(/[?&]/, MAX.fields).entries()) {
    const key = field.includes("=") ? field.slice(0, field.indexOf("=")) : String(at);
    if (field !== "") fields.set(fields.has(key) ? `${key} ${at}` : key, field);
  }
  return { path: address.split(/(?<![:/])\//, MAX.fields), fields, isOpaque: name.endsWith(OPAQUE) };
}

/** Removes counters, random numbers and the current time. */
export function withoutCacheBusters(name: string, nowMs: number): string {
  return withoutCounter(name).replace(
    /(?<=[?&])(?:([^=&#]*)=)?([\d.]{8,})(?=[&#]|$)/g,
    (whole, parameter: string | undefined, value: string) =>
      parameter === "_" || value.startsWith("0.") || Math.abs(Number(value) - nowMs) < NOW_MS ? "" : whole,
  );
}

/** Removes the current time from a query. jQuery counts on from the time at which the page was loaded. */
export const withoutTime = (url: string, nowMs: number): string =>
  url.replace(/(?<=[?&])([^=&]*=)?(\d{13})(?=&|$)/g, (whole, name: string | undefined, value: string) =>
    name === "_=" || Math.abs(Number(value) - nowMs) < NOW_MS ? (name ?? "") : whole,
  );

export const isPicture = (name: string): boolean => /^[^?#]*\.(?:jpe?g|png|gif|webp|avif|svg)(?:[?#]|$)/i.test(name);

/** Whether the request may depend on the state of its page, as opposed to one for its code. */
export const isData = (name: string): boolean =>
  /callback|jsonp/i.test(name) || !CODE.test(name.split(/[?#]/, 1)[0] ?? "");
