/** The sources of the list of decisions, the urgent ones first. */

import type { FastifyRequest } from "fastify";
import { campaignDecisions } from "../../collect/campaigns/decisions.ts";
import { siteDecisions } from "../../collect/sites/care/attention.ts";
import { inheritedRuleDecisions } from "../../curate/collection-settings/decisions.ts";
import { erasureDecisions } from "../../curate/takedowns/erasures/attention.ts";
import { withdrawalDecisions } from "../../curate/takedowns/requests/decisions.ts";
import { trashDecisions } from "../../curate/trash/decisions.ts";
import { groupDecisions } from "../../federate/groups/decision-items.ts";
import { mirrorDecisions } from "../../federate/mirrors/decisions.ts";
import { peerDecisions } from "../../federate/peers/decisions.ts";
import type { FeatureOptions } from "../../options.ts";
import { journalDecisions } from "../journal/decisions.ts";
import { newRuleDecisions, reopeningDecisions } from "../restore/decisions.ts";
import { unknownFileDecisions } from "../restore/unknown-files/decisions.ts";
import { warningDecisions } from "../status/decisions.ts";
import type { DecisionSource } from "./decision.ts";
import { type DecisionList, gatherDecisions, queryOf } from "./decision-list.ts";

const SOURCES: Readonly<Record<string, DecisionSource<FeatureOptions>>> = {
  journal: journalDecisions,
  warnings: warningDecisions,
  "withdrawal-requests": withdrawalDecisions,
  groups: ({ groups }, query) => groups.views().flatMap((view) => groupDecisions(view, query)),
  mirrors: mirrorDecisions,
  campaigns: campaignDecisions,
  restores: reopeningDecisions,
  "unknown-rules": newRuleDecisions,
  collections: inheritedRuleDecisions,
  erasures: erasureDecisions,
  sites: siteDecisions,
  trash: trashDecisions,
  "unknown-files": unknownFileDecisions,
  peers: peerDecisions,
};

/** @param request - of a page. Without it, the texts are for programs. */
export function readDecisions(needs: FeatureOptions, request?: FastifyRequest): Promise<DecisionList> {
  return gatherDecisions(SOURCES, needs, queryOf(request));
}
