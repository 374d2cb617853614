/**
 * The keys that encrypt the secrets that users enter. One is derived from each identity key, so an exported identity
 * recovers it, and pods can have it without having the identity key. A rotation keeps the earlier ones for older backups.
 */
import { hkdfSync, type KeyObject } from "node:crypto";

const KEY_BYTES = 32;
const KEY_LINE = /^[0-9a-f]{64}$/;

export function deriveSealingKey(identityKey: KeyObject): Buffer {
  const seed = Buffer.from(identityKey.export({ format: "jwk" }).d ?? "", "base64url");
  return Buffer.from(hkdfSync("sha256", seed, "", "archive-node sealing key", KEY_BYTES));
}

/**
 * The contents of the key file: a key in each line, of which the first encrypts.
 *
 * @param earlier - contents of other such files, whose keys are kept
 */
export function sealingKeysText(identityKey: KeyObject, ...earlier: readonly string[]): string {
  const keys = [deriveSealingKey(identityKey), ...earlier.flatMap(parseSealingKeys)];
  return [...new Set(keys.map((key) => `${key.toString("hex")}\n`))].join("");
}

/** Skips damaged lines. */
export function parseSealingKeys(text: string): readonly Buffer[] {
  return text.split(/\s+/).flatMap((line) => (KEY_LINE.test(line) ? [Buffer.from(line, "hex")] : []));
}
