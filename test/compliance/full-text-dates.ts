/** The contract of every full-text engine for dates: orders, periods, and counts by year. */
import { expect, test } from "vitest";
import type { SearchResult } from "../../node/src/archive/archive.ts";
import { createMatchListing } from "../../node/src/search/match-listing.ts";
import type { CollectionScope } from "../../node/src/search/query/index-query.ts";
import type { FullTextArchive, FullTextArchiveOptions } from "../testkit/search/full-text-archive.ts";
import type { ListedCapture } from "../testkit/search/listed-captures.ts";

/** Captures of one text; all but the first are revisits. */
const captures = (path: string, text: string, ...months: readonly string[]): ListedCapture[] =>
  months.map((month, at) => ({
    url: `https://example.org/${path}`,
    timestamp: `${month}01000000`,
    digest: text,
    ...(at === 0 ? { text: `<p>${text}` } : { revisit: true }),
  }));

const CAPTURES = [
  ...captures("gap", "fern moss", "201003", "202003"),
  ...captures("often", "fern fern", "201202", "201502", "201506", "201511", "201802"),
  ...captures("changed", "old fern", "201101", "201501"),
  ...captures("changed", "new fern", "201507", "201901"),
  ...captures("changed", "no plant", "202201"),
];

const dated = ({ url, timestamp }: { readonly url: string; readonly timestamp: string | number }) =>
  `${new URL(url).pathname.slice(1)} ${String(timestamp).slice(0, 6)}`;
const hitsOf = ({ hits }: SearchResult) => hits.map(dated);
const yearsOf = ({ facets }: SearchResult) => Object.fromEntries(facets.year.map(({ value, count }) => [value, count]));

const OFTEN = { keyFrom: "org,example)/often", keyTo: "org,example)/often " };

export function fullTextDatesCompliance(
  name: string,
  make: (rules: Pick<FullTextArchiveOptions, "scopeOf">) => Promise<FullTextArchive>,
): void {
  test(`${name}: hits are sorted, filtered and counted by their visible captures of any year`, async () => {
    let rules: Omit<CollectionScope, "name"> = { cutoff: undefined };
    const scopeOf = (collection: string) => ({ name: collection, ...rules });
    await using archive = await make({ scopeOf });
    await archive.add(CAPTURES);
    const sorted = async (q: string, request = {}) => [
      hitsOf(await archive.ask(q, { ...request, sort: "newest" })),
      hitsOf(await archive.ask(q, { ...request, sort: "oldest" })),
    ];

    expect(await sorted("fern")).toEqual([
      ["gap 202003", "changed 201901", "often 201802"],
      ["gap 201003", "changed 201101", "often 201202"],
    ]);
    expect(await sorted("fern", { offset: 1, limit: 1 })).toEqual([["changed 201901"], ["changed 201101"]]);
    expect(await sorted("fern moss")).toEqual([["gap 202003"], ["gap 201003"]]);
    expect(await sorted("fern year:2015")).toEqual([
      ["often 201511", "changed 201507"],
      ["changed 201501", "often 201502"],
    ]);
    expect(await sorted("fern", { from: "201503", to: "201510" })).toEqual([
      ["changed 201507", "often 201506"],
      ["often 201506", "changed 201507"],
    ]);
    const years = { 2010: 1, 2011: 1, 2012: 1, 2015: 2, 2018: 1, 2019: 1, 2020: 1 };
    expect(yearsOf(await archive.ask("fern"))).toEqual(years);
    expect(yearsOf(await archive.ask("fern", { sort: "oldest", limit: 1 }))).toEqual(years);
    expect(yearsOf(await archive.ask("fern", { from: "201512", to: "201902" }))).toEqual({ 2018: 1, 2019: 1 });

    expect(await sorted("fern year:2012 OR year:2019")).toEqual([
      ["changed 201901", "often 201202"],
      ["often 201202", "changed 201901"],
    ]);
    const apart = "fern -year:2010-2012 -year:2018 -year:2019-2020";
    expect(await sorted(apart)).toEqual(await sorted("fern year:2015"));
    expect(hitsOf(await archive.ask("old -year:2015"))).toEqual(["changed 201101"]);
    expect(hitsOf(await archive.ask("moss year:2009 OR year:2011-2019 OR year:2021"))).toEqual([]);
    expect(yearsOf(await archive.ask("fern year:2010-2012 OR year:2018"))).toEqual({
      2010: 1,
      2011: 1,
      2012: 1,
      2018: 1,
    });

    const search = { q: "fern", collections: ["web"], from: "2012", to: undefined, sort: "oldest" } as const;
    const listed: string[] = [];
    for await (const { matches } of createMatchListing({ ...archive, scopeOf })(search, AbortSignal.timeout(60_000))) {
      listed.push(...matches.map(dated));
    }
    expect(listed).toEqual(["often 201202", "changed 201501", "changed 201507", "gap 202003"]);

    rules = { cutoff: 20180101000000 };
    expect((await sorted("fern"))[0]).toEqual(["often 201511", "changed 201507", "gap 201003"]);
    expect(yearsOf(await archive.ask("fern"))).toEqual({ 2010: 1, 2011: 1, 2012: 1, 2015: 2 });

    rules = { cutoff: undefined, hidden: [{ ...OFTEN, timeFrom: "20150101000000", timeTo: "20151231235959" }] };
    expect(yearsOf(await archive.ask("fern"))).toEqual({ ...years, 2015: 1 });
    const beside = ["often 201202", "changed 201101"];
    expect(await sorted("fern year:2011-2014 OR year:2021")).toEqual([beside, beside.toReversed()]);
    expect(await sorted("fern year:2013-2018")).toEqual([
      ["often 201802", "changed 201507"],
      ["changed 201501", "often 201802"],
    ]);

    rules = { cutoff: undefined };
    await archive.add(captures("gap", "fern moss", "201003", "201601").slice(1));
    expect(hitsOf(await archive.ask("fern year:2016"))).toEqual(["gap 201601"]);
    await archive.withdraw(2);
    expect(yearsOf(await archive.ask("fern"))).toEqual(years);
  });
}
