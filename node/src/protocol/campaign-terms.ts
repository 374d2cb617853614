/** Compares the terms of a campaign. Owners and participants must agree on what needs approval. Pure. */

import { isDeepStrictEqual } from "node:util";
import { byOption, CAPTURE_OPTIONS, type CaptureOption, fetchesMore } from "../contract/settings/capture-options.ts";
import { asTerms, optionsInTerms } from "../model/crawls/capture-terms.ts";
import type { CampaignTerms } from "./campaign.ts";

const SCOPES = ["Page", "Prefix", "Host", "Domain"];
const NO_LIMIT = Number.POSITIVE_INFINITY;
const isHigher = (before = NO_LIMIT, after = NO_LIMIT): boolean => after > before;

type Comparison = (before: CampaignTerms, after: CampaignTerms) => boolean;

function isOptionWider(name: CaptureOption): Comparison {
  return (before, after) => fetchesMore(name, optionsInTerms(before), optionsInTerms(after));
}

const IS_WIDER: Readonly<Record<keyof CampaignTerms, Comparison>> = {
  collection: (before, after) => after.collection !== before.collection,
  scope: (before, after) => SCOPES.indexOf(after.scope) > SCOPES.indexOf(before.scope),
  ...asTerms(byOption(CAPTURE_OPTIONS, isOptionWider)),
  exclude: ({ exclude = [] }, after) => exclude.some((pattern) => after.exclude?.includes(pattern) !== true),
  steps: (before, { steps = [] }) => steps.length > 0 && !isDeepStrictEqual(steps, before.steps),
  interact: (before, after) => before.interact === false && after.interact !== false,
  schedule: (before, { schedule }) => schedule !== undefined && schedule !== before.schedule,
  time_zone: (before, after) => after.schedule !== undefined && after.time_zone !== before.time_zone,
  limits: ({ limits }, after) =>
    (["pages", "bytes", "seconds"] as const).some((name) => after.limits[name] > limits[name]),
  host_limits: (before, after) =>
    (["pages", "bytes"] as const).some((name) => isHigher(before.host_limits?.[name], after.host_limits?.[name])),
  delay_ms: (before, after) => after.delay_ms < before.delay_ms,
  per_host: (before, after) => after.per_host > before.per_host,
};
const NAMES = Object.keys(IS_WIDER) as readonly (keyof CampaignTerms)[];

/** The terms by which more would be fetched than before, or something else, or faster. */
export function widenedTerms(before: CampaignTerms, after: CampaignTerms): readonly (keyof CampaignTerms)[] {
  return NAMES.filter((name) => IS_WIDER[name](before, after));
}

/** A term of a later version may restrict what is fetched. */
export const hasUnknownTerms = (terms: CampaignTerms): boolean =>
  Object.keys(terms).some((name) => !Object.hasOwn(IS_WIDER, name));
