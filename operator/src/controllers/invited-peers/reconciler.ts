/**
 * Takes over the peers that an archive gained by invitations, or lost with its namespace: creates a FederationPeer for
 * each, once, and then records that on the ArchiveNode, whose pods drop their own entries. From then on, only the object
 * decides.
 */
import { ANNOTATIONS, type ArchiveNode } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import { DONE, type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { MERGE_PATCH } from "../../cluster/ownership.ts";
import { RESOURCES } from "../../cluster/resource-types.ts";
import { federationReports } from "../../model/facts.ts";
import { takenOverAnnotation, takenOverAt } from "../../model/taken-over.ts";
import type { ControllerContext } from "../../wiring/wiring.ts";
import { lacksNamespaceId, readNamespaceId } from "./namespace-id.ts";
import { type InvitedObject, isProposal, notRestored, planRestoration, planWriteBack } from "./plan.ts";

/** An object that the cache does not show this long after its creation has been deleted. */
const LAG_MS = 10_000;
const RECHECK_MS = 1_000;
/** After another object had the name. A lost peer then takes another one, while its archive waits. */
const RETRY_MS = { invited: 60_000, lost: 5_000 } as const;

/** When objects were created that the annotation does not record yet, by their ids there. */
type CreationTimes = Map<string, number>;

export function createInvitedPeersReconciler(context: ControllerContext): Reconciler {
  const byNode = new Map<string, CreationTimes>();
  return async (key, signal) => {
    const node = context.archiveNodes.get(key);
    const times = byNode.get(keyText(key)) ?? new Map<string, number>();
    byNode.delete(keyText(key));
    if (node === undefined || node.metadata.deletionTimestamp !== undefined) return DONE;
    try {
      return await takeOver(context, node, times, signal);
    } finally {
      if (times.size > 0) byNode.set(keyText(key), times);
    }
  };
}

async function plan(context: ControllerContext, node: ArchiveNode, signal: AbortSignal) {
  const { facts, neighbourhoods } = context;
  const reports = federationReports(facts, keyText(node.metadata));
  const { peers } = neighbourhoods.of(node.metadata.namespace);
  const pods = [...facts.of("pod", keyText(node.metadata)).values()];
  const lost = pods.flatMap((pod) => (pod.state === "answered" ? (pod.status.lostPeers ?? []) : []));
  const needsId = lost.length > 0 || lacksNamespaceId(node, peers);
  const namespaceId = needsId ? await readNamespaceId(context.client, node, signal) : undefined;
  const invited = planWriteBack(node, reports, peers);
  const restored = planRestoration(node, lost, peers, namespaceId);
  // Nothing is planned until the status has the node id.
  const isAwaited = restored.missing.size > 0 || (lost.length > 0 && node.status?.nodeID === undefined);
  return { invited, restored, namespaceId, isAwaited };
}

async function takeOver(context: ControllerContext, node: ArchiveNode, times: CreationTimes, signal: AbortSignal) {
  const { clock } = context;
  for (const id of takenOverAt(node)) times.delete(id);
  const { invited, restored, namespaceId, isAwaited } = await plan(context, node, signal);
  const overdue = [...times].filter(([, atMs]) => clock.monotonicMs() - atMs >= LAG_MS).map(([id]) => id);
  const done = [...new Set([...invited.present, ...restored.present, ...restored.refused.keys(), ...overdue])];
  await record(context, node, { done, namespaceId }, signal);
  for (const note of restored.refused.values()) await context.recordEvent(node, { ...NOT_RESTORED, note }, signal);
  for (const [id, object] of [...invited.missing, ...restored.missing]) {
    const write = restored.missing.has(id) ? writeRestored : writeInvited;
    if (!times.has(id) && (await write(context, node, object, signal))) times.set(id, clock.monotonicMs());
  }
  if (times.size + done.length > 0) return requeueAfter(RECHECK_MS);
  if (isAwaited) return requeueAfter(RETRY_MS.lost);
  return invited.missing.size > 0 ? requeueAfter(RETRY_MS.invited) : DONE;
}

const NOT_RESTORED = { type: "Warning", reason: "PeerNotRestored", action: "CreatePeer" } as const;

function createdNote({ metadata, spec }: InvitedObject): string {
  return `created FederationPeer ${metadata.name} for ${JSON.stringify(spec.displayName ?? spec.nodeID)}`;
}

/** @returns false if it has to be tried again */
async function writeInvited(
  context: ControllerContext,
  node: ArchiveNode,
  object: InvitedObject,
  signal: AbortSignal,
): Promise<boolean> {
  if (!(await create(context, object, signal))) return false;
  const note = `${createdNote(object)}, which is connected by an invitation`;
  await context.recordEvent(node, { type: "Normal", reason: "PeerInvited", action: "CreatePeer", note }, signal);
  return true;
}

/** @returns false if it has to be tried again */
async function writeRestored(
  context: ControllerContext,
  node: ArchiveNode,
  object: InvitedObject,
  signal: AbortSignal,
): Promise<boolean> {
  const key = { namespace: node.metadata.namespace, name: object.metadata.name };
  const existing = context.neighbourhoods.peer(key);
  if (existing !== undefined && isProposal(existing)) {
    const { uid, resourceVersion } = existing.object.metadata;
    const target = { resource: RESOURCES.FederationPeer, key };
    await context.client.delete(target, { uid, resourceVersion }, signal).catch(unlessConflict);
  }
  try {
    if (!(await create(context, object, signal))) return false;
  } catch (error) {
    if (!(error instanceof KubeError && (error.code === "INVALID" || error.code === "BAD_REQUEST"))) throw error;
    const note = notRestored(object.spec.nodeID ?? "", "the API server rejects its settings");
    await context.recordEvent(node, { ...NOT_RESTORED, note }, signal);
    return true;
  }
  const note = `${createdNote(object)}, which the restored archive trusted`;
  await context.recordEvent(node, { type: "Normal", reason: "PeerRestored", action: "CreatePeer", note }, signal);
  return true;
}

async function record(
  { client }: ControllerContext,
  node: ArchiveNode,
  { done, namespaceId }: { readonly done: readonly string[]; readonly namespaceId: string | undefined },
  signal: AbortSignal,
): Promise<void> {
  const target = { resource: RESOURCES.ArchiveNode, key: node.metadata };
  if (done.length > 0) {
    const metadata = { resourceVersion: node.metadata.resourceVersion, annotations: takenOverAnnotation(node, done) };
    await client.patch(target, { metadata }, MERGE_PATCH, signal).catch(unlessConflict);
  }
  if (namespaceId !== undefined && namespaceId !== node.metadata.annotations?.[ANNOTATIONS.namespaceId]) {
    const metadata = { annotations: { [ANNOTATIONS.namespaceId]: namespaceId } };
    await client.patch(target, { metadata }, MERGE_PATCH, signal);
  }
}

/** @returns false if the name is taken */
async function create({ client }: ControllerContext, object: InvitedObject, signal: AbortSignal): Promise<boolean> {
  return (await client.create(RESOURCES.FederationPeer, object, signal).catch(unlessConflict)) !== undefined;
}

function unlessConflict(error: unknown): undefined {
  if (!(error instanceof KubeError && (error.code === "CONFLICT" || error.code === "ALREADY_EXISTS"))) throw error;
  return undefined;
}
