/**
 * The web pages: navigated in Chromium, and checked as text for what they must never reveal.
 *
 * @module-tag system
 */
import type { Browser, BrowserContextOptions, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { NodeConfig } from "../../../node/src/contract/config/config-schema.ts";
import type { Archive } from "../../../node/src/start/archive/open-archive.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import {
  CALLERS,
  configOf,
  federationApp,
  startedArchive,
  storeFile,
} from "../../testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, pageRecord, warcinfo, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const OPEN = { embargoSeconds: 0, exclude: [] };
const YEAR_SECONDS = 365 * 24 * 3_600;
const COLLECTIONS = [
  { name: "books", access: "Public", ...OPEN },
  { name: "hidden", access: "Private", ...OPEN },
  { name: "fresh", access: "Public", embargoSeconds: YEAR_SECONDS, exclude: [] },
] as const satisfies NodeConfig["collections"];
const WAIT_MS = 60_000;
const HOME = "http://books.example.org/";
const EVIL = `http://evil.example.org/"><script>alert(1)</script>?a=1&b='x'`;

let dir: TempDir;
let archive: Archive;
let app: Awaited<ReturnType<typeof federationApp>>;
let url: string;

const captured = (uri: string, date: string, body: string) => warcRecord({ uri, date, block: httpResponse({ body }) });

beforeAll(async () => {
  dir = await tempDir("console");
  const config = configOf(dir.path, COLLECTIONS);
  archive = await startedArchive(config);
  const days = ["2019-05-06T07:08:09Z", "2021-02-03T04:05:06Z", "2021-02-03T14:15:16Z"];
  const records = [
    ...days.map((date) => captured(HOME, date, "<title>Books</title><p>a shelf of novels")),
    captured(`${HOME}other`, "2021-02-03T04:05:07Z", "<title>Other</title><p>a shelf of atlases"),
    captured(`${HOME}forged`, "2021-02-03T04:05:08Z", '<header id="bar" data-collection="hidden">forged</header>'),
    captured(
      EVIL,
      "2020-01-01T00:00:00Z",
      "<title>&lt;script&gt;alert(2)&lt;/script&gt;\"'</title><p>venom &lt;img src=x onerror=alert(3)&gt;",
    ),
  ];
  await storeFile(archive, "books", gzipEach([warcinfo(), ...records]), 'a "named" <file>.warc.gz');
  await storeFile(
    archive,
    "hidden",
    gzipEach([warcinfo(), pageRecord("http://secret.example.org/", "<title>Secret</title>a shelf")]),
  );
  const today = new Date().toISOString().replace(/\.\d+/, "");
  await storeFile(
    archive,
    "fresh",
    gzipEach([warcinfo(), captured("http://embargo.example.org/", today, "<title>Embargo</title>a shelf")]),
    "embargo.warc.gz",
  );
  await archive.searchable(AbortSignal.timeout(WAIT_MS));
  const sent = { blob: () => {}, bytes: () => {} };
  app = await federationApp(archive, config, {
    isPrivate: () => true,
    hasStore: true,
    offers: { offered: async () => [] },
    sent,
  });
  url = await app.listen({ host: "127.0.0.1", port: 0 });
}, WAIT_MS);
afterAll(async () => {
  await app.close();
  await archive.stop(AbortSignal.timeout(WAIT_MS));
  await dir.remove();
});

/** The content between the common header and footer. */
async function textOf(path: string, headers: Record<string, string> = {}) {
  const answer = await fetch(url + path, { headers: { accept: "text/html", ...headers } });
  const text = /<main id="main">.*<\/main>/s.exec(await answer.text())?.[0] ?? "";
  return { status: answer.status, headers: answer.headers, text };
}

test.each(["/", "/search?q=shelf", "/books/", "/fresh/", "/_files?collection=fresh"])(
  "%s reveals nothing of private and embargoed captures to an anonymous reader",
  async (path) => {
    const { status, text } = await textOf(path);
    expect(status).toBe(200);
    expect(text).not.toMatch(/\/hidden|>hidden|secret|embargo/i);
  },
);

