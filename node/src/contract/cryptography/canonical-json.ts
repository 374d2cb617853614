/** RFC 8785 canonical JSON: the bytes that are signed and hashed. */
import serialize from "canonicalize";

/** Far above any real document. Much deeper values overflow the stack when they are sent to a thread. */
const MAX_DEPTH = 256;

function isDeeperThan(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth === 0 || Object.values(value).some((inner) => isDeeperThan(inner, depth - 1));
}

/** @throws {TypeError} `value` has no JSON form (undefined, a function, NaN), or is nested too deeply */
export function canonicalJson(value: unknown): string {
  if (isDeeperThan(value, MAX_DEPTH)) throw new TypeError(`value is nested more than ${MAX_DEPTH} deep`);
  const text = serialize(value);
  if (text === undefined) throw new TypeError("value has no JSON form");
  return text;
}

/** Size of the canonical JSON in bytes, or `undefined` if there is none (a lone surrogate, or too deep nesting). */
export function canonicalSize(value: unknown): number | undefined {
  try {
    return Buffer.byteLength(canonicalJson(value), "utf8");
  } catch {
    return undefined;
  }
}
