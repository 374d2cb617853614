/**
 * A replica's connection to the primary, which ends its requests when the primary stops responding. A frozen or cut-off primary
 * does not close connections. A time limit on each request would not do, because a long poll, or an upload that is being
 * indexed, is silent for long. So the replica regularly sends a separate health request, the probe.
 */
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import {
  MemberConnection,
  type MemberRequest,
  type MemberResponse,
} from "../../platform/outgoing/member-connection.ts";
import { background } from "../../platform/scheduling/background.ts";

const PROBE = { method: "GET", path: "/healthz", headers: {} };
const PAUSE_MS = 5_000;
/**
 * The time limit of a probe (a health request to the primary). It is shorter than the limit for connecting, so that a silent
 * primary always shows as a timeout of the probe. A connection error would be mistaken for a refusal by a live primary.
 */
const RESPONSE_MS = 4_000;
const MISSED_PROBES = 4;

export class WatchedConnection extends MemberConnection {
  readonly #closed = new AbortController();
  #silence = new AbortController();
  #watching: Promise<void> | undefined;

  override request(request: MemberRequest, signal: AbortSignal): Promise<MemberResponse> {
    this.#watching ??= this.#watch(this.#closed.signal);
    return super.request(request, anySignal([signal, this.#silence.signal]));
  }

  override async close(): Promise<void> {
    this.#closed.abort();
    await Promise.all([super.close(), this.#watching]);
  }

  async #watch(signal: AbortSignal): Promise<void> {
    for (;;) {
      await background.pause(PAUSE_MS, { signal, ref: false }).catch(() => undefined);
      if (signal.aborted) return;
      if (!(await this.#isSilent())) continue;
      this.#silence.abort(
        new PeerError("UNREACHABLE", { endpoint: "the primary", reason: "it has stopped responding" }),
      );
      this.#silence = new AbortController();
      this.closeUpgraded();
    }
  }

  async #isSilent(): Promise<boolean> {
    for (let missed = 0; missed < MISSED_PROBES; missed += 1) {
      const timeout = AbortSignal.timeout(RESPONSE_MS);
      try {
        await (await super.request(PROBE, timeout)).body.dump();
        return false;
      } catch {
        // If the first health request fails before its timeout, the primary does not count as silent. It may be shutting down:
        // it then refuses new connections, but still completes the running requests, which must not be aborted.
        if (missed === 0 && !timeout.aborted) return false;
      }
    }
    return true;
  }
}
