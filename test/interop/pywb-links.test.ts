/**
 * Each form of address that pywb accepts opens the same capture in a browser here as at a real pywb. The differences are
 * those of `docs/reference/pywb-import.md`.
 *
 * @module-tag system
 */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../testkit/clients/browser.ts";
import { NodeArchive } from "../testkit/clients/uploads.ts";
import { startArchiveNode } from "../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../testkit/samples/warc-builder.ts";
import { waitUntil } from "../testkit/wait-until.ts";
import { startPywb } from "./pywb-server.ts";

const PAGE = "http://town.example/hall?room=1";
const AT = "20190102030405";
const SOURCES = {
  js_: { name: "bell.js", type: "text/javascript", body: "var bell = 1;" },
  cs_: { name: "hall.css", type: "text/css", body: "h1 { color: teal }" },
};
const WARC = gzipEach([
  ...Object.values(SOURCES).map(({ name, type, body }) =>
    warcRecord({
      uri: `http://town.example/${name}`,
      block: httpResponse({ headers: { "Content-Type": type }, body }),
    }),
  ),
  ...[2015, 2019, 2023].map((year) =>
    warcRecord({
      uri: PAGE,
      date: `${year}-01-02T03:04:05Z`,
      block: httpResponse({
        body: `<html><head></head><body><h1 id="year">${year}</h1><img id="crest" src="/crest.svg">`,
      }),
    }),
  ),
  warcRecord({
    uri: "http://town.example/crest.svg",
    date: "2019-01-02T03:04:06Z",
    block: httpResponse({
      headers: { "Content-Type": "image/svg+xml" },
      body: '<svg xmlns="http://www.w3.org/2000/svg" width="7" height="7"/>',
    }),
  }),
]);
const PATIENCE = { deadlineMs: 30_000 };
const SHOWN = `document.readyState === "complete" && document.getElementById("year") &&
  document.getElementById("year").textContent + (document.getElementById("crest").naturalWidth ? " with picture" : "")`;

describe.skipIf(!hasBrowser())("addresses of pywb", () => {
  const open = new AsyncDisposableStack();
  let browser: Browser;
  let servers: readonly string[];
  beforeAll(async () => {
    const node = open.use(await startArchiveNode({ web: true }));
    expect((await open.use(new NodeArchive(node)).upload(WARC)).status).toBe(201);
    servers = [open.use(await startPywb({ default: WARC })).url, node.webUrl ?? ""];
    browser = open.use(await openBrowser());
  });
  afterAll(() => open.disposeAsync());

  /** @returns what pywb shows, and then what this archive shows */
  async function atBoth<T>(path: string, read: (page: Page) => Promise<T>): Promise<readonly T[]> {
    const found: T[] = [];
    for (const server of servers) {
      await using page = await browser.newPage();
      expect((await page.goto(`${server}/default/${path}`, { waitUntil: "commit" }))?.status()).toBe(200);
      found.push(await read(page));
    }
    return found;
  }

  const captureIn = (page: Page) =>
    waitUntil(
      "the archived page",
      async () => {
        const shown = await Promise.all(page.frames().map((frame) => frame.evaluate(SHOWN).catch(() => undefined)));
        return shown.find((one) => typeof one === "string");
      },
      PATIENCE,
    );

  test.each([
    [PAGE, "2023 with picture"],
    ["town.example/hall?room=1", "2023 with picture"],
    [`mp_/${PAGE}`, "2023 with picture"],
    [`${AT}/${PAGE}`, "2019 with picture"],
    [`${AT}/town.example/hall?room=1`, "2019 with picture"],
    [`${AT}/http:/town.example/hall?room=1`, "2019 with picture"],
    [`${AT}///town.example/hall?room=1`, "2019 with picture"],
    [`${AT}/${encodeURIComponent(PAGE)}`, "2019 with picture"],
    [`2015/${PAGE}`, "2015 with picture"],
    [`201902/${PAGE}`, "2019 with picture"],
    [`${AT}mp_/${PAGE}`, "2019 with picture"],
    [`${AT}if_/${PAGE}`, "2019 with picture"],
    [`${AT}fr_/${PAGE}`, "2019 with picture"],
  ])("%s shows the capture of %s", async (path, shown) => {
    expect(await atBoth(path, captureIn)).toEqual([shown, shown]);
  });

  test.each([
    [`${AT}id_/${PAGE}`, "2019"],
    [`id_/${PAGE}`, "2023"],
  ])("%s shows the capture of %s, whose picture only pywb finds", async (path, shown) => {
    expect(await atBoth(path, captureIn)).toEqual([`${shown} with picture`, shown]);
  });

  test.each(Object.entries(SOURCES))("%s sends a script or style", async (modifier, { name, body }) => {
    const hasBody = async (page: Page) => (await page.locator("pre").textContent())?.includes(body);
    expect(await atBoth(`${AT}${modifier}/http://town.example/${name}`, hasBody)).toEqual([true, true]);
  });

  test.each(["im_", "oe_"])("%s sends a resource", async (modifier) => {
    const width = (page: Page) => page.locator("svg").getAttribute("width");
    expect(await atBoth(`${AT}${modifier}/http://town.example/crest.svg`, width)).toEqual(["7", "7"]);
  });

  test.each([
    `*/${PAGE}`,
    `2019*/${PAGE}`,
    `2015-2019/${PAGE}`,
    `2015-2019*/${PAGE}`,
    "*/http://town.example/*",
    `*?url=${encodeURIComponent(PAGE)}`,
  ])("%s lists captures", async (path) => {
    const namesPage = (page: Page) =>
      waitUntil("the list", async () => (await page.content()).includes("town.example"), PATIENCE);
    expect(await atBoth(path, namesPage)).toEqual([true, true]);
  });
});
