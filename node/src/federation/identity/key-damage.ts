/**
 * Finds damage in those files of a node's key folder that cannot be generated again, such as the identity key. Parsing a key is
 * not enough: any 32 bytes are a valid Ed25519 key, so a changed bit gives another key instead of an error. So the identity and
 * recovery keys are compared with the delegation, the signed file that authorises the service key and names both.
 */
import { createPrivateKey, createPublicKey, hash, type KeyObject } from "node:crypto";
import { join } from "node:path";
import Value from "typebox/value";
import { parseSealingKeys } from "../../contract/cryptography/sealing-keys.ts";
import { ed25519Key } from "../../contract/cryptography/signature.ts";
import { KEY_FILES } from "../../contract/documents/documents.ts";
import { checkDelegation, type Delegation, recoveryKeyHash } from "../../contract/identity/delegation.ts";
import { endsOf, isMoveSigned, SignedMoveSchema } from "../../contract/identity/moves.ts";
import { nodeIdOf } from "../../contract/identity/node-id.ts";
import { IdentityError } from "./errors.ts";
import { IDENTITY_KEY_FILE, RECOVERY_PUBLIC_FILE, readKeyFile, readOwnMoves } from "./key-files.ts";

/**
 * Reads the key folder's delegation: the statement by which the identity key authorises the service key.
 *
 * @returns `undefined` if that file is missing, malformed or wrongly signed
 */
export async function readDelegation(folder: string): Promise<Delegation["delegation"] | undefined> {
  const checked = checkDelegation(parsed(await readKeyFile(join(folder, KEY_FILES.delegation)), JSON.parse));
  return "refused" in checked ? undefined : checked.delegation;
}

/**
 * Reads the identity key from a key folder, and checks that it belongs to the node id that the folder's other files name.
 *
 * @returns `undefined` if the folder has no identity yet
 * @throws {IdentityError} `KEY_DAMAGED`, `BAD_KEY_FILE`
 */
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
  // A move to a new identity key writes the delegation file last, so that file can still name the old node id. The key is
  // therefore also accepted if it is the new key of the last recorded move.
  const move = (await readOwnMoves(folder)).at(-1);
  if (move !== undefined && endsOf(move).new === nodeId) return key;
  throw damage(file, `is damaged or was replaced: it is not the key of the node id ${expected}`);
}

/** @throws {IdentityError} `NO_IDENTITY_KEY` if the folder has no identity yet, and the errors of `readIdentityKey` */
export async function requireIdentityKey(folder: string): Promise<KeyObject> {
  const key = await readIdentityKey(folder);
  if (key === undefined) throw new IdentityError("NO_IDENTITY_KEY", { folder });
  return key;
}

/**
 * The hash of the public recovery key in a PEM text, in the form in which the node's signed delegation file records it
 * (`recovery_key_hash`). `undefined` if the text is absent or is not a key.
 */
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

/**
 * Adds a checksum to the text of the file of sealing keys, which encrypt the secrets that users enter. The checksum is a last
 * line `sha256:…`, by which damage can be found. Code that reads the keys skips that line.
 */
export function withDigest(sealingKeys: string): string {
  const lines = parseSealingKeys(sealingKeys).map((key) => `${key.toString("hex")}\n`);
  return `${lines.join("")}sha256:${hash("sha256", lines.join(""))}\n`;
}

async function checkSealingKeys(folder: string): Promise<void> {
  const file = join(folder, KEY_FILES.sealingKeys);
  const text = (await readKeyFile(file)) ?? "";
  // Earlier releases and the operator write this file without the checksum line, so that line may be missing. The file is
  // damaged if it has a wrong checksum, or any other line that is not a key.
  const expected = new Set(withDigest(text).split("\n"));
  if (!text.split(/\s+/).every((line) => expected.has(line))) throw damage(file, "is damaged");
}

/**
 * Checks the files of a key folder that cannot be generated again. Maps the name of each damaged or unreadable one to its
 * error.
 */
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
 * Throws if a key file is damaged. Call this before exporting or rotating the keys. Otherwise the damaged content would be
 * carried into new files, where it looks intact.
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
