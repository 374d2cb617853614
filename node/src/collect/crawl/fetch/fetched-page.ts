/** Fetches one URL, with the digests that its records state. */
import { createHash, randomUUID } from "node:crypto";
import { join } from "node:path";
import type { HeaderField } from "../../../archive/warc/index.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { EarlyEnd, ResponseHead } from "../../../platform/outgoing/sites/exchange.ts";
import type { SiteClient, Transport } from "../../../platform/outgoing/sites/site-client.ts";
import { discardBody, type HeldBody, holdBody } from "../warc/held-body.ts";
import { BODY, sha1Field } from "../warc/warc-writer.ts";
import type { RequestHeaders } from "./request-headers.ts";

/** Time limit for one response, even if the server keeps sending. */
const LONGEST_MS = 60 * 60_000;

export interface PageRequest {
  readonly url: string;
  /** The value of the `Cookie` header; empty: none is sent. */
  readonly cookies: string;
  readonly headers: RequestHeaders;
  /** Sees the head of the response, at once and after each chunk. If it throws, the response is discarded. */
  readonly checkHead?: ((head: Pick<FetchedPage, "status" | "headers">, receivedBytes: number) => void) | undefined;
}

/** Returns how many bytes of the next chunk to accept. Accepting less than all of it ends the body. */
export type Allowance = (chunkBytes: number) => Promise<number>;

interface SentRequest {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Buffer | undefined;
}

export interface FetchedPage extends AsyncDisposable {
  readonly url: string;
  /** The cookies that were sent; empty if none. */
  readonly cookies: string;
  readonly date: Date;
  readonly status: number;
  /** The request as it was sent, without headers that may be secret. */
  readonly request: Buffer;
  /** The response head, including the final empty line. */
  readonly head: Buffer;
  /** Each character of a value stands for a byte. */
  readonly headers: readonly HeaderField[];
  readonly transport?: Transport;
  /** The body, without transfer coding. Removed with the page. */
  readonly body: HeldBody;
  /** True if the body was truncated. */
  readonly isCut: boolean;
  /** Present if the site truncated it, rather than a limit of the crawl. */
  readonly earlyEnd?: EarlyEnd | undefined;
  readonly payloadSha1: Buffer;
  /** SHA-1 of head and body together. */
  readonly blockSha1: Buffer;
  /** It answers words that the crawl has typed into the site's search. */
  readonly isResults?: boolean;
}

/** Responses with the same key are stored once. Results are not indexed, so a revisit of them would have no text. */
export const payloadKey = ({ payloadSha1, isResults }: Pick<FetchedPage, "payloadSha1" | "isResults">): string =>
  `${sha1Field(payloadSha1)}${isResults === true ? " results" : ""}`;

export interface FetchParts {
  readonly client: SiteClient;
  /** Folder for response bodies. */
  readonly folder: string;
  readonly now: () => Date;
}

/** @throws {PeerError}; the signal's reason; file system errors */
export async function fetchPage(
  { client, folder, now }: FetchParts,
  { url, cookies, headers: requestHeaders, checkHead }: PageRequest,
  allowance: Allowance,
  signal: AbortSignal,
): Promise<FetchedPage> {
  const failed = new AbortController();
  const within = anySignal([signal, failed.signal, AbortSignal.timeout(LONGEST_MS)]);
  const date = now();
  const cookie = cookies === "" ? {} : { cookie: cookies };
  const response = await client.send({ method: "GET", url, headers: { ...requestHeaders.sent, ...cookie } }, within);
  const headers = response.fields;
  const head = headOf(response, storedHeaders(headers, requestHeaders));
  const path = join(folder, `${randomUUID()}${BODY}`);
  try {
    const { status, transport } = response;
    let receivedBytes = 0;
    checkHead?.({ status, headers }, receivedBytes);
    const received = await receive(response.body, path, head, allowance, async ({ length }) => {
      receivedBytes += length;
      checkHead?.({ status, headers }, receivedBytes);
    });
    const { body } = received;
    const stored = {
      connection: "keep-alive",
      ...requestHeaders.stored,
      ...(requestHeaders.isLoggedIn === true ? {} : cookie),
    };
    return {
      url,
      cookies,
      date,
      status,
      request: requestBytes({ method: "GET", url, headers: stored }),
      head,
      headers,
      transport,
      body,
      isCut: received.isCut,
      earlyEnd: received.earlyEnd,
      payloadSha1: received.payloadSha1,
      blockSha1: received.blockSha1,
      [Symbol.asyncDispose]: () => discardBody(body),
    };
  } catch (error) {
    failed.abort();
    throw error;
  }
}

/**
 * @param body - returns why it ended early, if it did
 * @param path - for a body that is too large for memory
 * @param pass - called with each chunk and awaited before the next
 */
export async function receive(
  body: AsyncIterable<Buffer>,
  path: string,
  head: Buffer,
  allowance: Allowance,
  pass?: (chunk: Buffer) => Promise<void>,
) {
  const payload = createHash("sha1");
  const block = createHash("sha1").update(head);
  let isCut = false;
  let earlyEnd = undefined as EarlyEnd | undefined;
  const chunks = async function* () {
    earlyEnd = (yield* body) as EarlyEnd | undefined;
  };
  const allowed = async function* () {
    for await (const chunk of chunks()) {
      const wanted = chunk.subarray(0, await allowance(chunk.length));
      payload.update(wanted);
      block.update(wanted);
      yield wanted;
      await pass?.(wanted);
      isCut = wanted.length < chunk.length;
      if (isCut) break;
    }
  };
  const held = await holdBody(allowed(), path);
  isCut ||= earlyEnd !== undefined;
  return { body: held, isCut, earlyEnd, payloadSha1: payload.digest(), blockSha1: block.digest() };
}

/** The response headers that are archived. */
export function storedHeaders(headers: FetchedPage["headers"], { isLoggedIn }: RequestHeaders): FetchedPage["headers"] {
  return isLoggedIn === true ? headers.filter(([name]) => !/^set-cookie2?$/i.test(name)) : headers;
}

export function headOf(
  { version = "1.1", status, statusText }: Pick<ResponseHead, "status" | "statusText"> & Partial<ResponseHead>,
  headers: FetchedPage["headers"],
): Buffer {
  const lines = headers.map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.from(`HTTP/${version} ${status} ${statusText}\r\n${lines.join("")}\r\n`, "latin1");
}

/** As it was sent. Each character of a header stands for a byte. */
export function requestBytes({ method, url, headers, body = Buffer.alloc(0) }: SentRequest): Buffer {
  const { host, pathname, search } = new URL(url);
  const length = body.length === 0 ? {} : { "content-length": String(body.length) };
  const lines = Object.entries({ host, ...headers, ...length }).map(([name, value]) => `${name}: ${value}\r\n`);
  const head = `${method} ${pathname}${search} HTTP/1.1\r\n${lines.join("")}\r\n`;
  return Buffer.concat([Buffer.from(head, "latin1"), body]);
}
