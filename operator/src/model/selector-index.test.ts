/** The indexes find what a scan finds, and read only a few items. */
import { type LabelSelector, matchesLabels } from "@archivestream/kube-runtime/client/label-selector.ts";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { indexByLabels, indexBySelector } from "./selector-index.ts";

const key = fc.constantFrom("pool", "zone", "tier");
const value = fc.constantFrom("a", "b");
const labels = fc.dictionary(key, value);
const operator = fc.constantFrom("In", "NotIn", "Exists", "DoesNotExist");
const matchExpressions = fc.array(fc.record({ key, operator, values: fc.array(value) }), { maxLength: 1 });
const selector = fc.record({ matchLabels: labels, matchExpressions }, { requiredKeys: [] });

test("items by labels are those of a scan, in the same order", async () => {
  const find = indexByLabels((item: Record<string, string>) => item);
  await fc.assert(
    fc.property(fc.array(labels), selector, (items, wanted) => {
      expect(find(items, wanted)).toEqual(items.filter((item) => matchesLabels(wanted, item)));
    }),
  );
});

test("items by selector are those of a scan, in the same order", async () => {
  const find = indexBySelector((item: LabelSelector | undefined) => item);
  await fc.assert(
    fc.property(fc.array(fc.option(selector, { nil: undefined })), labels, (items, given) => {
      expect(find(items, given)).toEqual(items.filter((item) => item !== undefined && matchesLabels(item, given)));
    }),
  );
});

test("a lookup in an indexed list of a thousand reads a few items", () => {
  const items = Array.from({ length: 1_000 }, (_, index) => index);
  let reads = 0;
  const labelsOf = (index: number) => {
    reads += 1;
    return { team: "web", index: String(index) };
  };
  const byLabels = indexByLabels(labelsOf);
  const bySelector = indexBySelector((index: number) => ({ matchLabels: labelsOf(index) }));
  const wanted = labelsOf(7);
  const lookUp = () => [byLabels(items, { matchLabels: wanted }), bySelector(items, wanted)];
  lookUp();
  reads = 0;
  expect(lookUp()).toEqual([[7], [7]]);
  expect(reads).toBeLessThan(5);
});
