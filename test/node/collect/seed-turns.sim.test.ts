/** Seeds take turns under every limit. The judge is each site's own list of pages, opened in the archive. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { DeclaredCampaign } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const PAGES = ["", ..."abcdefg".split("")];
const cleanUp = new AsyncDisposableStack();
let archive: MirrorArchive;
let list: string;
let hosts = 0;
beforeAll(async () => {
  ({ archive } = await MirrorArchive.startAll(cleanUp, "archive"));
  list = join(cleanUp.use(await tempDir("seed-turns")).path, "seeds.txt");
});
afterAll(() => cleanUp.disposeAsync());

const run = (typed: string) => runCommandInProcess(...typed.split(" "), "--data", archive.place.dataDir);

async function startHost(pages: Parameters<typeof startWebsite>[0]): Promise<string> {
  hosts += 1;
  return cleanUp.use(await startWebsite(pages, `127.0.9.${hosts}`)).url;
}

/** Each club has the `PAGES` of 1 KB in its own folder, and a style sheet. @returns their start pages */
async function startClubs(hostCount: number, perHost: number): Promise<string[]> {
  const respond: SiteHandler = ({ url = "", headers }, response) => {
    const links = PAGES.map((page) => `<a href="./${page}">more</a>`).join("");
    const name = `${headers.host}${url}`.replace(/\d/g, (digit) => "klmnopqrst"[Number(digit)] ?? "");
    const page = `<link rel="stylesheet" href="club.css"><p>News of ${name}</p>${links}`.padEnd(1_000);
    const [type, body] = url.endsWith(".css") ? ["text/css", "p{}"] : ["text/html", page];
    setTimeout(() => response.writeHead(200, { "content-type": type }).end(body), 500);
  };
  const seeds: string[] = [];
  for (let count = 0; count < hostCount; count += 1) {
    const url = await startHost((path) => (path.startsWith("/club") ? respond : undefined));
    seeds.push(...Array.from({ length: perHost }, (_, club) => `${url}/club${club}/`));
  }
  return seeds;
}

async function crawl(seeds: readonly string[], options: string) {
  await writeFile(list, seeds.join("\n"));
  const { stdout, stderr } = await run(`crawl --list ${list} --scope prefix --delay 0 --json ${options}`);
  return { ...(JSON.parse(stdout) as { id: string; state: string; report: object }), stderr };
}

/** For each club, how many of these files the archive shows. */
async function archived(seeds: readonly string[], files = PAGES): Promise<number[]> {
  const counts: number[] = [];
  for (const seed of seeds) {
    let count = 0;
    for (const file of files)
      count += Number((await archive.api.get(`/default/2099id_/${seed}${file}`)).status === 200);
    counts.push(count);
  }
  return counts;
}

const SYSTEM = { tags: "system" };

test("the seeds of two hosts divide the page limit evenly", () => expectEvenShares(2, 2, "--max-pages 8"));

test.each([
  [12, 1, "--max-pages 24"],
  [12, 1, "--max-size 30KB"],
  [12, 1, "--max-time 4s"],
  [1, 4, "--max-pages 8"],
  [1, 4, "--max-pages 8 --depth 3"],
  [1, 4, "--max-size 9KB"],
  [1, 4, "--max-time 7s"],
  [1, 4, "--max-host-pages 8"],
  [1, 4, "--max-host-size 9KB"],
])("%i hosts with %i seeds each divide %s evenly", SYSTEM, expectEvenShares);

async function expectEvenShares(hostCount: number, perHost: number, limit: string): Promise<void> {
  const seeds = await startClubs(hostCount, perHost);
  expect((await crawl(seeds, limit)).report).not.toHaveProperty("seedsWithoutPage");
  const counts = await archived(seeds);
  expect(Math.min(...counts), counts.join()).toBeGreaterThanOrEqual(Math.max(2, Math.max(...counts) - 1));
  expect(counts).not.toContain(PAGES.length);
}

test.each(["--max-pages 10", "--max-size 12KB"])(
  "seeds that share a host keep their part of %s",
  SYSTEM,
  async (limit) => {
    const seeds = [...(await startClubs(3, 1)), ...(await startClubs(1, 6))];
    await crawl(seeds, limit);
    expect(await archived(seeds, [""])).not.toContain(0);
  },
);

test("seeds without a page are named, and continuing goes on with the next turn", async () => {
  const seeds = await startClubs(1, 4);
  const { id, report, stderr } = await crawl(seeds, "--max-pages 2");
  expect(await archived(seeds)).toEqual([1, 1, 0, 0]);
  expect(await archived(seeds, ["club.css"])).toEqual([1, 1, 0, 0]);
  const missed = seeds.slice(2);
  expect(report).toHaveProperty("seedsWithoutPage", { count: 2, examples: missed.map((url) => ({ url })) });
  const { text } = await (await archive.user()).get(`/crawl?id=${id}`);
  for (const url of missed) {
    expect(stderr).toContain(`no page of ${url}: the run ended before its turn`);
    expect(text).toContain(`${url}</span><span class="facts">The run ended before its turn`);
  }
  expect((await run("status")).stdout).toContain(missed.join(", "));
  for (let count = 0; count < 3; count += 1) await run(`crawl continue ${id}`);
  expect(await archived(seeds)).toEqual([2, 2, 2, 2]);
  expect((await run("status")).stdout).not.toContain(missed.join(", "));
});

