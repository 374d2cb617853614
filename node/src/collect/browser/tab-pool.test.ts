import { expect, test } from "vitest";
import type { BrowserPod } from "../../platform/config/env.ts";
import { MAX_TABS, type PoolsInUse, TabPool } from "./tab-pool.ts";

function poolOf(pools: PoolsInUse, pod?: BrowserPod) {
  const open = new Set<number>();
  let count = 0;
  const create = () => {
    const id = count++;
    open.add(id);
    return { id, close: async () => void open.delete(id) };
  };
  const pool = new TabPool({ create, pools, pod, maxTabs: MAX_TABS });
  /** Opens a page of each host at once. @returns their tabs */
  const visit = async (hosts: string) => {
    await using pages = new AsyncDisposableStack();
    return Array.from(hosts, (host) => pages.use(pool.take(host)).tab.id).join("");
  };
  return { pool, open, visit };
}

test("each host keeps its tab, and a fifth one gets the least busy", async () => {
  const { visit } = poolOf(new Map());
  expect(await visit("aaa")).toBe("000");
  expect(await visit("baabcde")).toBe("1001232");
});

test("the crawls of one pod divide its tabs", async () => {
  const pools: PoolsInUse = new Map();
  const [first, second] = [poolOf(pools), poolOf(pools)];
  expect(await poolOf(pools, { host: "pod", port: 1, keys: "", tabs: 2 }).visit("abcd")).toBe("0101");
  expect(await first.visit("abcd")).toBe("0123");
  expect(await second.visit("abcd")).toBe("0101");
  await first.visit("a");
  expect(first.open.size).toBe(2);
  await second.pool.close();
  await first.visit("wxyz");
  expect([first.open.size, second.open.size]).toEqual([4, 0]);
});
