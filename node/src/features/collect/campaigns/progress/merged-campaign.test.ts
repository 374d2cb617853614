/** The merged view and the choice of sites, for reports that the tests write. */
import { expect, test } from "vitest";
import { randomFrom, testSeed } from "../../../../../../test/testkit/seeded-random.ts";
import type { CampaignDefinition } from "../../../../protocol/campaign.ts";
import type { LogEntry, MemberStatus, SiteEntry } from "../../../../protocol/campaign-reports.ts";
import type { CampaignStatus } from "../../../../protocol/campaign-status.ts";
import { threadCpuMs } from "../../../../search/index/thread-time.ts";
import { stateText } from "../campaign-items.ts";
import type { HeldCampaign } from "../definitions/interfaces.ts";
import { SiteIndex } from "../definitions/site-index.ts";
import { MergedCampaign } from "./merged-campaign.ts";
import type { HeardStatus } from "./reports.ts";
import { dueRun, mayEnterRun } from "./runs.ts";

const [OWNER, A, B, C] = ["0".repeat(64), "a".repeat(64), "b".repeat(64), "c".repeat(64)];
const MEMBERS = [OWNER, A, B, C];
const HOUR_MS = 3_600_000;
const START = Date.UTC(2026, 0, 1, 0, 30);
const names = (length: number) => Array.from({ length }, (_, at) => `site-${at}.example`);
const claim = (site: string, at = START) => ({ site, at, pages: 0, bytes: 0 });

function campaignOf(sites: readonly string[], initial: Partial<CampaignDefinition> = {}) {
  const statuses = new Map<string, HeardStatus>();
  const logs = new Map<number, Map<string, LogEntry[]>>();
  const times = { version: START, created: START, started: START, terms_since: START, lease_seconds: 60 };
  const definition = {
    ...times,
    terms: {},
    browser: false,
    browser_sites: [],
    assigned: [],
    paused: false,
    ...initial,
  };
  const since = SiteIndex.of(sites.map((site) => ({ site, since: START })));
  let held = {
    name: "x",
    ref: { owner: OWNER },
    members: MEMBERS,
    definition,
    sites: since,
  } as unknown as HeldCampaign;
  const clock = { nowMs: START + 10 * HOUR_MS };
  const reports = {
    statuses: () => statuses,
    runs: () => [...logs.keys()],
    logs: (_: string, run: number) => logs.get(run) ?? new Map(),
  };
  const fresh = (self = C) =>
    new MergedCampaign({ reports, nodeId: () => self, presentId: (id) => id, nowMs: () => clock.nowMs }, held);
  const merged = fresh();
  const view = () => {
    merged.update(held);
    return merged;
  };
  const append = (member: string, entry: LogEntry, run = START) => {
    const ofRun = logs.get(run) ?? new Map<string, LogEntry[]>();
    const log = ofRun.get(member) ?? [];
    log.push(entry);
    logs.set(run, ofRun.set(member, log));
  };
  return {
    ...{ clock, fresh, view, append },
    rows: () => view().board.list({ limit: 1_000_000 }).rows,
    status(member: string, change: Partial<MemberStatus> = {}, isLive = true, isSilent = false) {
      const usual = { version: START, approved: Number.MAX_SAFE_INTEGER, capacity: 2, browser: false, run: START };
      statuses.set(member, { status: { ...usual, state: "active", claims: [], ...change }, isLive, isSilent });
    },
    finish(member: string, site: string, change: Partial<SiteEntry> = {}, run = START) {
      const figures = {
        pages: 3,
        bytes: 100,
        failed: 0,
        problems: {},
        files: [{ hash: `${member[0]} ${site}`, size: 1 }],
      };
      append(
        member,
        { kind: "site", site, version: START, result: "stored", ended: run + 1, ...figures, ...change },
        run,
      );
    },
    define(change: Partial<CampaignDefinition>, more: Partial<Pick<HeldCampaign, "sites" | "members">> = {}) {
      const version = Math.max(held.definition.version, change.retried ?? 0, change.assigned?.[0]?.since ?? 0);
      held = { ...held, ...more, definition: { ...held.definition, version, ...change } };
    },
    choose(self: string, count: number, random = () => 0) {
      const { board, members } = view();
      return board.queues.choose({ self, count, members, except: new Set(), random });
    },
  };
}

