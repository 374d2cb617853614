import { expect, test } from "vitest";
import { recordSigner } from "../../../../test/testkit/federation/signed-records.ts";
import { SYSTEM_CLOCK } from "./clock.ts";
import { DepartureNotices, type DepartureNoticesParts } from "./departure-notices.ts";

test("before its deletion a node notifies all peers, and later only those that missed it", async () => {
  const called: string[] = [];
  const away = new Set(["b"]);
  const links: DepartureNoticesParts["links"] = {
    isConnected: () => false,
    json: async (nodeId) => {
      called.push(nodeId);
      if (away.has(nodeId)) throw new Error("away");
      return { status: 200, headers: {}, body: {} };
    },
  };
  const own = { leave: async () => recordSigner(0).record(1, { leaving: true }) };
  const notices = new DepartureNotices({ links, own, clock: SYSTEM_CLOCK, present: () => ["a", "b", "c"] });
  // A node that merely stops has no time to open connections.
  await notices.stopping();
  expect(called.splice(0)).toEqual([]);
  expect([await notices.depart(), called.splice(0)]).toEqual([{ peers: 3, told: 2 }, ["a", "b", "c"]]);
  away.clear();
  expect([await notices.depart(), called]).toEqual([{ peers: 3, told: 3 }, ["b"]]);
});
