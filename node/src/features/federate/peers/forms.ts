/** Parts of the forms for peers and policies. Pure. */

import type { SettingOwner } from "../../../contract/settings/kinds.ts";
import { catalog, type Texts } from "../../../web/ui/catalog.ts";
import { errorNotice } from "../../../web/ui/elements.ts";
import { ENTRY_TEXTS } from "../../../web/ui/entries.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";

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
