/**
 * Records when an archive whose search index had only word stems first ran a version that also indexes words as they are
 * written. Feeds and watches need this time, so that they do not report old pages that match only since then. It is kept in the
 * journal, so that every replica has it, and so that it survives a rebuild of the indexes.
 */
import type { EditService } from "../../../archive/edits/edits.ts";
import { wasIndexedByStems } from "../../../search/index/stem-only-documents.ts";

const EDIT = { kind: "upgrade-time", key: "written-forms" } as const;

export class UpgradeTime {
  readonly #edits: Pick<EditService, "get" | "write">;
  readonly #indexFiles: readonly string[];
  /**
   * When this process started, in epoch milliseconds. Rounded down to a whole second, because it is compared with the times at
   * which pages became available, which have whole seconds.
   */
  readonly #startedMs: number;
  #hasOldIndex: boolean | undefined;

  /** @param indexFiles - the paths of the full-text databases to check for an index of an earlier version. They need not exist */
  constructor(edits: Pick<EditService, "get" | "write">, indexFiles: readonly string[], startedMs: number) {
    this.#edits = edits;
    this.#indexFiles = indexFiles;
    this.#startedMs = startedMs - (startedMs % 1_000);
  }

  /**
   * When the search index was upgraded, in epoch milliseconds. Until the primary has stored that time in the journal, a process
   * that has an old index uses its own start time, as does a read replica that is upgraded before the primary.
   *
   * @returns `undefined` if no time is stored and this process has no index of an earlier version
   */
  async ms(signal: AbortSignal): Promise<number | undefined> {
    return (await this.#stored(signal)) ?? this.#own();
  }

  /**
   * Writes this process's start time to the journal as the time of the upgrade, if it has found an index of an earlier version
   * and the journal has no such time yet. Call this only on the primary.
   */
  async store(signal: AbortSignal): Promise<void> {
    const value = this.#own();
    if (value !== undefined && (await this.#stored(signal)) === undefined)
      await this.#edits.write({ ...EDIT, value, author: "" });
  }

  async #stored(signal: AbortSignal): Promise<number | undefined> {
    const value = (await this.#edits.get(EDIT.kind, EDIT.key, signal))?.value;
    return typeof value === "number" ? value : undefined;
  }

  #own(): number | undefined {
    this.#hasOldIndex ??= this.#indexFiles.some(wasIndexedByStems);
    return this.#hasOldIndex ? this.#startedMs : undefined;
  }
}
