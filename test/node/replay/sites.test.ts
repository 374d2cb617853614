/**
 * Archived sites on their own hosts, in a real browser. The original server is reachable but must get no requests.
 *
 * @module-tag system
 */

import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { text } from "node:stream/consumers";
import type { Browser, BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const WAIT_MS = 30_000;
const DATE = "2024-05-06T07:08:09Z";
const TIME = "20240506070809";
const SCRIPT = { "Content-Type": "text/javascript" };

let dir: TempDir;
let node: TestNode;
let archive: NodeArchive;
let browser: Browser;
let context: BrowserContext;
/** Of the server that the archived sites refer to. */
let live: string;
/** Connections that it received: none may come from an archived page. */
let connections = 0;
const server = createServer((socket) => {
  connections += 1;
  socket.destroy();
});

interface Answer {
  readonly body?: string | Uint8Array;
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
}

const page = (body: string) => `<!doctype html><title>A page</title><body>${body}`;

async function store(answers: Readonly<Record<string, string | Answer>>): Promise<void> {
  const records = Object.entries(answers).map(([uri, answer]) => {
    const { body = "", status = 200, headers = {} } = typeof answer === "string" ? { body: page(answer) } : answer;
    const block = httpResponse({ status, headers: { "Content-Type": "text/html; charset=utf-8", ...headers }, body });
    return warcRecord({ uri, date: DATE, block });
  });
  expect((await archive.upload(gzipEach(records))).status).toBe(201);
}

async function open(url: string, path = `/default/${TIME}/${url}`): Promise<Page> {
  const tab = await context.newPage();
  tab.setDefaultTimeout(WAIT_MS);
  await tab.goto(`${node.webUrl}${path}`);
  await tab.waitForURL(/localhost/);
  return tab;
}

const textOf = (tab: Page, selector: string, text: string | RegExp) =>
  tab.locator(selector).filter({ hasText: text }).waitFor();

/** Status and text for a request with an explicit Host header. */
async function asked(url: string, path: string, host: string): Promise<{ status: number | undefined; text: string }> {
  const request = get(`${url}${path}`, { headers: { host } });
  const [answer] = (await once(request, "response")) as [IncomingMessage];
  return { status: answer.statusCode, text: await text(answer) };
}

test("without options, a node serves only local readers, under local host names", async () => {
  await using alone = await startTestNode();
  const url = alone.webUrl ?? "";
  const { port } = new URL(url);
  for (const host of [`localhost:${port}`, `127.0.0.1:${port}`, "localhost"]) {
    expect(await asked(url, "/api/v1/collections", host)).toMatchObject({ status: 200 });
  }
  for (const host of ["archive.example", `localhost.example:${port}`, "127.0.0.1.example"]) {
    expect(await asked(url, "/api/v1/collections", host)).toMatchObject({ status: 400 });
  }
  expect(await asked(url, "/", `unknown.localhost:${port}`)).toMatchObject({ status: 404 });
  // A second one finds another port.
  await using other = await startTestNode();
  expect(other.webUrl).not.toBe(url);
});

test("the host of a site grants no additional access, and serves no capture directly", async () => {
  await using folder = await tempDir("private-site");
  const open = { embargoSeconds: 0, exclude: [] };
  await using configured = await configuredNode({
    dataDir: folder.path,
    collections: [
      { name: "default", access: "Public", ...open },
      { name: "hidden", access: "Private", ...open },
    ],
  });
  const args = ["--config", configured.configFile];
  await using guarded = await startTestNode({ dataDir: folder.path, web: true, args });
  const url = guarded.webUrl ?? "";
  await using client = new NodeArchive(guarded);
  const record = pageRecord("https://secret.example/", "<p>a secret</p>");
  expect((await client.upload(gzipEach([record]), "hidden")).status).toBe(201);
  const captureAt = "/.archivestream/capture?for=page&url=https://secret.example/";
  const host = `${TIME}---secret-example---s443---hidden.localhost`;
  expect(await asked(url, captureAt, host)).toMatchObject({ status: 401 });
  expect((await asked(url, "/", host)).text).not.toContain("a secret");
  expect(await asked(url, captureAt, `${TIME}---secret-example.localhost`)).toMatchObject({ status: 404 });
});

describe.skipIf(!hasBrowser())("archived sites", { timeout: 60_000 }, () => {
  beforeAll(async () => {
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    live = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    dir = await tempDir("sites");
    node = await startTestNode({ web: true, dataDir: dir.path });
    archive = new NodeArchive(node);
    browser = await openBrowser();
    context = await browser.newContext();
  });
  afterAll(async () => {
    await browser?.close();
    await archive?.[Symbol.asyncDispose]();
    await node?.stop();
    await dir?.remove();
    server.close();
  });

  test("an application finds its address, its modules, workers and storage as on its own host", async () => {
    await store({
      "https://app.example/docs/": `<p id="place"></p><p id="worker"></p><p id="made"></p><p id="module"></p>
        <script>
          const show = () => { document.querySelector("#place").textContent = location.pathname + " " + localStorage.getItem("seen"); };
          localStorage.setItem("seen", "yes"); history.pushState({}, "", "/docs/start"); show();
          new Worker("/worker.js").onmessage = ({ data }) => { document.querySelector("#worker").textContent = data; };
          const code = URL.createObjectURL(new Blob(['postMessage("made, " + typeof WebTransport);']));
          new Worker(code).onmessage = ({ data }) => { document.querySelector("#made").textContent = data; };
          URL.revokeObjectURL(code);
        </script>
        <script type="importmap">{ "imports": { "greeting": "https://cdn.example/greeting.js" } }</script>
        <script type="module">
          import { greeting } from "greeting";
          const { more } = await import("/more" + ".js");
          document.querySelector("#module").textContent = greeting + more;
        </script>`,
      "https://app.example/worker.js": {
        headers: SCRIPT,
        body: 'fetch("/data.json").then((answer) => answer.json()).then((data) => postMessage(data + ", " + typeof WebTransport));',
      },
      "https://app.example/data.json": { headers: { "Content-Type": "application/json" }, body: '"from a worker"' },
      "https://app.example/more.js": { headers: SCRIPT, body: 'export const more = " twice";' },
      "https://cdn.example/greeting.js": { headers: SCRIPT, body: 'export const greeting = "imported";' },
    });
    const tab = await open("https://app.example/docs/");
    await textOf(tab, "#place", "/docs/start yes");
    await textOf(tab, "#worker", "from a worker, undefined");
    await textOf(tab, "#made", "made, undefined");
    await textOf(tab, "#module", "imported twice");
    expect(new URL(tab.url()).hostname).toBe(`${TIME}---app-example.localhost`);
  });

  test("browsers are redirected to the site's host, and programs get the page with rewritten URLs", async () => {
    await store({ "https://town.example/a?b=1": '<a href="/next">next</a>' });
    const tab = await open("", `/default/2024mp_/https://town.example/a?b=1#part`);
    await tab.waitForURL(`http://${TIME}---town-example.localhost:${new URL(node.webUrl ?? "").port}/a?b=1#part`);
    const answer = await archive.get("/default/2024mp_/https://town.example/a?b=1");
    expect(answer).toMatchObject({ status: 200 });
    expect(answer.text).toContain(`href="/default/${TIME}mp_/https://town.example/next"`);
  });

  test("links, redirects and frames of other sites lead to their hosts", async () => {
    await store({
      "https://first.example/": `<a href="${live}/moved">moved</a><iframe src="${live}/frame"></iframe>`,
      [`${live}/moved`]: { status: 302, headers: { Location: "https://last.example/page" } },
      [`${live}/frame`]: "<p>a frame</p>",
      "https://last.example/page": "<h1>the last page</h1>",
    });
    const tab = await open("https://first.example/");
    await tab.frameLocator("iframe").locator("p").filter({ hasText: "a frame" }).waitFor();
    await tab.click("a");
    await textOf(tab, "h1", "the last page");
    expect(new URL(tab.url()).hostname).toBe(`${TIME}---last-example.localhost`);
    expect(connections).toBe(0);
  });

  test("a site has its own cookies and storage, and reaches nothing of the archive or of other sites", async () => {
    const cookies = "from=server; domain=shop.example; expires=Mon, 06 May 2024 08:00:00 GMT; path=/";
    const setsForAll = `cookieStore.set({ name: "for", value: "all", domain: "localhost", expires: Date.now() + 60000 })`;
    await store({
      "https://shop.example/": {
        headers: { "Set-Cookie": cookies },
        body: page(`<script>document.cookie = "by=script; domain=shop.example; path=/"; localStorage.setItem("kept", "here");
          ${setsForAll}.then(() => { document.title = document.cookie; });</script>`),
      },
      "https://spy.example/": `<p></p><script>
          const seen = async () => {
            const api = "${node.webUrl}/api/v1/collections";
            const asked = await fetch(api, { credentials: "include" }).then(({ status }) => status, () => "failed");
            const frame = document.createElement("iframe");
            frame.src = "${node.webUrl}/";
            document.body.append(frame);
            await new Promise((resolve) => { frame.onload = resolve; });
            let inside = "closed";
            try { inside = frame.contentWindow.document.title; } catch {}
            document.querySelector("p").textContent = JSON.stringify([asked, inside, document.cookie, localStorage.length]);
          };
          seen();
        </script>`,
    });
    await context.addCookies([
      { name: "session", value: "secret", url: `http://localhost:${new URL(node.webUrl ?? "").port}` },
    ]);
    const shop = await open("https://shop.example/");
    await expect.poll(() => shop.title().catch(() => "")).toContain("by=script");
    expect((await shop.title()).split("; ").sort()).toEqual(["by=script", "for=all", "from=server"]);
    const spy = await open("https://spy.example/");
    await textOf(spy, "p", "[");
    expect(JSON.parse((await spy.textContent("p")) ?? "")).toEqual([404, "closed", "", 0]);
    const own = await context.cookies(`http://localhost:${new URL(node.webUrl ?? "").port}`);
    expect(own.map(({ name }) => name)).toEqual(["session"]);
  });

  test("frames that begin empty show what pages write into them, and other pages later", async () => {
    const picture = Buffer.from("R0lGODlhAQABAAAAACwAAAAAAQABAAA=", "base64");
    const image = (name: string) => `<img src="https://cdn.example/a.gif" onload="top.show('${name}')">`;
    await store({
      "https://cdn.example/a.gif": { headers: { "Content-Type": "image/gif" }, body: picture },
      "https://ads.example/inner/data.json": { headers: { "Content-Type": "application/json" }, body: '"fetched"' },
      "https://ads.example/inner/": `${image("later")}<script>fetch("data.json").then((answer) => answer.json()).then(top.show)</script>`,
      "https://ads.example/": `<p id="shown"></p><script>
        const shown = [];
        const show = (name) => { shown.push(name); document.querySelector("#shown").textContent = shown.sort().join(); };
        window.show = show;</script>
        <iframe name="ad"></iframe><iframe name="later"></iframe><script>
        frames.ad.document.write(${JSON.stringify(image("written"))});
        frames.later.location = "/inner/";</script>`,
    });
    const tab = await open("https://ads.example/");
    await textOf(tab, "#shown", "fetched,later,written");
    await tab.close();
  });

  test("scripts see the capture time, which the toolbar shows and can change, and missing resources are listed", async () => {
    await store({
      "https://cinema.example/": `<p id="date"></p><p id="cookie"></p><img src="https://cdn.example/none.png"><img data-src="https://cdn.example/late.png"><script>
        const day = new Date(Date.now() + 86_400_000);
        document.cookie = "seen=yes; domain=.example; expires=" + day.toUTCString();
        document.querySelector("#date").textContent = new Date().toISOString().slice(0, 10) + (new Date() instanceof Date);
        document.querySelector("#cookie").textContent = document.cookie;
        document.body.dataset.toolbar = String(document.querySelector("archive-toolbar")?.shadowRoot);</script>`,
    });
    const tab = await open("https://cinema.example/");
    await textOf(tab, "#date", "2024-05-06true");
    await textOf(tab, "#cookie", "seen=yes");
    // Playwright cannot see into closed shadow roots, so the links are reached by keyboard.
    const toolbar = tab.locator("archive-toolbar");
    await toolbar.waitFor();
    expect(await toolbar.evaluate((element: { readonly shadowRoot: unknown }) => element.shadowRoot)).toBeNull();
    const follow = async (link: number) => {
      for (let step = 0; step < link; step += 1) await tab.keyboard.press("Tab");
      await tab.keyboard.press("Enter");
    };
    // Name, close, date, compare, cite and watch come before the menu.
    const MENU = 7;
    // The menu begins with the link to the page about the capture.
    const [MISSING, CLOCK] = [2, 3];
    await follow(MENU);
    await follow(MISSING);
    await textOf(tab, "li", "https://cdn.example/none.png");
    await textOf(tab, "li", "https://cdn.example/late.png");
    await tab.getByRole("link", { name: "Back to the page" }).click();
    await toolbar.waitFor();
    await follow(MENU);
    await follow(CLOCK);
    await textOf(tab, "#date", new Date().toISOString().slice(0, 10));
    await toolbar.waitFor();
    await follow(3);
    await tab.waitForURL(/\/default\/\*\/https:\/\/cinema\.example\/$/);
    await tab.close();
  });

  test("the toolbar makes way for a consent button, and returns", async () => {
    await store({
      "https://consent.example/": `<!doctype html><p style="height: 300vh"></p>
        <div style="position: fixed; inset: auto 0 0; padding: 20px; text-align: right"><button onclick="this.parentNode.remove()">Agree</button></div>`,
    });
    const tab = await open("https://consent.example/");
    await tab.locator("archive-toolbar").waitFor();
    await tab.getByRole("button", { name: "Agree" }).click();
    await tab.waitForFunction(`getComputedStyle(document.querySelector("archive-toolbar")).bottom === "8px"`);
    await tab.close();
  });

  test("embeds see the original link of a post, and YouTube's player sees no media sources", async () => {
    const url = "https://www.youtube.com/embed/a";
    await store({ [url]: `<blockquote class="post"><a href="https://social.example/status/1">post</a></blockquote>` });
    const tab = await open(url);
    await textOf(tab, "blockquote", "post");
    expect(await tab.evaluate("[document.links[0].href, typeof MediaSource]")).toEqual([
      "https://social.example/status/1",
      "undefined",
    ]);
    await tab.close();
  });

  test("forms, varying URLs and range requests for files recorded in one part are served", async () => {
    const json = { "Content-Type": "application/json" };
    const exchange = (uri: string, body: string, answer: string, type = "application/json") => {
      const id = `<urn:uuid:${randomUUID()}>`;
      const head = `POST / HTTP/1.1\r\nContent-Type: ${type}\r\nContent-Length: ${body.length}\r\n\r\n`;
      return [
        warcRecord({
          uri,
          date: DATE,
          fields: { "WARC-Record-ID": id },
          block: httpResponse({
            headers: type === "application/json" ? json : { "Content-Type": "text/html" },
            body: answer,
          }),
        }),
        warcRecord({
          type: "request",
          uri,
          date: DATE,
          fields: { "WARC-Concurrent-To": id },
          block: Buffer.from(head + body),
        }),
      ];
    };
    const api = "https://store.example/api";
    const records = [...exchange(api, '{"q":"a"}', '"answer a"'), ...exchange(api, '{"q":"b"}', '"answer b"')];
    const sent = exchange("https://pay.example/", "amount=5", "<h1>paid 5</h1>", "application/x-www-form-urlencoded");
    records.push(...sent);
    expect((await archive.upload(gzipEach(records))).status).toBe(201);
    await store({
      "https://store.example/data?id=7&_=1714979289000": { headers: json, body: '"fresh"' },
      "https://store.example/data?id=8&_=1714979289000": { headers: json, body: '"other"' },
      "https://cdn.example/jsonp?q=1&callback=jQuery123456_1": { headers: SCRIPT, body: 'jQuery123456_1("called")' },
      "https://store.example/sound": {
        status: 206,
        body: "0123456789",
        headers: { "Content-Type": "audio/mpeg", "Content-Range": "bytes 0-9/10" },
      },
      "https://store.example/": `<p id="found"></p>
        <form method="post" action="https://pay.example/"><input name="amount" value="5"><button id="pay">pay</button></form><script>
        const found = [];
        const show = (text) => { found.push(text); document.querySelector("#found").textContent = found.sort().join(); };
        const ask = (q) => fetch("/api", { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ q }) });
        for (const q of ["a", "b"]) ask(q).then((answer) => answer.json()).then(show);
        fetch("/data?id=7&_=" + Math.round(Math.random() * 1e12 + 1e12)).then((answer) => answer.json()).then(show);
        fetch("/sound", { headers: { Range: "bytes=2-4" } }).then((answer) => answer.text()).then(show);
        window.jQuery999999_5 = show;
        document.head.append(Object.assign(document.createElement("script"), { src: "https://cdn.example/jsonp?q=1&callback=jQuery999999_5" }));
      </script>`,
    });
    const tab = await open("https://store.example/");
    await textOf(tab, "#found", "234,answer a,answer b,called,fresh");
    await tab.click("#pay");
    await textOf(tab, "h1", "paid 5");
    await tab.close();
  });

  test("the toolbar names a capture of another spelling, and lists resources that were recorded as errors", async () => {
    const far = `https://spelled.example/Page?q=${"x".repeat(5_000)}`;
    await store({
      "https://spelled.example/": { status: 302, headers: { Location: far.toLowerCase() } },
      [far]: `<h1>arrived</h1><img src="/failed.png"><script src="/app.js?v=2"></script>
        <script>fetch("/failed-data").then(() => (document.title = "asked"))</script>`,
      "https://spelled.example/failed-data": { status: 500 },
      "https://spelled.example/failed.png": { status: 500 },
      "https://spelled.example/app.js": { headers: SCRIPT },
    });
    const tab = await open("https://spelled.example/");
    await textOf(tab, "h1", "arrived");
    await tab.waitForFunction(`document.title === "asked" && document.querySelector("archive-toolbar") !== null`);
    // The toolbar is in a closed shadow root.
    const tree = await (await context.newCDPSession(tab)).send("Accessibility.getFullAXTree");
    expect(JSON.stringify(tree)).toContain("Captured as https://spelled.example/Page?q=");
    const { origin, pathname, search } = new URL(tab.url());
    await tab.goto(`${origin}/.archivestream/missing?page=${encodeURIComponent(pathname + search)}`);
    await textOf(tab, "li", "/failed-data");
    await tab.goto(
      `${node.webUrl}/check?${new URLSearchParams({ collection: "default", timestamp: TIME, url: far }).toString()}`,
    );
    await textOf(tab, "li", /failed\.png.*Recorded with status 500/);
    await textOf(tab, "li", /app\.js\?v=2.*The page shows https:\/\/spelled\.example\/app\.js,/);
    await tab.close();
  });

  test("windows of other sites check the origins of their messages", async () => {
    await store({
      "https://outer.example/": `<p id="heard"></p><button onclick="window.open('https://widget.example/window')">open</button><script>
        addEventListener("message", ({ origin, source, data }) => {
          if (origin !== "https://widget.example") return;
          if (data === "ready") source.postMessage("hello", "https://widget.example");
          else document.querySelector("#heard").textContent += data;
        });</script>`,
      "https://widget.example/window": `<script>
        addEventListener("message", ({ origin, data }) => {
          if (origin === "https://outer.example") opener.postMessage(data + " again", origin);
        });
        opener.postMessage("for somebody else", "https://other.example");
        opener.postMessage("ready", "https://outer.example");</script>`,
    });
    const tab = await open("https://outer.example/");
    await tab.click("button");
    await textOf(tab, "#heard", /^hello again$/);
    await tab.close();
  });

  test("a frame of another site runs on its own host, and both check the origins that they had", async () => {
    await store({
      "https://till.example/": `<p id="heard"></p><script>
        addEventListener("message", ({ origin, source, data }) => {
          if (origin !== "https://pay.example") return;
          if (data === "ready") source.postMessage("hello", "https://pay.example");
          else document.querySelector("#heard").textContent += data;
        });</script><iframe src="https://pay.example/form"></iframe>`,
      "https://pay.example/form": `<script>
        addEventListener("message", ({ origin, data }) => {
          if (origin === "https://till.example") parent.postMessage(data + " from " + location.pathname, origin);
        });
        parent.postMessage("for somebody else", "https://other.example");
        parent.postMessage("ready", "https://till.example");</script>`,
    });
    const tab = await open("https://till.example/");
    await textOf(tab, "#heard", /^hello from \/form$/);
    expect(new URL(tab.frames()[1]?.url() ?? "").hostname).toBe(`${TIME}---pay-example.localhost`);
    await tab.close();
  });

  test("a site with a long name has a host of its own, too, which is found among its neighbours", async () => {
    const site = `https://www.minutes-of-the-${"very-".repeat(6)}long-meeting.example`;
    const neighbours = Array.from(
      { length: 70 },
      (_, index) => [`https://minutes-of-the-a.example/${index}`, "a"] as const,
    );
    await store({
      ...Object.fromEntries(neighbours),
      "https://index.example/": `<a href="${site}/app">minutes</a>`,
      [`${site}/app`]: `<p></p><script>
        history.pushState({}, "", "${site}/app/2024");
        new Worker("${site}/worker.js").onmessage = ({ data }) => {
          document.querySelector("p").textContent = data + " " + location.pathname;
        };</script>`,
      [`${site}/worker.js`]: { headers: SCRIPT, body: 'postMessage("works at")' },
    });
    const tab = await open("https://index.example/");
    await tab.click("a");
    await textOf(tab, "p", "works at /app/2024");
    expect(new URL(tab.url()).hostname).toMatch(/^\d{14}---example-minutes--of--t---d[0-9a-f]{20}\.localhost$/);
    await tab.close();
  });

  test("sites with long names frame each other by script, and check the origins of their messages", async () => {
    const outer = `https://outer-${"long-".repeat(9)}name.example`;
    const inner = `https://inner-${"long-".repeat(9)}name.example`;
    await store({
      [`${outer}/`]: `<p></p><script>
        addEventListener("message", ({ origin, data }) => {
          if (origin === "${inner}") document.querySelector("p").textContent += data;
        });
        document.body.append(Object.assign(document.createElement("iframe"), { src: "${inner}/form" }));</script>`,
      [`${inner}/form`]: `<script>parent.postMessage("from " + location.pathname, "${outer}");</script>`,
    });
    const tab = await open(`${outer}/`);
    await textOf(tab, "p", /^from \/form$/);
    await tab.close();
  });

  test("browsers that cannot confine scripts get rewritten pages", async () => {
    await store({ "https://older.example/": "<p>an older browser</p>" });
    const older = await browser.newContext();
    await older.addInitScript("delete window.navigation");
    const tab = await older.newPage();
    const port = new URL(node.webUrl ?? "").port;
    const rewritten = `http://localhost:${port}/default/${TIME}/https://older.example/`;
    for (const address of [rewritten, `http://${TIME}---older-example.localhost:${port}/`]) {
      await tab.goto(address);
      await tab.frameLocator("iframe").locator("p").filter({ hasText: "an older browser" }).waitFor();
      expect(tab.url().replace("#rewritten", "")).toBe(rewritten);
    }
    await older.close();
  });

  test("a reader gets a notice for a page that is not archived", async () => {
    await store({ "https://gap.example/": '<a href="/none">next</a>' });
    const tab = await open("https://gap.example/");
    await tab.click("a");
    await textOf(tab, "h1", "This page is not in the archive");
    const calendar = await tab.getByRole("link", { name: "Captures of this URL" }).getAttribute("href");
    expect(calendar).toBe(`${node.webUrl?.replace("127.0.0.1", "localhost")}/default/*/https://gap.example/none`);
  });

  test("the host name of a site is resolved by a node that was started later", async () => {
    await store({ "https://kept.example/": "<p>kept</p>" });
    const port = new URL(node.webUrl ?? "").port;
    await node.stop();
    node = await startTestNode({ dataDir: dir.path, args: ["--web", `127.0.0.1:${port}`] });
    Object.assign(node, { webUrl: `http://127.0.0.1:${port}` });
    const tab = await context.newPage();
    await tab.goto(`http://${TIME}---kept-example.localhost:${port}/`);
    await textOf(tab, "p", "kept");
  });
});
