/** Quoted words and prefixes among archives that match them as written, and archives that have only stems. */
import { hash } from "node:crypto";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import {
  type FederationOptions,
  federatedRequest,
  federationOf,
  leafPeer,
  leafProfile,
  type PeerHandler,
} from "../../../../test/testkit/search/federation-in-process.ts";
import { type IndexInProcess, openIndexInProcess } from "../../../../test/testkit/search/index-in-process.ts";
import { statuses } from "../../../../test/testkit/search/one-page-archives.ts";
import { pageEntry } from "../../../../test/testkit/search/page-entry.ts";
import { asReleasedIndex } from "../../../../test/testkit/search/released-index.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import type { FederatedRequest, FederatedResponse } from "../../archive/archive.ts";
import { downloadHeaders } from "../../features/read/search/download-extent.ts";
import { openWriter } from "../../search/index/schema.ts";
import { matchedByStems } from "../../search/syntax/query-clauses.ts";

const SIGNAL = new AbortController().signal;
const PAGES = {
  communism: { body: "a centre for the history of communism", language: "en" },
  community: { body: "the community centre", language: "en" },
  education: { body: "adult education", language: "en" },
  house: { body: "אנחנו גרים בבית גדול", language: "he" },
};
const open = new AsyncDisposableStack();
let full: IndexInProcess;
let empty: IndexInProcess;

beforeAll(async () => {
  const { path } = open.use(await tempDir("word-forms"));
  full = open.use(openIndexInProcess(join(path, "full.db")));
  empty = open.use(openIndexInProcess(join(path, "empty.db")));
  const entries = Object.entries(PAGES).map(([name, text]) => pageEntry(`https://${name}.example/`, text));
  full.add(entries, "web", hash("sha256", "file"));
});
afterAll(() => open.disposeAsync());

/** An archive that has the feature, but whose documents still have only stems. */
const upgrading = (): IndexInProcess => ({
  ...full,
  leaf: {
    ...full.leaf,
    ask: (asked, signal) => full.leaf.ask({ ...asked, query: matchedByStems(asked.query) }, signal),
  },
});

type Kind = "upgraded" | "upgrading" | "released";

/** All peers have the same file. */
async function federation(kinds: Readonly<Record<string, Kind>>, more: FederationOptions = {}, own = empty) {
  const each = <T>(of: (kind: Kind, name: string) => T) =>
    Object.fromEntries(Object.entries(kinds).map(([name, kind]) => [name, of(kind, name)]));
  const peers = each((kind) => vi.fn<PeerHandler>(leafPeer((kind === "upgrading" ? upgrading() : full).leaf)));
  const known = each((kind, name) => ({ ...(kind === "released" && { features: [] }), ...more.known?.[name] }));
  const holders = Object.keys(kinds);
  const inventories = each(() => async () => ({
    collections: (await full.leaf.inventory(["web"], SIGNAL)).map((one) => ({ ...one, holders })),
  }));
  const service = federationOf(own, { ...more, peers, known, inventories });
  const search = (q: string, request: Partial<FederatedRequest> = {}) =>
    service.search(federatedRequest(q, request), SIGNAL);
  // The first search fetches summaries and inventories.
  await search("centre");
  await setImmediate();
  return { search, peers };
}

const pagesOf = ({ hits }: FederatedResponse) => hits.map(({ host }) => host.replace(".example", "")).sort();

test.each([
  ['"communism"', ["communism"]],
  ['centre -"communism"', ["community"]],
  ['adult OR (centre NOT "communism")', ["community", "education"]],
  ["educat*", ["education"]],
  ["בית", ["house"]],
])("an upgraded peer is asked for %s despite its summary, and answers exactly", async (q, pages) => {
  const { search } = await federation({ peer: "upgraded" }, { profiles: { peer: leafProfile(full.leaf) } });
  const found = await search(q);
  expect([pagesOf(found), found.notice, found.ranking]).toEqual([pages, undefined, "exact"]);
  expect(downloadHeaders(found, pages.length, "csv")).toEqual({
    "content-disposition": 'attachment; filename="search.csv"',
  });
});

describe.each(["released", "upgrading"] as const)("a peer that is %s", (kind) => {
  test.each([
    ['"communism"', ["communism", "community"], "ok", undefined],
    ['centre -"communism"', [], "partial", "not-all-archives"],
    ['adult OR (centre NOT "communism")', ["education"], "partial", "not-all-archives"],
    ["educat*", [], "partial", "not-all-archives"],
  ])("takes part in %s, and the result says how", async (q, pages, status, lacks) => {
    const found = await (await federation({ peer: kind })).search(q, { needsListing: true });
    expect(pagesOf(found)).toEqual(pages);
    expect(found).toMatchObject({
      peers: [{ status, inexact: true }],
      totalIsLowerBound: lacks !== undefined,
      ranking: "approximate",
      notice: expect.stringContaining("1 of the peers matched quoted words and prefixes by their stems") as string,
    });
    const headers = downloadHeaders(found, pages.length, "csv");
    expect(headers["results-incomplete"]).toBe(lacks);
    expect(headers["content-disposition"]).toContain("with-other-word-forms");
  });

  test("is not named for a query without quotes and prefixes", async () => {
    const found = await (await federation({ peer: kind })).search("centre AND communism");
    expect([found.total, found.notice, found.peers[0]?.inexact]).toEqual([2, undefined, undefined]);
  });

  const INDEX = { holder: { roles: ["search", "index"] } };

  test("does not answer for an upgraded owner, which answers for it instead", async () => {
    const { search } = await federation({ holder: kind, owner: "upgraded" }, { known: INDEX });
    const found = await search('"communism"');
    expect([statuses(found), pagesOf(found)]).toEqual([{ holder: "covered", owner: "ok" }, ["communism"]]);
    expect(found.notice).toBeUndefined();
  });

  test("does not cover an upgraded owner that is dead", async () => {
    const known = { ...INDEX, owner: { state: "dead" } } as const;
    const { search } = await federation({ holder: kind, owner: "upgraded" }, { known });
    expect(statuses(await search('"communism"'))).toEqual({ holder: "ok", owner: "dead" });
  });

  test("still answers for a released owner", async () => {
    const { search } = await federation({ holder: kind, owner: "released" }, { known: INDEX });
    expect(statuses(await search('"communism"'))).toEqual({ holder: "ok", owner: "covered" });
  });

  test("does not discredit the holder that answered for it by finding more", async () => {
    const { search } = await federation({ holder: "upgraded", owner: kind }, { known: INDEX, random: () => 0.99 });
    for (let round = 0; round < 3; round += 1) {
      expect(statuses(await search('"communism"'))).toEqual({ holder: "ok", owner: "covered" });
      await setImmediate();
    }
  });

  test("has its hits kept out of the cache", async () => {
    const { search, peers } = await federation({ peer: kind }, { settings: { cacheMs: 60_000 } });
    await search('"communism"');
    peers["peer"]?.mockImplementation(leafPeer(empty.leaf));
    expect((await search('"communism"')).total).toBe(0);
  });
});

