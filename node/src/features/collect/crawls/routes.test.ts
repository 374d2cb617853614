/** Who may see and change which crawls, and what their pages say. No crawl thread runs here, so no URL is fetched. */

import fastify from "fastify";
import { expect, onTestFinished, test, vi } from "vitest";
import { crawlLifecycle } from "../../../../../test/testkit/components/crawl-lifecycle.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { AccessPolicy } from "../../../archive/access.ts";
import { grantsOf } from "../../../archive/caller.ts";
import { SiteRecords } from "../../../archive/collections/site-records.ts";
import type { ActiveSite } from "../../../collect/site-care/site-runs.ts";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS, DEFAULT_POLITENESS } from "../../../contract/settings/crawls.ts";
import { enforceRoles } from "../../../web/requests/enforce-roles.ts";
import { trackClient } from "../../../web/requests/request-signal.ts";
import { crawlPageRoutes } from "./routes.ts";

const OPEN = { embargoSeconds: 0, exclude: [] };
const NIGHTLY: CrawlConfig = {
  name: "nightly-crawl",
  collection: "books",
  seeds: ["https://nightly.example/"],
  scope: "Host",
  schedule: "0 3 * * *",
  headers: { Authorization: "Bearer hunter2" },
  limits: DEFAULT_CRAWL_LIMITS,
  ...DEFAULT_POLITENESS,
};

