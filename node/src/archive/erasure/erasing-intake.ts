/**
 * Erases pages from a file before it is stored. The collection gets only the copy without them, so the pages reach neither its
 * holders nor its backups. The journal records the rewrite as for a stored file, and the erasure takes the original down.
 */
import { rm } from "node:fs/promises";
import type { ArchiveServices, IntakeService } from "../archive.ts";
import type { FinishedFile } from "../ingest/ingest-service.ts";
import { copyOf } from "./file-steps.ts";
import type { Rewritten } from "./rewrite-file.ts";

type Services = Pick<ArchiveServices, "erasureStore" | "pageFiles" | "history">;

export class ErasingIntake {
  readonly #services: Services;

  constructor(services: Services) {
    this.#services = services;
  }

  /** Stores a file like `intake.take`, or its copy if it has erased pages. @throws {ErasureError} `REWRITE_FAILED` */
  async take(
    intake: Pick<IntakeService, "take">,
    file: FinishedFile,
    options: Parameters<IntakeService["take"]>[1],
    signal: AbortSignal,
  ): Promise<{ readonly created: boolean }> {
    const { erasureStore, pageFiles } = this.#services;
    const { collection, filename } = options;
    const active = erasureStore.activeIn(collection);
    if (active.length === 0) return intake.take(file, options);
    const store = async (erasures: readonly string[], { records, copy }: Rewritten, path: string) => {
      const rewrite = { collection, hash: file.hash, ...(filename && { filename }), records, erasures: [...erasures] };
      await erasureStore.saveRewrite({ ...rewrite, ...(copy && { copy: copy.hash }) });
      return copy === undefined ? { created: false } : intake.take({ ...copy, path }, options);
    };
    try {
      const found = await pageFiles.read({ path: file.path, size: file.size }, active, signal);
      if (found.length === 0) return await intake.take(file, options);
      const ids = found.map(({ id }) => id);
      return await pageFiles.rewriteUnstored(
        { ...file, collection },
        found,
        (...rewritten) => store(ids, ...rewritten),
        signal,
      );
    } finally {
      await rm(file.path, { force: true });
    }
  }

  /**
   * Those of the files whose copies were stored in their place, and which are not taken down yet. If the erasure is lifted
   * before that, the file is no longer among them, and can be fetched again.
   */
  async replacedOf(collection: string, hashes: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    const services = this.#services;
    const replaced: string[] = [];
    for (const file of hashes.map((hash) => ({ collection, hash }))) {
      const rewrite = services.erasureStore.rewriteOf(file);
      if (rewrite === undefined || rewrite.takenDownAt !== undefined) continue;
      const { isHeld, withdrawal } = await services.history.state(file, signal);
      if (!isHeld && withdrawal === undefined && (await copyOf({ services }, file, signal))) replaced.push(file.hash);
    }
    return replaced;
  }
}
