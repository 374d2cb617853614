/**
 * Creates and connects the components for peering: trust, handshakes in both directions, sessions, and calls to peers.
 */

import { hostname } from "node:os";
import type { Registry } from "prom-client";
import packageJson from "../../package.json" with { type: "json" };
import { FreeSpace } from "../archive/storage/free-space.ts";
import { movesTo } from "../contract/identity/moves.ts";
import { type AddressSources, advertisedAddresses } from "../platform/config/advertised-addresses.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import type { Component } from "../platform/lifecycle/component.ts";
import type { WriteFence } from "../platform/lifecycle/write-fence.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { certificateKey } from "../platform/outgoing/spki.ts";
import { ASFP_FEATURES } from "../protocol/limits.ts";
import { meetsFloor } from "../protocol/peer-floor.ts";
import type { SignedPeerRecord } from "../protocol/peer-record.ts";
import { REVERSE } from "../protocol/reverse.ts";
import { tunnelEndpointOf } from "../protocol/tunnel.ts";
import type { SharedState } from "./coordination/create-coordination.ts";
import { type Documents, namedIds } from "./gossip/members.ts";
import type { NodeIdentity } from "./identity/node-identity.ts";
import { defaultOwnName } from "./names/display-name.ts";
import { PeerNames, type PeerNamesParts } from "./names/peer-names.ts";
import { Bans, readFaults, writeFaults } from "./peers/bans.ts";
import { showCertificate } from "./peers/certificate-proof.ts";
import { DialBacks } from "./peers/dial-backs.ts";
import { HandshakeService } from "./peers/handshake-service.ts";
import { IdentityJournal, type IdentityJournalParts, type KnownIdentities } from "./peers/identity-journal.ts";
import { createPeerMetrics } from "./peers/metrics.ts";
import { readMoves } from "./peers/moves-file.ts";
import { OtherAddresses } from "./peers/other-addresses.ts";
import { OutgoingPeers } from "./peers/outgoing-peers.ts";
import { OwnRecord } from "./peers/own-record.ts";
import type { PeerLinkParts } from "./peers/peer-link.ts";
import { PeerTable, type TRUST_LEVELS } from "./peers/peer-table.ts";
import { RefusedRequests } from "./peers/refused-requests.ts";
import { Revocations, readRevocations } from "./peers/revocations.ts";
import { SeedRoutes } from "./peers/seed-routes.ts";
import { PeerSessions } from "./peers/sessions.ts";
import { SignedCalls } from "./peers/signed-calls.ts";
import { Successions } from "./peers/successions.ts";
import { Trust } from "./peers/trust.ts";
import { SYSTEM_EXPIRY_CLOCK, TrustExpiry } from "./peers/trust-expiry.ts";
import type { FederationSettings } from "./settings/federation-settings.ts";

export interface PeeringParts {
  readonly fence: WriteFence;
  readonly loaded: LoadedConfig;
  readonly logger: Logger;
  readonly registry: Registry;
  readonly identity: NodeIdentity;
  readonly edits: IdentityJournalParts["edits"];
  readonly settings: Pick<FederationSettings, "onChange" | "followMoves"> & PeerNamesParts["settings"];
  readonly shared: Pick<SharedState, "coordination" | "untrusted">;
  readonly boundTo: AddressSources["boundTo"];
  /** A node with configured crawls announces the capability `crawl`. */
  readonly hasCrawls?: () => boolean;
  /** A node that relays announces the feature `relay`. */
  readonly isRelaying?: () => boolean;
}

