/** What an administrator has to decide or to know about a group, for its page and for the list of problems. Pure. */

import type { ProblemCode } from "../../../contract/admin/archive-problems.ts";
import { shortId } from "../../../contract/identity/peer-name.ts";
import type { GroupCollection, GroupView } from "../../../contract/reports/group-view.ts";
import { type AdoptionStep, adoptionStepsOf } from "../../../contract/reports/lost-members.ts";
import { freeBytesOf, isGone, shareOf, takesCopies } from "../../../model/peers/group-figures.ts";
import { catalog } from "../../../web/ui/catalog.ts";
import { joined } from "../../../web/ui/elements.ts";
import { type Html, html } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { naming, shownName } from "../../../web/ui/slots.ts";
import { type StateItem, stepAt } from "../../operate/status/archive-state.ts";
import { absenceOf, originOf } from "../../operate/status/cause-items.ts";
import { safetyAdvice, safetyLabel } from "../copies/safety-items.ts";
import type { GroupAction } from "./action-forms.ts";
import { lackOf } from "./finding-items.ts";
import { groupPath } from "./paths.ts";

export const GROUP_TEXTS = catalog("groups");

export interface Task {
  /** Absent: it is not in the list of problems. */
  readonly code?: ProblemCode | undefined;
  readonly text: Html;
  readonly hint?: string;
  /** The member or the copy that the actions concern, and its name. */
  readonly key: string;
  readonly subject: string;
  /** The local name, if the subject is a collection. */
  readonly collection?: string;
  readonly actions: readonly (readonly [GroupAction, label: string])[];
}

export function namesIn({ members, lostMembers = [] }: GroupView): (nodeId: string) => string {
  const names = new Map([...lostMembers, ...members].map(({ nodeId, name }) => [nodeId, name]));
  return (nodeId) => names.get(nodeId) ?? shortId(nodeId);
}

/** Members choose their names, in any script. */
export const named = (name: string): Html => html`<bdi>${name}</bdi>`;

export const awaitingApproval = ({ members }: GroupView) => members.filter(({ awaitsApproval }) => awaitsApproval);

export function tasksOf(group: GroupView, language: Language): readonly Task[] {
  if (group.state !== "Member" && group.state !== "Leaving") return [];
  const { tasks: t, lost: l, picture } = GROUP_TEXTS[language];
  const nameOf = namesIn(group);
  const about = (key: string, textOf: (name: Html) => Html) => {
    const subject = nameOf(key);
    return { key, subject, text: textOf(html`<b>${named(subject)}</b>`) };
  };
  const self = group.members[0]?.nodeId ?? "";
  const lost = group.members.filter((member) => member.isCoordinator && isGone(member));
  const steps = adoptionStepsOf(group);
  // The buttons of an adoption also decide on the removal.
  const undecided = group.members.filter(
    ({ nodeId, isGivenUp }) => !isGivenUp && !steps.some(({ owner }) => owner.nodeId === nodeId),
  );
  const removed = undecided.filter(({ departure }) => departure === "removed");
  const removable = undecided.filter(
    ({ health, departure }) => group.members[0]?.isCoordinator && health === "lost" && departure !== "removed",
  );
  const waiting = awaitingApproval(group).map(({ nodeId }) => nodeId);
  return [
    ...waiting.map(
      (nodeId, at): Task => ({
        ...about(nodeId, t.unapproved),
        ...(at === 0 && { hint: t.approvalHint }),
        code: "group-member-waiting",
        actions: [
          ["approve", t.approve],
          ["unapprove", t.decline],
        ],
      }),
    ),
    ...steps.map((step) => adoptionTask(group, step, language)),
    ...removable.map(
      ({ nodeId }): Task => ({
        ...about(nodeId, l.member),
        hint: l.memberHint,
        actions: [["remove-member", picture.remove]],
      }),
    ),
    ...removed.map(
      ({ nodeId }): Task => ({
        ...about(nodeId, t.removed),
        ...{ code: "group-removal-unconfirmed", hint: t.removedHint, actions: [["remove-member", t.confirm]] },
      }),
    ),
    ...lost.map(
      ({ nodeId }): Task => ({
        ...about(nodeId, t.coordinatorLost),
        ...{ key: self, code: "group-coordinator-lost", hint: t.coordinatorHint },
        actions: group.successors.length === 0 ? [["coordinator", t.takeOver]] : [],
      }),
    ),
    ...group.successors
      .filter((nodeId) => nodeId !== self)
      .map(
        (nodeId): Task => ({
          ...about(nodeId, t.successor),
          hint: t.successorHint,
          actions: [["coordinator", t.accept]],
        }),
      ),
    ...handoverTasks(group, language),
    ...approvalTasks(group, waiting, language),
    ...group.released.map(({ local, bytes, isSpare }): Task => {
      const [task, name] = [{ key: local, subject: local, collection: local }, html`<b>${shownName(local)}</b>`];
      if (isSpare) return { ...task, text: t.released(name, bytes), hint: t.releasedHint, actions: [["free", t.free]] };
      return { ...task, text: t.unwanted(name, bytes), hint: t.unwantedHint, actions: [] };
    }),
  ];
}

