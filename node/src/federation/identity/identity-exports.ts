/** Exports the identity of a key folder, imports one, and remembers that the current key has been exported. */
import { createPrivateKey, createPublicKey } from "node:crypto";
import { readFileSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { KEY_FILES } from "../../contract/documents.ts";
import type { IdentityExportState } from "../../contract/identity-export.ts";
import { decryptIdentity, encryptIdentity } from "../../contract/key-export.ts";
import { nodeIdOf } from "../../contract/node-id.ts";
import { wholeSeconds } from "../../contract/whole-seconds.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { IdentityError } from "./errors.ts";
import { IDENTITY_KEY_FILE, readKeyFile, readOwnMoves } from "./key-files.ts";
import { localNodeId, RECOVERY_PUBLIC_FILE } from "./local-identity.ts";

/** In the key folder, so that a command can write it while the node runs. */
const LAST_EXPORT_FILE = "last-export.json";

export interface IdentityExport {
  readonly nodeId: string;
  readonly text: string;
}

/** @throws {IdentityError} `NO_IDENTITY_KEY`, `BAD_KEY_FILE`; {KeyExportError} `WEAK_PASSPHRASE` */
export async function exportIdentity(keysFolder: string, passphrase: string): Promise<IdentityExport> {
  const pem = await readKeyFile(join(keysFolder, IDENTITY_KEY_FILE));
  if (pem === undefined) throw new IdentityError("NO_IDENTITY_KEY", { folder: keysFolder });
  const key = createPrivateKey(pem);
  const recoveryKey = await readKeyFile(join(keysFolder, RECOVERY_PUBLIC_FILE));
  const sealingKeys = await readKeyFile(join(keysFolder, KEY_FILES.sealingKeys));
  const moves = await readOwnMoves(keysFolder);
  const text = await encryptIdentity({ key, recoveryKey, moves, sealingKeys }, passphrase);
  return { nodeId: nodeIdOf(createPublicKey(key)), text };
}

export async function recordExport(keysFolder: string, nodeId: string, now: Date): Promise<void> {
  const last = { nodeId, exportedAt: wholeSeconds(now) };
  await writeDurably(join(keysFolder, LAST_EXPORT_FILE), `${JSON.stringify(last)}\n`);
}

/**
 * The key is written last, so that an interrupted import can be repeated.
 *
 * @throws {KeyExportError} `BAD_EXPORT`
 * @throws {IdentityError} `OTHER_IDENTITY`
 */
export async function importIdentity(keysFolder: string, text: string, passphrase: string, now: Date): Promise<void> {
  const { key, recoveryKey, moves, sealingKeys } = decryptIdentity(text, passphrase);
  const nodeId = nodeIdOf(createPublicKey(key));
  const held = await localNodeId(keysFolder);
  if (held === nodeId) return;
  if (held !== undefined) throw new IdentityError("OTHER_IDENTITY", { nodeId: held });
  await mkdir(keysFolder, { recursive: true, mode: 0o700 });
  if (recoveryKey !== undefined) await writeDurably(join(keysFolder, RECOVERY_PUBLIC_FILE), recoveryKey);
  if (moves.length > 0) await writeDurably(join(keysFolder, KEY_FILES.succession), `${JSON.stringify(moves)}\n`);
  if (sealingKeys !== undefined) await writeDurably(join(keysFolder, KEY_FILES.sealingKeys), sealingKeys);
  await recordExport(keysFolder, nodeId, now);
  await writeDurably(join(keysFolder, IDENTITY_KEY_FILE), key.export({ type: "pkcs8", format: "pem" }).toString());
}

/** The exports of a running node. */
export interface IdentityExports {
  readonly state: () => IdentityExportState;
  /** @throws as `exportIdentity` */
  readonly create: (passphrase: string) => Promise<IdentityExport>;
}

export interface IdentityExportParts {
  readonly keysFolder: string;
  readonly hasKey: boolean;
  readonly nodeId: () => string;
  /** Whether the archive has backups or mirrors, from which only the key brings it back. */
  readonly isNeeded: () => boolean;
}

export function createIdentityExports(parts: IdentityExportParts): IdentityExports {
  const { keysFolder, hasKey } = parts;
  return {
    state: () => {
      const exportedAt = hasKey ? lastExport(keysFolder, parts.nodeId()) : undefined;
      return { hasKey, exportedAt, isDue: hasKey && exportedAt === undefined && parts.isNeeded() };
    },
    create: async (passphrase) => {
      const exported = await exportIdentity(keysFolder, passphrase);
      await recordExport(keysFolder, exported.nodeId, new Date());
      return exported;
    },
  };
}

/** An unreadable record counts as none. */
function lastExport(keysFolder: string, nodeId: string): string | undefined {
  try {
    const last = JSON.parse(readFileSync(join(keysFolder, LAST_EXPORT_FILE), "utf8")) as Record<string, string>;
    const { exportedAt = "" } = last;
    return last["nodeId"] === nodeId && !Number.isNaN(Date.parse(exportedAt)) ? exportedAt : undefined;
  } catch {
    return undefined;
  }
}
