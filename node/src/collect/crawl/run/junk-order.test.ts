/**
 * Crawls of generated sites that mark their junk, or have large files.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { hasBrowser } from "../../../../../test/testkit/clients/browser.ts";
import { type SiteHandler, startWebsite } from "../../../../../test/testkit/servers/website.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../contract/settings/crawls.ts";
import { isCutShort } from "../../../model/crawls/crawl-requests.ts";
import type { CrawlProgress, CrawlTask } from "./crawl-calls.ts";
import { Crawler } from "./crawler.ts";

type Pages = Record<string, string | SiteHandler>;

const NOINDEX = '<meta name="robots" content="noindex, follow">';
const range = (length: number) => Array.from({ length }, (_, at) => at);
const word = (at: number) => String(at).replace(/\d/g, (digit) => "bcdfghjklm"[Number(digit)] ?? "");
const linksTo = (...links: readonly string[]) => links.map((link) => `<a href="${link}">more</a>`).join("");
const text = (name: string) => `<title>Ferns</title><p>About the fern ${name}ium, which grows on walls.</p>`;
const sent =
  (type: string, body: string, headers: Record<string, string> = {}): SiteHandler =>
  (_request, response) => {
    response.writeHead(200, { "content-type": type, "content-length": body.length, ...headers }).end(body);
  };

async function setUp(pages: Pages) {
  const site = await startWebsite(pages);
  const folder = await tempDir("junk-order");
  const crawler = new Crawler({ folder: folder.path, reserveBytes: 0, nowMs: Date.now });
  return {
    site,
    count: (part: string) => site.asked.filter((path) => path.includes(part)).length,
    async crawl(more: Partial<CrawlTask> = {}) {
      const settings = { scope: "Host", limits: DEFAULT_CRAWL_LIMITS, delayMs: 0, perHost: 1 } as const;
      const task = { name: "site", collection: "default", seeds: [`${site.url}/`], ...settings, ...more };
      let last: CrawlProgress | undefined;
      const hasEnded = async () => {
        [last] = (await crawler.poll({ crawls: [task] })).crawls;
        return last !== undefined && last.state !== "running";
      };
      await waitUntil("the crawl", hasEnded, { deadlineMs: 25_000 });
      return last as CrawlProgress;
    },
    async [Symbol.asyncDispose]() {
      await crawler.stop();
      await site[Symbol.asyncDispose]();
      await folder.remove();
    },
  };
}

const WAYS = hasBrowser() ? [false, true] : [false];

test.each(WAYS)(
  "ordinary links come first, then those of marked pages, then nofollow links (browser: %s)",
  async (browser) => {
    const leaves = ["/rel", "/meta", "/tag", "/of-noindex", "/of-copy", "/of-header", "/moved-up", "/both", "/deep"];
    const nofollow = ["/rel", "/moved-up", "/both"]
      .map((link) => `<a rel="ugc nofollow" href="${link}">x</a>`)
      .join("");
    await using place = await setUp({
      ...Object.fromEntries(leaves.map((path, at) => [path, text(word(at))])),
      "/": linksTo("/home"),
      "/home": `<script>document.title = 1</script>${nofollow}${linksTo("/both", "/1", "/2", "/3", "/4", "/5", "/6")}`,
      "/1": `<meta name="ROBOTS" content="NOFOLLOW">${text("meta") + linksTo("/meta")}`,
      "/2": sent("text/html", text("tag") + linksTo("/tag"), { "x-robots-tag": "none" }),
      "/3": NOINDEX + text("of-noindex") + linksTo("/of-noindex"),
      "/4": `<link rel="canonical" href="/6">${text("of-copy") + linksTo("/of-copy")}`,
      "/5": sent("text/html", text("of-header") + linksTo("/of-header"), {
        link: '</x>; rel=next, </6>; rel="canonical"',
      }),
      "/6": sent("text/html", text("deep") + linksTo("/deep", "/moved-up"), {
        "x-robots-tag": "otherbot: noindex, nofollow",
      }),
    });
    await place.crawl({ browser, interact: false });
    expect(place.site.asked.filter((path) => leaves.includes(path)).join(" ")).toBe(
      "/both /moved-up /deep /of-noindex /of-copy /of-header /rel /meta /tag",
    );
  },
);

/** Each article has a tool page and a feed. */
function wiki(articles: number): Pages {
  const names = range(articles).map(word);
  const pages = names.flatMap((name) => [
    [`/wiki/${name}`, text(name) + linksTo(`/w.php?title=${name}&action=history`, `/w.php?title=${name}&action=feed`)],
    [`/w.php?title=${name}&action=history`, NOINDEX + text(`edited ${name}`)],
    [`/w.php?title=${name}&action=feed`, sent("application/json", `["${name}"]`, { "x-robots-tag": "noindex" })],
  ]);
  return { "/": linksTo(...names.map((name) => `/wiki/${name}`)), ...(Object.fromEntries(pages) as Pages) };
}

