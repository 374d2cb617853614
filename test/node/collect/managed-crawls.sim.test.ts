/**
 * A user manages a crawl with the archive's forms, without scripts. The tests build on each other.
 *
 * @module-tag system
 */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { runNodeCommand } from "../../testkit/clients/node-command.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { type SiteHandler, startWebsite, type Website } from "../../testkit/servers/website.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const LINKS = ["slow", "print/1", "print/2", "gone", "closed/a", "map.zip", "../blog/"];

let folder: TempDir;
let site: Website;
let node: TestNode;
let person: LoggedIn;
let crawl: string;
let isSlow = true;
let isGone = true;

const slow: SiteHandler = (_request, response) => {
  if (!isSlow) response.writeHead(200, { "content-type": "text/html" }).end("<p>Moss grows slowly</p>");
};

beforeAll(async () => {
  folder = await tempDir("managed-crawls");
  site = await startWebsite({
    "/docs/gone": (_request, response) =>
      response.writeHead(isGone ? 404 : 200, { "content-type": "text/html" }).end("<p>Lichen comes and goes</p>"),
    "/robots.txt": "User-agent: *\nDisallow: /docs/closed/\n",
    "/docs": (_request, response) => response.writeHead(302, { location: "/docs/" }).end(),
    "/docs/": `<title>Ferns</title><img src="/leaf.png">${LINKS.map((link) => `<a href="${link}">${link}</a>`).join("")}`,
    "/leaf.png": "a picture",
    "/docs/slow": slow,
  });
  await start();
}, SOON.deadlineMs);
afterAll(async () => {
  await node.stop();
  await site[Symbol.asyncDispose]();
  await folder.remove();
});

async function start(): Promise<void> {
  node = await startTestNode({ dataDir: folder.path });
  person = await logIn(node);
}

const settings = () => ({
  seeds: `${site.url}/docs/`,
  scope: "Prefix",
  collection: "default",
  exclude: "\\.zip$",
  private: "on",
});
const act = async (action: string, fields = {}) =>
  expect(await person.send(crawl, crawl, { action, ...fields })).toBe(303);
const shows = (text: string, path = crawl) =>
  waitUntil(text, async () => (await person.get(path)).text.includes(text), SOON);
const listed = async (list: string) =>
  Array.from(
    (await person.get(`${crawl}&list=${list}`)).text.matchAll(/<li>http:\/\/[^/]+([^<]+)/g),
    ([, path]) => path,
  );
const csvOf = async (what: string, more = "") =>
  (await person.get(`${crawl.replace("/crawl", `/crawls/${what}.csv`)}${more}`)).text.replaceAll('"', "");
const requests = (path: string) => site.asked.filter((asked) => asked === path).length;

test("the preview sorts the links of a seed, and starts nothing", async () => {
  const preview = async (fields: Readonly<Record<string, string>>) => {
    const form = /name="form" value="([^"]+)"/.exec((await person.get("/crawls/new")).text)?.[1] ?? "";
    const response = await fetch(`${node.webUrl}/crawls/new`, {
      method: "POST",
      headers: { cookie: person.cookie, origin: node.webUrl ?? "" },
      body: new URLSearchParams({ ...fields, form, preview: "on" }),
    });
    return { text: await response.text() };
  };
  const { text } = await preview({ ...settings(), seeds: `${site.url}/docs/\n${site.url}/missing/` });
  for (const group of ["followed: 4", "fetched: 1", "the scope: 1", "a pattern: 1", "robots.txt: 1"]) {
    expect(text).toContain(group);
  }
  expect(text).toContain("could not be fetched");
  expect((await preview({ ...settings(), seeds: `${site.url}/docs` })).text).toContain(
    `Redirects to ${site.url}/docs/`,
  );
  expect((await person.get("/crawls")).text).not.toContain("/crawl?id=");

  site.asked.length = 0;
  const { private: _private, ...inPublic } = settings();
  expect((await preview(inPublic)).text).toContain("is not public");
  expect(site.asked).toEqual([]);
});

test("a paused crawl keeps its queue, and what it fetched can be read", async () => {
  expect(await person.send("/crawls/new", "/crawls/new", settings())).toBe(303);
  crawl = /\/crawl\?id=[\w-]+/.exec((await person.get("/crawls")).text)?.[0] ?? "";
  await waitUntil("the slow page", () => requests("/docs/slow") === 1, SOON);
  await act("pause");
  await shows(">Paused<");
  expect(await listed("queued")).toEqual(expect.arrayContaining(["/docs/slow", "/docs/print/1", "/docs/print/2"]));
  expect(await listed("fetched")).toEqual(["/docs/", "/leaf.png"].toReversed());
  expect((await person.get(`/default/2030id_/${site.url}/docs/`)).text).toContain("Ferns");
});

