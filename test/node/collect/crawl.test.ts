/**
 * A node crawls a local site: what it fetches, what it skips, and how it resumes after `kill -9`.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { writeFile } from "node:fs/promises";
import type { IncomingHttpHeaders } from "node:http";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { FRONTIER_FILE } from "../../../node/src/collect/crawl/frontier/frontier-schema.ts";
import { listUrls } from "../../../node/src/collect/crawl/frontier/frontier-urls.ts";
import type { CrawlConfig } from "../../../node/src/contract/settings/crawls.ts";
import { DEFAULT_CRAWL_LIMITS } from "../../../node/src/contract/settings/crawls.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { type SiteHandler, startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON_MS = 60_000;
const crawlOf = (seed: string, more: Partial<CrawlConfig> = {}): CrawlConfig => ({
  name: "site",
  collection: "default",
  seeds: [seed],
  scope: "Prefix",
  limits: DEFAULT_CRAWL_LIMITS,
  delayMs: 0,
  perHost: 4,
  ...more,
});

test("headers are kept byte for byte, and a Location is resolved as in a browser", async () => {
  const utf8 = Buffer.from("/docs/café").toString("latin1");
  await using site = await startWebsite({
    "/docs/": (_request, response) => response.writeHead(302, { location: utf8 }).end(),
    "/docs/caf%C3%A9": (_request, response) => response.writeHead(302, { location: "/docs/m\u00fcll" }).end(),
    "/docs/m%FCll": "<title>Found</title><p>behind two redirects</p>",
  });
  await using folder = await disposable();
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawlOf(`${site.url}/docs/`)] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the last page", async () => (await captured(node, site)).includes("/docs/m%FCll"), {
    deadlineMs: SOON_MS,
  });
  await using client = nodeClient(node.url, { ca: node.caPem });
  const { headers } = await client.call(`/default/2030id_/${site.url}/docs/`);
  expect(headers["x-archive-orig-location"]).toBe("/docs/café");
  expect(headers["location"]).toMatch(/\/docs\/caf%C3%A9$/);
});

/** URLs in the capture index, without scheme and host. */
async function captured(node: TestNode, site: Website): Promise<readonly string[]> {
  await using client = nodeClient(node.url, { ca: node.caPem });
  const { text } = await client.call(`/default/cdx?url=${site.url}/&matchType=prefix&output=json&limit=1000`);
  const lines = text.split("\n").filter((line) => line !== "");
  return lines.map((line) => new URL((JSON.parse(line) as { readonly url: string }).url).pathname);
}

test("a crawl follows links in its scope, fetches embedded resources, and obeys robots.txt", async () => {
  await using secret = await startWebsite({ "/": "<p>an internal service</p>" });
  await using site = await startWebsite({
    "/robots.txt": "User-agent: *\nDisallow: /docs/private/\n",
    "/docs/": (_request, response) => response.writeHead(302, { location: "/docs/index.html" }).end(),
    "/docs/index.html": `<title>Herbarium</title><link rel="stylesheet" href="/style.css">
      <a href="ferns.html">ferns</a> <a href="private/notes.html">notes</a> <a href="/elsewhere.html">elsewhere</a>
      <img src="${secret.url}/">`,
    "/docs/ferns.html": "<title>Ferns</title><p>The maidenhair spleenwort grows on walls.</p>",
    "/docs/private/notes.html": "<p>not for robots</p>",
    "/elsewhere.html": "<p>outside the folder</p>",
    "/style.css": "body { background: url('leaf.png') }",
    "/leaf.png": "a picture",
  });
  await using folder = await disposable();
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawlOf(`${site.url}/docs/`)] });
  await using node = await startTestNode({
    dataDir: folder.path,
    args: ["--config", configured.configFile],
    metrics: true,
  });
  await using client = nodeClient(node.url, { ca: node.caPem });
  await waitUntil(
    "the fern page in the search",
    async () => {
      const { text } = await client.call("/api/v1/search?q=spleenwort");
      return text.includes("/docs/ferns.html");
    },
    { deadlineMs: SOON_MS },
  );
  const all = ["/docs/", "/docs/ferns.html", "/docs/index.html", "/leaf.png", "/robots.txt", "/style.css"];
  expect([...(await captured(node, site))].sort()).toEqual(all);
  expect([...site.asked].sort()).toEqual(all);
  expect(secret.asked).toEqual([]);
  const metrics = await fetch(`${node.metricsUrl}/metrics`).then((answer) => answer.text());
  expect(metrics).toContain('archivestream_crawl_urls{crawl="site",outcome="excluded"} 1');
  expect(metrics).toMatch(/^archivestream_crawl_open_requests 0$/m);
  expect(metrics).toMatch(/^archivestream_crawl_open_requests_limit [1-9]\d*$/m);
});

