/**
 * Decides what the object of a discovered peer should contain, and whether an existing one is written, kept or
 * deleted. Pure.
 */
import { API_VERSION, type ArchiveNode, type FederationPeer, LABEL_VALUES, LABELS } from "@archivestream/crds";
import type { KubeObject, OwnerReference } from "@archivestream/kube-runtime/client/objects.ts";
import type { AdminDiscoveries, PeerState } from "@archivestream/node/contract";
import { isOwnedBy, ownerReference } from "../../cluster/ownership.ts";
import { isAdmittedByListOnly, isAdmittedByRule, proposes } from "../../model/admission-rule.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import { discoveredName } from "../../model/generated-names.ts";
import { hasAllowLists } from "../../model/listed-ids.ts";
import { discoveriesById, peersById } from "../../model/report-index.ts";
import { idsOf, peersWith, type ResolvedPeer } from "../../model/resolved-peers.ts";
import type { Allotment } from "./allotment.ts";

export type StoredPeer = FederationPeer & KubeObject;

export interface DesiredPeer extends KubeObject {
  readonly spec: Pick<FederationPeer["spec"], "nodeID" | "origin" | "endpoints">;
}

/** An ArchiveNode and what its pods report. */
export interface Reporter {
  readonly node: ArchiveNode;
  readonly reports: readonly FederationReports[];
  /** The ids in its allow lists; undefined until these have been read. */
  readonly listed?: ReadonlySet<string> | undefined;
  readonly allotment: Allotment;
}

export interface DiscoveryView {
  readonly nodeID: string;
  readonly namespace: string;
  readonly reporters: readonly Reporter[];
  /** The peers in the namespace that have this node id. */
  readonly peers: readonly ResolvedPeer[];
  /** The status of a FederationPeer has the id as a former one. It outlasts the reports on a peer that is blocked. */
  readonly isFormerId?: boolean;
  readonly stored: StoredPeer | undefined;
}

export type Step =
  | { readonly do: "nothing" }
  /**
   * The object is deleted for one of two reasons. No ArchiveNode vouches any more for a peer that no person decided on.
   * Or a person wrote an object for the same archive, and that one is accepted.
   */
  | { readonly do: "remove" }
  | { readonly do: "apply"; readonly object: DesiredPeer };

const names = new WeakMap<AdminDiscoveries, ReadonlyMap<string, string>>();

/** Node ids in a report page, by object name. */
export function idsByName(page: AdminDiscoveries): ReadonlyMap<string, string> {
  const known = names.get(page) ?? new Map(page.discoveries.map(({ nodeID }) => [discoveredName(nodeID), nodeID]));
  names.set(page, known);
  return known;
}

/** Stands for an object without owners among the UIDs of silent ArchiveNodes. */
export const NO_OWNER = "none";

/** @param expired - UIDs of ArchiveNodes that have not reported the peer for longer than their TTL, or {@link NO_OWNER} */
export function nextStep(view: DiscoveryView, expired: ReadonlySet<string> = new Set()): Step {
  const { stored } = view;
  if (isForeign(stored)) return { do: "nothing" };
  // An invitation never lifts a block.
  const isBlocked = stored?.spec.admission === "Blocked";
  const authored = replacements(view).filter(({ invitationSecret }) => !(isBlocked && invitationSecret !== undefined));
  if (authored.length > 0)
    return { do: stored !== undefined && authored.some(({ object }) => isAccepted(object)) ? "remove" : "nothing" };
  return isBlocked ? stepForBlock(view, stored) : stepByReports(view, expired);
}

/**
 * A block has no owners. Otherwise it would be deleted with its ArchiveNodes, and a rule would approve the peer when
 * they are created again.
 */
function stepForBlock(view: DiscoveryView, stored: StoredPeer): Step {
  return hasOwners(stored) ? { do: "apply", object: desiredPeer(view, [], []) } : { do: "nothing" };
}

function hasOwners({ metadata }: StoredPeer): boolean {
  return (metadata.ownerReferences ?? []).some(({ kind }) => kind === "ArchiveNode");
}

/** The objects that people wrote for the same archive. None replaces the discovered one while a node lists the id and lacks them. */
export function replacements({ nodeID, peers, reporters }: DiscoveryView): readonly ResolvedPeer[] {
  const authored = peers.filter(({ origin }) => origin === "Authored");
  const needsObject = ({ node, listed }: Reporter) =>
    (listed?.has(nodeID) ?? hasAllowLists(node)) &&
    !idsOf(node).includes(nodeID) &&
    !authored.some((peer) => peersWith(node, peer));
  return reporters.some(needsObject) ? [] : authored;
}

/** A user's own object that has our name, or an object that is being deleted. */
export function isForeign(stored: StoredPeer | undefined): boolean {
  if (stored === undefined) return false;
  return stored.spec.origin !== "Discovered" || stored.metadata.deletionTimestamp !== undefined;
}

