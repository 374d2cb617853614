/**
 * Applies what restricts access when the plan of an archive cannot be applied. It stores the three documents, which is
 * all that pods of this release need. Pods that take their entries from the configuration file are restarted if it
 * lacks restrictions. No step depends on another one or on any other child.
 */
import { ANNOTATIONS } from "@archivestream/crds";
import type { KubeClient } from "@archivestream/kube-runtime/client/client.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { type NodeConfig, NodeConfigSchema } from "@archivestream/node/contract";
import { childNames } from "../../../cluster/names.ts";
import { isOwnedBy, MERGE_PATCH } from "../../../cluster/ownership.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import type { Document, Documents } from "../../../documents/issued-documents.ts";
import type { Children } from "../children/children.ts";
import { configFile } from "../documents.ts";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, podResponses } from "../observed.ts";
import { combinedArchive } from "../readers/combined-archive.ts";
import { readersName } from "../readers/reader-names.ts";
import { CONFIG_FILE } from "../resources/mounts.ts";
import { nodeConfig } from "../resources/node-config.ts";
import { configConfigMap, federationConfigMap, settingsSecret, trustSecret } from "../resources/stored-documents.ts";
import type { Restrictions } from "../status/sync-conditions.ts";
import { schemaProblem } from "../valid-members.ts";
import { RESTRICTIONS_CHANGED } from "./pod-restrictions.ts";
import { hasRestrictions, restrictedConfig, restrictionsDigest } from "./restricted-config.ts";

interface Deps {
  readonly client: KubeClient;
  readonly children: Pick<Children, "apply">;
}

interface Archive {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  /** Undefined if they could not be issued. */
  readonly documents: Documents | undefined;
  readonly settings: Document | undefined;
}

type ConfigMapObject = KubeObject & { readonly data?: Readonly<Record<string, string>> };

/** Never rejects. @returns undefined if the archive has never had pods */
export async function enforceRestrictions(
  deps: Deps,
  archive: Archive,
  signal: AbortSignal,
): Promise<Restrictions | undefined> {
  const { node, observed, documents, settings } = archive;
  if (observed.statefulSet === undefined && observed.pods.length === 0) return undefined;
  const stored = documents ? [trustSecret(node, documents.trust), federationConfigMap(node, documents.federation)] : [];
  if (settings !== undefined) stored.push(settingsSecret(node, settings));
  // They are also pushed to the pods, whose reports decide the conditions.
  await Promise.allSettled(stored.map((child) => deps.children.apply(child, signal)));
  const readsFile = podResponses(combinedArchive(archive).observed).some(
    ({ report }) => !report.status.settings?.document,
  );
  const wanted = nodeConfig(node);
  const failed = (failure: string) => (hasRestrictions(wanted) ? { failure } : {});
  if (observed.statefulSet?.mountsSettings === true && !readsFile)
    return settings === undefined ? failed(`Secret ${childNames(node.name).settings} cannot be read`) : {};
  try {
    return { configDigests: await restrictPods(deps, archive, wanted, signal) };
  } catch (error) {
    return failed(error instanceof Error ? error.message : String(error));
  }
}

/** @returns the digests of the configurations that have the restrictions; undefined if any will do */
async function restrictPods(
  { client, children }: Deps,
  { node, observed }: Archive,
  wanted: NodeConfig,
  signal: AbortSignal,
): Promise<readonly string[] | undefined> {
  const { namespace } = node;
  const names = childNames(node.name);
  const map = await client.get<ConfigMapObject>(RESOURCES.ConfigMap, { namespace, name: names.config }, signal);
  const text = map !== undefined && isOwnedBy(map.metadata, node.uid) ? map.data?.[CONFIG_FILE] : undefined;
  if (text === undefined) throw new Error(`ConfigMap ${names.config} has no configuration of this archive`);
  const restricted = restrictedConfig(JSON.parse(text) as NodeConfig, wanted);
  const { configText, configDigest } = configFile(restricted);
  if (configText !== text) {
    const found = schemaProblem("config", NodeConfigSchema, restricted);
    if (found !== undefined) throw new Error(`${found.path} ${found.problem}`);
    await children.apply(configConfigMap(node, configText), signal);
  }
  const sets = [
    { name: names.statefulSet, set: observed.statefulSet },
    { name: readersName(node.name), set: observed.readers?.statefulSet },
  ].flatMap(({ name, set }) =>
    set === undefined || set.mountsSettings === true || set.configDigest === configDigest ? [] : { name, ...set },
  );
  // The ConfigMap is applied before the pods, so it may have other changes, for which no pod is restarted.
  const digest = restrictionsDigest(restricted);
  const isNeeded = configText !== text || hasRestrictions(restricted);
  const outdated = sets.filter((set) =>
    set.restrictionsDigest === undefined ? isNeeded : set.restrictionsDigest !== digest,
  );
  const annotations = { [ANNOTATIONS.restrictionsHash]: digest, [ANNOTATIONS.podRestrictions]: RESTRICTIONS_CHANGED };
  const template = { metadata: { annotations: { [ANNOTATIONS.configHash]: configDigest } } };
  for (const { name, uid, specReplicas } of outdated) {
    // As with each template of the operator, `rollout/pod-order.ts` decides the order of several pods.
    const isOrdered = name === names.statefulSet && specReplicas > 1;
    const strategy = isOrdered && { updateStrategy: { type: "OnDelete", rollingUpdate: null } };
    const body = { metadata: { uid, annotations }, spec: { template, ...strategy } };
    await client.patch({ resource: RESOURCES.StatefulSet, key: { namespace, name } }, body, MERGE_PATCH, signal);
  }
  if (!hasRestrictions(restricted) && outdated.length === 0) return undefined;
  return [configDigest, ...sets.flatMap((set) => (outdated.includes(set) ? [] : (set.configDigest ?? [])))];
}
