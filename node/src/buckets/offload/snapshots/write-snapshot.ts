/**
 * Writes one index snapshot to the bucket while the archive keeps accepting files.
 *
 * The full-text index follows the catalog, and the catalog follows the journal. So they are copied in this order, and
 * the journal is cut where the copy of the catalog ends. The result is a state that a crash could have left, and a
 * normal start continues from it.
 */
import { createHash, randomUUID } from "node:crypto";
import { createReadStream } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { createGzip } from "node:zlib";
import type { ArchiveServices } from "../../../archive/archive.ts";
import type { Bucket } from "../../../archive/bucket/bucket.ts";
import { BucketError } from "../../../archive/bucket/errors.ts";
import { inParts, partBytesOf } from "../../../archive/bucket/send-file.ts";
import { requireIntactLines } from "../../../archive/journal-fixity/damaged-lines.ts";
import { sizeOf } from "../../../archive/storage/blob-listing.ts";
import { DatabaseCopier } from "../../../archive/storage/database-copy.ts";
import type { IndexSnapshot, SnapshotPart } from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { RunningDeletions } from "../running-deletions.ts";
import type { ArchiveFile } from "../verified-objects.ts";
import { markLines } from "./snapshot-marks.ts";

export interface WriteSnapshotDeps {
  readonly dataDir: string;
  readonly bucket: Pick<Bucket, "find" | "read" | "write">;
  /** The bucket folder of the archive files. */
  readonly folder: string;
  readonly services: Pick<ArchiveServices, "stored" | "inPlace" | "offloads" | "intake">;
  readonly deletions: Pick<RunningDeletions, "hashes">;
  /** Waits, for a limited time, until the files up to this sequence were sent to the bucket. */
  readonly untilSent: (sequence: number, signal: AbortSignal) => Promise<void>;
}

const FILES_PER_QUERY = 1_000;

export const snapshotsIn = (folder: string): string => `${folder}snapshots/`;

/** @throws what the bucket and the volume throw; objects of the incomplete snapshot stay for the caller to delete */
export async function writeSnapshot(deps: WriteSnapshotDeps, signal: AbortSignal): Promise<IndexSnapshot> {
  const files = dataFiles(deps.dataDir);
  const id = randomUUID();
  // A start empties this folder.
  const copy = join(files.incoming, `snapshot-${id}.db`);
  await using cleanUp = new AsyncDisposableStack();
  cleanUp.defer(() => rm(copy, { force: true }));
  const copier = cleanUp.use(new DatabaseCopier());
  const upload = (name: string, content: AsyncIterable<Uint8Array>, maxBytes: number) =>
    uploadPart(deps.bucket, { key: `${snapshotsIn(deps.folder)}${id}/${name}.gz`, content, maxBytes }, signal);
  const uploadDatabase = async (name: string, from: string): Promise<SnapshotPart> => {
    await rm(copy, { force: true });
    const bytes = await databaseBytes(from);
    await deps.services.intake.checkRoom(bytes);
    await copier.run("copy", { from, to: copy }, signal);
    return upload(name, createReadStream(copy), (await sizeOf(copy)) ?? bytes);
  };

  // Otherwise each retry would upload the full-text index before it fails.
  await deps.services.intake.checkRoom(await databaseBytes(files.catalog));
  await requireIntactLines(files.journal, signal);
  const hasFullText = (await sizeOf(files.fullText)) !== undefined;
  const fullText = hasFullText ? await uploadDatabase("fulltext.db", files.fullText) : undefined;
  const catalog = await uploadDatabase("catalog.db", files.catalog);
  const { journalBytes, lastSequence } = await copier.run("catalogEnd", copy, signal);
  const lines = journalBytes === 0 ? Readable.from([]) : createReadStream(files.journal, { end: journalBytes - 1 });
  const journal = await upload("journal.ndjson", lines, journalBytes);
  await deps.untilSent(lastSequence, signal);
  const marks = await upload("marks.ndjson", markLines(deps, filesOf(copier, copy, signal), signal), journalBytes);
  return { id, journal, catalog, fullText, marks };
}

async function databaseBytes(file: string): Promise<number> {
  return ((await sizeOf(file)) ?? 0) + ((await sizeOf(`${file}-wal`)) ?? 0);
}

async function* filesOf(copier: DatabaseCopier, file: string, signal: AbortSignal) {
  for (let afterHash = ""; ;) {
    const page: readonly ArchiveFile[] = await copier.run(
      "catalogFiles",
      { file, afterHash, limit: FILES_PER_QUERY },
      signal,
    );
    const last = page.at(-1);
    if (last === undefined) return;
    yield page;
    afterHash = last.hash;
  }
}

interface Upload {
  readonly key: string;
  readonly content: AsyncIterable<Uint8Array>;
  /** Decides the part size of the upload. */
  readonly maxBytes: number;
}

async function uploadPart(
  bucket: WriteSnapshotDeps["bucket"],
  { key, content, maxBytes }: Upload,
  signal: AbortSignal,
): Promise<SnapshotPart> {
  const digest = createHash("sha256");
  let bytes = 0;
  async function* measured(): AsyncGenerator<Uint8Array, void> {
    for await (const chunk of content) {
      digest.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }
  }
  const compressed = Readable.from(measured(), { objectMode: false }).compose(createGzip({ level: 1 })) as Readable;
  await bucket.write(key, inParts(compressed, partBytesOf(maxBytes)), signal);
  const object = await bucket.find(key, signal);
  if (object === undefined) throw new BucketError("CHANGED", { key });
  return { ...object, content: { bytes, sha256: digest.digest("hex") } };
}