test("a site is done when the owner or a second participant has its files, and is open again if its only copy is away", () => {
  const campaign = campaignOf(["one"]);
  for (const id of [A, B]) campaign.status(id);
  campaign.finish(A, "one");
  expect(campaign.rows()).toMatchObject([{ state: "stored", crawler: A, holders: [A], pages: 3 }]);
  campaign.status(A, {}, false);
  expect(campaign.rows()).toMatchObject([{ state: "waiting", crawler: B, holders: [], pages: 0 }]);
  campaign.append(B, { kind: "held", hashes: ["a one"] });
  campaign.status(B, {}, false);
  expect(campaign.rows()).toMatchObject([{ state: "done", crawler: A, holders: [A, B] }]);
  campaign.status(B, { state: "left" });
  expect(campaign.rows()).toMatchObject([{ state: "blocked", blocked: "participants" }]);
  campaign.append(OWNER, { kind: "held", hashes: ["a one"] });
  campaign.define({}, { members: [OWNER, C] });
  expect(campaign.rows()).toMatchObject([{ state: "done", crawler: A, holders: [OWNER] }]);
});

test("a site is no longer done when the owner has lost its files", () => {
  const campaign = campaignOf(["copied", "own"]);
  const states = () => campaign.rows().map(({ state }) => state);
  for (const id of [OWNER, A]) campaign.status(id);
  campaign.finish(A, "copied");
  campaign.finish(OWNER, "own");
  campaign.append(OWNER, { kind: "held", hashes: ["a copied"] });
  expect(states()).toEqual(["done", "done"]);
  campaign.append(OWNER, { kind: "dropped", hashes: ["a copied", "0 own"] });
  expect(states()).toEqual(["stored", "waiting"]);
  campaign.append(A, { kind: "dropped", hashes: ["a copied"] });
  expect(states()).toEqual(["waiting", "waiting"]);
});

test("a result that the owner rejects is refused until the site is crawled again, and others cannot reject one", () => {
  const campaign = campaignOf(["one"]);
  for (const id of [OWNER, A, B]) campaign.status(id);
  campaign.finish(A, "one");
  campaign.append(OWNER, { kind: "held", hashes: ["a one"] });
  const rejection = { kind: "rejected", site: "one", crawler: A, ended: START + 1 } as const;
  campaign.append(B, rejection);
  expect(campaign.rows()).toMatchObject([{ state: "done" }]);
  campaign.append(OWNER, rejection);
  expect(campaign.rows()).toMatchObject([{ state: "refused", crawler: A, pages: 0 }]);
  expect(campaign.view().board.list({ hasProblems: true, crawler: A, state: "refused", limit: 1 }).total).toBe(1);
  campaign.define({ assigned: [{ site: "one", node_id: B, since: START + 2 }] });
  expect(campaign.rows()).toMatchObject([{ state: "waiting", crawler: B }]);
});

test("a participant that does not respond is not shown as working, and keeps its site until its lease expires", () => {
  const campaign = campaignOf(["one"]);
  campaign.status(B);
  campaign.status(A, { claims: [claim("one")] }, true, true);
  expect(campaign.view().progress.participants[1]).toMatchObject({ state: "silent", crawling: 1 });
  expect(campaign.choose(B, 1)).toEqual([]);
});

const REFUSED = { result: "forbidden", pages: 0 } as const;
const DISALLOWED = { result: "robots", pages: 0, problems: { robots: 1 } } as const;
test.each([
  [{}, { pages: 0 }, "captured", undefined],
  [{}, { result: "limited" as const, problems: { "host-limit": 2 } }, "sites-cut-off", undefined],
  [{}, { problems: { incomplete: 1, "queue-full": 1 } }, "sites-cut-off", undefined],
  [{}, REFUSED, "sites-missing", 1],
  [{}, DISALLOWED, "sites-missing", 1],
  [REFUSED, DISALLOWED, "nothing-captured", 2],
])("a complete run says whether it has captured its sites: %j, %j", (one, two, result, missing) => {
  const campaign = campaignOf(["one", "two"]);
  campaign.status(OWNER);
  campaign.finish(OWNER, "one", one);
  expect(campaign.view().progress.result).toBeUndefined();
  campaign.finish(OWNER, "two", two);
  const { progress } = campaign.view();
  expect([progress.state, progress.result, progress.sitesWithoutPage]).toEqual(["complete", result, missing]);
  const shown = stateText({ progress } as CampaignStatus, "en");
  expect(shown === "Complete").toBe(result === "captured");
});

