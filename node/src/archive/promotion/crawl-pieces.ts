/**
 * Finds what a promoted primary lacks of a crawl's file. A replica's checkpoint has the beginning of the file that the crawl
 * is writing, and a promotion stores that under the file's name. So two members can have the same file in different lengths.
 * Each record is compressed by itself, so the remainder is a valid file too, and is stored as a further piece.
 */
import { createHash } from "node:crypto";
import type { Readable } from "node:stream";
import type { MemberCredentials } from "../../model/replicas/member-api.ts";
import { PeerError } from "../../platform/outgoing/errors.ts";
import type { MemberConnection } from "../../platform/outgoing/member-connection.ts";
import type { JournalEntry } from "../catalog/journal.ts";
import { parsedLines } from "../catalog/journal-state.ts";
import { ONLY_FILES } from "../catalog/selected-lines.ts";

type Piece = Pick<JournalEntry, "collection" | "hash" | "size">;
type Bytes = AsyncIterable<Uint8Array>;

interface PrimaryAccess {
  readonly connection: Pick<MemberConnection, "request">;
  readonly credentials: MemberCredentials;
}

const EXTENSION = ".warc.gz";
const REST = `-rest${EXTENSION}`;

/**
 * The name that a crawl gave to the file while it wrote it. `undefined` if no crawl of this archive is known to have done so: a
 * file of an early release has no origin, and may be an upload, which must stay whole.
 */
export function crawlFileName({ filename, origin }: Pick<JournalEntry, "filename" | "origin">): string | undefined {
  return origin?.kind === "crawl" ? withoutEnding(filename) : undefined;
}

function withoutEnding(filename: string | undefined): string | undefined {
  const ending = [REST, EXTENSION].find((one) => filename?.endsWith(one));
  return ending && filename?.slice(0, -ending.length);
}

/** The file name of the piece that begins at this position. */
export const pieceName = (name: string, start: number): string => `${name}${start === 0 ? EXTENSION : REST}`;

/** The pieces that a journal has ever added, oldest first, by {@link crawlFileName}. Any file without an origin may be one. */
export async function crawlPieces(journal: Readable): Promise<ReadonlyMap<string, readonly Piece[]>> {
  const pieces = new Map<string, Piece[]>();
  for await (const { entry } of parsedLines(journal, ONLY_FILES)) {
    const name = entry && (entry.origin === undefined ? withoutEnding(entry.filename) : crawlFileName(entry));
    if (entry === undefined || name === undefined) continue;
    const { collection, hash, size } = entry;
    pieces.set(name, [...(pieces.get(name) ?? []), { collection, hash, size }]);
  }
  return pieces;
}

/**
 * @param pieces - those of this file at the primary
 * @returns the position from which the primary lacks the file; its size if nothing is missing
 * @throws {PeerError}
 */
export async function missingFrom(
  primary: PrimaryAccess,
  file: { readonly size: number; readonly read: () => Bytes | Promise<Bytes> },
  pieces: readonly Piece[],
  signal: AbortSignal,
): Promise<number> {
  let start = 0;
  for (const piece of pieces) {
    const length = Math.min(piece.size, file.size - start);
    if (length === 0) continue;
    const own = await hashOf(bytesBetween(await file.read(), start, start + length));
    const theirs = length === piece.size ? piece.hash : await hashOfBeginning(primary, piece, length, signal);
    // A piece that was withdrawn cannot be compared, and its records must not return.
    if (theirs === own || theirs === undefined) start += length;
  }
  return start;
}

/** @returns `undefined` if the primary no longer has the piece */
async function hashOfBeginning(
  { connection, credentials }: PrimaryAccess,
  { collection, hash }: Piece,
  length: number,
  signal: AbortSignal,
): Promise<string | undefined> {
  const path = `/api/v1/collections/${encodeURIComponent(collection)}/warcs/${hash}/content`;
  const headers = { ...(await credentials()), range: `bytes=0-${length - 1}` };
  const { status, body } = await connection.request({ method: "GET", path, headers }, signal);
  if (status === 206) return hashOf(body);
  await body.dump();
  if (status === 404 || status === 410) return undefined;
  throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for GET ${path}` });
}

/** @param end - exclusive */
export async function* bytesBetween(bytes: Bytes, start: number, end: number): AsyncGenerator<Uint8Array, void> {
  let position = 0;
  for await (const chunk of bytes) {
    if (position + chunk.length > start) yield chunk.subarray(Math.max(0, start - position), end - position);
    position += chunk.length;
    if (position >= end) return;
  }
}

export async function hashOf(bytes: Bytes): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of bytes) hash.update(chunk);
  return hash.digest("hex");
}
