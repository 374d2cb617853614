/** Follows the events of an indexer, and tells what its index lacks. */
import { hash } from "node:crypto";
import { type BacklogState, completeUpTo } from "./backlog-state.ts";
import type { SetAside } from "./index-writer.ts";
import type { IndexerEvent } from "./indexer.ts";

export class IndexGaps {
  /** Absent while no indexer runs. It goes back when a damaged index is rebuilt. */
  #backlog: BacklogState | undefined;
  #isRenewing = false;
  #setAside: readonly SetAside[] = [];
  /** Of `#setAside`, once it was asked for. */
  #digest: string | undefined;

  observe(event: IndexerEvent): void {
    if (event.kind === "backlog") this.#backlog = event;
    else if (event.kind === "renewing") this.#isRenewing = event.files > 0;
    else if (event.kind === "set-aside") [this.#setAside, this.#digest] = [event.blobs, undefined];
  }

  get isRenewing(): boolean {
    return this.#isRenewing;
  }

  indexerExited(): void {
    this.#backlog = undefined;
    this.#isRenewing = false;
  }

  /**
   * @param switchedOff - the collections that need no full text
   * @returns a digest of the files that were set aside, empty if there are none; `undefined` while files are waiting
   */
  upTo(sequence: number, switchedOff: readonly string[]): string | undefined {
    if (this.#backlog === undefined || this.#isRenewing) return undefined;
    if (completeUpTo(this.#backlog, (name) => switchedOff.includes(name)) < sequence) return undefined;
    this.#digest ??= digestOf(this.#setAside.map((blob) => blob.hash));
    return this.#digest;
  }
}

function digestOf(hashes: readonly string[]): string {
  return hashes.length === 0 ? "" : hash("sha256", hashes.toSorted().join(), "base64url");
}
