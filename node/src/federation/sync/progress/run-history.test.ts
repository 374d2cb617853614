/** The last success of a policy at each peer, and when a peer counts as failing or stale. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { PolicyEntry } from "../../../contract/documents/documents.ts";
import type { SyncTarget } from "../../../contract/reports/federation-reports.ts";
import { RunHistory } from "./run-history.ts";

const [MINUTE, HOUR] = [60_000, 3_600_000];
const PEER = "a".repeat(64);
const EPOCH = "1970-01-01T00:00:00Z";
const HOURLY = { name: "copies", intervalSeconds: 3_600 };
const OFFLINE = { state: "Failed", reason: "holder-offline" } as const;
const SYNCED = { state: "Synced" } as const;

type Seen = Pick<SyncTarget, "state" | "reason"> & {
  readonly succeededMs?: number;
  readonly peer?: string;
  readonly hasStored?: boolean;
};

/** A node that has just started. `at` reports at a time, with one target for each further argument. */
async function started(folder: string, policy: PolicyEntry = HOURLY) {
  let [nowMs, seen] = [0, [] as readonly Seen[]];
  const history = new RunHistory({
    file: join(folder, "runs.json"),
    policies: () => [policy],
    targets: () =>
      seen.map(({ succeededMs, hasStored = false, peer = PEER, ...state }, index) => ({
        planned: { policy, peer, collection: `c${index}`, isNamed: true },
        report: () => ({ peer, collection: `c${index}`, ...state }),
        succeededMs,
        hasStored,
      })),
    nowMs: () => nowMs,
    logger: { warn: () => {} },
  });
  await history.load();
  const at = (atMs: number, ...targets: readonly Seen[]) => {
    [nowMs, seen] = [atMs, targets];
    return history.report()[0]?.peers[0];
  };
  return { history, at, [Symbol.asyncDispose]: () => history.save() };
}

test("the report follows successes every ten minutes, and the metric at once", async () => {
  await using folder = await tempDir("runs");
  await using node = await started(folder.path);
  const succeed = (atMs: number) => node.at(atMs, { ...SYNCED, succeededMs: atMs })?.lastSuccess;
  expect([succeed(0), succeed(MINUTE)]).toEqual([EPOCH, EPOCH]);
  expect(node.history.successes()).toEqual([{ policy: "copies", peer: PEER, seconds: 60 }]);
  expect(succeed(10 * MINUTE)).toBe("1970-01-01T00:10:00Z");
});

test("one failing collection makes a peer fail after five minutes, and stale after two runs, through a restart", async () => {
  await using folder = await tempDir("runs");
  await using first = await started(folder.path);
  const failing = (atMs: number) => first.at(atMs, { ...OFFLINE, succeededMs: 0 }, { ...SYNCED, succeededMs: atMs });
  expect(failing(HOUR)).toEqual({ peer: PEER, lastSuccess: EPOCH });
  const problem = { peer: PEER, lastSuccess: EPOCH, problem: "Failing", reason: "holder-offline" };
  expect(failing(HOUR + 5 * MINUTE)).toEqual(problem);
  await first.history.save();
  await using second = await started(folder.path);
  expect(second.at(2 * HOUR, { state: "Pending" })).toEqual(problem);
  expect(second.at(2 * HOUR + 6 * MINUTE, OFFLINE)).toEqual({ ...problem, problem: "Stale" });
  expect(second.at(3 * HOUR, { ...SYNCED, succeededMs: 3 * HOUR })).toEqual({
    peer: PEER,
    lastSuccess: "1970-01-01T03:00:00Z",
  });
});

test.each<[Seen, string | undefined]>([
  [{ state: "Syncing", reason: "transferring" }, undefined],
  [{ state: "Incomplete", reason: "window-closed" }, undefined],
  [{ state: "Incomplete", reason: "quota" }, undefined],
  [{ state: "Syncing", reason: "corrupt" }, "Stale"],
  [{ state: "Pending" }, "Stale"],
])("a day of %j has the problem %s", async (seen, problem) => {
  await using folder = await tempDir("runs");
  await using node = await started(folder.path);
  expect([0, 23, 24].map((hours) => node.at(hours * HOUR, seen)).at(-1)?.problem).toBe(problem);
});

test("a schedule is not stale between its runs", async () => {
  await using folder = await tempDir("runs");
  // The epoch began on a Thursday.
  await using node = await started(folder.path, { name: "weekly", schedule: "0 0 * * mon" });
  const after = (days: number) => node.at(days * 24 * HOUR, { ...SYNCED, succeededMs: 0 })?.problem;
  expect([0, 9, 10, 12, 13].map(after)).toEqual([undefined, undefined, undefined, undefined, "Stale"]);
});

test("of many peers, the report has those with a problem", async () => {
  await using folder = await tempDir("runs");
  await using node = await started(folder.path);
  const healthy = Array.from({ length: 99 }, (_, index) => ({ ...SYNCED, peer: String(index).padStart(64, "0") }));
  node.at(0, ...healthy, OFFLINE);
  expect(node.at(5 * MINUTE, ...healthy, OFFLINE)).toMatchObject({ peer: PEER, problem: "Failing" });
  expect(node.history.report()[0]?.peersOmitted).toBe(68);
});

test("a failure lasts through retries, until a file is stored", async () => {
  await using folder = await tempDir("runs");
  await using node = await started(folder.path);
  const retry = { state: "Syncing", reason: "transferring" } as const;
  const seen: Seen[] = [
    OFFLINE,
    { state: "Incomplete", reason: "queued" },
    retry,
    OFFLINE,
    { ...retry, hasStored: true },
  ];
  const problems = seen.map((one, index) => node.at(index * 5 * MINUTE, one)?.problem);
  expect(problems).toEqual([undefined, "Failing", "Failing", "Failing", undefined]);
});

test.each(["resumed", "shortened"])("missed runs count from when a schedule was %s", async (change) => {
  await using folder = await tempDir("runs");
  await using first = await started(
    folder.path,
    change === "resumed" ? HOURLY : { name: "copies", schedule: "0 0 1 1 *" },
  );
  first.at(0, { ...SYNCED, succeededMs: 0 });
  if (change === "resumed") first.at(HOUR);
  await first.history.save();
  await using second = await started(folder.path);
  const problems = [50, 51, 53, 54].map((hours) => second.at(hours * HOUR, { state: "Pending" })?.problem);
  expect(problems).toEqual([undefined, undefined, undefined, "Stale"]);
});
