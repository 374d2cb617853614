/**
 * Crawls behind a login: what they see, where their cookies are sent, and that no archive file contains the cookies.
 *
 * @module-tag system
 */
import { readdir, readFile, writeFile } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { gunzipSync } from "node:zlib";
import { chromium } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS } from "../../../node/src/contract/settings/crawls.ts";
import { callRunningNode } from "../../../node/src/start/control/control-client.ts";
import { hasBrowser } from "../../testkit/clients/browser.ts";
import { nodeCommandJson, runNodeCommand } from "../../testkit/clients/node-command.ts";
import { freePort } from "../../testkit/free-port.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** In the exported file; the site replaces it with each response. */
const SAVED = "saved-6c1f0f7e2d";
const RENEWED = "renewed-9b8e3a5c41";

const isKnown = ({ headers }: IncomingMessage): boolean =>
  [SAVED, RENEWED].some((value) => headers.cookie?.includes(`sid=${value}`) === true);

const forMembers =
  (text: string): SiteHandler =>
  (request, response) => {
    if (!isKnown(request)) return void response.writeHead(302, { location: "/login" }).end();
    const cookie = `sid=${RENEWED}; Path=/; HttpOnly`;
    return void response.writeHead(200, { "content-type": "text/html", "set-cookie": cookie }).end(text);
  };

/** @param other - URL of an image on another site */
const club = (other: string) =>
  startWebsite({
    "/members": forMembers(
      `<title>Members</title><h1>Minutes of the fern club</h1><img src="${other}"><a href="/members/2">next</a> <a href="/logout">log out</a>
       <script>fetch("/members/data", { headers: { authorization: "Bearer ${SAVED}" } })</script>`,
    ),
    "/members/2": forMembers("<title>Two</title><p>More of the minutes"),
    "/members/data": forMembers("the treasurer's report"),
    "/login": "<title>Log in</title><form>Password <input type=password><button>Log in</button></form>",
  });

/** The files below a folder, both raw and decompressed. */
async function contentsOf(folder: string): Promise<string> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile());
  const texts = files.map(async ({ parentPath, name }) => {
    const bytes = await readFile(join(parentPath, name)).catch((error: NodeJS.ErrnoException) => {
      // The running node removes its temporary files.
      if (error.code === "ENOENT" && name.endsWith(".part")) return Buffer.alloc(0);
      throw error;
    });
    const isGzip = bytes[0] === 0x1f && bytes[1] === 0x8b;
    return `${name}\n${bytes.toString("latin1")}\n${isGzip ? gunzipSync(bytes).toString("latin1") : ""}`;
  });
  return (await Promise.all(texts)).join("\n");
}

let node: ArchiveNodeProcess;
beforeAll(async () => {
  node = await startArchiveNode();
});
afterAll(() => node.stop());

async function saveSession(name: string, site: string): Promise<void> {
  await using folder = await tempDir("cookies");
  const file = join(folder.path, "cookies.txt");
  const host = new URL(site).hostname;
  await writeFile(file, `# Netscape HTTP Cookie File\n#HttpOnly_${host}\tFALSE\t/\tFALSE\t0\tsid\t${SAVED}\n`);
  const ended = await runNodeCommand("session", "add", name, file, "--data", node.dataDir);
  expect(ended).toMatchObject({ exitCode: 0, stdout: `session ${name} saved\n` });
}

