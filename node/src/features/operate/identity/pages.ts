/** Whether the identity key has been exported, and the form that exports it. Pure. */

import { type IdentityExportState, PASSPHRASE_CHARS } from "../../../contract/identity/identity-export.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice, formTokenField, urlText } from "../../../web/ui/elements.ts";
import { inputField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";

export const TEXTS = catalog("identity");
export const IDENTITY_PATH = "/identity";

export interface IdentityPage extends IdentityExportState {
  readonly nodeId: string;
  readonly owner: CollectionOwner;
  readonly formToken: string;
  readonly isDamaged: boolean;
  readonly refusal?: "tooShort" | "different" | undefined;
}

export function identityPage(page: IdentityPage, language: Language): string {
  const t = TEXTS[language];
  const refusals = { tooShort: t.tooShort(PASSPHRASE_CHARS.min), different: t.different };
  const error = page.isDamaged ? t.damaged : page.refusal && refusals[page.refusal];
  const form = page.isDamaged ? undefined : exportForm(page, language);
  const main = html`<h1>${t.card.title}</h1>${errorNotice(error)}<p>${t.introduction}</p>
<p class="facts">${t.nodeId(urlText(page.nodeId))}</p>
${page.hasKey ? form : keptElsewhere(page, language)}`;
  return pageOf({ language, title: t.card.title, main, query: "" });
}

function exportForm({ exportedAt, formToken }: IdentityPage, language: Language): Html {
  const t = TEXTS[language];
  const { min, max } = PASSPHRASE_CHARS;
  const attributes = html`type="password" required minlength="${min}" maxlength="${max}" autocomplete="new-password"`;
  return html`<p><b>${exportedAt === undefined ? t.notExported : t.exported(FORMATS[language].dateTime(exportedAt))}</b></p>
<form class="fields" method="post" action="${IDENTITY_PATH}">${formTokenField(formToken)}
${inputField({ name: "passphrase", label: t.passphrase, hint: t.passphraseHint(PASSPHRASE_CHARS.min), attributes }, {})}
${inputField({ name: "repeated", label: t.repeated, attributes }, {})}
<button>${t.download}</button></form>
<h2>${t.importHeading}</h2><p>${t.importText}</p><pre>archive-node identity import FILE --data DIR</pre>`;
}

function keptElsewhere({ owner }: IdentityPage, language: Language): Html {
  const t = TEXTS[language];
  if (owner.kind === "file") return html`<p>${t.elsewhere}</p>`;
  return html`<p>${t.inSecret}</p>
<pre>kubectl archive identity export ${owner.archive} identity.pem</pre>`;
}
