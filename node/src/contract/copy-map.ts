/**
 * The copy map: how many verified copies the files of a collection have, and which archives hold them. A copy counts if
 * its holder is trusted, responds, and has checked the bytes against the hash recently.
 */
import Type, { type Static } from "typebox";

/** A copy counts for this long after its holder has verified it: the scrub period, and time to finish a pass. */
export const VERIFICATION_VALID_DAYS = 45;

export const COPY_STATES = {
  Unknown: "the copies have not been counted yet",
  NoMinimum: "no number of copies is set",
  Enough: "every file has the minimum number of verified copies",
  Unverified: "some files have enough copies only with those of older releases, which report no verification",
  TooFew: "some files have fewer verified copies than the minimum",
  Unattainable: "there are fewer known holders than the minimum number of copies",
} as const;
export type CopyState = keyof typeof COPY_STATES;

const Count = Type.Integer({ minimum: 0 });

/** For status documents and metrics. It has no times, so it is constant while nothing changes. */
export const CopySummarySchema = Type.Object({
  /** The local name. */
  collection: Type.String({ maxLength: 63 }),
  /** `Unattainable` takes precedence over `TooFew`. The counts below are absent until they are known. */
  state: Type.Unsafe<CopyState>({ type: "string", enum: Object.keys(COPY_STATES) }),
  /** The collection is a mirror. Too few copies are then reported by its owner, not by this archive. */
  isMirror: Type.Boolean(),
  minCopies: Type.Optional(Count),
  targetCopies: Type.Optional(Count),
  /** Trusted archives that keep the collection, including this one and those that do not respond. */
  holders: Type.Optional(Count),
  files: Type.Optional(Count),
  bytes: Type.Optional(Count),
  /** The number of verified copies that every file has. Absent if there are no files. */
  fewestCopies: Type.Optional(Count),
  /** Files with fewer verified copies than `minCopies`; without that setting, files with none. */
  filesAtRisk: Type.Optional(Count),
  bytesAtRisk: Type.Optional(Count),
});
export type CopySummary = Static<typeof CopySummarySchema>;

export interface FileCount {
  readonly files: number;
  readonly bytes: number;
}

/** The files that have exactly this number of copies. */
export interface CopyLevel extends FileCount {
  readonly copies: number;
}

export const HOLDER_STATES = {
  current: "its list is up to date, and its verified copies count",
  reading: "its list is being read; its copies count when that is done",
  unverified: "it runs an older release, which lists files but reports no verification",
  unproven: "it fails or avoids audits, so its copies do not count",
  unreachable: "it does not respond, so its copies do not count",
  refused: "it no longer has the collection, or does not show its list to this archive",
  unadmitted: "it is trusted, but may not hold the collection, and does not confirm its copies",
  untrusted: "this archive does not trust it",
} as const;
export type HolderState = keyof typeof HOLDER_STATES;

/** The latest run of "Verify now" at one holder. Times are RFC 3339. */
export interface VerificationProgress {
  /** `waiting`: the holder verifies another collection, or limits how often peers can start a run. */
  readonly state: "waiting" | "running" | "done" | "failed";
  readonly requestedAt: string;
  /** While it is `waiting` because of the limit. */
  readonly startsAt?: string | undefined;
  readonly finishedAt?: string | undefined;
  readonly checked: FileCount;
  readonly total: FileCount;
  /** Files that this run found missing or damaged. They may have been repaired since. */
  readonly damagedFiles: number;
}

/** Random samples of the collection's files, for which this archive asked the holder to prove that it has the bytes. */
export interface HolderAudits {
  /** Files whose last audit passed, within `VERIFICATION_VALID_DAYS`. */
  readonly confirmed: FileCount;
  /** Files whose last audit failed. They do not count as copies. */
  readonly failedFiles: number;
  readonly lastAuditAt?: string | undefined;
}

/** Counts are the last known ones, whatever the state. Times are RFC 3339. */
export interface CopyHolder {
  readonly nodeId: string;
  /** For display. It may come from the peer. */
  readonly name: string;
  readonly isSelf: boolean;
  /** It owns the collection, which the others mirror. */
  readonly isOwner: boolean;
  /** Its own name for the collection, once known. */
  readonly collection?: string | undefined;
  readonly state: HolderState;
  /** The files that it says it holds. */
  readonly claimed: FileCount;
  /** Those of them that it has verified within `VERIFICATION_VALID_DAYS`. */
  readonly verified: FileCount;
  /** Files that it should have, and found missing or damaged. */
  readonly damaged: FileCount;
  /** Absent for this archive. */
  readonly audits?: HolderAudits | undefined;
  /** Absent for this archive, and before the first response. */
  readonly lastContactAt?: string | undefined;
  /** When it last verified any file. */
  readonly lastVerifiedAt?: string | undefined;
  /** It has verified every file that it holds at or after this time. */
  readonly allVerifiedSince?: string | undefined;
  readonly verification?: VerificationProgress | undefined;
}

/** Whether its verification is still to end. The progress of a holder that does not respond is unknown. */
export function isVerifying({ state, verification }: CopyHolder): boolean {
  const isOpen = verification?.state === "waiting" || verification?.state === "running";
  return isOpen && (state === "current" || state === "reading");
}

/** How far an index-only mirror is. With no missing files, it covers all that this version of the record lists. */
export interface IndexProgress {
  readonly version: number;
  readonly files: number;
  readonly missingFiles: number;
}

/** An archive with an index-only mirror. It has no copy. The counts are its own, and absent while it has none. */
export interface CopyIndex extends Partial<IndexProgress> {
  readonly nodeId: string;
  /** For display. It may come from the peer. */
  readonly name: string;
  readonly isSelf: boolean;
  /** Its own name for the collection. */
  readonly collection: string;
  readonly isReachable: boolean;
}

export interface CopyMap {
  readonly summary: CopySummary;
  /** RFC 3339. */
  readonly computedAt: string;
  /** For a mirror: the owner's node id, and its name for the collection. */
  readonly mirrorOf?: { readonly owner: string; readonly collection: string } | undefined;
  /** By the number of copies that count, ascending, without empty levels. Empty while the state is `Unknown`. */
  readonly verified: readonly CopyLevel[];
  /** The same, including copies that responding holders claim but have not verified. */
  readonly claimed: readonly CopyLevel[];
  /** This archive first, unless it has only an index. */
  readonly holders: readonly CopyHolder[];
  /** Absent if there are none. */
  readonly indexes?: readonly CopyIndex[];
}

/** One file. The lists contain node ids. */
export interface FileCopies {
  readonly hash: string;
  /** Bytes. */
  readonly size: number;
  /** Known if this archive has the file. */
  readonly filename?: string | undefined;
  /** The holders whose copies count. */
  readonly verifiedBy: readonly string[];
  /** Holders that list the file, but whose copies do not count. */
  readonly claimedBy: readonly string[];
  readonly damagedAt: readonly string[];
}

/**
 * Files at risk are ordered by their number of copies, fewest first. All files are ordered by hash, and a page of those
 * may be short or empty although it is not the last.
 */
export interface FileCopiesPage {
  readonly files: readonly FileCopies[];
  /** An opaque cursor for the next page; absent on the last one. */
  readonly next?: string | undefined;
}
