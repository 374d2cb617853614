/**
 * The interface of the archive for its users: the HTTP routes, sync and federated search. They depend on these types
 * only. Hashes are 64 lower-case hex digits, timestamps are 14 digits in UTC, and every call ends when its signal
 * aborts.
 */

import type { SelectedSite } from "../contract/collections/site-address.ts";
import type { PageCapture } from "./captures/attached-records.ts";
import type { OriginService } from "./captures/captured-origins.ts";
import type { CatalogBlob } from "./catalog/blob-row.ts";
import type { CaptureOfPeer, HeldFile, LocalCapture, SameName } from "./catalog/calls.ts";
import type { FilesInput } from "./catalog/files-by-time.ts";
import type { CatalogInventory } from "./catalog/inventory.ts";
import type { ChecksumThread } from "./checksums/checksums.ts";
import type { InheritedRules } from "./collections/collection-history.ts";
import type { CollectionList } from "./collections/collection-list.ts";
import type { TotalsService } from "./collections/collection-totals.ts";
import type { HiddenCollections } from "./collections/hidden-collections.ts";
import type { MirrorStates } from "./collections/mirror-states.ts";
import type { NameCheck } from "./collections/new-collection.ts";
import type { LacksFiles } from "./collections/partial-mirrors.ts";
import type { SiteHistories } from "./collections/site-histories.ts";
import type { SiteRecords } from "./collections/site-records.ts";
import type { PolicyCopies } from "./copies/policy-copies.ts";
import type { EditService } from "./edits/edits.ts";
import type { Tags } from "./edits/tags.ts";
import type { ComparedFiles } from "./erasure/compared-files.ts";
import type { ErasureStore } from "./erasure/erasure-store.ts";
import type { PageFiles } from "./erasure/page-files.ts";
import type { FileHistory } from "./history/file-history.ts";
import type { Shelf } from "./history/file-state.ts";
import type { InPlaceReceipt, InPlaceRequest } from "./ingest/ingest-in-place.ts";
import type { FinishedFile, IngestReceipt, IngestRequest } from "./ingest/ingest-service.ts";
import type { SmallFile, SmallFilesRequest, SmallOutcome } from "./ingest/ingest-small-files.ts";
import type { WaczReceipt } from "./ingest/ingest-wacz.ts";
import type { NewFile } from "./ingest/new-file.ts";
import type { Room } from "./ingest/room.ts";
import type { FileFault } from "./integrity/damaged-files.ts";
import type { JournalFixity } from "./journal-fixity/journal-fixity.ts";
import type { InPlaceFiles } from "./locations/in-place/in-place-files.ts";
import type { SiteFile } from "./locations/in-place/place.ts";
import type { MemberState } from "./replica/member-state.ts";
import type { CaptureTextService } from "./services/capture-text-service.ts";
import type { CdxService } from "./services/cdx-service.ts";
import type { ExportService } from "./services/export-service.ts";
import type { FileIndexService } from "./services/file-index.ts";
import type { FileSelectionService } from "./services/file-selection.ts";
import type { HeldCaptureService } from "./services/held-captures.ts";
import type { JournalService } from "./services/journal-service.ts";
import type { MissingResourceService } from "./services/missing-resources.ts";
import type { OffloadService } from "./services/offload-service.ts";
import type { OmissionService } from "./services/omission-service.ts";
import type { PageService } from "./services/page-service.ts";
import type {
  CaptureListService,
  CaptureRecords,
  FileCaptureService,
  OriginalSources,
  RawCaptureService,
} from "./services/raw-capture-service.ts";
import type { HollowRevisitService, OriginalService } from "./services/revisit-service.ts";
import type { LeafSearchService, SearchService } from "./services/search-services.ts";
import type { SiteListService } from "./services/site-list.ts";
import type { StoredFiles } from "./services/stored-files.ts";
import type { WatchService } from "./services/watch-service.ts";
import type { PageWithdrawalService, WithdrawalService } from "./services/withdrawal-service.ts";
import type { AppearanceService } from "./settings/appearance-fields.ts";
import type { InvitationStore } from "./settings/invitation-store.ts";
import type { PeerMarks } from "./settings/peer-marks.ts";
import type { Settings } from "./settings/settings.ts";
import type { Trash } from "./trash-and-expiry/trash.ts";
import type { Trials } from "./trials/trials.ts";

export type UploadOptions = Omit<IngestRequest, "onlySound" | "sameName">;