const MOST_TITLES = 10;

export function adoptionTask(group: GroupView, step: AdoptionStep, language: Language): Task {
  const { lost: t, tasks } = GROUP_TEXTS[language];
  const { owner, collections } = step;
  const strong = (text: string) => html`<b>${named(text)}</b>`;
  const shown = joined(
    collections.slice(0, MOST_TITLES).map(({ title }) => strong(title)),
    ", ",
  );
  const titles =
    collections.length > MOST_TITLES ? html`${shown} ${tasks.more(collections.length - MOST_TITLES)}` : shown;
  const actions = adoptionActions(group, step).map((action) => [action, t.actions[action]] as const);
  const task = { key: owner.nodeId, subject: owner.name, actions };
  if (step.kind === "wait") return { ...task, text: t.waiting(titles), hint: t.waitingHint };
  if (step.adopter === undefined) {
    const isLost = group.members.some(({ nodeId, health }) => nodeId === owner.nodeId && health === "lost");
    return collections.some(({ isRestored }) => isRestored)
      ? { ...task, text: t.restored(strong(owner.name), titles), hint: t.restoredHint, code: "group-adoption-pending" }
      : { ...task, text: t[isLost ? "orphaned" : "departed"](strong(owner.name), titles), hint: t.orphanedHint };
  }
  const subject = namesIn(group)(step.adopter);
  const claim = { key: `${owner.nodeId}:${step.adopter}`, subject, actions };
  if (step.kind === "yield")
    return {
      ...claim,
      text: t.returned(strong(subject), titles),
      hint: t.returnedHint,
      code: "group-adoption-pending",
    };
  const isContested = collections.some(({ adopters }) => adopters.length > 1);
  const hint = isContested ? `${t.contested} ${t.adoptedHint}` : t.adoptedHint;
  return { ...claim, text: t.adopted(strong(subject), titles, strong(owner.name)), hint };
}

function adoptionActions({ members }: GroupView, { kind, owner }: AdoptionStep) {
  if (kind === "wait") return [];
  if (kind === "yield") return [kind];
  const member = members.find(({ nodeId }) => nodeId === owner.nodeId);
  const isRemovable = member !== undefined && !member.isGivenUp && member.health !== "connected";
  return isRemovable ? [`${kind}-and-remove` as const, kind] : [kind];
}

function handoverTasks(group: GroupView, language: Language): readonly Task[] {
  const t = GROUP_TEXTS[language].tasks;
  const nameOf = namesIn(group);
  return (group.handovers ?? []).map(({ collection: subject, local: key, from, to, state }): Task => {
    const [task, name] = [{ key, subject, collection: key }, html`<b>${shownName(key)}</b>`];
    if (from === group.members[0]?.nodeId) {
      const actions: Task["actions"] = group.state === "Member" ? [["cancel-handover", t.cancelHandover]] : [];
      return { ...task, text: t.handingOver(name, named(nameOf(to))), hint: t.handover[state], actions };
    }
    if (state === "accepted") return { ...task, text: t.accepted(name), actions: [] };
    const text = t.offered(named(nameOf(from)), name);
    return { ...task, text, code: "group-handover-offered", hint: t.offeredHint, actions: [["accept", t.accept]] };
  });
}

