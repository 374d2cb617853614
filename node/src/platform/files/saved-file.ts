/** Reads text files that people save with an editor or a shell. */
import { readFile } from "node:fs/promises";
import { decodeSavedText } from "../../contract/input/saved-text.ts";

export async function readSavedFile(file: string): Promise<string> {
  return decodeSavedText(await readFile(file), `${file} is not UTF-8: save it in that encoding`);
}

/** @returns `undefined` when there is no such file */
export async function readSavedFileIfExists(file: string): Promise<string | undefined> {
  try {
    return await readSavedFile(file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw error;
  }
}
