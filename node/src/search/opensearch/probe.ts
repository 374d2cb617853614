/** The periodic requests of every pod: whether the index can be searched, and which withdrawn files it still has. */
import type { OpenSearchConfig } from "../../contract/config/opensearch.ts";
import { OpenSearchClient } from "./client.ts";
import { OpenSearchError } from "./errors.ts";
import {
  type Buckets,
  type IndexMapping,
  markOf,
  ownerOf,
  type SearchResponse,
  searchAlias,
  shardError,
} from "./requests.ts";

const PROBE_MS = 5_000;
/** The maximum number of collections in an archive. */
const COLLECTIONS = 1_024;

export class Probe implements AsyncDisposable {
  readonly #client: OpenSearchClient;
  readonly #alias: string;
  readonly #signal: AbortSignal;

  constructor(config: OpenSearchConfig, signal: AbortSignal) {
    this.#client = new OpenSearchClient(config);
    this.#alias = searchAlias(config);
    this.#signal = signal;
  }

  /** @throws {OpenSearchError} `INDEX_MISSING` until the primary has pointed searches to an index; `CONFLICT` for that of another archive */
  async checkOwner(owner: string): Promise<{ readonly mark: string | undefined }> {
    const request = { method: "GET", path: `/${this.#alias}/_mapping` } as const;
    const indexes = await this.#client.request<Record<string, IndexMapping>>(request, PROBE_MS, this.#signal);
    const foreign = Object.keys(indexes).find((index) => ownerOf(indexes[index]) !== owner);
    if (foreign !== undefined) throw new OpenSearchError("CONFLICT", { index: foreign });
    return { mark: markOf(Object.values(indexes)[0]) };
  }

  /** @throws {OpenSearchError} unless all shards respond */
  async checkShards(): Promise<void> {
    await this.#search({ track_total_hits: false });
  }

  /** @throws {OpenSearchError} */
  async collectionsOf(hashes: readonly string[]): Promise<ReadonlyMap<string, readonly string[]>> {
    const collections = { terms: { field: "collection", size: COLLECTIONS } };
    const { aggregations } = await this.#search<{ files: Buckets<{ collections: Buckets }> }>({
      query: { terms: { files: hashes } },
      aggs: { files: { terms: { field: "files", include: hashes, size: hashes.length }, aggs: { collections } } },
    });
    return new Map(
      aggregations.files.buckets.map((file) => [
        String(file.key),
        file.collections.buckets.map(({ key }) => String(key)),
      ]),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client[Symbol.asyncDispose]();
  }

  async #search<A>(body: object): Promise<SearchResponse<never, A>> {
    const request = { method: "POST", path: `/${this.#alias}/_search`, body: { size: 0, ...body } } as const;
    const response = await this.#client.request<SearchResponse<never, A>>(request, PROBE_MS, this.#signal);
    if (response._shards === undefined) throw new OpenSearchError("REJECTED", { reason: "not a search response" });
    if (response._shards.successful < response._shards.total) throw shardError(response._shards);
    return response;
  }
}
