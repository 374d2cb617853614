/** The layout of all pages. */

import type { Appearance } from "./appearance.ts";
import { FRAMING_STYLE, pageScript, STYLE } from "./assets.ts";
import { catalog } from "./catalog.ts";
import { type Html, html, type Part } from "./html.ts";
import { LANGUAGE_ATTRIBUTES, LANGUAGE_NAMES, type Language, tagOf } from "./language.ts";
import { accountLink, staffNavigation, type Viewer } from "./navigation.ts";
import { slot, withSlots } from "./slots.ts";

export const LAYOUT_TEXTS = catalog("layout");

/** For pages that show work in progress: keeps a part of the page up to date. */
export const LIVE_SCRIPT = html`<script>${pageScript(new URL("./live.js", import.meta.url))}</script>`;
/** For pages whose links lead to captures of one address. */
export const FRAGMENT_SCRIPT = html`<script>${pageScript(new URL("./keep-fragment.js", import.meta.url))}</script>`;
const UNSAVED_SCRIPT = pageScript(new URL("./unsaved.js", import.meta.url));

/** For pages with several forms: asks before one of them discards the input of another. */
export function unsavedInputGuard(language: Language): Html {
  return html`<script data-question="${LAYOUT_TEXTS[language].unsaved}">${UNSAVED_SCRIPT}</script>`;
}

/** The name of the archive, as text. */
export const ARCHIVE_NAME = slot("name");
/** The logo and the name, as a link to the home page. */
export const BRAND = slot("brand");

/** What the slots of a page are filled from. */
export interface PageContext {
  readonly language: Language;
  readonly appearance: Appearance;
  readonly viewer: Viewer;
}

export function completePage(page: string, { language, appearance, viewer }: PageContext): string {
  return withSlots(page, {
    name: () => appearance.name[language],
    head: () => html`<link rel="icon" href="${appearance.icon}">\n<style>${appearance.style}</style>`,
    brand: () => brand(appearance, language),
    account: () => accountLink(viewer, language),
    navigation: () => staffNavigation(viewer, language),
    languages: () => languageSwitch(appearance, language),
    links: () => footerLinks(appearance, language),
  });
}

/** The logo is decorative: the name is next to it. */
function brand({ name, logo, icon }: Appearance, language: Language): Html {
  const image =
    logo === undefined
      ? html`<img src="${icon}" alt="" width="32" height="32">`
      : html`<img class="logo" src="${logo.path}" alt="" width="${logo.width}" height="${logo.height}">`;
  return html`<a class="brand" href="/">${image}<span>${name[language]}</span></a>`;
}

function footerLinks({ links }: Appearance, language: Language): Html | undefined {
  if (links.length === 0) return undefined;
  const t = LAYOUT_TEXTS[language];
  const items = links.map(({ field, url }) => html`<li><a href="${url}">${t.links[field]}</a></li>`);
  return html`<nav class="legal" aria-label="${t.aboutArchive}"><ul>${items}</ul></nav>`;
}

export interface Page {
  readonly language?: Language;
  /** The name of the site is appended. Empty: the home page. */
  readonly title: string | Html;
  readonly main: Html;
  /** The content of the header's search field. Absent if the page has its own search field. */
  readonly query?: string | undefined;
  /** Collections that a search from the header is restricted to. */
  readonly collections?: readonly string[] | undefined;
  /** An Atom feed that browsers and feed readers can discover. */
  readonly feed?: { readonly path: string; readonly title: string } | undefined;
}

export function pageOf({ language = "en", title, main, query, collections = [], feed }: Page): string {
  const t = LAYOUT_TEXTS[language];
  const search = query === undefined ? undefined : searchForm(query, collections, undefined, language);
  return documentOf(
    title,
    html`<header class="top"><a class="skip" href="#main">${t.skip}</a>${BRAND}${search}${slot("account")}</header>${slot("navigation")}
<main id="main">${main}</main>
<footer><p class="owner">${ARCHIVE_NAME}</p>${slot("links")}<p class="about">${t.about("/api/v1/openapi.json")}</p>${slot("languages")}</footer>`,
    "page",
    language,
    feed && html`<link rel="alternate" type="application/atom+xml" href="${feed.path}" title="${feed.title}">`,
  );
}

/** Puts a warning at the top of a page of `pageOf`. Other pages stay as they are. */
export function withNotice(page: string, text: string): string {
  return page.replace('<main id="main">', (start) => start + html`<p class="notice" role="alert">${text}</p>`.text);
}

function languageSwitch({ languages }: Appearance, current: Language): Html | undefined {
  if (languages.length < 2) return undefined;
  const links = languages.map((language) =>
    language === current
      ? html`<b aria-current="true">${LANGUAGE_NAMES[language]}</b>`
      : html`<a href="/language?to=${tagOf(language)}" ${LANGUAGE_ATTRIBUTES[language]} rel="nofollow">${LANGUAGE_NAMES[language]}</a>`,
  );
  return html`<nav class="languages" aria-label="${LAYOUT_TEXTS[current].language}">${links}</nav>`;
}

/**
 * @param title - the name of the archive is appended
 * @param kind - a class for the whole page
 */
export function documentOf(
  title: string | Html,
  body: Html,
  kind = "page",
  language: Language = "en",
  head?: Html,
): string {
  return html`<!doctype html>
<html ${LANGUAGE_ATTRIBUTES[language]} class="${kind}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>${title === "" ? undefined : html`${title} – `}${ARCHIVE_NAME}</title>
<style>${kind === "framing" ? FRAMING_STYLE : STYLE}</style>
${slot("head")}${head}
</head>
<body>
${body}
</body>
</html>
`.text;
}

export function searchForm(
  query: string,
  collections: readonly string[],
  more?: Part,
  language: Language = "en",
): Html {
  const t = LAYOUT_TEXTS[language];
  return html`<form class="search" action="/search" role="search">
<label for="q">${t.searchLabel}</label>
<input id="q" name="q" type="search" value="${query}" placeholder="${t.searchLabel}" required maxlength="1024" autocapitalize="none" spellcheck="false">
${collections.map((name) => html`<input type="hidden" name="collection" value="${name}">`)}
<button>${t.search}</button>${more}
</form>`;
}
