/**
 * The operations with which a curator responds to what crawls have found about sites: crawl again, use a browser, follow a
 * move, stop crawling, or accept the state. Another one turns the seeds of a crawl into entries of the list of sites.
 */

import Type from "typebox";
import { requireRole } from "../../../../archive/access.ts";
import type { SiteChange } from "../../../../archive/collections/site-changes.ts";
import type { ChangeAction } from "../../../../archive/edits/audit-log.ts";
import { CrawlError } from "../../../../collect/crawl/errors.ts";
import { failedAddresses } from "../../../../collect/site-care/failed-addresses.ts";
import { addressOfSite, parseSite, SITE_URL, siteFinder } from "../../../../contract/collections/site-address.ts";
import {
  MAX_SITES,
  needsAdministrator,
  type SitePatch,
  type SiteRecord,
} from "../../../../contract/collections/site-record.ts";
import { SITE_FREQUENCIES } from "../../../../contract/settings/site-care.ts";
import { siteEntryKey } from "../../../../contract/settings/sites.ts";
import { crawlName } from "../../../../model/crawls/crawl-requests.ts";
import { lastFindingOf, withAcceptance } from "../../../../model/sites/site-history.ts";
import { SiteStatusSchema, staysCrawled } from "../../../../model/sites/site-status.ts";
import { OperationError } from "../../../../operations/errors.ts";
import { type Call, contributorOf, operationsWith } from "../../../../operations/operation.ts";
import { TypedName } from "../../../curate/collection-settings/schemas.ts";
import type { Services } from "../../../services.ts";
import { changeableCrawl, OF_CONTRIBUTORS } from "../../crawls/permissions.ts";
import { CrawlId } from "../../crawls/schemas.ts";
import type { FeatureNeeds } from "../needs.ts";
import { successorOf } from "../records/address-change.ts";
import { type CarryingNeeds, carryRestrictions } from "../records/carried-restrictions.ts";
import { adoptionRefusal, frequencyOf, sitesOfSeeds } from "./crawl-seeds.ts";
import { evidenceOf } from "./evidence-items.ts";
import { browserSeeds } from "./remembered-browser.ts";
import { noteRunRequests } from "./run-requests.ts";

const operation = operationsWith<FeatureNeeds>();

type Needs = Pick<Services, "siteRecords" | "siteHistories" | "siteRuns"> & CarryingNeeds;
type Records = readonly SiteRecord[];

interface Selection {
  readonly collection: string;
  readonly records: Records;
  readonly withTraps?: boolean | undefined;
}

interface SiteAction {
  /** The last segment of the operation's HTTP path. */
  readonly name: string;
  readonly summary: string;
  readonly description: string;
  /**
   * The name under which the operation is recorded in the audit log. Leave it out if the operation only changes the records
   * of sites, because each such change is logged anyway.
   */
  readonly loggedAs?: ChangeAction;
  /** Applies the action to the selected sites, and returns those that it has changed or added. */
  readonly run: (needs: Needs, selection: Selection, call: Call) => Promise<Records>;
}

const addresses = (description: string) => Type.Array(Type.String(), { description });

const SELECTED = {
  collection: TypedName,
  sites: Type.Array(Type.String(SITE_URL), { minItems: 1, maxItems: MAX_SITES, description: "Their addresses" }),
};
const CrawlRequest = Type.Object({
  ...SELECTED,
  withTraps: Type.Optional(Type.Boolean({ description: "This run also fetches the tool pages that runs skip" })),
});

function onSites({ name, summary, description, loggedAs: action, run }: SiteAction) {
  return operation({
    summary,
    description,
    // Only a crawl takes the optional field.
    input: (name === "crawl" ? CrawlRequest : Type.Object(SELECTED)) as typeof CrawlRequest,
    output: Type.Object({ sites: addresses("The addresses of the sites that were changed or added") }),
    ...contributorOf("collection"),
    maxInputBytes: 8 * 1024 ** 2,
    run: async (needs, { collection, sites, withTraps }, call) => {
      const found = sites.map((address, at) => recordAt(needs, collection, address, `/sites/${at}`));
      const records = [...new Map(found.map((record) => [record.address, record])).values()];
      const changed = await run(needs, { collection, records, withTraps }, call);
      return { sites: [...new Set(changed.map(({ address }) => address))] };
    },
    audit: ({ collection }, { sites: [first, ...more] }) =>
      action && first ? { action, collection, subject: more[0] ? `${first} (+${more.length})` : first } : undefined,
    http: `POST /api/v1/collections/:collection/site-records/${name}`,
  });
}

