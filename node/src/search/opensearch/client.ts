/**
 * Requests to an OpenSearch cluster. The official client chooses among the endpoints and retries on another one; its connections are
 * replaced by ours, so that addresses and certificates are checked as everywhere else. Import this file lazily.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { Client, Connection, errors } from "@opensearch-project/opensearch";
import { messageOf } from "../../contract/coded-error.ts";
import type { OpenSearchConfig } from "../../contract/config/opensearch.ts";
import { readSavedFile } from "../../platform/files/saved-file.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { headersOf, WebClient, type WebRequest } from "../../platform/outgoing/web-client.ts";
import { type ErrorBody, OpenSearchError, responseError } from "./errors.ts";

export interface OpenSearchRequest {
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  readonly path: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly body?: object;
  /** Instead of `body`: newline-delimited JSON. */
  readonly lines?: Buffer;
  /** Removes what is not needed from the JSON of the response, before it is parsed. */
  readonly shorten?: ((json: Buffer) => Buffer) | undefined;
}

/** Changed credentials are used after this time at the latest. */
const CREDENTIALS_MS = 5_000;
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

export class OpenSearchClient implements AsyncDisposable {
  readonly #config: OpenSearchConfig;
  readonly #web: WebClient;
  readonly #client: Client;
  #credentials = { untilMs: 0, headers: {} };

  /** @param beforeRetry - is awaited before the library repeats a request, within that request's time limit */
  constructor(config: OpenSearchConfig, beforeRetry: () => Promise<void> = async () => {}) {
    const { endpoints, caFile } = config;
    this.#config = config;
    this.#web = new WebClient({
      isNamed: () => true,
      ca: () => (caFile === undefined ? undefined : readFileSync(caFile, "utf8")),
    });
    this.#client = new Client({
      nodes: [...endpoints],
      Connection: connectionThrough(this.#web, beforeRetry),
      agent: false,
      // One retry even with a single endpoint: the server may have closed an idle connection.
      maxRetries: Math.max(1, endpoints.length - 1),
      resurrectStrategy: "optimistic",
    });
  }

  /** @throws {OpenSearchError} also when `limitMs` is over; or the signal's reason */
  async request<T>(request: OpenSearchRequest, limitMs: number, signal?: AbortSignal): Promise<T> {
    const { method, path, query = {}, body, lines, shorten } = request;
    const headers = await this.#authorization();
    signal?.throwIfAborted();
    const content = { ...(body && { body }), ...(lines && { bulkBody: lines }), shorten };
    const sent = this.#client.transport.request({ method, path, querystring: query, ...content }, { headers });
    // Despite its type, `abort` returns the request. Node ends the process if what a listener returns is rejected.
    const abort = (): void => {
      sent.abort();
    };
    const timer = setTimeout(abort, limitMs);
    signal?.addEventListener("abort", abort);
    try {
      return (await sent).body as T;
    } catch (error) {
      signal?.throwIfAborted();
      throw failureOf(error);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#web.close();
  }

  async #authorization(): Promise<Record<string, string>> {
    const { credentials, endpoints } = this.#config;
    if (credentials === undefined || performance.now() < this.#credentials.untilMs) return this.#credentials.headers;
    if (endpoints.map((url) => new URL(url)).some((url) => url.protocol !== "https:" && !LOOPBACK.test(url.hostname))) {
      throw new OpenSearchError("UNAUTHORIZED", { reason: "the password is sent to https endpoints only" });
    }
    const read = (name: string): Promise<string> =>
      readSavedFile(join(credentials, name)).then(
        (text) => text.replace(/\r?\n$/, ""),
        () =>
          Promise.reject(new OpenSearchError("UNAUTHORIZED", { reason: `the file ${name} cannot be read as UTF-8` })),
      );
    const basic = Buffer.from(`${await read("username")}:${await read("password")}`).toString("base64");
    this.#credentials = { untilMs: performance.now() + CREDENTIALS_MS, headers: { authorization: `Basic ${basic}` } };
    return this.#credentials.headers;
  }
}

function failureOf(error: unknown): OpenSearchError {
  if (error instanceof errors.ResponseError) {
    const cause: unknown = error.body?.["error"];
    return responseError(
      error.statusCode,
      typeof cause === "object" && cause !== null ? (cause as ErrorBody) : undefined,
    );
  }
  if (error instanceof errors.RequestAbortedError) {
    // Without the limit, which is what a search has left: each new message would be logged and written into the status.
    return new OpenSearchError("OVERLOADED", { reason: "no response in time" });
  }
  return new OpenSearchError("UNREACHABLE", { reason: messageOf(error) });
}

/** What the client's transport gives to a connection. */
interface TransportRequest extends Pick<WebRequest, "method" | "headers">, Pick<OpenSearchRequest, "shorten"> {
  readonly path: string;
  readonly querystring: string;
  readonly body?: string | Buffer;
}

async function shortened(body: Readable, shorten: (json: Buffer) => Buffer): Promise<Readable> {
  return Readable.from(shorten(Buffer.concat(await body.toArray())), { objectMode: false });
}

function connectionThrough(web: WebClient, beforeRetry: () => Promise<void>): typeof Connection {
  /** The library passes the same object for each attempt. */
  const attempted = new WeakSet<TransportRequest>();
  class WebConnection extends Connection {
    // The library's types refer to the node:http classes. It uses only `abort`, and the stream with status and headers.
    override request(params: unknown, callback: (error: Error | null, response: never) => void): never {
      const { method, path, querystring, headers, body, shorten } = params as TransportRequest;
      const url = `${this.url.href.replace(/\/$/, "")}${path}${querystring === "" ? "" : `?${querystring}`}`;
      const stop = new AbortController();
      const respond = callback as (error: Error | null, response?: unknown) => void;
      const send = async () => {
        if (attempted.has(params as TransportRequest)) await unlessAborted(beforeRetry(), stop.signal);
        attempted.add(params as TransportRequest);
        const response = await web.send(
          { method, url, headers, body: typeof body === "string" ? Buffer.from(body) : body },
          stop.signal,
        );
        const named = headersOf(response).map(([name, value]) => [name.toLowerCase(), value] as const);
        const stream = shorten === undefined ? response.body : await shortened(response.body, shorten);
        return Object.assign(stream, { statusCode: response.status, headers: Object.fromEntries(named) });
      };
      send().then(
        (response) => respond(null, response),
        (error: Error) =>
          respond(stop.signal.aborted ? new errors.RequestAbortedError("aborted", undefined as never) : error),
      );
      return { abort: () => stop.abort() } as never;
    }
  }
  return WebConnection;
}
