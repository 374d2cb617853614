/**
 * Client for the pods' admin port: mutual TLS 1.3, connecting to the pod's IP address with its DNS name as server name.
 *
 * Every call has a deadline. Nothing is retried here; the poller retries on its schedule.
 */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import { Agent, request } from "node:https";
import { createSecureContext } from "node:tls";
import {
  ADMIN_CONTRACT,
  ADMIN_PATHS,
  type AdminDeparture,
  AdminDepartureSchema,
  type AdminStatus,
  AdminStatusSchema,
  type ConfirmationRequest,
  type ConfirmationResponse,
  ConfirmationResponseSchema,
  membersOf,
  type StopQuestion,
  type StopResponse,
  StopResponseSchema,
} from "@archivestream/node/contract";
import { Value } from "typebox/value";
import { AdminError } from "./errors.ts";
import { REPORT_SCHEMAS, type ReportPage, type Reports } from "./reports.ts";

/** PEM texts: our client certificate, and the CAs that we trust. A new object causes new connections. */
export interface AdminCredentials {
  readonly key: string;
  readonly certificate: string;
  readonly ca: string;
}

export interface AdminTarget {
  /** `namespace/name`, for messages. */
  readonly pod: string;
  readonly address: string;
  readonly port: number;
  readonly serverName: string;
}

export type StatusResponse = "unchanged" | { readonly etag: string | undefined; readonly status: AdminStatus };
/** `unknown`: the pod does not know the page. */
export type ReportResponse<P extends ReportPage> =
  "unchanged" | "unknown" | { readonly etag: string | undefined; readonly report: Reports[P] };
/** The result of a push: accepted, not newer than the pod's document, or rejected as invalid. */
export type PushOutcome = "taken" | "not-newer" | "refused";

const DEADLINE_MS = 5_000;
/** Pods are polled about once a minute, so keeping sockets open in between would waste resources on both sides. */
const KEEP_ALIVE_MS = 8_000;
/**
 * A resumed TLS session authenticates the pod with less CPU time than a full handshake,
 * and polls are most of an idle operator's work. Each keeps 10 kB of memory. Pods accept a session
 * for five minutes, so sessions are of no use in large clusters, where each pod is polled less often.
 */
const SESSIONS = 300;
/**
 * Without the post-quantum key exchange that OpenSSL prefers, which adds two thirds to the CPU time of a handshake. No key or
 * token is sent over these connections, so a recording is of little use later. Credentials get a connection of their own.
 */
const KEY_EXCHANGES = "X25519:P-256";
/** A status is under 16 KiB; a larger response is invalid. */
const BODY_LIMIT_BYTES = 64 * 1024;
/** 4,000 peers with long addresses. */
const REPORT_LIMIT_BYTES = 16 * 2 ** 20;
const NOT_MODIFIED = 304;
const NOT_FOUND = 404;

export class AdminClient {
  readonly #credentials: () => AdminCredentials | undefined;
  readonly #deadlineMs: number;
  readonly #keepAliveMs: number;
  #current: { readonly from: AdminCredentials; readonly agent: Agent } | undefined;

  /**
   * @param credentials - the current ones; undefined until the operator's CA exists
   * @param deadlineMs - for a whole call, from dialling to the last byte
   * @param keepAliveMs - how long an idle connection stays open
   */
  constructor(
    credentials: () => AdminCredentials | undefined,
    deadlineMs: number = DEADLINE_MS,
    keepAliveMs: number = KEEP_ALIVE_MS,
  ) {
    this.#keepAliveMs = keepAliveMs;
    this.#credentials = credentials;
    this.#deadlineMs = deadlineMs;
  }

  /**
   * @param etag - ETag of the previous response; an identical status returns `"unchanged"`
   * @throws {AdminError}
   */
  async status(target: AdminTarget, etag: string | undefined, signal: AbortSignal): Promise<StatusResponse> {
    const headers = etag === undefined ? {} : { "if-none-match": etag };
    const response = await this.#send(target, { method: "GET", path: ADMIN_PATHS.status, headers }, signal);
    if (response.status === NOT_MODIFIED && etag !== undefined) return "unchanged";
    const bad = (reason: string) => new AdminError("BAD_ANSWER", { pod: target.pod, status: response.status, reason });
    if (response.status !== 200) throw bad("status request");
    const body = parseJson(response.body);
    // Before the schema, by which the status of an older release would look like a fault.
    if ((contractOf(body) ?? ADMIN_CONTRACT) < ADMIN_CONTRACT)
      throw new AdminError("RELEASE_TOO_OLD", { pod: target.pod });
    if (!Value.Check(AdminStatusSchema, body)) throw bad("not a status document");
    return { etag: response.etag, status: body };
  }

