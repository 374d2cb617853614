/** Describes settings and withdrawals that do not have the effect that their author intended. Pure. */
import type { ConfigProblem } from "../../platform/config/config-problems.ts";
import { shownOwner } from "../../web/ui/entries.ts";
import { html } from "../../web/ui/html.ts";
import { inEnglish, type Language } from "../../web/ui/language.ts";
import { withdrawnPagesPath } from "../withdrawn-pages/pages.ts";
import { STATE_TEXTS, type StateItem, type StatePage } from "./archive-state.ts";

export function restrictionItems(page: StatePage, language: Language): readonly StateItem[] {
  const { config, invalid, misdated } = STATE_TEXTS[language];
  const effectOf = ({ closedCollections, disablesRole }: ConfigProblem): string => {
    if (closedCollections.length > 0) return config.closed(closedCollections.join(", "));
    return disablesRole === true ? config.roleDisabled : config.ignored;
  };
  const settings = page.configProblems.map((problem) => ({
    name: config.name(problem.path),
    state: config.unknown,
    reason: effectOf(problem),
    nextStep: page.owner.kind === "kubernetes" ? config.stepInKubernetes : config.step,
  }));
  const entries = page.settingProblems.map(({ kind, key, index, path, problem, owner, isObsolete }) => {
    const grantsNothing = isObsolete === true || kind === "roles" || kind === "allowInBrowser" || owner === "user";
    const effect = grantsNothing ? invalid.ignored : invalid.kept;
    return {
      name: invalid.name(kind, key === "" || kind === "roles" ? String(index + 1) : key),
      state: invalid.state,
      reason: html`${inEnglish(`${path.slice(1) || kind}: ${problem}`)}. ${effect}`,
      nextStep: invalid.steps[shownOwner(owner, page.owner)],
    };
  });
  const withdrawals = page.misdatedWithdrawals.map(({ collection, address }) => ({
    name: misdated.name(address),
    state: misdated.state,
    reason: misdated.reason,
    nextStep: html`<a href="${withdrawnPagesPath(collection, address)}">${misdated.step}</a>`,
  }));
  return [...settings, ...entries, ...withdrawals].map((item) => ({ ...item, level: "attention" }));
}
