/** Whole archives with repeated crawls, and the comparisons of their searches with the reference search. */
import { expect } from "vitest";
import type { FederatedHit, FederatedResponse } from "../../../../node/src/archive/archive.ts";
import { sha256Of } from "../../../testkit/clients/uploads.ts";
import type { MirrorArchive } from "../../../testkit/federation/mirror-archives.ts";
import { randomFrom } from "../../../testkit/seeded-random.ts";
import { type Crawled, type Crawls, crawledAgain, crawlsOf, EMBARGO_SECONDS, isVisible, warcOf } from "./crawls.ts";
import type { RealPages } from "./real-pages.ts";
import { type Capture, type Query, type ReferenceSearch, referenceSearch } from "./reference-search.ts";
import { QueryMaker, type SeededQuery, typed } from "./seeded-queries.ts";
import { syntaxQueries } from "./typed-syntax.ts";

const COLLECTION = "web";
/** With fewer pages, a search by relevance adds those that lack words. */
const ENOUGH_PAGES = 10;
const SORTS = ["relevance", "newest", "relevance", "oldest", "relevance"] as const;
type Sort = (typeof SORTS)[number];

/** An archive that has all captures, and what the judge knows of them. */
export interface Judged {
  readonly single: MirrorArchive;
  readonly pages: RealPages;
  readonly crawls: Crawls;
  readonly search: ReferenceSearch;
  readonly queries: QueryMaker;
  readonly random: () => number;
}

export async function judgedArchive(single: MirrorArchive, pages: RealPages, seed: number): Promise<Judged> {
  const random = randomFrom(seed);
  const crawls = crawlsOf(pages.sites, random);
  await fill(single, crawls);
  const visible = await visibleTexts(single, crawls);
  expect(new Set(visible.map(({ language }) => language)).size).toBeGreaterThanOrEqual(5);
  return { single, pages, crawls, search: referenceSearch(visible), queries: new QueryMaker(visible, random), random };
}

/** Spreads the same captures over three archives. They meet afterwards, so that no summary of a peer is out of date. */
export async function federate({ crawls }: Judged, three: readonly MirrorArchive[]): Promise<void> {
  for (const [place, archive] of three.entries()) {
    const captures = crawls.captures.filter(({ holders }) => holders.includes(place));
    const withdrawals = crawls.withdrawals.filter(({ address }) => captures.some(({ url }) => url === address));
    await fill(archive, { captures, withdrawals });
  }
  for (const archive of three) {
    for (const other of three) if (other !== archive) await archive.place.addPeer(other.place);
  }
  for (const archive of three) {
    await archive.until(
      "both peers to answer",
      async () => (await ask(archive, "type:html")).coverage.peers.answered === 2,
    );
  }
}

async function fill(archive: MirrorArchive, { captures, withdrawals }: Crawls): Promise<void> {
  await archive.declare({ name: COLLECTION, embargoSeconds: EMBARGO_SECONDS });
  await store(archive, captures);
  for (const { address, year } of withdrawals) {
    const period = year === undefined ? {} : { from: year, to: year };
    await archive.place.ask("withdraw-page", { collection: COLLECTION, address, reason: "asked", ...period });
  }
}

/** One file for each year. Odd years come first, so some revisits arrive before their originals. */
async function store({ api }: MirrorArchive, captures: readonly Crawled[]): Promise<void> {
  const years = Map.groupBy(captures, ({ timestamp }) => Number(timestamp.slice(0, 4)));
  const files = [...years].toSorted(([a], [b]) => (b % 2) - (a % 2) || a - b).map(([, some]) => warcOf(some));
  for (const file of files) expect((await api.upload(file, COLLECTION)).status).toBe(201);
  for (const file of files) await api.searchable(sha256Of(file), COLLECTION);
}

/** The archive extracts the texts and detects their languages, which other tests check. The judge decides what is visible. */
async function visibleTexts({ api }: MirrorArchive, { captures, withdrawals }: Crawls): Promise<Capture[]> {
  const { text } = await api.get(`/api/v1/collections/${COLLECTION}/export?rows=texts`);
  const rows = text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Capture);
  const texts = new Map(rows.map((row) => [`${row.url} ${row.timestamp}`, row]));
  return captures
    .filter((capture) => isVisible(capture, withdrawals))
    .map(({ url, timestamp, mime, original }) => {
      const row = texts.get(`${url} ${original?.timestamp ?? timestamp}`);
      if (row?.text === undefined) throw new Error(`the export has no text of ${url} at ${timestamp}`);
      return { ...row, timestamp, mime };
    });
}

