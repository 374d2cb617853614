/** Renders a comparison as one text, with the changes marked in their place. Pure. */
import type { BlockKind, ComparedBlock, TextPart } from "../../../archive/services/capture-text-service.ts";
import { foldedWords } from "../../../model/search/text-words.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { COMPARE_TEXTS } from "./compare-items.ts";

/** Successive blocks that are all changed, or all unchanged. */
export interface Stretch {
  /** From 1; absent if it is unchanged. */
  readonly number: number | undefined;
  readonly blocks: readonly ComparedBlock[];
}

/** The id of the first change that concerns the reader's phrase. */
export const PHRASE_ID = "found";
/** Unchanged blocks that stay visible on each side of a change. */
const CONTEXT = 1;
const MIN_FOLDED = 3;
const HEADINGS: ReadonlySet<BlockKind> = new Set(["h1", "h2", "h3"]);

export function stretchesOf(blocks: readonly ComparedBlock[]): readonly Stretch[] {
  let changes = 0;
  return runsOf(blocks, ({ change }) => change === "same").map((run) => {
    const isChanged = run[0]?.change !== "same";
    if (isChanged) changes += 1;
    return { number: isChanged ? changes : undefined, blocks: run };
  });
}

export const changesIn = (stretches: readonly Stretch[]): number =>
  stretches.findLast(({ number }) => number !== undefined)?.number ?? 0;

function runsOf<T>(items: readonly T[], keyOf: (item: T) => unknown): T[][] {
  const runs: T[][] = [];
  for (const item of items) {
    const run = runs.at(-1);
    if (run !== undefined && keyOf(run[0] as T) === keyOf(item)) run.push(item);
    else runs.push([item]);
  }
  return runs;
}

export function markedText(
  stretches: readonly Stretch[],
  { isFolded, phrase }: { readonly isFolded: boolean; readonly phrase: string | undefined },
  language: Language,
): Html {
  const t = COMPARE_TEXTS[language];
  const total = changesIn(stretches);
  const words = foldedWords(phrase ?? "");
  const found = words === "" ? undefined : stretches.find((stretch) => concerns(stretch, words));
  const parts = stretches.map((stretch, at) => {
    const { number, blocks } = stretch;
    if (number === undefined) {
      const context = { start: at === 0 ? 0 : CONTEXT, end: at === stretches.length - 1 ? 0 : CONTEXT };
      return isFolded ? folded(blocks, context, language) : rendered(blocks, language);
    }
    return changed(blocks, { number, total, isFound: stretch === found }, language);
  });
  return html`<section class="marked-text" aria-labelledby="text-title"><h2 id="text-title" class="unseen">${t.text}</h2>${parts}</section>`;
}

function changed(
  blocks: readonly ComparedBlock[],
  { number, total, isFound }: { readonly number: number; readonly total: number; readonly isFound: boolean },
  language: Language,
): Html {
  const t = COMPARE_TEXTS[language];
  const link = (to: number, sign: string, name: string) =>
    to < 1 || to > total ? undefined : html`<a href="#change-${to}" aria-label="${name}" title="${name}">${sign}</a>`;
  return html`<div class="change" id="change-${number}" tabindex="-1"><p class="change-steps"${isFound ? html` id="${PHRASE_ID}"` : undefined}><span>${t.changeOf(number, total)}</span>${link(number - 1, "↑", t.previousChange)}${link(number + 1, "↓", t.nextChange)}</p>${rendered(blocks, language)}</div>`;
}

/** Whether only one of its two wordings has the phrase. */
function concerns({ number, blocks }: Stretch, words: string): boolean {
  const hasWithout = (other: TextPart["change"]) => {
    const texts = blocks.map(({ parts }) =>
      parts.map(({ change, text, link }) => (change === other || link !== undefined ? "" : text)).join(""),
    );
    return foldedWords(texts.join(" ")).includes(words);
  };
  return number !== undefined && hasWithout("added") !== hasWithout("removed");
}

/** The last heading stays visible, because it tells where the next change is. */
function folded(
  blocks: readonly ComparedBlock[],
  context: { readonly start: number; readonly end: number },
  language: Language,
): Part {
  const end = Math.max(context.start, blocks.length - context.end);
  const heading = context.end === 0 ? -1 : blocks.findLastIndex(({ kind }) => HEADINGS.has(kind));
  const inner = heading >= context.start && heading < end ? [heading, heading + 1] : [];
  const limits = [0, context.start, ...inner, end, blocks.length];
  return limits.slice(1).map((to, at) => {
    const some = blocks.slice(limits[at], to);
    if (at % 2 === 0 || some.length < MIN_FOLDED) return rendered(some, language);
    return html`<details><summary>${COMPARE_TEXTS[language].unchangedBlocks(some.length)}</summary>${rendered(some, language)}</details>`;
  });
}

function rendered(blocks: readonly ComparedBlock[], language: Language): Part {
  return runsOf(blocks, ({ kind }) => kind === "item").map((run) => {
    const elements = run.map((block) => element(block, language));
    return run[0]?.kind === "item" ? html`<ul>${elements}</ul>` : elements;
  });
}

/** All headings have the same level, since a page may skip some. Their classes give their size. */
function element({ kind, change, parts }: ComparedBlock, language: Language): Html {
  const text = parts.map(marked);
  const attributes = html` class="as-${kind} is-${change}" dir="auto"`;
  if (kind === "item") return html`<li${attributes}>${text}</li>`;
  if (HEADINGS.has(kind)) return html`<h3${attributes}>${text}</h3>`;
  return html`<p${attributes}>${kind === "title" ? html`<small>${COMPARE_TEXTS[language].pageTitle}</small> ` : undefined}${text}</p>`;
}

function marked({ change, text, link }: TextPart): Part {
  if (change === "same") return text;
  if (link !== undefined) return html` <span class="link-target">${marked({ change, text: `→\u00a0${link}` })}</span>`;
  return change === "added" ? html`<ins>${text}</ins>` : html`<del>${text}</del>`;
}
