/** What waits for a decision in any group. */
import type { DecisionSource } from "../../operate/decisions/decision.ts";
import { groupDecisions } from "./decision-items.ts";
import type { FeatureNeeds } from "./needs.ts";

export const decisionsOfGroups: DecisionSource<FeatureNeeds> = ({ groups }, query) =>
  groups.views().flatMap((view) => groupDecisions(view, query));
