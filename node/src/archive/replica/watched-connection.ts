/**
 * A replica's connection to the primary. A frozen or cut-off primary closes no connection, and silence is normal in a long
 * poll or while an upload is indexed. So the primary is probed, and all requests end when it has stopped responding.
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
 * The time limit of a probe. It is shorter than that for connecting, so that a silent primary makes the probe time out, and
 * not fail.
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
        // A first probe that is refused is no silence: a stopping primary refuses new connections, but still completes its
        // running requests.
        if (missed === 0 && !timeout.aborted) return false;
      }
    }
    return true;
  }
}
