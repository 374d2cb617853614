/** `archive-node identity export|import FILE --data DIR`: keeps the identity key in an encrypted file. */
import { open } from "node:fs/promises";
import { lockDataFolder } from "../archive/storage/data-lock.ts";
import { messageOf } from "../contract/coded-error.ts";
import { EXIT_CODES } from "../contract/exit-codes.ts";
import { exportIdentity, importIdentity, recordExport } from "../federation/identity/identity-exports.ts";
import { StartError } from "../platform/config/errors.ts";
import { commandOn, dataFolderOf } from "./data-folder.ts";
import type { Input } from "./declarations/all-commands.ts";
import { readInputText } from "./input-file.ts";
import { readPassphrase } from "./passphrase.ts";
import { ensureNodeId, localFilesOf } from "./stopped-node.ts";

export async function exportKey({ data, file, passphraseFile }: Input<"identity export">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const { keys } = localFilesOf(dataDir);
  const passphrase = await readPassphrase(passphraseFile, ["Passphrase", "Repeat it"]);
  const { nodeId, text } = await exportIdentity(keys, passphrase);
  await writeNewFile(file, text);
  await recordExport(keys, nodeId, new Date());
  await commandOn(dataDir, "identity-export", {}).catch((error: unknown) =>
    process.stderr.write(`could not write to the audit log: ${messageOf(error)}\n`),
  );
  process.stdout.write(`${nodeId}\n`);
  process.stderr.write(`exported: keep ${file} and its passphrase in different places, away from this machine\n`);
  return EXIT_CODES.ok;
}

export async function importKey({ data, file, passphraseFile }: Input<"identity import">): Promise<number> {
  const dataDir = dataFolderOf(data);
  const text = await readInputText(file);
  const passphrase = await readPassphrase(passphraseFile, ["Passphrase"]);
  using _lock = lockDataFolder(dataDir);
  await importIdentity(localFilesOf(dataDir).keys, text, passphrase, new Date());
  process.stdout.write(`${await ensureNodeId(dataDir)}\n`);
  process.stderr.write("imported: start the node, once no other node runs with this identity\n");
  return EXIT_CODES.ok;
}

/** An existing file may be the only copy of another key. @throws {StartError} `BAD_USAGE` */
async function writeNewFile(file: string, text: string): Promise<void> {
  await using opened = await open(file, "wx", 0o600).catch((error: unknown) => {
    throw new StartError("BAD_USAGE", { reason: `${file} cannot be created: ${messageOf(error)}` }, { cause: error });
  });
  await opened.writeFile(text);
  await opened.sync();
}
