/**
 * Creates the cache of search responses with keys that are the same in every member of an archive, so that they share it through Redis. A
 * key covers everything that hides results: a member never gets a response that contains what it knows to be withdrawn,
 * or hits of a peer that any owner has blocked or removed since.
 */
import { hash, randomUUID } from "node:crypto";
import packageJson from "../../package.json" with { type: "json" };
import type { ArchiveServices, FederatedSearchService } from "../archive/archive.ts";
import type { Coordination } from "../federation/coordination/coordination.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import { SearchCache } from "../federation/search/search-cache.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import { untilAborted } from "../platform/lifecycle/unless-aborted.ts";
import { background } from "../platform/scheduling/background.ts";

interface ResponseCacheParts {
  readonly services: Pick<
    ArchiveServices,
    "offloads" | "holdings" | "withdrawals" | "withdrawnPages" | "collectionList" | "peerMarks" | "settings"
  >;
  readonly identity: Pick<NodeIdentity, "trust" | "federation">;
  readonly store: Pick<Coordination, "keep" | "recall">;
  readonly configDigest: string;
}

const WITHDRAWALS_PER_QUERY = 1_000;
/** While the indexer removes withdrawn text. */
const POLL_MS = 250;
const RECALL_MS = 50;

export class ResponseCache implements Component {
  readonly name = "response cache";
  readonly cache: SearchCache;
  readonly #services: ResponseCacheParts["services"];
  readonly #lifetime = new AbortController();
  readonly #process = randomUUID();
  #following: Promise<void> = Promise.resolve();
  /** Sequences differ between members, so the keys have a digest of the files that were withdrawn up to this one. */
  #withdrawn = { sequence: 0, digest: "" };

  constructor({ services, identity, store, configDigest }: ResponseCacheParts) {
    this.#services = services;
    const peersDigest = cachedDigest(() => [
      identity.trust.current?.digest,
      identity.federation.current?.peers,
      services.settings.of("file", "peers"),
      services.settings.of("user", "peers"),
    ]);
    this.cache = new SearchCache(store, () => {
      const removedUpTo = services.withdrawals.textRemovedUpTo();
      const withdrawn =
        removedUpTo === this.#withdrawn.sequence ? this.#withdrawn.digest : `${this.#process} ${removedUpTo}`;
      const { withdrawnPages, collectionList, peerMarks } = services;
      const rules = [withdrawnPages.digest, collectionList.digest, peerMarks.digest, peersDigest()];
      return [packageJson.version, configDigest, withdrawn, ...rules].join(" ");
    });
  }

  /** For a read replica that cannot reach the primary: a cached response has the results of peers too. */
  before(search: FederatedSearchService): FederatedSearchService {
    return {
      search: async (request, signal) => {
        if (request.scope === "local") return search.search(request, signal);
        const startedMs = performance.now();
        const cached = await untilAborted(this.cache.get(this.cache.keyOf(request)), AbortSignal.timeout(RECALL_MS));
        if (cached === undefined) return search.search(request, signal);
        return { ...cached, tookMs: Math.round(performance.now() - startedMs) };
      },
    };
  }

  async start(): Promise<void> {
    this.#following = this.#follow(this.#lifetime.signal);
  }

  async stop(): Promise<void> {
    this.#lifetime.abort();
    await this.#following;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const news = this.#services.holdings.nextChange();
      // Until the digest is current again, the keys are those of this process alone.
      const isCurrent = await this.#catchUp(signal).catch(() => false);
      if (isCurrent) await untilAborted(news, signal);
      await background.pause(POLL_MS, { signal }).catch(() => undefined);
    }
  }

  /** @returns whether the digest covers all withdrawals */
  async #catchUp(signal: AbortSignal): Promise<boolean> {
    const { offloads, withdrawals } = this.#services;
    for (;;) {
      const page = await offloads.withdrawnAfter(this.#withdrawn.sequence, WITHDRAWALS_PER_QUERY, signal);
      if (page.length === 0) return true;
      for (const { sequence, hash: file } of page) {
        if (sequence > withdrawals.textRemovedUpTo()) return false;
        this.#withdrawn = { sequence, digest: hash("sha256", `${this.#withdrawn.digest}${file}`) };
      }
    }
  }
}

/** The digest of immutable values, which is computed again only when one of them is replaced. */
function cachedDigest(read: () => readonly unknown[]): () => string {
  let known = { values: [] as readonly unknown[], digest: "" };
  return () => {
    const values = read();
    if (values.some((value, at) => value !== known.values[at])) {
      const plain = values.map((value) => (value instanceof Map ? [...value.values()] : (value ?? [])));
      known = { values, digest: hash("sha256", JSON.stringify(plain), "base64url") };
    }
    return known.digest;
  };
}
