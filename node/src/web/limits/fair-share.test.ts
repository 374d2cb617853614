import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import { FairShare } from "./fair-share.ts";

const forever = new AbortController().signal;

/** Records in `begun` whose requests have started; `end` finishes them. */
function shared({ total = 4, perGroup = 3, waiting = 100 } = {}) {
  const share = new FairShare({ total, perGroup, waiting });
  const begun: string[] = [];
  const ends: (() => void)[] = [];
  const ask = async (address: string, signal = forever): Promise<boolean> => {
    const end = await share.take(address, signal);
    if (end === undefined) return false;
    begun.push(address);
    ends.push(end);
    return true;
  };
  return { begun, ask, end: (which: number) => ends[which]?.() };
}

test("a free slot goes to the network with the fewest, however many requests another one sent before", async () => {
  const { begun, ask, end } = shared();
  for (let sent = 0; sent < 20; sent += 1) void ask("10.1.0.1");
  void ask("10.2.0.1");
  await setImmediate();
  expect(begun).toEqual(["10.1.0.1", "10.1.0.1", "10.1.0.1", "10.2.0.1"]);
  void ask("10.2.0.1");
  void ask("10.3.0.1");
  for (const ended of [0, 1, 2]) {
    end(ended);
    await setImmediate();
  }
  expect(begun.slice(4)).toEqual(["10.3.0.1", "10.1.0.1", "10.2.0.1"]);
});

test("a slot is released once, and every queued request eventually gets one", async () => {
  const { begun, ask, end } = shared({ total: 1, perGroup: 1 });
  for (let sent = 0; sent < 5; sent += 1) void ask("10.1.0.1");
  for (let ended = 0; ended < 5; ended += 1) {
    await setImmediate();
    expect(begun).toHaveLength(ended + 1);
    end(ended);
    end(ended);
  }
  expect(await ask("10.1.0.1")).toBe(true);
});

test("an aborted request leaves the queue, and a network with a full queue is rejected", async () => {
  const { begun, ask, end } = shared({ total: 1, perGroup: 1, waiting: 1 });
  await ask("10.1.0.1");
  const client = new AbortController();
  const gone = ask("10.1.0.2", client.signal);
  expect(await ask("10.1.0.3")).toBe(false);
  client.abort(new Error("gone"));
  await expect(gone).rejects.toThrow("gone");
  void ask("10.1.0.4");
  end(0);
  await setImmediate();
  expect(begun).toEqual(["10.1.0.1", "10.1.0.4"]);
});

test("a network whose only request was aborted keeps no priority", async () => {
  const { begun, ask, end } = shared({ total: 1, perGroup: 1 });
  await ask("10.1.0.1");
  const client = new AbortController();
  const gone = ask("10.2.0.1", client.signal);
  client.abort(new Error("gone"));
  await expect(gone).rejects.toThrow("gone");
  void ask("10.3.0.1");
  void ask("10.2.0.1");
  end(0);
  await setImmediate();
  expect(begun).toEqual(["10.1.0.1", "10.3.0.1"]);
});

test("a full queue refuses the newest request of the network with the most", async () => {
  const { ask, end } = shared({ total: 1, perGroup: 1, waiting: 2 });
  const asked = ["10.1.0.1", "10.1.0.2", "10.1.0.3", "10.2.0.1", "10.3.0.1"].map((address) => ask(address));
  for (const ended of [0, 1]) {
    await setImmediate();
    end(ended);
  }
  expect(await Promise.all(asked)).toEqual([true, true, false, true, false]);
});
