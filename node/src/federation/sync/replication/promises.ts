/**
 * This node's promises to keep files for its peers. A node makes no promise for a file that it is freeing, and does not
 * free a file that it has promised, so two nodes can never both rely on each other's copy. Promises are in the
 * journal, so they also bind a promoted replica and a restored archive.
 */

import type { EditService, NewEdit } from "../../../archive/edits/edits.ts";
import { DAY_MS } from "../../../contract/time-units.ts";
import { Semaphore } from "../../../platform/limits/semaphore.ts";
import type { WantedStore } from "../wanted/store.ts";
import { CopyError } from "./errors.ts";

const KIND = "promise";
const PAGE = 1_000;

/** @param untilMs - epoch milliseconds */
export function promiseEdit(hash: string, untilMs: number): NewEdit {
  return { kind: KIND, key: hash, value: untilMs, author: "" };
}

export interface PromisesParts {
  readonly edits: Pick<EditService, "get" | "list" | "write">;
  /** Has the promises of earlier releases, which a full disk may have kept out of the journal. */
  readonly store?: Pick<WantedStore, "call">;
  readonly holds: (hash: string) => Promise<boolean>;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
}

export class Promises {
  readonly #parts: PromisesParts;
  readonly #beingFreed = new Set<string>();
  /** By hash, so that an attempt to free a file sees the promises that are being written. */
  readonly #locks = new Semaphore();

  constructor(parts: PromisesParts) {
    this.#parts = parts;
  }

  /**
   * Promises to keep a file. The promise is on disk when this returns.
   *
   * @returns `undefined` when the file is not stored here or is being freed
   * @throws {StorageError}
   */
  async give(hash: string, days: number): Promise<{ readonly at: number; readonly until: number } | undefined> {
    if (this.#beingFreed.has(hash)) return undefined;
    const at = this.#parts.nowMs();
    const until = at + days * DAY_MS;
    using _permit = await this.#locks.acquire(hash);
    // Rounded up, so that repeated requests add at most one line a day.
    const edit = promiseEdit(hash, Math.ceil(until / DAY_MS) * DAY_MS);
    if ((await this.#promisedUntil(hash)) < until) await this.#parts.edits.write(edit);
    // The file may have been removed during that call.
    return (await this.#parts.holds(hash)) ? { at, until } : undefined;
  }

  /**
   * Blocks new promises for the file until the result is disposed.
   *
   * @throws {CopyError} `PROMISED`, `BEING_FREED`; {@link StorageError}
   */
  async leave(hash: string): Promise<Disposable> {
    if (this.#beingFreed.has(hash)) throw new CopyError("BEING_FREED", { hash });
    this.#beingFreed.add(hash);
    const lock = { [Symbol.dispose]: () => void this.#beingFreed.delete(hash) };
    try {
      using _permit = await this.#locks.acquire(hash);
      await this.checkUnpromised(hash);
      return lock;
    } catch (error) {
      lock[Symbol.dispose]();
      throw error;
    }
  }

  /** @throws {CopyError} `PROMISED`; {@link StorageError} */
  async checkUnpromised(hash: string): Promise<void> {
    const formerMs = (await this.#parts.store?.call("promisedUntil", hash)) ?? 0;
    const untilMs = Math.max(formerMs, await this.#promisedUntil(hash));
    if (untilMs > this.#parts.nowMs())
      throw new CopyError("PROMISED", { hash, until: new Date(untilMs).toISOString() });
  }

  /** The ends of the promises that still bind, in epoch milliseconds, by hash. @throws {StorageError} */
  async open(signal: AbortSignal): Promise<ReadonlyMap<string, number>> {
    const { edits, nowMs } = this.#parts;
    const open = new Map<string, number>();
    let after: string | undefined;
    do {
      const page = await edits.list({ kind: KIND, after, limit: PAGE }, signal);
      for (const { key, value } of page) if (typeof value === "number" && value > nowMs()) open.set(key, value);
      after = page[PAGE - 1]?.key;
    } while (after !== undefined);
    return open;
  }

  async #promisedUntil(hash: string): Promise<number> {
    const value = (await this.#parts.edits.get(KIND, hash))?.value;
    return typeof value === "number" ? value : 0;
  }
}
