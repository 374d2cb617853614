/**
 * The only path by which files enter the archive, for uploads and for copies from peers: receive, parse, move into
 * place, commit. On success, the file is on disk and indexed. On failure, nothing is left behind.
 */
import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { FileOrigin } from "../../model/files/file-origin.ts";
import { wholeSeconds } from "../../model/whole-seconds.ts";
import { Semaphore } from "../../platform/limits/semaphore.ts";
import type { CatalogBlob } from "../catalog/blob-row.ts";
import type { Commit, ParseResult, SameName } from "../catalog/calls.ts";
import type { CaptureIndex } from "../catalog/capture-index.ts";
import { readSpool } from "../catalog/capture-spool.ts";
import { isIndexed } from "../history/listed-names.ts";
import type { FileIntegrity } from "../integrity/file-integrity.ts";
import type { Place } from "../locations/in-place/place.ts";
import type { OffloadMark } from "../locations/offload-mark.ts";
import type { BlobStore, ReceivedBlob } from "../storage/blob-store.ts";
import type { CaptureRow, DamagedRange } from "../warc/index.ts";
import type { ArchiveParser, ParseOutcome } from "./archive-parser.ts";
import { checkAnnounced, checkSound, checkWithdrawn } from "./checks.ts";
import { IngestError } from "./errors.ts";
import type { ReadProgress } from "./hashing-source.ts";
import { ingestSmallFiles, type SmallFile, type SmallFilesRequest, type SmallOutcome } from "./ingest-small-files.ts";
import { ListingHooks } from "./listing-hooks.ts";
import type { IngestMetrics } from "./metrics.ts";
import type { FileCopy, NewFile } from "./new-file.ts";
import { addInPlaceOf, type Content, longestStart, type OutgrownDeps, possibleStarts } from "./outgrown.ts";
import type { JournaledFile } from "./recovery.ts";
import type { Room } from "./room.ts";
import { type WithdrawalDeps, type WithdrawFile, withdrawFile } from "./withdrawal.ts";
import { WithdrawnFiles } from "./withdrawn-files.ts";

export interface IngestRequest extends Pick<NewFile, "isExempt"> {
  readonly collection: string;
  /** Name given by the client, for `filename` in CDX results; never used as a path. */
  readonly filename: string | undefined;
  /** Declared length, bytes, when the client sent one. */
  readonly sizeBytes: number | undefined;
  /** Digest declared by the client; a mismatch fails with `DIGEST_MISMATCH`. */
  readonly sha256: string | undefined;
  /** Accept the file even if it was withdrawn from the collection. Otherwise that fails with `WITHDRAWN`. */
  readonly again: boolean;
  /** The same only if it was freed or readmitted, so that a takedown during the transfer still refuses it. */
  readonly evenIfFreed?: boolean | undefined;
  /** Refuse the file with `UNSOUND` when a record is damaged or does not match a digest that it states. */
  readonly onlySound?: boolean | undefined;
  /** The same when a part of the file cannot be parsed, whatever its digests are. */
  readonly onlyWhole?: boolean | undefined;
  readonly sameName?: SameName | undefined;
  /** Recorded if the collection does not have the file yet. */
  readonly origin?: FileOrigin | undefined;
  /** Default: now. */
  readonly receivedAt?: string | undefined;
}

export interface IngestReceipt {
  readonly hash: string;
  readonly size: number;
  readonly records: number;
  readonly captures: number;
  readonly damaged: readonly DamagedRange[];
  readonly digests: ParseResult["digests"];
  /** False when the node already held these bytes in this collection. */
  readonly created: boolean;
}

export interface IngestDeps extends WithdrawalDeps, Pick<OutgrownDeps, "noteLonger"> {
  readonly blobs: BlobStore;
  readonly room: Pick<Room, "check" | "admit">;
  readonly parser: Pick<ArchiveParser, "parse" | "parseSmall" | "hash">;
  readonly index: Pick<CaptureIndex, "read" | "commit" | "restore" | "withdraw" | "replaceReading">;
  readonly integrity: Pick<FileIntegrity, "damaged" | "replaced">;
  /** Folder for spools, on the same volume. */
  readonly spoolFolder: string;
  /** Awaited before a new file is acknowledged. */
  readonly afterCommit: (collection: string) => Promise<void>;
  /** Awaited before a new entry is written to the journal. If it fails, the file is not added. */
  readonly beforeCommit: (collection: string, arriving?: Commit["entry"]) => Promise<void>;
  readonly listingHooks: Pick<ListingHooks, "announce">;
  /** Called after each commit. */
  readonly committed: (sequence: number) => void;
  /** Called when a stored file was indexed although its content was unavailable. */
  readonly onUnfinished: () => void;
  readonly metrics: IngestMetrics;
  readonly monotonicMs: () => number;
}

