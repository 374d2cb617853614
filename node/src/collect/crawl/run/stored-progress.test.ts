/**
 * What a crawl reports as done is in files that the archive gets, also when files are lost on the way.
 *
 * @module-tag linux
 *
 * @module-tag system
 */
import { cp, readdir, readFile, rm, truncate } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { hasBrowser } from "../../../../../test/testkit/clients/browser.ts";
import { type SiteHandler, startWebsite } from "../../../../../test/testkit/servers/website.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import type { IntakeService } from "../../../archive/archive.ts";
import { IngestError } from "../../../archive/ingest/errors.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../contract/settings/crawls.ts";
import { listUrls } from "../frontier/frontier-urls.ts";
import { storeCrawlFile } from "../lifecycle/crawl-files.ts";
import type { CrawlProgress, CrawlTask } from "./crawl-calls.ts";
import { Crawler } from "./crawler.ts";

const PAGE = "<title>Ferns</title><p>The maidenhair spleenwort grows on walls.</p>";
const SHORT = { limits: { ...DEFAULT_CRAWL_LIMITS, seconds: 500 } };
const silent: SiteHandler = () => undefined;

const taskOf = (seeds: readonly string[], more: Partial<CrawlTask> = {}): CrawlTask => ({
  name: "site",
  collection: "default",
  seeds: [...seeds],
  scope: "Page",
  limits: DEFAULT_CRAWL_LIMITS,
  delayMs: 0,
  perHost: 1,
  ...more,
});

const ordersOf = (seeds: readonly string[]) =>
  seeds.map((seed) => ({ site: new URL(seed).hostname, key: "shared", seeds: [seed] }));

/** A crawler with an archive that keeps the text of its files. */
async function setUp(skippedMs = 2_000) {
  const folder = await tempDir("stored-progress");
  let aheadMs = 0;
  const start = () => new Crawler({ folder: folder.path, reserveBytes: 0, nowMs: () => Date.now() + aheadMs });
  let crawler = start();
  const take = async ({ path }: { readonly path: string }) => {
    const bytes = await readFile(path);
    await rm(path);
    const failure = place.failures.shift();
    if (failure !== undefined) throw failure;
    place.archived += gunzipSync(bytes).toString();
  };
  const intake = { checkRoom: async () => undefined, take } as unknown as IntakeService;
  const place = {
    folder: join(folder.path, "site"),
    archived: "",
    failures: [] as Error[],
    skip(durationMs: number) {
      aheadMs += durationMs;
    },
    async switchOff(durationMs: number) {
      await crawler.stop();
      aheadMs += durationMs;
      crawler = start();
    },
    async until(task: CrawlTask, isReached = ({ state }: CrawlProgress) => state !== "running") {
      let last: CrawlProgress | undefined;
      await waitUntil(
        "the crawl",
        async () => {
          // Skips the pauses after failures.
          aheadMs += skippedMs;
          const { crawls, files } = await crawler.poll({ crawls: [task] });
          for (const { path } of files) {
            if (
              (await storeCrawlFile(path, { collection: "default" }, intake, async () => false).catch(
                () => "failed",
              )) !== undefined
            )
              return false;
          }
          [last] = crawls;
          return last !== undefined && isReached(last);
        },
        { deadlineMs: 25_000 },
      );
      return last;
    },
    async [Symbol.asyncDispose]() {
      await crawler.stop();
      await folder.remove();
    },
  };
  return place;
}

test("a site of a shared crawl is done when its records and resources are stored, while others still run", async () => {
  await using slow = await startWebsite({ "/": silent, "/leaf.png": silent }, "127.0.0.3");
  await using quick = await startWebsite({ "/": PAGE }, "127.0.0.2");
  await using illustrated = await startWebsite({ "/": `<img src="${slow.url}/leaf.png">${PAGE}<p>more` }, "127.0.0.4");
  await using place = await setUp();
  const seeds = [quick, illustrated, slow].map(({ url }) => `${url}/`);
  const task = taskOf(seeds, { share: "Federation", orders: ordersOf(seeds) });
  const progress = await place.until(task, ({ pages, sites }) => pages === 2 && sites?.done.length !== 0);
  expect(progress).toMatchObject({ state: "running", sites: { done: ["127.0.0.2"], failed: [] } });
  expect(place.archived).toContain(`WARC-Target-URI: ${quick.url}/\r\n`);
});

