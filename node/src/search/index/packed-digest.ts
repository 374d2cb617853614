/**
 * Converts the payload digest of a capture to raw bytes for the table `sightings`, which has a row for each capture in the
 * full-text index. The size matters, because the digests are most of what crawling unchanged pages again adds to the index.
 * Pure.
 */
import { isUsualDigest, parseDigest, toBase32 } from "../../archive/warc/digest.ts";

/** A digest as raw bytes, whose length tells the algorithm. A digest in an unusual notation stays the original string. */
export type PackedDigest = Uint8Array | string;

const ALGORITHMS: Readonly<Record<number, string>> = {
  16: "md5",
  20: "sha1",
  32: "sha256",
  48: "sha384",
  64: "sha512",
};

export function packDigest(digest: string): PackedDigest {
  const bytes = parseDigest(digest)?.bytes;
  return bytes !== undefined && (isUsualDigest(digest) || unpackDigest(bytes) === digest) ? bytes : digest;
}

/**
 * Turns a stored payload digest back into text such as `sha1:…`.
 *
 * @param stored - the column `digest` of the table `sightings` or, where that is NULL, of the capture's row in `docs`
 */
export function unpackDigest(stored: unknown): string {
  return stored instanceof Uint8Array ? `${ALGORITHMS[stored.length]}:${toBase32(stored)}` : String(stored);
}
