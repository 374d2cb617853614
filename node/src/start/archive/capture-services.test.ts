import { expect, test } from "vitest";
import { captureOf, memoryCaptures } from "../../../../test/testkit/components/memory-captures.ts";
import { hiddenKeys } from "../../../../test/testkit/search/hidden-keys.ts";
import type { CaptureIndex } from "../../archive/catalog/capture-index.ts";
import type { CaptureTimesInput } from "../../archive/catalog/capture-times.ts";
import { hiddenCaptures, hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import { captureServices } from "./capture-services.ts";

const URL = "http://example.com/";
const CAPTURES = ["20190101000000", "20200101000000", "20210101000000"].map((timestamp) =>
  captureOf({ urlkey: "com,example)/", timestamp }),
);
const TIMES = CAPTURES.map(({ timestamp }) => Number(timestamp));
const read = async (name: string, { keys, limit }: CaptureTimesInput) =>
  name === "allTimes"
    ? Float64Array.from(TIMES)
    : keys.map(([, after]) => TIMES.filter((time) => time > after).slice(0, limit));

test.each([
  ["under embargo", { cutoff: "20200601000000" }, ["20190101000000", "20200101000000"]],
  ["unaffected", { cutoff: undefined, hidings: [hidingOf(hiddenKeys("org,"))] }, TIMES.map(String)],
  [
    "withdrawn for a year",
    { cutoff: undefined, hidings: [hidingOf(hiddenCaptures({ address: URL, from: "2020", to: "2020" }))] },
    ["20190101000000", "20210101000000"],
  ],
  ["excluded", { cutoff: undefined, hidings: [hidingOf(hiddenKeys("com,example)/"))] }, []],
])(
  "captures that are %s are listed only if they are visible, in their collection and in all",
  async (_why, rules, shown) => {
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
      const times = await captureLists.times(view, URL, 10, AbortSignal.timeout(10_000));
      expect(Array.from(times, String)).toEqual(shown);
    }
    const asked = ["20180101000000", ...TIMES.map(String)].map((timestamp) => ({ url: URL, timestamp }));
    const exact = await captureLists.shownAt("web", asked, AbortSignal.timeout(10_000));
    expect(exact.map(({ timestamp }) => timestamp)).toEqual(shown);
  },
);

test.each([
  ["http://example.com/?page=1", 0],
  ["http://example.com/?page=2", 1],
])("a POST that is asked for by its key is hidden with its URL: %s is withdrawn", async (address, shown) => {
  const [query, timestamp] = ["?__wb_method=post&name=ann&page=1", "20190101000000"];
  const post = captureOf({ urlkey: `com,example)/${query}`, timestamp, url: `${URL}?page=1`, method: "POST" });
  const { captureLists } = captureServices(
    {
      index: { ...memoryCaptures([post]), read } as unknown as CaptureIndex,
      integrity: { open: () => Promise.reject(new Error("not read")), suspect: () => {}, damaged: new Set() },
    },
    (name) => ({ name, cutoff: undefined, hidings: [hidingOf(hiddenCaptures({ address }))] }),
  );
  const [url, { signal }] = [URL + query, new AbortController()];
  expect(await captureLists.shownAt("web", [{ url, timestamp }], signal)).toHaveLength(shown);
  expect((await captureLists.shownOf("web", [url], signal)).size).toBe(shown);
});