/** A file's existing or future journal entry. */
export type StoredFile = Omit<Commit["entry"], "receivedAt"> & { readonly receivedAt?: string };

/** A complete file that the caller has already written. */
export interface FinishedFile {
  readonly path: string;
  readonly hash: string;
  readonly size: number;
  /**
   * Finds an earlier state of the file, with which it begins. It takes the place of that one.
   *
   * @param known - the files that the archive takes for candidates
   */
  readonly findStart?: (known: readonly Content[]) => Promise<Content | undefined>;
}

/** An archive file that stays at its source. */
interface PlacedFile {
  readonly place: Place;
  readonly progress: ReadProgress;
  /** See `InPlaceRequest`. */
  readonly formers?: readonly Content[];
}

/** A complete file that is not in the catalog yet. */
interface Arrival extends Omit<ReceivedBlob, "path"> {
  /** Absent if the file stays at its source. */
  readonly path?: string;
  /** Calls `work` with what the file holds, and the spool with its captures. */
  readonly withCaptures: (
    work: (parsed: ParseOutcome, spool: string) => Promise<IngestReceipt>,
  ) => Promise<IngestReceipt>;
}

export interface IngestService {
  readonly listingHooks: Pick<ListingHooks, "listen">;
  /**
   * Stores and indexes a file. Durable when it returns; nothing is left behind when it throws.
   *
   * @throws {IngestError} the file differs from what was announced, or is not an archive
   * @throws {StorageError} the volume is full or not writable, or the collection has reached its quota
   * @throws whatever the body throws, or the signal's reason, during the transfer
   */
  ingest(body: AsyncIterable<Uint8Array>, request: IngestRequest, signal: AbortSignal): Promise<IngestReceipt>;
  /**
   * Stores a file that is already on the volume, flushed and hashed. It is moved, never copied.
   *
   * @throws {IngestError} not what was announced, not an archive, or not sound; the file is deleted
   * @throws {StorageError} as `ingest`; the file may be deleted
   */
  take(
    file: FinishedFile,
    request: Pick<IngestRequest, "collection" | "filename"> & Partial<IngestRequest>,
  ): Promise<IngestReceipt>;
  /**
   * Indexes a file where it is. One read gives its hash and its captures.
   *
   * @throws {IngestError} as `take`, but the file stays; {StorageError} `SOURCE_UNAVAILABLE`, or of the volume
   */
  link(file: PlacedFile, request: IngestRequest): Promise<IngestReceipt>;
  /** See `ingestSmallFiles`. @throws {StorageError} as `ingest` */
  ingestSmallFiles(files: readonly SmallFile[], request: SmallFilesRequest): Promise<ReadonlyMap<string, SmallOutcome>>;
  /**
   * Reads the captures of a file without adding it. Nothing is left behind.
   *
   * @throws if the bytes have another hash or cannot be read to their end; as `ingest`
   */
  capturesIn(copy: FileCopy, hash: string, signal: AbortSignal): AsyncIterable<readonly CaptureRow[]>;
  readonly withdrawnFiles: Pick<WithdrawnFiles, "in" | "sizeOf" | "replacementsIn" | "everReplacedIn">;
  readonly lockVersion: OutgrownDeps["lockVersion"];
  /** See `IntakeService`. */
  addStored(file: {
    readonly hash: string;
    readonly from: string;
    readonly to: string;
    readonly receivedAt?: string;
  }): Promise<boolean>;
  /**
   * Removes a file from a collection, and from the volume if no other collection holds it. Durable when it returns; a
   * retry completes an interrupted call.
   *
   * @throws {StorageError} of the volume or the index; the file may be gone
   */
  readonly withdraw: WithdrawFile;
  /**
   * Replaces a damaged stored file with a complete, flushed one.
   *
   * @returns false if no collection holds it any more: a withdrawn file is not restored
   * @throws {StorageError} of the volume or the index; the damaged file stays
   */
  repair(file: Pick<FinishedFile, "path" | "hash">): Promise<boolean>;
  /**
   * Deletes the local copy of a file that is stored in a bucket.
   *
   * @returns false when no collection holds it any more
   * @throws {StorageError} of the volume or the index; the file stays
   */
  offload(hash: string, mark: OffloadMark): Promise<boolean>;
  /**
   * Indexes a file that is already in place.
   *
   * @param file - `receivedAt` defaults to now
   * @param journalEnd - offset after its journal entry; `undefined` to write a new entry
   * @returns why its content is unavailable; `undefined` if it is available
   */
  restore(file: StoredFile, journalEnd: number | undefined): Promise<string | undefined>;
  /** The same for files with entries, in the order of the journal and in one transaction. */
  replay(files: readonly JournaledFile[], signal: AbortSignal): Promise<readonly (string | undefined)[]>;
  /**
   * Indexes a file again that was not read to its end, or is outdated. The journal does not change, so every member does this itself.
   *
   * @returns false if its content is unavailable
   * @throws {StorageError} of the volume, the bucket or the index; the signal's reason
   */
  readAgain(file: CatalogBlob, signal: AbortSignal): Promise<boolean>;
}

