/** One long poll for each peer, shared by all mirrors that follow it, so that they do not use up its connections. */
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { background } from "../../../platform/scheduling/background.ts";
import type { RecordCalls } from "./record-calls.ts";

interface Watch {
  readonly state: string;
  readonly next: Promise<string | undefined>;
  readonly ended: AbortController;
  waiting: number;
}

/** A peer that responds at once must not make its mirrors spin. */
const MIN_POLL_MS = 200;

export class PeerWatches {
  readonly #calls: Pick<RecordCalls, "nextState">;
  readonly #watches = new Map<string, Watch>();

  constructor(calls: Pick<RecordCalls, "nextState">) {
    this.#calls = calls;
  }

  /** @returns whether the peer has confirmed, after a wait, that it is still in this state */
  async isUnchanged(peer: string, state: string, signal: AbortSignal): Promise<boolean> {
    signal.throwIfAborted();
    const watch = this.#watches.get(peer) ?? this.#begin(peer, state);
    // One of the two states is outdated.
    if (watch.state !== state) return background.pause(MIN_POLL_MS, { signal }).then(() => false);
    watch.waiting += 1;
    try {
      return (await unlessAborted(watch.next, signal)) === state;
    } finally {
      watch.waiting -= 1;
      if (watch.waiting === 0) this.#end(peer, watch);
    }
  }

  #begin(peer: string, state: string): Watch {
    const ended = new AbortController();
    const next = Promise.all([this.#calls.nextState(peer, state, ended.signal), background.pause(MIN_POLL_MS)])
      .then(([found]) => found)
      .finally(() => this.#end(peer, watch));
    const watch: Watch = { state, next, ended, waiting: 0 };
    this.#watches.set(peer, watch);
    return watch;
  }

  #end(peer: string, watch: Watch): void {
    if (this.#watches.get(peer) === watch) this.#watches.delete(peer);
    watch.ended.abort();
  }
}
