/** Decides what this archive stores about each collection that it is asked to keep, and what it reports. Pure. */
import type { KeptState } from "../../../contract/reports/group-view.ts";
import type { PlacedCopy } from "../../mirrors/follow/placed-mirrors.ts";
import type { HeldGroup } from "../interfaces.ts";
import type { Request } from "./requests.ts";
import { holdersWithoutOwner, type Role, roleOf } from "./roles.ts";
import { type Grant, planSpace, type SpacePlan } from "./space-plan.ts";

/** A request with what this archive has of the collection. */
export interface Holding extends Request {
  /** Bytes of its files, and of those that the owner has withdrawn. */
  readonly stored: number;
  readonly withdrawn: number;
  /** The number of copies that is in force here. A lower one needs this archive's consent. */
  readonly agreedCopies: number;
  /** An entry of another owner follows the collection. `unfit`: not all of its files, or this archive has adopted or deleted it. */
  readonly otherEntry: "fit" | "unfit" | undefined;
  /** This archive has signed it over, and the new owner has not taken it yet. */
  readonly isHandingOver?: boolean | undefined;
  /** Files find no room at present, whatever size the owner has announced. */
  readonly lacksRoom: boolean;
  /** The volume is full, or the quota is reached because the collection is larger than its owner says. */
  readonly isShortageLasting: boolean;
  /** It has the files of a divided collection that are assigned to it, by the lists of its sources. */
  readonly hasPart: boolean;
  /** The size proves nothing, and the mirror is not known to have all files of the owner's last record. */
  readonly lacksSignedFiles: boolean;
  /** Some of its files are missing or damaged here. */
  readonly isDamaged: boolean;
}

export interface Decision {
  readonly holding: Holding;
  /** `undefined`: nothing is stored about it. */
  readonly copy: PlacedCopy | undefined;
  /** `undefined`: it is not reported. */
  readonly state: KeptState | undefined;
}

export interface GroupPlan extends Pick<SpacePlan, "used" | "availableTo"> {
  readonly decisions: readonly Decision[];
}

/** Mirrors that an unapproved owner can make this archive create. Each costs memory, even if it is empty. */
const MOST_OF_UNAPPROVED = 64;

export function planKeeping(group: HeldGroup, holdings: readonly Holding[], nowMs: number): GroupPlan {
  const approved = new Set(group.members.flatMap(({ nodeId, isApproved }) => (isApproved ? nodeId : [])));
  // Those that it keeps already have precedence, the earliest first.
  const sinceOf = ({ before }: Holding) => (before?.role === "holder" ? before.sinceMs : nowMs + Number(!before));
  const ordered = holdings.toSorted((one, other) => sinceOf(one) - sinceOf(other) || (one.key < other.key ? -1 : 1));
  const counts = new Map<string, number>();
  const roles = ordered.map((holding) => {
    const count = (counts.get(holding.ownerId) ?? 0) + 1;
    counts.set(holding.ownerId, count);
    const isTooMany = count > MOST_OF_UNAPPROVED && !holding.owner.isApproved && holding.before === undefined;
    const role = askedRole(holding);
    return { holding, role: role !== "unasked" && (isTooMany || holding.otherEntry === "unfit") ? "declined" : role };
  });
  const space = planSpace(roles.filter(({ role }) => keeps(role)).map(claimOf), {
    space: group.setting.space,
    unclaimed: roles.flatMap((one) => (keeps(one.role) ? [] : claimOf(one))),
    otherMembers: group.members.length,
    // The copies of a former member stay where they are.
    isApproved: (owner) => approved.has(owner) || !group.members.some(({ nodeId }) => nodeId === owner),
  });
  const decisions = roles.map(({ holding, role }): Decision => {
    const grant = space.grants.get(holding.key) ?? { quota: 0, fits: true };
    const next = nextRole(holding, role, grant, group);
    return { holding, state: stateOf(holding, role, grant, next), copy: next && copyOf(holding, role, grant, next) };
  });
  return { ...space, decisions };

  function copyOf(holding: Holding, role: Role, { quota }: Grant, next: PlacedCopy["role"]): PlacedCopy {
    const { before, ownerId, collection, placement, signedMembers } = holding;
    // A former holder reads the lists of the others before it deletes its copy.
    const named = new Set([...placement.holders, ...placement.substitutes, ...signedMembers]);
    return {
      ...{ group: group.setting.name, collection, role: next, quota },
      owner: before?.owner ?? ownerId,
      sinceMs: before?.role === next ? before.sinceMs : nowMs,
      approved: [...named].filter((nodeId) => approved.has(nodeId)).toSorted(),
      ...(placement.divided === true && { isDivided: true }),
      ...(next === "holder" && otherHoldersOf(holding)),
      ...(role === "stepped-in" && next === "holder" && { hasSteppedIn: true }),
      ...(next === "standby" && hasFiles(holding) && { wasHolder: true }),
      ...(holding.newOwner && { newOwner: holding.newOwner.ref }),
      ...(before?.wasOwn === true && { wasOwn: true }),
      ...(before?.delayed && { delayed: before.delayed }),
    };
  }
}

