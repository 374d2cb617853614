/**
 * Waits for new records of one collection, or definitions of one campaign: at its owner, and at other holders for as long
 * as the owner gives none.
 */
import { messageOf } from "../../../contract/coded-error.ts";
import type { MirrorHolder } from "../../../contract/mirror-status.ts";
import { background } from "../../../platform/scheduling/background.ts";
import { type Backoff, backoffMs } from "../../../platform/scheduling/backoff.ts";
import type { PullResult } from "../records/interfaces.ts";

/** The outcome of the last request to an archive. */
export type Contact =
  | { readonly state: "confirmed"; readonly local: string; readonly atMs: number; readonly isBehind: boolean }
  | { readonly state: "revoked" | "not-offered" | "unsupported" }
  | { readonly state: "unreachable"; readonly reason: string };

export interface RecordWatchParts {
  /** Fetches and stores a newer version. @param wait - up to 25 s, if there is none */
  readonly pull: (peer: string, wait: boolean, signal: AbortSignal) => Promise<PullResult>;
  /** Asked when the owner offers nothing. */
  readonly isSupportedBy: (peer: string, signal: AbortSignal) => Promise<boolean>;
  /** The owner's present node id. */
  readonly owner: () => string;
  /** The archives to ask instead of the owner, the most promising first. */
  readonly candidates: () => readonly string[];
  /** Called after each request, before its outcome counts. A record may have been stored. It must not reject. */
  readonly requested: (isConfirmed: boolean) => Promise<void>;
  readonly changed: () => void;
}

/** A change reaches the mirror within seconds after the owner is back or has admitted it. */
const OWNER_RETRY: Backoff = { firstMs: 250, maxMs: 4_000, jitter: 0.25 };
const HOLDER_RETRY: Backoff = { firstMs: 1_000, maxMs: 60_000, jitter: 0.25 };
/** Between two requests, in case a peer does not wait. */
const PAUSE_MS = 200;
const MAX_HOLDERS_ASKED = 16;
const REASON_CHARS = 300;

export class RecordWatch {
  readonly #parts: RecordWatchParts;
  readonly #holders = new Map<string, { readonly stop: AbortController; contact?: Contact }>();
  readonly #running = new Set<Promise<void>>();
  #owner: Contact | undefined;

  constructor(parts: RecordWatchParts) {
    this.#parts = parts;
  }

  /** `undefined` before the first request has ended. */
  get owner(): Contact | undefined {
    return this.#owner;
  }

  /** The holders that respond in place of the owner. */
  get holders(): readonly MirrorHolder[] {
    return [...this.#holders].flatMap(([nodeID, { contact }]) =>
      contact?.state === "confirmed" ? { nodeID, collection: contact.local } : [],
    );
  }

  /** When the record was last confirmed by an archive that still responds. */
  get confirmedMs(): number | undefined {
    const contacts = [this.#owner, ...Array.from(this.#holders.values(), ({ contact }) => contact)];
    const times = contacts.flatMap((contact) => (contact?.state === "confirmed" ? contact.atMs : []));
    return times.length === 0 ? undefined : Math.max(...times);
  }

  /** Resolves when the signal has aborted and all requests have ended. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#poll(this.#parts.owner, OWNER_RETRY, signal, (contact) => {
      this.#owner = contact;
      const needsHolders = contact.state !== "revoked" && (contact.state !== "confirmed" || contact.isBehind);
      this.#ask(needsHolders ? this.#parts.candidates().slice(0, MAX_HOLDERS_ASKED) : []);
    });
    this.#ask([]);
    await Promise.all(this.#running);
  }

  #ask(peers: readonly string[]): void {
    for (const [peer, { stop }] of this.#holders) {
      if (peers.includes(peer)) continue;
      stop.abort();
      this.#holders.delete(peer);
    }
    for (const peer of peers.filter((one) => !this.#holders.has(one))) {
      const holder: { readonly stop: AbortController; contact?: Contact } = { stop: new AbortController() };
      this.#holders.set(peer, holder);
      const running = this.#poll(
        () => peer,
        HOLDER_RETRY,
        holder.stop.signal,
        (contact) => {
          holder.contact = contact;
        },
      ).finally(() => this.#running.delete(running));
      this.#running.add(running);
    }
  }

  async #poll(peer: () => string, retry: Backoff, signal: AbortSignal, note: (contact: Contact) => void) {
    for (let [failures, wait] = [0, false]; !signal.aborted; ) {
      const contact = await this.#request(peer(), wait, signal);
      await this.#parts.requested(contact.state === "confirmed");
      if (signal.aborted) return;
      note(contact);
      this.#parts.changed();
      wait = contact.state === "confirmed";
      failures = wait ? 0 : failures + 1;
      await background.pause(wait ? PAUSE_MS : backoffMs(retry, failures), { signal }).catch(() => undefined);
    }
  }

  async #request(peer: string, wait: boolean, signal: AbortSignal): Promise<Contact> {
    const { pull, isSupportedBy, owner } = this.#parts;
    try {
      const result = await pull(peer, wait, signal);
      if ("local" in result) {
        return { state: "confirmed", local: result.local, atMs: Date.now(), isBehind: result.state === "behind" };
      }
      if (result.state === "revoked" || peer !== owner() || this.#owner?.state === "not-offered") return result;
      return (await isSupportedBy(peer, signal)) ? result : { state: "unsupported" };
    } catch (error) {
      return { state: "unreachable", reason: messageOf(error).slice(0, REASON_CHARS) };
    }
  }
}
