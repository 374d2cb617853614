/**
 * The listeners that peers call: `federation`, and `mtls` for peers that use a client certificate instead of a session.
 */

import { progressSource } from "../../archive/promotion/progress/progress-source.ts";
import { CertificateCallers } from "../../federation/peers/certificate-callers.ts";
import { endpointFinding } from "../../federation/peers/endpoint-finding.ts";
import { forwardersOf } from "../../platform/config/forwarders.ts";
import { parseHostPort } from "../../platform/config/host-port.ts";
import { signResponse } from "../../protocol/message-signature.ts";
import type { PublicListener } from "../../web/kept-ports.ts";
import { publicListener } from "../../web/kept-ports.ts";
import { Listener } from "../../web/listener.ts";
import { type RecognisedCallers, recognisePeer } from "../../web/requests/authenticate.ts";
import type { ClientCertificates } from "../../web/requests/client-certificates.ts";
import type { PublicAppOptions } from "../apps/public-app.ts";
import { archiveApp } from "../listeners.ts";
import type { WithFeatures } from "./features.ts";

type AppOptions = Omit<PublicAppOptions, "listener">;

export interface PeerListeners {
  readonly federation: PublicListener;
  /** Disabled by default. */
  readonly mtls: Listener | undefined;
}

/** @param shared - what all listeners have in common */
export async function createPeerListeners(
  parts: WithFeatures,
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
    featurePeerRoutes: Object.values(parts.features).flatMap((one) => ("peerRoutes" in one ? [one.peerRoutes] : [])),
    documents: {
      next: parts.documents.waits.next,
      groups: () => parts.groups.current?.server,
      inquiries: () => parts.groups.current?.inquiries,
      draining: parts.state.draining,
    },
    mirrorRecords: parts.publishing.routes,
    holdersOf: (collection: string) => parts.copyMap.responder.holdersOf(collection),
    tls: parts.identity.keys().tls,
  };
  const forwardedBy = forwardersOf(parts.loaded.config).federation;
  const hasReplicas = parts.loaded.member === "primary";
  const address = parseHostPort(listen.federation, "listen.federation");
  const progress = progressSource(parts.loaded.config.dataDir, options.services);
  const app = await archiveApp({ ...options, forwardedBy, hasReplicas, progress, listener: "federation" }, address);
  const federation = publicListener(parts.loaded, { name: "federation", address, tls: options.tls }, app);
  parts.inner.serve({ federation: app });
  if (listen.mtls === undefined) return { federation, mtls: undefined };
  const callers = new CertificateCallers(parts.peers.table, parts.peers.trust);
  const mutualOptions: PublicAppOptions = {
    ...options,
    listener: "mtls",
    tls: { ...options.tls, requestsClientCertificate: true },
    certificates: {
      connected: (connection) => callers.connected(connection),
      recognise,
      callerOf: (connection) => callers.callerOf(connection),
    },
  };
  const mutualAddress = parseHostPort(listen.mtls, "listen.mtls");
  const mutual = await archiveApp(mutualOptions, mutualAddress);
  const hasCertificate: ClientCertificates["connected"] = (connection) => callers.connected(connection);
  parts.inner.serve({ federation: app, mtls: { app: mutual, hasCertificate } });
  // Peers resume their transfers, so a switchover does not wait for them.
  const stopsAtOnce = () => parts.loaded.ports?.isSwitching === true;
  return { federation, mtls: new Listener("mtls", mutual, mutualAddress, { stopsAtOnce }) };
}

function peerRoutes(
  {
    loaded,
    identity,
    peers,
    gossip: { gossip },
    sync,
    syncMetrics,
    copyMap,
    sharing,
    invitations,
    ...parts
  }: WithFeatures,
  recognise: ClientCertificates["recognise"],
): Partial<AppOptions> {
  const { capabilities } = loaded.config;
  const isPrivate = () => identity.trust.current?.mode !== "Public";
  const hasStore = capabilities.includes("store");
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
    withdrawalRequests: { receive: (...request) => parts.withdrawalRequests.received.receive(...request), monotonicMs },
    copyLists: { responder: copyMap.responder, hasStore, isPrivate, monotonicMs },
    copies: { keeping: sync.keeping, hasStore, monotonicMs },
    sync: {
      isPrivate,
      hasStore,
      sent: syncMetrics.sent,
      offers: sync,
      sources: sync.sources,
      comparing: sync,
      vouching: sync,
      partial: sync.partial,
      slowed: sync.slowed,
      stopped: sync.stopped,
      isPartial: sync.mirrors.isPartial,
    },
  };
}