export function recordAt({ siteRecords }: Needs, collection: string, address: string, field: string): SiteRecord {
  const { site, problem } = parseSite(address);
  if (site === undefined) throw new OperationError("BAD_PARAMETERS", { field, problem });
  const record = siteRecords.get(collection, site);
  if (record === undefined) throw new OperationError("ENTRY_UNKNOWN", { noun: "site", name: addressOfSite(site) });
  return record;
}

async function save(
  { siteRecords, changes }: Needs,
  collection: string,
  wanted: readonly SiteChange[],
  { author, caller }: Call,
): Promise<Records> {
  const effects = await siteRecords.change(collection, wanted, { author, caller, changes });
  return effects.flatMap(({ before, after, changed }) => (before === undefined || changed.length > 0 ? after : []));
}

const onAll = (records: Records, set: SitePatch): readonly SiteChange[] => records.map((site) => ({ site, set }));

async function requestRuns(needs: Needs, { collection, records, withTraps }: Selection, call: Call): Promise<Records> {
  if (!needs.siteRuns.crawlsInto(collection)) throw new CrawlError("COLLECTION_UNKNOWN", { collection });
  if (records.some(needsAdministrator)) requireRole(call.caller, "administrator");
  await noteRunRequests(needs, records, call.author, withTraps);
  return records;
}

const isCrawled = (histories: Needs["siteHistories"], record: SiteRecord | undefined): boolean =>
  record !== undefined && staysCrawled(record, histories.of(record));

/** For a site that has moved: the changes that stop its crawls, and that add a site at the new address. */
function followed(needs: Needs, record: SiteRecord): readonly [SiteChange, SiteChange] {
  const history = needs.siteHistories.of(record);
  const target = parseSite(history.runs[0]?.movedTo ?? "");
  const hasMoved = lastFindingOf(history).state === "moved";
  if (!hasMoved || target.site === undefined) {
    const reason = hasMoved ? target.problem : "its last crawl found no new address";
    throw new OperationError("BAD_ADDRESS", { problem: `${record.address} cannot be followed: ${reason}` });
  }
  const owner = needs.settings.get("sites", siteEntryKey(record.collection, record.host, record.path))?.owner ?? "user";
  const relation = owner === "user" && { continuesAt: { address: addressOfSite(target.site) } };
  return [
    { site: record, set: { frequency: "never", ...relation } },
    successorOf(needs, record, target, record.frequency ?? "once"),
  ];
}

