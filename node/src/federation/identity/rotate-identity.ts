/**
 * Moves a node without an operator to a new identity. The signed statement is written first, so that an interrupted move
 * leaves the node as it was and can be started again.
 */
import { createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { KEY_FILES } from "../../contract/documents/documents.ts";
import { recoveryKeyHash } from "../../contract/identity/delegation.ts";
import { endsOf, movesTo, type SignedMove } from "../../contract/identity/moves.ts";
import { nodeIdOf } from "../../contract/identity/node-id.ts";
import { signRecovery } from "../../contract/identity/recovery.ts";
import { signSuccession } from "../../contract/identity/succession.ts";
import { writeDurably } from "../../platform/files/durable-file.ts";
import { type SignedRevocation, signRevocation } from "../../protocol/revocation.ts";
import { readDelegation, refuseKeyDamage, requireIdentityKey, withDigest } from "./key-damage.ts";
import { IDENTITY_KEY_FILE, RECOVERY_PUBLIC_FILE, readOwnMoves, readSealingKeys } from "./key-files.ts";

export interface Moved {
  readonly old: string;
  readonly new: string;
}

/** Replaces the identity key; service key and certificate are updated by the next `ensureLocalIdentity`. */
export async function rotateIdentityKey(keysFolder: string, now: Date): Promise<Moved> {
  await refuseKeyDamage(keysFolder);
  const oldKey = await requireIdentityKey(keysFolder);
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
  await writeRecoveryKey(keysFolder, createPublicKey(recoveryKey));
  // An attacker with the identity key probably has the service key too, which must not be valid for the new identity.
  await rm(join(keysFolder, KEY_FILES.serviceKey), { force: true });
  const moved = await moveTo(keysFolder, (newKey) => signRecovery(old, recoveryKey, newKey, now.getTime()));
  await forgetOtherRecoveryKey(keysFolder, createPublicKey(recoveryKey));
  return moved;
}

/** Registers the recovery key. From the next delegation on, the identity declares that this key may move it. */
export async function protectIdentity(keysFolder: string, recoveryPublicKey: KeyObject): Promise<void> {
  await writeRecoveryKey(keysFolder, recoveryPublicKey);
  await forgetOtherRecoveryKey(keysFolder, recoveryPublicKey);
}

/** A renewal keeps the recovery key of the last delegation. The identity key must be known to be intact. */
async function forgetOtherRecoveryKey(keysFolder: string, recoveryPublicKey: KeyObject): Promise<void> {
  const named = (await readDelegation(keysFolder))?.recovery_key_hash;
  if (named !== undefined && named !== recoveryKeyHash(recoveryPublicKey))
    await rm(join(keysFolder, KEY_FILES.delegation));
}

async function writeRecoveryKey(keysFolder: string, recoveryPublicKey: KeyObject): Promise<void> {
  const pem = recoveryPublicKey.export({ type: "spki", format: "pem" }).toString();
  await writeDurably(join(keysFolder, RECOVERY_PUBLIC_FILE), pem);
}

async function moveTo(keysFolder: string, sign: (newKey: KeyObject) => SignedMove): Promise<Moved> {
  const { privateKey } = generateKeyPairSync("ed25519");
  const move = sign(privateKey);
  const { old } = endsOf(move);
  await writeDurably(join(keysFolder, KEY_FILES.sealingKeys), withDigest(await readSealingKeys(keysFolder)));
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
  return signRevocation(await requireIdentityKey(keysFolder), now.getTime());
}
