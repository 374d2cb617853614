/**
 * Gives each line that is added to a backup its own digest, as the member `lineDigest`. A separate object for the digests
 * would not work, because two objects cannot be replaced in one step. Earlier releases ignore the member. Pure.
 */
import { lineDigest } from "../../archive/catalog/journal-digests.ts";

const DIGEST = /,"lineDigest":"([^"]*)"\}$/;

/** @param line - a JSON object and a line feed */
export function withDigest(line: string): string {
  const members = line.slice(0, -"}\n".length);
  return `${members},"lineDigest":"${lineDigest(Buffer.from(members))}"}\n`;
}

/** A line of an earlier release has no digest, and passes. @param line - without its line feed */
export function matchesDigest(line: string): boolean {
  const found = DIGEST.exec(line);
  return found === null || found[1] === lineDigest(Buffer.from(line.slice(0, found.index)));
}
