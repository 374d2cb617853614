import { Readable } from "node:stream";
import { expect, test } from "vitest";
import type { CaptureRange, CaptureReader } from "../../../archive/catalog/stored-capture.ts";
import { selectedCaptures } from "./selected-captures.ts";
import { selectionOf, type TypedSelection } from "./selection.ts";

async function rangesRead(typed: TypedSelection): Promise<readonly string[]> {
  const ranges: CaptureRange[] = [];
  const index: CaptureReader = {
    async *scan(_collection, range) {
      ranges.push(range);
      yield [];
    },
  };
  await Readable.from(selectedCaptures(index, "web", selectionOf(typed), [], new AbortController().signal)).toArray();
  return ranges.flatMap(({ keyFrom, keyTo }) => (keyTo === undefined ? [] : `${keyFrom}..${keyTo.slice(0, -1)}`));
}

const RENDERED = ["urn:text:..urn:text:", "urn:textfinal:..urn:textfinal:"];

test("only the keys of a site, and those of rendered texts, are read", async () => {
  const site = ["org,a)..org,a)", "org,a,..org,a,", "org,a:..org,a:"];
  expect(await rangesRead({ site: "*.a.org" })).toEqual([...site, ...RENDERED]);
  expect(await rangesRead({ site: "a.org" })).toEqual(["org,a)/..org,a)/", ...RENDERED]);
});

test("no key before that of the cursor is read", async () => {
  const rest = ["org,a,b)/c..org,a,", "org,a:..org,a:", ...RENDERED];
  expect(await rangesRead({ site: "*.a.org", after: "20200101000000.00000000.1.org,a,b)/c" })).toEqual(rest);
});
