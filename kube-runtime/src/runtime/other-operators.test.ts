import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import { waitUntil } from "../../../test/testkit/wait-until.ts";
import { KubeError } from "../client/api-errors.ts";
import { LeadershipLostError } from "./leader-election.ts";
import type { Lease } from "./lease.ts";
import { withScope } from "./lease-scope.ts";
import { SILENT } from "./log.ts";
import { OtherOperators } from "./other-operators.ts";

const DEADLINE = { deadlineMs: 20_000, everyMs: 1 };

/** Leases with the same name in several namespaces. Those with a leader are renewed on every read. */
function world() {
  const clock = createFakeClock();
  const leases = new Map<string, { acquireTime: string; leads: boolean; holder?: string; watched?: string[] }>();
  let looks = 0;
  let refused = false;
  const request = async () => {
    looks += 1;
    if (refused) throw new KubeError("FORBIDDEN", { verb: "list" } as never);
    const items = [...leases].map(([namespace, { acquireTime, leads, holder = "somebody", watched = [] }]) => ({
      metadata: withScope({ namespace, name: "archive-operator" }, watched),
      spec: { holderIdentity: holder, acquireTime, renewTime: leads ? `renewed ${looks}` : "once" },
    }));
    return { items: items as unknown as readonly Lease[] };
  };
  let count = -1;
  let leftCount = -1;
  const counted = (leaders: number, left: number) => {
    count = leaders;
    leftCount = left;
  };
  const own = { namespace: "ours", name: "archive-operator", watched: [] };
  const options = { client: { request }, clock, log: SILENT, ...own, counted };
  return {
    clock,
    leases,
    otherOperators: new OtherOperators(options),
    refuse: (isRefused = true) => {
      refused = isRefused;
    },
    looks: () => looks,
    count: () => count,
    leftCount: () => leftCount,
    /** Advances the clock in steps until the condition holds. */
    until: (what: string, is: () => boolean) =>
      waitUntil(
        what,
        async () => {
          if (is()) return true;
          clock.advance(1_000);
          return false;
        },
        DEADLINE,
      ),
  };
}

test("an operator starts immediately if it is alone or may not list Leases", async () => {
  const { otherOperators, refuse, count } = world();
  await otherOperators.untilNone(new AbortController().signal);
  refuse();
  await otherOperators.untilNone(new AbortController().signal);
  expect([count(), otherOperators.problem]).toEqual([0, undefined]);
});

test("a second installation stands by, reports why, and starts when the first is permanently gone", async () => {
  const { leases, otherOperators, until, count } = world();
  leases.set("theirs", { acquireTime: "2026-01-01", leads: true });
  let begun = false;
  const waiting = otherOperators.untilNone(new AbortController().signal).then(() => {
    begun = true;
  });
  await until("the first one to be noticed", () => otherOperators.problem !== undefined);
  expect(otherOperators.problem).toContain("leads from namespace theirs");
  expect([begun, count()]).toEqual([false, 1]);
  leases.set("theirs", { acquireTime: "2026-01-01", leads: false });
  await until("the second to begin", () => begun);
  await waiting;
  expect([otherOperators.problem, count()]).toEqual([undefined, 0]);
});

test("neither a leader change in the first installation nor a short API outage starts the second", async () => {
  const { leases, otherOperators, refuse, until, looks } = world();
  const first = { acquireTime: "2026-01-01", leads: true };
  leases.set("theirs", first);
  let begun = false;
  void otherOperators.untilNone(new AbortController().signal).then(() => {
    begun = true;
  });
  const looksAgain = async () => {
    const before = looks();
    await until("two more looks", () => begun || looks() >= before + 2);
    expect(begun).toBe(false);
  };
  await until("the first one to be noticed", () => otherOperators.problem !== undefined);
  leases.set("theirs", { ...first, leads: false, holder: "" });
  await looksAgain();
  leases.set("theirs", first);
  await looksAgain();
  refuse();
  await looksAgain();
  refuse(false);
  await looksAgain();
  leases.set("theirs", { ...first, leads: false, holder: "" });
  await until("the second to begin", () => begun);
});

