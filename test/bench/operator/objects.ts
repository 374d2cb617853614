/** The objects of the operator's bench: per index one ArchiveNode, and one object of each other kind that concerns it. */
import { randomBytes } from "node:crypto";
import { API_VERSION, type ArchiveNode } from "@archivestream/crds";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { newNode } from "../../testkit/operator/operator-installation.ts";
import { NAMESPACE } from "./cluster.ts";

/** Selectors match by it: each peer and each policy concerns one node. */
export const INDEX_LABEL = "bench.test/index";

const labelsOf = (index: number) => ({ [INDEX_LABEL]: String(index) });

export const nodeName = (index: number): string => `node-${index}`;

export const peerUrl = (index: number): string => `https://198.18.${(index >> 8) & 0xff}.${index & 0xff}:8443`;

export function archiveNode(index: number): ArchiveNode & KubeObject {
  const node = newNode(NAMESPACE, nodeName(index));
  return { ...node, metadata: { ...node.metadata, labels: labelsOf(index) } } as ArchiveNode & KubeObject;
}

function federationPeer(index: number): KubeObject & { readonly spec: object } {
  const labels = labelsOf(index);
  return {
    apiVersion: API_VERSION,
    kind: "FederationPeer",
    metadata: { namespace: NAMESPACE, name: `peer-${index}`, labels },
    spec: {
      nodeID: randomBytes(32).toString("hex"),
      endpoints: [{ name: "main", url: peerUrl(index) }],
      nodeSelector: { matchLabels: labels },
    },
  };
}

function syncPolicy(index: number): KubeObject & { readonly spec: object } {
  const selector = { matchLabels: labelsOf(index) };
  return {
    apiVersion: API_VERSION,
    kind: "SyncPolicy",
    metadata: { namespace: NAMESPACE, name: `policy-${index}` },
    spec: { nodeSelector: selector, peerSelector: selector, direction: "Pull", interval: "1h" },
  };
}

const COLLECTION = "news";

/** What an ArchiveNode needs in its spec to accept {@link relatedObjects}. */
export const ALLOWANCES = { allowInCollections: { names: [COLLECTION] }, allowInCrawls: { collections: [COLLECTION] } };

/** One object of each kind other than ArchiveNode. */
export function relatedObjects(index: number): readonly KubeObject[] {
  const nodeRef = { name: nodeName(index) };
  const object = (kind: string, name: string, spec: object) => ({
    apiVersion: API_VERSION,
    kind,
    metadata: { namespace: NAMESPACE, name: `${name}-${index}` },
    spec,
  });
  return [
    federationPeer(index),
    syncPolicy(index),
    object("ArchiveCollection", "collection", { nodeRef, collectionName: COLLECTION, access: "Public" }),
    object("Crawl", "crawl", { nodes: [nodeRef], collection: COLLECTION, seeds: ["https://example.org/"] }),
    object("FederationGroup", "group", { nodeRef, space: "1Gi" }),
  ];
}
