/** Error pages, and the notices shown in place of a missing or hidden capture. Pure. */

import type { ShownArchive } from "../../archive/services/view.ts";
import { catalog, type Texts } from "./catalog.ts";
import { urlText } from "./elements.ts";
import { FORMATS } from "./formats.ts";
import { type Html, html } from "./html.ts";
import { inEnglish, type Language } from "./language.ts";
import { pageOf } from "./layout.ts";
import { isIncomplete, missingNotice, type WithMissing } from "./missing-archives.ts";
import { calendarPath, viewLink } from "./paths.ts";
import { searchInPlaceOf } from "./site-search.ts";

export const PROBLEM_TEXTS = catalog("errorPages");

export interface ProblemPage extends WithMissing {
  readonly code: string;
  readonly status: number;
  /** In English, as in the API. */
  readonly detail: string;
  /** The requested path, to return to after a login. */
  readonly path: string;
  /** Identifies the request in the log. */
  readonly requestId: string;
}

export function problemPage(problem: ProblemPage, language: Language): string {
  const t = PROBLEM_TEXTS[language];
  const kind = kindOf(problem);
  const { title, advice } = t.kinds[kind];
  const login = html`<a href="/login?next=${encodeURIComponent(problem.path)}">${t.logIn}</a>`;
  // These details are written for API clients.
  const hasDetail = kind !== "login" && kind !== "repeated" && kind !== "unanswered" && problem.code !== "not-found";
  const main = html`<h1>${title}</h1><p>${advice}</p>${missingNotice(problem, language)}
${hasDetail ? html`<p>${t.details} ${inEnglish(problem.detail)}</p>` : undefined}
<p class="actions">${kind === "login" ? login : undefined}<a href="/">${t.home}</a></p>
<p class="facts">${t.requestId(problem.requestId)}</p>`;
  return pageOf({ language, title, main, query: "" });
}

type Kind = keyof Texts["errorPages"]["kinds"];

const KIND_BY_CODE: Readonly<Record<string, Kind>> = {
  "auth-required": "login",
  "content-restricted": "login",
  "collection-read-only": "readOnly",
  "cross-site": "form",
  "form-conflict": "conflict",
  "form-repeated": "repeated",
  overloaded: "busy",
};

const kindOf = (problem: ProblemPage): Kind =>
  isIncomplete(problem) ? "unanswered" : (KIND_BY_CODE[problem.code] ?? kindByStatus(problem.status));

function kindByStatus(status: number): Kind {
  if (status === 429) return "busy";
  if (status === 401 || status === 403) return "forbidden";
  if (status === 404 || status === 410) return "notFound";
  if (status === 413) return "tooLarge";
  return status >= 500 ? "failed" : "invalid";
}

export interface NotArchivedPage extends WithMissing {
  readonly collection: string;
  readonly url: string;
  /** Other collections that have the URL. */
  readonly elsewhere: readonly string[];
  /** Minimum age of visible captures; absent: there is no embargo. */
  readonly embargoDays?: number | undefined;
  /** The Memento and CDX archives of the view. Slow ones may not have answered yet. */
  readonly archives?: readonly ShownArchive[];
  /** The view in which the reader can look next. */
  readonly wider?: string | undefined;
}

export function notArchivedPage(page: NotArchivedPage, language: Language): string {
  const { collection, url, elsewhere, embargoDays, archives = [], wider } = page;
  const t = PROBLEM_TEXTS[language].notArchived;
  const { title, heading } = missingHeadings(page, language);
  const { host = "", protocol = "" } = URL.parse(url) ?? {};
  const links = [
    ...elsewhere.map((name) => html`<a href="${calendarPath(name, url)}">${t.elsewhere(name)}</a>`),
    ...archives
      .filter(({ view }) => view !== collection)
      .map(({ name, view }) => html`<a href="${calendarPath(view, url)}">${t.ask(html`<bdi>${name}</bdi>`)}</a>`),
    wider === undefined ? undefined : html`<a href="${calendarPath(wider, url)}">${t.everywhere}</a>`,
    host === "" ? undefined : html`<a href="${calendarPath(collection, `${host}/*`)}">${t.host(host)}</a>`,
    // Other schemes, such as `javascript:`, must not become links.
    /^https?:$/.test(protocol) ? html`<a href="${url}" rel="noreferrer nofollow">${t.live}</a>` : undefined,
  ];
  const main = html`<h1>${heading}</h1>
<p>${t.text(urlText(url), placeName(page, language))}${embargoDays === undefined ? "" : ` ${t.embargo(embargoDays)}`}</p>
${missingNotice(page, language)}${searchOffer({ collection, url }, language)}
<ul>${links.map((link) => link && html`<li>${link}</li>`)}</ul>`;
  return pageOf({ language, title, main, query: url });
}

export function missingHeadings(
  page: WithMissing,
  language: Language,
): { readonly title: string; readonly heading: string } {
  const { notArchived, kinds } = PROBLEM_TEXTS[language];
  const { title } = kinds.unanswered;
  return isIncomplete(page) ? { title, heading: title } : notArchived;
}

/**
 * For the URL of a site's search. `replay-bar.js` finds the link by its id.
 *
 * @param page.archive - for a page among archived ones: what precedes the paths of the archive's own pages
 */
export function searchOffer(
  page: { readonly collection: string; readonly url: string; readonly archive?: string },
  language: Language,
): Html | undefined {
  const search = searchInPlaceOf(page.collection, page.url);
  if (search === undefined) return undefined;
  const t = PROBLEM_TEXTS[language].notArchived;
  const target = page.archive === undefined ? undefined : html` target="_blank"`;
  return html`<p>${t.notSearched(html`<bdi>${search.words}</bdi>`)}</p>
<p><a id="site-search" href="${page.archive}${search.path}" rel="nofollow"${target}><b>${t.search(search.host)}</b></a></p>`;
}

/** Where captures were sought: the Memento or CDX archive that a view stands for, or else a link to the view. */
export function placeName(
  page: Pick<NotArchivedPage, "collection" | "archives" | "missing">,
  language: Language,
): Html {
  if (isIncomplete(page)) return html`${PROBLEM_TEXTS[language].answered}`;
  const named = page.archives?.find(({ view }) => view === page.collection);
  return named === undefined ? viewLink(page.collection, language) : html`<bdi>${named.name}</bdi>`;
}

/** @param withdrawnAt - RFC 3339; `undefined` if it is unknown */
export function withdrawnNotice(url: string, withdrawnAt: string | undefined, language: Language): string {
  const t = PROBLEM_TEXTS[language].withdrawn;
  const text =
    withdrawnAt === undefined ? t.undated(urlText(url)) : t.text(urlText(url), FORMATS[language].date(withdrawnAt));
  const main = html`<h1>${t.heading}</h1><p>${text}</p>`;
  return pageOf({ language, title: t.title, main, query: url });
}

export function excludedNotice(collection: string, url: string, language: Language): string {
  const t = PROBLEM_TEXTS[language].excluded;
  const main = html`<h1>${t.heading}</h1><p>${t.text(urlText(url), viewLink(collection, language))}</p>`;
  return pageOf({ language, title: t.title, main, query: url });
}
