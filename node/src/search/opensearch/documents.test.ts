import { expect, test } from "vitest";
import type { LedgerDocument } from "../index/ledger.ts";
import { bulkLines } from "./documents.ts";

function updateOf(...captures: readonly (readonly [year: number, digest: string, isRevisit: boolean])[]): unknown {
  const sightings = captures.map(([year, digest, isRevisit]) => ({
    ...{ timestamp: Number(`${year}0101000000`), file: "file" },
    ...{ digest, isRevisit, isCapture: true },
  }));
  const document: LedgerDocument = {
    spelling: 0,
    ...{
      arrival: 1,
      firstFile: 1,
      page: 1,
      collection: "web",
      urlkey: "org,example)/",
      url: "https://example.org/",
      tie: 0,
    },
    ...{ class: "page", isRepeat: false, sightings, original: undefined, json: undefined },
  };
  return JSON.parse(bulkLines({ rev: 1, doc: 1, document }).toString().split("\n")[1] ?? "");
}

test("released programs get the times of a revisit's payload, but not those of another payload with the same text", () => {
  expect(updateOf([2018, "a", false], [2020, "a", true])).toMatchObject({
    doc: { keys: ["org,example)/", " payload 20180101000000"], payload_times: [] },
  });
  expect(updateOf([2018, "a", false], [2020, "a", true], [2022, "b", false])).toMatchObject({
    doc: { keys: ["org,example)/", " payload mixed"], payload_times: [20_180_101_000_000, 20_220_101_000_000] },
  });
});
