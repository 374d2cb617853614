/** Deletes the copies that this archive keeps for a group: when it leaves, on request, and by consent in advance. */
import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PendingConsent } from "../../../contract/reports/mirror-status.ts";
import { GROUP_LIMITS, type GroupSetting } from "../../../contract/settings/groups.ts";
import { MirrorError } from "../../mirrors/follow/errors.ts";
import type { Mirrors } from "../../mirrors/follow/mirrors.ts";
import type { PlacedCopy, PlacedMirrors } from "../../mirrors/follow/placed-mirrors.ts";
import type { HeldGroup } from "../interfaces.ts";
import { awaitsConsent, type Purpose } from "./other-copies.ts";
import { type Decision, type Holding, hasFiles } from "./plan.ts";

export interface UpkeepParts {
  readonly services: Pick<ArchiveServices, "mirrorStates">;
  readonly placed: PlacedMirrors;
  readonly mirrors: Pick<Mirrors, "remove" | "consent" | "pendingOf" | "hasDoubtfulWithdrawals">;
}

const DELAY_MS = GROUP_LIMITS.deletionDays * 86_400_000;

export const authorOf = ({ name }: GroupSetting): string => `group ${name}`;

/**
 * A way to give up a copy. `delete` and `leave`, which keeps the files, need the confirmation of the other members.
 * `leave-at-once`: nothing is deleted, so an approved owner's word will do. Other holders of a restricted collection may
 * show no list.
 */
export type Exit = Purpose | "leave-at-once";

/** The ways that are due, the preferred one first. Pure. */
export function exitsOf(group: HeldGroup, { holding, copy, state }: Decision, nowMs: number): readonly Exit[] {
  const { leave, consent } = group.setting;
  if (copy === undefined || holding.otherEntry !== undefined || !hasFiles(holding)) return [];
  if (leave !== undefined) return exitsOfLeaver(group, holding, copy);
  const isDue = state === "released" && nowMs - copy.sinceMs >= DELAY_MS && consent?.fewerCopies === true;
  return isDue && hasOwner(holding) ? ["delete"] : [];
}

function exitsOfLeaver({ setting, state }: HeldGroup, holding: Holding, { role }: PlacedCopy): readonly Exit[] {
  const wantsDeletion = setting.leave?.deleteCopies === true;
  // An earlier check may be outdated, and no member responds to an archive that has left.
  if (role === "replaced") return wantsDeletion && state === "Leaving" ? ["delete"] : [];
  const leave = holding.isSecured && holding.owner.isApproved ? "leave-at-once" : "leave";
  if (!wantsDeletion) return [leave];
  return awaitsConsent(holding) ? ["delete", leave] : ["delete"];
}

/** Without the owner, holders free nothing. */
const hasOwner = ({ owner, newOwner }: Holding): boolean => !owner.isLost && !owner.isRemoved && newOwner === undefined;

/** The preferred way to give up a copy for which there is enough evidence. */
export async function possibleExit(
  group: HeldGroup,
  decision: Decision,
  hasEvidence: (holding: Holding, purpose: Purpose) => Promise<boolean>,
): Promise<Exit | undefined> {
  for (const exit of exitsOf(group, decision, Date.now()))
    if (exit === "leave-at-once" || (await hasEvidence(decision.holding, exit))) return exit;
  return undefined;
}

export async function giveUpCopy(parts: UpkeepParts, { setting }: HeldGroup, local: string, exit: Exit): Promise<void> {
  const { placed, mirrors, services } = parts;
  const copy = placed.all.get(local);
  if (copy === undefined || !services.mirrorStates.all.has(local)) return;
  if (setting.leave !== undefined && copy.role !== "replaced")
    await placed.save([[local, { ...copy, role: "replaced" }]]);
  if (exit === "delete") await mirrors.remove(local, "delete", authorOf(setting));
}

/** Gives the consents of the group's entry that are due. @returns whether the copy has a new owner now */
export async function giveConsents(parts: UpkeepParts, group: HeldGroup, holding: Holding): Promise<boolean> {
  const { local = "" } = holding;
  const copy = parts.placed.all.get(local);
  if (copy === undefined || holding.otherEntry !== undefined) return false;
  if (await consentToNewOwner(parts, group, local)) return true;
  if (group.setting.leave === undefined && (copy.role === "holder" || copy.role === "released"))
    await consentWhenDue(parts, group.setting, local, copy, hasOwner(holding));
  return false;
}

/** @returns whether it has given the consent of the group's entry to a new owner */
async function consentToNewOwner(
  { mirrors }: UpkeepParts,
  { setting, members }: HeldGroup,
  local: string,
): Promise<boolean> {
  const change = mirrors.pendingOf(local)?.find((one) => one.kind === "handover");
  const isAccepted = members.some(
    ({ nodeId, isApproved, isRemoved }) => nodeId === change?.peer && isApproved && !isRemoved,
  );
  if (change === undefined || !isAccepted || setting.consent?.handovers !== true) return false;
  try {
    await mirrors.consent(local, change.id, authorOf(setting));
    return true;
  } catch (error) {
    // The change stays pending, so an administrator is asked.
    if (error instanceof MirrorError) return false;
    throw error;
  }
}

/** If the owner's copy were enough, one stolen key could have all others deleted. So that always takes a person. */
function isAcceptedInAdvance(change: PendingConsent, { consent }: GroupSetting): boolean {
  if (change.kind !== "fewerCopies") return change.kind === "deletions" && consent?.deletions === true;
  return consent?.fewerCopies === true && Math.min(change.to.targetCopies, change.to.maxCopies) > 1;
}

/** A change has a new id whenever the owner adds to it, so nothing is deleted that has waited less than the delay. */
async function consentWhenDue(
  { placed, mirrors }: UpkeepParts,
  setting: GroupSetting,
  local: string,
  { delayed: before = {}, ...copy }: PlacedCopy,
  mayDelete: boolean,
): Promise<void> {
  const pending = mirrors.pendingOf(local);
  if (pending === undefined) return;
  const accepted = pending.filter((change) => isAcceptedInAdvance(change, setting));
  const delayed = Object.fromEntries(accepted.map(({ id }) => [id, before[id] ?? Date.now()]));
  if (!isDeepStrictEqual(delayed, before))
    await placed.save([[local, { ...copy, ...(accepted.length > 0 && { delayed }) }]]);
  for (const { id, kind } of accepted) {
    if (!mayDelete || Date.now() - (before[id] ?? Date.now()) < DELAY_MS) continue;
    if (kind === "deletions" && (await mirrors.hasDoubtfulWithdrawals(local))) continue;
    await mirrors.consent(local, id, authorOf(setting));
  }
}
