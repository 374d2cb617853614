/** SHA-256 digests as lower-case hex. Apart from the schemas, so that threads need not load TypeBox. */

export const SHA256_HEX_PATTERN = "[0-9a-f]{64}";

const WHOLE = new RegExp(`^${SHA256_HEX_PATTERN}$`);

export function isSha256Hex(text: string): boolean {
  return WHOLE.test(text);
}
