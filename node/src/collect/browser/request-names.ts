/** Names the requests of a page, so that a new one can be told from a repeated one. Pure. */
import { hash } from "node:crypto";

/** The clock of a browser pod may differ. */
const NOW_MS = 60_000;
const CODE = /\.(?:m?js|css|wasm|woff2?|ttf|otf|ico)$/;

/** The URL, with the digest of a body as its fragment. */
export const requestName = (url: string, body: Buffer | null | undefined): string =>
  body ? `${url}#${hash("sha1", body, "base64url")}` : url;

/** Tables number their requests. Without the position of a row, a `draw` may be that of a lottery. */
const withoutCounter = (query: string): string =>
  /(?:^|[?&])(?:start|iDisplayStart)=/.test(query) ? query.replace(/(?<=^|[?&])(?:draw|sEcho)=\d+/, "") : query;

/** The same for requests that differ only in their number. */
export const unnumberedName = (url: string, body: Buffer | undefined): string =>
  requestName(url, body && Buffer.from(withoutCounter(body.toString("latin1")), "latin1"));

/** Removes counters, random numbers and the current time. */
export function withoutCacheBusters(name: string, nowMs: number): string {
  return withoutCounter(name).replace(
    /(?<=[?&])(?:([^=&#]*)=)?([\d.]{8,})(?=[&#]|$)/g,
    (whole, parameter: string | undefined, value: string) =>
      parameter === "_" || value.startsWith("0.") || Math.abs(Number(value) - nowMs) < NOW_MS ? "" : whole,
  );
}

export const isPicture = (name: string): boolean => /^[^?#]*\.(?:jpe?g|png|gif|webp|avif|svg)(?:[?#]|$)/i.test(name);

/** Whether the request may depend on the state of its page, as opposed to one for its code. */
export const isData = (name: string): boolean =>
  /callback|jsonp/i.test(name) || !CODE.test(name.split(/[?#]/, 1)[0] ?? "");
