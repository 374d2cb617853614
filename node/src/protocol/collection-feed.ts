/**
 * The files, tags and withdrawals of a collection: a chain of blocks, each of which names the hash of the one before. The
 * collection record names the newest, so its signature covers them all, and any holder can pass them on. Pure.
 */
import { hash } from "node:crypto";
import Type, { type Static } from "typebox";
import Value from "typebox/value";
import { canonicalJson, canonicalSize } from "../contract/cryptography/canonical-json.ts";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";

export const FEED_LIMITS = { blockBytes: 192 * 1024, blocks: 100_000, files: 1_000 } as const;

const Digits = Type.String({ pattern: "^[0-9]{4,14}$" });
const TagList = Type.Array(Type.String({ maxLength: 4_096 }), { maxItems: 1_000 });

/** Each states the whole current value of its subject. No tags, or `withdrawn: false`, reverse an earlier change. */
const ChangeSchema = Type.Union([
  Type.Object({ type: Type.Literal("page-tags"), url: Type.String({ maxLength: 16_384 }), tags: TagList }),
  Type.Object({ type: Type.Literal("file-tags"), file: Sha256Hex, tags: TagList }),
  Type.Object({
    type: Type.Literal("file-withdrawal"),
    file: Sha256Hex,
    withdrawn: Type.Boolean(),
    /** Read it with `causeOf`. Any value is valid, because a change that fails the schema would hide nothing. */
    cause: Type.Optional(Type.Unknown()),
    /** If `true`, nobody at the owner has confirmed it, so holders only hide the file. */
    in_review: Type.Optional(Type.Unknown()),
    /** Read it with `rewriteIn`. */
    rewritten: Type.Optional(Type.Unknown()),
  }),
  /** `by` begins with `file`. A type of its own, so that a holder that does not know it keeps the shorter file. */
  Type.Object({ type: Type.Literal("file-replacement"), file: Sha256Hex, by: Sha256Hex }),
  Type.Object({
    type: Type.Literal("page-withdrawal"),
    address: Type.String({ minLength: 1, maxLength: 2048 }),
    from: Type.Optional(Digits),
    to: Type.Optional(Digits),
    withdrawn: Type.Boolean(),
    /** The reason is an internal note, and is not sent. */
    tell_readers: Type.Boolean(),
    /** A holder that crawls for a campaign of the collection does not fetch the address. */
    skip_in_crawls: Type.Optional(Type.Boolean()),
    /** If `true`, the owner erases the page from its files. Holders only remember that, for a rebuild or an adoption. */
    erased: Type.Optional(Type.Unknown()),
  }),
]);
export type CollectionChange = Static<typeof ChangeSchema>;
export type FileWithdrawal = Extract<CollectionChange, { type: "file-withdrawal" }>;

/** Why an owner has withdrawn a file. Only a takedown also concerns the holder's other collections. */
export type FeedCause = "takedown" | "trashed" | "deleted";

/** A takedown to holders. The owner still has the file, which is a copy of which the source withholds pages. */
export const WITHHELD_BY_SOURCE = "withheld";

/** A missing or unknown cause is a takedown. */
export function causeOf({ cause }: Pick<FileWithdrawal, "cause">): FeedCause {
  return cause === "trashed" || cause === "deleted" ? cause : "takedown";
}

const RewrittenSchema = Type.Object({
  /** The file without the erased pages. Absent if it had no other record. */
  copy: Type.Optional(Sha256Hex),
  records: Type.Integer({ minimum: 0 }),
  /** The ids of the pages' withdrawals. */
  pages: Type.Array(Type.String({ pattern: "^[0-9a-f]{16}$" }), { maxItems: FEED_LIMITS.files }),
});

/** @returns `undefined` unless the file was withdrawn because pages were erased from it */
export function rewriteIn({ rewritten }: FileWithdrawal): Static<typeof RewrittenSchema> | undefined {
  return Value.Check(RewrittenSchema, rewritten) ? rewritten : undefined;
}

