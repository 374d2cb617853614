/**
 * The copy map: how many verified copies the files of a collection have, and which archives hold them. A copy counts if
 * its holder is trusted or was placed in a group, responds, and has checked the bytes against the hash recently.
 */

import Type, { type Static } from "typebox";
import { count, flag, list, optionalText, stateOf, text, type ValueOf } from "../schemas/schema-fields.ts";
import { SafetySchema } from "./collection-safety.ts";
import { SHORTAGES } from "./federation-reports.ts";

/** A copy counts for this long after its holder has verified it: the interval of the fixity pass, and a margin. */
export const VERIFICATION_VALID_DAYS = 45;

export const COPY_STATES = {
  Unknown: "the copies have not been counted yet",
  NoMinimum: "no number of copies is set",
  Enough: "every file has the minimum number of verified copies",
  /** Only from pods of 52d0ad522. */
  Unverified: "some files have enough copies only with those of older releases, which report no verification",
  TooFew: "some files have fewer verified copies than the minimum",
  Unattainable: "there are fewer known holders than the minimum number of copies",
} as const;
export type CopyState = keyof typeof COPY_STATES;

const time = (description: string) => optionalText(`${description}, RFC 3339`);
const FILE_COUNT = { files: count("Number of files"), bytes: count("Their size") };
const fileCount = (description: string) => Type.Object(FILE_COUNT, { description });

/** Also for status documents and metrics. It has no times, so it is constant while nothing changes. */
export const CopySummarySchema = Type.Object({
  collection: Type.String({ maxLength: 63, description: "Its name in this archive" }),
  /** Absent on older nodes. The other members are the count on which it is based. */
  safety: Type.Optional(SafetySchema),
  /** `Unattainable` takes precedence over `TooFew`. The counts below are absent until they are known. */
  state: stateOf(COPY_STATES),
  /** Too few copies of a mirror are reported by its owner, not by this archive. */
  isMirror: flag("It mirrors the collection of another archive"),
  isUnconfirmed: Type.Optional(
    flag("The state is `Unknown` because the archive lacks files or the identity key of its backups"),
  ),
  minCopies: Type.Optional(count("Copies that every file must have")),
  targetCopies: Type.Optional(count("Copies that the holders aim for")),
  holders: Type.Optional(count("Trusted archives that keep it, including this one and those that do not respond")),
  files: Type.Optional(FILE_COUNT.files),
  bytes: Type.Optional(FILE_COUNT.bytes),
  fewestCopies: Type.Optional(count("Verified copies that every file has")),
  filesAtRisk: Type.Optional(count("Files with fewer verified copies than `minCopies`, or with none")),
  bytesAtRisk: Type.Optional(FILE_COUNT.bytes),
  filesNotAtOwner: Type.Optional(
    count("In a group: files of which the owner has no intact copy; absent if there are none"),
  ),
  filesDamaged: Type.Optional(count("Files of which no holder claims an intact copy; absent if there are none")),
  filesUnavailable: Type.Optional(count("Files that only holders claim who do not count; absent if there are none")),
  absentHolders: Type.Optional(
    list(
      Type.Object({ nodeId: text("Its node id"), state: Type.Enum(["unreachable", "unproven"]) }),
      "Those of the holders that do not respond or fail audits",
    ),
  ),
});
export type CopySummary = Static<typeof CopySummarySchema>;

export interface FileCount {
  readonly files: number;
  readonly bytes: number;
}

/** The files that have exactly this number of copies. */
const Level = Type.Object({ copies: count("Number of copies"), ...FILE_COUNT });
export type CopyLevel = ValueOf<typeof Level>;

export const HOLDER_STATES = {
  current: "its list is up to date, and its verified copies count",
  reading: "its list is being read; its copies count when that is done",
  "too-old": "its release is too old to hold a collection, so its copies do not count",
  unproven: "it fails or avoids audits, so its copies do not count",
  unreachable: "it does not respond, so its copies do not count",
  refused: "it no longer has the collection, or does not show its list to this archive",
  unadmitted: "it is trusted, but may not hold the collection, and does not confirm its copies",
  untrusted: "this archive does not trust it",
} as const;
export type HolderState = keyof typeof HOLDER_STATES;

