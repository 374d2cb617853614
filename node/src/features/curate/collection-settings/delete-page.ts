/** Says what the deletion of a collection loses, and asks for a confirmation. Pure. */

import { errorNotice, formTokenField, successNotice } from "../../../web/ui/elements.ts";
import { html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { viewLink } from "../../../web/ui/paths.ts";
import { effectsSection, type ShownEffects } from "../change-previews/effect-items.ts";
import { trashChoice } from "../trash/pages.ts";
import { collectionSettingsPath, DELETION_PATH, TEXTS } from "./pages.ts";

export interface DeletionPage {
  readonly name: string;
  /** Absent if there is an obstacle. */
  readonly effects: ShownEffects | undefined;
  /** Why it cannot be deleted here. */
  readonly obstacle: "declared" | "last" | undefined;
  /** A confirmation that was refused. */
  readonly typed: string | undefined;
  readonly isTrash: boolean;
  readonly formToken: string;
}

export function deletionPage(page: DeletionPage, language: Language): string {
  const t = TEXTS[language].deletion;
  const { name, obstacle, typed } = page;
  const back = html`<a href="${collectionSettingsPath(name)}">${t.back}</a>`;
  const form = html`${errorNotice(typed === undefined ? undefined : t.mistyped)}
${page.effects && effectsSection(page.effects, language)}
<form class="fields" method="post" action="${DELETION_PATH}">${formTokenField(page.formToken)}<input type="hidden" name="name" value="${name}">
${trashChoice(language, page.isTrash)}
<label for="confirm">${t.confirm(name)}</label><input id="confirm" name="confirm" value="${typed ?? ""}" required maxlength="200" autocomplete="off" autocapitalize="none" spellcheck="false">
<button class="danger">${t.submit}</button></form>`;
  const main = html`<h1>${t.heading(viewLink(name, language))}</h1>
${obstacle === undefined ? form : errorNotice(t.obstacles[obstacle])}<p>${back}</p>`;
  return pageOf({ language, title: t.title, main, query: "" });
}

export function deletedPage(name: string, language: Language): string {
  const t = TEXTS[language].deletion;
  const main = html`<h1>${t.title}</h1>${successNotice(t.done(name))}<p><a href="/">${t.home}</a></p>`;
  return pageOf({ language, title: t.title, main, query: "" });
}
