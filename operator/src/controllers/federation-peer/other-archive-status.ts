/**
 * The status of a FederationPeer that speaks Memento or CDX, from what the primaries report. It has no `Trusted`
 * condition, because it is never trusted. Pure.
 */

import type {
  ArchiveNode,
  FederationPeerConditionType,
  FederationPeerReason,
  FederationPeerStatus,
} from "@archivestream/crds";
import { archiveNamed } from "@archivestream/crds";
import { documentDigest, entryProblem, MAX_OTHER_ARCHIVES } from "@archivestream/node/contract";
import type { PodReport } from "../../model/facts.ts";
import { mergeConditions, type Verdict } from "../../model/kstatus.ts";
import { type OtherArchivePeer, otherArchiveEntry, otherArchivesOf } from "../../model/other-archives.ts";
import { hibernatedMessage } from "./conditions.ts";

interface AtNode {
  readonly node: ArchiveNode;
  readonly pods: ReadonlyMap<string, PodReport>;
}

export interface OtherArchiveView {
  readonly peer: OtherArchivePeer;
  /** All of its namespace. */
  readonly all: readonly OtherArchivePeer[];
  /** Those that it selects, in the order of their names. */
  readonly nodes: readonly AtNode[];
}

type PeerVerdict = Verdict<FederationPeerConditionType>;

interface Finding {
  readonly reason: FederationPeerReason<"Reachable">;
  readonly message: string;
}

const FIELDS: Readonly<Record<string, string>> = { "/id": "metadata.name", "/replayUrl": "spec.replayURL" };
const ROUTES = { memento: "Memento", cdx: "CDX" } as const;

export function otherArchiveStatus(view: OtherArchiveView, now: Date): FederationPeerStatus {
  const { metadata, spec, status: stored } = view.peer;
  const generation = metadata.generation ?? 0;
  const entry = otherArchiveEntry(view.peer);
  const accepted = acceptedOf(view.peer);
  const off = offReason(view.peer);
  // A hibernated node sends no requests.
  const nodes = view.nodes.filter(({ node }) => node.spec.replicas !== 0);
  const findings = nodes.map((one) => findingAt(one, view, off !== undefined || accepted.status === "False"));
  const isCurrent = stored?.observedGeneration === generation && stored.nodes?.matched === nodes.length;
  if (isCurrent && nodes.some(isUnpolled)) return stored;
  const connected = findings.filter(({ reason }) => reason === "Connected").length;
  const [asleep] = nodes.length === 0 ? view.nodes : [];
  if (asleep !== undefined)
    findings.push({ reason: "Hibernated", message: hibernatedMessage(asleep.node.metadata.name) });
  const ready = readyOf(accepted, off, findings);
  const verdicts = [accepted, reachableOf(findings), ready, ...progressOf(accepted, ready)];
  const address = URL.parse(entry.url)?.origin;
  return {
    observedGeneration: generation,
    admission: spec.admission ?? "Approved",
    displayName: spec.displayName ?? metadata.name,
    ...(address !== undefined && { address }),
    ...(connected > 0 && { route: ROUTES[spec.protocol] }),
    nodes: { matched: nodes.length, connected },
    conditions: mergeConditions(stored?.conditions ?? [], verdicts, { generation, now }),
  };
}

/** As after a restart of the operator, which says nothing against the stored status. */
function isUnpolled({ node, pods }: AtNode): boolean {
  return pods.size === 0 && (node.status?.readyReplicas ?? 0) > 0;
}

function acceptedOf(peer: OtherArchivePeer): PeerVerdict {
  const found = entryProblem("otherArchives", otherArchiveEntry(peer));
  if (found === undefined)
    return { type: "Accepted", status: "True", reason: "Accepted", message: "the spec is valid" };
  const message = `${FIELDS[found.path] ?? "spec.url"}: ${found.problem}`;
  return { type: "Accepted", status: "False", reason: "InvalidSpec", message };
}

function offReason({ spec }: OtherArchivePeer): FederationPeerReason<"Ready"> | undefined {
  if (spec.admission === "Blocked") return "Blocked";
  if (spec.admission === "Pending") return "AdmissionPending";
  return spec.suspend === true ? "Suspended" : undefined;
}

function findingAt({ node, pods }: AtNode, { peer, all }: OtherArchiveView, isOff: boolean): Finding {
  const at = archiveNamed(node.metadata.name);
  const { name } = peer.metadata;
  const [primary] = [...pods.values()].flatMap((pod) =>
    pod.state === "answered" && pod.status.member !== "replica" ? [pod.status] : [],
  );
  if (primary === undefined) return { reason: "Pending", message: `${at} has not reported yet` };
  const report = primary.otherArchives?.find(({ id }) => id === name);
  const waiting = { reason: "Pending", message: `${at} has not applied the change yet` } as const;
  if (isOff) return report === undefined ? { reason: "Suspended", message: "nothing is sent to it" } : waiting;
  if (!otherArchivesOf(node, all).some(({ id }) => id === name)) {
    return { reason: "NoRoom", message: `${at} has ${MAX_OTHER_ARCHIVES} such archives; delete or suspend one` };
  }
  if (report?.digest !== documentDigest(otherArchiveEntry(peer))) return waiting;
  const reason = REASONS[report.state] ?? "Pending";
  const fallback = reason === "Connected" ? "it responds" : "it has not responded yet";
  return { reason, message: `${at}: ${report.problem ?? fallback}` };
}

const REASONS: Readonly<Record<string, Finding["reason"]>> = {
  reachable: "Connected",
  paused: "Throttled",
  failing: "RequestFailed",
};

const NO_NODE: Finding = {
  reason: "NoMatchingNode",
  message: "spec.nodeSelector or spec.nodeName matches no ArchiveNode; correct it",
};

/** Failures come before nodes that have yet to report. */
function worstOf(findings: readonly Finding[]): Finding {
  const others = findings.filter(({ reason }) => reason !== "Connected" && reason !== "Suspended");
  return others.find(({ reason }) => reason !== "Pending") ?? others[0] ?? findings[0] ?? NO_NODE;
}

function reachableOf(findings: readonly Finding[]): PeerVerdict {
  const { reason, message } = findings.find((one) => one.reason === "Connected") ?? worstOf(findings);
  const status = reason === "Pending" || reason === "Hibernated" ? "Unknown" : "False";
  return { type: "Reachable", status: reason === "Connected" ? "True" : status, reason, message };
}

function readyOf(accepted: PeerVerdict, off: string | undefined, findings: readonly Finding[]): PeerVerdict {
  const type = "Ready";
  if (accepted.status === "False") return { type, status: "False", reason: "NotAccepted", message: accepted.message };
  const { reason, message } = worstOf(findings);
  if (reason === "Pending") return { type, status: "Unknown", reason, message };
  if (off !== undefined) return { type, status: "False", reason: off, message: "nothing is sent to it" };
  if (reason === "Hibernated") return { type, status: "True", reason, message };
  if (reason !== "Connected") return { type, status: "False", reason: "NotReachable", message };
  return { type, status: "True", reason: "Ready", message: "it responds to every matched node" };
}

function progressOf(accepted: PeerVerdict, { status, message }: PeerVerdict): readonly PeerVerdict[] {
  if (accepted.status === "False") return [{ type: "Stalled", status: "True", reason: "InvalidSpec", message }];
  return status === "Unknown" ? [{ type: "Reconciling", status: "True", reason: "Progressing", message }] : [];
}