test("a Lease left by a crashed operator does not block others for long", async () => {
  const { clock, leases, otherOperators, until } = world();
  leases.set("theirs", { acquireTime: "2026-01-01", leads: false });
  let begun = false;
  const startedMs = clock.monotonicMs();
  void otherOperators.untilNone(new AbortController().signal).then(() => {
    begun = true;
  });
  await until("it to begin", () => begun);
  expect(clock.monotonicMs() - startedMs).toBeLessThan(15_000);
});

test("of two that lead the younger one ends, and the elder one counts it", async () => {
  const { leases, otherOperators, until, count } = world();
  leases.set("ours", { acquireTime: "2026-01-02", leads: true });
  leases.set("younger", { acquireTime: "2026-01-03", leads: true });
  let ended: unknown;
  void otherOperators.yieldToEarlierLeader(new AbortController().signal).catch((error: unknown) => {
    ended = error;
  });
  await until("the younger to be counted", () => count() === 1);
  expect(ended).toBeUndefined();
  leases.set("elder", { acquireTime: "2026-01-01", leads: true });
  await until("us to end", () => ended !== undefined);
  expect(ended).toBeInstanceOf(LeadershipLostError);
  expect(String(ended)).toContain("namespace elder");
});

test("a namespace-limited installation blocks no other, and keeps its namespaces until it is permanently gone", async () => {
  const { leases, otherOperators, until, count } = world();
  const told: string[] = [];
  otherOperators.leftChanged.listen(() => told.push([...otherOperators.left.keys()].join()));
  const limited = { acquireTime: "2026-01-01", leads: true, watched: ["a", "b"] };
  leases.set("theirs", limited);
  await otherOperators.untilNone(new AbortController().signal);
  const shown = () => Object.fromEntries(otherOperators.left);
  expect([shown(), count()]).toEqual([{ a: "theirs", b: "theirs" }, 0]);
  const stop = new AbortController();
  const leading = otherOperators.yieldToEarlierLeader(stop.signal);
  leases.set("theirs", { ...limited, watched: ["b"] });
  await until("a to come back", () => !otherOperators.left.has("a"));
  expect(shown()).toEqual({ b: "theirs" });
  leases.set("theirs", { ...limited, leads: false });
  await until("b to come back", () => otherOperators.left.size === 0);
  expect(told).toEqual(["a,b", "b", "a,b", ""]);
  stop.abort();
  await leading;
});

test("a failed check takes no namespace from one that is limited to it", async () => {
  const { leases, otherOperators, refuse, until, looks } = world();
  leases.set("theirs", { acquireTime: "2026-01-01", leads: true, watched: ["a"] });
  const stop = new AbortController();
  const leading = otherOperators.yieldToEarlierLeader(stop.signal);
  await until("it to be seen leading", () => looks() >= 3);
  refuse();
  const before = looks();
  await until("a failed check", () => looks() > before);
  refuse(false);
  await until("another look", () => !otherOperators.left.has("a") || looks() > before + 1);
  expect(Object.fromEntries(otherOperators.left)).toEqual({ a: "theirs" });
  stop.abort();
  await leading;
});

test("a namespace in which another one undoes our work is left for an hour", async () => {
  const { clock, otherOperators, until, leftCount } = world();
  const stop = new AbortController();
  const leading = otherOperators.yieldToEarlierLeader(stop.signal);
  const startedMs = clock.monotonicMs();
  otherOperators.leave("a");
  expect([Object.fromEntries(otherOperators.left), leftCount()]).toEqual([{ a: "unknown" }, 1]);
  await until("it to be tried again", () => {
    if (otherOperators.left.size > 0) clock.advance(59_000);
    return otherOperators.left.size === 0;
  });
  expect(clock.monotonicMs() - startedMs).toBeGreaterThanOrEqual(3_600_000);
  stop.abort();
  await leading;
});
