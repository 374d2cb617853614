/**
 * Caches responses for repeated queries. Only complete responses are cached, so that a peer that did not respond is
 * tried again by the next query. If the store is unavailable, nothing is cached.
 */
import { hash } from "node:crypto";
import type { FederatedRequest, FederatedResponse } from "../../archive/archive.ts";
import type { Coordination } from "../coordination/coordination.ts";

/** Part of each key, because the store outlives an upgrade. Change it when a query gets other hits. */
const MATCHING_RULES = "site-paths";

export class SearchCache {
  readonly #store: Pick<Coordination, "keep" | "recall">;
  readonly #archive: () => string;

  /**
   * @param archive - changes with everything besides the query that affects responses, such as access rules and
   * withdrawals; responses from before a change are not reused
   */
  constructor(store: Pick<Coordination, "keep" | "recall">, archive: () => string) {
    this.#store = store;
    this.#archive = archive;
  }

  /**
   * The cache key of a request: everything that affects the response, except the timeout. Compute it before searching,
   * so that a response produced during a withdrawal is not reused.
   */
  keyOf({ timeoutMs: _timeoutMs, requestId: _requestId, ...request }: FederatedRequest): string {
    const fields = Object.entries(request).toSorted(([a], [b]) => (a < b ? -1 : 1));
    // Hashed, so that listing the store's keys reveals no queries.
    return hash("sha256", JSON.stringify([MATCHING_RULES, this.#archive(), fields]), "base64url");
  }

  async get(key: string): Promise<FederatedResponse | undefined> {
    const text = await this.#store.recall(key);
    return text === undefined ? undefined : (JSON.parse(text) as FederatedResponse);
  }

  /**
   * Caches a response if all archives responded and there are hits. Empty results are not cached, because matching
   * pages may be added at any time.
   */
  offer(key: string, response: FederatedResponse, forMs: number): void {
    if (forMs <= 0 || response.total === 0 || !isComplete(response)) return;
    this.#store.keep(key, JSON.stringify(response), forMs);
  }
}

const COMPLETE_STATUSES: ReadonlySet<string> = new Set(["ok", "not_needed", "covered"]);

/** True if all archives that may have hits were queried and responded in full. */
function isComplete({ coverage, peers, notice }: FederatedResponse): boolean {
  return notice === undefined && [coverage.local, ...peers].every(({ status }) => COMPLETE_STATUSES.has(status));
}
