import { expect, test } from "vitest";
import { hiddenKeys } from "../../../../test/testkit/hidden-keys.ts";
import { captureOf, memoryCaptures } from "../../../../test/testkit/memory-captures.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import { hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import { captureServices } from "./capture-services.ts";

const URL = "http://example.com/";
const CAPTURES = ["20190101000000", "20200101000000", "20210101000000"].map((timestamp) =>
  captureOf({ urlkey: "com,example)/", timestamp }),
);
const read = async () => Float64Array.from(CAPTURES, ({ timestamp }) => Number(timestamp));

test.each([
  ["under embargo", { cutoff: "20200601000000" }, ["20190101000000", "20200101000000"]],
  ["excluded", { cutoff: undefined, hidings: [hidingOf(hiddenKeys("com,example)/"))] }, []],
])("captures that are %s are in no list, of their collection or of all", async (_why, rules, shown) => {
  const { captureLists } = captureServices(
    {
      index: { ...memoryCaptures(CAPTURES), read } as unknown as CaptureIndex,
      integrity: { open: () => Promise.reject(new Error("not read")), suspect: () => {}, damaged: new Set() },
    },
    (name) => ({ name, ...rules }),
  );
  for (const name of ["web", "memento"]) {
    const view = { name, collections: ["web"], audience: undefined };
    const found = await captureLists.list(view, URL, { from: undefined, limit: 10 }, AbortSignal.timeout(10_000));
    expect(found.map(({ timestamp }) => timestamp)).toEqual(shown);
    expect(await captureLists.times(view, URL, 10, AbortSignal.timeout(10_000))).toEqual(shown);
  }
});