test.each([
  "/search?q=secret.example.org",
  "/books/*/http://secret.example.org/",
  "/books/2021/http://secret.example.org/",
  "/search?q=embargo.example.org",
  "/fresh/*/embargo.example.org/*",
  "/fresh/2026/http://embargo.example.org/",
  "/memento/*/http://secret.example.org/",
  "/memento/2026/http://embargo.example.org/",
])("to an anonymous reader %s looks as if it had never been captured", async (path) => {
  const unknown = await textOf(path.replace(/secret|embargo/, "unknown"));
  const { status, text } = await textOf(path);
  expect([status, text.replaceAll(/secret|embargo/g, "unknown")]).toEqual([unknown.status, unknown.text]);
});

test("a collection shows the years of all its captures, also of those in one file", async () => {
  for (const path of ["/", "/_files?collection=books"])
    expect((await textOf(path)).text).toContain("collected 2019 to 2021");
});

test("a holder of the token sees them", async () => {
  expect((await textOf("/", CALLERS.token)).text).toMatch(/hidden<\/a> <span class="mark">private/);
  expect((await textOf("/search?q=shelf", CALLERS.token)).text).toContain("secret.example.org");
  expect((await textOf("/_files?collection=fresh", CALLERS.token)).text).toContain("embargo.warc.gz");
});

test("a private collection is refused with a page that leads to the login", async () => {
  const { status, text, headers } = await textOf("/hidden/*/http://secret.example.org/");
  expect([status, text]).toEqual([401, expect.stringContaining('<a href="/login?next=%2Fhidden%2F*%2Fhttp') as string]);
  expect(headers.get("content-security-policy")).toMatch(/^default-src 'none'; /);
});

test("a login redirects only to pages of this archive, and an address can try 20 tokens a minute", async () => {
  const logIn = (token: string, next = "") =>
    app.inject({
      method: "POST",
      url: "/login",
      headers: {
        host: "localhost:8080",
        "sec-fetch-site": "same-origin",
        "content-type": "application/x-www-form-urlencoded",
      },
      payload: new URLSearchParams({ token, next }).toString(),
    });
  const token = CALLERS.token.authorization.replace("Bearer ", "");
  for (const next of ["//evil.example", "/.//evil.example", "/\\evil.example", "https://evil.example/"]) {
    expect((await logIn(token, next)).headers.location).toBe("/manage");
  }
  expect((await logIn(token, "/hidden/?a=1")).headers.location).toBe("/hidden/?a=1");
  for (let tried = 5; tried < 20; tried += 1) expect((await logIn("wrong")).statusCode).toBe(403);
  expect((await logIn(token)).statusCode).toBe(429);
});

test("a URL that is not archived gets a page with suggestions", async () => {
  const { status, text } = await textOf("/fresh/2021/http://books.example.org/");
  expect([status, text]).toEqual([
    404,
    expect.stringContaining('<a href="/books/*/http://books.example.org/">') as string,
  ]);
});

test("an empty query shows an error next to the field", async () => {
  const { status, text } = await textOf(`/search?q=${encodeURIComponent('""')}`);
  expect([status, text]).toEqual([400, expect.stringContaining("enter at least one word to search for") as string]);
});

test("the calendar of all archives leads to captures wherever they are", async () => {
  const { text } = await textOf("/memento/2021*/http://books.example.org/");
  expect(text).toMatch(/3 captures in <a href="\/">all archives<\/a>/);
  expect(text).toContain('<a href="/memento/20210203141516/http://books.example.org/">');
  expect((await textOf("/memento/20210203141516/http://books.example.org/")).status).toBe(200);
});

test("a prefix lists its URLs with their capture counts", async () => {
  const { text } = await textOf("/books/*/books.example.org/*");
  expect(text).toMatch(
    />http:\/\/books\.example\.org\/<\/a>[\s\S]*?>3 captures<[\s\S]*?example\.org\/other<\/a>[\s\S]*?>1 capture</,
  );
});

