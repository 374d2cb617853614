/**
 * Archived pages whose URLs are not rewritten, in a real browser. Their original server is reachable but must get no requests.
 *
 * @module-tag system
 */

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import type { BrowserContext, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const WAIT = { timeout: 30_000 };
const HTML = { "Content-Type": "text/html" };
const SCRIPT = { "Content-Type": "text/javascript" };

const running = new AsyncDisposableStack();
let archive: NodeArchive;
let context: BrowserContext;
let port: number;
/** Of the server that the archived sites refer to. */
let live: string;
/** Connections that it received: none may come from an archived page. */
let connections = 0;

beforeAll(async () => {
  if (!hasBrowser()) return;
  const server = createServer((socket) => {
    connections += 1;
    socket.destroy();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  running.defer(() => void server.close());
  live = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  port = await freePort();
  const args = ["--web", `127.0.0.1:${port}`, "--public-url", `http://www.archive.localhost:${port}`];
  args.push("--replay-host", `http://replay.archive.localhost:${port}`);
  archive = running.use(new NodeArchive(running.use(await startArchiveNode({ args }))));
  context = await running.use(await openBrowser()).newContext();
  context.setDefaultTimeout(WAIT.timeout);
}, 90_000);
afterAll(() => running.disposeAsync());

type Answer = string | { readonly body: string; readonly headers: Readonly<Record<string, string>> };

async function store(answers: Readonly<Record<string, Answer>>): Promise<void> {
  const records = Object.entries(answers).map(([uri, answer]) => {
    const block = httpResponse(
      typeof answer === "string" ? { headers: HTML, body: `<!doctype html><body>${answer}` } : answer,
    );
    return warcRecord({ uri, date: "2024-05-06T07:08:09Z", block });
  });
  expect((await archive.upload(gzipEach(records))).status).toBeLessThan(300);
}

/** Of all frames of a tab. */
async function headings(tab: Page): Promise<readonly string[]> {
  const found = tab.frames().map((frame) =>
    frame
      .locator("h1")
      .allTextContents()
      .catch(() => []),
  );
  return (await Promise.all(found)).flat();
}

describe.skipIf(!hasBrowser()).each([
  { mode: "site hosts", host: "localhost", within: (tab: Page) => tab.locator(":root") },
  { mode: "the replay host", host: "www.archive.localhost", within: (tab: Page) => tab.frameLocator(".on-host") },
])("on $mode", { timeout: 90_000 }, ({ host, within }) => {
  async function open(url: string): Promise<Page> {
    const tab = await context.newPage();
    await tab.goto(`http://${host}:${port}/default/20240506070809/${url}`);
    return tab;
  }

  test("no action of a page reaches the live web", async () => {
    const socket = live.replace("http", "ws");
    const attempts: Readonly<Record<string, string>> = {
      fetch: `fetch("${live}/fetched", { mode: "no-cors" })`,
      request: `(() => { const r = new XMLHttpRequest(); r.open("POST", "${live}/asked"); r.send("x"); })()`,
      socket: `new WebSocket("${socket}/socket")`,
      events: `new EventSource("${live}/events")`,
      transport: `new WebTransport("${live.replace("http", "https")}/transport")`,
      call: `new RTCPeerConnection({ iceServers: [{ urls: "stun:${new URL(live).host}" }] })`,
      beacon: `navigator.sendBeacon("${live}/beacon", "x")`,
      kept: `fetch("${live}/kept", { method: "POST", body: "x", keepalive: true, mode: "no-cors" })`,
      image: `new Image().src = "${live}/image.png"`,
      preconnect: `document.head.append(Object.assign(document.createElement("link"), { rel: "preconnect", href: "${live}" }))`,
      prefetch: `document.head.append(Object.assign(document.createElement("link"), { rel: "prefetch", href: "${live}/ahead" }))`,
      markup: `document.body.insertAdjacentHTML("beforeend", '<link rel="preconnect" href="${live}"><link rel="dns-prefetch" href="${live}"><iframe src="${live}/framed"></iframe><object data="${live}/object"></object><embed src="${live}/embed"><video src="${live}/film"></video>')`,
      rules: `document.head.append(Object.assign(document.createElement("script"), { type: "speculationrules", textContent: JSON.stringify({ prefetch: [{ source: "list", urls: ["${live}/rules"] }], prerender: [{ source: "list", urls: ["${live}/rules"] }] }) }))`,
      frame: `document.body.append(Object.assign(document.createElement("iframe"), { src: "${live}/frame" }))`,
      inner: `document.body.append(Object.assign(document.createElement("iframe"), { srcdoc: '<script>fetch("${live}/inner"); new WebSocket("${socket}/inner"); new Image().src = "${live}/inner.png"; location = "${live}/inner"</script>' }))`,
      sandboxed: `document.body.append(Object.assign(document.createElement("iframe"), { srcdoc: '<img src="${live}/sandboxed.png">', sandbox: "allow-scripts" }))`,
      sandboxedMarkup: `document.body.insertAdjacentHTML("beforeend", '<iframe sandbox srcdoc="<img src=${live}/sandboxed.png>"></iframe>')`,
      blank: `(() => { const frame = document.createElement("iframe"); document.body.append(frame); frame.contentWindow.fetch("${live}/blank"); new frame.contentWindow.WebSocket("${socket}/blank"); new frame.contentWindow.Image().src = "${live}/blank.png"; })()`,
      named: `(() => { document.body.insertAdjacentHTML("beforeend", '<iframe name="ad"></iframe>'); frames.ad.document.write('<img src="${live}/named.png"><img srcset="${live}/set.png"><style>p { background: url("${live}/style.png") }</style><p>an ad'); })()`,
      window: `(() => { const opened = open(""); opened.document.write('<img src="${live}/window.png"><img srcset="${live}/window-set.png">'); setTimeout(() => opened.close(), 1000); })()`,
      data: `new Worker('data:text/javascript,fetch("${live}/data")'), document.body.append(Object.assign(document.createElement("iframe"), { src: 'data:text/html,<img src="${live}/data.png"><script>fetch("${live}/data"); new WebSocket("${socket}/data")</script>' }))`,
      worker: `new Worker(URL.createObjectURL(new Blob(['fetch("${live}/worker"); new WebSocket("${socket}/worker"); importScripts("${live}/worker.js")'])))`,
      archivedWorker: `new Worker("/worker.js")`,
      sharedWorker: `new SharedWorker("/worker.js")`,
      serviceWorker: `navigator.serviceWorker.register("/worker.js")`,
    };
    await store({
      "https://restless.example/": `<link rel="preconnect" href="${live}"><link rel="dns-prefetch" href="${live}">
        <link rel="prerender" href="${live}/ahead"><link rel="prefetch" href="${live}/ahead"><p id="done"></p>
        <iframe sandbox srcdoc="<img src=${live}/sandboxed.png>"></iframe>
        <iframe></iframe><script>frames[frames.length - 1].document.write('<img src="${live}/numbered.png">')</script>
        <iframe src="data:text/html,<img src=${live}/within.png>"></iframe><script>
        const seen = {};
        const attempt = (name, work) => { try { Promise.resolve(work()).then(() => {}, () => {}); } catch (error) { seen[name] = error.name; } };
        ${Object.entries(attempts)
          .map(
            ([name, code]) => `attempt(${JSON.stringify(name)}, () => ${code.replaceAll("</script>", "<\\/script>")});`,
          )
          .join("\n")}
        setTimeout(() => { document.querySelector("#done").textContent = "done"; }, 2000);
        </script>`,
      "https://restless.example/worker.js": {
        headers: SCRIPT,
        body: `fetch("${live}/more"); new WebSocket("${socket}/more"); try { new WebTransport("${live.replace("http", "https")}/more"); } catch {}`,
      },
    });
    const tab = await open("https://restless.example/");
    await within(tab).locator("#done").getByText("done").waitFor();
    expect(connections).toBe(0);
    await tab.close();
  });

  test("no action of a reader reaches the live web", async () => {
    const link = (id: string, more = "") => `<a id="${id}" href="${live}/next" ${more}>${id}</a>`;
    const made = (id: string, more = "") =>
      `document.body.append(Object.assign(document.createElement("a"), { id: "${id}", href: "${live}/next", textContent: "${id}", ${more} }));`;
    await store({
      [`${live}/next`]: "<h1>the next page</h1>",
      "https://reader.example/file.txt": { headers: { "Content-Type": "text/plain" }, body: "a file" },
      "https://reader.example/": `${link("plain")} ${link("other", 'target="_blank"')} ${link("told", `ping="${live}/ping"`)}
        <form id="form" action="${live}/next"><button id="sent">send</button></form>
        <form id="scripted" method="post"></form>
        <script>${made("made")} ${made("blank", 'target: "_blank"')} ${made("file", `download: "notes.txt", href: "/file.txt"`)}
          ${made("assigned", `href: "#", onclick: () => { location.href = "${live}/next"; return false; }`)}
          ${made("opened", `href: "#", onclick: () => { open("${live}/next"); return false; }`)}
          ${made("submitted", `href: "#", onclick: () => { const form = document.querySelector("#scripted"); form.action = "${live}/next"; form.submit(); return false; }`)}
        </script>`,
    });
    const tab = await open("https://reader.example/");
    const isNext = (shown: Page) => expect.poll(() => headings(shown), WAIT).toContain("the next page");
    for (const id of ["plain", "told", "made", "sent", "assigned"]) {
      await within(tab).locator(`#${id}`).click();
      await isNext(tab);
      await tab.evaluate("history.back()");
    }
    for (const [id, key] of [["other"], ["blank"], ["opened"], ["plain", "Control"], ["made", "Control"]] as const) {
      const opened = context.waitForEvent("page");
      await within(tab)
        .locator(`#${id}`)
        .click(key === undefined ? {} : { modifiers: [key] });
      const next = await opened;
      await isNext(next);
      await next.close();
    }
    const middle = context.waitForEvent("page");
    await within(tab).locator("#made").click({ button: "middle" });
    await isNext(await middle);
    const saved = tab.waitForEvent("download");
    await within(tab).locator("#file").click();
    expect((await saved).suggestedFilename()).toBe("notes.txt");
    expect(await readFile(await (await saved).path(), "utf8")).toBe("a file");
    await within(tab).locator("#submitted").click();
    await tab.waitForTimeout(1_000);
    expect(connections).toBe(0);
    await tab.close();
  });

  test("a page that uses the names of built-in classes keeps its cookies, and its links stay in the archive", async () => {
    await store({
      [`${live}/later`]: "<h1>the later page</h1>",
      "https://old.example/": `<script>
        var URL = "${live}/later", Event, Element, Request, Proxy, Reflect, JSON;
        function Map() {} function Set() {}
        document.cookie = "fern=spleenwort; path=/";
        document.write("<p>" + location.hostname + " " + document.cookie + "</p>");
        </script><button onclick="location.href = window.URL">go</button>`,
    });
    const tab = await open("https://old.example/");
    await within(tab).getByText("old.example fern=spleenwort").waitFor();
    await within(tab).locator("button").first().click();
    await expect.poll(() => headings(tab), WAIT).toContain("the later page");
    expect(connections).toBe(0);
    await tab.close();
  });
});
