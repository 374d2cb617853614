/**
 * Crawls with and without a browser fetch everything that a page refers to, and ask for it as a browser would.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";

const TYPES: Readonly<Record<string, string>> = {
  html: "text/html",
  css: "text/css",
  js: "text/javascript",
  svg: "image/svg+xml",
  xml: "text/xml",
};
const FILM = "0123456789".repeat(100);

/** A browser loads only some of them. */
const FILES: Readonly<Record<string, string>> = {
  "/look.css": `@import "print.css" print; a:hover { background: url(hover.svg) } @font-face { font-family: Unused; src: url(unused.woff2) }`,
  "/print.css": 'p { background: image-set("print.png" 1x) }',
  "/hover.svg": '<svg xmlns="http://www.w3.org/2000/svg"><image href="inner.png"/></svg>',
  "/app.js": `import "lib/one.js"; onclick = () => [import("./lazy.js"), new Worker("worker.js")];`,
  "/vendor/one.js": "export {}",
  "/lazy.js": 'import "lib/two.js"; new URL("lazy.wasm", import.meta.url)',
  "/vendor/two.js": "export default 2",
  "/worker.js": 'importScripts("imported.js")',
  "/site.webmanifest": '{"icons":[{"src":"icon.png"}]}',
  "/master.m3u8": "#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=1\nlow.m3u8\n#EXT-X-STREAM-INF:BANDWIDTH=2\nhigh.m3u8",
  "/low.m3u8": '#EXTM3U\n#EXT-X-KEY:METHOD=AES-128,URI="key"\n#EXTINF:4,\nlow.ts\n#EXT-X-ENDLIST',
  "/high.m3u8": "#EXTM3U\n#EXTINF:4,\nhigh.ts\n#EXT-X-ENDLIST",
  "/film.mpd": `<MPD mediaPresentationDuration="PT8S"><Period><AdaptationSet><Representation>
    <SegmentTemplate duration="4" media="$Number$.m4s"/></Representation></AdaptationSet></Period></MPD>`,
  "/list.xml": '<?xml version="1.0"?><?xml-stylesheet type="text/xsl" href="sheets/list.xsl"?><list/>',
  "/sheets/list.xsl": `<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
    <xsl:template match="/"><html><body>List</body></html></xsl:template>
    <xsl:template match="unused"><img src="bullet.png"/></xsl:template></xsl:stylesheet>`,
  "/film.mp4": FILM,
  ...Object.fromEntries(
    "unused.woff2 print.png inner.png lazy.wasm imported.js icon.png key low.ts high.ts 1.m4s 2.m4s bullet.png"
      .split(" ")
      .map((name) => [`/${name}`, `0 // ${name}`]),
  ),
};
const HEAD = `<!doctype html><title>Garden</title><link rel="manifest" href="site.webmanifest">
  <script type="importmap">{"imports":{"lib/":"/vendor/"}}</script><p>The garden in May <a href="list.xml">list</a>`;
const STATIC = `${HEAD}<link rel="stylesheet" href="look.css"><script type="module" src="app.js"></script>
  <video src="master.m3u8"><source src="film.mpd"><source src="film.mp4"></video>`;
const SCRIPTED = `${HEAD}<script>
  document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "look" + ".css" }));
  import("/app" + ".js");
  for (const name of ["master.m3u8", "film.mpd"]) fetch(name);
  fetch("film.mp4", { headers: { range: "bytes=10-19" } });
</script>`;

/** Gives its files only to its own pages. */
const garden = (page: string) =>
  startWebsite((path): string | SiteHandler | undefined => {
    const body = FILES[path];
    if (body === undefined) return path === "/" ? page : undefined;
    return ({ headers }, response) => {
      const type = { "content-type": TYPES[path.split(".").at(-1) ?? ""] ?? "application/octet-stream" };
      if (headers.referer?.startsWith(`http://${headers.host}/`) !== true) response.writeHead(403).end();
      else if (headers.range === undefined) response.writeHead(200, type).end(body);
      else response.writeHead(206, { ...type, "content-range": `bytes 10-19/${body.length}` }).end(body.slice(10, 20));
    };
  });

let node: ArchiveNodeProcess;
beforeAll(async () => {
  node = await startArchiveNode();
});
afterAll(() => node.stop());

async function crawl(url: string, ...options: readonly string[]): Promise<string> {
  const ended = await runNodeCommand("crawl", url, "--delay", "0ms", ...options, "--data", node.dataDir);
  expect(ended.stderr).toContain("finished: ");
  return `${ended.stdout}${ended.stderr}`;
}

/** Paths that were captured with status 200. */
async function captured(site: string): Promise<readonly string[]> {
  await using client = nodeClient(node.url, { ca: node.caPem });
  const { text } = await client.call(`/default/cdx?url=${site}/&matchType=prefix&output=json&limit=1000`);
  const captures = text
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as Record<string, string>);
  return captures.flatMap(({ url = "", status }) => (status === "200" ? new URL(url).pathname : []));
}

describe.each([
  ["without a browser", STATIC, []],
  ["with a browser", SCRIPTED, ["--browser"]],
])("a crawl %s", (_name, page, options) => {
  test.skipIf(options.length > 0 && !hasBrowser())("captures every kind of reference", async () => {
    await using site = await garden(page);
    await crawl(`${site.url}/`, "--scope", "host", ...options);
    const held = await captured(site.url);
    expect(Object.keys(FILES).filter((path) => !held.includes(path))).toEqual([]);
    // What the browser has loaded is not fetched again.
    expect(site.asked.filter((path) => path === "/master.m3u8")).toHaveLength(1);
    await using client = nodeClient(node.url, { ca: node.caPem });
    const part = await client.call(`/default/2100id_/${site.url}/film.mp4`, { headers: { range: "bytes=995-" } });
    expect(part.text).toBe("56789");
  });
});

test("the Referer follows the policies of the page and its links, and robots.txt applies to references", async () => {
  const referers: Record<string, string | undefined> = {};
  const note: SiteHandler = ({ url = "", headers }, response) => {
    referers[url] = headers.referer;
    response.end("noted");
  };
  await using site = await startWebsite({
    "/robots.txt": "User-agent: *\nDisallow: /private",
    "/choir": (_request, response) => response.writeHead(301, { location: "/choir/" }).end(),
    "/choir/": `<meta name="referrer" content="origin"><img src="/moved"><a href="quiet" rel="noreferrer">a</a>
      <img src="/full" referrerpolicy="unsafe-url"><link rel="stylesheet" href="/a.css"><a href="/law/">b</a>`,
    "/moved": (_request, response) => response.writeHead(302, { location: "/photo" }).end(),
    "/a.css": "p { background: url(font), url(private) }",
    ...Object.fromEntries(
      ["/photo", "/choir/quiet", "/full", "/font", "/private", "/law/"].map((path) => [path, note]),
    ),
  });
  await crawl(`${site.url}/choir`, "--scope", "prefix");
  expect(referers).toStrictEqual({
    "/photo": `${site.url}/`,
    "/choir/quiet": undefined,
    "/full": `${site.url}/choir/`,
    "/font": `${site.url}/a.css`,
  });
});
