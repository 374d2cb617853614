/**
 * What the same writes cost without an operator: a client that has all objects prepared writes them to the same
 * cluster. No operator can be faster against this API server on this machine.
 */
import { API_VERSION, type ArchiveNode, LABELS } from "@archivestream/crds";
import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import { apiVersionOf, type KubeObject, keyOf } from "@archivestream/kube-runtime/client/objects.ts";
import { createEventRecorder } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { type KnownKind, RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { put } from "../../testkit/operator/operator-installation.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { type Bench, inParallel, NAMESPACE, playPods, secondsSince } from "./cluster.ts";
import { DEADLINE_MS, watchUntil } from "./measure.ts";
import { nodeName } from "./objects.ts";

const FLOOR_NAMESPACE = "floor";
/** In the order in which an operator writes them: pods wait for what they mount. */
const KINDS = ["Secret", "ConfigMap", "ServiceAccount", "Service", "NetworkPolicy", "StatefulSet"] as const;

type Child = KubeObject & { readonly spec?: Readonly<Record<string, unknown>>; readonly data?: object };
type ReadyCount = KubeObject & { readonly status?: { readonly readyReplicas?: number } };

/** @returns seconds from the first child until the pods of `count` nodes are ready */
export async function childrenFloorSeconds(bench: Bench, count: number): Promise<number> {
  const { admin, signal } = bench;
  await put(admin, { apiVersion: "v1", kind: "Namespace", metadata: { name: FLOOR_NAMESPACE } }, signal);
  const children = await childrenOf(bench, nodeName(0));
  await using _pods = await playPods(bench, FLOOR_NAMESPACE);
  const ready = watchUntil<ReadyCount>(
    bench,
    { kind: "StatefulSet", namespace: FLOOR_NAMESPACE },
    ({ status }) => status?.readyReplicas === 1,
  );
  const start = performance.now();
  await inParallel(count, async (index) => {
    for (const child of children) await write(bench, child, nodeName(index));
  });
  await waitUntil("all pods of the floor to be ready", () => ready.size >= count, { deadlineMs: DEADLINE_MS, signal });
  return secondsSince(start);
}

/** @returns seconds for the other writes that a ready archive needs: the ArchiveNode, two statuses and one Event */
export async function archiveNodeFloorSeconds({ admin, signal }: Bench, count: number): Promise<number> {
  const resource = RESOURCES.ArchiveNode;
  const model = await admin.get<ArchiveNode & KubeObject>(
    resource,
    { namespace: NAMESPACE, name: nodeName(0) },
    signal,
  );
  const recordEvent = createEventRecorder({
    client: admin,
    clock: systemClock,
    log: SILENT,
    controller: "bench.test/floor",
    instance: "floor",
  });
  const options = {
    subresource: "status",
    contentType: "application/apply-patch+yaml",
    fieldManager: "floor",
  } as const;
  const start = performance.now();
  await inParallel(count, async (index) => {
    const key = { namespace: FLOOR_NAMESPACE, name: nodeName(index) };
    const head = { apiVersion: API_VERSION, kind: resource.kind, metadata: key };
    // The class keeps the operator away from these nodes when it runs again.
    const node = await admin.create(resource, { ...head, spec: { className: "floor" } }, signal);
    for (const readyReplicas of [0, 1])
      await admin.patch({ resource, key }, { ...head, status: { ...model?.status, readyReplicas } }, options, signal);
    await recordEvent(node, { type: "Normal", reason: "Ready", action: "Reconcile", note: "Ready" }, signal);
  });
  return secondsSince(start);
}

/** The children of a node that the operator made, without what the API server and other controllers put there. */
async function childrenOf({ admin, signal }: Bench, node: string): Promise<readonly Child[]> {
  const labelSelector = `${LABELS.node}=${node}`;
  const lists = KINDS.map(async (kind) => {
    const { items } = await admin.list<Child>(RESOURCES[kind], { namespace: NAMESPACE, labelSelector }, signal);
    // Items of a list carry no kind of their own.
    return items.map((item) => bare({ ...item, kind, apiVersion: apiVersionOf(RESOURCES[kind]) }));
  });
  return (await Promise.all(lists)).flat();
}

function bare({ apiVersion, kind, metadata, spec, ...content }: Child & { readonly status?: unknown }): Child {
  const { name, labels, annotations } = metadata;
  const { status: _status, ...data } = content;
  const kept = Object.entries(spec ?? {}).filter(
    ([field, value]) => !field.startsWith("clusterIP") || value === "None",
  );
  return {
    apiVersion,
    kind,
    metadata: { namespace: FLOOR_NAMESPACE, name, ...(labels && { labels }), ...(annotations && { annotations }) },
    ...(spec === undefined ? {} : { spec: Object.fromEntries(kept) }),
    ...data,
  };
}

/** With the operator's own verbs: Secrets are created, everything else is applied. */
async function write({ admin, signal }: Bench, child: Child, node: string): Promise<void> {
  const object = JSON.parse(JSON.stringify(child).replaceAll(nodeName(0), node)) as Child;
  const resource = RESOURCES[object.kind as KnownKind];
  if (object.kind === "Secret") await admin.create(resource, object, signal);
  else
    await admin.patch(
      { resource, key: keyOf(object) },
      object,
      { contentType: "application/apply-patch+yaml", fieldManager: "floor", force: true },
      signal,
    );
}
