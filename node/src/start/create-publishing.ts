/** Connects the parts that publish this archive's collections, serve records to peers, and restore them from mirrors. */

import { AccessPolicy } from "../archive/access.ts";
import type { ArchiveServices } from "../archive/archive.ts";
import type { AuditLogService } from "../archive/edits/audit-log.ts";
import { endsOf } from "../contract/identity/moves.ts";
import type { Peering } from "../federation/create-peering.ts";
import type { NodeIdentity } from "../federation/identity/node-identity.ts";
import type { CollectionLoop } from "../federation/mirrors/loop/collection-loop.ts";
import { closureFor, noticeWithoutSession } from "../federation/mirrors/owner/closures.ts";
import { Confirmations } from "../federation/mirrors/owner/confirmations.ts";
import { signedExcerpt } from "../federation/mirrors/owner/excerpts.ts";
import { Holders, type HoldersParts } from "../federation/mirrors/owner/holders.ts";
import { unconfirmedPart } from "../federation/mirrors/owner/known-versions.ts";
import { ownerPeers } from "../federation/mirrors/owner/owner-peers.ts";
import { Publisher } from "../federation/mirrors/owner/publisher.ts";
import { contributorsOf } from "../federation/mirrors/owner/record-content.ts";
import { RecordCalls } from "../federation/mirrors/records/record-calls.ts";
import { RecordServer } from "../federation/mirrors/records/record-server.ts";
import type { RecordStore } from "../federation/mirrors/records/record-store.ts";
import { LostHandovers } from "../federation/mirrors/recovery/lost-handovers.ts";
import { Recovery, type RecoveryParts } from "../federation/mirrors/recovery/recovery.ts";
import { ReturningFiles } from "../federation/mirrors/recovery/returning-files.ts";
import { RollbackCheck, type RollbackCheckParts } from "../federation/mirrors/recovery/rollback-check.ts";
import type { Sync } from "../federation/sync/sync.ts";
import type { LoadedConfig } from "../platform/config/config.ts";
import type { LastingWarnings } from "../platform/lifecycle/lasting-warnings.ts";
import type { NodeState } from "../platform/lifecycle/node-state.ts";
import type { Logger } from "../platform/observability/logging.ts";
import type { NoticeQuery } from "../protocol/collection-messages.ts";
import { MIRROR_RULES_FEATURE, MIRRORS_FEATURE } from "../protocol/limits.ts";

export interface PublishingParts
  extends Pick<RecoveryParts, "peerEditor" | "identify" | "backups" | "rejoinGroups" | "undecidedMembers">,
    Pick<HoldersParts, "isCutOff">,
    Pick<RollbackCheckParts, "assignment" | "wasServing"> {
  readonly config: Pick<LoadedConfig["config"], "capabilities" | "dataDir">;
  readonly services: ArchiveServices;
  readonly store: RecordStore;
  readonly loop: CollectionLoop;
  readonly identity: NodeIdentity;
  readonly peers: Peering;
  readonly sync: Pick<Sync, "keeping" | "mirrors" | "fetchReported">;
  readonly changes: AuditLogService;
  readonly state: NodeState;
  readonly lastingWarnings: LastingWarnings;
  readonly logger: Logger;
}