test("a page behind a cookie is stored, and no other site gets the cookie", async () => {
  const seen: (string | undefined)[] = [];
  await using other = await startWebsite({
    "/": (request, response) => {
      seen.push(request.headers.cookie);
      response.end("a picture");
    },
  });
  const page: SiteHandler = (request, response) => {
    if (request.headers.cookie === "seen=1") {
      response.setHeader("content-type", "text/html");
      response.end(`<p>Behind the cookie</p><img src="${other.url}/">`);
    } else {
      response.writeHead(302, { location: "/", "set-cookie": "seen=1; Path=/" }).end();
    }
  };
  await using site = await startWebsite({ "/": page });
  await using folder = await disposable();
  const crawl = crawlOf(`${site.url}/`, { seeds: [`${site.url}/`, `${other.url}/`] });
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the end of the crawl", () => node.log().includes('"state":"finished"'), { deadlineMs: SOON_MS });
  await using client = nodeClient(node.url, { ca: node.caPem });
  await waitUntil(
    "the page",
    async () => {
      const { text } = await client.call(`/default/2030id_/${site.url}/`);
      return text.includes("Behind the cookie");
    },
    { deadlineMs: SOON_MS },
  );
  expect(site.asked.filter((path) => path === "/")).toHaveLength(2);
  expect(seen).toEqual([undefined]);
});

test("for a page that sets a cookie and reloads, only the final content is stored", async () => {
  const gate =
    (cookie: string, text: string, headers = {}): SiteHandler =>
    (request, response) => {
      const isKnown = request.headers.cookie?.includes(cookie) === true;
      response.writeHead(200, { "content-type": "text/html", ...(isKnown ? {} : headers) });
      response.end(isKnown ? "<p>Behind it</p>" : text);
    };
  const gates = {
    "/script": gate("a=1", '<script>document.cookie = "a=1; path=/"; location.reload()</script>'),
    "/expiry": gate("b=1", '<script>document.cookie = "b=1; expires=" + end.toUTCString(); history.go(0)</script>'),
    "/meta": gate("c=1", '<meta http-equiv="refresh" content="0">', { "set-cookie": "c=1" }),
    "/meta-url": gate("d=1", '<meta http-equiv="refresh" content="1; url=/meta-url">', { "set-cookie": "d=1" }),
    "/header": gate("e=1", "Please wait", { "set-cookie": "e=1", refresh: "0" }),
  };
  const paths = Object.keys(gates);
  await using site = await startWebsite(gates);
  await using folder = await disposable();
  const crawl = crawlOf("", { seeds: paths.map((path) => `${site.url}${path}`) });
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the pages", async () => (await captured(node, site)).includes("/script"), { deadlineMs: SOON_MS });
  expect((await captured(node, site)).filter((path) => path in gates).sort()).toEqual(paths.toSorted());
  await using client = nodeClient(node.url, { ca: node.caPem });
  for (const path of paths) {
    expect((await client.call(`/default/2030id_/${site.url}${path}`)).text).toBe("<p>Behind it</p>");
  }
});

test("sitemaps lead to pages without links, and a missing one is not stored", async () => {
  const listOf = (kind: "urlset" | "sitemapindex", url: string) =>
    `<${kind}><${kind === "urlset" ? "url" : "sitemap"}><loc>${url}</loc></${kind === "urlset" ? "url" : "sitemap"}></${kind}>`;
  await using named = await startWebsite({
    "/robots.txt": "User-agent: *\nDisallow:\nSitemap: /maps/index.xml",
    "/maps/index.xml": listOf("sitemapindex", "/maps/pages.xml.gz"),
    "/maps/pages.xml.gz": (_request, response) => {
      response.writeHead(200, { "content-type": "application/gzip" });
      response.end(gzipSync(listOf("urlset", "/orphan.html")));
    },
    "/": "<p>no links</p>",
    "/orphan.html": "<p>found</p>",
  });
  await using usual = await startWebsite({
    "/": "<p>no links</p>",
    "/sitemap.xml": listOf("urlset", "/orphan.html"),
    "/orphan.html": "<p>found</p>",
  });
  await using none = await startWebsite({ "/robots.txt": "User-agent: *\nDisallow:", "/": "<p>no links</p>" });
  await using folder = await disposable();
  const crawl = crawlOf(`${named.url}/`, { scope: "Host", seeds: [named, usual, none].map(({ url }) => `${url}/`) });
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the orphans", async () => (await captured(node, usual)).includes("/orphan.html"), {
    deadlineMs: SOON_MS,
  });
  expect(await captured(node, named)).toContain("/orphan.html");
  expect(none.asked).toContain("/sitemap.xml");
  expect([...(await captured(node, none))].sort()).toEqual(["/", "/robots.txt"]);
  await expect.poll(node.log).toMatch(/"state":"finished","pages":5,/);
});

