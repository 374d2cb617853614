/** Collects the state of a Crawl at its ArchiveNodes and invited peers. Pure. */

import type { ArchiveNode, Crawl } from "@archivestream/crds";
import { keyText } from "@archivestream/kube-runtime/client/objects.ts";
import type { AdminCrawl } from "@archivestream/node/contract";
import type { CrawlRefusal, Member, Placement } from "../../model/crawl-placement.ts";
import { type FactBoard, federationReports } from "../../model/facts.ts";
import { groupReportsOf } from "../../model/group-reports.ts";
import { lacksReadyPrimary } from "../../model/peering-outage.ts";
import { isApproved, peersOf, type ResolvedPeer } from "../../model/resolved-peers.ts";

export interface AtNode {
  readonly name: string;
  readonly uid: string | undefined;
  readonly nodeID: string | undefined;
  readonly refusal: CrawlRefusal | undefined;
  /** Of the entry for this generation; undefined until the ArchiveNode was reconciled. */
  readonly version: string | undefined;
  /** Only one that is about that version. */
  readonly report: AdminCrawl | undefined;
  readonly isDown: boolean;
  /** The FederationPeer that it or the owner lacks. Other sources of trust may make up for it. */
  readonly distrust: CrawlRefusal | undefined;
}

export interface CrawlView extends Pick<Placement, "kind" | "entryName" | "invited"> {
  readonly owner: AtNode | undefined;
  readonly others: readonly AtNode[];
  readonly group?: InvitedGroup;
}

interface InvitedGroup {
  /** Why no member is invited. */
  readonly refusal: CrawlRefusal | undefined;
  /** The owner's FederationPeers, by node id. */
  readonly peerNames: ReadonlyMap<string | undefined, string>;
}

export function crawlViewOf(
  crawl: Crawl,
  placement: Placement,
  facts: FactBoard,
  peers: readonly ResolvedPeer[],
): CrawlView {
  const { owner, others, kind, entryName } = placement;
  const at = (member: Member): AtNode => {
    const { name, node } = member;
    const key = keyText({ namespace: crawl.metadata.namespace, name });
    const [outcomes] = facts.of("crawls", key).values();
    const outcome = outcomes?.[crawl.metadata.uid];
    const { version, refusal } = outcome?.generation === crawl.metadata.generation ? (outcome ?? {}) : {};
    const reports = federationReports(facts, key).flatMap(({ crawls }) => crawls?.crawls ?? []);
    const pair = kind === "campaign" && member !== owner && node && owner?.node && ([node, owner.node] as const);
    return {
      name,
      uid: node?.metadata.uid,
      nodeID: node?.status?.nodeID,
      refusal: member.refusal ?? refusal,
      version,
      report: reports.find((one) => one.name === entryName && version !== undefined && one.version === version),
      isDown: lacksReadyPrimary(node?.status),
      distrust: pair ? (distrustOf(pair[0], pair[1], peers) ?? distrustOf(pair[1], pair[0], peers)) : undefined,
    };
  };
  const view = { kind, entryName, invited: placement.invited, owner: owner && at(owner), others: others.map(at) };
  const { group } = placement;
  if (group === undefined || owner?.node === undefined) return view;
  const used = peersOf(owner.node, peers).filter(({ shadowedBy }) => shadowedBy === undefined);
  const peerNames = new Map(used.map(({ nodeID, object }) => [nodeID, object.metadata.name]));
  return { ...view, group: { refusal: group.refusal ?? groupRefusal(facts, owner.node, group.name), peerNames } };
}

function groupRefusal(facts: FactBoard, node: ArchiveNode, group: string): CrawlRefusal | undefined {
  const [reports, { name }] = [groupReportsOf(facts, node), node.metadata];
  if (typeof reports === "string") return undefined;
  const { state } = reports.find((one) => one.name === group) ?? {};
  if (state === "Member" || state === "Leaving") return undefined;
  return { reason: "NotTrusted", message: `ArchiveNode ${name} is not a member of a group ${group}` };
}

function distrustOf(node: ArchiveNode, other: ArchiveNode, peers: readonly ResolvedPeer[]): CrawlRefusal | undefined {
  const nodeID = other.status?.nodeID;
  if (nodeID === undefined || peersOf(node, peers).some((peer) => isApproved(peer) && peer.nodeID === nodeID)) {
    return undefined;
  }
  const [from, to] = [node.metadata.name, other.metadata.name];
  const message = `ArchiveNode ${from} does not trust ${to}; it needs an approved FederationPeer with nodeRef {name: ${to}}`;
  return { reason: "NotTrusted", message };
}
