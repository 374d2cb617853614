/**
 * Ingests many small files of one collection together: one parser call, one flush and one transaction. Each file is
 * accepted or rejected individually.
 */
import type { FileOrigin } from "../../model/files/file-origin.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import type { Semaphore } from "../../platform/limits/semaphore.ts";
import type { Commit } from "../catalog/calls.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import type { FileIntegrity } from "../integrity/file-integrity.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import type { ArchiveParser, SmallParseResult } from "./archive-parser.ts";
import { checkSound, checkWithdrawn } from "./checks.ts";
import { IngestError } from "./errors.ts";
import type { ListingHooks } from "./listing-hooks.ts";
import type { IngestMetrics } from "./metrics.ts";
import type { Room } from "./room.ts";

export interface SmallFile {
  readonly hash: string;
  readonly filename: string | undefined;
  readonly bytes: Uint8Array;
}

export interface SmallFilesRequest {
  readonly collection: string;
  readonly onlySound: boolean;
  readonly origin?: FileOrigin | undefined;
}

/** `created` is false when the collection held the file already. `alone`: it must be ingested individually. */
export type SmallOutcome = { readonly created: boolean } | { readonly error: unknown } | "alone";

export interface TakeSmallDeps {
  readonly blobs: Pick<BlobStore, "keepAll" | "markUnsettled">;
  readonly room: Pick<Room, "admit">;
  readonly parser: Pick<ArchiveParser, "parseSmall">;
  readonly index: Pick<CaptureIndex, "read" | "commit">;
  readonly integrity: Pick<FileIntegrity, "damaged">;
  readonly listingHooks: Pick<ListingHooks, "announce">;
  readonly beforeCommit: (collection: string) => Promise<void>;
  readonly afterCommit: (collection: string) => Promise<void>;
  /** Called after each commit. */
  readonly committed: (sequence: number) => void;
  readonly metrics: IngestMetrics;
  readonly now: () => Date;
}

type Outcomes = Map<string, SmallOutcome>;

interface ReadyFile {
  readonly file: SmallFile;
  readonly commit: Commit;
}

/** @returns the outcome of each file, by hash */
export async function ingestSmallFiles(
  deps: TakeSmallDeps,
  locks: Semaphore,
  files: readonly SmallFile[],
  request: SmallFilesRequest,
): Promise<ReadonlyMap<string, SmallOutcome>> {
  using held = new DisposableStack();
  // Lock in hash order to avoid deadlocks.
  for (const hash of files.map((file) => file.hash).toSorted()) held.use(await locks.acquire(hash));
  const outcomes = await knownFiles(deps.index, files, request.collection);
  // Ingesting a file individually also repairs the stored one.
  for (const { hash } of files) if (deps.integrity.damaged.has(hash)) outcomes.set(hash, "alone");
  const fresh = files.filter(({ hash }) => !outcomes.has(hash));
  const readings = await deps.parser.parseSmall(fresh.map(({ bytes }) => bytes));
  const ready: ReadyFile[] = [];
  for (const [at, file] of fresh.entries()) {
    const reading = readings[at];
    const commit = reading === undefined ? "alone" : commitOf(file, reading, request, deps.now());
    if (commit === "alone" || "error" in commit) outcomes.set(file.hash, commit);
    else ready.push({ file, commit });
  }
  if (ready.length === 0) return outcomes;
  const sizeBytes = ready.reduce((sum, { file }) => sum + file.bytes.length, 0);
  using _room = await deps.room.admit({ ...request, sizeBytes });
  await announce(deps, ready);
  await deps.beforeCommit(request.collection);
  await store(deps, ready, outcomes);
  await deps.afterCommit(request.collection);
  return outcomes;
}

/** Files that the collection holds, or that were withdrawn from it. */
async function knownFiles(
  index: TakeSmallDeps["index"],
  files: readonly SmallFile[],
  collection: string,
): Promise<Outcomes> {
  const hashes = files.map(({ hash }) => hash);
  const held = await index.read("heldOf", { collection, hashes });
  const outcomes: Outcomes = new Map(held.map((hash) => [hash, { created: false }]));
  for (const hash of await index.read("withdrawnOf", { collection, hashes })) {
    if (outcomes.has(hash)) continue;
    try {
      await checkWithdrawn(index, { collection, hash });
    } catch (error) {
      if (!(error instanceof IngestError)) throw error;
      outcomes.set(hash, { error });
    }
  }
  return outcomes;
}

async function announce({ listingHooks }: TakeSmallDeps, ready: readonly ReadyFile[]): Promise<void> {
  for (const { file, commit } of ready) await listingHooks.announce(commit, { bytes: file.bytes });
}

async function store(deps: TakeSmallDeps, ready: readonly ReadyFile[], outcomes: Outcomes): Promise<void> {
  try {
    await deps.blobs.keepAll(ready.map(({ file }) => file));
  } catch (error) {
    for (const { file } of ready) await rollBack(deps, file.hash);
    throw error;
  }
  const done = await Promise.allSettled(ready.map(({ commit }) => commitOne(deps, commit)));
  for (const [at, { file }] of ready.entries()) {
    const result = done[at];
    const isStored = result?.status === "fulfilled";
    outcomes.set(file.hash, isStored ? { created: true } : { error: result?.reason });
    if (!isStored) await rollBack(deps, file.hash);
  }
}

async function commitOne({ index, metrics, committed }: TakeSmallDeps, commit: Commit): Promise<void> {
  const { sequence } = await index.commit(commit);
  metrics.stored(commit);
  metrics.outcome("stored");
  committed(sequence);
}

function commitOf(
  { hash, filename, bytes }: SmallFile,
  { reading, rows }: SmallParseResult,
  { collection, onlySound, origin }: SmallFilesRequest,
  now: Date,
): Commit | { readonly error: unknown } {
  const size = bytes.length;
  if (reading.records === 0) return { error: new IngestError("NOT_AN_ARCHIVE", { size }) };
  try {
    if (onlySound) checkSound(reading);
  } catch (error) {
    return { error };
  }
  return {
    entry: { collection, hash, filename, size, origin, receivedAt: wholeSeconds(now) },
    reading,
    rows,
    spool: undefined,
    captures: rows.length,
    journalEnd: undefined,
  };
}

/** If this fails too, the next start removes the file. */
async function rollBack({ blobs, index }: TakeSmallDeps, hash: string): Promise<void> {
  const unsettled = await blobs.markUnsettled(hash).catch(() => undefined);
  await unsettled?.discard({ named: !(await index.read("holds", hash)) }).catch(() => undefined);
}
