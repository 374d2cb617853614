/**
 * Archived sites below a configured domain, behind a proxy with a certificate for all of its hosts, in a real browser.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { testAuthority } from "../../testkit/servers/certificate-authority.ts";
import { haproxy, hasHaproxy } from "../../testkit/servers/haproxy.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const TIME = "20240506070809";
const DATE = "2024-05-06T07:08:09Z";
const HTML = { "Content-Type": "text/html; charset=utf-8" };

describe.skipIf(!hasBrowser() || !hasHaproxy())("below a configured domain", { timeout: 90_000 }, () => {
  const open = new AsyncDisposableStack();
  let node: ArchiveNodeProcess;
  let archive: string;
  let port: number;
  beforeAll(async () => {
    const dir = open.adopt(await tempDir("configured-sites"), (folder) => folder.remove());
    port = await freePort();
    archive = `https://archive.test:${port}`;
    const archivedSites = { url: `https://*.pages.test:${port}`, archive };
    const configured = open.use(await configuredNode({ dataDir: dir.path, archivedSites }));
    node = open.use(
      await startArchiveNode({ dataDir: dir.path, web: true, args: ["--config", configured.configFile] }),
    );
    const { key, cert } = await (await testAuthority()).issue({ commonName: "archive.test", usage: "serverAuth" });
    const nodePort = Number(new URL(node.webUrl ?? "").port);
    open.use(await haproxy([{ port, nodePort, certificate: `${cert}\n${key}`, isPlain: true }]));
    await using client = new NodeArchive(node);
    const script = `document.cookie = "by=script; domain=town.test; path=/";
      navigator.serviceWorker.controller && fetch("/data").then((answer) => answer.text()).then((text) => {
        document.querySelector("p").textContent = text + " " + location.pathname + " " + document.cookie;
      });`;
    const records = [
      warcRecord({
        uri: "https://www.town.test/start",
        date: DATE,
        block: httpResponse({
          status: 200,
          headers: HTML,
          body: `<!doctype html><p></p><a href="https://other.test/">other</a><script>${script}</script>`,
        }),
      }),
      warcRecord({
        uri: "https://www.town.test/data",
        date: DATE,
        block: httpResponse({ status: 200, headers: { "Content-Type": "text/plain" }, body: "data" }),
      }),
      pageRecord("https://other.test/", "<h1>the other site</h1>"),
    ];
    expect((await client.upload(gzipEach(records))).status).toBe(201);
  });
  afterAll(() => open.disposeAsync());

  test("readers see each archived site on a host of its own, and links lead from one to the other", async () => {
    await using browser = await openBrowser(["archive.test", "*.pages.test"]);
    const tab = await browser.newPage();
    await tab.goto(`${archive}/default/${TIME}mp_/https://www.town.test/start`);
    await tab.waitForURL(`https://${TIME}---www-town-test.pages.test:${port}/start`);
    await tab.locator("p").filter({ hasText: "data /start by=script" }).waitFor();
    await tab.click("a");
    await tab.waitForURL(`https://${TIME}---other-test.pages.test:${port}/`);
    await tab.locator("h1").filter({ hasText: "the other site" }).waitFor();
    expect(await tab.evaluate("document.cookie")).toBe("");
  });

  test("a browser that cannot resolve the site's host stays with the rewritten page", async () => {
    const path = `/default/${TIME}/https://www.town.test/start`;
    // Like Safari, which asks DNS for names below localhost.
    await using browser = await openBrowser(["archive.test"], { resolvesBelowLocalhost: false });
    for (const origin of [archive, node.webUrl]) {
      const tab = await browser.newPage();
      await tab.goto(`${origin}${path}#part`);
      const frame = tab.frameLocator("#archived");
      await frame.locator("a").filter({ hasText: "other" }).waitFor();
      expect(tab.url()).toBe(`${origin}${path}#part`);
      await frame.locator("a").click();
      await frame.locator("h1").filter({ hasText: "the other site" }).waitFor();
      // The toolbar's script runs.
      await tab.waitForURL(/other\.test/);
    }
  });

  test("a domain that shares cookies with the archive is not used, and the node reports that", async () => {
    await using folder = await tempDir("one-domain");
    const archivedSites = { url: "https://*.pages.example.org", archive: "https://archive.example.org" };
    await using configured = await configuredNode({ dataDir: folder.path, archivedSites });
    const args = ["--config", configured.configFile];
    await using other = await startArchiveNode({ dataDir: folder.path, web: true, args });
    expect(other.nodeId).not.toBe(node.nodeId);
    expect((await configured.status()).message).toContain("have the same registered domain");
  });

  test("under another host name, the archive's own page shows the archived one", async () => {
    await using browser = await openBrowser(["mirror.test"]);
    const tab = await browser.newPage();
    await tab.goto(`https://mirror.test:${port}/default/${TIME}/https://www.town.test/start`);
    await tab.frameLocator("#archived").locator("a").filter({ hasText: "other" }).waitFor();
    expect(new URL(tab.url()).hostname).toBe("mirror.test");
  });
});
