/** What the pages of comparisons and the calendar have in common. Pure. */

import type { ChangeAmount } from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { MAX_PHRASE_CHARS } from "../../../model/search/text-words.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { urlText } from "../../../web/ui/elements.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { missingNotice, type WithMissing } from "../../../web/ui/missing-archives.ts";
import { calendarPath, PHRASE_PATH, pagePath } from "../../../web/ui/paths.ts";

export const COMPARE_TEXTS = catalog("compare");

export interface ShownPage extends WithMissing {
  readonly collection: string;
  readonly url: string;
  /** There are more captures than were listed. */
  readonly isCut: boolean;
  /** The view that also has the captures of other archives. */
  readonly wider: string | undefined;
  readonly peerName: (nodeId: string) => string;
}

/** @param pathIn - this page for another view */
export function pageHeader(page: ShownPage, title: string, pathIn: (view: string) => string, language: Language): Html {
  const t = COMPARE_TEXTS[language];
  const wider = page.wider && html`<a href="${pathIn(page.wider)}" rel="nofollow">${t.otherArchives}</a>`;
  const query = String(new URLSearchParams({ collection: page.collection, url: page.url }));
  const phrase = title === t.title ? html`<a href="${PHRASE_PATH}?${query}">${t.phrase.title}</a>` : undefined;
  return html`<h1>${title}</h1>
<p class="actions"><b>${urlText(page.url)}</b><a href="${calendarPath(page.collection, page.url)}">${t.allCaptures}</a>${phrase}${wider}</p>
${missingNotice(page, language)}${page.isCut ? html`<p class="notice" role="status">${t.incomplete}</p>` : undefined}`;
}

export function capturePath(collection: string, { otherArchive, timestamp, url }: ListedCapture): string {
  return pagePath(otherArchive?.view ?? collection, timestamp, url);
}

export function pageFields({ collection, url }: Pick<ShownPage, "collection" | "url">): Html {
  return html`<input type="hidden" name="collection" value="${collection}"><input type="hidden" name="url" value="${url}">`;
}

export function phraseForm(page: Pick<ShownPage, "collection" | "url">, phrase: string, language: Language): Html {
  const t = COMPARE_TEXTS[language].phrase;
  return html`<form class="phrase-form" action="${PHRASE_PATH}">${pageFields(page)}
<label for="phrase">${t.label}</label>
<input id="phrase" name="phrase" type="text" value="${phrase}" placeholder="${t.placeholder}" required maxlength="${MAX_PHRASE_CHARS}">
<button>${t.submit}</button></form>`;
}

/** Never "0 %" for a change, or "100 %" if something stayed. */
export function shareText({ share }: ChangeAmount, language: Language): string {
  const { percent } = FORMATS[language];
  return share < 0.01 ? `< ${percent(0.01)}` : percent(share < 1 ? Math.min(share, 0.99) : 1);
}

export function shareBar({ share }: ChangeAmount): Html {
  const width = Math.max(3, Math.round(share * 64));
  return html`<svg class="share-bar" viewBox="0 0 64 8" width="64" height="8" aria-hidden="true"><rect width="64" height="8" rx="2"/><rect width="${width}" height="8" rx="2"/></svg>`;
}

/**
 * Makes `LIVE_SCRIPT` load the remaining results, and offers a link for that without scripts.
 *
 * @param path - of the page
 */
export function pendingNote(path: string, isAdvancing: boolean, language: Language): Html {
  const t = COMPARE_TEXTS[language];
  return html`<p class="hint"${isAdvancing ? html` data-running` : undefined}>${t.pending} <a href="${path}">${t.continue}</a></p>`;
}