test("a feed adds the pages of its new entries, on any site", async () => {
  const feed = (...urls: readonly string[]): string =>
    `<rss><channel>${urls.map((url) => `<item><link>${url}</link></item>`).join("")}</channel></rss>`;
  await using other = await startWebsite({
    "/a": '<a href="/more">more</a>',
    "/b": "<p>b</p>",
    "/more": "<p>more</p>",
    "/new": "<p>new</p>",
  });
  const entries = [`${other.url}/a`];
  await using site = await startWebsite({
    "/feed": (_request, response) => {
      response.writeHead(200, { "content-type": "application/rss+xml" });
      response.end(feed(...entries));
    },
  });
  await using folder = await disposable();
  const run = async (crawl: CrawlConfig) => {
    await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
    await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
    await waitUntil("the end of the crawl", () => node.log().includes('"state":"finished"'), { deadlineMs: SOON_MS });
  };
  const seeds = [`${site.url}/feed`, `${other.url}/b`];
  await run(crawlOf(`${site.url}/feed`, { scope: "Page", seeds }));
  entries.push(`${other.url}/new`);
  // A changed definition restarts it, as its schedule would.
  await run(crawlOf(`${site.url}/feed`, { scope: "Page", seeds: seeds.toReversed() }));
  expect(other.asked.filter((path) => path !== "/robots.txt")).toEqual(["/b", "/a", "/b", "/new"]);
});

test("identical content under two URLs is stored once, and both URLs replay", async () => {
  const film = "a film ".repeat(5_000);
  const html =
    (text: string): SiteHandler =>
    (_request, response) => {
      response.writeHead(200, { "content-type": "text/html" });
      response.end(text);
    };
  await using site = await startWebsite({
    "/": html('<img src="/one.gif"><img src="/two.gif">'),
    "/one.gif": film,
    "/two.gif": film,
  });
  await using folder = await disposable();
  await using configured = await configuredNode({
    dataDir: folder.path,
    crawls: [crawlOf(`${site.url}/`, { perHost: 1 })],
  });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("both pictures", async () => (await captured(node, site)).includes("/two.gif"), {
    deadlineMs: SOON_MS,
  });
  await using client = nodeClient(node.url, { ca: node.caPem });
  const index = async (path: string) => (await client.call(`/default/cdx?url=${site.url}${path}&output=json`)).text;
  expect([await index("/one.gif"), await index("/two.gif")].map((line) => line.includes("warc/revisit"))).toEqual([
    false,
    true,
  ]);
  const { text } = await client.call(`/default/2030id_/${site.url}/two.gif`);
  expect(text).toBe(film);
});

test("a crawl obeys its settings: seed file, patterns, host limits, robots.txt and headers", async () => {
  const seen: IncomingHttpHeaders[] = [];
  const links = Array.from({ length: 9 }, (_, at) => `<a href="/page-${at}">page ${at}</a>`).join("");
  await using site = await startWebsite({
    "/robots.txt": "User-agent: *\nDisallow: /",
    "/": (request, response) => {
      seen.push(request.headers);
      response.writeHead(200, { "content-type": "text/html" });
      response.end(`<a href="/file.zip">a file</a>${links}`);
    },
  });
  await using folder = await disposable();
  const seedsFile = join(folder.path, "seeds.txt");
  await writeFile(seedsFile, `# our sites\n${site.url}/\nmailto:me@example.org\n`);
  const crawl = crawlOf("", {
    seeds: [],
    seedsFile,
    exclude: ["[.]zip$"],
    hostLimits: { pages: 4 },
    ignoreRobots: ["127.0.0.1"],
    contact: "crawler@example.org",
    headers: { "Accept-Language": "de" },
    perHost: 1,
  });
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the end of the crawl", () => node.log().includes('"state":"finished"'), { deadlineMs: SOON_MS });
  expect(seen).toMatchObject([
    { "user-agent": "archive-node/1.0 (web archive; crawler@example.org)", "accept-language": "de" },
  ]);
  expect(site.asked.filter((path) => path.startsWith("/page-"))).toHaveLength(3);
  expect(site.asked).not.toContain("/file.zip");
});