test("a tool of all articles is sampled and reported, and is crawled when the crawl is continued", async () => {
  await using place = await setUp(wiki(80));
  const ended = await place.crawl();
  expect([place.count("/wiki/"), place.count("=feed"), place.count("=history")]).toEqual([80, 80, 55]);
  const trap = { place: `${new URL(place.site.url).host}/w.php?action=history&title=*`, fetched: 55, skipped: 25 };
  expect([ended.state, ended.report.traps, isCutShort(ended)]).toMatchObject(["finished", [trap], true]);
  const continued = await place.crawl({ retry: { number: 1, kind: "cut-short" } });
  expect([place.count("=history"), continued.report.traps, isCutShort(continued)]).toEqual([80, [], false]);
});

test("filters that combine into a thousand forms end early, and a list with a new parameter is still followed", async () => {
  const marked = '<meta name="robots" content="noindex,nofollow">';
  const filtered = (bits: number) =>
    `/changes?days=7${range(10)
      .map((at) => ((bits >> at) & 1 ? `&hide${word(at)}=1` : ""))
      .join("")}`;
  const filters = range(1_024).map((bits) => [
    filtered(bits),
    marked + text(word(bits)) + linksTo(...range(10).map((at) => filtered(bits ^ (1 << at)))),
  ]);
  await using place = await setUp({
    ...(Object.fromEntries(filters) as Pages),
    "/": linksTo(...range(60).map(filtered), "/all"),
    "/all": marked + text("all") + linksTo(...range(60).map((at) => filtered(at + 60)), "/all?days=7&from=m"),
    "/all?days=7&from=m": marked + text("rest") + linksTo("/orphan"),
  });
  expect((await place.crawl()).state).toBe("finished");
  expect(place.count("/orphan")).toBe(1);
  expect(place.count("/changes")).toBeLessThan(150);
});

test("a trap recovers when a sample leads to a new page", async () => {
  const sample = {
    [`/w.php?title=${word(57)}&action=history`]: NOINDEX + linksTo("/hidden"),
    "/hidden": text("hidden"),
  };
  await using place = await setUp({ ...wiki(80), ...sample });
  expect((await place.crawl()).report.traps).toEqual([]);
  expect([place.count("/hidden"), place.count("=history")]).toEqual([1, 80]);
});

test("a trap keeps the entries of a sitemap, also of one that is found late", async () => {
  const pages = wiki(80);
  await using place = await setUp(pages);
  const listed = `/w.php?title=${word(70)}&action=history`;
  const entry = `<url><loc>${place.site.url}${listed.replace("&", "&amp;")}</loc></url>`;
  const article = `/wiki/${word(0)}`;
  pages[article] = `${String(pages[article])}<a rel="nofollow" href="/late.xml">map</a>`;
  pages["/late.xml"] = sent(
    "text/xml",
    `<urlset xmlns="http://www.sitemaps.org/schemas/sitemap/0.9">${entry}</urlset>`,
  );
  expect((await place.crawl()).report.traps).toMatchObject([{ skipped: 24 }]);
  expect(place.count(listed)).toBe(1);
});

test.each([
  ["noindex", '<meta name="robots" content="noindex, nofollow">'],
  ["the home page as canonical", '<link rel="canonical" href="/">'],
  ["another site as canonical", '<link rel="canonical" href="http://example.org/other">'],
])("a site with %s throughout is crawled whole", async (_name, mark) => {
  const pages = Object.fromEntries(range(70).map((at) => [`/page/${word(at)}`, mark + text(word(at))]));
  await using place = await setUp({ ...pages, "/": mark + linksTo(...Object.keys(pages)) });
  expect(await place.crawl()).toMatchObject({ pages: 71, report: { traps: [] } });
});

