/**
 * Archiving a page by URL in a browser, and the audit log. The website is on this machine.
 *
 * @module-tag system
 */
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";

const WAIT_MS = 60_000;
const website = createServer((request, response) => {
  const number = /^\/series\/(\d+)$/.exec(request.url ?? "")?.[1];
  if (request.url !== "/news" && number === undefined) response.statusCode = 404;
  const next = number === undefined ? "" : `<a href="/series/${Number(number) + 1}">after ${number}</a>`;
  response.setHeader("content-type", "text/html").end(`<title>News</title><h1>News of today</h1>${next}`);
});

let node: ArchiveNodeProcess;
let live: string;

beforeAll(async () => {
  await new Promise<void>((done) => void website.listen(0, "127.0.0.1", done));
  live = `http://127.0.0.1:${(website.address() as AddressInfo).port}/news`;
  node = await startArchiveNode();
}, WAIT_MS);
afterAll(async () => {
  await node.stop();
  website.close();
});

describe.skipIf(!hasBrowser())("in Chromium", () => {
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS);
    await page.goto(`${node.webUrl}/login?next=${encodeURIComponent(`/save/${live}`)}`);
    await page.getByLabel("Your name").fill("=Ada");
    await page.getByLabel("Access token").fill(node.token);
    await page.getByRole("button", { name: "Log in" }).click();
  });
  afterAll(() => browser.close());

  test("a page is archived when the button is pressed, and shown as soon as it is stored", async () => {
    await page.getByRole("button", { name: "Archive", exact: true }).waitFor();
    await page.goto(`${node.webUrl}/crawls`);
    // Opening the address alone starts nothing.
    expect(await page.getByRole("main").getByRole("listitem").count()).toBe(0);
    await page.goto(`${node.webUrl}/save/${live}`);
    await page.getByLabel("private network").check();
    await page.getByRole("button", { name: "Archive", exact: true }).click();
    await page.getByRole("heading", { name: "News of today" }).waitFor();
    expect(new URL(page.url()).hostname).toMatch(/^\d{14}-.*\.localhost$/);
    await page.goto(`${node.webUrl}/crawls`);
    await page
      .getByRole("listitem")
      .filter({ hasText: /\/news.*Finished · 1 page/s })
      .waitFor();
  });

  test("a page in the archive's own network is fetched only after explicit confirmation", async () => {
    await page.goto(`${node.webUrl}/save/${live}`);
    await page.getByRole("button", { name: "Archive", exact: true }).click();
    await page.getByText("127.0.0.1 is not public").waitFor();
    await page.getByRole("status").filter({ hasText: "Not archived" }).waitFor();
  });

  test("the progress of a crawl is shown while its button has the focus", async () => {
    await page.goto(`${node.webUrl}/save/${new URL("/series/1", live).href}`);
    await page.getByLabel("Scope", { exact: true }).selectOption("Host");
    await page.getByLabel("private network").check();
    await page.getByRole("button", { name: "Archive", exact: true }).click();
    const stop = page.getByRole("button", { name: "Stop" });
    await stop.focus();
    await page.getByText(/^([3-9]|\d\d+) pages ·/).waitFor();
    expect(await stop.evaluate("document.activeElement.textContent")).toBe("Stop");
    await page.keyboard.press("Enter");
    await page.getByRole("status").filter({ hasText: "Stopped" }).waitFor();
    await page.getByRole("region", { name: "Fetched" }).getByText("/series/2").waitFor();
    await page.getByRole("link", { name: "All crawls" }).click();
    await page.getByText("No crawl is running").waitFor();
  });

  test("a file is withdrawn after a prompt for the reason", async () => {
    await using archive = new NodeArchive(node);
    await archive.upload(gzipEach([pageRecord("http://old.example.org/")]), "default", "?filename=old.warc.gz");
    await page.goto(`${node.webUrl}/_files?collection=default`);
    await page.getByRole("row", { name: "old.warc.gz" }).getByRole("link", { name: "Withdraw" }).click();
    await page.getByLabel("Reason").fill("asked by its author");
    await page.getByRole("button", { name: "Withdraw", exact: true }).click();
    await page.waitForURL(`${node.webUrl}/_files?collection=default`);
    expect(await archive.cdx("http://old.example.org/")).toEqual([]);
    await page.goto(`${node.webUrl}/changes`);
    await page
      .getByRole("listitem")
      .filter({ hasText: "Moved to the trash: old.warc.gz: asked by its author" })
      .waitFor();
  });

  test("the audit log records who did what, and its export is safe from formula injection", async () => {
    await using archive = new NodeArchive(node);
    await archive.upload(gzipEach([pageRecord("http://log.example.org/")]), "default", "?filename=%2B1.warc.gz");
    await page.goto(`${node.webUrl}/changes`);
    await page
      .getByRole("listitem")
      .filter({ hasText: /Crawl started: http.*\/news.*=Ada/s })
      .first()
      .waitFor();
    await page
      .getByRole("listitem")
      .filter({ hasText: /Uploaded: \+1\.warc\.gz.*access token/is })
      .waitFor();
    const csv = await page.context().request.get(`${node.webUrl}/changes.csv`);
    expect(await csv.text()).toMatch(/^"[^"]+","'=Ada","start-crawl","default","http:.*\/news"\r\n/m);
    expect(await csv.text()).toMatch(/^"[^"]+","","upload","default","'\+1\.warc\.gz"\r\n/m);
  });
});
