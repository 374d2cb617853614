/** Test helpers that change the ArchiveNodes of one namespace and wait for their status. */
import type { ArchiveNode, ArchiveNodeConditionType, ArchiveNodeSpec } from "@archivestream/crds";
import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { type KnownKind, RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { waitUntil } from "../wait-until.ts";
import { newNode } from "./operator-installation.ts";

type StoredNode = ArchiveNode & KubeObject;
type Condition = NonNullable<NonNullable<ArchiveNode["status"]>["conditions"]>[number];

export interface ArchiveNamespace {
  readonly namespace: string;
  get<T extends KubeObject>(kind: KnownKind, name: string): Promise<T | undefined>;
  node(name: string): Promise<StoredNode | undefined>;
  create(name: string, spec?: ArchiveNodeSpec): Promise<void>;
  condition(name: string, type: ArchiveNodeConditionType): Promise<Condition | undefined>;
  /** Waits until the condition has this status, and returns it. */
  until(name: string, type: ArchiveNodeConditionType, status: string): Promise<Condition>;
  /** Waits until the condition has this reason. */
  reason(name: string, type: ArchiveNodeConditionType, wanted: string): Promise<void>;
  /** Creates missing nodes, and waits until all are ready. */
  ready(...names: readonly string[]): Promise<void>;
  edit(kind: KnownKind, name: string, mergePatch: object): Promise<void>;
  remove(kind: KnownKind, name: string): Promise<void>;
  /** Triggers a reconcile of a node, as a user would after a change that causes no event. */
  nudge(name: string): Promise<void>;
}

export interface ArchiveNamespaceOptions {
  readonly admin: KubeClient;
  readonly signal: AbortSignal;
  readonly namespace: string;
  /** Timeout of each wait. */
  readonly deadlineMs: number;
}

export function archiveNamespace({ admin, signal, namespace, deadlineMs }: ArchiveNamespaceOptions): ArchiveNamespace {
  const wait = { deadlineMs };
  const get: ArchiveNamespace["get"] = (kind, name) => admin.get(RESOURCES[kind], { namespace, name }, signal);
  const node = (name: string) => get<StoredNode>("ArchiveNode", name);
  const condition = async (name: string, type: ArchiveNodeConditionType) =>
    (await node(name))?.status?.conditions?.find((one) => one.type === type);
  const until: ArchiveNamespace["until"] = (name, type, status) =>
    waitUntil(
      `${type}=${status} of ${name}`,
      async () => {
        const conditions = (await node(name))?.status?.conditions ?? [];
        const found = conditions.find((one) => one.type === type);
        if (found?.status === status) return found;
        // Thrown so that a timeout reports the cause.
        throw new Error(conditions.map((one) => `${one.type}=${one.status} ${one.reason}: ${one.message}`).join("\n"));
      },
      wait,
    );
  const create = async (name: string, spec?: ArchiveNodeSpec) => {
    const made = newNode(namespace, name, spec) as StoredNode;
    // A busy API server may time out, with or without having stored the object.
    const isThere = async () => {
      await admin.create(RESOURCES.ArchiveNode, made, signal).catch((error: unknown) => {
        if (!(error instanceof KubeError) || error.code !== "ALREADY_EXISTS") throw error;
      });
      return true;
    };
    await waitUntil(`ArchiveNode ${name} to be created`, isThere, wait);
  };
  const edit: ArchiveNamespace["edit"] = async (kind, name, patch) => {
    const options = { contentType: "application/merge-patch+json", fieldManager: "somebody" } as const;
    await admin.patch({ resource: RESOURCES[kind], key: { namespace, name } }, patch, options, signal);
  };
  return {
    namespace,
    get,
    node,
    create,
    condition,
    until,
    edit,
    reason: async (name, type, wanted) => {
      const isGiven = async () => (await condition(name, type))?.reason === wanted;
      await waitUntil(`${type}/${wanted} of ${name}`, isGiven, wait);
    },
    ready: async (...names) => {
      for (const name of names) if ((await node(name)) === undefined) await create(name);
      const isReady = async (name: string) =>
        (await until(name, "Ready", "True")).observedGeneration === (await node(name))?.metadata.generation;
      for (const name of names) await waitUntil(`${name} to be ready with its present spec`, () => isReady(name), wait);
    },
    remove: async (kind, name) => {
      const uid = (await get(kind, name))?.metadata.uid ?? "";
      await admin.delete({ resource: RESOURCES[kind], key: { namespace, name } }, { uid }, signal);
    },
    nudge: (name) =>
      edit("ArchiveNode", name, { metadata: { annotations: { "archivestream.io/look": crypto.randomUUID() } } }),
  };
}
