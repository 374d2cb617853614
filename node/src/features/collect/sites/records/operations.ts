/**
 * The operations with which the staff reads, changes and removes the records of sites. A record is one entry in a
 * collection's list of websites, with the site's description and crawl settings.
 */

import Type, { type Static } from "typebox";
import { hasRole } from "../../../../archive/caller.ts";
import type { SiteChange } from "../../../../archive/collections/site-changes.ts";
import { SettingsError } from "../../../../archive/errors.ts";
import { addressOfSite, parseSite, SITE_URL, type Site } from "../../../../contract/collections/site-address.ts";
import { MAX_SITES, type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { siteEntryKey } from "../../../../contract/settings/sites.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { type Call, contributorOf, operationsWith } from "../../../../operations/operation.ts";
import { entryRemoved } from "../../../../operations/preview.ts";
import { wireSites } from "../../../../protocol/record-sites.ts";
import { TypedName } from "../../../curate/collection-settings/schemas.ts";
import type { FeatureNeeds } from "../needs.ts";
import { changeAddress } from "./address-change.ts";
import { Address, ChangeCounts, RecordChange, ShownRecord } from "./schemas.ts";

const operation = operationsWith<FeatureNeeds>();

const PATH = "/api/v1/collections/:collection/site-records";
const MANY = { minItems: 1, maxItems: MAX_SITES };
const IN_BULK = { maxInputBytes: 16 * 1024 ** 2, timeoutMs: 60_000 };

/**
 * Parses the address of a site as a user has typed it, and throws if it is invalid.
 *
 * @param path - the input field that the error names, such as `/addresses/0`
 */
function typedSite(text: string, path: string): { readonly site: Site; readonly url: string } {
  const parsed = parseSite(text);
  if (parsed.problem !== undefined)
    throw new SettingsError("INVALID", { kind: "sites", path, problem: parsed.problem });
  return parsed;
}

const sitesAt = (addresses: readonly string[]) => addresses.map((one, at) => typedSite(one, `/addresses/${at}`).site);

export function knownRecord({ siteRecords }: FeatureNeeds, collection: string, address: string): SiteRecord {
  const { site } = typedSite(address, "/address");
  const record = siteRecords.get(collection, site);
  if (record === undefined) throw new OperationError("ENTRY_UNKNOWN", { noun: "site", name: addressOfSite(site) });
  return record;
}

function shownRecord(record: SiteRecord, { caller }: Call): Static<typeof ShownRecord> {
  const { collection: _a, host: _b, path: _c, delayMs: _d, contact: _e, steps, ...fields } = record;
  return {
    ...fields,
    url: startUrlOf(record),
    frequency: record.frequency ?? "never",
    // Only administrators see the steps, the scripted actions of the crawl's browser, because a step may type a password.
    ...(steps && hasRole(caller, "administrator") && { steps }),
  };
}

export const SITE_RECORD_OPERATIONS = {
  "site-record-list": operation.readOnly({
    summary: "The records of a collection's sites, with their private fields",
    input: Type.Object({ collection: TypedName, address: Type.Optional(Address) }),
    description: "With `address`, only that site.",
    output: Type.Array(ShownRecord),
    ...contributorOf("collection"),
    run: async ({ siteRecords }, { collection, address }, call) => {
      const shown = (record: SiteRecord) => shownRecord(siteRecords.shownTo(call.caller, record), call);
      if (address === undefined) return siteRecords.list(collection).map(shown);
      const record = siteRecords.get(collection, typedSite(address, "/address").site);
      return record === undefined ? [] : [shown(record)];
    },
    http: { route: `GET ${PATH}`, list: { name: "sites", keyOf: ({ address }: { address: string }) => address } },
  }),
  "site-record-change": operation({
    summary: "Add sites, or change fields of their records",
    description:
      "Makes all changes or none. An absent field stays as it is. An empty text or list clears a field, and `null` clears a number or `continuesAt`.",
    input: Type.Object({
      collection: TypedName,
      sites: Type.Array(RecordChange, { ...MANY, description: "One item for each site" }),
      trial: Type.Optional(Type.Boolean({ description: "New sites are added as a trial" })),
    }),
    output: ChangeCounts,
    ...contributorOf("collection"),
    ...IN_BULK,
    run: async ({ siteRecords, settings, changes }, { collection, sites, trial }, { author, caller }) => {
      const wanted = sites.map(({ address, isOnTrial: _isOnTrial, isHeld: _isHeld, ...set }, at): SiteChange => {
        const { site, url } = typedSite(address, `/sites/${at}/address`);
        const before = siteRecords.get(collection, site);
        const isFirstCrawl = (before?.url ?? before?.frequency) === undefined && (set.frequency ?? "never") !== "never";
        const namesStart = before === undefined || (isFirstCrawl && address !== before.address);
        return { site, set: namesStart ? { url, ...set } : set, ...(trial && { isOnTrial: true }) };
      });
      const effects = await siteRecords.change(collection, wanted, { author, caller, changes });
      const known = effects.filter(({ before }) => before !== undefined);
      const changed = known.filter((effect) => effect.changed.length > 0).length;
      const notForMirrors = wireSites(settings.list("sites"), collection).omitted_sites ?? 0;
      return { added: effects.length - known.length, changed, unchanged: known.length - changed, notForMirrors };
    },
    audit: "by-service",
    http: `PATCH ${PATH}`,
  }),
  "site-change-address": operation({
    summary: "Change the address of a site",
    description:
      "The old address keeps its permanent link, and continues at the new one. If nothing was published under it, it is removed.",
    input: Type.Object({
      collection: TypedName,
      address: Address,
      to: Type.String({ ...SITE_URL, description: "The new address" }),
      keepNetworks: Type.Optional(
        Type.Boolean({ description: "Its private networks stay allowed on another host. Only for administrators" }),
      ),
    }),
    output: Type.Object({
      address: Type.String({ description: "The site's address now" }),
      result: Type.Enum(["continued", "replaced", "same-site"], {
        type: "string",
        description: "`replaced`: the old record was removed. `same-site`: only the start page has changed",
      }),
    }),
    ...contributorOf("collection"),
    run: (needs, { collection, address, to, keepNetworks }, call) =>
      changeAddress(needs, knownRecord(needs, collection, address), { ...typedSite(to, "/to"), keepNetworks }, call),
    audit: "by-service",
    http: `POST ${PATH}/change-address`,
  }),
  "site-record-remove": operation({
    summary: "Remove sites from the list",
    description: "They are no longer crawled, and lose their descriptions. Their captures stay.",
    input: Type.Object({
      collection: TypedName,
      addresses: Type.Array(Address, { ...MANY, description: "The sites" }),
    }),
    output: Type.Object({ removed: Type.Integer({ description: "Sites that were in the list" }) }),
    ...contributorOf("collection"),
    ...IN_BULK,
    run: async ({ siteRecords, changes }, { collection, addresses }, { author, caller }) => ({
      removed: (await siteRecords.remove(collection, sitesAt(addresses), { author, caller, changes })).length,
    }),
    preview: async ({ siteRecords, settings }, { collection, addresses }) => {
      const records = sitesAt(addresses).flatMap((site) => siteRecords.get(collection, site) ?? []);
      for (const { host, path } of records) {
        for (const kind of ["sites", "siteCare"] as const)
          settings.checkOwner(kind, siteEntryKey(collection, host, path));
      }
      const [first, ...others] = new Set(records.map(({ address }) => address));
      if (first === undefined) return { canUndo: true };
      return entryRemoved(others.length === 0 ? `the record of ${first}` : `the records of ${others.length + 1} sites`);
    },
    audit: "by-service",
    http: `POST ${PATH}/remove`,
  }),
};
