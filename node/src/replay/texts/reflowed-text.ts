/**
 * Compares texts whose lines break in different places: it compares their words as one flow, and shows the result in the
 * blocks of the second text. Pure.
 */
import { diffArrays } from "diff";
import type { BlockKind, ComparedBlock, ComparedText, TextPart } from "../../archive/services/capture-text-service.ts";
import { jointOf, unitsOf } from "../../model/search/text-words.ts";

/** The time of Myers' algorithm grows with the square of this. */
const MAX_EDITED_UNITS = 2_000;
/** A match of so few units between much longer replacements is chance. */
const CHANCE = { units: 2, factor: 4 } as const;
const HYPHENS = /[\u2010-]/g;

export interface Budget {
  steps: number;
}

/** A word or a punctuation mark. */
interface Unit {
  readonly text: string;
  readonly hasSpaceBefore: boolean;
  /** Set if a block begins with it, or within it. */
  readonly begins: BlockKind | undefined;
}

/** What both texts have in one place. */
interface Run {
  readonly isSame: boolean;
  readonly old: readonly Unit[];
  readonly now: readonly Unit[];
}

/** @returns `undefined` unless that marks less than the blocks do, within the limits */
export function reflowed(
  blocks: readonly ComparedBlock[],
  layout: ComparedText["layout"],
  budget: Budget,
): readonly ComparedBlock[] | undefined {
  if (budget.steps <= 0) return undefined;
  const [old, now] = [flowOf(blocks, "added"), flowOf(blocks, "removed")];
  budget.steps -= old.length + now.length;
  if (old.length === 0 || now.length === 0 || (layout === "elements" && !breaksDiffer(old, now))) return undefined;
  const changed = blocks.flatMap(({ parts }) => parts.filter(({ change }) => change !== "same"));
  const marked = changed.reduce((sum, { text }) => sum + unitsOf(text).filter((unit) => unit !== " ").length, 0);
  const runs = runsOf(old, now, Math.min(marked, MAX_EDITED_UNITS), budget);
  if (runs === undefined) return undefined;
  const clean = withoutChance(runs.map((run) => (isHyphenation(run, layout) ? { ...run, isSame: true } : run)));
  return clean.reduce((sum, run) => sum + (run.isSame ? 0 : sizeOf(run)), 0) < marked ? blocksOf(clean) : undefined;
}

const sizeOf = ({ old, now }: Run): number => old.length + now.length;

/** One of the two texts of a comparison. */
function flowOf(blocks: readonly ComparedBlock[], without: TextPart["change"]): readonly Unit[] {
  const starts: { readonly at: number; readonly kind: BlockKind }[] = [];
  let [flow, last] = ["", ""];
  for (const { kind, parts } of blocks) {
    const text = parts
      .map((part) => (part.change === without ? "" : part.text))
      .join("")
      .trim();
    if (text === "") continue;
    flow += jointOf(last, text);
    starts.push({ at: flow.length, kind });
    flow += text;
    last = text;
  }
  const units: Unit[] = [];
  let [end, next] = [0, 0];
  for (const text of unitsOf(flow)) {
    const hasSpaceBefore = flow[end - 1] === " ";
    end += text.length;
    let begins: BlockKind | undefined;
    for (; (starts[next]?.at ?? end) < end; next += 1) begins = starts[next]?.kind;
    if (text !== " ") units.push({ text, hasSpaceBefore, begins });
  }
  return units;
}

/** Whether one text begins a block between words that the other has within one. Most changed pages do not. */
function breaksDiffer(old: readonly Unit[], now: readonly Unit[]): boolean {
  const around = (units: readonly Unit[], at: number): string =>
    `${units[at - 2]?.text} ${units[at - 1]?.text} ${units[at]?.text} ${units[at + 1]?.text}`;
  const joins = (own: readonly Unit[], other: readonly Unit[]): boolean => {
    const breaks = new Set(other.flatMap(({ begins }, at) => (begins === undefined ? [] : around(other, at))));
    return own.some(({ begins }, at) => begins === undefined && breaks.has(around(own, at)));
  };
  return joins(old, now) || joins(now, old);
}

