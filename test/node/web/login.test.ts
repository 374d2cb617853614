/**
 * Logging in with a browser, by the link that a node prints or by the access token, and the access it grants.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { DEFAULT_LIMITS } from "../../../node/src/contract/config/config-schema.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";

const WAIT_MS = 30_000;
const DATE = "2024-05-06T07:08:09Z";
const PAGE = "http://secret.example.org/";
const PIXEL = `<svg xmlns="http://www.w3.org/2000/svg" width="7" height="5"/>`;
const OPEN = { embargoSeconds: 0, exclude: [] };

let dir: TempDir;
let node: ArchiveNodeProcess;
let browser: Browser;

beforeAll(async () => {
  dir = await tempDir("login");
  const config = {
    schemaVersion: 1,
    name: "archive",
    dataDir: join(dir.path, "data"),
    capabilities: ["store", "search", "index"],
    collections: [
      { name: "default", access: "Public", ...OPEN },
      { name: "hidden", access: "Private", ...OPEN },
    ],
    listen: { federation: "127.0.0.1:0" },
    limits: DEFAULT_LIMITS,
    logLevel: "info",
  };
  await writeFile(join(dir.path, "config.json"), JSON.stringify(config));
  node = await startArchiveNode({ args: ["--config", join(dir.path, "config.json")] });
  await using archive = new NodeArchive(node);
  const image = httpResponse({ headers: { "Content-Type": "image/svg+xml" }, body: PIXEL });
  const records = [
    pageRecord(PAGE, `<title>Secret</title><h1>A secret shelf</h1><img src="/pixel.svg">`),
    warcRecord({ uri: `${PAGE}pixel.svg`, date: DATE, block: image }),
  ];
  await archive.upload(gzipEach(records), "hidden");
}, WAIT_MS);
afterAll(async () => {
  await node.stop();
  await dir.remove();
});

const address = (path: string) => `${node.webUrl}${path}`;

async function newPage(): Promise<Page> {
  const page = await (await browser.newContext()).newPage();
  page.setDefaultTimeout(WAIT_MS);
  return page;
}

async function logIn(page: Page, token = node.token): Promise<void> {
  await page.goto(address("/login?next=/hidden/"));
  await page.getByLabel("Your name").fill("Ada");
  await page.getByLabel("Access token").fill(token);
  await page.getByRole("button", { name: "Log in" }).click();
}

describe.skipIf(!hasBrowser())("in Chromium", () => {
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  test("the printed link logs in once", async () => {
    const page = await newPage();
    await page.goto(node.loginLink ?? "");
    await page.getByRole("heading", { name: "Manage this archive" }).waitFor();
    expect(page.url()).toBe(address("/manage"));
    const other = await newPage();
    expect((await other.goto(node.loginLink ?? ""))?.status()).toBe(403);
    expect((await other.goto(address("/hidden/")))?.status()).toBe(401);
  });

  test("a private collection can be read after a login with the access token, and not after the logout", async () => {
    const page = await newPage();
    await logIn(page, `${node.token}x`);
    await page.getByRole("alert").filter({ hasText: "access token is invalid" }).waitFor();
    await logIn(page);
    await page.getByRole("heading", { name: "hidden" }).waitFor();
    await page.goto(address(`/hidden/*/${PAGE}`));
    await page.goto(address(`/hidden/2024/${PAGE}#rewritten`));
    const frame = page.frameLocator("#archived");
    await frame.getByRole("heading", { name: "A secret shelf" }).waitFor();
    // The page's resources load without the cookie.
    const widthOf = (image: { readonly naturalWidth: number }) => image.naturalWidth;
    await expect.poll(() => frame.locator("img").evaluate(widthOf)).toBe(7);
    // Scripts are shown the original `origin`, so this checks its effect.
    await expect(frame.locator("body").evaluate("top.document.title")).rejects.toThrow(/SecurityError/);
    await page.goto(address("/manage"));
    await page.getByText("You are logged in as Ada").waitFor();
    await page.getByRole("button", { name: "Log out" }).click();
    await page.waitForURL(address("/"));
    expect((await page.goto(address(`/hidden/2024/${PAGE}`)))?.status()).toBe(401);
  });

  test("another website on the same machine can change nothing, although the browser sends it the cookie", async () => {
    const page = await newPage();
    await logIn(page);
    await page.getByRole("heading", { name: "hidden" }).waitFor();
    const form = `<form method="post" action="${address("/logout")}"><button>Win</button></form>`;
    const website = createServer((_request, response) => response.setHeader("content-type", "text/html").end(form));
    await new Promise<void>((done) => void website.listen(0, "127.0.0.1", done));
    const { port } = website.address() as { port: number };
    await page.goto(`http://localhost:${port}/`);
    const answer = page.waitForResponse(address("/logout"));
    await page.getByRole("button").click();
    expect((await answer).status()).toBe(403);
    expect((await page.goto(address("/hidden/")))?.status()).toBe(200);
    website.close();
  });
});
