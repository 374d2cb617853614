/**
 * Builds the reports about peers and discovered nodes for the admin port. Pure. They contain no values that change in a
 * steady state.
 */

import { preferredAddress } from "../../contract/identity/federation-url.ts";
import { cleanName } from "../../contract/identity/peer-name.ts";
import type {
  AdminDiscoveries,
  AdminPeers,
  PeerFailure,
  PeerRoute,
  PeerState,
} from "../../contract/reports/federation-reports.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import type { Ban } from "../peers/bans.ts";
import type { PeerEntry } from "../peers/peer-table.ts";
import { type Documents, isNamed } from "./members.ts";

const DEFAULT_MAX_DISCOVERIES = 200;
/** The limit of the report's schema. The operator's peers come first. */
const MAX_REPORTED_PEERS = 4_000;

export interface AddressResult {
  readonly address: string;
  readonly claims?: string;
  readonly failure?: PeerFailure;
}

export interface Findings {
  /** The current id of a node that may have moved. */
  readonly currentId: (nodeId: string) => string;
  readonly formerIds: (currentId: string) => readonly string[];
  readonly entryOf: (nodeId: string) => PeerEntry | undefined;
  readonly nameOf: (nodeId: string) => string;
  readonly stateOf: (nodeId: string) => PeerState;
  readonly banOf: (nodeId: string) => Ban | undefined;
}

export function peersReport(
  { trust, federation }: Documents,
  { currentId, formerIds, entryOf, nameOf, stateOf, banOf }: Findings,
  addresses: readonly AddressResult[],
): AdminPeers {
  const blocked = new Set(trust?.revoked);
  // An allow list has no addresses, so its peers count once their records have arrived.
  const isKnown = ({ nodeID }: { readonly nodeID: string }) => entryOf(currentId(nodeID))?.signed !== undefined;
  const named = [...(federation?.peers ?? []), ...(trust?.entries ?? []).filter(isKnown)];
  const peers = [...new Set(named.map(({ nodeID }) => nodeID))].slice(0, MAX_REPORTED_PEERS).map((nodeID) => {
    const successor = currentId(nodeID);
    const entry = entryOf(successor);
    const state = stateOf(successor);
    const formerIDs = [...formerIds(successor)];
    return {
      nodeID,
      name: nameOf(nodeID),
      state,
      trust: entry?.level ?? ("unknown" as const),
      ...(successor === nodeID ? {} : { successor }),
      ...(formerIDs.length > 0 && { formerIDs }),
      ...(entry?.lastWorked === undefined ? {} : { endpoint: entry.lastWorked }),
      ...(blocked.has(nodeID) ? { isBlocked: true } : {}),
      ...routeOf(entry, state),
      ...failureOf(entry, state),
      ...bannedBy(banOf(successor)),
      ...advertised(entry),
    };
  });
  return { peers, addresses: [...addresses] };
}

const FILES_SHOWN = 3;

function bannedBy(ban: Ban | undefined): Pick<AdminPeers["peers"][number], "banned"> {
  if (ban === undefined) return {};
  const files = ban.faults.slice(-FILES_SHOWN).map(({ hash, fault }) => `${hash.slice(0, 12)} (${fault})`);
  const until = wholeSeconds(new Date(ban.untilMs));
  return { banned: { until, reason: `it sent bad data for the files ${files.join(", ")}` } };
}

/** The address that worked last, followed by the one in the peer's record. */
export function knownAddresses({ lastWorked, signed }: Pick<PeerEntry, "lastWorked" | "signed">): string[] {
  const announced = signed && preferredAddress(signed.record.endpoint, signed.record.tunnel_endpoint);
  return [...new Set([lastWorked, announced].filter((url) => url !== undefined))];
}

/** The route in use. A peer may be alive without one, if only its own calls arrive. */
export function routeOf(entry: PeerEntry | undefined, state: PeerState): { readonly route?: PeerRoute } {
  return entry?.route === undefined || entry.failure !== undefined || state !== "alive" ? {} : { route: entry.route };
}

const INDIRECT_ROUTE_GONE: Partial<Record<NonNullable<PeerEntry["route"]>, string>> = {
  reverse: "the peer has no address that this archive can call, and its own connection has ended: check that it runs",
  relay: "the peer has no address that this archive can call, and no relay reaches it: check that it and its relay run",
};

/** The last failure, unless the peer is alive. */
export function failureOf(entry: PeerEntry | undefined, state: PeerState): { readonly failure?: PeerFailure } {
  if (entry?.failure === undefined || state === "alive") return {};
  // Its own address was refused all along. What has changed is that the route without an address is gone.
  const gone = entry.failure.reason === "AddressForbidden" && entry.route && INDIRECT_ROUTE_GONE[entry.route];
  return { failure: gone ? { reason: "DialFailed", message: gone } : entry.failure };
}

function advertised(entry: PeerEntry | undefined): Pick<AdminPeers["peers"][number], "advertised"> {
  if (entry?.signed === undefined) return {};
  const { versions, program, capabilities, endpoint } = entry.signed.record;
  const inOrder = versions.toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }));
  const name = cleanName(entry.signed.record.name);
  return {
    advertised: {
      ...(name === undefined ? {} : { name }),
      protocol: { min: inOrder[0] ?? "1.0", max: inOrder.at(-1) ?? "1.0" },
      ...(program === undefined ? {} : { version: program }),
      capabilities: [...capabilities],
      endpoints: [endpoint],
    },
  };
}

/** Whether a node reports discoveries: a standalone node does unless its document says otherwise. */
export function isDiscovering({ federation }: Documents, isManaged: boolean): boolean {
  return (federation?.discovery?.mode ?? (isManaged ? "Disabled" : "Propose")) !== "Disabled";
}

/** Peers that proved their key and that no document lists, sorted by node id. */
export function discovered(documents: Documents, known: readonly PeerEntry[], ownNodeId: string): readonly PeerEntry[] {
  const { mode, formerMembers = [] } = documents.trust ?? {};
  const former = mode === "Public" ? [] : formerMembers;
  const denied = new Set([ownNodeId, ...(documents.federation?.discovery?.deny ?? []), ...former]);
  return known
    .filter(({ nodeId, signed, level }) => {
      const isProven = signed !== undefined && (level === "proven" || level === "verified");
      return isProven && !denied.has(nodeId) && !isNamed(documents, nodeId);
    })
    .toSorted((a, b) => (a.nodeId < b.nodeId ? -1 : 1));
}

/** @param isVouched - whether the peer's certificate is signed by a globally trusted CA */
export function discoveriesReport(
  documents: Documents,
  found: readonly PeerEntry[],
  isVouched: (nodeId: string) => boolean,
  { nameOf, formerIds }: Pick<Findings, "nameOf" | "formerIds">,
): AdminDiscoveries {
  const maxPeers = documents.federation?.discovery?.maxPeers ?? DEFAULT_MAX_DISCOVERIES;
  return {
    discoveries: found.slice(0, maxPeers).flatMap(({ nodeId, signed, lastWorked, source }) => {
      if (signed === undefined) return [];
      const { capabilities } = signed.record;
      const endpoints = knownAddresses({ lastWorked, signed });
      const certified = isVouched(nodeId) ? { certified: true } : {};
      const formerIDs = [...formerIds(nodeId)];
      return {
        nodeID: nodeId,
        name: nameOf(nodeId),
        ...(formerIDs.length > 0 && { formerIDs }),
        endpoints,
        capabilities: [...capabilities],
        source,
        ...certified,
      };
    }),
    overBudget: found.length > maxPeers,
  };
}
