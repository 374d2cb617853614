import { expect, test } from "vitest";
import { limitUntrustedShare } from "./merge.ts";

const hit = (name: string, ...sources: string[]) => ({ name, sources });
const flood = Array.from({ length: 20 }, (_none, n) => hit(`flood ${n}`, "untrusted"));
const others = Array.from({ length: 8 }, (_none, n) => hit(`page ${n}`, "known"));
const untrusted = new Set(["untrusted", "other"]);

test("an untrusted archive takes at most two fifths of the first page while others have hits", () => {
  const shared = limitUntrustedShare([...flood, ...others], untrusted, 10);
  expect(shared.slice(0, 10).map(({ sources }) => sources[0])).toEqual([
    ...Array<string>(4).fill("untrusted"),
    ...Array<string>(6).fill("known"),
  ]);
  expect(shared).toHaveLength(28);
  expect(new Set(shared).size).toBe(28);
});

test("the order is unchanged for trusted archives, for pages with a second source, and when there are no other hits", () => {
  expect(limitUntrustedShare([...flood, ...others], new Set(), 10)).toEqual([...flood, ...others]);
  const confirmed = flood.map(({ name }) => hit(name, "other", "untrusted"));
  expect(limitUntrustedShare([...confirmed, ...others], untrusted, 10)).toEqual([...confirmed, ...others]);
  expect(limitUntrustedShare(flood, untrusted, 10)).toEqual(flood);
});