  /**
   * One page of what the pod reports.
   *
   * @returns `"unknown"` when the pod does not have the page, as a read replica
   * @throws {AdminError}
   */
  async report<P extends ReportPage>(
    target: AdminTarget,
    page: P,
    etag: string | undefined,
    signal: AbortSignal,
  ): Promise<ReportResponse<P>> {
    const headers = etag === undefined ? {} : { "if-none-match": etag };
    const call = { method: "GET", path: ADMIN_PATHS[page], headers, limitBytes: REPORT_LIMIT_BYTES } as const;
    const response = await this.#send(target, call, signal);
    if (response.status === NOT_MODIFIED && etag !== undefined) return "unchanged";
    if (response.status === NOT_FOUND) return "unknown";
    const bad = (reason: string) => new AdminError("BAD_ANSWER", { pod: target.pod, status: response.status, reason });
    if (response.status !== 200) throw bad(`${page} request`);
    const body = parseJson(response.body);
    if (!Value.Check(REPORT_SCHEMAS[page], body)) throw bad(`not a report of ${page}`);
    return { etag: response.etag, report: body as Reports[P] };
  }

  /**
   * @param path - one of {@link ADMIN_PATHS}
   * @throws {AdminError}
   */
  async push(
    target: AdminTarget,
    path: string,
    document: string,
    signal: AbortSignal,
    { isSecret = false } = {},
  ): Promise<PushOutcome> {
    const headers = { "content-type": "application/json" };
    const { status } = await this.#send(target, { method: "PUT", path, headers, body: document, isSecret }, signal);
    const outcome = PUSH_OUTCOMES.get(status);
    if (outcome === undefined) throw new AdminError("BAD_ANSWER", { pod: target.pod, status, reason: "document push" });
    return outcome;
  }

  /**
   * Asks the node to announce its departure to its peers.
   *
   * @throws {AdminError}
   */
  async depart(target: AdminTarget, signal: AbortSignal): Promise<AdminDeparture> {
    const response = await this.#send(target, { method: "POST", path: ADMIN_PATHS.departure, headers: {} }, signal);
    const body = parseJson(response.body);
    if (response.status === 200 && Value.Check(AdminDepartureSchema, body)) return body;
    throw new AdminError("BAD_ANSWER", { pod: target.pod, status: response.status, reason: "departure request" });
  }

  /** @throws {AdminError} also if the pod does not run as the primary */
  async confirm(target: AdminTarget, asked: ConfirmationRequest, signal: AbortSignal): Promise<ConfirmationResponse> {
    const headers = { "content-type": "application/json" };
    const call = { method: "POST", path: ADMIN_PATHS.confirmation, headers, body: JSON.stringify(asked) } as const;
    const response = await this.#send(target, call, signal);
    const body = parseJson(response.body);
    if (response.status === 200 && Value.Check(ConfirmationResponseSchema, body)) return body;
    throw new AdminError("BAD_ANSWER", { pod: target.pod, status: response.status, reason: "confirmation" });
  }

  /**
   * Waits for the pod to say that it was told to stop, for at most `STOP_QUESTION_MS`.
   *
   * @throws {AdminError}
   */
  async awaitStop(target: AdminTarget, asked: StopQuestion, signal: AbortSignal): Promise<StopResponse> {
    const headers = { "content-type": "application/json" };
    const call = { method: "POST", path: ADMIN_PATHS.stopNotice, headers, body: JSON.stringify(asked) } as const;
    const response = await this.#send(target, call, signal);
    const body = parseJson(response.body);
    if (response.status === 200 && Value.Check(StopResponseSchema, body)) return body;
    throw new AdminError("BAD_ANSWER", { pod: target.pod, status: response.status, reason: "stop notice" });
  }

  close(): void {
    this.#current?.agent.destroy();
    this.#current = undefined;
  }