test("a redirect to another site captures the target page, and a moved site is crawled at its new address", async () => {
  const pages = { "/": '<a href="/next">next</a>', "/news": '<a href="/next">next</a>', "/next": "<p>next</p>" };
  await using other = await startWebsite(pages);
  await using current = await startWebsite(pages);
  const to =
    (url: string): SiteHandler =>
    (_request, response) =>
      response.writeHead(302, { location: url }).end();
  await using short = await startWebsite({ "/x7": to(`${other.url}/news`), "/robots.txt": "User-agent: *\nDisallow:" });
  await using old = await startWebsite({ "/": to(`${current.url}/`), "/robots.txt": to(`${current.url}/robots.txt`) });
  await using folder = await disposable();
  // Only sites of seeds may have private addresses. The folders that are named here do not exist.
  const seeds = [`${short.url}/x7`, `${old.url}/`, `${other.url}/none/`, `${current.url}/none/`];
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawlOf("", { seeds })] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the end of the crawl", () => node.log().includes('"state":"finished"'), { deadlineMs: SOON_MS });
  expect(current.asked).toContain("/next");
  expect(other.asked).toContain("/news");
  expect(other.asked).not.toContain("/next");
});

test("the report lists an endless calendar and substitute pages, and neither uses up the limit", async () => {
  const month = (at: number): string => {
    const days = Array.from({ length: 28 }, (_, day) => `<a href="/calendar/${at}/${day + 1}">${day + 1}</a>`).join(
      " ",
    );
    return `<title>Month ${at}</title><a href="/calendar/${at - 1}">before</a> <a href="/calendar/${at + 1}">next</a> ${days}`;
  };
  const articles = Array.from({ length: 15 }, (_, at) => `/article-${"abcdefghijklmno"[at]}`);
  const menu = articles.map((path) => `<a href="${path}">${path}</a>`).join(" ");
  const atEveryPath: Readonly<Record<string, string>> = {
    members: "<title>Log in</title><form><input type=password><button>Log in</button></form>",
    maze: ["n", "e", "s", "w"].map((way) => `<a href="${way}/"><img src="${way}/sign"></a>`).join(""),
  };
  await using site = await startWebsite((path) => {
    const [, first = "", at, day] = path.split("/");
    if (first === "")
      return `<a href="/calendar/5">calendar</a> <a href="/members">members</a> <a href="/maze/">maze</a> ${menu}`;
    if (first === "calendar") return day === undefined ? month(Number(at)) : `<p>Nothing on day ${day}</p>`;
    return first.startsWith("article") ? `<p>About ${first}</p>` : atEveryPath[first];
  });
  await using folder = await disposable();
  const crawl = crawlOf(`${site.url}/`, { limits: { ...DEFAULT_CRAWL_LIMITS, pages: 200 } });
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the end of the crawl", () => node.log().includes('"state":"finished"'), { deadlineMs: SOON_MS });
  expect(site.asked).toEqual(expect.arrayContaining(articles));
  expect(site.asked.length).toBeLessThan(600);
  expect(site.asked.filter((path) => path.startsWith("/maze")).length).toBeLessThan(80);
  expect(node.log()).toContain('"problems":{"login":1}');
  expect(node.log()).toContain('"kind":"endless-series"');
});

test("a page is captured once whatever session ids its links have, and all of these links find it", async () => {
  const id = () => randomBytes(13).toString("hex");
  const linked: string[] = [];
  await using site = await startWebsite((path) => {
    if (path.startsWith("/news")) return "<p>The news</p>";
    if (path !== "/" && path !== "/about") return undefined;
    const link = `/news?PHPSESSID=${id()}`;
    linked.push(link);
    return `<a href="${link}">news</a> <a href="/about">about</a>`;
  });
  await using folder = await disposable();
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawlOf(`${site.url}/`)] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the news", async () => (await captured(node, site)).includes("/news"), { deadlineMs: SOON_MS });
  expect(site.asked.filter((path) => path.startsWith("/news"))).toEqual(["/news"]);
  await using client = nodeClient(node.url, { ca: node.caPem });
  const found = await Promise.all(linked.map((link) => client.call(`/default/2030id_/${site.url}${link}`)));
  expect(found.map(({ text }) => text)).toEqual(linked.map(() => "<p>The news</p>"));
});