test.each([
  ["a meta element", '<meta name="robots" content="noindex,nofollow">', {}],
  ["a header", "", { "x-robots-tag": "none" }],
  ["only the link", "", {}],
])("where %s says nofollow, all links of the start page come first", async (_name, mark, headers) => {
  const page = (body: string) => sent("text/html", mark + body, headers);
  const searches = range(20).map((at) => `/search/${word(at)}`);
  await using place = await setUp({
    ...Object.fromEntries(searches.map((path, at) => [path, page(text(word(at)))])),
    "/": page(`<a rel="nofollow" href="/revisions">old</a>${linksTo("/search")}`),
    "/revisions": page(text("revised")),
    "/search": page(text("found") + linksTo(...searches)),
  });
  const { state } = await place.crawl({ limits: { ...DEFAULT_CRAWL_LIMITS, pages: 10 } });
  expect([state, place.count("/revisions")]).toEqual(["page-limit", 1]);
});

test.each([
  ["noindex lists in a chain", NOINDEX, 1],
  ["lists that the first one links to and that name it as canonical", '<link rel="canonical" href="/">', 70],
])("a blog has all posts that are reached only through %s", async (_name, mark, linked) => {
  const lists = range(70).map((at) => `/?paged=${at}`);
  const pages = lists.flatMap((list, at) => [
    [
      list,
      mark + text(`list ${word(at)}`) + linksTo(`/post/${word(at)}`, ...(linked > 1 ? [] : lists.slice(at, at + 2))),
    ],
    [`/post/${word(at)}`, text(word(at))],
  ]);
  await using place = await setUp({ ...(Object.fromEntries(pages) as Pages), "/": linksTo(...lists.slice(0, linked)) });
  expect((await place.crawl()).report.traps).toEqual([]);
  expect(place.count("/post/")).toBe(70);
});

const nameOf = (url = "") => new URL(url, "http://site").searchParams;

test.each([
  ["their own texts and a canonical link", (at: number) => `<link rel="canonical" href="/item">${text(word(at))}`],
  ["one picture", (at: number) => `${text("")}<img src="/${at}.jpg">`],
  ["the long id of a picture", (at: number) => `${text("")}<img src="/image?id=${20240506070000 + at}">`],
  ["numbers", (at: number) => `${text("")}<table><tr><td>${at % 10}<td>${Math.floor(at / 10)}</table>`],
])("beside a tool, all pages are fetched that differ in %s", async (_name, body) => {
  const items = range(70).map((at) => `/item?show=all&key=${word(at)}`);
  const rows = range(6).map((at) => `<tr><td>${word(at)}<td>${at}`);
  const views = (order: string) => range(300).map((at) => `/table?order=${word(at)}&then=${order}`);
  const sorted: SiteHandler = (request, response) => {
    const order = nameOf(request.url).get("order") ?? "";
    const shown = order.length % 2 === 0 ? rows : rows.toReversed();
    const links = linksTo(...views(order).slice(0, 12), `${request.url}&format=csv`);
    sent("text/html", `${text("table")}<table>${shown.join("")}</table><p>${links}`)(request, response);
  };
  await using place = await setUp({
    ...Object.fromEntries(["", ...range(12).map(word)].flatMap((order) => views(order).map((path) => [path, sorted]))),
    ...Object.fromEntries(items.map((path, at) => [path, body(at)])),
    "/": linksTo("/table?order=b&then=", "/later"),
    "/later": text("later") + linksTo("/latest"),
    "/latest": text("latest") + linksTo("/item"),
    "/item": text("items") + linksTo(...items),
  });
  const { state, report } = await place.crawl();
  expect([state, place.count("/item?")]).toEqual(["finished", 70]);
  expect(place.site.asked.filter((path) => /^\/table(?!.*csv)/.test(path)).length).toBeLessThan(60);
  expect(report.traps.map(({ place }) => place)).toContain(`${new URL(place.site.url).host}/table?…`);
});