/** Files of the collection. No other file is copied. They stay listed; a `file-withdrawal` applies on top. */
const FilesSchema = Type.Object({
  type: Type.Literal("files"),
  files: Type.Array(Sha256Hex, { maxItems: FEED_LIMITS.files }),
});
export type FeedEntry = CollectionChange | Static<typeof FilesSchema>;

export const FeedBlockSchema = Type.Object({
  /** Absent in the first block. */
  previous: Type.Optional(Sha256Hex),
  /** Oldest first. */
  changes: Type.Array(Type.Unknown(), { minItems: 1 }),
});
export type FeedBlock = Static<typeof FeedBlockSchema>;

/** @returns `undefined` if the block is too large, or has no canonical form */
export function blockHash(block: FeedBlock): string | undefined {
  const isValid = (canonicalSize(block) ?? Number.POSITIVE_INFINITY) <= FEED_LIMITS.blockBytes;
  return isValid ? hash("sha256", canonicalJson(block)) : undefined;
}

/** Skips changes of other types. An owner that uses one to restrict access lists it in `critical` of its record. */
export function changesIn({ changes }: FeedBlock): readonly CollectionChange[] {
  return changes.filter((change) => Value.Check(ChangeSchema, change));
}

export function filesIn({ changes }: FeedBlock): readonly string[] {
  return changes.flatMap((change) => (Value.Check(FilesSchema, change) ? change.files : []));
}

/** A later change replaces an earlier one with the same subject. */
export function subjectOf(change: CollectionChange): string {
  if (change.type === "page-withdrawal") return JSON.stringify([change.address, change.from ?? "", change.to ?? ""]);
  if (change.type === "file-replacement") return `file-withdrawal ${change.file}`;
  return `${change.type} ${change.type === "page-tags" ? change.url : change.file}`;
}

/** Whether the change only reverses an earlier one. */
export function isReversal(change: CollectionChange): boolean {
  return "tags" in change ? change.tags.length === 0 : "withdrawn" in change && !change.withdrawn;
}

export function reversalOf(change: CollectionChange): CollectionChange {
  if (change.type === "file-replacement" || change.type === "file-withdrawal")
    return { type: "file-withdrawal", file: change.file, withdrawn: false };
  return "tags" in change ? { ...change, tags: [] } : { ...change, withdrawn: false };
}

export function fileLists(files: readonly string[]): readonly FeedEntry[] {
  return Array.from({ length: Math.ceil(files.length / FEED_LIMITS.files) }, (_, at) => ({
    type: "files",
    files: files.slice(at * FEED_LIMITS.files, (at + 1) * FEED_LIMITS.files),
  }));
}

/** The shortest list of entries with the same effect as these blocks. Reversals stay, for mirrors that are behind. */
export function mergedEntries(blocks: readonly FeedBlock[]): readonly FeedEntry[] {
  const latest = new Map(blocks.flatMap(changesIn).map((change) => [subjectOf(change), change]));
  return [...fileLists(blocks.flatMap(filesIn)), ...latest.values()];
}

/** Splits changes into blocks that continue a chain. A change that fits into no block is left out. */
export function* blocksOf(
  changes: Iterable<FeedEntry>,
  head: string | undefined,
): Generator<{ readonly hash: string; readonly block: FeedBlock }> {
  const room = FEED_LIMITS.blockBytes - 128;
  let [previous, pending, bytes] = [head, [] as FeedEntry[], 0];
  const close = () => {
    const block = { ...(previous !== undefined && { previous }), changes: pending };
    [previous, pending, bytes] = [hash("sha256", canonicalJson(block)), [], 0];
    return { hash: previous, block };
  };
  for (const change of changes) {
    const size = (canonicalSize(change) ?? room) + 1;
    if (size > room) continue;
    if (bytes + size > room) yield close();
    pending.push(change);
    bytes += size;
  }
  if (pending.length > 0) yield close();
}
