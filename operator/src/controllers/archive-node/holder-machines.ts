/**
 * Finds the collections of which several holders run on the same Kubernetes machine, so that one failure could hit several
 * copies. The result is shared with the operator's other controllers as the fact `sharedMachines`. An archive's primary
 * reports who holds each collection, and the holders' pods show where they run.
 */
import { type ArchiveNode, hasFileStore, LABELS } from "@archivestream/crds";
import { type KubeObject, keyText } from "@archivestream/kube-runtime/client/objects.ts";
import type { Change } from "@archivestream/kube-runtime/runtime/cache.ts";
import type { PodObject } from "../../cluster/workload-objects.ts";
import type { SharedMachine } from "../../model/collection-delivery.ts";
import { federationReports } from "../../model/facts.ts";
import { idsOf } from "../../model/resolved-peers.ts";
import type { ControllerContext } from "../../wiring/wiring.ts";

type Context = Pick<ControllerContext, "caches" | "facts" | "neighbourhoods">;

export function followHolderMachines(context: Context): void {
  const { caches, facts } = context;
  /** The ids of the holders that each ArchiveNode reports, by its `namespace/name`. */
  const holdersOf = new Map<string, ReadonlySet<string>>();
  const publish = (node: string): void => {
    const reported =
      federationReports(facts, node).find(({ collections }) => collections)?.collections?.collections ?? [];
    const ids = new Set(reported.flatMap(({ holderIds = [] }) => holderIds));
    if (ids.size === 0) holdersOf.delete(node);
    else holdersOf.set(node, ids);
    const machines = new Map([...ids].map((id) => [id, machineOf(id, context)]));
    const shared = reported.flatMap(({ name, holderIds = [] }) => {
      const found = mostShared(holderIds.flatMap((id) => machines.get(id) ?? []));
      return found === undefined ? [] : [[name, found] as const];
    });
    facts.put("sharedMachines", node, "archive-node", shared.length === 0 ? undefined : Object.fromEntries(shared));
  };
  const holderChanged = (holder: ArchiveNode | undefined): void => {
    const changed = holder === undefined ? [] : idsOf(holder);
    for (const [node, ids] of holdersOf) if (changed.some((id) => ids.has(id))) publish(node);
  };
  facts.changes.listen(({ kind, node, now, before }) => {
    if (kind === "federation" && now?.collections !== before?.collections) publish(keyText(node));
  });
  for (const { cache } of caches.reflectorsOf("Pod"))
    cache.onChange((change) => {
      const { namespace = "", labels } = change.object.metadata;
      if (changes(change, (pod) => (pod as PodObject).spec?.nodeName))
        holderChanged(caches.archiveNodes.get({ namespace, name: labels?.[LABELS.node] ?? "" }));
    });
  for (const { cache } of caches.reflectorsOf("ArchiveNode"))
    cache.onChange((change) => {
      const asNode = (object: KubeObject) => object as KubeObject & ArchiveNode;
      const node = asNode(change.object);
      if (change.type === "deleted") holdersOf.delete(keyText(node.metadata));
      if (changes(change, (one) => `${one.metadata.generation} ${idsOf(asNode(one)).join()}`)) holderChanged(node);
    });
}

function changes(change: Change<KubeObject>, read: (object: KubeObject) => string | undefined): boolean {
  return change.type !== "updated" || read(change.object) !== read(change.previous);
}

/**
 * The Kubernetes machine on which all pods of the archive with this node id run. `undefined` if the archive is not in this
 * cluster, keeps its files in an external store such as a bucket, or has pods on several machines.
 */
function machineOf(nodeID: string, { caches, neighbourhoods }: Context): string | undefined {
  const nodes = neighbourhoods.listed.nodesWith(nodeID);
  if (nodes.some(({ spec }) => hasFileStore(spec))) return undefined;
  const pods = nodes.flatMap(({ metadata }) => caches.pods.numbered(metadata));
  const [machine, ...others] = new Set(pods.flatMap(({ spec }) => spec?.nodeName ?? []));
  return others.length === 0 ? machine : undefined;
}

function mostShared(machines: readonly string[]): SharedMachine | undefined {
  return [...Map.groupBy(machines.toSorted(), (machine) => machine)]
    .map(([sharedMachine, { length }]) => ({ sharedMachine, holdersOnSharedMachine: length }))
    .sort((one, other) => other.holdersOnSharedMachine - one.holdersOnSharedMachine)
    .find(({ holdersOnSharedMachine }) => holdersOnSharedMachine > 1);
}
