/** Finds the collections at this archive that can be adopted, or that another member has adopted. */
import type { ArchiveServices } from "../../../archive/archive.ts";
import { isMirror } from "../../../archive/collections/mirror-states.ts";
import type { PresentId, PresentNodeId } from "../../../contract/identity/present-id.ts";
import { refOf } from "../../mirrors/follow/apply-record.ts";
import type { PlacedMirrors } from "../../mirrors/follow/placed-mirrors.ts";
import { formerSigner } from "../../mirrors/owner/record-content.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";
import { isUsableIn } from "../handover/succession.ts";
import type { HeldGroup, MemberStatuses, Orphan } from "../interfaces.ts";
import { type Ancestry, type Claim, Claims } from "./claims.ts";

interface OwnParts {
  readonly services: Pick<ArchiveServices, "collectionList">;
  readonly records: Pick<CollectionRecords, "own">;
  readonly nodeId: () => PresentNodeId;
  readonly presentId: PresentId;
}

export interface OrphanParts extends OwnParts {
  readonly services: Pick<ArchiveServices, "collectionList" | "mirrorStates">;
  readonly records: Pick<CollectionRecords, "get" | "own">;
  readonly placed: Pick<PlacedMirrors, "all">;
  readonly statuses: MemberStatuses;
}

export interface Candidate extends Omit<Orphan, "adopters"> {
  readonly claims: readonly Claim[];
  /** Otherwise it is not offered, but an administrator who knows better can adopt it. */
  readonly isOrphan: boolean;
}

export function ownAncestry({ services, nodeId }: Pick<OwnParts, "services" | "nodeId">, collection: string): Ancestry {
  const { adoptions, received: handovers } = services.collectionList.handovers.of(collection);
  return { owner: nodeId(), collection, adoptions, handovers };
}

/** The identity under which a restored collection is still kept in this group. */
function restoredFrom(parts: OwnParts, name: string, groupId: string | undefined): string | undefined {
  const { services, records, presentId, nodeId } = parts;
  const state = services.collectionList.handovers.of(name);
  const former = formerSigner(state, records.own(name), (id) => presentId(id) === nodeId());
  return former !== undefined && former.group === groupId ? presentId(former.owner) : undefined;
}

/** Placing it now would copy its files a second time, under rules that may be outdated. */
export const awaitsAdoption = (parts: OwnParts, name: string, groupId: string | undefined): boolean =>
  parts.services.collectionList.handovers.of(name).gathering?.isPending === true ||
  restoredFrom(parts, name, groupId) !== undefined;

export function candidatesIn(parts: OrphanParts, group: HeldGroup): readonly Candidate[] {
  const claims = new Claims(group, parts.statuses, parts.presentId);
  const copies = [...parts.placed.all].filter(([, copy]) => copy.group === group.setting.name);
  const own = parts.services.collectionList.own().filter((entry) => entry.group === group.setting.name);
  return [
    ...copies.flatMap(([local]) => keptCandidate(parts, group, claims, local) ?? []),
    ...own.map(({ name }) => ownCandidate(parts, group, claims, name)),
  ];
}

/** A member that follows an absent adopter of this collection. Another adoption here would not gather that record. */
export function laterHolderOf(
  { statuses, presentId }: OrphanParts,
  group: HeldGroup,
  orphan: Candidate,
): string | undefined {
  const { name } = group.setting;
  const healthOf = (nodeId: string) => statuses.presenceOf(name, nodeId).health;
  const absent = new Claims(group, statuses, presentId)
    .related(orphan)
    .filter(({ owner }) => healthOf(owner) !== "connected");
  const follows = (nodeId: string) =>
    statuses
      .of(name, nodeId)
      ?.kept.some((one) =>
        absent.some(({ owner, collection }) => presentId(one.owner) === owner && one.collection === collection),
      );
  const able = group.members.filter(({ isApproved, isBlocked, isRemoved }) => isApproved && !isBlocked && !isRemoved);
  return able.find(({ nodeId }) => healthOf(nodeId) !== "lost" && follows(nodeId))?.nodeId;
}

function keptCandidate(parts: OrphanParts, group: HeldGroup, all: Claims, local: string): Candidate | undefined {
  const { services, records, statuses, presentId, placed } = parts;
  const state = services.mirrorStates.all.get(local);
  const stored = state && records.get(refOf(state));
  if (!isMirror(state) || stored?.isRevoked !== false || !isUsableIn(group.id, stored.record)) return undefined;
  const owner = presentId(state.owner);
  const member = group.members.find(({ nodeId }) => nodeId === owner);
  const { health } = statuses.presenceOf(group.setting.name, owner);
  // The grace period of a removed member does not run.
  const isGone = health === "lost" || (health === "away" && member?.isRemoved === true);
  const isLost = member === undefined ? state.ownerTie !== "partner" : member.isBlocked || isGone;
  // Members count the grace period independently, so the owner need not be lost here yet.
  const isVacant = isLost || health === "away" || stored.record.offer?.signed !== undefined;
  const claims = isVacant ? all.offered(stored.record) : [];
  const chosen = claims.filter((claim) => claim.owner === presentId(state.adopter?.owner ?? ""));
  return {
    ...{ owner, collection: state.collection, local, isRestored: false },
    state: chosen.length > 0 ? "confirmed" : "open",
    claims: [...new Set([...chosen, ...claims])],
    isOrphan: claims.length > 0 || (isLost && placed.all.get(local)?.newOwner === undefined),
  };
}

function ownCandidate(parts: OrphanParts, group: HeldGroup, all: Claims, local: string): Candidate {
  const { gathering, adoptions } = parts.services.collectionList.handovers.of(local);
  const last = adoptions?.at(-1);
  if (gathering?.isPending === true && last !== undefined) {
    const former = { owner: parts.presentId(last.owner), collection: last.collection };
    const isRestored = gathering.isRestored === true;
    return { ...former, local, state: "adopting", claims: [], isRestored, isOrphan: true };
  }
  const [former, ancestry] = [restoredFrom(parts, local, group.id), ownAncestry(parts, local)];
  const [owner, isRestored] = [former ?? ancestry.owner, former !== undefined];
  const claims = all.offered({ ...ancestry, owner });
  const isOrphan = isRestored || claims.length > 0;
  return { owner, collection: local, local, state: "open", claims, isRestored, isOrphan };
}
