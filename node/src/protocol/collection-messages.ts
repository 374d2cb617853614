/** Requests and responses by which mirrors learn of collections and follow their records. */

import Type, { type Static } from "typebox";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { NAME } from "../contract/settings/fields.ts";
import { FeedBlockSchema } from "./collection-feed.ts";
import { SignedHandoverSchema } from "./collection-handover.ts";
import {
  type CollectionRecord,
  RecordDescriptionSchema,
  SignedCollectionRecordSchema,
  SignedNoticeSchema,
} from "./collection-record.ts";
import { CursorSchema } from "./document-messages.ts";
import { MarkSchema } from "./record-lineage.ts";

export const COLLECTION_RECORDS = {
  offersPath: "/mirrors/offers",
  recordPath: "/mirrors/record",
  waitPath: "/mirrors/wait",
  changesPath: "/mirrors/changes",
  imagePath: "/mirrors/image",
  noticePath: "/mirrors/notice",
  noticeBytes: 64 * 1024,
  maxOffers: 1_000,
  /** How many records a holder keeps that its newest one does not know. */
  maxDisplaced: 16,
  /** Of the text in an offer. */
  offerChars: 1_000,
  /** A response has no further block once it is this large. */
  changesBytes: 1024 * 1024,
} as const;

const Name = Type.String(NAME);
const Count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });

const OfferSchema = Type.Object({
  owner: NodeIdSchema,
  collection: Name,
  /** Its name at the responding archive. */
  local: Name,
  /** Of the record, if the responding archive is a holder. */
  version: Type.Optional(Count),
  description: RecordDescriptionSchema,
  access: Type.String({ maxLength: 32 }),
  /** What the responding archive holds. */
  files: Count,
  bytes: Count,
  /** The caller would hold files that it must not show. */
  dark: Type.Boolean(),
});
export type CollectionOffer = Static<typeof OfferSchema>;

export const OffersSchema = Type.Object({
  offers: Type.Array(OfferSchema, { maxItems: COLLECTION_RECORDS.maxOffers }),
});

export const CollectionQuerySchema = Type.Object({ owner: NodeIdSchema, collection: Name });

const kinds = (description: string) => Type.Optional(Type.String({ maxLength: 200, description }));

/** What a holder with the feature `mirror-rules` tells the owner. By sending `follows` it promises to enforce the rules. */
const HolderReportSchema = Type.Object({
  follows: Type.Optional(
    Type.String({ maxLength: 32, description: "`files`, `index`, or `rules` if it only keeps what it has" }),
  ),
  applied: Type.Optional(Type.Integer({ ...Count, description: "The version whose restrictions are in force" })),
  closed: Type.Optional(Type.Integer({ ...Count, description: "The version of the notice that has closed its copy" })),
  pending: kinds("The kinds of changes that wait for its consent, separated by commas"),
  declined: kinds("The kinds of changes that it has declined"),
  counting: Type.Optional(
    Type.Boolean({ description: "`pending` and `declined` do not yet reflect the applied version" }),
  ),
  shortage: Type.Optional(
    Type.String({ maxLength: 32, description: "Why it has stopped copying: `collection-quota` or `disk-reserve`" }),
  ),
});
export type HolderReport = Static<typeof HolderReportSchema>;

export const NoticeQuerySchema = Type.Object({ holder: NodeIdSchema, proof: Sha256Hex });
export type NoticeQuery = Static<typeof NoticeQuerySchema>;

export const RecordQuerySchema = Type.Object({
  ...HolderReportSchema.properties,
  ...CollectionQuerySchema.properties,
  after: Type.Optional(Type.Integer({ ...Count, description: "The version that the caller has" })),
  marks: Type.Optional(
    Type.String({
      pattern: `^\\d{1,16}-\\d{1,16}(,\\d{1,16}-\\d{1,16}){0,${COLLECTION_RECORDS.maxDisplaced}}$`,
      description: "The marks of the records that it keeps, each as `RUN-VERSION`, separated by commas",
    }),
  ),
  id: Type.Optional(Type.String({ maxLength: 32, description: "The `id` of that record" })),
  local: Type.Optional(Type.String({ ...NAME, description: "The caller's name for the collection, if it mirrors it" })),
});
export type RecordQuery = Pick<Static<typeof RecordQuerySchema>, "owner" | "collection"> &
  HolderReport & {
    readonly after?: number | undefined;
    readonly marks?: string | undefined;
    readonly id?: string | undefined;
    readonly local?: string | undefined;
  };

/** The beginning of a collection's history: the records up to a version, and the first blocks of the feed. */
export const HistoryPartSchema = Type.Object({ version: Count, blocks: Count });
export type HistoryPart = Static<typeof HistoryPartSchema>;

export const historyUpTo = ({ version, feed }: CollectionRecord): HistoryPart => ({
  version,
  blocks: feed?.blocks ?? 0,
});

/** With neither `signed` nor `notice`, the responding archive has nothing newer than the caller. */
export const RecordResponseSchema = Type.Object({
  ...CursorSchema.properties,
  /** Name of the collection at the responding archive, for file lists and files. Absent beside a notice. */
  local: Type.Optional(Name),
  /** The version that the responding archive has. */
  version: Count,
  signed: Type.Optional(SignedCollectionRecordSchema),
  notice: Type.Optional(SignedNoticeSchema),
  /** Only for the owner that is asked about: it has signed the collection over. */
  handover: Type.Optional(SignedHandoverSchema),
  /** Only for the owner: the version whose restrictions are in force at a restored holder, if it is later than its record. */
  applied: Type.Optional(Count),
  /** From a holder: the marks of all records that it keeps. */
  marks: Type.Optional(Type.Array(MarkSchema, { maxItems: COLLECTION_RECORDS.maxDisplaced + 1 })),
  /** From a holder, for a query without `after`: the earlier records that `signed` does not know. */
  displaced: Type.Optional(Type.Array(SignedCollectionRecordSchema, { maxItems: COLLECTION_RECORDS.maxDisplaced })),
  /** Only from the owner: what it has from a backup or a holder. It may have undone those removals in a lost state. */
  unconfirmed: Type.Optional(HistoryPartSchema),
});
export type RecordResponse = Static<typeof RecordResponseSchema>;

/** The requested block, then those before it. */
export const ChangesSchema = Type.Object({ blocks: Type.Array(FeedBlockSchema, { minItems: 1 }) });
