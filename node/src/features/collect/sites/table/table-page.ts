/** Two pages for the staff: the table of a collection's sites, and the list of collections that leads to these tables. Pure. */
import { isSinglePage } from "../../../../contract/collections/site-address.ts";
import { SITE_STATES } from "../../../../model/sites/site-history.ts";
import { errorNotice, formTokenField, pageHeading, stateMark, successNotice } from "../../../../web/ui/elements.ts";
import { entryList, notSavedNotice } from "../../../../web/ui/entries.ts";
import { checkbox, hiddenFields, inputField, selectField } from "../../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../../web/ui/html.ts";
import type { Language } from "../../../../web/ui/language.ts";
import { pageOf } from "../../../../web/ui/layout.ts";
import { shownName } from "../../../../web/ui/slots.ts";
import { REVIEW } from "../../../curate/change-previews/pages.ts";
import { dublinCorePath, NOTES_PATH, notesPath, siteReportPath } from "../../../read/site-list/paths.ts";
import { pageLinks, SITE_TEXTS } from "../../../read/site-list/site-items.ts";
import { trail } from "../../../read/site-list/site-page.ts";
import { CRAWL_TEXTS } from "../../crawls/pages.ts";
import { TRIAL_ACTIONS } from "../../trials/limits.ts";
import { trialsPath } from "../../trials/paths.ts";
import { TRIAL_TEXTS, trialMark } from "../../trials/trial-items.ts";
import { SITE_CARE_TEXTS } from "../care/evidence-items.ts";
import { SHOWN } from "./limits.ts";
import { CHANGE_PATH, exportPath, IMPORT_PATH, importPath, REMOVE_PATH, tablePath } from "./paths.ts";
import { comparisonLink, pageCount } from "./run-items.ts";
import type { SiteTable, TableRow, TableView } from "./schemas.ts";
import {
  dayOf,
  frequencyOptions,
  readableAddress,
  remediesFor,
  remedyButton,
  type StaffPlace,
  siteActions,
  stateOrSuccessor,
  TABLE_TEXTS,
  targetLink,
  troubleText,
} from "./state-items.ts";

export const ROWS_PER_PAGE = 100;
/**
 * The checkbox of a table row is named by this prefix and the site's address, such as `site:a.example`. The checkboxes cannot
 * share one name, because the form parser keeps only one value for each name.
 */
export const TICKED = "site:";
export const SITE_ACTIONS = ["crawl", "browser", "follow", "accept", "stop"] as const;
export const NOTICED_ACTIONS = [...SITE_ACTIONS, "import", "hide", "ask"] as const;

export interface TableNotices {
  /** For the success notice above the table: how many sites the user's last action has added, changed or removed. */
  readonly done?: number | undefined;
  /** Which action the user has just taken, such as `crawl` or `import`. It selects a further sentence for the success notice. */
  readonly after?: (typeof NOTICED_ACTIONS)[number] | undefined;
  readonly refusal?: string | undefined;
  readonly lacksChoice?: boolean;
}

export interface TablePage extends StaffPlace, TableNotices {
  readonly table: SiteTable;
  readonly nowMs: number;
}

export interface ListSummary extends Pick<SiteTable, "all" | "needPerson"> {
  readonly collection: string;
}

