import { expect, test } from "vitest";
import type { CaptureReader, StoredCapture } from "../archive/catalog/stored-capture.ts";
import { preferringCopies } from "./prefer-copies.ts";

const COPY: StoredCapture = {
  ...{ urlkey: "org,example)/", url: "https://example.org/", timestamp: "20240102030405" },
  ...{ mime: "text/html", status: 200, digest: "-", type: "response", place: { offset: 0, length: 1, skip: 0 } },
  ...{ method: undefined, requestBody: undefined, redirect: undefined, hash: "copy", filename: "a.warc.gz" },
};
const INDEXED: StoredCapture = { ...COPY, hash: "index", original: "copy" };
const RANGE = { keyFrom: COPY.urlkey, keyTo: undefined, timeFrom: undefined, timeTo: undefined, descending: false };

async function filesOf(batches: readonly (readonly StoredCapture[])[], damaged = ""): Promise<readonly string[]> {
  const captures: CaptureReader = {
    async *scan() {
      yield* batches;
    },
  };
  const reader = preferringCopies(captures, { has: (hash) => hash === damaged });
  const found: string[] = [];
  for await (const batch of reader.scan("all", RANGE, new AbortController().signal)) {
    found.push(...batch.map(({ hash }) => hash));
  }
  return found;
}

test("a copy takes the place of an indexed capture, also from the next batch", async () => {
  expect(await filesOf([[INDEXED, COPY]])).toEqual(["copy"]);
  expect(await filesOf([[INDEXED], [COPY]])).toEqual(["copy"]);
});

test("a damaged copy or another capture does not", async () => {
  expect(await filesOf([[INDEXED], [COPY]], "copy")).toEqual(["index", "copy"]);
  expect(await filesOf([[INDEXED], [{ ...COPY, timestamp: "20250102030405" }]])).toEqual(["index", "copy"]);
});
