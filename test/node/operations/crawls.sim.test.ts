/** The routes of crawls and saved logins, and what the operations of crawls, campaigns and checks refuse over HTTP. */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runOnStoppedNode } from "../../../node/src/cli/stopped/stopped-parts.ts";
import type { CrawlStatus } from "../../../node/src/collect/crawl/crawl-service.ts";
import { type LoggedIn, logIn } from "../../testkit/clients/logged-in.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { startWebsite, type Website } from "../../testkit/servers/website.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

/** Crawls with this schedule do not run during the tests. */
const schedule = "0 0 29 2 *";

const cleanUp = new AsyncDisposableStack();
let node: TestNode;
let site: Website;
let user: LoggedIn;
let asAdministrator: ReturnType<typeof client>;
let asContributor: ReturnType<typeof client>;
beforeAll(async () => {
  site = cleanUp.use(await startWebsite({ "/": '<a href="/more">more</a>', "/more": "<p>more</p>" }));
  const declared = { name: "declared", collection: "books", seeds: [site.url], schedule, headers: { Key: "hunter2" } };
  const file = join(cleanUp.use(await tempDir("crawl-operations")).path, "config.json");
  const collections = ["default", "books"].map((name) => ({ name, access: "Public" }));
  await writeFile(file, JSON.stringify({ collections, crawls: [declared] }));
  node = cleanUp.use(await startTestNode({ web: true, args: ["--config", file] }));
  const grant = { name: "ada", role: "contributor", collection: "books", days: 1 } as const;
  user = await logIn(node);
  asAdministrator = client(node.token);
  asContributor = client(await sendNodeCommand(node.dataDir, "token-create", grant));
});
afterAll(() => cleanUp.disposeAsync());

function client(token: string) {
  /** @param call - such as `GET crawls` */
  return async <T = CrawlStatus>(call: string, body?: object) => {
    const [method = "", path = ""] = call.split(" ");
    const headers = { authorization: `Bearer ${token}`, ...(body && { "content-type": "application/json" }) };
    const url = new URL(path, `${node.webUrl}/api/v1/`);
    const response = await fetch(url, { method, headers, body: JSON.stringify(body) });
    const text = await response.text();
    const isJson = response.headers.get("content-type")?.includes("json") === true;
    return { status: response.status, text, body: (isJson ? JSON.parse(text) : undefined) as T };
  };
}

const auditLog = async () => (await user.get("/changes.csv")).text;

test("a crawl is started, followed, repeated and deleted", async () => {
  const created = await asAdministrator("POST crawls", { seed: `${site.url}/`, networks: "private" });
  expect(created).toMatchObject({ status: 201, body: { settings: { scope: "Page", delayMs: 0 } } });
  const one = `crawls/${created.body.id}`;
  const ended = () =>
    waitUntil(
      "the crawl to end",
      async () => {
        const { body } = await asAdministrator(`GET ${one}`);
        return body.isOver && body;
      },
      { deadlineMs: 30_000 },
    );
  expect(await ended()).toMatchObject({ state: "finished", pages: 1, round: 1 });
  expect((await asAdministrator(`POST ${one}/stop`)).status).toBe(200);
  expect((await asAdministrator(`POST ${one}/resume`)).status).toBe(200);
  expect((await asAdministrator(`POST ${one}/pause`)).status).toBe(409);
  expect((await asAdministrator(`POST ${one}/repeat`)).body.round).toBe(2);
  await ended();
  expect((await asContributor(`GET ${one}`)).status).toBe(403);
  expect((await asAdministrator(`DELETE ${one}`)).status).toBe(204);
  expect((await asAdministrator(`GET ${one}`)).status).toBe(404);
  const log = await auditLog();
  expect(log).not.toMatch(/stop-crawl|resume-crawl/);
  for (const action of ["start-crawl", "repeat-crawl", "delete-crawl"])
    expect(log.split(`"${action}","default","${site.url}/"`), action).toHaveLength(2);
});

