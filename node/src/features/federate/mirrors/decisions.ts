/** The changes of owners that wait for consent, and the mirrors that have lost their owner. */

import type { MirrorStatus } from "../../../contract/reports/mirror-status.ts";
import type { Language } from "../../../web/ui/language.ts";
import { mirrorPath } from "../../../web/ui/paths.ts";
import type { Decision, DecisionSource } from "../../operate/decisions/decision.ts";
import { consentDecision } from "./consent-items.ts";
import { findingOf, type MirrorNames, mirrorNames } from "./finding-items.ts";
import { MIRROR_TEXTS } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";

export const mirrorDecisions: DecisionSource<FeatureNeeds> = async (needs, { nameOf, language, signal }) => {
  const names = mirrorNames(needs.federation.names.of, nameOf);
  return (await needs.mirrors.list(signal, false)).flatMap(({ status, entry }) => {
    const consents = status.pending.map((change) => consentDecision(status, change, names, language));
    // A group offers the adoption of its own copies.
    const isOrphan = status.reason === "owner-left" && entry?.owner === "user" && status.indexOnly !== true;
    return isOrphan ? [orphanDecision(status, names, language), ...consents] : consents;
  });
};

function orphanDecision(status: MirrorStatus, names: MirrorNames, language: Language): Decision {
  const t = MIRROR_TEXTS[language];
  const [path, input] = [mirrorPath(status.name), { name: status.name }];
  return {
    kind: "orphaned-mirror",
    subject: names.titleOf(status),
    path,
    happened: findingOf(status, undefined, names, language).text,
    follows: t.advice["owner-left"],
    needsPage: true,
    choices: [
      { name: "adopt", label: t.adopt.submit, operation: "mirror-adopt", input },
      { name: "remove", label: t.remove.submit, operation: "mirror-remove", input },
    ],
    replaces: (problem) => problem.code === "mirror-not-following" && problem.path === path,
  };
}
