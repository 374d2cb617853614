/** `archive-node identity`: prints, exports, replaces or revokes the node's identity. */

import { generateKeyPairSync } from "node:crypto";
import { open } from "node:fs/promises";
import { lockDataFolder } from "../../archive/storage/data-lock.ts";
import { messageOf } from "../../contract/coded-error.ts";
import { exportIdentity, importIdentity, recordExport } from "../../federation/identity/identity-exports.ts";
import { StartError } from "../../platform/config/errors.ts";
import { type Io, warn } from "../command-io.ts";
import { commandOn, dataFolderOf } from "../data-folder.ts";
import { type Commands, command, DATA, JSON_OUTPUT } from "../declaration.ts";
import { protectIdentityIn, recoverIdentityIn, revokeIdentityIn, rotateIdentityIn } from "../identity-folder.ts";
import { readInputText } from "../input-file.ts";
import { readPassphrase } from "../passphrase.ts";
import { ensureNodeId, localFilesOf, nodeIdIn } from "../stopped/stopped-identity.ts";

const PASSPHRASE = {
  "--passphrase-file FILE":
    "A file whose first line is the passphrase, or `-` for standard input. Default: ask on the terminal.",
} as const;

export const COMMANDS: Commands = {
  identity: command({
    description: "Prints the node id. Creates the identity if there is none yet.",
    options: { ...DATA, ...JSON_OUTPUT },
    run: async ({ data }, io) => report(io, await nodeIdIn(dataFolderOf(data))),
  }),
  "identity export": command({
    description:
      "Writes the identity key to a new file, encrypted with a passphrase. Backups do not contain the key. The " +
      "node may be running.",
    operands: ["FILE"],
    options: { ...DATA, ...PASSPHRASE, ...JSON_OUTPUT },
    run: async ({ data, file, passphraseFile }, io) => {
      const dataDir = dataFolderOf(data);
      const { keys } = localFilesOf(dataDir);
      const passphrase = await readPassphrase(passphraseFile, ["Passphrase", "Repeat it"]);
      const { nodeId, text } = await exportIdentity(keys, passphrase);
      await writeNewFile(file, text);
      await recordExport(keys, nodeId, new Date());
      await commandOn(dataDir, "identity-export", {}).catch((error: unknown) =>
        warn(`could not write to the audit log: ${messageOf(error)}`),
      );
      return report(
        io,
        nodeId,
        `exported: keep ${file} and its passphrase in different places, away from this machine`,
      );
    },
  }),
  "identity import": command({
    description:
      "Gives a data folder the identity in an exported file, or repairs its damaged keys from that file. It never replaces another identity.",
    operands: ["FILE"],
    options: { ...DATA, ...PASSPHRASE, ...JSON_OUTPUT },
    run: async ({ data, file, passphraseFile }, io) => {
      const dataDir = dataFolderOf(data);
      const text = await readInputText(file);
      const passphrase = await readPassphrase(passphraseFile, ["Passphrase"]);
      using _lock = lockDataFolder(dataDir);
      await importIdentity(localFilesOf(dataDir).keys, text, passphrase, new Date());
      return await report(
        io,
        await ensureNodeId(dataDir),
        "imported: start the node, once no other node runs with this identity",
      );
    },
  }),
  "identity rotate": command({
    description:
      "Gives a stopped node a new identity key, signed by the old one. Peers that trust the old node id trust " +
      "the new one.",
    options: { ...DATA, ...JSON_OUTPUT },
    run: async ({ data }, io) => {
      const moved = await rotateIdentityIn(dataFolderOf(data));
      return report(
        io,
        moved.new,
        `${moved.old} is now ${moved.new}: peers switch to the new id at their next contact with this node`,
      );
    },
  }),
  "identity protect": command({
    description:
      "Creates a recovery key, or uses the one in KEYFILE. The node must be stopped. The key can move the node to a new identity. Store " +
      "the key on another machine.",
    operands: ["KEYFILE"],
    options: { ...DATA, ...JSON_OUTPUT },
    run: async ({ data, keyfile }, io) => {
      const nodeId = await protectIdentityIn(dataFolderOf(data), keyfile);
      return report(
        io,
        nodeId,
        `protected: move ${keyfile} to a safe place away from this machine, and start the node`,
      );
    },
  }),
  "identity new-key": command({
    description:
      "Prints a new, unencrypted private key, such as a recovery key for `identity protect`. It changes no archive.",
    options: { ...JSON_OUTPUT },
    run: async (_input, { show }) => {
      const key = generateKeyPairSync("ed25519").privateKey.export({ type: "pkcs8", format: "pem" }).toString();
      return show({ key }, key.trimEnd());
    },
  }),
  "identity recover": command({
    description:
      "Gives a stopped node a new identity using its recovery key. Use this if the identity key was stolen or " +
      "lost.",
    operands: ["KEYFILE"],
    options: { ...DATA, "--node-id ID": "The old node id, if the data folder is lost too.", ...JSON_OUTPUT },
    run: async ({ data, keyfile, nodeId }, io) => {
      const moved = await recoverIdentityIn(dataFolderOf(data), keyfile, nodeId);
      return report(
        io,
        moved.new,
        `${moved.old} is now ${moved.new}: peers that knew its recovery key switch to the new id and reject the old ` +
          "one",
      );
    },
  }),
  "identity revoke": command({
    description:
      "Permanently revokes the identity of a stopped node. Use this if the identity key may be compromised and you have no recovery key. " +
      "Peers are notified when the node next runs.",
    options: { ...DATA, ...JSON_OUTPUT },
    run: async ({ data }, io) => {
      const nodeId = await revokeIdentityIn(dataFolderOf(data));
      return report(io, nodeId, "revoked: start the node once more to notify its peers; they reject it from then on");
    },
  }),
};

/** Prints the node id to stdout for scripts, and the explanation to stderr. */
const report = ({ show }: Io, nodeId: string, note?: string) => show({ nodeId }, nodeId, note);

/** An existing file may be the only copy of another key. @throws {StartError} `BAD_USAGE` */
async function writeNewFile(file: string, text: string): Promise<void> {
  await using opened = await open(file, "wx", 0o600).catch((error: unknown) => {
    throw new StartError("BAD_USAGE", { reason: `${file} cannot be created: ${messageOf(error)}` }, { cause: error });
  });
  await opened.writeFile(text);
  await opened.sync();
}
