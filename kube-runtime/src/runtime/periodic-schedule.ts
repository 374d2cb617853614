/**
 * Decides when the periodic work of an object is due. The hash of its UID gives each object its own offset in every
 * period. Pure.
 *
 * This spreads the work evenly, and keeps it spread after a restart: objects that were created together are not due
 * together.
 */

/** FNV-1a, 32 bits: quick, and even enough for names that differ in a few characters. */
const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** @returns share of a period, in [0, 1) */
export function phaseOf(uid: string): number {
  let hash = FNV_OFFSET;
  for (let index = 0; index < uid.length; index++) hash = Math.imul(hash ^ uid.charCodeAt(index), FNV_PRIME);
  // The low bits of FNV mix better than the high ones, which dominate the fraction.
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return ((hash ^ (hash >>> 12)) >>> 0) / 2 ** 32;
}

/** Whether the periodic work of `uid` is due in `(fromMs, toMs]`; milliseconds since any fixed moment, such as 1970. */
export function isDueIn(
  uid: string,
  periodMs: number,
  span: { readonly fromMs: number; readonly toMs: number },
): boolean {
  const offsetMs = phaseOf(uid) * periodMs;
  const periods = (atMs: number) => Math.floor((atMs - offsetMs) / periodMs);
  return periods(span.toMs) > periods(span.fromMs);
}
