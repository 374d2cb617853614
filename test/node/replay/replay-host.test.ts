/**
 * Archived sites on the replay host, which they all share, in a real browser.
 *
 * @module-tag system
 */

import { hash } from "node:crypto";
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { text } from "node:stream/consumers";
import type { Browser, BrowserContext, Frame, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const WAIT = { timeout: 30_000 };
const DATE = "2024-05-06T07:08:09Z";
const TIME = "20240506070809";
const TYPES: Readonly<Record<string, string>> = { js: "text/javascript", pdf: "application/pdf", txt: "text/plain" };

/** Pages report what they find with `note(name, value)`. */
const page = (body: string) =>
  `<!doctype html><script>var notes = {}; function note(name, value) { notes[name] = value; }</script><body>${body}`;

/** Two sites have this page, and different files at the same paths. */
const twin = (name: string, other: string) => ({
  [`https://${name}.example/`]: page(`<h1>${name}</h1><script src="/name.js"></script>
    <a id="other" href="https://${other}.example/">other</a> <a id="next" href="next">next</a>
    <a id="tab" href="next" target="_blank">tab</a> <a id="top" href="/next" target="_top">top</a> <a id="pdf" href="a.pdf">pdf</a>
    <form method="post" action="/find"><input name="q" value="${name}"><button>find</button></form>
    <script>
      note("before", [Object.keys(localStorage), sessionStorage.length, document.cookie]);
      localStorage.by = "${name}"; sessionStorage.setItem("by", "${name}"); document.cookie = "by=${name}; domain=${name}.example";
      indexedDB.databases().then((all) => { note("databases", all.map(({ name }) => name)); indexedDB.open("of-${name}"); });
      caches.keys().then((all) => { note("caches", all); caches.open("of-${name}"); });
    </script>`),
  [`https://${name}.example/name.js`]: `note("script", "${name}")`,
  [`https://${name}.example/name.txt`]: name,
  [`https://${name}.example/next`]: page(`<h1>next of ${name}</h1>`),
  [`https://${name}.example/a.pdf`]: "%PDF-1.4",
  [`https://${name}.example/find?__wb_method=post&q=${name}`]: page(`<h1>found ${name}</h1>`),
});

const SIGNED = `note("signed", typeof location.hostname)`;

const CAPTURES: Readonly<Record<string, string>> = {
  ...twin("one", "two"),
  ...twin("two", "one"),
  "https://app.example/docs/?v=1": page(`<script type="module" src="main.js"></script>
    <iframe id="near" src="near"></iframe><iframe srcdoc="<script>fetch('/data.txt').then((r) => r.text()).then((t) => parent.note('srcdoc', t))</script>"></iframe>
    <button onclick="window.open('https://widget.example/frame')">open</button>
    <script>
      const read = (name, ...parts) => fetch(...parts).then((answer) => answer.text()).then((text) => note(name, text));
      note("place", location.pathname + location.search); note("year", new Date().getFullYear()); note("isTop", parent === window);
      read("fuzzy", "/data.txt?_=" + Date.now());
      read("post", "https://api.example/ask", { method: "POST", body: new URLSearchParams({ q: "a" }) });
      fetch("/lost.txt");
      new Worker("worker.js").onmessage = ({ data }) => note("worker", data);
      const code = 'fetch("' + location.origin + '/data.txt").then((r) => r.text()).then(postMessage)';
      new Worker(URL.createObjectURL(new Blob([code]))).onmessage = ({ data }) => note("textWorker", data);
      const far = document.createElement("iframe");
      document.body.append(far); far.contentWindow; far.src = "https://widget.example/frame";
      addEventListener("message", ({ data, origin, source }) => {
        const sender = source === far.contentWindow ? "far" : source === near.contentWindow ? "near" : "popup";
        if (data !== "hello") return note(sender, [origin, data]);
        source.postMessage("for another site", "https://other.example");
        source.postMessage("reply", origin);
      });
      localStorage.by = "app";
      dispatchEvent(new StorageEvent("storage", { key: "by", storageArea: localStorage }));
    </script>`),
  "https://app.example/docs/main.js": `import word from "https://cdn.example/word.js"; note("module", word);`,
  "https://cdn.example/word.js": `export default "imported";`,
  "https://app.example/docs/worker.js": `fetch("/data.txt").then((r) => r.text()).then((t) => postMessage([t, new Date().getFullYear()]));`,
  "https://app.example/data.txt": "of app",
  "https://api.example/ask?__wb_method=post&q=a": "answer",
  "https://app.example/docs/near": page(`<script>parent.postMessage("from near", "https://app.example")</script>`),
  "https://widget.example/data.txt": "of widget",
  "https://widget.example/frame": page(`<script>
    onmessage = async ({ data, origin, source }) =>
      source.postMessage([data, origin, localStorage.getItem("by"), await (await fetch("/data.txt")).text()], "*");
    (opener ?? parent).postMessage("hello", "https://app.example");</script>`),
  "https://www.paper.example/host": page(`<a href="/next"></a><script src="/host.js"></script><script>
    note("links", [document.links[0].hostname === location.hostname, document.links[0].href.startsWith(location.origin)]);
    note("isTop", [top === self, window.top === window]);
    onhashchange = () => note("fragment", location.hash); onhashchange();
    const integrity = "sha256-${hash("sha256", SIGNED, "base64")}";
    document.head.append(Object.assign(document.createElement("script"), { src: "/signed.js", integrity }));
    new Worker("/host-worker.js", { type: "module" }).onmessage = ({ data }) => note("worker", data);</script>`),
  "https://www.paper.example/host.js": `const l = window.location; note("name", [l.hostname, l.host === "www.paper.example"]);`,
  "https://www.paper.example/signed.js": SIGNED,
  "https://www.paper.example/host-worker.js": `import "/host-part.js";`,
  "https://www.paper.example/host-part.js": `postMessage(new URL("https://a.example/").hostname);`,
  "https://frames.example/": `<frameset cols="50%,50%"><frame name="menu" src="menu"><frame name="main" src="https://two.example/next"></frameset>`,
  "https://frames.example/menu": page(`<a href="text" target="main">text</a> <a href="text" target="_top">alone</a>
    <form method="post" action="https://one.example/find" target="main"><button name="q" value="one">find</button></form>
    <button onclick="window.open('https://one.example/next', 'main')">open</button>`),
  "https://docs.example/search.html": page("<h1>search</h1>"),
  "https://docs.example/": page(`<a href="search.html?q=ferns">ferns</a>`),
  "https://frames.example/text": page("<h1>a text</h1>"),
  "https://www.paper.example/": page(`<script>
    (async () => {
      document.domain = "paper.example"; note("domain", document.domain);
      const { serviceWorker } = navigator;
      const registration = await serviceWorker.register("/sw.js");
      registration.addEventListener("updatefound", () => {}); registration.onupdatefound = () => {};
      note("worker", (await serviceWorker.ready).active.state);
      for (const one of await serviceWorker.getRegistrations()) await one.unregister();
      note("data", await (await fetch("https://app.example/data.txt")).text());
    })();</script>`),
};

const open = new AsyncDisposableStack();
let node: ArchiveNodeProcess;
let port: number;
let archive: string;
let replayHost: string;

beforeAll(async () => {
  const dir = open.use(await tempDir("replay-host"));
  port = await freePort();
  archive = `http://www.archive.localhost:${port}`;
  replayHost = `http://replay.archive.localhost:${port}`;
  const rules = { embargoSeconds: 0, exclude: [] };
  const collections = [
    { name: "default", access: "Public" as const, ...rules },
    { name: "room", access: "Private" as const, networks: ["127.0.0.0/8"], ...rules },
  ];
  const { configFile } = open.use(await configuredNode({ dataDir: dir.path, collections }));
  const args = [
    "--config",
    configFile,
    "--web",
    `127.0.0.1:${port}`,
    "--public-url",
    archive,
    "--replay-host",
    replayHost,
  ];
  node = open.use(await startArchiveNode({ dataDir: dir.path, args }));
  await using client = new NodeArchive(node);
  const records = Object.entries(CAPTURES).map(([uri, body]) => {
    const headers = {
      "Content-Type": TYPES[uri.split(".").at(-1) ?? ""] ?? "text/html",
      "Cache-Control": "max-age=9999",
    };
    return warcRecord({ uri, date: DATE, block: httpResponse({ status: 200, headers, body }) });
  });
  expect((await client.upload(gzipEach(records))).status).toBe(201);
  const secret = pageRecord("https://secret.example/", "<h1>a secret</h1>");
  expect((await client.upload(gzipEach([secret]), "room")).status).toBe(201);
}, 90_000);
afterAll(() => open.disposeAsync());

async function ask(origin: string, path: string, headers: Record<string, string> = {}, body?: string) {
  const host = origin.replace("http://", "");
  const sent = request({ host: "127.0.0.1", port, path, method: body ? "POST" : "GET", headers: { host, ...headers } });
  const [answer] = (await once(sent.end(body), "response")) as [IncomingMessage];
  return { status: answer.statusCode, headers: answer.headers, text: await text(answer) };
}

test("the replay host serves none of the archive's pages, and ignores tokens and reading rooms", async () => {
  for (const path of ["/", "/login", "/api/v1/collections", `/default/${TIME}id_/https://one.example/`]) {
    for (const host of [replayHost, "REPLAY.archive.localhost."]) expect((await ask(host, path)).status).toBe(404);
  }
  const own = { "sec-fetch-site": "same-origin" };
  expect((await ask(archive, `/room/${TIME}id_/https://secret.example/`, own)).text).toContain("a secret");
  const capture = (collection: string) =>
    `/.archivestream/capture?for=page&url=https://secret.example/&site=${collection}/${TIME}/https://secret.example`;
  for (const headers of [own, { authorization: `Bearer ${node.token}` }]) {
    expect((await ask(replayHost, capture("room"), headers)).status).toBe(401);
    expect((await ask(replayHost, capture("memento"), headers)).status).toBe(404);
  }
});

test("archived scripts can neither use a login nor plant one, and administrators see the mode", async () => {
  const form = { "content-type": "application/x-www-form-urlencoded" };
  const own = { ...form, "sec-fetch-site": "same-origin", origin: archive };
  const sibling = { ...form, "sec-fetch-site": "same-site", origin: replayHost };
  const fields = new URLSearchParams({ token: node.token, name: "Ada" }).toString();
  expect((await ask(archive, "/login", sibling, fields)).status).toBe(403);
  const { headers } = await ask(archive, "/login", own, fields);
  const [cookie = ""] =
    headers["set-cookie"]?.find((line) => line.startsWith("__Host-archive-session"))?.split(";") ?? [];
  expect((await ask(archive, "/state", { cookie })).text).toContain("Replay host");
  const secret = `/room/${TIME}id_/https://secret.example/`;
  expect((await ask(archive, secret, { cookie })).status).toBe(200);
  expect((await ask(archive, secret, { cookie, "sec-fetch-site": "same-site" })).status).toBe(401);
  expect((await ask(archive, "/logout", { ...sibling, cookie }, "a=b")).status).toBe(403);
  for (const planted of ["", "__Secure-"])
    expect((await ask(archive, secret, { cookie: cookie.replace("__Host-", planted) })).status).toBe(401);
});

describe.skipIf(!hasBrowser())("in a browser", { timeout: 90_000 }, () => {
  let browser: Browser;
  let context: BrowserContext;
  beforeAll(async () => {
    browser = open.use(await openBrowser());
    context = await browser.newContext();
    context.setDefaultTimeout(WAIT.timeout);
  }, 90_000);

  const cited = (url: string) => `${archive}/default/${TIME}/${url}`;
  const inner = (tab: Page) => tab.frameLocator("#archived");
  const frameOf = (tab: Page) => tab.mainFrame().childFrames()[0] as Frame;
  const shows = (tab: Page, heading: string) =>
    inner(tab).getByRole("heading", { name: heading, exact: true }).waitFor();
  const notesOf = (frame: Frame) => expect.poll(() => frame.evaluate("notes").catch(() => ({})), WAIT);
  async function visit(address: string): Promise<Page> {
    const tab = await context.newPage();
    await tab.goto(address);
    return tab;
  }

  test("an application finds its path, resources, clock, workers, frames and windows", async () => {
    // With a second site open, the service worker cannot guess the site of a client.
    await using other = await visit(cited("https://two.example/next"));
    await shows(other, "next of two");
    await using tab = await visit(cited("https://app.example/docs/?v=1"));
    const widget = ["https://widget.example", ["reply", "https://app.example", null, "of widget"]];
    await notesOf(frameOf(tab)).toEqual({
      place: "/docs/?v=1",
      year: 2024,
      isTop: true,
      module: "imported",
      fuzzy: "of app",
      post: "answer",
      worker: ["of app", 2024],
      textWorker: "of app",
      srcdoc: "of app",
      near: ["https://app.example", "from near"],
      far: widget,
    });
    expect(await tab.getByText("Limited view").isVisible()).toBe(false);
    await inner(tab).getByRole("button").click();
    await notesOf(frameOf(tab)).toMatchObject({ popup: widget });

    const choose = async (name: string) => {
      await tab.getByText("Options").click();
      await tab.getByRole("button", { name }).click();
    };
    expect(await inner(tab).locator("archive-toolbar").count()).toBe(0);
    await choose("Missing resources");
    await inner(tab).locator("li").waitFor();
    expect(await inner(tab).locator("li").allTextContents()).toEqual(["https://app.example/lost.txt"]);
    await inner(tab).getByRole("link", { name: "Back to the page" }).click();
    await choose("Use today's clock");
    await notesOf(frameOf(tab)).toMatchObject({ year: new Date().getFullYear() });
    await context.clearCookies();
  });

  test("sites keep their files, storage and history apart, under addresses that can be cited", async () => {
    await using tab = await visit(cited("https://one.example/"));
    const first = { before: [[], 0, ""], databases: [], caches: [] };
    await notesOf(frameOf(tab)).toEqual({ ...first, script: "one" });
    await frameOf(tab).evaluate(`history.replaceState({ kept: 1 }, "")`);
    await inner(tab).locator("#other").click();
    await notesOf(frameOf(tab)).toEqual({ ...first, script: "two" });
    await tab.waitForURL(cited("https://two.example/"));
    expect(await frameOf(tab).evaluate("document.referrer")).toBe("https://one.example/");
    expect(await context.cookies()).toEqual([]);

    await tab.evaluate("history.back()");
    const again = { before: [["by"], 1, "by=one"], databases: ["of-one"], caches: ["of-one"], script: "one" };
    await notesOf(frameOf(tab)).toEqual(again);
    expect(await frameOf(tab).evaluate("history.state")).toEqual({ kept: 1 });
    await tab.waitForURL(cited("https://one.example/"));
    await frameOf(tab).evaluate("notes = {}; location.reload()");
    await notesOf(frameOf(tab)).toEqual(again);
    await tab.evaluate("history.forward()");
    await tab.waitForURL(cited("https://two.example/"));
    await tab.reload();
    await shows(tab, "two");
  });

  test("links and forms lead to pages of their own site, whatever their target", async () => {
    await using tab = await visit(cited("https://one.example/"));
    const [opened] = await Promise.all([context.waitForEvent("page"), inner(tab).locator("#tab").click()]);
    await opened.waitForURL(cited("https://one.example/next"));
    await shows(opened, "next of one");
    await opened.close();
    const steps = { "#next": "next of one", "#top": "next of one", button: "found one", "#pdf": "PDF file" };
    for (const [control, heading] of Object.entries(steps)) {
      await inner(tab).locator(control).click();
      await shows(tab, heading);
      await tab.evaluate("history.back()");
      await shows(tab, "one");
    }
  });

  test("a static page keeps its query in the cited address, and the toolbar says that it was captured without", async () => {
    await using tab = await visit(cited("https://docs.example/"));
    await inner(tab).getByText("ferns").click();
    await tab.waitForURL(cited("https://docs.example/search.html?q=ferns"));
    await tab.getByText("Captured without the query").waitFor();
  });

  test("a frame's links keep their site in other frames", async () => {
    await using tab = await visit(cited("https://frames.example/"));
    const part = (name: string) => inner(tab).frameLocator(`[name=${name}]`);
    await part("main").getByText("next of two").waitFor();
    await part("menu").getByText("text").click();
    await part("main").getByText("a text").waitFor();
    await part("menu").getByText("find").click();
    await part("main").getByText("found one").waitFor();
    await part("menu").getByText("open").click();
    await part("main").getByText("next of one").waitFor();
    await part("menu").getByText("alone").click();
    await shows(tab, "a text");
    await tab.waitForURL(cited("https://frames.example/text"));
  });

  test("a restarted service worker knows the open pages, and forgets closed ones", async () => {
    await using other = await visit(cited("https://two.example/"));
    await shows(other, "two");
    await using tab = await visit(cited("https://one.example/"));
    await shows(tab, "one");
    // A document without the page's scripts sees the worker's own cache.
    await using plain = await visit(`${replayHost}/.archivestream/probe.svg`);
    const cache = `(await caches.open("archivestream-clients"))`;
    const closed = `"/.archivestream/clients/closed"`;
    await plain.evaluate(`(async () => ${cache}.put(${closed}, Response.json({ site: "", sinceMs: 0 })))()`);
    const session = await context.newCDPSession(plain);
    await session.send("ServiceWorker.enable");
    await session.send("ServiceWorker.stopAllWorkers");
    const name = `fetch("/name.txt").then((answer) => answer.text())`;
    expect([await frameOf(tab).evaluate(name), await frameOf(other).evaluate(name)]).toEqual(["one", "two"]);
    await inner(tab).locator("#next").click();
    await expect.poll(() => plain.evaluate(`(async () => !(await ${cache}.match(${closed})))()`), WAIT).toBe(true);
    expect(await frameOf(other).evaluate(name)).toBe("two");
  });

  test("pages can set document.domain and manage a service worker, here and on site hosts", async () => {
    const expected = { domain: "paper.example", worker: "activated", data: "of app" };
    await using framed = await visit(cited("https://www.paper.example/"));
    await notesOf(frameOf(framed)).toEqual(expected);
    await using alone = await visit(`http://${TIME}---www-paper-example.localhost:${port}/`);
    await notesOf(alone.mainFrame()).toEqual(expected);
  });

  test("scripts see the original host name, here and on site hosts", async () => {
    const both = [true, true];
    const name = ["www.paper.example", true];
    const expected = { name, links: both, isTop: both, fragment: "#a", signed: "string", worker: "a.example" };
    await using framed = await visit(cited("https://www.paper.example/host#a"));
    await notesOf(frameOf(framed)).toEqual(expected);
    await framed.evaluate('location.hash = "b"');
    await notesOf(frameOf(framed)).toMatchObject({ fragment: "#b" });
    await using alone = await visit(`http://${TIME}---www-paper-example.localhost:${port}/host#a`);
    await notesOf(alone.mainFrame()).toEqual(expected);
  });

  test("restricted pages, and browsers that cannot use the replay host, get rewritten pages", async () => {
    await using tab = await visit(`${archive}/room/${TIME}/https://secret.example/`);
    await shows(tab, "a secret");
    expect(frameOf(tab).url()).toContain(`${archive}/~`);
    await using blocked = await browser.newContext();
    await blocked.route(`${replayHost}/**`, (route) => route.abort());
    await using withoutScripts = await browser.newContext({ javaScriptEnabled: false });
    for (const other of [blocked, withoutScripts]) {
      const reader = await other.newPage();
      await reader.goto(cited("https://one.example/next"));
      await reader.locator("#archived").first().contentFrame().getByText("next of one").waitFor(WAIT);
      expect(await reader.getByText("Limited view").isVisible()).toBe(true);
    }
  });

  test("an address without a site shows no capture", async () => {
    await using tab = await visit(`${replayHost}/next`);
    await tab.getByText("does not say which archived site").waitFor();
  });
});
