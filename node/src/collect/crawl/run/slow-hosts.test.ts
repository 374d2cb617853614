/**
 * Many requests are open at a time, within the limits of the crawl and of each address.
 *
 * @module-tag linux
 *
 * @module-tag system
 */
import dns from "node:dns/promises";
import { syncBuiltinESMExports } from "node:module";
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { type SiteHandler, startWebsite } from "../../../../../test/testkit/servers/website.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../contract/settings/crawls.ts";
import type { CrawlProgress, CrawlTask } from "./crawl-calls.ts";
import { Crawler } from "./crawler.ts";

async function setUp() {
  const stack = new AsyncDisposableStack();
  const folder = stack.use(await tempDir("slow-hosts"));
  const crawler = new Crawler({ folder: folder.path, reserveBytes: 0, nowMs: () => Date.now() });
  stack.defer(() => crawler.stop());
  const open = { now: 0, most: 0, reported: 0 };
  /** Each page links to two more. @param answerMs - `undefined`: never */
  const sites = (addresses: readonly string[], answerMs?: number) => {
    const page: SiteHandler = ({ url, socket }, response) => {
      open.now += 1;
      open.most = Math.max(open.most, open.now);
      if (answerMs === undefined) return;
      setTimeout(() => {
        open.now -= 1;
        const text = `<title>${url}</title><p>Ferns of ${socket.localPort} at ${url}<a href="${url}a">a</a><a href="${url}b">b</a>`;
        response.writeHead(200, { "content-type": "text/html" }).end(text.padEnd(10_000));
      }, answerMs);
    };
    const pages = (path: string) => (/^\/[ab]*$/.test(path) ? page : undefined);
    return Promise.all(addresses.map(async (address) => `${stack.use(await startWebsite(pages, address)).url}/`));
  };
  const until = async (tasks: readonly Partial<CrawlTask>[], isReached = hasEnded) => {
    const common = { collection: "default", seeds: [], limits: DEFAULT_CRAWL_LIMITS, delayMs: 0, perHost: 1 };
    const crawls = tasks.map((task, at): CrawlTask => ({ ...common, name: `c${at}`, scope: "Page", ...task }));
    for (; ; await delay(50)) {
      const polled = await crawler.poll({ crawls });
      open.reported = polled.openRequests;
      if (polled.crawls.every(isReached)) return polled.crawls;
    }
  };
  return { open, sites, until, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

const hasEnded = ({ state }: CrawlProgress): boolean => state !== "running";
const addresses = (first: number, count: number) => Array.from({ length: count }, (_, at) => `127.0.0.${first + at}`);

test("hosts that do not answer hold up neither their own crawl nor another", async () => {
  await using web = await setUp();
  const [silent, quick] = [await web.sites(addresses(2, 40)), await web.sites(addresses(50, 10), 0)];
  const tasks = [{ seeds: [...silent, ...quick.slice(5)] }, { seeds: quick.slice(0, 5) }];
  const progress = await web.until(tasks, ({ pages }) => pages === 5);
  expect(progress).toMatchObject([{ state: "running", failed: 0 }, { pages: 5 }]);
  await expect.poll(() => web.open.now).toBe(40);
});

test("the crawls of a node have eight requests open to one IP address", async () => {
  await using web = await setUp();
  const seeds = await web.sites(Array<string>(30).fill("127.0.0.2"), 400);
  const progress = await web.until([{ seeds: seeds.slice(0, 20) }, { seeds: seeds.slice(20) }]);
  expect(progress.map(({ pages }) => pages)).toEqual([20, 10]);
  expect(web.open.most).toBe(8);
});

test("the redirects of robots.txt also keep to the eight requests of the address to which they lead", async () => {
  await using web = await setUp();
  const [portal = ""] = await web.sites(["127.0.0.2"], 400);
  await using stack = new AsyncDisposableStack();
  const moved: SiteHandler = (_request, response) => void response.writeHead(301, { location: `${portal}a` }).end();
  const pages = { "/robots.txt": moved, "/": "<title>Ferns</title><p>Ferns grow on walls." };
  const start = async (address: string) => `${stack.use(await startWebsite(pages, address)).url}/`;
  const seeds = await Promise.all([...addresses(3, 20), ...Array<string>(9).fill("127.0.0.2")].map(start));
  const [progress] = await web.until([{ seeds: [...seeds, portal] }]);
  expect([progress?.pages, web.open.most]).toEqual([30, 8]);
});

test("many open requests exceed the page limit by less than eight, and the size limit not at all", async () => {
  await using web = await setUp();
  const seeds = await web.sites(addresses(2, 60), 200);
  const limited = (limits: Partial<CrawlTask["limits"]>): Partial<CrawlTask> => {
    return { seeds, scope: "Host", limits: { ...DEFAULT_CRAWL_LIMITS, ...limits } };
  };
  const [byPages, byBytes] = await web.until([limited({ pages: 100 }), limited({ bytes: 205_000 })]);
  expect([byPages?.state, byBytes?.state]).toEqual(["page-limit", "byte-limit"]);
  expect(web.open.most).toBeGreaterThan(16);
  expect(byPages?.pages).toBeLessThan(108);
  expect(byBytes?.bytes).toBeLessThanOrEqual(205_000);
  expect(byBytes?.pages).toBeLessThanOrEqual(28);
});

test("hosts that do not answer leave their places in the browser to others, and count as open requests", async () => {
  await using web = await setUp();
  const [silent, quick] = [await web.sites(addresses(2, 8)), await web.sites(addresses(50, 2), 0)];
  const tasks = [{ seeds: [...silent, ...quick], browser: true }];
  expect(await web.until(tasks, ({ pages }) => pages === 2)).toMatchObject([{ failed: 0 }]);
  await expect.poll(() => web.open.now).toBe(8);
  await web.until(tasks, () => true);
  expect(web.open.reported).toBe(8);
}, 20_000);

test("names that get no answer leave lookups to other crawls", async () => {
  await using web = await setUp();
  const lookup = vi.spyOn(dns, "lookup").mockReturnValue(new Promise(() => undefined));
  syncBuiltinESMExports();
  onTestFinished(() => {
    lookup.mockRestore();
    syncBuiltinESMExports();
  });
  const names = Array.from({ length: 20 }, (_, at) => `http://silent${at}.localhost/`);
  const tasks = [{ seeds: names }, { seeds: await web.sites(addresses(2, 2), 0) }];
  await web.until(tasks.slice(0, 1), () => true);
  await delay(300);
  const progress = await web.until(tasks, ({ name, pages }) => name === "c0" || pages === 2);
  expect(progress).toMatchObject([{ state: "running" }, { pages: 2 }]);
  expect(lookup).toHaveBeenCalledTimes(4);
}, 10_000);
