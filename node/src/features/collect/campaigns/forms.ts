/** The fields of the forms about campaigns. Pure. */

import { CAMPAIGN_LIMITS } from "../../../contract/settings/campaign.ts";
import { SEED_LIST_BYTES } from "../../../model/crawls/campaign-requests.ts";
import { encodingField } from "../../../web/ui/encoding-field.ts";
import { checkboxField, type FormValues, inputField, linesField, selectField } from "../../../web/ui/form-controls.ts";
import { Html, html } from "../../../web/ui/html.ts";
import type { Language } from "../../../web/ui/language.ts";
import { boundFields, exclusionsField, foldedFields, scheduleFields, switchFields } from "../crawls/forms.ts";
import { CRAWL_TEXTS } from "../crawls/pages.ts";
import { CAMPAIGN_TEXTS } from "./campaign-items.ts";

export interface CampaignForm {
  readonly values: FormValues;
  /** Names of the saved logins that the user may use. */
  readonly sessions: readonly string[];
  /** Whether the user may invite archives, and allow private networks. */
  readonly isAdministrator: boolean;
  /** Trusted peers: node id and name. */
  readonly peers: readonly (readonly [string, string])[];
  /** Names of the groups that the user may invite. */
  readonly groups: readonly string[];
  readonly formToken: string;
  readonly refusal?: string | undefined;
}

/** The name of the checkbox that invites a peer is this and its node id. */
export const INVITE_PREFIX = "invite-";

export const MULTIPART = new Html('method="post" enctype="multipart/form-data"');
const WHOLE = new Html('type="number" min="1"');
const FRACTION = new Html('type="number" min="0.001" step="any"');
const SECONDS = new Html('type="number" min="0" step="any"');

export function seedFields(values: FormValues, hint: string, language: Language): Html {
  const t = CAMPAIGN_TEXTS[language].form;
  return html`${linesField({ name: "seeds", label: CRAWL_TEXTS[language].form.seeds, hint }, values)}
<label for="file">${t.file}</label><input id="file" name="file" type="file" aria-describedby="file-hint">
<p class="hint" id="file-hint">${t.fileHint(SEED_LIST_BYTES / 1024 ** 2)}</p>${encodingField(values, language)}`;
}

/** A login that was deleted stays selected. Otherwise saving would silently remove it. */
function sessionField({ sessions, values }: CampaignForm, language: Language): Html | undefined {
  const { form, none } = CRAWL_TEXTS[language];
  const names = [...new Set([...sessions, String(values["session"] ?? "")])].filter((name) => name !== "");
  if (names.length === 0) return undefined;
  const choices = [["", none] as const, ...names.map((name) => [name, name] as const)];
  return html`${selectField({ name: "session", label: form.session, hint: form.sessionHint }, choices, values)}
${checkboxField({ name: "publish", label: form.publish }, values)}`;
}

function groupField({ groups, values }: CampaignForm, language: Language): Html | undefined {
  if (groups.length === 0) return undefined;
  const t = CAMPAIGN_TEXTS[language].form;
  const choices = [["", CRAWL_TEXTS[language].none] as const, ...groups.map((name) => [name, name] as const)];
  return selectField({ name: "group", label: t.group, hint: t.groupHint }, choices, values);
}

function capacityField(values: FormValues, language: Language): Html {
  const t = CAMPAIGN_TEXTS[language].form;
  const attributes = html`type="number" required min="0" max="${CAMPAIGN_LIMITS.capacity}"`;
  return inputField({ name: "capacity", label: t.capacity, hint: t.capacityHint, attributes }, values);
}

function limitFields(values: FormValues, hint: string, language: Language): Html {
  const labels = CRAWL_TEXTS[language].form;
  return html`${inputField({ name: "pages", label: labels.pages, attributes: WHOLE }, values)}
${inputField({ name: "gigabytes", label: labels.gigabytes, attributes: FRACTION }, values)}
${inputField({ name: "hours", label: labels.hours, hint, attributes: FRACTION }, values)}`;
}

/** It is open after a refusal, because the wrong value may be inside. */
function folded({ refusal }: CampaignForm, fields: Html, language: Language): Html {
  return foldedFields(CAMPAIGN_TEXTS[language].form.more, fields, refusal !== undefined);
}

/** What the owner sets. `typed-fields.ts` reads them. */
export function optionFields(form: CampaignForm, language: Language): Html {
  const { values } = form;
  const t = CAMPAIGN_TEXTS[language].form;
  const { form: labels, scopes } = CRAWL_TEXTS[language];
  const more = html`${boundFields(values, language)}
${exclusionsField(values, language)}
${inputField({ name: "hostPages", label: t.hostPages, attributes: html`required ${WHOLE}` }, values)}
${inputField({ name: "hostGigabytes", label: t.hostGigabytes, attributes: html`required ${FRACTION}` }, values)}
${limitFields(values, t.limitsHint, language)}
${inputField({ name: "delay", label: t.delay, attributes: html`required ${SECONDS}` }, values)}
${capacityField(values, language)}${sessionField(form, language)}
${form.isAdministrator ? checkboxField({ name: "private", label: labels.private }, values) : undefined}`;
  return html`${groupField(form, language)}${selectField({ name: "scope", label: labels.scope }, Object.entries(scopes), values)}
${switchFields(values, language)}
${checkboxField({ name: "browser", label: labels.browser }, values)}
${checkboxField({ name: "skipControls", label: labels.skipControls }, values)}
${scheduleFields(values, language)}${folded(form, more, language)}`;
}

/** What a participant sets. @param further - fields for the folded part */
export function ownTermFields(form: CampaignForm, further: Html, language: Language): Html {
  const { values } = form;
  const t = CAMPAIGN_TEXTS[language].invitation;
  const more = html`${checkboxField({ name: "browser", label: t.takesBrowser }, values)}
${inputField({ name: "delay", label: t.minDelay, attributes: SECONDS }, values)}
${linesField({ name: "networks", label: t.networks, hint: t.networksHint }, values)}
${sessionField(form, language)}${further}`;
  return html`${capacityField(values, language)}
${limitFields(values, t.limitsHint, language)}
${checkboxField({ name: "acceptChanges", label: t.acceptChanges }, values)}
${checkboxField({ name: "keepAll", label: t.keepAll }, values)}${folded(form, more, language)}`;
}
