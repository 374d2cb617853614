/**
 * Messages by which the holders of a collection learn which files the others have and have verified: `POST /copies`
 * and `POST /copies/verify`. Times are epoch milliseconds. Unknown fields are ignored.
 */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { NAME } from "../contract/settings/fields.ts";
import { CURSOR } from "./sync-messages.ts";

export const COPY_LISTS = {
  feature: "copies",
  path: "/copies",
  verifyPath: "/copies/verify",
  collections: 100,
  /** The entries of one response are divided among its collections. */
  entries: 5_000,
  /** The same for disputes. */
  disputes: 1_000,
  disputedFiles: 10,
  /** A holder with this many failed files is not believed for any. One damaged file says little about the others. */
  unprovenFiles: 3,
  requestBytes: 64 * 1024,
  responseBytes: 2 * 1024 ** 2,
  /** While nothing changes, each holder is asked at this interval. */
  confirmationMs: 5 * 60_000,
} as const;

const Whole = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const Time = Type.Integer({ minimum: 0, maximum: 8.64e15 });
const Name = Type.String(NAME);
const Cursor = Type.String({ pattern: CURSOR.source });
/** Opaque. It changes with the list, its disputes and the progress of a verification. */
const Head = Type.String({ maxLength: 128 });

export const CollectionRefSchema = Type.Object({
  owner: NodeIdSchema,
  /** The owner's name for it. */
  collection: Name,
  /** A server that does not mirror the collection responds for its own collection of this name. */
  same_name: Type.Optional(Type.Boolean()),
});
export type CollectionRef = Static<typeof CollectionRefSchema>;

const ListQuerySchema = Type.Object({
  ...CollectionRefSchema.properties,
  since: Type.Optional(Cursor),
  /** Of the caller's own list. It makes the caller known as a holder. */
  head: Type.Optional(Head),
});
export type ListQuery = Static<typeof ListQuerySchema>;

export const CopyListsRequestSchema = Type.Object({
  collections: Type.Array(ListQuerySchema, { maxItems: COPY_LISTS.collections }),
});

/** `held`: not verified within the period. `gone`: freed or lost. Receivers treat an unknown state as `gone`. */
export type ListedState = "verified" | "held" | "damaged" | "gone" | "withdrawn";

const EntrySchema = Type.Object({ hash: Sha256Hex, size: Whole, state: Type.String({ maxLength: 16 }) });
export type ListEntry = Static<typeof EntrySchema>;

export const VerificationSchema = Type.Object({
  state: Type.Enum(["waiting", "running", "done", "failed"]),
  requested_at: Time,
  starts_at: Type.Optional(Time),
  finished_at: Type.Optional(Time),
  checked_files: Whole,
  checked_bytes: Whole,
  total_files: Whole,
  total_bytes: Whole,
  damaged_files: Whole,
});
export type Verification = Static<typeof VerificationSchema>;

/** Files of a holder that failed an audit by the server, and have not passed one since. */
const DisputeSchema = Type.Object({
  holder: NodeIdSchema,
  hashes: Type.Array(Sha256Hex, { maxItems: COPY_LISTS.disputedFiles }),
});
export type Dispute = Static<typeof DisputeSchema>;

const ListPageSchema = Type.Object({
  status: Type.Literal("held"),
  /** The server's own name for the collection. */
  name: Name,
  /** It is not a mirror, and was found by `same_name`. */
  same_name: Type.Boolean(),
  /** The entries start at the beginning, and replace all that the caller has read. */
  reset: Type.Boolean(),
  entries: Type.Array(EntrySchema, { maxItems: COPY_LISTS.entries }),
  next: Cursor,
  more: Type.Boolean(),
  head: Head,
  /** With `same_name`: the server's own setting for the collection. */
  min_copies: Type.Optional(Type.Integer({ minimum: 1, maximum: 100 })),
  last_verified_at: Type.Optional(Time),
  all_verified_since: Type.Optional(Time),
  verification: Type.Optional(VerificationSchema),
  disputes: Type.Optional(Type.Array(DisputeSchema, { maxItems: 100 })),
});
export type ListPage = Static<typeof ListPageSchema>;

const IndexSchema = Type.Object({
  /** The server's own name for the collection. */
  name: Name,
  /** Absent while its record is not current. */
  progress: Type.Optional(Type.Object({ version: Whole, files: Whole, missing_files: Whole })),
});
export type ListedIndex = Static<typeof IndexSchema>;

/** `absent`: no such collection, or the caller may not copy it. `pending`: the server has no current list yet. */
const NoListSchema = Type.Object({
  status: Type.Enum(["absent", "pending"]),
  /** With `absent`: the server has an index-only mirror, and no files. */
  index: Type.Optional(IndexSchema),
});
export type ListResult = ListPage | Static<typeof NoListSchema>;

/** One result for each collection of the request, in its order. */
export const CopyListsResponseSchema = Type.Object({
  collections: Type.Array(Type.Union([ListPageSchema, NoListSchema]), { maxItems: COPY_LISTS.collections }),
});
