/** What `archive-node group` prints. Pure. */

import { shortId } from "../../contract/identity/peer-name.ts";
import type { Consequence, GroupCollection, GroupView, WhatIf } from "../../contract/reports/group-view.ts";
import { type AdoptionStep, adoptionCommand, adoptionStepsOf } from "../../contract/reports/lost-members.ts";
import { riskOf, scopeOf } from "../../features/federate/groups/finding-items.ts";
import { needsHelp, safetyIn } from "../../model/collections/read-safety.ts";
import { catalog } from "../../web/ui/catalog.ts";
import { FORMATS } from "../../web/ui/formats.ts";
import { plainText } from "../../web/ui/html.ts";
import { printable } from "../printable.ts";
import { type Columns, tableOf } from "../table.ts";

const { size, count } = FORMATS.en;

export const GROUP_COLUMNS: Columns<GroupView> = {
  GROUP: ({ name }) => name,
  STATE: ({ state }) => state,
  MEMBERS: ({ members }) => String(members.length),
  COLLECTIONS: ({ collections }) => String(collections.length),
  "AT RISK": ({ collections, isUnconfirmed }) =>
    String(collections.filter(needsHelp).length || (isUnconfirmed ? "?" : 0)),
  OFFERED: ({ space }) => size(space.offered),
  USED: ({ space }) => size(space.used),
  MISSING: ({ space }) => size(space.missing),
};

const namesIn = ({ members }: GroupView) => {
  const names = new Map(members.map(({ nodeId, name }) => [nodeId, name]));
  return (nodeId: string): string => names.get(nodeId) ?? shortId(nodeId);
};

const COLLECTION: Columns<GroupCollection | Consequence> = {
  COLLECTION: ({ collection }) => collection ?? "(restricted)",
  OWNER: ({ ownerName }) => ownerName,
  SIZE: ({ bytes }) => size(bytes),
};

const copiesText = (some: number, wanted: number): string =>
  some > wanted ? `${some} (${wanted} wanted)` : `${some} of ${wanted}`;

function verdictOf(group: GroupView): string {
  const { state, members, collections, isUnconfirmed } = group;
  if (state !== "Member") return catalog("groups").en.states[state];
  const risk = riskOf(group, "en");
  if (risk !== undefined) return [risk.text, ...risk.causes.map((cause) => printable(cause))].join("\n");
  if (isUnconfirmed) return catalog("copies").en.findings.unconfirmed;
  if (group.lostMembers?.length) return catalog("groups").en.lost.incomplete;
  if (members.length === 1) return catalog("groups").en.findings.alone;
  return collections.length === 0
    ? catalog("groups").en.findings.noCollections
    : catalog("groups").en.findings.safe(collections.length);
}