export type { WaczReceipt };

export type BlobState = "captured" | "searchable" | "failed";

/** A file's catalog entry and the state of its full-text indexing. */
export interface BlobInfo extends Omit<CatalogBlob, "sequence" | "collection" | "createdSeconds"> {
  readonly state: BlobState;
  /** The source at which the file stays; absent if the archive has its own copy. Only `BlobQueries` set it. */
  readonly inPlaceAt?: string;
  /** Human-readable reason why it `failed`, or why a `captured` file does not become searchable; absent otherwise. */
  readonly reason: string | undefined;
  /** Set while the stored bytes are missing or damaged. The state is then `failed`. */
  readonly fault?: FileFault;
  /** Time of the first record, in epoch seconds; absent if unknown. */
  readonly createdSeconds?: number | undefined;
}

/** The one write path (`ingest/ingest-service.ts`). Throws `IngestError`. */
export interface UploadService {
  /**
   * Stores an archive file, or the archive files inside a WACZ file; the format is detected from the first bytes
   * (`ingest/uploads.ts`). Throws if no file of a WACZ file is accepted.
   */
  readonly upload: (
    body: AsyncIterable<Uint8Array>,
    options: UploadOptions,
    signal: AbortSignal,
  ) => Promise<IngestReceipt | WaczReceipt>;
}

/** The same write path for files that are on the volume already. */
export interface IntakeService {
  /**
   * Moves a flushed file, whose hash was computed from its bytes, into the archive. Durable when it returns. Throws
   * `IngestError` or `StorageError`, in which case the file may be gone.
   */
  take(
    file: FinishedFile,
    options: Pick<UploadOptions, "collection" | "filename"> &
      Partial<Pick<UploadOptions, "sizeBytes" | "sha256" | "origin" | "isExempt">> & {
        /** RFC 3339. Default: now. */
        readonly receivedAt?: string;
        /** Reject the file with `UNSOUND` if a record is damaged or does not match its declared digest. */
        readonly onlySound?: boolean;
        /** Which file keeps the name if a different file of the collection has it; absent: both. */
        readonly sameName?: SameName | undefined;
        /** Accept the file even if it was withdrawn from the collection. Otherwise that fails with `WITHDRAWN`. */
        readonly again?: boolean;
        /** The same only if it is still freed when it is stored, so that a takedown until then refuses it. */
        readonly evenIfFreed?: boolean;
      },
  ): Promise<IngestReceipt>;
  /** Stores the archive files inside a WACZ file on the volume, and leaves that file in place. Throws like `upload`. */
  ingestWacz(file: FinishedFile, options: UploadOptions, signal: AbortSignal): Promise<WaczReceipt>;
  /** Indexes a file of a source, which stays where it is. Throws like `upload`. */
  takeInPlace(file: SiteFile, request: InPlaceRequest, signal: AbortSignal): Promise<InPlaceReceipt>;
  /**
   * Stores a batch of small files whose hashes were computed from their bytes. The accepted ones are durable when it
   * returns. Throws `StorageError`.
   *
   * @returns the outcome for each file, by its hash
   */
  ingestSmallFiles(files: readonly SmallFile[], request: SmallFilesRequest): Promise<ReadonlyMap<string, SmallOutcome>>;
  /**
   * Adds a file of one collection to another, even if it was withdrawn there. Its bytes are not copied. Throws
   * `StorageError`.
   *
   * @returns false if `from` does not hold it
   */
  addStored(file: { readonly hash: string; readonly from: string; readonly to: string }): Promise<boolean>;
  /**
   * Throws `StorageError` unless the volume has this many bytes free in addition to the reserve.
   *
   * @param file - of which they are a part. Its quota is checked too
   */
  checkRoom(bytes: number, file?: NewFile): Promise<void>;
  readonly room: Pick<Room, "quotaOf" | "quotaLeft" | "bytesOf" | "forCopies">;
}

/** A file as listed for bulk downloads. */
export interface ListedFile
  extends Pick<CatalogBlob, "collection" | "hash" | "filename" | "size" | "format" | "compression"> {
  /** Time of the first record, or else when the file was received; RFC 3339. */
  readonly createdAt: string;
  readonly fault?: FileFault | undefined;
}

