/** The start page for staff: what needs attention, what runs, first steps, key figures, all pages, and the account. Pure. */
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { formTokenField, joined, pageHeading } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { icon, NAVIGATION_TEXTS, type SectionPages, type StaffPage, sectionsOf } from "../../../web/ui/navigation.ts";
import { banner } from "../../federate/copies/map-items.ts";
import type { DecisionList } from "../decisions/decision-list.ts";
import { DECISION_TEXTS, firstDecisions } from "../decisions/pages.ts";
import { STATE_TEXTS } from "../status/archive-state.ts";
import type { Cause } from "../status/cause-items.ts";
import { itemSummary } from "../status/pages.ts";
import { type Activity, currentCrawls, otherCrawls } from "./activity-items.ts";
import type { FirstStep } from "./first-steps.ts";

const TEXTS = catalog("manage");
const SHOWN_PROBLEMS = 4;

/** Where each step is carried out; `texts.steps` has one label for each path. */
const STEP_PATHS: Readonly<Record<FirstStep["name"], readonly string[]>> = {
  name: ["/_appearance"],
  collection: ["/collection"],
  content: ["/crawls/new", "/upload", "/_site/import"],
  partner: ["/_groups", "/invitations"],
  backup: ["/state"],
  key: ["/identity"],
};

export interface ManagePage {
  readonly name: string;
  readonly formToken: string;
  /** The pages that the user may open. */
  readonly pages: readonly StaffPage[];
  /** Administrator of the whole archive. */
  readonly isAdministrator: boolean;
  /** Logged in with a personal token, which others may have too. */
  readonly hasToken: boolean;
  /** When that token expires, if that is soon. RFC 3339. */
  readonly tokenExpiresAt?: string | undefined;
  /** What needs attention, apart from decisions. Absent unless the user is an administrator and the state is known. */
  readonly causes: readonly Cause[] | undefined;
  /** Absent unless the user may crawl, and the crawls are known. */
  readonly activity: Activity | undefined;
  readonly waiting?: DecisionList | undefined;
  /** Empty unless the user is an administrator and the state is known. */
  readonly steps: readonly FirstStep[];
  readonly figures: Readonly<Record<keyof Texts["manage"]["figures"], number>> | undefined;
}

export function managePage(page: ManagePage, language: Language): string {
  const t = TEXTS[language];
  const { activity } = page;
  // An archive that has never crawled begins with its first steps.
  const hasCrawls =
    activity !== undefined &&
    (page.steps.length === 0 || activity.crawls.length + activity.campaigns.length + activity.sites.length > 0);
  const create = page.isAdministrator ? { path: "/collection", label: t.newCollection } : undefined;
  const main = html`${pageHeading(t.heading, create)}
${page.isAdministrator ? finding(page, language) : undefined}
${page.tokenExpiresAt && html`<p class="notice">${t.tokenExpires(FORMATS[language].day(page.tokenExpiresAt))}</p>`}
${page.waiting && firstDecisions(page.waiting, page.formToken, language)}
${hasCrawls ? currentCrawls(activity, language) : undefined}
${stepList(page.steps, language)}${figureList(page, language)}
${activity && otherCrawls(activity, page.causes === undefined, language)}
${allPages(page, language)}
${account(page, language)}`;
  return pageOf({ language, title: t.title, main, query: "" });
}

function finding({ causes, waiting }: ManagePage, language: Language): Html {
  const t = TEXTS[language];
  if (causes?.length) {
    const rows = causes
      .slice(0, SHOWN_PROBLEMS)
      .map(
        ({ lead }) =>
          html`<li>${itemSummary({ ...lead, name: lead.subject, level: lead.code, path: lead.path ?? "/state" })}</li>`,
      );
    return html`${banner("attention", t.attention(causes.length), html`<a href="/state">${t.toStatus}</a>`)}<ul class="plain changes">${rows}</ul>`;
  }
  if (waiting?.decisions.length)
    return banner("waiting", DECISION_TEXTS[language].waiting(waiting.decisions.length), undefined);
  const isKnown = causes !== undefined && waiting?.failures.length === 0;
  return isKnown ? banner("good", STATE_TEXTS[language].allWell, undefined) : banner("waiting", t.unknown, undefined);
}

