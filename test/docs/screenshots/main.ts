/** `npm run screenshots [-- SCENE...]`: replaces the pictures in `docs/images` with those of the current pages. */
import { mkdir, writeFile } from "node:fs/promises";
import type { Browser, Page } from "playwright-core";
import { runScript } from "../../../tools/scripts/script.mjs";
import { PlainError, step } from "../../../tools/scripts/steps.mjs";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";
import { startDemoGroup } from "./demo-group.ts";
import { startDemoLibrary } from "./demo-library.ts";

const IMAGES = new URL("../../../docs/images/", import.meta.url);
const WIDTH_PX = 1200;
const THUMBNAILS = { deadlineMs: 300_000, everyMs: 3_000 };

const VISITED = [
  { name: "collection", heightPx: 1100, path: "/town/" },
  { name: "site", heightPx: 735, path: "/_site?collection=town&host=council.example" },
  {
    name: "compare",
    heightPx: 1100,
    path: "/_compare?collection=town&url=https://council.example/&after=20230610090000",
  },
  { name: "search", heightPx: 900, path: "/search?q=bridge" },
  { name: "cite", heightPx: 900, path: "/_cite?collection=town&time=20230610090000&url=https://council.example/" },
];

/** Forms for staff, as a new archive shows them. */
const FORMS = [
  { name: "first-steps", heightPx: 800, path: "/manage" },
  { name: "upload", heightPx: 600, path: "/upload" },
  { name: "new-crawl", heightPx: 1150, path: "/crawls/new" },
  { name: "withdraw-page", heightPx: 640, path: "/withdraw-page?collection=default" },
  { name: "invitations", heightPx: 725, path: "/invitations" },
  { name: "tokens", heightPx: 810, path: "/tokens" },
];

/** An archive makes thumbnails after they were first requested, and serves a single pixel until then. */
async function hasThumbnails(page: Page): Promise<boolean> {
  await page.reload({ waitUntil: "networkidle" });
  return page.evaluate("[...document.images].every((image) => image.naturalWidth > 1)");
}

/** Playwright writes only PNG and JPEG, which are several times as large. */
async function save(page: Page, name: string): Promise<string> {
  const session = await page.context().newCDPSession(page);
  const { data } = await session.send("Page.captureScreenshot", { format: "webp", quality: 85 });
  const bytes = Buffer.from(data, "base64");
  await writeFile(new URL(`${name}.webp`, IMAGES), bytes);
  return `${Math.round(bytes.length / 1000)} kB`;
}

async function showNewArchive(browser: Browser): Promise<void> {
  await using node = await startArchiveNode({ web: true });
  const page = await browser.newPage({ baseURL: node.webUrl ?? "", locale: "en" });
  await page.goto("/login?next=/manage");
  await page.getByLabel("Access token").fill(node.token);
  await page.getByRole("button", { name: "Log in", exact: true }).click();
  await page.waitForURL("**/manage");
  for (const { name, heightPx, path } of FORMS)
    await step(name, async () => {
      await page.setViewportSize({ width: WIDTH_PX, height: heightPx });
      if (!(await page.goto(path))?.ok()) throw new PlainError(`The archive does not show ${path}.`);
      return save(page, name);
    });
}

async function showLibrary(browser: Browser): Promise<void> {
  await using folder = await tempDir("screenshots");
  await using node = await startDemoLibrary(folder.path);
  const page = await browser.newPage({ baseURL: node.webUrl ?? "", locale: "en" });
  for (const { name, heightPx, path } of VISITED)
    await step(name, async () => {
      await page.setViewportSize({ width: WIDTH_PX, height: heightPx });
      await waitUntil(path, async () => (await page.goto(path))?.ok(), THUMBNAILS);
      await waitUntil(`the thumbnails of ${path}`, () => hasThumbnails(page), THUMBNAILS);
      return save(page, name);
    });
}

async function showGroup(browser: Browser): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const archive = await startDemoGroup(cleanUp);
  const url = archive.node.webUrl ?? "";
  const [name = "", value = ""] = (await archive.user()).cookie.split("=");
  const page = await browser.newPage({ baseURL: url, locale: "en", viewport: { width: WIDTH_PX, height: 1180 } });
  await page.context().addCookies([{ name, value, url }]);
  await page.goto("/_group?name=heritage");
  await step("group", () => save(page, "group"));
  await page.context().clearCookies();
  await page.setViewportSize({ width: WIDTH_PX, height: 960 });
  await page.goto("/_about?collection=news&time=20260102030405&url=https://news.example.org/page/0");
  await step("about", () => save(page, "about"));
}

const SCENES = { "new-archive": showNewArchive, library: showLibrary, group: showGroup };

await runScript(async () => {
  if (!hasBrowser()) throw new PlainError("The screenshots need Chromium: apt-get install chromium");
  await mkdir(IMAGES, { recursive: true });
  await using browser = await openBrowser();
  const named = process.argv.slice(2);
  for (const [name, show] of Object.entries(SCENES))
    if (named.length === 0 || named.includes(name)) await show(browser);
});