test("the basis of a size estimate leaves out sites that are being crawled", () => {
  const campaign = campaignOf(["one", "two"]);
  campaign.status(A, { claims: [{ ...claim("two"), pages: 50, bytes: 900 }] });
  campaign.finish(A, "one");
  expect(campaign.view().progress.totals.pages).toBe(53);
  expect(campaign.view().board.tally.finished).toEqual({ sites: 1, pages: 3, bytes: 100 });
});

test("continuing reopens only the sites that were cut short, for the member that has their pages", () => {
  const campaign = campaignOf(["cut", "failed", "held-back"]);
  for (const id of [OWNER, A, B]) campaign.status(id);
  campaign.finish(B, "cut", { problems: { incomplete: 2, "cut-short": 1 } });
  campaign.finish(B, "failed", { failed: 1 });
  campaign.finish(B, "held-back", { problems: { incomplete: 1 } });
  campaign.define({ version: START + 1, continued: START + 1 });
  expect(campaign.rows()).toMatchObject([{ state: "waiting", crawler: B }, { state: "stored" }, { state: "stored" }]);
  campaign.finish(B, "cut", { version: START + 1, problems: { incomplete: 1, "cut-short": 1 } });
  expect(campaign.rows()[0]?.state).toBe("stored");
  const incomplete = campaign.view().progress.participants.map((one) => one.incomplete);
  expect(incomplete).toEqual([undefined, undefined, 2, undefined]);
});

test("new seeds, retries and assignments reopen only the sites that they concern", () => {
  const sites = ["clean", "extended", "flawed", "refused"];
  const campaign = campaignOf(sites);
  const states = () => campaign.rows().map(({ state, crawler }) => `${state} ${crawler?.[0]}`);
  for (const id of [OWNER, A]) campaign.status(id);
  for (const site of ["clean", "extended"]) campaign.finish(OWNER, site);
  campaign.finish(OWNER, "flawed", { problems: { error: 1 } });
  campaign.finish(OWNER, "refused", { result: "forbidden", pages: 0 });
  expect(campaign.view().progress).toMatchObject({ state: "complete", totals: { done: 3, refused: 1, pages: 9 } });
  const later = SiteIndex.of(sites.map((site) => ({ site, since: START + Number(site === "extended") })));
  campaign.define({}, { sites: later });
  expect(states()).toEqual(["done 0", "waiting 0", "done 0", "refused 0"]);
  campaign.define({ assigned: ["clean", "refused"].map((site) => ({ site, node_id: A, since: START + 2 })) });
  expect(states()).toEqual(["done 0", "waiting 0", "done 0", "waiting a"]);
  expect(campaign.choose(A, 9)).toEqual(["refused"]);
  campaign.finish(A, "refused", { result: "unreachable", version: START + 2 });
  expect(states()[3]).toBe("refused a");
  campaign.define({ retried: START + 3 });
  expect(states()).toEqual(["done 0", "waiting 0", "waiting 0", "waiting a"]);
});

test("a site is blocked, with the reason, while nobody can take it", () => {
  const campaign = campaignOf(["one"], { browser_sites: [{ site: "one", since: START }] });
  const reasons = [{ capacity: 0 }, { approved: START - 1 }, { browser: false }, { browser: true }].map((status) => {
    campaign.status(A, status);
    return campaign.rows()[0]?.blocked;
  });
  expect(reasons).toEqual(["participants", "approval", "browser", undefined]);
  campaign.define({ assigned: [{ site: "one", node_id: B, since: START }] });
  expect(campaign.rows()).toMatchObject([{ blocked: "assignee", assignedTo: B }]);
});

test("the earlier of two claims stands, unless the later one took over from a silent member", () => {
  const campaign = campaignOf(["one"]);
  const crawlerWith = (atMs: number, isLive = true) => {
    campaign.status(A, { claims: [claim("one", atMs)] });
    campaign.status(B, { claims: [claim("one")] }, isLive);
    return campaign.rows()[0]?.crawler;
  };
  const crawlers = [START + 1, START, START + 59_999, START + 60_000].map((atMs) => crawlerWith(atMs));
  expect([...crawlers, crawlerWith(START + 1, false)]).toEqual([B, A, B, A, A]);
});

