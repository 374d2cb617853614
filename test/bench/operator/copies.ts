/**
 * Copies a ready archive with its children and related objects. Each copy has its own names, UIDs, keys, certificates,
 * documents and hashes, computed by the operator's own functions. A mistake here cannot go unnoticed: the operator would
 * correct it, and the bench counts its writes.
 */
import { randomBytes, randomUUID } from "node:crypto";
import {
  ANNOTATIONS,
  type ArchiveCollection,
  type ArchiveNode,
  type Crawl,
  type FederationGroup,
  type FederationPeer,
  FIELD_MANAGERS,
  LABELS,
  type SyncPolicy,
} from "@archivestream/crds";
import { APPLIED_HASH_ANNOTATION } from "@archivestream/kube-runtime/client/apply.ts";
import { documentDigest } from "@archivestream/kube-runtime/client/digest.ts";
import type { KubeObject } from "@archivestream/kube-runtime/client/objects.ts";
import { KEY_FILES, documentDigest as settingDigest } from "@archivestream/node/contract";
import { childNames, podHost, serviceHosts } from "../../../operator/src/cluster/names.ts";
import type { Child } from "../../../operator/src/cluster/ownership.ts";
import { RESOURCES } from "../../../operator/src/cluster/resource-types.ts";
import { withObjects } from "../../../operator/src/controllers/archive-node/collection-objects/with-objects.ts";
import { versionOf } from "../../../operator/src/controllers/archive-node/crawl-objects/crawl-objects.ts";
import { ownerEntry, restricted } from "../../../operator/src/controllers/archive-node/crawl-objects/entries.ts";
import { DocumentIssuer } from "../../../operator/src/controllers/archive-node/documents.ts";
import { effectiveNode } from "../../../operator/src/controllers/archive-node/effective.ts";
import { plan } from "../../../operator/src/controllers/archive-node/plan.ts";
import { SettingsIssuer } from "../../../operator/src/controllers/archive-node/settings/settings-issuer.ts";
import { certificatePeriod } from "../../../operator/src/controllers/node-identity/certificates.ts";
import {
  decode,
  encode,
  generateIdentity,
  IDENTITY_FILES,
  readIdentity,
  type SecretData,
} from "../../../operator/src/controllers/node-identity/identity-key.ts";
import {
  AUTHORITY_SECRET,
  makeAdminTls,
  type OperatorAuthority,
  readAuthority,
} from "../../../operator/src/controllers/node-identity/operator-ca.ts";
import { makeServiceKeys } from "../../../operator/src/controllers/node-identity/service-keys.ts";
import { nodeFederation, serversOf } from "../../../operator/src/documents/federation-content.ts";
import { placeCrawl } from "../../../operator/src/model/crawl-placement.ts";
import { membershipsOf } from "../../../operator/src/model/group-memberships.ts";
import { resolvePeer } from "../../../operator/src/model/resolved-peers.ts";
import { resolvePolicies } from "../../../operator/src/model/resolved-policies.ts";
import { NEW_NODE_FACTS, SETTINGS } from "../../testkit/operator/archive-node-status.ts";
import { OPERATOR_NAMESPACE } from "../../testkit/operator/operator-installation.ts";
import { type Bench, NAMESPACE } from "./cluster.ts";
import { INDEX_LABEL, nodeName, peerUrl } from "./objects.ts";

export type StoredObject = KubeObject & { readonly data?: SecretData };

/** The objects with index 0. */
export interface Original {
  readonly objects: readonly StoredObject[];
  readonly authority: OperatorAuthority;
}

const OUR_KINDS = [
  "ArchiveNode",
  "FederationPeer",
  "SyncPolicy",
  "ArchiveCollection",
  "Crawl",
  "FederationGroup",
] as const;
const CHILD_KINDS = [
  "Secret",
  "ConfigMap",
  "ServiceAccount",
  "Service",
  "NetworkPolicy",
  "StatefulSet",
  "Pod",
  "PersistentVolumeClaim",
] as const;
/** Certificates are valid from this long before they were issued. */
const BACKDATED_MS = 5 * 60_000;

