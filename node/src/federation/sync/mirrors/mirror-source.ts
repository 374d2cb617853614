/** What the sync component needs to know about mirrors, and what it reports about their files. */
import type { CaptureLimits } from "../../../archive/services/file-selection.ts";
import type { MissingReason, Shortage, SyncTarget } from "../../../contract/reports/federation-reports.ts";
import type { TransferProgress } from "../../../contract/reports/transfer-progress.ts";
import type { CopyCounts } from "../replication/placement.ts";

/** An archive from which the files of a mirror may be copied. */
export interface FileSource {
  readonly peer: string;
  /** Its own name for the collection. */
  readonly collection: string;
}

/** A local collection that is filled from the owner and the holders: a mirror, or the collection of a rebuilt owner. */
export interface MirrorPlan extends CaptureLimits {
  readonly collection: string;
  /** Node id of the owner. This node's own id while it is rebuilt. */
  readonly owner: string;
  /** The owner and the known holders; of a dark copy only custodians. This node is ignored. Empty while suspended. */
  readonly sources: readonly FileSource[];
  /** Of a collection in a group: the owner, and the members at which it has placed it. */
  readonly placedAt?: readonly string[];
  /** The sources that have no room for the files that are assigned to them. */
  readonly full?: readonly string[];
  /** Copies only the files to which its revisit records refer. */
  readonly onlyOriginals?: boolean;
  /** The record's numbers of copies if the holders divide the files. Absent: every file is copied. */
  readonly copies?: CopyCounts | undefined;
  /** Whether copies beyond `copies.maxCopies` may be deleted. */
  readonly mayDeleteSurplus?: boolean | undefined;
  readonly maxBytesPerSecond?: number | undefined;
}

export interface MirrorSource {
  /** Called after each `onChange`. Only the targets whose settings differ restart. */
  readonly plans: () => readonly MirrorPlan[];
  /** Registers a listener for changes of the plans and of `versionOf`. */
  readonly onChange: (listener: () => void) => void;
  /**
   * The version of the record that is applied; `undefined` while no file may be copied, for example because a newer
   * record is known. A new version makes the mirror look for new files at once. Called often.
   */
  readonly versionOf: (collection: string) => number | undefined;
  /** Changes when the sources may give files that they have withheld: with the rules, withdrawals and custodians. */
  readonly restrictionsOf?: (collection: string) => string | undefined;
  /** Called before files are copied, with those of them that are refused, and those that an opening would expose. */
  readonly noteChecked?: (
    collection: string,
    hashes: readonly string[],
    exposed: ReadonlyMap<string, string>,
    guarded: readonly string[],
  ) => Promise<void>;
  /** Called when files find no room, and with `undefined` when that ends. */
  readonly noteShortage?: (collection: string, shortage: Shortage | undefined) => void;
  /**
   * Those of the hashes that the owner has signed as files of the collection, and has not withdrawn. No other file is
   * copied from anyone.
   */
  readonly signedFiles: (
    collection: string,
    hashes: readonly string[],
    signal: AbortSignal,
  ) => Promise<ReadonlySet<string>>;
}

/** The state of the files of a mirror, over all its sources. */
export interface MirrorFiles extends Pick<SyncTarget, "state" | "reason"> {
  /** Files that this archive should hold and lacks. */
  readonly missingFiles: number;
  readonly missingBytes: number;
  /** Files that are left to the other holders of a divided mirror. */
  readonly filesElsewhere: number;
  readonly sources: readonly {
    readonly peer: string;
    readonly state: SyncTarget["state"];
    readonly reason?: MissingReason | undefined;
  }[];
  /** Absent while nothing is transferred. */
  readonly progress?: TransferProgress | undefined;
}
