/** The pages that show what a form will do before the user confirms, and which copies it has removed. Pure. */

import type { RemovedCopies } from "../../../model/collections/effects.ts";
import type { Texts } from "../../../web/ui/catalog.ts";
import { formTokenField } from "../../../web/ui/elements.ts";
import { hiddenField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { pageOf } from "../../../web/ui/layout.ts";
import { naming } from "../../../web/ui/slots.ts";
import { effectsSection, PREVIEW_TEXTS, removedCopiesSection, type ShownEffects } from "./effect-items.ts";

/** A form is sent to its path with this suffix to be confirmed first. An earlier release has no such route. */
export const REVIEW = "/review";

export interface Review {
  readonly effects: ShownEffects;
  readonly question: keyof Texts["previews"]["questions"];
  readonly subject: string | { readonly collection: string };
  /** Where a user who cancels is led. */
  readonly back: string;
  /** What the user can do instead. */
  readonly alternatives?: ((language: Language) => Html | undefined) | undefined;
  /** Further fields of the form. */
  readonly choices?: ((language: Language) => Html | undefined) | undefined;
}

export interface ReviewPage extends Review {
  readonly action: string;
  readonly fields: readonly (readonly [string, string])[];
  readonly formToken: string;
}

export function reviewPage(page: ReviewPage, language: Language): string {
  const t = PREVIEW_TEXTS[language];
  const [question, { subject }] = [t.questions[page.question], page];
  const title = typeof subject === "string" ? question(subject) : naming(question, subject.collection);
  const fields = page.fields.map(([name, value]) => hiddenField(name, value));
  const main = html`<h1>${title}</h1>${effectsSection(page.effects, language)}${page.alternatives?.(language)}
<form class="fields" method="post" action="${page.action}">${formTokenField(page.formToken)}${fields}${page.choices?.(language)}
<button class="danger">${t.confirm}</button></form><p><a href="${page.back}">${t.cancel}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}

export function removedCopiesPage(copies: RemovedCopies, next: string, language: Language): string {
  const { title, proceed } = PREVIEW_TEXTS[language].removed;
  const main = html`<h1>${title}</h1>${removedCopiesSection(copies, language)}<p><a href="${next}">${proceed}</a></p>`;
  return pageOf({ language, title, main, query: "" });
}
