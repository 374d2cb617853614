/** The status of a FederationGroup, and the changes of it that get an Event. Pure. */
import type { Condition, FederationGroup, FederationGroupStatus } from "@archivestream/crds";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import type { AdminGroup } from "@archivestream/node/contract";
import { boundedBytes, boundedCount, sizeText } from "../../model/amounts.ts";
import type { Listing } from "../../model/group-listing.ts";
import { mergeConditions } from "../../model/kstatus.ts";
import { oneLine } from "../../model/peer-names.ts";
import { given } from "../../model/speed-limits.ts";
import { notesOf } from "../../wiring/transitions.ts";
import { anyReport, groupVerdicts } from "./conditions.ts";
import type { GroupObjectView } from "./view.ts";

export function groupStatus(group: FederationGroup, view: GroupObjectView, now: Date): FederationGroupStatus {
  const { generation = 0 } = group.metadata;
  const stored = group.status ?? {};
  const listed = given("listed", view.listing && listedOf(view.listing));
  // An operator that has just started knows less than the stored status.
  const isUnpolled = [view.own, ...view.inline].some(({ silence }) => silence === "unpolled");
  if (isUnpolled && stored.observedGeneration === generation) return { ...stored, ...listed };
  const report = anyReport(view);
  const { collections, ...figures } = report ? figuresOf(report) : ({} as FederationGroupStatus);
  return {
    observedGeneration: generation,
    ...figures,
    // After a loss, the group may not know the collections that are at risk.
    ...given("collections", view.loss && collections?.atRisk === 0 ? undefined : collections),
    ...(view.own.report && membershipOf(view.own.report)),
    ...listed,
    conditions: mergeConditions(stored.conditions ?? [], groupVerdicts(view), { generation, now }),
  };
}

function listedOf({ archives, ...founder }: Listing): FederationGroupStatus["listed"] {
  return {
    ...founder,
    archives: archives.map(({ name, nodeID, approved }) => ({ name, ...given("nodeID", nodeID), approved })),
  };
}

function membershipOf({ state, leaving, members }: AdminGroup): FederationGroupStatus {
  return {
    state,
    keptBytes: boundedBytes(members.find(({ isSelf }) => isSelf)?.used ?? 0),
    ...(leaving && {
      leaving: {
        collections: boundedCount(leaving.collections),
        remaining: boundedCount(leaving.remaining),
        remainingBytes: boundedBytes(leaving.remainingBytes),
      },
    }),
  };
}

function figuresOf({ id, coordinator, members, space, collections }: AdminGroup): FederationGroupStatus {
  if (id === undefined) return {};
  const connected = members.filter(({ health }) => health === "connected").length;
  const name = oneLine(members.find(({ nodeID }) => nodeID === coordinator)?.name);
  const [offeredBytes, usedBytes] = [boundedBytes(space.offered), boundedBytes(space.used)];
  return {
    groupID: id,
    ...(coordinator && { coordinator: { nodeID: coordinator, ...given("name", name) } }),
    members: {
      total: members.length,
      connected,
      lost: members.filter(({ health }) => health === "lost").length,
      unapproved: members.filter(({ isSelf, isApproved }) => !isSelf && !isApproved).length,
      summary: `${connected}/${members.length}`,
    },
    space: {
      offeredBytes,
      usedBytes,
      missingBytes: boundedBytes(space.missing),
      summary: `${sizeText(usedBytes)}/${sizeText(offeredBytes)}`,
    },
    collections: { total: collections.total, atRisk: collections.atRisk },
  };
}

const ANNOUNCED = {
  types: ["Accepted", "Ready", "MembersReady", "CopiesSufficient", "DecisionPending"],
  badWhenTrue: new Set(["DecisionPending"]),
  isQuiet: (was: Condition | undefined, { type, status, reason }: Condition) => {
    if (["Accepted", "Pending", "NotAccepted", "Joining", "Leaving", "Unavailable"].includes(reason)) return true;
    // Good news only follows bad news.
    return (
      type !== "Ready" &&
      type !== "DecisionPending" &&
      status === "True" &&
      ["Pending", "Copying"].includes(was?.reason ?? "Pending")
    );
  },
};

export function groupNotes(before: FederationGroupStatus | undefined, after: FederationGroupStatus): EventNote[] {
  const note = "the archive leaves the group, once the copies that it keeps are verified elsewhere";
  const isLeaving = after.state === "Leaving" && before?.state !== "Leaving";
  return [
    ...(isLeaving ? [{ type: "Normal", reason: "Leaving", action: "Reconcile", note } as const] : []),
    ...notesOf(ANNOUNCED, before, after),
  ];
}
