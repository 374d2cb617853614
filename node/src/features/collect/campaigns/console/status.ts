/** Puts together what pages, commands and the HTTP API show of a campaign and an invitation, without secrets. Pure. */

import { shortId } from "../../../../contract/identity/peer-name.ts";
import type { PresentNodeId } from "../../../../contract/identity/present-id.ts";
import { CAMPAIGN_DEFAULTS, CAMPAIGN_LIMITS } from "../../../../contract/settings/campaign.ts";
import { OWN_TERMS, type OwnTerms } from "../../../../model/crawls/campaign-requests.ts";
import type { CampaignProgress } from "../../../../model/crawls/campaign-view.ts";
import type { CampaignStatus, Offers } from "../../../../protocol/campaign-status.ts";
import type { CampaignOffer, ListedCampaign } from "../campaign-service.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";

/** @returns `undefined` for an archive that is not known here */
type KnownName = (nodeId: string) => string | undefined;

export interface StatusParts {
  readonly knownName: KnownName;
  readonly nodeId: () => PresentNodeId;
  /** Node ids of the other members of a group. */
  readonly membersOf: (group: string) => readonly string[];
  readonly isTrusted: (nodeId: string) => boolean;
}

export function statusOf(
  listed: ListedCampaign,
  progress: CampaignProgress | undefined,
  parts: StatusParts,
): CampaignStatus {
  const [{ knownName }, self] = [parts, parts.nodeId()];
  const group = groupOf(listed, parts);
  const leftOut = (group?.leftOut ?? []).map(({ nodeId }) => [nodeId, knownName(nodeId) ?? shortId(nodeId)] as const);
  const { name, role, entryOwner, ref, collection, participation, held, pending, problem } = listed;
  const own = held?.role === "owner" ? held.crawl.campaign : participation;
  return {
    ...{ name, role, managedBy: entryOwner, self, owner: ref.owner, campaign: ref.campaign, collection },
    capacity: own?.capacity ?? CAMPAIGN_DEFAULTS.capacity,
    ...(participation && { ownTerms: ownTermsOf(participation) }),
    ...(problem !== undefined && { problem }),
    ...(held?.ended && { ended: held.ended }),
    ...(held && { definition: definitionOf(held) }),
    ...(pending && { pending: { ...pending, terms: [...pending.terms] } }),
    ...(progress && { progress }),
    ...(group && { group }),
    names: { ...Object.fromEntries(leftOut), ...namesOf(listed, progress, knownName) },
  };
}

function groupOf({ held }: ListedCampaign, { membersOf, isTrusted }: StatusParts): CampaignStatus["group"] {
  const name = held?.role === "owner" ? held.crawl.campaign?.group : undefined;
  if (held === undefined || name === undefined) return undefined;
  const isFull = held.definition.invited.length >= CAMPAIGN_LIMITS.invited;
  const absent = membersOf(name).filter((id) => !isTrusted(id) || (isFull && !held.members.includes(id)));
  return {
    name,
    leftOut: absent.map((nodeId) => ({ nodeId, reason: isTrusted(nodeId) ? "too-many" : "not-approved" })),
  };
}

function ownTermsOf(participation: OwnTerms): OwnTerms {
  return Object.fromEntries(OWN_TERMS.flatMap((name) => (name in participation ? [[name, participation[name]]] : [])));
}

function definitionOf({ definition, members, ref }: HeldCampaign): NonNullable<CampaignStatus["definition"]> {
  const { version, terms, seeds, browser, browser_sites, lease_seconds, paused } = definition;
  return {
    ...{ version, terms, seeds: seeds.count, sites: seeds.sites, browser, leaseSeconds: lease_seconds, paused },
    browserSites: browser ? seeds.sites : browser_sites.length,
    invited: members.filter((id) => id !== ref.owner),
  };
}

/** A name that only the owner vouches for is followed by the id, so that it cannot pass for a peer of this archive. */
function namesOf({ ref, held }: ListedCampaign, progress: CampaignProgress | undefined, knownName: KnownName) {
  const given = new Map(held?.definition.invited.map(({ node_id, name }) => [node_id, name]));
  const ids = [ref.owner, ...(held?.members ?? []), ...(progress?.participants ?? []).map(({ nodeId }) => nodeId)];
  const nameOf = (id: string) => {
    const name = given.get(id);
    return name === undefined || name === shortId(id) ? shortId(id) : `${name} (${shortId(id)})`;
  };
  return Object.fromEntries(ids.map((id) => [id, knownName(id) ?? nameOf(id)]));
}

export function offersOf(found: readonly CampaignOffer[], unanswered: readonly string[], knownName: KnownName): Offers {
  const ids = [...unanswered, ...found.flatMap(({ owner, invited }) => [owner, ...invited])];
  return {
    offers: found.map((offer) => ({ ...offer, invited: [...offer.invited] })),
    unanswered: [...unanswered],
    names: Object.fromEntries(ids.map((id) => [id, knownName(id) ?? shortId(id)])),
  };
}
