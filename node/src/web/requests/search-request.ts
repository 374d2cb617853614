/** The parameters of a search, and the query built from them for a caller. Used by the API and the results page. */

import Type, { type Static } from "typebox";
import type { FederatedResponse } from "../../archive/archive.ts";
import { AccessError } from "../../archive/errors.ts";
import type { Reader, Search } from "../../archive/reader.ts";
import { SORT_ORDERS } from "../../model/search/search-results.ts";
import { tokensOf } from "../../protocol/query-tokens.ts";
import { SEARCH_LIMITS, type SortOrder } from "../../protocol/search-messages.ts";
import { CollectionName } from "../responses/schemas.ts";
import { periodIn, typedDate } from "./typed-date.ts";

export const SearchQuery = Type.Object(
  {
    q: Type.String({
      minLength: 1,
      maxLength: 1024,
      description:
        'At most 1,000 characters: words, "phrases", prefix*, -without, AND, OR, NOT, (brackets); host: (or site:) url: title: type: lang: tag: year:2010-2014',
    }),
    collection: Type.Optional(
      Type.Array(CollectionName, {
        maxItems: 64,
        description: "Collections to search; may be repeated. Absent: all that the caller may read",
      }),
    ),
    limit: Type.Integer({ minimum: 1, maximum: 100, default: 20, description: "Number of hits" }),
    offset: Type.Integer({
      minimum: 0,
      maximum: SEARCH_LIMITS.depth - 1,
      default: 0,
      description: `Hits to skip; with \`limit\` at most ${SEARCH_LIMITS.depth}`,
    }),
    sort: Type.Optional(
      Type.Unsafe<SortOrder>({
        type: "string",
        enum: [...SORT_ORDERS],
        description:
          "`newest` and `oldest` order pages by their last or first matching capture, and find only pages with all " +
          "words. Absent: `relevance`",
      }),
    ),
    from: Type.Optional(typedDate("Only captures from this time on")),
    to: Type.Optional(typedDate("Only captures up to this time, inclusive")),
    snapshot: Type.Optional(
      Type.String({
        maxLength: 64,
        description:
          "From the response for the first page. Excludes pages archived since then from later result pages. " +
          "Ignored after a restart of the archive",
      }),
    ),
    scope: Type.Unsafe<"federation" | "local">({
      type: "string",
      enum: ["federation", "local"],
      default: "federation",
      description: "`federation` also queries the node's peers",
    }),
    collapse: Type.Unsafe<"similar" | "none">({
      type: "string",
      enum: ["similar", "none"],
      default: "similar",
      description: "`similar` shows hits with the same title and nearly the same text once; `none` shows each",
    }),
    timeout_ms: Type.Optional(
      Type.Integer({
        minimum: 50,
        maximum: 10_000,
        description:
          "Time limit; peers that take longer are omitted. Default: 2000, or as configured; with `scope=local`, only the time limit of all requests",
      }),
    ),
  },
  { additionalProperties: false },
);

function hasTagFilter(query: string): boolean {
  return tokensOf(query).some((token) => token.kind === "part" && token.field === "tag");
}

export function searchOf(
  { collection: named, timeout_ms: timeoutMs, ...query }: Static<typeof SearchQuery>,
  reader: Reader,
  requestId?: string,
): Search {
  return reader.search({
    ...query,
    // Tags exist only in this archive.
    scope: hasTagFilter(query.q) ? "local" : query.scope,
    from: periodIn("from", query.from)?.from,
    to: periodIn("to", query.to)?.to,
    timeoutMs,
    named,
    requestId,
  });
}

/**
 * Searches this archive and its peers, and reports which of the named collections this archive does not have.
 *
 * @throws {AccessError} `COLLECTION_UNKNOWN` when no peer has one of those either; whatever the search throws
 */
export async function searchArchives(search: Search, ...asked: Parameters<Search["run"]>): Promise<FederatedResponse> {
  const result = await searchKnown(search, ...asked);
  return withElsewhere(withSwitchedOff(result, search), search);
}

/** The same without the notices that quote stored names, for pages. @throws as `searchArchives` */
export async function searchKnown(search: Search, ...asked: Parameters<Search["run"]>): Promise<FederatedResponse> {
  const { elsewhere, switchedOff } = search;
  if (search.scope === "local") refuseUnknown(elsewhere);
  const result = await search.run(...asked);
  refuseUnknown(elsewhere.filter((name) => result.unknownToPeers?.includes(name)));
  return switchedOff.length === 0 ? result : { ...result, withoutFullText: [...switchedOff] };
}

function withElsewhere(result: FederatedResponse, { elsewhere }: Search): FederatedResponse {
  if (elsewhere.length === 0) return result;
  return withNotice(result, `not in this archive, so only peers were asked for them: ${quoted(elsewhere)}`);
}

export function withNotice(result: FederatedResponse, note: string): FederatedResponse {
  return { ...result, notice: result.notice === undefined ? note : `${result.notice}; ${note}` };
}

function withSwitchedOff(result: FederatedResponse, { switchedOff: names }: Search): FederatedResponse {
  if (names.length === 0) return result;
  const note = `full text is switched off in this archive for ${quoted(names)}`;
  return withNotice(result, note);
}

const quoted = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(", ");

function refuseUnknown([collection]: readonly string[]): void {
  if (collection !== undefined) throw new AccessError("COLLECTION_UNKNOWN", { collection });
}
