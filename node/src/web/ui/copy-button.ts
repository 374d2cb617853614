/** A button that copies the text of an element. Without scripts it stays hidden. */

import { pageScript } from "./assets.ts";
import { catalog } from "./catalog.ts";
import { type Html, html } from "./html.ts";
import type { Language } from "./language.ts";

/** Once on a page, after its last button. */
export const COPY_SCRIPT = html`<script>${pageScript(new URL("./copy.js", import.meta.url))}</script>`;

/**
 * @param id - of the element with the text
 * @param name - tells several buttons apart for screen readers
 */
export function copyButton(id: string, language: Language, name?: string): Html {
  const t = catalog("layout")[language];
  const suffix = name === undefined ? undefined : html`<span class="unseen">: ${name}</span>`;
  return html`<button type="button" class="minor" data-copy="${id}" data-done="${t.copied}" aria-live="polite" hidden>${t.copy}${suffix}</button>`;
}
