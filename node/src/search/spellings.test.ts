/** Pages whose URLs differ only in case: in an earlier index, under access rules, in downloads and across archives. */
import { expect, test } from "vitest";
import { federatedRequest, federationOf, leafPeer } from "../../../test/testkit/search/federation-in-process.ts";
import { temporaryFullTextArchive } from "../../../test/testkit/search/full-text-archive.ts";
import { openIndexInProcess } from "../../../test/testkit/search/index-in-process.ts";
import { pageEntry } from "../../../test/testkit/search/page-entry.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";
import type { HitBatch } from "../archive/services/export-service.ts";
import { hiddenCaptures } from "../archive/withdrawals/hidden-captures.ts";
import { allHits } from "./all-hits.ts";
import { IndexWriter } from "./index/index-writer.ts";
import { openReader, openWriter } from "./index/schema.ts";
import { createMatchListing } from "./match-listing.ts";
import type { CollectionScope } from "./query/index-query.ts";
import { Matcher } from "./query/matcher.ts";
import { parseQuery } from "./query-parser.ts";

const NEVER = new AbortController().signal;
const WEB: CollectionScope = { name: "web", cutoff: undefined };
const [OTTERS, BEES] = ["https://films.example/aB", "https://films.example/Ab"];
const ENTRIES = [
  pageEntry(OTTERS, { body: "a film of otters in the pond", timestamp: "20200101000000" }),
  pageEntry(BEES, { body: "one more film about hives", timestamp: "20210101000000" }),
];
const urlsOf = ({ hits }: { readonly hits: readonly { readonly url: string }[] }) => hits.map(({ url }) => url).sort();

test("an index of an earlier program can be searched, and has both hits once a writer has opened it", async () => {
  await using dir = await tempDir("spellings");
  const file = `${dir.path}/fulltext.db`;
  {
    using earlier = openWriter(file);
    new IndexWriter(earlier).commit({ sequence: 1, hash: "file", collection: "web" }, ENTRIES);
    earlier.exec("DROP TRIGGER spellings_of_removed; DROP TABLE spellings");
  }
  using reader = openReader(file);
  const matcher = new Matcher(reader, () => 0);
  const found = (scope = WEB) => urlsOf(matcher.match(parseQuery("film", {}, [scope]), { offset: 0, limit: 10 }, 1));
  expect(found()).toHaveLength(1);
  openWriter(file).close();
  expect(found()).toEqual([BEES, OTTERS]);
  expect(found({ ...WEB, cutoff: 20200601000000 })).toEqual([OTTERS]);
  expect(found({ ...WEB, hidden: hiddenCaptures({ address: OTTERS }) })).toEqual([]);
});

test("archives that met the two spellings in different orders, or have only one, give two hits", async () => {
  await using dir = await tempDir("spellings");
  using self = openIndexInProcess(`${dir.path}/self.db`);
  using one = openIndexInProcess(`${dir.path}/one.db`);
  using two = openIndexInProcess(`${dir.path}/two.db`);
  self.add(ENTRIES);
  one.add(ENTRIES.toReversed());
  two.add(ENTRIES.slice(1));
  const federation = federationOf(self, { peers: { one: leafPeer(one.leaf), two: leafPeer(two.leaf) } });
  for (const more of [{}, { sort: "newest" }] as const) {
    const found = await federation.search(federatedRequest("film", more), NEVER);
    expect([found.total, urlsOf(found)]).toEqual([2, [BEES, OTTERS]]);
  }
});

test("a list of all hits has each spelling once", async () => {
  await using archive = await temporaryFullTextArchive({});
  const page = (url: string, text: string) => ({
    url,
    timestamp: "20200101000000",
    digest: url,
    text: `<p>film ${text}`,
  });
  const others = Array.from({ length: 1_200 }, (_none, at) => page(`https://films.example/${at}`, `number ${at}`));
  await archive.add([page(OTTERS, "of otters"), ...others, page(BEES, "about hives")]);
  const deps = { matches: createMatchListing({ index: archive.index, scopeOf: () => WEB }), search: archive.search };
  const search = { q: "film", collections: ["web"], from: undefined, to: undefined };
  const batches: HitBatch[] = [];
  for await (const batch of allHits(deps, search, true, NEVER)) batches.push(batch);
  const urls = urlsOf({ hits: batches.flatMap(({ hits }) => hits) });
  expect(urls).toEqual([OTTERS, BEES, ...others.map(({ url }) => url)].sort());
  expect(batches.some(({ lacksMatches }) => lacksMatches)).toBe(false);
});
