/** Follows the reports that one other member has of one campaign. */
import type { PeerWatches } from "../../../federation/mirrors/records/peer-watches.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { type Backoff, backoffMs } from "../../../platform/scheduling/backoff.ts";
import type { ReportIntake } from "./report-intake.ts";

export interface PollParts {
  readonly intake: Pick<ReportIntake, "pull">;
  readonly watches: Pick<PeerWatches, "isUnchanged">;
  /** Called when one of the public members may have changed. */
  readonly polled: () => void;
  readonly unreachable: (peer: string, error: unknown) => void;
}

/** A member that joins or returns asks this archive itself, which ends the wait. */
const RETRY: Backoff = { firstMs: 250, maxMs: 30_000, jitter: 0.25 };
/** Connections need a moment after a start. */
const ATTEMPTS = 3;
/** Between two requests, whatever the peer does. */
const PAUSE_MS = 50;

export class MemberPoll {
  readonly #peer: string;
  readonly #parts: PollParts;
  #since: string | undefined;
  #failures = 0;
  /** Ends the present wait. */
  #waiting = new AbortController();
  #needsAll = false;
  #hasOutcome = false;
  #seen: number | undefined;

  constructor(peer: string, parts: PollParts) {
    this.#peer = peer;
    this.#parts = parts;
  }

  /** It has given all its reports once, or has none, or cannot be reached. */
  get hasOutcome(): boolean {
    return this.#hasOutcome;
  }

  /** The version of this archive's status that it had at its last response; `undefined` if it cannot be reached. */
  get seen(): number | undefined {
    return this.#seen;
  }

  /** Call it when the peer is known to be running. */
  wake(): void {
    if (this.#failures > 0) this.#waiting.abort();
  }

  /** Call it when reports that were skipped may be wanted now. */
  askForAll(): void {
    this.#needsAll = true;
    if (this.#failures === 0) this.#waiting.abort();
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      this.#waiting = new AbortController();
      await this.#pull(signal);
      if (signal.aborted) return;
      this.#parts.polled();
      const rest = (ms: number) => background.pause(ms, { signal }).catch(() => undefined);
      await rest(this.#failures === 0 ? PAUSE_MS : RETRY.firstMs);
      const woken = this.#waiting.signal;
      // A failed wait is followed by a request, which shows whether the peer can be reached.
      await this.#wait(AbortSignal.any([signal, woken])).catch(() => rest(woken.aborted ? 0 : RETRY.firstMs));
    }
  }

  async #pull(signal: AbortSignal): Promise<void> {
    if (this.#needsAll) this.#since = undefined;
    this.#needsAll = false;
    try {
      const summary = await this.#parts.intake.pull(this.#peer, this.#since, signal);
      [this.#since, this.#seen] = [summary?.state, summary?.seen];
      this.#failures = summary === undefined ? this.#failures + 1 : 0;
      this.#hasOutcome = true;
    } catch (error) {
      this.#failures += 1;
      this.#seen = undefined;
      this.#hasOutcome ||= this.#failures >= ATTEMPTS;
      if (this.#failures === ATTEMPTS && !signal.aborted) this.#parts.unreachable(this.#peer, error);
    }
  }

  async #wait(signal: AbortSignal): Promise<void> {
    const state = this.#since;
    if (this.#failures > 0 || state === undefined)
      return background.pause(backoffMs(RETRY, this.#failures), { signal });
    for (let isUnchanged = true; isUnchanged; )
      isUnchanged = await this.#parts.watches.isUnchanged(this.#peer, state, signal);
  }
}
