/**
 * Only one process leads at a time despite failures of the leader, lease or network. Uses a real API server.
 *
 * @module-tag system
 */

import { systemClock } from "@archivestream/kube-runtime/client/clock.ts";
import { NO_CONTROLLER_METRICS } from "@archivestream/kube-runtime/runtime/controller-metrics.ts";
import { LEASE_TIMINGS, LeadershipLostError } from "@archivestream/kube-runtime/runtime/leader-election.ts";
import { LEASES, microTime } from "@archivestream/kube-runtime/runtime/lease.ts";
import { SILENT } from "@archivestream/kube-runtime/runtime/log.ts";
import { createManager } from "@archivestream/kube-runtime/runtime/manager.ts";
import { DONE } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { beforeAll, expect, test } from "vitest";
import type { ApiServer } from "../testkit/api-server/api-server-handle.ts";
import { electedWriter, electorIn, isCreate, isLeaseWrite, SHORT_LEASE } from "../testkit/api-server/elected-writer.ts";
import { proxiedNamespace } from "../testkit/api-server/proxied-namespace.ts";
import { sharedApiServer } from "../testkit/api-server/shared-api-server.ts";
import { createFakeClock } from "../testkit/clocks/fake-clock.ts";
import { waitUntil } from "../testkit/wait-until.ts";

const DEADLINE = { deadlineMs: 40_000 };
/** For tests in which the lease must not be lost, however slow the machine is. */
const LASTING = { leaseDurationMs: 600_000, renewDeadlineMs: 300_000, retryMs: 200 };
let server: ApiServer;

beforeAll(async () => {
  server = await sharedApiServer({ mayBeGiven: true });
});

test("a stolen lease ends leadership and aborts the work in progress", async () => {
  await using world = await electedWriter(server);
  await world.elector.acquire(world.signal);
  world.proxy.addFault({ matches: isCreate, fault: { kind: "delay", ms: 15_000 } });
  // Both end as soon as the elector sees the theft, which may be before the thief gets its response.
  const aborted = expect(world.write("under-way")).rejects.toMatchObject({ code: "ABORTED" });
  const lost = expect(world.elector.hold(world.signal)).rejects.toThrow(LeadershipLostError);
  await waitUntil("the write to be under way", () => world.proxy.writes.length === 1, DEADLINE);
  const stolen = { spec: { holderIdentity: "thief", renewTime: microTime(Date.now()) } };
  await world.past.patch(
    { resource: LEASES, key: { namespace: world.namespace, name: "leader" } },
    stolen,
    { contentType: "application/merge-patch+json", fieldManager: "thief" },
    world.signal,
  );
  await lost;
  await aborted;
  expect(world.elector.isLeader).toBe(false);
  expect((await world.lease())?.spec?.holderIdentity).toBe("thief");
  await world.elector.release(world.signal);
  expect((await world.lease())?.spec?.holderIdentity).toBe("thief");
});

test("a leader whose lease was deleted takes it again, unless another has it", async () => {
  const clock = createFakeClock();
  await using world = await electedWriter(server, LEASE_TIMINGS, clock);
  const drop = async () => {
    const uid = (await world.lease())?.metadata.uid ?? "";
    const target = { resource: LEASES, key: { namespace: world.namespace, name: "leader" } };
    await world.past.delete(target, { uid }, world.signal);
  };
  await world.elector.acquire(world.signal);
  const held = world.elector.hold(world.signal);
  const lost = expect(held).rejects.toThrow(LeadershipLostError);
  const nextTry = async () => {
    await waitUntil("the elector to wait", () => clock.waiting > 0, DEADLINE);
    clock.advance(LEASE_TIMINGS.retryMs);
    await waitUntil("the elector to wait again", () => clock.waiting > 0, DEADLINE);
  };
  await drop();
  await nextTry();
  await nextTry();
  expect((await world.lease())?.spec?.holderIdentity).toBe("first");

  await drop();
  await nextTry(); // sees that there is no record
  const other = electorIn(world, { client: (await world.another()).client, identity: "other" });
  await other.acquire(world.signal);
  await waitUntil("the elector to wait", () => clock.waiting > 0, DEADLINE);
  clock.advance(LEASE_TIMINGS.retryMs);
  await lost;
  expect((await world.lease())?.spec?.holderIdentity).toBe("other");
});

