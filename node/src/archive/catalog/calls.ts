/** The interfaces of the catalog's threads. They use only plain data, which can be sent between threads. */

import { dataFiles } from "../../platform/config/data-files.ts";
import type { AttachedRecord } from "../captures/attached-records.ts";
import type { Shelf } from "../history/file-state.ts";
import type { HistoryReads } from "../history/history-table.ts";
import type { CaptureRow, Compression, DamagedRange } from "../warc/index.ts";
import type { HiddenCaptures } from "../withdrawals/hidden-captures.ts";
import type { AttachmentReads, FileAttachments } from "./attachments.ts";
import type { CatalogBlob, DigestCounts } from "./blob-row.ts";
import type { BlockReads } from "./blocks/block-reads.ts";
import type { CandidateReads } from "./candidate-collections.ts";
import type { AllTimesInput, CaptureTimesInput } from "./capture-times.ts";
import type { ConversionReads } from "./conversions.ts";
import type { FileCopyReads } from "./file-copies.ts";
import type { FilesByTime, FilesInput } from "./files-by-time.ts";
import type { FilesOnVolume, FilesOnVolumeInput } from "./files-on-volume.ts";
import type { FilesWithCapturesInput } from "./files-with-captures.ts";
import type { CatalogInventory, InventoryInput } from "./inventory.ts";
import type { Edit, JournalEntry, JournalLine, Withdrawal } from "./journal.ts";
import type { JournalPage, JournalPosition } from "./journal-page.ts";
import type { OriginalFilesInput } from "./original-files.ts";
import type { PolicyCopyReads } from "./policy-copies.ts";
import type { FoundIds, RecordIdReads } from "./record-ids.ts";
import type { RevisitCursor, RevisitsInput } from "./revisits.ts";
import type { CaptureName, SameCaptureReads } from "./same-captures.ts";
import type { CaptureRange, StoredCapture } from "./stored-capture.ts";
import type { TakedownReads } from "./takedown-index.ts";
import type { VariantsInput } from "./tracked-keys.ts";
import type { WithdrawnKeyReads } from "./withdrawn-keys.ts";

export interface CatalogFiles {
  readonly database: string;
  readonly journal: string;
}

export function catalogFiles(dataDir: string): CatalogFiles {
  const { catalog, journal } = dataFiles(dataDir);
  return { database: catalog, journal };
}

/** The result of parsing a file. */
export interface ParseResult {
  readonly format: "warc" | "arc" | "unknown";
  readonly compression: Compression;
  readonly records: number;
  readonly damaged: readonly DamagedRange[];
  /** Absent when reading ended early. */
  readonly digests: DigestCounts | undefined;
  /** Why reading ended early; captures found until then are in the index. */
  readonly reason: string | undefined;
  /** Reading ended at a limit of processor time or memory, and would do so again. */
  readonly isBeyondLimits?: boolean;
  /**
   * Date of the first record, in seconds since 1970; absent when reading ended early, or when the date cannot be read.
   */
  readonly createdSeconds?: number | undefined;
  /** Absent if there are none, or when reading ended early. */
  readonly attached?: readonly AttachedRecord[];
}

/** Which file keeps a name when the collection already has a different file of that name. */
export type SameName = "KeepLocal" | "KeepRemote";

export interface Commit {
  readonly entry: JournalEntry;
  /** Absent: both have the name. */
  readonly sameName?: SameName | undefined;
  /** Replaces the catalog entry of a file that previously could not be read to its end. */
  readonly isReadAgain?: boolean;
  readonly reading: ParseResult;
  /** The captures of a small file. */
  readonly rows?: readonly CaptureRow[];
  /** File of the captures (`capture-spool.ts`); absent when there are none, or when they are in `rows`. */
  readonly spool: string | undefined;
  readonly captures: number;
  /** Set when the entry is replayed from the journal: the offset after its line. */
  readonly journalEnd: number | undefined;
}

export interface NewReading extends Pick<Commit, "reading" | "spool" | "captures"> {
  /** Of the file's present entry. */
  readonly sequence: number;
  /** RFC 3339. */
  readonly readAt: string;
}