/** Asks again if time ran out, as it can on a busy machine. */
async function ask(archive: MirrorArchive, q: string, sort: Sort = "relevance", offset = 0, limit = 100) {
  const parameters = new URLSearchParams({ q, sort, offset: `${offset}`, limit: `${limit}`, collapse: "none" });
  for (let attempt = 1; ; attempt += 1) {
    const { status, text, json } = await archive.api.get(`/api/v1/search?${parameters.toString()}&timeout_ms=10000`);
    const response = json as FederatedResponse;
    const reports = status === 200 ? [response.coverage.local, ...response.peers] : [];
    const isLate = status >= 500 || reports.some((report) => ["partial", "timeout"].includes(report.status));
    if (isLate && attempt < 5) continue;
    if (status !== 200) throw new Error(`${q}: ${status} ${text}`);
    return response;
  }
}

async function allHits(archive: MirrorArchive, q: string, sort: Sort) {
  const first = await ask(archive, q, sort);
  const hits = [...first.hits];
  for (let offset = 100; hits.length === offset; offset += 100)
    hits.push(...(await ask(archive, q, sort, offset)).hits);
  return { ...first, hits };
}

/** The captures that a hit may open: by relevance the newest of any matching text, otherwise the newest or oldest of all. */
function timesToOpen(matching: readonly Capture[], sort: Sort): readonly (string | undefined)[] {
  const timesOf = (some: readonly Capture[]) => some.map(({ timestamp }) => timestamp).toSorted();
  if (sort !== "relevance") return [timesOf(matching).at(sort === "newest" ? -1 : 0)];
  return [...Map.groupBy(matching, ({ title, text }) => `${title}\n${text}`).values()].map((same) =>
    timesOf(same).at(-1),
  );
}

function differences(found: FederatedResponse, expected: ReturnType<ReferenceSearch>, sort: Sort): string[] {
  const urls = new Set(found.hits.map(({ url }) => url));
  const faultOf = ({ url, timestamp }: FederatedHit): string[] => {
    const matching = expected.get(url);
    if (matching === undefined) return [`wrong hit ${url} ${timestamp}`];
    const times = timesToOpen(matching, sort);
    return times.includes(timestamp) ? [] : [`${url} opens ${timestamp} instead of ${times.join(" or ")}`];
  };
  const isCounted = found.totalIsLowerBound ? found.total <= expected.size : found.total === expected.size;
  return [
    ...[...expected.keys()].filter((url) => !urls.has(url)).map((url) => `missing ${url}`),
    ...found.hits.flatMap(faultOf),
    ...(urls.size < found.hits.length ? ["a page is listed twice"] : []),
    ...(isCounted ? [] : [`the total is ${found.total} instead of ${expected.size}`]),
  ];
}

/** Runs all cases before it fails, so that one run shows how many differ. */
async function expectNoDifference<Case extends { readonly q: string }>(
  cases: readonly Case[],
  compare: (one: Case, at: number) => Promise<readonly string[]>,
): Promise<void> {
  const failed: string[] = [];
  for (const [at, one] of cases.entries()) {
    const faults = await compare(one, at);
    if (faults.length > 0) failed.push(`${one.q} => ${faults.length} faults: ${faults.slice(0, 2).join("; ")}`);
  }
  const shortest = failed.toSorted((a, b) => a.indexOf(" => ") - b.indexOf(" => ")).slice(0, 25);
  expect(failed.length, `of ${cases.length} queries, these differ:\n${shortest.join("\n")}\n`).toBe(0);
}

const seeded = ({ queries }: Judged, count: number): SeededQuery[] =>
  Array.from({ length: count }, () => queries.next());
const inTurn = <T>(choices: readonly T[], at: number): T => choices[at % choices.length] as T;

/** @param archives - are asked in turn */
export async function expectSamePages(
  judged: Judged,
  archives: readonly MirrorArchive[],
  count: number,
): Promise<void> {
  const queries = seeded(judged, count).map((query) => ({ ...query, expected: judged.search(query.tree) }));
  expect(queries.filter(({ expected }) => expected.size > 0).length).toBeGreaterThan(count / 2);
  await expectNoDifference(queries, async ({ q, mayRelax, expected }, at) => {
    // An order by date has only strict matches.
    const sort = mayRelax && expected.size < ENOUGH_PAGES ? "newest" : inTurn(SORTS, at);
    return differences(await allHits(inTurn(archives, at), q, sort), expected, sort).map(
      (fault) => `${fault} (${sort})`,
    );
  });
}

