/** Computes the content of a node's trust document. Pure. */
import type { ArchiveNode } from "@archivestream/crds";
import type { ConditionalEntry, TrustDocument, TrustEntry } from "@archivestream/node/contract";
import { isAdmittedByListOnly, isAdmittedByRule } from "../../model/admission-rule.ts";
import type { Authorities } from "../../model/authorities.ts";
import { blocks, grantsTrust, idsOf, peersOf, peersWith, type ResolvedPeer } from "../../model/resolved-peers.ts";
import { authorityDigest } from "./ca-bundle.ts";

export interface TrustContent {
  /** In document form: empty members are omitted, so that a release that adds a member changes no document. */
  readonly members: Pick<
    TrustDocument,
    "entries" | "revoked" | "authorities" | "peerAuthorities" | "conditional" | "userEntries"
  >;
  /** All entries, including conditional ones. */
  readonly trusted: readonly TrustEntry[];
  /** Entries that did not fit. */
  readonly refused: number;
}

/** A document must fit into a Secret, which holds 1 MiB. */
export const MAX_ENTRIES = 4_000;
/** Per entry, according to the document's schema. */
export const MAX_AUTHORITIES = 8;
/** Per document; applies separately to the CAs for all nodes and to those for individual peers. */
export const MAX_CERTIFICATES = 64;

/**
 * Blocked and denied ids are revoked, even if they are listed elsewhere. An approved peer comes before an id of an
 * allow list: its object may narrow it.
 */
export function trustContent(
  node: ArchiveNode,
  peers: readonly ResolvedPeer[],
  allowList: readonly string[],
  authorities: Authorities,
): TrustContent {
  const revoked = revokedIds(node, peers);
  const own = idsOf(node);
  const wanted = [...candidates(node, peers, allowList, authorities).values()].filter(
    ({ nodeID }) => !revoked.has(nodeID) && !own.includes(nodeID),
  );
  // Individually approved peers are added first.
  const ordered = wanted.toSorted(
    (a, b) => Number(a.peerUID === undefined) - Number(b.peerUID === undefined) || (a.nodeID < b.nodeID ? -1 : 1),
  );
  const trusted = ordered.slice(0, MAX_ENTRIES).toSorted((a, b) => (a.nodeID < b.nodeID ? -1 : 1));
  const named = new Set(trusted.flatMap((entry) => entry.authorities ?? []));
  const ofPeers = [...new Set([...authorities.byPeerRef.values()].flat())].filter((pem) =>
    named.has(authorityDigest(pem)),
  );
  return {
    members: {
      entries: trusted.filter((entry) => !isConditional(entry)),
      revoked: [...revoked].sort().slice(0, MAX_ENTRIES),
      ...present("authorities", authorities.general.slice(0, MAX_CERTIFICATES)),
      ...present("peerAuthorities", ofPeers.sort().slice(0, MAX_CERTIFICATES)),
      ...present("conditional", trusted.filter(isConditional)),
      ...(node.spec.trust?.userEntries === "Forbidden" ? { userEntries: "Forbidden" } : {}),
    },
    trusted,
    refused: Math.max(0, ordered.length - MAX_ENTRIES),
  };
}

function present<K extends string, T>(name: K, items: readonly T[]): { readonly [P in K]?: T[] } {
  return (items.length === 0 ? {} : { [name]: [...items] }) as { readonly [P in K]?: T[] };
}

function isConditional({ authorities, minVersion }: ConditionalEntry): boolean {
  return authorities !== undefined || minVersion !== undefined;
}

function revokedIds(node: ArchiveNode, peers: readonly ResolvedPeer[]): ReadonlySet<string> {
  const blocked = peers.filter((peer) => blocks(peer) && peersWith(node, peer));
  return new Set([...(node.spec.discovery?.deny ?? []), ...blocked.flatMap(({ nodeID }) => nodeID ?? [])]);
}

/** By node id. */
function candidates(
  node: ArchiveNode,
  peers: readonly ResolvedPeer[],
  allowList: readonly string[],
  authorities: Authorities,
): ReadonlyMap<string, ConditionalEntry> {
  const entries = new Map<string, ConditionalEntry>(allowList.map((nodeID) => [nodeID, { nodeID, pins: [] }]));
  for (const peer of peers.filter(grantsTrust).filter((one) => peersWith(node, one))) {
    const { object, nodeID, uid: peerUID } = peer;
    const entry = entryOf(peer, nodeID, authorities);
    if (!isAdmittedByRule(object)) entries.set(nodeID, { ...entry, peerUID });
    // It stays an entry of the list, without `peerUID`: by that a new process recognises the content of a lost list.
    else if (entries.has(nodeID)) entries.set(nodeID, entry);
    // A peer that a rule approved because of its certificate is admitted only while it presents one.
    else if (!isAdmittedByListOnly(object))
      entries.set(nodeID, { ...entry, peerUID, authorities: digestsOf(authorities.general) });
  }
  return entries;
}

/** Secrets with authorities that the peers of a node name. */
export function peerAuthorityRefs(node: ArchiveNode, peers: readonly ResolvedPeer[]): readonly string[] {
  const approved = peersOf(node, peers).filter(grantsTrust);
  return [...new Set(approved.flatMap(({ object }) => object.spec.trust?.caRef?.name ?? []))].sort();
}

function digestsOf(certificates: readonly string[]): string[] {
  return certificates.map(authorityDigest).slice(0, MAX_AUTHORITIES);
}

function entryOf({ object }: ResolvedPeer, nodeID: string, { byPeerRef }: Authorities): ConditionalEntry {
  const { pins = [], expires, caRef, minVersion } = object.spec.trust ?? {};
  // An unreadable bundle vouches for no peer. The empty list ensures that the peer is not admitted without a
  // certificate.
  const authorities = caRef && digestsOf(byPeerRef.get(caRef.name) ?? []);
  return {
    nodeID,
    pins: [...pins].sort(),
    ...(expires === undefined ? {} : { notAfter: expires }),
    ...(authorities === undefined ? {} : { authorities }),
    ...(minVersion === undefined ? {} : { minVersion }),
  };
}