test("an assignment takes a site from the member that claims it", () => {
  const campaign = campaignOf(["one"]);
  campaign.status(A, { claims: [claim("one")] });
  campaign.status(B);
  campaign.define({ assigned: [{ site: "one", node_id: B, since: START + 1 }] });
  expect(campaign.rows()).toMatchObject([{ state: "waiting", crawler: B }]);
});

test("a member cannot close a site with pages that are in no file, or put its result beyond a retry", () => {
  const campaign = campaignOf(["empty", "future", "robots"]);
  const states = () => campaign.rows().map(({ state }) => state);
  const nothing = { pages: 0, files: [] };
  campaign.status(B);
  campaign.finish(A, "empty", { files: [] });
  campaign.finish(A, "future", { ...nothing, result: "forbidden", version: START + 5 });
  campaign.finish(A, "robots", { ...nothing, result: "robots", problems: { invented: 1, empty: 1, incomplete: 1 } });
  expect([states(), campaign.view().progress.totals.problems]).toEqual([
    ["waiting", "waiting", "done"],
    { empty: 1, incomplete: 1 },
  ]);
  // The reports may arrive before the definition.
  campaign.status(OWNER, { version: START + 5 });
  expect(states()).toEqual(["waiting", "refused", "done"]);
  campaign.define({ retried: START + 6 });
  expect(states()).toEqual(["waiting", "waiting", "waiting"]);
});

test("a file of many sites that changes its holders many times is read in linear time", { tags: "system" }, () => {
  const sites = names(20_000);
  const campaign = campaignOf(sites);
  campaign.status(A);
  for (const site of sites) campaign.finish(A, site, { files: [{ hash: "shared", size: 1 }] });
  const sitesMs = timeOf(() => campaign.view().progress);
  for (let at = 0; at <= 20_000; at += 1) campaign.append(B, { kind: at % 2 ? "dropped" : "held", hashes: ["shared"] });
  expect(timeOf(() => campaign.view().progress)).toBeLessThan(sitesMs * 10);
  expect(campaign.view().progress.totals.done).toBe(20_000);
});

test.each([40, 3_000])("the sites of %i results follow the copies of the files that they share", (count) => {
  const sites = names(count);
  const campaign = campaignOf(sites);
  const totals = () => campaign.view().progress.totals;
  campaign.status(A);
  expect(totals().waiting).toBe(count);
  for (const [at, site] of sites.entries()) campaign.finish(A, site, { files: [{ hash: `${at % 5 < 3}`, size: 1 }] });
  expect(totals().stored).toBe(count);
  campaign.append(OWNER, { kind: "held", hashes: ["true"] });
  expect(totals()).toMatchObject({ done: count * 0.6, stored: count * 0.4, pages: count * 3 });
});

test("the totals of an earlier run follow its copies and the seeds, as at a member that has just started", () => {
  const campaign = campaignOf(["one", "two"]);
  const totals = () => [campaign.view(), campaign.fresh()].map(({ progress }) => progress.earlierRuns[0]?.totals);
  const both = (expected: object) => [expected, expected];
  campaign.finish(A, "one");
  campaign.define({ started: START + 1 });
  expect(totals()).toMatchObject(both({ sites: 2, stored: 1 }));
  campaign.append(OWNER, { kind: "held", hashes: ["a one"] });
  expect(totals()).toMatchObject(both({ sites: 2, done: 1 }));
  campaign.define({}, { sites: SiteIndex.of([{ site: "one", since: START }]) });
  expect(totals()).toMatchObject(both({ sites: 1, done: 1 }));
});

test("an idle member takes only the sites for which the others have no free capacity", () => {
  const campaign = campaignOf(names(3));
  campaign.status(A, { capacity: 2_000 });
  campaign.status(B, { capacity: 1 });
  expect(campaign.rows().map(({ crawler }) => crawler)).toEqual([A, A, A]);
  expect(campaign.choose(B, 5)).toEqual([]);
  campaign.status(A, { capacity: 2_000, claims: Array.from({ length: 1_998 }, (_, at) => claim(`other-${at}`)) });
  expect(campaign.choose(B, 5)).toHaveLength(1);
});