export function createIngestService(given: Omit<IngestDeps, "listingHooks">): IngestService {
  const deps = { ...given, listingHooks: new ListingHooks() };
  const locks = new Semaphore();
  const withdrawnFiles = new WithdrawnFiles(deps.index);
  const withdraw: IngestService["withdraw"] = async (file, line) => {
    const withdrawn = await withdrawFile(deps, locks, file, line);
    const isListed = deps.integrity.damaged.has(file.hash);
    if (isListed && !(await deps.index.read("holds", file.hash))) await deps.integrity.replaced(file.hash);
    return withdrawn;
  };
  const versionLocks = new Semaphore();
  const lockVersion: OutgrownDeps["lockVersion"] = ({ collection, hash }) =>
    versionLocks.acquire(`${collection}/${hash}`);
  const ofSources = { ...deps, withdrawnFiles, withdraw, lockVersion };
  return {
    listingHooks: deps.listingHooks,
    ingest: (body, request, signal) => withMetrics(deps, () => ingest(deps, locks, body, request, signal)),
    take: (file, request) => withMetrics(deps, () => take(ofSources, locks, file, request)),
    link: (file, request) => withMetrics(deps, () => link(ofSources, locks, file, request)),
    ingestSmallFiles: (files, request) => ingestSmallFiles(deps, locks, files, request),
    capturesIn: (...file) => capturesIn(deps, ...file),
    withdrawnFiles,
    lockVersion,
    addStored: async ({ hash, from, to, receivedAt = wholeSeconds(deps.now()) }) => {
      using _held = await locks.acquire(hash);
      const stored = await deps.index.read("blob", { collection: from, hash });
      if (stored === undefined) return false;
      const isAdded = (await deps.index.read("blob", { collection: to, hash })) !== undefined;
      if (!isAdded) await restore(deps, { ...stored, collection: to, receivedAt }, undefined);
      return true;
    },
    withdraw,
    repair: (file) =>
      replaceWhileHeld(deps, locks, file.hash, async () => {
        await deps.blobs.repair(file);
        deps.blobs.locations.inPlace.release(file.hash);
      }),
    offload: (hash, mark) => replaceWhileHeld(deps, locks, hash, () => deps.blobs.offload(hash, mark)),
    restore: (file, journalEnd) => restore(deps, file, journalEnd),
    replay: (files, signal) => replay(deps, files, signal),
    readAgain: (file, signal) => readAgain(deps, file, signal),
  };
}

/** Of a file that is not indexed. */
const UNREAD: ParseOutcome = {
  reading: { format: "unknown", compression: "none", records: 0, damaged: [], digests: undefined, reason: undefined },
  captures: 0,
  advice: undefined,
  isLost: false,
};

