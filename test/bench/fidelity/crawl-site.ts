/** Crawls a site with a browser, with the calls of `archive-node crawl`, and downloads the WARC files and the report. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { callRunningNode } from "../../../node/src/start/control/control-client.ts";
import { DEFAULT_COLLECTION, NodeArchive } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { type Finding, findingsIn } from "./crawl-findings.ts";
import type { Site } from "./sites/site.ts";

export interface Crawled {
  /** Of the start page's capture. */
  readonly timestamp: string;
  readonly pages: number;
  readonly failed: number;
  readonly bytes: number;
  readonly seconds: number;
  /** The problems that the crawl's report names. Absent in results of earlier versions of the bench. */
  readonly findings?: readonly Finding[];
}

const LONGEST_MS = 30 * 60_000;
/** What an owner would add after reading the report. */
const SETTINGS = JSON.parse(process.env["BENCH_FIDELITY_CRAWL"] ?? "{}") as object;

/** @param ca - of the site's certificate. @param folder - for the WARC files and the node's log */
export async function crawlSite(site: Site, ca: string, folder: string): Promise<Crawled> {
  const caFile = join(folder, "ca.pem");
  await writeFile(caFile, ca);
  // A node for each crawl: afterwards it would spend processor time on comparing the pages.
  await using node = await startArchiveNode({ web: true, env: { ARCHIVE_CA_FILE: caFile } });
  await using _log = { [Symbol.asyncDispose]: () => writeFile(join(folder, "node.log"), node.log()) };
  const begunMs = performance.now();
  const limits = { pages: site.pageLimit };
  const crawl = { seed: site.startUrl, scope: "Host", browser: true, limits, delayMs: 0, perHost: 2 } as const;
  const id = (await callRunningNode(node.dataDir, "crawl-start", { ...crawl, ...SETTINGS }))?.result ?? "";
  const ended = async () => {
    const status = (await callRunningNode(node.dataDir, "crawl-status", { id }))?.result;
    return status?.isOver === true && status;
  };
  const status = await waitUntil("the end of the crawl", ended, { deadlineMs: LONGEST_MS, everyMs: 500 });
  const { timestamp, pages, failed, bytes } = status;
  if (timestamp === undefined) throw new Error(`the start page was not captured: ${JSON.stringify(status)}`);
  const seconds = (performance.now() - begunMs) / 1_000;
  const download = async (path: string, name: string) => {
    const response = await fetch(`${node.webUrl}${path}`, { headers: { authorization: `Bearer ${node.token}` } });
    if (!response.ok) throw new Error(`${path}: ${response.status}`);
    const content = Buffer.from(await response.bytes());
    await writeFile(join(folder, name), content);
    return content;
  };
  await using archive = new NodeArchive(node);
  for (const hash of await archive.hashes()) {
    await download(`/api/v1/collections/${DEFAULT_COLLECTION}/warcs/${hash}/content`, `${hash.slice(0, 12)}.warc.gz`);
  }
  await writeFile(join(folder, "status.json"), JSON.stringify(status, undefined, 2));
  const findings = findingsIn((await download(`/crawl.csv?id=${id}`, "report.csv")).toString());
  return { timestamp, pages, failed, bytes, seconds, findings };
}