test("runs follow the schedule, skip the times that pass meanwhile, and cannot be invented by a participant", () => {
  const campaign = campaignOf(["one"], { terms: { schedule: "0 * * * *" } as CampaignDefinition["terms"] });
  const hour = (count: number) => START + (count - 0.5) * HOUR_MS;
  const due = () => {
    const { held, idleSinceMs } = campaign.view();
    return idleSinceMs === undefined ? undefined : dueRun(held.definition, idleSinceMs, campaign.clock.nowMs);
  };
  campaign.clock.nowMs = hour(1) - 1;
  expect([campaign.view().progress, due()]).toMatchObject([{ state: "scheduled", nextMs: hour(1) }, undefined]);
  campaign.clock.nowMs = hour(3);
  expect(due()).toBe(hour(3));
  campaign.status(A, { run: hour(3) });
  campaign.clock.nowMs = hour(4) + 5;
  for (const run of [hour(3) + 60_000, hour(5)]) campaign.finish(B, "one", {}, run);
  expect([campaign.view().run, due()]).toEqual([hour(3), undefined]);
  campaign.finish(OWNER, "one", { ended: hour(4) + 1 }, hour(3));
  expect([campaign.view().progress, due()]).toMatchObject([{ state: "complete", nextMs: hour(5) }, undefined]);
  campaign.define({ terms: {} as CampaignDefinition["terms"] });
  expect(campaign.view().progress).toMatchObject({ state: "complete", run: hour(3) });
  campaign.define({ started: hour(4) + 2 });
  const earlierRuns = [{ run: hour(3), totals: { sites: 1, done: 1 } }];
  expect(campaign.view().progress).toMatchObject({ state: "running", run: hour(4) + 2, earlierRuns });
  expect(campaign.view().earlierFiles("one")).toMatchObject([{ hash: "0 one", run: hour(3) }]);
  campaign.define({ stopped: hour(4) + 3 });
  expect(campaign.view().progress).toMatchObject({ state: "stopped", endedMs: hour(4) + 3 });
});

test("a member that is cut off begins the next run only if it would crawl in it", () => {
  const campaign = campaignOf(["one"], { browser: true });
  const isReadyWith = (status: Partial<MemberStatus>) => {
    campaign.status(C, status);
    return campaign.view().readySinceMs !== undefined;
  };
  campaign.status(A, { browser: true, claims: [claim("one")] }, false);
  const statuses = [{ capacity: 0 }, { state: "suspended" }, { state: "hindered" }, { state: "limit" }] as const;
  expect(statuses.map(isReadyWith)).toEqual([false, false, false, true]);
  campaign.status(A, { state: "limit" });
  expect(isReadyWith({ capacity: 0 })).toBe(true);
});

test("a participant follows the owner only into the runs that it has agreed to", () => {
  const { view, clock } = campaignOf(["one"], { terms: { schedule: "0 * * * *" } as CampaignDefinition["terms"] });
  const [scheduled, invented] = [START + HOUR_MS / 2, START + HOUR_MS];
  const enters = (run: number, last: number | undefined, acceptsChanges = false) =>
    mayEnterRun(view().held.definition, run, { run: last, acceptsChanges }, clock.nowMs);
  expect([enters(scheduled, START), enters(invented, scheduled)]).toEqual([true, false]);
  expect([enters(invented, undefined), enters(invented, invented), enters(invented, START, true)]).toEqual([
    true,
    true,
    true,
  ]);
});

test("runs follow the time zone, and a change of it makes no past time due", () => {
  const at = (time: string) => Date.parse(`2027-07-${time}:00Z`);
  const times = { created: at("01T00:00"), started: at("01T00:00"), terms_since: at("02T12:00"), paused: false };
  const definition = { ...times, terms: { schedule: "0 3 * * *", time_zone: "America/New_York" } };
  const due = (now: string) => dueRun(definition, at("02T03:30"), at(now));
  expect(["02T12:01", "03T06:59", "05T12:00"].map(due)).toEqual([undefined, undefined, at("05T07:00")]);
  const enters = (run: string) => mayEnterRun(definition, at(run), { run: 0, acceptsChanges: false }, at("05T12:00"));
  expect(["05T07:00", "05T03:00"].map(enters)).toEqual([true, false]);
});

test("the remaining time follows the pace of the last sites, without a long pause", () => {
  const sites = names(20);
  const campaign = campaignOf(sites);
  campaign.status(OWNER);
  expect(campaign.view().progress.remainingSeconds).toBeUndefined();
  for (const [at, site] of sites.slice(0, 10).entries()) {
    campaign.finish(OWNER, site, { ended: START + at * 6_000 + (at > 4 ? 5 * HOUR_MS : 0) });
  }
  expect(campaign.view().progress.remainingSeconds).toBe(60);
});

