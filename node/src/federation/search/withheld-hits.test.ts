import { expect, test } from "vitest";
import { federatedRequest, federationOf } from "../../../../test/testkit/search/federation-in-process.ts";
import { fastPeer, localServices } from "../../../../test/testkit/search/one-page-archives.ts";
import type { Withheld } from "../../archive/withdrawals/withheld.ts";
import type { SearchResponseMessage } from "../../protocol/search-messages.ts";

const signal = new AbortController().signal;

test("with restrictions, the matches that a peer does not send are estimated, and their hosts are not named", async () => {
  const many: typeof fastPeer = async (message, asked) => {
    const response = await fastPeer(message, asked);
    const { rest: _rest, levels = [], ...body } = response.body as SearchResponseMessage;
    const total = { value: 50, relation: "eq" } as const;
    const counted = levels.map(({ facets, ...level }) => ({
      ...level,
      total,
      urls: total.value,
      facets: {
        ...facets,
        host: [
          { value: "quick.example", count: 1 },
          { value: "unsent.example", count: 49 },
        ],
      },
    }));
    return { ...response, body: { ...body, total, levels: counted } };
  };
  const counts = async (hasRestrictions: boolean) => {
    const federation = federationOf(localServices, { peers: { quick: many }, hasRestrictions });
    const { total, totalEstimate, facets } = await federation.search(federatedRequest("word"), signal);
    return { total, isEstimate: totalEstimate !== undefined, hosts: facets.host.map(({ value }) => value).toSorted() };
  };
  const hosts = ["quick.example"];
  expect(await counts(false)).toEqual({ total: 51, isEstimate: false, hosts: [...hosts, "unsent.example"] });
  expect(await counts(true)).toEqual({ total: 2, isEstimate: true, hosts });
});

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
