/** The digests of the current index snapshot. They are kept with the backups, so a restore need not trust the bucket of the files. */
import { Readable } from "node:stream";
import Type, { type Static } from "typebox";
import packageJson from "../../../../package.json" with { type: "json" };
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import type { IndexSnapshot } from "../../../model/replicas/member-api.ts";
import { readCurrent } from "../../backup/backup-reader.ts";
import { snapshotRecordKey } from "../../backup/bucket-layout.ts";
import { parseReport } from "../../backup/requests.ts";

export const PartSchema = Type.Object({
  key: Type.String(),
  etag: Type.String(),
  sizeBytes: Type.Integer({ minimum: 0 }),
  content: Type.Object({ bytes: Type.Integer({ minimum: 0 }), sha256: Type.String() }),
});
const RecordSchema = Type.Object({
  /** The version that wrote the snapshot. */
  program: Type.String(),
  /** The bucket folder of the archive's files. */
  folder: Type.String({ pattern: "^warcs/[0-9a-f]{64}/$" }),
  catalog: PartSchema,
  fullText: Type.Optional(PartSchema),
  marks: PartSchema,
});
export type SnapshotRecord = Static<typeof RecordSchema>;

export function writeSnapshotRecord(
  backups: Pick<Bucket, "write">,
  { nodeId, folder }: { readonly nodeId: string; readonly folder: string },
  { catalog, fullText, marks }: IndexSnapshot,
  signal: AbortSignal,
): Promise<void> {
  const text = JSON.stringify({ program: packageJson.version, folder, catalog, fullText, marks });
  return backups.write(snapshotRecordKey(nodeId), Readable.from([Buffer.from(text)]), signal);
}

/** The record of the first of these archives that has one. Damaged records and those of later versions do not count. */
export async function readSnapshotRecord(
  backups: Pick<Bucket, "list" | "read">,
  nodeIds: Iterable<string>,
  signal: AbortSignal,
): Promise<SnapshotRecord | undefined> {
  for (const nodeId of nodeIds) {
    const record = parseReport(RecordSchema, await readCurrent(backups, snapshotRecordKey(nodeId), signal));
    if (record && record.program.localeCompare(packageJson.version, "en", { numeric: true }) <= 0) return record;
  }
  return undefined;
}
