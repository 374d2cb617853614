/** The page where files are uploaded. Pure. */

import { pageScript } from "../../../web/ui/assets.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { html } from "../../../web/ui/html.ts";
import { type Language, scriptTexts } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { shownName } from "../../../web/ui/slots.ts";

export const TEXTS = catalog("uploads");
const UPLOAD_SCRIPT = pageScript(new URL("./upload.js", import.meta.url));

export interface UploadPage {
  readonly collections: readonly string[];
  /** The preselected collection. */
  readonly chosen: string | undefined;
  readonly formToken: string;
  /** The delays before the script's retries. It repeats the last one. */
  readonly retryMs: readonly number[];
}

export function uploadPage({ collections, chosen, formToken, retryMs }: UploadPage, language: Language): string {
  const t = TEXTS[language];
  const option = (name: string) =>
    html`<option value="${name}"${name === chosen ? html` selected` : undefined}>${shownName(name)}</option>`;
  const main = html`<h1>${t.title}</h1>
<p>${t.introduction}</p>
<noscript><p class="notice">${t.noScript}</p></noscript>
<form class="fields"><label for="collection">${t.collection}</label>
<select id="collection">${collections.map(option)}</select></form>
<p class="drop actions" id="drop"><label class="picker">${t.chooseFiles}<input class="unseen" type="file" multiple></label>
<label class="picker">${t.chooseFolder}<input class="unseen" type="file" webkitdirectory></label>${t.drop}</p>
<p class="actions"><span id="summary" role="status"></span><a id="result" hidden>${t.openCollection}</a></p>
<ul class="transfers" id="transfers"></ul>
<template id="transfer"><li tabindex="-1"><b></b><button class="minor" type="button" data-do="pause"></button><button class="minor" type="button" data-do="cancel">${t.cancel}</button><progress max="1" value="0"></progress><p class="facts"></p></li></template>
<script data-root="/" data-form-token="${formToken}" data-retry-ms="${retryMs.join()}" ${scriptTexts(t.script)}>${UPLOAD_SCRIPT}</script>`;
  return pageOf({ language, title: t.title, main, query: "" });
}