function restore(deps: IngestDeps, file: StoredFile, journalEnd: number | undefined): Promise<string | undefined> {
  return withSpool(deps, async (spool) => {
    const read = await readStored(deps, file, { spool, journalEnd });
    if (journalEnd === undefined) await deps.beforeCommit(file.collection);
    deps.committed((await deps.index.commit(read.commit)).sequence);
    return noteIfLost(deps, read);
  });
}

async function replay(
  deps: IngestDeps,
  files: readonly JournaledFile[],
  signal: AbortSignal,
): Promise<readonly (string | undefined)[]> {
  await using spools = new AsyncDisposableStack();
  const read: ReadFile[] = [];
  for (const { entry, journalEnd } of files) {
    signal.throwIfAborted();
    const spool = spools.adopt(spoolPath(deps), (path) => rm(path, { force: true }));
    read.push(await readStored(deps, entry, { spool, journalEnd }));
  }
  for (const { sequence } of await deps.index.restore(read.map(({ commit }) => commit))) deps.committed(sequence);
  return read.map((one) => noteIfLost(deps, one));
}

interface ReadFile {
  readonly commit: Commit;
  readonly isLost: boolean;
}

async function readStored(
  deps: IngestDeps,
  { collection, hash, filename, size, origin, receivedAt = wholeSeconds(deps.now()) }: StoredFile,
  { spool, journalEnd }: Pick<Commit, "journalEnd"> & { readonly spool: string },
): Promise<ReadFile> {
  const isIndexFile = origin?.original !== undefined;
  const { reading, captures, isLost } = isIndexed(collection)
    ? await deps.parser.parse({ hash, spool, isIndexFile }, size)
    : UNREAD;
  const entry = { collection, hash, filename, size, origin, receivedAt };
  return { commit: { entry, reading, captures, spool: spoolIfNotEmpty(spool, captures), journalEnd }, isLost };
}

/** @returns why the content of a file that was committed is unavailable */
function noteIfLost(deps: IngestDeps, { commit, isLost }: ReadFile): string | undefined {
  if (!isLost) return undefined;
  deps.blobs.locations.inPlace.readAgain(commit.entry.hash);
  deps.onUnfinished();
  return commit.reading.reason;
}

function readAgain(deps: IngestDeps, file: CatalogBlob, signal: AbortSignal): Promise<boolean> {
  const { hash, size, origin } = file;
  return withSpool(deps, async (spool) => {
    await deps.blobs.checkRoom(0);
    const input = { hash, spool, isIndexFile: origin?.original !== undefined };
    const { reading, captures, isLost } = await deps.parser.parse(input, size, signal);
    if (isLost) return false;
    // Neither a failed attempt nor bytes that were damaged since may take captures away.
    if (captures < file.captures || (reading.reason !== undefined && reading.reason === file.reason)) return true;
    if (reading.reason === undefined && reading.records === 0) return true;
    const sequence = await deps.index.replaceReading({
      sequence: file.sequence,
      reading,
      captures,
      spool: spoolIfNotEmpty(spool, captures),
      readAt: wholeSeconds(deps.now()),
    });
    if (sequence !== undefined) deps.committed(sequence);
    return true;
  });
}

/** @returns false when no collection holds the file; nothing is done then */
async function replaceWhileHeld(
  { index, integrity }: IngestDeps,
  locks: Semaphore,
  hash: string,
  work: () => Promise<void>,
): Promise<boolean> {
  using _held = await locks.acquire(hash);
  if (!(await index.read("holds", hash))) return false;
  await work();
  await integrity.replaced(hash);
  return true;
}

async function withMetrics(deps: IngestDeps, work: () => Promise<IngestReceipt>): Promise<IngestReceipt> {
  try {
    const receipt = await work();
    deps.metrics.outcome(receipt.created ? "stored" : "held");
    return receipt;
  } catch (error) {
    deps.metrics.outcome(error instanceof IngestError ? "refused" : "failed");
    throw error;
  }
}

async function ingest(
  deps: IngestDeps,
  locks: Semaphore,
  body: AsyncIterable<Uint8Array>,
  request: IngestRequest,
  signal: AbortSignal,
): Promise<IngestReceipt> {
  await deps.blobs.checkRoom(request.sizeBytes ?? 0);
  if (request.sizeBytes !== undefined) await deps.room.check(request.sizeBytes, request);
  return settle(deps, locks, onVolume(deps, await deps.blobs.receive(body, signal), request), request);
}

