import { expect, test } from "vitest";
import { asked, federationOf } from "../../../../test/testkit/federation-in-process.ts";
import { own, quick } from "../../../../test/testkit/one-page-archives.ts";
import type { Withheld } from "../../archive/withheld.ts";

const signal = new AbortController().signal;

test("a search neither shows nor counts a page that this archive withholds", async () => {
  const withheld: Withheld = async (captures) => new Set(captures.filter(({ urlkey }) => urlkey === "example,quick)/"));
  const shown = await federationOf(own, { peers: { quick } }).search(asked("word"), signal);
  expect([shown.total, shown.hits.map(({ url }) => url).toSorted()]).toEqual([
    2,
    ["https://own.example/", "https://quick.example/"],
  ]);
  const response = await federationOf(own, { peers: { quick }, withheld }).search(asked("word"), signal);
  expect([response.total, response.hits.map(({ url }) => url)]).toEqual([1, ["https://own.example/"]]);
});
