/** The calls of the thread that stores the copy map. Times are epoch milliseconds. */

import type { FileCount } from "../../../contract/reports/copy-map.ts";
import type { Dispute, ListEntry } from "../../../protocol/copy-lists.ts";
import type { CountingRule, Counts, PatternGroup } from "../counting.ts";

export interface InCollection {
  readonly collection: string;
}

export interface AtHolder extends InCollection {
  readonly peer: string;
}

export interface SizedFile {
  readonly hash: string;
  /** Bytes. */
  readonly size: number;
}

/** What a holder said in its last response. */
export interface HolderReport {
  readonly name: string;
  readonly isSameName: boolean;
  readonly contactMs: number;
  readonly minCopies?: number | undefined;
  readonly lastVerifiedMs?: number | undefined;
  readonly allVerifiedSinceMs?: number | undefined;
  readonly disputes?: readonly Dispute[] | undefined;
}

export interface StoredHolder {
  readonly peer: string;
  readonly slot: number;
  /** Absent while its list has to be read from the beginning. */
  readonly cursor: string | undefined;
  readonly report: HolderReport | undefined;
}

export interface StoredCollection extends InCollection {
  /** Position in the catalog's changes; absent while they have to be read from the beginning. */
  readonly cursor: string | undefined;
  readonly holders: readonly StoredHolder[];
}

export interface OwnChange extends SizedFile {
  readonly state: "held" | "gone" | "withdrawn";
  /** A file is verified when it is received. */
  readonly receivedMs?: number;
}

export interface OwnTimes {
  readonly lastVerifiedMs: number | undefined;
  readonly allVerifiedSinceMs: number | undefined;
}

export interface OwnPage extends OwnTimes {
  readonly isReset: boolean;
  readonly entries: readonly ListEntry[];
  readonly next: string;
  readonly more: boolean;
}

/**
 * `absent` and `refused` are failures. `exempt` is a refusal that the restrictions justify. A holder refuses only for a
 * file that it has, and no such audit can pass, so it undoes any failure but `failed`, which is a wrong digest.
 */
export type AuditResult = "passed" | "failed" | "absent" | "unanswered" | "refused" | "exempt";

export interface AuditCounts {
  readonly slot: number;
  readonly confirmed: FileCount;
  readonly lastMs: number;
}

export interface CollectionCounts extends Counts, OwnTimes {
  readonly audits: readonly AuditCounts[];
}

export interface PatternFile extends SizedFile {
  readonly pattern: string;
}

export interface FilesInput extends InCollection {
  readonly rule: CountingRule;
  readonly onlyAtRisk: boolean;
  readonly after: string | undefined;
  readonly limit: number;
}

/** Rows in the order in which they were stored. */
export interface OwnFiles {
  readonly files: readonly SizedFile[];
  /** Absent after the last page. */
  readonly next: number | undefined;
}

/** The ends of the own lists that a call has changed, by collection. */
export type ChangedLists = ReadonlyMap<string, string>;

/** Copies that were verified before this time no longer count. */
interface Validity {
  readonly validSinceMs: number;
}

export type CopyMapCalls = {
  /** Adds these collections, and deletes all others. */
  readonly load: (collections: readonly string[]) => readonly (StoredCollection & { readonly end: string })[];

  readonly applyOwn: (
    input: InCollection & Validity & { readonly changes: readonly OwnChange[]; readonly cursor?: string },
  ) => ChangedLists;
  /** Replaces the set of missing and damaged files. */
  readonly setDamaged: (input: Validity & { readonly hashes: readonly string[] }) => ChangedLists;
  readonly setVerified: (input: Validity & { readonly verifiedMs: ReadonlyMap<string, number> }) => ChangedLists;
  /** Marks one batch of expired verifications. */
  readonly expire: (input: Validity) => ChangedLists;
  /** The time of the verification that expires next; infinite without any. */
  readonly oldestVerification: (input: undefined) => number;
  readonly ownPage: (input: InCollection & { readonly since: string | undefined; readonly limit: number }) => OwnPage;
  /** The files that this archive should have, or with `isGone` those that it no longer has. */
  readonly ownFiles: (
    input: InCollection & { readonly isGone?: boolean; readonly after: number; readonly limit: number },
  ) => OwnFiles;
  readonly ownTotal: (input: InCollection) => FileCount;
  /** Held files that were last verified before this time. */
  readonly due: (input: InCollection & { readonly beforeMs: number; readonly limit: number }) => readonly SizedFile[];

  /** Marks one batch of a list as gone, before the list is read again. `peer` absent: the own list. @returns false when done */
  readonly reset: (input: InCollection & { readonly peer?: string }) => boolean;
  /** Removes one batch of a holder's list, and finally the holder. @returns false when done */
  readonly drop: (input: AtHolder) => boolean;
  /** @returns the holder's slot */
  readonly applyPage: (
    input: AtHolder & {
      readonly entries: readonly ListEntry[];
      readonly cursor: string;
      readonly report: HolderReport;
    },
  ) => number;

  /**
   * Files that both this archive and the holder have: those that did not pass their last audit, the disputed ones, and
   * random ones. It also forgets the holder's expired audits.
   */
  readonly auditSample: (input: AtHolder & Validity & { readonly disputed: readonly string[] }) => readonly SizedFile[];
  /** @returns false if the holder does not claim the file */
  readonly recordAudit: (
    input: AtHolder & { readonly hash: string; readonly result: AuditResult; readonly atMs: number },
  ) => boolean;
  /** By slot: the hashes of the files that failed an audit, and that this archive can audit again. */
  readonly failedAudits: (input: InCollection) => ReadonlyMap<number, readonly string[]>;

  /** Those of the files that some list mentions. */
  readonly find: (input: InCollection & { readonly hashes: readonly string[] }) => readonly PatternFile[];
  readonly patterns: (input: InCollection) => readonly PatternGroup[];
  readonly count: (input: InCollection & Validity & { readonly rule: CountingRule }) => CollectionCounts;
  readonly files: (input: FilesInput) => { readonly files: readonly PatternFile[]; readonly next: string | undefined };
};
