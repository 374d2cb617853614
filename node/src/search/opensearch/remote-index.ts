/**
 * The primary's operations on its index in OpenSearch. Each ledger fills its own index, `NAME.GENERATION`. Searches use
 * the alias `NAME.search`, so moving that alias switches all pods at once. Writes use an alias that names the ledger's
 * writer, so replacing that alias shuts out the ledger of a former primary.
 */
import { randomUUID } from "node:crypto";
import type { OpenSearchConfig } from "../../contract/config/opensearch.ts";
import type { LedgerIdentity } from "../../model/replicas/member-api.ts";
import type { ExportOptions } from "../index/indexer.ts";
import type { Totals } from "../index/ledger.ts";
import type { OpenSearchClient, OpenSearchRequest } from "./client.ts";
import { FORMAT, PROPERTIES } from "./documents.ts";
import { type ErrorBody, OpenSearchError, responseError } from "./errors.ts";
import {
  type IndexMapping,
  MAX_LISTED,
  markOf,
  ownerOf,
  type Query,
  type Shards,
  searchAlias,
  shardError,
} from "./requests.ts";

const REQUEST_MS = 120_000;
/** How long a write waits for an unavailable shard. */
const SHARD_WAIT = "5s";
const DEFAULT_COPIES = 2;
const IDS_PER_SEARCH = 10_000;

/** @param epoch - of the catalog */
export const ledgerSource = ({ index }: OpenSearchConfig, epoch: string): string => `${FORMAT} ${epoch} ${index}`;

interface IndexDescription extends IndexMapping {
  readonly aliases: Readonly<Record<string, unknown>>;
  readonly settings: { readonly index: { readonly blocks?: Readonly<Record<string, string>> } };
}

interface BulkResponse {
  readonly items?: readonly Readonly<Record<string, { readonly status: number; readonly error?: ErrorBody }>>[];
}

export interface Inspection {
  readonly exists: boolean;
  /** The index exists, but no longer has this ledger's alias for writes. */
  readonly isTakenOver: boolean;
  /** Which index searches use: this one, one of an earlier ledger, or none. */
  readonly searched: "own" | "former" | "none";
  /** Name of the block that makes it read-only. */
  readonly block: string | undefined;
  /** An earlier program created it, without these fields. */
  readonly lackingFields: readonly string[];
  readonly formerIndexes: readonly string[];
  /** Indexes that are marked as current, including former ones. */
  readonly marked: readonly string[];
}

type RemoteOptions = Pick<ExportOptions, "config" | "owner"> & Pick<LedgerIdentity, "generation" | "writer">;

export class RemoteIndex {
  readonly name: string;
  readonly #options: RemoteOptions;
  readonly #request: <T>(request: OpenSearchRequest) => Promise<T>;

  constructor(client: Pick<OpenSearchClient, "request">, options: RemoteOptions, signal: AbortSignal) {
    this.name = `${options.config.index}.${options.generation}`;
    this.#options = options;
    this.#request = (request) => client.request(request, REQUEST_MS, signal);
  }

