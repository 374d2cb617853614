/** Reconciliation finds the difference of two sets, and its messages match those of another implementation. */
import { hash } from "node:crypto";
import * as fc from "fast-check";
import { nip77 } from "nostr-tools";
import { expect, test } from "vitest";
import { ID_BYTES, RECONCILE_LIMITS } from "../../../protocol/reconcile-message.ts";
import { ItemSet } from "./item-set.ts";
import { answer, firstMessage, processReply } from "./reconcile.ts";

type Item = readonly [time: number, id: string];
const MAX_BYTES = RECONCILE_LIMITS.messageBytes;

const setOf = (items: readonly Item[]): ItemSet =>
  ItemSet.of({
    times: Float64Array.from(items, ([time]) => time),
    ids: new Uint8Array(Buffer.from(items.map(([, id]) => id).join(""), "hex")),
  });
const idOf = (text: string): string => hash("sha256", text);
const hex = (bytes: Uint8Array | undefined): string | null =>
  bytes === undefined ? null : Buffer.from(bytes).toString("hex");

/** Exchanges messages until the initiator knows the difference. */
function reconcile(initiator: ItemSet, responder: ItemSet, maxBytes = MAX_BYTES) {
  const theirs: string[] = [];
  let ours = 0;
  let rounds = 0;
  for (let message: Uint8Array | undefined = firstMessage(initiator); message !== undefined; rounds += 1) {
    const result = processReply(initiator, answer(responder, message, maxBytes), maxBytes);
    theirs.push(...result.theirs);
    ours += result.ours;
    message = result.reply;
  }
  return { theirs: theirs.toSorted(), ours, rounds };
}

/** Timestamps that often coincide, on both sides of 2^32, and ids with common prefixes. */
const itemArbitrary = fc.record({
  time: fc.oneof(fc.integer({ min: 0, max: 3 }), fc.constantFrom(1_700_000_000, 2 ** 32 - 1, 2 ** 32, 2 ** 40 + 1)),
  id: fc.tuple(fc.constantFrom("00", "ff", "ab".repeat(20)), fc.uint8Array({ minLength: 2, maxLength: 2 })),
});
const sidesArbitrary = fc.array(
  fc.record({ item: itemArbitrary, side: fc.constantFrom("one", "other", "both", "both") }),
  { maxLength: 600, size: "max" },
);

test("whatever both hold, the initiator learns what only the other has, also in small messages", async () => {
  await fc.assert(
    fc.property(sidesArbitrary, fc.constantFrom(4_096, MAX_BYTES), (told, maxBytes) => {
      const sides = new Map<string, { readonly item: Item; readonly side: string }>();
      for (const { item, side } of told) {
        const id = (item.id[0] + Buffer.from(item.id[1]).toString("hex")).padEnd(ID_BYTES * 2, "0");
        sides.set(id, { item: [item.time, id], side });
      }
      const of = (without: string) => [...sides.values()].flatMap(({ item, side }) => (side === without ? [] : [item]));
      const only = (which: string) => [...sides].flatMap(([id, { side }]) => (side === which ? [id] : []));
      const found = reconcile(setOf(of("other")), setOf(of("one")), maxBytes);
      expect([...new Set(found.theirs)]).toEqual(only("other").toSorted());
      expect(found.ours).toBeGreaterThanOrEqual(only("one").length);
      // A full message ends with one range for all that remains, which can include ranges that were already settled.
      if (maxBytes === MAX_BYTES)
        expect(found).toMatchObject({ theirs: only("other").toSorted(), ours: only("one").length });
      expect(found.rounds).toBeLessThanOrEqual(RECONCILE_LIMITS.rounds);
    }),
    { numRuns: 60 },
  );
});

test("an updated set equals a rebuilt one", async () => {
  const items = Array.from({ length: 300 }, (_, at): Item => [at % 7, idOf(String(at))]);
  const some = fc.subarray(items);
  await fc.assert(
    fc.property(fc.array(fc.tuple(some, some, fc.nat(9)), { maxLength: 6 }), (steps) => {
      const changed = new ItemSet();
      let held = new Set<Item>();
      for (const [more, gone, chance] of steps) {
        if (chance === 0) changed.clear();
        changed.remove(new Set(gone.map(([, id]) => id)));
        const ids = new Uint8Array(Buffer.from(more.map(([, id]) => id).join(""), "hex"));
        changed.add({ times: Float64Array.from(more, ([time]) => time), ids });
        held = new Set([...(chance === 0 ? [] : [...held].filter((item) => !gone.includes(item))), ...more]);
        const anew = setOf([...held]);
        expect([changed.size, changed.fingerprint(0, changed.size)]).toEqual([
          held.size,
          anew.fingerprint(0, anew.size),
        ]);
        expect(firstMessage(changed)).toEqual(firstMessage(anew));
      }
    }),
    { numRuns: 30 },
  );
});

