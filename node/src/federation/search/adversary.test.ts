/**
 * What a malicious peer can gain with false claims. It is alive, authenticated, and follows the protocol; in Public mode
 * anyone can run such a peer.
 */
import { expect, test } from "vitest";
import {
  federatedRequest,
  federationOf,
  type PeerHandler,
} from "../../../../test/testkit/search/federation-in-process.ts";
import { localServices, onePageResponse } from "../../../../test/testkit/search/one-page-archives.ts";
import type { FederatedResponse } from "../../archive/archive.ts";
import { surt } from "../../archive/captures/surt.ts";
import type { SearchResultMessage } from "../../protocol/search-messages.ts";

const UNTRUSTED = { liar: { isTrusted: false } };
/** A hit with the best features that the protocol allows. */
const perfect = (url: string, more: Partial<SearchResultMessage> = {}): SearchResultMessage => ({
  url,
  urlkey: surt(url),
  timestamp: "29991231235959",
  digest: url,
  title: "buy here",
  snippet: "buy here",
  score: 1e300,
  collection: "web",
  features: {
    level: 0,
    impacts: [255],
    depth: 0,
    simhash: "0123456789abcdef",
    proximity: 1,
    title: { units: [0], length: 1 },
  },
  ...more,
});

const peerWith =
  (results: readonly SearchResultMessage[]): PeerHandler =>
  async () => ({ status: 200, body: { ...onePageResponse("peer", 1_000), results } });
const honest = (count: number, from = 0): PeerHandler =>
  peerWith(
    Array.from({ length: count }, (_none, at): SearchResultMessage => {
      const [plain] = onePageResponse(`honest${from + at}`).results;
      if (plain?.features === undefined) throw new Error("a hit has features");
      const simhash = (from + at + 1).toString(16).repeat(16).slice(0, 16);
      return { ...plain, features: { ...plain.features, simhash } };
    }),
  );

const ask = (peers: Readonly<Record<string, PeerHandler>>): Promise<FederatedResponse> =>
  federationOf(localServices, { peers, known: UNTRUSTED }).search(
    federatedRequest("word"),
    new AbortController().signal,
  );
const isFromDishonestPeer = ({ sources }: FederatedResponse["hits"][number]): boolean => sources.join() === "liar";

test("a flood of pages with inflated scores takes two fifths of the first page at most", async () => {
  const flood = Array.from({ length: 100 }, (_none, at) => perfect(`https://spam${at}.example/`));
  const { hits, ranking } = await ask({ liar: peerWith(flood), good: honest(9) });
  expect(hits).toHaveLength(10);
  expect(hits.filter(isFromDishonestPeer)).toHaveLength(4);
  expect(ranking).toBe("approximate");
});

test("one text under a hundred URLs of a host does not fill the page", async () => {
  const copies = Array.from({ length: 100 }, (_none, at) => perfect(`https://spam.example/${at}`, { digest: "one" }));
  const { hits } = await ask({ liar: peerWith(copies), good: honest(9) });
  expect(hits.filter(isFromDishonestPeer).length).toBeLessThanOrEqual(4);
});

test("an untrusted peer cannot replace the text of a page that a trusted archive has", async () => {
  const page = "https://honest0.example/";
  const { hits } = await ask({
    liar: peerWith([perfect(page), perfect(page, { digest: "honest0" })]),
    good: honest(1),
  });
  const hit = hits.find(({ url }) => url === page);
  expect(hit).toMatchObject({ title: "honest0", timestamp: "20240101000000" });
});

test("an untrusted peer cannot demote another archive's page with false features", async () => {
  const worst = perfect("https://honest0.example/", { digest: "honest0" });
  const features = { level: 2 as const, impacts: [1], depth: 255, simhash: "0".repeat(16) };
  const order = async (peers: Readonly<Record<string, PeerHandler>>) => (await ask(peers)).hits.map(({ url }) => url);
  // Node ids break ties: the malicious peer has the lower one.
  const lied = await order({ a: honest(3), liar: peerWith([{ ...worst, features }]), zeta: honest(3) });
  expect(lied).toEqual(await order({ a: honest(3), zeta: honest(3) }));
});

test("a hit with impossible features is dropped, and scripts are escaped", async () => {
  const script = "<script>alert(1)</script>";
  const { hits, peers } = await ask({
    liar: peerWith([
      perfect("https://many.example/", { features: { ...features(), impacts: [255, 255] } }),
      perfect("https://none.example/", { features: { ...features(), impacts: [0] } }),
      perfect("javascript:alert(1)", { urlkey: "example,script)/" }),
      perfect("https://script.example/", { title: script, snippet: `${script}<mark onclick=x>word</mark>` }),
    ]),
  });
  const found = hits.filter(isFromDishonestPeer);
  expect(found.map(({ url }) => url)).toEqual(["https://script.example/"]);
  // A title is plain text, which the client escapes. A snippet is HTML.
  expect(found[0]?.title).toBe(script);
  expect(found[0]?.snippet).not.toMatch(/<(?!\/?mark>)/);
  expect(peers).toMatchObject([{ node_id: "liar", status: "partial", reason: expect.any(String) as string }]);
});

const features = () => ({ level: 0 as const, impacts: [255], depth: 0, simhash: "0123456789abcdef" });