const ROWS_PER_BATCH = 1_000;

async function* capturesIn(deps: IngestDeps, ...[copy, hash, signal]: Parameters<IngestService["capturesIn"]>) {
  await deps.blobs.checkRoom(copy.sizeBytes);
  await using temporary = new AsyncDisposableStack();
  const file = temporary.adopt(await deps.blobs.receive(copy.read(), signal), (one) => one.discard({ named: false }));
  checkAnnounced(file, { sha256: hash, sizeBytes: undefined });
  const spool = temporary.adopt(spoolPath(deps), (path) => rm(path, { force: true }));
  const { reading, captures } = await deps.parser.parse({ path: file.path, spool }, file.size, signal);
  const rows: CaptureRow[] = [];
  for (const row of captures === 0 ? [] : readSpool(spool)) if (rows.push(row) === ROWS_PER_BATCH) yield rows.splice(0);
  yield rows;
  if (reading.reason !== undefined) throw new Error(reading.reason);
}

function onVolume(deps: IngestDeps, received: ReceivedBlob, { origin }: Pick<IngestRequest, "origin">): Arrival {
  const isIndexFile = origin?.original !== undefined;
  const { path, size, hash } = received;
  return {
    ...received,
    withCaptures: (work) =>
      withSpool(deps, async (spool) => work(await deps.parser.parse({ path, spool, isIndexFile }, size), spool)),
    settle: async () => {
      await received.settle();
      deps.blobs.locations.inPlace.release(hash);
      await deps.integrity.replaced(hash);
    },
  };
}

async function take(
  deps: IngestDeps & OutgrownDeps,
  locks: Semaphore,
  ...[file, request]: Parameters<IngestService["take"]>
): Promise<IngestReceipt> {
  const start = file.findStart && (await file.findStart(await possibleStarts(deps, request)));
  const complete = { sizeBytes: undefined, sha256: undefined, again: false, ...request };
  return addInPlaceOf(deps, start, { ...request, hash: file.hash }, () =>
    settle(deps, locks, onVolume(deps, deps.blobs.claim(file), request), complete),
  );
}

async function link(
  deps: IngestDeps & OutgrownDeps,
  locks: Semaphore,
  file: PlacedFile,
  request: IngestRequest,
): Promise<IngestReceipt> {
  const { parser, blobs, integrity } = deps;
  const { place, formers = [] } = file;
  const shorter = [...formers, ...(await possibleStarts(deps, request))].filter(({ size }) => size < place.size);
  const input = { place, progress: file.progress.memory, startSizes: shorter.map(({ size }) => size) };
  await blobs.checkRoom(0);
  await deps.room.check(0, { ...request, sizeBytes: place.size });
  return withSpool(deps, async (spool) => {
    const parsed = await parser.parse({ ...input, spool }, place.size);
    const { hash, starts } = parsed.hashes ?? (await parser.hash(input));
    const start = longestStart(shorter, starts);
    // It may stay, here or in other collections.
    if (start !== undefined && (await blobs.locations.stateOf(start.hash))?.source !== undefined)
      blobs.locations.inPlace.add(start.hash, { ...place, size: start.size });
    const arrival: Arrival = {
      hash,
      size: place.size,
      withCaptures: (work) => work(parsed, spool),
      keep: async () => {
        const state = await blobs.locations.stateOf(hash);
        const isOwn = state !== undefined && state.source === undefined;
        // A damaged copy of the archive would be read instead of the place.
        if (isOwn && integrity.damaged.has(hash)) await blobs.locations.release(hash);
        else if (isOwn) return;
        blobs.locations.inPlace.add(hash, place);
      },
      settle: async () => {
        if ((await blobs.locations.stateOf(hash))?.source !== undefined) await integrity.replaced(hash);
      },
      discard: async ({ named }) => (named ? blobs.locations.inPlace.release(hash) : undefined),
    };
    return addInPlaceOf(deps, start, { ...request, hash }, () => settle(deps, locks, arrival, request));
  });
}

