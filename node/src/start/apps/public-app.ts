/**
 * What the public listeners have in common, and their routes for peers and read replicas. Every node loads this file at its
 * start, so all other routes are in `reader-apps.ts`.
 */

import type { FastifyInstance } from "fastify";
import type { AccessPolicy } from "../../archive/access.ts";
import type { ArchiveServices, FederatedSearchService } from "../../archive/archive.ts";
import type { Successor } from "../../archive/promotion/fencing/successor.ts";
import { Reader, type ReaderFor } from "../../archive/reader.ts";
import type { ReplicaWait } from "../../archive/replica/replica-wait.ts";
import type { SecretStore } from "../../archive/secrets/secret-store.ts";
import type { CaptureSearchService, SharedCaptureService } from "../../archive/services/raw-capture-service.ts";
import { shortId } from "../../contract/identity/peer-name.ts";
import type { PeerRoutes } from "../../features/feature.ts";
import { captureListRoutes } from "../../features/federate/peer-api/captures.ts";
import { type CopiesRoutesOptions, keptCopiesRoutes } from "../../features/federate/peer-api/copies.ts";
import { type CopyListRoutesOptions, copyListRoutes } from "../../features/federate/peer-api/copy-lists.ts";
import { type CrawlRoutesOptions, sharedCrawlRoutes } from "../../features/federate/peer-api/crawls.ts";
import { type DocumentRoutesOptions, documentRoutes } from "../../features/federate/peer-api/documents.ts";
import { type HandshakeResponder, handshakeRoutes } from "../../features/federate/peer-api/handshake.ts";
import { type InventoryRoutesOptions, inventoryRoutes } from "../../features/federate/peer-api/inventory.ts";
import { type InvitationRouteOptions, invitationRoute } from "../../features/federate/peer-api/invitation.ts";
import { type MirrorRecordRoutesOptions, mirrorRecordRoutes } from "../../features/federate/peer-api/mirrors.ts";
import type { Balancing } from "../../features/federate/peer-api/peer-read.ts";
import { gossipRoutes, type PeersRoutesOptions } from "../../features/federate/peer-api/peers.ts";
import { probeRoutes } from "../../features/federate/peer-api/probe.ts";
import { profileRoutes } from "../../features/federate/peer-api/profile.ts";
import { type ReverseRoutesOptions, reverseRoutes } from "../../features/federate/peer-api/reverse.ts";
import { type LeafSearchRoutesOptions, leafSearchRoutes } from "../../features/federate/peer-api/search.ts";
import { syncRoutes } from "../../features/federate/peer-api/sync.ts";
import type { SyncRoutesOptions } from "../../features/federate/peer-api/sync-options.ts";
import { tunnelRoutes } from "../../features/federate/peer-api/tunnel.ts";
import {
  type WithdrawalRequestRoutesOptions,
  withdrawalRequestRoutes,
} from "../../features/federate/peer-api/withdrawals.ts";
import { healthRoutes } from "../../features/operate/health/api.ts";
import { memberRoutes } from "../../features/operate/replicas/api.ts";
import { type CommandRoutesOptions, commandRoutes } from "../../features/operate/replicas/commands-api.ts";
import { confirmationRoutes } from "../../features/operate/replicas/confirmation-api.ts";
import { type CheckpointRoutesOptions, checkpointRoutes } from "../../features/operate/replicas/crawls-api.ts";
import { type DeletionRoutesOptions, deletionRoutes } from "../../features/operate/replicas/deletions-api.ts";
import { type LedgerRoutesOptions, ledgerRoutes } from "../../features/operate/replicas/ledger-api.ts";
import { type MemberCheck, requireMemberProof } from "../../features/operate/replicas/member-check.ts";
import { type ProgressRoutesOptions, progressRoutes } from "../../features/operate/replicas/progress-api.ts";
import { type ReplicaReads, readRoutes } from "../../features/operate/replicas/reads-api.ts";
import { returnedEditRoutes } from "../../features/operate/replicas/returned-edits-api.ts";
import { returnedTrashRoutes } from "../../features/operate/replicas/returned-trash-api.ts";
import { returnedTrialRoutes } from "../../features/operate/replicas/returned-trial-api.ts";
import { returnedWithdrawalRoutes } from "../../features/operate/replicas/returned-withdrawals-api.ts";
import { secretRoutes } from "../../features/operate/replicas/secrets-api.ts";
import { type SnapshotRoutesOptions, snapshotRoutes } from "../../features/operate/replicas/snapshots-api.ts";
import { textRoutes } from "../../features/operate/replicas/text-api.ts";
import type { PrimaryServices, ReturningMembers } from "../../features/primary-services.ts";
import { addRobotTags } from "../../features/read/search-engines/routes.ts";
import type { NodeServices } from "../../features/services.ts";
import { shownNames } from "../../federation/names/collection-names.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import { type AppOptions, createApp } from "../../web/app.ts";
import { COSTLY, limitUntrusted } from "../../web/limits/limit-untrusted.ts";
import type { UntrustedLimits } from "../../web/limits/untrusted-slots.ts";
import type { UploadSlots } from "../../web/limits/upload-slots.ts";
import type { Logins } from "../../web/login/logins.ts";
import type { OpenIdLogin } from "../../web/login/openid-login.ts";
import { keepResponsesPrivate } from "../../web/login/private-responses.ts";
import { addAppearance } from "../../web/requests/appearance.ts";
import type { CallerOf } from "../../web/requests/authenticate.ts";
import { type AwaitOwnersOptions, delayMirrorReads } from "../../web/requests/await-owners.ts";
import { reportUnlistedProxies } from "../../web/requests/client-address.ts";
import { addClientCertificates, type ClientCertificates } from "../../web/requests/client-certificates.ts";
import { enforceRoles } from "../../web/requests/enforce-roles.ts";
import { fenceChanges } from "../../web/requests/fenced-changes.ts";
import { redirectForeignLinks } from "../../web/requests/foreign-links.ts";
import { refuseWhileOutdated } from "../../web/requests/outdated-replica.ts";
import type { BodyLimits } from "../../web/requests/paced-body.ts";
import {
  addPrimaryForwarding,
  type IsDividedMirror,
  type PrimaryForwarding,
} from "../../web/requests/primary-forwarding.ts";
import { resolvePublicNames } from "../../web/requests/public-names.ts";
import { addShownNames } from "../../web/requests/shown-names.ts";
import { addSignedRequests, type SignedRequests } from "../../web/requests/signed-requests.ts";
import { isLocalHost, type SiteHosts } from "../../web/requests/site-request.ts";
import { addStrictJson } from "../../web/requests/strict-json.ts";
import { addTusVersionCheck } from "../../web/requests/tus-protocol.ts";
import { refuseUnknownInput } from "../../web/requests/unknown-input.ts";
import { addViewer } from "../../web/requests/viewer.ts";
import { watchMethods } from "../../web/requests/wrong-methods.ts";
import { nameLackingReplicas } from "../../web/responses/lacking-replicas.ts";
import { HttpProblem } from "../../web/responses/problem.ts";
import { restrictInnerRequests } from "../../web/tunnels/inner-requests.ts";
import type { TunnelEnd } from "../../web/tunnels/tunnel-ends.ts";
import { CAPTURE_PATH, TICKET_PATH } from "../../web/ui/paths.ts";

