import { join } from "node:path";
import { expect, test } from "vitest";
import { SAMPLE_COPY_MAP } from "../../../../../test/testkit/components/sample-copy-map.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { CopyState, CopySummary } from "../../../contract/reports/copy-map.ts";
import { createLogger } from "../../../platform/observability/logging.ts";
import { CopyAlerts } from "./copy-alerts.ts";
import { safetyOf } from "./safety.ts";
import { StallClock } from "./stall-clock.ts";

/** A state and its minutes. While `copying`, the state is `TooFew` and a copy is made each minute; while `stuck`, none. */
type Step = readonly [CopyState | "copying" | "stuck", number] | "restart";

const COPIES: Partial<Record<CopyState, "enough" | "unknown">> = { Enough: "enough", Unknown: "unknown" };

function summaryIn(step: CopyState | "copying" | "stuck", stalledMs: number): CopySummary {
  const state = step === "copying" || step === "stuck" ? "TooFew" : step;
  const obstacle = step === state ? ({ cause: "unreachable" } as const) : undefined;
  const { state: judged, cause } = safetyOf({ copies: COPIES[state] ?? "too-few", obstacle, stalledMs });
  return { ...SAMPLE_COPY_MAP.summary, state, safety: { state: judged, ...(cause && { cause }) } };
}

/** @returns the events in the order in which their keys first appear */
async function eventsOf(steps: readonly Step[], isMirror = false): Promise<readonly string[]> {
  await using folder = await tempDir("copy-alerts");
  let [nowMs, files, summary] = [0, 100_000, SAMPLE_COPY_MAP.summary];
  const start = () =>
    new CopyAlerts({
      summaries: () => [summary],
      file: join(folder.path, "alerts.json"),
      nowMs: () => nowMs,
      logger: createLogger("error", "test"),
    });
  let alerts = start();
  const clock = new StallClock();
  const events = new Map<string, string>();
  for (const step of steps) {
    if (step === "restart") alerts = start();
    const [state, minutes] = step === "restart" ? (["Unknown", 1] as const) : step;
    for (let minute = 0; minute < minutes; minute += 1) {
      nowMs += 60_000;
      files -= Number(state === "copying");
      const stalledMs = clock.observe("news", { holders: "", progress: files }, nowMs);
      summary = { ...summaryIn(state, stalledMs), isMirror };
      for (const { key, event } of await alerts.check()) events.set(key, event.replace("copies-", ""));
    }
  }
  return [...events.values()];
}

test.each<readonly [string, readonly Step[], readonly string[]]>([
  [
    "a first copy",
    [
      ["Unattainable", 5],
      ["copying", 600],
      ["Enough", 10],
    ],
    [],
  ],
  [
    "a holder that restarts",
    [
      ["Enough", 5],
      ["TooFew", 10],
      ["Enough", 5],
      ["TooFew", 10],
    ],
    [],
  ],
  [
    "a copy that stalls",
    [
      ["copying", 60],
      ["stuck", 60],
    ],
    ["too-few"],
  ],
  ["a large file", [["stuck", 59]], []],
  ["a holder that never catches up", [["copying", 7 * 24 * 60 + 1]], ["too-few"]],
  [
    "a short recovery",
    [
      ["TooFew", 20],
      ["Enough", 1],
      ["TooFew", 20],
    ],
    ["too-few"],
  ],
  [
    "a new holder",
    [
      ["Unattainable", 20],
      ["copying", 60],
      ["Enough", 5],
    ],
    ["unattainable", "restored"],
  ],
  ["a restart during a problem", [["TooFew", 20], "restart", ["TooFew", 20]], ["too-few"]],
  ["a problem that ends during a restart", [["TooFew", 20], "restart", ["Enough", 5]], ["too-few", "restored"]],
  [
    "a state that stays unknown",
    [
      ["TooFew", 20],
      ["Unknown", 60],
    ],
    ["too-few"],
  ],
  [
    "a second problem",
    [
      ["TooFew", 20],
      ["Enough", 5],
      ["TooFew", 20],
    ],
    ["too-few", "restored", "too-few"],
  ],
])("notifications for %s", async (_name, steps, expected) => {
  expect(await eventsOf(steps)).toEqual(expected);
});

test("a mirror sends none", async () => {
  expect(await eventsOf([["TooFew", 20]], true)).toEqual([]);
});
