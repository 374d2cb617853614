import { expect, test } from "vitest";
import { archiveNode } from "../../../../../test/testkit/operator/archive-node-builder.ts";
import {
  NOW,
  POD,
  RUNNING,
  SETTINGS,
  type StatusParts,
  statusOf,
} from "../../../../../test/testkit/operator/archive-node-status.ts";
import { wholeSeconds } from "../../../model/kstatus.ts";
import { effectiveNode } from "../effective.ts";
import { nextVerification } from "./verification.ts";

const SET = { ...RUNNING.statefulSet!, podsHash: "new" };
const UNREADY = { ...SET, readyReplicas: 0 };
const HOUR_MS = 3_600_000;

/** The state of a verification that has been in `state` for `ms`. */
function after(state: "Updating" | "Observing" | "Failed", ms: number, { observed: seen, ...parts }: StatusParts = {}) {
  const observed = { ...RUNNING, statefulSet: SET, ...seen };
  const now = new Date(NOW.getTime() + ms);
  const status = statusOf({
    ...parts,
    observed,
    status: statusOf({ ...parts, observed }),
    input: { ...parts.input, now },
  });
  const node = effectiveNode(archiveNode(parts), SETTINGS);
  const input = { node, observed, status, podsHash: "new", browserImage: "browser:2", waitingMs: HOUR_MS, now };
  return nextVerification({ state, since: wholeSeconds(NOW) }, input)?.state;
}

test("an archive passes when its new pods have served for the waiting time", () => {
  expect(after("Updating", 0, { observed: { statefulSet: { ...SET, podsHash: "old" } } })).toBe("Updating");
  expect(after("Updating", 0, { observed: { statefulSet: { ...SET, updatedReplicas: 0 } } })).toBe("Updating");
  expect([after("Updating", HOUR_MS), after("Failed", HOUR_MS)]).toEqual(["Observing", "Observing"]);
  expect([after("Observing", HOUR_MS - 1_000), after("Observing", HOUR_MS)]).toEqual(["Observing", "Passed"]);
});

test("it serves also while it lacks what no pod can give it", () => {
  expect(after("Updating", 0, { spec: { endpoint: { service: { type: "LoadBalancer" } } } })).toBe("Observing");
});

test("it fails when a new pod has a problem, or is not ready after a minute", () => {
  const starting = { statefulSet: UNREADY, pods: [{ ...POD, ready: false, createdAt: wholeSeconds(NOW) }] };
  const crashing = { statefulSet: UNREADY, pods: [{ ...POD, ready: false, problem: "keeps crashing" }] };
  expect(after("Updating", 30_000, { observed: starting })).toBe("Updating");
  expect(after("Updating", 61_000, { observed: starting })).toBe("Failed");
  expect(after("Updating", 0, { observed: crashing })).toBe("Failed");
  expect(after("Observing", 0, { observed: crashing })).toBe("Failed");
});

test("it fails when its new StatefulSet is refused, but not for a mistake in a later edit", () => {
  const input = { blocked: { reason: "Forbidden", message: "denied", cause: undefined } } as const;
  expect([after("Updating", 61_000, { input }), after("Observing", 61_000, { input })]).toEqual([
    "Failed",
    "Observing",
  ]);
});

test("its browser pod must work too", () => {
  const browser = (image: string, readyReplicas: number, problem = "") => ({
    observed: {
      browser: {
        statefulSet: { ...SET, image, readyReplicas },
        pods: [{ ...POD, ready: false, problem }],
        leavingPods: [],
      },
    },
  });
  expect(after("Updating", 0, browser("browser:1", 1))).toBe("Updating");
  expect(after("Updating", 0, browser("browser:2", 0, "cannot be pulled"))).toBe("Failed");
  expect(after("Updating", 0, browser("browser:2", 1))).toBe("Observing");
});

test("hibernation ends a verification without a result, and does not hide a failure", () => {
  const asleep = { spec: { replicas: 0 } };
  expect([after("Observing", HOUR_MS, asleep), after("Failed", 0, asleep)]).toEqual([undefined, "Failed"]);
  expect(after("Failed", 0, { spec: { suspend: true } })).toBeUndefined();
});
