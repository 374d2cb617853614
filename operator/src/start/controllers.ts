/** Lists the controllers, and creates their shared dependencies. Part of the composition root. */
import type { ArchiveNode } from "@archivestream/crds";
import { keyText, type ObjectKey, parseKey } from "@archivestream/kube-runtime/client/objects.ts";
import type { ObjectMetadata } from "@archivestream/kube-runtime/client/secret-object.ts";
import type { Manager } from "@archivestream/kube-runtime/runtime/manager.ts";
import { PORTS } from "@archivestream/node/contract";
import { archiveCollectionController } from "../controllers/archive-collection/controller.ts";
import { archiveNodeController } from "../controllers/archive-node/controller.ts";
import { DataRetention, DELETION_RECHECK_MS } from "../controllers/archive-node/deletion/data-retention.ts";
import { DocumentIssuer } from "../controllers/archive-node/documents.ts";
import type { OperatorSettings } from "../controllers/archive-node/effective.ts";
import { archivePods } from "../controllers/archive-node/observe.ts";
import { watchReferences } from "../controllers/archive-node/references/references.ts";
import { MOUNTS } from "../controllers/archive-node/resources/mounts.ts";
import { crawlController } from "../controllers/crawl/controller.ts";
import { Allotments } from "../controllers/discovery/allotments.ts";
import { discoveryController } from "../controllers/discovery/controller.ts";
import { federationGroupController } from "../controllers/federation-group/controller.ts";
import { federationPeerController } from "../controllers/federation-peer/controller.ts";
import { groupMembersController } from "../controllers/group-members/controller.ts";
import { invitedPeersController } from "../controllers/invited-peers/controller.ts";
import { nodeIdentityController } from "../controllers/node-identity/controller.ts";
import { secretStore } from "../controllers/node-identity/secret-store.ts";
import { syncPolicyController } from "../controllers/sync-policy/controller.ts";
import { AdminClient, type AdminCredentials } from "../documents/delivery/client.ts";
import { CONFIRMER_KEEP_ALIVE_MS, Confirmer } from "../documents/delivery/confirmer.ts";
import { fencedArchive } from "../documents/delivery/fenced-archive.ts";
import { AdminPoller } from "../documents/delivery/poller.ts";
import { STOP_LISTENER_DEADLINE_MS, StopListener } from "../documents/delivery/stop-listener.ts";
import { CollectionIndex } from "../model/collection-index.ts";
import { CrawlIndex } from "../model/crawl-index.ts";
import { FactBoard, federationReports } from "../model/facts.ts";
import { GroupIndex } from "../model/group-index.ts";
import { hasAllowLists } from "../model/listed-ids.ts";
import { Neighbourhoods } from "../model/neighbourhoods.ts";
import type { ControllerContext, WiredController } from "../wiring/wiring.ts";
import { logMissingKinds } from "./missing-kinds.ts";

/** What tests replace. */
export interface PollingOverrides {
  /** Port on which fake pods serve the admin API. */
  readonly adminPort?: number;
  /** Polling interval for reports on peers and policies, in milliseconds. */
  readonly reportPeriodMs?: number;
}

export interface ControllersDeps
  extends Pick<
    ControllerContext,
    "client" | "caches" | "clock" | "log" | "metrics" | "recordEvent" | "resyncMs" | "ownNodesChanged"
  > {
  readonly manager: Manager;
  readonly settings: OperatorSettings;
  readonly className: string;
  /** Namespaces whose ArchiveNodes another operator acts on, each with the namespace of that operator. */
  readonly leftToOthers: () => ReadonlyMap<string, string>;
  /** Leaves a namespace to another operator that cannot be seen. */
  readonly yieldNamespace: (namespace: string) => void;
  /** Whether this process can prove at this moment that no other one leads. */
  readonly isLeading: () => boolean;
  readonly workers: number;
  readonly polling: PollingOverrides;
}

