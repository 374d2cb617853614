/**
 * What the scripts of a page with rewritten URLs see and load, in a real browser. Each case is a script element of one
 * archived page, and reports a value.
 *
 * @module-tag system
 */
import type { Browser, Frame, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { pngImage } from "../../testkit/samples/png-image.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SITE = "https://www.town.example";
const OTHER = "https://cdn.example";
const TIME = "20260102030405";
const WAIT_MS = 30_000;

/** The body of an async function, and what it returns. */
const CASES: Readonly<Record<string, readonly [string, unknown]>> = {
  "location, however it is reached": [
    `const w = window, { location: l } = w, view = document.defaultView;
     return [location.href, l.host, w["location"].search, view?.location.hash, String(top.location), new URL("x", location).href]`,
    [
      `${SITE}/docs/?b=2&a=1#start`,
      "www.town.example",
      "?b=2&a=1",
      "#start",
      `${SITE}/docs/?b=2&a=1#start`,
      `${SITE}/docs/x`,
    ],
  ],
  "other things that are called location": [
    `const f = ({ location = 1 }) => ({ location }); class A { location = 3 }
     return [f({}), f({ location: 2 }).location, new A().location, "window.location.href", /top.location/.source]`,
    [{ location: 1 }, 2, 3, "window.location.href", "top.location"],
  ],
  "the document": [
    `document.domain = "town.example";
     return [document.URL, document.baseURI, document.domain, origin, top === self, window.top === window]`,
    [`${SITE}/docs/?b=2&a=1#start`, `${SITE}/docs/?b=2&a=1#start`, "town.example", SITE, true, true],
  ],
  "the permissions of a video player": [
    `return [document.fullscreenEnabled, document.featurePolicy.allowsFeature("autoplay")]`,
    [true, true],
  ],
  "evaluated and inserted code": [
    `const s = document.createElement("script"); s.text = "window.inserted = location.host"; document.head.append(s);
     document.querySelector("button").click();
     return [eval("location.host"), (0, eval)("window.location.host"), inserted, handled]`,
    Array(4).fill("www.town.example"),
  ],
  "code that is passed as text": [
    `const timed = new Promise((resolve) => { window.timed = resolve; setTimeout("timed(location.host)") });
     const AsyncFunction = (async () => {}).constructor;
     return [await timed, Function("return location.host")(), new Function("w", "return w.location.host")(window),
       await new AsyncFunction("return top.location.host")(), Function("a, location", "return location")(1, "parameter"),
       Function("data", "with (data) return location")({ location: "data" }), (() => {}).constructor === Function]`,
    [...Array<string>(4).fill("www.town.example"), "parameter", "data", true],
  ],
  "the data of templates": [
    `const seen = [], data = { location: "hall", event: { location: "park" } };
     with (data) { seen.push(location); location = "town" }
     with (new Proxy({ ...data, seen }, { has: () => true })) seen.push(event.location);
     with (Math) seen.push(location.host);
     return [...seen, data.location, new (class { with(a) { return a } })().with(1), { with(a) { return a } }.with(2)]`,
    ["hall", "park", "www.town.example", "town", 1, 2],
  ],
  "a link of the source": [
    `const a = document.querySelector('a[href^="../news"]');
     return [a.getAttribute("href"), a.href, a.hostname, a.pathname, a.cloneNode(true).outerHTML, getComputedStyle(a).order]`,
    ["../news?x=1", `${SITE}/news?x=1`, "www.town.example", "/news", '<a href="../news?x=1">news</a>', "7"],
  ],
  "a link of a script": [
    `const a = document.createElement("a"); a.href = "//cdn.example/a"; const written = a.getAttribute("href"); a.search = "q";
     return [written, a.origin, String(a)]`,
    ["//cdn.example/a", OTHER, `${OTHER}/a?q`],
  ],
  "the clock": [
    `const worker = new Worker(URL.createObjectURL(new Blob(["postMessage(Date.now())"])));
     return [new Date(), new Date((await event(worker, "message")).data)].map((date) => date.toISOString().slice(0, 10))`,
    ["2026-01-02", "2026-01-02"],
  ],
  "the current script": ["return ownAddress", `${OTHER}/classic.js`],
  modules: [
    `const [a, b, c] = await Promise.all([import("/lib/module.js"), import("mapped"), import("/lib/" + "importer.js")]);
     return [a.url, a === b, a.token === c.token, await c.lazy()]`,
    [`${SITE}/lib/module.js`, true, true, `${SITE}/lib/module.js`],
  ],
  fetch: [
    `const r = await fetch(new Request("part.html"), { headers: { "X-Any": "1" } });
     return [r.url, r.headers.get("x-total"), await r.text()]`,
    [`${SITE}/docs/part.html`, "12", '<img src="a.png">'],
  ],
  "the length of a text that the archive compresses": [
    `const r = await fetch("long.html");
     return [r.headers.get("content-length"), r.headers.get("content-encoding"), (await r.text()).length]`,
    ["5000", null, 5000],
  ],
  XMLHttpRequest: [
    `const r = new XMLHttpRequest(); r.open("GET", "part.html?_=1714979289000"); r.send(); await event(r, "load");
     return [r.responseURL, r.getResponseHeader("X-Total"), r.responseText]`,
    [`${SITE}/docs/part.html?_=1714979289000`, "12", '<img src="a.png">'],
  ],
  "requests with a body": [
    `const ask = (q) => fetch("/api", { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ q }) });
     return [await (await ask("ferns")).text(), (await ask("moss")).status]`,
    ["two ferns", 404],
  ],
  JSONP: [
    `const s = document.createElement("script"); s.src = "/jsonp?callback=now";
     return new Promise((resolve) => { window.now = resolve; document.head.append(s) })`,
    "padded",
  ],
  "a classic worker": [
    `const w = new Worker("../lib/worker.js"); w.postMessage("kiln"); return (await event(w, "message")).data`,
    ["kiln", "imported", "text", `${SITE}/lib/worker.js`],
  ],
  "a module worker": [
    `const w = new Worker(new URL("/lib/module-worker.js", location), { type: "module" }); w.postMessage("kiln");
     return (await event(w, "message")).data`,
    ["kiln", `${SITE}/lib/module.js`, "text"],
  ],
  "workers from text": [
    `const start = (code, type) => event(new Worker(URL.createObjectURL(new Blob([code])), { type }), "message");
     const both = [start('importScripts("${SITE}/lib/imported.js"); postMessage(word)'),
       start('import { url } from "${SITE}/lib/module.js"; postMessage(url)', "module")];
     return (await Promise.all(both)).map(({ data }) => data)`,
    ["imported", `${SITE}/lib/module.js`],
  ],
  "a shared worker": [
    `const { port } = new SharedWorker("/lib/shared.js"); port.start(); return (await event(port, "message")).data`,
    "connected",
  ],
  "a service worker": [
    `return ["serviceWorker" in navigator, await navigator.serviceWorker.register("/sw.js").catch(({ name }) => name)]`,
    [false, "SecurityError"],
  ],
  IndexedDB: [
    `const opening = indexedDB.open("notes"); opening.onupgradeneeded = () => opening.result.createObjectStore("all").put("fern", 1);
     await event(opening, "success");
     const reading = opening.result.transaction("all").objectStore("all").get(IDBKeyRange.only(1)); await event(reading, "success");
     return [reading.result, reading instanceof IDBRequest]`,
    ["fern", true],
  ],
  styles: [
    `const add = (html) => { document.body.insertAdjacentHTML("beforeend", html); return document.body.lastChild };
     const { style } = add("<p>a"); style.backgroundImage = "url(/property.png)";
     add("<p>a").style.cssText = "background: url('/text.png')";
     add("<p>a").style.setProperty("background", "url(${SITE}/method.png)");
     add('<p style="background: url(&quot;/markup.png&quot;)">a'); add("<p id=r>a"); add("<p id=e>a"); add("<p id=d>a");
     add("<style></style>").sheet.insertRule("#r { background: url(/rule.png) }");
     add("<style></style>").append(document.createTextNode("#e { background: url(/element.png) }"));
     const sheet = new CSSStyleSheet(); sheet.replaceSync("#d { background: url(/adopted.png) }"); document.adoptedStyleSheets = [sheet];
     return [style.backgroundImage, getComputedStyle(r).backgroundImage, document.querySelector("link").sheet.cssRules.length]`,
    [`url("${SITE}/property.png")`, `url("${SITE}/rule.png")`, 1],
  ],
  "an image on a canvas": [
    `const image = new Image(); image.src = "/canvas.png"; await image.decode();
     const context = document.createElement("canvas").getContext("2d"); context.drawImage(image, 0, 0);
     return context.getImageData(0, 0, 1, 1).data[0]`,
    200,
  ],
  "written frames": [
    `const frame = () => document.body.appendChild(document.createElement("iframe"));
     const page = (name) => '<img src="/' + name + '.png"><script>parent.postMessage(["' + name + '", location.host], "${SITE}")<\\/script>';
     frame().srcdoc = page("srcdoc");
     const inner = frame().contentWindow.document; inner.open(); inner.write(page("blank")); inner.close();
     frame().contentDocument.body.innerHTML = '<img src="/filled.png">';
     return Promise.all(["srcdoc", "blank", "source"].map(message))`,
    Array(3).fill([SITE, "www.town.example"]),
  ],
  "a frame of another site": [`return message("other")`, [OTHER, "cdn.example"]],
};
const IMAGES = "property text method markup rule element adopted canvas srcdoc blank filled written".split(" ");

const CASES_PAGE = `<!doctype html><link rel=stylesheet href=/style.css>
<script type=importmap>{ "imports": { "mapped": "/lib/module.js" } }</script><script src="${OTHER}/classic.js"></script>
<script>
  const results = {}, heard = {}, event = (of, type) => new Promise((resolve) => of.addEventListener(type, resolve));
  addEventListener("message", ({ data, origin }) => { heard[data[0]] = [origin, data[1]] });
  const message = async (name) => { while (!heard[name]) await event(window, "message"); return heard[name] };
</script>
<body><a href="../news?x=1">news</a><button onclick="window.handled = location.host"></button>
<script>document.write("<img sr"); document.write('c="/written.png">')</script><iframe src="${OTHER}/frame"></iframe>
<iframe srcdoc="<script>parent.postMessage(['source', location.host], '*')</script>"></iframe>
${Object.entries(CASES)
  .map(([name, [code]]) => `<script>results["${name}"] = (async () => { ${code} })().catch(String)</script>`)
  .join("\n")}`;

const ROUTER_PAGE = `<!doctype html><h1></h1><a id=route href=/app/second?x=1>a</a> <a id=relative href=third>b</a>
<form method=post action=/api><button name=q value=ferns>c</button></form><script>
  const show = () => { document.querySelector("h1").textContent = [location.pathname + location.search + location.hash, history.state?.n].join(" ") };
  route.onclick = (event) => { event.preventDefault(); history.pushState({ n: 2 }, "", route.href); show() };
  onpopstate = onhashchange = show; show();
</script>`;

/** One editor in each of the ways in which editors fill their frame. */
const EDITORS_PAGE = `<!doctype html><button>bold</button><iframe id=design></iframe><iframe id=scripted></iframe>
<iframe id=given srcdoc="<body><p>given " onload="given.contentDocument.body.contentEditable = true; edit(given.contentDocument)"></iframe>
<h1></h1><script>
  function edit(inner) {
    inner.addEventListener("input", () => { document.querySelector("h1").textContent = inner.body.innerHTML.replaceAll("&nbsp;", " ") });
  }
  const write = ({ contentDocument: inner }, markup) => { inner.open(); inner.write(markup); inner.close() };
  write(design, "<body>"); design.contentDocument.designMode = "on"; edit(design.contentDocument);
  write(scripted, "<script>document.addEventListener('DOMContentLoaded', () => parent.start(window))<\\/script><body>");
  function start({ document }) { document.body.contentEditable = true; edit(document) }
  document.querySelector("button").onclick = () => {
    design.contentWindow.focus();
    design.contentWindow.getSelection().selectAllChildren(design.contentDocument.body);
    design.contentDocument.execCommand("bold");
  };
</script>`;

const BODIES: Readonly<Record<string, string>> = {
  "/docs/?a=1&b=2": CASES_PAGE,
  "/docs/part.html": '<img src="a.png">',
  "/docs/long.html": "x".repeat(5_000),
  "/start": ROUTER_PAGE,
  "/editors": EDITORS_PAGE,
  "/app/third": "<h1>third</h1>",
  "/style.css": 'a[href^="../"] { order: 7 }',
  "/lib/module.js": "export const url = import.meta.url, token = {};",
  "/lib/importer.js":
    'export { token } from "/lib/module.js"; export const lazy = async () => (await import("./module.js")).url;',
  "/lib/imported.js": 'const word = "imported";',
  "/lib/data.txt": "text",
  "/lib/worker.js": `importScripts("imported.js");
    onmessage = async ({ data }) => postMessage([data, word, await (await fetch("data.txt")).text(), self.location.href]);`,
  "/lib/module-worker.js": `import { url } from "./module.js";
    onmessage = async ({ data }) => postMessage([data, url, await (await fetch("/lib/data.txt")).text()]);`,
  "/lib/shared.js": 'onconnect = ({ ports }) => ports[0].postMessage("connected");',
  "/jsonp?callback=then": 'then("padded")',
  [`${OTHER}/classic.js`]: "var ownAddress = document.currentScript.src;",
  [`${OTHER}/frame`]: `<script>parent.postMessage(["other", "secret"], "https://wrong.example");
    parent.postMessage(["other", location.host], "${SITE}")</script>`,
};

function response(address: string, body: string | Uint8Array, type: string, more = {}) {
  const block = httpResponse({ headers: { "Content-Type": type, "X-Total": "12" }, body });
  return warcRecord({ uri: new URL(address, SITE).href, block, ...more });
}

const typeOf = (address: string): string =>
  ({ js: "text/javascript", css: "text/css" })[address.split(".").at(-1) ?? ""] ?? "text/html";

/** The index gives JSON and a form with the same fields the same key. */
function recordedPost(body: string, answer: string) {
  const id = "<urn:uuid:00000000-0000-4000-8000-000000000001>";
  const head = `POST /api HTTP/1.1\r\nContent-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n`;
  return [
    response("/api", answer, "text/html", { fields: { "WARC-Record-ID": id } }),
    warcRecord({ type: "request", uri: `${SITE}/api`, block: head + body, fields: { "WARC-Concurrent-To": id } }),
  ];
}

describe.skipIf(!hasBrowser())("a page with rewritten URLs", () => {
  let node: ArchiveNodeProcess;
  let browser: Browser;
  let tab: Page;
  let frame: Frame;
  const loaded = new Set<string>();

  async function read(path: string): Promise<void> {
    await tab.goto(`${node.url}/default/${TIME}/${SITE}${path}`);
    frame = (await (await tab.$("#archived"))!.contentFrame())!;
  }
  const shows = (text: string) => frame.getByRole("heading", { name: text, exact: true }).waitFor();

  beforeAll(async () => {
    node = await startArchiveNode();
    await using archive = new NodeArchive(node);
    const records = [
      // A later capture, so that the modules have different times.
      ...Object.entries(BODIES).map(([address, body]) =>
        response(address, body, typeOf(address), address.includes("importer") && { date: "2026-01-02T03:05:00Z" }),
      ),
      ...IMAGES.map((name) => response(`/${name}.png`, pngImage(1, 1, Buffer.of(200)), "image/png")),
      ...recordedPost('{"q":"ferns"}', "two ferns"),
    ];
    expect((await archive.upload(gzipEach(records))).status).toBe(201);
    browser = await openBrowser();
    tab = await browser.newPage({ ignoreHTTPSErrors: true });
    tab.setDefaultTimeout(WAIT_MS);
    tab.on("response", (answer) => void (answer.ok() && loaded.add(answer.url().replace(/.*\//, ""))));
    await read("/docs/?b=2&a=1#start");
  });
  afterAll(async () => {
    await browser?.close();
    await node?.stop();
  });

  test.each(Object.keys(CASES))("gives scripts what the site gave them: %s", async (name) => {
    const late = `new Promise((resolve) => setTimeout(resolve, ${WAIT_MS}, "no result"))`;
    expect(await frame.evaluate(`Promise.race([results["${name}"], ${late}])`)).toEqual(CASES[name]?.[1]);
  });

  test("loads the images that scripts put into styles, frames and written text", async () => {
    const missing = () => IMAGES.filter((name) => !loaded.has(`${name}.png`));
    await expect.poll(missing, { timeout: WAIT_MS }).toEqual([]);
  });

  test("has a history, whose fragments are those of the address bar", async () => {
    await read("/start#one");
    await shows("/start#one");
    await tab.evaluate('location.hash = "two"');
    await shows("/start#two");
    await frame.evaluate('archivedLocation.hash = "three"');
    await waitUntil("the address bar", async () => tab.url().endsWith("/start#three"), { deadlineMs: WAIT_MS });
    await frame.click("#route");
    await shows("/app/second?x=1 2");
    await frame.evaluate("history.back()");
    await shows("/start#three");
    await frame.evaluate("history.forward()");
    await shows("/app/second?x=1 2");
    await frame.click("#relative");
    await shows("third");
  });

  test("lets readers type into the frames of editors", async () => {
    await read("/editors");
    const type = async (id: string, text: string) => {
      await frame.locator(`#${id} + archive-frame [contenteditable]`).waitFor();
      const { x, y } = (await frame.locator(`#${id}`).boundingBox())!;
      await tab.mouse.click(x + 200, y + 60);
      await tab.keyboard.type(text);
    };
    await type("design", "fern");
    await shows("fern");
    await frame.click("button");
    await shows("<b>fern</b>");
    await type("scripted", "moss");
    await shows("moss");
    await type("given", "s");
    await shows("<p>givens</p>");
  });

  test("sends a form to the response that was recorded for it", async () => {
    await read("/start");
    await frame.click("button");
    await frame.getByText("two ferns").waitFor();
  });
});
