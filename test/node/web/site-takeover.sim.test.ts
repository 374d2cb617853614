/** Foreign content replaces sites, and the staff compare the captures, hide them and stop the crawls. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { Club } from "../../testkit/servers/club-sites.ts";
import { startWebsite } from "../../testkit/servers/website.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const collection = "default";
const TABLE = "/_site/notes?collection=default";
const cleanUp = new AsyncDisposableStack();
const clubs = { asked: new Club(0), declared: new Club(1), moving: new Club(2), fine: new Club(3) };
type Name = keyof typeof clubs;
let node: TestNode;
let origin: string;
let administrator: LoggedIn;
let contributor: LoggedIn;
let token: string;

const urlOf = (name: Name) => `${origin}/${name}/`;
const query = (name: Name) => `collection=default&host=${urlOf(name)}`;
const command = (...words: string[]) => runCommandInProcess(...words, "--data", node.dataDir);
const stateOf = async (name: Name) =>
  JSON.parse((await command("site", "state", urlOf(name), "--json")).stdout) as { sinceMs: number; remedies: string[] };
const shown = async (name: Name) =>
  (await (await fetch(`${node.webUrl}/default/cdx?url=${urlOf(name)}`)).text()).trim().split("\n").length;
const requests = async () => (await administrator.get("/_decisions")).text.match(/A colleague asks/g)?.length ?? 0;

beforeAll(async () => {
  const website = await startWebsite((path) => {
    const [, name = "", file = ""] = path.split("/");
    if (!(name in clubs)) return undefined;
    if (name === "moving" && file === "")
      return (_request, response) => void response.writeHead(302, { location: "home" }).end();
    return clubs[name as Name].page(file === "home" ? "" : file);
  });
  origin = cleanUp.use(website).url;
  const file = join(cleanUp.use(await tempDir("takeover")).path, "config.json");
  const care = { frequency: "weekly", networks: "private" } as const;
  const declared = { collection, host: new URL(origin).host, path: "/declared/", url: urlOf("declared"), ...care };
  await writeFile(file, JSON.stringify({ siteCare: [declared] }));
  node = cleanUp.use(await startTestNode({ web: true, args: ["--config", file] }));
  const sites = (["asked", "moving", "fine"] as const).map((name) => ({ address: urlOf(name), ...care }));
  await sendNodeCommand(node.dataDir, "site-record-change", { collection, sites });
  await world.pass("60s");
  for (const name of ["asked", "declared", "moving"] as const) clubs[name].fate = "casino";
  for (const _run of [1, 2]) {
    await command("site", "crawl", urlOf("asked"), urlOf("declared"), urlOf("moving"));
    await world.pass("60s");
  }
  token = await sendNodeCommand(node.dataDir, "token-create", { name: "Ann", role: "contributor", days: 1 });
  administrator = await logIn(node);
  contributor = await logIn({ ...node, loginLink: undefined, token });
});
afterAll(() => cleanUp.disposeAsync());

test.each(["asked", "moving"] as const)("the comparison of the site %s has its old and its new text", async (name) => {
  const { status, text } = await contributor.get(`/_site/compare?${query(name)}`);
  expect([status, text]).toEqual([200, expect.stringMatching(/<del.*Ashford.*<ins.*jackpots/s)]);
});

test("a site's page has its crawls with their counts, failed addresses and captures", async () => {
  const { text } = await contributor.get(`${TABLE}&host=${urlOf("asked")}`);
  const links = Array.from(text.matchAll(/href="([^"]+)">Open the capture/g), ([, path = ""]) => path);
  const pages = await Promise.all(links.map((path) => contributor.get(path.replace(/\d{14}/, "$&id_"))));
  expect(pages.map((page) => page.text.includes("casino"))).toEqual([true, true, false]);
  expect((await contributor.get(`${TABLE}&q=asked`)).text).toMatch(/data-label="Pages">\d <span[^>]*>\(before: 2\)/);
  expect(text).toMatch(/Fine.*Requested: 3 pages.*asked\/lost<\/a> \(404\)/s);
  expect((await contributor.get(`/_site/compare?${query("fine")}`)).status).toBe(404);
});

test("a contributor stops the crawls and asks, and an administrator decides", async () => {
  const page = `/_site/hide?${query("asked")}`;
  const form = { collection, host: urlOf("asked"), sinceMs: String((await stateOf("asked")).sinceMs) };
  expect((await contributor.get(TABLE)).text).toContain("Stop crawling and ask to hide captures");
  const notes = async () => (await contributor.get(`/_site/notes?${query("asked")}`)).text;
  expect(await notes()).toMatch(/alone does not hide them, and asks nobody.*>Stop crawling</s);
  expect(await contributor.send(page, "/_site/hide", { ...form, do: "hide" })).toBe(403);
  expect(await contributor.send(page, "/_site/hide", { ...form, do: "ask" })).toBe(303);
  expect((await stateOf("asked")).remedies).not.toContain("stop");
  expect((await contributor.get(TABLE)).text).toContain("An administrator was asked");
  expect(await notes()).not.toContain("asks nobody");
  expect([await shown("asked"), await requests()]).toEqual([3, 1]);

  await command("site", "ask-to-hide", urlOf("asked"), "--cancel");
  expect([await shown("asked"), await requests()]).toEqual([3, 0]);
  const asked = await fetch(`${node.webUrl}/api/v1/collections/default/site-records/ask-to-hide`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
    body: JSON.stringify({ address: urlOf("asked") }),
  });
  expect(await asked.json()).toMatchObject({ isAsked: true });

  const listed = await sendNodeCommand(node.dataDir, "decision-list", {});
  const { id = "" } = listed.decisions.find(({ kind }) => kind === "site-takeover") ?? {};
  expect(await administrator.send("/_decisions", "/_decisions", { id, choice: "hide" })).toBe(303);
  expect([await shown("asked"), await requests()]).toEqual([1, 0]);

  // Showing the captures again does not bring the request back.
  const [withdrawal] = await sendNodeCommand(node.dataDir, "withdrawn-page-list", { collection });
  await sendNodeCommand(node.dataDir, "withdrawn-page-restore", { collection, id: withdrawal?.id ?? "" });
  expect([await shown("asked"), await requests()]).toEqual([3, 0]);
});

test("nothing is hidden by a dry run, for a site that is fine, or after the state has changed", async () => {
  expect((await command("site", "hide", urlOf("declared"), "--dry-run")).stdout).toContain("no longer crawled");
  expect((await command("site", "hide", urlOf("fine"))).stderr).toContain("found no foreign content");
  const form = { collection, host: urlOf("declared"), sinceMs: "1", do: "hide" };
  expect(await administrator.send(TABLE, "/_site/hide", form)).toBeGreaterThanOrEqual(400);
  expect([await shown("declared"), await shown("fine")]).toEqual([3, 1]);
});

test("if the crawls cannot be stopped, the captures are hidden, and the site still needs attention", async () => {
  for (const _attempt of [1, 2]) {
    const { exitCode, stderr } = await command("site", "hide", urlOf("declared"));
    expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/captures are hidden, but .* is still crawled/)]);
  }
  expect(await shown("declared")).toBe(1);
  const { text } = await administrator.get(`${TABLE}&state=attention&q=declared`);
  expect(text).toMatch(/The captures since then are hidden.*>Stop crawling</s);
});

test("a site that is back says that its new captures are still hidden", async () => {
  expect((await command("site", "hide", urlOf("moving"), "--reason", "casino")).stdout).toContain("no longer crawled");
  clubs.moving.fate = "alive";
  await command("site", "crawl", urlOf("moving"));
  await world.pass("60s");
  const { text } = await administrator.get(`${TABLE}&q=moving`);
  expect(text).toMatch(/mark good">Fine.*New captures of this site are hidden.*Show them again/s);
});
