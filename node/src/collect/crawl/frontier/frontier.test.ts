import { stat } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { SiteTask } from "../sites/site-orders.ts";
import { Frontier } from "./frontier.ts";
import { listUrls } from "./frontier-urls.ts";
import { siteFindings } from "./site-findings.ts";
import type { QueuedTarget, Settled, Target } from "./targets.ts";

const page = (url: string, more: Partial<Target> = {}): Target => ({ url, depth: 0, level: 0, hops: 0, ...more });
const settled = (target: QueuedTarget, more: Partial<Settled> = {}): Settled => ({
  target,
  result: "fetched",
  bytes: 10,
  links: [],
  redirect: undefined,
  payload: undefined,
  loaded: [],
  file: undefined,
  problem: undefined,
  fingerprint: undefined,
  repeatingLink: undefined,
  ...more,
});

/** An interrupted crawl, as the first version stored it. */
const FIRST_VERSION = `
  CREATE TABLE run (
    id INTEGER PRIMARY KEY CHECK (id = 1), definition TEXT NOT NULL, begun_ms INTEGER NOT NULL, state TEXT NOT NULL,
    pages INTEGER NOT NULL DEFAULT 0, bytes INTEGER NOT NULL DEFAULT 0, file TEXT, file_bytes INTEGER
  );
  CREATE TABLE seeds (url TEXT PRIMARY KEY) WITHOUT ROWID;
  CREATE TABLE urls (
    id INTEGER PRIMARY KEY, url TEXT NOT NULL UNIQUE, host TEXT NOT NULL, depth INTEGER NOT NULL,
    level INTEGER NOT NULL, attempts INTEGER NOT NULL DEFAULT 0, state TEXT NOT NULL DEFAULT 'waiting'
  );
  CREATE INDEX waiting ON urls (host, level DESC, depth, id) WHERE state = 'waiting';
  CREATE INDEX states ON urls (state);
  CREATE TABLE payloads (url TEXT PRIMARY KEY, digest TEXT NOT NULL, date TEXT NOT NULL) WITHOUT ROWID;
  INSERT INTO run VALUES (1, '{"collection":"default"}', 1000, 'running', 7, 900, NULL, NULL);
  INSERT INTO seeds VALUES ('https://example.org/');
  INSERT INTO urls (url, host, depth, level, state) VALUES
    ('https://example.org/', 'example.org', 0, 0, 'fetched'),
    ('https://example.org/a', 'example.org', 1, 0, 'running'),
    ('https://example.org/b', 'example.org', 1, 0, 'waiting');
  INSERT INTO payloads VALUES ('https://example.org/', 'sha1:AAAA', '2026-12-01T00:00:00.000Z');
  PRAGMA user_version = 1`;

test("a crawl that an earlier version started is resumed", async () => {
  await using folder = await tempDir("frontier");
  const file = join(folder.path, "frontier.db");
  const before = new DatabaseSync(file);
  before.exec(FIRST_VERSION);
  before.close();
  const frontier = new Frontier(file);
  expect(frontier.run).toMatchObject({ state: "running", begunMs: 1000, pages: 7, bytes: 900 });
  expect(frontier.payload("https://example.org/")?.digest).toBe("sha1:AAAA");
  const first = frontier.take("example.org")!;
  expect(first).toMatchObject({ url: "https://example.org/a", depth: 1, attempts: 1, hops: 0 });
  frontier.settle(
    settled(first, { links: [page("https://example.org/b"), page("https://example.org/c", { depth: 1 })] }),
  );
  expect([frontier.take("example.org")?.url, frontier.take("example.org")?.url]).toEqual([
    "https://example.org/b",
    "https://example.org/c",
  ]);
  expect(frontier.take("example.org")).toBeUndefined();
  frontier.close();
});

test("the target of a redirect is taken before the other links of its depth, and a nested sitemap is not", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  const at = (path: string, more?: Partial<Target>) => page(`https://example.org/${path}`, more);
  frontier.begin("{}", 0, [at("old"), at("other"), at("nested.xml", { hops: 1, origin: "sitemap" })]);
  const redirect = { target: at("new", { hops: 1 }), sentCookies: "", nextCookies: "" };
  frontier.settle(settled(frontier.take("example.org")!, { redirect }));
  const taken = Array.from({ length: 3 }, () => frontier.take("example.org")?.url);
  expect(taken).toEqual(["new", "other", "nested.xml"].map((path) => at(path).url));
  frontier.close();
});