export interface BlobQueries {
  /** Files of several collections, oldest first, and their total number. */
  files(
    query: FilesInput,
    signal: AbortSignal,
  ): Promise<{ readonly count: number; readonly files: readonly ListedFile[] }>;
  blob(collection: string, hash: string, signal: AbortSignal, onShelf?: Shelf): Promise<BlobInfo | undefined>;
  /**
   * Newest first; `after` is the `next` of the previous page: a hash, since sequences differ between members.
   *
   * @returns `undefined` when this member never had that file
   */
  blobs(
    collection: string,
    page: { readonly limit: number; readonly after: string | undefined },
    signal: AbortSignal,
  ): Promise<{ readonly blobs: readonly BlobInfo[]; readonly next: string | undefined } | undefined>;
}

/** A page of a collection's files in the order in which they were added. */
export interface BlobChanges {
  /** Identifies the numbering of changes. See `FeedEpochs`. */
  readonly epoch: string;
  readonly blobs: readonly (BlobInfo & { readonly sequence: number })[];
  /** Files that were withdrawn. Together with the items above they are in the order of their sequence numbers. */
  readonly withdrawn: readonly { readonly sequence: number; readonly hash: string }[];
  /** Where the next page begins. */
  readonly next: number;
  readonly more: boolean;
}

export type * from "./services/archive-outcomes.ts";
export type { JournalLines, JournalPage, JournalPosition, JournalService } from "./services/journal-service.ts";
export type * from "./services/raw-capture-service.ts";
export type * from "./services/search-services.ts";
export type * from "./services/view.ts";
export type { CaptureOfPeer, HeldFile, OffloadService, SmallOutcome, StoredFiles, WithdrawalService };

