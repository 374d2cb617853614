/**
 * The component that copies files from peers. It follows peers, policies, mirrors and collections, accepts announcements and
 * reports status.
 */

import { AccessPolicy } from "../../archive/access.ts";
import type {
  BlobContents,
  HoldingQueries,
  IntakeService,
  OffloadService,
  StoredFiles,
  WithdrawalService,
} from "../../archive/archive.ts";
import type { EditService } from "../../archive/edits/edits.ts";
import type { FileHistory } from "../../archive/history/file-history.ts";
import { repairFiles } from "../../archive/integrity/repair-files.ts";
import type { FileSelectionService } from "../../archive/services/file-selection.ts";
import type { PageWithdrawalService } from "../../archive/services/withdrawal-service.ts";
import type { SettingsView } from "../../archive/settings/settings.ts";
import { isRestricted } from "../../contract/collections/collection-rules.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import type { AdminPolicies, MissingReason } from "../../contract/reports/federation-reports.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import { background } from "../../platform/scheduling/background.ts";
import { COPY_ACCESS_HEADER, type CollectionAccess } from "../../protocol/sync-messages.ts";
import { onFileChange } from "../mirrors/loop/collection-events.ts";
import type { Bans } from "../peers/bans.ts";
import type { PeerCalls } from "../peers/peer-calls.ts";
import { BatchFetch } from "./download/batch-fetch.ts";
import { ItemFetch } from "./download/item-fetch.ts";
import { type FetchOutcome, fetchReportedFile, type ReportedFileRequest } from "./download/reported-files.ts";
import { type NodeThrottles, nodeThrottles } from "./limits/throttle.ts";
import type { SyncMetrics } from "./metrics.ts";
import { isPartial } from "./mirrors/mirror-limits.ts";
import type { MirrorSource } from "./mirrors/mirror-source.ts";
import { MirrorSources } from "./mirrors/mirror-sources.ts";
import { RevisitOriginals } from "./mirrors/revisit-originals.ts";
import { OwnLists, type OwnListsDeps } from "./pieces/own-lists.ts";
import { PartialFiles } from "./pieces/partial-files.ts";
import type { PeerPiecesDeps } from "./pieces/peer-pieces.ts";
import type { Blamed } from "./pieces/verdict.ts";
import { Announcements, type AnnouncementsParts } from "./policies/announcements.ts";
import { DryRuns, type DryRunsParts } from "./policies/dry-runs.ts";
import { createExposedFiles, type ExposedFiles, type ExposureSources } from "./policies/exposed-files.ts";
import { LocalChanges } from "./policies/local-changes.ts";
import { type FederationSource, PolicyFollower } from "./policies/policy-follower.ts";
import { Puller } from "./policies/puller.ts";
import { RunHistory } from "./progress/run-history.ts";
import { Transfers } from "./progress/transfers.ts";
import { type FeedPosition, Inventories } from "./reconcile/inventories.ts";
import { type RepairSources, repairPass } from "./repair/repair-sources.ts";
import { AUDIT_PACE, type AuditPace } from "./replication/audits.ts";
import type { CopyEvidence } from "./replication/copy-evidence.ts";
import type { CopyKeeping } from "./replication/copy-keeping.ts";
import type { CopySites } from "./replication/copy-placement.ts";
import { type Copies, createCopies } from "./replication/create-copies.ts";
import { LATE_MS } from "./replication/placement.ts";
import { createRestorable } from "./replication/restorable.ts";
import { adminPolicies, mirroredLines, type PolicyLine, policyLines } from "./report.ts";
import { createSources, type SourceArchive, type Sources, type SourceTrust } from "./sources/create-sources.ts";
import { sendStopNotices } from "./stopped/stop-notices.ts";
import { StoppedPeers } from "./stopped/stopped-peers.ts";
import { PeerLists } from "./target/peer-lists.ts";

