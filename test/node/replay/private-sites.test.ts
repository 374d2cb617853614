/**
 * Archived sites of collections that are not public, on hosts of their own, in a real browser.
 *
 * @module-tag system
 */
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { siteLabel } from "../../../node/src/model/replay/site-host.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const PROGRAM = join(import.meta.dirname, "../../../node/bin/archive-node");
const TIME = "20240506070809";
const CLUB = "https://club.test";
const OPEN = { embargoSeconds: 0, exclude: [] };

const record = (uri: string, body: string, type = "text/html") =>
  warcRecord({ uri, date: "2024-05-06T07:08:09Z", block: httpResponse({ headers: { "Content-Type": type }, body }) });

const CLUB_RECORDS = [
  record(
    `${CLUB}/app`,
    `<!doctype html><h1></h1><iframe src="https://widget.test/"></iframe><a href="https://friends.test/">friends</a>
    <script type="module">
      const members = await (await fetch("/members")).text();
      document.querySelector("h1").textContent = members + " at " + location.pathname;
    </script>`,
  ),
  record(`${CLUB}/members`, "Ada and Bob", "text/plain"),
  record(`${CLUB}/members.js`, "window.leaked = true", "text/javascript"),
  record("https://widget.test/", "<p>the widget</p>"),
  record("https://friends.test/", "<h1>our friends</h1>"),
];

