import { expect, test } from "vitest";
import { NO_HISTORY, type SiteHistory, type SiteRun, withAcceptance, withRun } from "./site-history.ts";
import { cardDoubts, nextCrawlMs, siteStatusOf, staysCrawled, trustedUntilMs } from "./site-status.ts";

const DAY_MS = 86_400_000;
const START_MS = Date.parse("2027-01-31T10:00:00Z");
const COUNTS = { pages: 10, failedPages: 0, scriptPages: 0, resources: 10, failedResources: 0, missingResources: 0 };
const RUNS: Readonly<Record<string, Partial<SiteRun>>> = {
  fine: {},
  down: { problem: "unreachable" },
  error: { problem: "error", status: 500 },
  casino: { differs: true },
  moved: { movedTo: "https://new.example/" },
  sold: { movedTo: "https://shop.example/" },
  bare: { failedResources: 10 },
  large: { limit: "page-limit" },
};

const runOn = (day: number, run: Partial<SiteRun> | undefined): SiteRun => {
  const begunMs = START_MS + day * DAY_MS;
  return { begunMs, endedMs: begunMs + 60_000, ...COUNTS, ...run };
};
/** One step a day. The sketch of a run is its name. */
const historyOf = (steps: string, frequency = "daily"): SiteHistory =>
  steps
    .split(" ")
    .reduce(
      (history, step, day) =>
        step === "accept" ? withAcceptance(history) : withRun(history, runOn(day, RUNS[step]), step, frequency),
      NO_HISTORY,
    );
const NOW_MS = START_MS + 10 * DAY_MS;
const statusOf = (history: SiteHistory) => siteStatusOf({ frequency: "daily" }, history, NOW_MS);

test.each<[Partial<SiteRun>, string, string?]>([
  [{ failedPages: 2, failedResources: 2, missingResources: 3 }, "fine"],
  [{ resources: 1, missingResources: 1 }, "fine"],
  [{ resources: 2, failedResources: 1 }, "incomplete", "accept"],
  [{ missingResources: 6 }, "incomplete", "accept"],
  [{ failedPages: 3 }, "incomplete", "accept"],
  [{ problem: "of-a-later-release" }, "incomplete", "accept"],
  [{ problem: "needs-scripts" }, "incomplete", "browser"],
  [{ problem: "needs-scripts", differs: true }, "replaced", "hide"],
  [{ problem: "not-found", status: 404 }, "unreachable", "stop"],
  [{ problem: "robots" }, "blocked", "stop"],
  [{ problem: "bot-check", differs: true }, "blocked", "browser"],
  [{ problem: "login", movedTo: "https://login.example/" }, "blocked", "stop"],
  [{ movedTo: "https://new.example/" }, "moved", "follow"],
  [{ movedTo: "https://hosting.example/", differs: true }, "moved", "stop"],
])("a run with %j is %s", (...[run, state, remedy]) => {
  const status = statusOf(withRun(NO_HISTORY, runOn(0, run), "", "daily"));
  expect([status.state, status.remedies[0]]).toEqual([state, remedy]);
});

test.each([
  ["fine down", false],
  ["down fine down", false],
  ["fine bare down", false],
  ["fine down bare", false],
  ["down error", true],
  ["fine down casino", true],
  ["bare down bare", true],
  ["down down fine", false],
  ["down down accept error down", false],
  ["down down accept casino", false],
  ["down down accept casino casino", true],
  ["down down accept fine down down", true],
  ["moved moved accept sold sold", true],
  ["large large accept down large", false],
  ["large large accept bare", false],
  ["large large accept bare bare", true],
  ["fine casino casino accept down", false],
])("after %s, a person is needed: %s", (steps, needsPerson) => {
  expect(statusOf(historyOf(steps)).needsPerson).toBe(needsPerson);
  expect(siteStatusOf({}, historyOf(steps), NOW_MS).needsPerson).toBe(false);
});

test("other content is in doubt from its first run, and becomes the model only when it is accepted", () => {
  expect(trustedUntilMs(historyOf("fine casino"))).toBe(START_MS + 60_000);
  const taken = historyOf("fine down down accept casino casino casino casino");
  expect(taken).toMatchObject({ goodSketch: "fine", sinceMs: START_MS + DAY_MS, runs: { length: 3 } });
  expect(trustedUntilMs(taken)).toBe(START_MS + 60_000);
  const accepted = withAcceptance(taken);
  expect([accepted.goodSketch, trustedUntilMs(accepted)]).toEqual(["casino", undefined]);
  expect(statusOf(accepted)).toMatchObject({ state: "fine", lastGoodMs: START_MS + 7 * DAY_MS });
});

