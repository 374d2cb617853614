import { expect, test } from "vitest";
import { TransferSlots } from "./transfer-slots.ts";

const never = () => new AbortController().signal;

function setUp() {
  const slots = new TransferSlots();
  const begun: string[] = [];
  const take = (peer: string, name: string, signal = never()) =>
    slots
      .take(
        [
          { name: "all", limit: 3 },
          { name: peer, limit: 2 },
        ],
        signal,
      )
      .then((slot) => {
        begun.push(name);
        return slot;
      });
  return { begun, take };
}

test("one peer's files wait for each other, and another peer's pass them; the limit overall holds", async () => {
  const { begun, take } = setUp();
  const [first] = await Promise.all([take("a", "a1"), take("a", "a2")]);
  const third = take("a", "a3");
  await take("b", "b1");
  const fourth = take("b", "b2");
  await Promise.resolve();
  expect(begun).toEqual(["a1", "a2", "b1"]);
  first[Symbol.dispose]();
  (await third)[Symbol.dispose]();
  await fourth;
  expect(begun).toEqual(["a1", "a2", "b1", "a3", "b2"]);
});

test("an aborted waiter takes no slot", async () => {
  const { begun, take } = setUp();
  const [first] = await Promise.all([take("a", "a1"), take("a", "a2")]);
  const giving = new AbortController();
  const given = take("a", "given", giving.signal);
  const next = take("a", "next");
  giving.abort(new Error("gone"));
  // Synchronously, before the aborted waiter has noticed it.
  first[Symbol.dispose]();
  await expect(given).rejects.toThrow("gone");
  await next;
  expect(begun).toEqual(["a1", "a2", "next"]);
});

test("a free slot goes to the group with the fewest running transfers, not the one with the most waiting", async () => {
  const { begun, take } = setUp();
  const [, second, third] = await Promise.all([take("a", "a1"), take("b", "b1"), take("b", "b2")]);
  const later = [take("a", "a2"), take("c", "c1")];
  second?.[Symbol.dispose]();
  await later[1];
  third?.[Symbol.dispose]();
  await later[0];
  expect(begun).toEqual(["a1", "b1", "b2", "c1", "a2"]);
});
