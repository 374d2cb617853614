/**
 * Decodes a run of small gzip members with one call of Node's zlib, because a call for each costs more than its
 * decoding.
 *
 * The member boundaries are verified, so the result is the same as decoding member by member. Anything irregular
 * (damage, padding, empty members, bytes that only look like a member's start) is not treated as a run, and is read
 * member by member.
 */
import { gunzipSync } from "node:zlib";
import type { MemberRun, WholeMember } from "./members.ts";
import { zlibResult } from "./zlib-result.ts";

/** A run has at most this many decoded bytes, in one buffer that its records share. Twice as much was not faster. */
const MAX_DECODED = 1 << 20;
const HEADER_BYTES = 10;
const TRAILER_BYTES = 8;
/** Magic number and method. The flags that follow must leave the reserved bits at zero (RFC 1952, 2.3.1.2). */
const MAGIC = Buffer.of(0x1f, 0x8b, 8);
const RESERVED_FLAGS = 0xe0;

/**
 * Decodes the members from the first byte on, as long as they are small and followed by another one.
 *
 * Every occurrence of the magic number is treated as the start of a member, and the four bytes before it as the decoded
 * length that the previous member states. Then zlib decodes and checks the true members. All true starts are among
 * these positions, all true lengths are among the stated ones, and no stated length is zero. So if the stated lengths
 * add up to what was decoded, and zlib consumed all bytes, no position was false.
 *
 * @returns no members when the bytes cannot be read as a run; `length` is the number of stored bytes that were tried
 */
export function openGzipRun(stored: Uint8Array): MemberRun {
  const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.byteLength);
  const { ends, lengths, decoded } = statedMembers(bytes);
  const length = ends.at(-1) ?? 0;
  const output = ends.length < 2 ? undefined : decodeAll(bytes.subarray(0, length), decoded);
  return { members: output === undefined ? [] : split(output, ends, lengths), length };
}

interface StatedMembers {
  /** End of each member, counted from the start of the run. */
  readonly ends: readonly number[];
  readonly lengths: readonly number[];
  readonly decoded: number;
}

function statedMembers(bytes: Buffer): StatedMembers {
  const ends: number[] = [];
  const lengths: number[] = [];
  let decoded = 0;
  for (let end = nextStart(bytes, 1); end !== -1; end = nextStart(bytes, end + 1)) {
    const length = end < HEADER_BYTES + TRAILER_BYTES ? 0 : bytes.readUInt32LE(end - 4);
    if (length === 0 || decoded + length > MAX_DECODED) break;
    decoded += length;
    ends.push(end);
    lengths.push(length);
  }
  return { ends, lengths, decoded };
}

function nextStart(bytes: Buffer, from: number): number {
  for (let at = bytes.indexOf(MAGIC, from); at !== -1; at = bytes.indexOf(MAGIC, at + 1)) {
    if (((bytes[at + 3] ?? RESERVED_FLAGS) & RESERVED_FLAGS) === 0) return at;
  }
  return -1;
}

/** The output buffer has room for one byte more than stated: zlib allocates another buffer when the first is full. */
function decodeAll(bytes: Buffer, decoded: number): Buffer | undefined {
  try {
    const options = { info: true, chunkSize: Math.max(64, decoded + 1), maxOutputLength: decoded + 1 };
    const { output, inputBytes } = zlibResult(gunzipSync(bytes, options));
    return output.length === decoded && inputBytes === bytes.length ? output : undefined;
  } catch {
    return undefined;
  }
}

function split(output: Buffer, ends: readonly number[], lengths: readonly number[]): readonly WholeMember[] {
  let stored = 0;
  let decoded = 0;
  return ends.map((end, index) => {
    const bytes = output.subarray(decoded, decoded + (lengths[index] ?? 0));
    const member = { bytes, length: end - stored };
    stored = end;
    decoded += bytes.length;
    return member;
  });
}
