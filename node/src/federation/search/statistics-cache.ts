/**
 * Caches each archive's last reported document count and word statistics, so that an archive that does not respond
 * still counts in ranking and coverage. What an archive shows depends on the audience and the collections, so each
 * combination is cached separately.
 */
import type { FederatedRequest } from "../../archive/archive.ts";
import type { Profile } from "../../protocol/profile.ts";
import { SEARCH_LIMITS, type StatsMessage } from "../../protocol/search-messages.ts";
import { SCORER } from "../../search/query/ranking.ts";
import { ANALYZER } from "../../search/text/analyzer.ts";

/** Statistics that were not refreshed for this long expire. */
const TTL_MS = 24 * 3_600_000;
/** Maximum number of query kinds cached. The least recently used is evicted first. */
const MAX_SCOPES = 64;
/** Maximum number of cached word samples, each of up to 5 kB. */
const MAX_WORD_SAMPLES = 4_000;
/** The limit for each archive that is searched, so that a small federation needs less memory. */
const WORD_SAMPLES_PER_ARCHIVE = 200;

export type QueryScope = Pick<FederatedRequest, "audience" | "named">;

interface Reported {
  readonly documents: number;
  /** Sample of its documents; absent when it only reported their number. */
  readonly sample: string | undefined;
  readonly languages: readonly string[];
  readonly atMs: number;
}

export class StatisticsCache {
  readonly #byScope = new Map<string, Map<string, Reported>>();
  /** Samples of the documents with a word, by kind, archive and word; the oldest first. */
  readonly #words = new Map<string, string>();
  readonly #monotonicMs: () => number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** @param words - the words of the query, from `wordsOf` */
  note(
    scope: QueryScope,
    nodeId: string,
    { docs, samples, languages = [] }: StatsMessage,
    words: readonly string[],
  ): void {
    const scopeKey = scopeKeyOf(scope);
    this.#set(scopeKey, nodeId, { documents: docs, sample: samples?.docs, languages, atMs: this.#monotonicMs() });
    const archives = this.#byScope.get(scopeKey)?.size ?? 1;
    const max = Math.min(MAX_WORD_SAMPLES, archives * WORD_SAMPLES_PER_ARCHIVE);
    words.forEach((word, at) => {
      const sample = samples?.units[at];
      if (sample !== undefined) setNewest(this.#words, wordKey(scopeKey, nodeId, word), sample, max);
    });
  }

  /** Stores an archive's statistics for everything that it shows to this audience. */
  readonly noteProfile = (
    audience: QueryScope["audience"],
    nodeId: string,
    { documents, sample, languages = new Set() }: Profile,
  ): void => {
    const reported = { documents, sample, languages: [...languages], atMs: this.#monotonicMs() };
    this.#set(scopeKeyOf({ audience, named: undefined }), nodeId, reported);
  };

  noteDocuments(scope: QueryScope, nodeId: string, documents: number): void {
    const scopeKey = scopeKeyOf(scope);
    const { sample, languages = [] } = this.#get(scopeKey, nodeId) ?? {};
    this.#set(scopeKey, nodeId, { documents, sample, languages, atMs: this.#monotonicMs() });
  }

  /** `undefined` if the archive never reported a count, or it has expired. */
  documentsOf(scope: QueryScope, nodeId: string): number | undefined {
    return this.#get(scopeKeyOf(scope), nodeId)?.documents;
  }

  sampleOf(scope: QueryScope, nodeId: string): string | undefined {
    return this.#get(scopeKeyOf(scope), nodeId)?.sample;
  }

  /** Languages of the pages of all archives, as far as these reported them. */
  languagesFor(scope: QueryScope): readonly string[] {
    const reported = [...(this.#byScope.get(scopeKeyOf(scope))?.values() ?? [])];
    return [...new Set(reported.flatMap(({ languages }) => languages))].sort().slice(0, SEARCH_LIMITS.languages);
  }

  /**
   * Statistics of an archive that did not respond, as if it had responded with no hits. Words that it was never queried
   * for count as missing there, and the numbers as estimated.
   *
   * @param absent - for each word whether the archive certainly has no page with it
   */
  of(scope: QueryScope, nodeId: string, words: readonly string[], absent: readonly boolean[] = []): StatsMessage {
    const scopeKey = scopeKeyOf(scope);
    const reported = this.#get(scopeKey, nodeId);
    const known = words.map((word) => this.#words.get(wordKey(scopeKey, nodeId, word)));
    const isAllKnown =
      reported?.sample !== undefined && known.every((one, at) => one !== undefined || absent[at] === true);
    return {
      epoch: "",
      docs: reported?.documents ?? 0,
      units: words.map(() => []),
      samples: { docs: reported?.sample ?? "", units: known.map((sample) => sample ?? "") },
      analyzer: ANALYZER,
      scorer: SCORER,
      ...(isAllKnown ? {} : { estimated: true }),
    };
  }

  /** Forgets all other archives. */
  keepOnly(nodeIds: ReadonlySet<string>): void {
    for (const reported of this.#byScope.values()) {
      for (const nodeId of reported.keys()) if (!nodeIds.has(nodeId)) reported.delete(nodeId);
    }
  }

  #get(scopeKey: string, nodeId: string): Reported | undefined {
    const reported = this.#byScope.get(scopeKey)?.get(nodeId);
    return reported === undefined || this.#monotonicMs() - reported.atMs > TTL_MS ? undefined : reported;
  }

  #set(scopeKey: string, nodeId: string, reported: Reported): void {
    const archives = this.#byScope.get(scopeKey) ?? new Map<string, Reported>();
    archives.set(nodeId, reported);
    setNewest(this.#byScope, scopeKey, archives, MAX_SCOPES);
  }
}

/** Makes an entry the newest one, and removes the oldest when there are too many. */
function setNewest<V>(map: Map<string, V>, key: string, value: V, max: number): void {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.keys();
  if (map.size > max && oldest !== undefined) map.delete(oldest);
}

function scopeKeyOf({ audience, named }: QueryScope): string {
  return JSON.stringify([audience, named?.toSorted() ?? null]);
}

function wordKey(scopeKey: string, nodeId: string, word: string): string {
  return `${scopeKey}\n${nodeId}\n${word}`;
}
