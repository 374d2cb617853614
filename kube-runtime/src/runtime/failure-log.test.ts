import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import { waitUntil } from "../../../test/testkit/wait-until.ts";
import { KubeError } from "../client/api-errors.ts";
import type { KubeClient } from "../client/client.ts";
import { LeaseFence } from "../client/write-fence.ts";
import { FailureLog } from "./failure-log.ts";
import { readiness } from "./health.ts";
import { LEASE_TIMINGS, LeaderElector } from "./leader-election.ts";
import { type Log, SILENT } from "./log.ts";
import { createReflector } from "./reflector.ts";

/** An API server that fails every request. */
function failing(error: KubeError) {
  const clock = createFakeClock();
  const warnings: string[] = [];
  const log: Log = { ...SILENT, warn: (data, text) => void warnings.push(`${text}: ${String(data["detail"])}`) };
  let requests = 0;
  const fail = async () => {
    requests += 1;
    throw error;
  };
  const client = { list: fail, watch: fail, request: fail } as unknown as KubeClient;
  const afterRequests = (count: number) => {
    const isReached = () => {
      clock.advance(200);
      return requests >= count;
    };
    return waitUntil("the requests", isReached, { deadlineMs: 20_000, everyMs: 1 });
  };
  return { parts: { clock, log, client }, warnings, afterRequests };
}

test("an outage is one warning a minute for all kinds, and the readiness report has its cause", async () => {
  const cause = new Error("connect ECONNREFUSED");
  const { parts, warnings, afterRequests } = failing(
    new KubeError("CONNECTION", { method: "GET", path: "/" }, { cause }),
  );
  const failures = new FailureLog(parts.log, parts.clock);
  const reflectors = ["pods", "secrets"].map((plural) =>
    createReflector({
      ...parts,
      failures,
      resource: { group: "", version: "v1", kind: plural, plural, namespaced: true },
    }),
  );
  const stop = new AbortController();
  const running = Promise.all(reflectors.map((reflector) => reflector.run(stop.signal)));
  await afterRequests(8);
  expect(warnings).toEqual(["the cluster cannot be read: CONNECTION: connect ECONNREFUSED"]);
  expect(readiness(reflectors, parts.clock).problems[0]).toBe(
    "pods: not listed yet (retrying): CONNECTION: connect ECONNREFUSED",
  );
  parts.clock.advance(60_000);
  await afterRequests(12);
  expect(warnings).toHaveLength(2);
  stop.abort();
  await running;
});

test("a process that may not use the lease says so", async () => {
  const refusal = new KubeError("FORBIDDEN", { method: "GET", path: "/", message: "cannot get leases" });
  const { parts, warnings, afterRequests } = failing(refusal);
  const fence = new LeaseFence(parts.clock, LEASE_TIMINGS);
  const elector = new LeaderElector({ ...parts, fence, namespace: "a", name: "b", identity: "c" });
  const stop = new AbortController();
  const running = elector.acquire(stop.signal);
  await afterRequests(3);
  stop.abort();
  await running;
  expect(warnings).toEqual(["could not take or renew the lease: FORBIDDEN: cannot get leases"]);
  expect(elector.refusal).toBe("FORBIDDEN: cannot get leases");
});
