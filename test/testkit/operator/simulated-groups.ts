/** The report on groups of a simulated pod: it is a member, and all archives that its entry names respond. */
import {
  type AdminGroup,
  documentDigest,
  type GroupSetting,
  type SettingsDocument,
} from "@archivestream/node/contract";

const SELF = "f".repeat(64);

export function groupEntriesOf(document: SettingsDocument | undefined): readonly GroupSetting[] {
  return (document?.entries.groups ?? []) as readonly GroupSetting[];
}

export function healthyGroup(entry: GroupSetting): AdminGroup {
  const { name, space, joins, members = [], approve = [], approveAll = false } = entry;
  const others = [...(joins ? [joins] : []), ...members].map(({ nodeID, endpoints: [address] = [] }) => ({
    ...{ nodeID, name: `archive ${nodeID.slice(0, 4)}`, health: "connected" as const, isSelf: false },
    isApproved: approveAll || approve.includes(nodeID),
    ...(address && { address }),
  }));
  return {
    ...{ name, digest: documentDigest(entry), state: "Member", id: "1".repeat(64), successors: [] },
    coordinator: joins?.nodeID ?? SELF,
    space: { offered: space, used: 0, missing: 0 },
    members: [
      { nodeID: SELF, name: "self", health: "connected", isSelf: true, isApproved: true, used: 5_000 },
      ...others,
    ],
    collections: { total: 0, atRisk: 0, examples: [] },
    missingApprovals: 0,
  };
}
