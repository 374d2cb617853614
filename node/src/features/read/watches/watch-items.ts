/** What other pages show of feeds: a link to the page that offers one, and the feed for browsers to discover. Pure. */
import { catalog } from "../../../web/ui/catalog.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import type { Page } from "../../../web/ui/layout.ts";
import { feedPath, type Subject, watchPath } from "./paths.ts";

export const TEXTS = catalog("watches");

export const FEED_ICON = html`<svg class="feed-icon" viewBox="0 0 16 16" width="14" height="14" aria-hidden="true"><circle cx="3" cy="13" r="2"/><path d="M2 7a7 7 0 0 1 7 7M2 2a12 12 0 0 1 12 12"/></svg>`;

export function watchLink(subject: Subject, language: Language): Html {
  const { heading } = TEXTS[language];
  return html`<a href="${watchPath(subject)}" rel="nofollow">${FEED_ICON}${subject.url === undefined ? heading.search : heading.page}</a>`;
}

export function feedOf(subject: Subject, language: Language): NonNullable<Page["feed"]> {
  const { feedTitle } = TEXTS[language];
  const title = subject.url === undefined ? feedTitle.search(subject.q ?? "") : feedTitle.page(subject.url);
  return { path: feedPath(subject, language), title };
}