test("a seed that fails is named with its cause, and one that redirects to a page is not", async () => {
  const to =
    (location: string): SiteHandler =>
    (_request, response) =>
      response.writeHead(301, { location }).end();
  const url = await startHost({
    "/robots.txt": "User-agent: *\nDisallow: /closed",
    "/": '<p>Town</p><a href="/news">News</a><a href="/choir/">Choir</a>',
    "/choir": to("/choir/"),
    "/choir/": "<p>The choir meets on Mondays.</p>",
    "/home": to("/"),
    "/moved": to("/gone"),
  });
  const seeds = ["/", "/closed", "/home", "/moved", "/choir"].map((path) => `${url}${path}`);
  expect((await crawl(seeds, "--max-pages 3")).report).toHaveProperty("seedsWithoutPage.examples", [
    { url: `${url}/closed`, problem: "robots" },
    { url: `${url}/moved`, problem: "not-found" },
  ]);
  expect(await archived([url], ["/choir/"])).toEqual([1]);
});

test("a seed with few pages does not push those of another beyond the maximum depth", async () => {
  const links = { "/a": "bcde", "/e": "x", "/m": "n", "/n": "o", "/o": "x", "/x": "y" } as Record<string, string>;
  const url = await startHost(
    (path) =>
      `<p>${path}</p>${(links[path] ?? "")
        .split("")
        .map((to) => `<a href="/${to}">go</a>`)
        .join("")}`,
  );
  await crawl([`${url}/a`, `${url}/m`], "--depth 3");
  expect(await archived([url], ["/y"])).toEqual([1]);
});

test.each([
  ["pages", "12", "100"],
  ["size", "14KB", "1MB"],
  ["time", "10s", "1h"],
])(
  "the sites of a campaign take turns under --max-%s, and are completed when it is raised",
  SYSTEM,
  async (name, low, high) => {
    const seeds = await startClubs(6, 1);
    await writeFile(list, seeds.join("\n"));
    const terms = `--collection default --scope prefix --delay 0 --capacity 2 --max-${name} ${low}`;
    expect(await run(`campaign create ${name} --seeds ${list} ${terms}`)).toMatchObject({ exitCode: 0 });
    const campaign = new DeclaredCampaign(archive, name);
    await campaign.until([archive], { blocked: 6 });
    expect(await archived(seeds, [""])).not.toContain(0);
    await run(`campaign set ${name} --max-${name} ${high}`);
    await campaign.until([archive], { done: 6 });
    // The size limit has truncated the last responses.
    if (name === "size") await run("campaign continue size");
    await campaign.until([archive], { done: 6, pages: 6 * PAGES.length });
    expect(await archived(seeds)).toEqual(seeds.map(() => PAGES.length));
  },
);

test("seeds without a page are named while a quota pauses the crawl", SYSTEM, async () => {
  const seeds = await startClubs(1, 12);
  await archive.declare({ name: "small", quota: 3_000 });
  await archive.configure({ crawls: [{ name: "clubs", collection: "small", seeds, delayMs: 0 }] });
  await archive.until("the warning", async () => (await run("status")).stdout.includes(new URL(seeds[0] ?? "").host));
  const { stdout } = await run("crawl show clubs");
  expect(stdout).toContain(`no page of ${seeds.at(-1)}: it waits for its turn`);
  expect(stdout).not.toContain(`no page of ${seeds[0]}`);
  const { text } = await (await archive.user()).get("/crawl?id=clubs");
  expect(text).toContain("start URLs without a page</h2>");
  await run("crawl stop clubs");
});

test("turns go on after a restart", SYSTEM, async () => {
  const seeds = await startClubs(1, 4);
  const limits = { pages: 12, bytes: 1e9, seconds: 3_600 };
  await archive.configure({ crawls: [{ name: "long", collection: "default", scope: "Prefix", seeds, limits }] });
  const status = () => archive.place.ask("crawl-status", { id: "long" });
  await archive.until("six pages", async () => (await status()).pages >= 6);
  await archive.restart();
  expect((await status()).isOver).toBe(false);
  await archive.until("the end", async () => (await status()).isOver);
  expect(await archived(seeds)).toEqual([3, 3, 3, 3]);
});

test("each of more than 1,000 seeds gets its page", SYSTEM, async () => {
  const seeds = await startClubs(10, 105);
  const limits = { pages: seeds.length, bytes: 1e9, seconds: 3_600 };
  await archive.configure({
    crawls: [{ name: "many", collection: "default", scope: "Prefix", delayMs: 0, seeds, limits }],
  });
  const status = () => archive.place.ask("crawl-status", { id: "many" });
  await archive.until("all pages", async () => (await status()).pages >= seeds.length);
  await archive.until("the end", async () => (await status()).isOver);
  expect((await status()).report).not.toHaveProperty("seedsWithoutPage");
  expect(await archived(seeds, [""])).not.toContain(0);
});
