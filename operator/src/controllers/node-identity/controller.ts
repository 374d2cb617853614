/**
 * Wires the controller for a node's keys: its event sources, and the operator's CA, which signs the admin certificates.
 */
import { keyOf, keyText, type ObjectKey } from "@archivestream/kube-runtime/client/objects.ts";
import { type Reconciler, requeueAfter } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { topicSource } from "@archivestream/kube-runtime/runtime/sources.ts";
import { Topic } from "@archivestream/kube-runtime/runtime/topic.ts";
import { childNames } from "../../cluster/names.ts";
import { balancerHosts } from "../../cluster/service-addresses.ts";
import { watchNamed } from "../../wiring/named-objects.ts";
import { addressSources, keySources, ownSources } from "../../wiring/watches.ts";
import { type ControllerContext, heldBackFacts, type WiredController } from "../../wiring/wiring.ts";
import { type AdminClientCredentials, AuthorityManager } from "./authority-manager.ts";
import { OtherAuthorities } from "./other-authorities.ts";
import { createNodeIdentityReconciler, type NodeIdentityDeps, type SecretStore } from "./reconciler.ts";

export interface NodeIdentityParts {
  readonly secrets: SecretStore;
  /** Namespace of the Secret with the operator's CA. */
  readonly operatorNamespace: string;
  /** Leaves a namespace to another operator, because that one undoes our work there. */
  readonly yieldNamespace: (namespace: string) => void;
  /** The recheck delay in milliseconds while keys of a deleted node with this name still exist. */
  readonly pendingDeletionMs: (node: ObjectKey) => number | undefined;
}

export interface NodeIdentityController extends WiredController {
  /** The operator's client credentials for pods; undefined until its CA was read or created. */
  readonly credentials: () => AdminClientCredentials | undefined;
}

const NAME = "node-identity";

export function nodeIdentityController(context: ControllerContext, parts: NodeIdentityParts): NodeIdentityController {
  const { caches, facts, resyncMs } = context;
  const named = watchNamed(context, "secret-watch", "Secret");
  const newAuthority = new Topic<void>();
  const ca = new AuthorityManager({
    secrets: parts.secrets,
    namespace: parts.operatorNamespace,
    changed: () => newAuthority.publish(),
    failed: (error) => context.log.warn({ err: error }, "the operator's CA could not be created or renewed"),
    clock: context.clock,
    random: Math.random,
  });
  return {
    name: NAME,
    kind: "ArchiveNode",
    reconcile: reconcilerOf(context, parts, { ca, watch: named.watch }),
    heldBack: heldBackFacts(facts, NAME),
    sources: [
      ...ownSources(caches, "ArchiveNode", resyncMs),
      ...keySources(caches),
      ...addressSources(caches),
      named.source,
      topicSource(newAuthority, () => caches.archiveNodes.list().map(keyOf), -100),
      topicSource(context.ownNodesChanged, () => caches.archiveNodes.list().map(keyOf), -100),
    ],
    backgrounds: [named.background, { name: "authority", run: (signal) => ca.run(signal) }],
    credentials: () => ca.credentials,
  };
}

function reconcilerOf(
  { archiveNodes, caches, clock, facts, now }: ControllerContext,
  { secrets, pendingDeletionMs, yieldNamespace }: NodeIdentityParts,
  { ca, watch }: { readonly ca: AuthorityManager; readonly watch: NodeIdentityDeps["watch"] },
): Reconciler {
  const others = new OtherAuthorities(clock);
  const reconcile = createNodeIdentityReconciler({
    archiveNodes,
    secrets,
    watch,
    now,
    authority: () => ca.authority,
    isManagedByOtherOperator: (node, bundle, ours) => {
      const isKept = others.shouldYield(node, bundle, ours);
      if (isKept) yieldNamespace(node.namespace);
      return isKept;
    },
    adminTlsWritten: (node) => others.replaced(node),
    balancerHosts: ({ namespace, name }) =>
      balancerHosts(caches.services.get({ namespace, name: childNames(name).service })),
    putIdentity: (node, fact) => {
      if (archiveNodes.get(node)?.metadata.uid !== node.uid) return;
      // Without a CA a node waits for its admin certificate, so its status has to say why there is none.
      const published = fact.state === "present" ? (ca.blocked ?? fact) : fact;
      facts.put("identity", keyText(node), NAME, published);
    },
  });
  return async (node, signal) => {
    const waitMs = pendingDeletionMs(node);
    return waitMs === undefined ? reconcile(node, signal) : requeueAfter(waitMs);
  };
}
