import { expect, test } from "vitest";
import type { ViewReader } from "../../../archive/reader.ts";
import { listAddresses } from "./listed-addresses.ts";

/** Has captures of one URL, and applies the limit of the request as the CDX service does. */
function viewWith(captures: number): ViewReader {
  const line = '{"urlkey":"a"}\n';
  const cdx = async (params: URLSearchParams) => ({
    lines: [line.repeat(Math.min(captures, Number(params.get("limit"))))],
  });
  return { cdx } as unknown as ViewReader;
}

test.each([
  [3, undefined],
  [100_001, 100_000],
])("a list over %i captures says whether it has read them all", async (captures, endsAfter) => {
  const choice = { isPagesOnly: false, offset: 0 };
  const list = await listAddresses(viewWith(captures), "example.org/*", choice, new AbortController().signal);
  expect(list.endsAfter).toBe(endsAfter);
});
