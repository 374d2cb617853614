/** Finds the damage in a backup's journal that a restore would skip. */
import { createReadStream } from "node:fs";
import { Readable } from "node:stream";
import { wholeLines } from "../../../archive/catalog/journal-state.ts";
import type { BackupReader } from "../backup-reader.ts";
import type { StoredBackup } from "../bucket-layout.ts";
import { isIntactLine } from "../check-intact.ts";
import { OwnJournal } from "../own-journal.ts";
import { DrillError } from "./errors.ts";

/** @param draft - path of a file that begins with the journal @throws {DrillError} */
export async function checkJournal(
  reader: BackupReader,
  backup: StoredBackup,
  draft: string,
  signal: AbortSignal,
): Promise<void> {
  const { journal, restrictions = backup.successor } = backup;
  const copied = await reader.copied(backup);
  if (copied !== undefined && copied.sha256 !== (await new OwnJournal(draft).digestOf(copied.bytes)))
    throw new DrillError("DAMAGED_OBJECT", { key: journal.key });
  await checkLines(createReadStream(draft, { signal }), journal.key);
  if (restrictions) await checkLines(Readable.from([await reader.restrictions(backup)]), restrictions.key);
}

async function checkLines(content: Readable, key: string): Promise<void> {
  let line = 0;
  for await (const lines of wholeLines(content)) {
    for (const text of lines.toString().match(/[^\n]*\n|[^\n]+/g) ?? []) {
      line += 1;
      if (!isIntactLine(text)) throw new DrillError("UNREADABLE_LINE", { key, line });
    }
  }
}