test("a paused shared crawl keeps its open sites, takes no more, and continues with changed limits", async () => {
  const pages: Record<string, string | SiteHandler> = { "/": silent };
  await using site = await startWebsite(pages);
  await using place = await setUp();
  const task = taskOf([`${site.url}/`], { share: "Federation", orders: ordersOf([`${site.url}/`]) });
  await place.until(task, () => site.asked.includes("/"));
  expect(await place.until({ ...task, isPaused: true })).toMatchObject({
    state: "paused",
    sites: { done: [], open: ["127.0.0.1"], takes_more: false },
  });
  await place.until(task, () => site.asked.filter((path) => path === "/").length === 2);
  pages["/"] = PAGE;
  const limited = await place.until({ ...task, limits: { ...DEFAULT_CRAWL_LIMITS, pages: 1 } });
  expect(limited).toMatchObject({ state: "page-limit", pages: 1 });
});

test("a site that does not answer is offered to peers", async () => {
  await using site = await startWebsite(() => (request) => void request.socket.destroy());
  await using place = await setUp();
  const task = taskOf([`${site.url}/`], { share: "Federation", orders: ordersOf([`${site.url}/`]) });
  expect(await place.until(task)).toMatchObject({ state: "unreachable", sites: { failed: ["127.0.0.1"] } });
});

const LINKS = `${PAGE}<a href="/last">1</a><a href="/private">2</a><a href="/skipped">3</a>`;

test.each<[string, string, Partial<CrawlTask["limits"]>, Partial<CrawlTask>, string]>([
  ["nothing", "/last", { pages: 1 }, {}, "finished"],
  ["nothing", "/last", { bytes: PAGE.length }, {}, "finished"],
  ["only excluded URLs", "/", { pages: 2 }, { scope: "Host", exclude: ["skipped"] }, "finished"],
  ["a page", "/", { pages: 2 }, { scope: "Host" }, "page-limit"],
  ["a sitemap", "/last", { pages: 1 }, { scope: "Host" }, "page-limit"],
  ["nothing", "/image", { pages: 1 }, {}, "finished"],
  ["an image", "/image", { bytes: PAGE.length + 21 }, {}, "byte-limit"],
  ["one byte", "/last", { bytes: PAGE.length - 1 }, {}, "byte-limit"],
  ["one byte", "/last", { pages: 1, bytes: PAGE.length - 1 }, {}, "page-limit"],
])("the state of a run that leaves %s of %s at the limit %j", async (_left, seed, limits, more, state) => {
  const robots = "User-agent: *\nDisallow: /private";
  const pages = { "/robots.txt": robots, "/": LINKS, "/last": PAGE, "/image": `${PAGE}<img src="/leaf.png">` };
  await using site = await startWebsite(pages);
  await using place = await setUp();
  const task = taskOf([`${site.url}${seed}`], { ...more, limits: { ...DEFAULT_CRAWL_LIMITS, ...limits } });
  expect(await place.until(task)).toMatchObject({ state });
});

test.skipIf(!hasBrowser()).for<[string, string, Partial<CrawlTask["limits"]>, string]>([
  ["nothing", 'fetch("/da" + "ta")', { pages: 1 }, "finished"],
  ["a part of a script's response", 'fetch("/da" + "ta")', { bytes: 5_000 }, "byte-limit"],
  ["a link that a script adds", 'document.links[0].href = "/da" + "ta"', { pages: 1 }, "page-limit"],
])("the state of a browser crawl that leaves %s", { tags: ["full"] }, async ([, script, limits, state]) => {
  const pages = { "/": `${PAGE}<a href="/">more</a><script>${script}</script>`, "/data": PAGE.repeat(200) };
  await using site = await startWebsite(pages);
  await using place = await setUp();
  const more = { browser: true, exclude: ["sitemap"], limits: { ...DEFAULT_CRAWL_LIMITS, ...limits } };
  expect(await place.until(taskOf([`${site.url}/`], { scope: "Host", ...more }))).toMatchObject({ state });
});

test("a request that fails after the limit was reached is left out by the limit", async () => {
  await using place = await setUp();
  await using site = await startWebsite({
    "/": (_request, response) => {
      place.skip(SHORT.limits.seconds * 1_000);
      response.writeHead(503).end();
    },
  });
  expect(await place.until(taskOf([`${site.url}/`], SHORT))).toMatchObject({ state: "time-limit" });
});