export interface Committed {
  readonly sequence: number;
  /** False when the collection already held the file. */
  readonly created: boolean;
}

export interface Withdraw {
  readonly withdrawal: Withdrawal;
  /** Set when the withdrawal is replayed from the journal: the offset after its line. */
  readonly journalEnd: number | undefined;
  /** The collection never held the file, and the withdrawal is recorded nevertheless. */
  readonly isUnknown?: boolean;
}

export interface WriteEdits {
  readonly edits: readonly Edit[];
  /** Set when the edits are replayed from the journal: the offset after their lines. */
  readonly journalEnd: number | undefined;
}

export interface EditsInput {
  readonly kind: string;
  /** Only those whose key begins with it. */
  readonly prefix?: string | undefined;
  /** Only those after this key, in list order. */
  readonly after?: string | undefined;
  readonly limit: number;
  /** By key; absent: ascending. */
  readonly descending?: boolean | undefined;
}

/** Identifies a peer's capture, to check whether this archive has or withdrew it. */
export interface CaptureOfPeer {
  readonly urlkey: string;
  /** 14 digits. */
  readonly timestamp?: string | undefined;
  /** Hash of the archive file that holds it; absent if the peer does not provide it. */
  readonly file?: string | undefined;
  /** Payload digest. It identifies a search hit that was sent only to be ranked, without file and time. */
  readonly digest?: string | undefined;
}

/** A peer's capture in a stored or withdrawn file. A capture that was in several files has one entry for each. */
export interface LocalCapture {
  /** Its index in the input list. */
  readonly place: number;
  readonly collection: string;
  readonly hash: string;
}

/** The catalog's record of a file that was withdrawn from a collection. */
export interface WithdrawnFile {
  readonly sequence: number;
  readonly collection: string;
  readonly hash: string;
  /** RFC 3339. */
  readonly withdrawnAt: string;
  /** `withdrawnAt` is only the latest possible time. */
  readonly isDateUnknown?: boolean;
}

/** A page of a collection's files in the order of their commits. */
export interface CatalogChanges {
  /** Identifies the numbering. In another epoch, the same sequence numbers refer to other files. */
  readonly epoch: string;
  /** The highest sequence number ever assigned, across all collections. */
  readonly lastSequence: number;
  /** Files and withdrawals. Only the first `limit` entries of both lists together are complete; ignore the rest. */
  readonly items: readonly CatalogBlob[];
  readonly withdrawn: readonly WithdrawnFile[];
}

export interface UnappliedLine extends JournalLine {
  /** A later line withdraws the file. */
  readonly isSuperseded: boolean;
}

// A type, not an interface: it must fit the index signature of the calls.
export type CatalogWrites = {
  readonly open: () => void;
  /** Stores all of these files or none, in one transaction. */
  readonly commitAll: (inputs: readonly Commit[]) => readonly Committed[];
  /** Adds files that are already in the journal, in its order and in one transaction. */
  readonly restore: (inputs: readonly Commit[]) => readonly Committed[];
  /**
   * Removes a file from a collection, with its captures.
   *
   * @returns the sequence of the withdrawal; `undefined` when the collection does not hold the file
   */
  readonly withdraw: (input: Withdraw) => number | undefined;
  /** Replaces the captures of a file, without a journal line. @returns its new sequence; `undefined` if the entry is gone */
  readonly replaceReading: (input: NewReading) => number | undefined;
  /** For files that an earlier release has indexed. */
  readonly attach: (files: readonly FileAttachments[]) => void;
  readonly identify: (found: FoundIds) => void;
  /** One step. @returns false if there was nothing to do */
  readonly extendTakedownIndex: () => boolean;
  /** One short step of counting the blocks of captures. @returns whether all are counted */
  readonly countBlocks: () => boolean;
  /** Stores all of these values or none. */
  readonly edit: (input: WriteEdits) => void;
  /** Journal lines that are not in the catalog yet, at most `limit`, and fewer if they are long. */
  readonly unread: (limit: number) => readonly UnappliedLine[];
  /** Skips the line that ends at this offset, because its file is missing or the line is unreadable. */
  readonly skip: (journalEnd: number) => void;
  /** Appends lines from another journal, of which this one is a prefix. `unread` then returns them. */
  readonly follow: (input: JournalLines) => void;
  /** @returns the values that were stored */
  readonly restate: (input: Restatement) => readonly Edit[];
};