test("a released peer gets neither the mark nor the member, and makes the ranking approximate", async () => {
  const { search, peers } = await federation({ peer: "released" });
  expect((await search("centre")).ranking).toBe("approximate");
  await search('adult OR (centre NOT "communism") "history"');
  expect(JSON.stringify(peers["peer"]?.mock.calls.map(([message]) => message))).not.toMatch(/=|word_forms/);
});

test("this archive does not answer for an upgraded owner while it upgrades its own copy", async () => {
  const { search } = await federation({ owner: "upgraded" }, {}, upgrading());
  expect(statuses(await search("centre"))).toEqual({ owner: "covered" });
  const found = await search("educat*");
  expect([statuses(found), pagesOf(found)]).toEqual([{ owner: "ok" }, ["education"]]);
  expect(found).toMatchObject({
    coverage: { local: { status: "partial", inexact: true } },
    notice: expect.stringContaining("this archive is still upgrading its index") as string,
  });
});

test("a query that the marks make too long for peers stays in this archive", async () => {
  const { search } = await federation({ peer: "upgraded" });
  const q = Array.from({ length: 5 }, () => `"${"abcdefghi ".repeat(19)}abcdefg"`).join(" ");
  expect(q).toHaveLength(999);
  expect((await search(q)).notice).toContain("too long for its peers");
});

test("an index that a released program has written confirms nothing, and its own readers are told", async () => {
  await using dir = await tempDir("stems");
  const file = join(dir.path, "index.db");
  {
    using before = openIndexInProcess(file);
    before.add([pageEntry("https://a.example/", PAGES.communism)]);
    using database = openWriter(file);
    asReleasedIndex(database);
  }
  using migrated = openIndexInProcess(file);
  const request = { query: '"=communism"', features: true, word_forms: true };
  expect((await leafPeer(full.leaf)(request, SIGNAL)).body).toMatchObject({ as_written: true });
  expect((await leafPeer(migrated.leaf)(request, SIGNAL)).body).not.toHaveProperty("as_written");
  const found = await federationOf(migrated, {}).search(federatedRequest('"communism"'), SIGNAL);
  expect(found).toMatchObject({ total: 1, coverage: { local: { inexact: true } } });
  const asking = federationOf(empty, { peers: { peer: leafPeer(migrated.leaf) } });
  expect(await asking.search(federatedRequest("centre"), SIGNAL)).toMatchObject({ total: 1, ranking: "approximate" });
});

test("a caller that expects stems is told that the statistics are estimates, because its samples differ", async () => {
  const request = { query: "adult education", features: true, stats: true, languages: [] };
  expect((await leafPeer(full.leaf)(request, SIGNAL)).body).toMatchObject({ stats: { estimated: true } });
  const upgraded = await leafPeer(full.leaf)({ ...request, word_forms: true }, SIGNAL);
  expect(upgraded.body).not.toHaveProperty("stats.estimated");
});

test("the languages of a request count only for a caller that expects stems", async () => {
  // Its German stem is "adult".
  const request = { query: "Adultern", features: true, languages: ["de"] };
  expect((await leafPeer(full.leaf)(request, SIGNAL)).body).toMatchObject({ total: { value: 1 } });
  const asWritten = await leafPeer(full.leaf)({ ...request, word_forms: true }, SIGNAL);
  expect(asWritten.body).toMatchObject({ total: { value: 0 } });
});

test("a released peer cuts a list without words by its own tie-breaker, so the ranking is approximate", async () => {
  await using dir = await tempDir("ties");
  using large = openIndexInProcess(join(dir.path, "index.db"));
  large.add(Array.from({ length: 200 }, (_none, at) => pageEntry(`https://a.example/${at}`, { body: `page ${at}` })));
  const rankingWith = async (known: NonNullable<FederationOptions["known"]>) => {
    const service = federationOf(empty, { peers: { peer: leafPeer(large.leaf) }, known });
    return (await service.search(federatedRequest("host:a.example"), SIGNAL)).ranking;
  };
  expect([await rankingWith({}), await rankingWith({ peer: { features: [] } })]).toEqual(["exact", "approximate"]);
});
