/**
 * Archived pages with rewritten URLs in a real browser. The original site is reachable but must get no requests.
 * Frames, and browsers without service workers, use this mode.
 *
 * @module-tag system
 */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const PIXEL = Buffer.from(
  "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==",
  "base64",
);

const page = (body: string, head = "") =>
  `<!doctype html><html><head><title>A page</title>${head}</head><body>${body}</body></html>`;

interface Answer {
  readonly type?: string;
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Uint8Array;
}

const site = (origin: string): Readonly<Record<string, Answer>> => ({
  "/": {
    headers: { "Set-Cookie": "region=US; Path=/; Secure", "set-cookie": "session=1; HttpOnly" },
    body: page(
      `<img id="root" src="/root.png"><img id="absolute" src="${origin}/absolute.png" srcset="${origin}/wide.png 1x, /wider.png 2x">
       <div style="background: url(/inline.png)">styled</div><p id="fetched"></p><p id="added"></p>
       <a id="next" href="/next?a=1&amp;b=2#part">next</a> <a id="moved" href="${origin}/moved">moved</a>
       <iframe id="inner" src="/inner"></iframe><script src="/app.js"></script>`,
      `<base href="/deep/"><meta http-equiv="Content-Security-Policy" content="default-src 'none'">
       <link rel="stylesheet" href="${origin}/style.css" integrity="sha256-AAAA">`,
    ),
  },
  "/style.css": {
    type: "text/css",
    body: '@import "more.css"; p { color: rgb(1, 2, 3); background: url("/style.png") }',
  },
  "/more.css": { type: "text/css", body: "p { font-size: 31px }" },
  "/late": {
    body: page(
      '<div id="by-property">a</div><img src="/root.png" id="early">',
      `<script>addEventListener("load", () => {
        document.querySelector("#by-property").style.backgroundImage = 'url("${origin}/late1.png")';
        const style = document.createElement("style"); style.textContent = "body { background: url(/late2.png) }"; document.head.append(style);
        const copied = new DOMParser().parseFromString('<img src="${origin}/late3.png">', "text/html").images[0];
        document.body.append(document.adoptNode(copied));
      })</script>`,
    ),
  },
  "/app.js": {
    type: "text/plain",
    body: `
      localStorage.seen = 1; document.cookie = "a=b; path=/";
      fetch("/data.json").then((answer) => answer.json()).then(({ text }) => {
        document.querySelector("#fetched").textContent = text + document.cookie + localStorage.seen;
      });
      document.querySelector("#added").innerHTML = '<img src="${origin}/markup.png">';
      const picture = new Image(); picture.src = "/property.png"; document.body.append(picture);
      const request = new XMLHttpRequest(); request.open("GET", "${origin}/data.json"); request.setRequestHeader("X-Requested-With", "x");
      request.onload = () => { document.body.dataset.asked = request.responseText; }; request.send();`,
  },
  "/data.json": { type: "application/json", body: '{"text":"out of the archive "}' },
  "/inner": { body: page('<p id="text">a frame</p><a id="out" target="_top" href="/next?a=1&b=2">out</a>') },
  "/next?a=1&b=2": { body: page('<h1 id="part">The next page</h1>') },
  "/app/": {
    body: page(
      `<p id="place"></p><script>
         if (window.top !== window.self) document.body.remove();
         history.pushState({}, "", "/app/second?x=1");
         document.querySelector("#place").textContent = [location.pathname, window.location.search, document.location.host].join(" ");
       </script><script type="module">import { word } from "/module.js?version=3"; document.body.dataset.word = word;</script>`,
    ),
  },
  "/module.js": { type: "text/javascript", body: 'import { word } from "/deep/word.js"; export { word };' },
  "/deep/word.js": { type: "text/javascript", body: 'export const word = "imported";' },
  "/hostile": {
    body: page(`<script>
      addEventListener("message", ({ data }) => { document.body.dataset.inner = data; });
      const attempt = (name, work) => { try { document.body.dataset[name] = String(work()); } catch (error) { document.body.dataset[name] = error.name; } };
      // This is not rewritten, so it gets the real top.
      attempt("top", () => Reflect.get(Reflect.get(window, "top"), "document").title);
      attempt("cookie", () => document.cookie);
      </script>
      <iframe src="data:text/html,<script>
        fetch(location.ancestorOrigins[1] + '/api/v1/collections', { credentials: 'include' })
          .then((answer) => answer.text())
          .then((text) => parent.postMessage('read ' + text, '*'), () => parent.postMessage('refused', '*'))
      </script>"></iframe>`),
  },
  "/moved": { status: 302, headers: { Location: "/next?a=1&b=2" } },
  ...Object.fromEntries(
    "root absolute wide wider inline style markup property late1 late2 late3"
      .split(" ")
      .map((name) => [`/${name}.png`, { type: "image/png", body: PIXEL }]),
  ),
});

