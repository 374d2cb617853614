import { expect, test } from "vitest";
import { RewrittenBodies } from "./rewritten-bodies.ts";

const MIB = 1024 ** 2;

function keptOf(count: number, part: Uint8Array): number {
  const bodies = new RewrittenBodies();
  const keys = Array.from({ length: count }, (_, index) => String(index));
  for (const key of keys) bodies.set(key, { parts: [part], contentType: "text/html" });
  const kept = keys.filter((key) => bodies.get(key) !== undefined);
  bodies.clear();
  return kept.length;
}

test("the cache is bounded, and the shared script does not count", () => {
  expect(keptOf(100, new Uint8Array(MIB))).toBe(31);
  expect(keptOf(1, new Uint8Array(5 * MIB))).toBe(0);
  expect(keptOf(100, new Uint8Array(new SharedArrayBuffer(MIB)))).toBe(100);
});
