/** The form fields of the pages about crawls. Pure. */

import type { Scheduled } from "../../contract/time-zone.ts";
import { Html, html, type Part } from "../../web/ui/html.ts";
import { inEnglish, type Language } from "../../web/ui/language.ts";
import { CRAWL_TEXTS } from "./pages.ts";

/** What a form shows or has sent, by the name of the field. An unticked box is absent. */
export type FormValues = Readonly<Record<string, string | number | undefined>>;

/** Cron expressions of the choices in the schedule field. */
export const SCHEDULES = { daily: "0 3 * * *", weekly: "0 3 * * 0", monthly: "0 3 1 * *" } as const;

export function scheduleValues({ schedule, timeZone }: Scheduled): FormValues {
  const preset = Object.entries(SCHEDULES).find(([, cron]) => cron === schedule)?.[0];
  if (schedule === undefined || preset !== undefined) return { schedule: preset ?? "none", timeZone };
  return { schedule: "custom", cron: schedule, timeZone };
}

interface Field {
  readonly name: string;
  readonly label: string;
  readonly hint?: Part;
  readonly attributes?: Html;
}

const VERBATIM = new Html('autocapitalize="none" spellcheck="false"');

function labelled({ name, label, hint, attributes }: Field, control: (attributes: Html) => Html): Html {
  const described = hint === undefined ? undefined : html` aria-describedby="${name}-hint"`;
  return html`<label for="${name}">${label}</label>
${control(html`id="${name}" name="${name}"${described} ${attributes}`)}
${hint === undefined ? undefined : html`<p class="hint" id="${name}-hint">${hint}</p>`}`;
}

export function inputField(field: Field, values: FormValues): Html {
  return labelled(field, (attributes) => html`<input ${attributes} value="${values[field.name]}" ${VERBATIM}>`);
}

export function linesField(field: Field, values: FormValues): Html {
  return labelled(
    field,
    (attributes) => html`<textarea ${attributes} rows="4" ${VERBATIM}>${values[field.name]}</textarea>`,
  );
}

/** @param options - values with their labels */
export function selectField(
  field: Field,
  options: readonly (readonly [string, string | Html])[],
  values: FormValues,
): Html {
  const option = ([value, text]: readonly [string, string | Html]) =>
    html`<option value="${value}"${value === values[field.name] ? new Html(" selected") : undefined}>${text}</option>`;
  return labelled(field, (attributes) => html`<select ${attributes}>${options.map(option)}</select>`);
}

export function checkboxField(
  { name, label }: { readonly name: string; readonly label: string | Html },
  values: FormValues,
): Html {
  const checked = values[name] === undefined ? undefined : new Html(" checked");
  return html`<label class="tick"><input type="checkbox" name="${name}"${checked}> ${label}</label>`;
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
  return html`<details class="crawl-proxy"${shown.proxy || shown.proxyUsername ? new Html(" open") : undefined}><summary>${t.ownProxy}</summary><div class="fields">
${inputField({ name: "proxy", label: t.proxy, hint: t.proxyHint, attributes: url }, shown)}
${inputField({ name: "proxyUsername", label: t.proxyUsername, attributes: html`maxlength="256" autocomplete="off"` }, shown)}
${inputField({ name: "proxyPassword", label: t.proxyPassword, hint: t.proxyPasswordHint, attributes: password }, {})}</div></details>`;
}

export function refusalNotice(refusal: string | undefined, language: Language): Html | undefined {
  if (refusal === undefined) return undefined;
  return html`<p class="notice" role="alert">${CRAWL_TEXTS[language].form.refused(inEnglish(refusal))}</p>`;
}
