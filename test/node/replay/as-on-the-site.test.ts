/** In every replay mode, scripts draw the same conclusions from `location` as on the site, and the whole page is printed. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are scripts
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { REPLAY_MODES, type ReplayMode } from "../../../node/src/contract/config/replay-mode.ts";
import { PdfDocument } from "../../../node/src/search/documents/pdf-document.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { type NodeInMode, startNodeInMode } from "../../testkit/nodes/replay-modes.ts";

const NEWS = "https://town.example/news/";
const MINUTES = "https://town.example/minutes";
const APP = "https://town.example/app";
const WAIT = { timeout: 60_000 };

/** Bodies of functions. The expected results are those that the browser computes at the original address. */
const SCRIPTS = [
  'var e=window.location,t=e.protocol,r=e.hostname,n=e.port;return e.href.substring((t+"//"+r+(n?":"+n:"")).length)',
  'let{protocol:e,hostname:t,port:n}=window.location;return location.origin===e+"//"+t+(n?":"+n:"")',
  'let{port:n,protocol:e,hostname:t}=location;return location.origin==="".concat(e,"//").concat(t).concat(n?":"+n:"")',
  'const { protocol, hostname, port, origin } = location; return [`${protocol}//${hostname}${port ? ":" + port : ""}` === origin, hostname === "town.example", ["town.example"].includes(hostname)]',
  'const end = location.port && ":" + location.port; return location.href.replace(location.protocol + "//" + location.hostname + end, "")',
  'return location.href.slice((location.protocol + "//" + location.hostname).length)',
  "return location.origin === `${location.protocol}//${location.host}`",
  'return location.hostname + (location.port ? ":" + location.port : "") === location.host',
  "return location.href.split(location.hostname)[1]",
  "var all = location.href, name = location.hostname; return all.slice(all.indexOf(name) + name.length)",
  "return [location.host === location.hostname, location.origin.endsWith(location.hostname)]",
  'return [new URL(location.href).hostname === location.hostname, new URL("/a", location).port === location.port]',
  'return [new URL("https://other.example/").hostname, new URL(location.href).origin === location.origin]',
  "const a = document.links[0]; return [a.protocol === location.protocol, a.hostname === location.hostname, a.port === location.port]",
  'return [location.hostname === "town.example", "town.example" == location.host, location.origin === "https://town.example"]',
  'const allowed = ["town.example"], own = location.hostname; return [allowed.includes(own), own.split(".")]',
  'const site = { host: "town.example" }, ownHost = site.host; return [site.host === location.hostname, ownHost.includes(location.hostname)]',
  'return [location.hostname === document.links[0].host, location.host === location.hostname + (location.port ? ":" + location.port : "")]',
  'const sites = { "town.example": 1 }, n = location.hostname, root = location.protocol + "//" + n; return [sites[n], String(n), root === location.origin]',
  'const { host } = location; return [host === "town.example", /^town/.test(host), location.href.includes(host)]',
  'let h = location.host; switch (h) { case "town.example": h += "!"; for (h of [1]) h++; return { h } }',
  'return (await fetch(location.protocol + "//" + location.hostname + "/data.txt")).text()',
  'return (await fetch("https://" + location.hostname + (location.port ? ":" + location.port : "") + "/data.txt")).text()',
  "return (await fetch(`https://api.${location.hostname}/data.txt`)).text()",
  "return new Promise((resolve) => { onmessage = (e) => resolve(e.origin === location.origin); postMessage(1, location.origin) })",
];
const ITEMS = Array.from({ length: 120 }, (_, at) => `Item${at}`);
const PARAGRAPHS = ITEMS.map((item) => `<p>${item} ${"of the meeting ".repeat(9)}`).join("");
const BODIES: Readonly<Record<string, string>> = {
  // Vite writes `crossorigin` without a value.
  [NEWS]: '<!doctype html><a href="/">home</a><script crossorigin src="/app.js"></script>',
  "https://town.example/app.js": `Promise.all([${SCRIPTS.map((code) => `async function(){${code}}`).join()}].map((run) => run().catch(String)))
    .then((all) => { document.body.appendChild(document.createElement("pre")).textContent = JSON.stringify(all) })`,
  "https://town.example/data.txt": "data",
  "https://api.town.example/data.txt": "other data",
  [MINUTES]: `<!doctype html><h1 style="height:100vh">Minutes</h1>${PARAGRAPHS}
    <script>addEventListener("beforeprint", () => document.querySelector("h1").append(" printed"))</script>`,
  [APP]: `<!doctype html><body style="margin:0"><main style="height:100vh;overflow:auto">${PARAGRAPHS}</main>`,
};

