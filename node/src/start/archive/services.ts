/** Creates the services of the archive from its parts. */

import packageJson from "../../../package.json" with { type: "json" };
import type { ArchiveServices, BlobQueries, HoldingQueries } from "../../archive/archive.ts";
import { surt } from "../../archive/captures/surt.ts";
import { type AccessScope, hiddenRangesOf, scopeOf } from "../../archive/catalog/access.ts";
import type { CatalogBlob } from "../../archive/catalog/blob-row.ts";
import type { FilesWithCapturesInput } from "../../archive/catalog/files-with-captures.ts";
import type { ChecksumThread } from "../../archive/checksums/checksums.ts";
import type { InheritedRules } from "../../archive/collections/collection-history.ts";
import type { CollectionList } from "../../archive/collections/collection-list.ts";
import { createTotals } from "../../archive/collections/collection-totals.ts";
import type { HiddenCollections } from "../../archive/collections/hidden-collections.ts";
import type { MirrorStates } from "../../archive/collections/mirror-states.ts";
import { nameCheck } from "../../archive/collections/new-collection.ts";
import type { LacksFiles } from "../../archive/collections/partial-mirrors.ts";
import { SiteRecords } from "../../archive/collections/site-records.ts";
import { PolicyCopies } from "../../archive/copies/policy-copies.ts";
import type { Edits } from "../../archive/edits/edits.ts";
import type { Tags } from "../../archive/edits/tags.ts";
import { ComparedFiles } from "../../archive/erasure/compared-files.ts";
import type { ErasureStore } from "../../archive/erasure/erasure-store.ts";
import { PageFiles } from "../../archive/erasure/page-files.ts";
import { FileHistory } from "../../archive/history/file-history.ts";
import type { ArchiveParser } from "../../archive/ingest/archive-parser.ts";
import type { Room } from "../../archive/ingest/room.ts";
import { createUploads, guardWrite } from "../../archive/ingest/uploads.ts";
import type { JournalFixity } from "../../archive/journal-fixity/journal-fixity.ts";
import { forgetReleased, releasedHashes } from "../../archive/locations/in-place/shared-places.ts";
import { trackMemberState } from "../../archive/replica/member-state.ts";
import type { OffloadService } from "../../archive/services/offload-service.ts";
import type { PageService } from "../../archive/services/page-service.ts";
import type { PageWithdrawalService, WithdrawalService } from "../../archive/services/withdrawal-service.ts";
import { createAppearance } from "../../archive/settings/appearance-fields.ts";
import type { InvitationStore } from "../../archive/settings/invitation-store.ts";
import type { PeerMarks } from "../../archive/settings/peer-marks.ts";
import type { Settings } from "../../archive/settings/settings.ts";
import type { FileEvents } from "../../archive/storage/file-events.ts";
import type { LostObjects } from "../../archive/storage/lost-objects.ts";
import { hadPage } from "../../archive/trash-and-expiry/missed-withdrawals.ts";
import { Trash } from "../../archive/trash-and-expiry/trash.ts";
import { TrialFiles } from "../../archive/trials/trial-files.ts";
import type { TrialList } from "../../archive/trials/trial-list.ts";
import { Trials } from "../../archive/trials/trials.ts";
import type { RestartPoints } from "../../archive/warc/index.ts";
import { createPrefixCheck } from "../../archive/withdrawals/file-prefixes.ts";
import { FileReasons } from "../../archive/withdrawals/file-reasons.ts";
import {
  checkLongest,
  heldVersions,
  keepInTrash,
  type VersionParts,
  versionsIn,
  versionsOf,
} from "../../archive/withdrawals/file-versions.ts";
import { type Hiding, hiddenCaptures, hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import type { HiddenConversions } from "../../archive/withdrawals/hidden-conversions.ts";
import { previewHidden } from "../../archive/withdrawals/hidden-preview.ts";
import { type OtherCollections, otherCollections } from "../../archive/withdrawals/other-collections.ts";
import { reportOtherFiles } from "../../archive/withdrawals/other-files.ts";
import type { RecordIds } from "../../archive/withdrawals/record-ids.ts";
import { latestVersions } from "../../archive/withdrawals/replacements.ts";
import { siteVariants } from "../../archive/withdrawals/site-variants.ts";
import { reportRestored, stayingFiles, takeDown } from "../../archive/withdrawals/staying-files.ts";
import type { WithdrawalCounts } from "../../archive/withdrawals/withdrawal-counts.ts";
import type { WithdrawnPages } from "../../archive/withdrawals/withdrawn-pages.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { DEFAULT_COLLECTION } from "../../contract/settings/collections.ts";
import type { ContentReader } from "../../features/read/exports/content-reader.ts";
import { createExportService } from "../../features/read/exports/export-service.ts";
import { UpgradeTime } from "../../features/read/watches/upgrade-time.ts";
import { createWatchService } from "../../features/read/watches/watch-service.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { anySignal } from "../../platform/lifecycle/any-signal.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { PackageSigner } from "../../protocol/package-signature.ts";
import { HollowRevisits } from "../../replay/hollow/hollow-revisits.ts";
import { previewGain, previewLoss } from "../../replay/loss-preview.ts";
import { UsableOriginals } from "../../replay/usable-originals.ts";
import { createPackageService } from "../../replay/wacz/wacz-export.ts";
import { createCaptureRecords } from "../../replay/warc-records.ts";
import { captureServices } from "./capture-services.ts";
import { fileSelection } from "./file-selection.ts";
import {
  blobContents,
  catalogTotals,
  type FileEngines,
  heldFileQueries,
  infoOf,
  locatedInfoOf,
  sourceOf,
  storedFiles,
} from "./file-services.ts";
import type { FullText } from "./full-text.ts";
import { sharedJournal } from "./shared-journal.ts";

export interface Engines extends FileEngines {
  readonly dataDir: string;
  readonly room: Room;
  readonly parser: ArchiveParser;
  readonly fileEvents: FileEvents;
  readonly lost: LostObjects;
  readonly journalFixity: JournalFixity;
  readonly checksums: ChecksumThread;
  readonly edits: Edits;
  readonly tags: Tags;
  readonly siteHistories: ArchiveServices["siteHistories"];
  readonly siteList: ArchiveServices["siteList"];
  readonly withdrawnPages: WithdrawnPages;
  readonly erasureStore: ErasureStore;
  readonly recordIds: RecordIds;
  readonly conversions: HiddenConversions;
  readonly restartPoints: RestartPoints;
  readonly lacksFiles: LacksFiles;
  readonly settings: Settings;
  readonly withdrawalCounts: WithdrawalCounts;
  readonly peerMarks: PeerMarks;
  readonly invitationStore: InvitationStore;
  readonly collectionList: CollectionList;
  readonly trialList: TrialList;
  readonly hiddenCollections: HiddenCollections;
  readonly inheritedRules: InheritedRules;
  readonly mirrorStates: MirrorStates;
  readonly pages: PageService;
  readonly texts: ArchiveServices["texts"];
  readonly fileIndex: ArchiveServices["fileIndex"];
  readonly exportReader: ContentReader;
  readonly signer: (() => PackageSigner) | undefined;
  readonly spoolFolder: string;
  readonly logger: Logger;
}

type ScopeOf = (collection: string) => AccessScope | undefined;

export function createServices(scopeOf: ScopeOf, engines: Engines): ArchiveServices {
  const { index, fullText } = engines;
  const files = dataFiles(engines.dataDir);
  const stored = storedFiles(engines);
  const blobs = blobQueries(engines);
  const ofCaptures = captureServices(engines, scopeOf);
  const { lacksFiles } = engines;
  const beginsWith = createPrefixCheck(engines);
  const write = <T>(change: () => Promise<T>): Promise<T> => guardWrite(engines, change);
  const history = new FileHistory({ ...engines, write });
  const withHistory = { ...engines, history, beginsWith };
  const policyCopies = new PolicyCopies(engines);
  const trash = new Trash({ ...withHistory, policyCopies, trials: engines.trialList, write });
  const { erasureStore } = engines;
  const others = otherCollections({
    captures: index,
    withdrawnIn: (collection) => withdrawnIn(engines.withdrawnPages, collection),
    holds: async (collection, hash, signal) =>
      ((await index.read("blob", { collection, hash }, signal)) ?? (await trash.file({ collection, hash }))) !==
        undefined || (await versionsOf(versionsIn(withHistory, collection), hash)).length > 0,
  });
  const packageParts = {
    index,
    stored,
    scopeOf,
    integrity: engines.integrity,
    holdsPart: async (collection: string) =>
      engines.mirrorStates.all.get(collection)?.isIndexOnly === true || (await lacksFiles(collection)),
    open: engines.integrity.openToCopy,
    titles: fullText.titles,
    signer: engines.signer,
    folder: engines.spoolFolder,
  };
  const pageFiles = new PageFiles({
    ...withHistory,
    ...{ stored, scopeOf, incoming: files.incoming },
    isDamaged: (hash) => engines.integrity.damaged.has(hash),
    onAttached: () => engines.fileEvents.notify(),
    lossOf: (...change) => previewLoss({ captures: index, open: engines.integrity.open }, ...change),
  });
  const { uploads, intake } = createUploads(engines);
  const trials = new Trials({
    list: engines.trialList,
    files: new TrialFiles({ ...withHistory, intake, erasureStore, pageFiles }),
    collectionList: engines.collectionList,
  });
  return {
    uploads,
    intake,
    withdrawals: withdrawalService({ ...withHistory, trials }, others),
    trials,
    history,
    policyCopies,
    trash,
    erasureStore,
    comparedFiles: new ComparedFiles({ ...engines, stored }),
    pageFiles,
    withdrawnPages: pageWithdrawalService(engines, others, erasureStore),
    blobs,
    collections: createTotals(
      (signal) => catalogTotals(engines, signal),
      () => performance.now(),
    ),
    settings: engines.settings,
    appearance: createAppearance(engines.settings),
    peerMarks: engines.peerMarks,
    invitationStore: engines.invitationStore,
    collectionList: engines.collectionList,
    nameConflictOf: nameCheck(engines.collectionList, async (name, signal) => {
      const first = await blobs.blobs(name, { limit: 1, after: undefined }, signal);
      return first?.blobs.length !== 0;
    }),
    hiddenCollections: engines.hiddenCollections,
    inheritedRules: engines.inheritedRules,
    mirrorStates: engines.mirrorStates,
    lacksFiles,
    tags: engines.tags,
    siteHistories: engines.siteHistories,
    siteList: engines.siteList,
    siteRecords: new SiteRecords(engines.settings, () => new Date()),
    contents: blobContents(engines),
    checksums: engines.checksums,
    packages: {
      ...createPackageService(packageParts),
      ofSelection: async (...wanted) => {
        // Loaded on demand, with the parsers that it needs.
        const { sitePackage } = await import("../../collect/site-package/site-package.ts");
        return sitePackage({ ...packageParts, replay: ofCaptures, siteList: engines.siteList }, ...wanted);
      },
    },
    stored,
    inPlace: engines.blobs.locations.inPlace,
    offloads: offloadService(engines),
    journalFixity: engines.journalFixity,
    journal: sharedJournal({ ...engines, edited: (edits) => engines.edits.updateCaches(edits) }),
    memberState: trackMemberState({
      catalog: index,
      nextChange: () => engines.fileEvents.next,
      rules: () =>
        `${packageJson.version} ${engines.collectionList.digest} ${engines.withdrawnPages.digest}${engines.conversions.digest}`,
      text: fullText,
      monotonicMs: () => performance.now(),
    }),
    edits: engines.edits,
    holdings: holdingQueries(engines),
    fileSelection: fileSelection(engines),
    originals: new UsableOriginals(engines),
    hollowRevisits: new HollowRevisits(engines),
    fileIndex: engines.fileIndex,
    ...ofCaptures,
    watches: createWatchService({
      ...{ index, scopeOf, captures: ofCaptures.captures, texts: engines.texts, settings: engines.settings },
      matches: fullText.matches,
      search: fullText.search,
      upgradeTime: new UpgradeTime(engines.edits, [files.fullText, files.openSearch], Date.now()),
    }),
    captureRecords: createCaptureRecords({ index, integrity: engines.integrity, scopeOf }),
    exports: createExportService({
      index,
      integrity: engines.integrity,
      scopeOf,
      matches: fullText.matches,
      search: fullText.search,
      reader: engines.exportReader,
      siteList: engines.siteList,
    }),
    pages: engines.pages,
    texts: engines.texts,
    search: fullText.search,
    pendingText: async (names, signal) => {
      const collections = names.filter((name) => !fullText.isOff(name));
      const backlog = fullText.backlog();
      const unlisted = await index.read("withFilesAfter", { collections, sequence: backlog.listed }, signal);
      return [...new Set([...unlisted, ...collections.filter((name) => backlog.collections.has(name))])].sort();
    },
    leaf: fullText.leaf,
    omissions: fullText.omissions,
  };
}

/**
 * How long to wait for the text to be removed. Removal can take longer while the indexer is busy or restarting; the
 * response then says so.
 */
const TEXT_REMOVAL_MS = 20_000;

function withdrawalService(
  engines: Engines & Pick<VersionParts, "history" | "beginsWith"> & Pick<ArchiveServices, "trials">,
  others: OtherCollections,
): WithdrawalService {
  const { index, fullText } = engines;
  const mayKeepOldIndex = () => (fullText.status().openSearch?.phase ?? "Serving") !== "Serving";
  return {
    withdrawnAt: async (collection, hash, signal) =>
      (await index.read("withdrawn", { collection, hash }, signal))?.withdrawnAt,
    ofUrl: (collections, url, signal) => index.read("keyWithdrawn", { collections, urlkey: surt(url) }, signal),
    hadPage: (collection, page, signal) => hadPage(index, collection, page, signal),
    lastIn: async (collection, signal) => {
      const last = await index.read("lastWithdrawn", collection, signal);
      return last && `${last.sequence} ${last.hash} ${last.withdrawnAt}`;
    },
    withdraw: (collection, hash, signal, options) =>
      guardWrite(engines, async () => {
        const remainsAt = await sourceOf(engines, hash);
        const withdrawn = await takeDown(engines, { collection, hash }, options);
        if (withdrawn === undefined) return undefined;
        if (options.cause === "takedown") await engines.trials.followTakedown(collection, hash);
        const { sequence, withdrawnAt, isDateUnknown } = withdrawn;
        return {
          withdrawnAt,
          ...(isDateUnknown && { isDateUnknown }),
          isTextOut: await isTextOut(fullText, sequence, signal),
          ...(remainsAt && { remainsAt }),
        };
      }),
    checkLongest: (collection, hash, isForGood) => checkLongest(versionsIn(engines, collection), hash, isForGood),
    heldVersions: (collection, hashes) => heldVersions(versionsIn(engines, collection), hashes),
    versionsOf: (collection, hash) => versionsOf(versionsIn(engines, collection), hash),
    keepInTrash: (file, store) => guardWrite(engines, () => keepInTrash(engines, file, store)),
    otherFiles: (...search) => stayingFiles(engines, ...search),
    reportRestored: (...file) => reportRestored(engines, ...file),
    reportOtherFiles: (hash, found) => reportOtherFiles(engines, hash, found),
    isTakenDown: async (file) => (await engines.history.state(file)).hiddenBy !== undefined,
    namesIn: async (collection) => {
      const files = await engines.ingest.withdrawnFiles.in(collection);
      return new Map(
        files.flatMap(({ hash, filename }) => (filename === undefined ? [] : [[hash, filename] as const])),
      );
    },
    replacementsIn: (collection) => engines.ingest.withdrawnFiles.replacementsIn(collection),
    withVersions: async (collection, hash) => {
      const replaced = await engines.ingest.withdrawnFiles.everReplacedIn(collection);
      const shorter = [...latestVersions(replaced, replaced.keys())].flatMap(([file, latest]) =>
        latest === hash ? file : [],
      );
      return [hash, ...shorter, ...(await heldVersions(versionsIn(engines, collection), [hash]))];
    },
    isAnyStored: async (hashes, signal) => (await index.read("filesOf", hashes, signal)).length > 0,
    takenDownIn: async (collection, limit) => {
      const files = await engines.ingest.withdrawnFiles.in(collection);
      const states = await engines.history.states(
        collection,
        files.map(({ hash }) => hash),
      );
      const timeOf = ({ hash }: { readonly hash: string }) => states.get(hash)?.withdrawal?.at ?? "";
      const takenDown = files.filter(({ hash }) => states.get(hash)?.mayCopyElsewhere === false);
      return takenDown.sort((one, other) => timeOf(other).localeCompare(timeOf(one))).slice(0, limit);
    },
    reasons: new FileReasons(engines.edits),
    countsIn: engines.withdrawalCounts.of,
    stillHeldIn: others.holding,
    textRemovedUpTo: () => fullText.textRemovedUpTo(),
    textScrubbedUpTo: () => (mayKeepOldIndex() ? 0 : Math.min(fullText.scrubbedUpTo(), engines.siteList.scrubbedUpTo)),
    textIndex: fullText,
    mayKeepOldIndex,
  };
}

function pageWithdrawalService(
  { index, integrity, collectionList, conversions, fullText, withdrawnPages: pages }: Engines,
  others: OtherCollections,
  erasures: ErasureStore,
): PageWithdrawalService {
  /** Orphans are in doubt only while their collection hides something, which a preview does not make it do. */
  const withDoubt = (query: FilesWithCapturesInput): FilesWithCapturesInput => {
    const entry = collectionList.all().find(({ name }) => name === query.collection);
    return { ...query, withDoubt: entry !== undefined && hiddenUnder(entry).length > 0 };
  };
  const filesWith = async (query: FilesWithCapturesInput, signal: AbortSignal): Promise<ReadonlySet<string>> => {
    if (query.captures.length === 0 || query.hashes.length === 0) return new Set();
    return new Set(await index.read("filesWithCaptures", withDoubt(query), signal));
  };
  const mayHaveCaptures: PageWithdrawalService["mayHaveCaptures"] = async (collection, hashes, captures, signal) =>
    captures.length === 0 ? [] : index.read("filesThatMayHave", { collection, hashes, captures }, signal);
  const hiddenUnder = (entry: CollectionConfig) =>
    hiddenRangesOf(scopeOf(entry, new Date(), pages.hiddenIn(entry.name)));
  return {
    of: (collection) => pages.of(collection),
    hiddenIn: (collection) => pages.hiddenIn(collection),
    hiddenWithConversions: (collection) => conversions.hiddenIn(collection),
    withdraw: (...withdrawn) => pages.withdraw(...withdrawn),
    carry: (...withdrawn) => pages.carry(...withdrawn),
    restore: async (collection, id, author) => {
      await erasures.end({ collection, id });
      return pages.restore(collection, id, author);
    },
    noticeFor: (...requested) => pages.noticeFor(...requested),
    get hidden() {
      return pages.hidden;
    },
    get digest() {
      return pages.digest + conversions.digest;
    },
    preview: (collection, withdrawn, signal) => {
      const ranges = hiddenCaptures(withdrawn);
      return previewHidden(index, { collection, ranges, before: withdrawnIn(pages, collection) }, signal);
    },
    covered: (collection, withdrawn, signal) =>
      previewHidden(index, { collection, ranges: hiddenCaptures(withdrawn), before: [] }, signal),
    variantsOf: (...site) => siteVariants(index, ...site),
    relatedTo: async (...page) => {
      // Loaded on demand, with the parsers that it needs.
      const { relatedAddresses } = await import("../../collect/related-addresses.ts");
      return relatedAddresses({ captures: index, open: integrity.open, search: fullText.search }, ...page);
    },
    filesEverWith: (collection, page, signal) =>
      index.read("filesEverWith", { collection, ranges: hiddenCaptures(page) }, signal),
    filesWithHidden: async (entry, signal) => {
      const ranges = hiddenUnder({ ...entry, embargoSeconds: 0 });
      return ranges.length === 0 ? [] : index.read("filesEverWith", { collection: entry.name, ranges }, signal);
    },
    stillShownIn: others.showing,
    previewLoss: (name, change, signal) => {
      const [now, withdrawn] = [new Date(), pages.hiddenWithout(name, "page" in change ? change.storedAs : undefined)];
      const entry = collectionList.all().find((one) => one.name === name) ?? { ...DEFAULT_COLLECTION, name };
      const before = scopeOf("rules" in change ? entry : { ...entry, embargoSeconds: 0 }, now, withdrawn);
      const limitMs = "page" in change ? change.limitMs : undefined;
      const count = (after: AccessScope | string) =>
        previewLoss({ captures: index, open: integrity.open, limitMs }, { before, after }, signal);
      if ("file" in change) return count(change.file);
      if ("rules" in change) return count(scopeOf({ ...change.rules, name }, now, withdrawn));
      return count({ ...before, hidings: [...(before.hidings ?? []), hidingOf(hiddenCaptures(change.page))] });
    },
    previewGain: ({ before, after, restored }, signal) => {
      const now = new Date();
      const present = before && scopeOf(before, now, pages.hiddenIn(after.name));
      const next = scopeOf(after, now, pages.hiddenWithout(after.name, restored));
      return previewGain({ captures: index, open: integrity.open }, present, next, signal);
    },
    restrictedOf: (collection, hashes, signal) =>
      filesWith({ collection, hashes, captures: pages.hiddenIn(collection)?.ranges() ?? [] }, signal),
    mayHaveCaptures,
    mayHavePages: async (collection, hashes, asked, signal) => {
      const captures = asked.flatMap((page) => hiddenCaptures(page));
      return captures.length === 0
        ? []
        : index.read("filesThatMayHave", withDoubt({ collection, hashes, captures }), signal);
    },
    withHiddenCaptures: async (collection, hashes, signal, previewed) => {
      const entry = previewed
        ? { ...previewed, name: collection }
        : collectionList.all().find(({ name }) => name === collection);
      if (entry === undefined) return new Set(hashes);
      return filesWith({ collection, hashes, captures: hiddenUnder(entry) }, signal);
    },
    attachedRanges: async (input, signal) =>
      input.ranges.length === 0 ? [] : index.read("attachedRanges", input, signal),
    withHiddenAttachments: async (collection, hashes, signal) => {
      // Every release applies an embargo to each record by its own time.
      const entry = collectionList.all().find(({ name }) => name === collection);
      const captures = entry === undefined ? [] : hiddenUnder({ ...entry, embargoSeconds: 0 });
      if (captures.length === 0) return new Set();
      return new Set(await index.read("filesWithAttached", withDoubt({ collection, hashes, captures }), signal));
    },
  };
}

function withdrawnIn(pages: WithdrawnPages, collection: string): readonly Hiding[] {
  const hiding = pages.hiddenIn(collection);
  return hiding === undefined ? [] : [hiding];
}

async function isTextOut(fullText: FullText, sequence: number, signal: AbortSignal): Promise<boolean> {
  const limit = anySignal([signal, AbortSignal.timeout(TEXT_REMOVAL_MS)]);
  try {
    await fullText.withoutText(sequence, limit);
    return true;
  } catch (error) {
    if (limit.aborted) return false;
    throw error;
  }
}

function offloadService({ index, blobs, ingest, volume, lost, fullText }: Engines): OffloadService {
  return {
    access: blobs.locations.ownBucket,
    lost,
    // No collection has this name.
    epoch: async (signal) => (await index.read("changes", { collection: "", after: 0, limit: 1 }, signal)).epoch,
    textUpTo: () => fullText.embeddedUpTo(),
    filesAfter: (sequence, limit, signal) => index.read("blobsAfter", { sequence, limit }, signal),
    lastSequence: async (signal) =>
      (await index.read("changes", { collection: "", after: 0, limit: 1 }, signal)).lastSequence,
    firstSequenceOf: async (hash, signal) => (await index.read("holders", hash, signal))[0]?.sequence,
    withdrawnAfter: (sequence, limit, signal) => index.read("withdrawnAfter", { sequence, limit }, signal),
    markOf: (hash) => blobs.markOf(hash),
    copied: {
      next: (limit) => releasedHashes(blobs.locations.inPlace, limit),
      settle: (hash) => forgetReleased(blobs.locations.inPlace, hash),
    },
    offload: (hash, mark) => volume.watch(() => ingest.offload(hash, mark)),
  };
}

function holdingQueries(engines: Engines): HoldingQueries {
  const { index, fileEvents } = engines;
  return {
    lastSequence: (signal) => index.read("lastSequence", undefined as never, signal),
    nextChange: () => fileEvents.next,
    ...heldFileQueries(engines),
    filesOf: (hashes, signal) => index.read("filesOf", hashes, signal),
    holders: async (hash, signal) =>
      (await index.read("holders", hash, signal)).map((blob) => ({
        collection: blob.collection,
        blob: infoOf(engines, blob),
      })),
    sample: (collection, from, signal) => index.read("sample", { collection, from }, signal),
    pagesOfCopies: (captures, signal) => index.read("pagesOfCopies", captures, signal),
    heldAmong: (captures, signal) => index.read("heldAmong", captures, signal),
    withdrawnAmong: (captures, signal) => index.read("withdrawnAmong", captures, signal),
    withdrawnOf: async (collection, hashes, signal) =>
      new Set(await index.read("withdrawnOf", { collection, hashes }, signal)),
  };
}

function createdAt({ createdSeconds, receivedAt }: CatalogBlob): string {
  return createdSeconds === undefined ? receivedAt : `${new Date(createdSeconds * 1_000).toISOString().slice(0, 19)}Z`;
}

function blobQueries(engines: Engines): BlobQueries {
  const { index } = engines;
  return {
    files: async (requested, signal) => {
      const { count, files } = await index.read("filesOfTime", requested, signal);
      const faultOf = (hash: string) => engines.integrity.damaged.find(hash)?.fault;
      return {
        count,
        files: files.map((blob) => ({ ...blob, createdAt: createdAt(blob), fault: faultOf(blob.hash) })),
      };
    },
    blob: async (collection, hash, signal, onShelf) => {
      const blob = await index.read("blob", { collection, hash, onShelf }, signal);
      return blob === undefined ? undefined : locatedInfoOf(engines, blob);
    },
    blobs: async (collection, { limit, after }, signal) => {
      const before =
        after === undefined ? undefined : await index.read("sequenceOf", { collection, hash: after }, signal);
      if (after !== undefined && before === undefined) return undefined;
      const found = await index.read("blobs", { collection, before, limit: limit + 1 }, signal);
      const page = found.slice(0, limit);
      return {
        blobs: await Promise.all(page.map((blob) => locatedInfoOf(engines, blob))),
        next: found.length > limit ? page.at(-1)?.hash : undefined,
      };
    },
  };
}
