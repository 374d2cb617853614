/** Writes the credentials of the settings document, one folder for each Secret. */
import { createHash } from "node:crypto";
import { mkdir, readdir, readlink, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { SettingsDocument } from "../../contract/documents/settings-document.ts";

/** Holds the folders that the links point to. Names of Secrets never begin with a dot. */
const VERSIONS = ".versions";
const NEW_LINK = ".link";

/** Each folder is a symbolic link, so that all its files are replaced at once. Unchanged ones are not touched. */
export async function writeCredentials(root: string, credentials: SettingsDocument["credentials"]): Promise<void> {
  for (const [name, files] of Object.entries(credentials)) {
    const version = join(
      VERSIONS,
      createHash("sha256")
        .update(JSON.stringify([name, files]))
        .digest("hex"),
    );
    if (version === (await readlink(join(root, name)).catch(() => undefined))) continue;
    await mkdir(join(root, version), { recursive: true, mode: 0o700 });
    for (const [file, content] of Object.entries(files)) {
      await writeFile(join(root, version, file), Buffer.from(content, "base64"), { mode: 0o600 });
    }
    await rm(join(root, NEW_LINK), { force: true });
    await symlink(version, join(root, NEW_LINK));
    await rename(join(root, NEW_LINK), join(root, name));
  }
}

/** Removes the folders of other Secrets, and replaced versions. */
export async function removeOtherCredentials(root: string, names: readonly string[]): Promise<void> {
  const links = (await readdir(root)).filter((name) => !name.startsWith("."));
  for (const name of links) if (!names.includes(name)) await rm(join(root, name));
  const used = await Promise.all(names.map((name) => readlink(join(root, name))));
  for (const version of await readdir(join(root, VERSIONS)).catch(() => [])) {
    if (!used.includes(join(VERSIONS, version))) await rm(join(root, VERSIONS, version), { recursive: true });
  }
}
