/** Lists all matches of a query from OpenSearch without ranking them. Each call returns one part, and where to continue. */

import { MIN_MATCHES } from "../../model/search/search-results.ts";
import type { IndexQuery, Level, ListedMatch, ListPosition, MatchList } from "../query/index-query.ts";
import { BROKEN_LIST } from "../query/index-query.ts";
import { onePerPayload } from "../query/shown-captures.ts";
import { shownSightings } from "./captures.ts";
import type { StoredDocument } from "./documents.ts";
import { permittedDocuments, visibleDocuments } from "./filters.ts";
import { withoutOrphans } from "./orphaned-revisits.ts";
import { all, type Hit, type Query, type SearchSession } from "./requests.ts";
import { readDocuments } from "./stored-documents.ts";
import { levelsFor, type MatchingWords, matchingAt } from "./words.ts";

/** How many documents one call of `listMatches` lists. Each is fetched whole from OpenSearch, to get its captures. */
const LISTED = 100;
const INDEX = "OpenSearch";

interface ListedFields {
  readonly doc: readonly [number];
  readonly page: readonly [number];
  readonly text_bytes?: readonly [number];
}

interface Listing {
  readonly words: MatchingWords;
  readonly after: ListPosition | undefined;
  /** Whether any page in the index was captured with different texts, and so has several documents. */
  readonly hasRepeats: boolean;
}

export async function listMatches(
  session: SearchSession,
  query: IndexQuery,
  { words, after, hasRepeats }: Listing,
): Promise<MatchList> {
  if (after !== undefined && after.index !== INDEX) return BROKEN_LIST;
  // The level says whether a page needs all words of the query, all but one, or any. The first part of a list chooses it as a
  // ranked search does, and later parts keep it.
  const level = after?.level ?? (await levelOf(session, query, words));
  const matching = await shownMatches(session, query, matchingAt(level, words));
  const { hits } = await session.search<Hit<never, ListedFields>>({
    query: matching,
    size: LISTED,
    sort: query.isByPage ? [{ page: "desc" }] : byArrival(query, "desc"),
    ...(after && { search_after: query.isByFile ? [after.file, after.doc] : [after.doc] }),
    stored_fields: "_none_",
    docvalue_fields: ["doc", "page", "text_bytes"],
    ...session.timeout,
  });
  const part = hits.hits.map(({ fields }) => fields);
  // A page has one document for each version of its text. If the caller wants only the first of each page, the others are
  // dropped here, but only if "first" means first to arrive in the archive. In an order by date, the caller chooses.
  const isByArrival = query.order === undefined && query.isByPage !== true;
  const isThinned = hasRepeats && query.isFirstPerPage === true && isByArrival;
  const found = (isThinned ? await firstOfPages(session, query, part, matching) : part).map((fields) => ({
    doc: fields.doc[0],
    sizeBytes: fields.text_bytes?.[0] ?? 0,
  }));
  const visible = visibleDocuments({ scopes: query.scopes, from: undefined, to: undefined });
  const rows = new Map<number, readonly ListedMatch[]>();
  for await (const document of readDocuments(session, found, visible)) rows.set(document.doc, rowsOf(document, query));
  const [doc, file = 0] = hits.hits[LISTED - 1]?.sort.toReversed() ?? [];
  return {
    matches: found.flatMap((one) => rows.get(one.doc) ?? []),
    next: doc === undefined ? undefined : { index: INDEX, level, file, doc },
    isCut: session.isCut,
  };
}

/**
 * Sorts documents by when they were indexed, or with `isByFile` by the first file that holds their text. `unmapped_type` is
 * needed because a read replica can search an index before the primary has added `first_file` to its mapping.
 */
function byArrival({ isByFile }: IndexQuery, order: "asc" | "desc"): readonly object[] {
  return [...(isByFile ? [{ first_file: { order, missing: 0, unmapped_type: "long" } }] : []), { doc: order }];
}

async function shownMatches(session: SearchSession, query: IndexQuery, matching: Query): Promise<Query> {
  return all([matching, await withoutOrphans(session, query, { permitted: permittedDocuments(query), matching })]);
}

/**
 * Keeps a document of `part` only if no other matching version of its page arrived earlier. Each page is then listed once, so
 * the caller's limits count pages and not versions.
 */
async function firstOfPages(
  session: SearchSession,
  query: IndexQuery,
  part: readonly ListedFields[],
  matching: Query,
): Promise<readonly ListedFields[]> {
  const { hits } = await session.search<Hit>({
    query: all([matching, { terms: { page: part.flatMap(({ page }) => page) } }]),
    size: LISTED,
    collapse: { field: "page" },
    sort: byArrival(query, "asc"),
    _source: false,
    ...session.timeout,
  });
  const first = new Set(hits.hits.map(({ sort }) => sort.at(-1)));
  return part.filter(({ doc }) => first.has(doc[0]));
}

/**
 * Chooses how many words of the query a page must have: all, all but one, or any. Returns the strictest of these levels at
 * which at least `MIN_MATCHES` pages match, or else the loosest.
 */
async function levelOf(session: SearchSession, query: IndexQuery, words: MatchingWords): Promise<Level> {
  const levels = levelsFor(query, words);
  for (const level of levels.slice(0, -1)) {
    const { hits } = await session.search({
      query: await shownMatches(session, query, matchingAt(level, words)),
      size: MIN_MATCHES,
      collapse: { field: "page" },
      track_total_hits: false,
      _source: false,
      ...session.timeout,
    });
    if (hits.hits.length >= MIN_MATCHES) return level;
  }
  return levels.at(-1) ?? 0;
}

function rowsOf(document: StoredDocument, query: IndexQuery): readonly ListedMatch[] {
  const { collection, url, urlkey } = document;
  const shown = shownSightings(document, query);
  const rows = onePerPayload(shown, query.order).map(({ timestamp, digest }) => ({
    collection,
    url,
    urlkey,
    timestamp,
    digest,
  }));
  return query.isFirstPerPage === true ? rows.slice(0, 1).map((row) => ({ ...row, since: shown[0]?.timestamp })) : rows;
}
