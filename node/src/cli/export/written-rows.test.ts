import { expect, test } from "vitest";
import type { ExportRow } from "../../archive/services/export-service.ts";
import { WrittenRows } from "./written-rows.ts";

const capture = (page: number, file = "a"): ExportRow => ({
  kind: "capture",
  collection: "web",
  url: `http://a.example/${page}`,
  timestamp: "20200101000000",
  urlkey: `example,a)/${page}`,
  record: "response",
  method: "GET",
  status: 200,
  mime: null,
  digest: null,
  redirect: null,
  file,
  offset: 0,
  host: "a.example",
  length: 1,
  cursor: `20200101000000.00000000.1.example,a)/${page}`,
});
const ROWS = Array.from({ length: 3_000 }, (_none, page) => capture(page));

function reviewed(present: readonly ExportRow[]) {
  const written = new WrittenRows();
  for (const row of ROWS) written.add(row);
  const review = written.review(true);
  for (const row of present) review.confirm(row);
  return { isAllConfirmed: review.isAllConfirmed, rows: ROWS.flatMap((row) => review.corrected(row) ?? []) };
}

test("captures that arrived meanwhile change nothing", () => {
  expect(reviewed([capture(-1), ...ROWS])).toEqual({ isAllConfirmed: true, rows: ROWS });
});

test("a withdrawn capture is removed, and one that an erasure has moved gets its new file", () => {
  const present = ROWS.with(2_500, capture(2_500, "b")).toSpliced(7, 1);
  expect(reviewed(present)).toEqual({ isAllConfirmed: false, rows: present });
});
