/** Turns the peers and blocks that no manifest has into FederationPeers. */
import { type ArchiveNode, type FederationPeer, GROUP, LABELS, type SyncPolicy } from "@archivestream/crds";
import type { Draft, Manifest, Valued } from "./draft.ts";
import { objectName, setOf } from "./values.ts";

type Labels = Readonly<Record<string, string>>;
type Selector = NonNullable<SyncPolicy["spec"]["nodeSelector"]>;

/** A SyncPolicy can select peers only by labels. */
export const PEER_LABEL = `${GROUP}/peer`;
/** A label value cannot hold a whole node id. */
export const peerLabelOf = (nodeID: string): string => nodeID.slice(0, 32);
/** On an invited peer that a manifest has taken over. */
const EXPORTED = `${GROUP}/exported`;
/** GitOps tools and kubectl track their objects with these. */
const TRACKING_LABEL = /^app\.kubernetes\.io\/instance$|argocd\.argoproj\.io\/|\.toolkit\.fluxcd\.io\/|^applyset\./;
const PRECEDENCE = ["Authored", "Invited", "Discovered", "Group"];

/** A FederationPeer of the archive, as it is once the output is applied. */
export interface KnownPeer {
  readonly nodeID: string | undefined;
  readonly name: string;
  readonly labels: Labels;
  readonly spec: FederationPeer["spec"];
}

/** @returns the archive's FederationPeers, in order of precedence */
export function exportPeers(draft: Draft): readonly KnownPeer[] {
  const objects = draft.existing<FederationPeer>("FederationPeer").filter((peer) => isFor(draft.archive, peer));
  const existing = objects.map((object) => knownOf(draft, object));
  for (const object of objects) exportObject(draft, object, existing);
  for (const setting of draft.open("peers")) exportEntry(draft, setting);
  const known = () => {
    const exported = draft.manifests
      .filter(({ kind }) => kind === "FederationPeer")
      .map(({ name, labels = {}, spec }) => ({ name, labels, spec: spec as FederationPeer["spec"] }))
      .map((peer) => ({ ...peer, nodeID: peer.spec.nodeID }));
    const rank = ({ spec }: KnownPeer) => PRECEDENCE.indexOf(spec.origin ?? "Authored");
    const others = existing.filter(({ name }) => !exported.some((one) => one.name === name));
    return [...others, ...exported].sort((one, other) => rank(one) - rank(other));
  };
  for (const setting of draft.open("blocks")) {
    const nodeID = setting.key;
    const spec = { nodeID, nodeName: draft.name, admission: "Blocked" };
    if (known().some((peer) => peer.nodeID === nodeID && peer.spec.admission === "Blocked")) draft.done(setting);
    else draft.add(setting, { kind: "FederationPeer", name: objectName(draft.name, "block", shortId(nodeID)), spec });
  }
  const peers = known();
  for (const setting of draft.open("peerNames")) {
    const isSet = peers.some(({ nodeID, spec }) => nodeID === setting.key && spec.displayName === setting.value);
    if (isSet) draft.done(setting);
    else draft.omit(setting, `the peer is declared already, or left out; its name is ${JSON.stringify(setting.value)}`);
  }
  for (const setting of draft.open("otherArchives")) {
    const { id, name, replayUrl, ...others } = setting.value;
    const spec = { nodeName: draft.name, displayName: name, ...others, replayURL: replayUrl };
    draft.add(setting, { kind: "FederationPeer", name: id, spec });
  }
  return peers;
}

const shortId = (nodeID: string): string => nodeID.slice(0, 16);

function matches({ matchLabels = {}, matchExpressions = [] }: Selector, labels: Labels = {}): boolean {
  const holds = ({ key, operator, values = [] }: (typeof matchExpressions)[number]) => {
    const value = labels[key];
    const isFound = value !== undefined && (!operator.endsWith("In") || values.includes(value));
    return isFound === (operator === "In" || operator === "Exists");
  };
  return Object.entries(matchLabels).every(([key, value]) => labels[key] === value) && matchExpressions.every(holds);
}

/** As the operator decides it. */
function isFor({ metadata, status }: ArchiveNode, { spec }: FederationPeer): boolean {
  const { origin, invitedBy, membership, nodeName = metadata.name, nodeSelector = {} } = spec;
  if (origin === "Group") return membership?.nodeName === metadata.name;
  if (origin !== "Invited") return nodeName === metadata.name && matches(nodeSelector, metadata.labels);
  const isSame = invitedBy?.uid === metadata.uid || invitedBy?.nodeID.toLowerCase() === status?.nodeID;
  return invitedBy?.name === metadata.name && isSame;
}

function knownOf(
  draft: Draft,
  { metadata: { name, namespace, labels = {} }, spec, status }: FederationPeer,
): KnownPeer {
  const { nodeRef } = spec;
  const referenced = draft
    .existing<ArchiveNode>("ArchiveNode")
    .find(({ metadata }) => metadata.name === nodeRef?.name && metadata.namespace === (nodeRef.namespace ?? namespace));
  const nodeID = spec.nodeID?.toLowerCase() ?? referenced?.status?.nodeID ?? status?.invitation?.nodeID;
  return { nodeID, name, labels, spec };
}

