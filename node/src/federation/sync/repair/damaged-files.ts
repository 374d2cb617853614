/** Persists the set of stored files that are damaged and could not be repaired. */
import { rm } from "node:fs/promises";
import type { AdminStatus } from "../../../contract/admin-api.ts";
import { readIfExists, writeDurably } from "../../../platform/files/durable-file.ts";

export class DamagedFiles {
  readonly #file: string;
  readonly #hashes = new Set<string>();

  /** @param file - one hash per line; does not exist while no file is damaged */
  constructor(file: string) {
    this.#file = file;
  }

  async load(): Promise<void> {
    const text = (await readIfExists(this.#file)) ?? "";
    for (const hash of text.split("\n")) if (hash !== "") this.#hashes.add(hash);
  }

  get hashes(): readonly string[] {
    return [...this.#hashes];
  }

  /** For the admin port. */
  get status(): Pick<AdminStatus, "damaged"> {
    const [example] = this.#hashes;
    return example === undefined ? {} : { damaged: { files: this.#hashes.size, example } };
  }

  /** @returns whether the state changed */
  async note(hash: string, isDamaged: boolean): Promise<boolean> {
    if (this.#hashes.has(hash) === isDamaged) return false;
    if (isDamaged) this.#hashes.add(hash);
    else this.#hashes.delete(hash);
    if (this.#hashes.size === 0) await rm(this.#file, { force: true });
    else await writeDurably(this.#file, `${this.hashes.join("\n")}\n`);
    return true;
  }
}
