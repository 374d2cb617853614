/**
 * Follows the version of what each peer shows to this node, over one open response per peer. The version counts as
 * known only while that response is open and its last line is recent, so silence ends the use of cached results.
 */

import Value from "typebox/value";
import { MAX_SEARCH_PEERS } from "../../contract/documents/search-peers.ts";
import { READ, VersionLineSchema } from "../../protocol/read-messages.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";
import { LineReader } from "./line-reader.ts";

/** A peer whose version was not needed for this long is no longer followed. */
const IDLE_MS = 600_000;
/** Between two attempts to follow a peer. */
const RETRY_MS = 10_000;
const LINE_BYTES = 1_024;
/** A peer that floods this node with lines is no longer followed. */
const LINES = { perSecond: 20, burst: 100 } as const;

interface Watch {
  readonly ended: AbortController;
  readonly startedMs: number;
  usedMs: number;
  confirmed?: { readonly version: string; readonly untilMs: number };
}

export class PeerVersions {
  readonly #calls: Pick<PeerCalls, "stream">;
  readonly #monotonicMs: () => number;
  readonly #watches = new Map<string, Watch>();
  #isClosed = false;

  constructor(calls: Pick<PeerCalls, "stream">, monotonicMs: () => number) {
    this.#calls = calls;
    this.#monotonicMs = monotonicMs;
  }

  /** @returns `undefined` if it is not known now */
  of(nodeId: string): string | undefined {
    const watch = this.#watches.get(nodeId);
    if (watch === undefined || watch.ended.signal.aborted) return undefined;
    const { confirmed } = watch;
    watch.usedMs = this.#monotonicMs();
    return confirmed !== undefined && watch.usedMs < confirmed.untilMs ? confirmed.version : undefined;
  }

  /** Has no effect if the peer is already followed. */
  follow(nodeId: string): void {
    const nowMs = this.#monotonicMs();
    for (const [id, { ended, startedMs }] of this.#watches) {
      if (ended.signal.aborted && nowMs - startedMs >= RETRY_MS) this.#watches.delete(id);
    }
    if (this.#isClosed || this.#watches.has(nodeId) || this.#watches.size >= MAX_SEARCH_PEERS) return;
    const watch: Watch = { ended: new AbortController(), startedMs: nowMs, usedMs: nowMs };
    this.#watches.set(nodeId, watch);
    const silence = setTimeout(() => watch.ended.abort(), READ.leaseMs).unref();
    void this.#read(nodeId, watch, silence)
      // Whatever the cause, the version is unknown from now on.
      .catch(() => undefined)
      .finally(() => {
        clearTimeout(silence);
        watch.ended.abort();
      });
  }

  close(): void {
    this.#isClosed = true;
    for (const { ended } of this.#watches.values()) ended.abort();
  }

  async #read(nodeId: string, watch: Watch, silence: NodeJS.Timeout): Promise<void> {
    const response = await this.#calls.stream(nodeId, { method: "GET", path: READ.paths.version }, watch.ended.signal);
    const lines = new LineReader(response.body);
    for (let count = 0; ; count += 1) {
      const line = await lines.json(LINE_BYTES);
      if (response.status !== 200 || !Value.Check(VersionLineSchema, line)) return;
      const nowMs = this.#monotonicMs();
      const isFlood = count > LINES.burst + (LINES.perSecond * (nowMs - watch.startedMs)) / 1_000;
      if (isFlood || nowMs - watch.usedMs > IDLE_MS) return;
      // Counted from when the line was written at the earliest, so that a delay on the way does not extend the lease.
      const writtenMs = Math.min(nowMs, watch.startedMs + line.elapsed_ms);
      watch.confirmed = { version: line.version, untilMs: writtenMs + READ.leaseMs };
      silence.refresh();
    }
  }
}
