/**
 * Computes from the spec and the observed state which children should exist, which should not, and how volumes change.
 * Pure.
 */

import { ANNOTATIONS, hasFileStore } from "@archivestream/crds";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import { MAX_BROWSER_PODS } from "@archivestream/node/contract";
import type { CalledServer } from "../../cluster/called-server.ts";
import type { Child } from "../../cluster/ownership.ts";
import type { OptionalKind } from "../../cluster/resource-types.ts";
import type { Document, Documents } from "../../documents/issued-documents.ts";
import { type EffectiveNode, type OperatorSettings, storageProblem } from "./effective.ts";
import type { ObservedState } from "./observed.ts";
import { primaryResponse } from "./observed.ts";
import {
  browserNetworkPolicy,
  browserPodCount,
  browserService,
  browserServiceAccount,
  browserStatefulSet,
  hasBrowser,
} from "./resources/browser.ts";
import { certificate } from "./resources/certificate.ts";
import { networkPolicy } from "./resources/network-policy.ts";
import { timeoutsRefusal, withTimeouts } from "./resources/route-timeouts.ts";
import { hasSitesRoute, hasTlsRoute, httpRoute, isRouted, sitesRoute, tlsRoute } from "./resources/routes.ts";
import { clientService, headlessService, readService, serviceMonitor } from "./resources/services.ts";
import { podDisruptionBudget, serviceAccount, statefulSet } from "./resources/stateful-set.ts";
import { configConfigMap, federationConfigMap, settingsSecret, trustSecret } from "./resources/stored-documents.ts";
import { claimTemplateFor, planGrowth, type VolumeGrowth } from "./volumes/volume-growth.ts";

export interface Plan {
  /**
   * Prerequisites of the pods. These children do not depend on each other, and all of them are applied before the pods.
   */
  readonly apply: readonly Child[];
  /** The StatefulSet, annotated with the hash of its spec; undefined while it must not be applied. */
  readonly pods: Child | undefined;
  /** Optional children that the spec does not need, whether or not they exist. */
  readonly remove: readonly Child[];
  readonly growth: VolumeGrowth;
}

export interface PlanInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly documents: Documents;
  readonly settingsDocument?: Document | undefined;
  /** Servers of peers, seeds, addresses and Redis. */
  readonly called?: readonly CalledServer[];
  readonly settings: OperatorSettings;
}

export function plan({ node, observed, documents, settingsDocument, settings, called }: PlanInput): Plan {
  const growth = planGrowth(node.storage, observed);
  const optional: readonly (readonly [wanted: boolean, child: Child])[] = [
    [node.spec.podTemplate?.serviceAccountName === undefined, serviceAccount(node)],
    [node.spec.networkPolicy?.mode !== "Disabled", networkPolicy(node, settings, called)],
    [node.replicas + node.readers > 1, podDisruptionBudget(node)],
    ...ofBrowser(node, settings, observed),
    ...ofOptionalKinds(node, observed).filter(([, { kind }]) => observed.optionalKinds.has(kind as OptionalKind)),
  ];
  const always = [
    configConfigMap(node, documents.configText),
    federationConfigMap(node, documents.federation),
    trustSecret(node, documents.trust),
    ...(settingsDocument === undefined ? [] : [settingsSecret(node, settingsDocument)]),
    headlessService(node),
    clientService(node),
    readService(node),
  ];
  return {
    apply: [...optional.filter(([wanted]) => wanted).map(([, child]) => child), ...always],
    // No volumes are created that are too small for an archive. Existing ones keep their pods.
    pods:
      mayApplyStatefulSet(growth) && (observed.statefulSet !== undefined || storageProblem(node) === undefined)
        ? statefulSetOf({ node, observed, documents }, growth)
        : undefined,
    remove: optional.filter(([wanted]) => !wanted).map(([, child]) => child),
    growth,
  };
}

function ofBrowser(
  node: EffectiveNode,
  settings: OperatorSettings,
  { facts: { identity } }: ObservedState,
): readonly (readonly [wanted: boolean, child: Child])[] {
  const isWanted = hasBrowser(node);
  const nodeID = identity?.state === "present" ? identity.nodeID : "";
  // Keep the existing object until the identity is known.
  if (isWanted && nodeID === "") return [];
  const services = isWanted ? Math.max(1, browserPodCount(node)) : 0;
  return [
    [isWanted, browserServiceAccount(node)],
    ...Array.from(
      { length: MAX_BROWSER_PODS },
      (_, ordinal) => [ordinal < services, browserService(node, ordinal)] as const,
    ),
    [isWanted && node.spec.networkPolicy?.mode !== "Disabled", browserNetworkPolicy(node)],
    [isWanted, browserStatefulSet(node, settings, nodeID)],
  ];
}

function ofOptionalKinds(
  node: EffectiveNode,
  observed: ObservedState,
): readonly (readonly [wanted: boolean, child: Child])[] {
  const { monitoring, tls } = node.spec;
  return [
    [monitoring?.mode !== "Disabled", serviceMonitor(node)],
    [tls?.certManager !== undefined, certificate(node)],
    [isRouted(node), withTimeouts(httpRoute(node), timeoutsRefusal(node, observed.httpRoute))],
    [isRouted(node) && hasSitesRoute(node), withTimeouts(sitesRoute(node), timeoutsRefusal(node, observed.httpRoute))],
    [hasTlsRoute(node), tlsRoute(node)],
  ];
}

/**
 * When a StatefulSet is replaced by one with larger volumes, the old one must be gone before the new one is applied.
 */
function mayApplyStatefulSet(growth: VolumeGrowth): boolean {
  return growth.step !== "replace-stateful-set" && growth.step !== "await-removal";
}

function statefulSetOf({ node, observed, documents }: Omit<PlanInput, "settings">, growth: VolumeGrowth): Child {
  const set = statefulSet({
    node,
    configDigest: documents.configDigest,
    replicas: replicasNow(node, observed),
    claim: claimTemplateFor(node.storage, observed, growth),
  });
  const annotations = { ...set.metadata.annotations, [ANNOTATIONS.podsHash]: documentDigest(set["spec"]) };
  return { ...set, metadata: { ...set.metadata, annotations } };
}

/**
 * How many pods to request now. A new replica of an archive with a bucket starts from a snapshot, so it waits while the
 * primary still runs without the bucket.
 */
export function replicasNow(node: EffectiveNode, observed: ObservedState): number {
  const { statefulSet: set } = observed;
  if (set === undefined || set.specReplicas === 0 || node.replicas <= set.specReplicas) return node.replicas;
  const primary = primaryResponse(node, observed)?.status;
  const awaitsBucket = hasFileStore(node.spec) && primary !== undefined && primary.objectStore === undefined;
  return awaitsBucket ? set.specReplicas : node.replicas;
}