test.runIf(hasBrowser())("in a browser, views with nothing new end, and those that scripts fill do not", async () => {
  const paths = (name: string, length: number) => range(length).map((at) => `/${name}?sort=${word(at)}&dir=up`);
  const [same, filled] = [paths("same", 40), paths("filled", 8)];
  const script = "<script>document.body.append(btoa(location.search).slice(4, 14))</script>";
  await using place = await setUp({
    ...Object.fromEntries(same.map((path, at) => [path, `${text("same")}<i class="${word(at)}"></i>`])),
    ...Object.fromEntries(filled.map((path) => [path, text("filled") + script])),
    "/": linksTo("/same", "/filled"),
    "/same": text("same") + linksTo(...same),
    "/filled": text("filled") + linksTo(...filled),
  });
  await place.crawl({ browser: true, interact: false });
  expect([place.count("/same?"), place.count("/filled?")]).toEqual([23, 8]);
});

const LARGE = "x".repeat(600_000);
const playlist = (segment: string, end: string) =>
  sent("application/vnd.apple.mpegurl", `#EXTM3U\n#EXT-X-VERSION:3\n#EXTINF:4,\n${segment}\n${end}`);

test("under a size limit, pages and their images come before downloads, also those of other hosts", async () => {
  await using films = await startWebsite({ "/film.mp4": sent("video/mp4", LARGE) }, "127.0.0.2");
  const names = range(20).map(word);
  await using place = await setUp({
    ...Object.fromEntries(names.map((name) => [`/${name}`, `${text(name)}<img src="/${name}.png">`])),
    "/": `<video src="${films.url}/film.mp4"></video><video src="/media"></video>${linksTo("/data", ...names)}`,
    "/media": sent("video/mp4", LARGE),
    "/data": sent("application/zip", LARGE),
  });
  // Only the hosts of seeds may be in a private network.
  const seeds = [`${place.site.url}/`, `${films.url}/`];
  const { state } = await place.crawl({ seeds, limits: { ...DEFAULT_CRAWL_LIMITS, bytes: 500_000 } });
  expect([state, place.count(".png"), films.asked.includes("/film.mp4")]).toEqual(["byte-limit", 20, true]);
});

test("downloads are fetched after the page limit, and live streams and signed addresses at once", async () => {
  const videos = ["/film.mp4", "/signed.mp4?Expires=1", "/live.m3u8", "/recorded.m3u8"];
  await using place = await setUp({
    "/": videos.map((video) => `<video src="${video}"></video>`).join("") + linksTo("/data", "/second", "/third"),
    "/live.m3u8": playlist("/live.mp4", ""),
    "/recorded.m3u8": playlist("/recorded.ts", "#EXT-X-ENDLIST"),
    "/data": sent("application/zip", LARGE),
    "/second": text("second"),
  });
  const { state, bytes } = await place.crawl({ limits: { ...DEFAULT_CRAWL_LIMITS, pages: 2, bytes: 5_000_000 } });
  const { asked } = place.site;
  expect(asked.slice(asked.indexOf("/second") + 1).toSorted()).toEqual(["/data", "/film.mp4", "/recorded.ts"]);
  expect(asked).toEqual(expect.arrayContaining(["/live.mp4", "/signed.mp4?Expires=1"]));
  expect([state, bytes > LARGE.length]).toEqual(["page-limit", true]);
});

test("downloads are also fetched after the page limit of their host", async () => {
  await using place = await setUp({
    "/": linksTo("/data", "/second", "/third"),
    "/data": sent("application/zip", LARGE),
    "/second": text("second"),
  });
  const limits = { ...DEFAULT_CRAWL_LIMITS, bytes: 5_000_000 };
  const { bytes, excluded } = await place.crawl({ limits, hostLimits: { pages: 2 } });
  expect([bytes > LARGE.length, excluded, place.count("/third")]).toEqual([true, 1, 0]);
});

test("downloads also wait for linked pages on other hosts", async () => {
  const paths = range(20).map((at) => `/${word(at)}`);
  await using other = await startWebsite(Object.fromEntries(paths.map((path) => [path, text(path)])), "127.0.0.2");
  await using place = await setUp({
    "/": `<video src="/film.mp4"></video>${linksTo(...paths.map((path) => other.url + path))}`,
    "/film.mp4": sent("video/mp4", LARGE),
  });
  // Only the hosts of seeds may be in a private network.
  const seeds = [`${place.site.url}/`, `${other.url}/folder/`];
  const limits = { ...DEFAULT_CRAWL_LIMITS, bytes: 500_000 };
  const ended = await place.crawl({ seeds, scope: "Prefix", linkedPages: true, limits });
  expect([ended.state, paths.filter((path) => !other.asked.includes(path))]).toEqual(["byte-limit", []]);
});

