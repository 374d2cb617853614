/** Counts the peers of a node's allow lists among its discoveries. Pods trust them, and so report them as peers. Pure. */
import { type AdminDiscoveries, NO_ADDRESS } from "@archivestream/node/contract";
import { endpointsAmong } from "../../cluster/peer-address.ts";
import type { FederationReports } from "../../model/federation-facts.ts";
import type { PeerReport } from "../../model/peer-finding.ts";

const extended = new WeakMap<FederationReports, readonly [ReadonlySet<string>, FederationReports]>();

/** Returns the same object for the same arguments, because allotments and indexes are cached by identity. */
export function withListedPeers(
  reports: FederationReports,
  listed: ReadonlySet<string> | undefined,
): FederationReports {
  const { peers, discoveries: page } = reports;
  if (listed === undefined || listed.size === 0 || peers === undefined || page === undefined) return reports;
  const [usedList, known] = extended.get(reports) ?? [];
  if (known !== undefined && usedList === listed) return known;
  const added = peers.peers.filter(({ nodeID }) => listed.has(nodeID)).map(discoveryOf);
  const result = { ...reports, discoveries: { ...page, discoveries: [...added, ...page.discoveries] } };
  extended.set(reports, [listed, result]);
  return result;
}

function discoveryOf({ nodeID, advertised }: PeerReport): AdminDiscoveries["discoveries"][number] {
  const endpoints = endpointsAmong(advertised?.endpoints ?? []).filter((url) => url !== NO_ADDRESS);
  return { nodeID, endpoints, capabilities: advertised?.capabilities ?? [], source: "gossip" };
}
