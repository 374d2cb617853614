import { TerminalError } from "@archivestream/kube-runtime/runtime/reconciler.ts";
import { expect, test } from "vitest";
import { NOW, RUNNING } from "../../../../test/testkit/operator/archive-node-status.ts";
import { requeueMs } from "./requeue.ts";
import type { Blocked } from "./status/blocked.ts";

function whileBlocked(reason: Blocked["reason"], rolloutMs: number | undefined, more = {}): number {
  const blocked = { reason, message: "refused", cause: undefined };
  const growth = { step: "none" } as const;
  return requeueMs(
    { observed: RUNNING, now: NOW, growth, blocked, contested: [], missingClaims: [], rolloutMs, ...more },
    {},
  );
}

test("the verification of a blocked archive is judged in time", () => {
  expect([whileBlocked("InvalidSpec", 5_000), whileBlocked("Forbidden", 5_000)]).toEqual([5_000, 5_000]);
  expect(whileBlocked("Forbidden", 600_000)).toBe(30_000);
  expect(() => whileBlocked("InvalidSpec", undefined)).toThrow(TerminalError);
});

test.each(["InvalidSpec", "Forbidden"] as const)("a failover begins in time despite %s", (reason) => {
  expect(whileBlocked(reason, undefined, { promotion: { recheckMs: 7_000 } })).toBe(7_000);
});

test.each(["InvalidSpec", "Forbidden"] as const)("a deferred status is written despite %s", (reason) => {
  expect(whileBlocked(reason, undefined, { statusMs: 800 })).toBe(800);
});
