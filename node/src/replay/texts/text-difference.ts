/**
 * Compares two texts: first whole blocks, then the words of blocks that resemble each other, then words that only moved to
 * another line, and last the links. The work is limited by counting steps. Beyond the limits, blocks are shown as removed
 * and added, which is coarser but misses nothing. Pure.
 */
import { diffArrays } from "diff";
import type {
  ChangeAmount,
  ComparedBlock,
  ComparedText,
  TextBlock,
  TextDifference,
  TextPart,
} from "../../archive/services/capture-text-service.ts";
import { isWord, unitsOf } from "../../model/search/text-words.ts";
import { withChangedLinks } from "./changed-links.ts";
import { type Budget, reflowed } from "./reflowed-text.ts";

/** The time of Myers' algorithm grows with the square of these. */
const MAX_MOVED_BLOCKS = 1_500;
const MAX_EDITED_UNITS = 1_000;
/** For pairing blocks and comparing their words, and again for words that moved. */
const MAX_STEPS = 10_000_000;
/** How many added blocks are considered as the new wording of a removed one. */
const LOOKAHEAD = 30;
const MIN_RESEMBLANCE = 0.4;

export function differenceOf(before: ComparedText, after: ComparedText): TextDifference {
  const layout = before.layout === "printed" || after.layout === "elements" ? before.layout : after.layout;
  const words = withoutLineBreaks(comparedBlocks(before.blocks, after.blocks), layout);
  const blocks = withChangedLinks(withoutCutEnd(words, before.isCut, after.isCut), before.links, after.links);
  return { amount: { ...amountOf(blocks), isCut: before.isCut || after.isCut }, blocks };
}

const isChanged = ({ change }: ComparedBlock): boolean => change !== "same";

/** All changes are tried as one flow first: where lines have shifted, equal ones may be equal by chance. */
function withoutLineBreaks(blocks: readonly ComparedBlock[], layout: ComparedText["layout"]): readonly ComparedBlock[] {
  const [start, end] = [blocks.findIndex(isChanged), blocks.findLastIndex(isChanged) + 1];
  if (start < 0) return blocks;
  const all = reflowed(blocks.slice(start, end), layout, { steps: MAX_STEPS });
  if (all !== undefined) return [...blocks.slice(0, start), ...all, ...blocks.slice(end)];
  const stretches: ComparedBlock[][] = [];
  for (const [at, block] of blocks.entries()) {
    if (at > 0 && isChanged(block) && blocks[at - 1]?.change !== "same") stretches.at(-1)?.push(block);
    else stretches.push([block]);
  }
  const budget = { steps: MAX_STEPS };
  const isUntried = ({ length }: readonly ComparedBlock[]): boolean => length > 1 && length < end - start;
  return stretches.flatMap((stretch) => (isUntried(stretch) && reflowed(stretch, layout, budget)) || stretch);
}

/** What one text has beyond the place where the other is cut off is no change. */
function withoutCutEnd(
  blocks: readonly ComparedBlock[],
  isOldCut: boolean,
  isNowCut: boolean,
): readonly ComparedBlock[] {
  const isSame = ({ change }: TextPart): boolean => change === "same";
  const at = blocks.findLastIndex(({ parts }) => parts.some(isSame));
  const last = blocks[at];
  const kept = last?.parts.slice(0, last.parts.findLastIndex(isSame) + 1) ?? [];
  const rest = blocks
    .slice(Math.max(0, at))
    .flatMap(({ parts }) => parts)
    .slice(kept.length);
  const textOf = (change: TextPart["change"]): string =>
    rest.map((part) => (part.change === change ? part.text.replaceAll(" ", "") : "")).join("");
  const [old, now] = [textOf("removed"), textOf("added")];
  if (!(isOldCut && now.startsWith(old)) && !(isNowCut && old.startsWith(now))) return blocks;
  if (last === undefined) return [];
  return [...blocks.slice(0, at), { kind: last.kind, change: kept.length === 1 ? "same" : "edited", parts: kept }];
}

function comparedBlocks(before: readonly TextBlock[], after: readonly TextBlock[]): readonly ComparedBlock[] {
  const budget = { steps: MAX_STEPS };
  const blocks: ComparedBlock[] = [];
  let [old, now] = [0, 0];
  for (const [nextOld, nextNow] of [...commonBlocks(before, after), [before.length, after.length] as const]) {
    blocks.push(...replaced(before.slice(old, nextOld), after.slice(now, nextNow), budget));
    const same = after[nextNow];
    if (same !== undefined) blocks.push(whole(same, "same"));
    [old, now] = [nextOld + 1, nextNow + 1];
  }
  return blocks;
}

const whole = ({ kind, text }: TextBlock, change: TextPart["change"]): ComparedBlock => ({
  kind,
  change,
  parts: [{ change, text }],
});

