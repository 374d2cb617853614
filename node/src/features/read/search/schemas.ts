/** JSON schemas of the result of a search. */

import Type from "typebox";
import type { FacetName } from "../../../archive/services/search-services.ts";
import { MatchingSiteSchema } from "../../../archive/services/site-list.ts";
import { MAX_MATCHING_SITES } from "../../../model/search/search-results.ts";
import { OMISSION_CODES } from "../../../model/search/text-omissions.ts";
import { CollectionName } from "../../../web/responses/schemas.ts";

const Facets = Type.Array(
  Type.Object({
    value: Type.String({ description: "Value to add to `q`" }),
    count: Type.Integer({ minimum: 0, description: "Pages with this value" }),
    isEstimate: Type.Optional(Type.Boolean({ description: "Present if `count` may be too high or too low" })),
  }),
);

const Hit = Type.Object({
  url: Type.String({ description: "URL of the page" }),
  collection: CollectionName,
  timestamp: Type.String({
    description: "Time of the last matching capture, 14 digits; of the first with `sort=oldest`",
  }),
  title: Type.String({ description: "Title of the page" }),
  snippet: Type.String({ description: "HTML: escaped text with <mark> around matches" }),
  omission: Type.Optional(Type.Enum(OMISSION_CODES, { description: "Why the index lacks some or all of its text" })),
  host: Type.String({ description: "Host of the URL" }),
  mime: Type.String({ description: "Media type" }),
  language: Type.Optional(Type.String({ description: "Language of the text" })),
  score: Type.Number({ description: "Rank; higher is better" }),
  captures: Type.Object(
    { count: Type.Integer(), first: Type.String(), last: Type.String() },
    { description: "All captures of this URL: their number, and the times of the first and last" },
  ),
  similar: Type.Optional(
    Type.Integer({ minimum: 1, description: "Near-duplicate hits that were collapsed into this one" }),
  ),
  sources: Type.Array(Type.String(), { description: "Ids of the nodes that have the page" }),
  sourceNames: Type.Array(Type.String(), { description: "Their names, in the same order" }),
  replay: Type.Optional(
    Type.String({
      description:
        "Path that replays the page, even if only another node has it. Absent if that node does not serve its " +
        "pages to peers",
    }),
  ),
});

const Count = Type.Integer({ minimum: 0 });
const Archive = Type.Object({
  node_id: Type.String(),
  name: Type.String({ description: "The name by which this archive shows it" }),
  status: Type.String({
    description:
      "ok, partial, timeout, unreachable, breaker_open (too many recent failures), dead, refused, incompatible " +
      "(no response, or hits that can only be ranked in its own order: they come last), unsupported (it cannot " +
      "evaluate the operators of this query), not_selected, not_needed (its profile shows that it has no matches), covered (other archives answered for it)",
  }),
  took_ms: Count,
  returned: Type.Integer({ minimum: 0, description: "Hits that it sent" }),
  used: Type.Integer({ minimum: 0, description: "Hits in this response that it has" }),
  documents: Type.Optional(
    Type.Integer({ minimum: 0, description: "Documents visible to you, as it last reported; absent if it never did" }),
  ),
  inexact: Type.Optional(
    Type.Boolean({
      description:
        "True if it matched quoted words or prefixes by their stems, because it runs an earlier release or is " +
        "upgrading its index. Its hits may have other forms of the words",
    }),
  ),
  reason: Type.Optional(Type.String({ description: "Human-readable reason why the status is not ok" })),
});
const Coverage = Type.Object({
  documents: Type.Number({
    minimum: 0,
    maximum: 1,
    description: "Documents of the archives that responded, as a share of those of all archives whose number is known",
  }),
  local: Type.Object(Archive.properties, { description: "The archive that received the request" }),
  peers: Type.Object({ selected: Count, answered: Count, partial: Count, failed: Count }),
  collections: Type.Optional(
    Type.Array(
      Type.Object({
        node_id: Type.String({ description: "The archive that has the collection" }),
        name: CollectionName,
        answered_by: Type.Array(Type.String(), { description: "Ids of the nodes that searched it, or copies of it" }),
      }),
      { description: "Collections that were searched completely, of the archives whose inventories are known" },
    ),
  ),
});

