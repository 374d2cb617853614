/** Creates and connects the parts of groups. An archive without a group does not load this file: see `on-demand.ts`. */

import { literalId } from "../../contract/identity/present-id.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { MemberStatus } from "../../protocol/group-status.ts";
import type { MirrorSource } from "../sync/mirrors/mirror-source.ts";
import { type AdoptionParts, GroupAdoptions } from "./adoption/adoptions.ts";
import { Inquiries } from "./adoption/inquiries.ts";
import { createExchange, type ExchangeParts } from "./exchange/create-exchange.ts";
import { GroupHandovers, type HandoverParts } from "./handover/handovers.ts";
import { GroupKeeping, type KeepingParts } from "./keeping/keeping.ts";
import { createMembership, type MembershipParts } from "./membership/create-membership.ts";
import { Placer, type PlacerParts } from "./placement/placer.ts";

export interface GroupsParts
  extends Pick<ExchangeParts, "config" | "documents" | "presentId">,
    Omit<MembershipParts, "lists" | "fetchList" | "fetchMemberships" | "fetchStatus" | "statuses" | "hasOrphans"> {
  readonly state: Pick<NodeState, "reporter" | "check" | "fence">;
  readonly mirrors: {
    readonly service: KeepingParts["mirrors"] & AdoptionParts["mirrors"];
    readonly placed: KeepingParts["placed"];
  };
  readonly records: KeepingParts["records"] & AdoptionParts["records"];
  readonly recordClient: AdoptionParts["recordClient"];
  readonly withdrawalRequests: AdoptionParts["withdrawalRequests"];
  readonly sync: {
    readonly keeping: KeepingParts["promises"];
    readonly mirrors: Pick<KeepingParts, "compare"> & { readonly add: (source: MirrorSource) => void };
  };
  readonly mirrorFiles: KeepingParts["filesOf"];
  readonly copyMap: { readonly service: KeepingParts["copyMap"] & PlacerParts["copyMap"] };
  readonly loop: HandoverParts["loop"];
  readonly publishing: {
    readonly holders: PlacerParts["holders"];
    readonly recovery: Pick<AdoptionParts, "compareMarks">;
  } & Pick<HandoverParts, "lostHandovers">;
}

export type Groups = ReturnType<typeof createGroups>;

const DEPARTURES: Readonly<Partial<Record<string, MemberStatus["departure"]>>> = { Leaving: "leaving", Left: "left" };

export function createGroups(parts: GroupsParts) {
  const exchange = createExchange(parts);
  const { lists, fetchList, fetchMemberships, fetchStatus, statuses, server } = exchange;
  const hasOrphans = (group: string, member: string): boolean =>
    !keeping.isReady(group) || adoptions.list(group).some(({ owner }) => owner === member);
  const membership = createMembership({
    ...parts,
    lists,
    fetchList,
    fetchMemberships,
    fetchStatus,
    statuses,
    hasOrphans,
  });
  const { memberships, editor, rejoining } = membership;
  const keeping = new GroupKeeping({
    ...{ ...parts, memberships, statuses },
    // An owner that is away still names this archive by the id that it had before a change of its key.
    presentId: membership.presentId,
    mirrors: parts.mirrors.service,
    placed: parts.mirrors.placed,
    fetchStatus,
    filesOf: parts.mirrorFiles,
    promises: parts.sync.keeping,
    compare: parts.sync.mirrors.compare,
    copyMap: parts.copyMap.service,
    report: parts.state.reporter("group-copies-failed"),
  });
  memberships.followLeaving(keeping);
  keeping.onChange(exchange.statusChanged);
  // A record that a former key of this archive has signed needs no adoption.
  const { presentId } = membership;
  const { holders } = parts.publishing;
  const placements = new Placer({
    ...parts,
    presentId,
    memberships,
    statuses,
    holders,
    copyMap: parts.copyMap.service,
    isPlain: parts.peers.table.isPlain,
  });
  placements.onChange(exchange.statusChanged);
  const ownership = {
    ...{ ...parts, memberships, statuses },
    mirrors: parts.mirrors.service,
    placed: parts.mirrors.placed,
    lostHandovers: parts.publishing.lostHandovers,
    nameOf: parts.peers.names.of,
    links: parts.peers.links,
    statusChanged: exchange.statusChanged,
  };
  const handovers = new GroupHandovers({ ...ownership, report: parts.state.reporter("handover-failed") });
  const adoptions = new GroupAdoptions({
    ...ownership,
    presentId,
    isBlocked: membership.isBlocked,
    isTrusted: (nodeId) => parts.peers.trust.isNamed(nodeId),
    compareMarks: parts.publishing.recovery.compareMarks,
    report: parts.state.reporter("handover-failed"),
  });
  parts.sync.mirrors.add(adoptions.gathering);
  const inquiries = new Inquiries({ ...ownership, presentId, isBlocked: membership.isBlocked });
  const isCutOff = (name: string): boolean =>
    adoptions.isContested(name) ||
    memberships.get(parts.services.settings.get("collections", name)?.value.group ?? "")?.state === "Removed";

  const statusFor = (group: string, member: string): MemberStatus | undefined => {
    const held = memberships.get(group);
    if (held === undefined || !keeping.isReady(group)) return undefined;
    const { site } = held.setting;
    const { space, used, available, kept } = keeping.report(group, member);
    const accepts = handovers.report(group, member);
    const adopted = adoptions.report(held, member);
    const departure = DEPARTURES[held.state];
    const approved = held.members.flatMap(({ nodeId, isApproved, isRemoved }) =>
      isApproved && !isRemoved ? literalId(nodeId) : [],
    );
    return {
      space,
      used,
      // The plan follows a smaller offer a moment later, and numbers of bytes are announced only now and then.
      available: Math.min(available, Math.max(0, space - used)),
      ...(site && { site }),
      approved,
      ...(departure && { departure }),
      collections: [...placements.report(group, member)],
      kept: [...kept],
      ...(accepts.length > 0 && { accepts }),
      ...(adopted.length > 0 && { adopted }),
    };
  };
  const exchanged = exchange.connect({ memberships, statusFor, receive: membership.receiveList });

  /** Derive peers and mirrors from the journal. They start before the listeners and the mirrors, and write nothing. */
  const stored: Component[] = [membership.components.stored, exchanged.stored];
  /** They start after the listeners, the mirrors and the copy map. */
  const work: Component[] = [
    placements,
    keeping,
    handovers,
    adoptions,
    inquiries,
    exchanged.work,
    membership.components.work,
  ];
  return {
    memberships,
    editor,
    rejoining,
    statuses,
    placements,
    keeping,
    handovers,
    adoptions,
    inquiries,
    isCutOff,
    server,
    components: { stored, work },
  };
}