/** The positions of the unchanged blocks in both texts. */
function commonBlocks(before: readonly TextBlock[], after: readonly TextBlock[]): (readonly [number, number])[] {
  const ids = new Map([...before, ...after].map(({ text }, id) => [text, id]));
  // Blocks that the other text lacks would only use up the limit.
  const alsoIn = (own: readonly TextBlock[], other: readonly TextBlock[]) => {
    const texts = new Set(other.map(({ text }) => text));
    return own.flatMap(({ text }, at) => (texts.has(text) ? [{ id: ids.get(text), at }] : []));
  };
  const [old, now] = [alsoIn(before, after), alsoIn(after, before)];
  const runs = diffArrays(old, now, { comparator: (a, b) => a.id === b.id, maxEditLength: MAX_MOVED_BLOCKS });
  const pairs: (readonly [number, number])[] = [];
  let position = 0;
  for (const { added, removed, value } of runs ?? []) {
    if (!added && !removed) pairs.push(...value.map(({ at }, step) => [old[position + step]?.at ?? 0, at] as const));
    if (!added) position += value.length;
  }
  return pairs;
}

interface Worded extends TextBlock {
  readonly units: string[];
  readonly words: ReadonlySet<string>;
}

function worded(block: TextBlock): Worded {
  const units = unitsOf(block.text);
  return { ...block, units, words: new Set(units.filter(isWord)) };
}

/** The blocks between two unchanged ones. */
function replaced(removed: readonly TextBlock[], added: readonly TextBlock[], budget: Budget): ComparedBlock[] {
  const asAdded = (blocks: readonly TextBlock[]) => blocks.map((block) => whole(block, "added"));
  const candidates = removed.length === 0 ? [] : added.map(worded);
  const blocks: ComparedBlock[] = [];
  let next = 0;
  for (const block of removed) {
    const match = bestMatch(worded(block), candidates.slice(next, next + LOOKAHEAD), budget);
    if (match === undefined) {
      blocks.push(whole(block, "removed"));
      continue;
    }
    blocks.push(...asAdded(added.slice(next, next + match.at)), match.block);
    next += match.at + 1;
  }
  return [...blocks, ...asAdded(added.slice(next))];
}

function bestMatch(old: Worded, candidates: readonly Worded[], budget: Budget) {
  if (budget.steps <= 0) return undefined;
  budget.steps -= old.words.size * candidates.length;
  const scores = candidates.map(({ words }) => resemblance(old.words, words));
  const best = Math.max(MIN_RESEMBLANCE, ...scores);
  const at = scores.indexOf(best);
  const now = candidates[at];
  if (now === undefined) return undefined;
  if (now.text === old.text) return { at, block: whole(now, "same") };
  const parts = editedParts(old, now, budget);
  return parts && { at, block: { kind: now.kind, change: "edited", parts } satisfies ComparedBlock };
}

/** Dice's coefficient. */
function resemblance(a: ReadonlySet<string>, b: ReadonlySet<string>): number {
  let common = 0;
  for (const word of a) if (b.has(word)) common += 1;
  return (2 * common) / Math.max(1, a.size + b.size);
}

function editedParts(old: Worded, now: Worded, budget: Budget): readonly TextPart[] | undefined {
  const comparator = (a: string, b: string): boolean => {
    budget.steps -= 1;
    return budget.steps > 0 && a === b;
  };
  const runs = diffArrays(old.units, now.units, { comparator, maxEditLength: MAX_EDITED_UNITS });
  if (runs === undefined) return undefined;
  const changeOf = (run: (typeof runs)[number]) => (run.added ? "added" : run.removed ? "removed" : "same");
  return joinedChanges(runs.map((run) => ({ change: changeOf(run), text: run.value.join("") })));
}

/** Changes with only a space between them read better as one. */
function joinedChanges(runs: readonly TextPart[]): readonly TextPart[] {
  const parts: TextPart[] = [];
  let [removed, added] = ["", ""];
  const endChange = () => {
    parts.push({ change: "removed", text: removed }, { change: "added", text: added });
    [removed, added] = ["", ""];
  };
  for (const [at, run] of runs.entries()) {
    const isBetween = run.text === " " && at > 0 && at < runs.length - 1;
    if (run.change === "same" && !isBetween) {
      endChange();
      parts.push(run);
      continue;
    }
    if (run.change !== "added") removed += run.text;
    if (run.change !== "removed") added += run.text;
  }
  endChange();
  return parts.filter(({ text }) => text !== "");
}

function amountOf(blocks: readonly ComparedBlock[]): Omit<ChangeAmount, "isCut"> {
  const chars = { same: 0, added: 0, removed: 0 };
  const words = { added: 0, removed: 0 };
  const parts = blocks.flatMap((block) => block.parts);
  for (const { change, text, link } of parts) {
    // The length of an address says nothing about how much of the page changed.
    chars[change] += link === undefined ? text.length : 1;
    if (change !== "same" && link === undefined) words[change] += unitsOf(text).filter(isWord).length;
  }
  const changed = chars.added + chars.removed;
  const share = changed / Math.max(1, changed + 2 * chars.same);
  const changedLinks = parts.filter(({ link }, at) => link !== undefined && parts[at - 1]?.link === undefined).length;
  return { share, addedWords: words.added, removedWords: words.removed, changedLinks };
}
