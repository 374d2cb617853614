/** The page that shows when a phrase appeared on a page, and when it disappeared. Pure. */
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { joined } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { citePath, comparePath, PHRASE_PATH } from "../../../web/ui/paths.ts";
import { COMPARE_TEXTS, capturePath, pageHeader, pendingNote, phraseForm, type ShownPage } from "./compare-items.ts";
import type { PhrasePeriod } from "./phrase-periods.ts";
import { PHRASE_ID } from "./text-items.ts";

interface PhrasePage extends ShownPage {
  readonly phrase: string;
  /** Oldest first; none without a phrase. */
  readonly periods: readonly PhrasePeriod[];
  readonly isAdvancing: boolean;
}

/** The latest ones. */
const MAX_PERIODS = 200;
const SIGNS = { present: "✓", absent: "✕", unknown: "?", pending: "…" } as const;

export function phrasePage(page: PhrasePage, language: Language): string {
  const t = COMPARE_TEXTS[language].phrase;
  const { url, phrase, periods } = page;
  const pathIn = (collection: string) =>
    `${PHRASE_PATH}?${new URLSearchParams({ collection, url, phrase }).toString()}`;
  const isPending = periods.some(({ state }) => state === "pending");
  const shown = periods.slice(-MAX_PERIODS);
  const result = html`<div id="live">${isPending ? pendingNote(pathIn(page.collection), page.isAdvancing, language) : answer(page, language)}
${shown.length < periods.length ? html`<p class="hint">${t.latestOnly(shown.length)}</p>` : undefined}
<ol class="periods" aria-label="${t.periods}">${shown.map((period, at) => periodItem(page, period, shown[at - 1], language))}</ol></div>
<p id="status" class="unseen" role="status">${isPending ? COMPARE_TEXTS[language].pending : t.finished}</p>${isPending ? LIVE_SCRIPT : undefined}`;
  const main = html`${pageHeader(page, t.title, pathIn, language)}
${phraseForm(page, phrase, language)}
${phrase === "" ? undefined : result}
<p class="hint">${t.hint}</p>`;
  return pageOf({ language, title: `${t.title}: ${url}`, main, query: "" });
}

const isKnown = ({ state }: PhrasePeriod): boolean => state === "present" || state === "absent";

/** The latest change, in one sentence. */
function answer(page: PhrasePage, language: Language): Html {
  const t = COMPARE_TEXTS[language].phrase;
  const known = page.periods.filter(isKnown);
  const state = known.at(-1)?.state;
  const at = known.findLastIndex((period) => period.state !== state);
  const [before, after] = [known[at]?.last, known[at + 1]?.first];
  const caveat = known.length < page.periods.length ? html`<p>${t.someUnknown}</p>` : undefined;
  if (state === undefined) return html`<div class="phrase-answer">${caveat}</div>`;
  if (before === undefined || after === undefined) {
    return html`<div class="phrase-answer"><h2>${state === "present" ? t.always : t.never}</h2>${caveat}</div>`;
  }
  const { date, dateTime } = FORMATS[language];
  const when = before.timestamp.slice(0, 8) === after.timestamp.slice(0, 8) ? dateTime : date;
  const [sentence, having, cite] =
    state === "absent" ? [t.disappeared, before, t.citeLast] : [t.appeared, after, t.citeFirst];
  const citation = citePath(having.otherArchive?.view ?? page.collection, having.timestamp, having.url);
  return html`<div class="phrase-answer"><h2>${sentence(when(before.timestamp), when(after.timestamp))}</h2>${caveat}
<p class="actions">${changeLink(page, before, after, language)}<a href="${citation}" rel="nofollow">${cite}</a></p></div>`;
}

function changeLink(page: PhrasePage, before: ListedCapture, after: ListedCapture, language: Language): Html {
  const path = comparePath(page.collection, page.url, before.timestamp, after.timestamp);
  return html`<a href="${path}&${String(new URLSearchParams({ phrase: page.phrase }))}#${PHRASE_ID}">${COMPARE_TEXTS[language].phrase.showChange}</a>`;
}

function periodItem(
  page: PhrasePage,
  period: PhrasePeriod,
  earlier: PhrasePeriod | undefined,
  language: Language,
): Html {
  const t = COMPARE_TEXTS[language].phrase;
  const { state, first, last, captures } = period;
  const link = (capture: ListedCapture) =>
    html`<a href="${capturePath(page.collection, capture)}">${FORMATS[language].date(capture.timestamp)}</a>`;
  const change = earlier && state !== "pending" ? changeLink(page, earlier.last, first, language) : undefined;
  return html`<li class="is-${state}"><span aria-hidden="true">${SIGNS[state]}</span><b>${t.states[state]}</b>
<p>${first === last ? link(first) : html`${link(first)} – ${link(last)}`}</p><p class="facts">${joined([t.captures(captures), change])}</p></li>`;
}
