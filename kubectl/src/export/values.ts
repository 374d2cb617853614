/** Writes the values of an archive in the forms of Kubernetes, without rounding. Pure. */
import { createHash } from "node:crypto";
import { durationText, hasBareMinutes } from "@archivestream/node/contract";

const MAX_NAME_CHARS = 63;
const HASH_CHARS = 8;

/** A DNS label. If it has to differ from the parts, it gets their hash, so that `a_b` and `a-b` stay apart. */
export function objectName(...parts: readonly string[]): string {
  const text = parts.join("-");
  if (text.length <= MAX_NAME_CHARS && /^[-a-z\d]+$/.test(text)) return text;
  const start = text.replaceAll(/[^a-z\d]/g, "-").slice(0, MAX_NAME_CHARS - HASH_CHARS - 1);
  return `${start}-${createHash("sha256").update(text).digest("hex").slice(0, HASH_CHARS)}`;
}

export function durationOf(seconds: number | undefined): string | undefined {
  return seconds === undefined ? undefined : durationText(seconds * 1_000);
}

/** An embargo with the unit `m` would keep its collection private. */
export function embargoOf(seconds: number | undefined): string | undefined {
  const text = durationOf(seconds);
  return text !== undefined && hasBareMinutes(text) ? `${seconds}s` : text;
}

const SIZE_UNITS = Object.entries({ Ti: 2 ** 40, T: 1e12, Gi: 2 ** 30, G: 1e9, Mi: 2 ** 20, M: 1e6, Ki: 2 ** 10 });

export function quantityOf(bytes: number | undefined): string | undefined {
  if (bytes === undefined) return undefined;
  const [unit, size] = SIZE_UNITS.find(([, one]) => bytes > 0 && bytes % one === 0) ?? ["", 1];
  return `${bytes / size}${unit}`;
}

/** For a list that is a set in the API, and whose absence means the same as no items. */
export function setOf<T>(items: readonly T[] | undefined): readonly T[] | undefined {
  return items?.length ? [...new Set(items)] : undefined;
}

/** @returns undefined if no member is set */
export function unlessEmpty<T extends object>(members: T): T | undefined {
  return Object.values(members).some((value) => value !== undefined) ? members : undefined;
}

const SECRET_PARAMETER = /[?&;#][^=&]*(?:sig|token|key|secret|pass|pwd|auth|credential|session|hmac|jwt)[^=&]*=/i;

/** The archive treats the addresses of pages as public, but a repository has other readers. */
export function looksSecret(url: string): boolean {
  return SECRET_PARAMETER.test(url) || /^(?:\w+:\/\/)?[^/?#]*@/.test(url);
}
