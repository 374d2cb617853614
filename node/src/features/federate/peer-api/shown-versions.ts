/**
 * Computes the version of what this node shows to a peer. It changes with the rules, withdrawals and files of the
 * collections that the peer may read, and with every start, so that the peer knows when its cache is outdated.
 */
import { hash, randomUUID } from "node:crypto";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { CollectionConfig } from "../../../contract/settings/collections.ts";
import { perThread } from "../../../platform/threads/this-thread.ts";
import { READ, type Validity } from "../../../protocol/read-messages.ts";

export type VersionServices = Pick<ArchiveServices, "blobs" | "holdings" | "withdrawals" | "withdrawnPages">;

/** The same for all listeners. It also keeps peers from testing guesses of hidden rules against a version. */
const processId = perThread(() => randomUUID());
/** The end of an embargo changes no version. A cache may delay it by this share of its length. */
const EMBARGO_SHARE = 0.01;
const QUERY_MS = 10_000;

export class ShownVersions {
  readonly #services: VersionServices;
  readonly #ruleDigests = new WeakMap<CollectionConfig, string>();
  /** The newest file of each collection, until the next change. A change wakes all listening peers, which share the query. */
  readonly #newest = new Map<string, Promise<string>>();
  readonly #listeners = new Set<() => void>();
  #nextChange: Promise<void> | undefined;

  constructor(services: VersionServices) {
    this.#services = services;
  }

  /** Call it before reading what it describes: a change in between then only makes a valid response look outdated. */
  async of(readable: readonly CollectionConfig[]): Promise<Validity> {
    const { withdrawals, withdrawnPages } = this.#services;
    const state = readable.map((one) => [this.#digestOf(one), withdrawals.countsIn(one.name)]);
    const { digest } = withdrawnPages;
    const newest = await Promise.all(readable.map(({ name }) => this.#newestOf(name)));
    const embargoes = readable.flatMap(({ embargoSeconds }) => (embargoSeconds > 0 ? embargoSeconds * 1_000 : []));
    return {
      version: hash("sha256", JSON.stringify([processId(), state, digest, newest]), "base64url").slice(0, 22),
      max_age_ms: Math.floor(Math.min(READ.maxAgeMs, EMBARGO_SHARE * Math.min(...embargoes))),
    };
  }

  /** Calls the listener when the journal changes after a call of `of`. Other changes must be polled for. */
  onChange(listener: () => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  #digestOf(collection: CollectionConfig): string {
    const digest = this.#ruleDigests.get(collection) ?? hash("sha256", JSON.stringify(collection));
    this.#ruleDigests.set(collection, digest);
    return digest;
  }

  #newestOf(collection: string): Promise<string> {
    const { holdings, blobs } = this.#services;
    const nextChange = holdings.nextChange();
    if (nextChange !== this.#nextChange) {
      this.#nextChange = nextChange;
      this.#newest.clear();
      void nextChange.then(() => {
        for (const listener of this.#listeners) listener();
      });
    }
    const known = this.#newest.get(collection);
    if (known !== undefined) return known;
    const newest = blobs
      .blobs(collection, { limit: 1, after: undefined }, AbortSignal.timeout(QUERY_MS))
      .then((page) => page?.blobs[0]?.hash ?? "");
    this.#newest.set(collection, newest);
    newest.catch(() => this.#newest.delete(collection));
    return newest;
  }
}
