/** Gathers and sends the staff's page of one site. */
import type { FastifyReply } from "fastify";
import { hasRole } from "../../../../archive/caller.ts";
import { addressOfSite, isInSite, parseSite } from "../../../../contract/collections/site-address.ts";
import { type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { siteEntryKey } from "../../../../contract/settings/sites.ts";
import { sendPage } from "../../../../web/responses/send-page.ts";
import { trialOfSite } from "../../trials/views.ts";
import type { FeatureNeeds } from "../needs.ts";
import { type Cells, cellsOf } from "./cells.ts";
import { siteFormPage } from "./record-page.ts";

import { shownRuns } from "./run-captures.ts";
import { placeOf } from "./staff-place.ts";

/**
 * The texts for the inputs of a site's form. Unlike a CSV export, the form shows the start page even if it is the default one.
 */
const formValuesOf = (record: SiteRecord): Cells => ({ ...cellsOf(record), startPage: startUrlOf(record) });

/** `state` is a hidden field, which tells whether the site has been added, removed or kept since the form was opened. */
export function storedValuesOf({ siteRecords }: FeatureNeeds, record: SiteRecord): Cells & { readonly state: string } {
  const isListed = siteRecords.get(record.collection, record) !== undefined;
  return {
    ...formValuesOf(record),
    state: record.isOnTrial === true ? "on trial" : isListed ? "listed" : "not listed",
  };
}

/**
 * Looks up the record of the site whose address the user has typed.
 *
 * @returns the stored record; a blank, unsaved one if the collection does not have the site; or an error message if the text is
 *   not a valid address
 */
export function recordAt({ siteRecords }: FeatureNeeds, collection: string, typed: string): SiteRecord | string {
  const { site, url, problem } = parseSite(typed);
  if (site === undefined) return problem;
  return siteRecords.get(collection, site) ?? { ...site, collection, address: addressOfSite(site), url };
}

export async function sendForm(
  options: FeatureNeeds,
  reply: FastifyReply,
  record: SiteRecord,
  typed: Cells & { readonly trial?: string } = {},
  refusal?: string,
): Promise<FastifyReply> {
  const { settings, siteHistories, callerOf } = options;
  const { collection, host, path, address } = record;
  const key = siteEntryKey(collection, host, path);
  const owners = { sites: settings.get("sites", key)?.owner, siteCare: settings.get("siteCare", key)?.owner };
  const status = (owners.sites ?? owners.siteCare) && siteHistories.statusOf(record);
  const trial = status && trialOfSite(options, record);
  const shown = options.siteRecords.shownTo(callerOf(reply.request), record);
  const start = refusal === undefined ? undefined : parseSite(typed.startPage ?? "").url;
  const page = {
    ...placeOf(options, reply.request, collection, status ? [{ address, status }] : []),
    ...{ record: shown, status, owners, refusal, view: {} },
    foreignStart: start === undefined || isInSite(record, start) ? undefined : start,
    trial,
    runs: await shownRuns(options, reply.request, record, status, trial),
    values: { ...formValuesOf(shown), ...typed },
    stored: storedValuesOf(options, shown),
    asksForTrial: typed.trial !== undefined,
    isAdministrator: hasRole(callerOf(reply.request), "administrator"),
  };
  return sendPage(reply, (language) => siteFormPage(page, language));
}
