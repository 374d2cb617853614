/** Simpler strategies for merging the results of several archives, for comparison with the real one. */
import type { LeafSearchService } from "../../../node/src/archive/archive.ts";
import { validateResponse } from "../../../node/src/federation/search/leaf-response.ts";
import { wordsOf } from "../../../node/src/federation/search/may-match.ts";
import { mergeLeaves } from "../../../node/src/federation/search/merge.ts";
import { packSample, unpackSample } from "../../../node/src/protocol/document-samples.ts";
import {
  SEARCH_LIMITS,
  type SearchResponseMessage,
  type StatsMessage,
} from "../../../node/src/protocol/search-messages.ts";
import { parseQuery } from "../../../node/src/search/query-parser.ts";

type Answers = ReadonlyMap<string, SearchResponseMessage>;
type Result = SearchResponseMessage["results"][number];
type Rated = readonly [urlkey: string, points: number];

/** Constant of reciprocal rank fusion (Cormack 2009). */
const RECIPROCAL_RANK = 60;
const NO_PEERS: ReadonlySet<string> = new Set();

function byPoints(rated: readonly Rated[], join: (a: number, b: number) => number): readonly string[] {
  const points = new Map<string, number>();
  for (const [key, more] of rated) points.set(key, join(points.get(key) ?? 0, more));
  return [...points].toSorted((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1)).map(([key]) => key);
}

function rate(
  answers: Answers,
  points: (result: Result, rank: number, all: readonly Result[]) => number,
): readonly Rated[] {
  return [...answers.values()].flatMap(({ results }) =>
    results.map((result, rank) => [result.urlkey, points(result, rank, results)] as const),
  );
}

function evened({ score }: Result, _rank: number, all: readonly Result[]): number {
  const scores = all.map((result) => result.score);
  const least = Math.min(...scores);
  const most = Math.max(...scores);
  return most === least ? 1 : (score - least) / (most - least);
}

const reciprocal = (_result: Result, rank: number): number => 1 / (RECIPROCAL_RANK + rank + 1);
const sum = (a: number, b: number): number => a + b;

interface Changes {
  /** Hits that each archive sends, with those that come without title and snippet. */
  readonly most?: number;
  readonly stats?: (stats: StatsMessage) => StatsMessage;
  /** Archives whose hits are missing. Their statistics are known. */
  readonly without?: ReadonlySet<string>;
}

/** Variations of the real strategy: every hit is rescored. */
function rescored(
  answers: Answers,
  units: number,
  { most = SEARCH_LIMITS.hits, stats: changed = (stats) => stats, without = NO_PEERS }: Changes,
): readonly string[] {
  const told = [...answers].map(([nodeId, { stats, ...answer }]) => {
    const results = answer.results.slice(0, most);
    const others = (answer.others ?? []).slice(0, most - results.length);
    return { nodeId, answer: { ...answer, results, others }, stats: stats && changed(stats) };
  });
  const leaves = told
    .filter(({ nodeId }) => !without.has(nodeId))
    .flatMap(({ nodeId, answer, stats }) => {
      const checked = validateResponse({ ...answer, stats }, { nodeId, size: answer.results.length, units });
      return checked?.leaf ?? [];
    });
  const missing = told.flatMap(({ nodeId, stats }) => (without.has(nodeId) && stats !== undefined ? stats : []));
  const shown = leaves.flatMap(({ hits }) => hits).find((hit) => hit.shown !== undefined)?.shown;
  // Hits without a title would be left out. Here only their order matters.
  const visible = leaves.map((leaf) => ({ ...leaf, hits: leaf.hits.map((hit) => ({ ...hit, shown })) }));
  return mergeLeaves(visible, { missing }).hits.map(({ urlkey }) => urlkey);
}

/** Sums document frequencies without correcting for copies in several archives. */
const countingCopies = ({ samples: _samples, ...stats }: StatsMessage): StatsMessage => stats;

/** Simulates stale statistics: about a tenth of the pages with a word are not counted yet, varying by word. */
function outdated({ samples, ...stats }: StatsMessage): StatsMessage {
  if (samples === undefined) return stats;
  const units = samples.units.map((unit, at) => packSample(unpackSample(unit).filter((hash) => hash % 10 !== at % 10)));
  return { ...stats, samples: { ...samples, units } };
}

/** Page keys, best first. @param units - query terms */
const STRATEGIES: Readonly<Record<string, (answers: Answers, units: number) => readonly string[]>> = {
  "scores as each archive gave them": (answers) =>
    byPoints(
      rate(answers, ({ score }) => score),
      Math.max,
    ),
  "scores brought to the same range": (answers) => byPoints(rate(answers, evened), Math.max),
  "reciprocal ranks, added up": (answers) => byPoints(rate(answers, reciprocal), sum),
  "reciprocal ranks, the best": (answers) => byPoints(rate(answers, reciprocal), Math.max),
  "frequencies added up, copies too": (answers, units) => rescored(answers, units, { stats: countingCopies }),
  "ten hits of each archive": (answers, units) => rescored(answers, units, { most: 10 }),
  "twenty hits of each archive": (answers, units) => rescored(answers, units, { most: 20 }),
  "frequencies a tenth too low": (answers, units) => rescored(answers, units, { stats: outdated }),
  "without the hits of one archive": (answers, units) => rescored(answers, units, { without: new Set(["peer-0"]) }),
};

/** How often a strategy gave the correct list, and its mean fraction of correct pages. */
export interface MergeAccuracy {
  readonly identical: number;
  readonly overlap: number;
}

/** Also merges the responses to a search with the simpler strategies, and counts how often each gives the correct list. */
export class MergeStrategies {
  readonly #right = new Map(Object.keys(STRATEGIES).map((name) => [name, { identical: 0, shares: 0 }]));
  #questions = 0;
  /** The last response of each archive. */
  readonly #answers = new Map<string, SearchResponseMessage>();

  /** Wraps an archive to record its responses. */
  listening(name: string, leaf: LeafSearchService): LeafSearchService {
    return {
      ...leaf,
      ask: async (question, signal) => {
        const answer = await leaf.ask(question, signal);
        this.#answers.set(name, answer);
        return answer;
      },
    };
  }

  /** @param right - keys of the pages that a single combined index returns */
  compare(q: string, right: readonly string[]): void {
    this.#questions += 1;
    const units = wordsOf(parseQuery(q).groups).length;
    for (const [name, merge] of Object.entries(STRATEGIES)) {
      const { identical = 0, shares = 0 } = this.#right.get(name) ?? {};
      const given = merge(this.#answers, units).slice(0, right.length);
      const share = right.length === 0 ? 1 : given.filter((key) => right.includes(key)).length / right.length;
      const isRight = given.join("\n") === right.join("\n");
      this.#right.set(name, { identical: identical + Number(isRight), shares: shares + share });
    }
  }

  /** By strategy. */
  get likeness(): ReadonlyMap<string, MergeAccuracy> {
    const rows = [...this.#right].map(
      ([name, { identical, shares }]) => [name, { identical, overlap: shares / this.#questions }] as const,
    );
    return new Map(rows);
  }
}