test("a URL that redirected is requested again with new cookies, but not forever", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  const url = "https://example.org/";
  frontier.begin("{}", 0, [page(url)]);
  const redirect = (sentCookies: string, nextCookies: string) => ({ target: page(url), sentCookies, nextCookies });
  const visits = [];
  for (let count = 0; count < 10; count += 1) {
    const target = frontier.take("example.org");
    if (target === undefined) break;
    visits.push(target.url);
    frontier.settle(settled(target, { redirect: redirect(`n=${count}`, `n=${count + 1}`) }));
  }
  expect(visits).toHaveLength(4);
  expect(frontier.run?.pages).toBe(0);
  frontier.begin("{}", 0, [page(url)]);
  frontier.settle(settled(frontier.take("example.org")!, { redirect: redirect("a=1", "a=1") }));
  expect(frontier.take("example.org")).toBeUndefined();
  frontier.close();
});

test("links with other session ids lead to the same page, which is requested without one unless the site requires it", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  const withId = (id: string) => page(`https://example.org/news;jsessionid=${id}?page=2`);
  frontier.begin("{}", 0, [withId("A1"), withId("B2"), page("https://example.org/news?page=2")]);
  const first = frontier.take("example.org")!;
  expect(first.url).toBe("https://example.org/news?page=2");
  expect(frontier.take("example.org")).toBeUndefined();
  frontier.settle(settled(first, { redirect: { target: withId("C3"), sentCookies: "", nextCookies: "" } }));
  const second = frontier.take("example.org")!;
  expect(second.url).toBe(withId("C3").url);
  const problem = { kind: "error", detail: `after ${second.url}` } as const;
  frontier.settle(settled(second, { problem, omissions: [{ kind: "truncated", links: 0 }] }));
  const listed = listUrls(join(folder.path, "frontier.db"), { list: "all", limit: 9 });
  expect(frontier.report().problems).toHaveLength(1);
  expect(JSON.stringify([frontier.report(), listed])).not.toContain("jsessionid");
  expect(frontier.report().traps).toMatchObject([{ kind: "session-ids", place: "example.org", skipped: 2 }]);
  frontier.close();
});

test("an endless calendar neither uses up the limit nor keeps the crawl busy, and a list of short pages is not a calendar", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  const month = (at: number) => page(`https://example.org/calendar?month=${at}`, { depth: at });
  frontier.begin("{}", 0, [month(1)]);
  let asked = 0;
  for (let target = frontier.take("example.org"); target !== undefined; target = frontier.take("example.org")) {
    asked += 1;
    if (asked > 1_000) break;
    frontier.settle(settled(target, { links: [month(target.depth + 1)], fingerprint: "an empty month" }));
  }
  expect(asked).toBeLessThan(40);
  expect(frontier.run?.visited).toBe(1);
  expect(frontier.report().traps).toMatchObject([
    { kind: "endless-series", place: "example.org/calendar?month=0", skipped: 1 },
  ]);
  const short = Array.from({ length: 200 }, (_, at) => page(`https://example.org/page-${at}`));
  frontier.begin("{}", 0, short);
  for (let target = frontier.take("example.org"); target !== undefined; target = frontier.take("example.org")) {
    frontier.settle(settled(target, { fingerprint: "a page" }));
  }
  expect(frontier.run).toMatchObject({ pages: 200, visited: 200 });
  expect(frontier.report().traps).toEqual([]);
  frontier.close();
});

