import { setImmediate } from "node:timers/promises";
import { expect, test } from "vitest";
import type { StoredCapture } from "../archive/catalog/stored-capture.ts";
import { type LossDeps, previewLoss } from "./loss-preview.ts";

const CAPTURE = {
  ...{ urlkey: "org,example)/", url: "http://example.org/", timestamp: "20200101000000", type: "response" },
  ...{ digest: "-", hash: "a", place: { offset: 0, length: 1, skip: 0 } },
} as StoredCapture;
const change = { before: { name: "web", cutoff: undefined }, after: { name: "web", cutoff: "20100101000000" } };

/** A catalog that never ends. */
const endless: LossDeps = {
  captures: {
    async *scan(_collection, _range, signal) {
      for (;;) yield await setImmediate([CAPTURE], { signal });
    },
    read: (_name, _input, signal) => setImmediate({ ids: [], next: {} } as never, { signal }),
  },
  open: () => Promise.reject(new Error("not reached")),
  limitMs: 200,
};

test("both counts end at the time limit, and say that they are incomplete", async () => {
  const loss = await previewLoss(endless, change, new AbortController().signal);
  expect(loss).toMatchObject({ captures: 1, isCut: true, revisits: 0, areRevisitsCut: true });
});

test("a caller who has left gets no result", async () => {
  await expect(previewLoss(endless, change, AbortSignal.abort())).rejects.toThrow();
});
