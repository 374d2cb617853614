/**
 * The file in which an identity is kept outside the archive: the key as encrypted PKCS #8, which OpenSSL reads, and a
 * second PEM block with the other parts of the identity, signed by that key.
 */
import {
  createCipheriv,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  pbkdf2,
  randomBytes,
  sign,
  verify,
} from "node:crypto";
import { promisify } from "node:util";
import { errorKind } from "../coded-error.ts";
import { seal, unseal } from "../cryptography/sealed-text.ts";
import { deriveSealingKey } from "../cryptography/sealing-keys.ts";
import { PASSPHRASE_CHARS } from "./identity-export.ts";
import type { SignedMove } from "./moves.ts";

export interface ExportedIdentity {
  readonly key: KeyObject;
  /** The public half, as PEM. */
  readonly recoveryKey?: string | undefined;
  readonly moves: readonly SignedMove[];
  /** Those of earlier identities, as in their file. The export has them encrypted. */
  readonly sealingKeys?: string | undefined;
}

export const KeyExportError = errorKind("KeyExportError", {
  WEAK_PASSPHRASE: () =>
    `the passphrase needs at least ${PASSPHRASE_CHARS.min} characters, and its file must be plain UTF-8`,
  /** An exported identity cannot be read. */
  BAD_EXPORT: ({ reason }: { reason: string }) => `the identity cannot be imported: ${reason}`,
});
export type KeyExportError = typeof KeyExportError.prototype;

const KEY_LABEL = "ENCRYPTED PRIVATE KEY";
const DETAILS_LABEL = "ARCHIVE NODE IDENTITY";
const SIGNED_PREFIX = Buffer.from("archive-node/identity-export\n");
const SIGNATURE_BYTES = 64;
/** As OWASP recommends for PBKDF2 with SHA-256. `KeyObject.export` always uses 2,048, so the structure is built here. */
const ITERATIONS = 600_000;

/** Object identifiers in DER (RFC 8018). */
const PBES2 = Buffer.from("06092a864886f70d01050d", "hex");
const PBKDF2 = Buffer.from("06092a864886f70d01050c", "hex");
const HMAC_SHA256 = Buffer.from("06082a864886f70d0209", "hex");
const AES_256_CBC = Buffer.from("060960864801650304012a", "hex");
const TAGS = { integer: 0x02, octets: 0x04, null: 0x05, sequence: 0x30 } as const;

/** @throws {KeyExportError} `WEAK_PASSPHRASE` */
export async function encryptIdentity({ key, ...details }: ExportedIdentity, passphrase: string): Promise<string> {
  // Nobody could type what is left of a file in another encoding, or its byte order mark.
  const isGarbled = ["\0", "\uFFFD", "\uFEFF"].some((character) => passphrase.includes(character));
  if (isGarbled || passphrase.length < PASSPHRASE_CHARS.min) throw new KeyExportError("WEAK_PASSPHRASE", {});
  const sealingKeys = details.sealingKeys && seal(deriveSealingKey(key), details.sealingKeys);
  const text = Buffer.from(JSON.stringify({ ...details, sealingKeys }));
  const signature = sign(null, Buffer.concat([SIGNED_PREFIX, text]), key);
  return pem(KEY_LABEL, await encryptKey(key, passphrase)) + pem(DETAILS_LABEL, Buffer.concat([signature, text]));
}

/**
 * Also reads a key that OpenSSL has encrypted.
 *
 * @throws {KeyExportError} `BAD_EXPORT`
 */
export function decryptIdentity(text: string, passphrase: string): ExportedIdentity {
  const key = decryptKey(blockIn(text, KEY_LABEL) ?? refuse("it has no encrypted private key"), passphrase);
  if (key.asymmetricKeyType !== "ed25519") refuse("its key is not Ed25519");
  const block = blockIn(text, DETAILS_LABEL);
  if (block === undefined) return { key, moves: [] };
  const details = block.subarray(SIGNATURE_BYTES);
  const signature = block.subarray(0, SIGNATURE_BYTES);
  // Whoever could add a recovery key to the file could take over the identity.
  if (!verify(null, Buffer.concat([SIGNED_PREFIX, details]), createPublicKey(key), signature)) {
    refuse("it was changed after the export");
  }
  const { sealingKeys, ...others } = JSON.parse(details.toString()) as Omit<ExportedIdentity, "key">;
  return { ...others, key, sealingKeys: sealingKeys && unseal(deriveSealingKey(key), sealingKeys) };
}

async function encryptKey(key: KeyObject, passphrase: string): Promise<Buffer> {
  const [salt, iv] = [randomBytes(16), randomBytes(16)];
  const cipher = createCipheriv("aes-256-cbc", await promisify(pbkdf2)(passphrase, salt, ITERATIONS, 32, "sha256"), iv);
  const encrypted = Buffer.concat([cipher.update(key.export({ type: "pkcs8", format: "der" })), cipher.final()]);
  const iterations = Buffer.alloc(3);
  iterations.writeUIntBE(ITERATIONS, 0, iterations.length);
  const digest = der("sequence", HMAC_SHA256, der("null"));
  const derivation = der("sequence", PBKDF2, der("sequence", der("octets", salt), der("integer", iterations), digest));
  const encryption = der("sequence", AES_256_CBC, der("octets", iv));
  return der("sequence", der("sequence", PBES2, der("sequence", derivation, encryption)), der("octets", encrypted));
}

function decryptKey(key: Buffer, passphrase: string): KeyObject {
  try {
    return createPrivateKey({ key, format: "der", type: "pkcs8", passphrase });
  } catch {
    return refuse("the passphrase is wrong, or the file is damaged");
  }
}

/** For contents of up to 255 bytes. */
function der(tag: keyof typeof TAGS, ...parts: readonly Buffer[]): Buffer {
  const content = Buffer.concat(parts);
  const length = content.length < 0x80 ? [content.length] : [0x81, content.length];
  return Buffer.concat([Buffer.from([TAGS[tag], ...length]), content]);
}

function pem(label: string, bytes: Buffer): string {
  const lines = bytes.toString("base64").match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join("\n")}\n-----END ${label}-----\n`;
}

function blockIn(text: string, label: string): Buffer | undefined {
  const encoded = new RegExp(`-----BEGIN ${label}-----([^-]*)-----END `).exec(text)?.[1];
  return encoded === undefined ? undefined : Buffer.from(encoded, "base64");
}

function refuse(reason: string): never {
  throw new KeyExportError("BAD_EXPORT", { reason });
}