/** With few strict matches, a search adds the pages that lack one word, and then those with any. Versions do not count. */
export async function expectPartialMatches(
  judged: Judged,
  archives: readonly MirrorArchive[],
  count: number,
): Promise<void> {
  const cases = Array.from({ length: count }, (_none, at) => judged.queries.plainWords(2 + (at % 3)));
  await expectNoDifference(
    cases.map((words) => ({ words, q: words.map(typed).join(" ") })),
    async ({ words, q }, at) => {
      const allButOne = words.map((_word, without): Query => ({ is: "all", of: words.toSpliced(without, 1) }));
      const levels = [judged.search({ is: "all", of: words }), judged.search({ is: "any", of: allButOne })];
      const expected = levels.find(({ size }) => size >= ENOUGH_PAGES) ?? judged.search({ is: "any", of: words });
      return differences(await allHits(inTurn(archives, at), q, "relevance"), expected, "relevance");
    },
  );
}

const SYNTAX_NOTICE = /was not (?:searched as typed|read as a wildcard)/;

/** A query in the manual's syntax equals the scan. One in Lucene's does too, or gets a notice or a refusal. */
export async function expectNothingDropped(
  judged: Judged,
  archives: readonly MirrorArchive[],
  rounds: number,
): Promise<void> {
  await expectNoDifference(syntaxQueries(judged.queries, judged.random, rounds), async ({ q, tree, isOwn }, at) => {
    // An order by date has only strict matches.
    const found = await allHits(inTurn(archives, at), q, "newest").catch((error: unknown) => {
      if (isOwn || !String(error).includes("bad-query")) throw error;
    });
    if (found === undefined) return [];
    if (SYNTAX_NOTICE.test(found.notice ?? "")) return isOwn ? [`a needless notice: ${found.notice}`] : [];
    return tree === undefined ? ["no notice"] : differences(found, judged.search(tree), "newest");
  });
}

/** A wildcard that is not a prefix gives a notice, and a query that is answered in full gives none. */
export async function expectNotices(archive: MirrorArchive): Promise<void> {
  for (const q of ["inst?ll", "inst*ation", "*ation"])
    expect((await ask(archive, q)).notice ?? "", q).toMatch(/[*?]|wildcard/);
  for (const q of ["install", '"install"', "in*"]) expect((await ask(archive, q)).notice, q).toBeUndefined();
}

export async function expectSameFirstTen(
  judged: Judged,
  three: readonly MirrorArchive[],
  count: number,
): Promise<void> {
  await expectNoDifference(seeded(judged, count), async ({ q }, at) => {
    const firstTen = async (archive: MirrorArchive) =>
      (await ask(archive, q, "relevance", 0, 10)).hits.map(({ url, timestamp }) => `${url} ${timestamp}`);
    const [single, merged] = [await firstTen(judged.single), await firstTen(inTurn(three, at))];
    const places = Array.from({ length: 10 }, (_none, place) => place).filter(
      (place) => single[place] !== merged[place],
    );
    return places.map((place) => `hit ${place + 1} is ${merged[place]} instead of ${single[place]}`);
  });
}

/** Adds pages in other languages, and repeats the crawls of one site. This changes `judged.single`, so call it last. */
export async function expectStableMatches(judged: Judged, count: number): Promise<void> {
  const { single, pages, crawls } = judged;
  const repeated = new Set(pages.sites[0]?.map(({ url }) => url));
  const again = crawls.captures.filter(({ url, original }) => repeated.has(url) && original === undefined);
  const added = [
    ...pages.unrelated.flat().map((page) => ({ ...page, timestamp: "20170601000000", holders: [] })),
    ...again.map((capture, at) => crawledAgain(capture, String(20_210_101_000_000 + (at % 60)))),
  ];
  const changed = new Set(added.map(({ url }) => url));
  const otherPages = async (q: string) =>
    (await allHits(single, q, "newest")).hits.filter(({ url }) => !changed.has(url)).map(({ url }) => url);
  const cases = [];
  // Only the stemmers of the added languages remove these endings.
  const inflected = judged.queries
    .plainWords(count / 2)
    .map((word, at) => typed(word) + inTurn(["ou", "heten", "ler"], at));
  for (const q of [...seeded(judged, count).map((query) => query.q), ...inflected])
    cases.push({ q, before: await otherPages(q) });
  await store(single, added);
  await expectNoDifference(cases, async ({ q, before }) => {
    const after = await otherPages(q);
    return [...before, ...after].filter((url) => before.includes(url) !== after.includes(url));
  });
}
