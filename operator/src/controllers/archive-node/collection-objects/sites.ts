/**
 * Converts the sites that an ArchiveCollection lists into entries of the node's settings: a public description (`notes`), and
 * private notes and crawl settings (`care`). The author of the ArchiveCollection may describe any site, but a site is crawled
 * only as far as the ArchiveNode allows. Pure.
 */
import {
  addressOfSite,
  DEFAULT_CRAWL_LIMITS,
  DEFAULT_POLITENESS,
  entryProblem,
  hostMatcher,
  namedCaptureOptions,
  PUBLIC_SITE_FIELDS,
  parseSite,
  type SiteCareSetting,
  type SiteFrequency,
  type SiteSetting,
  startUrlOf,
} from "@archivestream/node/contract";
import { durationMs } from "../../../cluster/duration.ts";
import type { CollectionRefusal } from "../../../model/collection-delivery.ts";
import { matchesName } from "../../../model/collections.ts";
import { given } from "../../../model/speed-limits.ts";
import type { EffectiveNode } from "../effective.ts";
import { limitsOf } from "../settings/crawls.ts";
import type { DeclaredObject } from "./declared.ts";

type Item = NonNullable<DeclaredObject["spec"]["siteRecords"]>[number];
type SiteId = Pick<SiteSetting, "collection" | "host" | "path">;
type Note = Omit<NonNullable<DeclaredObject["spec"]["sites"]>[number], "host">;

export interface ObjectSites {
  readonly notes: readonly SiteSetting[];
  readonly care: readonly SiteCareSetting[];
  readonly refusals: readonly CollectionRefusal[];
}

/**
 * The most messages about refused sites that are reported for one ArchiveCollection. The message of a status condition has a
 * limited length, and a list of sites can have the same mistake a thousand times.
 */
const MAX_REFUSALS = 5;

export function objectSites(node: EffectiveNode, collection: string, { spec }: DeclaredObject): ObjectSites {
  const notes = hostNotes(collection, spec);
  const care: SiteCareSetting[] = [];
  const refusals: CollectionRefusal[] = [];
  for (const [index, item] of (spec.siteRecords ?? []).entries()) {
    const { site, url, problem = "the site is listed twice" } = parseSite(item.address);
    if (site === undefined || notes.has(addressOfSite(site))) {
      refusals.push({ reason: "InvalidSpec", message: `spec.siteRecords[${index}] is left out: ${problem}` });
      continue;
    }
    const id = { collection, ...site };
    notes.set(addressOfSite(site), noteOf(id, item));
    if (Object.keys(item).every((field) => field === "address" || isNoteField(field))) continue;
    const entry = careOf(node, id, { url, ...item });
    const refusal = invalidCare(entry, index) ?? forbiddenCrawl(node, entry, item);
    if (refusal !== undefined) refusals.push(refusal);
    care.push(refusal === undefined ? entry : { ...id, ...given("privateNote", item.privateNote) });
  }
  const distinct = new Map(refusals.map((one) => [one.message, one]));
  return { notes: [...notes.values()], care, refusals: [...distinct.values()].slice(0, MAX_REFUSALS) };
}

function hostNotes(collection: string, spec: DeclaredObject["spec"]): Map<string, SiteSetting> {
  const notes = new Map<string, SiteSetting>();
  for (const site of spec.sites ?? []) {
    if (!notes.has(addressOfSite(site))) notes.set(addressOfSite(site), noteOf({ collection, host: site.host }, site));
  }
  return notes;
}

const isNoteField = (field: string): boolean => PUBLIC_SITE_FIELDS.some((one) => one === field);

function noteOf(id: SiteId, note: Note): SiteSetting {
  return { ...id, ...Object.fromEntries(Object.entries(note).filter(([field]) => isNoteField(field))) };
}

function careOf({ spec }: EffectiveNode, id: SiteId, item: Item): SiteCareSetting {
  const { networks = [], maxBytes, minDelay = "0s", contact } = spec.allowInCrawls ?? {};
  const limits = limitsOf(item);
  if (maxBytes !== undefined) limits.bytes = Math.min(limits.bytes, limitsOf({ limits: { bytes: maxBytes } }).bytes);
  const delayMs = durationMs(minDelay);
  return {
    ...id,
    ...given("privateNote", item.privateNote),
    ...given("url", item.url),
    ...(item.frequency && item.frequency !== "Never" && { frequency: item.frequency.toLowerCase() as SiteFrequency }),
    ...given("browser", item.browser),
    ...namedCaptureOptions(item),
    ...given("exclude", item.exclude && [...item.exclude]),
    ...((item.limits !== undefined || limits.bytes < DEFAULT_CRAWL_LIMITS.bytes) && { limits }),
    ...given("ignoreRobots", item.ignoreRobots),
    ...(item.privateNetworks === true && { networks: [...networks] }),
    ...(delayMs > DEFAULT_POLITENESS.delayMs && { delayMs }),
    ...given("contact", contact),
  };
}

function invalidCare(entry: SiteCareSetting, index: number): CollectionRefusal | undefined {
  const found = entryProblem("siteCare", entry);
  if (found === undefined) return undefined;
  const field = found.path.replace(/\/(\d+)/g, "[$1]").replaceAll("/", ".");
  const message = `${addressOfSite(entry)} is not crawled, because spec.siteRecords[${index}]${field} is invalid: ${found.problem}`;
  return { reason: "InvalidSpec", message };
}

/**
 * Returns a refusal if the ArchiveNode does not allow a site's crawl settings. A site that is not crawled on a schedule is
 * checked only if it sets `ignoreRobots` or `privateNetworks`, because a contributor can start a crawl with these by hand.
 */
function forbiddenCrawl(node: EffectiveNode, entry: SiteCareSetting, item: Item): CollectionRefusal | undefined {
  if (entry.frequency === undefined && item.ignoreRobots !== true && item.privateNetworks !== true) return undefined;
  const { allowInCollections, allowInCrawls: { networks = [], ignoreRobots = [] } = {}, capabilities } = node.spec;
  const refused = (what: string, field: string, value: string): CollectionRefusal => ({
    reason: "NotAllowed",
    message: `${what} not crawled, because spec.${field} of ArchiveNode ${node.name} does not list ${value}`,
  });
  if (!matchesName(allowInCollections?.crawls, entry.collection))
    return refused("the sites are", "allowInCollections.crawls", entry.collection);
  if (capabilities?.includes("crawl") === false) return refused("the sites are", "capabilities", "crawl");
  if (item.privateNetworks === true && networks.length === 0)
    return refused("sites with privateNetworks are", "allowInCrawls.networks", "any network");
  const { hostname } = new URL(startUrlOf(entry));
  if (item.ignoreRobots !== true || hostMatcher(ignoreRobots)(hostname)) return undefined;
  return refused(`${addressOfSite(entry)} is`, "allowInCrawls.ignoreRobots", hostname);
}
