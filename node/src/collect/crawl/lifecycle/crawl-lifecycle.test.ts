/** Which crawls run, and when. No crawl thread runs here, so no URL is fetched. */

import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { crawlLifecycle, MemoryJournal } from "../../../../../test/testkit/components/crawl-lifecycle.ts";
import { type TempDir, tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { type CrawlConfig, DEFAULT_CRAWL_LIMITS, DEFAULT_POLITENESS } from "../../../contract/settings/crawls.ts";
import { BrowserLimit } from "../../browser/browser-limit.ts";
import type { CrawlProgress, CrawlState } from "../run/crawl-calls.ts";
import type { CrawlLifecycle } from "./crawl-lifecycle.ts";

const SEED = "https://site.example/";
const REPORT = { captured: 1, failed: 0, excluded: 0, problems: [], traps: [] };
const progress = (name: string, state: CrawlState): CrawlProgress => ({
  name,
  state,
  begunMs: 0,
  pages: 1,
  bytes: 1,
  excluded: 0,
  failed: 0,
  report: REPORT,
});

const NEWS: CrawlConfig = {
  name: "news",
  collection: "default",
  seeds: [SEED],
  scope: "Host",
  limits: DEFAULT_CRAWL_LIMITS,
  ...DEFAULT_POLITENESS,
};
const tasksOf = async (crawls: CrawlLifecycle) => (await crawls.work()).tasks;

let folder: TempDir;
beforeAll(async () => {
  folder = await tempDir("requested-crawls");
});
afterAll(() => folder.remove());

test("a crawl that cannot be saved does not start later", async () => {
  const journal = new MemoryJournal();
  journal.store = vi.fn(journal.store).mockRejectedValueOnce(new Error("the volume is full"));
  const changed = vi.fn();
  const { crawls } = await crawlLifecycle(folder.path, { changed }, journal);
  await expect(crawls.start({ seed: SEED })).rejects.toThrow("the volume is full");
  expect([await tasksOf(crawls), await crawls.all()]).toEqual([[], []]);
  expect(changed).not.toHaveBeenCalled();
  await crawls.start({ seed: SEED, networks: "public" });
  const { crawls: restarted } = await crawlLifecycle(folder.path, {}, journal);
  expect(await tasksOf(restarted)).toMatchObject([{ networks: "public" }]);
});

test("all crawls and comparisons share four browsers, of which one is kept for single pages", async () => {
  // Any program will do: none is started.
  vi.stubEnv("ARCHIVE_NODE_CHROMIUM", process.execPath);
  const browsers = new BrowserLimit();
  const comparison = browsers.tryAcquire("background");
  const { crawls, settings } = await crawlLifecycle(folder.path, { browsers });
  settings.declare("file", { crawls: [{ ...NEWS, browser: true }] });
  await crawls.work();
  const begin = (scope: "Page" | "Host", browser: boolean) => crawls.start({ seed: SEED, scope, browser });
  const site = await begin("Host", true);
  const laterSite = await begin("Host", true);
  const first = await begin("Page", true);
  const second = await begin("Page", true);
  const third = await begin("Page", true);
  const plain = await begin("Page", false);
  vi.unstubAllEnvs();
  const names = async () => (await tasksOf(crawls)).map(({ name }) => name);
  expect(await names()).toEqual(["news", site, first, plain]);
  expect(await crawls.status(second)).toMatchObject({ state: "waiting", obstacle: { kind: "browser" } });
  await crawls.stop(third);
  // The thread gets it, so that it counts as ended.
  expect(await names()).toEqual(["news", site, first, third, plain]);
  await crawls.applyProgress([progress(first, "finished")]);
  expect(await names()).toEqual(["news", site, second, third, plain]);
  comparison?.release();
  expect(await names()).toEqual(["news", site, laterSite, second, third, plain]);
});

test("a schedule starts a run when it is due, also after a restart, and not while it is paused", async () => {
  let now = "2026-03-01T12:00:00Z";
  const journal = new MemoryJournal();
  const parts = { nowMs: () => Date.parse(now) };
  const { crawls: first } = await crawlLifecycle(folder.path, parts, journal);
  const id = await first.start({ seed: SEED, schedule: "0 3 * * *" });
  expect([await tasksOf(first), first.nextMs]).toEqual([[], Date.parse("2026-03-02T03:00:00Z")]);

  now = "2026-03-02T05:00:00Z";
  const { crawls } = await crawlLifecycle(folder.path, parts, journal);
  expect(await tasksOf(crawls)).toMatchObject([{ name: id, round: 1 }]);
  // The run takes longer than a day.
  now = "2026-03-03T06:00:00Z";
  await crawls.applyProgress([progress(id, "finished")]);
  expect([await tasksOf(crawls), crawls.nextMs]).toEqual([[], Date.parse("2026-03-04T03:00:00Z")]);

  await crawls.change(id, { action: "pause" }, "ada");
  now = "2026-03-06T12:00:00Z";
  expect(await tasksOf(crawls)).toEqual([]);
  await crawls.change(id, { action: "resume" }, "ada");
  expect(await tasksOf(crawls)).toEqual([]);
  now = "2026-03-07T03:00:00Z";
  expect(await tasksOf(crawls)).toMatchObject([{ name: id, round: 2, isFull: false }]);
});

test("a run that was being paused when the volume was lost stays paused", async () => {
  const { crawls } = await crawlLifecycle(folder.path);
  const id = await crawls.start({ seed: SEED });
  await crawls.applyProgress([progress(id, "running")]);
  await crawls.change(id, { action: "pause" }, "ada");
  expect(await tasksOf(crawls)).toMatchObject([{ isPaused: true }]);
  await crawls.applyProgress([]);
  expect([await tasksOf(crawls), (await crawls.status(id))?.state]).toEqual([[], "paused"]);
});

test("only the last hundred ended crawls are kept, and all scheduled ones", async () => {
  const { crawls } = await crawlLifecycle(folder.path);
  const ids = [await crawls.start({ seed: SEED, schedule: "0 3 * * *" })];
  while (ids.length < 103) ids.push(await crawls.start({ seed: SEED }));
  await crawls.applyProgress(ids.map((id) => progress(id, "finished")));
  expect((await crawls.all()).map(({ id }) => id).reverse()).toEqual(ids.toSpliced(1, 2));
});

test.each([
  [{ schedule: "often" }, "five fields"],
  [{ schedule: "" }, "five fields"],
  [{ schedule: "0 0 31 2 *" }, "no future date"],
  [{ schedule: "0 3 * * *", timeZone: "Europe/Berln" }, 'time zone "Europe/Berln" is unknown'],
  [{ exclude: ["(?=a)"] }, "not a valid RE2 regular expression"],
  [{ moreSeeds: ["ftp://site.example/"] }, "cannot be crawled"],
  [{ moreSeeds: Array.from({ length: 1_000 }, (_, at) => `${SEED}${at}`) }, "at most 1000 URLs"],
  [{ moreSeeds: Array.from({ length: 100 }, (_, at) => `${SEED}${at}${"x".repeat(1_500)}`) }, "exceed 128 KiB"],
])("invalid settings are rejected with a reason (%#)", async (settings, reason) => {
  const { crawls } = await crawlLifecycle(folder.path);
  await expect(crawls.start({ seed: SEED, ...settings })).rejects.toThrow(reason);
});

test.each(["intranet:8080/a", "[::1]:8080/", "site.example./a"])(
  "a user can crawl %s without a scheme",
  async (seed) => {
    const { crawls } = await crawlLifecycle(folder.path);
    await crawls.start({ seed });
    expect(await tasksOf(crawls)).toHaveLength(1);
  },
);

test("a crawl starts on schedule after the clock was set back", async () => {
  let nowMs = Date.parse("2027-12-23T12:00:00Z");
  const { crawls, settings } = await crawlLifecycle(folder.path, { nowMs: () => nowMs });
  settings.declare("file", { crawls: [{ ...NEWS, schedule: "30 2 * * *" }] });
  expect([await tasksOf(crawls), crawls.nextMs]).toEqual([[], Date.parse("2027-12-24T02:30:00Z")]);
  nowMs = Date.parse("2026-12-23T12:00:00Z");
  expect([await tasksOf(crawls), crawls.nextMs]).toEqual([[], Date.parse("2026-12-24T02:30:00Z")]);
});

const DAILY = { schedule: "0 3 * * *" };

test.each([
  ["running", {}, { scope: "Page" }, [{ round: 2 }]],
  ["running", DAILY, { collection: "other" }, [{ round: 2, collection: "other" }]],
  ["running", {}, { delayMs: 5, exclude: ["a"] }, [{ round: 1, delayMs: 5, newExclusions: ["a"] }]],
  ["finished", {}, { seeds: [`${SEED}new`] }, [{ round: 2 }]],
  ["finished", {}, { delayMs: 5 }, []],
  ["finished", {}, { timeZone: "Asia/Tokyo" }, []],
  ["running", DAILY, { timeZone: "Asia/Tokyo" }, [{ round: 1 }]],
  ["finished", DAILY, { seeds: [`${SEED}new`] }, []],
] as const)("a %s crawl with %j that is changed to %j", async (state, schedule, change, tasks) => {
  const { crawls, settings } = await crawlLifecycle(folder.path, { collections: () => ["default", "other"] });
  settings.declare("operator", { crawls: [{ ...NEWS, ...schedule }] });
  if ("schedule" in schedule) await crawls.change("news", { action: "repeat" }, "ada");
  await crawls.work();
  await crawls.applyProgress([progress("news", state)]);
  settings.declare("operator", { crawls: [{ ...NEWS, ...schedule, ...change }] });
  expect(await tasksOf(crawls)).toMatchObject(tasks);
});

test("another time zone moves the next run and starts none, and an unknown one is reported", async () => {
  let now = "2026-03-01T04:00:00Z";
  const { crawls, settings } = await crawlLifecycle(folder.path, { nowMs: () => Date.parse(now) });
  const declare = async (more: Partial<CrawlConfig>) => {
    settings.declare("file", { crawls: [{ ...NEWS, ...DAILY, ...more }] });
    return [await tasksOf(crawls), crawls.nextMs];
  };
  expect(await declare({})).toEqual([[], Date.parse("2026-03-02T03:00:00Z")]);
  now = "2026-03-01T12:00:00Z";
  expect(await declare({ timeZone: "America/New_York" })).toEqual([[], Date.parse("2026-03-02T08:00:00Z")]);
  expect(await declare({ timeZone: "Mars/Olympus" })).toEqual([[], Number.POSITIVE_INFINITY]);
  expect(crawls.problems).toEqual([expect.stringContaining("Mars/Olympus")]);
});

test("a suspended crawl keeps its run and skips its schedule, and the entry of a campaign does not run", async () => {
  let nowMs = 0;
  const { crawls, settings } = await crawlLifecycle(folder.path, { nowMs: () => nowMs });
  const declare = (more: Partial<CrawlConfig>) => {
    settings.declare("operator", { crawls: [{ ...NEWS, ...DAILY, ...more }] });
    return tasksOf(crawls);
  };
  await declare({ suspend: true });
  nowMs += 86_400_000;
  expect([await tasksOf(crawls), await declare({})]).toMatchObject([[], [{ round: 1, isPaused: false }]]);
  await crawls.applyProgress([progress("news", "running")]);
  expect(await declare({ suspend: true })).toMatchObject([{ round: 1, isPaused: true }]);
  await expect(crawls.change("news", { action: "resume" }, "ada")).rejects.toThrow("suspended");
  expect([await declare({ campaign: {} }), await crawls.all()]).toEqual([[], []]);
});

test("an invalid entry still suspends its crawl and narrows its networks", async () => {
  const { settings } = await crawlLifecycle(folder.path);
  settings.declare("operator", { crawls: [{ ...NEWS, networks: ["10.0.0.0/8", "192.168.0.0/16"] }] });
  settings.declare("operator", { crawls: [{ ...NEWS, networks: ["10.0.0.0/8", "everything"], suspend: true }] });
  expect(settings.list("crawls")).toMatchObject([{ networks: ["10.0.0.0/8"], suspend: true }]);
});

test("the last twenty runs are remembered, and a report from before a retry does not end it", async () => {
  const { crawls } = await crawlLifecycle(folder.path);
  const id = await crawls.start({ seed: SEED });
  for (let run = 0; run < 22; run += 1) {
    if (run > 0) await crawls.change(id, { action: "repeat" }, "ada");
    await crawls.applyProgress([progress(id, "finished")]);
  }
  expect((await crawls.runs(id)).map(({ round }) => round)).toEqual(Array.from({ length: 20 }, (_, at) => 22 - at));
  await crawls.change(id, { action: "retry" }, "ada");
  await expect(crawls.change(id, { action: "retry" }, "ada")).rejects.toThrow("the crawl is still running");
  await crawls.applyProgress([progress(id, "finished")]);
  expect(await tasksOf(crawls)).toMatchObject([{ round: 22, retry: { number: 1, kind: "failures" } }]);
});

test("the end of a replaced run does not end the new one", async () => {
  const { crawls } = await crawlLifecycle(folder.path);
  const id = await crawls.start({ seed: SEED });
  await crawls.change(id, { action: "edit", request: { seed: SEED, scope: "Host" } }, "ada");
  await crawls.applyProgress([{ ...progress(id, "finished"), round: 1 }]);
  expect(await tasksOf(crawls)).toMatchObject([{ round: 2, scope: "Host" }]);
});

test("a crawl waits for its seed file and its collection, and starts again only when the content of the file changes", async () => {
  let collections: readonly string[] = [];
  const { crawls, settings } = await crawlLifecycle(folder.path, { collections: () => collections });
  const [seedsFile, moved] = [join(folder.path, "seeds"), join(folder.path, "moved")];
  settings.declare("file", { crawls: [{ ...NEWS, seeds: [], seedsFile }] });
  expect([await tasksOf(crawls), crawls.problems]).toEqual([[], [expect.stringContaining('no collection "default"')]]);
  collections = ["default"];
  expect([await tasksOf(crawls), crawls.problems]).toEqual([[], [expect.stringContaining("lacks its list of URLs")]]);
  await writeFile(seedsFile, SEED);
  expect([await tasksOf(crawls), crawls.problems]).toMatchObject([[{ round: 1 }], []]);
  await crawls.applyProgress([progress("news", "finished")]);
  await rm(seedsFile);
  expect(await tasksOf(crawls)).toEqual([]);
  await writeFile(moved, SEED);
  settings.declare("file", { crawls: [{ ...NEWS, seeds: [], seedsFile: moved }] });
  expect(await tasksOf(crawls)).toEqual([]);
  await writeFile(moved, `${SEED}new`);
  expect(await tasksOf(crawls)).toMatchObject([{ round: 2 }]);
});

test("a configured crawl keeps its progress for an hour without its entry, and only its owner changes it", async () => {
  let nowMs = 0;
  const { crawls, settings } = await crawlLifecycle(folder.path, { nowMs: () => nowMs });
  const declare = (...entries: readonly CrawlConfig[]) => {
    settings.declare("operator", { crawls: entries });
    return tasksOf(crawls);
  };
  await declare(NEWS);
  await crawls.applyProgress([progress("news", "finished")]);
  for (const change of [{ action: "delete" }, { action: "exclude", patterns: ["a"] }] as const) {
    await expect(crawls.change("news", change, "ada")).rejects.toMatchObject({ code: "CHANGE_REFUSED" });
  }
  nowMs += 7_200_000;
  expect([await declare(), await crawls.all(), await declare(NEWS), await declare()]).toEqual([[], [], [], []]);
  nowMs += 3_600_000;
  await declare();
  expect(await declare(NEWS)).toMatchObject([{ round: 1 }]);
});

test("a user's crawl of a released version keeps its run, its schedule and its networks", async () => {
  const journal = new MemoryJournal();
  const name = "requested-0123456789abcdef";
  const settings = { ...NEWS, ...DAILY, name, networks: "public" };
  const value = { settings, createdMs: 0, round: 3, isOver: false, isPaused: false, isStopped: false, nextMs: 5 };
  await journal.store([{ kind: "crawl", key: name, value, collection: "default", author: "ada", editedAt: "" }]);
  for (const _start of ["migrates", "reads the result"]) {
    const { crawls } = await crawlLifecycle(folder.path, {}, journal);
    expect(await tasksOf(crawls)).toMatchObject([{ ...settings, round: 3 }]);
  }
});

test("a Crawl that is named after a user's crawl replaces it, if it has the same collection", async () => {
  const { crawls, settings } = await crawlLifecycle(folder.path);
  const schedule = "0 3 * * *";
  const id = await crawls.start({ seed: SEED, scope: "Host", schedule });
  await crawls.change(id, { action: "repeat" }, "");
  await crawls.applyProgress([progress(id, "finished")]);
  await crawls.change(id, { action: "pause" }, "");
  const declare = async (uid: string, fields: Partial<CrawlConfig>) => {
    settings.declare("operator", { crawls: [{ ...NEWS, name: `k8s_${id}_${uid}`, schedule, ...fields }] });
    expect(await tasksOf(crawls)).toEqual([]);
    return crawls.all();
  };
  expect(await declare("a", { collection: "other" })).toMatchObject([{ id, round: 1 }, { round: 0 }]);
  expect(await declare("b", { suspend: true })).toMatchObject([{ owner: "operator", round: 1, isPaused: true }]);
  expect(await declare("b", {})).toMatchObject([{ isPaused: false, lastRun: { round: 1 } }]);
});
