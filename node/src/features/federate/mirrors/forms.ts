/** The form of a mirror, and why it was refused. Pure. */

import { spelledSize } from "../../../contract/input/size-input.ts";
import type { MirrorSetting } from "../../../contract/settings/mirrors.ts";
import { CONSENT_KINDS } from "../../../contract/settings/mirrors.ts";
import type { MirrorError } from "../../../federation/mirrors/follow/errors.ts";
import {
  MIRROR_FIELDS,
  type MirrorField,
  type MirrorFields,
  mirrorFieldsOf,
} from "../../../model/input/mirror-fields.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { errorNotice } from "../../../web/ui/elements.ts";
import { advancedFields } from "../../../web/ui/entries.ts";
import { checkbox, selectField, textField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import type { FieldValues } from "../../../web/ui/opened-form.ts";
import { type Refusal, refusalNotice } from "../peers/forms.ts";

export const MIRROR_TEXTS = catalog("mirrors");

export type MirrorRefusal = Refusal | Pick<MirrorError, "code" | "details">;

/** Followed by a kind of consent, it names its checkbox. */
const CONSENT_PREFIX = "consent.";
const MULTILINE: readonly MirrorField[] = ["site", "exclude", "rule"];

/** A field that is not sent has its default, as has a checkbox that is not ticked. */
export function sentFields(body: Readonly<Record<string, string>>): MirrorFields {
  const consent = CONSENT_KINDS.filter((kind) => body[`${CONSENT_PREFIX}${kind}`] !== undefined).join(",");
  return { ...Object.fromEntries(MIRROR_FIELDS.map((name) => [name, body[name] ?? ""])), consent };
}

/** The reverse of `sentFields`, as `mirrorInputs` shows them. */
export function formValuesOf(mirror: MirrorSetting): FieldValues {
  const {
    consent = "",
    quota = "",
    bandwidth = "",
    fullText,
    access,
    takeOver: _takeOver,
    ...fields
  } = mirrorFieldsOf(mirror);
  const consents = CONSENT_KINDS.map(
    (kind) => [`${CONSENT_PREFIX}${kind}`, consent.split(",").includes(kind)] as const,
  );
  const sizes = { quota: spelledSize(quota), bandwidth: spelledSize(bandwidth) };
  return {
    ...fields,
    ...sizes,
    access: access || "Public",
    fullText: fullText || "on",
    ...Object.fromEntries(consents),
  };
}

/**
 * All inputs except the name.
 *
 * @param isIndexOnly - of an existing mirror
 * @param more - the advanced inputs that only a new mirror has
 */
export function mirrorInputs(fields: MirrorFields, language: Language, isIndexOnly = false, more?: Html): Html {
  const { form: t, labels, hints } = MIRROR_TEXTS[language];
  const input = (name: MirrorField): Html => {
    const hint = (hints as Partial<Record<MirrorField, string>>)[name];
    const value = name === "quota" || name === "bandwidth" ? spelledSize(fields[name] ?? "") : fields[name];
    return textField({ name, label: labels[name], hint, value, isMultiline: MULTILINE.includes(name) });
  };
  const group = (title: string, isOpen: unknown, inputs: readonly Html[]): Html =>
    html`<details class="how"${isOpen ? html` open` : undefined}><summary>${title}</summary><div class="fields">${inputs}</div></details>`;
  const { site, from, to, access = "", embargo, exclude, rule, consent = "" } = fields;
  const hasRules = (access !== "" && access !== "Public") || embargo || exclude || rule;
  const consents = CONSENT_KINDS.map((kind) =>
    checkbox(`${CONSENT_PREFIX}${kind}`, t.consent[kind], consent.split(",").includes(kind)),
  );
  const divided = checkbox("divided", labels.divided, fields.divided === "true");
  const isAdvanced =
    [fields.divided, fields.takeOver].includes("true") || (more !== undefined && fields.indexOnly === "true");
  const advanced = html`${more}${isIndexOnly ? undefined : divided}${input("bandwidth")}`;
  const part = group(t.groups.part, site || from || to, [input("site"), input("from"), input("to")]);
  const fullText = selectField(
    { name: "fullText", label: labels.fullText, hint: hints.fullText },
    Object.entries(t.fullText),
    { fullText: fields.fullText || "on" },
  );
  return html`${input("quota")}${isIndexOnly ? html`<input type="hidden" name="indexOnly" value="true">` : html`${fullText}${part}`}
${group(t.groups.rules, hasRules, [selectField({ name: "access", label: labels.access }, Object.entries(t.access), { access }), input("embargo"), input("exclude"), input("rule")])}
${group(t.groups.consent, consent, [...consents, html`<p class="hint">${t.consentHint}</p>`])}
${advancedFields(advanced, language, isAdvanced || Boolean(fields.bandwidth))}`;
}

export function mirrorRefusalNotice(refusal: MirrorRefusal | undefined, language: Language): Html | undefined {
  const t = MIRROR_TEXTS[language];
  if (refusal === undefined || "kind" in refusal) return refusalNotice(refusal, t.labels, language);
  const reason = "reason" in refusal.details ? html` ${inEnglish(String(refusal.details.reason))}` : undefined;
  return errorNotice(html`${t.errors[refusal.code]}${reason}`);
}
