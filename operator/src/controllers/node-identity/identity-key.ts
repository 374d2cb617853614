/**
 * The identity of a node: an Ed25519 key that is generated once, and replaced only when `spec.identity.rotation` asks
 * for it, with a statement signed by both keys that peers follow. Also the offline recovery key, which can move the
 * identity.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import {
  endsOf,
  isMoveSigned,
  KEY_FILES,
  movesTo,
  nodeIdOf,
  recoveryKeyHash,
  type SignedMove,
  SignedMoveSchema,
  sealingKeysText,
  signSuccession,
} from "@archivestream/node/contract";
import { Value } from "typebox/value";
import { IdentityError } from "./errors.ts";

/**
 * Keys of Secrets `<n>-identity` (identity, public recovery key) and `<n>-recovery` (both halves of the recovery key).
 */
export const IDENTITY_FILES = {
  identityKey: "identity.key",
  recoveryPublic: "recovery.pub",
  recoveryKey: "recovery.key",
  /** The value of `spec.identity.rotation` that the key was made for. */
  rotation: "rotation",
  /** Statements about the identities that the node had before. */
  moves: KEY_FILES.succession,
  /** The sealing keys of these identities. */
  sealingKeys: KEY_FILES.sealingKeys,
} as const;

/** Secret data by key, base64 as the API stores it. */
export type SecretData = Readonly<Record<string, string>>;

export interface Identity {
  readonly key: KeyObject;
  /** Lower-case hexadecimal SHA-256 of the public key's SPKI DER: the id by which peers identify the node. */
  readonly nodeID: string;
  /** Public half of the key that can move the identity; peers receive its hash. */
  readonly recoveryKey: KeyObject | undefined;
  /** Moves that led to the identity, the oldest first. */
  readonly moves: readonly SignedMove[];
  /** The value of `spec.identity.rotation` that the key was made for; undefined when the Secret does not record it. */
  readonly rotation: string | undefined;
  /** The keys for the secrets that users enter, in the form of their file. */
  readonly sealingKeys: string;
}

/**
 * A fresh identity.
 *
 * @param recovery - PEM of the public recovery key that can move it
 * @param rotation - what `spec.identity.rotation` is now
 */
export function generateIdentity(recovery: string, rotation = ""): SecretData {
  return {
    [IDENTITY_FILES.identityKey]: encode(privatePem(generateKeyPairSync("ed25519").privateKey)),
    [IDENTITY_FILES.recoveryPublic]: encode(recovery),
    [IDENTITY_FILES.rotation]: encode(rotation),
  };
}

/** What changes in the Secret when the node moves to a fresh identity, with the statement that both keys sign. */
export function rotateIdentity({ key, nodeID, moves, sealingKeys }: Identity, rotation: string, now: Date): SecretData {
  const { privateKey } = generateKeyPairSync("ed25519");
  const chain = [...movesTo(nodeID, moves), signSuccession(key, privateKey, now.getTime())];
  return {
    [IDENTITY_FILES.identityKey]: encode(privatePem(privateKey)),
    [IDENTITY_FILES.moves]: encode(movesText(chain)),
    [IDENTITY_FILES.sealingKeys]: encode(sealingKeys),
    [IDENTITY_FILES.rotation]: encode(rotation),
  };
}

/** In the format that pods and peers read. */
export function movesText(moves: readonly SignedMove[]): string {
  return `${JSON.stringify(moves)}\n`;
}

/** The ids from which signed moves lead to the identity, the oldest first. */
export function formerIdsOf(identity: Identity): readonly string[] {
  const ids = new Set(identity.moves.slice(-MAX_FORMER_IDS).map((move) => endsOf(move).old));
  return [...ids].filter((id) => id !== identity.nodeID && hasMovedFrom(id, identity));
}

/** The limit of `status.formerNodeIDs`. */
const MAX_FORMER_IDS = 16;

