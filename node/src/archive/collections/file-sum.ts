/** A number that is equal for equal sets of files, in whatever order they were added. It is no proof against forgery. Pure. */
const DIGITS = 12;
const MODULUS = 16 ** DIGITS;

/** @param sum - 0 for no files @param sign - -1 removes the file */
export function sumWith(sum: number, hash: string, sign: 1 | -1 = 1): number {
  return (sum + sign * Number.parseInt(hash.slice(0, DIGITS), 16) + MODULUS) % MODULUS;
}
