/**
 * Caches the reports about peers and rebuilds them only when their inputs may have changed. Callers can compare reports
 * by identity: the same object means the same content.
 */
import type { AdminDiscoveries, AdminPeers, PeerFailure } from "../../contract/reports/federation-reports.ts";
import type { PeerNames } from "../names/peer-names.ts";
import type { Bans } from "../peers/bans.ts";
import type { PeerEntry, PeerTable } from "../peers/peer-table.ts";
import type { Successions } from "../peers/successions.ts";
import type { Trust } from "../peers/trust.ts";
import type { Gossip } from "./gossip.ts";
import { type Documents, namedIds } from "./members.ts";
import {
  discovered,
  discoveriesReport,
  failureOf,
  isDiscovering,
  knownAddresses,
  peersReport,
  routeOf,
} from "./reports.ts";

interface ReportParts {
  readonly gossip: Pick<Gossip, "version" | "addresses" | "reportedStateOf">;
  readonly table: PeerTable;
  /** The effective documents, with the current ids of nodes that moved to a new identity. */
  readonly documents: () => Documents;
  /** The same with the node ids that their owners wrote. */
  readonly written: () => Documents;
  readonly successions: Pick<Successions, "current" | "writtenAs" | "isFormer" | "formerIds">;
  readonly trust: Pick<Trust, "isVouched" | "vouchersVersion">;
  /** Peers that sent wrong files. */
  readonly bans: Pick<Bans, "of" | "peers">;
  readonly names: Pick<PeerNames, "of" | "version">;
  readonly ownNodeId: () => string;
  readonly isManaged: boolean;
}

/** A peer as the command line shows it. */
export interface SeenPeer {
  readonly nodeId: string;
  readonly endpoints: readonly string[];
  readonly state: ReturnType<Gossip["reportedStateOf"]>;
  readonly trust: PeerEntry["level"];
  readonly failure?: PeerFailure;
}

export class GossipReports {
  readonly #parts: ReportParts;
  readonly peers: () => AdminPeers;
  readonly discoveries: () => AdminDiscoveries;

  constructor(parts: ReportParts) {
    this.#parts = parts;
    const { gossip, table, documents, written, successions, trust: vouching, bans, names } = parts;
    const findings = {
      currentId: (nodeId: string) => successions.current(nodeId),
      formerIds: (nodeId: string) => successions.formerIds(nodeId, table.get(nodeId)?.signed?.record),
      entryOf: (nodeId: string) => table.get(nodeId),
      nameOf: names.of,
      stateOf: gossip.reportedStateOf,
      banOf: (nodeId: string) => bans.of(nodeId),
    };
    this.peers = this.#cached(() => peersReport(written(), findings, gossip.addresses.report));
    this.discoveries = this.#cached(() =>
      discoveriesReport(documents(), this.#discovered(), (nodeId) => vouching.isVouched(nodeId), findings),
    );
  }

  /** Peers of the documents and discovered ones. */
  seen(): readonly SeenPeer[] {
    const { table, gossip, documents, written, successions } = this.#parts;
    const writtenIds = namedIds(written());
    const discoveredIds = new Set(this.#discovered().map(({ nodeId }) => nodeId));
    const named = namedIds(documents());
    return table
      .all()
      .filter(({ nodeId }) => (named.has(nodeId) || discoveredIds.has(nodeId)) && !successions.isFormer(nodeId))
      .map((entry) => ({
        // The peer is listed under the node id that the user configured.
        nodeId: successions.writtenAs(entry.nodeId, (nodeId) => writtenIds.has(nodeId)),
        endpoints: knownAddresses(entry),
        state: gossip.reportedStateOf(entry.nodeId),
        trust: entry.level,
        ...routeOf(entry, gossip.reportedStateOf(entry.nodeId)),
        ...failureOf(entry, gossip.reportedStateOf(entry.nodeId)),
      }));
  }

  #discovered(): readonly PeerEntry[] {
    const { documents, table, ownNodeId, isManaged } = this.#parts;
    return isDiscovering(documents(), isManaged) ? discovered(documents(), table.all(), ownNodeId()) : [];
  }

  #cached<T>(make: () => T): () => T {
    let before: { readonly of: string; readonly documents: Documents; readonly report: T } | undefined;
    return () => {
      const { gossip, trust: vouching, bans, names } = this.#parts;
      const documents = this.#parts.written();
      const of = `${gossip.version} ${names.version} ${vouching.vouchersVersion} ${bans.peers.join()}`;
      const isSame =
        before?.documents.trust === documents.trust && before?.documents.federation === documents.federation;
      if (before?.of !== of || !isSame) before = { of, documents, report: make() };
      return before.report;
    };
  }
}