/** Whether signed moves lead from a former node id to the identity. */
export function hasMovedFrom(former: string, { nodeID, moves, recoveryKey }: Identity): boolean {
  const hash = recoveryKey === undefined ? undefined : recoveryKeyHash(recoveryKey);
  let id = former;
  for (const move of moves) if (endsOf(move).old === id && isMoveSigned(move, hash)) id = endsOf(move).new;
  return id === nodeID;
}

/** A fresh recovery key. The operator generates it, hands it out, and never uses the private half. */
export function generateRecovery(): SecretData {
  const { privateKey, publicKey } = generateKeyPairSync("ed25519");
  return {
    [IDENTITY_FILES.recoveryKey]: encode(privatePem(privateKey)),
    [IDENTITY_FILES.recoveryPublic]: encode(publicPem(publicKey)),
  };
}

/**
 * PEM of the public recovery key in Secret `<n>-recovery`; the public half alone is enough.
 *
 * @throws {IdentityError} BAD_KEY: there is none, or it is not an Ed25519 key
 */
export function recoveryPublic(secret: string, data: SecretData): string {
  const field = IDENTITY_FILES.recoveryPublic;
  try {
    const key = createPublicKey(decode(data, field));
    if (key.asymmetricKeyType === "ed25519") return publicPem(key);
  } catch (cause) {
    throw new IdentityError("BAD_KEY", { secret, field, reason: "is not a PEM public key" }, { cause });
  }
  throw new IdentityError("BAD_KEY", { secret, field, reason: "is not an Ed25519 key" });
}

/** @throws {IdentityError} BAD_KEY: the Secret holds no Ed25519 key in PKCS#8 PEM */
export function readIdentity(secret: string, data: SecretData): Identity {
  const key = readPrivateKey(secret, data, IDENTITY_FILES.identityKey);
  if (key.asymmetricKeyType !== "ed25519")
    throw new IdentityError("BAD_KEY", { secret, field: IDENTITY_FILES.identityKey, reason: "is not an Ed25519 key" });
  const moves = movesIn(data);
  const rotation = data[IDENTITY_FILES.rotation] === undefined ? undefined : decode(data, IDENTITY_FILES.rotation);
  const sealingKeys = sealingKeysText(key, decode(data, IDENTITY_FILES.sealingKeys));
  return {
    key,
    nodeID: nodeIdOf(createPublicKey(key)),
    recoveryKey: recoveryKeyIn(data),
    moves,
    rotation,
    sealingKeys,
  };
}

/** Damaged statements are skipped. Peers then treat the node as unknown, unless they already know of the move. */
function movesIn(data: SecretData): readonly SignedMove[] {
  try {
    const value: unknown = JSON.parse(decode(data, IDENTITY_FILES.moves) || "[]");
    return Array.isArray(value) ? value.filter((move) => Value.Check(SignedMoveSchema, move)) : [];
  } catch {
    return [];
  }
}

/** A user-created Secret may hold anything under this key; the identity is usable without it. */
function recoveryKeyIn(data: SecretData): KeyObject | undefined {
  try {
    const key = createPublicKey(decode(data, IDENTITY_FILES.recoveryPublic));
    return key.asymmetricKeyType === "ed25519" ? key : undefined;
  } catch {
    return undefined;
  }
}

/** @throws {IdentityError} BAD_KEY: absent, or not a PEM private key */
export function readPrivateKey(secret: string, data: SecretData, field: string): KeyObject {
  try {
    return createPrivateKey(decode(data, field));
  } catch (cause) {
    throw new IdentityError("BAD_KEY", { secret, field, reason: "is not a PEM private key" }, { cause });
  }
}

export function privatePem(key: KeyObject): string {
  return key.export({ type: "pkcs8", format: "pem" }).toString();
}

function publicPem(key: KeyObject): string {
  return key.export({ type: "spki", format: "pem" }).toString();
}

export function encode(text: string): string {
  return Buffer.from(text).toString("base64");
}

/** Text under a key of a Secret; empty when absent. */
export function decode(data: SecretData, field: string): string {
  return Buffer.from(data[field] ?? "", "base64").toString("utf8");
}
