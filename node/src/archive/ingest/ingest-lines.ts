/**
 * Applies lines of the primary's journal on a read replica: fetches their files, appends the lines, and then replays
 * them as crash recovery does. An interruption at any point can be completed by the next start, and a line is never
 * written before its file.
 */

import { messageOf } from "../../contract/coded-error.ts";
import { copyConcurrently } from "../bucket/copy-concurrently.ts";
import type { JournalLines } from "../catalog/calls.ts";
import { type JournalEntry, type JournalLine, parseLine } from "../catalog/journal.ts";
import { supersededLines } from "../catalog/superseded-lines.ts";
import { adoptPlaces, asUnread, type SharedPlace } from "../locations/in-place/shared-places.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import { IngestError } from "./errors.ts";
import { type RecoveryDeps, recover } from "./recovery.ts";

/** The bytes of a file, or where they are if it stays at a source. */
export type FileContent = AsyncIterable<Uint8Array> | { readonly places: readonly SharedPlace[] };

/** `undefined` when the primary no longer holds the file, because a later line withdraws it. */
export type FetchFile = (hash: string, signal: AbortSignal) => Promise<FileContent | undefined>;

export interface IngestLinesDeps extends RecoveryDeps {
  readonly blobs: Pick<BlobStore, "checkRoom" | "receive" | "markUnsettled" | "locations">;
  readonly follow: (lines: JournalLines) => Promise<void>;
}

/**
 * One call at a time, with no other writer.
 *
 * @throws {IngestError} `DIGEST_MISMATCH`: the downloaded content does not match the hash
 * @throws {StorageError} the volume is full or cannot be written
 * @throws whatever `fetch` throws, and the signal's reason
 */
export async function ingestLines(
  deps: IngestLinesDeps,
  lines: JournalLines,
  fetch: FetchFile,
  signal: AbortSignal,
): Promise<void> {
  const parsed = linesOf(lines);
  const over = supersededLines(parsed);
  const wanted = new Map<string, JournalEntry>();
  for (const line of parsed) if (line.entry !== undefined && !over.has(line)) wanted.set(line.entry.hash, line.entry);
  await copyConcurrently(wanted.values(), async (entry) => {
    if (!(await deps.exists(entry.hash))) await receive(deps, entry, fetch, signal);
  });
  for (const { withdrawal } of parsed) if (withdrawal !== undefined) await deps.blobs.markUnsettled(withdrawal.hash);
  await deps.follow(lines);
  await recover(deps, signal);
}

/**
 * Fetches a file whose line was applied without it. Does nothing if the primary no longer holds it.
 *
 * @param journalEnd - the end of the whole journal, which already contains the line
 * @throws as `ingestLines`
 */
export async function ingestMissing(
  deps: IngestLinesDeps,
  { entry, journalEnd }: { readonly entry: JournalEntry; readonly journalEnd: number },
  fetch: FetchFile,
  signal: AbortSignal,
): Promise<void> {
  if (!(await deps.exists(entry.hash))) await receive(deps, entry, fetch, signal);
  if (await deps.exists(entry.hash)) await deps.restore([{ entry, journalEnd }]);
  await recover(deps, signal);
}

async function receive(
  { blobs }: IngestLinesDeps,
  { hash, size, origin }: JournalEntry,
  fetch: FetchFile,
  signal: AbortSignal,
): Promise<void> {
  const lackOfRoom = await blobs.checkRoom(size).then(
    () => undefined,
    (error: Error) => error,
  );
  // A file that stays at a source needs no room. The transfer of any other is cancelled.
  if (lackOfRoom !== undefined && origin?.kind !== "source") throw lackOfRoom;
  const body = await fetch(hash, signal);
  if (body === undefined) return;
  if ("places" in body) return usePlaces(blobs, hash, body.places);
  if (lackOfRoom !== undefined) {
    await discardContent(body);
    throw lackOfRoom;
  }
  const received = await blobs.receive(body, signal);
  if (received.hash === hash) return received.keep();
  await received.discard({ named: false });
  throw new IngestError("DIGEST_MISMATCH", { expected: hash, actual: received.hash });
}

/** Ends a transfer. */
async function discardContent(body: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const _chunk of body) break;
}

/** @throws if this member cannot read the file there. That is no `StorageError`, so the file is skipped and retried. */
async function usePlaces(
  { locations }: IngestLinesDeps["blobs"],
  hash: string,
  places: readonly SharedPlace[],
): Promise<void> {
  adoptPlaces(locations.inPlace, hash, asUnread(places));
  try {
    await using source = await locations.open(hash);
    await source.read(0, 1);
  } catch (cause) {
    adoptPlaces(locations.inPlace, hash, []);
    throw new Error(`${messageOf(cause)}; each replica must be able to read the source, at the same path`, { cause });
  }
}

function linesOf({ start, lines }: JournalLines): readonly JournalLine[] {
  let end = start;
  return Buffer.from(lines)
    .toString("latin1")
    .split("\n")
    .slice(0, -1)
    .map((text) => {
      end += text.length + 1;
      return { ...parseLine(Buffer.from(text, "latin1").toString("utf8")), end };
    });
}
