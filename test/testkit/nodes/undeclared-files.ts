/** Compares a data folder with the declarations of state. */
import { readdir } from "node:fs/promises";
import { SECRET_STATES } from "../../../node/src/archive/secrets/secret-states.ts";
import { FILE_STATES } from "../../../node/src/platform/config/data-files.ts";

const DECLARED: ReadonlySet<string | undefined> = new Set([
  ...Object.values(FILE_STATES).map(({ file }) => file.replace(/\/$/, "")),
  ...SECRET_STATES.map(({ formerFile }) => formerFile),
]);
/** The files that SQLite keeps beside a database, and drafts and discarded versions of a declared file. */
const COMPANION = /(-wal|-shm|-journal|\.\d+\.new|\.restored|\.marks|\.damaged|\.old)+$/;

/** @throws {Error} if the folder has an entry that nobody declared */
export async function checkDeclared(dataDir: string): Promise<void> {
  const undeclared = (await readdir(dataDir)).filter((name) => !DECLARED.has(name.replace(COMPANION, "")));
  if (undeclared.length > 0) throw new Error(`declare these in data-files.ts: ${undeclared.join(", ")}`);
}