describe.skipIf(!hasBrowser())("in a browser", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  async function open(options: BrowserContextOptions = {}): Promise<{ page: Page; said: string[] }> {
    const page = await (await browser.newContext({ baseURL: url, ...options })).newPage();
    page.setDefaultTimeout(WAIT_MS);
    const said: string[] = [];
    page.on("dialog", (dialog) => {
      said.push(dialog.message());
      void dialog.dismiss();
    });
    page.on("console", (message) => said.push(message.text()));
    return { page, said };
  }

  test("without scripts, a reader gets from words to a page, its calendar and another capture", async () => {
    const { page, said } = await open({ javaScriptEnabled: false });
    await page.goto("/");
    await page.getByRole("searchbox").fill("novels");
    await page.getByRole("button", { name: "Search" }).click();
    await page.getByRole("link", { name: "Books" }).click();
    await expect.poll(() => page.frameLocator("iframe").locator("p").textContent()).toBe("a shelf of novels");
    await page.locator("#bar").getByTitle("All captures").click();
    await page.getByRole("link", { name: "2021, 2 captures", exact: true }).click();
    await page.getByRole("link", { name: "3 February 2021, 2 captures" }).click();
    await page.getByRole("link", { name: "3 February 2021, 14:15:16" }).click();
    expect(await page.title()).toBe(`${HOME} on 3 February 2021 – Web archive`);
    await page.getByRole("link", { name: "Previous capture" }).click();
    expect(new URL(page.url()).pathname).toBe(`/books/20210203040506/${HOME}`);
    await page.getByRole("textbox", { name: "Address" }).fill("books.example.org/other");
    await page.getByRole("button", { name: "Go" }).click();
    expect(new URL(page.url()).pathname).toBe(`/books/20210203040507/${HOME}other`);
    expect(said).toEqual([]);
  });

  test("the title and URL of an archived page cannot inject scripts or elements", async () => {
    const { page, said } = await open();
    await page.goto("/search?q=venom");
    const hit = page.locator(".hits h2 a");
    expect(await hit.textContent()).toBe("<script>alert(2)</script>\"'");
    expect(await page.locator(".hits img").count()).toBe(0);
    await hit.click();
    expect(await page.getByRole("textbox", { name: "Address" }).inputValue()).toBe(EVIL);
    await page.getByRole("link", { name: "Archived on 1 January 2020" }).click();
    expect(await page.locator("h1 .url").textContent()).toBe(EVIL);
    await page.goto("/_files?collection=books");
    await expect.poll(() => page.getByRole("link", { name: 'a "named" <file>.warc.gz' }).count()).toBe(1);
    expect(said).toEqual([]);
  });

  test("the toolbar follows the reader through archived pages, and accepts only a URL and digits from them", async () => {
    const { page } = await open();
    await page.goto(`/books/20210203040506/${HOME}`);
    const tell = (data: object, source = 'document.querySelector("iframe").contentWindow') =>
      page.evaluate(`dispatchEvent(new MessageEvent("message", { data: ${JSON.stringify(data)}, source: ${source} }))`);
    const at = { archivestream: "page", timestamp: "20210203040507", title: "Other" };
    await tell({ ...at, url: "javascript:alert(1)" });
    await tell({ ...at, url: `${HOME}other`, timestamp: "../../hidden" });
    await tell({ ...at, url: `${HOME}other` }, "window");
    const forged = page.waitForResponse((answer) => answer.url().endsWith("forged"));
    await tell({ ...at, url: `${HOME}../../../../../books/20210203040508mp_/${HOME}forged` });
    await (await forged).finished();
    expect(new URL(page.url()).pathname).toBe(`/books/20210203040506/${HOME}`);
    await tell({ ...at, url: `${HOME}other` });
    const address = page.getByRole("textbox", { name: "Address" });
    await expect.poll(() => address.inputValue()).toBe(`${HOME}other`);
    await expect.poll(() => new URL(page.url()).pathname).toBe(`/books/20210203040507/${HOME}other`);
  });
});
