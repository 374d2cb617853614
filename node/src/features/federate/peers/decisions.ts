/** The archives that ask to become partners. */

import { urlText } from "../../../web/ui/elements.ts";
import { peerPath } from "../../../web/ui/paths.ts";
import type { Choice, Decision, DecisionSource } from "../../operate/decisions/decision.ts";
import { STATE_TEXTS } from "../../operate/status/archive-state.ts";
import { applicantsOf, SHOWN_APPLICANTS } from "../../operate/status/federation-items.ts";
import { PEER_TEXTS } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";

export const peerDecisions: DecisionSource<FeatureNeeds> = ({ archiveState, federation, settings }, { language }) => {
  const t = PEER_TEXTS[language];
  const shown = applicantsOf(archiveState()).slice(0, SHOWN_APPLICANTS);
  return shown.map(({ nodeID: nodeId }): Decision => {
    const [subject, path, input] = [federation.names.of(nodeId), peerPath(nodeId), { nodeId }];
    const mayApprove =
      federation.settings.allowsUserEntries && (settings.get("peers", nodeId)?.owner ?? "user") === "user";
    const approve: Choice = { name: "approve", label: t.actions.approve, operation: "peer-approve", input };
    const block: Choice = {
      name: "block",
      label: t.actions.block,
      operation: "peer-block",
      input,
      question: "block",
      isDestructive: true,
    };
    return {
      kind: "peer-approval",
      subject,
      path,
      happened: t.applies(subject),
      details: [STATE_TEXTS[language].node.id(urlText(nodeId))],
      follows: mayApprove ? t.waitingHint : `${t.waitingHint} ${t.approvedElsewhere}`,
      choices: mayApprove ? [approve, block] : [block],
      replaces: (problem) => mayApprove && problem.code === "peer-unconfirmed" && problem.path === path,
    };
  });
};
