/**
 * A read replica forwards requests that only the primary can handle: all writes, and queries that involve peers. The
 * client gets the primary's response unchanged.
 */
import { Readable } from "node:stream";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { READER_PROTOCOL_HEADER } from "../../contract/member-api.ts";
import { ALL_ARCHIVES, WAYBACK } from "../../contract/replay-path.ts";
import { HttpProblem } from "../responses/problem.ts";
import { continueIfAsked } from "./continue-if-asked.ts";
import { withoutIdleLimit } from "./idle-limit.ts";
import { requestSignal } from "./request-signal.ts";

declare module "fastify" {
  interface FastifyContextConfig {
    /** Handles a write on a read replica if the primary fails or does not respond in time. The body is not parsed. */
    readonly withoutPrimary?: (request: FastifyRequest, reply: FastifyReply) => FastifyReply;
  }
}

interface ForwardedRequest {
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: Readable | undefined;
}

interface PrimaryAnswer {
  readonly status: number;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Readable & { dump(): Promise<void> };
}

export interface PrimaryForwarding {
  /** Whether the primary was recently unreachable. Queries then do not wait for it. */
  readonly isAway: () => boolean;
  /**
   * Timeout of a forwarded query, in milliseconds. A machine that is down does not refuse connections; it just never
   * responds.
   */
  readonly questionMs: () => number;
  /** Throws when it cannot be reached. */
  readonly send: (request: ForwardedRequest, signal: AbortSignal) => Promise<PrimaryAnswer>;
}

const READING: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);
/** Headers that apply to a single connection (RFC 9110, 7.6.1). */
const HOP_BY_HOP: ReadonlySet<string> = new Set([
  "connection",
  "keep-alive",
  "proxy-connection",
  "te",
  "trailer",
  "transfer-encoding",
  "upgrade",
  "expect",
]);
/** What a replica adds to the header `Via` (RFC 9110, 7.6.3). */
const VIA = "1.1 read-replica";
/** Pages and lists of captures that peers may have. */
const OF_ALL_ARCHIVES = new RegExp(`^/(${ALL_ARCHIVES}|${WAYBACK}|wayback|timegate|timemap)/`);
const SEARCH_PATHS: ReadonlySet<unknown> = new Set(["/api/v1/search", "/search", "/search.csv"]);

/** Paths whose state only the primary has: progress of uploads, crawls and fetches, and the log of changes. */
const OF_PRIMARY =
  /^\/(?:api\/v1\/collections\/[^/]+\/(?:uploads\/|checks(?:\?|$))|save\/|(?:checks?|collection|crawls?|crawl\.csv|crawls\/(?:new|sessions)|save|state|withdraw(?:-page|al-requests)?|tokens|changes(?:\.csv)?)(?:\?|$))/;

export function addPrimaryForwarding(app: FastifyInstance, primary: PrimaryForwarding): void {
  app.addHook("onRequest", async (request, reply) => {
    // Each member of the archive handles logins itself.
    if (request.routeOptions.config.form === "login") return undefined;
    if (!READING.has(request.method) || OF_PRIMARY.test(request.originalUrl)) return delegate(request, reply, primary);
    if (!isForPeers(request) || primary.isAway() || wasSentOn(request)) return undefined;
    const answer = await ask(request, reply, primary);
    // If the primary does not respond, the local index is used.
    return answer === undefined ? undefined : pass(reply, answer);
  });
}

async function delegate(
  request: FastifyRequest,
  reply: FastifyReply,
  primary: PrimaryForwarding,
): Promise<FastifyReply> {
  const { withoutPrimary } = request.routeOptions.config;
  if (withoutPrimary === undefined || wasSentOn(request)) return sendOn(request, reply, primary);
  const answer = await ask(request, reply, primary);
  return answer === undefined ? withoutPrimary(request, reply) : pass(reply, answer);
}

/**
 * Prevents a forwarding loop between two replicas that each treat the other as the primary, for example while the
 * primary's name changes.
 */