/** nostr-tools is the initiator. Its numbers are limited to 2^31, and so are the timestamps of this test. */
test.each([0, 1, 31, 32, 33, 5_000])("%i items: every message is the one that nostr-tools sends", (size) => {
  const both = Array.from({ length: size }, (_, at): Item => [1_600_000_000 + Math.floor(at / 3), idOf(`${at}`)]);
  const own = [...both, ...Array.from({ length: 40 }, (_, at): Item => [1_600_000_100 + at, idOf(`own ${at}`)])];
  const others = [...both, ...Array.from({ length: 300 }, (_, at): Item => [1_600_000_200 + at, idOf(`other ${at}`)])];
  const storage = new nip77.NegentropyStorageVector();
  for (const [time, id] of own) storage.insert(time, id);
  storage.seal();
  const maxBytes = 8_192;
  const reference = new nip77.Negentropy(storage, maxBytes);
  const initiator = setOf(own);
  const responder = setOf(others);
  let message: Uint8Array | undefined = firstMessage(initiator);
  expect(hex(message)).toBe(reference.initiate());
  const have: string[] = [];
  const need: string[] = [];
  const theirs: string[] = [];
  while (message !== undefined) {
    const told = answer(responder, message, maxBytes);
    expect(told.length).toBeLessThanOrEqual(maxBytes);
    const result = processReply(initiator, told, maxBytes);
    const expected = reference.reconcile(
      Buffer.from(told).toString("hex"),
      (id) => have.push(id),
      (id) => need.push(id),
    );
    expect(hex(result.reply)).toBe(expected);
    theirs.push(...result.theirs);
    message = result.reply;
  }
  expect([have.length, need.length]).toEqual([40, 300]);
  expect(theirs.toSorted()).toEqual(need.toSorted());
});

test("responses to fingerprints match those of nostr-tools", () => {
  const items = (name: string, size: number) =>
    Array.from({ length: size }, (_, at): Item => [1_600_000_000 + at, idOf(`${at < 900 ? "" : name}${at}`)]);
  const storage = new nip77.NegentropyStorageVector();
  for (const [time, id] of items("b", 1_200)) storage.insert(time, id);
  storage.seal();
  const message = firstMessage(setOf(items("a", 1_000)));
  const expected = new nip77.Negentropy(storage, MAX_BYTES).reconcile(Buffer.from(message).toString("hex"));
  expect(hex(answer(setOf(items("b", 1_200)), message, MAX_BYTES))).toBe(expected);
});

test("golden bytes: no item, one item beyond 2^32, and an answer to another version", () => {
  expect(hex(firstMessage(setOf([])))).toBe("6100000200");
  const one = setOf([[2 ** 33, "11".repeat(ID_BYTES)]]);
  expect(hex(firstMessage(one))).toBe(`6100000201${"11".repeat(ID_BYTES)}`);
  // Everything up to second 2^33 + 1 is skipped and the rest is requested: the bound is 2^33 + 2 as a varint.
  const asked = Uint8Array.from([0x61, 0xa0, 0x80, 0x80, 0x80, 0x02, 0, 0, 0, 0, 2, 0]);
  expect(hex(answer(one, asked, MAX_BYTES))).toBe("61a080808002000000000200");
  expect(hex(answer(one, Uint8Array.of(0x62), MAX_BYTES))).toBe("61");
});

test.each([
  ["nothing", []],
  ["another first byte", [0x51]],
  ["a number that does not end", [0x61, 0xff, 0xff]],
  ["a number beyond 2^53", [0x61, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f, 0, 0]],
  ["an id that is too long", [0x61, 1, 33, 0]],
  ["an unknown kind", [0x61, 0, 0, 3]],
  ["more ids than bytes", [0x61, 0, 0, 2, 0xff, 0x7f]],
  ["ranges out of order", [0x61, 9, 1, 5, 0, 1, 1, 4, 0]],
])("a message with %s is refused", (_, bytes) => {
  expect(() => answer(setOf([]), Uint8Array.from(bytes), MAX_BYTES)).toThrow(
    expect.objectContaining({ name: "ReconcileError", code: "BAD_MESSAGE" }) as Error,
  );
});
