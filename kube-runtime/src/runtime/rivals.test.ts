import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/fake-clock.ts";
import { waitUntil } from "../../../test/testkit/wait-until.ts";
import { KubeError } from "../client/api-errors.ts";
import { LeadershipLostError } from "./leader-election.ts";
import type { Lease } from "./lease.ts";
import { withScope } from "./lease-scope.ts";
import { SILENT } from "./log.ts";
import { Rivals } from "./rivals.ts";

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
  const counted = (rivals: number, left: number) => {
    count = rivals;
    leftCount = left;
  };
  const own = { namespace: "ours", name: "archive-operator", watched: [] };
  const options = { client: { request }, clock, log: SILENT, ...own, counted };
  return {
    clock,
    leases,
    rivals: new Rivals(options),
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

test("alone, an operator begins at once, and so does one that may not look", async () => {
  const { rivals, refuse, count } = world();
  await rivals.untilNone(new AbortController().signal);
  refuse();
  await rivals.untilNone(new AbortController().signal);
  expect([count(), rivals.problem]).toEqual([0, undefined]);
});

test("a second installation stands by, reports why, and starts when the first is permanently gone", async () => {
  const { leases, rivals, until, count } = world();
  leases.set("theirs", { acquireTime: "2026-01-01", leads: true });
  let begun = false;
  const waiting = rivals.untilNone(new AbortController().signal).then(() => {
    begun = true;
  });
  await until("the first one to be noticed", () => rivals.problem !== undefined);
  expect(rivals.problem).toContain("leads from namespace theirs");
  expect([begun, count()]).toEqual([false, 1]);
  leases.set("theirs", { acquireTime: "2026-01-01", leads: false });
  await until("the second to begin", () => begun);
  await waiting;
  expect([rivals.problem, count()]).toEqual([undefined, 0]);
});

test("neither a leader change in the first installation nor a short API outage starts the second", async () => {
  const { leases, rivals, refuse, until, looks } = world();
  const first = { acquireTime: "2026-01-01", leads: true };
  leases.set("theirs", first);
  let begun = false;
  void rivals.untilNone(new AbortController().signal).then(() => {
    begun = true;
  });
  const looksAgain = async () => {
    const before = looks();
    await until("two more looks", () => begun || looks() >= before + 2);
    expect(begun).toBe(false);
  };
  await until("the first one to be noticed", () => rivals.problem !== undefined);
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
  const { clock, leases, rivals, until } = world();
  leases.set("theirs", { acquireTime: "2026-01-01", leads: false });
  let begun = false;
  const startedMs = clock.monotonicMs();
  void rivals.untilNone(new AbortController().signal).then(() => {
    begun = true;
  });
  await until("it to begin", () => begun);
  expect(clock.monotonicMs() - startedMs).toBeLessThan(15_000);
});

test("of two that lead the younger one ends, and the elder one counts it", async () => {
  const { leases, rivals, until, count } = world();
  leases.set("ours", { acquireTime: "2026-01-02", leads: true });
  leases.set("younger", { acquireTime: "2026-01-03", leads: true });
  let ended: unknown;
  void rivals.yieldToElder(new AbortController().signal).catch((error: unknown) => {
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
  const { leases, rivals, until, count } = world();
  const told: string[] = [];
  rivals.leftChanged.listen(() => told.push([...rivals.left.keys()].join()));
  const limited = { acquireTime: "2026-01-01", leads: true, watched: ["a", "b"] };
  leases.set("theirs", limited);
  await rivals.untilNone(new AbortController().signal);
  const shown = () => Object.fromEntries(rivals.left);
  expect([shown(), count()]).toEqual([{ a: "theirs", b: "theirs" }, 0]);
  const stop = new AbortController();
  const leading = rivals.yieldToElder(stop.signal);
  leases.set("theirs", { ...limited, watched: ["b"] });
  await until("a to come back", () => !rivals.left.has("a"));
  expect(shown()).toEqual({ b: "theirs" });
  leases.set("theirs", { ...limited, leads: false });
  await until("b to come back", () => rivals.left.size === 0);
  expect(told).toEqual(["a,b", "b", "a,b", ""]);
  stop.abort();
  await leading;
});

test("a failed check takes no namespace from one that is limited to it", async () => {
  const { leases, rivals, refuse, until, looks } = world();
  leases.set("theirs", { acquireTime: "2026-01-01", leads: true, watched: ["a"] });
  const stop = new AbortController();
  const leading = rivals.yieldToElder(stop.signal);
  await until("it to be seen leading", () => looks() >= 3);
  refuse();
  const before = looks();
  await until("a failed check", () => looks() > before);
  refuse(false);
  await until("another look", () => !rivals.left.has("a") || looks() > before + 1);
  expect(Object.fromEntries(rivals.left)).toEqual({ a: "theirs" });
  stop.abort();
  await leading;
});

test("a namespace in which another one undoes our work is left for an hour", async () => {
  const { clock, rivals, until, leftCount } = world();
  const stop = new AbortController();
  const leading = rivals.yieldToElder(stop.signal);
  const startedMs = clock.monotonicMs();
  rivals.leave("a");
  expect([Object.fromEntries(rivals.left), leftCount()]).toEqual([{ a: "unknown" }, 1]);
  await until("it to be tried again", () => {
    if (rivals.left.size > 0) clock.advance(59_000);
    return rivals.left.size === 0;
  });
  expect(clock.monotonicMs() - startedMs).toBeGreaterThanOrEqual(3_600_000);
  stop.abort();
  await leading;
});
