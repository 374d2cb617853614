/**
 * Parses digest fields in any encoding into algorithm and bytes, and hashes streamed data.
 *
 * Encodings in real files: `sha1:` in base32 and in hex of either case, `sha256:` in hex or base32, base64, and no
 * prefix at all.
 */
import { createHash, type Hash, hash } from "node:crypto";

export interface ParsedDigest {
  readonly algorithm: string;
  readonly bytes: Buffer;
}

/** The algorithms that can be computed, with the length of their digests in bytes. */
const LENGTHS: ReadonlyMap<string, number> = new Map([
  ["md5", 16],
  ["sha1", 20],
  ["sha256", 32],
  ["sha384", 48],
  ["sha512", 64],
]);

/** @returns `undefined` for an algorithm that cannot be computed, and for a value in none of the known encodings */
export function parseDigest(field: string): ParsedDigest | undefined {
  if (isUsualDigest(field)) return { algorithm: "sha1", bytes: fromBase32(field.slice("sha1:".length)) };
  const text = field.trim();
  const colon = text.indexOf(":");
  const value = text.slice(colon + 1).trim();
  if (colon !== -1) {
    const algorithm = text.slice(0, colon).trim().toLowerCase().replace("-", "");
    const bytes = digestBytes(value, LENGTHS.get(algorithm) ?? 0);
    return bytes === undefined ? undefined : { algorithm, bytes };
  }
  for (const algorithm of ["sha1", "sha256", "md5"]) {
    const bytes = digestBytes(value, LENGTHS.get(algorithm) ?? 0);
    if (bytes !== undefined) return { algorithm, bytes };
  }
  return undefined;
}

/**
 * Normalises a digest to the most common encoding, so that equal digests are equal strings. Unknown encodings are
 * unchanged.
 */
export function digestKey(field: string): string {
  if (isUsualDigest(field)) return field;
  const parsed = parseDigest(field);
  return parsed === undefined ? field : `${parsed.algorithm}:${toBase32(parsed.bytes)}`;
}

const USUAL = /^sha1:[A-Z2-7]{32}$/;

/** Whether a field has the form that nearly all crawlers write, which is its own key. */
export const isUsualDigest = (field: string): boolean => USUAL.test(field);

function digestBytes(value: string, length: number): Buffer | undefined {
  if (length === 0) return undefined;
  if (value.length === length * 2 && /^[0-9a-f]+$/i.test(value)) return Buffer.from(value, "hex");
  const unpadded = value.replace(/=+$/, "");
  if (unpadded.length === Math.ceil((length * 8) / 5) && /^[a-z2-7]+$/i.test(unpadded)) return fromBase32(unpadded);
  if (unpadded.length === Math.ceil((length * 8) / 6) && /^[\w+/-]+$/.test(unpadded))
    return Buffer.from(unpadded, "base64");
  return undefined;
}

const BASE32 = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

/** RFC 4648 section 6 without padding, as `sha1:` values are written. */
export function toBase32(bytes: Uint8Array): string {
  const text = Buffer.allocUnsafe(Math.ceil((bytes.length * 8) / 5));
  let end = 0;
  let bits = 0;
  let held = 0;
  for (let at = 0; at < bytes.length; at++) {
    held = ((held << 8) | (bytes[at] ?? 0)) & 0xfff;
    bits += 8;
    for (; bits >= 5; bits -= 5) text[end++] = BASE32.charCodeAt((held >> (bits - 5)) & 31);
  }
  if (bits > 0) text[end] = BASE32.charCodeAt((held << (5 - bits)) & 31);
  return text.toString("latin1");
}

/** The value of each base32 letter, found by its character code, in upper and lower case. */
const BASE32_VALUES = new Uint8Array(128);
for (const [value, letter] of Array.from(BASE32).entries()) {
  BASE32_VALUES[letter.charCodeAt(0)] = value;
  BASE32_VALUES[letter.toLowerCase().charCodeAt(0)] = value;
}

/** @param text - letters of the alphabet only */
function fromBase32(text: string): Buffer {
  const bytes = Buffer.allocUnsafe(Math.floor((text.length * 5) / 8));
  let end = 0;
  let bits = 0;
  let held = 0;
  for (let at = 0; at < text.length; at++) {
    held = ((held << 5) | (BASE32_VALUES[text.charCodeAt(at)] ?? 0)) & 0xfff;
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    bytes[end++] = (held >> bits) & 0xff;
  }
  return bytes;
}

/**
 * Digest of bytes that are all in memory. A single part is hashed in one call, which for small parts costs half as much
 * as a hash object.
 */
export function digestOf(algorithm: string, parts: readonly Uint8Array[]): Buffer {
  const [only] = parts;
  if (parts.length === 1 && only !== undefined) return hash(algorithm, only, "buffer");
  const whole = createHash(algorithm);
  for (const part of parts) whole.update(part);
  return whole.digest();
}

/** Hashes the same bytes by several algorithms. */
export class MultiHash {
  readonly #hashes: ReadonlyMap<string, Hash>;
  #done: ReadonlyMap<string, Buffer> | undefined;

  constructor(algorithms: Iterable<string>) {
    this.#hashes = new Map([...new Set(algorithms)].map((name) => [name, createHash(name)]));
  }

  update(bytes: Uint8Array): void {
    for (const hash of this.#hashes.values()) hash.update(bytes);
  }

  digest(algorithm: string): Buffer | undefined {
    this.#done ??= new Map([...this.#hashes].map(([name, hash]) => [name, hash.digest()]));
    return this.#done.get(algorithm);
  }
}
