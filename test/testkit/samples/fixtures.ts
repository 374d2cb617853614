/** Real archive files from outside the project. Tests that need them are skipped if they are missing. */
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";

const FOLDER = resolve(process.env["ARCHIVE_FIXTURES"] ?? join(import.meta.dirname, "../../../../shared/fixtures"));

/** @returns `undefined` if the file does not exist */
export function fixturePath(name: string): string | undefined {
  const path = join(FOLDER, name);
  return existsSync(path) ? path : undefined;
}
