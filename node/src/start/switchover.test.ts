import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { aborted } from "../platform/lifecycle/unless-aborted.ts";
import type { Role } from "./role.ts";
import type { Node } from "./running-node.ts";
import { DelayedStop } from "./switchover.ts";

test("a former primary that is told to stop stays while the new one fetches its ledger", async () => {
  const requested = new AbortController();
  using stop = new DelayedStop(requested.signal, 60_000, { info: () => {}, warn: () => {} });
  const role = { member: "replica", assigned: { current: () => ({ state: "Active" }) } } as unknown as Role;
  const ledger = { isWanted: true };
  stop.created(role, { ledger } as Node);
  stop.serves(role, new AbortController().signal);
  requested.abort();
  await delay(0);
  expect(stop.signal.aborted).toBe(false);
  ledger.isWanted = false;
  await aborted(stop.signal);
});
