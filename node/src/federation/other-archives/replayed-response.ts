/** Recovers the recorded response from what another archive sends for an unchanged capture. Pure. */
import type { RawCapture } from "../../archive/archive.ts";
import { headerText } from "../../archive/warc/index.ts";
import { DAY_SECONDS } from "../../contract/time-units.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { epochSecondsOf } from "../../model/captures/timestamp.ts";
import { asciiLocation } from "../../platform/outgoing/web-client.ts";
import type { ArchiveResponse } from "./archive-requests.ts";
import { isWebUrl, sameKeyAs, timestampOfDate } from "./capture-fields.ts";
import { archivedUrlIn } from "./conventions.ts";
import { linksIn } from "./link-format.ts";

type Replayed = Omit<ArchiveResponse, "body">;
type Field = Replayed["fields"][number];

const PREFIX = /^x-archive-orig-/i;
/** These describe the bytes that arrive, which the archive may have decoded. */
const OF_BODY = /^content-(?:type|encoding|range)$/i;
/**
 * The Wayback Machine, OpenWayback and this software add the prefix to all recorded headers. pywb adds it only to some,
 * and sends none of these.
 */
const OF_PREFIXING_ARCHIVE = /^(?:x-archive-(?:orig-content-(?:length|type)|src|guessed-.*)|asfp-request-id)$/i;
/** Archives that add the prefix to other recorded headers leave these as they are. */
const UNPREFIXED = /^content-(?:language|disposition)$/i;
const OF_TRANSFER = /^(?:content-length|transfer-encoding|connection|keep-alive|trailer|upgrade|location|status)$/i;
/** Added by the archive itself, or not to be told from those that it adds. */
const OF_ARCHIVE =
  /^(?:memento-datetime|link|content-location|content-security-policy|preference-applied|set-cookie|x-archive-.*|asfp-.*)$/i;

/** @returns `undefined` if it is not a capture of this URL: only captures have `Memento-Datetime` */
export function recordedIn(
  response: Replayed,
  wantedUrl: string,
): Pick<RawCapture, "url" | "timestamp" | "status" | "headers" | "length"> | undefined {
  const { status, fields } = response;
  const timestamp = timestampOfDate(fieldOf(fields, "memento-datetime"));
  const url = originalOf(response) ?? wantedUrl;
  // Archives also respond with captures of similar URLs, and of the targets of redirects.
  if (timestamp === undefined || !isWebUrl(url) || !sameKeyAs(wantedUrl)(url)) return undefined;
  const length = Number(fieldOf(fields, "content-length") ?? Number.NaN);
  const headers = [...recordedFields(fields, timestamp), ...locationOf(response)];
  return {
    url,
    timestamp,
    status,
    headers: headers.map(([name, value]) => [name, headerText(Buffer.from(value, "latin1"))]),
    length: Number.isSafeInteger(length) ? length : undefined,
  };
}

function originalOf({ fields, url }: Replayed): string | undefined {
  const links = fields.flatMap(([name, value]) => (name.toLowerCase() === "link" ? [...linksIn(value)] : []));
  const original = links.findLast(({ relations }) => relations.includes("original"))?.target;
  return original === undefined ? archivedUrlIn(url) : URL.parse(asciiLocation(original))?.href;
}

function recordedFields(fields: readonly Field[], timestamp: string): readonly Field[] {
  const prefixed = fields
    .filter(([name]) => PREFIX.test(name))
    .map(([name, value]): Field => [name.replace(PREFIX, ""), value])
    .filter(([name]) => name !== "" && !OF_BODY.test(name) && !OF_TRANSFER.test(name));
  const areAllPrefixed = fields.some(([name]) => OF_PREFIXING_ARCHIVE.test(name));
  const isRecorded = ([name, value]: Field): boolean => {
    if (OF_BODY.test(name)) return true;
    if (OF_TRANSFER.test(name) || OF_ARCHIVE.test(name) || fieldOf(prefixed, name.toLowerCase()) !== undefined)
      return false;
    if (areAllPrefixed) return UNPREFIXED.test(name);
    // The archive's server adds today's date if none was recorded.
    return !/^date$/i.test(name) || Math.abs(Date.parse(value) / 1_000 - epochSecondsOf(timestamp)) < DAY_SECONDS;
  };
  return [...fields.filter(isRecorded), ...prefixed];
}

/** Most archives rewrite the target of a redirect even for an unchanged capture. */
function locationOf({ fields, url }: Replayed): readonly Field[] {
  const location = fieldOf(fields, "location");
  const target = location === undefined ? null : URL.parse(asciiLocation(location), url);
  const unwrapped = target?.host === new URL(url).host ? archivedUrlIn(target.href) : undefined;
  const isRewritten = unwrapped !== undefined && /^(?:\/|https?:)/i.test(location ?? "");
  const recorded = fieldOf(fields, "x-archive-orig-location") ?? (isRewritten ? unwrapped : location);
  return recorded === undefined ? [] : [["Location", recorded]];
}
