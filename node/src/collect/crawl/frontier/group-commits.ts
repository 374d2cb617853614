/**
 * Collects the changes to a crawl's database in one transaction, and commits them together. A commit for each URL would write
 * a page of every index. The open WARC file is flushed first, so the database never names records that a power failure can take.
 */
import { closeSync, fdatasyncSync, openSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { StorageError, storageErrorOf } from "../../../archive/storage/errors.ts";
import { type OpenFile, openFilePath } from "../warc/warc-writer.ts";

/** A crash repeats the requests of at most this time. */
const GROUP_MS = 3_000;

export class GroupCommits {
  readonly #database: DatabaseSync;
  readonly #file: string;
  readonly #noted: () => OpenFile | undefined;
  #flushed: OpenFile | undefined;
  /** `undefined`: each change is committed by itself. */
  #begunMs: number | undefined;

  /** @param noted - the open WARC file according to the uncommitted changes */
  constructor(database: DatabaseSync, file: string, noted: () => OpenFile | undefined) {
    this.#database = database;
    this.#file = file;
    this.#noted = noted;
  }

  get isDue(): boolean {
    return this.#begunMs !== undefined && performance.now() - this.#begunMs >= GROUP_MS;
  }

  /** From now on, other connections see changes only after a commit. */
  begin(): void {
    this.#database.exec("BEGIN");
    this.#begunMs = performance.now();
  }

  /** Commits, and returns to a commit for each change. @throws {StorageError} */
  end(): void {
    try {
      if (this.#begunMs !== undefined) this.#commitGroup();
    } finally {
      this.#begunMs = undefined;
    }
  }

  /** Other crawls go on while most of the WARC file is flushed. @throws {StorageError} */
  async commit(): Promise<void> {
    const file = this.#unflushed();
    // What fails here fails again below, where a file that was finished meanwhile is no longer noted.
    await using handle = file && (await open(this.#pathOf(file), "r+").catch(() => undefined));
    try {
      await handle?.datasync();
    } catch (error) {
      throw this.#rollBack(error);
    }
    if (handle !== undefined) this.#flushed = file;
    this.commitNow();
  }

  /** @throws {StorageError} */
  commitNow(): void {
    if (this.#begunMs === undefined) return;
    this.#commitGroup();
    this.begin();
  }

  /**
   * A failure of the volume takes back the whole group. The URLs that are in progress may then have lost their rows, so their
   * results must not be recorded.
   *
   * @throws {StorageError} from then until `end`
   */
  checkIntact(): void {
    if (this.#begunMs === undefined || this.#database.isTransaction) return;
    throw new StorageError("DISK_FAILED", { reason: "the last changes of a crawl could not be saved" });
  }

  #commitGroup(): void {
    this.checkIntact();
    try {
      const file = this.#unflushed();
      if (file !== undefined) flushIfOpen(this.#pathOf(file));
      this.#flushed = file ?? this.#flushed;
      this.#database.exec("COMMIT");
    } catch (error) {
      throw this.#rollBack(error);
    }
  }

  #rollBack(cause: unknown): Error {
    if (this.#begunMs !== undefined && this.#database.isTransaction) this.#database.exec("ROLLBACK");
    return storageErrorOf(cause, this.#file) ?? (cause as Error);
  }

  #unflushed(): OpenFile | undefined {
    const file = this.#begunMs === undefined ? undefined : this.#noted();
    return file?.name === this.#flushed?.name && file?.size === this.#flushed?.size ? undefined : file;
  }

  #pathOf({ name }: OpenFile): string {
    return openFilePath(dirname(this.#file), name);
  }
}

function flushIfOpen(path: string): void {
  using stack = new DisposableStack();
  try {
    fdatasyncSync(stack.adopt(openSync(path, "r+"), closeSync));
  } catch (error) {
    // It was flushed when it was finished, or its first record is still being written.
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}