test("a retry that ends exactly at its limit is finished only if it takes the queue", async () => {
  const pages: Record<string, string> = { "/left": PAGE };
  await using site = await startWebsite(pages);
  await using place = await setUp();
  const task = taskOf([`${site.url}/late`, `${site.url}/left`], { limits: { ...DEFAULT_CRAWL_LIMITS, pages: 1 } });
  expect(await place.until(task)).toMatchObject({ state: "page-limit", pages: 0 });
  pages["/late"] = `${PAGE}<p>late`;
  const retried = await place.until({ ...task, retry: { number: 1, kind: "failures" } });
  expect(retried).toMatchObject({ state: "page-limit", pages: 1 });
  const continued = await place.until({ ...task, retry: { number: 2, kind: "cut-short" } });
  expect(continued).toMatchObject({ state: "finished", pages: 2 });
});

test("time during which the node is switched off or asleep does not count", async () => {
  const pages: Record<string, string | SiteHandler> = { "/": silent, "/last": PAGE };
  await using site = await startWebsite(pages);
  await using place = await setUp();
  const task = taskOf([`${site.url}/`, `${site.url}/last`], SHORT);
  await place.until(task, () => site.asked.includes("/"));
  await place.switchOff(SHORT.limits.seconds * 1_000);
  pages["/"] = (_request, response) => {
    place.skip(86_400_000);
    response.writeHead(200, { "content-type": "text/plain", "content-length": 0 }).end();
  };
  expect(await place.until(task)).toMatchObject({ state: "finished" });
  expect(site.asked).toContain("/last");
});

/** Responds with the status first, and then with a page. */
function failingOnce(status: number): SiteHandler {
  const statuses = [status];
  return (_request, response) =>
    void response.writeHead(statuses.pop() ?? 200, { "content-type": "text/html" }).end(PAGE);
}

test.each([408, 502, 504, 522])("a page is requested again after status %i", async (status) => {
  await using site = await startWebsite({ "/": failingOnce(status) });
  await using place = await setUp();
  expect(await place.until(taskOf([`${site.url}/`]))).toMatchObject({ state: "finished", pages: 1 });
  expect(place.archived).not.toContain(`HTTP/1.1 ${status}`);
});

test("lasting errors of a gateway are archived, and their host is not given up", async () => {
  const images = Array.from({ length: 12 }, (_, at) => `<img src="/${at}.png">`).join("");
  const broken: SiteHandler = (_request, response) => void response.writeHead(502).end();
  await using site = await startWebsite((path) => (path.endsWith(".png") ? broken : `${PAGE}${images}`));
  await using place = await setUp();
  expect(await place.until(taskOf([`${site.url}/`], { perHost: 16 }))).toMatchObject({
    state: "finished",
    failed: 12,
    report: { resourceErrors: { count: 12, permanent: 0 }, problems: [] },
  });
  expect(site.asked.filter((path) => path.endsWith(".png"))).toHaveLength(36);
});

/** An image of 100 tiles. */
function tiledSite(robots: string, tile: SiteHandler) {
  const image = { width: 1_000, height: 1_000, tiles: [{ width: 100, scaleFactors: [1] }] };
  const body = JSON.stringify({ "@context": "http://iiif.io/api/image/2/context.json", "@id": "/leaf", ...image });
  const pages: Record<string, string | SiteHandler> = {
    "/robots.txt": `User-agent: *\n${robots}`,
    "/leaf/info.json": (_request, response) =>
      void response.writeHead(200, { "content-type": "application/json" }).end(body),
  };
  return startWebsite((path) => pages[path] ?? tile);
}

test.each([
  ["Disallow", { robots: "Disallow: /leaf/*00,100,100/", state: "finished", most: 10 }],
  ["Crawl-delay", { robots: "Crawl-delay: 60", state: "time-limit", most: 8 }],
  ["Retry-After", { robots: "", status: 429, state: "time-limit", most: 6 }],
  ["the size limit", { robots: "", bytes: 10_000, state: "byte-limit", most: 16 }],
])("the tiles of a saved page keep to %s", async (_name, given) => {
  const { robots, status, bytes, state, most } = { status: 200, bytes: 1e9, ...given };
  await using site = await tiledSite(robots, (_request, response) => {
    response.writeHead(status, { "content-type": "image/jpeg", "retry-after": "600" }).end("x".repeat(1_000));
  });
  await using place = await setUp(state === "time-limit" ? 8_000 : 0);
  const task = taskOf([`${site.url}/leaf/info.json`], { perHost: 6, limits: { ...SHORT.limits, bytes } });
  expect(await place.until(task)).toMatchObject({ state });
  const tiles = site.asked.filter((path) => path.endsWith(".jpg")).length;
  expect(tiles).toBeGreaterThan(0);
  expect(tiles).toBeLessThanOrEqual(most);
});

