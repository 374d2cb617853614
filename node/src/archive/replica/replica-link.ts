/** The primary's client for one read replica: sends it reads of peers, and tracks whether it responds. */
import { messageOf } from "../../contract/coded-error.ts";
import { MEMBER_PATHS, type MemberCredentials } from "../../model/replicas/member-api.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { MemberConnection } from "../../platform/outgoing/member-connection.ts";
import { backoffMs } from "../../platform/scheduling/backoff.ts";
import type { MemberState } from "./member-state.ts";

export interface ReplicaLinkParts {
  readonly connect: (url: string) => Pick<MemberConnection, "request" | "close">;
  readonly credentials: MemberCredentials;
  readonly logger: Pick<Logger, "warn">;
  readonly monotonicMs: () => number;
}

export interface ReadKind {
  /** The last part of the path at the replica. */
  readonly name: string;
  /** Whether it reads the full-text index. */
  readonly needsText: boolean;
}

const RETRY = { firstMs: 500, maxMs: 10_000 } as const;
const PROBE_MS = 5_000;
/** A replica that was in use stays so for this long while it is probed. */
const PROBE_GRACE_MS = 100;
/** A replica that is behind gets no reads of the refused kind for this long. */
const BEHIND_MS = 100;

export class ReplicaLink {
  readonly url: string;
  readonly #parts: ReplicaLinkParts;
  readonly #connection: ReturnType<ReplicaLinkParts["connect"]>;
  /** By kind of read: a slow bucket, for example, does not affect searches. */
  readonly #pauses = new Map<string, { readonly untilMs: number; readonly failures: number }>();
  /** With the credentials that the last probe confirmed. Absent: the replica gets no reads. */
  #headers: Readonly<Record<string, string>> | undefined;
  #nextProbeMs = 0;
  #probeStartedMs: number | undefined;
  #failedProbes = 0;
  #answeredMs = Number.NEGATIVE_INFINITY;
  #running = 0;

  constructor(url: string, parts: ReplicaLinkParts) {
    this.url = url;
    this.#parts = parts;
    this.#connection = parts.connect(url);
  }

  get running(): number {
    return this.#running;
  }

  /** When it last answered a read. */
  get answeredMs(): number {
    return this.#answeredMs;
  }

  /** Probes an unavailable replica in the background, so that no peer waits for it. */
  isAvailableFor({ name }: ReadKind): boolean {
    const nowMs = this.#parts.monotonicMs();
    if (nowMs - (this.#probeStartedMs ?? nowMs) > PROBE_GRACE_MS) return false;
    if (this.#headers !== undefined) return nowMs >= (this.#pauses.get(name)?.untilMs ?? 0);
    if (nowMs >= this.#nextProbeMs) void this.#probe();
    return false;
  }

  /**
   * @returns the body for the peer, or `undefined` if the replica is not in this state
   * @throws {PeerError}, or the signal's reason
   */
  async read({ name }: ReadKind, input: object, state: MemberState, signal: AbortSignal): Promise<Buffer | undefined> {
    this.#running += 1;
    try {
      const request = { method: "POST", path: `${MEMBER_PATHS.reads}/${name}`, headers: this.#headers ?? {} };
      const response = await this.#connection.request({ ...request, body: JSON.stringify({ state, input }) }, signal);
      const body = Buffer.concat(await response.body.toArray());
      if (response.status === 204) {
        this.#pauses.set(name, { untilMs: this.#parts.monotonicMs() + BEHIND_MS, failures: 0 });
        return undefined;
      }
      if (response.status !== 200) throw new PeerError("BAD_ANSWER", { reason: `HTTP ${response.status}` });
      this.#pauses.delete(name);
      this.#answeredMs = this.#parts.monotonicMs();
      return body;
    } catch (error) {
      // Also after an abort: a replica that hangs would go unnoticed if all peers gave up before the primary does.
      if (this.#headers !== undefined) void this.#probe();
      throw error;
    } finally {
      this.#running -= 1;
    }
  }

  /** The replica gets no reads of this kind for a while. */
  suspend({ name }: ReadKind, reason: string): void {
    const nowMs = this.#parts.monotonicMs();
    const { untilMs = 0, failures = 0 } = this.#pauses.get(name) ?? {};
    if (nowMs < untilMs) return;
    this.#pauses.set(name, { untilMs: nowMs + backoffMs(RETRY, failures + 1), failures: failures + 1 });
    if (failures > 0) return;
    this.#parts.logger.warn(
      { replica: this.url, kind: name, reason },
      "a read replica did not answer a peer's request",
    );
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  async #probe(): Promise<void> {
    if (this.#probeStartedMs !== undefined) return;
    this.#probeStartedMs = this.#parts.monotonicMs();
    try {
      const headers = await this.#parts.credentials();
      const request = { method: "GET", path: MEMBER_PATHS.reads, headers };
      const { status, body } = await this.#connection.request(request, AbortSignal.timeout(PROBE_MS));
      await body.dump();
      if (status !== 204) throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status}` });
      this.#headers = { ...headers, "content-type": "application/json" };
      this.#failedProbes = 0;
    } catch (error) {
      this.#failed(messageOf(error));
    } finally {
      this.#probeStartedMs = undefined;
    }
  }

  #failed(reason: string): void {
    this.#headers = undefined;
    this.#failedProbes += 1;
    this.#nextProbeMs = this.#parts.monotonicMs() + backoffMs(RETRY, this.#failedProbes);
    if (this.#failedProbes > 1) return;
    this.#parts.logger.warn(
      { replica: this.url, reason },
      "a read replica gets no requests of peers until it responds",
    );
  }
}
