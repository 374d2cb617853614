/** Describes the groups of this archive for the admin port, without what changes while nothing happens. Pure. */

import { documentDigest } from "../../contract/documents/sequenced-documents.ts";
import type { GroupView } from "../../contract/reports/group-view.ts";
import {
  type AdminGroup,
  type AdminGroups,
  GROUPS_REPORT_LIMITS as LIMITS,
} from "../../contract/reports/groups-report.ts";
import { adoptionStepsOf } from "../../contract/reports/lost-members.ts";
import type { GroupSetting } from "../../contract/settings/groups.ts";

/** @param declared - the entry of this name, if it is the operator's */
export function groupsReport(
  views: readonly GroupView[],
  declared: (group: string) => GroupSetting | undefined,
): AdminGroups {
  return { groups: views.map((view) => describeGroup(view, declared(view.name))) };
}

function describeGroup(view: GroupView, entry: GroupSetting | undefined): AdminGroup {
  const { name, state, message, id, coordinator, successors, space, collections, leaving } = view;
  const atRisk = collections.filter(({ isAtRisk }) => isAtRisk);
  // Readers of the status need not be allowed to see restricted collections.
  const examples = atRisk.flatMap(({ collection, isRestricted }) => (isRestricted ? [] : (collection ?? [])));
  const countOf = (wanted: string) => atRisk.filter(({ safety }) => safety.state === wanted).length;
  const states = { damaged: countOf("damaged"), orphaned: countOf("orphaned"), copying: countOf("copying") };
  const offers = (view.handovers ?? []).filter((one) => one.state === "offered" && one.to === view.members[0]?.nodeId);
  const adoptions = adoptionStepsOf(view).flatMap(({ kind, owner, adopter }) =>
    kind === "wait" ? [] : { kind, owner: owner.nodeId, ...(adopter && { adopter }) },
  );
  return {
    ...{ name, state, space, successors: [...successors] },
    ...(entry && { digest: documentDigest(entry) }),
    ...(message && { message: message.slice(0, LIMITS.messageChars) }),
    ...(id && { id }),
    ...(coordinator && { coordinator }),
    ...(offers.length > 0 && { offeredBy: [...new Set(offers.map(({ from }) => from))] }),
    ...(adoptions.length > 0 && { adoptions }),
    members: view.members.map(describeMember),
    collections: {
      total: collections.length,
      atRisk: atRisk.length,
      ...(atRisk.length > 0 && { states }),
      examples: examples.slice(0, LIMITS.examples),
    },
    missingApprovals: view.missingApprovals.length,
    ...(leaving && { leaving }),
  };
}

function describeMember(member: GroupView["members"][number]): AdminGroup["members"][number] {
  const { nodeId: nodeID, name, health, departure, isSelf, isApproved, used, addresses } = member;
  const [address] = addresses;
  return {
    ...{ nodeID, health, isSelf, isApproved },
    name: name.slice(0, LIMITS.nameChars).toWellFormed(),
    ...(departure && { departure }),
    ...(member.isGivenUp && { isGivenUp: true }),
    ...(isSelf && used !== undefined && { used }),
    ...(address && { address }),
  };
}
