/**
 * Follows the tutorial for archivists in a browser, from an empty archive. Each test is a section of the tutorial, and
 * may use only the controls that this section names. The tests build on each other, in order.
 *
 * @module-tag full
 */
import { readFileSync } from "node:fs";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";

const TUTORIAL = readFileSync(new URL("../../../docs/start/tutorial.md", import.meta.url), "utf8").replace(/\s+/g, " ");
const SOON = { timeout: 60_000, interval: 1_000 };
const SENTENCE = "The reading room is open on Sundays.";

/** A control as the tutorial writes it. */
function named(name: string): { name: string; exact: true } {
  expect(TUTORIAL).toContain(`**${name}**`);
  return { name, exact: true };
}

const field = (page: Page, name: string) => page.getByLabel(named(name).name, { exact: true }).first();
const textOf = (page: Page) => page.locator("body").allInnerTexts().then(String);

async function use(page: Page, role: "link" | "button", name: string): Promise<void> {
  await Promise.all([page.waitForEvent("load"), page.getByRole(role, named(name)).first().click()]);
}

async function reloadUntil(page: Page, text: string): Promise<void> {
  await expect.poll(() => page.reload().then(() => textOf(page)), SOON).toContain(text);
}

async function logIn(browser: Browser, { webUrl = "", token }: ArchiveNodeProcess): Promise<Page> {
  const page = await browser.newPage({ baseURL: webUrl, locale: "en" });
  page.setDefaultTimeout(SOON.timeout);
  await page.goto("/");
  await use(page, "link", "Staff login");
  await page.getByLabel("Access token").fill(token);
  await page.getByRole("button", { name: "Log in", exact: true }).click();
  await use(page, "link", "Overview");
  return page;
}