const byScript = (json: string | null) =>
  Object.fromEntries((JSON.parse(json ?? "") as unknown[]).map((result, at) => [String(SCRIPTS[at]), result]));

async function printedItems(tab: Page): Promise<readonly string[]> {
  const bytes = await tab.pdf();
  const pdf = new PdfDocument({ sizeBytes: bytes.length, read: (into, position) => bytes.copy(into, 0, position) });
  const { api } = pdf.pdfium;
  const textOf = (sheet: number): string => {
    const text = api.FPDFText_LoadPage(sheet);
    const codes = Array.from({ length: api.FPDFText_CountChars(text) }, (_, at) => api.FPDFText_GetUnicode(text, at));
    return String.fromCodePoint(...codes);
  };
  const sheets = Array.from({ length: pdf.pageCount }, (_, at) => pdf.withPage(at, textOf));
  return [...new Set(sheets.join().match(/Item\d+/g))];
}

describe.skipIf(!hasBrowser())("a replayed page", { timeout: 120_000 }, () => {
  let archive: NodeInMode;
  let browser: Browser;
  let onSite: object;

  beforeAll(async () => {
    archive = await startNodeInMode("ReplayHost");
    await archive.store(BODIES);
    browser = await openBrowser();
    await using tab = await browser.newPage();
    const headers = { "content-type": "text/html", "access-control-allow-origin": "*" };
    await tab.route("**", (route) => route.fulfill({ headers, body: BODIES[route.request().url()] ?? "" }));
    await tab.goto(NEWS);
    onSite = byScript(await tab.locator("pre").textContent(WAIT));
  }, 120_000);
  afterAll(async () => {
    await browser?.close();
    await archive?.[Symbol.asyncDispose]();
  });

  async function open(mode: ReplayMode, url: string): Promise<Page> {
    const tab = await browser.newPage();
    const page = archive.pageUrl(url);
    const urls = { SiteHosts: page.replace("www.archive.", ""), ReplayHost: page, Rewriting: `${page}#rewritten` };
    await tab.goto(urls[mode], { waitUntil: "commit" });
    return tab;
  }

  test.for(REPLAY_MODES)("has a location whose parts agree: %s", async (mode) => {
    await using tab = await open(mode, NEWS);
    const shown = mode === "SiteHosts" ? tab : tab.frameLocator("#archived");
    expect(byScript(await shown.locator("pre").textContent(WAIT))).toEqual(onSite);
  });

  describe.for(["ReplayHost", "Rewriting"] as const)("in a frame: %s", (mode) => {
    test.for([MINUTES, APP])("is printed to its end by the browser's menu: %s", async (url) => {
      await using tab = await open(mode, url);
      await tab.getByRole("button", { name: "Print" }).waitFor(WAIT);
      await expect.poll(() => printedItems(tab)).toEqual(ITEMS);
    });

    // Chromium ignores a second request to print that follows soon, so each gets its own tab.
    test.for(["button", "keys in the toolbar", "keys in the page"])("prints itself: %s", async (way) => {
      await using tab = await open(mode, MINUTES);
      const shown = tab.frameLocator("#archived");
      const button = tab.getByRole("button", { name: "Print" });
      await button.waitFor(WAIT);
      if (way === "button") await button.click();
      else {
        await (way === "keys in the page" ? shown.locator("h1") : tab.locator("#address")).click();
        await tab.keyboard.press("ControlOrMeta+p");
      }
      await expect.poll(() => shown.locator("h1").textContent(), WAIT).toBe("Minutes printed");
    });
  });
});