function askedRole(holding: Holding): Role {
  if (holding.isErased && !hasFiles(holding)) return "unasked";
  return isRefused(holding) ? "declined" : roleOf(holding);
}

/** The administrator's refusal lasts until they add the mirror by hand. */
const isRefused = ({ before, otherEntry }: Holding): boolean => before?.role === "refused" && otherEntry !== "fit";

/** What the mirror has to know of the other members, and cannot read in the record. */
function otherHoldersOf(holding: Holding): Pick<PlacedCopy, "steppedIn" | "full"> {
  const { placement, owner, memberOf } = holding;
  const active = owner.isLost ? holdersWithoutOwner(holding).holders : [];
  const steppedIn = placement.substitutes.filter((nodeId) => active.includes(nodeId));
  const full = placement.divided === true ? placement.holders.filter((one) => memberOf(one).state === "full") : [];
  return { ...(steppedIn.length > 0 && { steppedIn }), ...(full.length > 0 && { full }) };
}

function claimOf({ holding: { key, ownerId: owner, placement, stored, withdrawn } }: { readonly holding: Holding }) {
  const { bytes, copies, holders, divided } = placement;
  const part = divided === true ? Math.ceil(bytes * Math.min(1, (copies - 1) / holders.length)) + withdrawn : undefined;
  return { key, owner, bytes: bytes + withdrawn, stored: stored + withdrawn, part };
}

function nextRole(holding: Holding, role: Role, { fits }: Grant, group: HeldGroup): PlacedCopy["role"] | undefined {
  const { before } = holding;
  const isLeaving = group.setting.leave !== undefined;
  if (before?.role === "replaced" && isLeaving) return "replaced";
  if (role === "declined" && isRefused(holding)) return "refused";
  if (keeps(role) && (fits || hasFiles(holding))) return "holder";
  if (role === "standby" || (!isLeaving && staysReady(holding, role))) return "standby";
  return before && (hasOwnFiles(holding) ? "released" : undefined);
}

/** A substitute that cannot step in keeps following the record, so that it can do so later. */
function staysReady({ before, otherEntry }: Holding, role: Role): boolean {
  return before?.role === "standby" && role !== "unasked" && otherEntry !== "unfit";
}

function stateOf(holding: Holding, role: Role, grant: Grant, next: PlacedCopy["role"] | undefined): Decision["state"] {
  if (role === "declined") return "declined";
  if (keeps(role) && next !== "replaced") return grant.fits ? progressOf(holding, grant) : "full";
  if (hasOwnFiles(holding)) return "released";
  return role === "standby" ? "standby" : undefined;
}

function progressOf(holding: Holding, { quota }: Grant): KeptState {
  const { placement, before, lacksRoom, isShortageLasting } = holding;
  // The quota of a divided collection is less than its size only if the offered space is used up.
  const isSpaceUsedUp = quota < placement.bytes && quota === before?.quota;
  if (isShortageLasting || (lacksRoom && isSpaceUsedUp)) return "full";
  return !lacksRoom && isComplete(holding) ? "complete" : "copying";
}

function isComplete({ placement, stored, hasPart, lacksSignedFiles, isDamaged }: Holding): boolean {
  return !isDamaged && (hasPart || (stored >= placement.bytes && !lacksSignedFiles));
}

const keeps = (role: Role): boolean => role === "holder" || role === "stepped-in";
const hasOwnFiles = (holding: Holding): boolean => hasFiles(holding) && holding.otherEntry === undefined;
export const hasFiles = ({ stored, withdrawn }: Holding): boolean => stored + withdrawn > 0;
