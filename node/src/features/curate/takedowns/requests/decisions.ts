/** The withdrawal requests of peers that wait for a decision. */

import type { Decision, DecisionSource } from "../../../operate/decisions/decision.ts";
import type { FeatureNeeds } from "../needs.ts";
import { peerLink, sentAt, subject, TEXTS, WITHDRAWAL_REQUESTS_PATH } from "./pages.ts";

export const withdrawalDecisions: DecisionSource<FeatureNeeds> = ({ withdrawalRequests, federation }, { language }) => {
  const t = TEXTS[language];
  const waiting = withdrawalRequests.received.all().filter(({ state }) => state === "received");
  return waiting.map(({ request }): Decision => {
    const { from: peer, id, reason } = request;
    const choice = (name: "accept" | "reject") => ({
      name,
      label: t[name],
      operation: "withdrawal-request-decide",
      input: { peer, id, decision: name },
    });
    return {
      kind: "withdrawal-request",
      subject: request.address ?? request.file ?? "",
      path: WITHDRAWAL_REQUESTS_PATH,
      happened: t.happened(peerLink(peer, federation.names.of), sentAt(request, language)),
      details: [subject(request, language), ...(reason ? [t.quoted(reason)] : [])],
      follows: t.follows,
      note: t.note,
      choices: [{ ...choice("accept"), question: "withdraw" }, choice("reject")],
      replaces: ({ code }) => code === "withdrawal-requested",
    };
  });
};
