/**
 * Sends one request to the API server, with address, credentials, deadline, write fence, metrics and typed errors.
 *
 * A 429 response with `Retry-After` is retried here, because the server has not acted on it. Every other failure is
 * left to the caller. Requests that write carry a `timeout`, so that requests of a former leader have ended before the
 * next leader may write.
 */
import type { Readable } from "node:stream";
import type { Dispatcher } from "undici";
import { errorFromStatus, KubeError } from "./api-errors.ts";
import { type Clock, pause } from "./clock.ts";
import { type Connection, ConnectionHolder } from "./connection.ts";
import type { CredentialSource } from "./credentials.ts";
import { Deadline } from "./deadline.ts";
import { withoutManagedFields } from "./managed-fields.ts";
import type { KubeMetrics } from "./metrics.ts";
import { fencedDispatch, type WriteFence } from "./write-fence.ts";

export type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

export interface KubeRequest {
  readonly method: Method;
  readonly path: string;
  readonly query?: Readonly<Record<string, string | undefined>>;
  readonly body?: unknown;
  readonly contentType?: string;
  readonly accept?: string;
  /** Timeout for the complete response (for streams: its header), milliseconds; default 30 s. */
  readonly timeoutMs?: number;
  /** Lease renewals and reviews, which change nothing, bypass the write fence; nothing else may. */
  readonly unfenced?: boolean;
  /** The response is one object, whose `metadata.managedFields` is not needed. */
  readonly skipsManagedFields?: boolean;
}

interface SentRequest extends KubeRequest {
  readonly isStream?: boolean;
}

export interface Transport {
  /** @throws {KubeError} */
  request(request: KubeRequest, signal: AbortSignal): Promise<unknown>;
  /** Returns the open body; destroying it or aborting `signal` ends the request. @throws {KubeError} */
  stream(request: KubeRequest, signal: AbortSignal): Promise<Readable>;
  close(): Promise<void>;
}

export interface TransportOptions {
  readonly credentials: CredentialSource;
  readonly userAgent: string;
  readonly fence: WriteFence;
  readonly metrics: KubeMetrics;
  readonly clock: Clock;
}

const DEFAULT_TIMEOUT_MS = 30_000;
/**
 * Server timeout of Lease renewals. Short enough that renew deadline + this stays under the lease duration (10 s + 4 s
 * < 15 s).
 */
const UNFENCED_WRITE_MS = 4_000;
/** client-go gives up after ten; with its deadline a request seldom gets that far. */
const MAX_RETRIES = 10;

export function createTransport(options: TransportOptions): Transport {
  const connections = new ConnectionHolder(options.credentials, options.clock);
  return {
    request: (request, signal) =>
      withDeadline(options, request, signal, async (stop) => {
        const response = await sendWithRetries(options, connections, request, stop);
        const text = await response.body.text();
        return parseBody(request, request.skipsManagedFields === true ? withoutManagedFields(text) : text);
      }),
    stream: (request, signal) =>
      withDeadline(options, request, signal, async (stop) => {
        // The deadline ends with the header, but the caller's signal also ends the body.
        const untilEnd = AbortSignal.any([stop, signal]);
        const response = await sendWithRetries(options, connections, { ...request, isStream: true }, untilEnd);
        return response.body;
      }),
    close: async () => connections.close(),
  };
}

async function withDeadline<T>(
  { clock, fence }: TransportOptions,
  request: KubeRequest,
  signal: AbortSignal,
  work: (stop: AbortSignal) => Promise<T>,
): Promise<T> {
  const others = isFenced(request) ? [signal, fence.signal] : [signal];
  const deadline = new Deadline(clock, request.timeoutMs ?? DEFAULT_TIMEOUT_MS, others);
  try {
    return await work(deadline.signal);
  } catch (cause) {
    throw typed(request, deadline, cause);
  } finally {
    deadline.end();
  }
}

function isFenced(request: KubeRequest): boolean {
  return request.method !== "GET" && request.unfenced !== true;
}

function mustNotWait({ isStream, unfenced }: SentRequest): boolean {
  return isStream === true || unfenced === true;
}