test.each([
  ["never", "down", undefined],
  ["once", "fine", undefined],
  ["once", "down", "2027-02-03"],
  ["once", "down down", undefined],
  ["daily", "down", "2027-02-01"],
  ["weekly", "fine", "2027-02-07"],
  ["monthly", "fine", "2027-02-28"],
  ["quarterly", "fine", "2027-04-30"],
  ["yearly", "down", "2027-02-03"],
  ["yearly", "down down", "2028-02-01"],
] as const)("a site that is crawled %s is due after %s on %s", (frequency, steps, day) => {
  const dueMs = nextCrawlMs({ frequency }, historyOf(steps, frequency), NOW_MS);
  expect(dueMs && new Date(dueMs).toISOString().slice(0, 10)).toBe(day);
});

test("a run that a wrong clock has dated in the future does not postpone the next", () => {
  const nowMs = START_MS - 400 * DAY_MS;
  expect(nextCrawlMs({ frequency: "weekly" }, historyOf("fine"), nowMs)).toBe(nowMs);
});

test("other content dates from an interrupted run that has stored it", () => {
  const doubtedMs = START_MS + DAY_MS;
  const ended = (run: string) => withRun({ ...historyOf("fine"), doubtedMs }, runOn(5, RUNS[run]), run, "daily");
  expect(ended("casino").sinceMs).toBe(doubtedMs);
  expect(ended("bare").sinceMs).toBe(START_MS + 5 * DAY_MS);
});

test.each([
  ["fine sold", { "shop.example": "20270201100000" }],
  ["sold sold moved fine fine fine", { "shop.example": "20270131100000", "new.example": "20270202100000" }],
  ["sold moved accept moved", { "shop.example": "20270131100000" }],
])("after %s, these hosts are only the targets of redirects: %j", (steps, expected) => {
  const doubts = [...cardDoubts(new Map([["choir.example", historyOf(steps)]]))];
  const detours = doubts.flatMap(([host, { detourSince }]) => (detourSince ? [[host, detourSince]] : []));
  expect(Object.fromEntries(detours)).toEqual(expected);
});

test("a host with runs of its own is no mere target of a redirect", () => {
  const histories = new Map(Object.entries({ "old.example": historyOf("moved"), "new.example": historyOf("fine") }));
  expect(cardDoubts(histories).has("new.example")).toBe(false);
});

test("a site that has had its one run is no longer crawled", () => {
  expect(staysCrawled({ frequency: "once" }, NO_HISTORY)).toBe(true);
  expect(staysCrawled({ frequency: "once" }, historyOf("fine", "once"))).toBe(false);
  expect(staysCrawled({ frequency: "yearly" }, historyOf("fine", "once"))).toBe(true);
});

const CONTENT = {
  documents: 0,
  pictures: 0,
  typicalText: 300,
  deadPages: 0,
  isSpam: false,
  sample: [],
  settings: "",
  isNarrowed: false,
};
const sized = (pages: number, run?: Partial<SiteRun>) =>
  runOn(0, { contentPages: pages, content: { ...CONTENT, pages, text: pages * 300 }, ...run });
const after = (history: SiteHistory, ...runs: readonly SiteRun[]) =>
  runs.reduce((before, run) => withRun(before, run, undefined, "daily"), history);

test("a history without counts gets its measure from the next good run", () => {
  expect(statusOf(after(historyOf("fine fine"), sized(2))).state).toBe("fine");
  expect(statusOf(after(historyOf("fine fine"), sized(10), sized(2), sized(2))).needsPerson).toBe(true);
});

test("a run that is taken from one history into another brings its measures along", () => {
  const kept = after(NO_HISTORY, ...after(NO_HISTORY, sized(10)).runs);
  expect(statusOf(after(kept, sized(2))).cause).toBe("fewer-pages");
});

test("an accepted gap does not cover a later loss", () => {
  const accepted = withAcceptance(after(NO_HISTORY, sized(10, RUNS["bare"])));
  const shrunk = after(accepted, sized(2, RUNS["bare"]), sized(2, RUNS["bare"]));
  expect(statusOf(shrunk)).toMatchObject({ cause: "fewer-pages", needsPerson: true });
  expect(statusOf(after(withAcceptance(shrunk), sized(2, RUNS["bare"]))).needsPerson).toBe(false);
});

test("accepted spam is the site's content", () => {
  const spam = sized(10, { content: { ...CONTENT, pages: 10, text: 3_000, isSpam: true } });
  const found = after(NO_HISTORY, sized(10), spam);
  expect([statusOf(found).state, statusOf(after(withAcceptance(found), spam)).state]).toEqual(["replaced", "fine"]);
});
