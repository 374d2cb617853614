/** The list of decisions: all on their own page, and a part on the overview or the page of their subject. Pure. */
import { catalog } from "../../../web/ui/catalog.ts";
import { listingOf } from "../../../web/ui/details.ts";
import { errorNotice, formTokenField, joined, successNotice } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { REVIEW } from "../../curate/change-previews/pages.ts";
import type { Choice, Decision, ListedDecision } from "./decision.ts";
import type { DecisionList } from "./decision-list.ts";

export const DECISION_TEXTS = catalog("decisions");
export const DECISIONS_PATH = "/_decisions";
export const NOTE_CHARS = 500;

/** The pages that show decisions. A form returns to the one that has sent it. */
export const PLACES = ["list", "overview", "subject"] as const;

interface Place {
  readonly from: (typeof PLACES)[number];
  readonly formToken: string;
}

export interface DecisionsPage extends DecisionList {
  readonly formToken: string;
  readonly outcome?: "done" | "outdated" | { readonly refusal: string } | undefined;
}

const SHOWN_ON_OVERVIEW = 3;

export function decisionsPage(page: DecisionsPage, language: Language): string {
  const t = DECISION_TEXTS[language];
  const { decisions, failures, formToken } = page;
  const none = failures.length === 0 ? html`<p class="empty">${t.none}</p>` : undefined;
  const main = html`<h1>${t.card.title}</h1>${outcomeNotice(page, language)}${failureNotices(page, language)}
${decisionItems(decisions, { from: "list", formToken }, language) ?? none}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function outcomeNotice({ outcome }: DecisionsPage, language: Language): Html | undefined {
  const t = DECISION_TEXTS[language];
  if (outcome === "done") return successNotice(t.done);
  return errorNotice(outcome === "outdated" ? t.outdated : outcome && t.refused(inEnglish(outcome.refusal)));
}

export function failureNotices({ failures }: DecisionList, language: Language): Html {
  const t = DECISION_TEXTS[language];
  return html`${failures.map(({ source, message }) => errorNotice(t.incomplete(inEnglish(`${source}: ${message}`))))}`;
}

export function firstDecisions(list: DecisionList, formToken: string, language: Language): Html | undefined {
  const t = DECISION_TEXTS[language];
  const { decisions, failures } = list;
  if (decisions.length + failures.length === 0) return undefined;
  const all = html`<p><a href="${DECISIONS_PATH}">${t.showAll(decisions.length)}</a></p>`;
  return html`<section class="first-decisions"><h2>${t.card.title}</h2>${failureNotices(list, language)}
${decisionItems(decisions.slice(0, SHOWN_ON_OVERVIEW), { from: "overview", formToken }, language)}${decisions.length > SHOWN_ON_OVERVIEW ? all : undefined}</section>`;
}

export function decisionItems(
  decisions: readonly ListedDecision[],
  place: Place,
  language: Language,
): Html | undefined {
  const items = decisions.map(
    (one) =>
      html`<li class="item" data-decision="${one.kind}">${decisionText(one)}${actions(one, place, language)}</li>`,
  );
  return items.length === 0 ? undefined : html`<ul class="plain changes decisions">${items}</ul>`;
}

export function decisionText({ happened, follows, details = [] }: Decision): Html {
  const lines = details.map(listingOf).map(({ line, items }) => {
    const list = items.length === 0 ? undefined : html`<ul>${items.map((item) => html`<li>${item}</li>`)}</ul>`;
    return html`<li>${line}${list}</li>`;
  });
  return html`<div><p>${happened}</p>${lines.length === 0 ? undefined : html`<ul class="facts">${lines}</ul>`}<p class="facts">${follows}</p></div>`;
}

function actions(decision: ListedDecision, { from, formToken }: Place, language: Language): Html {
  const t = DECISION_TEXTS[language];
  const { id, subject, path, choices, note, needsPage } = decision;
  if (needsPage === true)
    return html`<p class="entry-actions"><a class="button" href="${path}" aria-label="${t.review}: ${subject}">${t.review}</a></p>`;
  const comment = note && html`<label>${note} <input name="note" maxlength="${NOTE_CHARS}"></label>`;
  const link = html`<a href="${path}" aria-label="${t.details}: ${subject}">${t.details}</a>`;
  return html`<form class="entry-actions" method="post" action="${DECISIONS_PATH}${REVIEW}">${formTokenField(formToken)}<input type="hidden" name="id" value="${id}"><input type="hidden" name="from" value="${from}">
${comment}${joined(
  choices.map((choice, at) => button(choice, subject, at === 0)),
  " ",
)}${from === "subject" ? undefined : link}</form>`;
}

function button({ name, label, isDestructive = false }: Choice, subject: string, isUsual: boolean): Html {
  const style = isUsual && !isDestructive ? undefined : html` class="minor${isDestructive ? " danger" : ""}"`;
  return html`<button name="choice" value="${name}"${style} aria-label="${label}: ${subject}">${label}</button>`;
}
