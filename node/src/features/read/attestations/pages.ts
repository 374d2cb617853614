/** The page "About this capture". Pure. */
import type { NamedCapture } from "../../../archive/services/raw-capture-service.ts";
import { errorNotice } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { ABOUT_PATH, aboutPath, citePath, pagePath } from "../../../web/ui/paths.ts";
import { ABOUT_TEXTS, factSections } from "./fact-items.ts";
import type { CaptureFacts } from "./schemas.ts";

export const EVIDENCE_PATH = `${ABOUT_PATH}/evidence`;

export function aboutPage(asked: NamedCapture, facts: CaptureFacts, language: Language): string {
  const t = ABOUT_TEXTS[language];
  const evidence = aboutPath(asked.collection, facts.timestamp, facts.url, `sha256:${facts.sha256}`).replace(
    ABOUT_PATH,
    EVIDENCE_PATH,
  );
  const main = html`${factSections(facts, language)}
<p class="actions"><a class="button" href="${evidence}" rel="nofollow">${t.download}</a>${links(asked, language)}</p>
<p class="hint">${t.downloadHint}</p>`;
  return framed(main, language);
}

/**
 * The page for a capture of which this archive has no copy, and which replay gets from another archive.
 *
 * @param holder - the name of that other archive
 */
export function elsewherePage(asked: NamedCapture, holder: string, language: Language): string {
  const main = html`<p>${ABOUT_TEXTS[language].elsewhere(html`<bdi>${holder}</bdi>`)}</p>
<p class="actions">${links(asked, language)}</p>`;
  return framed(main, language);
}

export function unknownPage(kind: "absent" | "unreadable", language: Language): string {
  return framed(html`${errorNotice(ABOUT_TEXTS[language].problems[kind])}`, language);
}

function links({ collection, timestamp, url }: NamedCapture, language: Language): Html {
  const t = ABOUT_TEXTS[language];
  return html`<a href="${pagePath(collection, timestamp, url)}">${t.open}</a><a href="${citePath(collection, timestamp, url)}" rel="nofollow">${t.cite}</a>`;
}

function framed(main: Html, language: Language): string {
  const { title } = ABOUT_TEXTS[language];
  return pageOf({ language, title, query: "", main: html`<div class="about-capture"><h1>${title}</h1>${main}</div>` });
}
