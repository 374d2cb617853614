/**
 * Sets quotas and waits until they apply: a controller writes their status, and the API server enforces them from a
 * lagging cache.
 */

import { KubeError } from "@archivestream/kube-runtime/client/api-errors.ts";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject, ObjectKey, ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import { RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { waitUntil } from "../wait-until.ts";

const DEADLINE_MS = 120_000;
const QUOTAS: ResourceType = {
  group: "",
  version: "v1",
  kind: "ResourceQuota",
  plural: "resourcequotas",
  namespaced: true,
};
const APPLY = { contentType: "application/apply-patch+yaml", fieldManager: "somebody", force: true } as const;

type Amounts = Readonly<Record<string, string>>;

interface Quota extends KubeObject {
  readonly status?: { readonly hard?: Amounts; readonly used?: Amounts };
}

export interface SetQuota {
  /** When it took effect. */
  readonly used: Amounts;
  remove(): Promise<void>;
}

/** Creates or changes a quota, and waits until its controller has processed it. */
export async function setQuota(
  client: KubeClient,
  { hard, ...key }: ObjectKey & { readonly hard: Amounts },
  signal: AbortSignal,
): Promise<SetQuota> {
  const target = { resource: QUOTAS, key };
  const quota = { apiVersion: "v1", kind: "ResourceQuota", metadata: key, spec: { hard } };
  const { metadata } = await client.patch<Quota>(target, quota, APPLY, signal);
  const counted = async () => {
    const { status } = (await client.get<Quota>(QUOTAS, key, signal)) ?? {};
    const isCounted = Object.entries(hard).every(([name, amount]) => status?.hard?.[name] === amount);
    return isCounted ? (status?.used ?? {}) : undefined;
  };
  return {
    used: await waitUntil("the quota to be counted with", counted, { deadlineMs: DEADLINE_MS, signal }),
    remove: async () => {
      await client.delete(target, { uid: metadata.uid ?? "" }, signal);
    },
  };
}

/** Waits until the API server admits another Service or Secret to the namespace, or refuses it; nothing is stored. */
export async function untilAdmitted(
  client: KubeClient,
  { kind, namespace, admitted }: { readonly kind: "Service" | "Secret"; readonly namespace: string; admitted: boolean },
  signal: AbortSignal,
): Promise<void> {
  const spec = kind === "Service" ? { spec: { ports: [{ port: 1 }] } } : {};
  const body = { apiVersion: "v1", kind, metadata: { namespace, name: "one-more" }, ...spec };
  const path = `/api/v1/namespaces/${namespace}/${RESOURCES[kind].plural}`;
  const isAdmitted = async () => {
    try {
      await client.request({ method: "POST", path, query: { dryRun: "All" }, body }, signal);
      return true;
    } catch (error) {
      if (error instanceof KubeError && error.code === "FORBIDDEN") return false;
      throw error;
    }
  };
  const what = `another ${kind} in ${namespace} to be ${admitted ? "admitted" : "refused"}`;
  await waitUntil(what, async () => (await isAdmitted()) === admitted, { deadlineMs: DEADLINE_MS, signal });
}
