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
const REMEMBERED_MS = 24 * 3_600_000;
/** Maximum number of query kinds cached. The least recently used is evicted first. */
const MOST_KINDS = 64;
/** Maximum number of cached word samples, each of up to 5 kB. */
const MOST_WORDS = 4_000;

export type AskedFor = Pick<FederatedRequest, "audience" | "named">;

interface Told {
  readonly documents: number;
  /** Sample of its documents; absent when it only reported their number. */
  readonly sample: string | undefined;
  readonly languages: readonly string[];
  readonly atMs: number;
}

export class KnownStatistics {
  readonly #byKind = new Map<string, Map<string, Told>>();
  /** Samples of the documents with a word, by kind, archive and word; the oldest first. */
  readonly #words = new Map<string, string>();
  readonly #monotonicMs: () => number;

  constructor(monotonicMs: () => number) {
    this.#monotonicMs = monotonicMs;
  }

  /** @param words - the words of the query, from `wordsOf` */
  note(
    asked: AskedFor,
    nodeId: string,
    { docs, samples, languages = [] }: StatsMessage,
    words: readonly string[],
  ): void {
    const kind = kindOf(asked);
    this.#tell(kind, nodeId, { documents: docs, sample: samples?.docs, languages, atMs: this.#monotonicMs() });
    words.forEach((word, at) => {
      const sample = samples?.units[at];
      if (sample !== undefined) keep(this.#words, wordKey(kind, nodeId, word), sample, MOST_WORDS);
    });
  }

  /** Stores an archive's statistics for everything that it shows to this audience. */
  readonly noteProfile = (
    audience: AskedFor["audience"],
    nodeId: string,
    { documents, sample, languages = new Set() }: Profile,
  ): void => {
    const told = { documents, sample, languages: [...languages], atMs: this.#monotonicMs() };
    this.#tell(kindOf({ audience, named: undefined }), nodeId, told);
  };

  noteDocuments(asked: AskedFor, nodeId: string, documents: number): void {
    const kind = kindOf(asked);
    const { sample, languages = [] } = this.#told(kind, nodeId) ?? {};
    this.#tell(kind, nodeId, { documents, sample, languages, atMs: this.#monotonicMs() });
  }

  /** `undefined` if the archive never reported a count, or it has expired. */
  documentsOf(asked: AskedFor, nodeId: string): number | undefined {
    return this.#told(kindOf(asked), nodeId)?.documents;
  }

  sampleOf(asked: AskedFor, nodeId: string): string | undefined {
    return this.#told(kindOf(asked), nodeId)?.sample;
  }

  /** Languages of the pages of all archives, as far as these reported them. */
  languagesFor(asked: AskedFor): readonly string[] {
    const told = [...(this.#byKind.get(kindOf(asked))?.values() ?? [])];
    return [...new Set(told.flatMap(({ languages }) => languages))].sort().slice(0, SEARCH_LIMITS.languages);
  }

  /**
   * Statistics of an archive that did not respond, as if it had responded with no hits. Words that it was never queried
   * for count as missing there, and the numbers as estimated.
   *
   * @param absent - for each word whether the archive certainly has no page with it
   */
  of(asked: AskedFor, nodeId: string, words: readonly string[], absent: readonly boolean[] = []): StatsMessage {
    const kind = kindOf(asked);
    const told = this.#told(kind, nodeId);
    const known = words.map((word) => this.#words.get(wordKey(kind, nodeId, word)));
    const isAllKnown = told?.sample !== undefined && known.every((one, at) => one !== undefined || absent[at] === true);
    return {
      epoch: "",
      docs: told?.documents ?? 0,
      units: words.map(() => []),
      samples: { docs: told?.sample ?? "", units: known.map((sample) => sample ?? "") },
      analyzer: ANALYZER,
      scorer: SCORER,
      ...(isAllKnown ? {} : { estimated: true }),
    };
  }

  /** Forgets all other archives. */
  keepOnly(nodeIds: ReadonlySet<string>): void {
    for (const told of this.#byKind.values()) {
      for (const nodeId of told.keys()) if (!nodeIds.has(nodeId)) told.delete(nodeId);
    }
  }

  #told(kind: string, nodeId: string): Told | undefined {
    const told = this.#byKind.get(kind)?.get(nodeId);
    return told === undefined || this.#monotonicMs() - told.atMs > REMEMBERED_MS ? undefined : told;
  }

  #tell(kind: string, nodeId: string, told: Told): void {
    const archives = this.#byKind.get(kind) ?? new Map<string, Told>();
    archives.set(nodeId, told);
    keep(this.#byKind, kind, archives, MOST_KINDS);
  }
}

/** Makes an entry the newest one, and removes the oldest when there are too many. */
function keep<V>(map: Map<string, V>, key: string, value: V, most: number): void {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.keys();
  if (map.size > most && oldest !== undefined) map.delete(oldest);
}

function kindOf({ audience, named }: AskedFor): string {
  return JSON.stringify([audience, named?.toSorted() ?? null]);
}

function wordKey(kind: string, nodeId: string, word: string): string {
  return `${kind}\n${nodeId}\n${word}`;
}
