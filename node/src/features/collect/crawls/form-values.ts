/** Converts between the options of a crawl and the fields of the forms about crawls and campaigns. Pure. */

import type { Scheduled } from "../../../contract/config/time-zone.ts";
import { parseDurationMs } from "../../../contract/input/duration-input.ts";
import { parseBytes } from "../../../contract/input/size-input.ts";
import {
  CRAWL_FIELDS,
  type CrawlField,
  type CrawlOptions,
  crawlFieldsOf,
  crawlOptionOf,
  withCrawlFields,
} from "../../../contract/settings/crawl-fields.ts";
import { isLimit } from "../../../model/crawls/campaign-requests.ts";
import type { FormValues } from "../../../web/ui/form-controls.ts";
import { scheduleOf, scheduleValues } from "./forms.ts";

/**
 * The unit in which a form field takes its number, such as gigabytes. One such unit is `size` times the unit `base`, such as
 * 1e9 times `B`. `parse` converts a text with any unit to a number in `base`.
 */
interface Unit {
  readonly size: number;
  readonly base: string;
  readonly parse: (text: string) => number | undefined;
}
const GIGABYTES: Unit = { size: 1e9, base: "B", parse: parseBytes };

/** The crawl options that have another name or unit in the web forms than on the command line. */
const IN_FORMS: { readonly [F in CrawlField]?: { readonly name: string; readonly unit?: Unit } } = {
  readOnlyPost: { name: "readOnlyPosts" },
  step: { name: "steps" },
  privateNetworks: { name: "private" },
  maxPages: { name: "pages" },
  maxSize: { name: "gigabytes", unit: GIGABYTES },
  maxTime: { name: "hours", unit: { size: 3_600_000, base: "ms", parse: parseDurationMs } },
  maxHostPages: { name: "hostPages" },
  maxHostSize: { name: "hostGigabytes", unit: GIGABYTES },
  delay: { name: "delay", unit: { size: 1_000, base: "ms", parse: parseDurationMs } },
};

const formName = (field: CrawlField): string => IN_FORMS[field]?.name ?? field;
/** The crawl options that have one form control each. The schedule and its time zone use several, and are read separately. */
const PLAIN_FIELDS = CRAWL_FIELDS.filter((field) => field !== "schedule" && field !== "timeZone");
export const CRAWL_FORM_NAMES = PLAIN_FIELDS.map(formName);

/**
 * The crawl options that a form can express. `networks` is only `public` or `private` here, because the form has a checkbox
 * for private networks, and no field for a list of them.
 */
type FormOptions = Omit<CrawlOptions, keyof Scheduled> & Scheduled & { readonly networks: "public" | "private" };

/**
 * Converts the values of a submitted form to the options of a crawl.
 *
 * @param refusal - makes the error that is thrown for an invalid field
 */
export function readCrawlForm(
  values: FormValues,
  refusal: (reason: string) => Error,
  seeds: readonly { readonly url: string }[] = [],
): FormOptions {
  const fields = Object.fromEntries(PLAIN_FIELDS.map((field) => [field, typedText(field, values[formName(field)])]));
  const options = withCrawlFields({}, fields, seeds);
  if ("problem" in options) throw refusal(`${formName(options.field)}: ${options.problem}`);
  return { ...options, ...scheduleOf(values), networks: options.networks === "private" ? "private" : "public" };
}

function typedText(field: CrawlField, value: FormValues[string]): string {
  if (crawlOptionOf(field).shape === "flag") return String(value !== undefined);
  const text = String(value ?? "");
  const unit = IN_FORMS[field]?.unit;
  const isNumber = text.trim() !== "" && Number.isFinite(Number(text));
  return unit !== undefined && isNumber ? `${Math.round(Number(text) * unit.size)}${unit.base}` : text;
}

export function crawlFormValues(options: CrawlOptions): FormValues {
  const finite = (limits: CrawlOptions["limits"] = {}) =>
    Object.fromEntries(Object.entries(limits).filter(([, limit]) => isLimit(limit)));
  const texts = crawlFieldsOf({ ...options, limits: finite(options.limits) });
  const values = PLAIN_FIELDS.map((field) => [formName(field), shownValue(field, texts[field])] as const);
  return { ...Object.fromEntries(values), ...scheduleValues(options) };
}

function shownValue(field: CrawlField, text: string | undefined): FormValues[string] {
  if (crawlOptionOf(field).shape === "flag") return text === "true" ? "on" : undefined;
  const unit = IN_FORMS[field]?.unit;
  if (unit === undefined) return text;
  const amount = unit.parse(text ?? "");
  return isLimit(amount) ? amount / unit.size : undefined;
}