export function listsPage(lists: readonly ListSummary[], language: Language): string {
  const t = TABLE_TEXTS[language];
  const entries = lists.map((list) => ({
    title: html`<a href="${notesPath(list.collection)}">${shownName(list.collection)}</a>`,
    facts: [[t.count(list.all)]],
    actions: attentionLink(list, language),
  }));
  const main = html`${pageHeading(t.card.title, { path: IMPORT_PATH, label: t.import.title })}<p>${t.card.text}</p>${entryList(entries, t.none)}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function attentionLink({ collection, needPerson }: ListSummary, language: Language): Html | undefined {
  if (needPerson === 0) return undefined;
  return html`<a class="site-attention" href="${tablePath(collection, { state: "attention" })}">${SITE_CARE_TEXTS[language].decision.happened(needPerson)}</a>`;
}

export function tablePage(page: TablePage, language: Language): string {
  const t = TABLE_TEXTS[language];
  const { collection, table, done, after } = page;
  const outcome = done ? t.done(done) + (after ? ` ${t.after[after]}` : "") : t.unchanged;
  const matching = table.total === table.all ? undefined : html`<span>${t.matching(table.total)}</span>`;
  const list = html`<p class="actions"><b>${t.count(table.all)}</b>${matching}${attentionLink({ collection, ...table }, language)}${table.sites.some(({ trial }) => trial) ? html`<a href="${trialsPath(collection)}">${TRIAL_TEXTS[language].card.title}</a>` : undefined}
<a href="${exportPath(collection)}">${t.export}</a><a href="${dublinCorePath(collection)}">${t.dublinCore}</a><a href="${siteReportPath(collection)}">${t.report}</a></p>
${filters(page, language)}${results(page, language)}`;
  const main = html`${trail(page, language)}<div class="page-heading"><h1>${t.card.title}</h1>${addingForm(collection, language)}</div>
${done === undefined ? undefined : successNotice(outcome)}${notSavedNotice(page.refusal, language)}${errorNotice(page.lacksChoice ? t.bulk.lacksChoice : undefined)}
${table.all === 0 ? html`<p class="empty">${t.none}</p>` : list}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function addingForm(collection: string, language: Language): Html {
  const t = TABLE_TEXTS[language];
  return html`<form class="site-adding" action="${NOTES_PATH}">${hiddenFields({ collection })}<label class="unseen" for="host">${SITE_TEXTS[language].notes.host}</label>
<input id="host" name="host" inputmode="url" required maxlength="2048" placeholder="example.org/club/" autocapitalize="none" spellcheck="false"><button class="minor">${t.add}</button>
<a class="button" href="${importPath(collection)}">${t.import.title}</a></form>`;
}

function filters({ collection, view: { sort, reverse, ...values } }: TablePage, language: Language): Html {
  const t = TABLE_TEXTS[language];
  const states = SITE_STATES.map((state) => [state, SITE_CARE_TEXTS[language].states[state]] as const);
  return html`<form class="site-filters" action="${NOTES_PATH}" aria-label="${SITE_TEXTS[language].filter.label}">${hiddenFields({ collection, sort, reverse })}
<p>${inputField({ name: "q", id: "site-words", label: t.filter.words, attributes: html`type="search" maxlength="200"` }, values)}</p>
<p>${selectField({ name: "state", label: t.columns.state }, [["", t.filter.any], ["attention", t.filter.attention], ...states], values)}</p>
<p>${selectField({ name: "frequency", label: t.fields.frequency }, [["", t.filter.any], ...frequencyOptions(language)], values)}</p>
<button class="minor">${t.filter.apply}</button></form>`;
}

function results(page: TablePage, language: Language): Html {
  const t = TABLE_TEXTS[language];
  const { collection, table, view } = page;
  if (table.sites.length === 0)
    return html`<p class="empty">${t.filter.noMatch} <a href="${notesPath(collection)}">${SITE_TEXTS[language].showAll}</a></p>`;
  const sortable = (["title", "state", "last-good", "frequency", "next-crawl", "bytes"] as const).map((sort) =>
    heading(sort, page, language),
  );
  const headings = sortable.toSpliced(2, 0, html`<th scope="col">${t.columns.pages}</th>`);
  const pathOf = (to: number) => tablePath(collection, { ...view, page: to });
  return html`${bulkForm(page, language)}<p class="hint">${t.legend}</p>
<div class="wide" tabindex="0" role="group" aria-label="${t.card.title}"><table class="list site-table" data-sort="${view.sort ?? "state"}">
<thead><tr>${headings}</tr></thead>${table.sites.map((site) => html`<tbody>${row(site, page, language)}${findingRow(site, page, headings.length, language)}</tbody>`)}</table></div>
${pageLinks(view.page ?? 1, Math.ceil(table.total / ROWS_PER_PAGE), pathOf, language)}`;
}

function heading(sort: NonNullable<TableView["sort"]>, { collection, view }: TablePage, language: Language): Html {
  const isSorted = sort === (view.sort ?? "state");
  const path = tablePath(collection, { ...view, sort, reverse: isSorted && view.reverse !== true, page: undefined });
  const direction = (view.reverse === true) === (sort === "bytes") ? "ascending" : "descending";
  return html`<th scope="col"${isSorted ? html` aria-sort="${direction}"` : undefined}><a href="${path}">${TABLE_TEXTS[language].columns[sort]}</a></th>`;
}

function row(site: TableRow, page: TablePage, language: Language): Html {
  const t = TABLE_TEXTS[language];
  const { address, title, status, bytes, trial } = site;
  const counted = trial?.isOnTrial ? trial.run : status.lastRun;
  const shown = readableAddress(address);
  const cell = (column: keyof typeof t.columns, content: Part) =>
    html`<td data-column="${column}" data-label="${t.columns[column]}">${content ?? "–"}</td>`;
  return html`<tr><th scope="row"><div><input type="checkbox" form="bulk" name="${TICKED}${address}" aria-label="${t.bulk.tick(shown)}">
<p><a href="${notesPath(page.collection, address)}" dir="auto">${title || shown}</a> ${title && html`<span class="facts">${shown}</span>`}</p></div></th>
<td>${trial?.isOnTrial ? undefined : stateOrSuccessor(site, page.collection, language)} ${trial && trialMark(trial, language)}</td>${cell("pages", counted && pageCount(counted, language))}
${cell("last-good", status.lastGoodMs && dayOf(status.lastGoodMs, language))}${cell("frequency", t.frequencies[site.frequency])}
${cell("next-crawl", nextCrawl(site, page.nowMs, language))}${cell("bytes", bytes ? FORMATS[language].size(bytes) : undefined)}</tr>`;
}

/** A second row across all columns, only for a site about which there is something to say or to decide. */
function findingRow(site: TableRow, page: TablePage, columns: number, language: Language): Html | undefined {
  const { address, status } = site;
  const [first] = status.needsPerson ? remediesFor(site, page) : [];
  const usual = page.mayHide && page.asked.has(address) ? "hide" : first;
  // The row does not offer "Accept" (tolerate the site's trouble) while a crawl of the site is due or running, because that
  // crawl may solve the trouble. For example, after "Use a browser" it may capture what was missing.
  const remedy = usual === "accept" && (status.nextCrawlMs ?? Infinity) <= page.nowMs ? undefined : usual;
  const parts = [
    troubleText(site, page, language),
    isSinglePage(address) ? html`<p class="site-evidence">${TABLE_TEXTS[language].singlePage.note}</p>` : undefined,
    remedy && closerLook(site, page, language),
    remedy && siteActions(address, page, remedyButton(remedy, site, page, language)),
  ];
  return parts.some(Boolean)
    ? html`<tr class="site-finding"><td colspan="${columns}"><div>${parts}</div></td></tr>`
    : undefined;
}

/**
 * The link that a curator should follow before pressing a row's button: the new address of a site that has moved, or else the
 * comparison of the last good and the latest capture.
 */
function closerLook(site: TableRow, page: TablePage, language: Language): Html | undefined {
  return targetLink(site.status, language) ?? comparisonLink(site, page, language);
}

function nextCrawl({ run, status: { nextCrawlMs } }: TableRow, nowMs: number, language: Language): Part {
  const t = TABLE_TEXTS[language].state;
  if (run?.obstacle !== undefined)
    return html`<p class="site-evidence">${CRAWL_TEXTS[language].obstacles[run.obstacle.kind](run.obstacle.subject)}</p>`;
  if (run !== undefined) return stateMark("active", t.running);
  return nextCrawlMs && (nextCrawlMs <= nowMs ? t.waiting : dayOf(nextCrawlMs, language));
}

function bulkForm({ collection, formToken, view, table }: TablePage, language: Language): Html {
  const t = TABLE_TEXTS[language];
  const [{ remedies }, { notes }] = [SITE_CARE_TEXTS[language], SITE_TEXTS[language]];
  const actions = [
    ["", t.bulk.choose] as const,
    ["crawl", t.crawlNow] as const,
    ...TRIAL_ACTIONS.map((one) => [one, TRIAL_TEXTS[language].bulk[one]] as const),
    ...(["browser", "follow", "accept", "stop"] as const).map((one) => [one, remedies[one]] as const),
    ...frequencyOptions(language).map(([one, text]) => [one, `${t.fields.frequency}: ${text}`] as const),
    ...SHOWN.map((one) => [one, `${notes.show}: ${notes.shown[one]}`] as const),
  ];
  return html`<form id="bulk" class="site-bulk" method="post" action="${CHANGE_PATH}">${formTokenField(formToken)}${hiddenFields({ collection, ...view })}
${checkbox("all", t.bulk.all(table.total), false)}${selectField({ name: "do", label: t.bulk.label, isRequired: true }, actions, {})}
<button>${t.bulk.apply}</button><button class="minor danger" formnovalidate formaction="${REMOVE_PATH}${REVIEW}">${t.remove}</button></form>`;
}
