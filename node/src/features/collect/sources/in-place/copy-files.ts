/**
 * Copies the files of a source with `copy` into the archive's own storage, while they are served from the source. A copy
 * replaces its place once its hash is verified, so the places that are left say where to go on after a restart.
 */
import { join } from "node:path";
import { Readable } from "node:stream";
import type { IntakeService, StoredFiles } from "../../../../archive/archive.ts";
import type { InPlaceFiles } from "../../../../archive/locations/in-place/in-place-files.ts";
import { prepared } from "../../../../archive/storage/database.ts";
import { isFileFault, StorageError } from "../../../../archive/storage/errors.ts";
import { chunksFrom } from "../../../../archive/warc/index.ts";
import { messageOf } from "../../../../contract/coded-error.ts";
import type { InPlaceStatus } from "../../../../contract/reports/in-place-status.ts";
import { dataFiles } from "../../../../platform/config/data-files.ts";
import type { Logger } from "../../../../platform/observability/logging.ts";
import { Scheduler } from "../../../../platform/scheduling/scheduler.ts";
import { PartFiles } from "../part-files.ts";
import { type Amount, remainingSeconds } from "./load-estimate.ts";

export interface CopyParts {
  readonly dataDir: string;
  readonly inPlace: InPlaceFiles;
  readonly intake: Pick<IntakeService, "checkRoom">;
  readonly stored: Pick<StoredFiles, "repair" | "check" | "damaged">;
  readonly logger: Pick<Logger, "warn" | "info">;
}

interface PlacedFile {
  readonly id: number;
  readonly hash: string;
  readonly size: number;
}

const IDLE_MS = 5_000;
const RETRY_MS = 15_000;
/** This many failures in a row suggest that the location is unreachable. */
const MAX_FAILURES = 20;

const LEFT = `SELECT 1 FROM totals JOIN sources ON id = source WHERE name = ? AND closed IS NULL AND kind = 'indexed' AND files > 0`;
/** In the order in which they were found. */
const NEXT = `SELECT file AS id, lower(hex(places.hash)) AS hash, places.size FROM places CROSS JOIN files ON files.id = file
  WHERE (file, places.hash) > (:id, unhex(:hash)) AND state = 'indexed' AND absence IS NULL
    AND source = (SELECT id FROM sources WHERE name = :name) ORDER BY file, places.hash LIMIT 1`;

export class SourceCopy {
  readonly #name: string;
  readonly #parts: CopyParts;
  readonly #scheduler: Scheduler;
  #progress: { files: number; bytes: number; readonly beganMs: number } | undefined;
  #problem: string | undefined;
  #notBeforeMs = 0;

  constructor(name: string, parts: CopyParts) {
    this.#name = name;
    this.#parts = parts;
    this.#scheduler = new Scheduler({
      schedule: { intervalMs: IDLE_MS },
      countsFromEnd: true,
      run: (signal) => this.#run(signal),
      onError: (error) => this.#report(messageOf(error)),
    });
  }

  /** @param left - what is still served from the source */
  status(left: Amount): NonNullable<InPlaceStatus["copy"]> {
    const done = this.#progress;
    const seconds = done && left.files > 0 ? remainingSeconds(done, left, performance.now() - done.beganMs) : undefined;
    return {
      ...(seconds !== undefined && { remainingSeconds: seconds }),
      ...(this.#problem !== undefined && { problem: this.#problem }),
    };
  }

  start(): void {
    this.#scheduler.runNow();
    this.#scheduler.start();
  }

  stop(): Promise<void> {
    return this.#scheduler.stop();
  }

  async #run(signal: AbortSignal): Promise<undefined> {
    const { inPlace } = this.#parts;
    // Captures come first.
    if (performance.now() < this.#notBeforeMs || inPlace.isLoading(Date.now())) return;
    if (!inPlace.exists || prepared(inPlace.database, LEFT).get(this.#name) === undefined)
      return this.#report(undefined);
    this.#progress = { files: 0, bytes: 0, beganMs: performance.now() };
    try {
      this.#report(await this.#copyAll(this.#progress, signal));
    } catch (error) {
      if (!signal.aborted) throw error;
    } finally {
      this.#progress = undefined;
    }
  }

  /** @returns why some files were not copied @throws {StorageError} of the volume; the signal's reason */
  async #copyAll(done: { files: number; bytes: number }, signal: AbortSignal): Promise<string | undefined> {
    const { dataDir, intake } = this.#parts;
    const fetched = await PartFiles.open(join(dataFiles(dataDir).sourceParts, this.#name), (bytes) =>
      intake.checkRoom(bytes),
    );
    let problem: string | undefined;
    let failures = 0;
    for (let file = this.#next({ id: 0, hash: "" }); file && failures < MAX_FAILURES; file = this.#next(file)) {
      const reason = await this.#copy(file, fetched, signal);
      failures = reason?.isOutage === true ? failures + 1 : 0;
      if (reason === undefined) {
        done.files += 1;
        done.bytes += file.size;
        this.#problem = problem;
      } else problem ??= `file ${file.hash} cannot be copied: ${reason.text}`;
    }
    if (problem === undefined) await fetched.removeStale();
    return problem;
  }

  #next({ id, hash }: Omit<PlacedFile, "size">): PlacedFile | undefined {
    const row = prepared(this.#parts.inPlace.database, NEXT).get({ id, hash, name: this.#name });
    return row && { id: Number(row["id"]), hash: String(row["hash"]), size: Number(row["size"]) };
  }

  /** @returns `undefined` if it was copied, or withdrawn meanwhile */
  async #copy({ hash, size }: PlacedFile, fetched: PartFiles, signal: AbortSignal) {
    const { stored } = this.#parts;
    const damage = stored.damaged.find(hash);
    if (damage !== undefined) return { text: damage.reason, isOutage: false };
    const file = {
      key: hash,
      filename: hash,
      sizeBytes: size,
      open: async (from: number) => ({ stream: Readable.from(this.#read(hash, from)), from }),
    };
    try {
      const { path, hash: found } = await fetched.fetch(file, signal);
      if (found === hash) await stored.repair({ path, hash });
      await fetched.remove(file);
      if (found === hash) return undefined;
      // Either the source has other bytes, which this puts on record, or the partial copy was damaged.
      await stored.check(hash, signal, true);
      return { text: "the copy does not match its hash", isOutage: false };
    } catch (error) {
      if (error instanceof UnreadSource) return { text: error.message, isOutage: true };
      throw error;
    }
  }

  async *#read(hash: string, from: number): AsyncGenerator<Uint8Array, void> {
    try {
      for (const location of this.#parts.inPlace.locations) {
        await using source = await location.open(hash);
        if (source === undefined) continue;
        yield* chunksFrom(source, from);
        return;
      }
    } catch (error) {
      const isOfSource = isFileFault(error) || (error instanceof StorageError && error.code === "SOURCE_UNAVAILABLE");
      throw isOfSource ? new UnreadSource(messageOf(error)) : error;
    }
  }

  #report(problem: string | undefined): undefined {
    if (problem !== undefined && problem !== this.#problem)
      this.#parts.logger.warn({ source: this.#name, problem }, "could not copy all files of a source; will retry");
    this.#problem = problem;
    this.#notBeforeMs = problem === undefined ? 0 : performance.now() + RETRY_MS;
  }
}

/** Not a `StorageError`, after which the partial copy would be removed to free the volume. */
class UnreadSource extends Error {
  override readonly name = "UnreadSource";
}
