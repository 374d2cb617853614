/** A cached object replaces the last write response as soon as its version changes, in either direction. */
import { expect, test } from "vitest";
import { createFakeClock } from "../../../test/testkit/clocks/fake-clock.ts";
import { LastResponses } from "./last-responses.ts";

function setUp() {
  const clock = createFakeClock();
  const answers = new LastResponses<string>(clock);
  return {
    clock,
    answers,
    /** The API server responded with version `after` while the cache showed `before`. */
    answered: (id: string, before: string | undefined, after: string | undefined) =>
      answers.put(id, { version: after, cached: before, note: `note ${after}` }),
    shown: (id: string, cached: string | undefined) => answers.compare(id, cached).shown,
  };
}

test("an object without a recorded response must be compared", () => {
  const { shown } = setUp();
  expect(shown("a", undefined)).toBe("changed");
  expect(shown("a", "1")).toBe("changed");
});

test("a cache that still shows the version before our write is stale, and is trusted once it changes", () => {
  const { answered, shown } = setUp();
  answered("a", "1", "2");
  expect(shown("a", "1")).toBe("lagging");
  expect(shown("b", "1")).toBe("changed");
  expect(shown("a", "2")).toBe("same");
  expect(shown("a", "1")).toBe("changed"); // a cache that was refilled from an old list
});

test("a later version that hides ours ends the wait as well", () => {
  const { answered, shown } = setUp();
  answered("a", "1", "2");
  expect(shown("a", "3")).toBe("changed");
  expect(shown("a", "1")).toBe("changed");
});

test("a missing object is stale after a create, and a change once the object was seen", () => {
  const { answered, shown } = setUp();
  answered("a", undefined, "1");
  expect(shown("a", undefined)).toBe("lagging");
  expect(shown("a", "1")).toBe("same");
  expect(shown("a", undefined)).toBe("changed");
});

test("an object that was missing counts as changed when it appears", () => {
  const { answered, shown } = setUp();
  answered("a", undefined, undefined);
  expect(shown("a", undefined)).toBe("same");
  expect(shown("a", "9")).toBe("changed");
});

test("a write that changed nothing leaves nothing to wait for", () => {
  const { answered, shown } = setUp();
  answered("a", "1", "1");
  expect(shown("a", "1")).toBe("same");
});

test("a cache that does not change for five minutes is trusted", () => {
  const { clock, answered, shown } = setUp();
  answered("a", "1", "2");
  clock.advance(5 * 60_000 - 1);
  expect(shown("a", "1")).toBe("lagging");
  clock.advance(1);
  expect(shown("a", "1")).toBe("changed");
});

test("a note is kept until the next response, whatever the cache shows; a forgotten object must be compared", () => {
  const { answers, answered, shown } = setUp();
  answered("a", "1", "2");
  expect(answers.compare("a", "3").note).toBe("note 2");
  answered("a", "3", "4");
  expect(answers.compare("a", "4").note).toBe("note 4");
  answers.forget("a");
  expect(shown("a", "4")).toBe("changed");
});
