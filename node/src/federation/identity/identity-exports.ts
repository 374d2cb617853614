/** Exports the identity of a key folder, imports one, and remembers that the current key has been exported. */

import { createPublicKey } from "node:crypto";
import { readFileSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { KEY_FILES } from "../../contract/documents/documents.ts";
import type { IdentityExportState } from "../../contract/identity/identity-export.ts";
import { decryptIdentity, type ExportedIdentity, encryptIdentity } from "../../contract/identity/key-export.ts";
import { nodeIdOf } from "../../contract/identity/node-id.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import { IdentityError } from "./errors.ts";
import { findKeyDamage, readDelegation, refuseKeyDamage, requireIdentityKey, withDigest } from "./key-damage.ts";
import {
  IDENTITY_KEY_FILE,
  RECOVERY_PUBLIC_FILE,
  readKeyFile,
  readNodeKeys,
  readOwnMoves,
  readSealingKeys,
} from "./key-files.ts";
import { delegateAgain, localNodeId } from "./local-identity.ts";

/** In the key folder, so that a command can write it while the node runs. */
const LAST_EXPORT_FILE = "last-export.json";

export interface IdentityExport {
  readonly nodeId: string;
  readonly text: string;
}

/** @throws {IdentityError} `NO_IDENTITY_KEY`, `BAD_KEY_FILE`, `KEY_DAMAGED`; {KeyExportError} `WEAK_PASSPHRASE` */
export async function exportIdentity(keysFolder: string, passphrase: string): Promise<IdentityExport> {
  await refuseKeyDamage(keysFolder);
  const key = await requireIdentityKey(keysFolder);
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
 * Gives a folder an identity. If it has that identity already, only its damaged files are replaced.
 *
 * @throws {KeyExportError} `BAD_EXPORT`
 * @throws {IdentityError} `OTHER_IDENTITY`; `KEY_DAMAGED` if the export cannot repair a file
 */
export async function importIdentity(keysFolder: string, text: string, passphrase: string, now: Date): Promise<void> {
  const identity = decryptIdentity(text, passphrase);
  const damaged = await findKeyDamage(keysFolder);
  const held = damaged.has(IDENTITY_KEY_FILE)
    ? (await readDelegation(keysFolder))?.node_id
    : await localNodeId(keysFolder);
  if (held === undefined) {
    // An unreadable key of an unknown identity is not overwritten.
    await refuseKeyDamage(keysFolder);
    await mkdir(keysFolder, { recursive: true, mode: 0o700 });
    return writeIdentity(keysFolder, identity, now);
  }
  if (held !== nodeIdOf(createPublicKey(identity.key))) throw new IdentityError("OTHER_IDENTITY", { nodeId: held });
  for (const [name, content] of filesOf(identity))
    if (damaged.has(name)) await writeDurably(join(keysFolder, name), content);
  await refuseKeyDamage(keysFolder);
}

/** Replaces the identity that a new archive has created for itself. Secrets that were entered meanwhile stay readable. */
async function replaceIdentity(keysFolder: string, identity: ExportedIdentity, now: Date): Promise<void> {
  const sealingKeys = `${identity.sealingKeys ?? ""}\n${await readSealingKeys(keysFolder)}`;
  const kept = await readNodeKeys(keysFolder);
  // After a crash, the old delegation would make the new key look damaged.
  for (const file of [KEY_FILES.delegation, RECOVERY_PUBLIC_FILE, KEY_FILES.succession])
    await rm(join(keysFolder, file), { force: true });
  await writeIdentity(keysFolder, { ...identity, sealingKeys }, now);
  await delegateAgain(keysFolder, identity.key, kept, now);
}

async function writeIdentity(keysFolder: string, identity: ExportedIdentity, now: Date): Promise<void> {
  await recordExport(keysFolder, nodeIdOf(createPublicKey(identity.key)), now);
  for (const [name, content] of filesOf(identity)) await writeDurably(join(keysFolder, name), content);
}

/** The contents by file name. The key comes last, so that an interrupted import can be repeated. */
function filesOf({ key, recoveryKey, moves, sealingKeys }: ExportedIdentity): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  if (recoveryKey !== undefined) files.set(RECOVERY_PUBLIC_FILE, recoveryKey);
  if (moves.length > 0) files.set(KEY_FILES.succession, `${JSON.stringify(moves)}\n`);
  if (sealingKeys !== undefined) files.set(KEY_FILES.sealingKeys, withDigest(sealingKeys));
  return files.set(IDENTITY_KEY_FILE, key.export({ type: "pkcs8", format: "pem" }).toString());
}

/** The exports and imports of a running node. */
export interface IdentityExports {
  readonly state: () => IdentityExportState;
  /** @throws as `exportIdentity` */
  readonly create: (passphrase: string) => Promise<IdentityExport>;
  /** Reads the keys now. @returns what is wrong with each damaged file */
  readonly verify: () => Promise<readonly string[]>;
  readonly mayImport: () => Promise<boolean>;
  /** @returns whether the node id has changed @throws {KeyExportError} `BAD_EXPORT`; {IdentityError} `IDENTITY_IN_USE` */
  readonly import: (text: string, passphrase: string) => Promise<boolean>;
}

export interface IdentityExportParts extends Pick<IdentityExports, "verify"> {
  readonly keysFolder: string;
  readonly hasKey: boolean;
  readonly nodeId: () => string;
  /** Whether the archive has backups or mirrors, from which only the key brings it back. */
  readonly isNeeded: () => boolean;
  /** Whether nothing depends on the present identity. */
  readonly isUnused: () => Promise<boolean>;
  readonly reload: () => Promise<void>;
}

export function createIdentityExports(parts: IdentityExportParts): IdentityExports {
  const { keysFolder, hasKey } = parts;
  const importing = new Semaphore();
  const mayImport = async () => hasKey && (await parts.isUnused());
  return {
    mayImport,
    verify: parts.verify,
    import: async (text, passphrase) => {
      using _permit = await importing.acquire();
      if (!(await mayImport())) throw new IdentityError("IDENTITY_IN_USE", {});
      const identity = decryptIdentity(text, passphrase);
      if (nodeIdOf(createPublicKey(identity.key)) === parts.nodeId()) return false;
      await replaceIdentity(keysFolder, identity, new Date());
      await parts.reload();
      return true;
    },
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