export interface Peering {
  /** Ends the connections to peers. */
  readonly component: Component;
  readonly identityJournal: Component;
  readonly own: OwnRecord;
  /** The base URL that this node advertises. */
  readonly address: () => string;
  /** The base URL at which it accepts tunnels, if it has a web address with TLS. */
  readonly tunnelAddress: () => string | undefined;
  readonly names: PeerNames;
  readonly trust: Trust;
  readonly table: PeerTable;
  readonly sessions: PeerSessions;
  readonly handshakes: HandshakeService;
  readonly links: OutgoingPeers;
  /** For handshakes outside a link. */
  readonly linkParts: PeerLinkParts;
  readonly others: OtherAddresses;
  readonly signed: SignedCalls;
  readonly successions: Successions;
  readonly revocations: Revocations;
  readonly bans: Bans;
  readonly isSuspended: (nodeId: string) => boolean;
  /** The listener is called whenever a peer may have gained or lost trust. */
  readonly onTrustChange: (listener: () => void) => void;
  /** The listener is called when a peer responds again after an outage. */
  readonly onReachable: (listener: (nodeId: string) => void) => void;
  /** Admits these nodes, and no others, to the routes of campaigns. By node id, with their addresses. */
  readonly admitGuests: (guests: Trust["guests"]) => void;
  /** Adds the routes in the reverse direction and through relays, which themselves need the links. */
  readonly useIndirectRoutes: (routes: NonNullable<PeerLinkParts["indirect"]>) => void;
}

export function createPeering(parts: PeeringParts): Peering {
  const { loaded, logger, registry, identity, settings, boundTo } = parts;
  const nowMs = () => Date.now();
  const nodeId = () => identity.keys().nodeId;
  const serviceKey = () => identity.keys().serviceKey;
  const document = () => successions.federation(settings.current().federation);
  const trusted = () => revocations.trust(successions.trust(settings.current().trust));
  const trust = new Trust(trusted, nodeId, nowMs);
  const authored = (id: string) => document()?.peers.find((peer) => peer.nodeID === id);
  const table = new PeerTable((id) => trust.isNamed(id) || (authored(id) ?? trust.memberOf(id)) !== undefined);
  trust.meetsFloor = (id) => {
    const record = table.get(id)?.signed?.record;
    return record && meetsFloor(record);
  };
  const persistent = persistentPeerState(parts, {
    table,
    isTrusted: (id) => trust.isNamed(id),
    moved: () => endRefused(),
    revoked: () => trustChanged(),
  });
  const { successions, revocations, bans } = persistent;
  const { name: configured, publicUrl } = loaded.config;
  const defaultName = defaultOwnName({ configured, machine: hostname(), publicUrl });
  const names = new PeerNames({ settings, table, successions, nodeId, defaultName });
  const addresses = advertisedAddresses({ options: loaded.federation, document, boundTo });
  const tunnelEndpoint = tunnelEndpointOf(loaded.config.publicUrl);
  const own = new OwnRecord({
    fence: parts.fence,
    file: dataFiles(loaded.config.dataDir).ownRecord,
    keys: identity.keys,
    nowMs,
    get capabilities() {
      return [...new Set([...loaded.config.capabilities, ...(parts.hasCrawls?.() === true ? ["crawl"] : [])])];
    },
    name: names.announced,
    get features() {
      return parts.isRelaying?.() === true ? [...ASFP_FEATURES, REVERSE.relayFeature] : ASFP_FEATURES;
    },
    program: packageJson.version,
    freeBytes: freeSpaceOf(loaded.config),
    ...addresses,
    tunnelEndpoint,
  });
  const sessions = new PeerSessions(serviceKey, trust, nowMs);
  const metrics = createPeerMetrics(registry, {
    breakers: () => links.breakers(),
    routes: () => links.routes(),
    profiles: () => links.profiles(),
    levels: () => countLevels(table),
    trustSequence: () => identity.trust.current?.sequence ?? 0,
  });
  let indirect: PeerLinkParts["indirect"];
  const trustListeners: (() => void)[] = [];
  const reachableListeners: ((nodeId: string) => void)[] = [];
  const shared = { nodeId, serviceKey, own, trust, table, nowMs };
  const seeds = () => [...loaded.federation.seeds, ...(document()?.seeds ?? [])];
  const allowedNetworks = () => [...loaded.federation.allowNets, ...(document()?.discovery?.allowNetworks ?? [])];
  const { links, linkParts, others, ...outgoing } = outgoingLinks(logger, {
    ...shared,
    authored,
    indirect: (id) => indirect?.(id) ?? [],
    allowedNetworks,
    seeds: new SeedRoutes(seeds, (id) => successions.current(id)),
    dialBacks: new DialBacks(() => performance.now()),
    refused: new RefusedRequests(logger, () => performance.now()),
    onOtherNode: (found, at) => {
      if (successions.learn(found.record)) table.learn(found, "proven", "handshake");
      else if (at.rule.kind === "learnt" && trust.isAdmitted(found.record.node_id))
        recordFoundPeer(table, found, at.endpoint);
    },
    tls: () => identity.keys().tls,
    certificate: (roomChars) => showCertificate(nodeId(), identity.keys().tls, roomChars),
    handshakeEnded: (result) => metrics.handshake("out", result),
    reachable: (id) => {
      for (const listener of reachableListeners) listener(id);
    },
    successorOf: (id) => successions.successor(id),
  });
  const handshakes = new HandshakeService({
    ...shared,
    sessions,
    follows: (record) => successions.learn(record),
    isListed: (id) => isListed(id, document()?.discovery, loaded.embedded),
    isRetired: (id) => revocations.isRevoked(id) || successions.isFormer(id),
    admitted: (id) => links.resetBackoff(id),
    proxyKey: () => proxyKey(parts),
    ended: (result) => metrics.handshake("in", result),
  });
  const signed = new SignedCalls({ ...shared, ...parts.shared });
  const trustChanged = () => {
    successions.reconsider();
    endRefused();
  };
  const endRefused = () => {
    sessions.endRefused((id) => trust.isAdmitted(successions.successor(id) ?? id));
    outgoing.endRefused();
    for (const listener of trustListeners) listener();
  };
  const expiry = new TrustExpiry(() => settings.current().trust, endRefused, SYSTEM_EXPIRY_CLOCK);
  let filter = loaded.federation.allowNets.join();
  settings.onChange(() => {
    if (filter !== allowedNetworks().join()) links.reconnect();
    filter = allowedNetworks().join();
    trustChanged();
    expiry.watch();
  });
  const component: Component = {
    name: "peers",
    start: async () => {
      await persistent.restore();
      filter = allowedNetworks().join();
      expiry.watch();
    },
    stop: async () => {
      expiry.stop();
      await outgoing.close();
    },
  };
  const calls = { names, tunnelAddress: () => tunnelEndpoint, links, linkParts, others, sessions, handshakes, signed };
  const forReverse: Pick<Peering, "isSuspended" | "onTrustChange" | "useIndirectRoutes" | "admitGuests"> = {
    admitGuests: (guests) => {
      trust.guests = guests;
      endRefused();
    },
    isSuspended: (id) => authored(id)?.suspend === true,
    onTrustChange: (listener) => void trustListeners.push(listener),
    useIndirectRoutes: (routes) => {
      indirect = routes;
    },
  };
  return {
    component,
    identityJournal: persistent.journal,
    ...forReverse,
    onReachable: (listener) => void reachableListeners.push(listener),
    own,
    address: addresses.endpoint,
    trust,
    table,
    ...calls,
    successions,
    revocations,
    bans,
  };
}

