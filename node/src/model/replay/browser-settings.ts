/** The settings of the browser that captured a page. Its scripts derive URLs from them, so replay restores them. Pure. */
import { fieldOf } from "../captures/header-field.ts";

type Fields = readonly (readonly [string, string])[];

export interface BrowserSettings {
  /** IANA name. */
  readonly timeZone?: string;
  /** A language tag. */
  readonly language?: string;
  readonly pixelRatio?: number;
}

/** A field of the record. An opened capture has it among its headers, so that it reaches peers and their caches too. */
export const BROWSER_FIELD = "WARC-Browser-Settings";

const TIME_ZONE = /(?:^|; )time-zone=([\w/+-]{1,64})(?:;|$)/;
const LANGUAGE = /(?:^|; )language=([a-z]{2,3}(?:-[a-z\d]{2,8}){0,3})(?:;|$)/i;
const PIXEL_RATIO = /(?:^|; )pixel-ratio=(\d(?:\.\d{1,20})?)(?:;|$)/;

export function browserFieldOf({ timeZone, language, pixelRatio }: BrowserSettings): string {
  const parts = Object.entries({ "time-zone": timeZone, language, "pixel-ratio": pixelRatio });
  return parts.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`)).join("; ");
}

/** @param headers - of an opened capture, which may come from a peer */
export function browserSettingsOf(headers: Fields): BrowserSettings | undefined {
  const field = fieldOf(headers, "warc-browser-settings");
  if (field === undefined) return undefined;
  const [timeZone, language, ratio] = [TIME_ZONE, LANGUAGE, PIXEL_RATIO].map((part) => part.exec(field)?.[1]);
  const pixelRatio = Number(ratio);
  return { ...(timeZone && { timeZone }), ...(language && { language }), ...(pixelRatio > 0 && { pixelRatio }) };
}

/**
 * The header for an opened capture, as far as its record tells. ArchiveWeb.page notes the pixel ratio. Browsertrix
 * Crawler notes nothing, but only its records have both of the fields below, and its container runs in UTC by default.
 */
export function browserHeaders(record: Fields): Fields {
  const own = fieldOf(record, "warc-browser-settings");
  if (own !== undefined) return [[BROWSER_FIELD, own]];
  if (fieldOf(record, "warc-page-id") === undefined) return [];
  const ratio = /"pixelRatio":\s*([\d.]+)/.exec(fieldOf(record, "warc-json-metadata") ?? "")?.[1];
  if (ratio !== undefined) return [[BROWSER_FIELD, browserFieldOf({ pixelRatio: Number(ratio) })]];
  const isOfBrowsertrix = fieldOf(record, "warc-resource-type") === "document";
  return isOfBrowsertrix ? [[BROWSER_FIELD, browserFieldOf({ timeZone: "UTC" })]] : [];
}
