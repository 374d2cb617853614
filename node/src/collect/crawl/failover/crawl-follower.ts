/** Keeps checkpoints of the primary's crawls on a read replica, and hands over those that it ran itself before. */
import { createWriteStream, statSync } from "node:fs";
import { mkdir, readdir, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { json } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import type { BlobStore } from "../../../archive/storage/blob-store.ts";
import { messageOf } from "../../../contract/coded-error.ts";
import { type CrawlFolder, MEMBER_PATHS } from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import type { Component } from "../../../platform/lifecycle/component.ts";
import type { Report } from "../../../platform/lifecycle/node-state.ts";
import type { Logger } from "../../../platform/observability/logging.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import { Scheduler } from "../../../platform/scheduling/scheduler.ts";
import { FRONTIER_FILE } from "../frontier/frontier-schema.ts";
import { BODY, type OpenFile, openFilePath } from "../warc/warc-writer.ts";
import { checkpointsIn, crawlsIn, readRun } from "./crawl-folders.ts";
import { type HandOverParts, handOverCrawl } from "./hand-over-crawl.ts";

interface Parts extends HandOverParts {
  readonly blobs: Pick<BlobStore, "checkRoom">;
  readonly report: Report;
  readonly logger: Pick<Logger, "debug">;
}

/** Databases are copied whole, so the pause is `factor` times as long as the last round took. */
const PAUSE = { shortestMs: 5_000, longestMs: 600_000, factor: 10 } as const;

export class CrawlFollower implements Component {
  readonly name = "checkpoints of crawls";
  readonly #parts: Parts;
  /** Of the checkpoints, by crawl name. */
  readonly #versions = new Map<string, string>();
  readonly #rounds = new Scheduler({
    schedule: {},
    run: (signal) => this.#round(signal),
    // The follower of the journal reports a primary that cannot be reached.
    onError: (err) => {
      this.#parts.logger.debug({ err }, "cannot list the crawls of the primary");
      return PAUSE.shortestMs;
    },
  });

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async start(): Promise<void> {
    this.#rounds.runNow();
    this.#rounds.start();
  }

  stop(): Promise<void> {
    return this.#rounds.stop();
  }

  /** @returns the pause before the next one, milliseconds */
  async #round(signal: AbortSignal): Promise<number> {
    const { dataDir, report } = this.#parts;
    const list = await this.#get("", signal);
    if (list === undefined) throw new PeerError("BAD_ANSWER", { reason: "HTTP 404 for its list of crawls" });
    const folders = new Map(((await json(list)) as CrawlFolder[]).map((folder) => [folder.name, folder]));
    const beganMs = performance.now();
    const problems: string[] = [];
    for (const name of await crawlsIn(dataFiles(dataDir).crawls)) {
      await handOverCrawl(this.#parts, name, folders.get(name), signal).catch((error: unknown) =>
        problems.push(`this replica keeps files of the crawl ${name} that the primary lacks: ${messageOf(error)}`),
      );
    }
    for (const folder of folders.values()) {
      await this.#copy(folder, signal).catch((error: unknown) =>
        problems.push(`this replica cannot copy the progress of the crawl ${folder.name}: ${messageOf(error)}`),
      );
    }
    for (const name of (await crawlsIn(checkpointsIn(dataDir))).filter((one) => !folders.has(one))) {
      this.#versions.delete(name);
      await rm(join(checkpointsIn(dataDir), name), { recursive: true, force: true });
    }
    report(problems[0]);
    return Math.min(PAUSE.longestMs, Math.max(PAUSE.shortestMs, PAUSE.factor * (performance.now() - beganMs)));
  }

  /** The previous checkpoint stays usable until the new database replaces it. */
  async #copy({ name, version }: CrawlFolder, signal: AbortSignal): Promise<void> {
    if (this.#versions.get(name) === version) return;
    const folder = join(checkpointsIn(this.#parts.dataDir), name);
    const frontier = join(folder, FRONTIER_FILE);
    const draft = `${frontier}${BODY}`;
    await this.#parts.blobs.checkRoom(sizeOf(frontier));
    await mkdir(folder, { recursive: true });
    const database = await this.#get(`/${encodeURIComponent(name)}/frontier`, signal);
    if (database === undefined) return;
    try {
      await pipeline(database, createWriteStream(draft, { flush: true }), { signal });
      const file = readRun(draft)?.file;
      if (file !== undefined) await this.#extend(name, folder, file, signal);
      await rename(draft, frontier);
      await keepOnly(folder, [frontier, file && openFilePath(folder, file.name)]);
    } finally {
      await rm(draft, { force: true });
    }
    this.#versions.set(name, version);
  }

  /** A file that was finished meanwhile arrives with the journal instead. */
  async #extend(crawl: string, folder: string, { name, size }: OpenFile, signal: AbortSignal): Promise<void> {
    const path = openFilePath(folder, name);
    const start = sizeOf(path);
    if (start >= size) return;
    await this.#parts.blobs.checkRoom(size - start);
    const address = `/${encodeURIComponent(crawl)}/files/${encodeURIComponent(name)}?start=${start}&end=${size}`;
    const bytes = await this.#get(address, signal);
    if (bytes !== undefined) await pipeline(bytes, createWriteStream(path, { flags: "a", flush: true }), { signal });
  }

  /** @returns `undefined` if the primary does not have it */
  async #get(suffix: string, signal: AbortSignal): Promise<Readable | undefined> {
    const { connection, credentials } = this.#parts;
    const path = `${MEMBER_PATHS.crawls}${suffix}`;
    const { status, body } = await connection.request({ method: "GET", path, headers: await credentials() }, signal);
    if (status === 200) return body;
    await body.dump();
    if (status === 404) return undefined;
    throw new PeerError("BAD_ANSWER", { reason: `HTTP ${status} for GET ${path}` });
  }
}

const sizeOf = (path: string): number => statSync(path, { throwIfNoEntry: false })?.size ?? 0;

async function keepOnly(folder: string, paths: readonly (string | undefined)[]): Promise<void> {
  for (const name of await readdir(folder)) if (!paths.includes(join(folder, name))) await rm(join(folder, name));
}