describe.each(hasBrowser() ? [[], ["--browser"]] : [[]])("a crawl %s", (...options: readonly string[]) => {
  test("sees what members see, and the archive keeps no cookie", async () => {
    const asked: (string | undefined)[] = [];
    await using other = await startWebsite(
      { "/fern.png": (request, response) => void response.end(`seen ${asked.push(request.headers.cookie)} times`) },
      "127.0.0.2",
    );
    await using site = await club(`${other.url}/fern.png`);
    const name = options.length === 0 ? "plain" : "browser";
    await saveSession(name, site.url);
    const crawl = ["crawl", `${site.url}/members`, "--scope", "host", "--session", name, "--publish", ...options];
    const ended = await runNodeCommand(...crawl, "--data", node.dataDir);
    expect(ended.stderr).toContain("finished: 2 pages");
    expect(site.asked).not.toContain("/logout");
    const copy = await fetch(ended.stdout.trim().replace(/\/(\d{14})\//, "/$1id_/"));
    expect(await copy.text()).toContain("Minutes of the fern club");
    expect(asked.every((cookie) => cookie === undefined)).toBe(true);
    const archived = await contentsOf(node.dataDir);
    expect(archived).toContain(`WARC-Target-URI: ${site.url}/members/2`);
    expect(archived).toContain(`Bearer ${"x".repeat(SAVED.length)}`);
    expect(archived).not.toContain(SAVED);
    expect(archived).not.toContain(RENEWED);
    expect(node.log()).not.toMatch(new RegExp(`${SAVED}|${RENEWED}`));
  });
});

test.skipIf(!hasBrowser())("a user logs in through a browser window, and crawls use that login", async () => {
  await using site = await startWebsite({
    "/login": (request, response) => {
      const headers = { "set-cookie": `sid=${SAVED}`, location: "/members" };
      if (request.method === "POST") return void response.writeHead(303, headers).end();
      return void response
        .setHeader("content-type", "text/html")
        .end("<form method=post><button>Log in</button></form>");
    },
    "/members": forMembers("<title>Members</title><h1>Minutes of the fern club</h1>"),
  });
  // The window is not displayed; this test acts as its user.
  await using folder = await tempDir("login-window");
  const program = join(folder.path, "chromium");
  const port = await freePort();
  await writeFile(program, `#!/bin/sh\nexec chromium --headless --remote-debugging-port=${port} "$@"\n`, {
    mode: 0o755,
  });
  vi.stubEnv("ARCHIVE_NODE_CHROMIUM", program);
  const ended = runNodeCommand("session", "login", "window", `${site.url}/login`, "--data", node.dataDir);
  vi.unstubAllEnvs();
  const address = `http://127.0.0.1:${port}`;
  await waitUntil(
    "the window",
    () =>
      fetch(address).then(
        ({ ok }) => ok,
        () => false,
      ),
    { deadlineMs: 30_000 },
  );
  const browser = await chromium.connectOverCDP(address);
  const pages = () => browser.contexts().flatMap((context) => context.pages());
  await waitUntil("the page", () => pages().some((page) => page.url().endsWith("/login")), { deadlineMs: 30_000 });
  const page = pages().find((one) => one.url().endsWith("/login"));
  await page?.getByRole("button", { name: "Log in" }).click();
  await page?.getByRole("heading", { name: "Minutes" }).waitFor();
  // The command polls every half second.
  await pause(1_000);
  await page?.close();
  expect(await ended).toMatchObject({ exitCode: 0, stdout: "session window saved\n" });
  const crawled = await runNodeCommand(
    "crawl",
    `${site.url}/members`,
    "--session",
    "window",
    "--publish",
    "--data",
    node.dataDir,
  );
  expect(crawled.stderr).toContain("finished: 1 page");
});

test("a login is saved, used and deleted on web pages, which never show it", async () => {
  await using site = await club("/fern.png");
  const origin = node.webUrl ?? "";
  const send = (path: string, fields: Readonly<Record<string, string>>, token = node.token) =>
    fetch(`${origin}${path}`, {
      method: "POST",
      headers: { origin, authorization: `Bearer ${token}` },
      body: new URLSearchParams(fields),
      redirect: "manual",
    });
  const login = `127.0.0.1\tFALSE\t/\tFALSE\t0\tsid\t${SAVED}\n`;
  expect((await send("/crawls/sessions", { name: "web", login }, "guessed")).status).toBe(401);
  expect((await send("/crawls/sessions", { name: "web", login })).status).toBe(303);
  const refused = await send("/crawls/sessions", { name: "web", login: `sid=${SAVED}` });
  expect(refused.status).toBe(400);
  expect(await refused.text()).not.toContain(SAVED);
  const wanted = { url: `${site.url}/members`, scope: "Page", collection: "default", private: "on", publish: "on" };
  const begun = await send("/save", { ...wanted, session: "web" });
  const id = new URL(begun.headers.get("location") ?? "", origin).searchParams.get("id") ?? "";
  const status = async () => (await callRunningNode(node.dataDir, "crawl-status", { id }))?.result;
  await waitUntil("the page", async () => (await status())?.isOver === true, { deadlineMs: 30_000 });
  expect(await status()).toMatchObject({ pages: 1, settings: { session: "web" } });
  expect((await send("/crawls/sessions", { remove: "web" })).status).toBe(303);
  expect(await (await send("/save", { ...wanted, session: "web" })).text()).toContain("no saved session");
  const isLogged = async () => (await contentsOf(node.dataDir)).includes("remove-session");
  await waitUntil("the log of changes", isLogged, { deadlineMs: 30_000 });
  expect(await contentsOf(node.dataDir)).not.toContain(SAVED);
});

test("a site that accepts only the latest cookie is open to later crawls, too", async () => {
  let latest = SAVED;
  await using site = await startWebsite({
    "/members": (request, response) => {
      if (request.headers.cookie !== `sid=${latest}`) return void response.writeHead(302, { location: "/login" }).end();
      latest = `r${latest.split("").reverse().join("")}`;
      const headers = { "content-type": "text/html", "set-cookie": `sid=${latest}; Path=/` };
      return void response.writeHead(200, headers).end("<h1>Minutes of the fern club</h1>");
    },
  });
  await saveSession("renewed", site.url);
  for (const _time of [1, 2]) {
    const ended = await runNodeCommand(
      "crawl",
      `${site.url}/members`,
      "--session",
      "renewed",
      "--publish",
      "--data",
      node.dataDir,
    );
    expect(ended.stderr).toContain("finished: 1 page");
  }
});

test("a configured crawl waits for its session, and the node reports that", async () => {
  await using site = await club("/fern.png");
  await using folder = await tempDir("waiting-crawl");
  const crawl: CrawlConfig = {
    name: "members",
    collection: "default",
    seeds: [`${site.url}/members`],
    scope: "Page",
    session: "later",
    publish: true,
    limits: DEFAULT_CRAWL_LIMITS,
    delayMs: 0,
    perHost: 4,
  };
  await using configured = await configuredNode({ dataDir: folder.path, crawls: [crawl] });
  await using waiting = await startArchiveNode({ dataDir: folder.path, args: ["--config", configured.configFile] });
  const isTold = async () => JSON.stringify(await configured.status()).includes("crawl members is waiting");
  await waitUntil("the note", isTold, { deadlineMs: 30_000 });
  expect(site.asked).toEqual([]);
  const login = { exported: `127.0.0.1\tFALSE\t/\tFALSE\t0\tsid\t${SAVED}` };
  await callRunningNode(folder.path, "session-save", { name: "later", login });
  await waitUntil("the crawl", () => waiting.log().includes('"state":"finished","pages":1'), { deadlineMs: 30_000 });
  await waitUntil("the note to end", async () => !(await isTold()), { deadlineMs: 30_000 });
});

test("a site that asks for another login is reported with the crawl and with the session", async () => {
  await using site = await startWebsite({
    "/members": (_request, response) => void response.writeHead(302, { location: "/login" }).end(),
    "/login": "<title>Log in</title><form>Password <input type=password><button>Log in</button></form>",
  });
  await saveSession("old", site.url);
  const ended = await runNodeCommand(
    "crawl",
    `${site.url}/members`,
    "--session",
    "old",
    "--publish",
    "--data",
    node.dataDir,
  );
  expect(ended.stderr).toContain(
    `1 × login form although a saved session was used: save it again, such as ${site.url}`,
  );
  const list = () => nodeCommandJson<object[]>("session", "list", "--data", node.dataDir);
  expect(await list()).toContainEqual(expect.objectContaining({ name: "old", condition: "refused" }));
  await saveSession("old", site.url);
  expect(await list()).toContainEqual(expect.objectContaining({ name: "old", condition: "usable" }));
});
