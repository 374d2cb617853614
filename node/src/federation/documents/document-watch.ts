/** Follows a signed document at its owner, and at other holders for as long as the owner gives none. */
import { addAbortListener } from "node:events";
import type { MirrorHolder } from "../../contract/reports/mirror-status.ts";
import { type Contact, DocumentFollower, type FollowerParts } from "./document-follower.ts";

export interface DocumentWatchParts extends Pick<FollowerParts, "watches" | "pull"> {
  /** The owner's present node id. */
  readonly owner: () => string;
  /** The archives to ask instead of the owner, the most promising first. */
  readonly candidates: () => readonly string[];
  /** Called after each request, before its outcome counts. A version may have been stored. It must not reject. */
  readonly requested?: (isConfirmed: boolean, signal: AbortSignal) => Promise<void>;
  readonly changed?: () => void;
}

interface Source {
  readonly follower: DocumentFollower;
  readonly stop: AbortController;
  contact?: Contact;
  contactMs: number;
}

const MAX_HOLDERS_ASKED = 16;

export class DocumentWatch {
  readonly #parts: DocumentWatchParts;
  readonly #holders = new Map<string, Source>();
  readonly #running = new Set<Promise<void>>();
  readonly #owner: Source;
  #ownerConfirmedMs: number | undefined;

  constructor(parts: DocumentWatchParts) {
    this.#parts = parts;
    this.#owner = this.#source({ peer: parts.owner, pull: parts.pull });
  }

  /** `undefined` before the first request has ended. */
  get owner(): Contact | undefined {
    return this.#owner.contact;
  }

  /** The holders that respond in place of the owner. */
  get holders(): readonly MirrorHolder[] {
    return [...this.#holders].flatMap(([nodeID, { contact }]) =>
      isConfirmed(contact) ? { nodeID, collection: contact.local } : [],
    );
  }

  /** When the document was last confirmed by an archive that still responds. */
  get confirmedMs(): number | undefined {
    const times = [this.#owner, ...this.#holders.values()].flatMap((source) => confirmedMsOf(source) ?? []);
    return times.length === 0 ? undefined : Math.max(...times);
  }

  /** When the owner last did. Other holders cannot know what it has changed since. */
  get ownerConfirmedMs(): number | undefined {
    return confirmedMsOf(this.#owner) ?? this.#ownerConfirmedMs;
  }

  /** Call it when a request to the owner may have become outdated. */
  recheck(): void {
    this.#owner.follower.recheck();
  }

  /** Resolves when the signal has aborted and all requests have ended. Call it once. */
  async run(signal: AbortSignal): Promise<void> {
    const { stop, follower } = this.#owner;
    using _stopping = addAbortListener(signal, () => stop.abort());
    if (!signal.aborted) await follower.run(stop.signal);
    this.#ask([]);
    await Promise.all(this.#running);
  }

  #source(parts: Pick<FollowerParts, "peer" | "pull" | "isStandIn">): Source {
    const { watches, requested, changed, candidates } = this.#parts;
    const standIns = (contact: Contact) => (needsHolders(contact) ? candidates().slice(0, MAX_HOLDERS_ASKED) : []);
    const contacted = async (contact: Contact): Promise<void> => {
      const isNew = source.contact !== contact;
      if (isNew) await requested?.(isConfirmed(contact), source.stop.signal);
      if (source.stop.signal.aborted) return;
      this.#ownerConfirmedMs = this.ownerConfirmedMs;
      if (isNew) Object.assign(source, { contact, contactMs: Date.now() });
      if (source === this.#owner) this.#ask(standIns(contact));
      // The holder may have given a version that the owner lacks.
      else if (isNew) this.recheck();
      changed?.();
    };
    const follower = new DocumentFollower({ ...parts, watches, contacted });
    const source: Source = { follower, stop: new AbortController(), contactMs: 0 };
    return source;
  }

  #ask(peers: readonly string[]): void {
    for (const [peer, { stop }] of this.#holders) {
      if (peers.includes(peer)) continue;
      stop.abort();
      this.#holders.delete(peer);
    }
    for (const peer of peers.filter((one) => !this.#holders.has(one))) {
      const holder = this.#source({ peer: () => peer, pull: this.#parts.pull, isStandIn: true });
      this.#holders.set(peer, holder);
      const running = holder.follower.run(holder.stop.signal).finally(() => this.#running.delete(running));
      this.#running.add(running);
    }
  }
}

const needsHolders = ({ state }: Contact): boolean => !["revoked", "stored", "current"].includes(state);

const isConfirmed = (contact: Contact | undefined) => contact !== undefined && "cursor" in contact;

const confirmedMsOf = ({ contact, contactMs, follower }: Source): number | undefined =>
  isConfirmed(contact) ? Math.max(contactMs, follower.respondedMs) : undefined;
