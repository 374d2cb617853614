/** Remembers the files that could not be sent to the bucket because they were damaged, and sends them once they are repaired. */
import type { OffloadService, StoredFiles } from "../../archive/archive.ts";
import type { Logger } from "../../platform/observability/logging.ts";
import type { BucketCopies } from "./bucket-copies.ts";

interface SendDeps {
  readonly stored: Pick<StoredFiles, "damaged" | "sizeOf" | "sourceOf">;
  readonly copies: Pick<BucketCopies, "checked">;
  readonly offloads: Pick<OffloadService, "markOf">;
  readonly isTimeUp: () => boolean;
}

/** It keeps nothing on the volume: after a restart, the repair of a damaged file tries the bucket again. */
export class UnsentFiles {
  readonly #logger: Pick<Logger, "warn">;
  readonly #hashes = new Set<string>();

  constructor(logger: Pick<Logger, "warn">) {
    this.#logger = logger;
  }

  /** Logs each file only once. */
  readonly note = (hash: string, err: unknown): void => {
    if (!this.#hashes.has(hash))
      this.#logger.warn({ err, hash }, "a file of the archive cannot be copied to the bucket");
    this.#hashes.add(hash);
  };

  /** @throws what the bucket, the index and the volume throw; the next call resumes there */
  async sendRepaired({ stored, offloads, copies, isTimeUp }: SendDeps, signal: AbortSignal): Promise<void> {
    for (const hash of [...this.#hashes].filter((one) => !stored.damaged.has(one))) {
      if (isTimeUp()) return;
      const size = await stored.sizeOf(hash, signal);
      const isNeeded = size !== undefined && !(await stored.sourceOf(hash)) && !(await offloads.markOf(hash));
      // The object may have the right size, and other bytes.
      if (!isNeeded || (await copies.checked({ hash, size }, signal)) !== undefined) this.#hashes.delete(hash);
    }
  }
}
