/** The campaigns and invitations that a user sees in a list. */
import { type Caller, hasRole } from "../../../archive/caller.ts";
import type { CampaignStatus, Offers } from "../../../protocol/campaign-status.ts";
import type { CampaignConsole } from "./console/campaign-console.ts";

export interface CampaignList {
  readonly campaigns: readonly CampaignStatus[];
  /** Only administrators see invitations. `asking`: the peers have not responded yet. */
  readonly invitations?: Offers | "asking";
}

export type CampaignLists = Pick<CampaignConsole, "all" | "invitations">;

/** How old the invitations may be, and how long a page waits for newer ones. */
const PATIENCE = {
  ofCampaigns: { maxAgeMs: 0, waitMs: 3_000 },
  ofOtherPages: { maxAgeMs: 60_000, waitMs: 500 },
} as const;

/** Campaigns of peers and of the configuration have none: they are shown to contributors of the whole archive. */
export function governingCollection({ role, managedBy, collection }: CampaignStatus): string | undefined {
  return role === "owner" && managedBy === "user" ? collection : undefined;
}

export function visibleCampaigns(campaigns: CampaignLists, caller: Caller): CampaignStatus[] {
  return campaigns.all().filter((one) => hasRole(caller, "contributor", governingCollection(one)));
}

export async function allListed(campaigns: CampaignLists, page: keyof typeof PATIENCE): Promise<CampaignList> {
  const { maxAgeMs, waitMs } = PATIENCE[page];
  const invitations = (await campaigns.invitations(maxAgeMs, waitMs)) ?? "asking";
  return { campaigns: campaigns.all(), invitations };
}

export async function listedFor(
  campaigns: CampaignLists,
  caller: Caller,
  page: keyof typeof PATIENCE,
): Promise<CampaignList> {
  if (hasRole(caller, "administrator")) return allListed(campaigns, page);
  return { campaigns: visibleCampaigns(campaigns, caller) };
}