async function setUp(active: readonly ActiveSite[] = []) {
  const stack = new AsyncDisposableStack();
  const folder = stack.use(await tempDir("crawl-pages"));
  const { crawls, settings } = await crawlLifecycle(folder.path, {
    collections: () => ["books", "secret"],
    urls: { list: async () => undefined, seeds: async () => undefined },
  });
  settings.declare("operator", { crawls: [NIGHTLY] });
  await crawls.work();
  const person = { name: "ada", grants: grantsOf("contributor", undefined) };
  const app = stack.use(fastify());
  app.addHook("onRequest", async (request, reply) => {
    trackClient(request, reply);
  });
  const guards = {
    logins: { sessionOf: () => ({ ...person, formToken: "1" }) },
    callerOf: () => ({ kind: "token" as const, ...person }),
    access: new AccessPolicy([
      { name: "books", access: "Public", ...OPEN },
      { name: "secret", access: "Private", ...OPEN },
    ]),
  };
  enforceRoles(app, guards);
  await app.register(crawlPageRoutes, {
    ...guards,
    crawls,
    settings,
    siteRecords: new SiteRecords(settings, () => new Date()),
    siteRuns: { active: () => active, sites: () => [] },
    trials: { get: () => undefined, shownIn: () => undefined },
    webUrl: () => "",
    campaigns: { all: () => [], invitations: async () => undefined },
    owner: { kind: "kubernetes", archive: "library" },
    changes: { record: async () => {} },
  });
  const post = (url: string, payload: object) => app.inject({ method: "POST", url, payload });
  return { app, crawls, person, post, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

test("contributors of one collection see its crawls, and neither others nor those of the configuration", async () => {
  await using pages = await setUp();
  const { app, crawls, person } = pages;
  const ofBooks = await crawls.start({ seed: "https://books.example/", collection: "books" });
  const ofSecret = await crawls.start({ seed: "https://secret.example/", collection: "secret" });
  const shown = async () => {
    const { body } = await app.inject("/crawls");
    return ["books.example", "secret.example", "nightly-crawl"].filter((text) => body.includes(text));
  };
  const isOpen = (path: string) =>
    Promise.all(
      [ofBooks, ofSecret, NIGHTLY.name].map(async (id) => (await app.inject(`${path}?id=${id}`)).statusCode === 200),
    );

  expect(await shown()).toEqual(["books.example", "secret.example", "nightly-crawl"]);
  expect(await isOpen("/crawl.csv")).toEqual([true, true, true]);
  person.grants = grantsOf("contributor", "books");
  expect(await shown()).toEqual(["books.example"]);
  expect(await isOpen("/crawl")).toEqual([true, false, false]);
  expect(await isOpen("/crawl.csv")).toEqual([true, false, false]);
});

test("a contributor can pause a crawl of the private network, but only an administrator can run it", async () => {
  await using pages = await setUp();
  const { crawls, person, post } = pages;
  const id = await crawls.start({ seed: "https://wiki.example/", networks: "private" });
  for (const action of ["pause", "resume"]) await post(`/crawl?id=${id}`, { action });
  await post(`/crawl?id=${id}`, { action: "schedule", schedule: "daily" });
  expect(await crawls.status(id)).toMatchObject({ isPaused: true });
  expect((await crawls.status(id))?.settings.schedule).toBeUndefined();
  await post("/crawls/new", { seeds: "wiki.example", scope: "Host", collection: "books", private: "on" });
  expect((await crawls.all()).map((crawl) => crawl.id)).toEqual([id, NIGHTLY.name]);
  person.grants = grantsOf("administrator", undefined);
  await post(`/crawl?id=${id}`, { action: "resume" });
  expect(await crawls.status(id)).toMatchObject({ isPaused: false });
});

test("a crawl of the ArchiveNode can be paused and run, and shows the YAML that changes it without its headers", async () => {
  await using pages = await setUp();
  const { body } = await pages.app.inject("/crawl?id=nightly-crawl");
  expect(body).toContain("kubectl edit archivenode library");
  expect(body).toMatch(/spec:\n {2}crawl:\n {4}- name: &quot;nightly-crawl&quot;.*\n {6}schedule: &quot;0 3 /s);
  expect(body).not.toMatch(/value="(?:exclude|schedule|delete|repeat)"|\/crawls\/edit|hunter2/);
  const send = (action: string) => pages.post("/crawl?id=nightly-crawl", { action });
  for (const action of ["pause", "repeat"]) await send(action);
  expect(await pages.crawls.status(NIGHTLY.name)).toMatchObject({ isPaused: true, isOver: true });
  pages.person.grants = grantsOf("administrator", undefined);
  for (const action of ["exclude", "schedule", "delete"])
    expect((await send(action)).body).toContain("change it there");
  expect((await pages.app.inject("/crawls/edit?id=nightly-crawl")).body).toContain("change it there");
  await send("repeat");
  expect(await pages.crawls.status(NIGHTLY.name)).toMatchObject({ isPaused: false, isOver: false });
});

test("editing a crawl says what happens to its run, and needs the roles for its old and its new settings", async () => {
  await using pages = await setUp();
  const { app, crawls, person, post } = pages;
  const seeds = ["https://a.example/wiki/Fern_(plant).", "b.example/x?y=1,2"] as const;
  const id = await crawls.start({ seed: `"${seeds[0]}"`, moreSeeds: [seeds[1]], networks: "public" });
  const ofSecret = await crawls.start({ seed: "c.example", collection: "secret", networks: "public" });
  const ofNetwork = await crawls.start({ seed: "d.example", networks: "private" });
  person.grants = grantsOf("contributor", "books");
  const { body } = await app.inject(`/crawls/edit?id=${id}`);
  expect(body).toContain("ends the run and starts a new one");
  const shown = /<textarea id="seeds".*?>(.*?)<\/textarea>/s.exec(body)?.[1]?.replaceAll("&quot;", '"');
  const form = { seeds: shown, scope: "Page", collection: "books", pages: 7 };
  const edit = (crawl: string, more: object = {}) => post(`/crawls/edit?id=${crawl}`, { ...form, ...more });

  const before = await crawls.all();
  await Promise.all([edit(ofSecret), edit(ofNetwork), edit(id, { collection: "secret" }), edit(id, { private: "on" })]);
  const refused = await edit(id, { exclude: "(?=a)" });
  expect([refused.statusCode, refused.body]).toEqual([400, expect.stringMatching(/Edit crawl.*\(\?=a\)<\/textarea>/s)]);
  expect(await crawls.all()).toEqual(before);

  expect((await edit(id)).headers.location).toBe(`/crawl?id=${id}`);
  expect((await crawls.work()).tasks[0]).toMatchObject({ name: id, seeds, round: 1, limits: { pages: 7 } });
  await edit(id, { scope: "Host" });
  expect((await crawls.work()).tasks[0]).toMatchObject({ name: id, round: 2, scope: "Host" });
});

test("the forms keep the time zone of a schedule until it is emptied", async () => {
  await using pages = await setUp();
  const { app, crawls, post } = pages;
  const when = { schedule: "daily", timeZone: "Asia/Tokyo" };
  await post("/crawls/new", { seeds: "a.example", scope: "Host", collection: "books", ...when });
  const { id = "", nextMs = 0 } = (await crawls.all()).find(({ owner }) => owner === "user") ?? {};
  expect(new Date(nextMs).getUTCHours()).toBe(18);
  for (const path of ["/crawl", "/crawls/edit"]) {
    expect((await app.inject(`${path}?id=${id}`)).body).toContain('value="Asia/Tokyo"');
  }
  await post(`/crawl?id=${id}`, { action: "schedule", ...when, timeZone: "" });
  expect(new Date((await crawls.status(id))?.nextMs ?? 0).getUTCHours()).toBe(3);
});

test("a rejected form is shown again with what was entered", async () => {
  await using pages = await setUp();
  const entered = { seeds: "a.example\n<b>", scope: "Host", collection: "secret", schedule: "weekly", depth: "2" };
  const { statusCode, body } = await pages.post("/crawls/new", entered);
  expect(statusCode).toBe(400);
  for (const part of ["a.example\n&lt;b&gt;</textarea>", '"Host" selected', '"secret" selected', '"weekly" selected']) {
    expect(body).toContain(part);
  }
});

test("a list with unusable entries shows how it was read, and starts only when they are skipped on purpose", async () => {
  await using pages = await setUp();
  const seeds = "Title\tURL\nHall\thall.example\nLibrary\t<soon>";
  const payload = { seeds, scope: "Host", collection: "books" };
  expect((await pages.post("/crawls/new", payload)).body).toMatch(
    /1 URL was understood.*https:\/\/hall.example\/.*HTTPS first.*Line 1 · Header.*&lt;soon&gt;.*Line 3 · Not a URL.*name="skip"/s,
  );
  expect(await pages.crawls.all()).toMatchObject([{ id: NIGHTLY.name }]);
  expect((await pages.post("/crawls/new", { ...payload, skip: "on" })).statusCode).toBe(303);
  expect(await pages.crawls.all()).toMatchObject([{ seed: "https://hall.example/" }, { id: NIGHTLY.name }]);
});

test("only a page that was captured is opened, and the CSV keeps formulas from running", async () => {
  await using pages = await setUp();
  const { app, crawls } = pages;
  const url = "https://site.example/members";
  const ended = async (captured: number) => {
    const name = await crawls.start({ seed: url });
    const problems = [{ kind: "login" as const, count: 1, examples: [{ url, detail: '=HYPERLINK("x")' }] }];
    const report = { captured, failed: 0, excluded: 0, problems, traps: [] };
    const figures = { begunMs: 0, pages: captured, bytes: 1, excluded: 0, failed: 0 };
    await crawls.applyProgress([{ name, state: "finished", seedDate: "2024-05-06T07:08:09Z", report, ...figures }]);
    return name;
  };
  expect((await app.inject(`/crawl?id=${await ended(1)}&open=copy`)).body).toContain(
    'data-next="/books/20240506070809/',
  );
  const id = await ended(0);
  const { body } = await app.inject(`/crawl?id=${id}&open=copy`);
  expect(body).toMatch(/Archived with problems.*data-next="".*Login page: 1/s);
  expect((await app.inject(`/crawl.csv?id=${id}`)).body).toContain(`"login","'=HYPERLINK(""x"")"\r\n`);
});

test("the figures of a crawl account for all URLs that a retry fetches", async () => {
  await using pages = await setUp();
  pages.person.grants = grantsOf("administrator", undefined);
  const name = await pages.crawls.start({ seed: "https://site.example/" });
  const problems = [
    { kind: "unreachable" as const, count: 1, examples: [] },
    { kind: "not-found" as const, count: 2, examples: [] },
  ];
  const report = { captured: 1, failed: 1, excluded: 0, problems, traps: [] };
  const figures = { begunMs: 0, pages: 1, bytes: 1, excluded: 0, failed: 1 };
  await pages.crawls.applyProgress([{ name, state: "finished", report, ...figures }]);
  const { body } = await pages.app.inject(`/crawl?id=${name}`);
  expect(body).toMatch(/1 failed.*2 error responses.*Retry failures \(3\)/s);
});

test("only administrators choose a proxy, and its password is neither shown nor sent to another one", async () => {
  await using pages = await setUp();
  const { app, crawls, person, post } = pages;
  const form = { seeds: "a.example", scope: "Host", collection: "books" };
  const proxied = { ...form, proxy: "abroad.example:3128", proxyUsername: "ada", proxyPassword: "s3cret" };
  expect((await app.inject("/crawls/new")).body).not.toContain("proxyPassword");
  expect((await post("/crawls/new", proxied)).statusCode).toBeGreaterThanOrEqual(400);
  expect(await crawls.all()).toHaveLength(1);

  person.grants = grantsOf("administrator", undefined);
  const refused = await post("/crawls/new", { ...proxied, proxy: "socks5://ada:s3cret@abroad.example" });
  expect([refused.statusCode, refused.body]).toEqual([400, expect.stringContaining('"socks5://abroad.example"')]);
  const edit = String((await post("/crawls/new", proxied)).headers.location).replace("/crawl", "/crawls/edit");
  const task = async () => (await crawls.work()).tasks.find(({ name }) => edit.endsWith(name));
  const expected = { proxy: { url: "http://abroad.example:3128" }, proxyPassword: "s3cret" };
  expect(await task()).toMatchObject(expected);
  expect(JSON.stringify([refused.body, (await app.inject(edit)).body, await crawls.all()])).not.toContain("s3cret");

  expect((await post(edit, { ...proxied, proxyPassword: "", pages: 7 })).statusCode).toBe(303);
  expect((await post(edit, { ...proxied, proxyPassword: "", proxy: "other.example:3128" })).statusCode).toBe(400);
  person.grants = grantsOf("contributor", undefined);
  await post(edit, form);
  expect(await task()).toMatchObject({ ...expected, limits: { pages: 7 } });
  person.grants = grantsOf("administrator", undefined);
  await post(edit, form);
  expect(await task()).not.toHaveProperty("proxy");
});

test("a crawl whose proxy password was lost waits for it", async () => {
  await using folder = await tempDir("crawl-pages");
  const { crawls, settings } = await crawlLifecycle(folder.path);
  const id = await crawls.start({ seed: "a.example", proxy: { url: "ada:s3cret@abroad.example:3128" } });
  const saved = (await crawls.status(id))?.settings;
  const lost = { ...saved, proxy: { ...saved?.proxy, passwordSecret: "0".repeat(32) } } as NonNullable<typeof saved>;
  await settings.save("crawls", lost, "");
  expect((await crawls.work()).tasks).toEqual([]);
  expect(crawls.problems).toEqual([expect.stringContaining("password for the proxy http://abroad.example:3128")]);
});

test("the password in a seed is not shown, and is kept while its origin is among the seeds", async () => {
  await using pages = await setUp();
  const { app, crawls, post } = pages;
  const form = { seeds: "https://ada:s3cret@a.example/", scope: "Host", collection: "books", publish: "on" };
  const shown = String((await post("/crawls/new", form)).headers.location);
  const edit = shown.replace("/crawl", "/crawls/edit");
  const task = async () => (await crawls.work()).tasks.find(({ name }) => edit.endsWith(name));
  const bodies = await Promise.all([shown, edit].map(async (path) => (await app.inject(path)).body));
  expect(JSON.stringify([bodies, await crawls.all()])).not.toContain("s3cret");
  await post(edit, { ...form, seeds: "https://a.example/members/" });
  expect(await task()).toMatchObject({ credentials: { "https://a.example": "ada:s3cret" } });
  await post(edit, { ...form, seeds: "http://a.example/" });
  expect(await task()).not.toHaveProperty("credentials");
});

test("the form sets and removes what controls may do", async () => {
  await using pages = await setUp();
  const { app, crawls, post } = pages;
  const form = { seeds: "https://a.example/", scope: "Host", collection: "books" };
  const readOnlyPosts = "https://a.example/list";
  expect((await post("/crawls/new", { ...form, readOnlyPosts: "/list" })).statusCode).toBe(400);
  const shown = String((await post("/crawls/new", { ...form, skipControls: "on", readOnlyPosts })).headers.location);
  const edit = shown.replace("/crawl", "/crawls/edit");
  const task = async () => (await crawls.work()).tasks.find(({ name }) => edit.endsWith(name));
  expect(await task()).toMatchObject({ interact: false, readOnlyPosts: [readOnlyPosts] });
  expect((await app.inject(edit)).body).toContain(`>${readOnlyPosts}</textarea>`);
  expect((await app.inject(edit)).body).toMatch(/name="skipControls"[^>]* checked/);
  await post(edit, form);
  expect(await task()).not.toHaveProperty("interact");
  expect(await task()).not.toHaveProperty("readOnlyPosts");
});

test("only an administrator of the whole archive sets steps, or runs a crawl that has some", async () => {
  // A crawl with a browser is accepted only if that program exists. None starts here.
  vi.stubEnv("ARCHIVE_NODE_CHROMIUM", process.execPath);
  onTestFinished(() => void vi.unstubAllEnvs());
  await using pages = await setUp();
  const { app, crawls, person, post } = pages;
  const plain = { seeds: "https://a.example", scope: "Host", collection: "books", browser: "on" };
  const form = { ...plain, steps: 'type "hunter2" into #q\r\nclick #go' };
  const other = await crawls.start({ seed: "https://b.example/", networks: "public" });
  person.grants = grantsOf("administrator", undefined);
  expect((await post("/crawls/new", { ...form, browser: undefined })).body).toContain("steps need a browser");
  for (const steps of ["press #go", "on a.example\nclick a", "on https://a.example/", "click a\n".repeat(51)])
    expect((await post("/crawls/new", { ...form, steps })).statusCode).toBe(400);
  const id = String((await post("/crawls/new", form)).headers.location).replace(/.*=/, "");
  const stepsOf = async () => (await crawls.status(id))?.settings.steps;
  const steps = [{ url: "https://a.example/", do: [{ type: "hunter2", into: "#q" }, { click: "#go" }] }];
  expect(await stepsOf()).toEqual(steps);
  expect((await app.inject(`/crawls/edit?id=${id}`)).body).toContain("into #q\nclick #go</textarea>");

  const actions = ["resume", "repeat", "retry", "retry-in-browser", "continue", "schedule", "exclude"];
  for (const grants of [grantsOf("contributor", undefined), grantsOf("administrator", "books")]) {
    person.grants = grants;
    expect((await app.inject("/crawls/new")).body).not.toContain('name="steps"');
    expect((await app.inject(`/crawl?id=${id}`)).body).not.toContain("hunter2");
    const refused = await Promise.all([
      post("/crawls/new", form),
      post(`/crawls/edit?id=${other}`, form),
      post(`/crawls/edit?id=${id}`, plain),
      app.inject(`/crawls/edit?id=${id}`),
      ...actions.map((action) => post(`/crawl?id=${id}`, { action })),
    ]);
    for (const { body } of refused) expect(body).toMatch(/"message":"[^}]*administrator/);
    expect((await post(`/crawl?id=${id}`, { action: "pause" })).statusCode).toBe(303);
  }

  await crawls.change(id, { action: "edit", request: { seed: plain.seeds, browser: true } }, "ada");
  expect(await stepsOf()).toEqual(steps);
  person.grants = grantsOf("administrator", undefined);
  await post(`/crawls/edit?id=${id}`, plain);
  expect(await stepsOf()).toBeUndefined();
});

test("a crawl is named and renamed without a new run", async () => {
  await using pages = await setUp();
  const { app, crawls, post } = pages;
  const form = { seeds: "https://www.a.example/\nb.example\nc.example", scope: "Host", collection: "books" };
  const shown = String((await post("/crawls/new", { ...form, title: " <Clubs>\nand choirs" })).headers.location);
  const edit = shown.replace("/crawl", "/crawls/edit");
  await crawls.work();
  for (const path of ["/crawls", shown, edit])
    expect((await app.inject(path)).body).toContain("&lt;Clubs&gt; and choirs");
  await post(edit, { ...form, title: "" });
  expect((await app.inject("/crawls")).body).toContain(">a.example, b.example and 1 more<");
  expect((await crawls.work()).tasks).toMatchObject([{ round: 1 }]);
});

test("the form takes units, and unfolds the fields that are set", async () => {
  await using pages = await setUp();
  const { app, crawls, post } = pages;
  const unfolded = (body: string) =>
    [...body.matchAll(/"crawl-options" open><summary>(.*?)</g)].map(([, name]) => name);
  const form = { seeds: "a.example", scope: "Host", collection: "books", pages: "20k", gigabytes: "1.1", hours: "0.1" };
  expect(unfolded((await app.inject("/crawls/new")).body)).toEqual([]);
  for (const wrong of [{ pages: "many" }, { pages: "2000M" }, { hours: "-1" }, { delay: "0" }]) {
    const { statusCode, body } = await post("/crawls/new", { ...form, ...wrong });
    expect([statusCode, unfolded(body)]).toEqual([400, ["Limits and exclusions"]]);
  }
  await post("/crawls/new", form);
  expect((await crawls.work()).tasks).toMatchObject([{ limits: { pages: 20_000, bytes: 1.1e9, seconds: 360 } }]);
  expect((await app.inject(`/crawl?id=${(await crawls.all())[0]?.id}`)).body).toContain("GB, 6 minutes<");
});

test("only an administrator can make a crawl ignore robots.txt, or preview or edit one that does", async () => {
  await using pages = await setUp();
  const { app, crawls, person, post } = pages;
  const form = { seeds: "a.example", scope: "Host", collection: "books", ignoreRobots: "A.example" };
  person.grants = grantsOf("administrator", undefined);
  const edit = String((await post("/crawls/new", form)).headers.location).replace("/crawl", "/crawls/edit");
  expect((await app.inject(edit)).body).toMatch(/name="ignoreRobots"[^>]*>a.example</);
  person.grants = grantsOf("contributor", undefined);
  expect((await app.inject("/crawls/new")).body).not.toContain("ignoreRobots");
  for (const [path, more] of [
    ["/crawls/new", {}],
    ["/crawls/new", { preview: "on" }],
    ["/save", { url: "a.example" }],
    [edit, { ignoreRobots: "" }],
  ] as const) {
    expect((await post(path, { ...form, ...more })).body).toContain("administrator");
  }
  expect((await crawls.work()).tasks).toMatchObject([{ ignoreRobots: ["a.example"] }]);
  person.grants = grantsOf("administrator", undefined);
  await post(edit, { ...form, ignoreRobots: "" });
  expect((await crawls.work()).tasks[0]).not.toHaveProperty("ignoreRobots");
});

test("the colour of a state tells success, gaps and failure apart", async () => {
  await using setting = await setUp();
  const { app, crawls } = setting;
  for (const [state, pages, failed, level] of [
    ["finished", 3, 0, "good"],
    ["finished", 3, 1, "partial"],
    ["page-limit", 3, 0, "partial"],
    ["finished", 0, 0, "attention"],
    ["unreachable", 0, 1, "attention"],
    ["stopped", 3, 0, "waiting"],
    ["running", 0, 1, "active"],
  ] as const) {
    const name = await crawls.start({ seed: "a.example", scope: "Host" });
    const report = { captured: pages, failed, excluded: 0, problems: [], traps: [] };
    await crawls.applyProgress([{ name, state, pages, failed, begunMs: 0, bytes: 1, excluded: 0, report }]);
    expect(new RegExp(`${name}.*?class="mark (\\w+)`, "s").exec((await app.inject("/crawls")).body)?.[1]).toBe(level);
    expect((await app.inject(`/crawl?id=${name}`)).body).toContain(`class="mark ${level}" role="status"`);
  }
});

test("the list of crawls shows and counts the sites that are being crawled, only to their contributors", async () => {
  await using pages = await setUp([
    { collection: "books", address: "choir.example", pages: 7, obstacle: undefined },
    { collection: "books", address: "full.example", pages: 0, obstacle: { kind: "quota", subject: "books" } },
    { collection: "secret", address: "hidden.example", pages: 1, obstacle: undefined },
  ]);
  pages.person.grants = grantsOf("contributor", "books");
  const text = (await pages.app.inject("/crawls")).body.replace(/<[^>]*>/g, "");
  expect(text).toMatch(/1 site is being crawled.*choir.example · 7 pages.*full.example · Waiting/s);
  expect(text).not.toMatch(/No crawl|hidden.example/);
});
