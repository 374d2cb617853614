/** Encrypts data so that whoever stores it can neither read nor change it. Pure, apart from random numbers. */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";

const CIPHER = "aes-256-gcm";
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

/** @param key - 32 bytes. @returns letters, digits, `-` and `_` */
export function seal(key: Uint8Array, content: string | Uint8Array): string {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(CIPHER, key, nonce);
  const encrypted = Buffer.concat([cipher.update(content), cipher.final()]);
  return Buffer.concat([nonce, cipher.getAuthTag(), encrypted]).toString("base64url");
}

/** @returns `undefined` if it was not sealed with this key */
export function unseal(key: Uint8Array, sealed: string): string | undefined {
  return unsealBytes(key, sealed)?.toString("utf8");
}

export function unsealBytes(key: Uint8Array, sealed: string): Buffer | undefined {
  const bytes = Buffer.from(sealed, "base64url");
  const start = NONCE_BYTES + TAG_BYTES;
  if (bytes.length < start) return undefined;
  const decipher = createDecipheriv(CIPHER, key, bytes.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES });
  decipher.setAuthTag(bytes.subarray(NONCE_BYTES, start));
  try {
    return Buffer.concat([decipher.update(bytes.subarray(start)), decipher.final()]);
  } catch {
    return undefined;
  }
}
