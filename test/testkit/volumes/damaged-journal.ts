/** Damages a journal as a disk does: in place, also while its node runs. */
import { open, readFile } from "node:fs/promises";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";

interface Folder {
  readonly dataDir: string;
}

export const journalIn = ({ dataDir }: Folder): Promise<Buffer> => readFile(dataFiles(dataDir).journal);

export async function overwriteJournal({ dataDir }: Folder, at: number, bytes: Uint8Array): Promise<void> {
  await using file = await open(dataFiles(dataDir).journal, "r+");
  await file.write(bytes, 0, bytes.length, at);
}

/** Overwrites the beginning of the last occurrence of a text, with more than a digest can correct. */
export async function damageJournal(folder: Folder, text: string): Promise<void> {
  const at = (await journalIn(folder)).lastIndexOf(text);
  if (at === -1) throw new Error(`the journal lacks ${text}`);
  await overwriteJournal(folder, at, Buffer.from("###"));
}