const FOUND_COLLECTION = {
  value: Type.String({ description: "For the parameter `collection`, where it selects all copies" }),
  title: Type.String({ description: "As the archive that has the collection says" }),
  owner: Type.String({ description: "Id of the node that owns it" }),
  local: Type.Optional(Type.String({ description: "Its name in this archive" })),
};

export const SearchReply = Type.Object({
  total: Type.Integer({ minimum: 0, description: "Matching pages; one that several archives have counts once" }),
  totalIsLowerBound: Type.Boolean({ description: "False if `total` is exact. True if there may be more pages" }),
  totalEstimate: Type.Optional(
    Type.Integer({
      minimum: 0,
      description:
        "The likely number of pages in the archives that responded. Present if they may have the same pages, and " +
        "did not send all their matches",
    }),
  ),
  hits: Type.Array(Hit),
  sites: Type.Optional(
    Type.Array(MatchingSiteSchema, {
      description: `With the first hits: up to ${MAX_MATCHING_SITES} sites of this archive whose descriptions match`,
    }),
  ),
  sitesIncomplete: Type.Optional(
    Type.Boolean({
      description: "Matching sites may be missing, because their list is being updated or cannot be read",
    }),
  ),
  facets: Type.Object(
    {
      host: Facets,
      type: Facets,
      language: Facets,
      year: Facets,
      collection: Type.Optional(Facets),
    },
    {
      description:
        "The ten most frequent values of each, and up to 50 years. A page counts in every year in which a matching text was captured",
    },
  ),
  collections: Type.Optional(
    Type.Array(
      Type.Object({
        ...Facets.items.properties,
        ...FOUND_COLLECTION,
      }),
      {
        description:
          "The facet `collection` with all copies of a collection as one. Absent if no peer was searched, or a mirror is named",
      },
    ),
  ),
  cutFacets: Type.Optional(
    Type.Array(Type.Unsafe<FacetName>({ type: "string", enum: ["host", "type", "language", "year", "collection"] }), {
      description: "The facets that have more values than are listed",
    }),
  ),
  snapshot: Type.Optional(
    Type.String({
      description: "Pass this to get further pages of the same result; absent if several archives responded",
    }),
  ),
  suggestion: Type.Optional(
    Type.String({ description: "The query with spelling corrections for words that occur in no page" }),
  ),
  tookMs: Type.Number({ minimum: 0 }),
  coverage: Coverage,
  ranking: Type.Union([Type.Literal("exact"), Type.Literal("approximate")], {
    description: "exact: the hits and their order are the same as from a single index of all archives",
  }),
  peers: Type.Array(Archive),
  withoutFullText: Type.Optional(
    Type.Array(CollectionName, {
      description: "Collections that were not searched, because their full text is switched off",
    }),
  ),
  unindexed: Type.Optional(
    Type.Array(Type.Object(FOUND_COLLECTION), {
      description:
        "Collections whose pages may be missing, because a copy has no complete full-text index and no other archive " +
        "answered for it. Unlisted copies are left out for anonymous readers, so it can be empty",
    }),
  ),
  indexing: Type.Optional(
    Type.Array(CollectionName, { description: "Collections of this archive with files whose text is not indexed yet" }),
  ),
  isOpening: Type.Optional(
    Type.Boolean({ description: "A collection was left out, because it is closed for a few seconds after a failover" }),
  ),
  partlyIndexed: Type.Optional(
    Type.Array(CollectionName, {
      description: "Collections of this archive with captures whose text is not or not fully searchable",
    }),
  ),
  notice: Type.Optional(
    Type.String({
      description: "Human-readable note on what the result lacks and why, or how an ambiguous query was read",
    }),
  ),
});

const UnnamedArchive = Type.Omit(Archive, ["name"]);

/** The result of the operation `search`, which has no names of archives and no replay paths. */
export const SearchResultSchema = Type.Object({
  ...SearchReply.properties,
  hits: Type.Array(Type.Omit(Hit, ["sourceNames", "replay"])),
  coverage: Type.Object({ ...Coverage.properties, local: UnnamedArchive }),
  peers: Type.Array(UnnamedArchive),
});