let node: ArchiveNodeProcess;
let archive: NodeArchive;
let browser: Browser;
let origin: string;
const asked: string[] = [];
const live = createServer((request, response) => {
  asked.push(request.url ?? "");
  response.end();
});

beforeAll(async () => {
  if (!hasBrowser()) return;
  await new Promise<void>((resolve) => live.listen(0, "127.0.0.1", resolve));
  origin = `http://127.0.0.1:${(live.address() as AddressInfo).port}`;
  node = await startArchiveNode({ replay: true });
  archive = new NodeArchive(node);
  const records = Object.entries(site(origin)).map(([path, { type = "text/html", status = 200, headers, body = "" }]) =>
    warcRecord({
      uri: origin + path,
      block: httpResponse({ status, headers: { "Content-Type": type, ...headers }, body }),
    }),
  );
  expect((await archive.upload(gzipEach(records))).status).toBe(201);
  browser = await openBrowser();
});
afterAll(async () => {
  await browser?.close();
  await archive?.[Symbol.asyncDispose]();
  await node?.stop();
  live.close();
});

const WAIT_MS = 30_000;

async function opened(path: string, tab?: Page): Promise<Page> {
  tab ??= await browser.newPage();
  tab.setDefaultTimeout(WAIT_MS);
  await tab.goto(`${node.replayUrl}/default/2026mp_/${origin}${path}`);
  return tab;
}

test.skipIf(!hasBrowser())(
  "a page is shown with all its resources, and no request is sent to the live site",
  async () => {
    const tab = await opened("/");
    await tab.waitForFunction("document.querySelector('#fetched').textContent !== '' && document.body.dataset.asked");
    expect(await tab.textContent("#fetched")).toBe("out of the archive region=US; a=b1");
    const style = "(({ color, fontSize }) => [color, fontSize])(getComputedStyle(document.querySelector('#fetched')))";
    expect(await tab.evaluate(style)).toEqual(["rgb(1, 2, 3)", "31px"]);
    const widths = "Array.from(document.images, ({ naturalWidth }) => naturalWidth).join()";
    await tab.waitForFunction(`${widths} === "1,1,1,1"`);
    expect(await tab.frameLocator("#inner").locator("#text").textContent()).toBe("a frame");
    await tab.click("#next");
    await tab.waitForSelector("h1");
    expect(new URL(tab.url())).toMatchObject({ origin: node.replayUrl, hash: "#part" });
    expect(asked).toEqual([]);
    await tab.close();
  },
);

