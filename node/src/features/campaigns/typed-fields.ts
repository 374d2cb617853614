/** Converts between the fields of the forms about campaigns and what the service takes. */
import type { Static, TSchema } from "typebox";
import Value from "typebox/value";
import {
  isLimit,
  type Options,
  OptionsSchema,
  type OwnTerms,
  OwnTermsSchema,
} from "../../contract/campaign-requests.ts";
import { CAMPAIGN_DEFAULTS } from "../../contract/settings/campaign.ts";
import type { CrawlConfig } from "../../contract/settings/crawls.ts";
import type { FormValues } from "../../web/ui/form-controls.ts";
import { filled, type TypedValues, withoutUndefined } from "../../web/ui/typed-values.ts";
import { SCHEDULES, scheduleValues } from "../crawls/forms.ts";
import { linesOf } from "../crawls/options.ts";
import { invalid } from "./errors.ts";

/** The text fields of a form, which may also have files. */
export function fieldsOf(body: unknown): TypedValues {
  const entries = Object.entries(body ?? {});
  return Object.fromEntries(entries.filter((entry): entry is [string, string] => typeof entry[1] === "string"));
}

/** @returns the list in base64 @throws {CampaignError} `CAMPAIGN_INVALID` */
export async function seedsOf(body: unknown): Promise<{ readonly file: string }> {
  const { file } = (body ?? {}) as { readonly file?: unknown };
  const pasted = filled(fieldsOf(body)["seeds"]);
  const uploaded = file instanceof Blob && file.size > 0 ? file : undefined;
  if ((uploaded === undefined) === (pasted === undefined)) throw invalid("either paste the URLs or upload a list");
  const bytes = uploaded === undefined ? Buffer.from(pasted ?? "") : Buffer.from(await uploaded.arrayBuffer());
  return { file: bytes.toString("base64") };
}

/** Drops absent members. @throws {CampaignError} `CAMPAIGN_INVALID` */
export function checked<S extends TSchema>(schema: S, members: object): Static<S> {
  const value: unknown = withoutUndefined(members);
  if (Value.Check(schema, value)) return value;
  const [first] = Value.Errors(schema, value);
  throw invalid(`${first?.instancePath.slice(1) ?? "the form"}: ${first?.message ?? "is invalid"}`);
}

/** @param unit - what one typed unit is in the result, which is rounded */
function amount(fields: TypedValues, name: string, unit = 1): number | undefined {
  const typed = filled(fields[name]);
  if (typed === undefined) return undefined;
  const value = Math.round(Number(typed) * unit);
  if (Number.isSafeInteger(value)) return value;
  throw invalid(`${name}: expected a number`);
}

const ticked = (isTicked: boolean | undefined) => (isTicked === true ? "on" : undefined);
const inUnits = (value: number | undefined, unit: number) => (isLimit(value) ? value / unit : undefined);
const reachesPrivate = ({ networks }: CrawlConfig) => networks !== "public" && networks?.length !== 0;

function limitValues({ pages, bytes, seconds }: OwnTerms["limits"] = {}): FormValues {
  return { pages: inUnits(pages, 1), gigabytes: inUnits(bytes, 1e9), hours: inUnits(seconds, 3_600) };
}

function typedLimits(fields: TypedValues) {
  return {
    pages: amount(fields, "pages"),
    bytes: amount(fields, "gigabytes", 1e9),
    seconds: amount(fields, "hours", 3_600),
  };
}

export function optionValues(crawl: CrawlConfig): FormValues {
  const { scope, browser, depth, exclude = [], hostLimits, delayMs, campaign, session } = crawl;
  return {
    ...{ scope, depth, session, browser: ticked(browser), private: ticked(reachesPrivate(crawl)) },
    linkedPages: ticked(crawl.linkedPages),
    skipControls: ticked(crawl.interact === false),
    ...scheduleValues(crawl),
    ...limitValues(crawl.limits),
    exclude: exclude.join("\n"),
    hostPages: hostLimits?.pages,
    hostGigabytes: inUnits(hostLimits?.bytes, 1e9),
    delay: delayMs / 1_000,
    group: campaign?.group,
    capacity: campaign?.capacity ?? CAMPAIGN_DEFAULTS.capacity,
  };
}

/** @param present - its networks stay unless the checkbox changes, because the form cannot express a list */
export function typedOptions(fields: TypedValues, present?: CrawlConfig): Options {
  const { schedule = "none", cron = "", scope, exclude = "" } = fields;
  const isPrivate = fields["private"] !== undefined;
  const networks = isPrivate ? "private" : "public";
  const preset = Object.entries(SCHEDULES).find(([name]) => name === schedule)?.[1];
  const { pages = null, bytes = null, seconds = null } = typedLimits(fields);
  return checked(OptionsSchema, {
    scope,
    linkedPages: fields["linkedPages"] !== undefined,
    browser: fields["browser"] !== undefined,
    interact: fields["skipControls"] === undefined,
    schedule: schedule === "custom" ? cron.trim() : (preset ?? null),
    timeZone: filled(fields["timeZone"]) ?? null,
    depth: amount(fields, "depth") ?? null,
    exclude: linesOf(exclude),
    hostLimits: { pages: amount(fields, "hostPages"), bytes: amount(fields, "hostGigabytes", 1e9) },
    limits: { pages, bytes, seconds },
    delayMs: amount(fields, "delay", 1_000),
    capacity: amount(fields, "capacity"),
    session: filled(fields["session"]) ?? null,
    group: fields["group"] === undefined ? undefined : (filled(fields["group"]) ?? null),
    networks: present !== undefined && reachesPrivate(present) === isPrivate ? undefined : networks,
  });
}

export function ownTermValues(terms: OwnTerms): FormValues {
  const { capacity = CAMPAIGN_DEFAULTS.capacity, limits, networks = [], browser = true, session } = terms;
  return {
    ...{ capacity, session, networks: networks.join("\n"), browser: ticked(browser) },
    ...limitValues(limits),
    delay: inUnits(terms.minDelayMs, 1_000),
    acceptChanges: ticked(terms.acceptChanges),
    keepAll: ticked(terms.keepAll),
    suspend: ticked(terms.suspend),
  };
}

export function typedOwnTerms(fields: TypedValues): OwnTerms {
  const isTicked = (name: string) => fields[name] !== undefined;
  return checked(OwnTermsSchema, {
    capacity: amount(fields, "capacity"),
    limits: typedLimits(fields),
    minDelayMs: amount(fields, "delay", 1_000),
    networks: linesOf(fields["networks"] ?? ""),
    session: filled(fields["session"]),
    browser: isTicked("browser"),
    acceptChanges: isTicked("acceptChanges"),
    keepAll: isTicked("keepAll"),
    suspend: isTicked("suspend"),
  });
}
