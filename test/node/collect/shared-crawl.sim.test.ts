/**
 * Nodes that trust each other and have the same crawl divide its sites, and fetch each site once.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS } from "../../../node/src/contract/settings/crawls.ts";
import { embeddedConfig } from "../../../node/src/platform/config/config.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import {
  SYNC_TIMEOUT_MS,
  type SyncNode,
  startSyncNode,
  startSyncProcess,
  stopNodes,
} from "../../testkit/federation/sync-nodes.ts";
import { type SiteHandler, startWebsite, type Website } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SITES = 16;
const SOON = { deadlineMs: SYNC_TIMEOUT_MS };

afterEach(stopNodes);

/** Indexes of the sites that a node has captured. */
async function capturedBy({ node }: SyncNode, sites: readonly Website[]): Promise<readonly number[]> {
  await using archive = new NodeArchive(node);
  const found = await Promise.all(sites.map(({ url }) => archive.cdx(`${url}/next.html`)));
  return found.flatMap((lines, at) => (lines.length > 0 ? at : []));
}

test("two nodes that trust each other divide the sites of a crawl", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(await tempDir("shared-crawl"));
  const pages = { "/": '<a href="/next.html">next</a>', "/next.html": "<p>the end</p>" };
  const sites: Website[] = [];
  for (let at = 2; at < 2 + SITES; at += 1) sites.push(cleanUp.use(await startWebsite(pages, `127.0.0.${at}`)));
  const crawl: CrawlConfig = {
    name: "all",
    collection: "default",
    seeds: sites.map(({ url }) => `${url}/`),
    scope: "Host",
    limits: DEFAULT_CRAWL_LIMITS,
    delayMs: 0,
    perHost: 1,
    share: "Federation",
  };
  const configFile = join(folder.path, "config.json");
  const configure = (crawls: readonly CrawlConfig[]) => {
    const { files: _own, ...config } = embeddedConfig(folder.path);
    return writeFile(configFile, JSON.stringify({ ...config, crawls, capabilities: ["store", "search", "crawl"] }));
  };
  await configure([]);
  const a = await startSyncProcess(["--config", configFile]);
  const b = await startSyncProcess(["--config", configFile]);
  await a.addPeer(b);
  await b.addPeer(a);
  for (const one of [a, b]) await one.kill();
  await configure([crawl]);
  await Promise.all([a.start(), b.start()]);
  const captured = async () => Promise.all([capturedBy(a, sites), capturedBy(b, sites)]);
  await waitUntil("all sites to be captured", async () => (await captured()).flat().length >= SITES, SOON);
  const [byFirst, bySecond] = await captured();
  expect([...byFirst, ...bySecond].toSorted((one, other) => one - other)).toEqual([...sites.keys()]);
  expect(byFirst.length).toBeGreaterThan(0);
  expect(bySecond.length).toBeGreaterThan(0);
  expect(sites.map(({ asked }) => asked.filter((path) => path === "/").length)).toEqual(sites.map(() => 1));
});

/** States of the crawl that a node has logged, in order. */
const statesOf = ({ node }: SyncNode): readonly string[] =>
  Array.from(node.log().matchAll(/"crawl":"all","state":"([\w-]+)"/g), ([, state = ""]) => state);

test("when one of four nodes is killed, none finishes before every site is in a running archive", {
  tags: "full",
  timeout: 5 * SYNC_TIMEOUT_MS,
}, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const folder = cleanUp.use(await tempDir("shared-crawl"));
  const killed = Promise.withResolvers<void>();
  const sites: Website[] = [];
  for (let at = 2; at < 60; at += 1) {
    // Half of the sites stay open until the kill.
    const delay = at % 2 === 0 ? killed.promise : Promise.resolve();
    const next: SiteHandler = (_request, response) => void delay.then(() => response.end(`<p>the end of ${at}</p>`));
    const pages = { "/": '<a href="/next.html">next</a>', "/next.html": next };
    sites.push(cleanUp.use(await startWebsite(pages, `127.0.0.${at}`)));
  }
  const configFile = join(folder.path, "config.json");
  const { files: _own, ...config } = embeddedConfig(folder.path);
  const configure = (...crawls: readonly object[]) =>
    writeFile(configFile, JSON.stringify({ ...config, crawls, capabilities: ["store", "search", "crawl"] }));
  await configure();
  const nodes = await Promise.all([1, 2, 3, 4].map(() => startSyncNode(["--config", configFile], {})));
  for (const one of nodes) for (const other of nodes) if (other !== one) await one.addPeer(other);
  for (const one of nodes) await one.kill();
  const seeds = sites.map(({ url }) => `${url}/`);
  await configure({ name: "all", collection: "default", seeds, scope: "Host", delayMs: 0, share: "Federation" });
  await Promise.all(nodes.map((one) => one.start()));

  const withSite = async () => {
    for (const one of nodes) if ((await capturedBy(one, sites)).length > 0) return one;
    return undefined;
  };
  const victim = await waitUntil("a node to have a site", withSite, { ...SOON, everyMs: 1_000 });
  await victim.kill();
  killed.resolve();
  const others = nodes.filter((one) => one !== victim);
  const hasDoneItsPart = (one: SyncNode) => statesOf(one).includes("running") && statesOf(one).at(-1) !== "running";
  await waitUntil("the others to do their part", async () => others.every(hasDoneItsPart), SOON);
  for (const one of others) expect(statesOf(one)).not.toContain("finished");

  await world.skip("11m");
  const hasFinished = (one: SyncNode) => statesOf(one).includes("finished");
  await waitUntil("one node to finish", async () => others.some(hasFinished), SOON);
  const captured = await Promise.all(others.map((one) => capturedBy(one, sites)));
  expect(new Set(captured.flat())).toEqual(new Set(sites.keys()));
  await waitUntil("all nodes to finish", async () => others.every(hasFinished), SOON);
});

test("a site that is done is in the archive while other sites are still being crawled", async () => {
  await using folder = await tempDir("shared-crawl");
  await using quick = await startWebsite({ "/next.html": "<p>the end</p>" }, "127.0.0.2");
  await using slow = await startWebsite({ "/": (_request, response) => void response.write("<p>") }, "127.0.0.3");
  const seeds = [`${quick.url}/next.html`, `${slow.url}/`];
  const crawls = [{ name: "all", collection: "default", seeds, scope: "Page", delayMs: 0, share: "Federation" }];
  const configFile = join(folder.path, "config.json");
  const { files: _own, ...config } = embeddedConfig(folder.path);
  await writeFile(configFile, JSON.stringify({ ...config, crawls, capabilities: ["store", "search", "crawl"] }));
  const one = await startSyncProcess(["--config", configFile]);
  await waitUntil("the quick site", async () => (await capturedBy(one, [quick])).length > 0, SOON);
  expect(one.node.log()).not.toContain('"state":"finished"');
});
