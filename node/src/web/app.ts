/**
 * What all listeners have in common: limits, request ids, errors as RFC 9457 problems, 405 for wrong methods, and
 * metrics.
 */

import { constants, randomUUID } from "node:crypto";
import { type IncomingMessage, STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import Fastify, { type FastifyInstance, type FastifyReply, type FastifyRequest } from "fastify";
import { isFileFault } from "../archive/storage/errors.ts";
import { pathPrefixOf } from "../contract/config/public-url.ts";
import { MEMBERS_PATH } from "../model/replicas/member-api.ts";
import type { ForwardedBy } from "../platform/config/forwarders.ts";
import type { RunningWork } from "../platform/lifecycle/running-work.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { USER_AGENT } from "../platform/outgoing/user-agent.ts";
import { isMalformed, MALFORMED_LOG } from "../protocol/malformed-requests.ts";
import { isRequestId, REQUEST_ID_HEADER } from "../protocol/request-id.ts";
import { addLinks, linkTo, routedUrl } from "./links.ts";
import type { HttpMetrics } from "./metrics.ts";
import { limitBodyTime } from "./requests/body-time.ts";
import { proxyTrust } from "./requests/client-address.ts";
import { isClientGone, trackClient } from "./requests/request-signal.ts";
import { intendedMethod } from "./requests/tus-protocol.ts";
import { routableUrl } from "./requests/undecodable-url.ts";
import { isPeerUpgrade, routeUpgrades } from "./requests/upgrade.ts";
import { routableMethod } from "./requests/wrong-methods.ts";
import { completeCacheControl, PRIVATE } from "./responses/cache-control.ts";
import { toProblem } from "./responses/error-mapping.ts";
import { reportArchives } from "./responses/missing-archives.ts";
import {
  HttpProblem,
  isFailure,
  PROBLEM_TYPE,
  PROBLEMS,
  type ProblemCode,
  problemDocument,
} from "./responses/problem.ts";
import { isRefusedLink, sendPage, wantsPage } from "./responses/send-page.ts";
import { SCHEMA_COMPILERS } from "./schema-compilers.ts";
import { problemPage } from "./ui/problem-page.ts";

declare module "fastify" {
  interface FastifyInstance {
    readonly metrics: HttpMetrics;
  }
}

/** Limits per listener. Times are in milliseconds, sizes in bytes. */
export const HTTP_LIMITS = {
  /** Longest request line and header together: archived URLs of 8 KiB and a signature fit. */
  headerBytes: 32 * 1024,
  /** From the first byte to the end of the header. */
  headerMs: 10_000,
  /** How often Node checks for slow headers. It is not more often because each check wakes an idle process. */
  checkMs: 5_000,
  /**
   * Timeout of a connection without traffic in either direction. Suspended while an upload is stored (`idle-limit.ts`).
   */
  idleMs: 120_000,
  /** Announced in `Keep-Alive`. Peers follow it, so they hold no idle connections that a NAT may have forgotten. */
  keepAliveMs: 15_000,
  /**
   * How long a connection really stays open between requests. Load balancers ignore `Keep-Alive`, and respond with 502
   * if a connection closes as they reuse it. They keep one for 60 s (AWS) or 600 s (Google Cloud).
   */
  keptOpenMs: 620_000,
  connections: 2_048,
  /** From a request's header to the end of a body that is read as a whole. */
  bodyMs: 30_000,
  /** The largest body that fastify reads itself: a document on the admin port. 4,000 trust entries are about 640 KiB. */
  bodyBytes: 2 * 1024 * 1024,
} as const;

/** The port, the hooks, each limit and a streamed body all wait for "close". Node suspects a leak above ten listeners. */
const RESPONSE_LISTENERS = 32;

export interface AppOptions {
  readonly logger: Logger;
  readonly metrics: HttpMetrics;
  /** Name of the listener in metrics and logs. */
  readonly listener: string;
  readonly tls?: AppTls | undefined;
  /** Which proxies' `X-Forwarded-For` is trusted. A local proxy is one on this machine. */
  readonly forwardedBy?: ForwardedBy;
  /** The address at which readers open the archive. Absent: links use the address of each request. */
  readonly publicUrl?: string | undefined;
  /** Archived scripts run in the archive's registered domain. */
  readonly hasReplayHost?: boolean;
  /** Default: the path of `publicUrl`. */
  readonly pathPrefix?: string;
  /** Tracks each request, so that a stopping node can let it finish. */
  readonly work?: RunningWork;
  /** Overrides `HTTP_LIMITS`. */
  readonly idleMs?: number;
  readonly bodyMs?: number;
}

/** TLS 1.3 only. With `ca`, a client certificate is required. */
export interface AppTls {
  readonly key: string;
  readonly cert: string;
  readonly ca?: string | undefined;
  /** Requests a client certificate without verifying it. The code that reads it must verify it. */
  readonly requestsClientCertificate?: boolean;
}

/** Options for `createServer` and for `setSecureContext` alike. */
export function tlsOptions(tls: AppTls) {
  return {
    key: tls.key,
    cert: tls.cert,
    minVersion: "TLSv1.3" as const,
    // A resumed session has no certificate that could be checked.
    ...(tls.requestsClientCertificate === true
      ? { requestCert: true, rejectUnauthorized: false, secureOptions: constants.SSL_OP_NO_TICKET }
      : {}),
    ...(tls.ca === undefined ? {} : { ca: tls.ca, requestCert: true, rejectUnauthorized: true }),
  };
}

export function createApp(options: AppOptions): FastifyInstance {
  const { publicUrl, pathPrefix = pathPrefixOf(publicUrl) } = options;
  const http = {
    maxHeaderSize: HTTP_LIMITS.headerBytes,
    headersTimeout: HTTP_LIMITS.headerMs,
    keepAliveTimeoutBuffer: HTTP_LIMITS.keptOpenMs - HTTP_LIMITS.keepAliveMs,
    connectionsCheckingInterval: HTTP_LIMITS.checkMs,
    // Uploads may take hours; paced-body.ts enforces a minimum rate.
    requestTimeout: 0,
    shouldUpgradeCallback: isPeerUpgrade,
  };
  const base = {
    bodyLimit: HTTP_LIMITS.bodyBytes,
    // A misspelt parameter is refused and not silently removed.
    ajv: { customOptions: { removeAdditional: false as const } },
    schemaController: { compilersFactory: SCHEMA_COMPILERS },
    connectionTimeout: options.idleMs ?? HTTP_LIMITS.idleMs,
    keepAliveTimeout: HTTP_LIMITS.keepAliveMs,
    requestTimeout: 0,
    forceCloseConnections: "idle" as const,
    trustProxy: proxyTrust(options.forwardedBy),
    genReqId: (request: { readonly headers: Record<string, unknown> }) => requestId(request.headers[REQUEST_ID_HEADER]),
    rewriteUrl: (request: IncomingMessage) => {
      const url = routedUrl(request, pathPrefix);
      // Routes never see the prefix.
      Object.assign(request, { url, originalUrl: url });
      request.method = routableMethod(intendedMethod(request));
      return routableUrl(url);
    },
    routerOptions: { maxParamLength: HTTP_LIMITS.headerBytes, ignoreTrailingSlash: false },
    return503OnClosing: false,
    // Plugins only add routes and wait for nothing. A timer for each of them slows down the start.
    pluginTimeout: 0,
    clientErrorHandler: handleClientError,
    frameworkErrors: (error: Error, request: FastifyRequest, reply: FastifyReply) => {
      sendProblem(request, reply, toProblem(error));
    },
  };
  const app = (options.tls === undefined
    ? Fastify({ ...base, http })
    : Fastify({ ...base, https: { ...http, ...tlsOptions(options.tls) } })) as unknown as FastifyInstance;
  // Without this, Node sends "100 Continue" before the request is checked.
  app.server.on("checkContinue", (request, response) => app.server.emit("request", request, response));
  routeUpgrades(app.server);
  addLinks(app, publicUrl, pathPrefix);
  app.decorate("metrics", options.metrics);
  app.decorate("proxies", { forwardedBy: options.forwardedBy });
  app.decorateRequest("hasReplayHost", options.hasReplayHost === true);
  addHooks(app, options);
  limitBodyTime(app, options.bodyMs ?? HTTP_LIMITS.bodyMs);
  return app;
}

function requestId(offered: unknown): string {
  return isRequestId(offered) ? offered : randomUUID();
}

function addHooks(app: FastifyInstance, { logger, metrics, listener, work }: AppOptions): void {
  app.addHook("onRequest", (request, reply, done) => {
    reply.raw.setMaxListeners(RESPONSE_LISTENERS);
    trackClient(request, reply);
    const end = work?.begin(() => reply.raw.headersSent);
    if (end !== undefined) reply.raw.once("close", end);
    reply.header("ASFP-Request-Id", request.id);
    reply.header("X-Content-Type-Options", "nosniff");
    done();
  });
  app.addHook("onSend", (_request, reply, payload, done) => {
    completeCacheControl(reply);
    // JSON ends with a line feed, so that a terminal shows its prompt on a new line and tools count the last line.
    const isText = typeof payload === "string" && payload !== "";
    const isJson = isText && /^application\/(problem\+)?json\b/.test(String(reply.getHeader("content-type")));
    done(null, isJson ? `${payload}\n` : payload);
  });
  app.addHook("onResponse", async (request, reply) => {
    metrics.observe({
      listener,
      method: request.method,
      route: request.routeOptions.url ?? "none",
      status: reply.statusCode,
      seconds: reply.elapsedTime / 1000,
    });
  });
  app.setErrorHandler((error, request, reply) => {
    const problem = toProblem(error);
    if (isFailure(problem) && !isClientGone(request, error)) {
      metrics.failed(problem.code);
      // Members keep asking each other for a damaged file, which was logged when it was found.
      const level = isMemberCall(request) && isFileFault(error) ? "debug" : "error";
      logger[level](
        { err: problem.cause ?? problem, requestId: request.id, route: request.routeOptions.url },
        "request failed",
      );
    }
    if (isMemberCall(request) && isMalformed({ code: problem.code, detail: problem.message })) {
      const { code, message: detail } = problem;
      logger.warn({ route: request.routeOptions.url, code, detail }, MALFORMED_LOG.received);
    }
    return sendProblem(request, reply, problem);
  });
  app.setNotFoundHandler((request, reply) =>
    sendProblem(
      request,
      reply,
      new HttpProblem("not-found", `see ${linkTo(request, "/api/v1/openapi.json")} for what is here`),
    ),
  );
}

/** These routes authenticate their caller before they read a request, so strangers cannot fill the log. */
function isMemberCall({ routeOptions, headers }: FastifyRequest): boolean {
  return routeOptions.url?.startsWith(`${MEMBERS_PATH}/`) === true && headers["user-agent"] === USER_AGENT;
}

/** Bodies up to this size are drained, so that the client is still connected to read the response. */
const DRAIN_BYTES = 1024 * 1024;
/**
 * After an early rejection, a larger body is drained for this long. Closing the connection immediately would lose the
 * response, because the client is still sending.
 */
const LINGER_MS = 3_000;

const CONTENT_HEADERS = [
  "content-length",
  "content-encoding",
  "content-disposition",
  "etag",
  "repr-digest",
  "cache-control",
  "location",
  "refresh",
];

export function sendProblem(request: FastifyRequest, reply: FastifyReply, problem: HttpProblem): FastifyReply {
  const { status } = PROBLEMS[problem.code];
  // Set again, because a request with an unparsable URL skips the hooks.
  reply.header("ASFP-Request-Id", request.id);
  // A 426 response must have an `Upgrade` header.
  if (status === 426) reply.header("upgrade", problem.code === "websocket-required" ? "websocket" : "TLS/1.3");
  if (status === 401) reply.header("www-authenticate", 'Bearer realm="archive"');
  if (problem.retryAfterMs !== undefined) reply.header("retry-after", String(Math.ceil(problem.retryAfterMs / 1000)));
  if (!request.raw.complete && request.method !== "GET" && request.method !== "HEAD") drain(request, reply, problem);
  // These headers were set for the response that failed.
  for (const name of CONTENT_HEADERS) reply.removeHeader(name);
  const missing = problem.code === "capture-unknown" ? reportArchives(reply) : [];
  if (wantsPage(request) || isRefusedLink(request, status)) {
    const page = {
      code: problem.code,
      status,
      detail: problem.message,
      path: request.originalUrl,
      requestId: request.id,
      missing,
    };
    return sendPage(reply.code(status), (language) => problemPage(page, language));
  }
  reply.header("cache-control", PRIVATE);
  return reply.code(status).type(PROBLEM_TYPE).serializer(JSON.stringify).send(problemDocument(problem, request.id));
}

function drain(request: FastifyRequest, reply: FastifyReply, { code }: HttpProblem): void {
  // Fastify would close the connection at once after a body that exceeds the limit of its route.
  const wouldClose = code === "payload-too-large" && reply.getHeader("connection") === "close";
  if (wouldClose) {
    reply.removeHeader("connection");
    request.raw.unpipe().resume();
  }
  const bytes = Number(request.headers["content-length"] ?? Number.POSITIVE_INFINITY);
  if (wouldClose || bytes > DRAIN_BYTES) closeAfterLinger(request);
}

/** Limits the time in which the rest of a rejected body is drained. */
export function closeAfterLinger({ raw }: FastifyRequest): void {
  const timer = setTimeout(() => {
    if (!raw.complete) raw.destroy();
  }, LINGER_MS);
  raw.once("close", () => clearTimeout(timer));
}

const lingering = new WeakSet<Socket>();

/** Handles errors of Node's HTTP parser. There is no request object yet, so the response is written directly. */
function handleClientError(error: NodeJS.ErrnoException, socket: Socket): void {
  // The parser reports its error again for each further chunk of the rejected request.
  if (lingering.has(socket) && error.code?.startsWith("HPE_") === true) return;
  if (!socket.writable || error.code === "ECONNRESET") {
    socket.destroy(error);
    return;
  }
  const code = clientErrorCode(error.code);
  const { status, title } = PROBLEMS[code];
  const id = randomUUID();
  const body = `${JSON.stringify(problemDocument(new HttpProblem(code, title), id))}\n`;
  socket.end(
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ""}\r\nContent-Type: ${PROBLEM_TYPE}\r\nASFP-Request-Id: ${id}\r\n` +
      `Cache-Control: ${PRIVATE}\r\nContent-Length: ${Buffer.byteLength(body)}\r\nConnection: close\r\n\r\n${body}`,
  );
  lingering.add(socket);
  const timer = setTimeout(() => socket.destroy(), LINGER_MS);
  socket.once("close", () => clearTimeout(timer));
}

function clientErrorCode(code: string | undefined): ProblemCode {
  if (code === "HPE_HEADER_OVERFLOW") return "headers-too-large";
  if (code === "ERR_HTTP_REQUEST_TIMEOUT") return "request-timeout";
  return "bad-request";
}