/** Lines that repeat what the catalog knows, for a journal that has lost it. */
export interface Restatement {
  readonly lines: readonly (JournalEntry | Withdrawal | Edit)[];
  /** The catalog's offset when they were read. A line is left out if a later one has the same subject. */
  readonly since: number;
}

/** Complete journal lines, exactly as stored. */
export interface JournalLines {
  /** Position before the first. */
  readonly start: number;
  readonly lines: Uint8Array;
}

/** A file in one of the collections that hold it. */
export interface HeldFile {
  readonly collection: string;
  readonly hash: string;
  readonly size: number;
  readonly filename: string | undefined;
}

/** The row after which a scan continues. */
export interface ScanPosition {
  readonly urlkey: string;
  readonly timestamp: number;
  readonly id: number;
}

export interface ScanInput {
  readonly collection: string;
  readonly range: CaptureRange;
  readonly after: ScanPosition | undefined;
  readonly limit: number;
}

export interface ScanBatch {
  readonly captures: readonly StoredCapture[];
  /** Absent at the end. */
  readonly next: ScanPosition | undefined;
}

export interface PeriodInput extends Omit<ScanInput, "limit"> {
  /** It may read as many captures as this many calls of `scan` pass. */
  readonly calls: number;
}

export interface PeriodIds {
  /** In the order of the range. */
  readonly ids: Float64Array;
  /** The newest file. Later ones may get the ids of withdrawn captures. */
  readonly lastFile: number;
}

/** How many files a collection holds. */
export interface FileCount {
  readonly collection: string;
  readonly files: number;
}

/** Sums over the files of a collection. */
export interface CatalogTotals extends FileCount {
  readonly captures: number;
  readonly bytes: number;
  /** Of the oldest and the newest capture, 14 digits; absent when none has a date. */
  readonly firstTime: string | undefined;
  readonly lastTime: string | undefined;
}

export type JournalReads = {
  /** The end of the durably committed lines. */
  readonly journalPlace: () => JournalPosition;
  /** See `journalPage`. */
  readonly journalPage: (input: {
    readonly after: JournalPosition;
    readonly maxBytes: number;
  }) => JournalPage | undefined;
};

