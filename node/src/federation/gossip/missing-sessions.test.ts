import { expect, test } from "vitest";
import { MissingSessions } from "./missing-sessions.ts";

test("200 peers are tried within four periods, and again only after a session has ended", () => {
  const peers = Array.from({ length: 200 }, (_none, n) => `peer-${n}`);
  const connected = new Set<string>();
  const sessions = new MissingSessions();
  const due = () => sessions.due(peers, (nodeId) => connected.has(nodeId));
  expect([due(), due(), due(), due()].flat()).toEqual(peers);
  connected.add("peer-7");
  expect(due()).toEqual([]);
  connected.clear();
  expect(due()).toEqual(["peer-7"]);
});
