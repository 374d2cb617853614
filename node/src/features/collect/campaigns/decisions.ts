/** The changes to campaigns of peers that wait for approval. An invitation is no decision: it may be ignored for good. */
import { campaignPath } from "../../../web/ui/paths.ts";
import type { Decision, DecisionSource } from "../../operate/decisions/decision.ts";
import { CAMPAIGN_TEXTS } from "./campaign-items.ts";
import type { CampaignLists } from "./listed.ts";

export const campaignDecisions: DecisionSource<{ readonly campaigns: CampaignLists }> = (needs, { language }) =>
  needs.campaigns.all().flatMap(({ name, pending }): Decision | [] => {
    if (!pending) return [];
    const t = CAMPAIGN_TEXTS[language].approval;
    return {
      kind: "campaign-change",
      subject: name,
      path: campaignPath(name),
      happened: t.happened(name),
      follows: t.follows,
      needsPage: true,
      choices: [
        { name: "approve", label: t.approve, operation: "campaign-approve", input: { name, digest: pending.digest } },
      ],
      replaces: ({ code }) => code === "campaign-changed",
    };
  });