export interface PublicAppOptions extends AppOptions, MemberCheck, Balancing, AwaitOwnersOptions {
  readonly services: ArchiveServices;
  readonly federated: FederatedSearchService;
  /** Captures of this archive and of its peers. */
  readonly mementos: CaptureSearchService;
  /** For the hosts of archived sites, whose requests a read replica cannot forward. Default: `mementos`. */
  readonly siteCaptures?: SharedCaptureService;
  /** Of this node. */
  readonly nodeId: () => string;
  /** The name of a peer, for readers. A read replica has no connections to peers, and does not know their names. */
  readonly peerName?: (nodeId: string) => string;
  /** For the home page. */
  readonly partnerNames?: () => Promise<readonly string[]>;
  readonly access: AccessPolicy;
  readonly callerOf: CallerOf;
  readonly logins: Logins;
  readonly openId?: OpenIdLogin | undefined;
  readonly state: NodeState;
  readonly body: BodyLimits;
  readonly slots: UploadSlots;
  readonly untrusted: UntrustedLimits;
  /** For a plain HTTP listener: browsers see each archived site on its own host. */
  readonly sites?: SiteHosts;
  /** `Host` must name this machine or the public address, which prevents DNS rebinding. */
  readonly isLocalOnly?: boolean;
  /** On the listener that read replicas call. */
  readonly hasReplicas?: boolean;
  /** For the exchange with other members. */
  readonly secrets?: SecretStore;
  readonly progress?: ProgressRoutesOptions["progress"];
  /** Only on a read replica. */
  readonly ledger?: LedgerRoutesOptions["ledger"];
  /** Services of the primary. Read replicas forward requests to it. */
  readonly primaryOnly?: PrimaryServices & {
    readonly snapshots?: SnapshotRoutesOptions["snapshots"];
    readonly mayBeDeleting?: DeletionRoutesOptions["mayBeDeleting"];
    readonly checkpoints?: CheckpointRoutesOptions["checkpoints"];
    readonly handleCommand?: CommandRoutesOptions["handleCommand"];
    /** Checks whether a read replica has files that this archive lost. */
    readonly checkReplicas?: () => void;
    readonly returningMembers?: ReturningMembers;
  };
  /** Set on a read replica. */
  readonly primary?: PrimaryForwarding | undefined;
  /** Set on a read replica. */
  readonly isDividedMirror?: IsDividedMirror;
  /** Set on a read replica. */
  readonly peerReads?: ReplicaReads;
  /** Set on the members of an archive with read replicas. */
  readonly successor?: Successor | undefined;
  /** Set on their primary. */
  readonly replicaWait?: ReplicaWait | undefined;
  /** Takes the tunnels of peers. */
  readonly tunnels?: TunnelEnd | undefined;
  /** On the listener that peers call. */
  readonly leafSearch?: Pick<LeafSearchRoutesOptions, "isPrivate" | "hasSearch" | "monotonicMs">;
  readonly featurePeerRoutes?: readonly PeerRoutes[];
  readonly handshakes?: HandshakeResponder;
  readonly invitees?: InvitationRouteOptions["invitees"];
  readonly peers?: Omit<PeersRoutesOptions, "callerOf">;
  readonly reverse?: Omit<ReverseRoutesOptions, "callerOf">;
  readonly signed?: SignedRequests;
  /** Only peers with a certificate are served. */
  readonly certificates?: ClientCertificates;
  readonly crawls?: Pick<CrawlRoutesOptions, "progress">;
  readonly withdrawalRequests?: Omit<WithdrawalRequestRoutesOptions, "callerOf">;
  readonly documents?: Omit<DocumentRoutesOptions, "callerOf">;
  readonly mirrorRecords?: Omit<MirrorRecordRoutesOptions, "callerOf">;
  readonly holdersOf?: InventoryRoutesOptions["holdersOf"];
  readonly copyLists?: Omit<CopyListRoutesOptions, "access" | "callerOf">;
  readonly copies?: Pick<CopiesRoutesOptions, "keeping" | "monotonicMs" | "hasStore">;
  readonly sync?: Pick<
    SyncRoutesOptions,
    | "isPrivate"
    | "hasStore"
    | "offers"
    | "sources"
    | "comparing"
    | "vouching"
    | "partial"
    | "sent"
    | "slowed"
    | "stopped"
    | "isPartial"
  >;
}

