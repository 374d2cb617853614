/**
 * Decides which ranked hits are shown, and in which order. `diversify` keeps one host or copies of one text from filling
 * the first page, and `chooseShown` selects the hits that are sent to a peer with title and snippet. Pure.
 */
import { type DateOrder, SEARCH_LIMITS } from "../../protocol/search-messages.ts";
import { tieBreakerOf } from "../index/tie-breaker.ts";
import type { Candidate, CandidateRange, CandidateResult } from "./index-query.ts";
import { WINDOW } from "./ranking.ts";

const FREE_PER_HOST = 2;
const HOST_DECAY = 0.9;
const LOWEST_HOST_FACTOR = 0.5;
const COPY_FACTOR = 0.5;
/** Texts whose simhashes differ in at most this many bits are near-duplicates. */
const COPY_BITS = 3;
/** Simhash of a page without words, and of one whose words are not known. */
const isEmpty = ([a, b]: Diverse["simhash"]): boolean => a === 0 && b === 0;

/** Counts set bits, in all groups of two, four and eight bits at once. */
function ones(value: number): number {
  const pairs = value - ((value >>> 1) & 0x5555_5555);
  const fours = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}

/** Bits in which two simhashes differ, 0 to 64. */
function simhashDistance(a: readonly [number, number], b: readonly [number, number]): number {
  return ones(a[0] ^ b[0]) + ones(a[1] ^ b[1]);
}

/** Whether two texts are near-duplicates. */
export function isNearDuplicate(a: Diverse["simhash"], b: Diverse["simhash"]): boolean {
  return !isEmpty(a) && !isEmpty(b) && simhashDistance(a, b) <= COPY_BITS;
}

function hostFactor(shown: number): number {
  return Math.max(LOWEST_HOST_FACTOR, HOST_DECAY ** Math.max(0, shown - FREE_PER_HOST + 1));
}

/** The attributes that determine a hit's position. */
export interface Diverse {
  readonly host: string;
  readonly score: number;
  readonly simhash: readonly [number, number];
}

interface Remaining<H> {
  readonly hit: H;
  /** Its score, given the hits already shown. */
  value: number;
  isCopy: boolean;
}

/** Index of the best of the remaining hits. Earlier wins a tie. */
function bestOf(hits: readonly Remaining<Diverse>[]): number {
  let best = 0;
  for (let at = 1; at < hits.length; at += 1) if ((hits[at]?.value ?? 0) > (hits[best]?.value ?? 0)) best = at;
  return best;
}

/** After a hit is shown, lowers the scores of remaining hits from its host and of its near-duplicates. */
function lower(remaining: readonly Remaining<Diverse>[], shown: Diverse, perHost: ReadonlyMap<string, number>): void {
  for (const other of remaining) {
    const { host, simhash, score } = other.hit;
    const isNewCopy = !other.isCopy && simhashDistance(shown.simhash, simhash) <= COPY_BITS;
    other.isCopy ||= isNewCopy;
    if (isNewCopy || host === shown.host) {
      other.value = score * hostFactor(perHost.get(host) ?? 0) * (other.isCopy ? COPY_FACTOR : 1);
    }
  }
}

/**
 * The same hits in the order they are shown. The first two hits of a host keep their score, and later ones lose a tenth
 * each. Copies of a text that is already shown lose half. Hits that are all of one host keep their order.
 *
 * @param shown - hits whose order matters; later ones are not reordered
 */
export function diversify<H extends Diverse>(ranked: readonly H[], shown = WINDOW): H[] {
  const remaining = ranked.slice(0, WINDOW).map((hit): Remaining<H> => ({ hit, value: hit.score, isCopy: false }));
  const perHost = new Map<string, number>();
  const order: H[] = [];
  while (remaining.length > 0 && order.length < shown) {
    const [next] = remaining.splice(bestOf(remaining), 1);
    if (next === undefined) break;
    order.push(next.hit);
    perHost.set(next.hit.host, (perHost.get(next.hit.host) ?? 0) + 1);
    lower(remaining, next.hit, perHost);
  }
  return [...order, ...remaining.map(({ hit }) => hit), ...ranked.slice(WINDOW)];
}

/** Whether any query word is in the document's visible text. Other archives reject hits without one. */
export function matchesVisibleText({ impacts }: Pick<Candidate, "impacts">): boolean {
  return impacts.length === 0 || impacts.some((impact) => impact > 0);
}

/**
 * Chooses which candidates are sent with title and snippet. For the others, a peer gets only the ranking features.
 * These are the best documents of each page, spread over hosts; hits of a stricter level are never left out for looser
 * ones.
 */
export function chooseShown(
  { candidates, levels }: Pick<CandidateResult, "candidates" | "levels">,
  range: Pick<CandidateRange, "shown" | "isRankedAgain" | "wanted">,
  order: DateOrder | undefined,
): readonly Candidate[] {
  const { shown, isRankedAgain } = range;
  const pages = new Set<number>();
  const best = candidates.filter(({ page }) => !pages.has(page) && pages.add(page));
  const ordered = order === undefined ? diversify(best, shown) : best;
  if (!isRankedAgain) return ordered.slice(0, shown);
  const last = levels.at(-1)?.level ?? 0;
  const strict = ordered.filter(({ level }) => level < last);
  const ties = new Set(range.wanted);
  const wanted = ties.size === 0 ? [] : candidates.filter((candidate) => ties.has(tieBreakerOf(candidate)));
  const count = Math.min(SEARCH_LIMITS.size, Math.max(shown, strict.length));
  const chosen = new Set([...new Set([...wanted, ...strict, ...ordered])].slice(0, count));
  return [...new Set([...ordered, ...wanted])].filter((candidate) => chosen.has(candidate));
}