export interface SyncParts extends FederationSource {
  readonly config: NodeConfig;
  readonly archive: ExposureSources &
    SourceArchive & {
      readonly withdrawnPages: Pick<PageWithdrawalService, "of">;
      readonly holdings: HoldingQueries;
      readonly history: FileHistory;
      readonly intake: IntakeService;
      readonly settings: Pick<SettingsView, "onChange">;
      readonly stored: StoredFiles;
      readonly offloads: Pick<OffloadService, "filesAfter" | "withdrawnAfter">;
      readonly contents: BlobContents;
      readonly withdrawals: WithdrawalService;
      readonly edits: EditService;
      readonly fileSelection: FileSelectionService;
    };
  readonly calls: PeerCalls;
  /** The listener is called when a peer responds again after an outage. */
  readonly onReachable?: (listener: (nodeId: string) => void) => void;
  /** The node id that a peer has after a change of its identity. */
  readonly presentId?: (nodeId: string) => string;
  readonly signer: OwnListsDeps["signer"];
  readonly serviceKeyOf: PeerPiecesDeps["serviceKeyOf"];
  /** Peers that sent wrong files. */
  readonly bans: Pick<Bans, "note" | "of" | "peers">;
  readonly sites: CopySites;
  readonly trust: SourceTrust;
  /** Not called before the start. */
  readonly evidence: () => CopyEvidence;
  readonly hasMirrors: (collection: string) => boolean;
  readonly metrics: SyncMetrics;
  readonly fromBucket: RepairSources["fromBucket"];
  /** Replaces `REPAIR_AGAIN_MS`. */
  readonly repairAgainMs?: number;
  /** Replaces `AUDIT_PACE`. */
  readonly auditPace?: AuditPace;
  readonly logger: Logger;
}

export interface Sync extends Component {
  /** The state for the admin port, without counts that change continuously. */
  readonly policies: () => AdminPolicies;
  /** The last success and lasting failures at each peer, for the admin port. */
  readonly runs: RunHistory["report"];
  /** The state for the command line, with counts and the hashes of missing files. */
  readonly list: () => Promise<readonly PolicyLine[]>;
  /** The progress of policies and mirrors; empty while nothing is transferred. */
  readonly transfers: Transfers["running"];
  readonly mirrors: {
    readonly add: (source: MirrorSource) => void;
    /** By the local name; `undefined` while the mirror has no source. */
    readonly filesOf: Transfers["ofMirror"];
    /** Looks for missing files again, for example after a withdrawal has ended. */
    readonly compare: (collection: string) => void;
    /** Whether the collection is a mirror that does not copy the files that are assigned to it. */
    readonly isPartial: (collection: string) => boolean;
  };
  /** Fetches one file of a campaign, or of the copy map. */
  readonly fetchReported: (file: ReportedFileRequest, signal: AbortSignal) => Promise<FetchOutcome>;
  /** The peers that the restrictions of this archive keep from copying. */
  readonly stopped: StoppedPeers;
  /** Handles the hashes announced by an authenticated peer. @returns those that will be fetched */
  readonly offered: (
    peer: string,
    offer: { readonly collection: string; readonly hashes: readonly string[] },
    signal: AbortSignal,
  ) => Promise<readonly string[]>;
  /** Responds to a peer's reconciliation message. */
  readonly compare: (
    collection: string,
    message: Uint8Array,
    signal: AbortSignal,
  ) => Promise<{
    readonly answer: { readonly message: Uint8Array; readonly cpuMs: number } | undefined;
    readonly place: FeedPosition;
  }>;
  /** Returns the signed piece list of a stored file. */
  readonly pieceList: OwnLists["signed"];
  /** The downloaded pieces of files in transfer. */
  readonly partial: PartialFiles;
  /** Applies the `serve` bandwidth limit, shared by all peers, to a stream of bytes. */
  readonly slowed: NodeThrottles["serve"]["slowed"];
  readonly keeping: CopyKeeping;
  readonly sources: Sources;
  readonly damaged: StoredFiles["damaged"];
}

/** Very low, because a peer may serve many readers under a low bandwidth limit, one kibibyte at a time. */
const PACE = { windowMs: 20_000, windowBytes: 1_024 };
/** The longest pause between two attempts to repair a file. */
export const REPAIR_AGAIN_MS = 3_600_000;
const TRUSTED_PEER = { kind: "peer", nodeId: "", isTrusted: true } as const;
const CLOCKS = { nowMs: () => Date.now(), monotonicMs: () => performance.now() };

