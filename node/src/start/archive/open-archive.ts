/** Opens an archive: storage, indexes, ingest and search, exposed as services for the rest of the node. */

import { createReadStream } from "node:fs";
import type { Registry } from "prom-client";
import type { ArchiveServices } from "../../archive/archive.ts";
import { fencedAccess, READ_ONLY } from "../../archive/bucket/access.ts";
import { scopeOf } from "../../archive/catalog/access.ts";
import { BlockCounting } from "../../archive/catalog/blocks/block-counting.ts";
import { catalogFiles } from "../../archive/catalog/calls.ts";
import { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import { FeedEpochs } from "../../archive/catalog/feed-epochs.ts";
import type { JournalEntry } from "../../archive/catalog/journal.ts";
import { removalsIn } from "../../archive/catalog/journal-state.ts";
import { ChecksumThread } from "../../archive/checksums/checksums.ts";
import { CollectionHistory } from "../../archive/collections/collection-history.ts";
import { CollectionList } from "../../archive/collections/collection-list.ts";
import { polledSizes } from "../../archive/collections/collection-sizes.ts";
import { HiddenCollections } from "../../archive/collections/hidden-collections.ts";
import { createCollectionMetrics } from "../../archive/collections/metrics.ts";
import { MirrorStates } from "../../archive/collections/mirror-states.ts";
import { createLacksFiles, type LacksFiles } from "../../archive/collections/partial-mirrors.ts";
import { SiteHistories } from "../../archive/collections/site-histories.ts";
import { TextPlan } from "../../archive/collections/text-plan.ts";
import { undeclaredMessage, undeclaredOf } from "../../archive/collections/undeclared.ts";
import { Edits } from "../../archive/edits/edits.ts";
import { Tags } from "../../archive/edits/tags.ts";
import { ErasureStore } from "../../archive/erasure/erasure-store.ts";
import { ArchiveParser } from "../../archive/ingest/archive-parser.ts";
import { createIngestService, type IngestDeps, type IngestService } from "../../archive/ingest/ingest-service.ts";
import { createIngestMetrics } from "../../archive/ingest/metrics.ts";
import { parserThreads } from "../../archive/ingest/parser-threads.ts";
import { type RecoveryDeps, type RecoveryEvent, recover } from "../../archive/ingest/recovery.ts";
import { type RecoveryParts, recoveryDeps } from "../../archive/ingest/recovery-deps.ts";
import { Room } from "../../archive/ingest/room.ts";
import { UnfinishedFiles } from "../../archive/ingest/unfinished-files.ts";
import { guardWrite } from "../../archive/ingest/uploads.ts";
import { VolumeWatch } from "../../archive/ingest/volume-watch.ts";
import { damageError, WHOLE_JOURNAL } from "../../archive/journal-fixity/damaged-lines.ts";
import { FileLocations } from "../../archive/locations/file-locations.ts";
import { InvitationStore } from "../../archive/settings/invitation-store.ts";
import { PeerMarks } from "../../archive/settings/peer-marks.ts";
import { Settings } from "../../archive/settings/settings.ts";
import type { BlobStore } from "../../archive/storage/blob-store.ts";
import { createFileBlobStore } from "../../archive/storage/file-blob-store.ts";
import { FileEvents } from "../../archive/storage/file-events.ts";
import { LostObjects } from "../../archive/storage/lost-objects.ts";
import { createVolumeMetrics } from "../../archive/storage/metrics.ts";
import { splitVolumeProblem } from "../../archive/storage/split-volume.ts";
import { TrialList } from "../../archive/trials/trial-list.ts";
import { RestartPoints } from "../../archive/warc/index.ts";
import type { Hiding } from "../../archive/withdrawals/hidden-captures.ts";
import { HiddenConversions } from "../../archive/withdrawals/hidden-conversions.ts";
import { noteVersions } from "../../archive/withdrawals/known-versions.ts";
import { carryWithdrawals } from "../../archive/withdrawals/moved-files.ts";
import { RecordIds } from "../../archive/withdrawals/record-ids.ts";
import { TakedownIndexer } from "../../archive/withdrawals/takedown-indexer.ts";
import { WithdrawalCounts } from "../../archive/withdrawals/withdrawal-counts.ts";
import { WithdrawnPages } from "../../archive/withdrawals/withdrawn-pages.ts";
import type { NodeConfig } from "../../contract/config/config-schema.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import type { WrittenEntries } from "../../contract/settings/kinds.ts";
import { ContentReader } from "../../features/read/exports/content-reader.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { syncFolder } from "../../platform/files/folder-sync.ts";
import { withReserve } from "../../platform/files/space-reserve.ts";
import type { Component } from "../../platform/lifecycle/component.ts";
import type { NodeState } from "../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { PackageSigner } from "../../protocol/package-signature.ts";
import { PageRewriter } from "../../replay/page-rewriter.ts";
import { CaptureTexts } from "../../replay/texts/capture-texts.ts";
import { FileIndex } from "../../search/file-index/file-index.ts";
import { SiteList } from "../../search/sites/site-list.ts";
import { ENDED_LOGIN_KIND } from "../../web/login/ended-logins.ts";
import { TOKEN_KIND } from "../../web/login/personal-tokens.ts";
import { createFullText, type FullText, type FullTextParts } from "./full-text.ts";
import { createIntegrity } from "./integrity.ts";
import { createJournalFixity } from "./journal-fixity.ts";
import { recordRun } from "./last-run.ts";
import { createServices, type Engines } from "./services.ts";

export interface ArchiveParts {
  readonly config: NodeConfig;
  /** Those of the configuration file. */
  readonly entries: WrittenEntries;
  readonly logger: Logger;
  readonly registry: Registry;
  readonly state: NodeState;
  /** Whose key signs WACZ files; absent where no node runs. */
  readonly signer?: () => PackageSigner;
  /** Only the primary stores user edits. */
  readonly isReplica?: boolean;
  readonly handover?: FullTextParts["handover"];
  /** A command does not replace the record of how the node last ran. */
  readonly isCommand?: boolean;
  /** Called whenever a request opens a file that is in the bucket only. */
  readonly onBucketRead?: (hash: string) => void;
}

/** The archive as one component: started before the listeners, stopped after them. */
export interface Archive extends Component {
  readonly services: ArchiveServices;
  /** Only the primary starts it. */
  readonly collectionHistory: Component;
  /** Instead of `start`, for a short command: nothing runs in the background, and no file is recorded as missing. */
  readonly open: (signal: AbortSignal) => Promise<void>;
  /** After `open`, for a command that changes what searches find. */
  readonly startIndexing: (signal: AbortSignal) => Promise<void>;
  /** For a member that applies journal lines whose files stay in the bucket, or repairs a file from another member. */
  readonly blobs: Pick<BlobStore, "locations" | "link" | "checkRoom" | "receive">;
  readonly searchStatus: FullText["status"];
  readonly textBacklog: FullText["textBacklog"];
  readonly isAwaitingLedger: FullText["isAwaitingLedger"];
  /** Imports files that are not in the journal. Call it after the start. */
  readonly adopt: (rules: AdoptionRules, signal: AbortSignal) => Promise<Adoption>;
  /** Hashes of files whose bytes were unavailable when they were to be indexed, at the start or by `adopt`. */
  readonly missing: ReadonlySet<string>;
  /** Resolves when everything committed so far can be found. */
  readonly searchable: (signal: AbortSignal) => Promise<void>;
  readonly count: (signal: AbortSignal) => Promise<{ readonly blobs: number; readonly captures: number }>;
}

export interface AdoptionRules {
  /** What is known of a file from elsewhere, one entry per collection. */
  readonly entriesOf: (hash: string) => readonly JournalEntry[];
  /** The collection for files of which nothing is known. If `undefined`, they stay stored and are in no collection. */
  readonly fallback: string | undefined;
}

export interface Adoption {
  readonly adopted: number;
  /** Files that no collection shows. */
  readonly left: number;
}

/** Two threads read the index: with two cores, neither waits for long. */
const THREADS = { readers: 2 };

/** Needed for every browser request. */
const LOGIN_KINDS = [TOKEN_KIND, ENDED_LOGIN_KIND];

export function openArchive(parts: ArchiveParts): Archive {
  const { config, logger, state } = parts;
  const { dataDir } = config;
  createVolumeMetrics(parts.registry, dataDir, config.limits.reserveBytes);
  const fileEvents = new FileEvents();
  const lost = new LostObjects(() => performance.now(), fileEvents);
  const locationSettings = { blobs: dataFiles(dataDir).blobs, objectStore: config.objectStore };
  const locations = new FileLocations(locationSettings, {
    access: parts.isReplica === true ? READ_ONLY : fencedAccess(state.fence),
    onLost: (hash) => lost.missed(hash),
    onOpened: parts.onBucketRead,
  });
  const blobs = createFileBlobStore({ dataDir, reserveBytes: config.limits.reserveBytes, locations });
  const reportVolume = state.reporter("storage-unwritable");
  const reportSplit = state.reporter("volume-split");
  const reportIndex = state.reporter("index-damaged");
  const noteUndeclared = state.reporter("collection-undeclared");
  const volume = new VolumeWatch({
    probe: async () => {
      await blobs.checkWrites();
      await blobs.checkRoom(0);
    },
    onChange: (message) => {
      reportVolume(message);
      if (message === undefined) fullText.resume();
    },
  });
  const index = new CaptureIndex({
    files: catalogFiles(dataDir),
    readers: THREADS.readers,
    onDamage: (error) => reportIndex(error.message),
  });
  const { integrity, watch } = createIntegrity({ dataDir, blobs, index, fileEvents, logger });
  const epochs = new FeedEpochs(dataFiles(dataDir).feedEpochs);
  const parser = new ArchiveParser(parserThreads(), locationSettings);
  const checksums = new ChecksumThread({ file: dataFiles(dataDir).checksums, locations: locationSettings });
  const pages = new PageRewriter();
  const texts = new CaptureTexts(() => performance.now());
  const exportReader = new ContentReader();
  const scopes = scopesOf(
    () => collectionList.all(),
    (collection) => conversions.hiddenIn(collection),
    (name) => trialList.parentOf(name),
  );
  const fileIndex = new FileIndex({
    index,
    locations: locationSettings,
    spoolFolder: dataFiles(dataDir).incoming,
    isDamaged: (hash) => integrity.damaged.has(hash),
    publicScopeOf: (name) =>
      collectionList.all().some((one) => one.name === name && one.access === "Public") ? scopes(name) : undefined,
  });
  const switchedOff: TextPlan = new TextPlan(() => ({ settings, collectionList, mirrorStates, trialList }));
  const fullText = createFullText(
    { ...parts, switchedOff, catalog: index, suspect: integrity.suspect, onFailure: (error) => volume.failed(error) },
    scopes,
    (...requested) => tags.keysOf(...requested),
  );
  const totals = (signal?: AbortSignal) => index.read("totals", undefined as never, signal);
  const withdrawalCounts = new WithdrawalCounts();
  const restartPoints = new RestartPoints();
  const room = new Room({
    config,
    index,
    settings: { get: (kind, key) => settings.get(kind, key) },
    trials: { all: () => trialList.all(), parentOf: (name) => trialList.parentOf(name) },
  });
  const ingest = createIngest(
    parts,
    { blobs, room, index, integrity, parser, fullText, fileEvents, withdrawalCounts, restartPoints },
    {
      beforeCommit: async (collection, arriving): Promise<void> => {
        await collectionHistory.beforeFile(collection);
        if (arriving !== undefined) await carryWithdrawals({ index, withdrawnPages, erasureStore }, arriving);
      },
      // `RecordIds` repeats a failed refresh.
      afterCommit: (collection): Promise<void> => conversions.refresh(collection).catch(() => undefined),
      onUnfinished: (): void => unfinished.wake(),
      noteLonger: ({ collection, hash }, longer): Promise<void> =>
        noteVersions(edits, collection, new Map([[hash, longer]])),
    },
  );
  const unfinished = new UnfinishedFiles({
    index,
    ingest,
    parser,
    isDamaged: (hash) => integrity.damaged.has(hash),
    onAttached: () => fileEvents.notify(),
    logger,
  });
  const edits = new Edits({
    store: async (edited) => {
      await guardWrite({ index, volume }, () => index.edit({ edits: edited, journalEnd: undefined }));
      fileEvents.notify();
    },
    get: (kind, key, signal) => index.read("edit", { kind, key }, signal),
    list: (input, signal) => index.read("edits", input, signal),
    removals: (kinds) => removalsIn(createReadStream(dataFiles(dataDir).journal), kinds),
    isReplica: parts.isReplica === true,
    now: () => new Date(),
  });
  const withdrawnPages = new WithdrawnPages(edits, (collection) => withdrawalCounts.add(collection, "pages"));
  const collections = () => collectionList.all();
  const erasureStore = new ErasureStore(edits);
  const conversions = new HiddenConversions({
    index,
    withdrawnPages,
    collections,
    onChange: () => fileEvents.notify(),
  });
  const recordIds = new RecordIds({
    index,
    parser,
    edits,
    withdrawnPages,
    conversions,
    collections,
    fileEvents,
    logger,
    lacksFiles: (collection) => lacksFiles(collection),
  });
  state.check("records-in-doubt", () => recordIds.causes);
  const tasks = [
    unfinished,
    new BlockCounting(index, logger),
    recordIds,
    new TakedownIndexer({ index, fileEvents, logger }),
  ];
  for (const kind of LOGIN_KINDS) edits.cached(kind);
  const tags = new Tags(edits);
  const trialList: TrialList = new TrialList(edits);
  const settings: Settings = new Settings({
    edits,
    failed: (err) => logger.error({ err }, "could not apply a changed setting"),
  });
  settings.declare("file", parts.entries);
  // Before the list, which closes some collections for a while: that must not be remembered as their rules.
  const collectionHistory = new CollectionHistory({
    settings,
    edits,
    markFile: dataFiles(dataDir).undeclaredChecked,
    undeclared: async () => undeclaredOf(await totals(), knownCollections()).map(({ collection }) => collection),
    hasFiles: async (collection) => (await index.read("blobs", { collection, before: undefined, limit: 1 })).length > 0,
    state,
    logger,
  });
  const collectionList = new CollectionList(settings, edits, (name) => mirrorStates.all.get(name));
  state.check("collection-name-refused", collectionList.publicNames.notes);
  state.check("description-overridden", collectionList.descriptionNotes);
  const mirrorStates = new MirrorStates(settings, edits);
  const lacksFiles: LacksFiles = createLacksFiles({ index, mirrorStates });
  const isOpen = () => state.phase === "Serving" || state.phase === "Degraded";
  createCollectionMetrics(
    parts.registry,
    polledSizes({ settings, room, totals, nextChange: () => fileEvents.next, isOpen }),
  );
  const siteHistories = new SiteHistories(edits, () => Date.now());
  const siteList = new SiteList({
    files: { sites: dataFiles(dataDir).sites, catalog: dataFiles(dataDir).catalog, locations: locationSettings },
    settings,
    withdrawnIn: (collection) => conversions.hiddenIn(collection),
    doubtsIn: siteHistories.doubtsIn,
    catalogPosition: async (signal) => {
      // The list reads a page of each site, and searches need the bucket first.
      await fullText.restored?.(signal);
      return (await index.read("changes", { collection: "", after: 0, limit: 1 }, signal)).lastSequence;
    },
    nextChange: () => fileEvents.next,
    failed: (err) => logger.warn({ err }, "could not update the list of sites"),
  });
  const edited = (taken: Parameters<Edits["updateCaches"]>[0]): void => edits.updateCaches(taken);
  const journalFixity = createJournalFixity(parts, async (restatement) => {
    edited(await index.restate(restatement));
    fileEvents.notify();
  });
  const missing = new Set<string>();
  const report = (event: RecoveryEvent) => reportRecovery(parts, missing, event);
  const knownCollections = (): readonly { readonly name: string }[] => {
    const hidden = [...collectionList.deleted(), ...trialList.all().map(({ id }) => id)];
    return [...collectionList.all(), ...hidden.map((name) => ({ name }))];
  };
  const reportUndeclared = async (signal?: AbortSignal): Promise<void> => {
    const undeclared = undeclaredMessage(await totals(signal), knownCollections());
    noteUndeclared(undeclared);
    if (undeclared !== undefined) logger.warn({ undeclared }, "files in undeclared collections are not served");
  };
  const stop = async (): Promise<void> => {
    volume.stop();
    for (const task of tasks) await task.stop();
    await watch.stop();
    await journalFixity.stop();
    await siteList.stop();
    await fullText.stop();
    await parser.close();
    await pages.close();
    await texts.close();
    await fileIndex.close();
    await exportReader.close();
    await checksums.close();
    await blobs.stop();
    await index.close();
  };
  /** `stop` is not called for a component that failed to start, and its threads would keep the process running. */
  const stopAndThrow = async (error: unknown): Promise<never> => {
    await stop();
    throw error;
  };
  const recovery = (signal: AbortSignal) => recoveryDeps({ blobs, index, ingest, edited, report }, signal);
  const open = async (deps: RecoveryDeps, signal: AbortSignal): Promise<void> => {
    await blobs.prepare();
    const split = await splitVolumeProblem(dataDir);
    reportSplit(split);
    if (split !== undefined) logger.error(split);
    await withReserve(dataDir, () => index.open(signal));
    // Also flushes the entry of the journal, which the index has just created.
    await syncFolder(dataDir);
    await beginEpoch(epochs, index, logger, signal);
    await watch.load();
    const applied = await index.read("journalPlace", undefined as never, signal);
    const damaged = await journalFixity.repairRange({ ...WHOLE_JOURNAL, start: applied.bytes }, signal);
    if (damaged.length > 0) throw damageError(damaged);
    await withReserve(dataDir, () => recover(deps, signal));
    await edits.start(signal);
  };
  const start = async (signal: AbortSignal): Promise<void> => {
    await open(recovery(signal), signal);
    if (parts.isCommand !== true) {
      await recordRun(config, parts.isReplica === true).catch((err: unknown) =>
        logger.warn({ err }, "cannot record the bucket and the role for commands"),
      );
    }
    await reportUndeclared(signal);
    settings.onChange("collections", () => void reportUndeclared().catch(() => undefined));
    settings.onChange("collections", () => void recordIds.doubtAll());
    mirrorStates.onChange((names) => void recordIds.doubtAll(names));
    for (const { name } of collections()) await conversions.refresh(name, signal);
    await fullText.start(signal);
    volume.start();
    watch.start();
    if (parts.isCommand === true) return;
    journalFixity.start();
    siteList.start();
    for (const task of tasks) await task.start();
  };
  return {
    name: "archive",
    collectionHistory,
    start: (signal) => start(signal).catch(stopAndThrow),
    open: (signal) => open(withoutSkippingFiles(recovery(signal)), signal).catch(stopAndThrow),
    startIndexing: (signal) => fullText.start(signal),
    stop,
    blobs,
    adopt: (rules, signal) => adopt({ blobs, index, ingest, report }, rules, signal),
    missing,
    searchStatus: fullText.status,
    textBacklog: fullText.textBacklog,
    isAwaitingLedger: fullText.isAwaitingLedger,
    searchable: async (signal) =>
      fullText.searchable(await index.read("lastSequence", undefined as never, signal), signal),
    count: (signal) => index.read("count", undefined as never, signal),
    services: createServices(scopes, {
      dataDir: config.dataDir,
      blobs,
      room,
      parser,
      index,
      ingest,
      fullText,
      volume,
      fileEvents,
      lost,
      integrity,
      journalFixity,
      epochs,
      checksums,
      edits,
      withdrawnPages,
      erasureStore,
      conversions,
      restartPoints,
      recordIds,
      lacksFiles,
      withdrawalCounts,
      settings,
      peerMarks: new PeerMarks(edits),
      invitationStore: new InvitationStore(edits, config.dataDir),
      collectionList,
      trialList,
      inheritedRules: collectionHistory.inheritedRules,
      hiddenCollections: new HiddenCollections({
        known: collectionList.withTrashed,
        namesWithFiles: () => index.read("namesWithFiles", undefined as never),
        lastRulesOf: collectionHistory.lastRulesOf,
        nextChange: () => fileEvents.next,
      }),
      mirrorStates,
      tags,
      siteHistories,
      siteList,
      pages,
      texts,
      fileIndex,
      exportReader,
      signer: parts.signer,
      spoolFolder: dataFiles(dataDir).incoming,
      logger,
    }),
  };
}

/** A journal line that was skipped is not read again, so only a node decides that its file is missing. */
function withoutSkippingFiles(deps: RecoveryDeps): RecoveryDeps {
  return {
    ...deps,
    exists: async (hash) => {
      if (await deps.exists(hash)) return true;
      throw new Error(`file ${hash} is not indexed yet and not on the volume: start the node, then repeat the command`);
    },
  };
}

/** A full volume must not keep the archive from serving. */
async function beginEpoch(epochs: FeedEpochs, index: CaptureIndex, logger: Logger, signal: AbortSignal): Promise<void> {
  const position = await index.read("changes", { collection: "", after: 0, limit: 1 }, signal);
  await epochs.begin(position).catch((error: unknown) => {
    logger.warn({ err: error }, "cannot record this start; peers will compare their collections after the next one");
  });
}

function scopesOf(
  collections: () => readonly CollectionConfig[],
  withdrawnIn: (collection: string) => Hiding | undefined,
  parentOf: (name: string) => string,
) {
  return (name: string) => {
    const ruling = parentOf(name);
    const collection = collections().find((one) => one.name === ruling);
    return collection && { ...scopeOf(collection, new Date(), withdrawnIn(ruling)), name };
  };
}

function createIngest(
  { config, registry, logger }: ArchiveParts,
  {
    blobs,
    room,
    index,
    integrity,
    parser,
    fullText,
    fileEvents,
    withdrawalCounts,
    restartPoints,
  }: Pick<
    Engines,
    "blobs" | "room" | "index" | "integrity" | "fullText" | "fileEvents" | "withdrawalCounts" | "restartPoints"
  > & {
    readonly parser: ArchiveParser;
  },
  hooks: Pick<IngestDeps, "beforeCommit" | "afterCommit" | "onUnfinished" | "noteLonger">,
): IngestService {
  return createIngestService({
    blobs,
    room,
    parser,
    index,
    integrity,
    spoolFolder: dataFiles(config.dataDir).incoming,
    committed: (sequence) => {
      fullText.committed(sequence);
      fileEvents.notify();
    },
    withdrawn: (collection, isReplaced) => {
      withdrawalCounts.add(collection, "files");
      restartPoints.clear();
      fullText.withdrew(isReplaced);
      fileEvents.notify();
    },
    ...hooks,
    onCleanupFailed: (hash, error) =>
      logger.warn({ hash, err: error }, "a rejected file stays on the volume until a restart"),
    metrics: createIngestMetrics(registry),
    now: () => new Date(),
    monotonicMs: () => performance.now(),
  });
}

/** @param missing - receives the files whose bytes are unavailable */
function reportRecovery(
  { logger, isReplica }: { readonly logger: Logger; readonly isReplica?: boolean },
  missing: Set<string>,
  event: RecoveryEvent,
): void {
  if (event.kind === "missing" || event.kind === "lost") missing.add(event.hash);
  if (event.kind === "unreadable") {
    logger.error(
      { journalEnd: event.journalEnd },
      "a line of the journal cannot be read; archive-node rebuild imports its file",
    );
  } else if (event.kind === "missing" && isReplica === true) {
    // A former primary has cut off the lines that withdrew such files, and gets them again from the new primary.
    logger.warn({ hash: event.hash }, "a file of the journal is not on this read replica; it may have been withdrawn");
  } else if (event.kind === "missing") {
    const message = "a file of the journal is missing from the volume and is not served; upload it again";
    logger.error({ hash: event.hash }, message);
  } else if (event.kind === "lost") {
    const { hash, reason } = event;
    logger.error({ hash, reason }, "a stored file cannot be read, and its captures are missing; upload it again");
  } else {
    logger.info({ hash: event.hash, outcome: event.kind }, "updated a file to match the journal");
  }
}

async function adopt(
  { blobs, index, ingest, report }: Omit<RecoveryParts, "edited">,
  { entriesOf, fallback }: AdoptionRules,
  signal: AbortSignal,
): Promise<Adoption> {
  let adopted = 0;
  let left = 0;
  const take = async (file: Parameters<typeof ingest.restore>[0]): Promise<void> => {
    const reason = await ingest.restore(file, undefined);
    if (reason !== undefined) report({ kind: "lost", hash: file.hash, reason });
    adopted += 1;
  };
  for await (const { hash, size } of blobs.list()) {
    const known = entriesOf(hash);
    for (const entry of known) {
      const { collection } = entry;
      if (!(await isSettled(index, { collection, hash }, signal))) await take({ ...entry, size });
    }
    if (known.length > 0 || (await isSettled(index, { hash }, signal))) continue;
    if (fallback === undefined) left += 1;
    else await take({ collection: fallback, hash, filename: undefined, size });
  }
  return { adopted, left };
}

/** Whether the file is held, or was withdrawn. A withdrawn file comes back only by an upload that asks for it. */
async function isSettled(
  index: CaptureIndex,
  { collection, hash }: { readonly collection?: string; readonly hash: string },
  signal: AbortSignal,
): Promise<boolean> {
  if (collection === undefined) {
    return (await index.read("holds", hash, signal)) || (await index.read("wasWithdrawn", hash, signal));
  }
  const held = await index.read("blob", { collection, hash }, signal);
  return held !== undefined || (await index.read("withdrawn", { collection, hash }, signal)) !== undefined;
}