export type CatalogReads = JournalReads &
  HistoryReads &
  TakedownReads &
  WithdrawnKeyReads &
  BlockReads &
  PolicyCopyReads &
  CandidateReads & {
    readonly edit: (input: Pick<Edit, "kind" | "key">) => Edit | undefined;
    readonly edits: (input: EditsInput) => readonly Edit[];
    readonly scan: (input: ScanInput) => ScanBatch;
    /** All that is left of a scan for a period, from the files of that period. `undefined` if that would cost too much. */
    readonly periodIds: (input: PeriodInput) => PeriodIds | undefined;
    readonly filesOnVolume: (input: FilesOnVolumeInput) => FilesOnVolume;
    readonly allTimes: (input: AllTimesInput) => Float64Array;
    readonly captureTimes: (input: CaptureTimesInput) => readonly (readonly number[])[];
    readonly blob: (input: {
      readonly onShelf?: Shelf | undefined;
      readonly collection: string;
      readonly hash: string;
    }) => CatalogBlob | undefined;
    /** Newest first, before a sequence. */
    readonly blobs: (input: {
      readonly collection: string;
      readonly before: number | undefined;
      readonly limit: number;
    }) => readonly CatalogBlob[];
    /** The newest 100 files of that name. */
    readonly blobsNamed: (input: { readonly collection: string; readonly filename: string }) => readonly CatalogBlob[];
    /** The sequence that a file of the collection has, or had before it was withdrawn; `undefined` when that is not known. */
    readonly sequenceOf: (input: { readonly collection: string; readonly hash: string }) => number | undefined;
    /** Oldest first, after a sequence, of all collections. */
    readonly blobsAfter: (input: { readonly sequence: number; readonly limit: number }) => readonly CatalogBlob[];
    /** The same with only the hashes and sizes, which is several times faster. */
    readonly sizesAfter: (input: {
      readonly sequence: number;
      readonly limit: number;
    }) => readonly Pick<CatalogBlob, "sequence" | "hash" | "size">[];
    /** The files whose hashes sort after `after`, up to and including `last`, in that order and each only once. */
    readonly sizesByHash: (input: {
      readonly after: string;
      readonly last: string;
      readonly limit: number;
    }) => readonly Pick<CatalogBlob, "hash" | "size">[];
    /** The same for the files that were not read to their end, unless they are beyond the limits. */
    readonly unfinishedAfter: (input: { readonly sequence: number; readonly limit: number }) => readonly CatalogBlob[];
    /** Captures of one file in stored order, from a capture on. */
    readonly blobCaptures: (input: {
      readonly sequence: number;
      readonly skip: number;
      readonly limit: number;
    }) => readonly StoredCapture[];
    /** The last withdrawal of a file that the collection does not hold. */
    readonly withdrawn: (input: { readonly collection: string; readonly hash: string }) => WithdrawnFile | undefined;
    /** Those of these hashes that were withdrawn from the collection and not ingested again. */
    readonly withdrawnOf: (input: {
      readonly collection: string;
      readonly hashes: readonly string[];
    }) => readonly string[];
    /**
     * The captures that were withdrawn from any collection, with their files. Files that were ingested again do not
     * count.
     */
    readonly heldAmong: (captures: readonly CaptureOfPeer[]) => readonly LocalCapture[];
    readonly withdrawnAmong: (captures: readonly CaptureOfPeer[]) => readonly LocalCapture[];
    /** When a file with a capture of this key was last withdrawn from one of these collections, RFC 3339. */
    readonly keyWithdrawn: (query: {
      readonly collections: readonly string[];
      readonly urlkey: string;
    }) => WithdrawnFile | undefined;
    /** Whether a file that was withdrawn from the collection had a capture in this range. Times have 14 digits. */
    readonly hadCapture: (
      range: Readonly<Record<"collection" | "keyFrom" | "keyTo" | "timeFrom" | "timeTo", string>>,
    ) => boolean;
    /** The last file that was withdrawn from the collection, even if it is held again. */
    readonly lastWithdrawn: (collection: string) => WithdrawnFile | undefined;
    /** Whether it was withdrawn from any collection, and is not held there again. */
    readonly wasWithdrawn: (hash: string) => boolean;
    /** Withdrawals after a sequence, ascending, of all collections; `blob`: the sequence that the file had. */
    readonly withdrawnAfter: (input: {
      readonly sequence: number;
      readonly limit: number;
    }) => readonly { readonly sequence: number; readonly blob: number; readonly hash: string }[];
    readonly holds: (hash: string) => boolean;
    /** One entry for each collection that holds the file. */
    readonly holders: (hash: string) => readonly CatalogBlob[];
    readonly filesOf: (hashes: readonly string[]) => readonly HeldFile[];
    readonly filesOfTime: (input: FilesInput) => FilesByTime;
    /** Those of these files that have captures in any of these ranges. */
    readonly filesWithCaptures: (input: FilesWithCapturesInput) => readonly string[];
    readonly filesThatMayHave: (input: FilesWithCapturesInput) => readonly string[];
    readonly filesEverWith: (input: VariantsInput) => readonly string[];
    readonly storedVariants: (input: VariantsInput) => readonly HiddenCaptures[];
    readonly formerCaptures: SameCaptureReads["formerCaptures"];
    readonly sameCaptures: SameCaptureReads["sameCaptures"];
    /** The hashes of the other files that have one of these captures or this name, in that order. */
    readonly similarFiles: (input: {
      readonly collection: string;
      readonly onShelf: Shelf | undefined;
      readonly hash: string;
      readonly filename: string | undefined;
      readonly captures: readonly CaptureName[];
    }) => readonly string[];
    readonly fileAges: FileCopyReads["fileAges"];
    readonly hasOrphans: RecordIdReads["hasOrphans"];
    readonly unidentified: RecordIdReads["unidentified"];
    readonly nextUnidentified: RecordIdReads["nextUnidentified"];
    readonly forgottenFiles: RecordIdReads["forgottenFiles"];
    readonly hasDoubted: RecordIdReads["hasDoubted"];
    readonly isSettled: RecordIdReads["isSettled"];
    readonly orphansIn: RecordIdReads["orphansIn"];
    readonly filesWithOrphans: RecordIdReads["filesWithOrphans"];
    readonly attachmentsOf: AttachmentReads["attachmentsOf"];
    readonly attachmentsWithTrash: AttachmentReads["attachmentsWithTrash"];
    readonly attachedRanges: AttachmentReads["attachedRanges"];
    readonly hasConversions: ConversionReads["hasConversions"];
    readonly hiddenConversions: ConversionReads["hiddenConversions"];
    readonly hasUntoldAttachments: AttachmentReads["hasUntoldAttachments"];
    readonly filesWithAttached: AttachmentReads["filesWithAttached"];
    readonly pagesOfCopies: AttachmentReads["pagesOfCopies"];
    readonly unexamined: AttachmentReads["unexamined"];
    readonly unread: AttachmentReads["unread"];
    readonly countUnread: AttachmentReads["countUnread"];
    /** The revisits of a collection in the order of their ids. A page may be empty although more follow. */
    readonly revisits: (input: RevisitsInput) => {
      readonly captures: readonly StoredCapture[];
      readonly next: RevisitCursor | undefined;
    };
    /** Those of the captures with these ids that the collection lists. */
    readonly capturesOf: (input: {
      readonly collection: string;
      readonly ids: readonly number[];
      /** Leaves out the captures of later files. */
      readonly lastFile?: number;
    }) => readonly StoredCapture[];
    readonly originalFiles: (input: OriginalFilesInput) => readonly (string | undefined)[];
    /** The first file of a collection whose hash is at least `from`. */
    readonly sample: (input: { readonly collection: string; readonly from: string }) => CatalogBlob | undefined;
    /** Those of these hashes that the collection holds. */
    readonly heldOf: (input: { readonly collection: string; readonly hashes: readonly string[] }) => readonly string[];
    /** Files added to or withdrawn from one collection after a sequence number, oldest first. */
    readonly changes: (input: {
      readonly collection: string;
      readonly after: number;
      readonly limit: number;
    }) => CatalogChanges;
    /** A compact list of the files added to and withdrawn from a collection after a sequence number. */
    readonly inventory: (input: InventoryInput) => CatalogInventory;
    /** Those of these collections that hold a file after a sequence. */
    readonly withFilesAfter: (input: {
      readonly collections: readonly string[];
      readonly sequence: number;
      /** Later files do not count. */
      readonly last?: number;
    }) => readonly string[];
    /** The collections that hold the files with these sequences. */
    readonly withFiles: (input: { readonly sequences: readonly number[] }) => readonly string[];
    /** The highest sequence of a file that is held; 0 when there is none. */
    readonly lastSequence: () => number;
    readonly count: () => { readonly blobs: number; readonly captures: number };
    /** Of all collections. A file counts once for each collection that has it. */
    readonly storedTotal: () => { readonly files: number; readonly bytes: number };
    readonly namesWithFiles: () => readonly string[];
    /** One entry per non-empty collection. */
    readonly totals: () => readonly CatalogTotals[];
    /** The size of its files. */
    readonly bytes: (collection: string) => number;
    readonly bytesAmong: (collections: readonly string[]) => number;
    /** Whether the collection has a file of this size. */
    readonly hasSize: (input: { readonly collection: string; readonly sizeBytes: number }) => boolean;
  };