export function createSync(parts: SyncParts): Sync {
  const { config, metrics, archive, signer, federation } = parts;
  const lifetime = new AbortController();
  const inventories = new Inventories(archive.holdings);
  const partial = new PartialFiles();
  const lists = new OwnLists({ stored: archive.stored, signer, lifetime: lifetime.signal });
  const peerLists = new PeerLists(parts.calls, () => performance.now(), lifetime.signal);
  const collections = archive.collectionList.all;
  const access = new AccessPolicy(collections, undefined, parts.presentId);
  const shared = () => access.allOffered(TRUSTED_PEER).map(({ name }) => name);
  const mayCopy = (nodeId: string, collection: string) =>
    access.isCopyable({ kind: "peer", nodeId, isTrusted: parts.sites.of(nodeId).isTrusted }, collection);
  const announcements = createAnnouncements(parts, peerLists, { shared, mayCopy });
  let isStarted = false;
  const mirrors = new MirrorSources(() => {
    if (!isStarted) return;
    follower.planSoon();
    originals.changed();
    for (const { collection } of mirrors.plans()) puller.wake(collection);
  });
  for (const kind of ["collections", "mirrors"] as const) archive.settings.onChange(kind, () => puller.followQuotas());
  parts.onReachable?.((nodeId) => {
    puller.peerReturned(nodeId);
    sources.follower.peerChanged(nodeId);
  });
  const stopped = new StoppedPeers({
    file: dataFiles(config.dataDir).listReaders,
    access,
    collections,
    isTrusted: (peer) => parts.sites.of(peer).isTrusted,
    nowMs: CLOCKS.nowMs,
    logger: parts.logger,
  });
  const throttles = nodeThrottles(federation, CLOCKS);
  const copies = createCopies(
    { ...parts, collections, shared, mayCopy, mirrorOf: mirrors.planOf, lists: peerLists, lifetime: lifetime.signal },
    () => puller,
  );
  const exposed = createExposedFiles(archive, mirrors.noteChecked);
  const sources = createSources({
    ...{ ...parts, ...CLOCKS, lists: peerLists, withdraw: copies.keeping.withdraw },
    accessOf: (name) => accessOf(archive, name),
  });
  const dryRuns = createDryRuns(parts, peerLists, copies.placement, { exposed, chooser: sources.chooser });
  const changes: LocalChanges = new LocalChanges({
    ...archive,
    store: copies.store,
    isAnyMissing: () => puller.targets.some(({ counts }) => counts.total > 0),
    wake: () => puller.wake(),
    compare: () => puller.compare(),
    arrived: () => puller.filesArrived(),
    logger: parts.logger,
  });
  const transfers: Transfers = new Transfers({ ...CLOCKS, store: copies.store, targets: () => puller.targets });
  const history: RunHistory = createHistory(parts, () => puller);
  const { puller, items } = createPuller({
    ...parts,
    ...copies,
    ...throttles,
    inventories,
    partial,
    peerLists,
    changes,
    exposed,
    mirrors,
    access,
    transfers,
    history,
    sources,
  });
  const originals: RevisitOriginals = createOriginals({ ...parts, mirrors, puller, peerLists }, copies);
  const planned = { ...parts, collections, nodeId: () => signer().nodeId, mirrors: mirrors.plans };
  const follower: PolicyFollower = new PolicyFollower(planned, { policies: puller, announcements, dryRuns });
  metrics.watchBans(() => parts.bans.peers.length);
  const { damaged } = archive.stored;
  metrics.watchDamaged(() => damaged.size);
  let checking: Promise<unknown> | undefined;
  metrics.watchMissing((reason) => missingOf(puller, reason));
  metrics.watchLate(() => lateCopies(puller, copies.store));
  return {
    name: "sync",
    start: async () => {
      await copies.keeping.journalEarlyFreed();
      // Copies stay when an archive no longer stores new ones.
      checking = sources.run(lifetime.signal);
      if (!config.capabilities.includes("store")) return;
      await Promise.all([stopped.load(), history.load()]);
      isStarted = true;
      follower.start();
      const taskParts = {
        ...parts,
        ...throttles,
        items,
        changes,
        mirrors,
        puller,
        peerLists,
        announcements,
        originals,
      };
      checking = Promise.all([checking, runBackgroundTasks(taskParts, copies, lifetime.signal)]);
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await Promise.all([follower.stop(), checking, stopped.saved()]);
      await history.save();
      await copies.store.close();
      await inventories.close();
    },
    policies: () => withStoppedPeers(allPolicies(puller, announcements, dryRuns, access), stopped),
    runs: () => history.report(),
    transfers: transfers.running,
    mirrors: {
      add: mirrors.add,
      filesOf: transfers.ofMirror,
      compare: (name) => puller.compareNow(name),
      isPartial: (name) => isPartial(mirrors.planOf(name), access.isMirror(name)),
    },
    fetchReported: reportedFiles(parts, items, throttles),
    stopped,
    list: async () => [
      ...(await policyLines([...puller.targets, ...puller.suspended])),
      ...mirroredLines(allPolicies(puller, announcements, dryRuns, access)),
    ],
    offered: async (peer, { collection, hashes }, signal) => {
      const wanted = puller.copying(peer, collection).map((target) => target.offered(hashes, signal));
      return [...new Set((await Promise.all(wanted)).flat())];
    },
    compare: comparing(inventories),
    pieceList: (file) => lists.signed(file),
    partial,
    damaged,
    keeping: copies.keeping,
    sources,
    slowed: (...bytes) => throttles.serve.slowed(...bytes),
  };
}

