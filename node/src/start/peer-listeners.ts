/**
 * The listeners that peers call: `federation`, and `mtls` for peers that use a client certificate instead of a session.
 */

import type { Registry } from "prom-client";
import type { SharedCrawls } from "../collect/crawl/sharing/shared-crawls.ts";
import type { ListResponder } from "../federation/copy-map/list-responder.ts";
import type { GossipComponents } from "../federation/create-gossip.ts";
import type { Peering } from "../federation/create-peering.ts";
import type { Reverse } from "../federation/create-reverse.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import type { Invitations } from "../federation/invitations/invitations.ts";
import { CertificateCallers } from "../federation/peers/certificate-callers.ts";
import { endpointFinding } from "../federation/peers/endpoint-finding.ts";
import type { SyncMetrics } from "../federation/sync/metrics.ts";
import type { Sync } from "../federation/sync/sync.ts";
import type { ReceivedRequests } from "../federation/withdrawals/received-requests.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import { forwardersOf } from "../platform/config/forwarders.ts";
import { parseHostPort } from "../platform/config/host-port.ts";
import type { Logger } from "../platform/observability/logging.ts";
import { signResponse } from "../protocol/message-signature.ts";
import type { PublicListener } from "../web/kept-ports.ts";
import { publicListener } from "../web/kept-ports.ts";
import { Listener } from "../web/listener.ts";
import { type RecognisedCallers, recognisePeer } from "../web/requests/authenticate.ts";
import type { ClientCertificates } from "../web/requests/client-certificates.ts";
import { InnerConnections } from "../web/tunnels/inner-connections.ts";
import { createTunnelMetrics } from "../web/tunnels/metrics.ts";
import { acceptTunnels } from "../web/tunnels/tunnel-ends.ts";
import { createArchiveApp, type PublicAppOptions } from "./apps/public-app.ts";
import { isMemberProof } from "./control/member-proof.ts";

interface PeerListenerParts {
  readonly inner: InnerConnections;
  readonly loaded: LoadedConfig;
  readonly identity: NodeIdentity;
  readonly peers: Peering;
  readonly gossip: GossipComponents;
  readonly reverse: Reverse;
  readonly sync: Sync;
  readonly syncMetrics: SyncMetrics;
  readonly copyLists: ListResponder;
  readonly sharing: SharedCrawls;
  readonly invitations: Pick<Invitations, "responder">;
  readonly received: ReceivedRequests;
  readonly campaignDefinitions: NonNullable<PublicAppOptions["campaignDefinitions"]>;
  readonly campaignReports: NonNullable<PublicAppOptions["campaignReports"]>;
  readonly mirrorRecords: NonNullable<PublicAppOptions["mirrorRecords"]>;
}
type AppOptions = Omit<PublicAppOptions, "listener">;

export interface PeerListeners {
  readonly federation: PublicListener;
  /** Disabled by default. */
  readonly mtls: Listener | undefined;
}

/** The connections of peers that do not arrive at these listeners, and the tunnels that carry some of them. */
export function createInnerConnections(
  { identity, peers }: Pick<PeerListenerParts, "identity" | "peers">,
  logger: Logger,
  registry: Registry,
) {
  const inner: InnerConnections = new InnerConnections({
    logger,
    tls: () => identity.keys().tls,
    isAuthenticated: (connection) => peers.sessions.isAuthenticated(connection),
    onLimit: createTunnelMetrics(registry, () => inner.size),
  });
  return { inner, tunnels: acceptTunnels(inner, (offered) => isMemberProof(offered, identity.keys().tls.key)) };
}

