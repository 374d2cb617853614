/** Follows the reports that one other member has of one campaign. */
import {
  type Cursor,
  cursorOf,
  type OpenWatch,
  type PeerWatches,
  pause,
} from "../../../../federation/documents/peer-watches.ts";
import { anySignal } from "../../../../platform/lifecycle/any-signal.ts";
import { type Backoff, backoffMs } from "../../../../platform/scheduling/backoff.ts";
import { CAMPAIGN_REPORTS } from "../../../../protocol/campaign-report-messages.ts";
import type { Outage } from "./campaign-statuses.ts";
import type { ReportIntake } from "./report-intake.ts";

export interface PollParts {
  readonly intake: Pick<ReportIntake, "pull">;
  readonly watches: Pick<PeerWatches, "open">;
  /** Called when one of the public members may have changed. */
  readonly polled: () => void;
  /** Called when `outage` has changed. */
  readonly outageChanged: () => void;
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
  #cursor: Cursor | undefined;
  /** It stays open between two waits, because ending a long poll ends its connection. */
  #open: OpenWatch | undefined;
  #failures = 0;
  /** Ends the present wait. */
  #waiting = new AbortController();
  #needsAll = false;
  #hasOutcome = false;
  #seen: number | undefined;
  #wasReached = false;
  #outage: Outage | undefined;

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

  get outage(): Outage | undefined {
    return this.#outage;
  }

  get isFailing(): boolean {
    return this.#failures > 0;
  }

  /** Forgets that the peer could not be reached, and asks it at once. */
  tryAgain(): void {
    if (this.isFailing) this.#hasOutcome = false;
    this.wake();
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
      if (signal.aborted) break;
      this.#noteOutage();
      this.#parts.polled();
      await pause(this.#failures === 0 ? PAUSE_MS : RETRY.firstMs, signal);
      await this.#wait(anySignal([signal, this.#waiting.signal]));
    }
    this.#open?.[Symbol.dispose]();
  }

  async #pull(signal: AbortSignal): Promise<void> {
    if (this.#needsAll) this.#since = undefined;
    this.#needsAll = false;
    try {
      const summary = await this.#parts.intake.pull(this.#peer, this.#since, signal);
      [this.#since, this.#seen] = [summary?.state, summary?.seen];
      this.#cursor = summary && cursorOf(summary, CAMPAIGN_REPORTS.waitPath);
      this.#failures = summary === undefined ? this.#failures + 1 : 0;
      this.#hasOutcome = true;
    } catch (error) {
      this.#failures += 1;
      this.#seen = undefined;
      this.#hasOutcome ||= this.#failures >= ATTEMPTS;
      if (this.#failures === ATTEMPTS && !signal.aborted) this.#parts.unreachable(this.#peer, error);
    }
  }

  #noteOutage(): void {
    this.#wasReached ||= this.#failures === 0;
    const isOut = this.#failures >= ATTEMPTS;
    if (isOut === (this.#outage !== undefined)) return;
    this.#outage = isOut ? { at: performance.now(), wasReached: this.#wasReached } : undefined;
    this.#parts.outageChanged();
  }

  /** A failed poll is followed by a request, which shows whether the peer can be reached. */
  async #wait(signal: AbortSignal): Promise<void> {
    const cursor = this.#failures > 0 ? undefined : this.#cursor;
    const before = this.#open;
    this.#open = cursor && this.#parts.watches.open(this.#peer, cursor.path);
    before?.[Symbol.dispose]();
    if (cursor === undefined) await pause(backoffMs(RETRY, this.#failures), signal);
    else await this.#open?.watch.isUnchanged(cursor.tag, signal);
  }
}