test("it resumes with the interrupted request, and a new pattern removes URLs from the queue while it runs", async () => {
  await act("resume");
  await waitUntil("the slow page again", () => requests("/docs/slow") === 2, SOON);
  await act("exclude", { exclude: "\\.zip$\n/print/" });
  await waitUntil("a shorter queue", async () => !(await listed("queued")).includes("/docs/print/1"), SOON);
  expect(await listed("excluded")).toEqual(["/docs/print/2", "/docs/print/1"]);
  expect(await person.send(crawl, crawl, { action: "exclude", exclude: "(" })).toBe(400);
  expect(await person.send(crawl, crawl, { action: "delete" })).toBe(400);
});

test("a pause survives a restart, and the report lists every URL", async () => {
  await act("pause");
  await shows(">Paused<");
  await node.stop();
  isSlow = false;
  await start();
  await shows(">Paused<");
  expect(requests("/docs/slow")).toBe(2);
  await act("resume");
  await shows(">Finished<");
  expect(requests("/docs/")).toBe(1);
  expect(await listed("problems")).toEqual(["/docs/gone"]);
  const csv = (await person.get(crawl.replace("?", ".csv?"))).text.replaceAll(site.url, "").replaceAll('"', "");
  expect(csv).toMatch(/^url,type,result,status,bytes,date,depth,problem,detail\r\n\/docs\/,page,fetched,200,\d+,20/);
  expect(csv).toMatch(/^\/docs\/gone,page,fetched,404,.*,not-found,/m);
  expect(csv).toContain("/docs/print/1,page,excluded,,,,1,pattern,");
  expect(csv).toContain("/docs/closed/a,page,excluded,,,,1,robots,");
});

test("a retry fetches only what failed, and corrects the result of its seed", async () => {
  await shows("Retry failures (1)");
  expect(await csvOf("seeds")).toMatch(/\/docs\/,stored,2,\d+,\d+,.*not-found: 1/);
  isGone = false;
  const before = site.asked.length;
  await act("retry");
  await shows(">Finished<");
  expect(site.asked.slice(before).filter((path) => path !== "/robots.txt")).toEqual(["/docs/gone"]);
  expect(await listed("problems")).toEqual([]);
  expect(await csvOf("seeds")).toContain("/docs/,stored,3,");
  expect((await person.get(crawl)).text).not.toContain("Retry failures");
});

test("it can be repeated, stopped and scheduled", async () => {
  isSlow = true;
  await act("repeat");
  await waitUntil("the second run", () => requests("/leaf.png") === 2, SOON);
  await act("stop");
  await shows(">Stopped<");
  const captures = (await person.get(`/default/cdx?url=${site.url}/docs/&output=json`)).text;
  expect(captures.match(/text\/html/g)).toHaveLength(2);
  await act("schedule", { schedule: "custom", cron: "0 3 29 2 *" });
  await shows("Next run: ");
  expect(site.asked.filter((path) => /print|zip|closed|blog/.test(path))).toEqual([]);
});

test("earlier runs keep their totals and the results of their seeds", async () => {
  expect(await csvOf("runs")).toMatch(/^run,begun,ended,result,pages,.*\r\n2,.*,stopped,.*\r\n1,.*,finished,3,/);
  const { text } = await person.get(crawl.replace("/crawl", "/crawls/runs"));
  const [, first] = Array.from(text.matchAll(/run=(\d+)/g), ([, begunMs]) => `&run=${begunMs}`);
  expect(await csvOf("seeds", first)).toContain("/docs/,stored,3,");
  expect(await csvOf("seeds")).toContain("/docs/,interrupted,");
  await shows(">Stored<", `${crawl.replace("/crawl", "/crawls/seeds")}${first}`);
});

test("the crawl, its schedule and the audit log are restored from the journal alone", async () => {
  await node.stop();
  await rm(join(folder.path, "crawls"), { recursive: true });
  expect((await runNodeCommand("rebuild", "--data", folder.path)).exitCode).toBe(0);
  await start();
  const { text } = await person.get(crawl);
  for (const part of [">Stopped<", "29 February", "/print/</textarea>", "not on this volume"])
    expect(text).toContain(part);
  expect(await csvOf("runs")).toContain(",finished,3,");
  await act("repeat");
  await waitUntil("the third run", () => requests("/docs/") === 3, SOON);
  await act("stop");
  await shows(">Stopped<");
  await act("delete");
  expect((await person.get(crawl)).status).toBe(404);
  const isRemoved = async () => !(await readdir(join(folder.path, "crawls"))).some((name) => crawl.endsWith(name));
  await waitUntil("the removal of its folder", isRemoved, SOON);
  const log = (await person.get("/changes.csv")).text;
  expect(Array.from(log.matchAll(/"(\w+)(?:-from)?-crawl"/g), ([, action]) => action).join(" ")).toBe(
    "start pause resume exclude pause resume retry repeat stop schedule repeat stop delete",
  );
});
