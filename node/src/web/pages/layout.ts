/**
 * The layout of all pages, and their content security policy. Styles and scripts are inline, and the policy allows them by digest, so
 * nothing else can run.
 */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { Html, html, type Part } from "./html.ts";
import { type Catalog, LANGUAGE_NAMES, LANGUAGES, type Language } from "./language.ts";
import { de } from "./texts/layout.de.ts";
import { en } from "./texts/layout.en.ts";

export const LAYOUT_TEXTS: Catalog<typeof en> = { en, de };

const STYLE = ["base", "results", "captures", "manage", "crawls", "screens"]
  .map((name) => textOf(`./styles/${name}.css`))
  .join("");
/** Runs on the page that frames an archived one. */
export const REPLAY_BAR_SCRIPT = textOf("./replay-bar.js");
/** Runs before it, and redirects to the page's own host if that is on this machine. */
export const SITE_SCRIPT = textOf("./replay-site.js");

/** Runs on the page for uploads. */
export const UPLOAD_SCRIPT = textOf("./upload.js");
/** Runs on pages that show work in progress. */
export const LIVE_SCRIPT = textOf("./live.js");
const UNSAVED_SCRIPT = textOf("./unsaved.js");

/** For pages with several forms: asks before one of them discards the input of another. */
export function unsavedInputGuard(language: Language): Html {
  return html`<script data-question="${LAYOUT_TEXTS[language].unsaved}">${new Html(UNSAVED_SCRIPT)}</script>`;
}

/** Reads a file in this folder. */
export function textOf(file: string): string {
  return readFileSync(new URL(file, import.meta.url), "utf8");
}

/** The hash source of a script or style sheet for a content security policy. */
export function digestOf(text: string): string {
  return `'sha256-${createHash("sha256").update(text).digest("base64")}'`;
}

export const CONTENT_SECURITY_POLICY = [
  "default-src 'none'",
  `style-src ${digestOf(STYLE)}`,
  `script-src ${[REPLAY_BAR_SCRIPT, SITE_SCRIPT, UPLOAD_SCRIPT, LIVE_SCRIPT, UNSAVED_SCRIPT].map(digestOf).join(" ")}`,
  "img-src 'self' data:",
  // For the archived page, and for the toolbar's requests after the reader follows a link.
  "frame-src 'self'",
  "connect-src 'self'",
  "form-action 'self'",
  "base-uri 'none'",
  "frame-ancestors 'none'",
].join("; ");

const ICON =
  "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 32 32'%3E%3Crect width='32' height='32' rx='7' fill='%231f5f8b'/%3E%3Cpath d='M7 9h18M7 16h18M7 23h11' stroke='%23fff' stroke-width='3' stroke-linecap='round'/%3E%3C/svg%3E";

export interface Page {
  readonly language?: Language;
  /** The name of the site is appended. Empty: the home page. */
  readonly title: string;
  readonly main: Html;
  /** The content of the header's search field. Absent if the page has its own search field. */
  readonly query?: string | undefined;
  /** Collections that a search from the header is restricted to. */
  readonly collections?: readonly string[] | undefined;
}

export function pageOf({ language = "en", title, main, query, collections = [] }: Page): string {
  const t = LAYOUT_TEXTS[language];
  const search =
    query === undefined
      ? undefined
      : html`<a class="brand" href="/">${t.name}</a>${searchForm(query, collections, undefined, language)}`;
  return documentOf(
    title === "" ? t.name : `${title} – ${t.name}`,
    html`<header class="top"><a class="skip" href="#main">${t.skip}</a>${search}<a class="manage" href="/manage">${t.manage}</a></header>
<main id="main">${main}</main>
<footer><p>${t.about("/api/v1/openapi.json")}</p>${languageSwitch(language)}</footer>`,
    "page",
    language,
  );
}

function languageSwitch(current: Language): Html {
  const links = LANGUAGES.map((language) =>
    language === current
      ? html`<b aria-current="true">${LANGUAGE_NAMES[language]}</b>`
      : html`<a href="/language?to=${language}" lang="${language}" rel="nofollow">${LANGUAGE_NAMES[language]}</a>`,
  );
  return html`<nav aria-label="${LAYOUT_TEXTS[current].language}">${links}</nav>`;
}

/** @param kind - a class for the whole page */
export function documentOf(title: string, body: Html, kind = "page", language: Language = "en"): string {
  return html`<!doctype html>
<html lang="${language}" class="${kind}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<link rel="icon" href="${ICON}">
${element("style", STYLE)}
</head>
<body>
${body}
</body>
</html>
`.text;
}

/** Style or script of this folder. */
export function element(name: "style" | "script", text: string): Html {
  return new Html(`<${name}>${text}</${name}>`);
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
