/** The page that offers the feed of a page or a search, and shows its entries. Pure. */

import type { Finding, Findings } from "../../../archive/services/watch-service.ts";
import { ALL_ARCHIVES, PEER_ARCHIVES } from "../../../contract/collections/replay-path.ts";
import { COPY_SCRIPT, copyButton } from "../../../web/ui/copy-button.ts";
import { urlText } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { calendarPath, searchPath } from "../../../web/ui/paths.ts";
import { PROBLEM_TEXTS } from "../../../web/ui/problem-page.ts";
import { COMPARE_TEXTS } from "../compare/compare-items.ts";
import { findingBody, findingTitle, limitsOf } from "./finding-items.ts";
import { findingPath, type Subject, subjectQuery, WATCH_FORM_PATH } from "./paths.ts";
import { FEED_ICON, feedOf, TEXTS } from "./watch-items.ts";

export interface FeedPage extends Findings {
  readonly subject: Subject;
  /** Of the collections that the subject names. */
  readonly titles: readonly string[];
  /** It has collections that a feed reader without a token does not see. */
  readonly isRestricted: boolean;
  readonly mayNotify: boolean;
  readonly origin: string;
}

export function feedPage(page: FeedPage, language: Language): string {
  const t = TEXTS[language];
  const { subject, findings } = page;
  const limits = page.isPending ? [t.incomplete] : limitsOf(page, language);
  const kind = subject.url === undefined ? "search" : "page";
  const feed = feedOf(subject, language);
  const item = (finding: Finding) =>
    html`<li><h3><a href="${findingPath(finding)}">${findingTitle(finding, language)}</a></h3>${findingBody(finding, (path) => path, language)}</li>`;
  const nothing = limits.length === 0 ? html`<p class="empty">${t.nothing[kind]}</p>` : undefined;
  const main = html`<h1>${t.heading[kind]}</h1>
<p class="watched">${subjectLine(page, language)}</p>
${ownOnly(page, language)}
<div class="watch"><div class="watch-offers">${offers(page, feed.path, language)}</div>
<section aria-labelledby="latest"><h2 id="latest">${t.latest[kind]}</h2>
${findings.length === 0 ? nothing : html`<ol class="findings">${findings.map(item)}</ol>`}
${limits.map((limit) => html`<p class="hint">${limit}</p>`)}
${kind === "page" ? html`<p class="hint">${COMPARE_TEXTS[language].notCompared}</p>` : undefined}</section></div>`;
  return pageOf({ language, title: feed.title, main, query: "", feed });
}

/** Addresses can be sensitive, so only a click asks other archives. */
function ownOnly({ subject, isRestricted }: FeedPage, language: Language): Html {
  const { url, q = "", from, to } = subject;
  const path =
    url === undefined ? searchPath({ q, from, to }) : calendarPath(isRestricted ? PEER_ARCHIVES : ALL_ARCHIVES, url);
  return html`<p>${TEXTS[language].ownOnly} <a href="${path}" rel="nofollow">${PROBLEM_TEXTS[language].notArchived.everywhere}</a></p>`;
}

function subjectLine({ subject, titles }: FeedPage, language: Language): Html {
  const t = TEXTS[language];
  const { url, q = "", ...search } = subject;
  const { collection = [], from = "", to = "" } = search;
  const [only = ALL_ARCHIVES] = collection.length === 1 ? collection : [];
  const link =
    url === undefined
      ? html`<a href="${searchPath({ q, ...search })}">${q}</a>`
      : html`<a href="${calendarPath(only, url)}">${urlText(url)}</a>`;
  const where = collection.length === 0 ? t.allCollections : t.inCollections(FORMATS[language].list(titles));
  return html`${link} <span class="facts">${where}${from + to === "" ? "" : `, ${from} – ${to}`}</span>`;
}

function offers({ subject, isRestricted, mayNotify, origin }: FeedPage, path: string, language: Language): Html {
  const t = TEXTS[language];
  const form = `${WATCH_FORM_PATH}?${subjectQuery({ ...subject, from: undefined, to: undefined })}`;
  return html`<section class="box"><h2>${t.subscribe}</h2>
<p>${t.explanation[subject.url === undefined ? "search" : "page"]}</p>
<p class="address" id="feed-address">${urlText(origin + path)}</p>
<p class="feed-buttons"><a class="button" href="${path}" type="application/atom+xml" rel="nofollow">${FEED_ICON}${t.openFeed}</a>${copyButton("feed-address", language)}</p>${COPY_SCRIPT}
${isRestricted ? html`<p class="hint">${t.needsToken}</p>` : undefined}</section>
${mayNotify ? html`<section class="box"><h2>${t.notifyStaff}</h2><p>${t.notifyText}</p><p><a class="button minor" href="${form}">${t.add}</a></p></section>` : undefined}`;
}
