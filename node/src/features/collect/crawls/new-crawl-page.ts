/** The forms that start or edit a crawl: a short one for a single URL, and a full one with a preview of the scope. Pure. */

import type { CrawlStatus } from "../../../collect/crawl/crawl-service.ts";
import type { SeedPreview } from "../../../collect/crawl/scope/scope-preview.ts";
import { CAPTURE_BOUNDS } from "../../../contract/settings/capture-options.ts";
import { CRAWL_TITLE_CHARS } from "../../../contract/settings/crawls.ts";
import { REQUEST_LIMITS } from "../../../model/crawls/crawl-requests.ts";
import type { UrlList } from "../../../platform/url-lists/url-list.ts";
import { formTokenField } from "../../../web/ui/elements.ts";
import { checkboxField, type FormValues, inputField, linesField, selectField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { openedField } from "../../../web/ui/opened-form.ts";
import { shownName } from "../../../web/ui/slots.ts";
import { TABLE_TEXTS } from "../sites/table/state-items.ts";
import { trialCheckbox } from "../trials/trial-items.ts";
import {
  boundFields,
  exclusionsField,
  FORM_LIMITS,
  foldedFields,
  proxyFields,
  refusalNotice,
  scheduleFields,
  switchFields,
} from "./forms.ts";
import { CRAWL_TEXTS, crawlPath, dotted, editCrawlPath } from "./pages.ts";

const SHOWN_SKIPPED = 100;
/** A longer list of URLs is folded. */
const SHOWN_OPEN = 10;

export interface CrawlForm {
  readonly values: FormValues;
  readonly collections: readonly string[];
  /** Names of the saved logins that the user may use. */
  readonly sessions: readonly string[];
  /** Whether the user may crawl the private network, choose a proxy, set steps, and ignore robots.txt. */
  readonly isAdministrator: boolean;
  readonly formToken: string;
  readonly refusal?: string | undefined;
  /** How the entered start URLs were read; absent in an empty form. */
  readonly list?: UrlList | undefined;
  /** The crawl that the form changes; absent for a new one. */
  readonly edited?: CrawlStatus | undefined;
}

export interface ScopePreview {
  readonly seeds: readonly SeedPreview[];
  /** How many seeds the crawl has. */
  readonly total: number;
}

/** @param origin - of the archive, for the bookmarklet */
export function savePage(form: CrawlForm, origin: string, language: Language): string {
  const { save: t, form: labels } = CRAWL_TEXTS[language];
  const bookmark = `javascript:location.href=${JSON.stringify(`${origin}/save?url=`)}+encodeURIComponent(location.href)`;
  const attributes = html`inputmode="url" required maxlength="2048" placeholder="https://example.org/"`;
  const main = html`<h1>${t.title}</h1>${refusalNotice(form.refusal, language)}
<form class="fields" method="post" action="/save">${formTokenField(form.formToken)}
${inputField({ name: "url", label: labels.url, attributes }, form.values)}
${choices(form, language)}${switches(form, language)}
${checkboxField({ name: "skipControls", label: labels.skipControls }, form.values)}
<button>${t.submit}</button></form>
<p>${t.more}</p>
<h2>${t.bookmarklet}</h2><p>${t.drag(bookmark)}</p>
<div class="fields"><label for="bookmark">${t.address}</label><input id="bookmark" readonly value="${bookmark}"></div>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

export function newCrawlPage(form: CrawlForm, preview: ScopePreview | undefined, language: Language): string {
  const { create, edit, form: labels, urlList } = CRAWL_TEXTS[language];
  const { values, list, edited } = form;
  const t = edited === undefined ? create : edit;
  const hasChoice = list !== undefined && list.problems > 0 && list.urls.length > 0;
  const hint = html`${labels.seedsHint(REQUEST_LIMITS.seeds)} ${TABLE_TEXTS[language].onlyAddresses}`;
  const seeds = { label: labels.seeds, hint, attributes: html`required` };
  const title = { label: labels.title, hint: labels.titleHint, attributes: html`maxlength="${CRAWL_TITLE_CHARS}"` };
  const fields = html`<form class="fields" method="post" action="${edited === undefined ? "/crawls/new" : editCrawlPath(edited.id)}">${formTokenField(form.formToken)}${edited && openedField(values)}
${linesField({ name: "seeds", ...seeds }, values)}
${hasChoice ? checkboxField({ name: "skip", label: edited === undefined ? urlList.accept : edit.accept }, values) : undefined}
${inputField({ name: "title", ...title }, values)}
${choices(form, language)}
${scheduleFields(values, language)}
${trialCheckbox(values["trial"] !== undefined, language)}
${switches(form, language)}
${limitFields(form, language)}${browserFields(form, language)}
${form.isAdministrator ? proxyFields(values, language) : undefined}
<div class="crawl-actions"><button class="minor" name="preview" value="on">${create.preview}</button><button>${t.submit}</button></div>
<p class="hint">${t.submitHint}</p></form>`;
  const main = html`<h1>${t.title}</h1>${refusalNotice(form.refusal, language)}${edited === undefined ? html`<p>${CRAWL_TEXTS[language].create.campaign}</p>` : effects(edited, language)}
${list === undefined ? fields : html`<div class="crawl-columns"><div>${listSection(list, Boolean(values["session"]), language)}${preview && previewSection(preview, language)}</div>${fields}</div>`}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

/** What saving does to the crawl in its present state. */
function effects({ id, isOver, isPaused }: CrawlStatus, language: Language): Html {
  const t = CRAWL_TEXTS[language].edit;
  const state = isOver ? "ended" : isPaused ? "paused" : "running";
  return html`<section aria-labelledby="effects"><h2 id="effects">${t.effects}</h2>
<ul>${t[state].map((effect) => html`<li>${effect}</li>`)}</ul><p><a href="${crawlPath(id)}">${t.back}</a></p></section>`;
}

function choices(form: CrawlForm, language: Language): Html {
  const { values, edited } = form;
  // A deleted choice stays selected. Otherwise saving would silently choose another collection, or no login.
  const collections = [...new Set([...form.collections, edited?.collection ?? []].flat())];
  const sessions = [...new Set([...form.sessions, edited?.settings.session ?? []].flat())];
  const { form: t, scopes, none } = CRAWL_TEXTS[language];
  const named = (names: readonly string[]) => names.map((name) => [name, name] as const);
  const session = { name: "session", label: t.session, hint: t.sessionHint };
  return html`${selectField({ name: "scope", label: t.scope }, Object.entries(scopes), values)}
${selectField(
  { name: "collection", label: t.collection },
  collections.map((name) => [name, shownName(name)]),
  values,
)}
${sessions.length === 0 ? undefined : selectField(session, [["", none], ...named(sessions)], values)}`;
}

function switches({ values, isAdministrator }: CrawlForm, language: Language): Html {
  const t = CRAWL_TEXTS[language].form;
  return html`${checkboxField({ name: "publish", label: t.publish }, values)}
${checkboxField({ name: "browser", label: t.browser }, values)}
${switchFields(values, language)}
${isAdministrator ? checkboxField({ name: "private", label: t.private }, values) : undefined}`;
}

/** Folded fields open if one of them is set, so that no choice and no mistake is hidden. */
function hasChosen(values: FormValues, names: readonly string[]): boolean {
  const defaults: FormValues = FORM_LIMITS;
  return names.some((name) => String(values[name] ?? "") !== String(defaults[name] ?? ""));
}

function limitFields({ values, isAdministrator }: CrawlForm, language: Language): Html {
  const t = CRAWL_TEXTS[language].form;
  const amount = (name: "gigabytes" | "hours") =>
    inputField({ name, label: t[name], attributes: html`type="number" required min="0" step="any"` }, values);
  const fields = html`${inputField({ name: "pages", label: t.pages, isRequired: true }, values)}${amount("gigabytes")}${amount("hours")}
${boundFields(values, language)}
${exclusionsField(values, language)}
${isAdministrator ? linesField({ name: "ignoreRobots", label: t.ignoreRobots, hint: t.ignoreRobotsHint }, values) : undefined}`;
  const isOpen = hasChosen(values, [...Object.keys(FORM_LIMITS), ...CAPTURE_BOUNDS, "exclude", "ignoreRobots"]);
  return foldedFields(t.limitOptions, fields, isOpen);
}

function browserFields({ values, isAdministrator }: CrawlForm, language: Language): Html {
  const t = CRAWL_TEXTS[language].form;
  const fields = html`${checkboxField({ name: "skipControls", label: t.skipControls }, values)}
${linesField({ name: "readOnlyPosts", label: t.readOnlyPosts, hint: t.readOnlyPostsHint }, values)}
${isAdministrator ? linesField({ name: "steps", label: t.steps, hint: t.stepsHint }, values) : undefined}`;
  return foldedFields(t.browserOptions, fields, hasChosen(values, ["skipControls", "readOnlyPosts", "steps"]));
}

function listSection({ urls, skipped, problems }: UrlList, hasLogin: boolean, language: Language): Html {
  const { urlList: t, moreSeeds: more } = CRAWL_TEXTS[language];
  const rest = (count: number) => (count > 0 ? html`<li class="facts">${more(count)}</li>` : undefined);
  const scheme = html`<span class="facts">${hasLogin ? t.httpsOnly : t.withoutScheme}</span>`;
  const understood = urls
    .slice(0, REQUEST_LIMITS.seeds)
    .map(({ url, hasScheme }) => html`<li>${url}${hasScheme ? undefined : scheme}</li>`);
  const shown = skipped.slice(0, SHOWN_SKIPPED);
  const lines = shown.map(
    ({ line, text, reason }) =>
      html`<li>${text}<span class="facts">${dotted([...(line === undefined ? [] : [t.line(line)]), t.reasons[reason]])}</span></li>`,
  );
  const unlisted = problems - shown.filter(({ reason }) => reason !== "header").length;
  return html`<section class="crawl-preview" aria-labelledby="list"><h2 id="list">${t.title}</h2>
<details${urls.length <= SHOWN_OPEN ? new Html(" open") : undefined}><summary>${t.understood(urls.length)}</summary>
<ul class="plain changes">${understood}${rest(urls.length - understood.length)}</ul></details>
${lines.length === 0 ? undefined : html`<h3>${t.skipped}</h3><ul class="plain changes">${lines}${rest(unlisted)}</ul>`}</section>`;
}

function previewSection({ seeds, total }: ScopePreview, language: Language): Html {
  const t = CRAWL_TEXTS[language].preview;
  return html`<section class="crawl-preview" aria-labelledby="preview"><h2 id="preview">${t.title}</h2>
<p class="facts">${t.intro(seeds.length, total)}</p>${seeds.map((seed) => seedPreview(seed, language))}</section>`;
}

function seedPreview({ seed, url, failure, problem, groups }: SeedPreview, language: Language): Html {
  const { preview: t, problems, moreSeeds: more } = CRAWL_TEXTS[language];
  const notice = failure === undefined ? problem && problems[problem] : t.failed(inEnglish(failure));
  const lists = groups.map(({ group, count, examples }) => {
    const rest = count > examples.length ? html`<li class="facts">${more(count - examples.length)}</li>` : undefined;
    return html`<details${group === "followed" ? new Html(" open") : undefined}><summary>${t.groups[group]}: ${FORMATS[language].number(count)}</summary>
<ul class="plain address">${examples.map((link) => html`<li>${link}</li>`)}${rest}</ul></details>`;
  });
  return html`<h3 class="url">${seed}</h3>${url === seed ? undefined : html`<p class="address">${t.redirected(url)}</p>`}
${notice === undefined ? undefined : html`<p class="notice">${notice}</p>`}
${groups.length === 0 && failure === undefined ? html`<p>${t.empty}</p>` : lists}`;
}
