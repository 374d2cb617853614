/** The shape of search requests and responses, and how they are sent. */
import type { OpenSearchConfig } from "../../contract/config/opensearch.ts";
import type { OpenSearchClient, OpenSearchRequest } from "./client.ts";
import { type ErrorBody, OpenSearchError, responseError } from "./errors.ts";

/** A query of the DSL. User text gets into one only as terms of the node's analyser, or as the value of an exact match. */
export type Query = Readonly<Record<string, unknown>>;

/** Maximum number of documents that an aggregation lists individually. */
export const MAX_LISTED = 1_000;

export const searchAlias = ({ index }: Pick<OpenSearchConfig, "index">): string => `${index}.search`;

export interface IndexMapping {
  readonly mappings?: {
    readonly properties?: Readonly<Record<string, unknown>>;
    readonly _meta?: { readonly archive?: string; readonly confirmed?: string };
  };
}

/** Node id of the archive that created an index. */
export const ownerOf = (index: IndexMapping | undefined): string | undefined => index?.mappings?._meta?.archive;

/** The primary's mark on an index that is current: see `confirmation.ts`. */
export const markOf = (index: IndexMapping | undefined): string | undefined => index?.mappings?._meta?.confirmed;

export const all = (filter: readonly Query[], mustNot: readonly Query[] = []): Query => ({
  bool: { filter, must_not: mustNot },
});

export function any(queries: readonly Query[]): Query {
  if (queries.length <= 1) return queries[0] ?? { match_none: {} };
  return { bool: { should: queries, minimum_should_match: 1 } };
}

/** OpenSearch takes longer to prepare `terms` than `term`, in each segment and even for a single value. */
export function oneOf(field: string, values: readonly string[]): Query {
  return values.length === 1 ? { term: { [field]: values[0] } } : { terms: { [field]: values } };
}

export interface Shards {
  readonly total: number;
  readonly successful: number;
  readonly failed: number;
  readonly failures?: readonly { readonly reason?: ErrorBody }[];
}

/** Why some shards did not respond. Unassigned shards come without a failure. */
export function shardError({ total, successful, failures = [] }: Shards): OpenSearchError {
  const error = responseError(503, failures[0]?.reason ?? { type: "no_shard_available" });
  return error.code === "RED"
    ? new OpenSearchError("RED", { reason: `${successful} of ${total} shards respond` })
    : error;
}

export interface Hit<Source = never, Fields = never> {
  readonly _source: Source;
  readonly _score: number | null;
  /** Doc values and stored fields. A field without a value is absent. */
  readonly fields: Fields;
  readonly sort: readonly number[];
  readonly matched_queries?: Readonly<Record<string, number>>;
}

export interface SearchResponse<H = never, Aggregations = never> {
  readonly timed_out: boolean;
  readonly _shards: Shards;
  readonly hits: { readonly total: { readonly value: number }; readonly hits: readonly H[] };
  readonly aggregations: Aggregations;
}

export interface Buckets<More = unknown> {
  readonly buckets: readonly ({ readonly key: string | number; readonly doc_count: number } & More)[];
}

/** The requests of one search. They run one after another, so that no query can occupy several threads for a shard. */
export class SearchSession {
  readonly #client: OpenSearchClient;
  readonly #alias: string;
  readonly #softEndMs: number;
  readonly #hardEndMs: number;
  #previous: Promise<unknown> = Promise.resolve();
  /** Whether any request timed out or missed a shard. */
  isCut = false;

  /** @param softMs - after this, shards return what they have found. @param hardMs - after this, the search fails */
  constructor(client: OpenSearchClient, alias: string, { softMs, hardMs }: { softMs: number; hardMs: number }) {
    this.#client = client;
    this.#alias = alias;
    this.#softEndMs = performance.now() + softMs;
    this.#hardEndMs = performance.now() + hardMs;
  }

  get isLate(): boolean {
    return performance.now() > this.#softEndMs;
  }

  /** The request field that lets shards stop at the deadline. */
  get timeout(): { readonly timeout: string } {
    return { timeout: `${Math.max(MIN_TIMEOUT_MS, Math.round(this.#softEndMs - performance.now()))}ms` };
  }

  async search<H = never, A = never>(
    body: object,
    options: Pick<OpenSearchRequest, "query" | "shorten"> = {},
  ): Promise<SearchResponse<H, A>> {
    const request = { method: "POST", path: `/${this.#alias}/_search`, body, ...options } as const;
    return this.#noted(await this.#send<SearchResponse<H, A>>(request));
  }

  async searchEach<H = never, A = never>(bodies: readonly object[]): Promise<readonly SearchResponse<H, A>[]> {
    if (bodies.length === 0) return [];
    const lines = Buffer.from(bodies.map((body) => `{}\n${JSON.stringify(body)}\n`).join(""));
    const { responses } = await this.#send<{
      readonly responses: readonly (SearchResponse<H, A> & { readonly status: number; readonly error?: ErrorBody })[];
    }>({ method: "POST", path: `/${this.#alias}/_msearch`, query: { max_concurrent_searches: "1" }, lines });
    return responses.map((response) => {
      if (response.error !== undefined) throw responseError(response.status, response.error);
      return this.#noted(response);
    });
  }

  /** After a failure, the waiting requests fail too without being sent. */
  #send<T>(request: OpenSearchRequest): Promise<T> {
    const response = this.#previous.then(() => this.#client.request<T>(request, this.#leftMs));
    this.#previous = response;
    return response;
  }

  get #leftMs(): number {
    return Math.max(1, Math.round(this.#hardEndMs - performance.now()));
  }

  #noted<R extends SearchResponse<unknown, unknown>>(response: R): R {
    this.isCut ||= response.timed_out || response._shards.successful < response._shards.total;
    return response;
  }
}

/** Shards get this long even when earlier requests have used up the time. */
const MIN_TIMEOUT_MS = 200;
