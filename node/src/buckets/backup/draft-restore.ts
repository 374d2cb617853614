/** The first part of a restore. It only reads the bucket, and writes nothing but a draft of the journal. */

import { createReadStream, createWriteStream } from "node:fs";
import { appendFile } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import type { Bucket, StoredObject } from "../../archive/bucket/bucket.ts";
import { type JournalPosition, journalPosition } from "../../archive/catalog/journal-page.ts";
import type { BackupReader } from "./backup-reader.ts";
import { filesFolder, hasRestrictions } from "./bucket-layout.ts";
import { heldFiles } from "./journal-lines.ts";
import {
  type LaterRestrictions,
  laterBackups,
  laterHistories,
  laterRestrictions,
  separatedRestrictions,
} from "./later-restrictions.ts";
import { laterRecords } from "./mirror-records.ts";
import { type RestoredSecrets, restoredSecrets } from "./restored-secrets.ts";
import type { SelectedBackup } from "./select-backup.ts";

interface Drafting {
  readonly bucket: Pick<Bucket, "list">;
  readonly reader: BackupReader;
  readonly selected: SelectedBackup;
  /** Path of the file that gets the backup's journal, followed by the later withdrawals. */
  readonly draft: string;
  /** Whether a read replica may have the lines after the end of the backup's journal. */
  readonly mayBeContinued?: (end: JournalPosition) => Promise<boolean>;
}

export interface DraftRestore {
  readonly later: LaterRestrictions;
  /** The added restrictions, if they were left out of the draft for the sake of a read replica. */
  readonly deferred: string;
  readonly secrets: RestoredSecrets;
  /** Sizes of the files that the draft holds, by hash. */
  readonly held: ReadonlyMap<string, number>;
  /** Those that the backup bucket lists, with any size, by hash. */
  readonly objects: ReadonlyMap<string, StoredObject>;
}

/** @throws {BucketError} {PeerError} {StorageError} */
export async function draftRestore(
  { bucket, reader, selected, draft, mayBeContinued }: Drafting,
  signal: AbortSignal,
): Promise<DraftRestore> {
  const { backup } = selected;
  await pipeline(reader.journal(backup), createWriteStream(draft, { flush: true }), { signal });
  // The primary recovers the later lines from such a replica, which it cannot do once their journals differ.
  // `RestrictionRecovery` then applies those that the replica lacked.
  const isReplicated =
    hasRestrictions(backup) &&
    laterBackups(selected).length === 0 &&
    (await mayBeContinued?.(journalPosition(draft, backup.journal.sizeBytes))) === true;
  const deferred = isReplicated ? await separatedRestrictions(reader, backup) : "";
  const source: BackupReader = {
    ...reader,
    journal: (one) => (one === backup ? createReadStream(draft) : reader.journal(one)),
    ...(isReplicated && { restrictions: async () => "" }),
  };
  const later = await laterRestrictions(source, selected);
  const records = await laterRecords(() => createReadStream(draft), laterHistories(source, selected));
  const lines = records.map((edit) => `${JSON.stringify(edit)}\n`).join("");
  await appendFile(draft, later.withdrawals + lines, { flush: true });
  const held = await heldFiles(createReadStream(draft));
  const folder = filesFolder(backup.archive);
  const objects = new Map<string, StoredObject>();
  for await (const object of bucket.list(folder, signal)) {
    const hash = object.key.slice(folder.length);
    if (held.has(hash)) objects.set(hash, object);
  }
  return { later, deferred, secrets: await restoredSecrets(reader, selected), held, objects };
}