test.each(["command", "page"])("a trap of junk is named, and the %s crawls it in one step", async (way) => {
  const links = Array.from({ length: 60 }, (_, at) => `<a href="/tool?of=${at}">tool</a>`);
  const tool = () => `<meta name="robots" content="noindex"><p>${randomBytes(200).toString("base64")}`;
  await using site = await startWebsite((path) => (path === "/" ? links.join("") : tool()));
  const tools = () => site.asked.filter((path) => path.startsWith("/tool")).length;
  await using node = await startArchiveNode();
  const command = (...words: readonly string[]) => runCommandInProcess("crawl", ...words, "--data", node.dataDir);
  const { stderr } = await command(`${site.url}/`, "--scope", "host", "--delay", "0");
  expect(stderr).toMatch(/54 × page with nothing new.*\/\*\?of=\*.*6 links not followed/);
  const id = /crawl continue (\S+)/.exec(stderr)?.[1] ?? "";
  const [person, path] = [await logIn(node), `/crawl?id=${id}`];
  expect((await person.get(path)).text).toMatch(
    /54 pages fetched with nothing new.*6 links not followed.*>Fetch the skipped links</s,
  );
  expect((await command("omissions", id)).stdout).toMatch(
    /^no page is incomplete.*6 links not followed.*crawl continue/s,
  );
  if (way === "page") expect(await person.send(path, path, { action: "continue" })).toBe(303);
  else expect((await command("continue", id)).stdout).toMatch(/^finished: 61 pages(?!.*noindex)/s);
  await waitUntil("all tools", () => tools() === links.length, { deadlineMs: SOON_MS });
});

test("a crawl resumes after kill -9, and does not restart once it has finished", async () => {
  const names = Array.from({ length: 60 }, (_, index) => `/page-${index}.html`);
  const links = names.map((name) => `<a href="${name}">${name}</a>`).join(" ");
  const slow: SiteHandler = (_request, response) => void setTimeout(() => response.end("<p>a page</p>"), 300);
  await using site = await startWebsite({ "/": links, ...Object.fromEntries(names.map((name) => [name, slow])) });
  await using folder = await disposable();
  await using configured = await configuredNode({
    dataDir: folder.path,
    crawls: [crawlOf(`${site.url}/`, { perHost: 2 })],
  });
  const start = () => startArchiveNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  const first = await start();
  const frontier = join(dataFiles(folder.path).crawls, "site", FRONTIER_FILE);
  const saved = () =>
    listUrls(frontier, { list: "all", limit: 100 })?.urls.filter(({ status }) => status === 200) ?? [];
  await waitUntil("twenty saved pages", () => site.asked.length > 20 && saved().length >= 20, { deadlineMs: SOON_MS });
  await first.kill();
  const savedPaths = saved().map(({ url }) => new URL(url).pathname);
  const before = new Set(site.asked);
  await using second = await start();
  await waitUntil("all pages", async () => new Set(await captured(second, site)).size === names.length + 2, {
    deadlineMs: SOON_MS,
  });
  // Only the requests since the last commit are repeated, and robots.txt.
  expect(before.size).toBeLessThan(names.length);
  expect(site.asked.filter((path) => savedPaths.includes(path))).toHaveLength(savedPaths.length);
  const asked = site.asked.length;
  await second.stop();
  await using third = await start();
  await waitUntil("the crawl's state", () => third.log().includes('"state":"finished"'), { deadlineMs: SOON_MS });
  expect(site.asked).toHaveLength(asked);
});

