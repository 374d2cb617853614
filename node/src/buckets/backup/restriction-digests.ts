/**
 * Detects damage in the journal lines, such as takedowns, that are appended to a backup after it was made. Each line gets its
 * own checksum as the JSON property `lineDigest`, which earlier releases ignore. Checksums in a separate object of the bucket
 * would not work, because two objects cannot be replaced in one step. Pure.
 */
import { lineDigest } from "../../archive/catalog/journal-digests.ts";

const DIGEST = /,"lineDigest":"([^"]*)"\}$/;

/**
 * Adds a line's checksum to it, as its last property.
 *
 * @param line - a JSON object, followed by a line feed
 */
export function withDigest(line: string): string {
  const members = line.slice(0, -"}\n".length);
  return `${members},"lineDigest":"${lineDigest(Buffer.from(members))}"}\n`;
}

/**
 * Whether a line matches the checksum in its property `lineDigest`. A line without one passes, because earlier releases wrote
 * none.
 *
 * @param line - a JSON object, without the final line feed
 */
export function matchesDigest(line: string): boolean {
  const found = DIGEST.exec(line);
  return found === null || found[1] === lineDigest(Buffer.from(line.slice(0, found.index)));
}