test.skipIf(!hasBrowser())(
  "images that scripts add through styles and cloned elements are loaded from the archive",
  async () => {
    const tab = await browser.newPage();
    const shown: string[] = [];
    tab.on("response", (response) => {
      if (response.ok() && response.url().endsWith(".png")) shown.push(response.url().replace(/.*\//, ""));
    });
    await opened("/late", tab);
    await waitUntil("all pictures", async () => shown.length >= 4, { deadlineMs: WAIT_MS });
    expect(shown.sort()).toEqual(["late1.png", "late2.png", "late3.png", "root.png"]);
    expect(asked).toEqual([]);
    await tab.close();
  },
);

test.skipIf(!hasBrowser())("links out of a frame and redirects stay in the archive", async () => {
  const tab = await opened("/");
  await tab.frameLocator("#inner").locator("#out").click();
  await tab.waitForSelector("h1");
  await opened("/moved", tab);
  expect(await tab.textContent("h1")).toBe("The next page");
  expect(new URL(tab.url()).origin).toBe(node.replayUrl);
  expect(asked).toEqual([]);
  await tab.close();
});

test.skipIf(!hasBrowser())(
  "scripts see the original URL, and the embedding page learns the current location",
  async () => {
    const tab = await browser.newPage();
    await tab.route(`${node.replayUrl}/around`, (route) =>
      route.fulfill({
        contentType: "text/html",
        body: `<script>addEventListener("message", ({ data }) => { document.title = JSON.stringify(data); });</script>
        <iframe sandbox="allow-scripts" src="/default/2026mp_/${origin}/app/"></iframe>`,
      }),
    );
    await tab.goto(`${node.replayUrl}/around`);
    const body = tab.frameLocator("iframe").locator("body[data-word]");
    await body.waitFor();
    expect(await body.getAttribute("data-word")).toBe("imported");
    expect(await body.locator("#place").textContent()).toBe(`/app/second ?x=1 ${new URL(origin).host}`);
    expect(JSON.parse(await tab.title())).toEqual({
      archivestream: "page",
      collection: "default",
      url: `${origin}/app/second?x=1`,
      timestamp: "20260102030405",
      title: "A page",
    });
    expect(asked).toEqual([]);
    await tab.close();
  },
);

test.skipIf(!hasBrowser())(
  "an archived page cannot access cookies or pages of the archive's host, and its requests are anonymous",
  async () => {
    const context = await browser.newContext();
    await context.addCookies([
      { name: "session", value: "of-the-reader", url: node.replayUrl ?? "", sameSite: "Strict" },
    ]);
    const tab = await context.newPage();
    await tab.setContent("<title>secret</title>");
    const sent: Promise<string | undefined>[] = [];
    tab.on("request", (request) => {
      if (request.url().includes("/api/")) sent.push(request.allHeaders().then(({ cookie }) => cookie));
    });
    await tab.route(`${node.replayUrl}/around`, (route) =>
      route.fulfill({
        contentType: "text/html",
        body: `<title>secret</title><iframe src="/default/2026mp_/${origin}/hostile">`,
      }),
    );
    await tab.goto(`${node.replayUrl}/around`);
    const hostile = tab.frameLocator("iframe").locator("body[data-inner]");
    await hostile.waitFor();
    const found = await hostile.evaluate((body: { readonly dataset: object }) => ({ ...body.dataset }));
    expect(found).toEqual({ top: "SecurityError", cookie: "", inner: "refused" });
    expect(await Promise.all(sent)).toEqual([undefined]);
    await context.close();
  },
);

test("for a page that is not archived, a reader gets a notice and a script gets no page", async () => {
  if (!hasBrowser()) return;
  const missing = await archive.get(`/default/2026mp_/${origin}/%3Cb%3E?"<script>`);
  expect(missing).toMatchObject({ status: 404, headers: { "content-type": "text/html; charset=utf-8" } });
  expect(missing.text).toContain("is not in the archive");
  expect(missing.text).not.toMatch(/"<script>/);
  expect(await archive.get(`/default/2026js_/${origin}/none.js`)).toMatchObject({
    status: 404,
    json: { code: "capture-unknown" },
  });
});

test.for([
  ["?s=tree+ferns", "tree ferns"],
  ["find?tx_solr%5Bq%5D=M%C3%B6we", "Möwe"],
  ["find?query=NOT+(%22%3Cb%3E+site:a", "not b site a"],
  ["?q=node/7", undefined],
  ["?page=2&q=", undefined],
])("in place of the uncaptured results %s, the archive offers to search for: %s", async ([path, words]) => {
  if (!hasBrowser()) return;
  const { status, text } = await archive.get(`/default/2026mp_/https://wood.example/${path}`);
  const query = /id="site-search" href="[^"?]*\/search\?([^"]*)/.exec(text)?.[1]?.replace(/&(?:amp|#38);/g, "&");
  const expected = words && String(new URLSearchParams({ q: `${words} site:wood.example`, collection: "default" }));
  expect([status, query]).toEqual([404, expected]);
  if (query !== undefined) expect((await archive.get(`/search?${query}`)).status).toBe(200);
});

test.for(["web", "memento"])("in the view %s, the offered search covers all collections", async (view) => {
  if (!hasBrowser()) return;
  const { text } = await archive.get(`/${view}/2026mp_/https://wood.example/?q=oak`);
  expect(text).toContain('/search?q=oak+site%3Awood.example"');
});