const withoutLength =
  (type: string): SiteHandler =>
  (_request, response) => {
    response.writeHead(200, { "content-type": type }).write(LARGE);
    response.end();
  };
const limited = (limits: Partial<CrawlTask["limits"]>) => ({ limits: { ...DEFAULT_CRAWL_LIMITS, ...limits } });

test("downloads that were not requested before the page limit are fetched, but no pages with such names", async () => {
  await using place = await setUp({
    "/": linksTo("/second", "/a.zip", "/b.mp4", "/blob/c.zip", "/wiki/File:d.webm"),
    "/second": text("second"),
    "/a.zip": sent("application/zip", LARGE),
    "/b.mp4": sent("video/mp4", LARGE),
    "/blob/c.zip": text("blob") + linksTo("/blob/next.zip"),
  });
  const { state, bytes, pages } = await place.crawl(limited({ pages: 2 }));
  expect([state, pages, bytes > 2 * LARGE.length]).toEqual(["page-limit", 4, true]);
  expect([place.count("File:"), place.count("next")]).toEqual([0, 0]);
  await place.crawl({ ...limited({ pages: 2 }), retry: { number: 1, kind: "cut-short" } });
  expect(place.count("/blob/c.zip")).toBe(2);
});

test("downloads without a length wait too, and broadcasts do not", async () => {
  await using place = await setUp({
    "/": `<audio src="/radio.mp3"></audio><audio src="/talk.mp3"></audio>${linksTo("/data", "/film", "/live", "/last")}`,
    "/radio.mp3": withoutLength("audio/mpeg"),
    "/talk.mp3": sent("application/octet-stream", LARGE),
    "/data": withoutLength("application/zip"),
    "/film": withoutLength("video/mp4"),
    "/live": withoutLength("audio/aac"),
    "/last": text("last"),
  });
  await place.crawl(limited({ bytes: 10_000_000 }));
  const { asked } = place.site;
  expect(asked.slice(asked.indexOf("/last") + 1).toSorted()).toEqual(["/data", "/film", "/talk.mp3"]);
});

test("downloads do not wait for a host with a long back-off, whose pages are fetched afterwards", async () => {
  let filmsAtReturn: number | undefined;
  const busy: SiteHandler = (request, response) => {
    if (other.asked.filter((path) => path === "/").length === 1) {
      response.writeHead(429, { "retry-after": "4" }).end();
      return;
    }
    filmsAtReturn = place.count("/film.mp4");
    sent("text/html", text("back"))(request, response);
  };
  await using other = await startWebsite({ "/": busy }, "127.0.0.2");
  await using place = await setUp({
    "/": `${text("home")}<video src="/film.mp4"></video>`,
    "/film.mp4": sent("video/mp4", LARGE),
  });
  const { state } = await place.crawl({ seeds: [`${place.site.url}/`, `${other.url}/`], ...limited({ seconds: 20 }) });
  expect([state, filmsAtReturn]).toEqual(["finished", 1]);
});

test("downloads that a limit leaves out are reported, and one beyond the limit blocks no continuation", async () => {
  await using place = await setUp({
    "/": `${text("home")}<video src="/long.mp4"></video>${linksTo("/second")}`,
    "/second": `${text("second")}<video src="/short.mp4"></video>`,
    "/long.mp4": sent("video/mp4", LARGE),
    "/short.mp4": sent("video/mp4", "x".repeat(300_000)),
  });
  const [limit, { url }] = [limited({ bytes: 500_000 }), place.site];
  const tooLarge = ["too-large", "truncated"].map((kind) => ({ kind, documents: 1, example: `${url}/long.mp4` }));
  expect((await place.crawl(limit)).report).toMatchObject({
    incomplete: 2,
    omissions: [{ kind: "downloads", example: `${url}/second`, detail: `${url}/short.mp4` }, ...tooLarge],
  });
  for (const number of [1, 2]) {
    const { state, bytes, report } = await place.crawl({ ...limit, retry: { number, kind: "cut-short" } });
    expect([state, bytes, report]).toMatchObject(["finished", 800_000, { incomplete: 1, omissions: tooLarge }]);
  }
});
