/**
 * Decides whether stored files are intact. Whole files are read through this class, which verifies them on the way.
 * Readers of single records report what they suspect. Whatever is found goes on the list of damaged files.
 */

import { hash as digestOf } from "node:crypto";
import type { Logger } from "../../platform/observability/logging.ts";
import type { StoredState } from "../locations/file-locations.ts";
import type { BlobStore } from "../storage/blob-store.ts";
import { isFileFault, StorageError } from "../storage/errors.ts";
import { chunksBetween, type FileSource, isCompressed, reusedChunks } from "../warc/index.ts";
import { type Damage, type DamagedFiles, type DamageList, pauseAfterListMs } from "./damaged-files.ts";
import { uncachedChunks } from "./uncached-chunks.ts";
import { UnverifiedBytes } from "./unverified-bytes.ts";
import { hashMismatch, verifiedChunks } from "./verified-chunks.ts";

export interface IntegrityParts {
  readonly blobs: Pick<BlobStore, "open" | "locations">;
  readonly damaged: DamagedFiles;
  /** The size in the catalog; `undefined` if no collection has the file. */
  readonly sizeOf: (hash: string) => Promise<number | undefined>;
  readonly monotonicMs: () => number;
  readonly logger: Pick<Logger, "error" | "info">;
}

export interface CatalogFile {
  readonly hash: string;
  /** Bytes, according to the catalog. */
  readonly size: number;
}

/** Inclusive offsets. */
interface ByteRange {
  readonly start: number;
  readonly end: number;
}

interface ReadOptions {
  readonly range?: ByteRange | undefined;
  /** A chunk is valid only until the next one is requested. */
  readonly isReused: boolean;
  /** Holds the reused chunks of a reader that keeps nothing unless it gets the whole file. */
  readonly memory?: Buffer | undefined;
  /** Bypasses the caches. Its chunks are always reused. */
  readonly isUncached?: boolean;
}

/** `served`: checks the bytes that readers get, which may come from a cache. It can only find damage, never rule it out. */
type CheckKind = "served" | "stored" | "complete";

/** A file that was verified is not hashed again for this time, unless the volume reports a change. */
const TRUSTED_MS = 3_600_000;
const MAX_REMEMBERED = 10_000;
/** Files up to this size are verified before their first byte is sent, also for a range. */
const SMALL_BYTES = 1024 ** 2;
/** Further suspicions are dropped; the next reader or the fixity pass raises them again. */
const MAX_SUSPECTS = 1_000;

export class FileIntegrity {
  readonly #parts: IntegrityParts;
  readonly #lifetime = new AbortController();
  /** The versions that were found intact, oldest first. */
  readonly #verified = new Map<string, { readonly version: string; readonly atMs: number }>();
  /** Entries of `#verified` that were made because of a suspicion. */
  readonly #reread = new WeakSet<object>();
  readonly #unverified = new UnverifiedBytes();
  readonly #checks = new Map<string, Promise<boolean>>();
  readonly #suspects = new Set<string>();
  readonly #listeners = new Set<(hash: string) => void>();
  #checkingSuspects: Promise<void> = Promise.resolve();

  constructor(parts: IntegrityParts) {
    this.#parts = parts;
  }

  get damaged(): DamageList {
    return this.#parts.damaged;
  }

  /** Registers a listener that is called whenever a file was stored, or all its stored bytes matched its hash. */
  onVerified(listener: (hash: string) => void): void {
    this.#listeners.add(listener);
  }

