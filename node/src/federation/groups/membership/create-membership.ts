/** Creates and connects the parts that decide who is in a group. */

import type { ArchiveServices } from "../../../archive/archive.ts";
import type { AuditLogService } from "../../../archive/edits/audit-log.ts";
import type { PresentNodeId } from "../../../contract/identity/present-id.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { NodeState } from "../../../platform/lifecycle/node-state.ts";
import { FenceError } from "../../../platform/lifecycle/write-fence.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { ReconcileQueue } from "../../../platform/scheduling/reconcile-queue.ts";
import type { Peering } from "../../create-peering.ts";
import type { NodeIdentity } from "../../identity/node-identity.ts";
import type { Invitations } from "../../invitations/invitations.ts";
import type { CollectionRecords } from "../../mirrors/records/interfaces.ts";
import type { FederationSettings } from "../../settings/federation-settings.ts";
import type {
  FetchList,
  FetchMemberships,
  FetchStatus,
  GroupEditor,
  GroupLists,
  MemberStatuses,
} from "../interfaces.ts";
import { Coordinator } from "./coordinator.ts";
import { Editor } from "./group-editor.ts";
import { HeldGroups } from "./held-groups.ts";
import { Joining } from "./joining.ts";
import { ReceivedLists } from "./received-lists.ts";
import { Rejoining } from "./rejoining.ts";
import { Rosters } from "./rosters.ts";
import { Upkeep } from "./upkeep.ts";

export interface MembershipParts {
  readonly services: ArchiveServices;
  readonly identity: Pick<NodeIdentity, "keys">;
  readonly peers: Peering;
  readonly peerSettings: FederationSettings;
  readonly invitations: Invitations;
  readonly records: Pick<CollectionRecords, "get" | "own">;
  readonly nodeId: () => PresentNodeId;
  readonly ownIds: () => readonly string[];
  readonly changes: Pick<AuditLogService, "record">;
  readonly logger: Logger;
  readonly state: Pick<NodeState, "fence">;
  readonly lists: GroupLists;
  readonly fetchList: FetchList;
  readonly fetchMemberships: FetchMemberships;
  readonly fetchStatus: FetchStatus;
  readonly statuses: MemberStatuses;
  /** Whether collections of a member may still wait for a new owner here. */
  readonly hasOrphans: (group: string, member: string) => boolean;
}

export function createMembership(given: MembershipParts) {
  const { services, identity, peers, invitations, records, logger } = given;
  const rosters = new Rosters(given);
  const received = new ReceivedLists({ ...given, rosters, groups: () => groups });
  const groups: HeldGroups = new HeldGroups({
    ...{ ...given, rosters },
    successorsOf: (roster) => [...received.offersFor(roster).keys()],
    failed: (error) => logger.error({ err: error }, "could not apply a change of a group"),
  });
  const parts = { ...given, rosters, received, groups, receive: received.receive };
  const coordinator = new Coordinator({ ...parts, keys: identity.keys });
  const joining = new Joining(parts);
  const upkeep = new Upkeep({ ...parts, coordinator });
  const editor: GroupEditor = new Editor({ ...parts, coordinator, joining });

  const isShared = (nodeId: string, name: string): boolean => {
    const { group, mirror } = services.settings.get("collections", name)?.value ?? {};
    const shared = peers.trust.memberOf(nodeId)?.groups ?? [];
    if (mirror === undefined) return group !== undefined && shared.includes(group);
    const id = records.get(mirror)?.record.placement?.group;
    return id !== undefined && shared.some((one) => groups.get(one)?.id === id);
  };
  const stored: Component = {
    name: "members of groups",
    start: async () => {
      peers.trust.isShared = isShared;
      invitations.responder.forGroups = coordinator.answer;
      groups.start();
    },
    stop: async () => {},
  };

  const onError = (err: unknown, group: string) => {
    if (!(err instanceof FenceError)) logger.warn({ err, group }, "could not update a group; retrying");
  };
  const { whenWritable } = given.state.fence;
  // Also those whose entries are gone, because their runs clean up.
  const names = new Set<string>();
  const keys = (): ReadonlySet<string> => {
    for (const { key } of given.peerSettings.groups) names.add(key);
    return names;
  };
  // Joining waits for a peer, so it has its own queue.
  const joins = new ReconcileQueue({
    keys,
    onError,
    reconcile: (group, signal) => whenWritable(signal).then(() => joining.run(group, signal)),
  });
  const keepsUp = new ReconcileQueue({
    keys,
    onError,
    reconcile: (group, signal) => whenWritable(signal).then(() => upkeep.run(group)),
  });
  const addAll = (queue: ReconcileQueue): void => {
    for (const group of keys()) queue.add(group);
  };
  const work: Component = {
    name: "lists of groups",
    start: async () => {
      rosters.onChange(() => addAll(joins));
      for (const source of [rosters, groups, given.statuses]) source.onChange(() => addAll(keepsUp));
      peers.table.onChange(({ kind, entry }) => {
        if (kind === "record" && peers.trust.memberOf(entry.nodeId) !== undefined) addAll(keepsUp);
      });
      for (const queue of [joins, keepsUp]) queue.start();
    },
    stop: async () => void (await Promise.all([joins.stop(), keepsUp.stop()])),
  };
  const { presentId, isBlocked } = rosters;
  return {
    memberships: groups,
    editor,
    rejoining: new Rejoining(parts),
    presentId,
    isBlocked,
    receiveList: received.receive,
    components: { stored, work },
  };
}
