/** Chooses the full-text engine, embedded or OpenSearch, and creates the searches over it. */

import type { Registry } from "prom-client";
import type { LeafSearchService, SearchService } from "../../archive/archive.ts";
import type { AccessScope } from "../../archive/catalog/access.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { NoTextReason, TextPlan } from "../../archive/collections/text-plan.ts";
import type { OmissionService } from "../../archive/services/omission-service.ts";
import type { AdminStatus } from "../../contract/admin/admin-api.ts";
import type { OpenSearchConfig } from "../../contract/config/opensearch.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { Deadline, SYSTEM_CLOCK } from "../../platform/lifecycle/deadline.ts";
import { THREAD_IDLE_MS } from "../../platform/threads/worker-calls.ts";
import type { PackageSigner } from "../../protocol/package-signature.ts";
import { SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import type { FullTextEngine } from "../../search/engine.ts";
import { addBacklogEstimate, createFullTextMetrics, type FullTextMetrics } from "../../search/index/metrics.ts";
import { MAX_SET_ASIDE } from "../../search/index/set-aside-list.ts";
import { createLeafSearch } from "../../search/leaf-search.ts";
import { createLocalSearch, type LocalSearchDeps } from "../../search/local-search.ts";
import { createMatchListing, type MatchListing } from "../../search/match-listing.ts";
import { createSearchMetrics } from "../../search/metrics.ts";
import { type ExpectedHandover, OpenSearchEngine, type OpenSearchParts } from "../../search/opensearch/engine.ts";
import { createOpenSearchMetrics, type OpenSearchMetrics } from "../../search/opensearch/metrics.ts";
import { openOpenSearchIndex } from "../../search/opensearch/search-pool.ts";
import { SCORING_SHARE } from "../../search/query/index-query.ts";
import { type FullTextIndex, openFullTextIndex } from "../../search/query/reader-pool.ts";
import { refusable } from "../../search/refusable-index.ts";
import { createUnindexed } from "../../search/unindexed.ts";
import { createIndexing, type IndexingParts } from "./indexing.ts";
import { withRestoredText } from "./restoring-text.ts";

export interface FullTextParts extends IndexingParts {
  readonly switchedOff: TextPlan;
  readonly registry: Registry;
  readonly catalog: Pick<CaptureIndex, "read">;
  /** Identifies the archive; absent in commands that work on a stopped node. */
  readonly signer?: () => PackageSigner;
  readonly isReplica?: boolean;
  readonly handover?: ExpectedHandover | undefined;
}

export interface FullText extends Omit<FullTextEngine, "index"> {
  readonly search: SearchService;
  readonly matches: MatchListing;
  readonly leaf: LeafSearchService;
  readonly omissions: OmissionService;
  /** Whether a collection gets no full text. */
  readonly isOff: (collection: string) => boolean;
  readonly whyOff: (collection: string) => NoTextReason | undefined;
  readonly titles: FullTextIndex["titles"];
  readonly status: () => Pick<AdminStatus, "openSearch">;
  readonly isAwaitingLedger: () => boolean;
}

/**
 * Scoring stops after `softMs`, which matches the default timeout, and returns partial results. After `hardMs` the
 * thread is terminated.
 */
const READERS = { readers: 2, softMs: SCORING_SHARE * SEARCH_LIMITS.defaultTimeoutMs, hardMs: 5_000, queue: 64 };
/** The start waits this long for a search thread. Only an index without stored blocks of attributes takes many seconds. */
const LOAD_MS = 120_000;
/** These threads mostly wait for responses. */
const OPENSEARCH_READERS = { ...READERS, readers: 4 };

export function createFullText(
  parts: FullTextParts,
  scopeOf: (collection: string) => AccessScope | undefined,
  taggedKeys: NonNullable<LocalSearchDeps["taggedKeys"]>,
): FullText {
  const { config, registry } = parts;
  const isOff = (collection: string): boolean => parts.switchedOff.reasonOf(collection) !== undefined;
  const metrics = createFullTextMetrics(registry, () => performance.now(), isOff);
  const ofOpenSearch = createOpenSearchMetrics(registry, () => openSearch?.status());
  const openSearch: OpenSearchEngine | undefined =
    config.openSearch && openSearchEngine(parts, config.openSearch, { metrics, ofOpenSearch });
  const { index, ...indexing } = openSearch?.engine ?? embeddedEngine(parts, metrics);
  addBacklogEstimate(registry, indexing.textBacklog);
  const requested = {
    index,
    scopeOf: (collection: string) => {
      const scope = scopeOf(collection);
      if (scope === undefined || isOff(collection)) return undefined;
      const { name, cutoff, hidings = [], indexOf } = scope;
      const hidden = hidings.flatMap((hiding) => hiding.ranges());
      return { name, cutoff: cutoff === undefined ? undefined : Number(cutoff), hidden, ...(indexOf && { indexOf }) };
    },
  };
  const unindexed = createUnindexed({
    plan: parts.switchedOff,
    catalog: parts.catalog,
    listed: () => indexing.backlog().listed,
    firstWaiting: (collection) => indexing.backlog().collections.get(collection)?.first,
    nowMs: () => Date.now(),
  });
  return {
    ...indexing,
    search: createLocalSearch({
      ...requested,
      taggedKeys,
      isRenewing: indexing.isRenewing,
      metrics: createSearchMetrics(registry),
      nowMs: () => performance.now(),
    }),
    matches: createMatchListing({ ...requested, taggedKeys, isRenewing: indexing.isRenewing }),
    leaf: createLeafSearch({ ...requested, unindexed, clock: SYSTEM_CLOCK }),
    omissions: {
      list: (collection, page) => indexing.omitted()?.list(collection, page),
      affected: async (collections, signal) => {
        const sequences = indexing.allSetAside();
        const unread = sequences.length === 0 ? [] : await parts.catalog.read("withFiles", { sequences }, signal);
        const searched = collections.filter((name) => !isOff(name));
        // Files that are older than all those of a full list may be set aside, too.
        const last = sequences[MAX_SET_ASIDE - 1];
        const older = last === undefined ? undefined : { collections: searched, sequence: 0, last };
        const unlisted = older === undefined ? [] : await parts.catalog.read("withFilesAfter", older, signal);
        const omitted = indexing.omitted();
        // What the earlier version has left out of a file is not known before it is read again.
        const files = indexing.isRenewing() ? omitted?.unreadFiles() : undefined;
        const range = files && { collections: searched, sequence: files.done, last: files.last };
        const outdated = range === undefined ? [] : await parts.catalog.read("withFilesAfter", range, signal);
        const visible = (await omitted?.withVisible(searched, scopeOf)) ?? [];
        return searched.filter((name) => [unread, unlisted, outdated, visible].some((names) => names.includes(name)));
      },
    },
    isOff,
    whyOff: (collection) => parts.switchedOff.reasonOf(collection),
    titles: index.titles,
    status: () => (openSearch === undefined ? {} : { openSearch: openSearch.status() }),
    isAwaitingLedger: () => openSearch?.isAwaitingLedger === true,
  };
}

function embeddedEngine(parts: FullTextParts, metrics: FullTextMetrics): FullTextEngine {
  const file = dataFiles(parts.config.dataDir).fullText;
  const { rebuild, refusal, ...indexing } = createIndexing(parts, {
    file,
    metrics,
    idleMs: THREAD_IDLE_MS,
    isReported: () => true,
  });
  const index = openFullTextIndex({ file, ...READERS, onDamage: rebuild });
  const servesSearches = parts.signer !== undefined && parts.config.openSearch === undefined;
  const engine: FullTextEngine = {
    ...indexing,
    index: refusable(index, refusal),
    embeddedUpTo: indexing.searchableUpTo,
    start: async (signal) => {
      await indexing.start(signal);
      using deadline = new Deadline(SYSTEM_CLOCK, LOAD_MS, signal);
      if (servesSearches) await index.load(deadline.signal);
    },
    stop: async () => {
      await index.close();
      await indexing.stop();
    },
  };
  return withRestoredText(engine, { ...parts, mayStartEarly: servesSearches });
}

/** Only a running primary writes to OpenSearch. It catches up with what commands changed while it was stopped. */
function openSearchEngine(
  parts: FullTextParts,
  config: OpenSearchConfig,
  { metrics, ofOpenSearch }: { readonly metrics: FullTextMetrics; readonly ofOpenSearch: OpenSearchMetrics },
): OpenSearchEngine {
  const { catalog, logger, state, signer, isReplica } = parts;
  const files = dataFiles(parts.config.dataDir);
  const openExporter: OpenSearchParts["openExporter"] = (exportTo, onState) =>
    createIndexing(parts, {
      file: files.openSearch,
      exportTo,
      metrics,
      isReported: () => openSearch.status().embeddedIndex === "Deleted",
      onEvent: (event) => event.kind === "export" && onState(event.state),
    });
  const openSearch: OpenSearchEngine = new OpenSearchEngine({
    config,
    catalog,
    logger,
    noteFault: state.reporter("opensearch-failing"),
    noteCopying: state.reporter("opensearch-copying"),
    metrics: ofOpenSearch,
    remote: openOpenSearchIndex(config, OPENSEARCH_READERS),
    embedded: { file: files.fullText, open: () => embeddedEngine(parts, metrics) },
    owner: signer && (() => signer().delegation.delegation.node_id),
    openExporter: isReplica === true ? undefined : openExporter,
    handover: parts.handover,
  });
  return openSearch;
}
