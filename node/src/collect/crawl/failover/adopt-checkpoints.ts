/** Turns the checkpoints of a promoted replica into the folders of its crawls, which then continue as after a crash. */
import { existsSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { FRONTIER_FILE } from "../frontier/frontier-schema.ts";
import { recoverOpenFiles } from "../warc/warc-writer.ts";
import { checkpointsIn, crawlsIn, storedCrawlFiles } from "./crawl-folders.ts";

/** Starts before the listeners, so that other members find the crawls in their first list. */
export function checkpointAdoption(dataDir: string, logger: Pick<Logger, "warn">): Component {
  return { name: "crawls of the former primary", start: () => adoptCheckpoints(dataDir, logger), stop: async () => {} };
}

/** Never rejects: without its checkpoint, a run starts again. */
async function adoptCheckpoints(dataDir: string, logger: Pick<Logger, "warn">): Promise<void> {
  const checkpoints = checkpointsIn(dataDir);
  if (!existsSync(checkpoints)) return;
  const warn = (err: unknown) => logger.warn({ err }, "cannot continue a crawl of the former primary; it starts again");
  try {
    const stored = new Set((await storedCrawlFiles(dataDir)).keys());
    for (const name of await crawlsIn(checkpoints)) {
      await adopt(join(checkpoints, name), join(dataFiles(dataDir).crawls, name), stored).catch(warn);
    }
    await rm(checkpoints, { recursive: true, force: true });
  } catch (error) {
    warn(error);
  }
}

/** The checkpoint may be older or newer than the journal. @param stored - names of the files that the archive has */
async function adopt(checkpoint: string, folder: string, stored: ReadonlySet<string>): Promise<void> {
  // From an earlier term as the primary, with files that were not handed over.
  if (existsSync(folder)) return;
  const { Frontier } = await import("../frontier/frontier.ts");
  const frontier = new Frontier(join(checkpoint, FRONTIER_FILE));
  try {
    const noted = frontier.run?.file;
    const open = noted === undefined || stored.has(noted.name) ? undefined : noted;
    const recovered = (await recoverOpenFiles(checkpoint, open)) ? open : undefined;
    for (const name of frontier.files) if (!stored.has(name) && name !== recovered?.name) frontier.loseFile(name);
    frontier.noteFile(recovered);
  } finally {
    frontier.close();
  }
  await rename(checkpoint, folder);
}