test("the report counts pages with a problem separately from captured ones, and gives examples", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  frontier.begin(
    "{}",
    0,
    Array.from({ length: 30 }, (_, at) => page(`https://example.org/${at}`)),
  );
  const next = () => frontier.take("example.org")!;
  frontier.settle(settled(next()));
  for (let count = 0; count < 25; count += 1) frontier.settle(settled(next(), { problem: { kind: "login" } }));
  frontier.settle(settled(next(), { result: "excluded", problem: { kind: "robots" } }));
  frontier.giveUp("example.org", "failed", { kind: "unreachable", detail: "no answer" });
  const report = frontier.report();
  expect(report).toMatchObject({
    captured: 1,
    excluded: 1,
    failed: 3,
    problems: [
      { kind: "login", count: 25 },
      { kind: "unreachable", count: 3, examples: Array.from({ length: 3 }, () => ({ detail: "no answer" })) },
      { kind: "robots", count: 1, examples: [{ url: "https://example.org/26" }] },
    ],
  });
  expect(report.problems[0]?.examples).toHaveLength(20);
  frontier.close();
});

test("a page that a browser loaded for another one is still visited, and files that it loaded are not fetched again", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  frontier.begin("{}", 0, [page("https://example.org/")]);
  const payload = { digest: "sha1:AAAA", date: "2026-12-01T00:00:00.000Z" };
  const links = ["next", "logo.png"].map((name) => page(`https://example.org/${name}`, { depth: 1 }));
  const loaded = links.map(({ url }) => ({ url, payload, isComplete: url.endsWith(".png") }));
  frontier.settle(settled(frontier.take("example.org")!, { links, loaded }));
  expect(frontier.payload("https://example.org/next")).toEqual(payload);
  expect(frontier.take("example.org")?.url).toBe("https://example.org/next");
  expect(frontier.take("example.org")).toBeUndefined();
  frontier.close();
});

test("a page that the browser failed to render counts towards the limits", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  frontier.begin("{}", 0, [page("https://example.org/")]);
  const problem = { kind: "not-shown" } as const;
  frontier.settle(settled(frontier.take("example.org")!, { result: "failed", problem }));
  expect(frontier.run).toMatchObject({ pages: 0, visited: 1, bytes: 10 });
  expect(frontier.usedBy("example.org")).toEqual({ pages: 1, bytes: 10 });
  frontier.close();
});

test("sites cannot fill the volume with links", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"), 1_000);
  frontier.begin("{}", 0, [page("https://example.org/")]);
  let visits = 0;
  for (let target = frontier.take("example.org"); target !== undefined; target = frontier.take("example.org")) {
    visits += 1;
    const links = Array.from({ length: 10 }, (_, at) => page(`https://example.org/${visits}/${at}`));
    if (visits < 1_000) frontier.settle(settled(target, { links }));
  }
  expect(visits).toBe(51);
  expect(frontier.report().omissions).toMatchObject([{ kind: "queue-full", documents: 46, links: 460 }]);
  frontier.close();
});

/** A run of a campaign with one site. `crawl` fetches what is queued, and `links` says what pages link to. */
function siteRun(folder: string, links: Readonly<Record<string, readonly string[]>>) {
  const frontier = new Frontier(join(folder, "frontier.db"));
  frontier.begin("{}", 0, []);
  const urlOf = (path: string) => `https://example.org${path}`;
  return {
    order(paths: readonly string[], more: Partial<SiteTask> = {}) {
      frontier.sites.apply({ site: "example.org", key: paths.join(), ...more }, paths.map(urlOf), "Prefix");
    },
    crawl(most = 100) {
      const fetched: string[] = [];
      while (fetched.length < most) {
        const target = frontier.take("example.org");
        if (target === undefined) break;
        const { pathname } = new URL(target.url);
        const found = (links[pathname] ?? []).map((path) => page(urlOf(path), { depth: 1 }));
        frontier.settle(settled(target, { status: 200, links: found }));
        fetched.push(target.isInBrowser === true ? `${pathname} in a browser` : pathname);
      }
      return fetched;
    },
    totals: () => frontier.sites.totalsOf("example.org"),
    [Symbol.dispose]: () => frontier.close(),
  };
}

test("a removed seed takes along only the queued pages that no other seed of its site covers", async () => {
  await using folder = await tempDir("frontier");
  using run = siteRun(folder.path, { "/a/": ["/a/own", "/b/shared"], "/b/": ["/b/shared"] });
  run.order(["/a/", "/b/"]);
  expect(run.crawl(2)).toEqual(["/a/", "/b/"]);
  run.order(["/b/"]);
  expect([run.crawl(), run.totals()]).toMatchObject([["/b/shared"], { result: "stored", pages: 3 }]);
});

