/**
 * Records when the archive first ran with written forms, if it had an older index without them. The time is kept in the
 * journal, because feeds need it on every member, and after the indexes have been rebuilt.
 */
import type { EditService } from "../../archive/edits/edits.ts";
import { wasIndexedByStems } from "../../search/index/stem-only-documents.ts";

const EDIT = { kind: "upgrade-time", key: "written-forms" } as const;

export class UpgradeTime {
  readonly #edits: Pick<EditService, "get" | "write">;
  readonly #indexFiles: readonly string[];
  /** In whole seconds, like the times with which it is compared. */
  readonly #startedMs: number;
  #hasOldIndex: boolean | undefined;

  /** @param indexFiles - the full-text databases that this member may have */
  constructor(edits: Pick<EditService, "get" | "write">, indexFiles: readonly string[], startedMs: number) {
    this.#edits = edits;
    this.#indexFiles = indexFiles;
    this.#startedMs = startedMs - (startedMs % 1_000);
  }

  /**
   * The time of the upgrade, in epoch milliseconds. A read replica that is upgraded before the primary uses its own start
   * until the primary has stored a time.
   */
  async ms(signal: AbortSignal): Promise<number | undefined> {
    return (await this.#stored(signal)) ?? this.#own();
  }

  /** Stores the time, unless the journal has one. Call this only on the primary. */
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
