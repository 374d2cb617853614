/** The folder with the credentials of a source. Its files can appear and change at any time. */

import { readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { SourceError } from "../../../archive/locations/errors.ts";
import { EXACT, exactStats } from "../../../platform/files/exact-stats.ts";
import { readSavedFile } from "../../../platform/files/saved-file.ts";

/**
 * Anyone who can write a source can name any credentials, so their own file `host` says where they may be sent.
 *
 * @throws {SourceError} `NOT_FOR_HOST`
 */
export async function checkCredentialsHost(folder: string, { hostname }: URL): Promise<void> {
  const named = await readSavedFile(join(folder, "host")).catch(() => "");
  if (named.trim().toLowerCase() !== hostname) throw new SourceError("NOT_FOR_HOST", { host: hostname });
}

/** Changes when a file is added, replaced or removed. Never rejects. */
export async function credentialsVersion(folder: string): Promise<string> {
  const names = await readdir(folder).catch((): string[] => []);
  const versions = names.toSorted().map(async (name) => {
    const file = await stat(join(folder, name), EXACT).then(exactStats, () => undefined);
    return [name, file?.ino, file?.size, file?.mtimeMs].join(" ");
  });
  return (await Promise.all(versions)).join("\n");
}