/** The latest run of "Verify now" at one holder. It waits while the holder verifies another collection, or limits runs. */
const Verification = Type.Object(
  {
    state: stateOf({
      waiting: "it has not started yet",
      running: "the holder is reading its files",
      done: "it has ended",
      failed: "the holder could not complete it",
    }),
    requestedAt: text("When it was requested, RFC 3339"),
    startsAt: time("When a waiting run starts"),
    finishedAt: time("When it ended"),
    checked: fileCount("Checked so far"),
    total: fileCount("To be checked in all"),
    damagedFiles: count("Files that it found missing or damaged"),
  },
  { description: "The latest verification on request" },
);
export type VerificationProgress = ValueOf<typeof Verification>;

/** Audits count for `VERIFICATION_VALID_DAYS`. Files whose last audit failed do not count as copies. */
const Audits = Type.Object(
  {
    confirmed: fileCount("Files whose last audit passed"),
    failedFiles: count("Files whose last audit failed"),
    lastAuditAt: time("The last audit"),
  },
  { description: "Samples for which this archive asked for proof" },
);
export type HolderAudits = ValueOf<typeof Audits>;

/** Counts are the last known ones, whatever the state. The name may come from the peer. */
const Holder = Type.Object({
  nodeId: text("Its node id"),
  name: text("Its name, for display"),
  isSelf: flag("It is this archive"),
  isOwner: flag("It owns the collection"),
  collection: Type.Optional(text("Its name for the collection")),
  state: stateOf(HOLDER_STATES),
  claimed: fileCount("What it says it holds"),
  verified: fileCount(`What it says it has verified within ${VERIFICATION_VALID_DAYS} days`),
  damaged: fileCount("What it found missing or damaged"),
  audits: Type.Optional(Audits),
  lastContactAt: time("Its last response"),
  lastVerifiedAt: time("When it last verified a file"),
  allVerifiedSince: time("It has verified all its files since this time"),
  verification: Type.Optional(Verification),
  shortage: Type.Optional(Type.Enum(SHORTAGES, { description: "Why it has stopped copying. Only the owner is told" })),
});
export type CopyHolder = ValueOf<typeof Holder>;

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
const Index = Type.Object({
  nodeId: text("Its node id"),
  name: text("Its name, for display"),
  isSelf: flag("It is this archive"),
  collection: text("Its name for the collection"),
  isReachable: flag("It responds"),
  version: Type.Optional(count("The version of the owner's record that the counts refer to")),
  files: Type.Optional(count("Files whose index it has")),
  missingFiles: Type.Optional(count("Files whose index it has yet to fetch")),
});
export type CopyIndex = ValueOf<typeof Index>;

/** `verified` and `claimed` have no empty levels, and none while the state is `Unknown`. */
export const CopyMapSchema = Type.Object({
  summary: CopySummarySchema,
  computedAt: text("When the copies were counted, RFC 3339"),
  mirrorOf: Type.Optional(
    Type.Object({ owner: text("Node id of the owner"), collection: text("Its name for the collection") }),
  ),
  verified: list(Level, "Files by the number of their verified copies, ascending"),
  claimed: list(Level, "The same, including copies that holders claim but have not verified"),
  holders: list(Holder, "This archive first, unless it has only an index"),
  indexes: Type.Optional(list(Index, "Archives with an index-only mirror, which is not a copy")),
});
export type CopyMap = ValueOf<typeof CopyMapSchema> & { readonly summary: CopySummary };

export const nodeIds = (description: string) => list(Type.String(), `${description}, as node ids`);

export const FileCopiesSchema = Type.Object({
  hash: Type.String({ pattern: "^[0-9a-f]{64}$", description: "SHA-256 of the file, lower-case hex" }),
  size: count("Size of the file in bytes"),
  filename: optionalText("Its name, if this archive has the file"),
  verifiedBy: nodeIds("Holders whose copies count"),
  claimedBy: nodeIds("Holders that list the file, but whose copies do not count"),
  damagedAt: nodeIds("Holders that found it missing or damaged"),
});
export type FileCopies = ValueOf<typeof FileCopiesSchema>;

/**
 * Files at risk are ordered by their number of copies, fewest first. All files are ordered by hash, and a page of those
 * may be short or empty although it is not the last.
 */
export interface FileCopiesPage {
  readonly files: readonly FileCopies[];
  /** An opaque cursor for the next page; absent on the last one. */
  readonly next?: string | undefined;
}