  /**
   * Reads a file or a range of it. A range of a large file is not verified itself, but the file is before its ranges
   * add up to its size.
   *
   * @throws {StorageError} here, or before the last chunk
   */
  async read(
    file: CatalogFile,
    { range, isReused, memory, isUncached = false }: ReadOptions,
  ): Promise<AsyncIterable<Uint8Array>> {
    const { hash, size } = file;
    const { start, end } = range ?? { start: 0, end: size - 1 };
    const isWhole = start === 0 && end === size - 1;
    const isCheckedFirst = size <= SMALL_BYTES && !(isWhole && memory !== undefined);
    const state = await this.#usableState(file, isWhole, isCheckedFirst);
    const source = await this.#reporting(hash, state, this.#parts.blobs.open(hash));
    if (source.version !== undefined && source.version !== state?.version) this.#verified.delete(hash);
    const cached = () => (isReused ? reusedChunks(source, start, end, memory) : chunksBetween(source, start, end));
    const chunks = isUncached ? uncachedChunks(source, state, start, end) : cached();
    if (this.#isTrusted(hash, state)) return this.#watched(chunks, hash, state, false);
    const counted = state?.location.isLocal === true ? this.#counted(chunks, file, state, isWhole) : chunks;
    return this.#watched(isWhole ? verifiedChunks(counted, file) : counted, hash, state, isWhole);
  }

  /** Reads a small file into memory. It is always verified, which costs less than asking the volume. @throws {StorageError} */
  async readSmall({ hash, size }: CatalogFile): Promise<Uint8Array> {
    try {
      await using source = await this.#parts.blobs.open(hash);
      const bytes = await source.read(0, size + 1);
      if (digestOf("sha256", bytes) === hash) return bytes;
      throw hashMismatch(hash);
    } catch (error) {
      if (isFileFault(error)) this.suspect(hash);
      throw error;
    }
  }

  /**
   * Opens a file to read single records. A compressed record has a checksum, so the intact records of a damaged file
   * stay readable. Nothing shows which records of an uncompressed file are intact, so it is refused once it is damaged.
   *
   * @throws {StorageError}
   */
  readonly open = (hash: string): Promise<FileSource> => this.#open(hash, true);

  /** Like `open`, for a reader that copies records without decompressing them: every damaged file is refused. */
  readonly openToCopy = (hash: string): Promise<FileSource> => this.#open(hash, false);

  async #open(hash: string, checksRecords: boolean): Promise<FileSource> {
    const { blobs, damaged } = this.#parts;
    const source = await blobs.open(hash).catch(async (error: unknown) => {
      if (isFileFault(error)) await this.check(hash);
      throw error;
    });
    const verified = this.#verified.get(hash);
    const isChanged = verified !== undefined && source.version !== undefined && source.version !== verified.version;
    if (!isChanged && !damaged.has(hash)) return source;
    try {
      if (isChanged && source.size > SMALL_BYTES) this.suspect(hash);
      else if (isChanged) await this.check(hash);
      const damage = damaged.damageOf(hash);
      if (damage !== undefined && !(checksRecords && isCompressed(await source.read(0, 4)))) throw damage.error;
      return source;
    } catch (error) {
      await source[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Checks a file in the background, because a reader could not use it. */
  readonly suspect = (hash: string): void => {
    if (this.#suspects.has(hash) || this.#suspects.size >= MAX_SUSPECTS) return;
    this.#suspects.add(hash);
    this.#checkingSuspects = this.#checkingSuspects.then(async () => {
      try {
        await this.#checkSuspect(hash);
      } catch (error) {
        if (!this.#lifetime.signal.aborted)
          this.#parts.logger.error({ err: error, hash }, "cannot check a stored file");
      }
      this.#suspects.delete(hash);
    });
  };

  /**
   * Reads a file past the caches, and updates the list. Of a file that is in a sampled location and not on the list, it
   * reads just the beginning, which detects a deleted or replaced object.
   *
   * @param isComplete - reads all bytes in every location
   * @returns false if the file is missing or damaged
   * @throws {StorageError} failures that say nothing about the file, such as `BUCKET_FAILED`
   */
  check(hash: string, isComplete = false): Promise<boolean> {
    return this.#joinCheck(hash, isComplete ? "complete" : "stored");
  }

  #joinCheck(hash: string, kind: CheckKind): Promise<boolean> {
    const key = `${hash} ${kind}`;
    const running = this.#checks.get(key) ?? this.#check(hash, kind).finally(() => this.#checks.delete(key));
    this.#checks.set(key, running);
    return running;
  }

  /** Checks that a file exists and has its size, without reading it. @throws {StorageError} as `check` */
  async checkPresence(file: CatalogFile): Promise<void> {
    if (this.damaged.has(file.hash)) return;
    const state = await this.#parts.blobs.locations.stateOf(file.hash);
    const error = presenceError(file, state);
    if (error !== undefined) await this.#found(file.hash, { error, version: state?.version });
  }

  /** Checks a listed file if it was withdrawn, or has changed since it was listed. @throws {StorageError} as `check` */
  async review(hash: string): Promise<void> {
    const { blobs, damaged, sizeOf } = this.#parts;
    const isSame = (await blobs.locations.stateOf(hash))?.version === damaged.damageOf(hash)?.version;
    if (!isSame || (await sizeOf(hash)) === undefined) await this.check(hash);
  }

  /** Call after verified bytes were put in the file's place, or the file was deleted because no collection has it. */
  async replaced(hash: string): Promise<void> {
    await this.#intact(hash, await this.#parts.blobs.locations.stateOf(hash).catch(() => undefined));
  }

  async stop(): Promise<void> {
    this.#lifetime.abort(new DOMException("the node is stopping", "AbortError"));
    await Promise.allSettled([this.#checkingSuspects, ...this.#checks.values()]);
    await this.save();
  }

  /** Writes the list. If that fails, the list still applies until the node stops. */
  async save(): Promise<void> {
    await this.#parts.damaged.save().catch((error: unknown) => {
      this.#parts.logger.error({ err: error }, "cannot write the list of damaged files; will retry");
    });
  }

  /** A record may have been unreadable from the start, so requests for it must not cause a full read each. */
  async #checkSuspect(hash: string): Promise<void> {
    this.#lifetime.signal.throwIfAborted();
    if (this.damaged.has(hash)) return;
    const state = await this.#parts.blobs.locations.stateOf(hash);
    const verified = this.#verified.get(hash);
    const wasJustRead = this.#isTrusted(hash, state) && verified !== undefined && this.#reread.has(verified);
    if (wasJustRead) return;
    await this.check(hash);
    const now = this.#verified.get(hash);
    if (now !== undefined) this.#reread.add(now);
  }

  async #check(hash: string, kind: CheckKind): Promise<boolean> {
    const { blobs, sizeOf } = this.#parts;
    const size = await sizeOf(hash);
    if (size === undefined) {
      await this.#intact(hash, undefined);
      return true;
    }
    const state = await blobs.locations.stateOf(hash);
    try {
      const error = presenceError({ hash, size }, state);
      if (error !== undefined) throw error;
      const isSampled = kind !== "complete" && state?.location.isSampled === true && !this.damaged.has(hash);
      const source = await blobs.open(hash);
      const chunks = kind === "served" ? reusedChunks(source, 0, size - 1) : uncachedChunks(source, state, 0, size - 1);
      for await (const _chunk of verifiedChunks(chunks, { hash, size })) {
        this.#lifetime.signal.throwIfAborted();
        if (isSampled) return true;
      }
    } catch (error) {
      if (!isFileFault(error)) throw error;
      await this.#found(hash, { error, version: state?.version });
      return !this.damaged.has(hash);
    }
    if (kind === "served") this.#remember(hash, state);
    else await this.#intact(hash, state);
    return true;
  }

