/** Follows the events of an indexer, and tells what its index lacks. */
import { hash } from "node:crypto";
import type { SetAside } from "./index-writer.ts";
import type { IndexerEvent } from "./indexer.ts";

export class IndexGaps {
  /** Absent while no indexer runs. It goes back when a damaged index is rebuilt. */
  #sequence: number | undefined;
  #isRenewing = false;
  #skipped: readonly string[] = [];
  #setAside: readonly SetAside[] = [];
  /** Of `#setAside`, once it was asked for. */
  #digest: string | undefined;

  observe(event: IndexerEvent): void {
    if (event.kind === "ready") this.#sequence = event.sequence;
    else if (event.kind === "renewing") this.#isRenewing = event.files > 0;
    else if (event.kind === "skipped") this.#skipped = [...event.firsts.keys()];
    else if (event.kind === "set-aside") [this.#setAside, this.#digest] = [event.blobs, undefined];
    else if (event.kind === "indexed" || event.kind === "failed") {
      this.#sequence = Math.max(this.#sequence ?? 0, event.sequence);
    }
  }

  get isRenewing(): boolean {
    return this.#isRenewing;
  }

  indexerExited(): void {
    this.#sequence = undefined;
    this.#isRenewing = false;
    this.#skipped = [];
  }

  /**
   * @param switchedOff - the collections that need no full text
   * @returns a digest of the files that were set aside, empty if there are none; `undefined` while files are waiting
   */
  upTo(sequence: number, switchedOff: readonly string[]): string | undefined {
    if (this.#sequence === undefined || this.#sequence < sequence || this.#isRenewing) return undefined;
    if (!this.#skipped.every((name) => switchedOff.includes(name))) return undefined;
    this.#digest ??= digestOf(this.#setAside.map((blob) => blob.hash));
    return this.#digest;
  }
}

function digestOf(hashes: readonly string[]): string {
  return hashes.length === 0 ? "" : hash("sha256", hashes.toSorted().join(), "base64url");
}