export const SITE_CARE_OPERATIONS = {
  "site-state": operation.readOnly({
    summary: "The state of a site, with its evidence",
    input: Type.Object({ collection: TypedName, address: Type.String({ ...SITE_URL, description: "Of the site" }) }),
    output: Type.Object({
      ...SiteStatusSchema.properties,
      evidence: Type.String({ description: "One sentence" }),
      failedAddresses: Type.Optional(
        Type.Array(Type.Object({ url: Type.String(), status: Type.Integer() }), {
          description: "If the last run lacks resources: its first pages and resources that answered with an error",
        }),
      ),
    }),
    ...contributorOf("collection"),
    run: async (needs, { collection, address }, { caller, signal }) => {
      const record = recordAt(needs, collection, address, "/address");
      const status = needs.siteHistories.statusOf(record);
      const run = status.lastRun;
      const lacks = run !== undefined && run.failedResources + run.missingResources > 0;
      const failed = lacks && (await failedAddresses(needs.readerFor(caller).view(collection), record, run, signal));
      const named = failed && { failedAddresses: failed.map(({ url, status }) => ({ url, status })) };
      return { ...status, evidence: evidenceOf(status, "en"), ...named };
    },
    http: "GET /api/v1/collections/:collection/site-records/state",
  }),
  "site-crawl": onSites({
    name: "crawl",
    summary: "Crawl sites now",
    description: "They go before the sites that are due, whatever their frequency.",
    loggedAs: "crawl-site",
    run: requestRuns,
  }),
  "site-use-browser": onSites({
    name: "use-browser",
    summary: "Crawl sites with a browser",
    description: "Their records remember it, and a run begins now.",
    loggedAs: "crawl-site",
    run: async (needs, selection, call) => {
      await needs.siteRuns.checkBrowser();
      await save(needs, selection.collection, onAll(selection.records, { browser: true }), call);
      return requestRuns(needs, selection, call);
    },
  }),
  "site-follow": onSites({
    name: "follow",
    summary: "Follow sites that have moved",
    description:
      "Each new address becomes a site with the same description. The old one continues at it, and is no longer crawled.",
    run: async (needs, { collection, records }, call) => {
      const pairs = records.map((one) => followed(needs, one));
      for (const [{ site: old }, { site }] of pairs)
        await carryRestrictions(needs, { ...old, collection }, site, call.author);
      const wanted = [...pairs.map(([old]) => old), ...pairs.map(([, next]) => next)];
      const distinct = [...Map.groupBy(wanted, ({ site }) => addressOfSite(site)).values()];
      return save(
        needs,
        collection,
        distinct.flatMap(([first]) => first ?? []),
        call,
      );
    },
  }),
  "site-stop": onSites({
    name: "stop",
    summary: "Stop crawling sites",
    description: "Sets their frequency to `never`, and ends their runs. Records and captures stay.",
    loggedAs: "stop-site",
    run: async (needs, { collection, records }, call) => [
      ...(await save(needs, collection, onAll(records, { frequency: "never" }), call)),
      ...(await needs.siteHistories.update(
        records,
        (history) => (history.requestedMs === undefined ? history : { ...history, requestedMs: undefined }),
        call.author,
      )),
    ],
  }),
  "site-accept": onSites({
    name: "accept",
    summary: "Accept the state of sites",
    description: "They are still crawled, and need a person again only when a run finds something else.",
    loggedAs: "accept-site",
    run: ({ siteHistories }, { records }, { author }) => siteHistories.update(records, withAcceptance, author),
  }),
  "crawl-to-sites": operation({
    ...OF_CONTRIBUTORS,
    summary: "Turn the seeds of a crawl into sites",
    description: "The crawl loses its schedule. Sites that are already crawled keep their settings.",
    input: Type.Object({
      id: CrawlId,
      frequency: Type.Optional(
        Type.Enum(SITE_FREQUENCIES, { description: "Default: the nearest to the crawl's schedule, or `never`" }),
      ),
    }),
    output: Type.Object({ collection: Type.String(), sites: addresses("The addresses of the seeds' sites") }),
    run: async (needs, { id, ...input }, call) => {
      const { crawls, siteRecords, siteHistories, changes } = needs;
      const crawl = await changeableCrawl(needs, id, "schedule", call.caller, call.isLocal);
      const { collection, settings } = crawl;
      const reason = adoptionRefusal(crawl);
      if (reason !== undefined) throw new CrawlError("CHANGE_REFUSED", { reason });
      if (!needs.siteRuns.crawlsInto(collection)) throw new CrawlError("COLLECTION_UNKNOWN", { collection });
      const frequency = input.frequency ?? frequencyOf(crawl, Date.now());
      const all = sitesOfSeeds(settings, frequency);
      const { patched } = await browserSeeds(needs, crawl, call.signal);
      const inBrowser = new Set(patched.map(siteFinder(all.map(({ site }) => site))));
      const wanted = all
        .filter(({ site }) => !isCrawled(siteHistories, siteRecords.get(collection, site)))
        .map(({ site, set }) => ({ site, set: inBrowser.has(site) ? { ...set, browser: true } : set }));
      const atMs = crawl.isOver ? crawl.begunMs : Date.now();
      // Each new site first gets a history that says when this crawl last covered it, and only then its record. A site with a
      // record but no history counts as never crawled, and would be crawled at once.
      if (atMs !== undefined && siteRecords.plan(collection, wanted, call.caller).every(({ problem }) => !problem)) {
        const sites = wanted.map(({ site }) => ({ ...site, collection }));
        await siteHistories.update(sites, (history) => ({ ...history, crawled: { atMs, frequency } }), call.author);
      }
      await save(needs, collection, wanted, call);
      if (settings.schedule !== undefined) await crawls.change(id, { action: "schedule" }, call.author);
      // An idle crawl is also stopped. Without a schedule it is a one-time crawl, which would begin at once if it has not yet
      // run with its present settings.
      if (crawl.isOver) await crawls.change(id, { action: "stop" }, call.author);
      await changes.record(call.author, { action: "crawl-to-sites", collection, subject: crawlName(crawl) });
      return { collection, sites: all.map(({ site }) => addressOfSite(site)) };
    },
    audit: "by-service",
    http: "POST /api/v1/crawls/:id/to-sites",
  }),
};
