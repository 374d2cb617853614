/** Converts a Crawl to the entry that one ArchiveNode gets, within what that allows. Pure. */
import type { ArchiveNode, Crawl } from "@archivestream/crds";
import { quantityBytes } from "@archivestream/kube-runtime/client/quantity.ts";
import {
  type CampaignSetting,
  type CrawlConfig,
  type CrawlProxy,
  DEFAULT_CAMPAIGN_LIMITS,
  entryProblem,
  type Participation,
  patternsProblem,
} from "@archivestream/node/contract";
import { durationMs } from "../../../cluster/duration.ts";
import { timesProblem } from "../../../cluster/schedule.ts";
import { type CrawlRefusal, type Member, type Placement, refusalAt } from "../../../model/crawl-placement.ts";
import { given } from "../../../model/speed-limits.ts";
import { crawlOf, proxyOf, requestsOf } from "../settings/crawls.ts";
import type { CrawlEntry } from "./delivered-crawl.ts";

/** For the ArchiveNode that runs the crawl or owns the campaign. It lacks the lists of `seedsRefs`. */
export function ownerEntry({ spec }: Crawl, placement: Placement, owner: Member): CrawlConfig {
  // `proxy` is only a name here. The ArchiveNode's proxy of that name is used.
  const { proxy: _name, seeds = [], ...fields } = spec;
  const { collection } = owner;
  const crawl = {
    ...crawlOf({ ...fields, name: placement.entryName, collection, seeds }, collection),
    ...requestsOf({ proxy: owner.proxy }),
    ...(spec.suspend === true && { suspend: true }),
  };
  if (placement.kind !== "campaign") return { ...crawl, ...given("title", spec.title) };
  return {
    ...crawl,
    limits: { ...DEFAULT_CAMPAIGN_LIMITS.limits, ...explicitLimits(spec) },
    hostLimits: crawl.hostLimits ?? DEFAULT_CAMPAIGN_LIMITS.hostLimits,
    campaign: campaignOf(spec, placement, owner),
  };
}

function definedOf<T extends object>(fields: T): { [K in keyof T]?: NonNullable<T[K]> } {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;
}

function explicitLimits({ limits = {} }: Crawl["spec"]): Partial<CrawlConfig["limits"]> {
  const { pages, bytes, duration } = limits;
  return definedOf({
    pages,
    bytes: bytes === undefined ? undefined : wholeBytes(bytes),
    seconds: duration === undefined ? undefined : Math.max(1, Math.ceil(durationMs(duration) / 1_000)),
  });
}

const wholeBytes = (amount: string | number): number =>
  Math.min(Number.MAX_SAFE_INTEGER, Math.max(1, Math.ceil(quantityBytes(amount))));

function campaignOf({ assign = [], lease }: Crawl["spec"], placement: Placement, owner: Member): CampaignSetting {
  const { others, invited } = placement;
  const assigned = assign.flatMap(({ site, node, peer }) => {
    const member = [owner, ...others].find(({ name }) => name === node);
    const nodeID = member?.node?.status?.nodeID ?? invited.find(({ name }) => name === peer)?.nodeID;
    return nodeID === undefined ? [] : [[site, nodeID] as const];
  });
  return {
    invite: invitedIds(placement),
    ...given("group", invitedGroup(placement)),
    ...given("capacity", owner.capacity),
    ...(assigned.length > 0 && { assign: Object.fromEntries(assigned) }),
    ...(lease !== undefined && { leaseSeconds: Math.ceil(durationMs(lease) / 1_000) }),
  };
}

export function invitedIds({ owner, others, invited }: Placement): string[] {
  const ofNodes = others.flatMap(({ node, refusal }) => (refusal === undefined && node?.status?.nodeID) || []);
  const ids = new Set([...ofNodes, ...invited.flatMap(({ nodeID }) => nodeID ?? [])]);
  return [...ids].filter((id) => id !== owner?.node?.status?.nodeID).sort();
}

export function invitedGroup({ group }: Placement): string | undefined {
  return group?.refusal === undefined ? group?.name : undefined;
}

/** For an ArchiveNode that takes part in a campaign. The Crawl is the consent to its own changes. */
export function participationEntry(
  { spec }: Crawl,
  { entryName }: Placement,
  { collection, capacity, proxy }: Member,
  ownerID: string,
): Participation {
  const { join, politeness, session, publish, suspend, browser } = spec;
  return {
    name: entryName,
    peer: ownerID,
    campaign: join?.campaign ?? entryName,
    collection,
    acceptChanges: join === undefined || join.acceptChanges === true,
    ...(join === undefined && spec.steps !== undefined && { acceptSteps: true }),
    ...definedOf({ capacity, session, publish, suspend }),
    ...requestsOf({ ...spec, proxy }),
    ...(join && {
      limits: explicitLimits(spec),
      ...(join.privateNetworks !== true && { networks: [] }),
      ...definedOf({ browser, minDelayMs: politeness?.delay === undefined ? undefined : durationMs(politeness.delay) }),
    }),
  };
}

/**
 * Applies `spec.allowInCrawls`. Without `networks`, an entry of the operator could fetch from any address. One that has
 * some gets no further ones.
 */
export function restricted(entry: CrawlEntry, node: ArchiveNode): CrawlEntry {
  const { networks = [], maxBytes, minDelay = "0s", contact, proxies = [] } = node.spec.allowInCrawls ?? {};
  const isOwnProxy = ({ url, credentials }: CrawlProxy) =>
    url === entry.proxy?.url && credentials === entry.proxy.credentials;
  const hasForeignProxy = entry.proxy !== undefined && !proxies.map(proxyOf).some(isOwnProxy);
  const own = {
    networks:
      typeof entry.networks === "object" ? networks.filter((one) => entry.networks?.includes(one)) : [...networks],
    ...given("contact", contact),
    ...((hasForeignProxy || refusalAt(node, entry)) && { suspend: true }),
  };
  const bounds = [entry.limits?.bytes ?? [], maxBytes === undefined ? [] : wholeBytes(maxBytes)].flat();
  const bytes = bounds.length === 0 ? {} : { bytes: Math.min(...bounds) };
  const delayMs = durationMs(minDelay);
  if (!("peer" in entry)) {
    return { ...entry, ...own, limits: { ...entry.limits, ...bytes }, delayMs: Math.max(entry.delayMs, delayMs) };
  }
  return {
    ...entry,
    ...own,
    limits: { ...entry.limits, ...bytes },
    minDelayMs: Math.max(entry.minDelayMs ?? 0, delayMs),
  };
}

const FIELDS: Readonly<Record<string, string>> = {
  delayMs: "politeness.delay",
  networks: "allowInCrawls.networks",
  "proxy.url": "allowInCrawls.proxies[].url",
};

/** An invalid entry would be reported by the ArchiveNode, which the Crawl's author must not affect. */
export function entryRefusal({ spec }: Crawl, entry: CrawlEntry): CrawlRefusal | undefined {
  const ofSchedule = timesProblem(spec);
  if (ofSchedule !== undefined) return { reason: "InvalidSpec", message: `spec.${ofSchedule}` };
  const found =
    "peer" in entry
      ? entryProblem("participations", entry)
      : (entryProblem("crawls", entry) ?? patternsProblem(entry.exclude ?? []));
  if (found === undefined) return undefined;
  const path = found.path
    .slice(1)
    .replace(/\/(\d+)/g, "[$1]")
    .replaceAll("/", ".");
  return { reason: "InvalidSpec", message: `spec.${FIELDS[path] ?? path} is invalid: ${found.problem}` };
}
