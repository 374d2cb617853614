/** Sends a promoted primary the records that a crawl had written here and that never reached the archive. */
import { createReadStream } from "node:fs";
import { rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { missingFrom, pieceName } from "../../../archive/promotion/crawl-pieces.ts";
import { type CrawlFolder, type MemberCredentials, ORIGIN_HEADER } from "../../../model/replicas/member-api.ts";
import { dataFiles } from "../../../platform/config/data-files.ts";
import { PeerError } from "../../../platform/outgoing/errors.ts";
import type { MemberConnection } from "../../../platform/outgoing/member-connection.ts";
import { FRONTIER_FILE } from "../frontier/frontier-schema.ts";
import { destinationOf } from "../run/run-definition.ts";
import { finishedFiles, nameOfFile, recoverOpenFiles, unstoredFiles } from "../warc/warc-writer.ts";
import { readRun, storedCrawlFiles } from "./crawl-folders.ts";

export interface HandOverParts {
  readonly dataDir: string;
  readonly connection: Pick<MemberConnection, "request">;
  readonly credentials: MemberCredentials;
  /** Whether this replica has all files that the primary has now. */
  readonly isCurrent: (signal: AbortSignal) => Promise<boolean>;
}

/**
 * Deletes the folder of the crawl when that is done. Safe to repeat.
 *
 * @param atPrimary - the primary's folder of this crawl
 * @throws {PeerError} {StorageError}; file system errors
 */
export async function handOverCrawl(
  parts: HandOverParts,
  crawl: string,
  atPrimary: CrawlFolder | undefined,
  signal: AbortSignal,
): Promise<void> {
  const folder = join(dataFiles(parts.dataDir).crawls, crawl);
  const run = (await unstoredFiles(folder)).length > 0 ? readRun(join(folder, FRONTIER_FILE)) : undefined;
  if (run !== undefined) {
    await recoverOpenFiles(folder, run.file);
    const paths = await finishedFiles(folder);
    // The primary stores the beginning of a file from its checkpoint. Sending that again would duplicate captures.
    const isBeingStored = paths.some((path) => atPrimary?.finished.includes(nameOfFile(path)));
    if (isBeingStored || !(await parts.isCurrent(signal))) return;
    const stored = await storedCrawlFiles(parts.dataDir);
    for (const path of paths) {
      const file = { size: (await stat(path)).size, read: () => createReadStream(path) };
      const start = await missingFrom(parts, file, stored.get(nameOfFile(path)) ?? [], signal);
      await upload(parts, { path, start, ...destinationOf(crawl, run.definition) }, signal);
      await rm(path);
    }
  }
  await rm(folder, { recursive: true, force: true });
}

interface Upload extends ReturnType<typeof destinationOf> {
  readonly path: string;
  /** The primary has the records before this position. */
  readonly start: number;
}

async function upload(
  { connection, credentials }: HandOverParts,
  { path, start, collection, origin }: Upload,
  signal: AbortSignal,
): Promise<void> {
  const { size } = await stat(path);
  if (size <= start) return;
  const filename = pieceName(nameOfFile(path), start);
  const target = `/api/v1/collections/${encodeURIComponent(collection)}/warcs?filename=${encodeURIComponent(filename)}`;
  const headers = {
    ...(await credentials()),
    "content-type": "application/warc",
    "content-length": String(size - start),
    [ORIGIN_HEADER]: encodeURIComponent(JSON.stringify(origin)),
  };
  const body = createReadStream(path, { start });
  try {
    const response = await connection.request({ method: "POST", path: target, headers, body }, signal);
    await response.body.dump();
    // 409: the file was withdrawn.
    if ([200, 201, 409].includes(response.status)) return;
    // A participant's mirror takes only files that were reported. The primary fetches these pages again.
    if (response.status === 403 && origin.campaign !== undefined) return;
    throw new PeerError("BAD_ANSWER", { reason: `HTTP ${response.status} for POST ${target}` });
  } finally {
    body.destroy();
  }
}