export async function readOriginal({ admin, signal }: Bench): Promise<Original> {
  const lists = await Promise.all([
    ...OUR_KINDS.map((kind) => admin.list(RESOURCES[kind], { namespace: NAMESPACE }, signal)),
    ...CHILD_KINDS.map((kind) =>
      admin.list(RESOURCES[kind], { namespace: NAMESPACE, labelSelector: LABELS.node }, signal),
    ),
  ]);
  const key = { namespace: OPERATOR_NAMESPACE, name: AUTHORITY_SECRET };
  const secret = await admin.get<StoredObject>(RESOURCES.Secret, key, signal);
  return { objects: lists.flatMap(({ items }) => items), authority: readAuthority(secret?.data ?? {}) };
}

export async function copyOf({ objects, authority }: Original, index: number): Promise<readonly StoredObject[]> {
  const name = nodeName(index);
  const names = childNames(name);
  const originalNames = childNames(nodeName(0));
  const dataOf = (secret: string) => find<StoredObject>(objects, "Secret", secret).data ?? {};
  const certificateOf = (keys: SecretData) => certificatePeriod(decode(keys, KEY_FILES.tlsCert));
  const certificate = certificateOf(dataOf(originalNames.keys));
  const issuedAt = new Date(certificate.notBefore.getTime() + BACKDATED_MS);
  const identityData = generateIdentity(decode(dataOf(originalNames.identity), IDENTITY_FILES.recoveryPublic));
  const identity = readIdentity(names.identity, identityData);
  const keys = {
    ...makeServiceKeys(identity, [...serviceHosts(name, NAMESPACE), "localhost"], issuedAt),
    [KEY_FILES.sealingKeys]: encode(identity.sealingKeys),
  };
  const adminTls = makeAdminTls(authority, [podHost(name, "*", NAMESPACE)], issuedAt);

  const renamed = replaced(withOwnNamesAndTimes(objects, index), [
    ...objects.map(({ metadata }) => [metadata.uid, randomUUID()] as const),
    [`"${INDEX_LABEL}":"0"`, `"${INDEX_LABEL}":"${index}"`],
    [peerUrl(0), peerUrl(index)],
    [find<FederationPeer>(objects, "FederationPeer").spec.nodeID, randomBytes(32).toString("hex")],
    [find<ArchiveNode>(objects, "ArchiveNode").status?.nodeID, identity.nodeID],
    [certificate.serial, certificateOf(keys).serial],
  ]);
  const before = render(objects).derived;
  const { derived, children } = render(renamed);
  const secrets = new Map([
    [names.identity, identityData],
    [names.keys, keys],
    [names.adminTls, adminTls],
  ]);
  return replaced(
    renamed,
    derived.map((value, at) => [before[at], value]),
  ).map((object) => {
    const { kind, metadata } = object;
    const child = children.find((one) => one.kind === kind && one.metadata.name === metadata.name);
    const data = (child?.["data"] as SecretData | undefined) ?? secrets.get(metadata.name);
    if (child === undefined) return { ...object, ...(data && { data }) };
    const appliedHash = documentDigest({ fieldManager: FIELD_MANAGERS.node, object: child });
    const annotations = { ...child.metadata.annotations, [APPLIED_HASH_ANNOTATION]: appliedHash };
    return { ...object, metadata: { ...metadata, annotations }, ...(data && { data }) };
  });
}

function find<T>(objects: readonly KubeObject[], kind: string, name?: string): T {
  const found = objects.find((object) => object.kind === kind && (name === undefined || object.metadata.name === name));
  if (found === undefined) throw new Error(`the original has no ${kind} ${name ?? ""}`);
  return found as T;
}

