/**
 * The report on collections, copies, mirrors and transfers that a primary serves on the admin port. It has no times, and is constant
 * while the archive is idle.
 */
import Type, { type Static } from "typebox";
import { ProblemSummarySchema, SUMMARY_LIMITS } from "../admin/archive-problems.ts";
import { CONSENT_KINDS } from "../settings/mirrors.ts";
import { CopySummarySchema } from "./copy-map.ts";
import { SyncTargetSchema } from "./federation-reports.ts";
import { MirrorStatusSchema } from "./mirror-status.ts";
import { TransferProgressSchema } from "./transfer-progress.ts";

export const COLLECTIONS_REPORT_LIMITS = { items: 256, collections: 1024, holders: 64, messageChars: 512 } as const;

const Count = Type.Integer({ minimum: 0 });
const Name = Type.String({ maxLength: 63 });
const Message = Type.String({ maxLength: COLLECTIONS_REPORT_LIMITS.messageChars });
const List = <T extends Type.TSchema>(item: T) => Type.Array(item, { maxItems: COLLECTIONS_REPORT_LIMITS.items });

const MirrorReportSchema = Type.Object({
  /** Of the local collection. */
  name: Name,
  state: MirrorStatusSchema.properties.state,
  message: Type.Optional(Message),
  dark: Type.Boolean(),
  files: Count,
  bytes: Count,
  pending: List(
    Type.Object({
      kind: Type.Enum(CONSENT_KINDS),
      id: Type.String({ maxLength: 128 }),
      summary: Message,
      /** The owner only lacks the restrictions, and has not ended them. */
      mayBeLost: Type.Optional(Type.Boolean()),
    }),
  ),
  /** The state of its files. Absent while none may be copied. */
  copying: Type.Optional(Type.Pick(SyncTargetSchema, ["state", "reason"])),
});
export type MirrorReport = Static<typeof MirrorReportSchema>;

const CollectionReportSchema = Type.Object({
  name: Name,
  /**
   * - `Active`: its entry applies.
   * - `Closed`: it is private for now, because a restore or a promotion may have lost its latest rules.
   * - `Hidden`: it has no entry. Its files are kept, and nobody sees them.
   * - `Refused`: the operator's entry has no effect, and `problems` says why.
   */
  state: Type.String({ maxLength: 32 }),
  /** Of the entry that applies: `operator`, `file`, `user`, or for a mirror `peer`. Absent without one. */
  owner: Type.Optional(Type.String({ maxLength: 32 })),
  /** Node ids of the archives that `copies.holders` counts. Absent with fewer than two, and on older nodes. */
  holderIds: Type.Optional(Type.Array(Type.String({ maxLength: 64 }), { maxItems: COLLECTIONS_REPORT_LIMITS.holders })),
  /** What this archive stores, without the trash. Up to a minute old, and absent until the first count has ended. */
  files: Type.Optional(Count),
  bytes: Type.Optional(Count),
  copies: Type.Optional(CopySummarySchema),
  /** It shows less than its entry says, because its files keep the restrictions of an earlier collection. */
  hasInheritedRules: Type.Boolean(),
  /** What the entry would lift of them, without addresses. */
  inherited: Type.Optional(Message),
  /** Those of the collection and its sources, one for each code. */
  problems: Type.Array(ProblemSummarySchema, { maxItems: SUMMARY_LIMITS.codes }),
});
export type CollectionReport = Static<typeof CollectionReportSchema>;

export const AdminCollectionsSchema = Type.Object({
  /** Also without peers. Those of the operator come first, then hidden ones. Absent on older nodes. */
  collections: Type.Optional(Type.Array(CollectionReportSchema, { maxItems: COLLECTIONS_REPORT_LIMITS.collections })),
  /** Those with a problem come first. */
  copies: List(CopySummarySchema),
  copiesOmitted: Count,
  /** Those of the operator come first. */
  mirrors: List(MirrorReportSchema),
  /** Only those that are running. */
  transfers: List(TransferProgressSchema),
});
export type AdminCollections = Static<typeof AdminCollectionsSchema>;