test("when a finished site needs a browser, all its pages are opened in one, and only once", async () => {
  await using folder = await tempDir("frontier");
  using run = siteRun(folder.path, { "/": ["/more"] });
  run.order(["/"], { attempt: 0 });
  expect(run.crawl()).toEqual(["/", "/more"]);
  run.order(["/"], { attempt: 1, browser: true });
  expect(run.crawl()).toEqual(["/ in a browser", "/more in a browser"]);
  run.order(["/"], { attempt: 2, browser: true });
  expect([run.crawl(), run.totals().pages]).toEqual([[], 2]);
});

test("the incomplete pages of a site are among its problems", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  frontier.begin("{}", 0, []);
  frontier.sites.apply({ site: "example.org", key: "" }, ["https://example.org/a", "https://example.org/b"], "Page");
  for (const kind of ["held-request", "depth"] as const) {
    frontier.settle(settled(frontier.take("example.org")!, { status: 200, omissions: [{ kind, links: 0 }] }));
  }
  expect(frontier.sites.totalsOf("example.org")).toMatchObject({ pages: 2, problems: { incomplete: 1 } });
  frontier.close();
});

test.each([
  [404, 0],
  [403, 0],
  [429, 1],
  [503, 1],
])("a picture with the status %i is reported, and gives a campaign's site %i failures", async (status, failed) => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  frontier.begin("{}", 0, []);
  frontier.sites.apply({ site: "example.org", key: "" }, ["https://example.org/"], "Page");
  const example = "https://cdn.example/gone.png";
  frontier.settle(settled(frontier.take("example.org")!, { status: 200, links: [page(example, { level: 1 })] }));
  frontier.settle(settled(frontier.take("cdn.example")!, { status }));
  const { problems, ...totals } = frontier.sites.totalsOf("example.org");
  expect([totals.failed, problems]).toEqual([failed, {}]);
  expect(frontier.report()).toMatchObject({ failed: 1, resourceErrors: { count: 1, permanent: 1 - failed, example } });
  frontier.close();
  using database = new DatabaseSync(join(folder.path, "frontier.db"));
  expect(siteFindings(database, true).counts?.errorHosts).toEqual(["cdn.example"]);
});

test("each cause is listed once for a host, with all its names, and only a loss makes a page incomplete", async () => {
  await using folder = await tempDir("frontier");
  const file = join(folder.path, "frontier.db");
  const frontier = new Frontier(file);
  frontier.begin(
    "{}",
    0,
    ["a.example/1", "a.example/2", "b.example/"].map((url) => page(`https://${url}`)),
  );
  const leaveOut = (host: string, kind: "held-control" | "controls", ...names: string[]) =>
    frontier.settle(settled(frontier.take(host)!, { status: 200, omissions: [{ kind, links: 0, names }] }));
  const listed = () => listUrls(file, { list: "incomplete", limit: 9 });
  leaveOut("a.example", "held-control", "Buy", "Post");
  leaveOut("a.example", "held-control", "Buy", "Rate");
  leaveOut("b.example", "controls", "Next", "Previous");
  const held = { host: "a.example", isLoss: false, pages: 2, names: ["Buy", "Post", "Rate"] };
  expect(frontier.report().incomplete).toBe(1);
  expect(listed()).toMatchObject({ urls: [{ url: "https://b.example/" }], causes: [held, { isLoss: true }] });
  frontier.end("finished", 1);
  frontier.retry(1, "cut-short", 2);
  leaveOut("b.example", "controls", "Next");
  expect(listed()?.causes).toMatchObject([held, { pages: 1, names: ["Next"] }]);
  frontier.close();
});

test("the searches that an earlier version has queued are dropped", async () => {
  await using folder = await tempDir("frontier");
  const frontier = new Frontier(join(folder.path, "frontier.db"));
  frontier.begin("{}", 0, [page("https://example.org/?q=Oak", { level: 1, origin: "search" as never })]);
  expect(frontier.hosts).toEqual(["example.org"]);
  frontier.resume();
  expect(frontier.hosts).toEqual([]);
  frontier.close();
});