describe.skipIf(!hasBrowser())("archived sites that are not public", { timeout: 90_000 }, () => {
  const open = new AsyncDisposableStack();
  let node: ArchiveNodeProcess;
  let browser: Browser;
  /** Hosts of archived sites know the archive by this name. */
  let archive: string;

  const originOf = (collection: string, origin: string) =>
    `http://${siteLabel({ collection, timestamp: TIME, origin })}.localhost:${new URL(archive).port}`;
  const pageAddress = (collection: string, url: string) => `${archive}/${collection}/${TIME}/${url}`;
  const newTab = async () => (await browser.newContext()).newPage();
  const showsClub = (tab: Page) => tab.getByRole("heading", { name: "Ada and Bob at /app" }).waitFor();

  async function loggedInTab(token = node.token): Promise<Page> {
    const tab = await newTab();
    await tab.goto(`${archive}/login`);
    await tab.getByLabel("Access token").fill(token);
    await tab.getByRole("button", { name: "Log in" }).click();
    await tab.waitForURL("**/manage");
    return tab;
  }

  beforeAll(async () => {
    const dir = open.adopt(await tempDir("private-sites"), (folder) => folder.remove());
    const collections = [
      { name: "default", access: "Public" as const, ...OPEN },
      { name: "hidden", access: "Private" as const, ...OPEN },
      { name: "other", access: "Private" as const, ...OPEN },
      { name: "room", access: "Private" as const, ...OPEN, networks: ["127.0.0.0/8", "::1/128"] },
    ];
    const { configFile } = open.use(await configuredNode({ dataDir: dir.path, collections }));
    node = open.use(await startArchiveNode({ dataDir: dir.path, web: true, args: ["--config", configFile] }));
    archive = (node.webUrl ?? "").replace("127.0.0.1", "localhost");
    await using client = new NodeArchive(node);
    await client.upload(gzipEach(CLUB_RECORDS), "hidden");
    await client.upload(gzipEach(CLUB_RECORDS), "room");
    await client.upload(gzipEach([record(`${CLUB}/minutes`, "the minutes")]), "other");
    await client.upload(gzipEach([record("https://public.test/", "<h1>a public page</h1>")]));
    browser = open.use(await openBrowser());
  });
  afterAll(() => open.disposeAsync());

  test("work with their frames and links after a login, and are closed by the logout", async () => {
    const tab = await loggedInTab();
    await tab.goto(`${pageAddress("hidden", `${CLUB}/app`)}#top`);
    await showsClub(tab);
    expect(tab.url()).toBe(`${originOf("hidden", CLUB)}/app#top`);
    await tab.frameLocator("iframe").getByText("the widget").waitFor();
    expect(await tab.evaluate("document.cookie")).toBe("");
    expect(await tab.evaluate(`fetch("/minutes").then(({ status }) => status)`)).toBe(404);
    await tab.click("a");
    await tab.getByRole("heading", { name: "our friends" }).waitFor();

    // A bookmark works without the cookie of the host.
    await tab.context().clearCookies({ domain: new URL(originOf("hidden", CLUB)).hostname });
    await tab.goto(`${originOf("hidden", CLUB)}/app`);
    await showsClub(tab);

    await tab.goto(`${archive}/manage`);
    await tab.getByRole("button", { name: "Log out", exact: true }).click();
    await tab.waitForURL(`${archive}/`);
    expect((await tab.goto(`${originOf("hidden", CLUB)}/app`))?.status()).toBe(401);
    expect(tab.url()).toBe(pageAddress("hidden", `${CLUB}/app`));
  });

  test("a code works once, and neither it nor its cookie works on another host", async () => {
    const tab = await loggedInTab();
    const newEntry = async () => {
      const source = await tab.evaluate(`fetch("${pageAddress("hidden", `${CLUB}/app`)}").then((page) => page.text())`);
      return `/.archivestream/enter?path=/app&code=${/data-code="([^"]+)"/.exec(String(source))?.[1]}`;
    };
    const entry = await newEntry();
    const first = await newTab();
    expect((await first.goto(originOf("other", CLUB) + entry))?.status()).toBe(401);
    await first.goto(originOf("hidden", CLUB) + entry);
    await showsClub(first);
    expect((await (await newTab()).goto(originOf("hidden", CLUB) + entry))?.status()).toBe(401);

    const otherHost = new URL(originOf("other", CLUB));
    const cookies = await first.context().cookies();
    await first.context().addCookies(cookies.map((cookie) => ({ ...cookie, domain: otherHost.hostname })));
    expect((await first.goto(`${otherHost.origin}/minutes`))?.status()).toBe(401);
    const delegation = `${originOf("hidden", CLUB)}/.archivestream/delegate?host=${otherHost.host}&path=/minutes`;
    expect((await first.goto(delegation))?.status()).toBe(401);
  });

  test("other archived sites can neither frame them nor run their scripts", async () => {
    const tab = await loggedInTab();
    await tab.goto(pageAddress("hidden", `${CLUB}/app`));
    await showsClub(tab);
    await tab.goto(pageAddress("default", "https://public.test/"));
    await tab.getByRole("heading", { name: "a public page" }).waitFor();
    const club = originOf("hidden", CLUB);
    await tab.evaluate(`document.body.innerHTML = '<iframe src="${club}/app"></iframe>'`);
    await expect.poll(() => tab.frames()[1]?.url()).toBe(`${archive}/hidden/${TIME}if_/${CLUB}/app`);
    expect(await tab.frames()[1]?.content()).not.toContain("widget");
    // A page that no service worker controls sends its requests to the host itself.
    await tab.goto(`${originOf("default", "https://unvisited.test")}/.archivestream/worker.js`);
    await expect(tab.addScriptTag({ url: `${club}/members.js` })).rejects.toThrow();
    expect(await tab.evaluate("window.leaked")).toBeUndefined();
  });

  test("below one domain, where frames get the cookie, the parent of a frame must be of the same collection", async () => {
    const tab = await loggedInTab();
    await tab.goto(pageAddress("hidden", `${CLUB}/app`));
    await showsClub(tab);
    const statusFor = (parent: string) => {
      const query = new URLSearchParams({ for: "page", url: `${CLUB}/app`, parent }).toString();
      return tab.evaluate(`fetch("/.archivestream/capture?${query}").then(({ status }) => status)`);
    };
    expect(await statusFor(originOf("hidden", "https://friends.test"))).toBe(200);
    expect(await statusFor(originOf("default", "https://public.test"))).toBe(403);
    expect(await statusFor("")).toBe(403);

    const { host, port } = new URL(originOf("hidden", CLUB));
    const cookies = (await tab.context().cookies()).filter(({ domain }) => host.startsWith(domain));
    const cookie = cookies.map(({ name, value }) => `${name}=${value}`).join("; ");
    await using client = nodeClient(`http://127.0.0.1:${port}`);
    const other = new URL(originOf("hidden", "https://friends.test")).host;
    const framedBy = async (path: string, referer: string) =>
      (await client.call(path, { headers: { host, cookie, referer, "sec-fetch-dest": "iframe" } })).status;
    for (const path of ["/app", `/.archivestream/delegate?host=${other}&path=/`]) {
      expect(await framedBy(path, originOf("hidden", CLUB))).toBeLessThan(400);
      expect(await framedBy(path, originOf("default", "https://public.test"))).toBe(403);
    }
  });

  test.each(["without a login", "with a role in another collection"])("work in a reading room %s", async (who) => {
    const create = ["token", "create", "guest", "--role", "reader", "--collection", "other", "--data", node.dataDir];
    const newToken = async () => (await promisify(execFile)(process.execPath, [PROGRAM, ...create])).stdout.trim();
    const tab = who === "without a login" ? await newTab() : await loggedInTab(await newToken());
    await tab.goto(pageAddress("room", `${CLUB}/app`));
    await showsClub(tab);
    expect(tab.url()).toBe(`${originOf("room", CLUB)}/app`);
    await tab.frameLocator("iframe").getByText("the widget").waitFor();
  });
});
