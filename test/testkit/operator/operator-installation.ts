/** Prepares a test's API server for an operator: our CRDs, exactly the chart's permissions, and its own namespace. */
import { readFile } from "node:fs/promises";
import type { ArchiveNode, ArchiveNodeSpec } from "@archivestream/crds";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import { type KubeObject, keyOf, type ResourceType } from "@archivestream/kube-runtime/client/objects.ts";
import { parse, parseAllDocuments } from "yaml";
import { resourceOf } from "../../../operator/src/cluster/resource-types.ts";
import { type Manifest, renderWithoutCrds } from "../api-server/chart.ts";
import { type PolicyRule, untilGranted } from "../api-server/permissions.ts";
import { waitUntil } from "../wait-until.ts";

const CHART = new URL("../../../charts/archive-operator/", import.meta.url);
export const OPERATOR_USER = "archive-operator-under-test";
export const OPERATOR_NAMESPACE = "archive-system";

/** An operator's account, its own namespace, and those it watches. */
export interface Installation {
  readonly user: string;
  readonly namespace: string;
  /** Empty means all. */
  readonly watchNamespaces: readonly string[];
}

/** The only operator on a test's dedicated server. */
export const DEFAULT_INSTALLATION: Installation = {
  user: OPERATOR_USER,
  namespace: OPERATOR_NAMESPACE,
  watchNamespaces: [],
};

const CLUSTER_SCOPED: Readonly<Record<string, readonly [group: string, version: string, plural: string]>> = {
  CustomResourceDefinition: ["apiextensions.k8s.io", "v1", "customresourcedefinitions"],
  ClusterRole: ["rbac.authorization.k8s.io", "v1", "clusterroles"],
  ClusterRoleBinding: ["rbac.authorization.k8s.io", "v1", "clusterrolebindings"],
  Namespace: ["", "v1", "namespaces"],
  StorageClass: ["storage.k8s.io", "v1", "storageclasses"],
};

export function clusterResource(kind: string): ResourceType {
  const [group, version, plural] = CLUSTER_SCOPED[kind] ?? [];
  if (group === undefined || version === undefined || plural === undefined) return resourceOf(kind);
  return { group, version, kind, plural, namespaced: false };
}

const RBAC_GROUP = "rbac.authorization.k8s.io";
const NAMESPACED_RBAC: Readonly<Record<string, string>> = { Role: "roles", RoleBinding: "rolebindings" };

function anyResource(kind: string): ResourceType {
  const plural = NAMESPACED_RBAC[kind];
  if (plural === undefined) return clusterResource(kind);
  return { group: RBAC_GROUP, version: "v1", kind, plural, namespaced: true };
}

/** Creates or updates, as the administrator. */
export async function put(client: KubeClient, object: KubeObject, signal: AbortSignal): Promise<void> {
  const resource = anyResource(object.kind);
  await client.patch(
    { resource, key: keyOf(object) },
    object,
    {
      contentType: "application/apply-patch+yaml",
      fieldManager: "test",
      force: true,
    },
    signal,
  );
}

/** The RBAC rules of the chart, as shipped. */
export async function shippedRules(): Promise<readonly PolicyRule[]> {
  return parse(await readFile(new URL("files/rules.yaml", CHART), "utf8")) as readonly PolicyRule[];
}

/** What the chart grants in the operator's own namespace, beside {@link shippedRules}. */
export async function ownNamespaceRules(): Promise<readonly PolicyRule[]> {
  const role = (await renderWithoutCrds()).find(({ kind }) => kind === "Role");
  if (role === undefined) throw new Error("the chart renders no Role");
  return (role as Manifest & { readonly rules: readonly PolicyRule[] }).rules;
}

const OUR_KINDS = [
  "archivenodes",
  "federationpeers",
  "syncpolicies",
  "crawls",
  "federationgroups",
  "archivecollections",
] as const;

/** Installs or restores one of our CRDs as shipped; idempotent. */
export async function putKind(client: KubeClient, plural: (typeof OUR_KINDS)[number], signal: AbortSignal) {
  const text = await readFile(new URL(`files/crds/${plural}.yaml`, CHART), "utf8");
  for (const document of parseAllDocuments(text)) await put(client, document.toJS() as KubeObject, signal);
}

/** Installs all our CRDs and waits until they are served; idempotent. */
export async function putKinds(client: KubeClient, signal: AbortSignal): Promise<void> {
  for (const plural of OUR_KINDS) await putKind(client, plural, signal);
  const served = async () => {
    for (const kind of ["ArchiveNode", "FederationPeer", "SyncPolicy"]) await client.list(resourceOf(kind), {}, signal);
    return true;
  };
  await waitUntil("the kinds to be served", served, { deadlineMs: 30_000, signal });
}

/** Gives the operator exactly these permissions, and its own namespace; idempotent. */
export async function grantPermissions(
  client: KubeClient,
  shipped: readonly PolicyRule[],
  signal: AbortSignal,
  { user, namespace }: Installation = DEFAULT_INSTALLATION,
): Promise<void> {
  const rules = shipped.map(({ apiGroups, resources, verbs }) => ({ apiGroups, resources, verbs }));
  for (const object of [
    { kind: "ClusterRole", metadata: { name: user }, rules },
    { kind: "ClusterRoleBinding", metadata: { name: user }, ...boundTo("ClusterRole", user) },
  ])
    await put(client, { apiVersion: `${RBAC_GROUP}/v1`, ...object }, signal);
  await untilGranted(client, { user, rules, beyond: await shippedRules() }, signal);
  await createOperatorNamespace(client, namespace, signal, user);
}

/** Creates a namespace in which the operator can be installed. */
export async function createOperatorNamespace(
  client: KubeClient,
  namespace: string,
  signal: AbortSignal,
  user: string = OPERATOR_USER,
): Promise<void> {
  const metadata = { name: user, namespace };
  const rules = await ownNamespaceRules();
  await put(client, { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }, signal);
  for (const object of [
    { kind: "Role", metadata, rules },
    { kind: "RoleBinding", metadata, ...boundTo("Role", user) },
  ])
    await put(client, { apiVersion: `${RBAC_GROUP}/v1`, ...object }, signal);
  await untilGranted(client, { user, namespace, rules }, signal);
}

function boundTo(kind: "Role" | "ClusterRole", user: string): object {
  return {
    roleRef: { apiGroup: RBAC_GROUP, kind, name: user },
    subjects: [{ kind: "User", name: user, apiGroup: RBAC_GROUP }],
  };
}

export function newNode(namespace: string, name: string, spec: ArchiveNodeSpec = {}): ArchiveNode {
  // The API server adds the remaining fields.
  return {
    apiVersion: "archivestream.io/v1alpha1",
    kind: "ArchiveNode",
    metadata: { namespace, name },
    spec,
  } as ArchiveNode;
}
