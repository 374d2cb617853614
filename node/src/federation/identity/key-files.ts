/** The keys a running node holds, read from its mounted (or own) key folder. */
import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import Value from "typebox/value";
import { parseSealingKeys, sealingKeysText } from "../../contract/cryptography/sealing-keys.ts";
import { KEY_FILES } from "../../contract/documents/documents.ts";
import type { Delegation } from "../../contract/identity/delegation.ts";
import { type SignedMove, SignedMoveSchema } from "../../contract/identity/moves.ts";
import { readIfExists } from "../../platform/files/durable-file.ts";
import { verifyDelegation } from "./delegation.ts";
import { IdentityError } from "./errors.ts";

export const IDENTITY_KEY_FILE = "identity.key";
/** Public half of the key that can move the identity. Its private half is kept elsewhere. */
export const RECOVERY_PUBLIC_FILE = "recovery.pub";

export interface TlsPair {
  /** PEM. */
  readonly key: string;
  /** PEM, leaf first. */
  readonly cert: string;
  readonly notAfter: Date;
  /** Hex. */
  readonly serial: string;
}

export interface NodeKeys {
  readonly nodeId: string;
  /** Ed25519; signs requests, gossip and receipts. */
  readonly serviceKey: KeyObject;
  readonly delegation: Delegation;
  readonly tls: TlsPair;
  /** Moves that led to the identity, the oldest first. */
  readonly moves: readonly SignedMove[];
  /** For the secrets that users enter, the current one first. An operator of an earlier release delivers none. */
  readonly sealingKeys: readonly Uint8Array[];
}

/** @throws {IdentityError} `BAD_KEY_FILE` */
export async function readPem(file: string): Promise<string> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    throw new IdentityError("BAD_KEY_FILE", { file, reason: "cannot be read" }, { cause: error });
  }
}

/** @returns `undefined` when there is no such file. @throws {IdentityError} `BAD_KEY_FILE` */
export async function readKeyFile(file: string): Promise<string | undefined> {
  try {
    return await readIfExists(file);
  } catch (error) {
    throw new IdentityError("BAD_KEY_FILE", { file, reason: "cannot be read" }, { cause: error });
  }
}

/**
 * Reads a TLS key and certificate and checks that they belong together.
 *
 * @throws {IdentityError} `BAD_KEY_FILE`
 */
export async function readTlsPair(folder: string): Promise<TlsPair> {
  const [key, cert] = await Promise.all([
    readPem(join(folder, KEY_FILES.tlsKey)),
    readPem(join(folder, KEY_FILES.tlsCert)),
  ]);
  const file = join(folder, KEY_FILES.tlsCert);
  try {
    const leaf = new X509Certificate(cert);
    if (!leaf.checkPrivateKey(createPrivateKey(key))) {
      throw new IdentityError("BAD_KEY_FILE", { file, reason: `is not for the key in ${KEY_FILES.tlsKey}` });
    }
    return { key, cert, notAfter: leaf.validToDate, serial: leaf.serialNumber };
  } catch (error) {
    if (error instanceof IdentityError) throw error;
    throw new IdentityError("BAD_KEY_FILE", { file, reason: "is not a PEM key and certificate" }, { cause: error });
  }
}

/** The moves that led to the identity of a key folder, the oldest first. Older releases stored only the last one. */
export async function readOwnMoves(folder: string): Promise<readonly SignedMove[]> {
  const file = join(folder, KEY_FILES.succession);
  const value = parseJson((await readKeyFile(file)) ?? "[]", file);
  return (Array.isArray(value) ? value : [value]).filter((move) => Value.Check(SignedMoveSchema, move));
}

/** The sealing keys of a key folder, in the form of their file. @throws {IdentityError} `BAD_KEY_FILE` */
export async function readSealingKeys(folder: string): Promise<string> {
  const stored = (await readKeyFile(join(folder, KEY_FILES.sealingKeys))) ?? "";
  try {
    return sealingKeysText(createPrivateKey(await readPem(join(folder, IDENTITY_KEY_FILE))), stored);
  } catch {
    // Pods do not get the identity key, and their file is complete.
    return stored;
  }
}

/**
 * Reads service key, delegation, TLS pair, moves and sealing keys.
 *
 * @throws {IdentityError} `BAD_KEY_FILE`, `BAD_DELEGATION`
 */
export async function readNodeKeys(folder: string): Promise<NodeKeys> {
  const [keyText, delegationText, tls, moves] = await Promise.all([
    readPem(join(folder, KEY_FILES.serviceKey)),
    readPem(join(folder, KEY_FILES.delegation)),
    readTlsPair(folder),
    readOwnMoves(folder),
  ]);
  const serviceKey = parseServiceKey(keyText, join(folder, KEY_FILES.serviceKey));
  const delegation = parseJson(delegationText, join(folder, KEY_FILES.delegation));
  const body = verifyDelegation(delegation, createPublicKey(serviceKey));
  const sealingKeys = parseSealingKeys(await readSealingKeys(folder));
  return { nodeId: body.node_id, serviceKey, delegation: delegation as Delegation, tls, moves, sealingKeys };
}

function parseServiceKey(text: string, file: string): KeyObject {
  let key: KeyObject;
  try {
    key = createPrivateKey(text);
  } catch (error) {
    throw new IdentityError("BAD_KEY_FILE", { file, reason: "is not a PEM private key" }, { cause: error });
  }
  if (key.asymmetricKeyType !== "ed25519") throw new IdentityError("BAD_KEY_FILE", { file, reason: "is not Ed25519" });
  return key;
}

function parseJson(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    throw new IdentityError("BAD_KEY_FILE", { file, reason: "is not JSON" }, { cause: error });
  }
}
