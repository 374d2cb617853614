/** The persistent list of wanted files. It runs in its own thread, which starts when a policy first needs it. */
import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { StorageError } from "../../../archive/storage/errors.ts";
import { type StoreThread, storeThread } from "../../../archive/storage/store-thread.ts";
import { anySignal } from "../../../platform/lifecycle/any-signal.ts";
import type { PairName, StoredPair, WantedCalls } from "./calls.ts";

/** A call takes milliseconds. One that takes this long indicates a failing disk. */
const CALL_MS = 60_000;
const REBUILD_CODES: ReadonlySet<unknown> = new Set(["INDEX_DAMAGED", "INDEX_NEWER"]);

export class WantedStore {
  readonly #file: string;
  readonly #onRebuilt: (error: StorageError) => void;
  #calls: StoreThread<WantedCalls>;

  /** @param onRebuilt - called when the file was unreadable and peers' lists will be read from the beginning */
  constructor(file: string, onRebuilt: (error: StorageError) => void) {
    this.#file = file;
    this.#onRebuilt = onRebuilt;
    this.#calls = callsOf(file);
  }

  /** False if nothing was ever stored, in which case a query need not start the thread. */
  get exists(): boolean {
    return existsSync(this.#file);
  }

  /**
   * @param beforeRebuild - awaited before a damaged file is replaced
   * @throws {StorageError} for errors of the volume
   */
  async load(
    pairs: readonly PairName[],
    signal: AbortSignal,
    beforeRebuild?: () => Promise<void>,
  ): Promise<readonly StoredPair[]> {
    try {
      return await this.call("load", pairs, signal);
    } catch (error) {
      if (!(error instanceof StorageError) || !REBUILD_CODES.has(error.code)) throw error;
      // A damaged file is replaced by an empty one, because the lists can be fetched from the peers again.
      this.#onRebuilt(error);
      await beforeRebuild?.();
      await this.#calls.abandon();
      for (const suffix of ["", "-wal", "-shm"]) await rm(`${this.#file}${suffix}`, { force: true });
      this.#calls = callsOf(this.#file);
      return this.call("load", pairs, signal);
    }
  }

  call<N extends keyof WantedCalls>(
    name: N,
    input: Parameters<WantedCalls[N]>[0],
    signal?: AbortSignal,
  ): Promise<Awaited<ReturnType<WantedCalls[N]>>> {
    const limit = AbortSignal.timeout(CALL_MS);
    return this.#calls.call(name, input, signal === undefined ? limit : anySignal([signal, limit]));
  }

  close(): Promise<void> {
    return this.#calls.close();
  }
}

function callsOf(file: string): StoreThread<WantedCalls> {
  return storeThread(new URL("./store.worker.ts", import.meta.url), "sync", file);
}
