import * as fc from "fast-check";
import { expect, test } from "vitest";
import { captureOf, memoryCaptures } from "../../../../test/testkit/components/memory-captures.ts";
import { hiddenKeys } from "../../../../test/testkit/search/hidden-keys.ts";
import type { AccessScope } from "../../archive/catalog/access.ts";
import type { CaptureRange, CaptureReader, StoredCapture } from "../../archive/catalog/stored-capture.ts";
import { hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import { joinCaptures, openScope } from "./joined-captures.ts";

const ALL: CaptureRange = {
  keyFrom: "",
  keyTo: "\uffff",
  timeFrom: undefined,
  timeTo: undefined,
  descending: false,
};
const signal = new AbortController().signal;

function archive(collections: Readonly<Record<string, readonly StoredCapture[]>>): CaptureReader {
  return { scan: (name, ...asked) => memoryCaptures(collections[name] ?? []).scan(name, ...asked) };
}

async function read(
  collections: Readonly<Record<string, readonly StoredCapture[]>>,
  range = ALL,
  scopes: readonly AccessScope[] = Object.keys(collections).map(openScope),
): Promise<readonly StoredCapture[]> {
  const found: StoredCapture[] = [];
  for await (const batch of joinCaptures(archive(collections), scopes).scan("all", range, signal)) found.push(...batch);
  return found;
}

const at = (urlkey: string, timestamp: string, offset = 0, hash = "a") =>
  captureOf({ urlkey, timestamp, hash, place: { offset, length: 1, skip: 0 } });

test("captures of several collections are merged in order, forwards and backwards", async () => {
  const capture = fc.record({ key: fc.constantFrom("a", "b", "c"), year: fc.integer({ min: 2000, max: 2009 }) });
  await fc.assert(
    fc.property(fc.array(fc.array(capture, { maxLength: 12 }), { maxLength: 4 }), async (contents) => {
      const collections = Object.fromEntries(
        contents.map((list, name) => [
          `c${name}`,
          list.map(({ key, year }, offset) => at(key, `${year}0101000000`, offset, `${name}`)),
        ]),
      );
      const orderOf = (captures: readonly StoredCapture[]) =>
        captures.map(({ urlkey, timestamp }) => `${urlkey} ${timestamp}`);
      const expected = orderOf(Object.values(collections).flat()).toSorted();
      expect(orderOf(await read(collections))).toEqual(expected);
      expect(orderOf(await read(collections, { ...ALL, descending: true }))).toEqual(expected.toReversed());
    }),
  );
});

test("a record in two collections is listed once, and two records of the same second are both listed", async () => {
  const first = at("a", "20200101000000", 0);
  const second = at("a", "20200101000000", 9);
  const found = await read({ one: [first], two: [first, second] });
  expect(found.map(({ collection, place }) => [collection, place.offset])).toEqual([
    ["one", 0],
    ["two", 9],
  ]);
});

test("each collection applies its own restrictions", async () => {
  const page = at("a", "20200101000000");
  const hidden = { name: "one", cutoff: undefined, hidings: [hidingOf(hiddenKeys("a"))] };
  expect(await read({ one: [page], two: [] }, ALL, [hidden, openScope("two")])).toEqual([]);
  const found = await read({ one: [page], two: [page] }, ALL, [hidden, openScope("two")]);
  expect(found.map(({ collection }) => collection)).toEqual(["two"]);
});
