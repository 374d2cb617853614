/** Reads the keys of a bucket's Secret, which is mounted as a folder. */
import { join } from "node:path";
import { readSavedFileIfExists } from "../../platform/files/saved-file.ts";
import { BucketError } from "./errors.ts";

/** @throws {BucketError} `NO_SETTING` */
export async function setting(folder: string, name: string): Promise<string> {
  const text = await optionalSetting(folder, name);
  if (text === undefined) throw new BucketError("NO_SETTING", { name });
  return text;
}

/** `undefined` when there is no Secret, or it has no such key. */
export async function optionalSetting(folder: string | undefined, name: string): Promise<string | undefined> {
  const text = folder === undefined ? undefined : (await readSavedFileIfExists(join(folder, name)))?.trim();
  return text === "" ? undefined : text;
}