test.each([
  ["rejected with 500", { kind: "answer", status: 500 }],
  ["reset", { kind: "reset" }],
  ["left without a response", { kind: "delay", ms: 60_000 }],
] as const)("renewals that are %s end leadership at the deadline; the run rejects", async (_name, fault) => {
  await using world = await electedWriter(server);
  const reconciling = Promise.withResolvers<AbortSignal>();
  const manager = createManager({
    clock: systemClock,
    log: SILENT,
    metrics: NO_CONTROLLER_METRICS,
    random: Math.random,
    elector: world.elector,
  });
  const controller = manager.addController({
    name: "test",
    sources: [],
    reconcile: async (_key, signal) => {
      reconciling.resolve(signal);
      await world.write("under-way"); // delayed by the proxy beyond the deadline
      return DONE;
    },
  });
  world.proxy.addFault({ matches: isCreate, fault: { kind: "delay", ms: 60_000 } });
  const run = manager.run(world.signal);
  const ended = expect(run).rejects.toThrow(LeadershipLostError);
  await waitUntil("leadership", () => world.elector.isLeader, DEADLINE);
  controller.enqueue({ namespace: "", name: "any" }, 0);
  const signal = await reconciling.promise;
  world.proxy.addFault({ matches: isLeaseWrite, fault, times: 1_000 });
  await ended;
  const endedAt = Date.now();
  // All retries were used. The deadline counts from the last successful renewal, which may be old on a busy machine.
  const renewedAt = Date.parse((await world.lease())?.spec?.renewTime ?? "");
  expect(endedAt - renewedAt).toBeGreaterThan(SHORT_LEASE.renewDeadlineMs - 3 * SHORT_LEASE.retryMs);
  expect(signal.aborted).toBe(true);
  expect(world.fence.isOpen()).toBe(false);
  expect(world.fence.signal.aborted).toBe(true);
  await expect(world.write("after")).rejects.toMatchObject({ code: "FENCED" });
});

test("one failed renewal among good ones is survived", async () => {
  await using world = await electedWriter(server, LASTING);
  await world.elector.acquire(world.signal);
  const stop = new AbortController();
  const held = world.elector.hold(stop.signal);
  const renewals = () => world.proxy.requests.filter(isLeaseWrite).length;
  world.proxy.addFault({ matches: isLeaseWrite, fault: { kind: "answer", status: 500 }, times: 2 });
  await waitUntil("renewals after the failed ones", () => renewals() > 5, DEADLINE);
  stop.abort();
  await held;
  expect(world.elector.isLeader).toBe(true);
});