/** Runs the background tasks: repairs, audits and monitoring of peer availability. */
function runBackgroundTasks(
  parts: BackgroundParts,
  { keeping, placement, spare }: Copies,
  lifetime: AbortSignal,
): Promise<unknown> {
  const { repairAgainMs = REPAIR_AGAIN_MS, auditPace = AUDIT_PACE } = parts;
  const { archive, metrics, logger, changes, announcements, originals } = parts;
  const { stored } = archive;
  const sources = repairSources(parts);
  const repairs = { stored, logger, ...CLOCKS, found: metrics.scrubbed, againMs: repairAgainMs };
  onFileChange(archive.holdings, () => {
    changes.filesChanged();
    announcements.filesChanged();
    originals.changed();
  });
  const mayKnow = (peer: string, collection: string) =>
    parts.sites.of(peer).isTrusted ||
    archive.collectionList.all().some(({ name, access }) => name === collection && access === "Public");
  const targets = { targets: () => parts.puller.targets, onTargetsChange: parts.puller.onTargetsChange };
  targets.onTargetsChange(() => placement.targetsChanged());
  return Promise.all([
    ...[originals, changes, placement, spare].map(({ queue }) => queue.runUntil(lifetime)),
    sendStopNotices({ ...CLOCKS, ...targets, calls: parts.calls, mayKnow }, lifetime),
    repairFiles({ ...repairs, beginPass: () => repairPass(sources) }, lifetime),
    keeping.run(auditPace, lifetime),
  ]);
}

function createHistory({ config, metrics, logger }: SyncParts, puller: () => Puller): RunHistory {
  const history = new RunHistory({
    file: dataFiles(config.dataDir).syncRuns,
    policies: () => puller().policies,
    targets: () => puller().targets,
    nowMs: CLOCKS.nowMs,
    logger,
  });
  metrics.watchSuccesses(() => history.successes());
  return history;
}

function createOriginals(
  parts: SyncParts & Pick<BackgroundParts, "mirrors" | "puller" | "peerLists">,
  { store }: Copies,
): RevisitOriginals {
  const { archive, logger } = parts;
  return new RevisitOriginals({
    ...archive,
    ...CLOCKS,
    plans: parts.mirrors.plans,
    answers: (peer) =>
      parts.puller.targets.some(({ planned }) => planned.peer === peer) && parts.sites.of(peer).answers,
    lists: parts.peerLists,
    store,
    wake: (collection) => parts.puller.wake(collection),
    logger,
  });
}

function reportedFiles(
  { config, federation, bans }: SyncParts,
  items: ItemFetch,
  { replication: throttle }: NodeThrottles,
): Sync["fetchReported"] {
  const isSuspended = (peer: string) => federation()?.peers.find(({ nodeID }) => nodeID === peer)?.suspend === true;
  const mayAsk = (peer: string) => !isSuspended(peer) && bans.of(peer) === undefined;
  const folder = dataFiles(config.dataDir).transfers;
  const parts = { items, throttle, mayAsk, folder, maxBytes: config.limits.uploadBytes };
  return (file, signal) => fetchReportedFile(parts, file, signal);
}

/** Compares a collection of this archive with a peer's. */
function comparing(inventories: Inventories): Sync["compare"] {
  return async (collection, message, signal) => {
    const { value, place } = await inventories.ask("answer", collection, { collection, message }, signal);
    return { answer: value, place };
  };
}

