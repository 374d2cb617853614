/** Sends each search to OpenSearch or to the embedded index, and to the embedded index when OpenSearch fails. */
import { badQuery } from "../errors.ts";
import { FullTextError } from "../index/errors.ts";
import type { CollectionScope } from "../query/index-query.ts";
import type { FullTextIndex } from "../query/reader-pool.ts";
import { faultOf, OpenSearchError } from "./errors.ts";
import type { OpenSearchMetrics } from "./metrics.ts";
import type { OpenSearchIndex } from "./search-pool.ts";

export interface SwitchingParts {
  readonly remote: OpenSearchIndex;
  /** The embedded index, if searches must use it now. */
  readonly activeEmbedded: () => FullTextIndex | undefined;
  /** The embedded index, if it is complete. */
  readonly fallback: () => FullTextIndex | undefined;
  /** Whether the index in OpenSearch is known to be incomplete. */
  readonly mayLackPages: () => boolean;
  /** Adds the withdrawn files that OpenSearch may still have. @throws {OpenSearchError} when its index must not be searched */
  readonly prepare: (scopes: readonly CollectionScope[]) => Promise<readonly CollectionScope[]>;
  readonly onFailure: (error: OpenSearchError) => void;
  readonly metrics: OpenSearchMetrics;
}

export function switchingIndex(parts: SwitchingParts): FullTextIndex {
  const { remote, metrics } = parts;
  async function route<T>(
    scopes: readonly CollectionScope[],
    call: (index: FullTextIndex, scopes: readonly CollectionScope[]) => Promise<T>,
  ): Promise<T> {
    const fromEmbedded = (embedded: FullTextIndex): Promise<T> => {
      metrics.searched("embedded");
      return call(embedded, scopes);
    };
    const embedded = parts.activeEmbedded();
    if (embedded !== undefined) return fromEmbedded(embedded);
    try {
      const response = await call(remote, await parts.prepare(scopes));
      metrics.searched("opensearch");
      return response;
    } catch (error) {
      return fromEmbedded(fallbackAfter(error, parts));
    }
  }
  const isPartial = (index: FullTextIndex): boolean => index === remote && parts.mayLackPages();
  return {
    match: (query, range, signal) =>
      route(query.scopes, async (index, scopes) => {
        const found = await index.match({ ...query, scopes }, range, signal);
        return isPartial(index) ? { ...found, isCut: true, totalIsLowerBound: true } : found;
      }),
    candidates: (query, range, signal) =>
      route(query.scopes, async (index, scopes) => {
        const found = await index.candidates({ ...query, scopes }, range, signal);
        return isPartial(index) ? { ...found, isCut: true } : found;
      }),
    list: (query, after, signal) =>
      route(query.scopes, async (index, scopes) => {
        const found = await index.list({ ...query, scopes }, after, signal);
        return isPartial(index) ? { ...found, isCut: true } : found;
      }),
    profile: (requested, known, signal) => route(requested, (index, scopes) => index.profile(scopes, known, signal)),
    inventory: (scope, known, signal) => (parts.activeEmbedded() ?? remote).inventory(scope, known, signal),
    titles: (collection, urlkeys, signal) =>
      route([{ name: collection, cutoff: undefined }], (index, [scope]) =>
        index === remote
          ? remote.visibleTitles({ collection, urlkeys, withdrawnFiles: scope?.withdrawnFiles ?? [] }, signal)
          : index.titles(collection, urlkeys, signal),
      ),
    close: () => remote.close(),
  };
}

/** @throws when there is none, or the error is not one of OpenSearch */
function fallbackAfter(error: unknown, { onFailure, fallback }: SwitchingParts): FullTextIndex {
  if (!(error instanceof OpenSearchError)) throw error;
  if (error.code !== "TOO_MANY_CLAUSES") onFailure(error);
  const embedded = fallback();
  if (embedded === undefined) throw publicError(error);
  return embedded;
}

/** Without addresses or names of the cluster. */
function publicError(error: OpenSearchError): Error {
  if (error.code === "TOO_MANY_CLAUSES") return badQuery(error.message);
  return new FullTextError("ENGINE_UNAVAILABLE", { reason: faultOf(error).reason }, { cause: error });
}
