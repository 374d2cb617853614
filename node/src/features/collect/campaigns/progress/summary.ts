/** The state of a campaign and of its participants, from the totals of its run. Pure. */
import type {
  CampaignResult,
  CampaignState,
  CampaignTotals,
  ParticipantState,
} from "../../../../model/crawls/campaign-view.ts";
import type { Member } from "./facts.ts";
import type { LackingSites } from "./tally.ts";

export interface RunFacts {
  readonly hasBegun: boolean;
  readonly isStopped: boolean;
  readonly isPaused: boolean;
  /** The campaign is over for this archive. */
  readonly isOver: boolean;
}

export function campaignState(totals: CampaignTotals, facts: RunFacts): CampaignState {
  const { sites, done, refused, blocked } = totals;
  if (facts.isOver) return "stopped";
  if (!facts.hasBegun) return facts.isPaused ? "paused" : "scheduled";
  if (done + refused === sites) return "complete";
  if (facts.isStopped) return "stopped";
  if (facts.isPaused) return "paused";
  return done + refused + blocked === sites ? "blocked" : "running";
}

/** Of a run that is complete. */
export function campaignResult(
  { pages, problems }: CampaignTotals,
  { sitesWithoutPage, sitesCutOff }: LackingSites,
): CampaignResult {
  if (pages === 0) return "nothing-captured";
  if (sitesWithoutPage > 0) return "sites-missing";
  return sitesCutOff > 0 || problems["queue-full"] ? "sites-cut-off" : "captured";
}

export function participantState({ state, isSilent, capacity }: Member, crawling: number): ParticipantState {
  if (isSilent === true && state !== "left") return "silent";
  if (state !== "active") return state;
  if (crawling > 0) return "working";
  return capacity === 0 ? "coordinating" : "ready";
}
