/**
 * The quality of a capture: how its replay differs from what the crawl saw, its missing resources, and the result of
 * fetching them. Pure.
 */

import type { PageResources } from "../../../archive/services/missing-resources.ts";
import { isCompanionName } from "../../../contract/collections/companion-name.ts";
import { stepsText } from "../../../contract/reports/step-texts.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { formTokenField } from "../../../web/ui/elements.ts";
import { checkboxField, selectField } from "../../../web/ui/form-controls.ts";
import { clockOf, FORMATS } from "../../../web/ui/formats.ts";
import { Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { LIVE_SCRIPT, pageOf, unsavedInputGuard } from "../../../web/ui/layout.ts";
import { checkPath, checksPath, collectionPath, pagePath } from "../../../web/ui/paths.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import type { Comparison } from "./comparisons.ts";
import type { FetchOutcome, MissingFetch } from "./missing-fetches.ts";
import type { PageRef } from "./page-ref.ts";
import type { Review } from "./reviews.ts";

export const TEXTS = catalog("checks");

export interface CheckPage {
  readonly collection: string;
  readonly found: PageResources;
  /** The last fetch of missing resources; absent if there was none recently. */
  readonly fetch: MissingFetch | undefined;
  /** Absent until the page has been compared. */
  readonly comparison: Comparison | undefined;
  /** Screenshots from the crawl and from replay, as `data:` URLs. */
  readonly pictures: Partial<Record<"recorded" | "replayed", string>>;
  readonly isComparing: boolean;
  readonly review: Review | undefined;
  /** Present only for users who may change the collection. */
  readonly formToken: string | undefined;
  /** Nothing can be added to a trial here. */
  readonly isOfTrial: boolean;
  /** Whether the user may fetch from the private network. */
  readonly isAdministrator: boolean;
  readonly peerName: (nodeId: string) => string;
}

export function checkPage(page: CheckPage, language: Language): string {
  const t = TEXTS[language];
  const { collection, found } = page;
  const { url, timestamp } = found;
  const place = page.isOfTrial
    ? html`${t.aTrial}`
    : html`<a href="${collectionPath(collection)}">${shownName(collection)}</a>`;
  const main = html`<h1>${t.title} <span class="url">${url}</span></h1>
<p>${t.captured(FORMATS[language].date(timestamp), place)} <a href="${pagePath(collection, timestamp, url)}">${t.open}</a></p>
${comparisonSection(page, language)}${reviewSection(page, language)}
<section aria-labelledby="missing"><h2 id="missing">${t.missing}</h2>
<p role="status" id="status">${summaryOf(page, language)}</p>
<div id="live">${requestsSection(page, language)}${page.fetch && fetchedList(page.fetch, page, language)}${missingList(page, language)}${fetchForm(page, language)}
${substitutedSection(found, language)}</div></section>
${LIVE_SCRIPT}${unsavedInputGuard(language)}`;
  return pageOf({ language, title: `${t.title} ${url}`, main, query: "" });
}

/** Only pages of crawls with a browser have a screenshot. */
function comparisonSection(page: CheckPage, language: Language): Html | undefined {
  const t = TEXTS[language];
  const { comparison, pictures, isComparing, formToken } = page;
  const difference = differenceText(comparison, language);
  if (pictures.recorded === undefined && difference === undefined) return undefined;
  const figure = (picture: string | undefined, caption: string) =>
    picture === undefined
      ? undefined
      : html`<figure><img src="${picture}" alt="${caption}"><figcaption>${caption}</figcaption></figure>`;
  const again = html`<form method="post" action="/check/compare">${formTokenField(formToken ?? "")}${pageFields(page)}
<p><button class="minor">${difference === undefined ? t.compare : t.compareAgain}</button></p></form>`;
  return html`<section aria-labelledby="comparison"><h2 id="comparison">${t.comparison}</h2>
<p>${isComparing ? t.comparing : (difference ?? t.notComparedYet)}</p>
<div class="pictures">${figure(pictures.recorded, t.recorded)}${figure(pictures.replayed, t.replayed)}</div>
${formToken === undefined || isComparing || pictures.recorded === undefined ? undefined : again}</section>`;
}

/** @returns `undefined` when the page was not compared */
function differenceText(comparison: Comparison | undefined, language: Language): Html | string | undefined {
  const t = TEXTS[language];
  const { difference, trouble } = comparison ?? {};
  if (difference === undefined) return trouble === undefined ? undefined : t.comparisonFailed(inEnglish(trouble));
  const { picture, text } = difference;
  return picture === undefined ? t.textDiffers(text) : t.bothDiffer(picture, text);
}

/** Says whether the requests of scripts are included. Pages with a screenshot have the button in their comparison. */
function requestsSection(page: CheckPage, language: Language): Html {
  const t = TEXTS[language];
  const { comparison, pictures, isComparing, formToken } = page;
  if (isComparing) return html`<p data-running>${t.opening}</p>`;
  const mode = comparison?.mode;
  const form = html`<form method="post" action="/check/compare">${formTokenField(formToken ?? "")}${pageFields(page)}
<p><button class="minor">${t.openInBrowser}</button></p></form>`;
  const hasForm = formToken !== undefined && pictures.recorded === undefined;
  const steps = comparison?.steps && html`<p><b>${stepsText(comparison.steps, t.steps)}</b></p>`;
  return html`<p>${mode === undefined ? t.notOpened : t.opened(t.modes[mode])}</p>${steps}${hasForm ? form : undefined}`;
}

function reviewSection(page: CheckPage, language: Language): Html | undefined {
  const t = TEXTS[language];
  const { review, formToken } = page;
  if (review === undefined && formToken === undefined) return undefined;
  const given = review === undefined ? t.noReview : signedReview(review, language);
  return html`<section aria-labelledby="review"><h2 id="review">${t.review}</h2><p>${given}</p>
${formToken === undefined ? undefined : reviewForm(page, formToken, language)}</section>`;
}

function signedReview(review: Review, language: Language): Html {
  const date = FORMATS[language].date(review.reviewedAt);
  const signature = review.author === "" ? date : TEXTS[language].reviewedBy(date, review.author);
  return html`<b>${reviewText(review, language)}</b> <span class="facts">${signature}</span>`;
}

function reviewForm(page: CheckPage, formToken: string, language: Language): Html {
  const t = TEXTS[language];
  const { review } = page;
  const options = Object.entries({ ...t.verdicts, "": t.unreviewed });
  return html`<form class="fields" method="post" action="/check/review">${formTokenField(formToken)}${pageFields(page)}
${selectField({ name: "verdict", label: t.verdict }, options, { verdict: review?.verdict ?? "" })}
<label for="note">${t.note}</label>
<input id="note" name="note" maxlength="2000" value="${review?.note ?? ""}">
<button>${t.saveReview}</button></form>`;
}

function pageFields({ collection, found: { timestamp, url } }: CheckPage): Html {
  return html`<input type="hidden" name="collection" value="${collection}"><input type="hidden" name="timestamp" value="${timestamp}"><input type="hidden" name="url" value="${url}">`;
}

function summaryOf({ found, fetch }: CheckPage, language: Language): string {
  const t = TEXTS[language];
  if (fetch?.isOver === false) return t.fetching;
  const { resources, missing, isCut } = found;
  const rest = isCut ? ` ${t.truncated}` : "";
  if (resources === 0) return `${t.noResources}${rest}`;
  return `${missing.length === 0 ? t.complete(resources) : t.incomplete(missing.length, resources)}${rest}`;
}

function missingList({ found, fetch }: CheckPage, language: Language): Html | undefined {
  const listed = new Set(fetch?.resources.map(({ url }) => url));
  const others = found.missing.filter(({ url, method }) => method !== undefined || !listed.has(url));
  if (others.length === 0) return undefined;
  const items = others.map(({ url, namedBy, status, method, isRequested }) => {
    const t = TEXTS[language];
    const recorded = status === undefined ? undefined : html`<span class="facts">${t.recordedAs(status)}</span>`;
    const by = namedBy === found.url ? undefined : html`<span class="facts">${t.referencedBy(namedBy)}</span>`;
    const how = isRequested && html`<span class="facts">${method === undefined ? t.requested : t.sent(method)}</span>`;
    return html`<li>${url}${recorded}${by}${how}</li>`;
  });
  return html`<ul class="plain changes">${items}</ul>`;
}

function substitutedSection({ substituted }: PageResources, language: Language): Html | undefined {
  if (substituted.length === 0) return undefined;
  const t = TEXTS[language];
  const items = substituted.map(({ url, status, shown }) => {
    const date = FORMATS[language].date(shown.timestamp);
    const clock = clockOf(shown.timestamp);
    const other = shown.url === url ? t.insteadOfLost(date, clock) : t.insteadOfUrl(shown.url, date);
    const instead = status === undefined ? other : t.insteadOfError(status, date, clock);
    return html`<li>${url}<span class="facts">${instead}</span></li>`;
  });
  return html`<section aria-labelledby="substituted"><h3 id="substituted">${t.substituted}</h3>
<ul class="plain changes">${items}</ul></section>`;
}

function fetchedList({ resources, isOver, error }: MissingFetch, page: CheckPage, language: Language): Html {
  const items = resources.map(
    ({ url, outcome }) =>
      html`<li>${url}<span class="facts">${outcomeText(outcome, isOver, page, language)}</span></li>`,
  );
  return html`${error === undefined ? undefined : html`<p class="notice">${TEXTS[language].fetchFailed(inEnglish(error))}</p>`}
<ul class="plain changes"${isOver ? undefined : new Html(" data-running")}>${items}</ul>`;
}

function outcomeText(
  outcome: FetchOutcome,
  isOver: boolean,
  { peerName }: CheckPage,
  language: Language,
): Html | string {
  const t = TEXTS[language];
  if (outcome.kind === "waiting") return isOver ? t.notTried : t.waiting;
  if (outcome.kind === "not-found") return t.notFound(inEnglish(outcome.reason));
  const date = FORMATS[language].date(outcome.timestamp);
  return outcome.heldBy === undefined ? t.fromLiveSite(date) : t.fromPeer(peerName(outcome.heldBy), date);
}

function fetchForm(page: CheckPage, language: Language): Html | undefined {
  const t = TEXTS[language];
  const { collection, found, fetch, formToken, isAdministrator } = page;
  if (page.isOfTrial) return undefined;
  const { url, timestamp, missing } = found;
  if (missing.every(({ method }) => method !== undefined) || fetch?.isOver === false) return undefined;
  if (formToken === undefined) {
    return html`<p>${t.logIn(`/login?next=${encodeURIComponent(checkPath(collection, timestamp, url))}`)}</p>`;
  }
  return html`<p class="hint">${t.fetchHint}</p>
<form class="fields" method="post" action="/check">${formTokenField(formToken)}${pageFields(page)}
${isAdministrator ? checkboxField({ name: "private", label: CRAWL_TEXTS[language].form.private }, {}) : undefined}
<button>${t.fetch}</button></form>`;
}

export interface CheckedPage {
  readonly page: PageRef;
  readonly comparison?: Comparison | undefined;
  readonly review?: Review | undefined;
}

export interface ChecksPage {
  /** Of the list, from 1. */
  readonly page: number;
  readonly show: "all" | "unreviewed" | "bad";
  /** Name of the crawl whose pages these are; absent: of all. */
  readonly crawl?: string | undefined;
  readonly pages: readonly CheckedPage[];
  /** Number of pages not listed. */
  readonly others: number;
}

const FILTERS = ["all", "unreviewed", "bad"] as const;

/** The pages of crawls, and those that people reviewed. */
export function checksPage({ show, crawl, page, pages, others }: ChecksPage, language: Language): string {
  const t = TEXTS[language];
  const filters = FILTERS.map((name) => {
    const current = name === show ? new Html(' aria-current="true"') : undefined;
    return html`<li><a href="${checksPath(name, crawl)}"${current}>${t.filters[name]}</a></li>`;
  });
  const columns = [t.page, t.difference, t.missing, t.modeColumn, t.review, t.capturedColumn];
  const table = html`<div class="wide" tabindex="0" role="region" aria-label="${t.table}"><table class="list"><thead><tr>${columns.map((column) => html`<th scope="col">${column}</th>`)}</tr></thead>
<tbody>${pages.map((checked) => checkedRow(checked, language))}</tbody></table></div>
${others === 0 ? undefined : html`<p><a rel="next" href="${checksPath(show, crawl)}&amp;page=${page + 1}">${t.more(others)}</a></p>`}`;
  const main = html`<h1>${t.listTitle}</h1>
<p>${t.listIntro}</p>
${crawl === undefined ? undefined : html`<p>${t.ofOneCrawl}</p>`}
<ul class="chosen">${filters}</ul>
${pages.length === 0 ? html`<p class="empty">${t.empty}</p>` : table}`;
  return pageOf({ language, title: t.listTitle, main, query: "" });
}

function checkedRow({ page, comparison, review }: CheckedPage, language: Language): Html {
  const t = TEXTS[language];
  const { number, date } = FORMATS[language];
  const { collection, timestamp, url } = page;
  const difference = differenceText(comparison, language) ?? t.notCompared;
  const steps = comparison?.steps && html`<div><b>${stepsText(comparison.steps, t.steps)}</b></div>`;
  return html`<tr><td class="url"><a href="${checkPath(collection, timestamp, url)}">${url}</a></td><td>${difference}${steps}</td><td>${comparison && number(comparison.missing)}</td><td>${comparison?.mode && t.modes[comparison.mode]}</td><td>${review && reviewText(review, language)}</td><td>${t.capturedIn(date(timestamp), isCompanionName(collection) ? t.aTrial : collection)}</td></tr>`;
}

function reviewText({ verdict, note }: Review, language: Language): string {
  return `${TEXTS[language].verdicts[verdict]}${note === "" ? "" : `: ${note}`}`;
}