  async #send(target: AdminTarget, call: Call, signal: AbortSignal): Promise<Response> {
    const credentials = this.#credentials();
    if (credentials === undefined) throw new AdminError("NO_CREDENTIALS", {});
    const { key, certificate: cert, ca } = credentials;
    const agent = call.isSecret ? new Agent({ key, cert, ca, minVersion: "TLSv1.3" }) : this.#agent(credentials);
    // Not `AbortSignal.timeout`, which would keep the request in memory until it fires.
    const deadline = new AbortController();
    const timer = setTimeout(() => deadline.abort(), this.#deadlineMs);
    try {
      const outgoing = request({
        agent,
        host: target.address,
        port: target.port,
        servername: target.serverName,
        method: call.method,
        path: call.path,
        headers: { ...call.headers, host: target.serverName },
        signal: AbortSignal.any([signal, deadline.signal]),
      });
      outgoing.end(call.body);
      const [response] = (await once(outgoing, "response")) as [IncomingMessage];
      const { statusCode: status = 0, headers } = response;
      return {
        status,
        etag: headers.etag,
        body: await readBody(target.pod, response, call.limitBytes ?? BODY_LIMIT_BYTES),
      };
    } catch (cause) {
      if (cause instanceof AdminError) throw cause;
      if (deadline.signal.aborted)
        throw new AdminError("TIMEOUT", { pod: target.pod, afterMs: this.#deadlineMs }, { cause });
      const reason = reasonOf(cause);
      throw new AdminError(codeOf(reason), { pod: target.pod, reason }, { cause });
    } finally {
      clearTimeout(timer);
    }
  }

  #agent(credentials: AdminCredentials): Agent {
    if (this.#current?.from === credentials) return this.#current.agent;
    // In-flight calls finish on the old agent's connections, and it closes idle ones itself.
    const { key, certificate: cert, ca } = credentials;
    const agent = new Agent({
      // Created once: a context for each connection costs as much as its handshake, and memory until it is collected.
      secureContext: createSecureContext({ key, cert, ca, minVersion: "TLSv1.3", ecdhCurve: KEY_EXCHANGES }),
      maxCachedSessions: SESSIONS,
      keepAlive: true,
      timeout: this.#keepAliveMs,
      maxSockets: 1, // per pod
    });
    this.#current = { from: credentials, agent };
    return agent;
  }
}

interface Response {
  readonly status: number;
  readonly etag: string | undefined;
  readonly body: string;
}

interface Call {
  readonly method: "GET" | "PUT" | "POST";
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The body has credentials. */
  readonly isSecret?: boolean;
  /** Limit for the response body; default {@link BODY_LIMIT_BYTES}. */
  readonly limitBytes?: number;
}

const PUSH_OUTCOMES: ReadonlyMap<number, PushOutcome> = new Map([
  [200, "taken"],
  [409, "not-newer"],
  [422, "refused"],
]);

async function readBody(pod: string, body: AsyncIterable<Uint8Array>, limitBytes: number): Promise<string> {
  const parts: Uint8Array[] = [];
  let size = 0;
  for await (const part of body) {
    size += part.length;
    if (size > limitBytes) throw new AdminError("TOO_LARGE", { pod, limitBytes });
    parts.push(part);
  }
  return Buffer.concat(parts).toString("utf8");
}

/** @returns undefined if the body is not the status of any release */
function contractOf(body: unknown): number | undefined {
  const { nodeID, contract, settings } = membersOf(body);
  if (typeof nodeID !== "string") return undefined;
  if (typeof contract === "number") return contract;
  return membersOf(settings)["captureOptions"] === undefined ? 0 : 1;
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined; // reported by schema validation
  }
}

/** Error codes from OpenSSL and Node's own checks: <https://nodejs.org/api/tls.html#x509-certificate-error-codes>. */
const TLS_REASON = /^(ERR_(TLS|SSL)_|CERT_|SELF_SIGNED_|DEPTH_ZERO_|UNABLE_TO_|INVALID_(CA|PURPOSE))|^EPROTO$/;
/** The other side disconnected, or does not speak HTTP. */
const CUT_REASON = /^(ECONNRESET|EPIPE|ERR_STREAM_PREMATURE_CLOSE|HPE_.*)$/;

function codeOf(reason: string): "TLS_FAILED" | "CUT" | "UNREACHABLE" {
  if (TLS_REASON.test(reason)) return "TLS_FAILED";
  return CUT_REASON.test(reason) ? "CUT" : "UNREACHABLE";
}

function reasonOf(cause: unknown): string {
  if (!(cause instanceof Error)) return "unknown";
  return "code" in cause && typeof cause.code === "string" ? cause.code : cause.message;
}
