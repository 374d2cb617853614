/** The page that compares two captures, and the one for a link of a toolbar that leads nowhere. Pure. */
import type { StatusChange, TextDifference } from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { isRedirect } from "../../../model/captures/is-redirect.ts";
import { joined, urlText } from "../../../web/ui/elements.ts";
import { clockOf, FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { COMPARE_PATH, citePath, comparePath, pagePath, type Step, stepPath } from "../../../web/ui/paths.ts";
import type { DescribedFrame, NoFrame } from "../replay/framed.ts";
import { REPLAY_TEXTS, rewrittenFrame } from "../replay/pages.ts";
import {
  COMPARE_TEXTS,
  capturePath,
  pageFields,
  pageHeader,
  type ShownPage,
  shareBar,
  shareText,
} from "./compare-items.ts";
import type { Comparison, Pair } from "./comparison.ts";
import type { StepResult } from "./steps.ts";
import { changesIn, markedText, stretchesOf } from "./text-items.ts";

export const DISPLAYS = ["changes", "text", "pages"] as const;
const SIDES = ["before", "after"] as const;
/** Captures on each side of the chosen one that can be chosen instead. */
const NEARBY = 100;
/** The others are thinned out to about this many. */
const DISTANT = 200;

interface ComparePage extends ShownPage {
  readonly captures: readonly ListedCapture[];
  readonly pair: Pair;
  readonly status: StatusChange | undefined;
  readonly show: (typeof DISPLAYS)[number];
  /** The change that concerns it can be linked to. */
  readonly phrase: string | undefined;
  readonly content: Comparison | { readonly frames: Pair<DescribedFrame | NoFrame> };
}

export function comparePage(page: ComparePage, language: Language): string {
  const t = COMPARE_TEXTS[language];
  const { url, pair, captures } = page;
  const pathIn = (view: string) => comparePath(view, url, pair.before.timestamp, pair.after.timestamp);
  const tabs = DISPLAYS.map((show) => {
    const current = show === page.show ? html` aria-current="page"` : undefined;
    return html`<a href="${pathIn(page.collection)}&show=${show}"${current}>${t.displays[show]}</a>`;
  });
  const comparison = html`<form class="compared" action="${COMPARE_PATH}">${pageFields(page)}<input type="hidden" name="show" value="${page.show}">
${SIDES.map((side) => sideField(page, side, language))}<button>${t.compare}</button></form>
<nav class="displays" aria-label="${t.display}">${tabs}</nav>
${page.status && html`<p class="notice" role="status">${t.statusChanged(page.status.before, page.status.after)}</p>`}${content(page, language)}`;
  const main = html`${pageHeader(page, t.title, pathIn, language)}
${captures.length < 2 ? html`<p class="empty">${t.onlyOne}</p>` : comparison}`;
  return pageOf({ language, title: `${t.title}: ${url}`, main, query: "" });
}

function captureName({ timestamp, heldBy, status = 200 }: ListedCapture, page: ShownPage, language: Language): string {
  const holder = heldBy === undefined ? COMPARE_TEXTS[language].thisArchive : page.peerName(heldBy);
  return [
    `${FORMATS[language].day(timestamp)}, ${clockOf(timestamp)} UTC`,
    ...(status >= 400 || isRedirect({ status }) ? [`HTTP ${status}`] : []),
    ...(page.wider === undefined || heldBy !== undefined ? [holder] : []),
  ].join(" · ");
}

function sideField(page: ComparePage, side: keyof Pair, language: Language): Html {
  const t = COMPARE_TEXTS[language];
  const { captures, collection } = page;
  const chosen = page.pair[side];
  const position = captures.indexOf(chosen);
  const stride = Math.ceil(captures.length / DISTANT);
  const options = captures
    .filter((_capture, at) => Math.abs(at - position) <= NEARBY || at % stride === 0 || at === captures.length - 1)
    .map((capture) => {
      const selected = capture === chosen ? html` selected` : undefined;
      return html`<option value="${capture.timestamp}"${selected}>${captureName(capture, page, language)}</option>`;
    });
  const cite = citePath(chosen.otherArchive?.view ?? collection, chosen.timestamp, chosen.url);
  const links = [
    html`<a href="${capturePath(collection, chosen)}">${t.open}</a>`,
    html`<a href="${cite}" rel="nofollow">${t.cite}</a>`,
  ];
  return html`<div class="side-${side}" role="group" aria-labelledby="${side}-label"><label id="${side}-label" for="${side}">${t[side]}</label>
<select id="${side}" name="${side}">${options}</select><p class="facts">${joined(links)}</p></div>`;
}

function content(page: ComparePage, language: Language): Html {
  const t = COMPARE_TEXTS[language];
  const { content: shown } = page;
  if ("difference" in shown) {
    return html`${shown.difference.amount.isCut ? html`<p class="notice" role="status">${t.cut}</p>` : undefined}${changes(page, shown.difference, language)}`;
  }
  if ("redirects" in shown) {
    const redirects = SIDES.filter((side) => isRedirect(page.pair[side])).map((side) => {
      const target = shown.redirects[side];
      return html`<p>${t.redirects(FORMATS[language].dateTime(page.pair[side].timestamp), target === undefined ? undefined : urlText(target))}</p>`;
    });
    return html`${redirects}`;
  }
  if ("gap" in shown) {
    return html`<p class="notice" role="status">${t.gaps[shown.gap](FORMATS[language].dateTime(shown.of.timestamp))}</p>`;
  }
  const figures = SIDES.map((side) => {
    const name = captureName(page.pair[side], page, language);
    const frame = shown.frames[side];
    const link = html`<a href="${capturePath(page.collection, page.pair[side])}">${t.open}</a>`;
    return html`<figure><figcaption><b>${t[side]}</b> <bdi>${name}</bdi></figcaption>
${typeof frame === "string" ? html`<p class="empty">${t.notShown[frame]} ${link}</p>` : [noticesOf(frame, language), rewrittenFrame(frame, `${side}-page`, `${t[side]}: ${name}`)]}</figure>`;
  });
  return html`<div class="side-by-side">${figures}</div>`;
}

function noticesOf({ isTruncated, notes }: DescribedFrame, language: Language): Html {
  const lines = [...(isTruncated ? [REPLAY_TEXTS[language].truncated] : []), ...(notes?.[language] ?? [])];
  return html`${lines.map((line) => html`<p class="notice" role="status">${line}</p>`)}`;
}

function changes({ show, phrase }: ComparePage, { amount, blocks }: TextDifference, language: Language): Html {
  const t = COMPARE_TEXTS[language];
  const stretches = stretchesOf(blocks);
  const total = changesIn(stretches);
  const same = amount.isCut ? t.sameBeginning : `${t.sameText} ${t.notCompared}`;
  if (blocks.length === 0) return html`<p class="change-summary">${amount.isCut ? same : t.empty}</p>`;
  const links = amount.changedLinks === 0 ? undefined : html`<span>${t.changedLinks(amount.changedLinks)}</span>`;
  const summary =
    total === 0
      ? same
      : html`<span>${shareBar(amount)} <b>${t.changedShare(shareText(amount, language))}</b></span>
<del>${t.removedWords(amount.removedWords)}</del><ins>${t.addedWords(amount.addedWords)}</ins>${links}<a href="#change-1">${t.firstChange(total)} ↓</a>`;
  return html`<p class="change-summary">${summary}</p>
${markedText(stretches, { isFolded: show === "changes", phrase }, language)}`;
}

interface StepPage extends ShownPage {
  readonly time: string;
  readonly to: Step;
  readonly result: Exclude<StepResult, { readonly kind: "found" }>;
}

export function stepPage(page: StepPage, language: Language): string {
  const t = COMPARE_TEXTS[language].steps;
  const { collection, url, time, to, result } = page;
  const title = result.kind === "none" ? t.titles[to] : t.titles.unknown;
  const main = html`${pageHeader(page, title, (view) => stepPath(view, time, url, to), language)}
${stepReason(page, language)}
<p><a href="${pagePath(collection, time, url)}">${t.back}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}

function stepReason({ collection, url, time, to, result }: StepPage, language: Language): Html {
  const t = COMPARE_TEXTS[language];
  const { dateTime } = FORMATS[language];
  if (result.kind === "none")
    return html`<p>${t.steps.none[to](dateTime(time))} ${to === "change" ? t.notCompared : undefined}</p>`;
  const { kind, capture, next } = result;
  const link =
    kind === "pending"
      ? html`<a href="${stepPath(collection, capture.timestamp, url, to)}">${t.continue}</a>`
      : html`<a href="${comparePath(collection, url, capture.timestamp, next.timestamp)}">${t.compare}</a> · <a href="${capturePath(collection, next)}">${t.open}</a>`;
  return html`<p>${t.steps[kind](dateTime(next.timestamp))} ${link}</p>`;
}