test("the source of a link is kept across a restart", async () => {
  await using folder = await tempDir("frontier");
  const file = join(folder.path, "frontier.db");
  const before = new Frontier(file);
  before.begin("{}", 0, [page("https://example.org/")]);
  const source = {
    referrer: "https://example.org/",
    policy: "origin",
    importMap: { "": { a: "https://a.example/" } },
  } as const;
  const links = ["a", "b"].map((name) => page(`https://example.org/${name}`, { source }));
  before.settle(settled(before.take("example.org")!, { links }));
  before.close();
  const after = new Frontier(file);
  expect([after.take("example.org"), after.take("example.org")]).toMatchObject(links);
  after.close();
});

test("an import map that many documents share is stored once", async () => {
  await using folder = await tempDir("frontier");
  const file = join(folder.path, "frontier.db");
  const frontier = new Frontier(file);
  frontier.begin("{}", 0, [page("https://example.org/")]);
  const links = Array.from({ length: 100 }, (_, at) => {
    const importMap = { "": { a: `https://a.example/${"a".repeat(100_000)}` } };
    return page(`https://example.org/${at}`, { source: { referrer: `https://example.org/${at}.js`, importMap } });
  });
  frontier.settle(settled(frontier.take("example.org")!, { links }));
  expect(frontier.take("example.org")?.source).toEqual(links[0]?.source);
  frontier.close();
  expect((await stat(file)).size).toBeLessThan(2_000_000);
});

test.each([
  ['{"session":"club"}', "…"],
  ["{}", "a1b2c3d4e5"],
])("with the settings %s, a secret in a link that was not fetched is reported as %s", async (definition, shown) => {
  await using folder = await tempDir("frontier");
  const file = join(folder.path, "frontier.db");
  const frontier = new Frontier(file);
  const host = "x1y2z3w4.example";
  const at = (path: string) => `https://${host}/${path}`;
  frontier.begin(definition, 0, [page(at("f6g7h8i9j0"))]);
  const links = ["leave", "next"].map((path) => page(at(`${path}/a1b2c3d4e5`), { depth: 1 }));
  frontier.settle(settled(frontier.take(host)!, { status: 200, links }));
  frontier.settle(settled(frontier.take(host)!, { result: "excluded", problem: { kind: "pattern" } }));
  expect(frontier.report().problems).toMatchObject([{ examples: [{ url: at(`leave/${shown}`) }] }]);
  const listed = listUrls(file, { list: "all", limit: 9 })?.urls.map(({ url }) => url);
  expect(listed).toEqual(["f6g7h8i9j0", `leave/${shown}`, `next/${shown}`].map(at));
  frontier.close();
});

test("a step is reported until it has worked on a page of the run, and an unused prefix at the end", async () => {
  await using folder = await tempDir("frontier");
  const file = join(folder.path, "frontier.db");
  const frontier = new Frontier(file);
  const prefix = "https://a.example/";
  const seeds = [1, 2, 3].map((number) => page(`${prefix}${number}`));
  const visit = (done?: string) => {
    const steps = ["a", "b"].map(
      (id) => ({ id, prefix, name: id, outcome: id === done ? "done" : "missing" }) as const,
    );
    frontier.settle(settled(frontier.take("a.example")!, { status: 200, steps }));
    return frontier.report();
  };
  frontier.begin("{}", 0, seeds);
  frontier.expectSteps([prefix, "https://b.example/"]);
  expect(visit().incomplete).toBe(1);
  expect(visit("a").omissions).toMatchObject([{ kind: "step", documents: 2, detail: "b (no such element)" }]);
  expect(listUrls(file, { list: "incomplete", limit: 9 })?.causes).toMatchObject([{ names: ["b (no such element)"] }]);
  expect(visit("b")).not.toHaveProperty("omissions");
  frontier.end("finished", 1);
  expect(frontier.report().omissions).toMatchObject([{ kind: "step-prefix", example: "https://b.example/" }]);
  frontier.begin("{}", 2, seeds);
  expect(visit().incomplete).toBe(1);
  frontier.close();
});