export function groupText(group: GroupView): string {
  const { name, space } = group;
  const nameOf = namesIn(group);
  const members = tableOf(group.members, {
    MEMBER: (member) => member.name,
    "NODE ID": ({ nodeId }) => shortId(nodeId),
    HEALTH: ({ health, awaySince }) => (awaySince === undefined ? health : `${health} since ${awaySince}`),
    APPROVED: ({ isApproved, isSelf }) => (isSelf ? "-" : isApproved ? "yes" : "no"),
    OFFERED: (member) => (member.space === undefined ? "-" : size(member.space)),
    USED: ({ used }) => (used === undefined ? "-" : size(used)),
    NOTES: ({ isSelf, isCoordinator, departure }) =>
      [isSelf && "this archive", isCoordinator && "coordinator", isSelf && group.state === "Left" ? "left" : departure]
        .filter(Boolean)
        .join(", "),
  });
  const collections = tableOf(group.collections, {
    ...COLLECTION,
    VERIFIED: ({ verifiedCopies, copies }) =>
      verifiedCopies === undefined ? `? of ${copies}` : copiesText(verifiedCopies, copies),
    STATE: (one) => safetyIn(one).state,
    HOLDERS: ({ holders }) =>
      holders.map(({ nodeId, state }) => `${nameOf(nodeId)} (${state ?? "unknown"})`).join(", ") || "-",
  });
  const notes = [
    ...adoptionStepsOf(group).map((step) => adoptionText(group, step)),
    ...group.missingApprovals.map(({ by, of, collections: concerned }) => {
      const next = by === group.members[0]?.nodeId ? `; archive-node group approve ${name} ${of.slice(0, 8)}` : "";
      return `missing approval: ${nameOf(by)} has not approved ${nameOf(of)} (${count(concerned, "collection", "collections")})${next}`;
    }),
    ...group.successors.map((nodeId) => `offers to be the coordinator: ${nameOf(nodeId)}`),
    ...(group.handovers ?? []).map(({ collection, local, from, to, state }) => {
      const isOpen = state === "offered" && to === group.members[0]?.nodeId;
      const next = isOpen ? `; archive-node group accept ${name} ${local}` : "";
      return `handover of ${collection} from ${nameOf(from)} to ${nameOf(to)}: ${state}${next}`;
    }),
    ...group.released.map(({ local, bytes, isSpare }) =>
      isSpare
        ? `no longer needed: ${local} (${size(bytes)}); archive-node group free ${name} ${local}`
        : `released, but not confirmed to be spare: ${local} (${size(bytes)}); archive-node mirror show ${local}`,
    ),
  ];
  const head = [
    verdictOf(group),
    `state:  ${group.state}${group.message === undefined ? "" : `: ${group.message}`}`,
    `space:  ${size(space.used)} of ${size(space.offered)} used${space.missing > 0 ? `; ${size(space.missing)} missing` : ""}`,
    ...(group.state === "Leaving" ? [leavingText(group)] : []),
  ];
  const parts = [head.join("\n"), members, group.collections.length > 0 ? collections : "", notes.join("\n")];
  return parts.flatMap((part) => part.trimEnd() || []).join("\n\n");
}

function adoptionText(group: GroupView, { kind, owner, adopter, collections }: AdoptionStep): string {
  const subject = `${collections.map(({ local }) => local).join(", ")} of ${owner.name}`;
  if (kind === "wait") return `adoption under way: ${subject}`;
  const state = adopter === undefined ? "without an owner" : `adopted by ${namesIn(group)(adopter)}`;
  const command = adoptionCommand(group.name, kind, owner.nodeId.slice(0, 8), adopter?.slice(0, 8));
  return `${state}: ${subject}; archive-node group ${command}`;
}

export function leavingText({ leaving, space, handovers = [] }: GroupView): string {
  if (leaving === undefined) return "leaving: counting the copies that this archive keeps";
  const { collections, remaining, remainingBytes } = leaving;
  const rest = remaining > 0 ? `; ${size(remainingBytes)} to go` : "";
  const lack = remaining > 0 && space.missing > 0 ? `; the group lacks ${size(space.missing)}` : "";
  const own = handovers.length > 0 ? `; ${count(handovers.length, "handover", "handovers")} not completed` : "";
  return `leaving: ${collections - remaining} of ${count(collections, "collection", "collections")} verified elsewhere${rest}${lack}${own}`;
}

export function whatIfText(result: WhatIf, group: GroupView): string {
  const { member, collections, missingBytes, isUnconfirmed } = result;
  const scope = plainText(scopeOf(result, "en"));
  const nameOf = namesIn(group);
  const doubt = isUnconfirmed ? `${catalog("copies").en.findings.unconfirmed}\n` : "";
  if (collections.length === 0) return `${doubt}${nameOf(member)} owns and keeps no collection of the group\n${scope}`;
  const table = tableOf(collections, {
    ...COLLECTION,
    REMAINING: ({ remainingCopies, copies }) => copiesText(remainingCopies, copies),
    OUTCOME: ({ outcome }) => catalog("groups").en.whatIf.outcomes[outcome],
    "COPIED BY": ({ repairedBy }) => repairedBy.map(nameOf).join(", ") || "-",
  });
  const lack = missingBytes > 0 ? `The group would lack ${size(missingBytes)}. ` : "";
  return `${doubt}${table}${scope}\n${lack}This is an estimate from what the members report.`;
}