/** Those of others are a problem here only if they keep a restricted collection of this archive, or could. */
function approvalTasks(group: GroupView, waiting: readonly string[], language: Language): readonly Task[] {
  const t = GROUP_TEXTS[language].tasks;
  const nameOf = namesIn(group);
  const self = group.members[0]?.nodeId;
  const own = group.collections.filter(({ owner, isRestricted }) => owner === self && isRestricted);
  const keepers = own.map(({ owner, holders, substitutes }) => [
    owner,
    ...holders.map(({ nodeId }) => nodeId),
    ...substitutes,
  ]);
  const needsHolders = own.some(({ holders, copies }) => holders.length + 1 < copies);
  return group.missingApprovals
    .filter(({ by, of }) => by !== self || !waiting.includes(of))
    .map(({ by, of, collections }): Task => {
      const [subject, blocks] = [nameOf(of), t.approvalBlocks(collections)];
      const task = { key: of, subject, code: "group-approval-missing" } as const;
      if (by === self)
        return { ...task, text: t.ownApproval(named(subject)), hint: blocks, actions: [["approve", t.approve]] };
      const isOwn = (of === self && needsHolders) || keepers.some((ids) => ids.includes(by) && ids.includes(of));
      const text = t.missingApproval(named(nameOf(by)), named(subject));
      return { ...task, code: isOwn ? task.code : undefined, text, hint: `${blocks} ${t.askThem}`, actions: [] };
    })
    .toSorted((a, b) => b.actions.length - a.actions.length);
}

/** Only an owner names further ones. Its holders raise the alarm. */
function lacksSubstitute({ members }: GroupView, collection: GroupCollection): boolean {
  const able = members.filter((member) => takesCopies(member) && freeBytesOf(member) >= shareOf(collection));
  const isHolder = collection.holders.some(({ nodeId }) => nodeId === members[0]?.nodeId);
  return isHolder && !able.some(({ nodeId }) => collection.substitutes.includes(nodeId));
}

/** One for each lost owner of whom this archive has a mirror. */
function lostOwnerItems(group: GroupView, language: Language): readonly StateItem[] {
  const t = GROUP_TEXTS[language].problems;
  const path = groupPath(group.name);
  const orphans = group.collections.filter(({ local, safety }) => local !== undefined && safety.state === "orphaned");
  return [...Map.groupBy(orphans, ({ owner }) => owner).values()].flatMap((all): readonly StateItem[] =>
    all.slice(0, 1).map(({ owner, ownerName, safety }) => ({
      ...{ name: t.ofOwner(ownerName), path, level: "collection-orphaned", origin: absenceOf(owner) },
      state: safetyLabel(safety, language),
      reason: (all.every((one) => one.safety.cause === "adoption-pending") ? t.unfollowed : t.ownerless)(
        joined(
          all.map(({ local = "" }) => shownName(local)),
          ", ",
        ),
      ),
      nextStep: html`${safetyAdvice(safety, language)} ${stepAt(path, t.open)}`,
      command: `archive-node group show ${group.name}`,
    })),
  );
}

export function groupProblems(group: GroupView, language: Language): readonly StateItem[] {
  const { problems: t, states } = GROUP_TEXTS[language];
  const path = groupPath(group.name);
  const item = (level: ProblemCode, state: string, reason: Html | string, origin?: string): StateItem => ({
    ...{ name: t.subject(group.name), path, level, state, reason, origin, nextStep: stepAt(path, t.open) },
    command: `archive-node group show ${group.name}`,
  });
  if (group.state === "Refused" || group.state === "Removed")
    return [item("group-not-joined", t.notJoined, html`${states[group.state]} ${inEnglish(group.message ?? "")}`)];
  if (group.state === "Left") return [];
  const present = new Set(group.members.flatMap((member) => (isGone(member) ? [] : member.nodeId)));
  const orphaned = group.collections.flatMap((one) => {
    const { owner, ownerName, local, reportedCopies, copies, isAtRisk } = one;
    if (local === undefined || present.has(owner)) return [];
    if (reportedCopies < copies && isAtRisk)
      return item(
        "group-copies-too-few",
        t.tooFew,
        naming((name) => t.orphaned(name, ownerName, reportedCopies, copies), local),
        absenceOf(owner),
      );
    return lacksSubstitute(group, one)
      ? item(
          "group-substitutes-missing",
          t.noSubstitute,
          naming((name) => t.unrepairable(name, ownerName), local),
          absenceOf(owner),
        )
      : [];
  });
  const lack = lackOf(group, language);
  const unplaced = group.collections.filter(({ missingBytes }) => missingBytes > 0);
  const [origin, ...further] = new Set(unplaced.map(({ safety, local }) => originOf(safety, local)));
  const originFor = (code: ProblemCode) =>
    code === "group-coordinator-lost" ? absenceOf(group.coordinator ?? "") : undefined;
  return [
    ...lostOwnerItems(group, language),
    ...orphaned,
    ...(lack === undefined
      ? []
      : [item("group-space-missing", t.space, lack, further.length === 0 ? origin : undefined)]),
    ...tasksOf(group, language).flatMap(({ code, text }) =>
      code === undefined
        ? []
        : item(code, code === "group-approval-missing" ? t.approval : t.decision, text, originFor(code)),
    ),
  ];
}
