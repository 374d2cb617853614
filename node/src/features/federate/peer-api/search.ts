/**
 * `POST /api/v1/federation/search`: searches this node's own index for another node. The query never leaves the
 * archive, and a query that the caller forwarded from another node is rejected, so queries cannot loop.
 */
import type { FastifyPluginAsyncTypebox } from "@fastify/type-provider-typebox";
import type { FastifyRequest } from "fastify";
import type { AccessPolicy } from "../../../archive/access.ts";
import type { LeafSearchService } from "../../../archive/archive.ts";
import { ANONYMOUS, type Caller, isKnown, isKnownOrMember } from "../../../archive/caller.ts";
import { FEDERATION_PATH } from "../../../contract/identity/federation-url.ts";
import { originsOf, type TitleSources } from "../../../federation/names/collection-names.ts";
import { searchNamesOf } from "../../../model/collections/copy-name.ts";
import { unlessAborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { TokenBuckets } from "../../../platform/limits/token-buckets.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import {
  dateOrderOf,
  LOAD_HEADER,
  MAX_ORIGINS,
  SEARCH_LIMITS,
  type SearchRequestMessage,
  SearchRequestSchema,
  type SearchResponseMessage,
  SearchResponseSchema,
} from "../../../protocol/search-messages.ts";
import { COSTLY } from "../../../web/limits/limit-untrusted.ts";
import type { CallerOf } from "../../../web/requests/authenticate.ts";
import { requestSignal } from "../../../web/requests/request-signal.ts";
import { isSigned } from "../../../web/requests/signed-requests.ts";
import { strictBody } from "../../../web/requests/strict-body.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import { ProblemReplies } from "../../../web/responses/schemas.ts";
import { type Balancing, type PeerRead, runOnAnyMember, sendJson } from "./peer-read.ts";
import { createSearchLog } from "./search-log.ts";

export interface LeafSearchRoutesOptions extends Balancing, TitleSources {
  readonly nodeId: () => string;
  readonly leaf: LeafSearchService;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  /** In private mode only trusted peers, members of groups and token holders may search. */
  readonly isPrivate: () => boolean;
  /** Whether the node has the capability `search`. */
  readonly hasSearch: boolean;
  readonly monotonicMs: () => number;
  readonly logger: Pick<Logger, "info">;
}

const DEFAULT_SIZE = 20;
const BUSY_RETRY_MS = 1_000;

export const leafSearchRoutes: FastifyPluginAsyncTypebox<LeafSearchRoutesOptions> = async (app, options) => {
  const forUntrusted = new TokenBuckets(SEARCH_LIMITS, options.monotonicMs);
  const forTrusted = new TokenBuckets(SEARCH_LIMITS.trusted, options.monotonicMs);
  const shared = new Map<string, SharedSearch>();
  const log = createSearchLog(options.logger, options.monotonicMs);
  let running = 0;
  const admit = (request: FastifyRequest): void => {
    admitSearch(request, options);
    const caller = options.callerOf(request);
    const isTrusted = isKnown(caller);
    const retryAfterMs = (isTrusted ? forTrusted : forUntrusted).take(searcherOf(caller, request));
    if (retryAfterMs > 0) {
      const { perSecond } = isTrusted ? SEARCH_LIMITS.trusted : SEARCH_LIMITS;
      throw new HttpProblem("rate-limited", `at most ${perSecond} searches per second`, { retryAfterMs });
    }
  };
  app.post(
    `${FEDERATION_PATH}/search`,
    {
      config: { role: "anyone", runsOn: "primary", isFenced: false, ...COSTLY },
      bodyLimit: SEARCH_LIMITS.requestBytes,
      validatorCompiler: strictBody,
      // The hits are already validated. The default serializer would validate each again to resolve its unions.
      serializerCompiler: () => JSON.stringify,
      schema: {
        summary: "Search this node's own index, for another node",
        body: SearchRequestSchema,
        response: { 200: SearchResponseSchema, ...ProblemReplies },
      },
      // Unsigned requests are checked before the body is read. Signed ones are checked afterwards: the signature covers the body.
      onRequest: async (request) => {
        if (!isSigned(request)) admit(request);
      },
      preValidation: async (request) => {
        if (isSigned(request)) admit(request);
      },
    },
    async (request, reply) => {
      const caller = options.callerOf(request);
      log(request, reply, caller);
      reply.header(LOAD_HEADER, Math.round((100 * running) / SEARCH_LIMITS.concurrent));
      if (running >= SEARCH_LIMITS.concurrent) {
        throw new HttpProblem("overloaded", `at most ${SEARCH_LIMITS.concurrent} searches at once`, {
          retryAfterMs: BUSY_RETRY_MS,
        });
      }
      running += 1;
      let result: object;
      try {
        const message = request.body;
        const reader = readerOf(message.audience, caller);
        const readable = options.access.allReadable(reader).map(({ name }) => name);
        const opening = options.access.openingFor(reader).map(({ name }) => name);
        const unlisted = readable.filter((name) => options.access.isUnlisted(ANONYMOUS, name));
        const input = { message, readable, opening, unlisted, self: options.nodeId() };
        const work = (signal: AbortSignal) => runOnAnyMember(SEARCH_READ, options, input, signal);
        result =
          caller.kind !== "peer" || message.query_id === undefined
            ? await work(requestSignal(request))
            : await searchOnce(shared, JSON.stringify([caller.nodeId, message]), work, requestSignal(request));
      } finally {
        running -= 1;
      }
      return sendJson(reply, result);
    },
  );
};

