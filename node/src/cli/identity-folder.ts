/** Changes the identity in a data folder while no node runs there. Each change needs the folder's lock. */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { lockDataFolder } from "../archive/storage/data-lock.ts";
import { recoveryKeyHash } from "../contract/identity/delegation.ts";
import { parseHash } from "../contract/input/hash-input.ts";
import { IdentityError } from "../federation/identity/errors.ts";
import { readDelegation } from "../federation/identity/key-damage.ts";
import { readKeyFile } from "../federation/identity/key-files.ts";
import { localNodeId } from "../federation/identity/local-identity.ts";
import {
  type Moved,
  protectIdentity,
  recoverIdentityKey,
  revokeIdentityKey,
  rotateIdentityKey,
} from "../federation/identity/rotate-identity.ts";
import { readOwnRecord } from "../federation/peers/own-record.ts";
import { readRevocations, writeRevocations } from "../federation/peers/revocations.ts";
import { dataFiles } from "../platform/config/data-files.ts";
import { StartError } from "../platform/config/errors.ts";
import { writeDurably } from "../platform/files/durable-file.ts";
import { ensureNodeId, localFilesOf } from "./stopped/stopped-identity.ts";

/** Moves the node to a new identity. @throws {StartError} `DATA_UNUSABLE` */
export async function rotateIdentityIn(dataDir: string): Promise<Moved> {
  using _lock = lockDataFolder(dataDir);
  await ensureNodeId(dataDir);
  const moved = await rotateIdentityKey(localFilesOf(dataDir).keys, new Date());
  await ensureNodeId(dataDir);
  return moved;
}

/**
 * Registers a recovery key for the identity.
 *
 * @param keyFile - holds the private key; created if it does not exist
 * @returns the node id
 * @throws {IdentityError} `BAD_KEY_FILE` @throws {StartError} `BAD_USAGE`, `DATA_UNUSABLE`
 */
export async function protectIdentityIn(dataDir: string, keyFile: string): Promise<string> {
  using _lock = lockDataFolder(dataDir);
  const announced = await announcedRecoveryKey(dataDir, await ensureNodeId(dataDir));
  const existing = await readKey(keyFile);
  if (announced?.hash !== undefined && (existing === undefined || announced.hash !== hashOf(existing))) {
    const reason =
      "peers already know another recovery key and will keep using it; specify its file, or rotate the identity " +
      "and protect it again before the next start";
    throw new StartError("BAD_USAGE", { reason });
  }
  const key = existing ?? (await createKey(keyFile));
  await protectIdentity(localFilesOf(dataDir).keys, createPublicKey(key));
  return await ensureNodeId(dataDir);
}

/**
 * Moves the node to a new identity using the recovery key.
 *
 * @param lost - node id to replace; absent: the one in the folder
 * @throws {IdentityError} `BAD_KEY_FILE` @throws {StartError} `BAD_USAGE`, `DATA_UNUSABLE`
 */
export async function recoverIdentityIn(dataDir: string, keyFile: string, lost: string | undefined): Promise<Moved> {
  using _lock = lockDataFolder(dataDir);
  const { keys } = localFilesOf(dataDir);
  // If the key is damaged, the delegation still names the identity.
  const held = await localNodeId(keys).catch(async () => (await readDelegation(keys))?.node_id);
  const old = parseHash(lost ?? held ?? "");
  if (old === undefined) {
    throw new StartError("BAD_USAGE", { reason: "specify the lost identity with --node-id: 64 hexadecimal digits" });
  }
  const key = await readKey(keyFile);
  if (key === undefined) throw new IdentityError("BAD_KEY_FILE", { file: keyFile, reason: "does not exist" });
  const announced = lost === undefined ? await announcedRecoveryKey(dataDir, old) : undefined;
  if (announced !== undefined && announced.hash !== hashOf(key)) {
    const reason =
      `${keyFile} is not the recovery key that peers know, so they would reject the move and the identity would be ` +
      `lost; to move it anyway, add --node-id ${old}`;
    throw new StartError("BAD_USAGE", { reason });
  }
  await mkdir(keys, { recursive: true, mode: 0o700 });
  const moved = await recoverIdentityKey(keys, old, key, new Date());
  await ensureNodeId(dataDir);
  return moved;
}

/** Revokes the identity. The node notifies its peers at the next start. */
export async function revokeIdentityIn(dataDir: string): Promise<string> {
  using _lock = lockDataFolder(dataDir);
  const signed = await revokeIdentityKey(localFilesOf(dataDir).keys, new Date());
  const { revocations } = dataFiles(dataDir);
  await writeRevocations(revocations, [...(await readRevocations(revocations)), signed]);
  return signed.revocation.node_id;
}

/** The recovery key hash that the node last announced to its peers; undefined if it has not run with this identity. */
async function announcedRecoveryKey(dataDir: string, nodeId: string): Promise<{ readonly hash?: string } | undefined> {
  const announced = await readOwnRecord(dataFiles(dataDir).ownRecord);
  if (announced?.record.node_id !== nodeId) return undefined;
  const { recovery_key_hash: hash } = announced.record.delegation.delegation;
  return hash === undefined ? {} : { hash };
}

function hashOf(key: KeyObject): string {
  return recoveryKeyHash(createPublicKey(key));
}

async function readKey(file: string): Promise<KeyObject | undefined> {
  const text = await readKeyFile(file);
  if (text === undefined) return undefined;
  try {
    const key = createPrivateKey(text);
    if (key.asymmetricKeyType === "ed25519") return key;
  } catch (error) {
    throw new IdentityError("BAD_KEY_FILE", { file, reason: "is not a PEM private key" }, { cause: error });
  }
  throw new IdentityError("BAD_KEY_FILE", { file, reason: "is not Ed25519" });
}

async function createKey(file: string): Promise<KeyObject> {
  const { privateKey } = generateKeyPairSync("ed25519");
  await writeDurably(file, privateKey.export({ type: "pkcs8", format: "pem" }).toString());
  return privateKey;
}
