/** The requests of contributors to hide the captures of a takeover, as decisions for an administrator. */
import { html } from "../../../../web/ui/html.ts";
import type { Decision, DecisionSource } from "../../../operate/decisions/decision.ts";
import { notesPath } from "../../../read/site-list/paths.ts";
import { shownAddress } from "../../../read/site-list/site-items.ts";
import { evidenceOf, SITE_CARE_TEXTS } from "../care/evidence-items.ts";
import type { FeatureNeeds } from "../needs.ts";
import { aboutSite, COMPARISON_PATH } from "../table/paths.ts";
import { TABLE_TEXTS } from "../table/state-items.ts";
import { isHidingAsked } from "./hiding.ts";

export const takeoverDecisions: DecisionSource<FeatureNeeds> = (needs, { language, nameOf }) => {
  const { takeover: t, state } = TABLE_TEXTS[language];
  const asked = needs.siteRuns.sites().filter((record) => isHidingAsked(needs, record));
  return asked.map((record): Decision => {
    const { collection, address } = record;
    const status = needs.siteHistories.statusOf(record);
    const input = { collection, address, sinceMs: status.sinceMs };
    const hide = SITE_CARE_TEXTS[language].remedies.hide;
    return {
      kind: "site-takeover",
      subject: shownAddress(record),
      path: notesPath(collection, address),
      happened: t.happened(shownAddress(record), nameOf(collection)),
      details: [
        evidenceOf(status, language),
        html`<a href="${aboutSite(COMPARISON_PATH, collection, address)}">${state.compare}</a>`,
      ],
      follows: t.follows,
      choices: [
        { name: "hide", label: hide, operation: "site-hide", input, question: "withdraw" },
        { name: "keep", label: t.keep, operation: "site-ask-to-hide", input: { ...input, cancel: true } },
      ],
    };
  });
};
