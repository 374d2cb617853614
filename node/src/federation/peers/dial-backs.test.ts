import { expect, test } from "vitest";
import { DialBacks } from "./dial-backs.ts";

const MINUTE_MS = 60_000;

/** Dials these addresses as if an unknown peer had named them. */
function calls(atMs: { now: number }) {
  const dialBacks = new DialBacks(() => atMs.now);
  return (endpoint: string, address = "203.0.113.7") => {
    try {
      const call = dialBacks.begin("stranger", endpoint);
      call.onResolved([address]);
      return call;
    } catch (error) {
      expect(error).toMatchObject({ code: "UNPROVEN" });
      return undefined;
    }
  };
}

test("an unverified address is called once in ten minutes, then in twenty, whichever record lists it", () => {
  const at = { now: 0 };
  const call = calls(at);
  const called: number[] = [];
  for (; at.now < 90 * MINUTE_MS; at.now += MINUTE_MS / 4) {
    if (call("https://victim.example/federation") !== undefined) called.push(at.now / MINUTE_MS);
  }
  expect(called).toEqual([0, 10, 30, 70]);
});

test("of calls that begin at once for several nodes, one is made", () => {
  const dialBacks = new DialBacks(() => 0);
  const begun = [0, 1, 2].map(() => dialBacks.begin("stranger", "https://victim.example"));
  begun[0]?.onResolved(["203.0.113.7"]);
  for (const call of begun.slice(1))
    expect(() => call.onResolved(["203.0.113.7"])).toThrow("no node has been verified");
});

test("many names of one network get three calls a minute, and all addresses together twenty", () => {
  const call = calls({ now: 0 });
  const named = Array.from({ length: 50 }, (_none, at) => call(`https://a${at}.attacker.example`));
  expect(named.filter((one) => one !== undefined)).toHaveLength(3);
  const others = Array.from({ length: 50 }, (_none, at) => call(`https://b${at}.example`, `198.${at}.100.1`));
  expect(others.filter((one) => one !== undefined)).toHaveLength(17);
});

test("the endpoint of a node reached at a configured address is called without a limit", () => {
  const dialBacks = new DialBacks(() => 0);
  dialBacks.vouch("seed", "https://seed.example/federation");
  for (let times = 0; times < 30; times += 1)
    dialBacks.begin("seed", "https://seed.example").onResolved(["203.0.113.7"]);
  // Unknown peers that name the same address are subject to the usual limits.
  dialBacks.begin("stranger", "https://seed.example").onResolved(["203.0.113.7"]);
  expect(() => dialBacks.begin("another", "https://seed.example")).toThrow("no node has been verified");
  dialBacks.begin("stranger", "https://other.example").onResolved(["203.0.113.7"]);
  expect(() => dialBacks.begin("stranger", "https://other.example")).toThrow("no node has been verified");
});

test("successful calls are not counted: hundreds of nodes of one network are reached in sequence", () => {
  const call = calls({ now: 0 });
  for (let at = 0; at < 300; at += 1) {
    const dialBack = call(`https://archive-${at}.example`);
    expect(dialBack).toBeDefined();
    dialBack?.proven();
    // Further connections to a node's proven address are not checked again.
    dialBack?.onResolved(["198.51.100.1"]);
  }
});