test("a contributor gets a public crawl in their own collection, and changes it", async () => {
  const wanted = { seed: `${site.url}/`, scope: "Host", browser: false, schedule, delayMs: 2_000 };
  const { result: id } = (await asContributor<{ result: string }>("POST operations/crawl-start", wanted)).body;
  const one = `crawls/${id}`;
  const settings = { collection: "books", networks: "public", delayMs: 2_000 };
  expect((await asContributor(`GET ${one}`)).body).toMatchObject({ settings, webUrl: node.webUrl });
  expect((await asContributor(`PUT ${one}`, { seed: wanted.seed, schedule, depth: 2 })).body).toMatchObject({
    settings: { ...settings, depth: 2 },
  });
  expect((await asContributor(`PUT ${one}`, { ...wanted, networks: "private" })).status).toBe(403);
  expect((await asContributor(`PUT ${one}/exclusions`, { patterns: ["a$"] })).body.settings.exclude).toEqual(["a$"]);
  expect((await asContributor(`PUT ${one}/schedule`, { schedule: "soon" })).status).toBe(400);
  expect((await asContributor(`POST ${one}/pause`)).body.isPaused).toBe(true);
  expect((await asContributor("GET crawls")).body).toMatchObject({ crawls: [{ id }] });
  expect(await auditLog()).toContain(`"token (ada)","exclude-from-crawl","books","${site.url}/: a$"`);
});

test("a token can start no crawl that the form would refuse", async () => {
  const start = { seed: `${site.url}/`, schedule };
  const proxy = { url: site.url };
  const steps = [{ url: start.seed, do: [{ click: "a" }] }];
  for (const more of [{ networks: "private" }, { collection: "default" }, { session: "club" }, { proxy }, { steps }]) {
    const { body } = await asContributor("POST operations/crawl-start", { ...start, ...more });
    expect(body, JSON.stringify(more)).toMatchObject({ code: "role-too-low" });
  }
  const folder = { proxy: { ...proxy, credentials: node.dataDir } };
  for (const more of [folder, { delayMs: 0 }, { delayMs: 1e12 }, { perHost: 2 }, { limits: { pages: 2e9 } }]) {
    const { body } = await asAdministrator("POST crawls", { ...start, ...more });
    expect(body, JSON.stringify(more)).toMatchObject({ code: "local-only" });
  }
  const id = await sendNodeCommand(node.dataDir, "crawl-start", { ...start, collection: "books", perHost: 2 });
  expect((await sendNodeCommand(node.dataDir, "crawl-status", { id })).settings).not.toHaveProperty("networks");
  expect((await asContributor(`POST crawls/${id}/pause`)).status).toBe(200);
  expect((await asContributor(`POST crawls/${id}/resume`)).status).toBe(403);
});

test("neither results nor the audit log have the secrets of a crawl", async () => {
  const proxy = { url: site.url.replace("//", "//ada:hunter2@") };
  const credentials = { [site.url]: "ada:hunter2" };
  const created = await asAdministrator("POST crawls", { seed: site.url, schedule, proxy, credentials, publish: true });
  expect(created.body.settings.proxy).toEqual({ url: site.url, username: "ada" });
  const { text } = await asAdministrator("GET crawls");
  expect(text).toContain('"declared"');
  const log = await auditLog();
  expect(log).toContain(`, proxy ${site.url}: ${schedule}`);
  expect(text + log).not.toMatch(/hunter2|Secret/);
  expect((await asAdministrator("DELETE crawls/declared")).text).toContain("change it there");
});

test("a login is saved, listed and deleted, but not with a role in one collection", async () => {
  const body = { login: { exported: "Cookie: member=hunter2", site: site.url } };
  expect((await asContributor("PUT crawl-sessions/club", body)).status).toBe(403);
  expect((await asAdministrator("PUT crawl-sessions/Club!", body)).status).toBe(400);
  expect((await asAdministrator("PUT crawl-sessions/club", body)).status).toBe(204);
  const { body: session } = await asAdministrator("GET crawl-sessions/club");
  expect(session).toEqual({
    name: "club",
    savedAt: expect.any(String) as string,
    hosts: ["127.0.0.1"],
    condition: "usable",
  });
  expect((await asAdministrator("GET crawl-sessions")).body).toEqual({ sessions: [session] });
  expect((await asAdministrator("DELETE crawl-sessions/club")).status).toBe(204);
  expect((await asAdministrator("DELETE crawl-sessions/club")).status).toBe(404);
  expect(await auditLog()).toMatch(/"save-session","","club".*"remove-session","","club"/s);
});