function stepByReports(view: DiscoveryView, expired: ReadonlySet<string>): Step {
  const { nodeID, stored } = view;
  const isDecided = isDecidedByUser(stored);
  const holding = view.reporters.filter((reporter) => {
    const state = reportStateOf(reporter, view);
    return state === "vouches" || (state === "silent" && !expired.has(reporter.node.metadata.uid));
  });
  const isWaiting = awaitsOwner(stored) && !expired.has(NO_OWNER);
  if (holding.length === 0) return { do: stored === undefined || isDecided || isWaiting ? "nothing" : "remove" };
  const endpoints = holding.flatMap(({ reports }) => endpointsOf(reports, nodeID));
  // An object on which a person decided keeps its owners.
  const owners = isDecided ? view.reporters.filter((one) => holding.includes(one) || owns(one, stored)) : holding;
  const object = desiredPeer(view, owners, endpoints);
  return stored !== undefined && isUpToDate(stored, object) ? { do: "nothing" } : { do: "apply", object };
}

/** An undecided object without owners, as after a block was lifted. It is kept for the TTL, so that pods can report the peer again. */
export function awaitsOwner(stored: StoredPeer | undefined): boolean {
  return stored !== undefined && !hasOwners(stored) && !isDecidedByUser(stored);
}

function isDecidedByUser(stored: StoredPeer | undefined): boolean {
  return stored !== undefined && (stored.spec.admission ?? "Pending") !== "Pending" && !isAdmittedByRule(stored);
}

/**
 * What one ArchiveNode reports about the peer. `vouches`: it knows the peer. `silent`: it owns the object, but does
 * not report the peer now. `refuses`: its `deny` lists the peer, or it has reached its peer limit.
 */
export type ReportState = "vouches" | "silent" | "refuses" | "none";

export function reportStateOf(reporter: Reporter, { nodeID, stored }: DiscoveryView): ReportState {
  const { node, reports, allotment } = reporter;
  const isOwner = owns(reporter, stored);
  if (!proposes(node)) return isOwner ? "silent" : "none";
  if (node.spec.discovery?.deny?.includes(nodeID) === true) return "refuses";
  const pages = reports.flatMap(({ discoveries }) => discoveries ?? []);
  const isReported = pages.some((page) => discoveriesById(page).has(nodeID));
  if (!isReported && !isOwner) return "none";
  if (!allotment.kept.has(nodeID)) return "refuses";
  // Pods report admitted peers on another page.
  if (isOwner && reports.some(({ peers }) => peers !== undefined && isAlive(peersById(peers).get(nodeID)?.state)))
    return "vouches";
  // A node keeps its own object if it has not reported since this process started, or if its list was truncated.
  return isReported || pages.length === 0 || pages.some(({ overBudget }) => overBudget) ? "vouches" : "silent";
}

function isAlive(state: PeerState | undefined): boolean {
  return state === "alive" || state === "suspect";
}

function owns({ node }: Reporter, stored: StoredPeer | undefined): boolean {
  return stored !== undefined && isOwnedBy(stored.metadata, node.metadata.uid);
}

function endpointsOf(reports: readonly FederationReports[], nodeID: string): readonly string[] {
  const pages = reports.flatMap(({ discoveries }) => discoveries ?? []);
  return pages.flatMap((page) => discoveriesById(page).get(nodeID)?.endpoints ?? []);
}

const MAX_ENDPOINTS = 8;

function desiredPeer(
  { nodeID, namespace, stored }: DiscoveryView,
  owners: readonly Reporter[],
  urls: readonly string[],
): DesiredPeer {
  const https = [...new Set(urls)].filter((url) => url.startsWith("https://")).sort();
  const given = https.slice(0, MAX_ENDPOINTS).map((url, index) => ({ name: `e${index + 1}`, url }));
  // Addresses that a person approved never change, because nodes connect to them without the address filter. Learnt
  // addresses stay while no pod reports others.
  const isFixed = urls.length === 0 || (stored?.spec.admission === "Approved" && !isAdmittedByListOnly(stored));
  const endpoints = isFixed ? (stored?.spec.endpoints ?? []) : given;
  return {
    apiVersion: API_VERSION,
    kind: "FederationPeer",
    metadata: {
      name: discoveredName(nodeID),
      namespace,
      labels: { [LABELS.origin]: LABEL_VALUES.originDiscovered },
      ownerReferences: owners.map(({ node }) => ownerReference(node.metadata, false)),
    },
    spec: { nodeID, origin: "Discovered", ...(endpoints.length === 0 ? {} : { endpoints }) },
  };
}

function isUpToDate({ metadata, spec }: StoredPeer, wanted: DesiredPeer): boolean {
  const uids = (owners: readonly OwnerReference[] = []) => JSON.stringify(owners.map(({ uid }) => uid).sort());
  const urls = ({ endpoints = [] }: DesiredPeer["spec"]) =>
    JSON.stringify(endpoints.map(({ name, url }) => [name, url]));
  return (
    metadata.labels?.[LABELS.origin] === LABEL_VALUES.originDiscovered &&
    uids(metadata.ownerReferences) === uids(wanted.metadata.ownerReferences) &&
    urls(spec) === urls(wanted.spec)
  );
}

export function isAccepted({ status }: FederationPeer): boolean {
  return status?.conditions?.some(({ type, status: is }) => type === "Accepted" && is === "True") ?? false;
}
