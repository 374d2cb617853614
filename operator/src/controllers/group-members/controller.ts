/**
 * Keeps a FederationPeer for each member of an archive's groups, and warns when a group ends without a handover. The
 * archive decides; these objects only follow its report.
 */
import { type ArchiveNode, type FederationPeer, FIELD_MANAGERS } from "@archivestream/crds";
import { type KubeObject, keyOf, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { DONE, type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import type { AdminGroup } from "@archivestream/node/contract";
import { RESOURCES } from "../../cluster/resource-types.ts";
import { sizeText } from "../../model/amounts.ts";
import { federationReports } from "../../model/facts.ts";
import { groupReportsOf, isAboutGroups } from "../../model/group-reports.ts";
import { memberPeersOf } from "../../model/resolved-peers.ts";
import { outageSources, relatedSources } from "../../wiring/watches.ts";
import type { ControllerContext, WiredController } from "../../wiring/wiring.ts";
import { type MembersPlan, planMembers } from "./plan.ts";

/** After a write, so that the cache shows it. This also limits the writes that one pod can cause. */
const PAUSE_MS = 1_000;
const WRITES_AT_ONCE = 20;
const APPLY = { contentType: "application/apply-patch+yaml", fieldManager: FIELD_MANAGERS.group, force: true } as const;

export function groupMembersController(context: ControllerContext): WiredController {
  const { caches, facts, neighbourhoods } = context;
  /** By `namespace/name` of the ArchiveNodes that have groups. */
  const reported = new Map<string, readonly AdminGroup[]>();
  const nodesOf = (object: KubeObject): readonly ObjectKey[] => {
    const { metadata, spec } = object as KubeObject & FederationPeer;
    const { namespace } = metadata;
    return spec.membership === undefined ? nodesIn(namespace) : [{ namespace, name: spec.membership.nodeName }];
  };
  const nodesIn = (namespace: string) => {
    const keys = [...reported.keys()].filter((key) => key.startsWith(`${namespace}/`));
    return keys.map((key) => ({ namespace, name: key.slice(namespace.length + 1) }));
  };
  /** Otherwise the state of its pods changes nothing here. */
  const ifInGroups = (node: ObjectKey): readonly ObjectKey[] => {
    const hasGroups =
      reported.has(keyText(node)) ||
      federationReports(facts, keyText(node)).some(({ groups }) => (groups?.groups.length ?? 0) > 0) ||
      memberPeersOf(node.name, neighbourhoods.of(node.namespace).peers).length > 0;
    return hasGroups ? [node] : [];
  };
  return {
    name: "group-members",
    kind: "ArchiveNode",
    reconcile: createReconciler(context, reported),
    sources: [
      topicSource(facts.changes, (change) => {
        if (!isAboutGroups(change)) return [];
        return change.kind === "pod" ? ifInGroups(change.node) : [change.node];
      }),
      ...outageSources(caches, ifInGroups),
      ...relatedSources(caches, "FederationPeer", nodesOf),
      topicSource(neighbourhoods.peersChanged, nodesIn),
    ],
  };
}

function createReconciler(context: ControllerContext, reported: Map<string, readonly AdminGroup[]>): Reconciler {
  const { archiveNodes, clock, facts } = context;
  const writtenAtMs = new Map<string, number>();
  /** @returns whether it has written */
  const follow = async (node: ArchiveNode, signal: AbortSignal): Promise<boolean> => {
    const id = keyText(node.metadata);
    const groups = groupReportsOf(facts, node);
    if (groups === "unpolled" || groups === "unavailable") return false;
    await warnOfEnded(context, node, reported.get(id) ?? [], groups, signal);
    if (groups.length === 0) reported.delete(id);
    else reported.set(id, groups);
    const plan = planOf(context, node, groups);
    await write(context, node, plan, signal);
    return plan.apply.length + plan.remove.length > 0;
  };
  return async (key, signal) => {
    const id = keyText(key);
    const waitMs = (writtenAtMs.get(id) ?? Number.NEGATIVE_INFINITY) + PAUSE_MS - clock.monotonicMs();
    if (waitMs > 0) return requeueAfter(waitMs);
    writtenAtMs.delete(id);
    const node = archiveNodes.get(key);
    // The garbage collector deletes the objects of a deleted node.
    if (node === undefined || node.metadata.deletionTimestamp !== undefined) {
      reported.delete(id);
      return DONE;
    }
    if (!(await follow(node, signal))) return DONE;
    writtenAtMs.set(id, clock.monotonicMs());
    return requeueAfter(PAUSE_MS);
  };
}

function planOf(
  { caches, neighbourhoods }: ControllerContext,
  node: ArchiveNode,
  groups: readonly AdminGroup[],
): MembersPlan {
  const { namespace, name: own } = node.metadata;
  const { peers } = neighbourhoods.of(namespace);
  // Without that kind, the CRD of FederationPeer is too old for these objects.
  if (groups.length === 0 || !caches.federationGroups.isServed) return { apply: [], remove: memberPeersOf(own, peers) };
  return planMembers(node, groups, peers, (name) => caches.federationPeers.get({ namespace, name }) !== undefined);
}

async function write(
  { client, recordEvent }: ControllerContext,
  node: ArchiveNode,
  { apply, remove }: MembersPlan,
  signal: AbortSignal,
): Promise<void> {
  const resource = RESOURCES.FederationPeer;
  for (const { metadata } of remove.slice(0, WRITES_AT_ONCE)) {
    await client.delete({ resource, key: metadata }, { uid: metadata.uid }, signal);
  }
  for (const { object, stored } of apply.slice(0, WRITES_AT_ONCE)) {
    await client.patch({ resource, key: keyOf(object) }, object, APPLY, signal);
    if (stored !== undefined) continue;
    const note = `created FederationPeer ${object.metadata.name} for a member of ${object.spec.membership?.groups.join(", ")}`;
    await recordEvent(node, { type: "Normal", reason: "GroupMemberListed", action: "CreatePeer", note }, signal);
  }
}

/** The FederationGroup is gone by then, so the ArchiveNode gets the Event. */
async function warnOfEnded(
  { recordEvent }: ControllerContext,
  node: ArchiveNode,
  before: readonly AdminGroup[],
  now: readonly AdminGroup[],
  signal: AbortSignal,
): Promise<void> {
  for (const { name, digest, state, members } of before) {
    const wasIn = digest !== undefined && (state === "Member" || state === "Leaving");
    if (!wasIn || now.some((group) => group.name === name)) continue;
    const kept = sizeText(members.find(({ isSelf }) => isSelf)?.used ?? 0);
    const note = `the archive is no longer in group ${name}, and has not waited for its copies to be replaced: the ${kept} that it kept for others stay, but are not updated, and the group no longer keeps its own collections. To undo this, restore the FederationGroup`;
    await recordEvent(node, { type: "Warning", reason: "GroupAbandoned", action: "Reconcile", note }, signal);
  }
}