export function addControllers(deps: ControllersDeps): void {
  const { caches, client, clock, settings } = deps;
  const issuer = new DocumentIssuer();
  const context = contextOf(deps, issuer);
  const { facts, neighbourhoods } = context;
  const secrets = secretStore(client, clock, (key) => caches.secrets.get(key)?.metadata as ObjectMetadata | undefined);
  const dataRetention = new DataRetention({
    client,
    clock,
    claims: caches.claims,
    secrets: caches.secrets,
    recordEvent: context.recordEvent,
  });
  const allotments = new Allotments({
    neighbourhood: (namespace) => neighbourhoods.of(namespace),
    reports: (node) => federationReports(facts, node),
    listed: (node) => neighbourhoods.listed.of(node),
    clock,
  });
  const references = watchReferences(context, {
    readSecret: (key, signal) => secrets.read(key, signal),
    outgoing: settings.outgoing,
    isOverBudget: (node) => allotments.of(node).isExceeded,
  });
  const identity = nodeIdentityController(context, {
    secrets,
    operatorNamespace: settings.operatorNamespace,
    yieldNamespace: deps.yieldNamespace,
    pendingDeletionMs: (node) => (dataRetention.isDeleting(node) ? DELETION_RECHECK_MS : undefined),
  });
  const adminClient = new AdminClient(identity.credentials);
  const poller = new AdminPoller({
    client: adminClient,
    facts,
    clock,
    hasPeering: (node) => hasPeering(context, parseKey(node)),
    reportPeriodMs: deps.polling.reportPeriodMs,
    failed: (error) => deps.log.error({ err: error }, "polling a pod failed"),
    random: Math.random,
  });
  const port = deps.polling.adminPort ?? PORTS.admin;
  const confirmer = addConfirmer(deps, context, { credentials: identity.credentials, poller, port });
  const admin = { client: adminClient, poller, confirmer, port };
  const controllers: readonly WiredController[] = [
    archiveNodeController(context, { settings, issuer, dataRetention, references, admin }),
    identity,
    federationPeerController(context),
    invitedPeersController(context),
    syncPolicyController(context),
    crawlController(context),
    archiveCollectionController(context),
    federationGroupController(context),
    groupMembersController(context),
    discoveryController(context, allotments),
  ];
  for (const { reconcile, ...controller } of controllers)
    add(deps, {
      ...controller,
      reconcile: (key, signal) => references.firstAllowLists(signal).then(() => reconcile(key, signal)),
    });
  deps.manager.addBackground(logMissingKinds(caches, clock, deps.log));
  deps.manager.addBackground({
    name: "admin-poller",
    run: (signal) => poller.run(signal).finally(() => adminClient.close()),
  });
}

interface AdminAccess {
  readonly credentials: () => AdminCredentials | undefined;
  readonly poller: AdminPoller;
  readonly port: number;
}

/** The confirmer has its own connections, so that no confirmation waits behind a long report. */
function addConfirmer(
  { manager, isLeading }: ControllersDeps,
  { archiveNodes, caches, clock, facts, log }: ControllerContext,
  { credentials, poller, port }: AdminAccess,
): Pick<Confirmer, "update"> {
  const shared = {
    clock,
    archive: (node: string) => {
      const owner = archiveNodes.get(parseKey(node));
      return owner && fencedArchive(owner, archivePods(owner.metadata, caches), facts.of("pod", node), port);
    },
    pollNow: (uid: string) => poller.pollNow(uid),
    failed: (error: unknown) => log.error({ err: error }, "confirming a primary failed"),
  };
  const client = new AdminClient(credentials, undefined, CONFIRMER_KEEP_ALIVE_MS);
  const confirmer = new Confirmer({ ...shared, client, facts, isLeading });
  manager.addBackground({ name: "confirmer", run: (signal) => confirmer.run(signal).finally(() => client.close()) });
  const waiting = new AdminClient(credentials, STOP_LISTENER_DEADLINE_MS);
  const stops = new StopListener({ ...shared, client: waiting });
  manager.addBackground({ name: "stop-listener", run: (signal) => stops.run(signal).finally(() => waiting.close()) });
  return {
    update: (node) => {
      confirmer.update(node);
      stops.update(node);
    },
  };
}

function hasPeering({ caches, facts, neighbourhoods }: ControllerContext, node: ObjectKey): boolean {
  const stored = caches.archiveNodes.get(node);
  if (stored !== undefined && hasAllowLists(stored)) return true;
  const { discovery: { mode = "Disabled" } = {}, crawl = [] } = stored?.spec ?? {};
  if (crawl.length > 0 || facts.of("crawls", keyText(node)).size > 0) return true;
  if (facts.of("collections", keyText(node)).size > 0) return true;
  if (mode !== "Disabled" || neighbourhoods.of(node.namespace).peers.length > 0) return true;
  const pods = [...facts.of("pod", keyText(node)).values()].flatMap((pod) =>
    pod.state === "answered" ? pod.status : [],
  );
  return pods.some(({ invitations, keepsCopies, hasGroups }) => invitations?.waiting || keepsCopies || hasGroups);
}

function contextOf({ className, leftToOthers, ...deps }: ControllersDeps, issuer: DocumentIssuer): ControllerContext {
  const { caches, clock } = deps;
  const isOurs = ({ metadata, spec }: ArchiveNode) =>
    (spec.className ?? "") === className && !leftToOthers().has(metadata.namespace);
  const get = (key: ObjectKey) => {
    const node = caches.archiveNodes.get(key);
    return node !== undefined && isOurs(node) ? node : undefined;
  };
  const neighbourhoods = new Neighbourhoods(caches, isOurs);
  // Must run before the same event triggers any controller.
  deps.ownNodesChanged.listen(() => neighbourhoods.ownNodesChanged());
  return {
    ...deps,
    facts: new FactBoard(),
    neighbourhoods,
    crawls: new CrawlIndex({ caches, neighbourhoods, archiveNodes: { get } }),
    groups: new GroupIndex(caches, MOUNTS.credentials),
    collections: new CollectionIndex(caches),
    isOurs,
    archiveNodes: { get },
    issued: (uid) => issuer.issued(uid),
    now: () => new Date(clock.now()),
  };
}

function add(
  { manager, caches, workers }: ControllersDeps,
  { kind, backgrounds = [], ...controller }: WiredController,
): void {
  for (const background of backgrounds) manager.addBackground(background);
  manager.addController({ ...controller, object: (key) => caches.of(kind)?.get(key), workers });
}
