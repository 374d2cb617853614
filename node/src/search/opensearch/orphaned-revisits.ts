/**
 * Finds the documents that only seem visible: all their captures in the visible period are revisits of hidden payloads.
 * A query of OpenSearch cannot relate a revisit to its payload, so the node reads the captures of the few suspects.
 */
import { CAPTURE_FIELDS, type CaptureFields, shownCaptures } from "./captures.ts";
import { type Bounds, hidesSomeTimes, mayHaveOrphans, visibleDocuments } from "./filters.ts";
import { all, type Hit, type Query, type SearchSession } from "./requests.ts";

/**
 * The most suspects that are checked. Beyond that, the result is marked as incomplete, and the unchecked ones are counted
 * but never shown.
 */
const MAX_SUSPECTS = 5_000;

/**
 * @param permitted - the documents that the query may find
 * @param matching - the documents with its words
 * @returns `permitted` without those documents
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
