/**
 * A read replica forwards the requests whose routes declare that they run on the primary. The client gets the primary's
 * response unchanged.
 */

import { Readable } from "node:stream";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { MEMBERS_PATH, READER_PROTOCOL_HEADER } from "../../model/replicas/member-api.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { closeAfterLinger } from "../app.ts";
import { isRead, leaveToNextApp } from "../app-requests.ts";
import { keepLocation, REMOVED_PREFIX_HEADER } from "../links.ts";
import { HttpProblem } from "../responses/problem.ts";
import { type Member, memberForUnknown } from "./declarations.ts";
import { sendContinueIfExpected } from "./expect-continue.ts";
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

interface PrimaryResponse {
  readonly status: number;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Readable & { dump(): Promise<void> };
}

export interface PrimaryForwarding {
  /** Whether the primary was recently unreachable. Queries then do not wait for it. */
  readonly isUnreachable: () => boolean;
  /**
   * Timeout of a forwarded query, in milliseconds. A machine that is down does not refuse connections; it just never
   * responds.
   */
  readonly queryTimeoutMs: () => number;
  /** Waits while a switchover is under way. @returns whether this node is now being replaced by the next */
  readonly awaitSwitchover?: (signal: AbortSignal) => Promise<boolean>;
  /** Throws when it cannot be reached. */
  readonly send: (request: ForwardedRequest, signal: AbortSignal) => Promise<PrimaryResponse>;
}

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

/** @param collection - absent: any of the archive */
export type IsDividedMirror = (collection: string | undefined) => boolean;

export function addPrimaryForwarding(
  app: FastifyInstance,
  primary: PrimaryForwarding,
  isDividedMirror: IsDividedMirror = () => false,
): void {
  app.addHook("onRequest", async (request, reply) => {
    const member = memberFor(request, isDividedMirror);
    if (member === "primary") return forwardOrFallBack(request, reply, primary);
    if (member === "any" || primary.isUnreachable() || wasForwarded(request)) return undefined;
    const response = await tryForward(request, reply, primary);
    // If the primary does not respond, the local index is used.
    return response === undefined ? undefined : relayResponse(reply, response);
  });
}

async function forwardOrFallBack(
  request: FastifyRequest,
  reply: FastifyReply,
  primary: PrimaryForwarding,
): Promise<FastifyReply> {
  const { withoutPrimary } = request.routeOptions.config;
  if (wasForwarded(request)) return relayResponse(reply, await forward(request, reply, primary));
  if (withoutPrimary === undefined) return forwardOrPostpone(request, reply, primary);
  const response = await tryForward(request, reply, primary);
  return response === undefined ? withoutPrimary(request, reply) : relayResponse(reply, response);
}

/** A read that finds no primary during a switchover waits for the new one. */
async function forwardOrPostpone(
  request: FastifyRequest,
  reply: FastifyReply,
  primary: PrimaryForwarding,
): Promise<FastifyReply> {
  // The switchover itself may depend on the requests of members.
  const mayWait = isRead(request.raw) && !request.url.startsWith(`${MEMBERS_PATH}/`);
  const isPostponed = async () =>
    mayWait && (await primary.awaitSwitchover?.(requestSignal(request))) === true && leaveToNextApp(reply.raw);
  let response: PrimaryResponse;
  try {
    response = await forward(request, reply, primary);
  } catch (error) {
    if (await isPostponed()) return reply.hijack();
    throw error;
  }
  // A primary that has stepped down responds with 503.
  if (response.status !== 503 || !(await isPostponed())) return relayResponse(reply, response);
  void response.body.dump().catch(() => undefined);
  return reply.hijack();
}

/**
 * Prevents a forwarding loop between two replicas that each treat the other as the primary, for example while the
 * primary's name changes.
 */
function wasForwarded({ headers }: FastifyRequest): boolean {
  return headers.via?.includes(VIA) === true;
}

function memberFor(request: FastifyRequest, isDividedMirror: IsDividedMirror): Member {
  const { runsOn = memberForUnknown } = request.routeOptions.config;
  const member = typeof runsOn === "function" ? runsOn(request) : runsOn;
  if (member !== "primary-if-divided") return member;
  return isDividedMirror((request.params as { readonly collection?: string }).collection)
    ? "primary-if-reachable"
    : "any";
}

