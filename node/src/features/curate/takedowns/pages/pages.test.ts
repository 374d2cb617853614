import { expect, test } from "vitest";
import { withdrawnPagesPage } from "./pages.ts";

test("the list shows a hundred withdrawals at a time, and its last page beyond the end", () => {
  const withdrawn = Array.from({ length: 250 }, (_none, at) => ({
    id: String(at),
    collection: "web",
    address: `example.org/${at}`,
    reason: "asked",
    by: "archive" as const,
    tellReaders: true,
    author: "",
    withdrawnAt: "2026-01-01T00:00:00Z",
  }));
  const typed = { address: "", from: "", to: "" };
  const fixed = { collection: "web", typed, preview: undefined, refusal: undefined, hidden: undefined, stillIn: [] };
  const shown = (pageNumber: number) => {
    const text = withdrawnPagesPage({ ...fixed, withdrawn, pageNumber, mayAskPeers: false, formToken: "" }, "en");
    const ids = [...text.matchAll(/name="id" value="(\d+)"/g)].map(([, id]) => id);
    return [ids[0], ids.length, text.includes('rel="prev"'), text.includes('rel="next"')];
  };
  expect([1, 2, 9].map(shown)).toEqual([
    ["0", 100, false, true],
    ["100", 100, true, true],
    ["200", 50, true, false],
  ]);
});
