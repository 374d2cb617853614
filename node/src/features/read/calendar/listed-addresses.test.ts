import { expect, test } from "vitest";
import { captureOf, memoryCaptures } from "../../../../../test/testkit/components/memory-captures.ts";
import type { ViewReader } from "../../../archive/reader.ts";
import { openScope } from "../../../replay/cdx-queries/joined-captures.ts";
import { createCdxService } from "../../../replay/cdx-queries/pywb/dialect.ts";
import { type ListPlace, listAddresses } from "./listed-addresses.ts";

/** Has captures of one URL, and applies the limit of the request as the CDX service does. */
function viewWith(captures: number): ViewReader {
  const line = '{"urlkey":"a"}\n';
  const cdxFrom = async (_key: string, params: URLSearchParams) => ({
    lines: [line.repeat(Math.min(captures, Number(params.get("limit"))))],
  });
  return { cdxFrom } as unknown as ViewReader;
}

test.each([
  [3, undefined],
  [100_001, 100_000],
])("a list over %i captures says whether it has read them all", async (captures, endsAfter) => {
  const choice = { isPagesOnly: false, start: "", offset: 0 };
  const list = await listAddresses(viewWith(captures), "example.org/*", choice, new AbortController().signal);
  expect(list.endsAfter).toBe(endsAfter);
});

test("a URL whose captures were not all read begins the next page", async () => {
  const lines = ['{"urlkey":"a"}\n', '{"urlkey":"bc"}\n'.repeat(99_999)];
  const view = { cdxFrom: async () => ({ lines }) } as unknown as ViewReader;
  const choice = { isPagesOnly: false, start: "", offset: 0 };
  const list = await listAddresses(view, "example.org/*", choice, new AbortController().signal);
  expect(list).toEqual({ addresses: [expect.objectContaining({ captures: 1 })], next: { start: "b", offset: 0 } });
});

/** Follows the pages of a list of 250 URLs, between two other sites. */
async function allPages(folder: string, first: ListPlace) {
  const paths = Array.from({ length: 250 }, (_none, at) => `/${folder}/${String(at).padStart(3, "0")}`);
  const own = paths.map((path) => captureOf({ urlkey: `org,example)${path}`, url: path }));
  const others = ["com,example)/", "org,other)/"].map((urlkey) => captureOf({ urlkey }));
  const firstKeys: string[] = [];
  const captures = memoryCaptures([...own, ...own, ...others], ({ keyFrom }) => firstKeys.push(keyFrom));
  const view: Pick<ViewReader, "cdxFrom"> = {
    cdxFrom: (firstKey, ...query) =>
      createCdxService({ captures, scopeOf: openScope, firstKey }).query("web", ...query),
  };
  const listed: string[] = [];
  for (let next: ListPlace | undefined = first; next !== undefined;) {
    const page = await listAddresses(
      view,
      "example.org/*",
      { ...next, isPagesOnly: true },
      AbortSignal.timeout(60_000),
    );
    listed.push(...page.addresses.map(({ url }) => url));
    next = page.next;
  }
  return { paths, listed, firstKeys };
}

test("a page reads nothing of the pages before it", async () => {
  const { paths, listed, firstKeys } = await allPages("a", { start: "", offset: 0 });
  expect(listed).toEqual(paths);
  expect(firstKeys).toEqual(["org,example)/", "org,example)/a/1", "org,example)/a/2"]);
});

test.each([
  ["with an offset alone", "a", "", 30],
  ["of very long URLs", "a".repeat(600), "", 0],
  ["with a start before the prefix", "a", "com", 0],
  ["with a start after the prefix", "a", "org,other", 0],
  ["with a start that is no key", "a", "org,example)/a/1\0", 0],
])("the pages of a list %s have each URL once", async (_name, folder, start, offset) => {
  const { paths, listed } = await allPages(folder, { start, offset });
  expect(listed).toEqual(paths.slice(offset));
});