/** @returns `undefined` if the primary fails or does not respond in time */
async function tryForward(
  request: FastifyRequest,
  reply: FastifyReply,
  { send, queryTimeoutMs }: PrimaryForwarding,
): Promise<PrimaryResponse | undefined> {
  // The timeout ends when the response starts, because the body may be large, such as a video.
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), queryTimeoutMs());
  const signal = anySignal([requestSignal(request), timeout.signal]);
  try {
    const response = await send(forwardedRequest(request, reply), signal);
    // The status of a capture is the recorded one.
    const isCapture = response.headers["memento-datetime"] !== undefined;
    if (isCapture || (response.status < 500 && response.status !== 429)) return response;
    await response.body.dump();
    return undefined;
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

async function forward(
  request: FastifyRequest,
  reply: FastifyReply,
  { send, isUnreachable }: PrimaryForwarding,
): Promise<PrimaryResponse> {
  if (wasForwarded(request)) {
    if (isUnreachable())
      throw new HttpProblem("primary-unavailable", "the primary is being replaced; send it again soon");
    throw new HttpProblem("loop-detected", "a node of this archive treats this read replica as the primary");
  }
  const signal = requestSignal(request);
  return withoutIdleLimit(request, () => send(forwardedRequest(request, reply), signal)).catch((error: unknown) => {
    signal.throwIfAborted();
    const detail = "files are accepted by another node of this archive, which is currently unreachable; try again soon";
    const mayRestrict = !isRead(request.raw) && request.routeOptions.config.role === "administrator";
    const warning = mayRestrict ? ". Any page that this would withdraw or restrict is still visible" : "";
    throw new HttpProblem("primary-unavailable", detail + warning, { cause: error });
  });
}

function forwardedRequest(request: FastifyRequest, reply: FastifyReply): ForwardedRequest {
  const headers = headersOf(request);
  const hasBody = headers["content-length"] !== undefined || request.headers["transfer-encoding"] !== undefined;
  const body = hasBody ? Readable.from(bodyOf(request, reply), { objectMode: false }) : undefined;
  return { method: request.method, path: request.originalUrl, headers, body };
}

/** Sends "100 Continue" only when the primary starts reading. */
async function* bodyOf(request: FastifyRequest, reply: FastifyReply): AsyncGenerator<Uint8Array, void> {
  sendContinueIfExpected(request, reply);
  try {
    yield* request.raw.iterator({ destroyOnReturn: false });
  } finally {
    // The primary may reject the body before its end. Some clients read the response only after sending everything.
    if (!request.raw.complete) {
      request.raw.resume();
      closeAfterLinger(request);
    }
  }
}

/**
 * The forwarding headers contain what this replica determined, not what the client claims, because the primary may
 * trust them.
 */
function headersOf({ headers, id, ip, protocol, host, pathPrefix }: FastifyRequest): Record<string, string> {
  const passed = Object.entries(headers).flatMap(([name, value]): (readonly [string, string])[] =>
    value === undefined || HOP_BY_HOP.has(name) ? [] : [[name, Array.isArray(value) ? value.join(", ") : value]],
  );
  const via = headers.via === undefined ? VIA : `${headers.via}, ${VIA}`;
  const from = { "x-forwarded-for": ip, "x-forwarded-proto": protocol, "x-forwarded-host": host };
  return {
    ...Object.fromEntries<string>(passed),
    ...from,
    ...(pathPrefix && { [REMOVED_PREFIX_HEADER]: pathPrefix }),
    via,
    "asfp-request-id": String(id),
    [READER_PROTOCOL_HEADER]: protocol,
  };
}

function relayResponse(reply: FastifyReply, { status, headers, body }: PrimaryResponse): FastifyReply {
  for (const [name, value] of Object.entries(headers)) {
    if (value !== undefined && !HOP_BY_HOP.has(name)) reply.header(name, value);
  }
  keepLocation(reply);
  return reply.code(status).send(body);
}
