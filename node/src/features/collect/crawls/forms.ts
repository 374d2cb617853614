/** The form fields of the pages about crawls. Pure. */

import type { Scheduled } from "../../../contract/config/time-zone.ts";
import { CAPTURE_BOUNDS, CAPTURE_DECLARATIONS, CAPTURE_SWITCHES } from "../../../contract/settings/capture-options.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../contract/settings/crawls.ts";
import { checkboxField, type FormValues, inputField, linesField, selectField } from "../../../web/ui/form-controls.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { CRAWL_TEXTS } from "./pages.ts";

/** Cron expressions of the choices in the schedule field. */
export const SCHEDULES = { daily: "0 3 * * *", weekly: "0 3 * * 0", monthly: "0 3 1 * *" } as const;

/** The limits with which the form of a new crawl begins. */
export const FORM_LIMITS = {
  pages: DEFAULT_CRAWL_LIMITS.pages,
  gigabytes: 10,
  hours: DEFAULT_CRAWL_LIMITS.seconds / 3_600,
};

export function scheduleValues({ schedule, timeZone }: Scheduled): FormValues {
  const preset = Object.entries(SCHEDULES).find(([, cron]) => cron === schedule)?.[0];
  if (schedule === undefined || preset !== undefined) return { schedule: preset ?? "none", timeZone };
  return { schedule: "custom", cron: schedule, timeZone };
}

/** The reverse of `scheduleValues`. A custom schedule that is left empty stays empty, so that saving refuses it. */
export function scheduleOf({ schedule, cron = "", timeZone = "" }: FormValues): Scheduled {
  const preset = Object.entries(SCHEDULES).find(([name]) => name === schedule)?.[1];
  if (preset === undefined && schedule !== "custom") return {};
  return { schedule: preset ?? String(cron).trim(), timeZone: String(timeZone).trim() || undefined };
}

export function exclusionsField(values: FormValues, language: Language): Html {
  const t = CRAWL_TEXTS[language].form;
  return linesField({ name: "exclude", label: t.exclude, hint: t.excludeHint }, values);
}

export function scheduleFields(values: FormValues, language: Language): Html {
  const t = CRAWL_TEXTS[language].form;
  return html`${selectField({ name: "schedule", label: t.schedule }, Object.entries(t.schedules), values)}
${inputField({ name: "cron", label: t.cron, hint: t.cronHint, attributes: html`maxlength="128"` }, values)}
${inputField({ name: "timeZone", label: t.timeZone, hint: t.timeZoneHint, attributes: html`maxlength="64"` }, values)}`;
}

/** A password is never shown again, even if it was typed as part of the URL. */
export function withoutCredentials(proxyUrl: string): string {
  const at = proxyUrl.lastIndexOf("@");
  return at === -1 ? proxyUrl : `${/^\w+:\/\//.exec(proxyUrl.trim())?.[0] ?? ""}${proxyUrl.slice(at + 1)}`;
}

export function proxyFields(values: FormValues, language: Language): Html {
  const t = CRAWL_TEXTS[language].form;
  const shown = { proxy: withoutCredentials(String(values["proxy"] ?? "")), proxyUsername: values["proxyUsername"] };
  const url = html`inputmode="url" maxlength="2048" autocomplete="off" placeholder="http://proxy.example.org:3128"`;
  const password = html`type="password" maxlength="1024" autocomplete="new-password"`;
  const fields = html`${inputField({ name: "proxy", label: t.proxy, hint: t.proxyHint, attributes: url }, shown)}
${inputField({ name: "proxyUsername", label: t.proxyUsername, attributes: html`maxlength="256" autocomplete="off"` }, shown)}
${inputField({ name: "proxyPassword", label: t.proxyPassword, hint: t.proxyPasswordHint, attributes: password }, {})}`;
  return foldedFields(t.ownProxy, fields, Boolean(shown.proxy || shown.proxyUsername));
}

export function foldedFields(summary: string, fields: Html, isOpen: boolean): Html {
  return html`<details class="crawl-options"${isOpen ? html` open` : undefined}><summary>${summary}</summary><div class="fields">${fields}</div></details>`;
}

export function refusalNotice(refusal: string | undefined, language: Language): Html | undefined {
  if (refusal === undefined) return undefined;
  return html`<p class="notice" role="alert">${CRAWL_TEXTS[language].form.refused(inEnglish(refusal))}</p>`;
}

/** A checkbox for each capture option that is a switch. */
export function switchFields(values: FormValues, language: Language): Html {
  const t = CRAWL_TEXTS[language].form;
  return html`${CAPTURE_SWITCHES.map((name) => checkboxField({ name, label: t[name] }, values))}`;
}

/** An input for each capture option that is a bound. */
export function boundFields(values: FormValues, language: Language): Html {
  const t = CRAWL_TEXTS[language].form;
  return html`${CAPTURE_BOUNDS.map((name) => {
    const attributes = html`type="number" min="${CAPTURE_DECLARATIONS[name].minimum}"`;
    return inputField({ name, label: t[name], hint: t[`${name}Hint`], attributes }, values);
  })}`;
}
