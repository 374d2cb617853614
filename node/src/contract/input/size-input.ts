/** Parses and writes sizes as people type them: `500Ki`, `10 MiB`, `1.5GB`. Pure. */

const PREFIXES = "KMGTP";
const SIZE = /^(\d{1,16}(?:\.\d{1,9})?) ?(?:([kmgtp])(i)?)?b?$/i;

/** @returns whole bytes; `undefined` if it is not a size */
export function parseBytes(typed: string): number | undefined {
  const [, count, prefix, binary] = SIZE.exec(typed.trim()) ?? [];
  if (count === undefined) return undefined;
  const power = prefix === undefined ? 0 : PREFIXES.indexOf(prefix.toUpperCase()) + 1;
  return Math.ceil(Number(count) * (binary === undefined ? 1_000 : 1_024) ** power);
}

/** An empty text removes a quota too. @returns `undefined` if it is neither a size nor `none` */
export function parseQuota(typed: string): number | "none" | undefined {
  return /^\s*(?:none)?\s*$/i.test(typed) ? "none" : parseBytes(typed);
}

/** The shortest text that `parseBytes` reads as exactly this size. */
export function sizeText(bytes: number): string {
  const units = PREFIXES.split("").flatMap((prefix, at) => [
    { unit: `${prefix}B`, size: 1_000 ** (at + 1) },
    { unit: `${prefix}i`, size: 1_024 ** (at + 1) },
  ]);
  const { unit = "", size = 1 } = units.findLast((one) => bytes >= one.size && bytes % one.size === 0) ?? {};
  return `${bytes / size}${unit}`;
}

/** For a form: `1Mi` becomes `1 MiB`, which is the same size. Any other text stays as it is. */
export function spelledSize(text: string): string {
  return text.replace(/^(\d+)([KMGTP]i?)B?$/, "$1 $2B");
}
