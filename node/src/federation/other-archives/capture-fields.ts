/** Validates what another archive says about a capture. Pure. */
import { surt } from "../../archive/captures/surt.ts";
import { earliestTimestamp, timestampOf } from "../../model/captures/timestamp.ts";
import type { OtherCapture } from "./other-archive.ts";

/** Servers reject longer request lines. */
const MAX_URL_CHARS = 4_096;
const WEB_URL = /^https?:\/\/[^\s\p{Cc}]+$/iu;

export function isWebUrl(url: string): boolean {
  return url.length <= MAX_URL_CHARS && WEB_URL.test(url) && URL.canParse(url);
}

/** Tests whether the index here would file a URL under the same key as `url`. */
export function sameKeyAs(url: string): (other: string) => boolean {
  const key = surt(url);
  const known = new Map([[url, true]]);
  return (other) => {
    const isSame = known.get(other) ?? surt(other) === key;
    known.set(other, isSame);
    return isSame;
  };
}

function isTimestamp(text: string): boolean {
  // The second comparison rejects impossible dates, such as 30 February.
  return /^(?:19|2\d)\d{12}$/.test(text) && earliestTimestamp(text.slice(0, 13)).startsWith(text.slice(0, 13));
}

/** @param date - an HTTP date */
export function timestampOfDate(date: string | undefined): string | undefined {
  const ms = /^[a-z]{3}, /i.test(date ?? "") ? Date.parse(date ?? "") : Number.NaN;
  const timestamp = Number.isNaN(ms) ? "" : timestampOf(new Date(ms));
  return isTimestamp(timestamp) ? timestamp : undefined;
}

/** @returns `undefined` without a valid URL and time. Other invalid fields count as unknown. */
export function captureFrom(fields: Readonly<Partial<Record<keyof OtherCapture, unknown>>>): OtherCapture | undefined {
  const url = textOf(fields.url).replaceAll(" ", "%20");
  // OutbackCDX can add milliseconds.
  const timestamp = textOf(fields.timestamp).slice(0, 14);
  if (!isWebUrl(url) || !isTimestamp(timestamp)) return undefined;
  const [mime, digest, status] = [textOf(fields.mime), textOf(fields.digest), textOf(fields.status)];
  return {
    url,
    timestamp,
    mime: /^[\w.+-]{1,60}\/[\w.+-]{1,100}$/.test(mime) ? mime : "",
    digest: /^\w[\w:=+/-]{15,140}$/.test(digest) ? digest : "",
    status: /^[1-9]\d\d$/.test(status) ? Number(status) : undefined,
  };
}

function textOf(value: unknown): string {
  return typeof value === "string" || typeof value === "number" ? String(value) : "";
}
