/** All trials that wait for a decision share one item in the list of decisions. */
import { html } from "../../../web/ui/html.ts";
import type { DecisionSource } from "../../operate/decisions/decision.ts";
import type { FeatureNeeds } from "./needs.ts";
import { trialsPath } from "./paths.ts";
import { TRIAL_TEXTS } from "./trial-items.ts";
import { trialsIn } from "./views.ts";

export const trialDecisions: DecisionSource<FeatureNeeds> = async (needs, { language, nameOf }) => {
  const t = TRIAL_TEXTS[language];
  const waiting = needs.trials.list().filter(({ state }) => state === "waiting");
  const collections = [...new Set(waiting.map(({ collection }) => collection))].filter((one) => needs.access.has(one));
  const all = await Promise.all(collections.map((collection) => trialsIn(needs, collection)));
  const ready = all.flat().filter(({ stage }) => stage === "ready");
  if (ready[0] === undefined) return [];
  const details = [...Map.groupBy(ready, ({ collection }) => collection)].map(
    ([name, own]) => html`<a href="${trialsPath(name)}">${nameOf(name)}</a> (${own.length})`,
  );
  const texts = { subject: t.card.title, happened: t.waiting(ready.length), follows: t.follows, details };
  return [{ kind: "trials", path: trialsPath(ready[0].collection), ...texts, choices: [], needsPage: true }];
};