/** Deadline for lookups and searches, in milliseconds. */
const QUERY_DEADLINE_MS = 30_000;

/** Has only the routes of `addPeerRoutes`. */
export async function createPeerApp(options: PublicAppOptions): Promise<FastifyInstance> {
  const app = createApp(options);
  addRobotTags(app);
  const refuseOtherMethods = addArchiveHooks(app, options);
  await addPeerRoutes(app, options);
  refuseOtherMethods();
  return app;
}

/** @returns what to call after the last route */
export function addArchiveHooks(app: FastifyInstance, options: PublicAppOptions): () => void {
  addAppearance(app, options.services.settings);
  addViewer(app, options.logins);
  enforceRoles(app, options);
  if (options.handshakes !== undefined) restrictInnerRequests(app);
  const refuseOtherMethods = watchMethods(app);
  if (options.isLocalOnly === true) refuseOtherHosts(app);
  addTusVersionCheck(app);
  addCors(app, options.isLocalOnly === true ? [CAPTURE_PATH, TICKET_PATH] : undefined);
  keepResponsesPrivate(app, options.logins, options.access);
  reportUnlistedProxies(app, options);
  addStrictJson(app);
  refuseUnknownInput(app);
  resolvePublicNames(app, options);
  addShownNames(app, options.callerOf, (caller) => shownNames(options, caller));
  if (options.primary !== undefined) addPrimaryForwarding(app, options.primary, options.isDividedMirror);
  refuseWhileOutdated(app, options);
  delayMirrorReads(app, options);
  fenceChanges(app, options.state.fence);
  if (options.replicaWait !== undefined) nameLackingReplicas(app, options.replicaWait);
  if (options.certificates !== undefined) addClientCertificates(app, options.certificates);
  if (options.signed !== undefined) addSignedRequests(app, options.signed);
  redirectForeignLinks(app, options);
  return refuseOtherMethods;
}