describe.runIf(hasBrowser())("the tutorial for archivists", () => {
  const resources = new AsyncDisposableStack();
  let browser: Browser;
  let archive: ArchiveNodeProcess;
  let site: Website;
  let page: Page;
  let notice = SENTENCE;
  let [siteUrl, calendarUrl, citation] = ["", "", ""];

  beforeAll(async () => {
    const front = () => `<title>Town hall</title><h1>Town hall</h1><p>${notice}</p><a href="/council">Council</a>`;
    const council = "<title>Council</title><p>The council meets on Mondays.</p>";
    site = resources.use(await startWebsite((path) => ({ "/": front(), "/council": council })[path]));
    archive = resources.use(await startArchiveNode({ web: true }));
    browser = resources.use(await openBrowser());
  });
  afterAll(() => resources.disposeAsync());

  test("log in", async () => {
    page = await logIn(browser, archive);
    expect(await textOf(page)).toContain("First steps");
  });

  test("name the archive", async () => {
    await use(page, "link", "Choose a name");
    await field(page, "Name").fill("Ferndale Web Archive");
    await field(page, "Introduction").fill("The websites of our town.");
    await field(page, "Accent colour").fill("#8a1538");
    await use(page, "button", "Save");
    expect(await page.title()).toContain("Ferndale Web Archive");
  });

  test("create a collection", async () => {
    await use(page, "link", "Overview");
    await use(page, "link", "New collection");
    await field(page, "Name").fill("town");
    await field(page, "Readable by").selectOption({ label: named("Everyone").name });
    await use(page, "button", "Create collection");
    await field(page, "Title").fill("Our town");
    await field(page, "Feature this collection on the home page").check();
    await use(page, "button", "Save description");
    expect(await textOf(page)).toContain("Your changes were saved.");
  });

  test("add your sites", async () => {
    await use(page, "link", "Overview");
    await use(page, "link", "Import sites");
    await field(page, "Collection").selectOption("town");
    const buffer = Buffer.from(`URL,Title\r\n${site.url},Town hall\r\n`);
    await field(page, "Spreadsheet").setInputFiles({ name: "sites.csv", mimeType: "text/csv", buffer });
    await field(page, "Frequency").selectOption({ label: named("Monthly").name });
    await page.getByLabel("Allow the archive's private network").check();
    await use(page, "button", "Preview");
    await use(page, "button", "Import");
    await expect.poll(() => page.reload().then(() => page.getByRole("cell", named("Fine")).count()), SOON).toBe(1);
    await page.getByRole("link", { name: "Town hall" }).click();
    await page.getByRole("link", { name: `${named("Last good capture").name}:` }).click();
    await page.getByRole("link", { name: "Council" }).click();
    await page.getByText("The council meets on Mondays.").waitFor();
    expect(page.url()).not.toContain(site.url);
  });

  test("describe the site", async () => {
    await page.goto("/");
    await page.getByRole("link", { name: "Our town" }).first().click();
    await page.waitForURL(/\/town\/$/);
    await reloadUntil(page, "Town hall");
    await page.getByRole("link", { name: "Town hall" }).first().click();
    await page.waitForURL(/_site/);
    siteUrl = page.url();
    await use(page, "link", "Describe or feature");
    await field(page, "Description").fill("Notices of the council.");
    await field(page, "In the list of sites").selectOption({ label: named("Featured").name });
    await use(page, "button", "Save");
    await page.goto("/town/");
    await reloadUntil(page, "Notices of the council.");
  });

  test("find out what changed", async () => {
    notice = "Closed for repairs.";
    await use(page, "link", "Manage sites");
    await page.getByRole("link", { name: "Town hall" }).click();
    await page.waitForURL(/host=/);
    await use(page, "button", "Crawl now");
    await page.goto(siteUrl);
    await use(page, "link", "All dates");
    calendarUrl = page.url();
    await reloadUntil(page, "2 captures");
    await field(page, "When did a sentence appear or disappear?").fill(SENTENCE);
    await use(page, "button", "Find");
    await reloadUntil(page, "It disappeared between");
    await use(page, "link", "Show the change");
    expect((await page.locator("del").allInnerTexts()).join(" ")).toContain("Sundays");
    expect(await page.getByRole("link", named("Side by side")).count()).toBe(1);
  });

  test("cite a capture", async () => {
    await use(page, "link", "Cite");
    const text = await textOf(page);
    expect(text).toContain(named("Permanent link").name);
    citation = /http\S+\/_cite\?\S+digest=sha256\S+?[0-9a-f]{64}/.exec(text)?.[0] ?? "";
    expect(citation).not.toBe("");
    await use(page, "link", "About this capture");
    expect(await textOf(page)).toContain("This archive crawled the page itself.");
  });

  test("watch the page", async () => {
    await page.goto(calendarUrl);
    await use(page, "link", "Watch this page");
    await reloadUntil(page, "Closed for repairs");
  });

  test("invite a partner, where the citation opens without the archive", async () => {
    await use(page, "link", "Overview");
    await page.getByText(named("All pages").name).click();
    await use(page, "link", "Invitations");
    await page.getByRole("group", named("Ask it to mirror")).getByRole("checkbox", { name: /town/ }).check();
    await use(page, "button", "Create invitation");
    const invitation = (await page.locator("#invitation-text").textContent()) ?? "";

    const partner = await logIn(browser, resources.use(await startArchiveNode({ web: true })));
    await partner.getByText("All pages").click();
    await use(partner, "link", "Invitations");
    await partner.getByLabel("Invitation", { exact: true }).fill(invitation);
    await use(partner, "button", "Continue");
    await use(partner, "button", "Accept invitation");
    await reloadUntil(partner, "Keep a mirror");
    await partner.getByRole("button", { name: `${named("Keep a mirror").name}: Our town` }).click();
    await partner.waitForURL(/\/mirror\b/);
    const mirrored = () => partner.goto("/").then(() => textOf(partner));
    await expect.poll(mirrored, SOON).toContain("Our town");
    await partner.getByRole("link", { name: "Our town" }).first().click();
    await partner.waitForURL(/town\/$/);
    await reloadUntil(partner, "4 page captures");
    await archive.stop();

    await partner.goto("/");
    await use(partner, "link", "Open a citation from another archive");
    await partner.getByLabel("Link, or the whole reference").fill(citation);
    await use(partner, "button", "Find and verify");
    expect(await textOf(partner)).toContain("matches the citation");
  });
});