async function settle(
  deps: IngestDeps,
  locks: Semaphore,
  received: Arrival,
  request: IngestRequest,
): Promise<IngestReceipt> {
  const completeMs = deps.monotonicMs();
  // The lock keeps two uploads of the same bytes from undoing each other's work.
  using _held = await locks.acquire(received.hash);
  try {
    checkAnnounced(received, request);
    const file = { collection: request.collection, hash: received.hash };
    const held = await deps.index.read("blob", file);
    if (held === undefined && !request.again) await checkWithdrawn(deps.index, file, request.evenIfFreed);
    const isRead = held !== undefined && held.reason === undefined;
    const receipt = isRead ? await handleDuplicate(received, held) : await store(deps, received, request, held);
    if (receipt.created) deps.metrics.indexed((deps.monotonicMs() - completeMs) / 1000);
    await received.settle();
    return receipt;
  } catch (error) {
    await rollBack(deps, received);
    throw error;
  }
}

/**
 * Removes the file after a failure. If that fails too, the file stays in `incoming/` for recovery at the next start.
 */
async function rollBack(deps: IngestDeps, received: Arrival): Promise<void> {
  try {
    await received.discard({ named: !(await deps.index.read("holds", received.hash)) });
  } catch (error) {
    deps.onCleanupFailed(received.hash, error);
  }
}

/**
 * Handles an upload of a file that is already indexed. If the stored file is missing from the volume, the new one
 * replaces it.
 */
async function handleDuplicate(
  received: Arrival,
  { records, captures, damaged, digests }: CatalogBlob,
): Promise<IngestReceipt> {
  await received.keep();
  const { hash, size } = received;
  return { hash, size, records, captures, damaged, digests, created: false };
}

/**
 * @param held - the existing entry, if the file previously could not be read to its end, for example because its object
 * was lost
 */
async function store(
  deps: IngestDeps,
  received: Arrival,
  request: IngestRequest,
  held: CatalogBlob | undefined,
): Promise<IngestReceipt> {
  const { hash, size } = received;
  const isExempt = request.isExempt === true || held !== undefined;
  return received.withCaptures(async (parsed, spool) => {
    const { reading, advice } = parsed;
    const { captures } = isIndexed(request.collection) ? parsed : UNREAD;
    const isEmpty = reading.reason === undefined && reading.records === 0;
    if (held !== undefined && (isEmpty || reading.reason !== undefined)) return handleDuplicate(received, held);
    if (isEmpty) throw new IngestError("NOT_AN_ARCHIVE", { size, advice });
    checkReading(reading, request);
    const { collection, filename = held?.filename, sameName, receivedAt = wholeSeconds(deps.now()) } = request;
    const { origin } = held ?? request;
    const isReadAgain = held !== undefined;
    const commit: Commit = {
      entry: { collection, hash, filename, size, origin, receivedAt },
      reading,
      captures,
      spool: spoolIfNotEmpty(spool, captures),
      sameName,
      isReadAgain,
      journalEnd: undefined,
    };
    using _room = await deps.room.admit({ ...request, sizeBytes: size, isExempt });
    await announce(deps, commit, received);
    await deps.beforeCommit(collection, isReadAgain ? undefined : commit.entry);
    await received.keep();
    const { sequence } = await deps.index.commit(commit);
    deps.metrics.stored(commit);
    deps.committed(sequence);
    await deps.afterCommit(collection);
    const { records, damaged, digests } = reading;
    return { hash, size, records, captures, damaged, digests, created: !isReadAgain };
  });
}

async function announce({ listingHooks }: IngestDeps, commit: Commit, { path }: Arrival): Promise<void> {
  if (!commit.isReadAgain && path !== undefined) await listingHooks.announce(commit, { path });
}

function checkReading(reading: ParseOutcome["reading"], { onlySound, onlyWhole }: IngestRequest): void {
  if (onlySound === true) checkSound(reading);
  if (onlyWhole === true) checkSound({ ...reading, digests: undefined });
}

/** There may be no spool when reading ended before the first capture. */
function spoolIfNotEmpty(spool: string, captures: number): string | undefined {
  return captures === 0 ? undefined : spool;
}

const spoolPath = ({ spoolFolder }: IngestDeps): string => join(spoolFolder, `${randomUUID()}.spool`);

async function withSpool<T>(deps: IngestDeps, work: (spool: string) => Promise<T>): Promise<T> {
  const spool = spoolPath(deps);
  try {
    return await work(spool);
  } finally {
    await rm(spool, { force: true });
  }
}