/** Creates the primary links to peers, and the links over their alternative addresses. */
function outgoingLinks(logger: Logger, parts: PeerLinkParts) {
  const links = new OutgoingPeers(parts);
  const others = new OtherAddresses(parts);
  const endRefused = (): void => {
    Promise.all([links.endRefused(), others.endRefused()]).catch((error: unknown) =>
      logger.error({ err: error }, "could not close the links to refused peers"),
    );
  };
  return { links, linkParts: parts, others, endRefused, close: () => Promise.all([links.close(), others.close()]) };
}

/**
 * Records the node that was found at an address that another record claims, so that the address is no longer
 * unidentified. The endpoint is stored only if the found node advertises that host itself: otherwise the claimant may
 * control the name and redirect it later.
 */
export function recordFoundPeer(table: PeerTable, found: SignedPeerRecord, endpoint: string): void {
  table.learn(found, "verified", "handshake");
  const { node_id: nodeId, endpoint: own } = found.record;
  if (URL.parse(own)?.host === new URL(endpoint).host) table.worked(nodeId, own);
}

interface IdentityEvents {
  readonly table: PeerTable;
  /** Whether the effective documents admit a node. */
  readonly isTrusted: (nodeId: string) => boolean;
  readonly moved: () => void;
  readonly revoked: () => void;
}