/** @param captures - default: those of this archive and of its peers */
export function captureOptions(
  options: Omit<PublicAppOptions, "listener">,
  captures: SharedCaptureService = options.mementos,
) {
  const { services, mementos, federated, access, callerOf, logins, untrusted, nodeId, peerName = shortId } = options;
  const sources = { access, services, captures, mementos, federated, nodeId, peerName };
  const readerFor: ReaderFor = (caller) => new Reader(sources, caller);
  const { pages, settings } = services;
  return {
    ...{ pages, settings, readerFor, access, callerOf, logins, untrusted },
    siteAccess: logins.sites,
    deadlineMs: QUERY_DEADLINE_MS,
  };
}

/** For peers, read replicas and probes. */
export async function addPeerRoutes(app: FastifyInstance, options: PublicAppOptions): Promise<void> {
  const { state } = options;
  await app.register(healthRoutes, { phase: () => state.phase, isOutdated: () => state.refusesReaders });
  await app.register(async (limited) => {
    await limitUntrusted(limited, options.callerOf, options.untrusted);
    await limited.register(peerRoutes, options);
  });
  // These routes have their own limits: the service counts unauthenticated callers.
  if (options.hasReplicas === true) await app.register(replicaRoutes, options);
  if (options.tunnels !== undefined) await app.register(tunnelRoutes, { tunnels: options.tunnels });
  if (options.handshakes !== undefined) await app.register(handshakeRoutes, { handshakes: options.handshakes });
  if (options.invitees !== undefined) await app.register(invitationRoute, { invitees: options.invitees });
}

async function replicaRoutes(app: FastifyInstance, options: PublicAppOptions): Promise<void> {
  const { services, state, primaryOnly, isMemberProof } = options;
  requireMemberProof(app, options);
  const onUnknownPosition = primaryOnly?.checkReplicas;
  const { draining } = state;
  const returning = primaryOnly?.returningMembers;
  const onReplica = (member: string): void => {
    options.balancer?.seen(member);
    returning?.onFollowing(member);
  };
  await app.register(memberRoutes, {
    ...services,
    draining,
    onUnknownPosition,
    onReplica,
    onConfirmed: (member, bytes) => options.replicaWait?.confirm(member, bytes),
    primaryTerm: returning?.term,
  });
  if (options.peerReads !== undefined) {
    await app.register(readRoutes, { services, draining, ...options.peerReads });
    await app.register(textRoutes, { services });
  }
  if (options.successor !== undefined) {
    await app.register(confirmationRoutes, { successor: options.successor });
  }
  await app.register(snapshotRoutes, { snapshots: primaryOnly?.snapshots });
  await app.register(deletionRoutes, { mayBeDeleting: primaryOnly?.mayBeDeleting });
  await app.register(checkpointRoutes, { checkpoints: primaryOnly?.checkpoints });
  if (options.progress !== undefined) await app.register(progressRoutes, { progress: options.progress });
  if (options.ledger !== undefined) await app.register(ledgerRoutes, { ledger: options.ledger });
  await app.register(commandRoutes, { handleCommand: primaryOnly?.handleCommand });
  if (options.secrets !== undefined) await app.register(secretRoutes, { secrets: options.secrets });
  await app.register(returnedTrashRoutes, { services, body: options.body, isMemberProof });
  await app.register(returnedTrialRoutes, { services, body: options.body, isMemberProof });
  await app.register(returnedEditRoutes, { edits: services.edits, onEdits: returning?.onEdits });
  await app.register(returnedWithdrawalRoutes, { withdrawals: services.withdrawals });
}

