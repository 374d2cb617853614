/** The summary that is stored beside the journal of a backup, so that backups can be compared without their journals. */
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import Type, { type Static } from "typebox";
import type { Bucket } from "../../archive/bucket/bucket.ts";
import { BACKUP_NAME_PATTERN, MissingKeySchema } from "../../contract/admin/backup-requests.ts";
import { CollectionConfigSchema } from "../../contract/settings/collections.ts";
import { type BackupId, type StoredBackup, summaryKey } from "./bucket-layout.ts";
import { parseReport } from "./requests.ts";

const BackupIds = Type.Array(Type.Object({ archive: Type.String(), at: Type.String() }));

const OriginSchema = Type.Object({
  /** Name of the archive. Unlike its node id, it survives the loss of the identity key. */
  name: Type.String(),
  /** Absent if the archive has none, or if an earlier version made the backup. */
  namespace: Type.Optional(Type.String()),
  /** Name of the first backup of its node id, which may have expired. */
  firstBackup: Type.String(),
  /** The collections of its configuration, which are not in the journal. */
  collections: Type.Array(CollectionConfigSchema),
  /** The last backup of each node id that the archive had before. */
  predecessors: BackupIds,
  /** The backup supersedes all earlier ones of its node id and its predecessors, except these. */
  uncontinued: BackupIds,
  missingKey: Type.Optional(MissingKeySchema),
  /** Name of the newest backup with files that an earlier version made, which may have expired. */
  lastUnchecked: Type.Optional(Type.String({ pattern: BACKUP_NAME_PATTERN })),
});
export type BackupOrigin = Static<typeof OriginSchema>;

export function qualifiedName({
  name,
  namespace,
}: {
  readonly name: string;
  readonly namespace?: string | undefined;
}): string {
  return namespace === undefined ? name : `${namespace}/${name}`;
}

const SummarySchema = Type.Object({
  files: Type.Integer({ minimum: 0 }),
  /** Further files of its journal that it does not contain, because they stay in place at a source. */
  leftAtSources: Type.Optional(Type.Integer({ minimum: 0 })),
  /** When the archive received its first file, RFC 3339. */
  firstFileAt: Type.Optional(Type.String()),
  /** The part of the archive's journal with which that of the backup begins. Absent if an earlier version made it. */
  copied: Type.Optional(Type.Object({ bytes: Type.Integer({ minimum: 0 }), sha256: Type.String() })),
  /** By which a drill notices that their object is missing. */
  hasSecrets: Type.Optional(Type.Boolean()),
  /** The versions of its plain lists, which must not expire before it. */
  lists: Type.Optional(Type.Array(Type.String())),
  /** Absent if an earlier version made the backup. */
  origin: Type.Optional(OriginSchema),
});
export type BackupSummary = Static<typeof SummarySchema>;

const MAX_BYTES = 16 * 1024 ** 2;

/** @returns `undefined` if it is absent or damaged */
export async function readSummary(
  bucket: Pick<Bucket, "read">,
  { summary }: StoredBackup,
  signal: AbortSignal,
): Promise<BackupSummary | undefined> {
  if (summary === undefined || summary.sizeBytes > MAX_BYTES) return undefined;
  return parseReport(SummarySchema, await text(bucket.read(summary, signal)));
}

export function writeSummary(
  bucket: Pick<Bucket, "write">,
  { archive, at }: BackupId,
  summary: BackupSummary,
  signal: AbortSignal,
): Promise<void> {
  return bucket.write(summaryKey(archive, at), Readable.from([Buffer.from(JSON.stringify(summary))]), signal);
}
