/** Tells each peer which of the documents that it follows have changed, by an opaque tag for each. */
import { hash, randomBytes } from "node:crypto";
import type { PeerCaller } from "../../archive/caller.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { WaitResponse } from "../../protocol/document-messages.ts";
import { StateWaiters } from "./state-waiters.ts";

interface Tags {
  /** Changes with the tags. */
  readonly state: string;
  readonly tags: ReadonlySet<string>;
}

/** One kind of document. */
export interface TagSource {
  readonly tagsFor: (caller: PeerCaller) => Tags;
  readonly waiters: StateWaiters;
}

/** Repairs a change that nobody has reported. */
const CACHE = { maxAgeMs: 300_000, callers: 1_024 } as const;
const TAG_CHARS = 12;

/** Computes the tags of a caller once for each change, so that a request takes the same time with any number of documents. */
export class DocumentTags implements TagSource {
  readonly waiters = new StateWaiters();
  readonly #versionsFor: (caller: PeerCaller) => readonly string[];
  /** After a restart every follower asks again, and thereby shows which version it has. */
  readonly #salt = randomBytes(16).toString("hex");
  readonly #cache = new Map<string, Tags & { readonly atMs: number }>();

  /** @param versionsFor - a text for each document that the caller may have, which changes with it */
  constructor(versionsFor: (caller: PeerCaller) => readonly string[]) {
    this.#versionsFor = versionsFor;
  }

  /** Call it when a document, or a right to one, may have changed. */
  readonly changed = (): void => {
    this.#cache.clear();
    this.waiters.wake();
  };

  tagsFor(caller: PeerCaller): Tags {
    // The other members of a caller say how it was admitted.
    const key = `${caller.nodeId} ${caller.isTrusted} ${Object.keys(caller).join()}`;
    const known = this.#cache.get(key);
    if (known !== undefined && performance.now() - known.atMs < CACHE.maxAgeMs) return known;
    const tags = this.#versionsFor(caller).map((version) => this.tagOf(version));
    const found = { state: digest(`${this.#salt} ${tags.join()}`), tags: new Set(tags), atMs: performance.now() };
    if (this.#cache.size >= CACHE.callers) this.#cache.clear();
    this.#cache.set(key, found);
    return found;
  }

  tagOf(version: string): string {
    return digest(`${this.#salt} ${version}`).slice(0, TAG_CHARS);
  }

  /** For the response with a document. @param version - one of `versionsFor` */
  cursorFor(caller: PeerCaller, version: string): { readonly state: string; readonly tag: string } {
    const tag = this.tagOf(version);
    if (!this.tagsFor(caller).tags.has(tag)) this.changed();
    return { state: this.tagsFor(caller).state, tag };
  }
}

/** Responds to the long poll for all kinds of documents. */
export class DocumentWaits {
  readonly #sources: TagSource[] = [];
  readonly #waiters = new StateWaiters();
  #rights = new AbortController();

  add(source: TagSource): void {
    this.#sources.push(source);
    source.waiters.onWake(this.#waiters.wake);
    this.#waiters.wake();
  }

  /** Call it when the trust in a peer may have changed. A waiting request has the rights with which it arrived. */
  endWaits(): void {
    this.#rights.abort();
    this.#rights = new AbortController();
  }

  /** Resolves when the state for this caller is another one, or when the signal aborts. */
  readonly next = async (caller: PeerCaller, known: string, signal: AbortSignal): Promise<WaitResponse> => {
    const all = () => this.#sources.map((source) => source.tagsFor(caller));
    const stateOf = (found: readonly Tags[]) => digest(found.map(({ state }) => state).join());
    await this.#waiters.next(() => stateOf(all()), known, anySignal([signal, this.#rights.signal]));
    const found = all();
    const state = stateOf(found);
    return state === known ? { state } : { state, tags: found.flatMap(({ tags }) => [...tags]) };
  };
}

/** The long poll of releases without tags, for one kind of document. */
export const waitFor =
  (source: TagSource): DocumentWaits["next"] =>
  async (caller, known, signal) => ({
    state: await source.waiters.next(() => source.tagsFor(caller).state, known, signal),
  });

const digest = (text: string): string => hash("sha256", text, "base64url");
