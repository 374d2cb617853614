/** Crawls that a user starts with `archive-node crawl`, with and without a running node. */
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { callRunningNode } from "../../../node/src/start/control/control-client.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { type SiteHandler, startWebsite } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON_MS = 60_000;

const herbarium = () =>
  startWebsite({
    "/ferns.html":
      '<title>Ferns</title><link rel="stylesheet" href="/style.css"><a href="/moss.html">moss</a> spleenwort',
    "/style.css": "body { color: green }",
    "/moss.html": "<p>not wanted</p>",
  });

test("a page is in the archive as soon as the command ends, at the address that it prints", async () => {
  await using site = await herbarium();
  await using node = await startTestNode();
  const begunMs = performance.now();
  const ended = await runNodeCommand("crawl", `${site.url}/ferns.html`, "--data", node.dataDir);
  expect(ended.stderr).toContain("finished: 1 page");
  expect(ended.exitCode).toBe(0);
  expect(performance.now() - begunMs).toBeLessThan(SOON_MS);
  const address = ended.stdout.trim();
  expect(address).toMatch(new RegExp(`^${node.webUrl}/default/\\d{14}/${site.url}/ferns.html$`));
  const copy = await fetch(address.replace(/\/(\d{14})\//, "/$1id_/"));
  expect(copy.url).toContain(address.split("/")[4]);
  expect(await copy.text()).toContain("spleenwort");
  expect([...site.asked].sort()).toEqual(["/ferns.html", "/robots.txt", "/style.css"]);
  const files = await (await fetch(`${node.webUrl}/api/v1/collections/default/warcs`)).text();
  expect(files).toMatch(/"origin":\{"kind":"crawl","crawl":"[^"]+"\}/);
});

test("without a running node, the command opens the archive itself", async () => {
  await using site = await herbarium();
  const folder = await tempDir("requested-crawl");
  const ended = await runNodeCommand("crawl", `${site.url}/ferns.html`, "--data", folder.path);
  expect(ended.stderr).toContain(`archive-node serve --data ${folder.path}`);
  expect(ended.exitCode).toBe(0);
  await using node = await startTestNode({ dataDir: folder.path });
  const copy = await fetch(`${node.webUrl}${ended.stdout.trim().replace(/\/(\d{14})\//, "/$1id_/")}`);
  expect(await copy.text()).toContain("spleenwort");
  const found = await fetch(`${node.webUrl}/api/v1/search?q=spleenwort`);
  expect(await found.text()).toContain("/ferns.html");
  await node.stop();
  await folder.remove();
});

test("the command reports what it got instead of a page", async () => {
  await using site = await startWebsite({
    "/members": "<title>Members</title><form>Password <input type=password><button>Log in</button></form>",
  });
  await using node = await startTestNode();
  const ended = await runNodeCommand("crawl", `${site.url}/members`, "--data", node.dataDir);
  expect(ended.stderr).toContain("finished: 0 pages");
  expect(ended.stderr).toContain(`1 × login form instead of the page, such as ${site.url}/members`);
  const list = async (...options: string[]) =>
    (await runNodeCommand("crawl", "list", "--data", node.dataDir, ...options)).stdout;
  expect(await list()).toContain("ended without a usable page");
  expect(JSON.parse(await list("--json"))).toMatchObject([{ state: "finished", pages: 0 }]);
});

test("a crawl resumes after a restart, until it is stopped", { tags: "system" }, async () => {
  const names = Array.from({ length: 40 }, (_, index) => `/page-${index}.html`);
  const slow: SiteHandler = (_request, response) => void setTimeout(() => response.end("<p>a page</p>"), 20);
  const links = names.map((name) => `<a href="${name}">${name}</a>`).join(" ");
  await using site = await startWebsite({ "/": links, ...Object.fromEntries(names.map((name) => [name, slow])) });
  const folder = await tempDir("requested-crawl");
  const first = await startArchiveNode({ dataDir: folder.path });
  const begun = await callRunningNode(folder.path, "crawl-start", { seed: `${site.url}/`, scope: "Host" });
  const id = begun?.result ?? "";
  await waitUntil("a linked page", () => site.asked.includes("/page-0.html"), { deadlineMs: SOON_MS });
  await first.kill();
  await using second = await startTestNode({ dataDir: folder.path });
  await waitUntil("another one after the restart", () => site.asked.includes("/page-1.html"), { deadlineMs: SOON_MS });
  await callRunningNode(folder.path, "crawl-stop", { id });
  const statusOf = async () => (await callRunningNode(folder.path, "crawl-status", { id }))?.result;
  await waitUntil("the end of the crawl", async () => (await statusOf())?.isOver === true, { deadlineMs: SOON_MS });
  const status = await statusOf();
  expect(status).toMatchObject({ state: "stopped", seed: `${site.url}/` });
  expect(site.asked.length).toBeLessThan(names.length);
  const copy = await fetch(`${second.webUrl}/default/${status?.timestamp}id_/${site.url}/`);
  expect(await copy.text()).toBe(links);
  await second.stop();
  await folder.remove();
});

test("what cannot be crawled is refused with a reason", async () => {
  await using node = await startTestNode();
  const refusal = async (...args: readonly string[]) => {
    const ended = await runNodeCommand("crawl", ...args, "--data", node.dataDir);
    expect(ended.exitCode).toBeGreaterThan(0);
    return ended.stderr;
  };
  expect(await refusal("ftp://127.0.0.1/")).toContain("specify an http or https URL");
  expect(await refusal("http://127.0.0.1:1/", "--collection", "maps")).toContain('no collection "maps"');
  expect(await refusal("http://127.0.0.1:1/", "--scope", "all")).toContain("page, prefix, host, domain");
  expect(await refusal("http://127.0.0.1:1/")).toContain("unreachable");
});

test("the command and the API read a list as a spreadsheet saves it, and say what they skipped", async () => {
  await using site = await herbarium();
  await using node = await startTestNode({ args: ["--public-url", "https://archive.localhost"] });
  await using folder = await tempDir("listed-crawl");
  const file = join(folder.path, "sites.csv");
  const rows = [
    "Title;URL",
    `Ferns;${new URL(site.url).host}/ferns.html`,
    `Moss;"${site.url}/moss.html"`,
    "Lichen;soon",
  ];
  await writeFile(file, `\ufeff${rows.join("\r\n")}`, "utf16le");
  const ended = await runNodeCommand("crawl", "--list", file, "--data", node.dataDir);
  expect(ended.stderr).toMatch(/2 URLs understood, 1 skipped.*line 4: "Lichen;soon" \(not a URL\).*finished: 2 pages/s);
  expect(ended.stderr.match(/^ {2}line /gm)).toHaveLength(1);
  expect(ended.stdout).toMatch(/^https:\/\/archive\.localhost\/default\//);
  expect(ended.stdout).toContain(`${site.url}/ferns.html`);
  expect(ended.exitCode).toBe(0);
  const body = await readFile(file);
  const post = (headers: Record<string, string>) =>
    fetch(`${node.webUrl}/api/v1/url-lists`, { method: "POST", headers, body });
  const type = { "content-type": "text/csv" };
  expect((await post(type)).status).toBe(401);
  expect(await (await post({ ...type, authorization: `Bearer ${node.token}` })).json()).toMatchObject({
    urls: [{ has_scheme: false }, { url: `${site.url}/moss.html`, has_scheme: true }],
    skipped: [{ reason: "header" }, { line: 4, text: "Lichen;soon", reason: "no-url" }],
    problems: 1,
  });
});
