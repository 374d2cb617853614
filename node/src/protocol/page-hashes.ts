/**
 * Short hashes of the URL keys of all matches of a query. With them a caller counts a page once, although several
 * archives have it and none of them sent it as a hit. Pure.
 */
import { hash } from "node:crypto";

export const PAGE_HASHES = {
  /** With more matches an archive sends none, because it reads the key of each. */
  pages: 2_048,
  /** Characters of base64, or 48 bits. Two of 20,000 pages have the same hash in less than one search in a million. */
  chars: 8,
} as const;

export function pageHashOf(urlkey: string): string {
  return hash("sha256", urlkey, "base64").slice(0, PAGE_HASHES.chars);
}

/** Sorted, so that the order says nothing about the index. */
export function packPageHashes(urlkeys: readonly string[]): string {
  return [...new Set(urlkeys.map(pageHashOf))].sort().join("");
}

/** `undefined` if the last one is incomplete. */
export function unpackPageHashes(text: string): ReadonlySet<string> | undefined {
  const { chars } = PAGE_HASHES;
  if (text.length % chars !== 0) return undefined;
  const hashes = new Set<string>();
  for (let at = 0; at < text.length; at += chars) hashes.add(text.slice(at, at + chars));
  return hashes;
}