/** The navigation has the same links, so the list is open only on a page that has little else. */
function allPages({ pages, activity }: ManagePage, language: Language): Html | undefined {
  if (pages.length === 0) return undefined;
  return html`<details class="group-more"${activity === undefined ? html` open` : undefined}><summary>${TEXTS[language].allPages}</summary>
<div class="tasks">${sectionsOf(pages).map((section) => task(section, language))}</div></details>`;
}

/** Collapsed once the required steps and an optional one are done, and absent when all are. */
function stepList(steps: readonly FirstStep[], language: Language): Html | undefined {
  const t = TEXTS[language];
  const remaining = steps.filter(({ isDone }) => !isDone);
  if (remaining.length === 0) return undefined;
  const done = steps.length - remaining.length;
  const isCollapsed =
    remaining.every((step) => step.isOptional) && steps.some((step) => step.isOptional && step.isDone);
  return html`<details class="first-steps"${isCollapsed ? undefined : html` open`}>
<summary><b>${t.firstSteps}</b> <span class="facts">${t.stepsDone(done, steps.length)}</span> <progress value="${done}" max="${steps.length}" aria-hidden="true"></progress></summary>
<ol>${steps.map((step) => stepItem(step, step === remaining[0], language))}</ol></details>`;
}

function stepItem({ name, isDone }: FirstStep, isNext: boolean, language: Language): Html {
  const t = TEXTS[language];
  const { title, text, actions } = t.steps[name];
  if (isDone) return html`<li class="done"><p><b>${title}</b> <span class="mark good">${t.done}</span></p></li>`;
  const links = STEP_PATHS[name].map(
    (path, at) => html`<a class="button${isNext && at === 0 ? "" : " minor"}" href="${path}">${actions[at]}</a>`,
  );
  return html`<li><p><b>${title}</b><span class="facts">${text}</span></p><p class="actions">${links}</p></li>`;
}

function figureList({ figures }: ManagePage, language: Language): Html | undefined {
  if (figures === undefined || figures.bytes + figures.keptBytes === 0) return undefined;
  const t = TEXTS[language].figures;
  const figure = (label: string, value: string) => html`<div><dt>${label}</dt><dd>${value}</dd></div>`;
  const counted = (name: keyof typeof t) => figure(t[name], figures[name].toLocaleString(language));
  const kept = figures.keptBytes === 0 ? undefined : figure(t.keptBytes, FORMATS[language].size(figures.keptBytes));
  return html`<dl class="key-figures">${counted("collections")}${counted("captures")}${figure(t.bytes, FORMATS[language].size(figures.bytes))}${counted("partners")}${kept}</dl>`;
}

function task({ section, pages }: SectionPages, language: Language): Html {
  const { ordinary = [], advanced = [] } = Object.groupBy(pages, ({ rank }) =>
    rank === "advanced" ? rank : "ordinary",
  );
  const link = ({ path, texts }: StaffPage) => html`<a href="${path}">${texts[language].card.title}</a>`;
  const items = ordinary.map(
    (page) => html`<li>${link(page)}<span class="facts">${page.texts[language].card.text}</span></li>`,
  );
  if (advanced.length > 0)
    items.push(html`<li class="facts">${NAVIGATION_TEXTS[language].more}: ${joined(advanced.map(link))}</li>`);
  return html`<section><h2>${icon(section)}${NAVIGATION_TEXTS[language].sections[section]}</h2><ul class="plain">${items}</ul></section>`;
}

function account({ name, formToken, isAdministrator, hasToken }: ManagePage, language: Language): Html {
  const t = TEXTS[language];
  const endSessions = isAdministrator
    ? html`<label for="person">${t.endSessionsLabel}</label>
<input id="person" name="name" maxlength="100" value="${name}"><button class="minor danger">${t.endSessions}</button>`
    : html`<input type="hidden" name="name" value="${name}"><button class="minor">${t.logOutEverywhere}</button>`;
  const endSessionsForm = html`<form class="fields" method="post" action="/logins/end">${formTokenField(formToken)}${endSessions}</form>`;
  return html`<h2 id="account">${t.account}</h2><div class="own-account">
<form class="fields" method="post" action="/logout">${formTokenField(formToken)}
<p>${name === "" ? t.loggedIn : t.loggedInAs(name)}</p><button class="minor">${t.logOut}</button></form>
${isAdministrator || !hasToken ? endSessionsForm : undefined}</div>`;
}
