/** Converts between the fields of the forms about campaigns and what the service takes. */

import type { Static, TSchema } from "typebox";
import Value from "typebox/value";
import { CAMPAIGN_DEFAULTS } from "../../../contract/settings/campaign.ts";
import {
  byOption,
  CAPTURE_BOUNDS,
  CAPTURE_SWITCHES,
  namedCaptureOptions,
} from "../../../contract/settings/capture-options.ts";
import type { CrawlConfig } from "../../../contract/settings/crawls.ts";
import { type Options, OptionsSchema, type OwnTerms, OwnTermsSchema } from "../../../model/crawls/campaign-requests.ts";
import type { FormValues } from "../../../web/ui/form-controls.ts";
import { filled, type TypedValues, withoutUndefined } from "../../../web/ui/typed-values.ts";
import { crawlFormValues, readCrawlForm } from "../crawls/form-values.ts";
import { linesOf } from "../crawls/options.ts";
import { invalid } from "./errors.ts";

/** The text fields of a form, which may also have files. */
export function fieldsOf(body: unknown): TypedValues {
  const entries = Object.entries(body ?? {});
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => typeof entry[1] === "string"));
}

/** @returns the list in base64 @throws {CampaignError} `CAMPAIGN_INVALID` */
export async function seedsOf(body: unknown): Promise<{ readonly file: string; readonly encoding?: string }> {
  const { file } = (body ?? {}) as { readonly file?: unknown };
  const pasted = filled(fieldsOf(body)["seeds"]);
  const uploaded = file instanceof Blob && file.size > 0 ? file : undefined;
  if ((uploaded === undefined) === (pasted === undefined)) throw invalid("either paste the URLs or upload a list");
  const bytes = uploaded === undefined ? Buffer.from(pasted ?? "") : Buffer.from(await uploaded.arrayBuffer());
  const encoding = filled(fieldsOf(body)["encoding"]);
  return { file: bytes.toString("base64"), ...(encoding && { encoding }) };
}

/** Drops absent members. @throws {CampaignError} `CAMPAIGN_INVALID` */
export function checked<S extends TSchema>(schema: S, members: object): Static<S> {
  const value: unknown = withoutUndefined(members);
  if (Value.Check(schema, value)) return value;
  const [first] = Value.Errors(schema, value);
  throw invalid(`${first?.instancePath.slice(1) ?? "the form"}: ${first?.message ?? "is invalid"}`);
}

function capacityOf(fields: TypedValues): number | undefined {
  const typed = filled(fields["capacity"]);
  return typed === undefined ? undefined : Number(typed);
}

const ticked = (isTicked: boolean | undefined) => (isTicked === true ? "on" : undefined);

export function optionValues(crawl: CrawlConfig): FormValues {
  const { group, capacity = CAMPAIGN_DEFAULTS.capacity } = crawl.campaign ?? {};
  return { ...crawlFormValues({ networks: "private", ...crawl }), group, capacity };
}

/** @param present - its networks stay unless the checkbox changes, because the form cannot express a list */
export function typedOptions(fields: TypedValues, present?: CrawlConfig): Options {
  const options = readCrawlForm(fields, invalid);
  const { scope, browser, interact, hostLimits = {}, delayMs, exclude = [] } = options;
  const { schedule = null, timeZone = null, session = null } = options;
  const keepsNetworks =
    present !== undefined && optionValues(present)["private"] === ticked(options.networks === "private");
  return checked(OptionsSchema, {
    scope,
    ...namedCaptureOptions(options, CAPTURE_SWITCHES),
    ...{ browser, interact, hostLimits, delayMs, exclude, schedule, timeZone },
    ...byOption(CAPTURE_BOUNDS, (name) => options[name] ?? null),
    session,
    ...((options.publish || present?.publish) && { publish: options.publish }),
    limits: { pages: null, bytes: null, seconds: null, ...options.limits },
    capacity: capacityOf(fields),
    group: fields["group"] === undefined ? undefined : (filled(fields["group"]) ?? null),
    networks: keepsNetworks ? undefined : options.networks,
  });
}

export function ownTermValues(terms: OwnTerms): FormValues {
  const { capacity = CAMPAIGN_DEFAULTS.capacity, networks = [], minDelayMs, ...options } = terms;
  return {
    ...crawlFormValues({ browser: true, ...options, ...(minDelayMs !== undefined && { delayMs: minDelayMs }) }),
    capacity,
    networks: networks.join("\n"),
    acceptChanges: ticked(terms.acceptChanges),
    keepAll: ticked(terms.keepAll),
    suspend: ticked(terms.suspend),
  };
}

export function typedOwnTerms(fields: TypedValues): OwnTerms {
  const isTicked = (name: string) => fields[name] !== undefined;
  const { limits = {}, delayMs, session, publish, browser } = readCrawlForm(fields, invalid);
  return checked(OwnTermsSchema, {
    ...{ limits, session, browser },
    ...(publish === true && { publish }),
    capacity: capacityOf(fields),
    minDelayMs: delayMs,
    networks: linesOf(fields["networks"] ?? ""),
    acceptChanges: isTicked("acceptChanges"),
    keepAll: isTicked("keepAll"),
    suspend: isTicked("suspend"),
  });
}
