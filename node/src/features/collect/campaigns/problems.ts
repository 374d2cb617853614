/** Campaigns that are blocked or wait for approval, and the participants of own campaigns that do not crawl. */
import { nameIn } from "../../../model/crawls/campaign-names.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import type { Language } from "../../../web/ui/language.ts";
import { campaignPath } from "../../../web/ui/paths.ts";
import type { StateItem } from "../../operate/status/archive-state.ts";
import type { ProblemSource } from "../../operate/status/problems.ts";
import { CAMPAIGN_TEXTS, isActive } from "./campaign-items.ts";
import { campaignStateItems } from "./list-page.ts";
import type { CampaignLists } from "./listed.ts";

export const campaignProblems: ProblemSource<{ readonly campaigns: CampaignLists }> = (needs, { language }) => {
  const campaigns = needs.campaigns.all();
  return [
    ...campaignStateItems({ campaigns }, language),
    ...campaigns.flatMap((one) => idleParticipants(one, language)),
  ];
};

/** This archive reports its own obstacle with the cause. */
function idleParticipants(status: CampaignStatus, language: Language): readonly StateItem[] {
  const { name, role, self, progress } = status;
  if (role !== "owner" || progress === undefined || !isActive(status)) return [];
  const t = CAMPAIGN_TEXTS[language];
  return progress.participants
    .filter(({ nodeId, state }) => nodeId !== self && (state === "hindered" || state === "silent"))
    .map(({ nodeId, state }) => ({
      name: `${t.campaign} ${name}: ${nameIn(status, nodeId)}`,
      path: campaignPath(name),
      state: t.participantStates[state],
      level: "campaign-participant",
    }));
}
