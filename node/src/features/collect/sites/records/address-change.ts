/**
 * Gives a site another address. The record of the old address stays and continues at the new one, so that its permanent link
 * keeps working. A site of which nothing was published is replaced instead.
 */

import type { SiteChange } from "../../../../archive/collections/site-changes.ts";
import { addressOfSite, plainHost, type Site } from "../../../../contract/collections/site-address.ts";
import { continuationText } from "../../../../contract/collections/site-continuation.ts";
import { PUBLIC_SITE_FIELDS, type SiteRecord } from "../../../../contract/collections/site-record.ts";
import { siteEntryKey } from "../../../../contract/settings/sites.ts";
import { staysCrawled } from "../../../../model/sites/site-status.ts";
import { OperationError } from "../../../../operations/errors.ts";
import type { Call } from "../../../../operations/operation.ts";
import { noteRunRequests } from "../care/run-requests.ts";
import type { FeatureNeeds } from "../needs.ts";
import { carryRestrictions } from "./carried-restrictions.ts";

export interface NewAddress {
  readonly site: Site;
  readonly url: string;
  /** The private networks stay allowed on another host. Storing such a record needs an administrator. */
  readonly keepNetworks?: boolean | undefined;
}

export interface AddressChange {
  readonly address: string;
  readonly result: "continued" | "replaced" | "same-site";
}

type Needs = Pick<FeatureNeeds, "siteRecords" | "siteHistories">;

const refusal = (problem: string) => new OperationError("BAD_PARAMETERS", { field: "/to", problem });

/**
 * The change that adds the site at its new address, with its description and crawl settings. Ignoring robots.txt and scripted
 * browser steps are not carried over, because an administrator allowed them only for the old address.
 */
export function successorOf(
  { siteRecords, siteHistories }: Needs,
  record: SiteRecord,
  { site, url, keepNetworks }: NewAddress,
  frequency: SiteRecord["frequency"],
): SiteChange {
  const known = siteRecords.get(record.collection, site);
  const isBack = known !== undefined && siteRecords.leadsTo(known, record);
  const reopened = isBack ? { continuesAt: null } : {};
  // Nothing of a site on trial may reach a listed one, whose record is public.
  if (known !== undefined && (record.isOnTrial || staysCrawled(known, siteHistories.of(known))))
    return { site, set: reopened };
  const { ignoreRobots: _ignoreRobots, steps: _steps, continuesAt: _continuesAt, networks, ...kept } = record;
  // By default, private networks stay allowed only on the same host, because whoever controls the old site chooses the new address, and
  // could point it into the archive's own network.
  const allowed = keepNetworks || plainHost(site.host) === plainHost(record.host) ? { networks } : {};
  // A site that returns to an earlier address brings its present description along.
  const described = isBack ? Object.fromEntries(PUBLIC_SITE_FIELDS.map((name) => [name, record[name] ?? null])) : {};
  const { continuesAt: _unchanged, ...own } = known ?? {};
  return {
    site,
    set: { ...kept, ...allowed, url, ...own, ...described, ...reopened, frequency },
    isOnTrial: record.isOnTrial,
    isHeld: record.isHeld,
  };
}

/** What `changeAddress` would do. @throws {SettingsError | OperationError} if the address cannot be changed */
export async function plannedResult(
  needs: FeatureNeeds,
  record: SiteRecord,
  { site }: NewAddress,
  { caller, signal }: Pick<Call, "caller" | "signal">,
): Promise<AddressChange["result"]> {
  const { siteRecords, settings } = needs;
  for (const kind of ["sites", "siteCare"] as const)
    settings.checkOwner(kind, siteEntryKey(record.collection, record.host, record.path));
  if (addressOfSite(site) === record.address) return "same-site";
  if (record.continuesAt !== undefined && record.continuesAt.collection === undefined)
    throw refusal(`this site continues at ${continuationText(record.continuesAt)}: change the address of that site`);
  const known = siteRecords.get(record.collection, site);
  if (known && siteRecords.shownTo(caller, known).continuesAt && !siteRecords.leadsTo(known, record))
    throw refusal(`${known.address} continues at another address: use that one, or clear "continues at" there`);
  if (record.isOnTrial) return "replaced";
  if (known?.isOnTrial) throw refusal(`${known.address} is on trial: keep its trial or remove it first`);
  const isNeeded = record.continuesAt !== undefined || siteRecords.isFixedTarget(record);
  return isNeeded || (await mayBePublished(needs, record, signal)) ? "continued" : "replaced";
}

/** Whether the site has or had a permanent link. In doubt it has, because keeping a record loses nothing. */
async function mayBePublished(
  { unrestricted: { siteList }, siteHistories }: FeatureNeeds,
  record: SiteRecord,
  signal: AbortSignal,
): Promise<boolean> {
  const { collection, address } = record;
  await siteList.settled(collection, signal);
  const { site, isUpdating } = await siteList.find(collection, address, signal);
  if (site !== undefined) return true;
  const { lastGood, round, runs } = siteHistories.of(record);
  const usage = await siteList.usage(collection, undefined, signal);
  const amount = usage.sites.get(address);
  const gotNoPage = round > 0 && lastGood === undefined && runs.every(({ problem, movedTo }) => problem ?? movedTo);
  if (gotNoPage && record.unlisted !== true) return false;
  return (amount?.captures ?? 0) > 0 || ((isUpdating || usage.isUpdating) && (amount === undefined || round > 0));
}

export async function changeAddress(
  needs: FeatureNeeds,
  record: SiteRecord,
  to: NewAddress,
  { author, caller, signal }: Call,
): Promise<AddressChange> {
  const { siteRecords, siteHistories, changes } = needs;
  const { collection } = record;
  const address = addressOfSite(to.site);
  const result = await plannedResult(needs, record, to, { caller, signal });
  const curator = { author, caller, changes };
  const history = siteHistories.of(record);
  if (result === "same-site") await siteRecords.change(collection, [{ site: record, set: { url: to.url } }], curator);
  else {
    const next = startingAt(successorOf(needs, record, to, record.frequency), to.url);
    const old: SiteChange = { site: record, set: { frequency: "never", continuesAt: { address } } };
    await carryRestrictions(needs, record, to.site, author);
    if (result === "replaced") await siteRecords.replace(record, next, curator);
    else await siteRecords.change(collection, [old, next], curator);
    if (history.requestedMs !== undefined)
      await siteHistories.update([record], (last) => ({ ...last, requestedMs: undefined }), author);
  }
  const successor = siteRecords.get(collection, to.site);
  const wasCrawled = record.frequency !== undefined || history.round > 0 || history.requestedMs !== undefined;
  // A new site on trial is tried without a request.
  const needsRun = successor?.isOnTrial ? result === "same-site" : wasCrawled;
  if (successor !== undefined && needsRun && siteRecords.mayCrawl(successor, caller))
    await noteRunRequests(needs, [successor], author);
  return { address, result };
}

const startingAt = (change: SiteChange, url: string): SiteChange =>
  change.set.url === undefined ? change : { ...change, set: { ...change.set, url } };