test("one of two electors leads; the lease is released after the last reconcile and taken over immediately", async () => {
  // Long enough that a leader within this test's deadline cannot have waited for the expiry.
  const timings = LASTING;
  await using world = await electedWriter(server, timings);
  const other = electorIn(world, { client: (await world.another()).client, identity: "second", timings });
  const manager = createManager({
    clock: systemClock,
    log: SILENT,
    metrics: NO_CONTROLLER_METRICS,
    random: Math.random,
    elector: world.elector,
  });
  const started = Promise.withResolvers<void>();
  const finish = Promise.withResolvers<void>();
  const controller = manager.addController({
    name: "test",
    sources: [],
    reconcile: async () => {
      started.resolve();
      await finish.promise;
      await world.write("at-the-end");
      return DONE;
    },
  });
  const stop = new AbortController();
  const run = manager.run(stop.signal);
  await waitUntil("the first to lead", () => world.elector.isLeader, DEADLINE);
  const waiting = other.acquire(world.signal);
  controller.enqueue({ namespace: "", name: "any" }, 0);
  await started.promise;
  stop.abort();
  const renewed = (await world.lease())?.spec?.renewTime;
  await waitUntil(
    "the lease to be renewed while the last reconcile runs",
    async () => (await world.lease())?.spec?.renewTime !== renewed,
    DEADLINE,
  );
  expect((await world.lease())?.spec?.holderIdentity).toBe("first");
  expect(other.isLeader).toBe(false);
  finish.resolve();
  await run;
  await waiting;
  expect(other.isLeader).toBe(true);
  expect((await world.lease())?.spec).toMatchObject({ holderIdentity: "second", leaseTransitions: 1 });
  const order = world.proxy.requests.filter((request) => request.method !== "GET");
  // A renewal may come between the last write and the release.
  const afterwards = order.slice(order.findLastIndex(isCreate) + 1);
  expect(order.filter(isCreate)).toHaveLength(1);
  expect(afterwards.length).toBeGreaterThan(0);
  expect(afterwards.every((request) => isLeaseWrite(request) && request.method === "PUT")).toBe(true);
  await expect(world.write("after")).rejects.toMatchObject({ code: "FENCED" });
});

test("without a release, the next elector leads only after the record is unchanged for a lease duration", async () => {
  const clock = createFakeClock();
  await using world = await electedWriter(server, { ...LASTING, leaseDurationMs: LEASE_TIMINGS.leaseDurationMs });
  const second = await world.another();
  await world.elector.acquire(world.signal);
  const other = electorIn(world, { client: second.client, identity: "second", clock });
  const acquiring = other.acquire(world.signal);
  const tries = async (elapsedMs: number) => {
    for (let passed = 0; passed < elapsedMs; passed += 500) {
      await waitUntil("the elector to wait", () => clock.waiting > 0, DEADLINE);
      clock.advance(500);
    }
  };
  await tries(14_000);
  expect(other.isLeader).toBe(false);
  // A renewal restarts the wait, regardless of the two machines' clocks.
  const hold = new AbortController();
  const held = world.elector.hold(hold.signal);
  const before = (await world.lease())?.metadata.resourceVersion;
  await waitUntil("a renewal", async () => (await world.lease())?.metadata.resourceVersion !== before, DEADLINE);
  hold.abort();
  await held;
  await tries(14_000);
  expect(other.isLeader).toBe(false);
  const stop = new AbortController();
  const advancing = (async () => {
    for (let passed = 0; passed < 10_000 && !stop.signal.aborted; passed += 500) {
      await waitUntil("the elector to wait or lead", () => clock.waiting > 0 || other.isLeader, DEADLINE);
      clock.advance(500);
    }
  })();
  await acquiring;
  stop.abort();
  await advancing;
  expect(other.isLeader).toBe(true);
  expect((await world.lease())?.spec).toMatchObject({ holderIdentity: "second", leaseTransitions: 1 });
});

test("only one of ten that start together leads", async () => {
  await using world = await proxiedNamespace(server);
  const racers = await Promise.all(
    Array.from({ length: 10 }, async (_unused, index) => {
      const { proxy, client } = await world.another();
      return { proxy, elector: electorIn(world, { client, identity: `racer-${index}`, timings: LASTING }) };
    }),
  );
  const stop = new AbortController();
  const acquiring = racers.map(({ elector }) => elector.acquire(stop.signal));
  const leaders = () => racers.filter(({ elector }) => elector.isLeader);
  // Read, lose the race, read the reason, read again: an elector that has made four requests has certainly lost.
  const decided = () => racers.every(({ elector, proxy }) => elector.isLeader || proxy.requests.length >= 4);
  await waitUntil("the race to be decided", decided, DEADLINE);
  expect(leaders()).toHaveLength(1);
  stop.abort();
  await Promise.all(acquiring);
});