/** Moves, revocations and bans of peers. They are persisted and override the documents. */
function persistentPeerState({ loaded, logger, identity, settings, edits }: PeeringParts, events: IdentityEvents) {
  const { table, isTrusted, moved, revoked } = events;
  const files = dataFiles(loaded.config.dataDir);
  const isWritten = listedIn(settings.current);
  const add = (found: KnownIdentities): void => {
    revocations.restore(found.revocations);
    successions.restore(found);
  };
  const known = (): KnownIdentities => ({ ...successions.kept, revocations: revocations.toRelay });
  const journal = new IdentityJournal({
    edits,
    known,
    learn: (found) => {
      add(found);
      revoked();
    },
    failed: (error) => logger.error({ err: error }, "could not save a peer's revocation or new identity; will retry"),
  });
  const successions = new Successions({
    table,
    isWritten,
    isRevoked: (id) => revocations.isRevoked(id),
    moved,
    own: () => movesTo(identity.keys().nodeId, identity.keys().moves),
    keep: () => void journal.save(),
  });
  settings.followMoves(successions);
  const revocations: Revocations = new Revocations({
    isKnown: (id) => table.get(id) !== undefined || isWritten(id) || isTrusted(id),
    isNamed: (id) => isWritten(successions.writtenAs(id, isWritten)),
    changed: () => {
      void journal.save();
      revoked();
    },
  });
  const bans = new Bans({
    nowMs: () => Date.now(),
    keep: (faults) =>
      void writeFaults(files.faults, faults).catch((error: unknown) =>
        logger.error({ err: error }, "could not save a peer's faults; they count until the node stops"),
      ),
  });
  const restore = async () => {
    bans.restore(await readFaults(files.faults));
    const inFiles = { ...(await readMoves(files.moves)), revocations: await readRevocations(files.revocations) };
    // What the journal has provided takes precedence.
    for (const found of [inFiles, known()]) add(found);
  };
  return { successions, revocations, bans, restore, journal };
}

/** Whether the settings list a node id literally, without following moves. */
function listedIn(current: () => Documents): (nodeId: string) => boolean {
  let known: (Documents & { readonly ids: ReadonlySet<string> }) | undefined;
  return (nodeId) => {
    const documents = current();
    if (known?.trust !== documents.trust || known?.federation !== documents.federation) known = undefined;
    // Cached, because it is called several times for each record of a peer list.
    known ??= { ...documents, ids: namedIds(documents) };
    return known.ids.has(nodeId);
  };
}

/** The proxy presents the node's certificate. */
function proxyKey({ loaded, identity }: PeeringParts): string | undefined {
  return loaded.config.tlsEndsAt === "proxy" ? certificateKey(identity.keys().tls.cert) : undefined;
}

/** The free space advertised to peers; none if the node does not store files for them. */
function freeSpaceOf({ dataDir, capabilities, limits }: LoadedConfig["config"]) {
  if (!capabilities.includes("store")) return () => undefined;
  const room = new FreeSpace({ dataDir, reserveBytes: limits.reserveBytes }, () => performance.now());
  return (before: number | undefined) => room.advertised(before);
}

/** Under the operator, discovery is off unless the document enables it. Standalone nodes propose peers for approval. */
function isListed(
  nodeId: string,
  discovery: { readonly mode: string; readonly deny?: readonly string[] } | undefined,
  isEmbedded: boolean,
): boolean {
  const mode = discovery?.mode ?? (isEmbedded ? "Propose" : "Disabled");
  return mode !== "Disabled" && discovery?.deny?.includes(nodeId) !== true;
}

function countLevels(table: PeerTable): Record<(typeof TRUST_LEVELS)[number], number> {
  const counts = { unknown: 0, claimed: 0, proven: 0, verified: 0 };
  for (const { level } of table.all()) counts[level] += 1;
  return counts;
}
