/**
 * Every web page in Chromium: WCAG 2.2 AA in both themes, phone width, keyboard use, and languages.
 *
 * @module-tag system
 */

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Result } from "axe-core";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { SITE_PATH } from "../../../node/src/web/requests/site-request.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { addSampleContent, SAMPLE_PAGES } from "../../testkit/nodes/sample-pages.ts";
import { PSEUDO_TAG, pseudoCatalog } from "../../testkit/samples/pseudo-language.ts";

const DEADLINE_MS = 120_000;
const WCAG = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
/** The other rules give the same result in every theme and width. */
const VISUAL_RULES = ["color-contrast", "link-in-text-block", "target-size", "scrollable-region-focusable"];
const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");
/** The width of WCAG 1.4.10. */
const PHONE = { width: 320, height: 640 };
const DESKTOP = { width: 1280, height: 720 };
/** The markup is the same in all languages, and the pseudo-language has the longest words. */
const LANGUAGES = process.env["ARCHIVE_TEST_FULL"] === undefined ? [PSEUDO_TAG] : [PSEUDO_TAG, "de", "en"];
/** Wider than the fonts of common systems, with the spacing of WCAG 1.4.12. The layout must not depend on the installed fonts. */
const WIDE_TEXT =
  "* { font-family: monospace !important; letter-spacing: 0.12em !important; word-spacing: 0.16em !important }";
const NO_PROBLEMS = { lightDesktop: [], darkPhone: [], brokenWords: [], overflowPixels: 0 };
/** Translated words that are split over two lines, although they would fit into three quarters of the screen. */
const BROKEN_WORDS = String.raw`{
  const broken = [];
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const text = texts.currentNode;
    const parent = text.parentElement;
    if (!parent.checkVisibility() || parent.offsetWidth <= 1 || parent.closest("code")) continue;
    for (const { 0: word, index } of text.data.matchAll(/(?<!\S)\w+ö+(?=[.,:]?(\s|$))/g)) {
      const range = new Range();
      range.setStart(text, index);
      range.setEnd(text, index + word.length);
      const lines = [...range.getClientRects()].filter(({ width }) => width > 0);
      const isSplit = lines.some(({ top }) => top !== lines[0].top);
      if (isSplit && lines.reduce((sum, { width }) => sum + width, 0) < 0.75 * innerWidth) broken.push(word);
    }
  }
  broken;
}`;

async function problemsOf(page: Page) {
  const violations = async (runOnly: readonly string[]) => {
    // Frames hold archived content.
    const options = JSON.stringify({ runOnly, iframes: false, resultTypes: ["violations"] });
    const found = await page.evaluate<Result[]>(`axe.run(${options}).then((all) => all.violations)`);
    return found.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
  };
  await page.evaluate(AXE);
  await Promise.all([page.setViewportSize(DESKTOP), page.emulateMedia({ colorScheme: "light" })]);
  const lightDesktop = await violations(WCAG);
  await Promise.all([page.setViewportSize(PHONE), page.emulateMedia({ colorScheme: "dark" })]);
  const darkPhone = await violations(VISUAL_RULES);
  const brokenWords = await page.evaluate<string[]>(BROKEN_WORDS);
  const overflowPixels = await page.evaluate<number>(`{
    const overflow = () => document.documentElement.scrollWidth - innerWidth;
    const withOwnFont = overflow();
    document.adoptedStyleSheets = [new CSSStyleSheet()];
    document.adoptedStyleSheets[0].replaceSync(${JSON.stringify(WIDE_TEXT)});
    Math.max(withOwnFont, overflow());
  }`);
  return { lightDesktop, darkPhone, brokenWords, overflowPixels };
}

