/** In every replay mode, links arrive: at documents, at places within pages, and at the captures that links into archives name. */
import { readFile } from "node:fs/promises";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { REPLAY_MODES } from "../../../node/src/contract/config/replay-mode.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { CAPTURED_AT, type NodeInMode, startNodeInMode } from "../../testkit/nodes/replay-modes.ts";
import { pdfFile } from "../../testkit/samples/document-builder.ts";
import { gzipEach, type HttpSpec, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const WAIT = { timeout: 30_000 };
const SITE = "https://town.example";
const ACT = "https://law.example/act";
const PAPER = pdfFile({ title: "What an archive costs", pages: [["Less than expected"]] });
const LONG = '<h1>Act</h1><div style="height:4000px"></div><h2 id="s9">Section 9</h2><div style="height:2000px"></div>';

const capture = (uri: string, year: number, http: HttpSpec) =>
  warcRecord({ uri, date: `${year}-01-01T00:00:00Z`, block: httpResponse(http) });

/** Locators cannot enter the closed shadow root of the toolbar on a site's own host. */
async function allText(tab: Page): Promise<string> {
  const session = await tab.context().newCDPSession(tab);
  const { root } = await session.send("DOM.getDocument", { depth: -1, pierce: true });
  return JSON.stringify(root, (key, value: unknown) => (key === "attributes" ? undefined : value));
}

describe.skipIf(!hasBrowser()).for(REPLAY_MODES)("%s", { tags: "system", timeout: 120_000 }, (mode) => {
  let archive: NodeInMode;
  let browser: Browser;
  const shown = (tab: Page) => (mode === "SiteHosts" ? tab : tab.frameLocator("#archived"));
  const visit = async (url: string): Promise<Page> => {
    const context = await browser.newContext({ locale: "en" });
    onTestFinished(() => context.close());
    const tab = await context.newPage();
    await tab.goto(url, { waitUntil: "commit" });
    return tab;
  };

  beforeAll(async () => {
    archive = await startNodeInMode(mode);
    browser = await openBrowser();
    await archive.store({
      [ACT]: LONG,
      [`${SITE}/paper.pdf`]: PAPER,
      [`${SITE}/embedding`]: `<h1>Papers</h1><iframe src="paper.pdf"></iframe><embed src="paper.pdf" width="400" height="200">
        <object data="/paper.pdf" type="application/pdf"></object><p id="late"></p>
        <script>onload = () => { late.innerHTML = '<embed type="application/pdf" src="paper.pdf#page=1">'; }</script>`,
      [`${SITE}/`]: `<a href="https://web.archive.org/web/2010/${ACT}#s9">wayback</a>
        <a href="${archive.url}/old/20050101000000/https://club.example/">ours</a> <a href="paper.pdf">paper</a>
        <a href="https://short.example/">moved</a> <a href="${ACT}" target="_blank">tab</a> <a href="https://none.example/">gone</a>`,
    });
    await using api = new NodeArchive(archive.node);
    const moved = capture("https://short.example/", 2024, { status: 301, headers: { Location: ACT } });
    await api.upload(gzipEach([capture(ACT, 2010, { body: `<p>First version${LONG}` }), moved]));
    await runCommandInProcess("collection", "add", "old", "--access", "Public", "--data", archive.node.dataDir);
    await api.upload(gzipEach([capture("https://club.example/", 2005, { body: "<h1>Club</h1>" })]), "old");
  }, 120_000);
  afterAll(async () => {
    await browser.close();
    await archive[Symbol.asyncDispose]();
  });

  /** Asks all frames, because Playwright may still list the one that was removed to be loaded with the fragment. */
  const showsSection = async (tab: Page) => {
    const offsets = () => Promise.all(tab.frames().map((frame) => frame.evaluate<number>("scrollY").catch(() => 0)));
    await expect.poll(async () => Math.max(...(await offsets())), WAIT).toBeGreaterThan(4000);
  };

  test("a first visit shows the place that the fragment names", async () => {
    await showsSection(await visit(`${archive.pageUrl(ACT)}#s9`));
    const tab = await visit(`${archive.pageUrl(ACT)}#rewritten#s9`);
    await showsSection(tab);
    expect(await tab.locator("#archived").getAttribute("src")).toContain(`mp_/${ACT}#s9`);
  });

  test("the calendar and the toolbar keep the fragment", async () => {
    const tab = await visit(`${archive.url}/default/*/${ACT}#s9`);
    await tab.getByRole("link", { name: "2010, 1 capture", exact: true }).click();
    await tab.waitForURL(/2010\*.*#s9$/);
    await tab.locator("a.day").click();
    await shown(tab).getByText("First version").waitFor(WAIT);
    await showsSection(tab);
    if (mode === "SiteHosts") return;
    await tab.getByRole("link", { name: "Next capture" }).click();
    await tab.waitForURL(`${archive.pageUrl(ACT)}#s9`);
  });

  test("links to the Wayback Machine and to this archive lead to the captures that they name", async () => {
    const tab = await visit(archive.pageUrl(`${SITE}/`));
    await shown(tab).getByText("wayback").click(WAIT);
    await shown(tab).getByText("First version").waitFor(WAIT);
    await showsSection(tab);
    await tab.goto(archive.pageUrl(`${SITE}/`), { waitUntil: "commit" });
    await shown(tab).getByText("ours").click(WAIT);
    await shown(tab).getByRole("heading", { name: "Club" }).waitFor(WAIT);
    await tab.waitForURL(/20050101000000---club-example.*---old\.|\/old\/20050101000000\/https:\/\/club\.example/);
  });

  test.runIf(mode === "Rewriting")("a PDF file has a card with its title and a download", async () => {
    const tab = await visit(archive.pageUrl(`${SITE}/`));
    await shown(tab).getByText("paper").click(WAIT);
    await tab.waitForURL(archive.pageUrl(`${SITE}/paper.pdf`));
    const link = shown(tab).getByRole("link", { name: "Download" });
    const [download] = await Promise.all([tab.waitForEvent("download"), link.click()]);
    expect(download.suggestedFilename()).toBe("paper.pdf");
    expect(await readFile(await download.path())).toEqual(PAPER);
    // On a busy machine, the first card has the name of the file.
    const title = () => tab.reload().then(() => shown(tab).getByRole("heading").textContent());
    await expect.poll(title, WAIT).toBe("What an archive costs");
    expect(await tab.getByRole("link", { name: "Open the PDF file" }).getAttribute("href")).toContain("id_/");
  });

  test.skipIf(mode === "SiteHosts")("a page has a link in the place of each PDF file", async () => {
    const tab = await visit(archive.pageUrl(`${SITE}/embedding`));
    for (const at of [0, 1, 2, 3])
      await shown(tab).locator("iframe").nth(at).contentFrame().getByRole("link").waitFor(WAIT);
    expect(tab.url()).toBe(archive.pageUrl(`${SITE}/embedding`));
  });

  test("a PDF file with one capture is cited from its calendar", async () => {
    const tab = await visit(`${archive.url}/default/*/${SITE}/paper.pdf`);
    await tab.getByRole("link", { name: "Cite" }).click();
    expect(await tab.locator("#permanent-link").textContent()).toContain(`paper.pdf&time=${CAPTURED_AT}`);
  });

  test("the reader's choice of language follows links, redirects and new tabs, and can be changed", async () => {
    const tab = await visit(`${archive.url}/language?to=de`);
    const open = () => tab.goto(archive.pageUrl(`${SITE}/`), { waitUntil: "commit" });
    const speaks = (one: Page, text: string) => expect.poll(() => allText(one), WAIT).toContain(`"${text}"`);
    await open();
    if (mode === "SiteHosts") {
      const [opened] = await Promise.all([tab.context().waitForEvent("page"), tab.getByText("tab").click(WAIT)]);
      await opened.getByText("Section 9").waitFor(WAIT);
      await speaks(opened, "Zitieren");
      // The next step must not profit from the cookie of that host.
      await tab.context().clearCookies({ domain: /law-example/ });
    }
    await shown(tab).getByText("moved").click(WAIT);
    await shown(tab).getByText("Section 9").waitFor(WAIT);
    await speaks(tab, "Zitieren");
    // The links of a rewritten page are followed without cookies.
    if (mode !== "Rewriting") {
      await open();
      await shown(tab).getByText("gone").click(WAIT);
      await shown(tab).locator("html[lang=de] b").first().waitFor(WAIT);
    }
    await tab.goto(`${archive.url}/language?to=en`);
    await open();
    await shown(tab).getByText("tab").waitFor(WAIT);
    await speaks(tab, "Cite");
  });
});