const linksTo = (...urls: readonly string[]) => `${PAGE}${urls.map((url) => `<a href="${url}">${url}</a>`).join("")}`;

test("linked pages come after the scope, lead no further, and keep to the crawl's restrictions", async () => {
  await using internal = await startWebsite({ "/": PAGE }, "127.0.0.2");
  await using site = await startWebsite({
    "/robots.txt": "User-agent: *\nDisallow: /private",
    "/in/": linksTo("/out", "/private", "/skipped", `${internal.url}/`, "/in/next"),
    "/in/next": linksTo("/in/download"),
    "/in/download": (_request, response) => void response.writeHead(302, { location: "/file" }).end(),
    "/out": `${linksTo("/further")}<img src="/leaf.png">`,
    "/sitemap.xml": "<urlset><url><loc>/listed</loc></url></urlset>",
  });
  await using place = await setUp();
  await place.until(taskOf([`${site.url}/in/`], { scope: "Prefix", linkedPages: true, exclude: ["skipped"] }));
  const asked = site.asked.filter((path) => !/robots|sitemap/.test(path));
  expect(asked).toEqual(["/in/", "/in/next", "/in/download", "/file", "/out", "/leaf.png"]);
  expect(internal.asked).toEqual([]);
});

test("a linked page is crawled in full when its own site follows", async () => {
  await using second = await startWebsite({ "/": linksTo("/a"), "/a": linksTo("/b"), "/b": PAGE }, "127.0.0.3");
  await using first = await startWebsite({ "/": linksTo(`${second.url}/a`) }, "127.0.0.2");
  await using place = await setUp();
  const seeds = [`${first.url}/`, `${second.url}/`];
  const task = taskOf(seeds, { scope: "Host", linkedPages: true, share: "Federation" });
  await place.until({ ...task, orders: ordersOf(seeds.slice(0, 1)) });
  expect(second.asked).toEqual(["/robots.txt", "/a"]);
  await place.until({ ...task, orders: ordersOf(seeds) });
  expect(second.asked).toContain("/b");
});

test.skipIf(!hasBrowser())("what a theme does not use is fetched last, even at the page limit", async () => {
  await using site = await startWebsite({
    "/": `${linksTo("/a", "/b")}<link rel="stylesheet" href="/theme.css"><script>fetch("/da" + "ta")</script>
      <style>@font-face { font-family: x; src: url(/x.woff2) }</style>`,
    "/theme.css": "p { background: url(used.png) } .none { background: url(icon.png) }",
    "/used.png": (_request, response) => void response.writeHead(200, { "content-type": "image/png" }).end("leaf"),
    "/data": failingOnce(502),
    "/a": PAGE,
  });
  await using place = await setUp(0);
  const limits = { ...DEFAULT_CRAWL_LIMITS, pages: 2 };
  const task = taskOf([`${site.url}/`], { scope: "Host", browser: true, interact: false, limits });
  expect(await place.until(task)).toMatchObject({ state: "page-limit" });
  expect(site.asked.slice(-3)).toEqual(["/a", "/icon.png", "/x.woff2"]);
  expect(site.asked.filter((path) => path === "/data")).toHaveLength(2);
});

test.skipIf(!hasBrowser())("two sites are open at once, and each page gets its own requests", async () => {
  // Neither script arrives before the other page has asked for its own.
  const held: (() => void)[] = [];
  const pagesOf = (bytes: number): Record<string, string | SiteHandler> => ({
    "/": `<script src="/app.js"></script>${PAGE}`,
    "/app.js": (_request, response) => {
      held.push(() => response.writeHead(200, { "content-type": "text/javascript" }).end(" ".repeat(bytes)));
      if (held.length === 2) for (const send of held) send();
    },
  });
  await using small = await startWebsite(pagesOf(10_000));
  await using large = await startWebsite(pagesOf(50_000));
  await using place = await setUp(0);
  await place.until(taskOf([`${small.url}/`, `${large.url}/`], { browser: true, interact: false }));
  const pages = listUrls(join(place.folder, "frontier.db"), { list: "all", limit: 2 })?.urls;
  expect(pages?.map(({ bytes = 0 }) => Math.floor(bytes / 10_000))).toEqual([1, 5]);
});