describe.skipIf(!hasBrowser())("in Chromium", { timeout: DEADLINE_MS }, () => {
  let node: ArchiveNodeProcess;
  let browser: Browser;
  /** Logged in, in a browser that prefers German. */
  let tab: Page;
  const translate = (language: string, catalog: string) =>
    sendNodeCommand(node.dataDir, "translation-set", { language, catalog });

  beforeAll(async () => {
    [node, browser] = await Promise.all([startArchiveNode(), openBrowser()]);
    const person = await logIn(node);
    await addSampleContent(node, person);
    await translate(PSEUDO_TAG, pseudoCatalog());
    const url = node.webUrl ?? "";
    const [name = "", value = ""] = person.cookie.split("=");
    tab = await browser.newPage({ baseURL: url, locale: "de-DE" });
    await tab.context().addCookies([{ name, value, url }]);
  }, DEADLINE_MS);
  afterAll(async () => {
    await browser.close();
    await node[Symbol.asyncDispose]();
  });

  describe.each(LANGUAGES)("in the language %s", (language) => {
    beforeAll(() => tab.goto(`/language?to=${language}`));

    test.each(SAMPLE_PAGES)("%s meets WCAG 2.2 AA", async (path) => {
      // In a retry, a path with a fragment would not load the page again.
      if (path.includes("#")) await tab.goto("about:blank");
      const response = await tab.goto(path);
      expect(response?.status()).toBeLessThan(500);
      expect(tab.url()).not.toContain("/login?next=");
      expect(await problemsOf(tab)).toEqual(NO_PROBLEMS);
    });
  });

  test("the check finds a missing label, low contrast in the dark theme, and overflow", async () => {
    await tab.goto("/login");
    await tab.evaluate(`document.querySelector("[for=name]").remove();
      document.querySelector("h1").style.cssText = "color: #222; width: 400px"`);
    expect(await problemsOf(tab)).toEqual({
      lightDesktop: [expect.stringMatching(/^label: /)],
      darkPhone: [expect.stringMatching(/^color-contrast: <h1/)],
      brokenWords: [],
      overflowPixels: 96,
    });
  });

  test("no page takes a translation for markup", async () => {
    await translate("fr", pseudoCatalog({ suffix: "<x/>" }));
    await tab.goto("/language?to=fr");
    for (const path of SAMPLE_PAGES) {
      const text = await (await tab.request.get(path, { headers: { accept: "text/html" } })).text();
      expect([text.includes("&lt;x/&gt;"), text.includes("<x/>")], path).toEqual([true, false]);
    }
  });

  test("the catalog for readers has all texts of the pages that need no login", async () => {
    const [all, forReaders] = [pseudoCatalog({ suffix: "STAFF" }), pseudoCatalog({ isForReaders: true })];
    await translate("fr", JSON.stringify({ ...JSON.parse(all), ...JSON.parse(forReaders) }));
    for (const path of SAMPLE_PAGES) {
      const response = await fetch(node.webUrl + path, { headers: { accept: "text/html", "accept-language": "fr" } });
      expect.soft((await response.text()).match(/[^<>]{0,60}STAFF/g), path).toBeNull();
    }
  });

  test("the toolbar and the service worker of an archived site have an added language, as text", async () => {
    await translate("pt-BR", '{"toolbar.compare": "Comparação", "sites.title": "Em falta<hr/>"}');
    await using context = await browser.newContext({ baseURL: node.webUrl ?? "", locale: "pt-PT" });
    const page = await context.newPage();
    await page.goto("/town/2014/http://town.example.org/", { waitUntil: "commit" });
    await page.locator("archive-toolbar").waitFor({ state: "attached" });
    const session = await context.newCDPSession(page);
    await expect
      .poll(async () => JSON.stringify(await session.send("Accessibility.getFullAXTree")))
      .toContain("Comparação");
    await page.goto(new URL(`${SITE_PATH}missing?page=/`, page.url()).href);
    expect(await page.locator("h1").textContent()).toBe("Em falta<hr/>");
  });

  test("the list of uploads meets WCAG 2.2 AA, and is in the language of the page", async () => {
    await tab.goto("/language?to=de");
    await tab.goto("/upload");
    await tab.locator("input[multiple]").setInputFiles([
      { name: "pages.warc.gz", mimeType: "", buffer: Buffer.from(sampleFile({ name: "pages", pages: 1 }).bytes) },
      { name: "notes.pdf", mimeType: "", buffer: Buffer.from("%PDF-1.7") },
    ]);
    await tab.getByText("Hochgeladen: 1 von 2. Fehlgeschlagen: 1").waitFor();
    expect(await problemsOf(tab)).toEqual(NO_PROBLEMS);
  });

  test("a table has a shadow only where it is wider than the window", async () => {
    const path = "/withdraw-page?collection=default";
    await tab.goto(`${path}&address=example.net/people`);
    await tab.locator("[name=reason]").fill("privacy");
    await tab.locator("button.danger").click();
    await tab.waitForURL(/done=/);
    const shadow = () => tab.evaluate("getComputedStyle(document.querySelector('.wide')).boxShadow");
    await tab.setViewportSize(PHONE);
    await expect.poll(shadow).toContain("inset");
    await tab.setViewportSize(DESKTOP);
    await expect.poll(shadow).toBe("none");
  });

  test("a reader gets from the home page to a calendar by keyboard", async () => {
    await using context = await browser.newContext({ baseURL: node.webUrl ?? "" });
    const page = await context.newPage();
    const focused = page.locator(":focus");
    await page.goto("/");
    await page.keyboard.press("Tab");
    expect(await focused.textContent()).toBe("Skip to content");
    await page.keyboard.press("Enter");
    await page.keyboard.press("Tab");
    await page.keyboard.type("hall\n");
    await page.waitForURL("**/search?q=hall");
    const calendarLink = "all captures";
    for (let presses = 0; presses < 25; presses += 1) {
      await page.keyboard.press("Tab");
      if ((await focused.textContent()) === calendarLink) break;
    }
    expect(await focused.textContent()).toBe(calendarLink);
    expect(await page.evaluate("getComputedStyle(document.activeElement).outlineStyle")).toBe("solid");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "Captures of http://town.example.org/" }).waitFor();
  });

  test("the toolbar still names an archive that is away when the page has loaded", async () => {
    await using context = await browser.newContext({ baseURL: node.webUrl ?? "" });
    const page = await context.newPage();
    await page.goto("/memento/2019/http://town.example.org/", { waitUntil: "networkidle" });
    expect(await page.locator("#bar").textContent()).toContain("No answer from");
  });

  test("the language follows the browser until the switch overrides it, also on error pages", async () => {
    await using context = await browser.newContext({ baseURL: node.webUrl ?? "", locale: "de-CH" });
    const page = await context.newPage();
    const shown = async () => [await page.locator("html").getAttribute("lang"), await page.locator("h1").textContent()];
    const response = await page.goto("/unknown/?a=1");
    expect(response?.headers()["vary"]).toBe("Accept-Language, Cookie");
    expect(await shown()).toEqual(["de", "Nicht gefunden"]);
    await page.getByRole("link", { name: "English", exact: true }).click();
    expect([page.url(), ...(await shown())]).toEqual([`${node.webUrl}/unknown/?a=1`, "en", "Not found"]);
    const headers = { referer: "http://other.example//other.example/" };
    const switched = await fetch(`${node.webUrl}/language?to=de`, { redirect: "manual", headers });
    expect(switched.headers.get("location")).toBe("/");
  });

  test("the toolbar of an archived site follows the browser's language", async () => {
    // On a phone, the link is in a closed menu.
    await tab.setViewportSize(DESKTOP);
    await tab.goto("/town/2014/http://town.example.org/", { waitUntil: "commit" });
    await tab.locator("archive-toolbar").waitFor({ state: "attached" });
    // Locators cannot enter its closed shadow root.
    const session = await tab.context().newCDPSession(tab);
    await expect
      .poll(async () => JSON.stringify(await session.send("Accessibility.getFullAXTree")))
      .toContain("Vergleichen");
  });
});