/** A policy that both pulls and announces appears in two lists of the document, but is reported once. */
function allPolicies(
  puller: Puller,
  announcements: Announcements,
  { report }: DryRuns,
  access: AccessPolicy,
): AdminPolicies {
  const policies = new Map([...announcements.policies, ...puller.policies].map((one) => [one.name, one]));
  const targets = [...puller.targets, ...announcements.targets];
  return adminPolicies(
    [...policies.values()],
    targets,
    report,
    (name) => access.has(name),
    (name) => access.isMirror(name),
  );
}

function withStoppedPeers(policies: AdminPolicies, stopped: StoppedPeers): AdminPolicies {
  const stoppedPeers = [...stopped.all()];
  return stoppedPeers.length === 0 ? policies : { ...policies, stoppedPeers };
}

function createDryRuns(
  parts: SyncParts,
  lists: PeerLists,
  { wouldCopy }: Copies["placement"],
  filters: Pick<DryRunsParts, "exposed" | "chooser">,
): DryRuns {
  const { config, archive, logger } = parts;
  return new DryRuns({
    placed: wouldCopy,
    ...filters,
    logger,
    holdings: archive.holdings,
    maxBytes: config.limits.uploadBytes,
    accessOf: (name) => accessOf(archive, name),
    lists,
  });
}

/** A collection that was just deleted counts as Public, so that nothing restricted is copied into it. */
function accessOf({ collectionList }: ExposureSources, collection: string): CollectionAccess {
  const entry = collectionList.allAsWritten().find(({ name }) => name === collection);
  return entry === undefined ? "Public" : collectionList.overrides.sources.limited(entry).access;
}

function createAnnouncements(
  { archive, calls, metrics, logger }: SyncParts,
  lists: PeerLists,
  access: Pick<AnnouncementsParts, "shared" | "mayCopy">,
) {
  return new Announcements({
    calls,
    lists,
    holdings: archive.holdings,
    ...access,
    logger,
    announced: metrics.announced,
  });
}

interface PullerParts
  extends SyncParts,
    Pick<Copies, "store" | "placement" | "keeping">,
    Pick<NodeThrottles, "replication"> {
  readonly inventories: Inventories;
  readonly partial: PartialFiles;
  readonly peerLists: PeerLists;
  readonly exposed: ExposedFiles;
  readonly changes: LocalChanges;
  readonly mirrors: MirrorSources;
  readonly access: AccessPolicy;
  readonly transfers: Transfers;
  readonly history: RunHistory;
  readonly sources: Sources;
}

function createPuller(parts: PullerParts): { readonly puller: Puller; readonly items: ItemFetch } {
  const { config, archive, calls, metrics, logger, inventories, partial, store, exposed } = parts;
  const folder = dataFiles(config.dataDir).transfers;
  const clocks = { nowMs: CLOCKS.nowMs, random: () => Math.random() };
  const { monotonicMs } = CLOCKS;
  const { holdings, intake } = archive;
  const transfer = {
    calls,
    folder,
    received: metrics.received.bytes,
    pace: PACE,
    monotonicMs,
  };
  const slots = new Semaphore();
  const restorable = createRestorable(parts.archive.history);
  const pieces = {
    calls,
    serviceKeyOf: parts.serviceKeyOf,
    partial,
    // Read for each file, because the node may move to another identity while it runs.
    get nodeId() {
      return parts.signer().nodeId;
    },
    sleep: (ms: number, signal: AbortSignal) => background.pause(ms, { signal }),
    blamed: (hash: string, blamed: Blamed) => blame(parts, hash, blamed),
    left: (hash: string, peer: string, error: unknown) =>
      logger.info({ err: error, hash, peer }, "the download continues without this peer"),
  };
  const items = new ItemFetch({
    ...clocks,
    transfer,
    pieces,
    slots,
    holdings,
    restorable,
    exposed,
    intake,
    stored: metrics.received.blob,
    holders: (collection, hash) => puller.holders(collection, hash),
    sizes: (collection, hash) => store.call("sizes", { collection, hash }),
  });
  const puller: Puller = new Puller({
    ...clocks,
    folder,
    holdings,
    inventories,
    logger,
    maxBytes: config.limits.uploadBytes,
    isRequested: (planned) => parts.history.isRequested(planned),
    ran: metrics.ran,
    discovered: metrics.discovered,
    monotonicMs,
    store,
    restorable,
    place: parts.placement.place,
    mirrors: parts.mirrors,
    isMirror: (name) => parts.access.isMirror(name),
    meterOf: parts.transfers.meterOf,
    quotaOf: (name) => intake.room.quotaOf(name),
    shortageChanged: (name) => parts.mirrors.noteShortage(name, puller.shortageOf(name)),
    damagedIn: parts.changes.damagedIn,
    lists: parts.peerLists,
    sources: parts.sources,
    replication: parts.replication,
    items,
    small: new BatchFetch({
      ...clocks,
      ...transfer,
      holdings,
      restorable,
      exposed,
      intake,
      files: items,
      stored: metrics.received.blob,
    }),
    accessOf: (name) => accessOf(archive, name),
    isBanned: (peer) => parts.bans.of(peer) !== undefined,
  });
  return { puller, items };
}

