/** Opens the sampled files of a drill as an archive, and replays some captures of each. */
import { writeFile } from "node:fs/promises";
import type { ArchiveServices, ListedCapture } from "../../../archive/archive.ts";
import type { StoredObject } from "../../../archive/bucket/bucket.ts";
import type { JournalEntry } from "../../../archive/catalog/journal.ts";
import { localView } from "../../../archive/services/view.ts";
import { DEFAULT_COLLECTION } from "../../../contract/settings/collections.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { ReplayError } from "../../../replay/errors.ts";
import { isUnreadable } from "../../../replay/raw-capture.ts";
import { DrillError } from "./errors.ts";

type Scratch = AsyncDisposable & Pick<ArchiveServices, "fileCaptures" | "captures">;

/** Indexes the files of a data folder's journal. The archive has no listener, no peers and no bucket. */
export type OpenScratch = (dataDir: string, signal: AbortSignal) => Promise<Scratch>;

const CAPTURES_PER_FILE = 5;
/** Nobody sees the captures, so the files of restricted collections are tested without their rules. */
const collection = DEFAULT_COLLECTION.name;

/** @returns the number of replayed captures @throws {DrillError} {StorageError} */
export async function replaySample(
  openScratch: OpenScratch,
  dataDir: string,
  files: ReadonlyMap<string, StoredObject>,
  signal: AbortSignal,
): Promise<number> {
  if (files.size === 0) return 0;
  const common = { collection, filename: undefined, receivedAt: new Date().toISOString() };
  const entries = Array.from(files, ([hash, { sizeBytes }]): JournalEntry => ({ hash, size: sizeBytes, ...common }));
  await writeFile(dataFiles(dataDir).journal, entries.map((entry) => `${JSON.stringify(entry)}\n`).join(""));
  await using archive = await openScratch(dataDir, signal);
  const counts = { replayed: 0, elsewhere: 0, unreadable: 0 };
  for (const hash of files.keys()) {
    for (const capture of await someOf(archive.fileCaptures.of(collection, hash, signal)))
      counts[await replay(archive, capture, signal)] += 1;
  }
  // The files match their hashes, so a single unreadable record was received like that.
  if (counts.replayed === 0 && counts.unreadable > 0)
    throw new DrillError("NOT_REPLAYED", { captures: counts.unreadable });
  return counts.replayed;
}

/** Reservoir sampling. Redirects and revisits may need files outside the sample. */
async function someOf(captures: AsyncIterable<ListedCapture>): Promise<readonly ListedCapture[]> {
  const chosen: ListedCapture[] = [];
  let seen = 0;
  for await (const capture of captures) {
    if (capture.status !== 200 || capture.mime === "warc/revisit") continue;
    seen += 1;
    const at = seen <= CAPTURES_PER_FILE ? seen - 1 : Math.floor(Math.random() * seen);
    if (at < CAPTURES_PER_FILE) chosen[at] = capture;
  }
  return chosen;
}

async function replay(
  { captures }: Scratch,
  { url, timestamp }: ListedCapture,
  signal: AbortSignal,
): Promise<"replayed" | "elsewhere" | "unreadable"> {
  try {
    await using capture = await captures.nearest(localView(collection), timestamp, url, signal);
    if (capture === undefined) return "unreadable";
    for await (const _chunk of capture.body) signal.throwIfAborted();
    return "replayed";
  } catch (error) {
    if (error instanceof ReplayError && error.code === "HELD_ELSEWHERE") return "elsewhere";
    if (isUnreadable(error)) return "unreadable";
    throw error;
  }
}