/** Times of conditions differ as they would in a cluster, so that the operator cannot share them between archives. */
function withOwnNamesAndTimes(objects: readonly StoredObject[], index: number): readonly StoredObject[] {
  const earlier = (time: string) => new Date(Date.parse(time) - index * 60_000).toISOString().replace(".000", "");
  const text = JSON.stringify(objects)
    .replace(/\b(node|peer|policy|collection|crawl|group)-0\b/g, `$1-${index}`)
    .replace(/(?<="(?:lastTransitionTime|startTime|creationTimestamp)":")[^"]+/g, earlier);
  return JSON.parse(text) as StoredObject[];
}

function replaced(
  objects: readonly StoredObject[],
  pairs: readonly (readonly [from: string | undefined, to: string])[],
): readonly StoredObject[] {
  let text = JSON.stringify(objects);
  for (const [from, to] of pairs) if (from !== undefined) text = text.replaceAll(from, to);
  return JSON.parse(text) as StoredObject[];
}

/** The children that the operator wants for these objects, and the digests and names that it derives from them. */
function render(objects: readonly StoredObject[]) {
  const object = find<ArchiveNode>(objects, "ArchiveNode");
  const settings = {
    ...SETTINGS,
    nodeVersion: object.status?.effective?.version ?? "",
    operatorNamespace: OPERATOR_NAMESPACE,
  };
  const collections = [find<ArchiveCollection>(objects, "ArchiveCollection")];
  const node = withObjects(
    effectiveNode(object, settings),
    { objects: collections, peerIds: () => undefined, mirrors: new Set(), wantedMirrors: new Set() },
    undefined,
  );
  const crawl = crawlEntry(find<Crawl>(objects, "Crawl"), object);
  const groups = groupEntries(find<FederationGroup>(objects, "FederationGroup"), object);
  const peers = [resolvePeer(find<FederationPeer>(objects, "FederationPeer"), () => undefined)];
  const policies = resolvePolicies([find<SyncPolicy>(objects, "SyncPolicy")]);
  const federation = nodeFederation(object, { peers, policies });
  const documents = new DocumentIssuer().issue({
    node,
    federation,
    stored: { trust: undefined, federation: undefined, trustFloor: 0, federationFloor: 0 },
    createdAt: object.metadata.creationTimestamp ?? "",
    now: new Date(),
  });
  const settingsDocument = new SettingsIssuer().issue(
    node,
    { credentials: {}, seedLists: {}, seedContents: new Map(), crawlObjects: [{ entry: crawl }], groups },
    { annotation: undefined, held: [], createdAt: object.metadata.creationTimestamp ?? "", now: new Date() },
  );
  const { apply, pods } = plan({
    settingsDocument,
    node,
    observed: NEW_NODE_FACTS,
    documents,
    settings,
    called: serversOf(federation.federation),
  });
  if (pods === undefined) throw new Error("the original has no pods");
  const valuesHash = find<KubeObject>(objects, "StatefulSet").metadata.annotations?.[ANNOTATIONS.valuesHash] ?? "";
  const annotations = { ...pods.metadata.annotations, [ANNOTATIONS.valuesHash]: valuesHash };
  const { configDigest, trust } = documents;
  return {
    children: [...apply, { ...pods, metadata: { ...pods.metadata, annotations } } as Child],
    derived: [
      ...[configDigest, trust.digest, documents.federation.digest, settingsDocument.digest],
      ...[crawl.name, versionOf(crawl), ...groups.map(settingDigest)],
    ],
  };
}

function crawlEntry(crawl: Crawl, node: ArchiveNode) {
  const placement = placeCrawl(crawl, { node: () => node, nodes: () => [node], peer: () => undefined });
  if (placement.owner === undefined) throw new Error("the original Crawl has no owner");
  return { ...restricted(ownerEntry(crawl, placement, placement.owner), node), seeds: [...(crawl.spec.seeds ?? [])] };
}

function groupEntries(group: FederationGroup, node: ArchiveNode) {
  const around = {
    node: () => node,
    group: () => group,
    at: () => [group],
    watches: () => true,
    credentialsFolder: "",
  };
  return membershipsOf(node.metadata, around).flatMap(({ entry }) => entry ?? []);
}
