/**
 * On request, missing resources of an archived page are fetched from a peer and from the live site, and then shown.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { shortId } from "../../../node/src/contract/identity/peer-name.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { addPeer, peersOf } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT_MS = 60_000;
const PAGE = `<title>Moss</title><link rel="stylesheet" href="/style.css"><img src="/leaf.png"><img src="/private/map.png">
<img src="/lost.png"><img src="/login.png">`;

let site: Website;
let node: ArchiveNodeProcess;
let peer: ArchiveNodeProcess;

beforeAll(async () => {
  site = await startWebsite({
    "/robots.txt": "User-agent: *\nDisallow: /private/",
    "/style.css": "@font-face { font-family: moss; src: url(/moss.woff2) }",
    "/moss.woff2": (_request, response) => response.writeHead(200, { "content-type": "font/woff2" }).end("a font"),
    "/failed.png": (_request, response) => response.writeHead(200, { "content-type": "image/png" }).end("repaired"),
    "/added.png": (_request, response) => response.writeHead(200, { "content-type": "image/png" }).end("added"),
    "/again.png": (_request, response) => response.writeHead(200, { "content-type": "image/png" }).end("again"),
    "/login.png": "<p>Log in first</p>",
    "/private/map.png": "not for robots",
  });
  [node, peer] = await Promise.all([startArchiveNode(), startArchiveNode()]);
  await addPeer(node, peer);
  await addPeer(peer, node);
  await using archive = new NodeArchive(node);
  await archive.upload(gzipEach([pageRecord(`${site.url}/moss`, PAGE)]));
  await using theirs = new NodeArchive(peer);
  const block = httpResponse({ headers: { "Content-Type": "image/png" }, body: "a leaf" });
  await theirs.upload(gzipEach([warcRecord({ uri: `${site.url}/leaf.png`, date: "2010-05-06T07:08:09Z", block })]));
  const isAlive = async () =>
    (await peersOf(node)).some(({ node_id, state }) => node_id === peer.nodeId && state === "alive");
  await waitUntil("the peer to be connected", isAlive, { deadlineMs: WAIT_MS });
}, WAIT_MS);
afterAll(async () => {
  await Promise.all([node.stop(), peer.stop()]);
  await site[Symbol.asyncDispose]();
});

const THEN = "2010-05-06T07:08:09Z";
const recorded = (path: string, status: number, body = "", date = THEN) =>
  warcRecord({ uri: site.url + path, date, block: httpResponse({ status, body }) });

test("a peer sends its working capture for a resource, and its error for the exact time", async () => {
  await using theirs = new NodeArchive(peer);
  const retried = recorded("/retried.png", 200, "a fern", "2010-05-06T07:13:00Z");
  await theirs.upload(gzipEach([recorded("/retried.png", 500), retried, recorded("/topic?t=12", 200)]));
  const atPeer = (modifier: string, path: string) =>
    fetch(`${node.webUrl}/memento/20100506070809${modifier}_/${site.url}${path}`);
  expect(await (await atPeer("im", "/retried.png")).text()).toBe("a fern");
  expect((await atPeer("id", "/retried.png")).status).toBe(500);
  expect((await atPeer("mp", "/topic?t=12")).status).toBe(200);
  expect((await atPeer("mp", "/topic?t=13")).status).toBe(404);
});

describe.skipIf(!hasBrowser())("in Chromium", () => {
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS);
  });
  afterAll(() => browser.close());

  test("each missing resource is looked up, and the page reports where it was found or why it was not", async () => {
    const query = new URLSearchParams({ collection: "default", timestamp: "20260102030405", url: `${site.url}/moss` });
    await page.goto(`${node.webUrl}/check?${query.toString()}`);
    await page.getByText("5 of 5 resources").waitFor();
    await page.getByRole("link", { name: "Log in" }).click();
    await page.getByLabel("Access token").fill(node.token);
    await page.getByRole("button", { name: "Log in" }).click();
    await page.getByLabel("private network").check();
    await page.getByRole("button", { name: "Fetch missing resources" }).click();
    await page.getByRole("status").filter({ hasText: "3 of 6 resources" }).waitFor();
    const told = async (path: string) =>
      page.getByRole("listitem").filter({ hasText: path }).locator(".facts").textContent();
    expect(await told("/leaf.png")).toBe(
      `Found in the archive ${shortId(peer.nodeId)}, which captured it on 6 May 2010`,
    );
    expect(await told("/style.css")).toContain("Found on the live site, fetched on");
    expect(await told("/moss.woff2")).toContain("Found on the live site, fetched on");
    expect(await told("/private/map.png")).toBe("Not found: the robots.txt of the site excludes it");
    expect(await told("/lost.png")).toBe("Not found: the site no longer has it");
    expect(await told("/login.png")).toContain("the site sent an HTML page instead");
    expect(site.asked).not.toContain("/private/map.png");
    expect(site.asked).not.toContain("/leaf.png");
  });

  test("a failure of the server is repaired, but what the site did not have is not added years later", async () => {
    await using archive = new NodeArchive(node);
    const errors = [recorded("/failed.png", 500), recorded("/added.png", 404)];
    await archive.upload(gzipEach([recorded("/old", 200, '<img src="/failed.png"><img src="/added.png">'), ...errors]));
    await page.goto(`${node.webUrl}/check?collection=default&timestamp=20100506070809&url=${site.url}/old`);
    await page.getByText("2 of 2 resources").waitFor();
    await page.getByLabel("private network").check();
    await page.getByRole("button", { name: "Fetch missing resources" }).click();
    await page.getByRole("status").filter({ hasText: "1 of 2 resources" }).waitFor();
    await page.getByText("the site answered 404 when the page was captured").waitFor();
    await page.getByText("Recorded with status 500. The page shows the capture of").waitFor();
  });

  test("a resource in a lost file is missing, and the page then shows the copy that is fetched", async () => {
    await using archive = new NodeArchive(node);
    const lost = gzipEach([recorded("/again.png", 200, "lost")]);
    for (const file of [lost, gzipEach([recorded("/shaky", 200, '<img src="/again.png">')])])
      await archive.upload(file);
    await rm(blobPath(dataFiles(node.dataDir).blobs, sha256Of(lost)));
    expect((await archive.get(`/default/2010id_/${site.url}/again.png`)).status).toBe(503);
    await page.goto(`${node.webUrl}/check?collection=default&timestamp=20100506070809&url=${site.url}/shaky`);
    await page.getByLabel("private network").check();
    await page.getByRole("button", { name: "Fetch missing resources" }).click();
    await page.getByText("The nearest capture cannot be read. The page shows the capture of").waitFor();
    expect((await archive.get(`/default/2010im_/${site.url}/again.png`)).status).toBe(200);
  });

  test("the archived page uses them", async () => {
    const leaf = await fetch(`${node.webUrl}/default/20260102030405id_/${site.url}/leaf.png`);
    expect([await leaf.text(), leaf.headers.get("memento-datetime")]).toEqual([
      "a leaf",
      "Thu, 06 May 2010 07:08:09 GMT",
    ]);
    const style = await fetch(`${node.webUrl}/default/20260102030405id_/${site.url}/style.css`);
    expect(await style.text()).toContain("@font-face");
  });
});