test("a crawl of many hosts loses no page when it is killed again and again", { timeout: 180_000 }, async () => {
  await using stack = new AsyncDisposableStack();
  // Each page is known only through the one before it.
  const chain: SiteHandler = ({ url = "", socket }, response) => {
    const at = Number(url.slice(1));
    const text = `<title>${at}</title><p>${socket.localAddress} ${randomBytes(200).toString("hex")}`;
    const next = at < 11 ? `<a href="/${at + 1}">next</a>` : "";
    setTimeout(() => response.writeHead(200, { "content-type": "text/html" }).end(`${text}${next}`), 400);
  };
  const sites: Website[] = [];
  for (let host = 2; host < 32; host += 1) {
    sites.push(stack.use(await startWebsite((path) => (/^\/\d+$/.test(path) ? chain : undefined), `127.0.0.${host}`)));
  }
  await using folder = await disposable();
  const crawl = crawlOf("", { seeds: sites.map(({ url }) => `${url}/0`), scope: "Host" });
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  const start = () => startArchiveNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  for (const path of ["/2", "/6", "/9"]) {
    await using killed = await start();
    await waitUntil(path, () => sites.some(({ asked }) => asked.includes(path)), { deadlineMs: SOON_MS });
    await killed.kill();
  }
  await using node = await start();
  await waitUntil("the end", () => node.log().includes('"state":"finished"'), { deadlineMs: SOON_MS });
  expect(node.log()).toContain('"state":"finished","pages":360,');
  const pages = Array.from({ length: 12 }, (_, at) => `/${at}`).sort();
  for (const site of sites) {
    expect((await captured(node, site)).filter((path) => /^\/\d+$/.test(path)).sort()).toEqual(pages);
  }
});

test("a crawl follows a redirected robots.txt, applies its delay, and truncates endless bodies", async () => {
  const times = new Map<string, number>();
  const noted =
    (name: string, answer: SiteHandler): SiteHandler =>
    (request, response) => {
      times.set(name, performance.now());
      answer(request, response);
    };
  const endless: SiteHandler = (_request, response) => {
    response.writeHead(200, { "content-type": "text/html" });
    const more = (error?: Error | null) => void (error || response.write(Buffer.alloc(64 * 1024), more));
    more();
  };
  await using site = await startWebsite({
    "/robots.txt": (_request, response) => response.writeHead(301, { location: "/rules.txt" }).end(),
    "/rules.txt": noted("rules", (_request, response) => response.end("User-agent: *\nDisallow: /private")),
    "/": noted("page", (_request, response) => {
      response.writeHead(200, { "content-type": "text/html" });
      response.end('<a href="/private">private</a> <a href="/endless">one</a> <a href="/endless?2">two</a>');
    }),
    "/endless": endless,
    "/endless?2": endless,
  });
  await using folder = await disposable();
  const bytes = 16 * 1024 ** 2;
  const crawl = crawlOf(`${site.url}/`, { delayMs: 500, limits: { ...DEFAULT_CRAWL_LIMITS, bytes } });
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  await using node = await startTestNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  await waitUntil("the end of the crawl", () => node.log().includes('"state":"byte-limit"'), { deadlineMs: SOON_MS });
  expect(site.asked).not.toContain("/private");
  expect((times.get("page") ?? 0) - (times.get("rules") ?? 0)).toBeGreaterThan(450);
  const received = /"state":"byte-limit","pages":\d+,"bytes":(\d+)/.exec(node.log())?.[1];
  expect(Number(received)).toBeLessThanOrEqual(bytes);
});

test("captures of a private collection stay there when the crawl's collection changes", async () => {
  const slow: SiteHandler = (_request, response) => void setTimeout(() => response.end("<p>a page</p>"), 50);
  const names = Array.from({ length: 200 }, (_, index) => `/page-${index}.html`);
  const links = names.map((name) => `<a href="${name}">${name}</a>`).join(" ");
  await using site = await startWebsite({ "/": links, ...Object.fromEntries(names.map((name) => [name, slow])) });
  await using folder = await disposable();
  const collections = (["Public", "Private"] as const).map((access) => ({
    name: access === "Public" ? "default" : "private",
    access,
    embargoSeconds: 0,
    exclude: [],
  }));
  const nodeWith = (crawl: CrawlConfig) => configuredNode({ dataDir: folder.path, collections, crawls: [crawl] });
  await using before = await nodeWith(crawlOf(`${site.url}/`, { collection: "private", perHost: 1 }));
  const first = await startTestNode({ dataDir: folder.path, args: ["--config", before.configFile] });
  await waitUntil("some pages", () => site.asked.length > 10, { deadlineMs: SOON_MS });
  await first.stop();
  await using after = await nodeWith(crawlOf(`${site.url}/page-199.html`, { scope: "Page" }));
  await using second = await startTestNode({ dataDir: folder.path, args: ["--config", after.configFile] });
  await waitUntil(
    "the page of the second crawl",
    async () => (await captured(second, site)).includes("/page-199.html"),
    {
      deadlineMs: SOON_MS,
    },
  );
  expect([...(await captured(second, site))].sort()).toEqual(["/page-199.html", "/robots.txt"]);
});

async function disposable() {
  const folder = await tempDir("crawl");
  return { path: folder.path, [Symbol.asyncDispose]: () => folder.remove() };
}
