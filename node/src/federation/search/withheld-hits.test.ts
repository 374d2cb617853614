import { expect, test } from "vitest";
import { federatedRequest, federationOf } from "../../../../test/testkit/federation-in-process.ts";
import { fastPeer, localServices } from "../../../../test/testkit/one-page-archives.ts";
import type { Withheld } from "../../archive/withdrawals/withheld.ts";

const signal = new AbortController().signal;

test("a search neither shows nor counts a page that this archive withholds", async () => {
  const withheld: Withheld = async (captures) => new Set(captures.filter(({ urlkey }) => urlkey === "example,quick)/"));
  const shown = await federationOf(localServices, { peers: { quick: fastPeer } }).search(
    federatedRequest("word"),
    signal,
  );
  expect([shown.total, shown.hits.map(({ url }) => url).toSorted()]).toEqual([
    2,
    ["https://own.example/", "https://quick.example/"],
  ]);
  const response = await federationOf(localServices, { peers: { quick: fastPeer }, withheld }).search(
    federatedRequest("word"),
    signal,
  );
  expect([response.total, response.hits.map(({ url }) => url)]).toEqual([1, ["https://own.example/"]]);
});