test("a run whose time ends during its last request is finished", async () => {
  await using place = await setUp();
  await using site = await startWebsite({
    "/": (_request, response) => {
      place.skip(SHORT.limits.seconds * 1_000);
      // Without a body, to which another time limit applies.
      response.writeHead(200, { "content-type": "text/plain", "content-length": 0 }).end();
    },
  });
  expect(await place.until(taskOf([`${site.url}/`], SHORT))).toMatchObject({ state: "finished" });
});

test("a retry fetches what failed, and not what a limit left in the queue", async () => {
  const pages: Record<string, string> = {
    "/": `${PAGE}<a href="/late">late</a><a href="/left">left</a>`,
    "/left": PAGE,
  };
  await using site = await startWebsite(pages);
  await using place = await setUp();
  const task = taskOf([`${site.url}/`], { scope: "Host", limits: { ...DEFAULT_CRAWL_LIMITS, pages: 2 } });
  expect(await place.until(task)).toMatchObject({ state: "page-limit", report: { problems: [{ count: 1 }] } });
  pages["/late"] = "<title>Moss</title><p>Moss grows slowly.</p>";
  const retried = await place.until({ ...task, retry: { number: 1, kind: "failures" } });
  expect(retried).toMatchObject({ state: "page-limit", pages: 2, report: { problems: [] } });
  expect(site.asked).not.toContain("/left");
});

test("continuing fetches what a limit cut short or left in the queue, and the report follows", async () => {
  const large = `<title>Moss</title><p>${"Moss grows slowly. ".repeat(10_000)}</p>`;
  const pages = { "/": `<a href="/large">1</a><a href="/left">2</a>`, "/large": large, "/left": PAGE };
  await using site = await startWebsite(pages);
  await using place = await setUp();
  const task = taskOf([`${site.url}/`], { scope: "Host", limits: { ...DEFAULT_CRAWL_LIMITS, bytes: 100_000 } });
  const listed = () => listUrls(join(place.folder, "frontier.db"), { list: "incomplete", limit: 9 })?.urls;
  expect(await place.until(task)).toMatchObject({ state: "byte-limit", report: { incomplete: 1, cutShort: 1 } });
  expect(listed()).toMatchObject([{ url: `${site.url}/large`, omissions: [{ kind: "truncated" }] }]);
  const limits = DEFAULT_CRAWL_LIMITS;
  const continued = await place.until({ ...task, limits, retry: { number: 1, kind: "cut-short" } });
  expect(continued).toMatchObject({ state: "finished", pages: 3 });
  expect([continued?.report.omissions, listed()]).toEqual([undefined, []]);
  expect(site.asked.filter((path) => path === "/")).toHaveLength(1);
});

test("continuing counts the limits per host from zero, and fetches what they left out", async () => {
  await using site = await startWebsite({ "/": `<a href="/left">1</a>`, "/left": PAGE });
  await using place = await setUp();
  const task = taskOf([`${site.url}/`], { scope: "Host", hostLimits: { pages: 1 } });
  expect(await place.until(task)).toMatchObject({ pages: 1, report: { problems: [{ kind: "host-limit" }] } });
  const continued = await place.until({ ...task, retry: { number: 1, kind: "cut-short" } });
  expect(continued).toMatchObject({ state: "finished", pages: 2, report: { problems: [] } });
});

const rejection = () => new IngestError("NOT_AN_ARCHIVE", { size: 1 });

test.each([
  ["fails to store", new Error("the volume is full"), 1],
  ["rejects", rejection(), 2],
])("a page is not lost if the archive %s its file", async (_what, failure, requests) => {
  await using site = await startWebsite({ "/": PAGE });
  await using place = await setUp();
  place.failures.push(failure);
  expect(await place.until(taskOf([`${site.url}/`]))).toMatchObject({ state: "finished", pages: 1 });
  expect(place.archived).toContain("spleenwort");
  expect(site.asked.filter((path) => path === "/")).toHaveLength(requests);
});

