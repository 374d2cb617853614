/**
 * Reads the unread files (`../catalog/attachments.ts`) of collections with an erasure, because any of them may have a record of
 * the erased page. The catalog notes each file that was read, so a restart continues with the next one.
 */
import { messageOf } from "../../contract/coded-error.ts";
import type { ErasureObstacle } from "../../model/takedowns/page-erasure.ts";
import type { UnreadFile } from "../catalog/attachments.ts";
import type { AttachmentParts } from "../ingest/find-attachments.ts";

export interface UnreadParts extends AttachmentParts {
  readonly onAttached: () => void;
}

/** How long one call goes on to further files. Reading all can take days, and the erasures must proceed meanwhile. */
const TURN_MS = 10_000;
const RETRY_MS = 10 * 60_000;
const MAX_NAMED = 100;

export class UnreadFiles {
  readonly #parts: UnreadParts;
  /** Why a file could not be read, and when it is tried again, by its sequence. */
  readonly #failures = new Map<number, { readonly subject: string; readonly untilMs: number }>();

  constructor(parts: UnreadParts) {
    this.#parts = parts;
  }

  retryFailures(): void {
    this.#failures.clear();
  }

  /** @returns what is left: the files that cannot be read, and the number of the others. Empty once all are read */
  async readSome(collection: string, signal: AbortSignal): Promise<readonly ErasureObstacle[]> {
    const { index } = this.#parts;
    const endMs = performance.now() + TURN_MS;
    const unreadable: ErasureObstacle[] = [];
    for await (const file of this.#files(collection, signal)) {
      if (performance.now() >= endMs) break;
      const obstacle = await this.#read(collection, file, signal);
      if (obstacle !== undefined) unreadable.push(obstacle);
    }
    const left = (await index.read("countUnread", collection, signal)) - unreadable.length;
    const named = unreadable.slice(0, MAX_NAMED);
    return left > 0 ? [{ kind: "unread", collection, subject: String(left) }, ...named] : named;
  }

  async *#files(collection: string, signal: AbortSignal): AsyncGenerator<UnreadFile, void> {
    for (let after: number | undefined = 0; after !== undefined;) {
      const files: readonly UnreadFile[] = await this.#parts.index.read("unread", { collection, after }, signal);
      yield* files;
      after = files.at(-1)?.sequence;
    }
  }

  async #read(collection: string, file: UnreadFile, signal: AbortSignal): Promise<ErasureObstacle | undefined> {
    const { index, parser, isDamaged, onAttached } = this.#parts;
    const { sequence, hash, size, filename } = file;
    if (isDamaged(hash)) return { kind: "damaged", collection, hash, subject: filename };
    const failure = this.#failures.get(sequence);
    if (failure !== undefined && performance.now() < failure.untilMs)
      return { kind: "failed", collection, hash, subject: failure.subject };
    try {
      const records = await parser.findAttached(hash, size, signal);
      await index.attach([{ sequence, records }]);
      this.#failures.delete(sequence);
      if (records.length > 0) onAttached();
      return undefined;
    } catch (error) {
      signal.throwIfAborted();
      const subject = messageOf(error);
      this.#failures.set(sequence, { subject, untilMs: performance.now() + RETRY_MS });
      return { kind: "failed", collection, hash, subject };
    }
  }
}
