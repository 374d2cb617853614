/**
 * Messages by which archives learn of each other's files: `GET /collections`, `GET /sync/changes` and `POST /sync`,
 * with their limits. Peers' messages are validated with these schemas; unknown fields are ignored.
 */
import Type, { type Static } from "typebox";

/** The values from the protocol's table of limits. */
export const SYNC_LIMITS = {
  /** Items of a page of changes, hashes of a have-list, hashes of a want-list. */
  items: 1_000,
  /** A have-list with its hashes and a cursor. */
  requestBytes: 128 * 1024,
  /** A page of changes: a thousand items of at most 1 KiB. */
  pageBytes: 1024 * 1024,
  collectionsBytes: 128 * 1024,
  blobsPerPeer: 8,
} as const;

/** Response header of `GET /blob/{hash}`: the file's original name, percent-encoded. */
export const BLOB_NAME_HEADER = "asfp-filename";

/**
 * Request header with which a policy fetches files: the access level of the collection that it copies into. A policy
 * applies no rules of the peer, and its list of the peer's collections may be outdated, so the peer decides for each file.
 */
export const COPY_ACCESS_HEADER = "asfp-copy-access";

/** A hex hash. Messages of the original protocol may prefix it with the algorithm. */
const BARE = "[0-9a-f]{64}";
const BlobHash = Type.String({ pattern: `^${BARE}$` });
const AnyHash = Type.String({ pattern: `^(sha256:)?${BARE}$` });
const Name = Type.String({ minLength: 1, maxLength: 63 });
const Cursor = Type.String({ maxLength: 256 });
export const AccessSchema = Type.Union([Type.Literal("Public"), Type.Literal("Federation"), Type.Literal("Private")]);
export type CollectionAccess = Static<typeof AccessSchema>;

/** `GET /collections`: the collections whose files the caller may download in full. */
export const CollectionsResponseSchema = Type.Object({
  collections: Type.Array(Type.Object({ name: Name, access: AccessSchema }), { maxItems: 1_000 }),
  /** Collections that the caller knows of, and that restrictions keep its policies from copying. */
  restricted: Type.Optional(Type.Array(Name, { maxItems: 1_000 })),
  /** The server answers the calls of `copy-sources.ts`. */
  names_sources: Type.Optional(Type.Boolean()),
});
export type CollectionsResponse = Static<typeof CollectionsResponseSchema>;

/** A notice is repeated after `repeatMs`, and forgotten after `validMs`. */
export const STOP_NOTICE = { path: "/sync/stopped", collections: 256, repeatMs: 300_000, validMs: 900_000 } as const;

/** `POST /sync/stopped`: all collections of the server that the caller's policies want and may not copy. */
export const StopNoticeSchema = Type.Object({ collections: Type.Array(Name, { maxItems: STOP_NOTICE.collections }) });

/** A file that the server holds. */
export const ChangeSchema = Type.Object({
  seq: Type.Integer({ minimum: 1 }),
  op: Type.Literal("have"),
  hash: BlobHash,
  /** Bytes. */
  size: Type.Integer({ minimum: 0 }),
  /** Creation time of the content, in seconds since 1970; 0 if unknown. */
  t: Type.Integer({ minimum: 0 }),
  media: Type.String({ maxLength: 128 }),
  /** The name given by the original uploader. */
  filename: Type.Optional(Type.String({ minLength: 1, maxLength: 255 })),
});
export type Change = Static<typeof ChangeSchema>;

/** A file that the server no longer holds. */
export const WithdrawnChangeSchema = Type.Object({
  seq: Type.Integer({ minimum: 1 }),
  op: Type.Literal("withdrawn"),
  hash: BlobHash,
});
export type WithdrawnChange = Static<typeof WithdrawnChangeSchema>;

/** `GET /sync/changes`. */
export const ChangesResponseSchema = Type.Object({
  epoch: Type.String({ minLength: 1, maxLength: 64 }),
  /** Items with an `op` other than `have` and `withdrawn` come from a later version and are ignored. */
  items: Type.Array(Type.Object({ op: Type.String({ maxLength: 32 }) }), { maxItems: SYNC_LIMITS.items }),
  next: Cursor,
  more: Type.Boolean(),
  /** True if the server rejects cursors that it issued before its data was put back to an older copy. */
  detects_rollback: Type.Optional(Type.Boolean()),
  /** True for a mirror that does not copy the files that are assigned to it. */
  partial: Type.Optional(Type.Boolean()),
});
export type ChangesResponse = Omit<Static<typeof ChangesResponseSchema>, "items"> & {
  readonly items: readonly Change[];
  readonly withdrawn: readonly string[];
};

/** `POST /sync`: the caller announces its files, and the server replies with those it will fetch. */
export const SyncRequestSchema = Type.Object({
  /** Absent if the peer supports only the original protocol; defaults to the server's first collection. */
  collection: Type.Optional(Name),
  have: Type.Array(AnyHash, { maxItems: SYNC_LIMITS.items }),
  cursor: Type.Optional(Type.Union([Cursor, Type.Null()])),
  /** What the caller allows for copies of the collection's files has changed. */
  withheld: Type.Optional(Type.Boolean()),
});
export type SyncRequest = Static<typeof SyncRequestSchema>;

/** A position in a change feed. */
export interface ChangesCursor {
  readonly epoch: string;
  readonly seq: number;
}

export const CURSOR = /^([0-9A-Za-z_-]{1,64}):([0-9]{1,15})$/;

export function formatCursor({ epoch, seq }: ChangesCursor): string {
  return `${epoch}:${seq}`;
}

/** Reads a cursor; `undefined` when this node did not issue it. */
export function parseCursor(text: string): ChangesCursor | undefined {
  const [, epoch, seq] = CURSOR.exec(text) ?? [];
  return epoch === undefined ? undefined : { epoch, seq: Number(seq) };
}

export function bareHash(hash: string): string {
  return hash.replace(/^sha256:/, "");
}
