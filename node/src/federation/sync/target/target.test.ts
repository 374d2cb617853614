/** What a target does before its first run when an earlier run left files to fetch. */
import { expect, test } from "vitest";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import { NO_FILES } from "../policies/local-changes.ts";
import { TransferMeter } from "../progress/transfer-meter.ts";
import { ComparisonPlan } from "./comparison-plan.ts";
import { Target, type TargetDeps } from "./target.ts";

const PEER = "a".repeat(64);
const LEFT = { hash: "f".repeat(64), size: 1, filename: undefined, reason: "queued", failures: 0, dueMs: 0 };

test.each([
  ["is as open as here", "Public", "fetched"],
  ["fewer people may read", "Private", "access-wider"],
] as const)("between the dates of a schedule, files left of a collection that %s: %s", async (_, access, expected) => {
  let fetched = 0;
  const answers = { limit: { queued: 1 }, due: [LEFT], nextDue: undefined, done: undefined };
  let asked = 0;
  const deps = {
    store: { call: async (name: keyof typeof answers) => (name === "due" && asked++ > 0 ? [] : answers[name]) },
    lists: { offered: async () => ({ collections: new Map([["web", access]]), restricted: new Set() }) },
    meter: new TransferMeter(() => 0),
    isMirror: () => false,
    holdings: { heldOf: async () => new Set() },
    sources: { chooser: { choose: async () => new Map([[LEFT.hash, { origin: { kind: "peer" } }]]) } },
    items: { fetch: async () => ({ kind: "held", fetched: ++fetched }) },
    small: { supportsBatches: () => false },
    accessOf: () => "Public",
    comparisons: new ComparisonPlan(),
    damagedIn: () => NO_FILES,
    isBanned: () => false,
    isRequested: () => false,
    quotaOf: () => Number.POSITIVE_INFINITY,
    shortageChanged: () => {},
    nowMs: () => Date.parse("2026-01-02T03:04:05Z"),
    random: () => 0,
    maxBytes: 9,
  } as unknown as TargetDeps;
  const policy = { name: "copies", schedule: "0 0 1 6 *" };
  const stored = { id: 1, peer: PEER, collection: "web", cursor: "e:1", held: 0, missing: { queued: 1 } };
  const target = new Target({ policy, peer: PEER, collection: "web", isNamed: false }, stored, deps);
  const ending = new AbortController();
  const running = target.run(ending.signal);
  const outcome = () => (fetched > 0 ? "fetched" : target.counts.missing.has("access-wider") && "access-wider");
  expect(await waitUntil("what becomes of it", outcome, { deadlineMs: 20_000 })).toBe(expected);
  ending.abort();
  await running;
});
