/** Parses node ids and file hashes as people paste them. The protocol and stored data accept only the result. Pure. */
import { isSha256Hex } from "../cryptography/sha256-hex.ts";

const MAX_CHARS = 1_000;
const LABEL = /^(?:sha-?256|node[-_ ]?id)\s*[:=]/;
/** Quotes, and the punctuation of a list or a sentence. */
const AROUND = /^[\s"'`“”„‘’«»<([-]+|[\s"'`“”„‘’«»>)\],;.]+$/g;
/** Between groups of digits, at a line break of an e-mail, or invisible. */
const SEPARATORS = /[\s:\p{Cf}-]/gu;

/**
 * Accepts upper case, quotes, a label such as `sha256:`, and digits in groups, as in a fingerprint.
 *
 * @returns 64 lower-case hexadecimal digits; `undefined` for anything else, such as a shortened id
 */
export function parseHash(typed: string): string | undefined {
  if (typed.length > MAX_CHARS) return undefined;
  const unlabelled = typed.toLowerCase().replace(AROUND, "").replace(LABEL, "");
  const digits = unlabelled.replace(AROUND, "").replace(SEPARATORS, "");
  return isSha256Hex(digits) ? digits : undefined;
}
