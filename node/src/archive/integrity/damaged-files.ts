/**
 * The list of stored files whose bytes are missing or damaged. Such a file keeps its place in the catalog, but does not
 * count as held. The list survives restarts.
 */
import { rm } from "node:fs/promises";
import type { AdminStatus } from "../../contract/admin/admin-api.ts";
import { isSha256Hex } from "../../contract/cryptography/sha256-hex.ts";
import { readIfExists, writeDurably } from "../../platform/files/durable-file.ts";
import { StorageError } from "../storage/errors.ts";
import { FileEvents } from "../storage/file-events.ts";

export type FileFault = "missing" | "damaged";

export interface Damage {
  /** What readers of the file are told. */
  readonly error: StorageError;
  /** The `StoredState.version` that was found faulty; `undefined` if there was no file. */
  readonly version: string | undefined;
}

/** An error with its stack and its cause takes kilobytes, and all files of a volume may be lost at once. */
type Entry = Pick<StorageError, "code" | "details"> & Pick<Damage, "version">;

export interface DamagedFile {
  readonly hash: string;
  readonly fault: FileFault;
  readonly reason: string;
}

/** What other components may know about the list. */
export type DamageList = Pick<
  DamagedFiles,
  "has" | "find" | "size" | "hashes" | "listed" | "status" | "snapshot" | "nextChange" | "onChange"
>;

/** A list is copied and written again after this time per entry, so that a mass loss or repair costs linear time. */
const PAUSE_MS_PER_FILE = 10;
const MAX_LISTED = 1_000;
const MAX_PAUSE_MS = 60_000;
/** Matches no version, so that a file that was listed before the start is checked again. */
const UNCHECKED = "unchecked";

/** How long to wait between two passes over a list of this length. */
export function pauseAfterListMs(length: number): number {
  return length < 100 ? 0 : Math.min(MAX_PAUSE_MS, length * PAUSE_MS_PER_FILE);
}

export class DamagedFiles {
  readonly #file: string;
  readonly #monotonicMs: () => number;
  readonly #entries = new Map<string, Entry>();
  readonly #events = new FileEvents();
  readonly #listeners: ((hash: string) => void)[];
  #snapshot: { readonly hashes: ReadonlySet<string>; readonly atMs: number } = { hashes: new Set(), atMs: 0 };
  #isSnapshotOld = false;
  #isSaved = true;
  #saving: Promise<unknown> = Promise.resolve();

  /**
   * @param file - one hash per line; does not exist while no file is damaged
   * @param changed - called when a file is added or removed
   */
  constructor(file: string, monotonicMs: () => number, changed: () => void) {
    this.#listeners = [changed];
    this.#file = file;
    this.#monotonicMs = monotonicMs;
  }

  async load(): Promise<void> {
    const text = (await readIfExists(this.#file)) ?? "";
    for (const hash of text.split("\n").filter(isSha256Hex)) {
      const details = { hash, reason: "found before the last start" };
      this.#entries.set(hash, { code: "BLOB_CORRUPT", details, version: UNCHECKED });
    }
    this.#isSnapshotOld = true;
  }

  has(hash: string): boolean {
    return this.#entries.has(hash);
  }

  damageOf(hash: string): Damage | undefined {
    const entry = this.#entries.get(hash);
    return entry && { error: new StorageError(entry.code, entry.details as never), version: entry.version };
  }

  find(hash: string): DamagedFile | undefined {
    const error = this.damageOf(hash)?.error;
    if (error === undefined) return undefined;
    const isMissing = ["BLOB_MISSING", "BUCKET_LOST", "SOURCE_LOST"].includes(error.code);
    return { hash, fault: isMissing ? "missing" : "damaged", reason: error.message };
  }

  get size(): number {
    return this.#entries.size;
  }

  /** In the order in which they were found. */
  /** The first thousand, for reports. */
  get listed(): readonly DamagedFile[] {
    return this.hashes.slice(0, MAX_LISTED).flatMap((hash) => this.find(hash) ?? []);
  }

  get hashes(): readonly string[] {
    return [...this.#entries.keys()];
  }

  /** The same object until the list changes. It lags behind a long list by `pauseAfterListMs`. */
  get snapshot(): ReadonlySet<string> {
    const { hashes, atMs } = this.#snapshot;
    if (!this.#isSnapshotOld) return hashes;
    const nowMs = this.#monotonicMs();
    if (nowMs - atMs < pauseAfterListMs(hashes.size)) return hashes;
    this.#snapshot = { hashes: new Set(this.#entries.keys()), atMs: nowMs };
    this.#isSnapshotOld = false;
    return this.#snapshot.hashes;
  }

  /** For the admin port. */
  get status(): Pick<AdminStatus, "damaged"> {
    const [example] = this.#entries.keys();
    return example === undefined ? {} : { damaged: { files: this.#entries.size, example } };
  }

  /** The listener gets each file that is added to the list or removed from it. */
  onChange(listener: (hash: string) => void): void {
    this.#listeners.push(listener);
  }

  /** Resolves when a file is added to the list or removed from it. */
  nextChange(): Promise<void> {
    return this.#events.next;
  }

  /**
   * @param damage - `undefined` removes the file from the list
   * @returns whether the file was added or removed
   */
  note(hash: string, damage: Damage | undefined): boolean {
    const isChanged = this.#entries.has(hash) === (damage === undefined);
    if (damage === undefined) this.#entries.delete(hash);
    else this.#entries.set(hash, { code: damage.error.code, details: damage.error.details, version: damage.version });
    if (!isChanged) return false;
    this.#isSaved = false;
    this.#isSnapshotOld = true;
    this.#events.notify();
    for (const listener of this.#listeners) listener(hash);
    return true;
  }

  /** Writes the list if it has changed. @throws the system's error; the next call tries again */
  save(): Promise<void> {
    const turn = this.#saving.then(() => this.#write());
    this.#saving = turn.catch(() => undefined);
    return turn;
  }

  async #write(): Promise<void> {
    if (this.#isSaved) return;
    this.#isSaved = true;
    try {
      if (this.#entries.size === 0) await rm(this.#file, { force: true });
      else await writeDurably(this.#file, `${this.hashes.join("\n")}\n`);
    } catch (error) {
      this.#isSaved = false;
      throw error;
    }
  }
}