export function createPublishing(parts: PublishingParts) {
  const { services, store, identity, peers, changes, state, lastingWarnings, logger } = parts;
  const nodeId = () => identity.keys().nodeId;
  const current = (id: string) => peers.successions.current(id);
  const isTrusted = (id: string) => peers.trust.isNamed(id);
  const failed = (error: unknown) => logger.warn({ err: error }, "cannot check which restored files are back");
  const returning = new ReturningFiles({ ...parts, nodeId, current, isTrusted, nameOf: peers.names.of, failed });
  const confirmations = new Confirmations(services.edits, current);
  const ofOwner = ownerPeers(parts, (id) => isTrusted(id) || returning.isAwaited(id));
  const hasFeature = (id: string, name: string) => peers.table.get(id)?.signed?.record.features.includes(name) === true;
  const canEnforce = (id: string) => hasFeature(id, MIRROR_RULES_FEATURE);
  const ownIds = () => [nodeId(), ...identity.keys().moves.map((move) => endsOf(move).old)];
  const isVolumeLost = () => lastingWarnings.causeOf("volume-lost") !== undefined;
  const publisher = new Publisher({
    ownIds,
    loop: parts.loop,
    services,
    store,
    keys: identity.keys,
    // It must throw if it cannot tell: otherwise the mirrors would be asked to delete the only copies.
    peers: ofOwner,
    confirmations,
    report: state.reporter("record-not-published"),
    isVolumeLost,
  });
  lastingWarnings.onDismissed(publisher.keysChanged);
  // It signs no first record meanwhile, so each one has come back from a holder. A collection without one may be lost.
  store.onChange(() => {
    const isBack = ({ name }: { readonly name: string }) => store.own(name) !== undefined;
    if (isVolumeLost() && store.allOwn().length > 0 && services.collectionList.own().every(isBack))
      lastingWarnings.dismiss("volume-lost").catch((err: unknown) => logger.warn({ err }, "cannot end volume-lost"));
  });
  const rollback = new RollbackCheck({ ...parts, ownIds, dataDir: parts.config.dataDir, peers: ofOwner });
  const lostHandovers = new LostHandovers({ ...parts, ownIds, nameOf: peers.names.of });
  const recovery = new Recovery({
    ...parts,
    fence: state.fence,
    rollback,
    lostHandovers,
    resetBackoff: (id) => peers.links.resetBackoff(id),
    publisher,
    returning,
    current,
    canEnforce,
    isTrusted,
    isBlocked: ofOwner.isBlocked,
    calls: new RecordCalls(peers.links, store),
    ownIds,
    nameOf: peers.names.of,
    connected: () =>
      peers.table
        .all()
        .flatMap(({ nodeId: id }) => (peers.links.isConnected(id) && hasFeature(id, MIRRORS_FEATURE) ? id : [])),
  });
  state.check("recovery-blocked", recovery.problem);
  state.check("holder-unanswered", () => rollback.unansweredCauses(peers.names.of));
  const access = new AccessPolicy(services.collectionList.all, undefined, current);
  const server = new RecordServer({
    services,
    access,
    store,
    nodeId,
    current,
    prepare: async (caller, query, mayHave) => {
      await recovery.prepare(caller, query, mayHave);
      const record = store.own(query.collection);
      const unnoted = (err: unknown) => logger.warn({ err, peer: caller.nodeId }, "cannot store what a holder reports");
      if (record !== undefined) await confirmations.note(caller, query, record).catch(unnoted);
    },
    noteOther: recovery.compareMarks,
    unconfirmedOf: (collection) => unconfirmedPart(services.edits, collection),
    closureFor: (record, holder) => closureFor(identity.keys, record, holder),
    isInvited: (id, collection) => contributorsOf(services.settings, collection, ofOwner).map(current).includes(id),
    excerptOf: (held) => signedExcerpt({ store, keys: identity.keys }, held, state.draining),
  });
  store.onChange(server.tags.changed);
  for (const kind of ["collections", "crawls"] as const) services.settings.onChange(kind, server.tags.changed);
  peers.onTrustChange(publisher.peersChanged);
  peers.table.onChange(publisher.peersChanged);
  peers.successions.onChange(publisher.keysChanged);
  const { refresh, mayReturn } = recovery;
  const hasAccess = (id: string) => peers.trust.isAdmitted(id);
  const noticeFor = (query: NoticeQuery, signal: AbortSignal) =>
    noticeWithoutSession({ store, keys: identity.keys, peers: ofOwner, hasAccess, mayReturn, refresh }, query, signal);
  const holders = new Holders({
    ...parts,
    ofOwner,
    confirmations,
    refresh,
    isTrusted,
    hidesAttachments: (id) => peers.trust.meetsFloor(id) === true,
    isPlain: peers.table.isPlain,
    canEnforce,
    nameOf: peers.names.of,
  });
  const routes = { server, noticeFor, hasStore: parts.config.capabilities.includes("store"), draining: state.draining };
  const { settings, collectionList, nameConflictOf } = services;
  const ownCollections = { settings, collectionList, nameConflictOf, recovery, holders, isTrusted, changes };
  const components = [publisher, recovery];
  return { ownCollections, returning, routes, recovery, rollback, lostHandovers, holders, components };
}