/** The services among which features choose. */
export function nodeServices(options: Omit<PublicAppOptions, "listener">): NodeServices {
  const { services, nodeId, openId, sites, logger, state, body, slots, primaryOnly, isMemberProof } = options;
  return {
    ...services,
    ...captureOptions(options),
    ...{ services, nodeId, openId, sites, logger, body, slots, isMemberProof },
    primary: primaryOnly,
    unrestricted: services,
    peerName: options.peerName ?? shortId,
    partnerNames: options.partnerNames ?? (async () => []),
    isDraining: () => state.phase === "Draining",
    draining: state.draining,
    fence: state.fence,
    replicaWait: options.replicaWait,
  };
}

/** What peers ask on behalf of their users, and what they ask features. */
async function lookupRoutes(app: FastifyInstance, options: PublicAppOptions): Promise<void> {
  const { services, access, callerOf, balancer, logger } = options;
  if (options.leafSearch === undefined) return;
  const leafSearch = { ...services, access, callerOf, balancer, logger, nodeId: options.nodeId, ...options.leafSearch };
  await app.register(leafSearchRoutes, leafSearch);
  await app.register(profileRoutes, leafSearch);
  await app.register(inventoryRoutes, { ...leafSearch, holdersOf: options.holdersOf ?? (() => []) });
  await app.register(captureListRoutes, { ...leafSearch, draining: options.state.draining });
  for (const routes of options.featurePeerRoutes ?? []) await app.register(routes, leafSearch);
}

/** The peer-to-peer routes, except for captures. */
async function peerRoutes(app: FastifyInstance, options: PublicAppOptions): Promise<void> {
  const { services, access, callerOf, untrusted } = options;
  app.addHook("onRoute", (route) => {
    // Transfers and long polls have limits of their own. Only routes that declare themselves costly are queued.
    route.config = { ...COSTLY, queues: "nobody", ...route.config };
  });
  await lookupRoutes(app, options);
  if (options.peers !== undefined) {
    await app.register(gossipRoutes, { callerOf, ...options.peers });
    await app.register(probeRoutes, { callerOf, ...options.peers });
  }
  if (options.reverse !== undefined) await app.register(reverseRoutes, { callerOf, ...options.reverse });
  if (options.crawls !== undefined) await app.register(sharedCrawlRoutes, { callerOf, ...options.crawls });
  if (options.withdrawalRequests !== undefined) {
    await app.register(withdrawalRequestRoutes, { callerOf, ...options.withdrawalRequests });
  }
  if (options.documents !== undefined) await app.register(documentRoutes, { callerOf, ...options.documents });
  if (options.mirrorRecords !== undefined) {
    await app.register(mirrorRecordRoutes, { callerOf, ...options.mirrorRecords });
  }
  if (options.copyLists !== undefined) await app.register(copyListRoutes, { access, callerOf, ...options.copyLists });
  if (options.copies !== undefined) {
    await app.register(keptCopiesRoutes, { ...services, access, callerOf, ...options.copies });
  }
  if (options.sync !== undefined)
    await app.register(syncRoutes, { ...services, access, callerOf, untrusted, ...options.sync });
}

function refuseOtherHosts(app: FastifyInstance): void {
  app.addHook("onRequest", async ({ headers, publicUrl }) => {
    if (publicUrl !== undefined && headers.host === new URL(publicUrl).host) return;
    if (!isLocalHost(headers.host)) throw new HttpProblem("bad-request", "Host: use localhost on this port");
  });
}

/**
 * Any origin may read public content. `Authorization` is not an allowed header, so nothing private is exposed.
 *
 * @param only - the paths of the only routes that other origins may read; absent: all. Every website that a reader visits can call the listener
 *   on the reader's machine. Captures stay readable there, because rewritten pages have no origin and load their fonts and modules.
 */
export function addCors(app: FastifyInstance, only?: readonly string[]): void {
  app.addHook("onRequest", async (request, reply) => {
    if (request.method !== "GET" && request.method !== "HEAD" && request.method !== "OPTIONS") return;
    if (only !== undefined && !only.includes(request.routeOptions.url ?? "")) return;
    reply.header("Access-Control-Allow-Origin", "*");
    reply.header("Access-Control-Allow-Headers", "Accept-Datetime, Range");
    reply.header(
      "Access-Control-Expose-Headers",
      "ASFP-Request-Id, ASFP-Source, ASFP-Archives, X-Memento-Count, Results-Limit, Content-Range, Accept-Ranges, ETag, Repr-Digest, Link, Memento-Datetime, Retry-After",
    );
  });
}