test("the remaining time is known when hundreds of sites end at once", () => {
  const sites = names(3_000);
  const campaign = campaignOf(sites);
  campaign.status(OWNER);
  for (const [at, site] of sites.slice(0, 1_500).entries()) {
    campaign.finish(OWNER, site, { ended: START + Math.floor(at / 500) * 100_000 });
  }
  expect(campaign.view().progress.remainingSeconds).toBe(300);
});

test("after any reports, the view that followed them equals that of another member that reads them at once", {
  tags: "system",
}, () => {
  const random = randomFrom(testSeed());
  const oneOf = <T>(all: readonly T[]) => all[Math.floor(random() * all.length)] as T;
  const sites = names(25);
  const campaign = campaignOf(sites);
  const hashes = () => [`file-${Math.floor(random() * 30)}`];
  let version = START;
  const steps = [
    () => campaign.status(oneOf(MEMBERS), { claims: [claim(oneOf(sites), START + oneOf([0, 1, 70_000]))] }),
    () => campaign.status(oneOf(MEMBERS), { state: oneOf(["active", "limit", "left"] as const) }, random() < 0.7),
    () => campaign.append(oneOf(MEMBERS), { kind: oneOf(["held", "dropped"] as const), hashes: hashes() }),
    () => random() < 0.1 && campaign.define({ retried: ++version }),
    () => {
      const result = oneOf(["stored", "stored", "forbidden", "interrupted"] as const);
      const files = hashes().map((hash) => ({ hash, size: 1 }));
      campaign.finish(oneOf(MEMBERS), oneOf(sites), { result, version, files, problems: { error: oneOf([0, 1]) } });
    },
  ];
  for (let step = 0; step < 600; step += 1) {
    oneOf(steps)();
    const [rows, other] = [campaign.rows(), campaign.fresh(A)];
    expect(rows).toEqual(other.board.list({ limit: 100 }).rows);
    expect(campaign.view().progress).toEqual(other.progress);
    expect(other.progress.totals.pages).toBe(rows.reduce((sum, { pages }) => sum + pages, 0));
    const chosen = MEMBERS.flatMap((id) => campaign.choose(id, 100, random));
    expect(new Set(chosen)).toEqual(new Set(rows.flatMap(({ site, state }) => (state === "waiting" ? site : []))));
  }
});

test("100,000 sites are divided by capacity, a member that leaves moves only its own, and a report is cheap", {
  tags: "system",
}, () => {
  const campaign = campaignOf(names(100_000));
  for (const [at, id] of MEMBERS.entries()) campaign.status(id, { capacity: at + 1 });
  const startMs = threadCpuMs();
  campaign.view();
  const wholeMs = threadCpuMs() - startMs + timeOf(() => campaign.view().progress);
  const before = campaign.rows();
  for (const [at, id] of MEMBERS.entries()) {
    expect(before.filter(({ crawler }) => crawler === id).length / 100_000).toBeCloseTo((at + 1) / 10, 2);
  }
  campaign.status(A, { state: "left" });
  const moved = campaign
    .rows()
    .flatMap(({ crawler }, at) => (crawler === before[at]?.crawler ? [] : before[at]?.crawler));
  expect(new Set(moved)).toEqual(new Set([A]));
  const reportsMs = timeOf(() => {
    for (let count = 0; count < 1_000; count += 1) campaign.finish(OWNER, campaign.choose(OWNER, 1)[0] ?? "");
  });
  expect(campaign.view().progress.totals).toMatchObject({ done: 1_000, waiting: 99_000 });
  console.log(`all sites: ${wholeMs.toFixed(0)} ms; 1,000 reports: ${reportsMs.toFixed(0)} ms`);
  expect(reportsMs / 1_000).toBeLessThan(wholeMs / 20);
  const page = campaign.view().board.list({ text: "SITE-9999", after: "site-99990.example", limit: 2 });
  expect(page).toMatchObject({ total: 11, rows: [{ site: "site-99991.example" }, { site: "site-99992.example" }] });
});

function timeOf(work: () => unknown): number {
  const startMs = threadCpuMs();
  work();
  return threadCpuMs() - startMs;
}