function wasSentOn({ headers }: FastifyRequest): boolean {
  return headers.via?.includes(VIA) === true;
}

function isForPeers({ method, originalUrl }: FastifyRequest): boolean {
  // Memento clients look up a capture with HEAD.
  if (method !== "GET" && method !== "HEAD") return false;
  if (OF_ALL_ARCHIVES.test(originalUrl)) return true;
  const [path, query] = originalUrl.split("?", 2);
  // Only the primary can count what needs attention.
  if (path === "/manage") return true;
  return SEARCH_PATHS.has(path) && new URLSearchParams(query).get("scope") !== "local";
}

/** @returns `undefined` if the primary fails or does not respond in time */
async function ask(
  request: FastifyRequest,
  reply: FastifyReply,
  { send, questionMs }: PrimaryForwarding,
): Promise<PrimaryAnswer | undefined> {
  // The timeout ends when the response starts, because the body may be large, such as a video.
  const silence = new AbortController();
  const timer = setTimeout(() => silence.abort(), questionMs());
  const signal = AbortSignal.any([requestSignal(request), silence.signal]);
  try {
    const answer = await send(forwardedRequest(request, reply), signal);
    if (answer.status < 500 && answer.status !== 429) return answer;
    await answer.body.dump();
    return undefined;
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

async function sendOn(
  request: FastifyRequest,
  reply: FastifyReply,
  { send, isAway }: PrimaryForwarding,
): Promise<FastifyReply> {
  if (wasSentOn(request)) {
    if (isAway()) throw new HttpProblem("primary-unavailable", "the primary is being replaced; send it again soon");
    throw new HttpProblem("loop-detected", "a member of this archive treats this read replica as the primary");
  }
  const signal = requestSignal(request);
  const answer = await withoutIdleLimit(request, () => send(forwardedRequest(request, reply), signal)).catch(
    (error: unknown) => {
      signal.throwIfAborted();
      const detail =
        "files are accepted by another member of this archive, which is currently unreachable; try again soon";
      throw new HttpProblem("primary-unavailable", detail, { cause: error });
    },
  );
  return pass(reply, answer);
}

function forwardedRequest(request: FastifyRequest, reply: FastifyReply): ForwardedRequest {
  const headers = headersOf(request);
  const hasBody = headers["content-length"] !== undefined || request.headers["transfer-encoding"] !== undefined;
  const body = hasBody ? Readable.from(bodyOf(request, reply), { objectMode: false }) : undefined;
  return { method: request.method, path: request.originalUrl, headers, body };
}

/** Sends "100 Continue" only when the primary starts reading. */
async function* bodyOf(request: FastifyRequest, reply: FastifyReply): AsyncGenerator<Uint8Array, void> {
  continueIfAsked(request, reply);
  // The primary may reject the body before its end, and the client must still get that response.
  yield* request.raw.iterator({ destroyOnReturn: false });
}

/**
 * The forwarding headers contain what this replica determined, not what the client claims, because the primary may
 * trust them.
 */
function headersOf({ headers, id, ip, protocol, host }: FastifyRequest): Record<string, string> {
  const passed = Object.entries(headers).flatMap(([name, value]): (readonly [string, string])[] =>
    value === undefined || HOP_BY_HOP.has(name) ? [] : [[name, Array.isArray(value) ? value.join(", ") : value]],
  );
  const via = headers.via === undefined ? VIA : `${headers.via}, ${VIA}`;
  const from = { "x-forwarded-for": ip, "x-forwarded-proto": protocol, "x-forwarded-host": host };
  return {
    ...Object.fromEntries<string>(passed),
    ...from,
    via,
    "asfp-request-id": String(id),
    [READER_PROTOCOL_HEADER]: protocol,
  };
}

function pass(reply: FastifyReply, { status, headers, body }: PrimaryAnswer): FastifyReply {
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined && !HOP_BY_HOP.has(name)) reply.header(name, value);
  }
  return reply.code(status).send(body);
}