/** Unchanged runs and changed ones alternate. */
function runsOf(old: readonly Unit[], now: readonly Unit[], maxEditLength: number, budget: Budget): Run[] | undefined {
  const comparator = (a: Unit, b: Unit): boolean => {
    budget.steps -= 1;
    return budget.steps > 0 && a.text === b.text;
  };
  const edits = diffArrays([...old], [...now], { comparator, maxEditLength });
  if (edits === undefined) return undefined;
  const runs: Run[] = [];
  let at = 0;
  for (const { added, removed, value } of edits) {
    const own = added ? [] : old.slice(at, at + value.length);
    at += own.length;
    append(runs, { isSame: !added && !removed, old: own, now: removed ? [] : value });
  }
  return runs;
}

function append(runs: Run[], run: Run): void {
  const last = runs.at(-1)?.isSame === run.isSame ? runs.pop() : undefined;
  runs.push(last ? { ...run, old: [...last.old, ...run.old], now: [...last.now, ...run.now] } : run);
}

/** Whether a word is only divided at the end of a line. */
function isHyphenation({ isSame, old, now }: Run, layout: ComparedText["layout"]): boolean {
  if (isSame || old.length === 0 || now.length === 0) return false;
  const letters = (units: readonly Unit[]) =>
    units
      .map(({ text }) => text)
      .join("")
      .replace(HYPHENS, "");
  const isDivided = (units: readonly Unit[]) =>
    units.some(({ text }, at) => text.search(HYPHENS) === 0 && (layout === "printed" || units[at + 1]?.begins));
  return letters(old) === letters(now) && (isDivided(old) || isDivided(now));
}

function withoutChance(runs: readonly Run[]): readonly Run[] {
  const kept: Run[] = [];
  for (const [at, run] of runs.entries()) {
    const outweighs = (other: Run | undefined): boolean =>
      other?.isSame === false &&
      Math.min(other.old.length, other.now.length) > 0 &&
      sizeOf(other) > CHANCE.factor * run.now.length;
    const isChance = run.now.length <= CHANCE.units && outweighs(runs[at - 1]) && outweighs(runs[at + 1]);
    append(kept, isChance ? { ...run, isSame: false } : run);
  }
  return kept;
}

interface Draft {
  readonly kind: BlockKind;
  readonly parts: { readonly change: TextPart["change"]; text: string }[];
}

function blocksOf(runs: readonly Run[]): readonly ComparedBlock[] {
  const drafts: Draft[] = [];
  for (const run of runs) (run.isSame ? writeSame : writeChange)(drafts, run);
  return drafts.map(({ kind, parts }) => ({
    kind,
    change: (parts.length === 1 && parts[0]?.change) || "edited",
    parts,
  }));
}

const spaceBefore = ({ old, now }: Run): string => (old[0]?.hasSpaceBefore || now[0]?.hasSpaceBefore ? " " : "");

function writeSame(drafts: Draft[], run: Run): void {
  // A block goes on after its first words were removed.
  const goesOn = run.old[0]?.begins === undefined && hasOnlyRemoved(drafts.at(-1));
  const kind = goesOn ? undefined : run.now[0]?.begins;
  if (kind !== undefined) drafts.push({ kind, parts: [] });
  write(drafts, "same", spaceBefore(run));
  writeUnits(drafts, "same", run.now);
}

function writeChange(drafts: Draft[], run: Run): void {
  const { old, now } = run;
  const kind = now[0]?.begins ?? old[0]?.begins;
  if (kind !== undefined) drafts.push({ kind, parts: [] });
  // The space before words that only one text has belongs to them.
  write(drafts, old.length === 0 ? "added" : now.length === 0 ? "removed" : "same", spaceBefore(run));
  writeUnits(drafts, "removed", old);
  writeUnits(drafts, "added", now);
}

const hasOnlyRemoved = (draft: Draft | undefined): boolean =>
  draft?.parts.every(({ change }) => change === "removed") === true;

/** What precedes the first of them has been written. */
function writeUnits(drafts: Draft[], change: TextPart["change"], units: readonly Unit[]): void {
  for (const [at, { text, hasSpaceBefore, begins }] of units.entries()) {
    if (at > 0 && begins !== undefined) drafts.push({ kind: begins, parts: [] });
    if (at > 0 && hasSpaceBefore) write(drafts, change, " ");
    write(drafts, change, text);
  }
}

function write(drafts: readonly Draft[], change: TextPart["change"], text: string): void {
  const parts = drafts.at(-1)?.parts ?? [];
  const last = parts.at(-1);
  if (text === "" || (last === undefined && text === " ")) return;
  if (last?.change === change) last.text += text;
  else parts.push({ change, text });
}