function blame({ metrics, bans, logger }: SyncParts, hash: string, { peer, fault }: Blamed): void {
  metrics.blamed(fault);
  logger.warn({ hash, peer, fault }, "a peer sent bad data for a file: notify its operator");
  const ban = bans.note({ peer, hash, fault });
  if (ban === undefined) return;
  const until = new Date(ban.untilMs).toISOString();
  logger.warn({ peer, until, faults: ban.faults }, "banned a peer for a day because it sent bad data");
}

interface BackgroundParts extends SyncParts, Pick<NodeThrottles, "repair"> {
  readonly items: ItemFetch;
  readonly announcements: Announcements;
  readonly originals: RevisitOriginals;
  readonly changes: LocalChanges;
  readonly mirrors: MirrorSources;
  readonly puller: Puller;
  readonly peerLists: PeerLists;
}

/** The sources of mirrors come first. No other peer learns the hash of a file that only dark copies have. */
async function repairPeers(parts: BackgroundParts, hash: string, signal: AbortSignal): Promise<readonly string[]> {
  const { archive, federation, puller } = parts;
  const names = new Set((await archive.holdings.filesOf([hash], signal)).map(({ collection }) => collection));
  const sources = puller.targets.filter(({ planned }) => planned.mirror && names.has(planned.collection));
  const entries = archive.collectionList.all().filter(({ name }) => names.has(name));
  const isDark = entries.length > 0 && entries.every((one) => one.mirror !== undefined && isRestricted(one));
  const others = isDark ? [] : (federation()?.peers ?? []).filter(({ suspend }) => suspend !== true);
  return [...new Set([...sources.map(({ planned }) => planned.peer), ...others.map(({ nodeID }) => nodeID)])];
}

/** Other holders give a restricted copy only to a policy. Other files may need the rights that a policy lacks. */
async function repairHeaders({ collectionList, policyCopies }: SyncParts["archive"], hash: string) {
  const own = new Set(collectionList.own().map(({ name }) => name));
  for (const { collection, source, isRestricted } of policyCopies.sources.all()) {
    if (!isRestricted || !own.has(collection)) continue;
    const sources = await policyCopies.sourcesOf({ collection, hashes: [hash] });
    if (sources.get(hash) === source) return { [COPY_ACCESS_HEADER]: "Federation" };
  }
  return {};
}

function repairSources(parts: BackgroundParts): RepairSources {
  const { config, archive, calls, fromBucket, logger, repair, items } = parts;
  return {
    fromBucket,
    claim: (hash) => items.claim(hash),
    slot: (peer, signal) => items.slot({ peer, policy: { name: "copies/repair" } }, signal),
    calls,
    logger,
    stored: archive.stored,
    throttle: repair,
    pace: PACE,
    monotonicMs: CLOCKS.monotonicMs,
    folder: dataFiles(config.dataDir).incoming,
    checkRoom: (bytes) => archive.intake.checkRoom(bytes),
    peers: (hash, signal) => repairPeers(parts, hash, signal),
    headersOf: (hash) => repairHeaders(archive, hash),
  };
}

/** Returns 0 if the store cannot be read. That error is logged elsewhere and must not fail the scrape. */
async function lateCopies(puller: Puller, store: Copies["store"]): Promise<number> {
  if (puller.targets.length === 0) return 0;
  return store.call("standingByUntil", CLOCKS.nowMs() + LATE_MS).catch(() => 0);
}

function missingOf(puller: Puller, reason: MissingReason): number {
  return puller.targets.reduce((sum, target) => sum + (target.counts.missing.get(reason) ?? 0), 0);
}