async function sendWithRetries(
  options: TransportOptions,
  connections: ConnectionHolder,
  request: SentRequest,
  signal: AbortSignal,
): Promise<Dispatcher.ResponseData> {
  let refreshed = false;
  for (let retries = 0; ; retries++) {
    const connection = await connections.get(signal);
    const response = await send(options, connection, request, signal);
    if (response.statusCode < 300) return response;
    const error = await failure(request, response);
    const waitMs = waitBeforeRetry(error, refreshed);
    if (waitMs === undefined || retries >= MAX_RETRIES) throw error;
    if (error.code === "UNAUTHORIZED") {
      refreshed = true;
      await connections.refresh(connection, signal);
    }
    options.metrics.retry(String(response.statusCode), request.method, connection.host);
    await pause(options.clock, waitMs, signal);
    if (signal.aborted) throw error;
  }
}

/**
 * Retries if the server gave a delay, or once with fresh credentials. Other errors are left to the caller's backoff.
 */
function waitBeforeRetry(error: KubeError, refreshed: boolean): number | undefined {
  if (error.code === "UNAUTHORIZED") return refreshed ? undefined : 0;
  return error.code === "TOO_MANY_REQUESTS" ? error.details.retryAfterMs : undefined;
}

async function send(
  options: TransportOptions,
  connection: Connection,
  request: SentRequest,
  signal: AbortSignal,
): Promise<Dispatcher.ResponseData> {
  const { fence } = options;
  const refusal = () => fencedError(request);
  if (isFenced(request) && !fence.isOpen()) throw refusal();
  const writeMs = isFenced(request) ? fence.writeMs() : UNFENCED_WRITE_MS;
  const agent = connection.agents[mustNotWait(request) ? "unlimited" : "limited"];
  const dispatcher = isFenced(request) ? agent.compose(fencedDispatch(fence, writeMs, refusal)) : agent;
  const startedMs = options.clock.monotonicMs();
  let code = "<error>";
  try {
    const response = await dispatcher.request({
      origin: connection.origin,
      path: pathWithQuery(connection.prefix, request, writeMs),
      method: request.method,
      headers: headersFor(options, connection, request),
      ...(request.body === undefined ? {} : { body: JSON.stringify(request.body) }),
      signal,
    });
    code = String(response.statusCode);
    return response;
  } finally {
    options.metrics.request(code, request.method, connection.host);
    options.metrics.duration(request.method, connection.host, (options.clock.monotonicMs() - startedMs) / 1000);
  }
}

function pathWithQuery(prefix: string, request: KubeRequest, writeMs: number): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(request.query ?? {})) if (value !== undefined) query.set(name, value);
  if (request.method !== "GET") query.set("timeout", `${Math.floor(writeMs)}ms`);
  const text = query.toString();
  return `${prefix}${request.path}${text === "" ? "" : `?${text}`}`;
}

function headersFor(
  options: TransportOptions,
  connection: Connection,
  request: KubeRequest,
): Readonly<Record<string, string>> {
  return {
    accept: request.accept ?? "application/json",
    "user-agent": options.userAgent,
    ...(connection.authorization === undefined ? {} : { authorization: connection.authorization }),
    ...(request.body === undefined ? {} : { "content-type": request.contentType ?? "application/json" }),
  };
}

async function failure(request: KubeRequest, response: Dispatcher.ResponseData): Promise<KubeError> {
  const text = await response.body.text();
  const retryAfter = response.headers["retry-after"];
  return errorFromStatus(
    request,
    response.statusCode,
    jsonOr(text, { message: text.slice(0, 500) }),
    typeof retryAfter === "string" ? retryAfter : undefined,
  );
}

function jsonOr(text: string, otherwise: unknown): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return otherwise;
  }
}

function parseBody(request: KubeRequest, text: string): unknown {
  try {
    return JSON.parse(text);
  } catch (cause) {
    throw new KubeError("MALFORMED", { ...named(request), message: "the response is not JSON" }, { cause });
  }
}

/** Gives every failure a code, and distinguishes the deadline from the caller's abort. */
function typed(request: KubeRequest, deadline: Deadline, cause: unknown): KubeError {
  if (cause instanceof KubeError) return cause;
  const message = cause instanceof Error ? cause.message : "unknown";
  const code = deadline.hasPassed ? "TIMEOUT" : deadline.signal.aborted ? "ABORTED" : "CONNECTION";
  return new KubeError(code, { ...named(request), message }, { cause });
}

function fencedError(request: KubeRequest): KubeError {
  return new KubeError("FENCED", { ...named(request), message: "the lease may have expired" });
}

function named(request: KubeRequest): { method: string; path: string } {
  return { method: request.method, path: request.path };
}