  /** @throws {OpenSearchError} `CONFLICT` when another archive has an index of the same name */
  async inspect(): Promise<Inspection> {
    const { config, owner } = this.#options;
    const { [this.name]: own, ...others } = await this.#indexes();
    const isTakenOver = own !== undefined && !(this.#writeAlias in own.aliases);
    const foreign = Object.entries(others).find(([, index]) => ownerOf(index) !== owner);
    if (foreign !== undefined) throw new OpenSearchError("CONFLICT", { index: foreign[0] });
    if (own === undefined) await this.#confirmMissing();
    else if (ownerOf(own) !== owner && !isTakenOver) {
      // The archive has a new identity. The random generation in the name proves that the index is its own.
      await this.#request({ method: "PUT", path: `/${this.name}/_mapping`, body: { _meta: { archive: owner } } });
    }
    const isSearched = (index: IndexDescription | undefined): boolean => searchAlias(config) in (index?.aliases ?? {});
    const former = Object.values(others).some(isSearched) ? "former" : "none";
    return {
      exists: own !== undefined,
      isTakenOver,
      searched: isSearched(own) ? "own" : former,
      block: Object.entries(own?.settings.index.blocks ?? {}).find(([, value]) => value === "true")?.[0],
      lackingFields: Object.keys(own === undefined ? {} : PROPERTIES).filter(
        (name) => own?.mappings?.properties?.[name] === undefined,
      ),
      formerIndexes: Object.keys(others),
      marked: Object.entries({ ...others, [this.name]: own }).flatMap(([name, index]) =>
        markOf(index) === undefined ? [] : name,
      ),
    };
  }

  /** Changes nothing. @returns `undefined` if the index is missing, or belongs to another archive */
  async isWritable(): Promise<boolean | undefined> {
    const { [this.name]: own } = await this.#indexes();
    if (own === undefined) await this.#confirmMissing();
    return own === undefined || ownerOf(own) !== this.#options.owner ? undefined : this.#writeAlias in own.aliases;
  }

  /** Whether searches use the index, and its last primary has marked it as current. */
  async isServing(): Promise<boolean> {
    const { [this.name]: own } = await this.#indexes();
    return searchAlias(this.#options.config) in (own?.aliases ?? {}) && markOf(own) !== undefined;
  }

  /** Lets only the ledger with this writer change the index, in one atomic step. */
  async passOn(writer: string): Promise<void> {
    const actions = [
      { remove: { index: this.name, alias: this.#writeAlias, must_exist: true } },
      { add: { index: this.name, alias: writeAlias(this.name, writer) } },
    ];
    await this.#request({ method: "POST", path: "/_aliases", body: { actions } });
  }

  /**
   * A cluster that balances replicas across zones, as Amazon OpenSearch Service does, requires a copy for each zone. The
   * number is taken from its refusal, because the archive's user may not read the cluster's settings.
   */
  async create(): Promise<void> {
    try {
      await this.#create(DEFAULT_COPIES);
    } catch (error) {
      if (!(error instanceof OpenSearchError && error.code === "UNBALANCED_ZONES")) throw error;
      await this.#create(error.details.zones);
    }
  }

  /** @param copies - of each shard, including the primary; fewer while the cluster has fewer nodes */
  async #create(copies: number): Promise<void> {
    const { config, owner } = this.#options;
    const settings = {
      number_of_shards: config.shards ?? 1,
      auto_expand_replicas: `0-${copies - 1}`,
      // The primary refreshes when it has finished a file.
      refresh_interval: "30s",
      max_inner_result_window: MAX_LISTED,
      max_terms_count: 1_000_000,
    };
    const mappings = { dynamic: false, _meta: { archive: owner }, properties: PROPERTIES };
    const body = { settings, mappings, aliases: { [this.#writeAlias]: {} } };
    await this.#request({ method: "PUT", path: `/${this.name}`, query: { timeout: SHARD_WAIT }, body });
  }

  /** Call it before the first write: OpenSearch would store these fields without indexing them. */
  async addFields({ lackingFields }: Inspection): Promise<void> {
    const body = {
      properties: Object.fromEntries(Object.entries(PROPERTIES).filter(([name]) => lackingFields.includes(name))),
    };
    await this.#request({ method: "PUT", path: `/${this.name}/_mapping`, body });
  }

  /** Resolves when OpenSearch has stored all changes durably. */
  async write(lines: Buffer): Promise<void> {
    const { items = [] } = await this.#request<BulkResponse>({
      method: "POST",
      path: `/${this.#writeAlias}/_bulk`,
      // With `require_alias`, a write cannot create a deleted index again without its mapping.
      query: { require_alias: "true", timeout: SHARD_WAIT, filter_path: "items.*.error,items.*.status" },
      lines,
    });
    if (items.length === 0) throw new OpenSearchError("REJECTED", { reason: "not a bulk response" });
    for (const { status, error } of items.flatMap((item) => Object.values(item))) {
      // A retry cannot repair a document that is missing, or newer than the ledger. The verification reports both.
      const isFinal = error?.type === "document_missing_exception" || (status === 409 && error !== undefined);
      if (error !== undefined && !isFinal) throw responseError(status, error);
    }
  }

  /** Makes all acknowledged writes visible to searches. */
  async refresh(): Promise<void> {
    const { _shards } = await this.#request<{ _shards: Shards }>({ method: "POST", path: `/${this.name}/_refresh` });
    // Unassigned replicas count in `total` here, and do no harm.
    if (_shards.failed > 0 || _shards.successful === 0) throw shardError(_shards);
  }

  /** @param except - ids of documents that do not count */
  async totals(except: readonly number[] = []): Promise<Totals> {
    await this.refresh();
    let { documents, checksum } = await this.#totalsOf({ match_all: {} });
    for (let from = 0; from < except.length; from += IDS_PER_SEARCH) {
      const excepted = await this.#totalsOf({ ids: { values: except.slice(from, from + IDS_PER_SEARCH).map(String) } });
      documents -= excepted.documents;
      checksum -= excepted.checksum;
    }
    return { documents, checksum };
  }

  async #totalsOf(query: Query): Promise<Totals> {
    const { hits, aggregations } = await this.#request<{
      readonly hits: { readonly total: { readonly value: number } };
      readonly aggregations: { readonly checksum: { readonly value: number } };
    }>({
      method: "POST",
      path: `/${this.name}/_search`,
      query: { allow_partial_search_results: "false", request_cache: "false" },
      body: { query, size: 0, track_total_hits: true, aggs: { checksum: { sum: { field: "checksum" } } } },
    });
    return { documents: hits.total.value, checksum: aggregations.checksum.value };
  }

  /** Points searches to this index and deletes those of earlier ledgers, in one atomic step. */
  async switchTo({ formerIndexes }: Inspection): Promise<void> {
    const actions = [
      { add: { index: this.name, alias: searchAlias(this.#options.config) } },
      ...formerIndexes.map((index) => ({ remove_index: { index } })),
    ];
    await this.#request({ method: "POST", path: "/_aliases", body: { actions } });
  }

  /** Tells read replicas that this index is current. */
  async mark(): Promise<void> {
    const body = { _meta: { archive: this.#options.owner, confirmed: randomUUID() } };
    await this.#request({ method: "PUT", path: `/${this.name}/_mapping`, body });
  }

  /** A mark that cannot be removed expires, so a read-only former index does not stop the copy into a new one. */
  async unmark({ marked }: Inspection): Promise<void> {
    const body = { _meta: { archive: this.#options.owner } };
    for (const index of marked) {
      await this.#request({ method: "PUT", path: `/${index}/_mapping`, body }).catch((error: unknown) => {
        if (!(error instanceof OpenSearchError)) throw error;
      });
    }
  }

  /** A cluster that is starting may list no indexes yet. It refuses searches until it knows them. */
  async #confirmMissing(): Promise<void> {
    try {
      await this.#request({ method: "POST", path: `/${this.name}/_search`, body: { size: 0 } });
    } catch (error) {
      if (error instanceof OpenSearchError && error.code === "INDEX_MISSING") return;
      throw error;
    }
    throw new OpenSearchError("REJECTED", { reason: `${this.name} can be searched but is not listed` });
  }

  #indexes(): Promise<Record<string, IndexDescription>> {
    const path = `/${this.#options.config.index}.*`;
    return this.#request({ method: "GET", path, query: { expand_wildcards: "open,closed" } });
  }

  get #writeAlias(): string {
    return writeAlias(this.name, this.#options.writer);
  }
}

const writeAlias = (index: string, writer: string): string =>
  writer === "" ? `${index}.write` : `${index}.write.${writer}`;
