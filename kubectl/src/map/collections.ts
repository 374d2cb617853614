/** Which collections have copies where, from the statuses of the archives and of their SyncPolicies. Pure. */
import { isOutdated } from "../conditions.ts";
import type { Directory, Member, Namespace } from "./archives.ts";
import { isAtRisk, type MapCollection, type MapCopy } from "./federation-map.ts";

type Policy = Namespace["policies"][number];

interface Kept {
  readonly owner: string | undefined;
  readonly name: string;
  readonly copy?: MapCopy;
}

/** Those at risk come first. */
export function collectionsOf(namespaces: readonly Namespace[], directory: Directory): readonly MapCollection[] {
  const kept = namespaces.flatMap((namespace) => [
    ...namespace.members.flatMap((member) => keptAt(member, namespace.policies)),
    ...namespace.policies.flatMap((policy) => copiesBy(policy, namespace, directory)),
  ]);
  const groups = Map.groupBy(kept, ({ owner, name, copy }) => JSON.stringify([owner ?? copy?.at, name, !owner]));
  const collections = [...groups.values()].map((group): MapCollection => {
    const { owner, name } = group[0] as Kept;
    const member = directory.member(owner ?? "");
    const reported = member?.state === "Unknown" ? undefined : reportedBy(member).find((one) => one.name === name);
    const { safety = "unknown", fewestCopies } = reported ?? {};
    return { name, owner, safety, fewestCopies, copies: group.flatMap(({ copy }) => copy ?? []) };
  });
  return collections.toSorted((a, b) => Number(isAtRisk(b)) - Number(isAtRisk(a)) || b.copies.length - a.copies.length);
}

function reportedBy(member: Member | undefined) {
  return member?.node.status?.collections ?? [];
}

/** Its own collections, and the mirrors that it has from a group or its administrators. */
function keptAt(member: Member, policies: readonly Policy[]): readonly Kept[] {
  const isDescribed = (name: string) =>
    policies.some(
      ({ spec, status }) =>
        spec.mirror?.name === name && status?.targets?.some(({ node }) => node === member.node.metadata.name),
    );
  return reportedBy(member).flatMap(({ name, mirror, safety = "unknown" }): Kept | [] => {
    if (mirror !== true) return { owner: member.id, name };
    const state = member.state === "Unknown" ? "Unknown" : safety;
    return isDescribed(name) ? [] : { owner: undefined, name, copy: { at: member.id, by: "mirror", state } };
  });
}

function copiesBy(policy: Policy, { members }: Namespace, directory: Directory): readonly Kept[] {
  const { spec, status = {} } = policy;
  if (spec.mode === "DryRun" || spec.direction === "Announce" || spec.mirror?.indexOnly === true) return [];
  return (status.targets ?? []).flatMap((target) => {
    const holder = members.find(({ node }) => node.metadata.name === target.node);
    if (holder === undefined) return [];
    const isStale = isOutdated(policy) || holder.state === "Unknown";
    const state = isStale ? "Unknown" : (target.mirror?.state ?? target.state ?? "Pending");
    const copy = { at: holder.id, by: spec.mirror === undefined ? "policy" : "mirror", state } as const;
    return sourcesOf(policy, holder, directory).map((source) => ({ ...source, copy }));
  });
}

/** A policy merges collections of the same name. For an outside archive, only the policy can name them. */
function sourcesOf({ spec, status = {} }: Policy, holder: Member, directory: Directory): readonly Kept[] {
  if (spec.mirror !== undefined) {
    const { nodeID, peer } = status.mirror?.owner ?? {};
    return [{ owner: nodeID && directory.ofNodeID(nodeID, peer).id, name: spec.mirror.collection }];
  }
  const { include, exclude = [] } = spec.collections ?? {};
  const ownNames = (member: Member) => reportedBy(member).flatMap(({ name, mirror }) => (mirror ? [] : name));
  const covered = ownNames(holder).filter((name) => (include?.includes(name) ?? true) && !exclude.includes(name));
  return (status.peers ?? []).flatMap(({ nodeID, name: peer }) => {
    const owner = directory.ofNodeID(nodeID, peer).id;
    const member = directory.member(owner);
    const offered = member === undefined ? (include ?? []) : ownNames(member);
    return covered.filter((name) => owner !== holder.id && offered.includes(name)).map((name) => ({ owner, name }));
  });
}
