/** A reconcile counts as self-triggered only if nothing else triggered it too. */
import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import { OwnWrites } from "../client/own-writes.ts";
import { HotLoopBreaker, WakeCauses } from "./hot-loop.ts";

const object = (resourceVersion: string, uid = "u") => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "a", uid, resourceVersion },
});

function setUp(...own: string[]) {
  const writes = new OwnWrites();
  for (const version of own) writes.note(object(version));
  return { writes, causes: new WakeCauses(writes) };
}

test("versions that our writes returned are our own doing", () => {
  const { causes } = setUp("1", "2");
  causes.woken("k", object("1"), false);
  causes.woken("k", object("2"), false);
  expect(causes.take("k")).toBe("own-writes");
});

test("an event that overtook the response to its write still counts as our own", () => {
  const { writes, causes } = setUp();
  causes.woken("k", object("1"), false);
  writes.note(object("1"));
  expect(causes.take("k")).toBe("own-writes");
});

test.each([
  ["another version", object("9"), false],
  ["the same version of another object", object("1", "other"), false],
  ["a deletion", object("1"), true],
])("%s among them counts as a change by others", (_name, change, gone) => {
  const { causes } = setUp("1");
  causes.woken("k", object("1"), false);
  causes.woken("k", change, gone);
  expect(causes.take("k")).toBe("others");
});

test("a key without changes, or whose changes were consumed, has an unknown cause", () => {
  const { causes } = setUp("1");
  expect(causes.take("k")).toBe("unknown");
  causes.woken("k", object("1"), false);
  causes.take("k");
  expect(causes.take("k")).toBe("unknown");
});

test("a flood of changes between two runs counts as changes by others", () => {
  const versions = Array.from({ length: 100 }, (_, index) => String(index));
  const { causes } = setUp(...versions);
  for (const version of versions) causes.woken("k", object(version), false);
  expect(causes.take("k")).toBe("others");
});

test("old writes are forgotten, so memory stays bounded", () => {
  const { writes } = setUp("first");
  expect(writes.has("u/first")).toBe(true);
  for (let index = 0; index < 20_000; index++) writes.note(object(`later-${index}`));
  expect(writes.has("u/first")).toBe(false);
  expect(writes.has("u/later-19999")).toBe(true);
});

test("a slow loop is detected, and stays throttled, while thousands of other keys come and go", () => {
  const clock = createFakeClock();
  const breaker = new HotLoopBreaker(clock);
  const runAfter = (delayMs: number) => {
    clock.advance(delayMs);
    for (let index = 0; index < 2_000; index++) breaker.ran(`${clock.monotonicMs()}/${index}`, "others", "");
    return breaker.ran("looping", "own-writes", "");
  };
  const verdicts = Array.from({ length: 20 }, () => runAfter(25_000));
  expect(verdicts.findIndex(({ hotLoop }) => hotLoop)).toBe(19);
  expect(runAfter(120_000).delayMs).toBeGreaterThan(0);
});
