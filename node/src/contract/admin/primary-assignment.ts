/**
 * Which member of an archive is the primary after a promotion. The federation document carries the assignment, so that a promotion
 * restarts no process. See docs/internals/decisions/operator.md#promotion.
 */
import Type, { type Static } from "typebox";
import { FencingReportSchema, FencingSchema } from "./fencing.ts";

const Term = Type.Integer({ minimum: 0 });

/**
 * - `Released`: the named member gives up the role, and no member accepts writes.
 * - `Starting`: the named member becomes the primary. The others keep serving readers and their journals.
 * - `Active`: the others follow it.
 */
const State = Type.Union([Type.Literal("Released"), Type.Literal("Starting"), Type.Literal("Active")]);

export const PrimaryAssignmentSchema = Type.Object({
  /** Number of promotions so far. It is raised when the state becomes `Starting`. */
  term: Term,
  state: State,
  /** As `primary.name` and `primary.url` of the configuration, which they override. */
  name: Type.String({ minLength: 1, maxLength: 253 }),
  url: Type.String({ pattern: "^https://[^/?#@]+$", maxLength: 512 }),
  /** While `Starting`: the named member has the whole journal of the former primary. */
  isLossless: Type.Optional(Type.Boolean()),
  /** While `Starting`: the operator has chosen the named member by itself, so that one was nearly current when the primary failed. */
  isFailover: Type.Optional(Type.Boolean()),
  /** The promotion began because the primary is about to stop. Members change their roles quickly, and stop only after it. */
  isSwitchover: Type.Optional(Type.Boolean()),
  fencing: Type.Optional(FencingSchema),
  /** Former primaries whose volumes may have changes that this one lacks. Their files may be only in the bucket. */
  unmerged: Type.Optional(Type.Array(Type.String({ minLength: 1, maxLength: 253 }), { maxItems: 64 })),
});
export type PrimaryAssignment = Static<typeof PrimaryAssignmentSchema>;

/** What a member reports for promotions. Versions that ignore assignments do not report it. */
export const RoleReportSchema = Type.Object({
  /** Of the newest assignment that the member has. */
  term: Term,
  state: State,
  /** Length of a replica's journal. Reported only while it cannot get new files, so that the status changes rarely. */
  journalBytes: Type.Optional(Type.Integer({ minimum: 0 })),
  /** RFC 3339. A replica that cannot reach the primary has everything that was acknowledged before this time. */
  completeUntil: Type.Optional(Type.String({ maxLength: 32 })),
  /** Always true. The operator of the last release needs it, as during a rollback. */
  hasSwitchover: Type.Optional(Type.Boolean()),
  /** The member's process was told to stop. It keeps running while a switchover needs it. */
  isStopping: Type.Optional(Type.Boolean()),
  /** The member can give the ledger of its index in OpenSearch to a successor, or take it over. */
  canHandOverLedger: Type.Optional(Type.Boolean()),
  /** The archive's files are in a bucket, and this member can give or take the role. Cache replicas never report it. */
  hasBucketFailover: Type.Optional(Type.Boolean()),
  fencing: Type.Optional(FencingReportSchema),
});
export type RoleReport = Static<typeof RoleReportSchema>;

/** POST, between members as in `member-api.ts`: a list of journal lines with values. Each is stored unless the primary has a newer one. */
export const RETURNED_EDITS_PATH = "/api/v1/members/edits";

/**
 * Between members, followed by `/COLLECTION/HASH`. GET: an object with `withdrawnAt` if the file is withdrawn. PUT: withdraws it, even if the
 * collection never held it.
 */
export const RETURNED_WITHDRAWALS_PATH = "/api/v1/members/withdrawals";

/** Takes the files of a former primary that have grown from one which was taken down, into the trash of a collection. */
export const RETURNED_TRASH_PATH = "/api/v1/members/trash";
/** Where it sends the files of trials. */
export const RETURNED_TRIALS_PATH = "/api/v1/members/trials";