/** What the archive holds, for nodes that copy it. `changes`, `inventory` and `heldOf` omit missing and damaged files. */
export interface HoldingQueries {
  /**
   * Oldest first. Has no `blobs` if the list up to `after` is not the one that the caller read in `epoch`.
   */
  changes(
    collection: string,
    page: {
      readonly after: number;
      readonly limit: number;
      readonly epoch?: string | undefined;
      /** Lists missing and damaged files too. The epoch then does not depend on them. */
      readonly withDamaged?: boolean;
    },
    signal: AbortSignal,
  ): Promise<BlobChanges | { readonly epoch: string; readonly blobs: undefined }>;
  /** The highest sequence of a file that is held; 0 when there is none. */
  lastSequence(signal: AbortSignal): Promise<number>;
  /** Resolves when the next file is committed, withdrawn, lost or repaired. */
  nextChange(): Promise<void>;
  /** The files added and withdrawn after a sequence. */
  inventory(
    collection: string,
    after: number,
    signal: AbortSignal,
    page?: { readonly limit: number; readonly withDamaged: boolean },
  ): Promise<CatalogInventory>;
  /** The files of these hashes, one entry for each collection that holds one. */
  filesOf(hashes: readonly string[], signal: AbortSignal): Promise<readonly HeldFile[]>;
  /** One entry for each collection that holds the file. */
  holders(
    hash: string,
    signal: AbortSignal,
  ): Promise<readonly { readonly collection: string; readonly blob: BlobInfo }[]>;
  /** The first file of the collection at or after a hash, in hash order. A random hash gives a random file. */
  sample(
    collection: string,
    from: string,
    signal: AbortSignal,
  ): Promise<{ readonly hash: string; readonly size: number } | undefined>;
  /** Those of these hashes that the collection holds. */
  heldOf(collection: string, hashes: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>>;
  /** For each capture, the pages to which it is attached, if this archive has or had the same record. */
  pagesOfCopies(captures: readonly CaptureOfPeer[], signal: AbortSignal): Promise<readonly (readonly PageCapture[])[]>;
  /** Those captures whose file any collection holds. Captures without a file are matched by key and time or digest. */
  heldAmong(captures: readonly CaptureOfPeer[], signal: AbortSignal): Promise<readonly LocalCapture[]>;
  /** Those captures that were withdrawn from any collection, with their files. Without file and time, the key counts. */
  withdrawnAmong(captures: readonly CaptureOfPeer[], signal: AbortSignal): Promise<readonly LocalCapture[]>;
  /** Those of these hashes that were withdrawn from the collection and are not held again. */
  withdrawnOf(collection: string, hashes: readonly string[], signal: AbortSignal): Promise<ReadonlySet<string>>;
}

/** Stored files, exactly as received. */
export interface BlobContents {
  /** All bytes of a small file that some collection holds. Throws `StorageError`, also if the file is damaged. */
  whole(file: Pick<HeldFile, "hash" | "size">): Promise<Uint8Array>;
  /**
   * Bytes of a blob that the collection holds; `undefined` when it does not. A chunk is valid until the next one is requested.
   *
   * @param range - inclusive offsets; absent: all
   * @param options - `isUncached`: the bytes come from the storage, as a proof that it has them
   * @throws {StorageError} if the file is missing or damaged: here, or before the last chunk
   */
  read(
    collection: string,
    hash: string,
    range: { readonly start: number; readonly end: number } | undefined,
    signal: AbortSignal,
    options?: { readonly isUncached: boolean },
  ): Promise<AsyncIterable<Uint8Array> | undefined>;
}

export interface PackageSelection {
  readonly collection: string;
  /** Absent: all sites. */
  readonly site: SelectedSite | undefined;
  /** Inclusive, 14 digits. */
  readonly from: string | undefined;
  readonly to: string | undefined;
}

export interface PackageService {
  /**
   * The whole collection as a streamed WACZ file (`wacz-export.ts`).
   *
   * @param check - gets the hash of each file before it is added, and ends the export by throwing
   */
  wacz(
    collection: string,
    sources: OriginalSources,
    signal: AbortSignal,
    check?: (hash: string) => Promise<void>,
  ): AsyncIterable<Uint8Array>;
  /**
   * The visible captures of a site or a period, and what they need, as a streamed WACZ file (`site-package.ts`).
   *
   * @throws {ReplayError} `NOTHING_SELECTED`, `SELECTION_TOO_LARGE`
   */
  ofSelection(
    selection: PackageSelection,
    sources: OriginalSources,
    signal: AbortSignal,
  ): Promise<AsyncGenerator<Uint8Array, void>>;
}

/** They read any collection that they are told to. Requests reach them through a `Reader` (`reader.ts`). */
export interface CaptureServices {
  readonly cdx: CdxService;
  readonly captures: RawCaptureService;
  readonly texts: CaptureTextService;
  readonly captureLists: CaptureListService;
  readonly captureRecords: CaptureRecords;
  readonly heldCaptures: HeldCaptureService;
  readonly exports: ExportService;
  readonly watches: WatchService;
  readonly fileCaptures: FileCaptureService;
  readonly origins: OriginService;
  readonly siteList: SiteListService;
  readonly missingResources: MissingResourceService;
  readonly search: SearchService;
  readonly leaf: LeafSearchService;
}

/** All services of the archive. */
export interface ArchiveServices extends CaptureServices {
  readonly omissions: OmissionService;
  readonly uploads: UploadService;
  readonly intake: IntakeService;
  readonly stored: StoredFiles;
  readonly inPlace: InPlaceFiles;
  readonly offloads: OffloadService;
  readonly tags: Tags;
  readonly withdrawals: WithdrawalService;
  readonly history: FileHistory;
  readonly policyCopies: PolicyCopies;
  readonly trash: Trash;
  readonly trials: Trials;
  readonly erasureStore: ErasureStore;
  readonly pageFiles: PageFiles;
  readonly comparedFiles: ComparedFiles;
  readonly withdrawnPages: PageWithdrawalService;
  readonly journal: JournalService;
  readonly journalFixity: JournalFixity;
  /** `undefined` while it is unknown. */
  readonly memberState: () => MemberState | undefined;
  readonly edits: EditService;
  readonly blobs: BlobQueries;
  readonly collections: TotalsService;
  readonly settings: Settings;
  readonly appearance: AppearanceService;
  readonly peerMarks: PeerMarks;
  readonly invitationStore: InvitationStore;
  readonly collectionList: CollectionList;
  readonly nameConflictOf: NameCheck;
  readonly hiddenCollections: HiddenCollections;
  readonly inheritedRules: InheritedRules;
  readonly mirrorStates: MirrorStates;
  readonly lacksFiles: LacksFiles;
  readonly contents: BlobContents;
  readonly checksums: ChecksumThread;
  readonly packages: PackageService;
  readonly holdings: HoldingQueries;
  readonly pages: PageService;
  readonly fileSelection: FileSelectionService;
  readonly originals: OriginalService;
  readonly hollowRevisits: HollowRevisitService;
  readonly fileIndex: FileIndexService;
  readonly siteRecords: SiteRecords;
  readonly siteHistories: SiteHistories;
  /** Those of these collections that have files whose text is still to be indexed. */
  readonly pendingText: (collections: readonly string[], signal: AbortSignal) => Promise<readonly string[]>;
}
