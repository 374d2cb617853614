/** Deletes the copies that this archive keeps for a group: when it leaves, on request, and by consent in advance. */
import { isDeepStrictEqual } from "node:util";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { PendingConsent } from "../../../contract/mirror-status.ts";
import { GROUP_LIMITS, type GroupSetting } from "../../../contract/settings/groups.ts";
import { MirrorError } from "../../mirrors/follow/errors.ts";
import type { Mirrors } from "../../mirrors/follow/mirrors.ts";
import type { PlacedCopy, PlacedMirrors } from "../../mirrors/follow/placed-mirrors.ts";
import type { HeldGroup } from "../interfaces.ts";
import { awaitsConsent, type OtherCopies } from "./other-copies.ts";
import { type Decision, type Holding, hasFiles } from "./plan.ts";

export interface UpkeepParts {
  readonly services: Pick<ArchiveServices, "mirrorStates">;
  readonly placed: PlacedMirrors;
  readonly mirrors: Pick<Mirrors, "remove" | "consent" | "pendingOf" | "hasDoubtfulWithdrawals">;
}

const DELAY_MS = GROUP_LIMITS.deletionDays * 86_400_000;

export const authorOf = ({ name }: GroupSetting): string => `group ${name}`;

/** Does what is due for one stored copy. */
export async function keepUp(
  parts: UpkeepParts,
  group: HeldGroup,
  decision: Decision,
  others: OtherCopies,
): Promise<void> {
  const { placed, mirrors } = parts;
  const { setting } = group;
  const { holding, state } = decision;
  const { local = "" } = holding;
  const copy = placed.all.get(local);
  if (copy === undefined || holding.otherEntry !== undefined) return;
  if (await consentToNewOwner(parts, group, local)) return;
  if (setting.leave !== undefined) return giveUpCopy(parts, group, holding, copy, others);
  // Without the owner, holders free nothing.
  const mayDelete = !holding.owner.isLost && !holding.owner.isRemoved && holding.newOwner === undefined;
  const isDue = mayDelete && Date.now() - copy.sinceMs >= DELAY_MS && setting.consent?.fewerCopies === true;
  if (state === "released" && isDue && (await others.areConfirmed(holding, "delete"))) {
    return mirrors.remove(local, "delete", authorOf(setting));
  }
  if (copy.role === "holder" || copy.role === "released") await consentWhenDue(parts, setting, local, copy, mayDelete);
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

async function giveUpCopy(
  parts: UpkeepParts,
  { setting, state }: HeldGroup,
  holding: Holding,
  copy: PlacedCopy,
  others: OtherCopies,
): Promise<void> {
  const { local = "" } = holding;
  if (!hasFiles(holding) || !parts.services.mirrorStates.all.has(local)) return;
  const wantsDeletion = setting.leave?.deleteCopies === true;
  // An earlier check may be outdated, and no member responds to an archive that has left.
  if (copy.role === "replaced" && !(wantsDeletion && state === "Leaving")) return;
  const deletes = wantsDeletion && (await others.areConfirmed(holding, "delete"));
  const keepsFiles = !wantsDeletion || awaitsConsent(holding);
  if (!deletes && !(keepsFiles && (await mayLeave(holding, others)))) return;
  if (copy.role !== "replaced") await parts.placed.save([[local, { ...copy, role: "replaced" }]]);
  if (deletes) await parts.mirrors.remove(local, "delete", authorOf(setting));
}

/** Nothing is deleted, so an approved owner's word will do. Other holders of a restricted collection may show no list. */
async function mayLeave(holding: Holding, others: OtherCopies): Promise<boolean> {
  return (holding.isSecured && holding.owner.isApproved) || others.areConfirmed(holding, "leave");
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