  /** @throws {StorageError} if the file is missing or damaged, as far as that can be found out before it is sent */
  async #usableState(file: CatalogFile, isWhole: boolean, isCheckedFirst: boolean): Promise<StoredState | undefined> {
    const { hash } = file;
    const { blobs, damaged } = this.#parts;
    const state = await blobs.locations.stateOf(hash);
    const known = damaged.damageOf(hash);
    if (known !== undefined && known.version === state?.version && !mayPass(known)) throw known.error;
    const before = this.#verified.get(hash)?.version;
    const isChanged = state?.location.isLocal === true && before !== undefined && before !== state.version;
    const isSmall = state?.location.isLocal === true && isCheckedFirst && !this.#isTrusted(hash, state);
    const isDoubtful = known !== undefined || presenceError(file, state) !== undefined;
    if (!isDoubtful && !isSmall && !(isChanged && !isWhole)) return state;
    await this.#joinCheck(hash, isDoubtful ? "stored" : "served");
    const found = damaged.damageOf(hash);
    if (found !== undefined) throw found.error;
    return blobs.locations.stateOf(hash);
  }

  #isTrusted(hash: string, state: StoredState | undefined): boolean {
    const verified = this.#verified.get(hash);
    if (verified === undefined || verified.version !== state?.version) return false;
    return this.#parts.monotonicMs() - verified.atMs < TRUSTED_MS;
  }

  /** @param isWhole - the reader verifies the file itself, unless it stops early and is resumed with a range */
  async *#counted(
    chunks: AsyncIterable<Uint8Array>,
    file: CatalogFile,
    state: StoredState,
    isWhole: boolean,
  ): AsyncGenerator<Uint8Array, void> {
    const { hash } = file;
    const check = (): Promise<boolean> => this.#joinCheck(hash, "served");
    for await (const chunk of chunks) {
      const need = this.#isTrusted(hash, state) ? "none" : this.#unverified.add(file, chunk.length);
      // Starting early shortens the wait at the end, where a check that could not be done is repeated.
      if (!isWhole && need === "soon") check().catch(() => undefined);
      const isFaulty = !isWhole && (this.damaged.has(hash) || (need === "now" && !(await check())));
      if (isFaulty) throw this.#parts.damaged.damageOf(hash)?.error ?? hashMismatch(hash);
      yield chunk;
    }
  }

  async *#watched(
    chunks: AsyncIterable<Uint8Array>,
    hash: string,
    state: StoredState | undefined,
    isVerifying: boolean,
  ): AsyncGenerator<Uint8Array, void> {
    try {
      yield* chunks;
    } catch (error) {
      if (isFileFault(error)) await this.#found(hash, { error, version: state?.version });
      throw error;
    }
    if (isVerifying) this.#remember(hash, state);
  }

  async #reporting<T>(hash: string, state: StoredState | undefined, work: Promise<T>): Promise<T> {
    try {
      return await work;
    } catch (error) {
      if (isFileFault(error)) await this.#found(hash, { error, version: state?.version });
      throw error;
    }
  }

  async #found(hash: string, damage: Damage): Promise<void> {
    const { blobs, damaged, sizeOf, logger } = this.#parts;
    this.#verified.delete(hash);
    // The file may have been withdrawn or replaced while it was read.
    if ((await sizeOf(hash)) === undefined || (await blobs.locations.stateOf(hash))?.version !== damage.version) return;
    if (!damaged.note(hash, damage)) return;
    logger.error({ hash, reason: damage.error.message }, "a stored file is missing or damaged");
    await this.#saveShortList();
  }

  async #intact(hash: string, state: StoredState | undefined): Promise<void> {
    this.#remember(hash, state);
    if (state !== undefined) for (const listener of this.#listeners) listener(hash);
    if (!this.#parts.damaged.note(hash, undefined)) return;
    this.#parts.logger.info({ hash }, "a stored file is no longer missing or damaged");
    await this.#saveShortList();
  }

  #remember(hash: string, state: StoredState | undefined): void {
    this.#verified.delete(hash);
    this.#unverified.forget(hash);
    if (state?.location.isLocal !== true) return;
    this.#verified.set(hash, { version: state.version, atMs: this.#parts.monotonicMs() });
    const [oldest] = this.#verified.keys();
    if (this.#verified.size > MAX_REMEMBERED && oldest !== undefined) this.#verified.delete(oldest);
  }

  /** A long list is written by `watchFiles`, at intervals. */
  async #saveShortList(): Promise<void> {
    if (pauseAfterListMs(this.damaged.size) === 0) await this.save();
  }
}

/** Whether the fault can end without any change to the file, so that the next reader tries again. */
function mayPass({ error }: Damage): boolean {
  return error.code === "DISK_FAILED" || error.code === "BUCKET_LOST";
}

function presenceError({ hash, size }: CatalogFile, state: StoredState | undefined): StorageError | undefined {
  if (state === undefined) return new StorageError("BLOB_MISSING", { hash });
  if (state.size === size) return undefined;
  return new StorageError("BLOB_CORRUPT", { hash, reason: `it has ${state.size} bytes instead of ${size}` });
}