/** @throws {HttpProblem} `feature-unsupported`, `auth-required` */
export function admitSearch(
  request: FastifyRequest,
  { callerOf, isPrivate, hasSearch }: LeafSearchRoutesOptions,
): void {
  if (!hasSearch) throw new HttpProblem("feature-unsupported", "this node does not have the capability search");
  if (isKnownOrMember(callerOf(request)) || !isPrivate()) return;
  throw new HttpProblem("auth-required", "this node is private: handshake with a key that its trust document lists");
}

/** The key by which a caller's queries are rate-limited. */
export function searcherOf(caller: Caller, request: FastifyRequest): string {
  return caller.kind === "peer" ? caller.nodeId : request.ip;
}

/** A peer that asks on behalf of one of its members gets what peers may read. Everyone else gets the public collections. */
function readerOf(audience: string | undefined, caller: Caller): Caller {
  return audience === "member" && caller.kind === "peer" ? caller : ANONYMOUS;
}

/**
 * Names of the collections that a caller may read, for a response that cannot say that it is partial.
 *
 * @param only - the one collection that the response is about
 * @throws {AccessError} `COLLECTION_OPENING`
 */
export function readableFor(
  audience: string | undefined,
  caller: Caller,
  access: AccessPolicy,
  only?: string,
): readonly string[] {
  const reader = readerOf(audience, caller);
  access.requireOpen(reader, only);
  return access.allReadable(reader).map(({ name }) => name);
}

interface SharedSearch {
  readonly response: Promise<object>;
  readonly ended: AbortController;
  waiting: number;
}

/**
 * A peer that waits longer than usual repeats its query over another address. Such requests share one search, which is
 * aborted when none of them is waiting for it.
 *
 * @param key - identifies the peer and its query
 * @throws whatever the work throws, or the signal's reason
 */
async function searchOnce(
  shared: Map<string, SharedSearch>,
  key: string,
  work: (signal: AbortSignal) => Promise<object>,
  signal: AbortSignal,
): Promise<object> {
  let search = shared.get(key);
  if (search === undefined) {
    const ended = new AbortController();
    search = { response: work(ended.signal), ended, waiting: 0 };
    // The last request may end before the work fails.
    search.response.catch(() => {});
    shared.set(key, search);
  }
  search.waiting += 1;
  try {
    return await unlessAborted(search.response, signal);
  } finally {
    search.waiting -= 1;
    if (search.waiting === 0) {
      shared.delete(key);
      search.ended.abort(signal.reason);
    }
  }
}

interface AdmittedSearch {
  readonly message: SearchRequestMessage;
  /** Names of the collections that the caller may search. */
  readonly readable: readonly string[];
  /** Those that it may search once the short wait after a failover has ended. */
  readonly opening?: readonly string[];
  /** Those of `readable` that the facets leave out, because the caller shows the facets to its readers. */
  readonly unlisted?: readonly string[];
  /** The id of this archive. */
  readonly self: string;
}

type SearchServices = Pick<LeafSearchRoutesOptions, "leaf"> & TitleSources;

export const SEARCH_READ: PeerRead<SearchServices, AdmittedSearch> = {
  name: "search",
  needsText: true,
  hedgeMs: ({ message }) => budgetOf(message) / 3,
  run: runSearch,
};

