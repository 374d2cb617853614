/**
 * After a crawl with a browser, the archive compares its pages with what the crawl saw, and lists those that differ most first.
 *
 * @module-tag system
 */
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { type SiteHandler, startWebsite, type Website } from "../../testkit/servers/website.ts";

const WAIT_MS = 120_000;
const STYLE =
  "<style>body { background: #dfd; font: 30px sans-serif } p { background: #030; color: #fff; height: 20rem }</style>";
const WHOLE = `<title>Moss</title>${STYLE}<h1>Moss</h1><script>document.body.append("It grows on stones.")</script><a href="/fern">fern</a><a href="/lichen">lichen</a>`;
/** It needs no browser, so no screenshot of it is recorded. */
const PLAIN = '<title>Lichen</title><img src="/private/lichen.png">';
/** Requests a different URL each time, so that the archive cannot have it. */
const RESTLESS = `<title>Fern</title>${STYLE}<h1>Fern</h1><script>
fetch("/part/" + Math.random()).then((answer) => answer.ok ? answer.text() : "").then((text) => { document.body.insertAdjacentHTML("beforeend", text) });
</script>`;

/** It does not count as a page. */
const sendPart: SiteHandler = (_request, response) => {
  response.writeHead(200, { "content-type": "text/plain" });
  response.end("<p>Ferns have spores and no seeds, and grow in the shade.</p>");
};

describe.skipIf(!hasBrowser())("in Chromium", () => {
  let site: Website;
  let node: ArchiveNodeProcess;
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    site = await startWebsite((path) => {
      if (path.startsWith("/part/")) return sendPart;
      const robots = "User-agent: *\nDisallow: /private/";
      return { "/robots.txt": robots, "/moss": WHOLE, "/fern": RESTLESS, "/lichen": PLAIN }[path];
    });
    node = await startArchiveNode();
    const args = ["--browser", "--scope", "Host", "--data", node.dataDir];
    const crawl = await runNodeCommand("crawl", `${site.url}/moss`, ...args);
    expect(crawl.stderr).toContain("finished: 3 pages");
    browser = await openBrowser();
    page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS);
  }, WAIT_MS);
  afterAll(async () => {
    await browser.close();
    await node.stop();
    await site[Symbol.asyncDispose]();
  });

  test(
    "the page with a missing resource comes first, with both screenshots",
    async () => {
      const asked = site.asked.length;
      await page.goto(`${node.webUrl}/login?next=/checks`);
      await page.getByLabel("Access token").fill(node.token);
      await page.getByRole("button", { name: "Log in" }).click();
      const rows = page.getByRole("row").filter({ hasText: site.url });
      await expect.poll(() => page.reload().then(() => rows.count()), { timeout: WAIT_MS, interval: 1_000 }).toBe(3);
      expect(await rows.first().textContent()).toMatch(
        /\/fern[1-9]\d*% of the screenshot and [1-9]\d*% of the text differ/,
      );
      expect(await rows.nth(1).textContent()).toContain("/lichenNot compared1");
      expect(await rows.last().textContent()).toContain("/moss0% of the screenshot and 0% of the text differ");
      const headers = { authorization: `Bearer ${node.token}` };
      const listed = await fetch(`${node.webUrl}/api/v1/collections/default/checks`, { headers });
      expect(await listed.json()).toMatchObject({
        count: 3,
        checks: [{ url: `${site.url}/fern` }, { missing: 1 }, {}],
      });
      await rows.first().getByRole("link").click();
      for (const name of ["During the crawl", "In the archive"]) await page.getByRole("img", { name }).waitFor();
      const widths = 'Array.from(document.querySelectorAll("main img"), (image) => image.naturalWidth)';
      expect(await page.evaluate(widths)).toEqual([1280, 1280]);
      // The replayed page sends requests only to the archive.
      expect(site.asked.slice(asked)).toEqual([]);
    },
    WAIT_MS,
  );

  test("a capture is marked as bad, and filters find it and the unreviewed ones", async () => {
    await page.getByLabel("Rating").selectOption("Bad");
    await page.getByLabel("Note").fill("<b>No</b> spores");
    await page.getByRole("button", { name: "Save review" }).click();
    await page.getByText("Bad: <b>No</b> spores").waitFor();
    await page.goto(`${node.webUrl}/checks`);
    await page.getByRole("link", { name: "Not reviewed" }).click();
    const rows = page.getByRole("row").filter({ hasText: site.url });
    expect(await rows.allTextContents()).toEqual([
      expect.stringContaining("/lichen"),
      expect.stringContaining("/moss"),
    ]);
    await page.getByRole("link", { name: "Bad", exact: true }).click();
    await rows.filter({ hasText: "/fern" }).waitFor();
    expect(await rows.allTextContents()).toEqual([expect.stringContaining("Bad: <b>No</b> spores")]);
  });

  test("viewing comparisons and changing reviews require a login", async () => {
    const list = await fetch(`${node.webUrl}/checks`, { redirect: "manual" });
    expect([list.status, list.headers.get("location")]).toEqual([303, "/login?next=%2Fchecks"]);
    const body = new URLSearchParams({
      collection: "default",
      timestamp: "20260102030405",
      url: site.url,
      verdict: "good",
    });
    const review = await fetch(`${node.webUrl}/check/review`, {
      method: "POST",
      body,
      headers: { origin: node.webUrl ?? "" },
    });
    expect(review.status).toBe(401);
  });
});
