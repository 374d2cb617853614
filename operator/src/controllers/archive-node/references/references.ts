/**
 * Reads and watches the objects that an ArchiveNode depends on but does not own: the peers and policies of its
 * namespace, its allow lists and trusted CAs, and the Secrets and ConfigMaps that its pods use.
 */
import { type ArchiveNode, INVITATION_KEY } from "@archivestream/crds";
import { type KubeObject, keyOf, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { SecretObject } from "@archivestream/kube-runtime/client/secret-object.ts";
import type { Background } from "@archivestream/kube-runtime/runtime/manager.ts";
import { type BoundSource, topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import { RESOURCES } from "../../../cluster/resource-types.ts";
import { nodeFederation } from "../../../documents/federation-content.ts";
import { AllowLists } from "../../../documents/trust/allow-lists.ts";
import { CaBundles, type CaBundlesDeps } from "../../../documents/trust/ca-bundles.ts";
import { PinGrace } from "../../../documents/trust/pin-grace.ts";
import { peerAuthorityRefs } from "../../../documents/trust/trust-content.ts";
import type { NodeFacts } from "../../../model/facts.ts";
import { hasAllowLists } from "../../../model/listed-ids.ts";
import { watchNamed } from "../../../wiring/named-objects.ts";
import type { ControllerContext } from "../../../wiring/wiring.ts";
import type { DefaultedNode } from "../defaults.ts";
import { type OutgoingDefaults, outgoingOf } from "../outgoing.ts";
import { MOUNTS } from "../resources/mounts.ts";
import type { PeeringInput } from "../status/peering.ts";
import { type BackupFinding, BackupSecrets } from "./backup-secrets.ts";
import { MissingSecrets } from "./missing-secrets.ts";
import { OperatorFiles } from "./operator-files.ts";
import { type KeyedObject, type PodFindings, PodReferences } from "./pod-references.ts";
import { type RedisFinding, RedisSecrets } from "./redis-secrets.ts";

export interface ReferencedSecrets {
  /** Undefined without Redis. */
  readonly redis: RedisFinding | undefined;
  /** Undefined without backups. */
  readonly backup: BackupFinding | undefined;
}

export interface References {
  /**
   * Reads the allow lists of all nodes, the first time that it is called. They decide which peers count, so a reconcile
   * before that would write documents and statuses that it has to take back. A failure is left to the node's reconcile.
   */
  readonly firstAllowLists: (signal: AbortSignal) => Promise<unknown>;
  /** The node's peers, and what its pods report about them. It reads nothing that trust does not depend on. */
  peering(node: ArchiveNode, facts: NodeFacts, signal: AbortSignal): Promise<PeeringInput>;
  secrets(node: DefaultedNode, signal: AbortSignal): Promise<ReferencedSecrets>;
  /** The other Secrets and ConfigMaps that the pods use. @param ofGroups - the Secrets with invitations to groups */
  readonly ofPods: (node: DefaultedNode, signal: AbortSignal, ofGroups: readonly string[]) => Promise<PodFindings>;
  /** Those of the names that no Secret of the node's namespace has. */
  readonly missingSecrets: MissingSecrets["of"];
  /** Drops the state of a deleted node. */
  forget(node: ObjectKey): void;
  /** Trigger a reconcile of the nodes that reference a Secret or ConfigMap when it changes. */
  readonly sources: readonly BoundSource[];
  readonly backgrounds: readonly Background[];
}

type ReadSecret = (key: ObjectKey, signal: AbortSignal) => Promise<SecretObject | undefined>;

export interface ReferencesDeps {
  readonly readSecret: ReadSecret;
  readonly outgoing?: OutgoingDefaults | undefined;
  /** More peers were discovered than the node may keep; undefined until a pod has reported. */
  readonly isOverBudget: (node: ArchiveNode) => boolean | undefined;
}

const READS_AT_ONCE = 32;

export function watchReferences(context: ControllerContext, deps: ReferencesDeps): References {
  const { readSecret, isOverBudget, outgoing } = deps;
  const { neighbourhoods, now } = context;
  const lists = watchNamed(context, "allow-list-watch", "Secret");
  const secrets = watchNamed(context, "ca-secret-watch", "Secret");
  const configMaps = watchNamed(context, "ca-config-map-watch", "ConfigMap");
  const redisWatch = watchNamed(context, "redis-secret-watch", "Secret");
  const backupWatch = watchNamed(context, "backup-secret-watch", "Secret");
  const podSecrets = watchNamed(context, "pod-secret-watch", "Secret");
  const podConfigMaps = watchNamed(context, "pod-config-map-watch", "ConfigMap");
  const defaultsWatch = watchNamed(context, "default-secret-watch", "Secret");
  const all = [defaultsWatch, lists, secrets, configMaps, redisWatch, backupWatch, podSecrets, podConfigMaps];
  const read = (key: ObjectKey, signal: AbortSignal) =>
    context.client.get<SecretObject & KubeObject>(RESOURCES.Secret, key, signal);
  const redis = new RedisSecrets({ read, watch: redisWatch.watch });
  const backup = new BackupSecrets({ read, watch: backupWatch.watch });
  const missing = new MissingSecrets({ read, watch: defaultsWatch.watch });
  const podReferences = new PodReferences({
    read: (kind, key, signal) => context.client.get<KubeObject & KeyedObject>(RESOURCES[kind], key, signal),
    watches: { Secret: podSecrets.watch, ConfigMap: podConfigMaps.watch },
  });
  const allowLists = new AllowLists({ read: readSecret, watch: lists.watch });
  const watches = { Secret: secrets.watch, ConfigMap: configMaps.watch };
  const caBundles = new CaBundles({ read: bundleReader(context, readSecret), watches });
  const pinGrace = new PinGrace(readSecret, now);
  const operatorFiles = new OperatorFiles(outgoing);
  const allNodes = () => context.caches.archiveNodes.list().map(keyOf);
  const watchFiles: Background = { name: "operator-files", run: (signal) => operatorFiles.run(context.clock, signal) };
  const allowedBy = async (node: ArchiveNode, signal: AbortSignal) => {
    const allowed = await allowLists.of(node, signal);
    neighbourhoods.putListed(node.metadata, hasAllowLists(node) ? allowed.nodeIDs : undefined);
    return allowed;
  };
  const readAll = async (signal: AbortSignal) => {
    const nodes = context.caches.archiveNodes.list().filter(context.isOurs).filter(hasAllowLists);
    while (nodes.length > 0)
      await Promise.allSettled(nodes.splice(0, READS_AT_ONCE).map((node) => allowedBy(node, signal)));
  };
  let firstRead: Promise<unknown> | undefined;
  return {
    firstAllowLists: (signal) => {
      firstRead ??= readAll(signal);
      return firstRead;
    },
    peering: async (node, { reports = [] }, signal) => {
      const allowed = await allowedBy(node, signal);
      const neighbourhood = neighbourhoods.of(node.metadata.namespace);
      const authorities = await caBundles.of(node, peerAuthorityRefs(node, neighbourhood.peers), signal);
      const invitationFiles = new Map(
        [...neighbourhoods.invitationsOf(node)].map(([peer, secret]) => [
          peer,
          `${MOUNTS.credentials}/${secret}/${INVITATION_KEY}`,
        ]),
      );
      const listed = { allowList: allowed.nodeIDs, services: neighbourhoods.listed.addressesFor(node) };
      const wanted = nodeFederation(node, neighbourhood, { ...listed, authorities, reports, invitationFiles });
      const federation = { ...wanted, trust: await pinGrace.apply(node, wanted.trust, signal) };
      return { node, neighbourhood, federation, allowed, authorities, reports, isOverBudget: isOverBudget(node) };
    },
    secrets: async (node, signal) => ({
      redis: await redis.of(node, signal),
      backup: await backup.of(node, signal),
    }),
    ofPods: async (node, signal, ofGroups) => {
      const ofPeers = [...neighbourhoods.invitationsOf(node)].map(([, secret]) => secret);
      const invitations = [...ofPeers, ...ofGroups];
      return operatorFiles.addTo(await podReferences.of(node, signal, invitations), outgoingOf(node.spec, outgoing));
    },
    missingSecrets: (node, names, signal) => missing.of(node, names, signal),
    forget: (node) => {
      missing.forget(node);
      allowLists.forget(node);
      neighbourhoods.putListed(node, undefined);
      caBundles.forget(node);
      pinGrace.forget(node);
      redis.forget(node);
      backup.forget(node);
      podReferences.forget(node);
    },
    sources: [...all.map(({ source }) => source), topicSource(operatorFiles.changes, allNodes)],
    backgrounds: [...all.map(({ background }) => background), ...(outgoing === undefined ? [] : [watchFiles])],
  };
}

type ConfigMapObject = KubeObject & { readonly data?: Readonly<Record<string, string>> };

function bundleReader({ client }: ControllerContext, readSecret: ReadSecret): CaBundlesDeps["read"] {
  return async (kind, key, signal) => {
    if (kind === "ConfigMap") {
      const found = await client.get<ConfigMapObject>(RESOURCES.ConfigMap, key, signal);
      return found && { version: found.metadata.resourceVersion ?? "", texts: found.data ?? {} };
    }
    const found = await readSecret(key, signal);
    if (found === undefined) return undefined;
    const texts = Object.entries(found.data ?? {}).map(([name, value]) => [
      name,
      Buffer.from(value, "base64").toString(),
    ]);
    return { version: found.metadata.resourceVersion, texts: Object.fromEntries(texts) as Record<string, string> };
  };
}