function localName(draft: Draft, nodeID: string): string | undefined {
  return draft.open("peerNames").find(({ key }) => key === nodeID)?.value;
}

const isBlocked = (draft: Draft, nodeID: string): boolean => draft.open("blocks").some(({ key }) => key === nodeID);

/** For the objects that the operator has created. */
function exportObject(draft: Draft, object: FederationPeer, existing: readonly KnownPeer[]): void {
  const { origin, nodeID } = object.spec;
  const namesakes = existing.filter((peer) => peer.nodeID === nodeID?.toLowerCase());
  const authored = namesakes.filter(({ spec }) => (spec.origin ?? "Authored") === "Authored");
  if (origin === "Invited") exportInvited(draft, object, authored);
  if (origin === "Discovered") exportDiscovered(draft, object, authored);
}

function labelsOf({ metadata, spec: { nodeID = "" } }: FederationPeer): Labels {
  const own = Object.entries(metadata.labels ?? {}).filter(([key]) => !TRACKING_LABEL.test(key));
  return { ...Object.fromEntries(own), [PEER_LABEL]: peerLabelOf(nodeID.toLowerCase()) };
}

/** Under its own name and origin, so that references to it stay valid, and deleting the manifest ends the trust. */
function exportInvited(draft: Draft, object: FederationPeer, authored: readonly KnownPeer[]): void {
  const { metadata, spec } = object;
  const nodeID = spec.nodeID?.toLowerCase() ?? "";
  const isShadowed = authored.length > 0 && spec.admission !== "Blocked";
  if (isShadowed || metadata.annotations?.[EXPORTED] !== undefined) return;
  draft.manifests.push({
    kind: "FederationPeer",
    name: metadata.name,
    labels: labelsOf(object),
    annotations: { [EXPORTED]: "true" },
    spec: {
      ...spec,
      admission: isBlocked(draft, nodeID) ? "Blocked" : spec.admission,
      invitedBy: { name: draft.name, nodeID: draft.archive.status?.nodeID },
      displayName: localName(draft, nodeID) ?? spec.displayName,
    },
    notes: ["Takes over the object that an invitation created. Update invitedBy.nodeID when you rotate the identity."],
  });
}

/** Only the operator may create a discovered peer. Its origin stays in the labels, because policies may exclude it. */
function exportDiscovered(draft: Draft, object: FederationPeer, authored: readonly KnownPeer[]): void {
  const { origin: _origin, nodeID = "", admission, ...others } = object.spec;
  const labels = labelsOf(object);
  const isDecided = admission === "Blocked" || (admission === "Approved" && !(LABELS.admittedBy in labels));
  // An invitation never lifts a block.
  const isReplaced = authored.some((peer) => admission !== "Blocked" || peer.spec.invitationRef === undefined);
  if (!isDecided || isReplaced) return;
  draft.add(
    { kind: "peers", key: nodeID },
    {
      kind: "FederationPeer",
      name: `peer-${shortId(nodeID)}`,
      labels,
      spec: { nodeID, admission, ...others, displayName: localName(draft, nodeID) },
      notes: [`Replaces the discovered FederationPeer ${object.metadata.name}. Change the references to that name.`],
    },
  );
}

function exportEntry(draft: Draft, setting: Valued<"peers">): void {
  const { nodeID, name, endpoints = [], region, pins, roles, blocked, trust, ...others } = setting.value;
  const admission = blocked === true || isBlocked(draft, nodeID) ? "Blocked" : undefined;
  if (trust !== undefined && admission === undefined) {
    draft.omit(setting, "it is not trusted, or only under conditions");
    return;
  }
  const labels = { [PEER_LABEL]: peerLabelOf(nodeID) };
  const [policy] = admission === undefined ? policiesSelecting(draft, labels) : [];
  if (policy !== undefined) {
    draft.omit(
      setting,
      `the SyncPolicy ${policy} would select it; exclude the label ${PEER_LABEL} in its peerSelector`,
    );
    return;
  }
  const manifest: Manifest = {
    kind: "FederationPeer",
    name: objectName(draft.name, "peer", shortId(nodeID)),
    labels,
    spec: {
      ...{ nodeID, nodeName: draft.name, admission, displayName: localName(draft, nodeID) ?? name },
      endpoints: setOf(endpoints)?.map((url, at) => ({ name: `e${at + 1}`, url, priority: at || undefined, region })),
      trust: pins?.length ? { pins: setOf(pins) } : undefined,
      // An empty list gives it no role.
      roles: roles && [...new Set(roles)],
      ...others,
    },
    notes: [region !== undefined && endpoints.length === 0 && "Its region is left out, because it has no endpoint."],
  };
  draft.add(setting, manifest);
}

function policiesSelecting(draft: Draft, labels: Labels): readonly string[] {
  return draft
    .existing<SyncPolicy>("SyncPolicy")
    .filter(({ spec }) => spec.peerSelector && matches(spec.peerSelector, labels))
    .filter(({ spec }) =>
      spec.nodeSelector ? matches(spec.nodeSelector, draft.archive.metadata.labels) : spec.nodeName === draft.name,
    )
    .map(({ metadata }) => metadata.name);
}
