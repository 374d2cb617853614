import { Readable } from "node:stream";
import { expect, test } from "vitest";
import type { ExportBatch } from "../../../archive/services/export-service.ts";
import { jsonLines } from "./json-lines.ts";

const ROW = {
  kind: "link",
  collection: "web",
  url: "a",
  timestamp: "1",
  relation: "page",
  target: "b",
  text: null,
} as const;

function written(batches: AsyncIterable<ExportBatch>) {
  const state = { isBroken: false };
  const lines = jsonLines(batches, {
    requestedRows: Number.POSITIVE_INFINITY,
    allowedRows: 2,
    shortfalls: [],
    describe: String,
    breakOff: () => {
      state.isBroken = true;
    },
  });
  const end = async () => ({
    ...(JSON.parse(String((await Readable.from(lines).toArray()).at(-1))) as object),
    ...state,
  });
  return { lines, end };
}

async function* source(...steps: readonly (ExportBatch | Error)[]): AsyncGenerator<ExportBatch, void> {
  for (const step of steps) {
    if (step instanceof Error) throw step;
    yield step;
  }
}

test("exactly as many rows as allowed are complete", async () => {
  const { end } = written(source({ rows: [ROW, ROW] }, { rows: [] }));
  expect(await end()).toEqual({ kind: "end", complete: true, rows: 2, problems: [], isBroken: false });
});

test.each([
  ["failed", new Error("the bucket is gone")],
  ["search-cut", { rows: [], lacksMatches: true }],
  ["limit", { rows: [ROW, ROW] }],
])("%s is named in the last line, and breaks off the transfer", async (code, step) => {
  const { end } = written(source({ rows: [ROW] }, step));
  expect(await end()).toMatchObject({ complete: false, problems: [{ code }], isBroken: true });
});

test("matches by stems during an upgrade are named in the last line, and the transfer succeeds", async () => {
  const { end } = written(source({ rows: [], isInexact: true }, { rows: [ROW] }));
  expect(await end()).toMatchObject({ complete: false, rows: 1, problems: [{ code: "indexing" }], isBroken: false });
});

test("a failure before the first row is thrown", async () => {
  await expect(written(source({ rows: [] }, new Error("early"))).end()).rejects.toThrow("early");
});

test("nothing is read ahead, and the source is closed when the reader leaves", async () => {
  const steps: string[] = [];
  const { lines } = written(
    (async function* () {
      try {
        for (;;) {
          steps.push("read");
          yield { rows: [ROW] };
        }
      } finally {
        steps.push("closed");
      }
    })(),
  );
  await lines.next();
  await lines.return();
  expect(steps).toEqual(["read", "closed"]);
});
