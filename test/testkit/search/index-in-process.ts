/** A full-text index and its searches in this thread. It starts in milliseconds. */
import { Registry } from "prom-client";
import type { LeafSearchService, SearchService } from "../../../node/src/archive/archive.ts";
import { SYSTEM_CLOCK } from "../../../node/src/platform/lifecycle/deadline.ts";
import type { BatchEntry } from "../../../node/src/search/index/index-writer.ts";
import { IndexWriter } from "../../../node/src/search/index/index-writer.ts";
import { openReader, openWriter } from "../../../node/src/search/index/schema.ts";
import { createLeafSearch } from "../../../node/src/search/leaf-search.ts";
import { createLocalSearch } from "../../../node/src/search/local-search.ts";
import { createSearchMetrics } from "../../../node/src/search/metrics.ts";
import type {
  CandidateRange,
  CollectionScope,
  IndexQuery,
  PageRange,
} from "../../../node/src/search/query/index-query.ts";
import { Matcher } from "../../../node/src/search/query/matcher.ts";

export interface IndexInProcess extends Disposable {
  readonly search: SearchService;
  readonly leaf: LeafSearchService;
  /** Adds captures as one blob of a collection. */
  readonly add: (entries: readonly BatchEntry[], collection?: string, hash?: string) => void;
}

const openToAll = (name: string): CollectionScope => ({ name, cutoff: undefined });
/** Results must not depend on machine load. */
const NO_DEADLINE_MS = Number.MAX_SAFE_INTEGER;

export function openIndexInProcess(file: string, scopeOf = openToAll, isRenewing = () => false): IndexInProcess {
  const database = openWriter(file);
  const writer = new IndexWriter(database);
  const reader = openReader(file);
  const matcher = new Matcher(reader, () => 0);
  const index = {
    match: async (question: IndexQuery, range: PageRange) => matcher.match(question, range, NO_DEADLINE_MS),
    candidates: async (question: IndexQuery, range: CandidateRange) =>
      matcher.candidates(question, range, NO_DEADLINE_MS),
    profile: async (scopes: readonly CollectionScope[], known: string | undefined) =>
      matcher.profile(scopes, known, NO_DEADLINE_MS),
    inventory: async (scope: CollectionScope, known: string) => matcher.inventory(scope, known, NO_DEADLINE_MS),
  };
  let sequence = 0;
  return {
    search: createLocalSearch({
      index,
      scopeOf,
      isRenewing,
      metrics: createSearchMetrics(new Registry()),
      nowMs: () => performance.now(),
    }),
    leaf: createLeafSearch({ index, scopeOf, clock: SYSTEM_CLOCK }),
    add: (entries, collection = "web", hash = String(sequence + 1)) => {
      sequence += 1;
      writer.commit({ sequence, hash, collection }, entries);
    },
    [Symbol.dispose]: () => {
      reader.close();
      database.close();
    },
  };
}