/** @param shared - what all listeners have in common */
export async function createPeerListeners(
  parts: PeerListenerParts,
  shared: AppOptions,
  recognised: RecognisedCallers,
): Promise<PeerListeners> {
  const { listen } = parts.loaded.config;
  const recognise: ClientCertificates["recognise"] = (request, caller) => {
    recognisePeer(recognised, request, caller);
    parts.peers.sessions.remember(caller.nodeId, request.raw.socket);
  };
  const options = {
    ...shared,
    ...peerRoutes(parts, recognise),
    reverse: parts.reverse,
    campaignDefinitions: parts.campaignDefinitions,
    campaignReports: parts.campaignReports,
    mirrorRecords: parts.mirrorRecords,
    copyLists: copyListRoutes(parts),
    holdersOf: (collection: string) => parts.copyLists.holdersOf(collection),
    tls: parts.identity.keys().tls,
  };
  const forwardedBy = forwardersOf(parts.loaded.config).federation;
  const hasReplicas = parts.loaded.member === "primary";
  const app = await createArchiveApp({ ...options, forwardedBy, hasReplicas, listener: "federation" });
  const address = parseHostPort(listen.federation, "listen.federation");
  const federation = publicListener(parts.loaded, { name: "federation", address, tls: options.tls }, app);
  parts.inner.serve({ federation: app });
  if (listen.mtls === undefined) return { federation, mtls: undefined };
  const callers = new CertificateCallers(parts.peers.table, parts.peers.trust);
  const mutual = await createArchiveApp({
    ...options,
    listener: "mtls",
    tls: { ...options.tls, requestsClientCertificate: true },
    certificates: {
      connected: (connection) => callers.connected(connection),
      recognise,
      callerOf: (connection) => callers.callerOf(connection),
    },
  });
  const hasCertificate: ClientCertificates["connected"] = (connection) => callers.connected(connection);
  parts.inner.serve({ federation: app, mtls: { app: mutual, hasCertificate } });
  return { federation, mtls: new Listener("mtls", mutual, parseHostPort(listen.mtls, "listen.mtls")) };
}

function peerRoutes(
  { loaded, identity, peers, gossip: { gossip }, sync, syncMetrics, sharing, invitations, received }: PeerListenerParts,
  recognise: ClientCertificates["recognise"],
): Pick<
  PublicAppOptions,
  "leafSearch" | "handshakes" | "invitees" | "signed" | "peers" | "sync" | "copies" | "crawls" | "withdrawalRequests"
> {
  const { capabilities } = loaded.config;
  const isPrivate = () => identity.trust.current?.mode !== "Public";
  const monotonicMs = () => performance.now();
  return {
    leafSearch: { isPrivate, hasSearch: capabilities.includes("search"), monotonicMs },
    handshakes: peers.handshakes,
    invitees: invitations.responder,
    signed: {
      callerOf: (request) => peers.signed.callerOf(request),
      sign: (response, request) => signResponse({ ...response, headers: {} }, request, identity.keys(), Date.now()),
      recognise,
    },
    peers: {
      isPrivate,
      monotonicMs,
      hear: gossip.receive,
      reaches: gossip.reaches,
      findingOf: ({ nodeId, isTrusted }) => {
        const entry = peers.table.get(nodeId);
        return entry && endpointFinding(entry, isTrusted);
      },
      page: (unread, limit) => gossip.page(unread, limit),
      digest: () => gossip.digest,
    },
    crawls: { progress: (...args) => sharing.progress(...args) },
    withdrawalRequests: { receive: (...request) => received.receive(...request), monotonicMs },
    copies: { keeping: sync.keeping, hasStore: capabilities.includes("store"), monotonicMs },
    sync: {
      isPrivate,
      hasStore: capabilities.includes("store"),
      sent: syncMetrics.sent,
      offers: sync,
      comparing: sync,
      vouching: sync,
      partial: sync.partial,
      slowed: sync.slowed,
      stopped: sync.stopped,
      isPartial: sync.mirrors.isPartial,
    },
  };
}

function copyListRoutes({
  copyLists,
  loaded,
  identity,
}: PeerListenerParts): NonNullable<PublicAppOptions["copyLists"]> {
  return {
    responder: copyLists,
    hasStore: loaded.config.capabilities.includes("store"),
    isPrivate: () => identity.trust.current?.mode !== "Public",
    monotonicMs: () => performance.now(),
  };
}
