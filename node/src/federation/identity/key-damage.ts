/**
 * Finds damage in the files of a key folder that cannot be regenerated. Any 32 bytes are a valid Ed25519 key, so a changed
 * bit gives another key instead of an error. The signed delegation records which keys the folder should have.
 */
import { createPrivateKey, createPublicKey, hash, type KeyObject } from "node:crypto";
import { join } from "node:path";
import Value from "typebox/value";
import { checkDelegation, type Delegation, recoveryKeyHash } from "../../contract/delegation.ts";
import { KEY_FILES } from "../../contract/documents.ts";
import { endsOf, isMoveSigned, SignedMoveSchema } from "../../contract/moves.ts";
import { nodeIdOf } from "../../contract/node-id.ts";
import { parseSealingKeys } from "../../contract/sealing-keys.ts";
import { ed25519Key } from "../../contract/signature.ts";
import { IdentityError } from "./errors.ts";
import { IDENTITY_KEY_FILE, RECOVERY_PUBLIC_FILE, readKeyFile, readOwnMoves } from "./key-files.ts";

/** @returns `undefined` if it is missing or damaged itself */
export async function readDelegation(folder: string): Promise<Delegation["delegation"] | undefined> {
  const checked = checkDelegation(parsed(await readKeyFile(join(folder, KEY_FILES.delegation)), JSON.parse));
  return "refused" in checked ? undefined : checked.delegation;
}

/** @returns `undefined` if the folder has no identity yet @throws {IdentityError} `KEY_DAMAGED`, `BAD_KEY_FILE` */
export async function readIdentityKey(folder: string): Promise<KeyObject | undefined> {
  const file = join(folder, IDENTITY_KEY_FILE);
  const expected = (await readDelegation(folder))?.node_id;
  const text = await readKeyFile(file);
  if (text === undefined && expected === undefined) return undefined;
  if (text === undefined) throw damage(file, `is missing, but the archive has the node id ${expected}`);
  const key = parsed(text, createPrivateKey);
  if (key === undefined) throw new IdentityError("BAD_KEY_FILE", { file, reason: "is not a PEM private key" });
  if (key.asymmetricKeyType !== "ed25519") throw new IdentityError("BAD_KEY_FILE", { file, reason: "is not Ed25519" });
  const nodeId = nodeIdOf(createPublicKey(key));
  if (expected === undefined || nodeId === expected) return key;
  // A move to a new key writes the delegation last. So the key is also right if the last move leads to it.
  const move = (await readOwnMoves(folder)).at(-1);
  if (move !== undefined && endsOf(move).new === nodeId) return key;
  throw damage(file, `is damaged or was replaced: it is not the key of the node id ${expected}`);
}

/** @throws {IdentityError} `NO_IDENTITY_KEY`, and as `readIdentityKey` */
export async function requireIdentityKey(folder: string): Promise<KeyObject> {
  const key = await readIdentityKey(folder);
  if (key === undefined) throw new IdentityError("NO_IDENTITY_KEY", { folder });
  return key;
}

/** The hash by which a delegation names the recovery key in this PEM; `undefined` if it holds no key. */
export function recoveryHashOf(pem: string | undefined): string | undefined {
  return parsed(pem, (text) => recoveryKeyHash(createPublicKey(text)));
}

async function checkRecoveryKey(folder: string): Promise<void> {
  const file = join(folder, RECOVERY_PUBLIC_FILE);
  const expected = (await readDelegation(folder))?.recovery_key_hash;
  const text = await readKeyFile(file);
  const found = recoveryHashOf(text);
  if (text !== undefined && found === undefined) throw damage(file, "is not a PEM public key");
  if (expected !== undefined && found !== expected)
    throw damage(file, text === undefined ? "is missing" : "is not the registered recovery key");
}

async function checkMoves(folder: string): Promise<void> {
  const file = join(folder, KEY_FILES.succession);
  const moves = [parsed<unknown>((await readKeyFile(file)) ?? "[]", JSON.parse)].flat();
  if (!moves.every(isIntactMove)) throw damage(file, "has a damaged statement about an earlier key");
}

function isIntactMove(move: unknown): boolean {
  if (!Value.Check(SignedMoveSchema, move)) return false;
  const signer = "recovery" in move ? ed25519Key(Buffer.from(move.recovery.recovery_key, "base64url")) : undefined;
  return isMoveSigned(move, signer && recoveryKeyHash(signer));
}

/** Returns the text of the file of sealing keys, with their digest in a last line. Code that reads the keys skips that line. */
export function withDigest(sealingKeys: string): string {
  const lines = parseSealingKeys(sealingKeys).map((key) => `${key.toString("hex")}\n`);
  return `${lines.join("")}sha256:${hash("sha256", lines.join(""))}\n`;
}

async function checkSealingKeys(folder: string): Promise<void> {
  const file = join(folder, KEY_FILES.sealingKeys);
  const text = (await readKeyFile(file)) ?? "";
  // Earlier releases and the operator write no digest. So the digest may be absent, but a wrong one, or any other line, is
  // damage.
  const expected = new Set(withDigest(text).split("\n"));
  if (!text.split(/\s+/).every((line) => expected.has(line))) throw damage(file, "is damaged");
}

/** Maps the name of each damaged or unreadable file to its error. */
export async function findKeyDamage(folder: string): Promise<ReadonlyMap<string, IdentityError>> {
  const checks = {
    [IDENTITY_KEY_FILE]: readIdentityKey,
    [RECOVERY_PUBLIC_FILE]: checkRecoveryKey,
    [KEY_FILES.succession]: checkMoves,
    [KEY_FILES.sealingKeys]: checkSealingKeys,
  };
  const found = new Map<string, IdentityError>();
  for (const [name, check] of Object.entries(checks)) {
    await check(folder).catch((error: unknown) => {
      if (!(error instanceof IdentityError)) throw error;
      found.set(name, error);
    });
  }
  return found;
}

/**
 * Throws if a key file is damaged. Call this before an export or a rotation, which would pass the damage on as intact.
 *
 * @throws {IdentityError}
 */
export async function refuseKeyDamage(folder: string): Promise<void> {
  const [first] = (await findKeyDamage(folder)).values();
  if (first !== undefined) throw first;
}

function damage(file: string, reason: string): IdentityError {
  return new IdentityError("KEY_DAMAGED", { file, reason });
}

function parsed<T>(text: string | undefined, parse: (text: string) => T): T | undefined {
  try {
    return text === undefined ? undefined : parse(text);
  } catch {
    return undefined;
  }
}