test("a crawl whose files are all rejected has not finished", async () => {
  await using site = await startWebsite({ "/": PAGE });
  await using place = await setUp();
  place.failures.push(rejection(), rejection(), rejection());
  expect(await place.until(taskOf([`${site.url}/`]))).toMatchObject({
    state: "unreachable",
    pages: 0,
    report: { problems: [{ kind: "not-stored", count: 1 }] },
  });
});

test("records that a power failure took from the open file are fetched again", async () => {
  const pages: Record<string, string | SiteHandler> = { "/": PAGE, "/slow": silent };
  await using site = await startWebsite(pages);
  await using before = await setUp();
  await using after = await setUp();
  const task = taskOf([`${site.url}/`, `${site.url}/slow`]);
  await before.until(task, () => site.asked.includes("/slow"));
  await cp(before.folder, after.folder, { recursive: true });
  const open = (await readdir(after.folder)).find((name) => name.endsWith(".open")) ?? "";
  await truncate(join(after.folder, open), 100);
  pages["/slow"] = "<title>Moss</title><p>Moss grows slowly.</p>";
  expect(await after.until(task)).toMatchObject({ state: "finished", pages: 2 });
  expect(after.archived).toContain("spleenwort");
});

test.each([
  ["its seeds are not found", (url: string) => ({ seeds: [`${url}/gone`] })],
  ["its file of seeds has none", () => ({ seeds: [], seedsFile: import.meta.dirname })],
])("a crawl has not finished if %s", async (_what, settings) => {
  await using site = await startWebsite({});
  await using place = await setUp();
  expect(await place.until(taskOf([], settings(site.url)))).toMatchObject({ state: "unreachable" });
});

test.each([
  ["without secrets", { headers: { "Accept-Language": "de" } }, true],
  ["with a secret header", { headers: { Authorization: "Bearer s3cret" } }, false],
  ["with a login", { session: "club", login: { cookies: [], origins: [] } }, false],
])("a seed without a scheme, on a site without HTTPS, %s", async (_what, settings, isFetched) => {
  await using site = await startWebsite({ "/": PAGE });
  await using place = await setUp();
  const progress = await place.until(taskOf([new URL(site.url).host], settings));
  expect(progress).toMatchObject(isFetched ? { state: "finished", seedUrl: `${site.url}/` } : { state: "unreachable" });
  expect(site.asked.length > 0).toBe(isFetched);
});

test("what limits leave out is reported", async () => {
  const many = Array.from({ length: 10_003 }, (_, at) => `<a href="//other.example/${at}">x</a>`).join("");
  await using site = await startWebsite({
    "/robots.txt": "Sitemap: /gone.xml\nSitemap: /cut.xml",
    "/cut.xml": "<urlset><url><loc>/next</loc></url><url><lo",
    "/": `<a href="/next">next</a><a href="/${"x".repeat(2_100)}">long</a>${many}`,
    "/next": `<a href="/">known</a><a href="/deeper">deeper</a>`,
  });
  await using place = await setUp();
  const progress = await place.until(taskOf([`${site.url}/`], { scope: "Host", depth: 1 }));
  expect(progress?.report.omissions).toMatchObject([
    { kind: "depth", documents: 1, links: 1, example: `${site.url}/next` },
    { kind: "list-unread", documents: 2 },
    { kind: "long-url", documents: 1, links: 1 },
    { kind: "page-links", documents: 1, links: 4 },
  ]);
});

const LONG = `/${"x".repeat(2_100)}`;
const answer =
  (status: number, headers: Record<string, string>): SiteHandler =>
  (_request, response) =>
    void response.writeHead(status, { "content-type": "text/html", ...headers }).end();

test.each([
  ["Location", answer(302, { location: LONG }), { state: "unreachable", pages: 0 }],
  ["Refresh", answer(200, { refresh: `0; url=${LONG}` }), {}],
  ["meta", `<meta http-equiv="refresh" content="0; url=${LONG}">`, {}],
])("a redirect by %s to a URL that is too long is reported", async (_how, page, outcome) => {
  await using site = await startWebsite({ "/": page });
  await using place = await setUp();
  expect(await place.until(taskOf([`${site.url}/`]))).toMatchObject({
    ...outcome,
    report: { omissions: [{ kind: "long-url", links: 1, example: `${site.url}/` }] },
  });
});