async function runSearch(
  services: SearchServices,
  admitted: AdmittedSearch,
  signal: AbortSignal,
  elapsedMs: number,
): Promise<SearchResponseMessage> {
  const { leaf } = services;
  const { message, unlisted = [] } = admitted;
  const {
    query,
    languages = [],
    size = DEFAULT_SIZE,
    features = false,
    stats = false,
    hops = 0,
    filters = {},
  } = message;
  if (hops > 0) {
    throw new HttpProblem("loop-detected", "send hops 0: a node does not accept forwarded queries");
  }
  if (Buffer.byteLength(query) > SEARCH_LIMITS.queryBytes) {
    throw new HttpProblem("bad-query", `shorten the query: at most ${SEARCH_LIMITS.queryBytes} bytes`);
  }
  const { collections, named } = selected(services, admitted);
  const opening = selected(services, { ...admitted, readable: admitted.opening ?? [] });
  // Asked first: what is indexed during the search may be missing from it.
  const unindexed = await leaf.unindexed(collections, signal);
  const parsed = leaf.parse(query, filters, message.condition);
  const found = await leaf.ask(
    {
      query: { ...parsed, order: dateOrderOf(message.sort) },
      depth: message.depth,
      show: message.show,
      pageHashes: message.page_hashes,
      languages,
      collections,
      size,
      features,
      stats,
      budgetMs: Math.max(SEARCH_LIMITS.minTimeoutMs, budgetOf(message) - Math.round(elapsedMs)),
    },
    signal,
  );
  return {
    ...(message.query_id === undefined ? {} : { query_id: message.query_id }),
    ...withoutInFacets(found, named === undefined ? unlisted : [], message),
    ...(named === undefined ? {} : { collections: [...new Set([...named, ...(opening.named ?? [])])] }),
    // Peers show such a response as partial, and do not cache it.
    ...(opening.collections.length > 0 && { timed_out: true }),
    ...originsFor(services, admitted, found, named === undefined ? [] : collections),
    ...unindexedFor(services, admitted, unindexed),
  };
}

/** The collections to search, and those names of the filter that select any. */
function selected(
  { collectionList }: TitleSources,
  { message, readable, self }: AdmittedSearch,
): { readonly collections: readonly string[]; readonly named?: string[] } {
  const wanted = message.filters?.collections;
  if (wanted === undefined) return { collections: readable };
  const entries = new Map(collectionList.all().map((one) => [one.name, one]));
  const selecting = (name: string) =>
    searchNamesOf(entries.get(name) ?? { name }, self).filter((one) => wanted.includes(one));
  const collections = readable.filter((name) => selecting(name).length > 0);
  return { collections, named: [...new Set(collections.flatMap(selecting))] };
}

function unindexedFor(
  services: TitleSources,
  { message, self }: AdmittedSearch,
  names: readonly string[],
): Pick<SearchResponseMessage, "unindexed"> {
  if (message.origins !== true || names.length === 0) return {};
  return { unindexed: originsOf(services, self, names).slice(0, MAX_ORIGINS) };
}

/** Only searched collections are described, so the audience may read them. */
function originsFor(
  services: TitleSources,
  { message, self }: AdmittedSearch,
  { results, levels = [] }: SearchResponseMessage,
  named: readonly string[],
): Pick<SearchResponseMessage, "origins"> {
  if (message.origins !== true) return {};
  const counted = levels.flatMap(({ facets }) => facets.collection ?? []).map(({ value }) => value);
  const names = [...named, ...results.flatMap(({ collection }) => collection ?? []), ...counted];
  return { origins: originsOf(services, self, names).slice(0, MAX_ORIGINS) };
}

function withoutInFacets<T extends Pick<SearchResponseMessage, "levels">>(
  found: T,
  names: readonly string[],
  { origins }: SearchRequestMessage,
): T {
  if (names.length === 0) return found;
  const levels = found.levels?.map(({ facets, ...level }) => {
    const collection = facets.collection?.filter(({ value }) => !names.includes(value));
    const unlisted = origins && facets.collection?.filter(({ value }) => names.includes(value));
    return { ...level, facets: { ...facets, ...(collection && { collection }), ...(unlisted && { unlisted }) } };
  });
  return { ...found, ...(levels && { levels }) };
}

function budgetOf({ timeout_ms: requestedMs = SEARCH_LIMITS.defaultTimeoutMs }: SearchRequestMessage): number {
  return Math.min(SEARCH_LIMITS.maxTimeoutMs, Math.max(SEARCH_LIMITS.minTimeoutMs, requestedMs));
}
