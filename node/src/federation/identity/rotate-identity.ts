/**
 * Moves a node without an operator to a new identity. The signed statement is written first, so that an interrupted move
 * leaves the node as it was and can be started again.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { KEY_FILES } from "../../contract/documents.ts";
import { endsOf, movesTo, type SignedMove } from "../../contract/moves.ts";
import { nodeIdOf } from "../../contract/node-id.ts";
import { signRecovery } from "../../contract/recovery.ts";
import { signSuccession } from "../../contract/succession.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { type SignedRevocation, signRevocation } from "../../protocol/revocation.ts";
import { IDENTITY_KEY_FILE, readOwnMoves, readSealingKeys } from "./key-files.ts";
import { RECOVERY_PUBLIC_FILE } from "./local-identity.ts";

export interface Moved {
  readonly old: string;
  readonly new: string;
}

/** Replaces the identity key; service key and certificate are updated by the next `ensureLocalIdentity`. */
export async function rotateIdentityKey(keysFolder: string, now: Date): Promise<Moved> {
  const oldKey = createPrivateKey(await readFile(join(keysFolder, IDENTITY_KEY_FILE), "utf8"));
  return moveTo(keysFolder, (newKey) => signSuccession(oldKey, newKey, now.getTime()));
}

/**
 * Moves the identity by its recovery key, for when the old key was lost or is compromised.
 *
 * @param old - node id of the identity being retired
 */
export async function recoverIdentityKey(
  keysFolder: string,
  old: string,
  recoveryKey: KeyObject,
  now: Date,
): Promise<Moved> {
  await protectIdentity(keysFolder, createPublicKey(recoveryKey));
  // An attacker with the identity key probably has the service key too, which must not be valid for the new identity.
  await rm(join(keysFolder, KEY_FILES.serviceKey), { force: true });
  return moveTo(keysFolder, (newKey) => signRecovery(old, recoveryKey, newKey, now.getTime()));
}

/** Registers the recovery key. From the next delegation on, the identity declares that this key may move it. */
export async function protectIdentity(keysFolder: string, recoveryPublicKey: KeyObject): Promise<void> {
  const pem = recoveryPublicKey.export({ type: "spki", format: "pem" }).toString();
  await writeDurably(join(keysFolder, RECOVERY_PUBLIC_FILE), pem);
}

async function moveTo(keysFolder: string, sign: (newKey: KeyObject) => SignedMove): Promise<Moved> {
  const { privateKey } = generateKeyPairSync("ed25519");
  const move = sign(privateKey);
  const { old } = endsOf(move);
  await writeDurably(join(keysFolder, KEY_FILES.sealingKeys), await readSealingKeys(keysFolder));
  const led = movesTo(old, await readOwnMoves(keysFolder));
  await writeDurably(join(keysFolder, KEY_FILES.succession), `${JSON.stringify([...led, move])}\n`);
  await writeDurably(
    join(keysFolder, IDENTITY_KEY_FILE),
    privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  );
  return { old, new: nodeIdOf(createPublicKey(privateKey)) };
}

/** Signs a revocation of the identity in a key folder. */
export async function revokeIdentityKey(keysFolder: string, now: Date): Promise<SignedRevocation> {
  return signRevocation(createPrivateKey(await readFile(join(keysFolder, IDENTITY_KEY_FILE), "utf8")), now.getTime());
}
