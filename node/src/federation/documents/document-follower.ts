/**
 * Follows one document at one peer. Between two requests it waits for the peer's long poll, so it has no timer and makes
 * no request while nothing changes, whether the peer has the document, lacks it, or does not respond.
 */
import { messageOf } from "../../contract/coded-error.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import { type Backoff, backoffMs } from "../../platform/scheduling/backoff.ts";
import { DOCUMENTS } from "../../protocol/document-messages.ts";
import { type Cursor, type OpenWatch, PEER_RETRY, type PeerWatch, type PeerWatches, pause } from "./peer-watches.ts";

export type Pulled = (
  | /** `local`: its name at that peer. `behind`: the peer has an older version than this archive. */
  { readonly state: "stored" | "current" | "behind"; readonly local: string; readonly cursor: Cursor }
  /** Its owner has signed that this archive may no longer have it. */
  | { readonly state: "revoked" }
  /** The peer does not have it, or does not offer it to this archive. `unsupported`: its owner is a plain peer. */
  | { readonly state: "not-offered" | "unsupported" }
) & {
  /** Whether something has changed here, so that the peer must be asked again. See `recheck`. */
  readonly isOutdated?: () => boolean;
};

/** The outcome of the last request. */
export type Contact = Pulled | { readonly state: "unreachable"; readonly reason: string };

export interface FollowerParts {
  readonly watches: PeerWatches;
  /** Its present node id. */
  readonly peer: () => string;
  /** Fetches and stores a newer version. */
  readonly pull: (peer: string, signal: AbortSignal) => Promise<Pulled>;
  /** Called after each request, and after `recheck`. It must not reject. */
  readonly contacted?: (contact: Contact) => Promise<void>;
  /** The peer only stands in for the one whose document it is, so it is retried less. */
  readonly isStandIn?: boolean;
}

interface LastRequest {
  readonly peer: string;
  /** Of the peer's long poll, before the request. */
  readonly news: string | undefined;
  readonly contact: Contact;
}

const STAND_IN_RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000, jitter: 0.25 };
/** Between two requests, whatever the peer does. */
const PAUSE_MS = 200;
/** For changes that raise no event. */
const RECHECK_MS = 300_000;
const REASON_CHARS = 300;

export class DocumentFollower {
  readonly #parts: FollowerParts;
  #open: (OpenWatch & { readonly key: string }) | undefined;
  #woken = new AbortController();

  constructor(parts: FollowerParts) {
    this.#parts = parts;
  }

  /** When the peer last responded to the long poll. */
  get respondedMs(): number {
    return this.#open?.watch.respondedMs ?? 0;
  }

  /** Calls `contacted`, and asks the peer again if the last result is outdated. */
  readonly recheck = (): void => this.#woken.abort();

  /** Resolves when the signal has aborted and the last request has ended. */
  async run(signal: AbortSignal): Promise<void> {
    const { watches, pull, isStandIn } = this.#parts;
    using _listening = watches.onPeersChange(this.recheck);
    const retry = isStandIn ? STAND_IN_RETRY : PEER_RETRY;
    for (let failures = 0; !signal.aborted;) {
      const [peer, news] = [this.#parts.peer(), this.#open?.watch.news];
      const contact = await pull(peer, signal).catch(unreachable);
      failures = "cursor" in contact ? 0 : failures + 1;
      const request = { peer, news, contact };
      let staysValid = await this.#wait(request, failures === 0 ? PAUSE_MS : backoffMs(retry, failures), signal);
      while (staysValid && !signal.aborted) staysValid = await this.#wait(request, 0, signal);
    }
    this.#open?.[Symbol.dispose]();
    this.#open = undefined;
  }

  /** @returns false when the peer must be asked again */
  async #wait(request: LastRequest, atLeastMs: number, signal: AbortSignal): Promise<boolean> {
    const { peer, contact } = request;
    const isOutdated = () => peer !== this.#parts.peer() || ("isOutdated" in contact && contact.isOutdated());
    this.#woken = new AbortController();
    await this.#parts.contacted?.(contact);
    if (signal.aborted) return false;
    const watch = this.#watchFor(peer, contact);
    if (atLeastMs > 0) await pause(atLeastMs, signal);
    if (watch === undefined || isOutdated()) return false;
    const until = anySignal([signal, this.#woken.signal]);
    const staysValid = await ("cursor" in contact
      ? watch.isUnchanged(contact.cursor.tag, until, RECHECK_MS)
      : this.#staysUnavailable(watch, request, until));
    return staysValid && !isOutdated();
  }

  /** @returns `undefined` if the peer cannot tell when to ask again */
  #watchFor(peer: string, contact: Contact): PeerWatch | undefined {
    const { watches } = this.#parts;
    const ofAll = contact.state !== "unsupported" && watches.mayHaveTags(peer) ? DOCUMENTS.waitPath : undefined;
    const path = "cursor" in contact ? contact.cursor.path : ofAll;
    const key = `${peer} ${path}`;
    if (this.#open?.key !== key) {
      this.#open?.[Symbol.dispose]();
      this.#open = path === undefined ? undefined : { ...watches.open(peer, path), key };
    }
    return this.#open?.watch;
  }

  /** @returns false when another request may have another outcome */
  async #staysUnavailable(watch: PeerWatch, { contact: { state }, news }: LastRequest, signal: AbortSignal) {
    const { isStandIn = false } = this.#parts;
    const endMs = performance.now() + RECHECK_MS;
    // An owner that refuses the handshake, or is no longer a peer, may have a notice by now.
    const explains = {
      responded: state !== "unreachable",
      refused: isStandIn || state === "revoked",
      failed: true,
      "not-a-peer": true,
    };
    const mayDiffer = ({ outcome } = watch): boolean => {
      if (outcome === undefined) return false;
      if (outcome === "unsupported" || !explains[outcome] || watch.news !== news) return true;
      return outcome !== "failed" && !isStandIn && performance.now() >= endMs;
    };
    if (!mayDiffer()) await watch.until(() => mayDiffer() || performance.now() >= endMs, signal);
    return !mayDiffer();
  }
}

const unreachable = (error: unknown): Contact => ({
  state: "unreachable",
  reason: messageOf(error).slice(0, REASON_CHARS),
});
