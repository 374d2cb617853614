/** The page of an address: a calendar of its captures by year, and a list of those in the selected period. Pure. */

import type { ChangeAmount } from "../../../archive/services/capture-text-service.ts";
import type { ShownArchive } from "../../../archive/services/view.ts";
import { isRedirect } from "../../../model/captures/is-redirect.ts";
import type { ListedCapture } from "../../../model/captures/listed-captures.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined, table, urlText } from "../../../web/ui/elements.ts";
import { clockOf, FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { FRAGMENT_SCRIPT, LIVE_SCRIPT, pageOf } from "../../../web/ui/layout.ts";
import { missingNotice, type WithMissing } from "../../../web/ui/missing-archives.ts";
import { COMPARE_PATH, calendarPath, citePath, comparePath, pagePath } from "../../../web/ui/paths.ts";
import { placeName } from "../../../web/ui/problem-page.ts";
import { tagList, tagsPath } from "../../curate/tags/pages.ts";
import { withdrawnPagesPath } from "../../curate/takedowns/pages/pages.ts";
import { COMPARE_TEXTS, pendingNote, phraseForm, shareBar, shareText } from "../compare/compare-items.ts";
import { feedOf, watchLink } from "../watches/watch-items.ts";
import type { CalendarChanges } from "./changes.ts";
import type { CaptureTimes, Period } from "./times.ts";

const TEXTS = catalog("calendar");

/** What Memento and CDX archives have contributed. */
export interface OtherArchivesPart {
  readonly archives: readonly ShownArchive[];
  /** Those with more captures than are shown. */
  readonly shortened: readonly ShownArchive[];
  /** The views that show their captures, by timestamp. */
  readonly views: ReadonlyMap<string, string>;
}

export interface CalendarPage extends WithMissing {
  readonly others?: OtherArchivesPart | undefined;
  readonly collection: string;
  readonly url: string;
  /** Of all captures. */
  readonly timestamps: CaptureTimes;
  /** There are more than could be read. */
  readonly isCut: boolean;
  /** The view that also has the captures of other archives. */
  readonly wider?: string | undefined;
  /** 4 digits for a year, 8 for a day. */
  readonly period: string;
  /** The page's tags in this collection. */
  readonly tags: readonly string[];
  /** Whether the reader may change them. */
  readonly isWritable: boolean;
  /** Whether the reader may withdraw the page. */
  readonly isManageable: boolean;
  readonly changes: CalendarChanges;
  /** The period, or empty for all captures. */
  readonly listedPeriod: string;
  /** Captures of that time, oldest first. */
  readonly listed: readonly ListedCapture[];
}

export function calendarPage(page: CalendarPage, language: Language): string {
  const t = TEXTS[language];
  const { collection, url, timestamps } = page;
  const hasSeveral = timestamps.at(0) !== timestamps.at(-1);
  const links = [
    html`<a href="${capturePath(page, timestamps.at(-1) ?? "", url)}">${t.latest}</a>`,
    hasSeveral
      ? html`<a href="${COMPARE_PATH}?${String(new URLSearchParams({ collection, url }))}" rel="nofollow">${t.compare}</a>`
      : undefined,
    html`<a href="${calendarPath(collection, folderOf(url))}">${t.siblings}</a>`,
    page.wider &&
      html`<a href="${calendarPath(page.wider, url)}" rel="nofollow">${COMPARE_TEXTS[language].otherArchives}</a>`,
    watchLink({ url, collection: [collection] }, language),
    page.isWritable ? html`<a href="${tagsPath(collection, { url })}">${t.editTags}</a>` : undefined,
    page.isManageable ? html`<a href="${withdrawnPagesPath(collection, url)}">${t.withdraw}</a>` : undefined,
  ];
  const main = html`<h1 class="calendar-title">${t.heading(urlText(url))}</h1>
<p>${summary(page, language)}</p>
${missingNotice(page, language)}
${shortenedNotices(page, language)}
${tagList(collection, page.tags, language)}
<p class="actions">${links}</p>
${hasSeveral ? phraseForm(page, "", language) : undefined}
${overview(page, language)}${FRAGMENT_SCRIPT}`;
  const feed = feedOf({ url, collection: [collection] }, language);
  return pageOf({ language, title: t.title(url), main, query: url, feed });
}

/** The part that is updated while changes are measured. A short list says more than a calendar, so it comes first. */
function overview(page: CalendarPage, language: Language): Html {
  const { collection, url, period, changes, listedPeriod } = page;
  const days = daysOf(page);
  const months = Array.from({ length: 12 }, (_, at) => monthTable(page, at + 1, days, language));
  const calendar = html`<h2>${TEXTS[language].calendar}</h2>
${years(page, period.slice(0, 4), language)}
<div class="months">${months}</div>`;
  const parts = listedPeriod === "" ? [list(page, language), calendar] : [calendar, list(page, language)];
  const { isPending } = changes;
  const note = isPending
    ? pendingNote(calendarPath(collection, url, period), changes.isAdvancing, language)
    : undefined;
  return html`<div id="live">${parts}<div>${note}</div></div>
<p id="status" class="unseen" role="status">${isPending ? TEXTS[language].measuring : undefined}</p>${isPending ? LIVE_SCRIPT : undefined}`;
}

interface Day extends Period {
  /** The largest known change of the text. */
  readonly amount?: ChangeAmount;
}

function daysOf({ timestamps, period, changes }: CalendarPage): ReadonlyMap<string, Day> {
  const days = new Map<string, Day>(timestamps.periods(8, period.slice(0, 4)).map((day) => [day.digits, day]));
  for (const [timestamp, { amount }] of changes.byTime) {
    const day = days.get(timestamp.slice(0, 8));
    if (day !== undefined && typeof amount === "object" && amount.share > (day.amount?.share ?? 0))
      days.set(day.digits, { ...day, amount });
  }
  return days;
}

function capturePath({ collection, others }: CalendarPage, timestamp: string, url: string): string {
  return pagePath(others?.views.get(timestamp) ?? collection, timestamp, url);
}

function shortenedNotices({ others, url }: CalendarPage, language: Language): readonly Html[] {
  return (others?.shortened ?? []).map(({ name, view }) => {
    const link = html`<a href="${calendarPath(view, url)}"><bdi>${name}</bdi></a>`;
    return html`<p class="notice" role="status">${TEXTS[language].shortened(link)}</p>`;
  });
}

function summary({ collection, timestamps, isCut, others, missing }: CalendarPage, language: Language): Html {
  const t = TEXTS[language];
  const { date } = FORMATS[language];
  const first = timestamps.at(0) ?? "";
  const last = timestamps.at(-1) ?? "";
  const captures = isCut ? t.moreThan(t.captures(timestamps.length)) : t.captures(timestamps.length);
  const place = placeName({ collection, archives: others?.archives ?? [], missing }, language);
  if (first.slice(0, 8) === last.slice(0, 8)) return t.onDay(captures, place, date(first));
  return t.between(captures, place, date(first), date(last));
}

/** The URL prefix up to its last slash. */
function folderOf(url: string): string {
  const path = url.replace(/[?#].*$/, "");
  return `${path.slice(0, Math.max(path.lastIndexOf("/") + 1, path.indexOf("://") + 3))}*`;
}

const BAR_HEIGHT = 32;
/** More years without captures are shown as one gap. */
const MAX_EMPTY_YEARS = 5;

/** The years without captures between two that have some. */
function emptyYears(before: number, after: number): readonly Html[] {
  const length = Math.max(0, after - before - 1);
  const labels = length > MAX_EMPTY_YEARS ? ["…"] : Array.from({ length }, (_none, at) => String(before + 1 + at));
  return labels.map((label) => html`<li class="year-gap" aria-hidden="true">${label}</li>`);
}

function years({ collection, url, timestamps }: CalendarPage, chosen: string, language: Language): Html {
  const t = TEXTS[language];
  const counts = timestamps.periods(4);
  const most = Math.max(...counts.map(({ captures }) => captures));
  const items = counts.map(({ digits: year, captures: count }, at, all) => {
    const gap = emptyYears(Number(all[at - 1]?.digits ?? year), Number(year));
    const height = Math.max(2, Math.round((count / most) * BAR_HEIGHT));
    const current = year === chosen ? html` aria-current="true"` : undefined;
    return html`${gap}<li><a href="${calendarPath(collection, url, year)}"${current} aria-label="${year}, ${t.captures(count)}"><svg viewBox="0 0 32 ${BAR_HEIGHT}" width="32" height="${BAR_HEIGHT}" aria-hidden="true"><rect x="4" width="24" rx="2" y="${BAR_HEIGHT - height}" height="${height}"/></svg>${year}</a></li>`;
  });
  return html`<nav aria-label="${t.years}"><ol class="years">${items}</ol></nav>`;
}

const WEEKDAYS = [1, 2, 3, 4, 5, 6, 7] as const;

function monthTable(page: CalendarPage, month: number, days: ReadonlyMap<string, Day>, language: Language): Html {
  const formats = FORMATS[language];
  const year = page.period.slice(0, 4);
  const digits = `${year}${String(month).padStart(2, "0")}`;
  // The calendar repeats every 400 years, and `Date.UTC` maps the years 0 to 99 to the 1900s.
  const alike = 2000 + (Number(year) % 400);
  const length = new Date(Date.UTC(alike, month, 0)).getUTCDate();
  const before = (new Date(Date.UTC(alike, month - 1, 1)).getUTCDay() + 6) % 7;
  const cells = [
    ...Array.from({ length: before }, () => html`<td></td>`),
    ...Array.from({ length }, (_, at) => dayCell(page, `${digits}${String(at + 1).padStart(2, "0")}`, days, language)),
  ];
  const weeks = Array.from({ length: Math.ceil(cells.length / 7) }, (_, week) => cells.slice(week * 7, week * 7 + 7));
  const isEmpty = ![...days.keys()].some((day) => day.startsWith(digits));
  return html`<table class="${isEmpty ? "month bare" : "month"}"><caption>${formats.month(month)}<span class="unseen"> ${year}</span></caption>
<thead><tr>${WEEKDAYS.map((day) => html`<th scope="col">${formats.weekday(day)}</th>`)}</tr></thead>
<tbody>${weeks.map((week) => html`<tr>${week}</tr>`)}</tbody></table>`;
}

function dayCell(page: CalendarPage, day: string, days: ReadonlyMap<string, Day>, language: Language): Html {
  const t = TEXTS[language];
  const { collection, url, period } = page;
  const { captures: count = 0, first = "", amount } = days.get(day) ?? {};
  const number = Number(day.slice(6));
  if (count === 0) return html`<td>${number}</td>`;
  const path = count === 1 ? capturePath(page, first, url) : `${calendarPath(collection, url, day)}#list`;
  const changed = amount && COMPARE_TEXTS[language].changedShare(shareText(amount, language));
  const facts = joined([t.captures(count), changed], ", ");
  const current = day === period ? html` aria-current="true"` : undefined;
  return html`<td><a class="${count === 1 ? "day" : "day several"}" href="${path}"${current} aria-label="${FORMATS[language].day(day)}, ${facts}" title="${facts}">${number}${amount && shareBar(amount)}</a></td>`;
}

function list(page: CalendarPage, language: Language): Html {
  const { listedPeriod: period, listed, timestamps } = page;
  const t = TEXTS[language];
  const { day } = FORMATS[language];
  const inPeriod = timestamps.countOf(period);
  const hasPeers = listed.some(({ holder }) => holder !== undefined);
  // A second has one amount. As in replay, it is that of a page rather than of an error or a redirect.
  const pages = listed.filter((capture) => !isRedirect(capture));
  const measured = new Map(
    [...listed, ...pages, ...pages.filter(({ status = "" }) => status < "400")].map((one) => [one.timestamp, one]),
  );
  const rows = listed.map((capture, at) => {
    const change =
      measured.get(capture.timestamp) === capture ? changeOf(page, capture, listed[at - 1], language) : undefined;
    return html`<tr><td><a href="${capturePath(page, capture.timestamp, capture.url)}">${day(capture.timestamp)}, ${clockOf(capture.timestamp)}</a></td>
<td>${change}</td><td>${statusOf(capture, language)}</td><td>${capture.mime === REVISIT ? t.revisit : capture.mime}</td>${hasPeers ? html`<td><bdi>${capture.holder ?? t.thisArchive}</bdi></td>` : undefined}
<td>${citeLink(page, capture, language)}</td></tr>`;
  });
  const title = period.length === 8 ? day(period) : period || t.all;
  const { captured, status, type, content, archive } = t.columns;
  return html`<section id="list" class="capture-list" aria-labelledby="list-title"><h2 id="list-title">${title}</h2>
${inPeriod > listed.length ? html`<p>${t.truncated(listed.length, inPeriod)}</p>` : undefined}
${table(title, [captured, content, status, type, ...(hasPeers ? [archive] : []), t.cite], rows)}</section>`;
}

/** On the host of a site, a file such as a PDF has no toolbar that could offer this. */
function citeLink({ collection, others }: CalendarPage, capture: ListedCapture, language: Language): Html | undefined {
  const { timestamp, url } = capture;
  const path = citePath(others?.views.get(timestamp) ?? collection, timestamp, url);
  return isRedirect(capture) ? undefined : html`<a href="${path}" rel="nofollow">${TEXTS[language].cite}</a>`;
}

const REVISIT = "warc/revisit";

function changeOf(
  page: CalendarPage,
  capture: ListedCapture,
  before: ListedCapture | undefined,
  language: Language,
): Part {
  const t = TEXTS[language];
  const change = page.changes.byTime.get(capture.timestamp);
  if (change === undefined) return undefined;
  const { amount, previous, status } = change;
  const path = comparePath(page.collection, page.url, previous, capture.timestamp);
  if (status !== undefined && (typeof amount === "string" || amount.share === 0))
    return html`<a href="${path}" rel="nofollow">${t.statusChanged(status.before, status.after)}</a>`;
  if (isRedirect(capture)) return html`<a href="${path}" rel="nofollow">${t.changed}</a>`;
  // Of an image, other bytes are the change. TimeMaps have no digests.
  if (amount === "no-text" && capture.digest) return html`<a href="${path}&show=pages" rel="nofollow">${t.changed}</a>`;
  if (typeof amount === "string") {
    return html`<a href="${path}" rel="nofollow">${amount === "pending" ? t.notMeasured : t.unknown}</a>`;
  }
  if (amount.share === 0) return sameNote(capture.digest === before?.digest, path, language);
  return html`<a class="amount" href="${path}" rel="nofollow">${shareBar(amount)}${t.changedShare(shareText(amount, language))}</a> <span class="facts">${amountFacts(amount, language)}</span>`;
}

/** The comparison says what was not compared. */
function sameNote(hasSameBytes: boolean, path: string, language: Language): Html {
  const t = TEXTS[language];
  return html`<span class="facts">${hasSameBytes ? t.unchanged : html`<a href="${path}" rel="nofollow">${t.sameText}</a>`}</span>`;
}

function amountFacts({ addedWords, removedWords, changedLinks, isCut }: ChangeAmount, language: Language): Part {
  const t = TEXTS[language];
  const links = changedLinks === 0 ? undefined : COMPARE_TEXTS[language].changedLinks(changedLinks);
  const words = links !== undefined && addedWords + removedWords === 0 ? undefined : t.words(addedWords, removedWords);
  return joined([words, links, isCut ? t.inPart : undefined], ", ");
}

function statusOf({ status }: ListedCapture, language: Language): string {
  const t = TEXTS[language];
  if (status === undefined || status === "-") return "";
  if (status.startsWith("2") || status === "304") return status;
  return `${status} ${status.startsWith("3") ? t.redirect : t.error}`;
}
