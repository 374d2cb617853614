/** The forms of groups, and how their fields are read. Pure. */
import { parseDurationMs } from "../../../contract/input/duration-input.ts";
import { parseBytes } from "../../../contract/input/size-input.ts";
import { GROUP_CONSENTS, GROUP_LIMITS, type GroupSetting } from "../../../contract/settings/groups.ts";
import { DAY_SECONDS } from "../../../contract/time-units.ts";
import { errorNotice, formTokenField } from "../../../web/ui/elements.ts";
import { advancedFields, notSavedNotice } from "../../../web/ui/entries.ts";
import { checkbox, hiddenFields, selectField, textField } from "../../../web/ui/form-controls.ts";
import { FORMATS } from "../../../web/ui/formats.ts";
import { type Html, html, type Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { INVITATION_TEXTS } from "../invitations/pages.ts";
import { GROUP_TEXTS } from "./task-items.ts";

export type Fields = Readonly<Record<string, string | undefined>>;

export type Refusal =
  | { readonly field: "badSpace" | "badGrace" }
  | { readonly invitation: keyof (typeof INVITATION_TEXTS)["en"]["errors"]; readonly reason: string }
  /** In English. */
  | { readonly message: string };

export interface FormState {
  readonly formToken: string;
  readonly refusal?: Refusal | undefined;
  /** The fields of a refused form. */
  readonly typed?: Fields | undefined;
}

type Choices = Pick<GroupSetting, "space" | "site" | "approveAll" | "show" | "fullText" | "consent" | "graceSeconds">;

/** Followed by a node id, it names the checkbox that approves that member. */
export const APPROVE_PREFIX = "approve.";

/** In the units of the rest of the page, and so rounded. */
const spaceText = (bytes: number): string => (bytes < 1_000 ? `${bytes} B` : FORMATS.en.size(bytes).replace(",", ""));

export function spaceIn(typed: string, offered: number | undefined): number | undefined {
  if (offered !== undefined && typed === spaceText(offered)) return offered;
  // A bare number is more likely a forgotten unit than a number of bytes.
  return /^\s*[1-9]\d{0,3}\s*$/.test(typed) ? undefined : parseBytes(typed.replace(/,(?=\d\d?(?!\d))/, "."));
}

/** @param offered - the present space, which stays exactly as it is unless the field was changed */
export function sentChoices(fields: Fields, offered?: number): Choices | Refusal {
  const { space: typed = "", site, show, grace } = fields;
  const space = spaceIn(typed, offered);
  if (space === undefined) return { field: "badSpace" };
  const graceMs = grace ? parseDurationMs(grace) : undefined;
  if (grace && !graceMs) return { field: "badGrace" };
  return {
    space,
    approveAll: fields["approveAll"] !== undefined,
    show: show === "Listed" || show === "Hidden" ? show : "Unlisted",
    fullText: fields["fullText"] !== "off",
    consent: Object.fromEntries(GROUP_CONSENTS.flatMap((kind) => (fields[kind] === undefined ? [] : [[kind, true]]))),
    ...(site?.trim() && { site: site.trim() }),
    ...(graceMs && { graceSeconds: Math.ceil(graceMs / 1_000) }),
  };
}

export function fieldsOf(setting: GroupSetting, graceSeconds: number): Fields {
  const { space, site, show, approveAll, consent } = setting;
  const fullText = setting.fullText === false ? "off" : "on";
  const ticked = Object.entries({ ...consent, approveAll }).filter(([, isTicked]) => isTicked);
  const grace = graceSeconds % DAY_SECONDS === 0 ? `${graceSeconds / DAY_SECONDS}d` : `${graceSeconds}s`;
  return {
    space: spaceText(space),
    site,
    show,
    fullText,
    grace,
    ...Object.fromEntries(ticked.map(([name]) => [name, "true"])),
  };
}

export function form(
  path: string,
  { formToken }: FormState,
  hidden: Readonly<Record<string, string>>,
  content: Part,
  style = "fields",
): Html {
  return html`<form class="${style}" method="post" action="${path}">${formTokenField(formToken)}${hiddenFields(hidden)}${content}</form>`;
}

export function spaceInput(fields: Fields, language: Language): Html {
  const t = GROUP_TEXTS[language].fields;
  return textField({ name: "space", label: t.space, hint: t.spaceHint, value: fields["space"], isRequired: true });
}

/** All choices but the space. A consent that is given is never folded away. @param more - further fields under "Advanced" */
export function choiceInputs(fields: Fields, language: Language, more?: Html): Html {
  const t = GROUP_TEXTS[language].fields;
  const box = (name: string, label: string) => checkbox(name, label, fields[name] !== undefined);
  const hasConsent = ["approveAll", ...GROUP_CONSENTS].some((name) => fields[name] !== undefined);
  return html`${selectField({ name: "show", label: t.show }, Object.entries(t.shown), { show: fields["show"] ?? "Unlisted" })}
${selectField({ name: "fullText", label: t.fullText, hint: t.fullTextHint }, Object.entries(t.fullTextStates), { fullText: fields["fullText"] ?? "on" })}
<details class="how"${hasConsent ? html` open` : undefined}><summary>${t.inAdvance}</summary><fieldset class="choices" aria-label="${t.inAdvance}">${box("approveAll", t.approveAll)}${GROUP_CONSENTS.map((kind) => box(kind, t.consent[kind]))}<p class="hint">${t.consentHint}</p></fieldset></details>
${advancedFields(html`${textField({ name: "site", label: t.site, hint: t.siteHint, value: fields["site"] })}${more}`, language)}`;
}

export function graceInput(
  { grace = `${GROUP_LIMITS.defaultGraceSeconds / DAY_SECONDS}d` }: Fields,
  language: Language,
): Html {
  const t = GROUP_TEXTS[language].fields;
  return textField({ name: "grace", label: t.grace, hint: t.graceHint, value: grace });
}

export function refusalNotice({ refusal }: FormState, language: Language): Html | undefined {
  if (refusal === undefined) return undefined;
  if ("field" in refusal) return errorNotice(GROUP_TEXTS[language].fields[refusal.field]);
  if ("message" in refusal) return notSavedNotice(refusal.message, language);
  return errorNotice(html`${INVITATION_TEXTS[language].errors[refusal.invitation]} ${inEnglish(refusal.reason)}`);
}
