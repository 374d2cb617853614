/** Parts of the forms for peers and policies. Pure. */

import type { SettingOwner } from "../../contract/settings/kinds.ts";
import { catalog, type Texts } from "../../web/ui/catalog.ts";
import { errorNotice } from "../../web/ui/elements.ts";
import { ENTRY_TEXTS } from "../../web/ui/entries.ts";
import { type Html, html } from "../../web/ui/html.ts";
import { inEnglish, type Language } from "../../web/ui/language.ts";
import type { CollectionOwner } from "../collection-settings/pages.ts";

export const PEER_TEXTS = catalog("peers");

/** Why a form was refused. `problem` is in English. */
export type Refusal =
  | { readonly kind: Exclude<keyof Texts["peers"]["errors"], "invalid" | "unidentified"> }
  | { readonly kind: "unidentified"; readonly problem: string }
  | { readonly kind: "invalid"; readonly field: string; readonly problem: string };

/** @param labels - by the names of the fields */
export function refusalNotice(
  refusal: Refusal | undefined,
  labels: Readonly<Record<string, string>>,
  language: Language,
): Html | undefined {
  if (refusal === undefined) return undefined;
  const t = PEER_TEXTS[language].errors;
  if (!("problem" in refusal)) return errorNotice(t[refusal.kind]);
  const lead = refusal.kind === "invalid" ? t.invalid(labels[refusal.field] ?? refusal.field) : t.unidentified;
  return errorNotice(html`${lead} ${inEnglish(refusal.problem)}`);
}

export interface TextField {
  readonly name: string;
  /** Needed if a page has several fields of this name. */
  readonly id?: string;
  readonly label: string;
  readonly hint?: string | Html | undefined;
  readonly value?: string | undefined;
  readonly isRequired?: boolean;
  readonly isMultiline?: boolean;
}

export function textField({ name, id = name, label, hint, value = "", isRequired, isMultiline }: TextField): Html {
  const described = hint === undefined ? undefined : html` aria-describedby="${id}-hint"`;
  const attributes = html`id="${id}" name="${name}" autocapitalize="none" spellcheck="false"${described}${isRequired === true ? html` required` : undefined}`;
  return html`<label for="${id}">${label}</label>${isMultiline === true ? html`<textarea ${attributes} rows="3">${value}</textarea>` : html`<input ${attributes} value="${value}">`}
${hint === undefined ? undefined : html`<p class="hint" id="${id}-hint">${hint}</p>`}`;
}

/** Sends `true` if it is ticked. */
export function checkbox(name: string, label: string | Html, isTicked: boolean, hint?: string): Html {
  const described = hint === undefined ? undefined : html` aria-describedby="${name}-hint"`;
  const note = hint === undefined ? undefined : html`<p class="hint" id="${name}-hint">${hint}</p>`;
  return html`<label class="tick"><input type="checkbox" name="${name}" value="true"${described}${isTicked ? html` checked` : undefined}> <span>${label}</span></label>${note}`;
}

/**
 * Says where an entry that users do not own can be changed.
 *
 * @param resource - as `kubectl` names it
 */
export function ownerNote(owner: SettingOwner, archive: CollectionOwner, resource: string, language: Language): Html {
  const t = PEER_TEXTS[language].owners;
  if (owner === "group") return html`<p>${ENTRY_TEXTS[language].owners.group}</p>`;
  if (owner !== "operator") return html`<p>${t.file}</p>`;
  return html`<p>${archive.kind === "kubernetes" ? t.kubernetes(`kubectl edit ${resource}`) : t.documents}</p>`;
}
