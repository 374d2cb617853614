/** Decides the WARC fields and HTTP headers of the records that a site's package writes anew. Pure. */
import { randomUUID } from "node:crypto";
import { PART_HEADERS, variedHeaders } from "../../archive/captures/variant-choice.ts";
import type { StoredCapture } from "../../archive/catalog/stored-capture.ts";
import type { HeaderField, HttpHead } from "../../archive/warc/index.ts";
import { fieldOf } from "../../model/captures/header-field.ts";
import { type IndexEntry, playerUrl } from "../../replay/wacz/package-index.ts";

/** Those of a stored record. */
export interface Heads {
  readonly version: string;
  readonly fields: readonly HeaderField[];
  readonly http: HttpHead | undefined;
}

type WrittenHead = Pick<HttpHead, "startLine" | "status" | "headers">;

const OF_BLOCK = /^(?:warc-(?:type|profile|refers-to.*|block-digest|payload-digest|truncated)|content-type)$/i;
const OF_CODING = /^(?:content-(?:encoding|length)|transfer-encoding)$/i;
/** Headers of a request that tell who sent it, or from which page. */
const OF_SENDER = /cookie|auth|token|key|session|secret|passw|referer|origin|url/i;
/** Those that are known to describe what is asked for. A site can put a credential into any other. */
const OF_CONTENT = /^(?:accept(?:-\w+)?|content-\w+|host|range|sec-fetch-\w+|transfer-encoding|user-agent)$/i;

const only = (fields: readonly HeaderField[], names: RegExp) => fields.filter(([name]) => names.test(name));
const without = (fields: readonly HeaderField[], names: RegExp) => fields.filter(([name]) => !names.test(name));

/**
 * The head with which replay shows a revisit: its own, with the coding of the original. One with status 304 has no head
 * that fits the content.
 *
 * @param original - `undefined` for a redirect that has none
 * @param isOriginalHere - otherwise its other headers stay out of the package, because they may be of another site
 */
export function shownHead(own: Heads, original: Heads | undefined, isOriginalHere: boolean): WrittenHead {
  const type = fieldOf(original?.fields ?? [], "content-type") ?? "application/octet-stream";
  const stored = original?.http?.headers ?? [original ? ["Content-Type", type] : ["Content-Length", "0"]];
  const http = own.http?.status === 304 ? undefined : own.http;
  const { startLine = "HTTP/1.1 200 OK", status = 200 } = http ?? original?.http ?? {};
  const headers = http?.headers ?? (isOriginalHere ? stored : only(stored, /^content-type$/i));
  return { startLine, status, headers: [...without(headers, OF_CODING), ...only(stored, OF_CODING)] };
}

/** For a response that has the content of the original. */
export function responseFields(own: readonly HeaderField[], original: Heads | undefined): readonly HeaderField[] {
  return [
    ["WARC-Type", "response"],
    ...without(own, OF_BLOCK),
    ...only(original?.fields ?? [], /^warc-(?:payload-digest|truncated)$/i),
    ["Content-Type", "application/http; msgtype=response"],
  ];
}

/** For a revisit of this record of the package. */
export function revisitFields(own: readonly HeaderField[], { capture, facts }: IndexEntry): readonly HeaderField[] {
  return [
    ["WARC-Type", "revisit"],
    ...without(own, OF_BLOCK),
    ["WARC-Profile", "http://netpreserve.org/warc/1.0/revisit/identical-payload-digest"],
    ["WARC-Refers-To-Target-URI", playerUrl(capture.url)],
    ["WARC-Refers-To-Date", dateOf(capture, facts?.milliseconds)],
    ...(capture.digest === "-" ? [] : [["WARC-Payload-Digest", capture.digest] as const]),
    ["Content-Type", "application/http; msgtype=response"],
  ];
}

/** For a record that stands for no stored one. */
export function newFields(capture: StoredCapture): readonly HeaderField[] {
  return [newId(), ["WARC-Target-URI", capture.url], ["WARC-Date", dateOf(capture)]];
}

export function requestFields(request: Heads, response: Heads): readonly HeaderField[] {
  const responseId = fieldOf(response.fields, "warc-record-id");
  return [
    ...only(request.fields, /^(?:warc-(?:type|target-uri|date)|content-type)$/i),
    newId(),
    ...(responseId === undefined ? [] : [["WARC-Concurrent-To", responseId] as const]),
  ];
}

/** Unknown headers keep only their names, which replay compares too. */
export function anonymous(request: readonly HeaderField[], response: readonly HeaderField[]): readonly HeaderField[] {
  const compared = new Set([...PART_HEADERS, ...variedHeaders(response)]);
  return without(request, OF_SENDER)
    .filter(([, value]) => !value.includes("://"))
    .map(([name, value]) => [name, OF_CONTENT.test(name) || compared.has(name.toLowerCase()) ? value : ""]);
}

const newId = (): HeaderField => ["WARC-Record-ID", `<urn:uuid:${randomUUID()}>`];

function dateOf({ timestamp }: StoredCapture, milliseconds = 0): string {
  const fraction = milliseconds === 0 ? "" : `.${String(milliseconds).padStart(3, "0")}`;
  return timestamp.replace(/(....)(..)(..)(..)(..)(..)/, `$1-$2-$3T$4:$5:$6${fraction}Z`);
}
