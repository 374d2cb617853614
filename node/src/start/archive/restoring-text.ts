/** Lets a restored archive serve its captures while the full-text index is still being downloaded. */
import { existsSync } from "node:fs";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import { dataFiles } from "../../platform/config/data-files.ts";
import { unlessAborted } from "../../platform/lifecycle/unless-aborted.ts";
import type { FullTextEngine } from "../../search/engine.ts";
import { refusable } from "../../search/refusable-index.ts";
import type { IndexingParts } from "./indexing.ts";

interface Parts extends Pick<IndexingParts, "config" | "logger" | "state"> {
  readonly catalog: Pick<CaptureIndex, "read">;
  /** Otherwise the start waits for the download. */
  readonly mayStartEarly: boolean;
}

const RESTORING = "the full-text index is being restored";

/** Searches are refused until the indexer has started, because it first removes the text of withdrawn files. */
export function withRestoredText(engine: FullTextEngine, parts: Parts): FullTextEngine {
  const { config, catalog, state, logger } = parts;
  const lifetime = new AbortController();
  let phase: "downloading" | "opening" | "open" = "open";
  let restoring: Promise<void> = Promise.resolve();
  const download = async (signal: AbortSignal): Promise<void> => {
    const { restoreText } = await import("../../buckets/offload/restore/restore-indexes.ts");
    const { epoch } = await catalog.read("changes", { collection: "", after: 0, limit: 1 }, signal);
    await restoreText(parts, epoch, signal);
  };
  const restore = async (signal: AbortSignal): Promise<void> => {
    phase = "downloading";
    await download(signal).catch((err: unknown) => {
      if (!signal.aborted) logger.warn({ err }, "could not restore the full-text index");
    });
    signal.throwIfAborted();
    phase = "opening";
    await engine.start(signal);
    phase = "open";
  };
  return {
    ...engine,
    index: refusable(engine.index, () => (phase === "open" ? undefined : RESTORING)),
    restored: (signal) => unlessAborted(restoring, signal),
    omitted: () => (phase === "open" ? engine.omitted() : undefined),
    withoutText: async (...input) => (phase === "downloading" ? undefined : engine.withoutText(...input)),
    start: async (signal) => {
      if (!existsSync(dataFiles(config.dataDir).restoringText)) return engine.start(signal);
      state.check("text-restoring", () => (phase === "open" ? undefined : RESTORING));
      restoring = restore(lifetime.signal).catch((err: unknown) => {
        if (!lifetime.signal.aborted) logger.error({ err }, "could not start the full-text indexer");
      });
      if (!parts.mayStartEarly) await unlessAborted(restoring, signal);
    },
    stop: async () => {
      lifetime.abort(new DOMException("the node is stopping", "AbortError"));
      await restoring;
      await engine.stop();
    },
  };
}
