/**
 * Finds the documents that pass OpenSearch's filters, but have no capture to show. Their only captures in the visible period
 * are revisits, and a rule hides the originals, which hides the revisits too. An OpenSearch query cannot relate a revisit to
 * its original, so the node reads the captures of the few documents that may be affected, and checks them itself.
 */
import { CAPTURE_FIELDS, type CaptureFields, shownCaptures } from "./captures.ts";
import { type Bounds, hidesSomeTimes, mayHaveOrphans, visibleDocuments } from "./filters.ts";
import { all, type Hit, type Query, type SearchSession } from "./requests.ts";

/**
 * The most documents that one search checks for having only revisits of hidden originals. At this limit, the result is marked
 * as incomplete. Such a document that was not checked counts towards the total, but is never shown.
 */
const MAX_SUSPECTS = 5_000;

/**
 * Narrows `permitted`, so that it leaves out the documents whose only visible captures are revisits of hidden originals.
 *
 * @param permitted - selects the documents that access rules and filters allow the search to find
 * @param matching - selects the documents with the words of the search. Only these are checked
 */
export async function withoutOrphans(
  session: SearchSession,
  bounds: Bounds,
  { permitted, matching }: { readonly permitted: Query; readonly matching: Query },
): Promise<Query> {
  const { scopes, from, to, gaps } = bounds;
  const hasPeriod = (from ?? to ?? gaps) !== undefined || scopes.some(({ cutoff }) => cutoff !== undefined);
  if (!hasPeriod || !scopes.some(hidesSomeTimes)) return permitted;
  const { hits } = await session.search<Hit<never, CaptureFields & { readonly doc: readonly [number] }>>({
    query: all([mayHaveOrphans(scopes), matching, permitted], [visibleDocuments(bounds, "payload_times")]),
    size: MAX_SUSPECTS,
    track_total_hits: false,
    stored_fields: "_none_",
    docvalue_fields: ["doc", ...CAPTURE_FIELDS],
    ...session.timeout,
  });
  session.isCut ||= hits.hits.length >= MAX_SUSPECTS;
  const doc = hits.hits.flatMap(({ fields }) => (shownCaptures(fields, bounds).length === 0 ? fields.doc : []));
  return doc.length === 0 ? permitted : all([permitted], [{ terms: { doc } }]);
}
