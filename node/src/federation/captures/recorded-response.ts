/**
 * Extracts a capture from a peer's response. Peers prefix recorded headers with `X-Archive-Orig-`, except those that
 * describe the body, and use the recorded status as the response status. Pure.
 */
import type { ListedCapture, RawCapture } from "../../archive/archive.ts";
import { headerText } from "../../archive/warc/index.ts";
import { timestampOf } from "../../model/captures/timestamp.ts";
import type { PeerResponse } from "../peers/peer-calls.ts";

const PREFIX = "x-archive-orig-";
const DESCRIBES_BODY = /^content-(type|encoding|language|disposition|location|range)$/;
const REPLAYED = /^\/[^/]+\/\d{14}id_\/(.+)$/;

type Recorded = Pick<RawCapture, "timestamp" | "status" | "headers" | "length">;

/** @returns `undefined` when the peer does not show the capture: only captures have `Memento-Datetime` */
export function recordedResponse({ status, headers }: Pick<PeerResponse, "status" | "headers">): Recorded | undefined {
  const recordedMs = Date.parse(headers["memento-datetime"] ?? "");
  if (Number.isNaN(recordedMs)) return undefined;
  const length = Number(headers["content-length"] ?? Number.NaN);
  const original = Number(headers[`${PREFIX}status`] ?? Number.NaN);
  // A long target is not sent twice.
  const target = headers[`${PREFIX}location`] === undefined ? REPLAYED.exec(headers["location"] ?? "")?.[1] : undefined;
  const fields = Object.entries(target === undefined ? headers : { ...headers, [`${PREFIX}location`]: target });
  return {
    timestamp: timestampOf(new Date(recordedMs)),
    status: Number.isInteger(original) ? original : status,
    headers: fields.flatMap(([name, value]) => recordedHeader(name, decoded(value))),
    length: Number.isSafeInteger(length) ? length : undefined,
  };
}

/** The `contentId` of a capture that a peer has listed. */
export function contentIdOf({ file, digest }: ListedCapture): string | undefined {
  return file === undefined ? undefined : `${file} ${digest}`;
}

/** The HTTP client reads each byte as one character. */
function decoded(value: string): string {
  const bytes = Buffer.from(value, "latin1");
  return bytes.toString("latin1") === value ? headerText(bytes) : value;
}

function recordedHeader(name: string, value: string): (readonly [string, string])[] {
  if (DESCRIBES_BODY.test(name)) return [[name, value]];
  return name.startsWith(PREFIX) && name !== `${PREFIX}status` ? [[name.slice(PREFIX.length), value]] : [];
}