test("a login can be saved before the first start of a node", async () => {
  await using folder = await tempDir("stopped-sessions");
  const input = { name: "club", login: { exported: "Cookie: member=hunter2", site: site.url } };
  await runOnStoppedNode(folder.path, "session-save", input);
  const saved = await runOnStoppedNode(folder.path, "session-list", {});
  expect(saved).toMatchObject([{ name: "club", condition: "usable" }]);
});

test("operations of campaigns and checks apply the roles of their pages", async () => {
  const page = { collection: "default", url: site.url, timestamp: "20240101000000" };
  const seeds = [site.url];
  await sendNodeCommand(node.dataDir, "campaign-create", { creation: { name: "hidden", capacity: 0 }, seeds });
  const refused = {
    "campaign-create": { creation: { capacity: 0, networks: "private" }, seeds },
    "campaign-sites": { name: "hidden", query: {} },
    "campaign-seeds": { name: "hidden", isPending: false },
    "campaign-omissions": { name: "hidden" },
    "campaign-delete": { name: "hidden" },
    "check-start": page,
    "check-status": page,
    "check-review": { ...page, verdict: "good" },
    "check-fetch": { ...page, collection: "books", isPrivate: true },
  };
  for (const [name, input] of Object.entries(refused))
    expect((await asContributor(`POST operations/${name}`, input)).status, name).toBe(403);
  const review = { url: site.url, timestamp: page.timestamp, verdict: "bad" };
  expect((await asContributor("PUT collections/books/review", review)).status).toBe(204);
  expect(await auditLog()).toContain(`"token (ada)","review-capture","books","${site.url}: bad"`);
});

test("the command and the preview ignore robots.txt when told to, and an edit without a title keeps it", async () => {
  await using closed = await startWebsite({
    "/robots.txt": "User-agent: *\nDisallow: /",
    "/": '<title>Choir</title><p>We sing.</p><a href="/dates">dates</a> <a href="/print">print</a>',
    "/dates": "<title>Dates</title><p>On Mondays.</p>",
    "/print": "<title>Print</title><p>For paper.</p>",
  });
  const host = new URL(closed.url).hostname;
  const crawl = async (...args: string[]) => {
    const { stdout } = await runCommandInProcess(
      "crawl",
      closed.url,
      "--scope",
      "host",
      "--json",
      "--data",
      node.dataDir,
      ...args,
    );
    return JSON.parse(stdout) as CrawlStatus;
  };
  expect(await crawl()).toMatchObject({ pages: 0 });
  const { id, pages } = await crawl("--ignore-robots", host, "--exclude", "/print", "--title", "Choir");
  expect(pages).toBe(2);
  expect(await auditLog()).toContain("ignoring robots.txt");

  const form = /name="form" value="([^"]+)"/.exec((await user.get("/crawls/new")).text)?.[1] ?? "";
  const fields = { form, seeds: closed.url, scope: "Host", collection: "books", private: "on", preview: "on" };
  const preview = await fetch(`${node.webUrl}/crawls/new`, {
    method: "POST",
    headers: { cookie: user.cookie, "sec-fetch-site": "same-origin" },
    body: new URLSearchParams({ ...fields, ignoreRobots: host }),
  });
  expect(await preview.text()).toContain(`${closed.url}/dates`);

  const wanted = { seed: closed.url, schedule };
  expect((await asContributor("POST crawls", { ...wanted, ignoreRobots: [host] })).status).toBe(403);
  const { settings } = (await asAdministrator(`PUT crawls/${id}`, wanted)).body;
  expect([settings.title, settings.ignoreRobots]).toEqual(["Choir", undefined]);
});
