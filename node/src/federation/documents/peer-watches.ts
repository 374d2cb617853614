/**
 * One long poll for each peer, shared by everything that follows a document of it. It also retries a peer that does not
 * respond, so that the followers need not.
 */
import { untilAborted } from "../../platform/lifecycle/unless-aborted.ts";
import { isPeerError } from "../../platform/outgoing/errors.ts";
import { background } from "../../platform/scheduling/background.ts";
import { type Backoff, backoffMs } from "../../platform/scheduling/backoff.ts";
import { DOCUMENTS, type WaitResponse, WaitResponseSchema } from "../../protocol/document-messages.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";
import { documentCalls, routeOf } from "./document-calls.ts";

/** Where to wait for a change of a document, and what stands for it there. */
export interface Cursor {
  readonly path: string;
  readonly tag: string;
}

/** @param path - of the long poll for this kind of document, which is all that a release without tags has */
export const cursorOf = ({ state, tag }: { readonly state: string; readonly tag?: string }, path: string): Cursor =>
  tag === undefined ? { path, tag: state } : { path: DOCUMENTS.waitPath, tag };

type Poll = (state: string, signal: AbortSignal) => Promise<WaitResponse | undefined>;

/** A change reaches the followers within seconds after the peer is back or has admitted this archive. */
export const PEER_RETRY: Backoff = { firstMs: 250, maxMs: 4_000, jitter: 0.25 };
/** A peer that responds at once must not make this archive spin. */
const MIN_POLL_MS = 200;
/** With more polls than this, each lasts longer. That halves their cost, and a silent peer is noticed 15 seconds later. */
const MANY_POLLS = 16;
const LONG_LIMIT_MS = 60_000;
/** After a long poll has broken off late. */
const SHORT_POLLS_MS = 3_600_000;
const WAIT = routeOf(DOCUMENTS.waitPath, WaitResponseSchema, DOCUMENTS.responseBytes);

const UNUSABLE = new Error("the peer cannot tell what has changed");

function outcomeOf(error: unknown): PeerWatch["outcome"] {
  if (error === UNUSABLE) return "unsupported";
  if (isPeerError(error, ["NOT_TRUSTED"])) return "not-a-peer";
  return isPeerError(error, ["NOT_ADMITTED"]) ? "refused" : "failed";
}

export class PeerWatch {
  /**
   * Of the last poll. `refused`: the peer does not admit this archive. `not-a-peer`: this archive does not admit it.
   * `unsupported`: its response was of no use.
   */
  outcome: "responded" | "failed" | "refused" | "not-a-peer" | "unsupported" | undefined;
  respondedMs = 0;
  #state = "";
  #tags: ReadonlySet<string> = new Set();
  readonly #listeners = new Set<() => void>();

  /** Changes when the peer has other documents for this archive, or begins or ceases to respond. */
  get news(): string {
    return `${this.outcome} ${this.#state}`;
  }

  /** Resolves after the first poll that makes the condition true, or when the signal aborts. */
  async until(isDone: () => boolean, signal: AbortSignal): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    const listener = () => (isDone() ? resolve() : undefined);
    this.#listeners.add(listener);
    await untilAborted(promise, signal);
    this.#listeners.delete(listener);
  }

  /**
   * Waits until the document may have changed or the signal aborts, or else until a poll ends after `forMs`.
   *
   * @returns whether nothing says that it has changed
   */
  async isUnchanged(tag: string, signal: AbortSignal, forMs = Number.POSITIVE_INFINITY): Promise<boolean> {
    const isGone = () => this.outcome === "responded" && !this.#tags.has(tag);
    // The tag may be newer than the last poll.
    if (isGone()) await pause(MIN_POLL_MS, signal);
    if (isGone()) return false;
    const endMs = performance.now() + forMs;
    let hasChanged = false;
    await this.until(() => {
      hasChanged ||= this.outcome !== "responded" || isGone();
      return hasChanged || performance.now() >= endMs;
    }, signal);
    return !hasChanged;
  }

  async run(poll: Poll, signal: AbortSignal): Promise<void> {
    for (let failures = 0; !signal.aborted;) {
      const startedMs = performance.now();
      this.outcome = await poll(this.#state, signal).then((response) => this.#take(response), outcomeOf);
      failures = this.outcome === "responded" ? 0 : failures + 1;
      // No peer is in this state, so the next poll shows at once whether it is back.
      if (failures > 0) this.#state = "";
      for (const listener of this.#listeners) listener();
      const restMs = failures > 0 ? backoffMs(PEER_RETRY, failures) : startedMs + MIN_POLL_MS - performance.now();
      if (restMs > 0) await pause(restMs, signal);
    }
  }

  #take(response: WaitResponse | undefined): PeerWatch["outcome"] {
    if (response === undefined) return "unsupported";
    if (response.state !== this.#state) this.#tags = new Set(response.tags ?? [response.state]);
    this.#state = response.state;
    this.respondedMs = Date.now();
    return "responded";
  }
}

/** The peer is polled until all who use it have disposed of this. */
export interface OpenWatch extends Disposable {
  readonly watch: PeerWatch;
}

export class PeerWatches {
  /** False if the peer is known to be of a release without tags. */
  readonly mayHaveTags: (peer: string) => boolean;
  readonly #get: ReturnType<typeof documentCalls>;
  readonly #open = new Map<string, { readonly watch: PeerWatch; readonly ended: AbortController; users: number }>();
  readonly #listeners = new Set<() => void>();

  constructor(calls: Pick<PeerCalls, "json">, mayHaveTags: (peer: string) => boolean) {
    this.#get = documentCalls(calls, () => UNUSABLE);
    this.mayHaveTags = mayHaveTags;
  }

  open(peer: string, path: string): OpenWatch {
    const key = `${peer} ${path}`;
    const open = this.#open.get(key) ?? { watch: new PeerWatch(), ended: new AbortController(), users: 0 };
    this.#open.set(key, open);
    open.users += 1;
    if (open.users === 1) void open.watch.run(this.#pollOf(peer, path), open.ended.signal);
    return {
      watch: open.watch,
      [Symbol.dispose]: () => {
        open.users -= 1;
        if (open.users > 0) return;
        this.#open.delete(key);
        open.ended.abort();
      },
    };
  }

  /** Call it when a peer may have gained or lost trust, has another key, or is back. */
  readonly peersChanged = (): void => {
    for (const listener of this.#listeners) listener();
  };

  onPeersChange(listener: () => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  #pollOf(peer: string, path: string): Poll {
    const route = { ...WAIT, path };
    let shortUntilMs = path === DOCUMENTS.waitPath ? 0 : Number.POSITIVE_INFINITY;
    return async (state, signal) => {
      const isLong = this.#open.size > MANY_POLLS && performance.now() >= shortUntilMs;
      if (!isLong) return this.#get(peer, route, { state }, signal);
      const usualEndMs = performance.now() + DOCUMENTS.waitSeconds * 1_000;
      try {
        return await this.#get(peer, route, { state, seconds: DOCUMENTS.maxWaitSeconds }, signal, LONG_LIMIT_MS);
      } catch (error) {
        // A proxy on the way may end connections that are silent for so long.
        if (performance.now() > usualEndMs) shortUntilMs = performance.now() + SHORT_POLLS_MS;
        throw error;
      }
    };
  }
}

/** Ends early when the signal aborts. */
export const pause = (delayMs: number, signal: AbortSignal): Promise<void> =>
  background.pause(delayMs, { signal }).catch(() => undefined);
