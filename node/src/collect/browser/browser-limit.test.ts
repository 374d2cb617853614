import { expect, test } from "vitest";
import { BrowserLimit } from "./browser-limit.ts";

const DELAY_MS = 300_000;

function limitWith(offered: number) {
  const clock = { nowMs: 0 };
  const limit = new BrowserLimit(() => clock.nowMs);
  const offer = (count: number) => {
    const addresses = ["a:1", "b:1", "c:1"].slice(0, count);
    limit.offerPods({ addresses, maxPods: 3, crawlsPerPod: 2, scaleDownDelayMs: DELAY_MS, keys: "/keys" });
  };
  offer(offered);
  const wait = (crawls: number) => limit.setWaiting("crawls", Array<"background">(crawls).fill("background"));
  return { limit, clock, offer, wait };
}

test("work that waits asks for pods up to the maximum, and is woken when one is offered", async () => {
  const { limit, offer, wait } = limitWith(0);
  expect([await limit.canGetBrowser(), limit.demand()]).toEqual([true, { wanted: 0, held: 0 }]);
  expect(limit.tryAcquire("single-page")).toBeUndefined();
  const wantedBy = (crawls: number) => {
    wait(crawls);
    return limit.demand().wanted;
  };
  expect([1, 2, 3, 50].map(wantedBy)).toEqual([1, 1, 2, 3]);
  const hosts: unknown[] = [];
  limit.onChange(() => hosts.push(limit.tryAcquire("background")?.pod));
  offer(1);
  expect(hosts).toEqual([{ host: "a", port: 1, keys: "/keys", tabs: 3 }]);
});

test("browsers are spread over the pods, each of which keeps one for single pages", () => {
  const { limit, wait } = limitWith(2);
  wait(5);
  const hostOf = (work: "background" | "single-page") => limit.tryAcquire(work)?.pod?.host;
  expect(Array.from({ length: 5 }, () => hostOf("background"))).toEqual(["a", "b", "a", "b", undefined]);
  expect(Array.from({ length: 3 }, () => hostOf("single-page"))).toEqual(["a", "b", undefined]);
});

test("a pod is wanted until it has been idle for the delay, and held while it has a browser", () => {
  const { limit, clock, offer, wait } = limitWith(2);
  wait(3);
  const [first, second] = [limit.tryAcquire("background"), limit.tryAcquire("background")];
  wait(0);
  first?.release();
  clock.nowMs += 2 * DELAY_MS;
  offer(0);
  expect(limit.demand()).toEqual({ wanted: 2, held: 2 });
  second?.release();
  clock.nowMs += DELAY_MS - 1;
  expect(limit.demand()).toEqual({ wanted: 2, held: 0 });
  clock.nowMs += 1;
  expect(limit.demand()).toEqual({ wanted: 0, held: 0 });
});

test("a node that starts wants the pods that run, and little work leaves the later ones idle", () => {
  const { limit, clock } = limitWith(3);
  expect(limit.demand().wanted).toBe(3);
  expect([1, 2].map(() => limit.tryAcquire("background")?.pod?.host)).toEqual(["a", "a"]);
  clock.nowMs += DELAY_MS;
  expect(limit.demand()).toEqual({ wanted: 1, held: 3 });
});
