/**
 * A configuration file outside Kubernetes, as docs/reference/configuration.md shows it.
 *
 * @module-tag system
 */
import { readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS } from "../../../node/src/contract/settings/crawls.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, localFiles, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const PAGE = resolve(import.meta.dirname, "../../../docs/reference/configuration.md");

async function example(): Promise<NodeConfig> {
  const block = /```json\n(.*?)\n```/s.exec(await readFile(PAGE, "utf8"))?.[1];
  return JSON.parse(block ?? "null") as NodeConfig;
}

test("the example starts in an empty folder, generates its keys and token there, and keeps them", async () => {
  await using dir = await tempDir("configured");
  const dataDir = join(dir.path, "data");
  const config = join(dir.path, "config.json");
  await writeFile(config, JSON.stringify({ ...(await example()), dataDir }));
  const start = () => startArchiveNode({ dataDir, web: true, args: ["--config", config] });
  const file = sampleFile({ name: "manual", pages: 1 });
  const seen: Pick<ArchiveNodeProcess, "nodeId" | "token">[] = [];
  for (const status of [201, 200]) {
    await using node = await start();
    await using archive = new NodeArchive(node);
    expect((await archive.upload(file.bytes, "manuals")).status).toBe(status);
    expect((await archive.get("/default/cdx?url=example.org")).status).toBe(404);
    seen.push({ nodeId: node.nodeId, token: node.token });
  }
  expect(seen[1]).toEqual(seen[0]);
  expect(seen[0]?.token).toBe((await readFile(localFiles(dataDir).token, "utf8")).trim());
});

test("an unknown field is logged, and the node starts without it", async () => {
  await using dir = await tempDir("configured");
  const dataDir = join(dir.path, "data");
  const config = join(dir.path, "config.json");
  const { listen, ...rest } = await example();
  await writeFile(config, JSON.stringify({ ...rest, dataDir, listen: { ...listen, quic: "[::]:1" }, later: true }));
  await using node = await startArchiveNode({ dataDir, web: true, args: ["--config", config] });
  expect(node.log()).toContain('"members":["/listen/quic","/later"]');
});

test("an admin port without the operator's keys is rejected with the field name", async () => {
  await using dir = await tempDir("configured");
  const config = join(dir.path, "config.json");
  const { listen, ...rest } = await example();
  await writeFile(config, JSON.stringify({ ...rest, listen: { ...listen, admin: "127.0.0.1:8444" } }));
  const start = startArchiveNode({ dataDir: join(dir.path, "data"), args: ["--config", config] });
  await expect(start).rejects.toThrow(/ended with 2 .*\/files\/adminTls/s);
});

test("an exclusion that would match nothing is rejected with its path and a suggestion", async () => {
  await using dir = await tempDir("configured");
  const config = join(dir.path, "config.json");
  const collections = [{ name: "manuals", access: "Public", embargoSeconds: 0, exclude: ["example.org", "private"] }];
  await writeFile(config, JSON.stringify({ ...(await example()), collections }));
  const start = startArchiveNode({ dataDir: join(dir.path, "data"), args: ["--config", config] });
  await expect(start).rejects.toThrow(/ended with 2 .*\/collections\/0\/exclude\/1: .*use a URL or URL prefix/s);
});

test("a crawl with a pattern that RE2 does not support is skipped, as are invalid addresses for archived sites", async () => {
  await using site = await startWebsite({ "/": "<p>a page</p>" });
  await using dir = await tempDir("configured");
  const crawl: CrawlConfig = {
    name: "whole",
    collection: "default",
    seeds: [`${site.url}/`],
    scope: "Page",
    limits: DEFAULT_CRAWL_LIMITS,
    delayMs: 0,
    perHost: 1,
  };
  const crawls = [{ ...crawl, name: "broken", exclude: ["[.]php\\Z"] }, crawl];
  const archivedSites = { url: "https://*.pages.example.net:99999", archive: "https://archive.example.org" };
  await using configured = await configuredNode({ dataDir: dir.path, crawls, archivedSites });
  await using node = await startArchiveNode({ dataDir: dir.path, args: ["--config", configured.configFile] });
  await using archive = new NodeArchive(node);
  const isCaptured = async () => (await archive.get(`/default/cdx?url=${site.url}/`)).text.includes("text/html");
  await waitUntil("the page of the other crawl", isCaptured, { deadlineMs: 60_000 });
  const isTold = async () => (await configured.status()).message.includes("crawl broken: skipped because");
  await waitUntil("a word on the crawl", isTold, { deadlineMs: 10_000 });
  const { phase, message } = await configured.status();
  expect(phase).toBe("Serving");
  expect(message).toContain("archivedSites has no effect: /archivedSites/url");
});
