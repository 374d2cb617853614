/**
 * A crawl that is handed its sites, with a crawler in this thread and an archive that keeps the text of its files.
 *
 * @module-tag linux
 */
import { hash } from "node:crypto";
import { readFile, rm } from "node:fs/promises";
import { gunzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { hasBrowser } from "../../../../../test/testkit/clients/browser.ts";
import { type SiteHandler, startWebsite, type Website } from "../../../../../test/testkit/servers/website.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import type { OriginalService } from "../../../archive/services/revisit-service.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../contract/settings/crawls.ts";
import { BrowserLimit } from "../../browser/browser-limit.ts";
import { Crawler } from "../run/crawler.ts";
import { markRejected, sha1Field } from "../warc/warc-writer.ts";
import { SiteCrawls } from "./site-crawls.ts";
import type { HeldPayload, SiteCrawlProgress, SiteCrawlSettings, SiteOrder, SiteProgress } from "./site-source.ts";

const page = (name: string, links = "") => `<title>${name}</title><p>The ${name} grows on old walls.</p>${links}`;
const silent: SiteHandler = () => undefined;
const forbidden: SiteHandler = (_request, response) => void response.writeHead(403).end();
const orderOf = ({ url }: Website, more: Partial<SiteOrder> = {}): SiteOrder => ({
  site: new URL(url).hostname,
  seeds: [`${url}/`],
  ...more,
});
const haveEnded = (sites: readonly SiteProgress[]) => sites.every(({ state }) => state === "ended");

async function setUp(initial: Partial<SiteCrawlSettings> = {}) {
  const folder = await tempDir("site-crawls");
  let aheadMs = 0;
  const nowMs = () => Date.now() + aheadMs;
  let listed: readonly SiteOrder[] = [];
  let reported: SiteCrawlProgress | undefined;
  const archive: OriginalService = { originalFor: async ({ candidate }) => candidate, lossVersion: async () => "" };
  const start = () => ({
    crawler: new Crawler({ folder: folder.path, reserveBytes: 0, nowMs, archive }),
    crawls: new SiteCrawls({
      source: {
        crawls: async () => [
          { name: "ferns", campaign: "c1", run: place.run, settings: place.settings, sites: listed },
        ],
        report: async (progress) => {
          [reported] = progress;
        },
        heldPayloads: async () => place.held,
        onChange: () => {},
      },
      collections: () => ["default"],
      isPrivate: () => false,
      sessions: { stateOf: async () => undefined },
      passwords: { of: async () => undefined, credentialsOf: async () => undefined },
      browsers: new BrowserLimit(),
      nowMs,
    }),
  });
  let node = start();
  const poll = async () => {
    const polled = await node.crawler.poll({ crawls: await node.crawls.tasks(new AbortController().signal) });
    for (const { path, origin } of polled.files) {
      expect(origin).toEqual({ kind: "crawl", crawl: "ferns", campaign: "c1" });
      if (place.rejections-- > 0) return markRejected(path);
      const bytes = await readFile(path);
      place.files.set(hash("sha256", bytes), gunzipSync(bytes).toString());
      await rm(path);
    }
    return node.crawls.report(polled.campaigns);
  };
  const politeness = { delayMs: 0, perHost: 1, networks: ["127.0.0.0/29"] };
  const settings = { collection: "default", scope: "Host", limits: DEFAULT_CRAWL_LIMITS, ...politeness } as const;
  const place = {
    run: "1",
    settings: { ...settings, ...initial } as SiteCrawlSettings,
    held: [] as HeldPayload[],
    rejections: 0,
    files: new Map<string, string>(),
    textOf: (site: SiteProgress | undefined) => site?.files.map((file) => place.files.get(file.hash)).join(""),
    async until(orders: readonly SiteOrder[], isReached = haveEnded, deadlineMs = 25_000) {
      listed = orders;
      reported = undefined;
      await waitUntil(
        "the sites",
        async () => {
          // Skips the pauses after failures, and the wait for further sites.
          aheadMs += 2_000;
          await poll();
          return reported?.sites.length === orders.length && isReached(reported.sites);
        },
        { deadlineMs },
      );
      return (reported as SiteCrawlProgress | undefined)?.sites ?? [];
    },
    async restart() {
      await node.crawler.stop();
      node = start();
    },
    async [Symbol.asyncDispose]() {
      await node.crawler.stop();
      await folder.remove();
    },
  };
  return place;
}

test("a group of junk is not skipped, but fetched after the pages that are found later", async () => {
  const tools = Array.from({ length: 70 }, (_, at) => `<a href="/tool?of=${at}">tool</a>`).join("");
  const tool = (path: string) => `<meta name="robots" content="noindex">${page(hash("sha256", path, "base64"))}`;
  await using site = await startWebsite((path) =>
    path.includes("?")
      ? tool(path)
      : { "/": page("fern", `${tools}<a href="/ivy">ivy</a>`), "/ivy": page("ivy") }[path],
  );
  await using place = await setUp();
  expect(await place.until([orderOf(site)])).toMatchObject([{ result: "stored", pages: 72 }]);
  expect(site.asked.slice(site.asked.indexOf("/ivy")).filter((path) => path.includes("?"))).toHaveLength(20);
});

test("each site has its own result and files, and links to other sites are not followed", async () => {
  await using other = await startWebsite({ "/": page("moss"), "/deep": page("lichen") }, "127.0.0.2");
  const links = `<a href="/more">more</a><a href="${other.url}/deep">other</a>`;
  await using linking = await startWebsite({ "/": page("fern", links), "/more": page("ivy") }, "127.0.0.3");
  await using refusing = await startWebsite({ "/": forbidden }, "127.0.0.4");
  await using closed = await startWebsite({ "/robots.txt": "User-agent: *\nDisallow: /" }, "127.0.0.5");
  await using broken = await startWebsite(() => (request) => void request.socket.destroy(), "127.0.0.6");
  await using place = await setUp();
  const sites = await place.until([other, linking, refusing, closed, broken].map((site) => orderOf(site)));
  expect(sites).toMatchObject([
    { result: "stored", pages: 1 },
    { result: "stored", pages: 2 },
    { result: "forbidden", pages: 0, problems: { forbidden: 1 }, detail: "status 403" },
    { result: "robots", files: [] },
    { result: "unreachable", files: [] },
  ]);
  expect(place.textOf(sites[1])).toContain("The ivy grows");
  expect(other.asked).not.toContain("/deep");
});

test("new seeds, another attempt, a restart and a rejected file fetch only what is missing", async () => {
  const pages = { "/": page("fern", `<a href="/shy">shy</a>`), "/shy": forbidden as SiteHandler | string };
  await using site = await startWebsite((path) => (path === "/new" ? page("moss") : pages[path as "/"]));
  await using place = await setUp();
  const times = () => ["/", "/shy", "/new"].map((path) => site.asked.filter((one) => one === path).length);
  expect(await place.until([orderOf(site)])).toMatchObject([{ pages: 1, problems: { forbidden: 1 } }]);
  await place.restart();
  const seeds = [`${site.url}/`, `${site.url}/new`];
  expect([await place.until([orderOf(site, { seeds })]), times()]).toMatchObject([[{ pages: 2 }], [1, 1, 1]]);
  pages["/shy"] = page("ivy");
  place.rejections = 1;
  const [last] = await place.until([orderOf(site, { seeds, attempt: 2 })]);
  expect([last?.result, last?.pages, last?.problems, times()]).toEqual(["stored", 3, {}, [1, 3, 1]]);
  for (const name of ["fern", "moss", "ivy"]) expect(place.textOf(last)).toContain(`The ${name} grows`);
});

test.skipIf(!hasBrowser())(
  "a site is continued in the browser with a larger budget, also after a restart",
  { timeout: 300_000, tags: ["system", "full"] },
  async () => {
    const tabs = `${'<p role="tab">Part</p>'.repeat(8)}<p role="tab" onclick="fetch('/last')">Last</p>`;
    await using site = await startWebsite({ "/": page("fern", `${tabs}<script></script>`), "/last": "The lichen" });
    await using place = await setUp({ limits: { ...DEFAULT_CRAWL_LIMITS, seconds: 1e6 } });
    const crawl = (continued?: number) =>
      place.until([orderOf(site, { browser: true, continued })], haveEnded, 120_000);
    const [first] = await crawl();
    expect([first?.pages, first?.problems]).toEqual([1, { "cut-short": 1 }]);
    await place.restart();
    const [last] = await crawl(Date.now());
    expect([last?.pages, last?.problems]).toEqual([1, {}]);
    expect(place.textOf(last)).toContain("The lichen");
  },
);

test("a site that is taken away is not fetched further, and continues when it returns", async () => {
  const release = Promise.withResolvers<void>();
  const waiting: SiteHandler = (_request, response) => {
    const body = page("fern", `<a href="/next">next</a>`);
    void release.promise.then(() => response.writeHead(200, { "content-type": "text/html" }).end(body));
  };
  await using taken = await startWebsite({ "/": waiting, "/next": page("ivy") }, "127.0.0.2");
  await using slow = await startWebsite({ "/": silent }, "127.0.0.3");
  await using quick = await startWebsite({ "/": page("moss") }, "127.0.0.4");
  await using place = await setUp();
  await place.until([orderOf(slow), orderOf(taken)], () => taken.asked.includes("/"));
  await place.until([orderOf(slow)], () => true);
  release.resolve();
  const isSecondEnded = (sites: readonly SiteProgress[]) => sites[1]?.state === "ended";
  await place.until([orderOf(slow), orderOf(quick)], isSecondEnded);
  expect(taken.asked).not.toContain("/next");
  const sites = await place.until([orderOf(slow), orderOf(taken)], isSecondEnded);
  expect(sites).toMatchObject([{ state: "crawling" }, { result: "stored", pages: 2 }]);
  expect(taken.asked.filter((path) => path === "/")).toHaveLength(1);
});

test("a run continues when its limit is raised, and the next one refers to payloads that the archive has", async () => {
  const first = page("fern", `<a href="/next">next</a>`);
  await using site = await startWebsite({ "/": first, "/next": page("ivy") });
  await using place = await setUp({ limits: { ...DEFAULT_CRAWL_LIMITS, pages: 1 } });
  expect(await place.until([orderOf(site)])).toMatchObject([{ result: "interrupted", pages: 1 }]);
  place.settings = { ...place.settings, limits: DEFAULT_CRAWL_LIMITS };
  expect(await place.until([orderOf(site)])).toMatchObject([{ result: "stored", pages: 2 }]);
  place.run = "2";
  place.held = [
    { digest: sha1Field(hash("sha1", first, "buffer")), url: `${site.url}/`, date: "2026-01-02T03:04:05Z" },
  ];
  const text = place.textOf((await place.until([orderOf(site)]))[0]);
  expect(text).toContain("WARC-Refers-To-Date: 2026-01-02T03:04:05Z");
  expect(text).toContain("The ivy grows");
  expect(text).not.toContain("The fern grows");
});

test("private addresses outside the listed networks get no request, as a seed or after a redirect", async () => {
  await using outside = await startWebsite({ "/": page("moss") }, "127.0.0.9");
  const redirect: SiteHandler = (_request, response) => void response.writeHead(302, { location: outside.url }).end();
  await using inside = await startWebsite({ "/": redirect, "/robots.txt": "" }, "127.0.0.2");
  await using place = await setUp();
  expect(await place.until([orderOf(outside), orderOf(inside)])).toMatchObject([
    { result: "unreachable", detail: expect.stringContaining("not public") as unknown },
    { result: "unreachable" },
  ]);
  expect(outside.asked).toEqual([]);
});
