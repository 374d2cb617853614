/**
 * Counts the visible documents and those with each word, with the same samples as the embedded index. Other archives can therefore
 * rank the hits together with their own.
 */
import { DOCUMENT_SAMPLE } from "../../protocol/document-samples.ts";
import { SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import type { CollectionScope, UnitFrequencies } from "../query/index-query.ts";
import { wholeDay } from "../query/visible-statistics.ts";
import { visibleDocuments } from "./filters.ts";
import { all, type Buckets, type Query, type SearchSession } from "./requests.ts";
import { havingTerms, STEM_ONLY, type Unit } from "./terms.ts";

/**
 * An overview reads every document, so it is reused until the index changes. With more documents than this it is reused for
 * a while even then, and rankings are marked approximate.
 */
const CACHED_FROM = 1_000_000;
const CACHED_MS = 60_000;
const CACHED_RULES = 8;
const LANGUAGES = { terms: { field: "language", size: 256 } };
const SAMPLE = { composite: { size: DOCUMENT_SAMPLE, sources: [{ tie: { terms: { field: "tie" } } }] } };

interface Sampled {
  readonly sample: { readonly buckets: readonly { readonly key: { readonly tie: number } }[] };
}

export interface Overview {
  /** Languages of all documents, commonest first. Words are searched for in the forms of each. */
  readonly allLanguages: readonly string[];
  /** Whether any page has several texts. */
  readonly hasRepeats: boolean;
  /** Whether any document has no written forms. */
  readonly hasStemOnly: boolean;
  /** The highest document id; `undefined` if the index may have changed since the overview was made. */
  readonly lastDocument: number | undefined;
  /** The remaining fields cover only visible documents. */
  readonly documents: number;
  readonly languages: readonly string[];
  readonly sample: Uint32Array;
  readonly seesStemOnly: boolean;
}

const sampleIn = ({ sample }: Sampled): Uint32Array => Uint32Array.from(sample.buckets, ({ key }) => key.tie);
const keysIn = ({ buckets }: Buckets): string[] => buckets.map(({ key }) => String(key));

/** The documents that statistics count. Embargoes are rounded down to days, so that OpenSearch can cache the counts. */
export function countedDocuments(scopes: readonly CollectionScope[]): Query {
  const rounded = scopes.map((scope) => ({ ...scope, cutoff: wholeDay(scope.cutoff) }));
  return visibleDocuments({ scopes: rounded, from: undefined, to: undefined });
}

interface WholeIndex {
  readonly languages: Buckets;
  readonly repeats: { readonly doc_count: number };
  readonly stemOnly: { readonly doc_count: number };
  readonly last: { readonly value: number | null };
  readonly checksum: { readonly value: number };
}

const LAST_DOCUMENT = { max: { field: "doc" } };
/** OpenSearch caches the response until the index changes. */
const WHOLE_INDEX = {
  size: 0,
  track_total_hits: true,
  aggs: {
    languages: LANGUAGES,
    repeats: { filter: { term: { is_repeat: true } } },
    stemOnly: { filter: STEM_ONLY },
    last: LAST_DOCUMENT,
    checksum: { sum: { field: "checksum" } },
  },
};

interface CachedOverview {
  readonly overview: Overview;
  /** Identifies the content of the index. */
  readonly version: string;
  /** Until then it is used without checking the version. */
  readonly untilMs: number;
}

export class Overviews {
  readonly #cached = new Map<string, CachedOverview>();

  async of(session: SearchSession, counted: Query): Promise<Overview> {
    const key = JSON.stringify(counted);
    const cached = this.#cached.get(key);
    if (cached !== undefined && performance.now() < cached.untilMs) {
      return { ...cached.overview, lastDocument: undefined };
    }
    const { hits, aggregations: whole } = await session.search<never, WholeIndex>(WHOLE_INDEX);
    const version = [hits.total.value, whole.last.value, whole.checksum.value, whole.stemOnly.doc_count].join(" ");
    const overview = version === cached?.version ? cached.overview : await overviewOf(session, counted, whole);
    if (session.isCut) return overview;
    if (cached === undefined && this.#cached.size >= CACHED_RULES) this.#cached.clear();
    const untilMs = overview.documents >= CACHED_FROM ? performance.now() + CACHED_MS : 0;
    this.#cached.set(key, { overview, version, untilMs });
    return overview;
  }
}

async function overviewOf(session: SearchSession, counted: Query, whole: WholeIndex): Promise<Overview> {
  const { hits, aggregations } = await session.search<never, Sampled & Pick<WholeIndex, "languages" | "stemOnly">>({
    size: 0,
    track_total_hits: true,
    query: counted,
    aggs: { sample: SAMPLE, languages: LANGUAGES, stemOnly: { filter: STEM_ONLY } },
  });
  return {
    allLanguages: keysIn(whole.languages),
    hasRepeats: whole.repeats.doc_count > 0,
    hasStemOnly: whole.stemOnly.doc_count > 0,
    lastDocument: whole.last.value ?? 0,
    documents: hits.total.value,
    languages: keysIn(aggregations.languages).sort().slice(0, SEARCH_LIMITS.languages),
    sample: sampleIn(aggregations),
    seesStemOnly: aggregations.stemOnly.doc_count > 0,
  };
}

export async function lastDocumentOf(session: SearchSession, overview: Overview): Promise<number> {
  if (overview.lastDocument !== undefined) return overview.lastDocument;
  const request = { size: 0, aggs: { last: LAST_DOCUMENT } };
  return (await session.search<never, Pick<WholeIndex, "last">>(request)).aggregations.last.value ?? 0;
}

interface FrequencyOptions {
  readonly counted: Query;
  readonly overview: Overview;
  /** Counting a term costs a test for each document of its unit. Without that, each term gets the frequency of the unit. */
  readonly countsTermsOf: (unit: Unit) => boolean;
}

export async function frequenciesOf(
  session: SearchSession,
  units: readonly Unit[],
  { counted, overview, countsTermsOf }: FrequencyOptions,
): Promise<UnitFrequencies> {
  const tokens = units.map(({ terms }) => [...Map.groupBy(terms, ({ token }) => token)]);
  const responses = await session.searchEach<never, Sampled & { terms?: Buckets }>(
    units.map((unit, at) => {
      const filters = countsTermsOf(unit) ? (tokens[at] ?? []).map(([, same]) => havingTerms(same)) : [];
      return {
        size: 0,
        track_total_hits: true,
        query: all([counted, havingTerms(unit.terms, unit.prefixes)]),
        aggs: { sample: SAMPLE, ...(filters.length > 0 && { terms: { filters: { filters } } }) },
      };
    }),
  );
  const { documents, languages, sample, lastDocument } = overview;
  return {
    documents,
    languages,
    units: responses.map(({ hits, aggregations }, unit) =>
      (tokens[unit] ?? [])
        // Peers refuse a frequency above the number of documents, which may be older.
        .map(([term], at) => ({
          term,
          df: Math.min(documents, aggregations.terms?.buckets[at]?.doc_count ?? hits.total.value),
        }))
        .filter(({ df }) => df > 0)
        .sort((a, b) => b.df - a.df),
    ),
    samples: { documents: sample, units: responses.map(({ aggregations }) => sampleIn(aggregations)) },
    estimated:
      units.some(({ isSampled }) => isSampled) || lastDocument === undefined || session.isCut || overview.hasStemOnly,
  };
}
