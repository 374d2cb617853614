/** Settings and withdrawals that do not have the effect that their author intended, or that wait for a decision. */

import type { ArchiveServices } from "../../../archive/archive.ts";
import type { WithdrawnPage } from "../../../archive/withdrawals/withdrawn-pages.ts";
import { lacksGroup } from "../../../contract/settings/roles.ts";
import { hasInvalidDate } from "../../../model/takedowns/address-in-time.ts";
import type { ConfigProblem } from "../../../platform/config/config-problems.ts";
import { shownOwner } from "../../../web/ui/entries.ts";
import { html } from "../../../web/ui/html.ts";
import { inEnglish } from "../../../web/ui/language.ts";
import { withdrawnPagesPath } from "../../curate/takedowns/pages/pages.ts";
import { WITHDRAWAL_REQUESTS_PATH } from "../../curate/takedowns/requests/pages.ts";
import { TRASH_PATH } from "../../curate/trash/pages.ts";
import type { Services } from "../../services.ts";
import { STATE_TEXTS, type StateItem, stepAt } from "./archive-state.ts";
import type { ProblemSource } from "./problems.ts";

export const settingProblems: ProblemSource<Pick<ArchiveServices, "settings">> = (
  { settings },
  { state, language },
) => {
  const { config, invalid } = STATE_TEXTS[language];
  const page = state();
  const effectOf = ({ closedCollections, disablesRole, age }: ConfigProblem): string => {
    if (age !== undefined) return config.ambiguousAge(age, closedCollections.join(", "));
    if (closedCollections.length > 0) return config.closed(closedCollections.join(", "));
    return disablesRole === true ? config.roleDisabled : config.ignored;
  };
  const unknown = page.configProblems.map((problem) => ({
    name: config.name(problem.path),
    state: problem.age === undefined ? config.unknown : invalid.state,
    reason: effectOf(problem),
    nextStep: page.owner.kind === "kubernetes" ? config.stepInKubernetes : config.step,
  }));
  const entries = settings.problems().map(({ kind, key, index, path, problem, owner, isObsolete }) => {
    const grantsNothing = isObsolete === true || kind === "roles" || kind === "allowInBrowser" || owner === "user";
    const effect = grantsNothing ? invalid.ignored : invalid.kept;
    return {
      name: invalid.name(kind, key === "" || kind === "roles" ? String(index + 1) : key),
      state: invalid.state,
      reason: html`${inEnglish(`${path.slice(1) || kind}: ${problem}`)}. ${effect}`,
      nextStep: invalid.steps[shownOwner(owner, page.owner)],
    };
  });
  const roles = settings
    .entries("roles")
    .filter(lacksGroup)
    .map(({ value, owner }) => ({
      name: invalid.role(value.role),
      state: invalid.state,
      reason: invalid.noGroup,
      nextStep: invalid.steps[shownOwner(owner, page.owner)],
    }));
  return [...unknown, ...entries, ...roles].map((item) => ({ ...item, level: "setting-invalid" }));
};

/** A collection can have very many withdrawals. Their list stays the same object until one changes. */
const misdatedAmong = new WeakMap<readonly WithdrawnPage[], readonly WithdrawnPage[]>();

export const withdrawalProblems: ProblemSource<
  Pick<ArchiveServices, "collectionList" | "withdrawnPages"> & Pick<Services, "withdrawalRequests">
> = ({ collectionList, withdrawnPages, withdrawalRequests }, { language }) => {
  const { misdated: t, tasks } = STATE_TEXTS[language];
  const misdated = collectionList.all().flatMap(({ name }) => {
    const pages = withdrawnPages.of(name);
    const found = misdatedAmong.get(pages) ?? pages.filter(hasInvalidDate);
    misdatedAmong.set(pages, found);
    return found;
  });
  const items = misdated.map(({ collection, address }): StateItem => {
    const nextStep = stepAt(withdrawnPagesPath(collection, address), t.step);
    return {
      collection,
      name: t.name(address),
      state: t.state,
      level: "withdrawal-misdated",
      reason: t.reason,
      nextStep,
    };
  });
  const { length } = withdrawalRequests.received.all().filter(({ state }) => state === "received");
  if (length === 0) return items;
  const nextStep = stepAt(WITHDRAWAL_REQUESTS_PATH, tasks.requestsStep);
  return [...items, { name: tasks.requests, state: tasks.undecided(length), level: "withdrawal-requested", nextStep }];
};

export const trashProblems: ProblemSource<Pick<ArchiveServices, "trash">> = async ({ trash }, { language, signal }) => {
  const { state, reason, step } = STATE_TEXTS[language].unreviewed;
  return (await trash.toReview(signal)).map(({ collection, hash, filename: name = hash }): StateItem => {
    return { collection, name, state, level: "trash-unreviewed", reason, nextStep: stepAt(TRASH_PATH, step) };
  });
};
