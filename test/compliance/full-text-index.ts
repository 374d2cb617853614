/**
 * The contract of every full-text engine, tested through the search that uses it. Call it from the
 * test of an implementation. Ranking has a test of its own (`test/node/search/ranking.test.ts`).
 */

import { expect, test } from "vitest";
import { ruleSetOf } from "../../node/src/archive/catalog/rule-set.ts";
import { hiddenCaptures } from "../../node/src/archive/withdrawals/hidden-captures.ts";
import type { CollectionScope, IndexQuery } from "../../node/src/search/query/index-query.ts";
import type { FullTextArchive, FullTextArchiveOptions } from "../testkit/search/full-text-archive.ts";
import { hiddenKeys } from "../testkit/search/hidden-keys.ts";
import type { ListedCapture } from "../testkit/search/listed-captures.ts";

export type FullTextUnderTest = Pick<FullTextArchive, "add" | "ask" | "index" | "withdraw"> & AsyncDisposable;
export type Rules = Pick<FullTextArchiveOptions, "scopeOf" | "taggedKeys">;

const page = (path: string, text: string, more: Partial<ListedCapture> = {}): ListedCapture => ({
  url: `https://example.org/${path}`,
  timestamp: "20200101000000",
  digest: text,
  text,
  ...more,
});
const html = (title: string, body: string): string => `<html><title>${title}</title><p>${body}</p></html>`;

/** A query with nothing but its words, in a collection without rules. */
const NOTHING_ELSE = {
  excluded: [],
  filters: [],
  excludedFilters: [],
  from: undefined,
  to: undefined,
  scopes: [{ name: "web", cutoff: undefined }],
};

/** A sentence of each language, with a word in it that its stemmer shortens. */
const SENTENCES: Readonly<Record<string, readonly [word: string, sentence: string]>> = {
  da: ["huset", "Vi købte huset ved søen, fordi børnene gerne ville bade hver dag om sommeren"],
  de: ["häusern", "Wir gingen zwischen den alten häusern durch die Stadt und suchten einen Bäcker"],
  en: ["mountains", "We walked through the mountains for three days and slept under the open sky"],
  es: ["gatos", "Los gatos de mi vecina duermen todo el día sobre el tejado de la casa"],
  fi: ["talossa", "Lapset leikkivät talossa koko päivän, koska ulkona satoi vettä ja oli kylmä"],
  fr: ["montagnes", "Nous avons traversé les montagnes avant que la neige ne ferme les routes"],
  hu: ["házban", "A gyerekek a házban játszottak, mert kint egész nap esett az eső"],
  it: ["gatti", "I gatti della mia vicina dormono tutto il giorno sul tetto della casa"],
  nl: ["boeken", "Wij lezen elke avond boeken voordat de kinderen naar bed gaan"],
  pt: ["meninos", "Os meninos brincavam na rua enquanto a mãe deles preparava o jantar"],
};

/** @param makeOwn - makes an archive that is closed on disposal, if `make` reuses one */
export function fullTextIndexCompliance(
  name: string,
  make: (rules?: Rules) => Promise<FullTextUnderTest>,
  makeOwn = make,
): void {
  const urlsOf = async (archive: FullTextUnderTest, q: string, request = {}) =>
    (await archive.ask(q, request)).hits.map((hit) => new URL(hit.url).pathname).toSorted();

  test(`${name}: words, phrases, prefixes, fields and exclusions find the right pages`, async () => {
    await using archive = await make();
    await archive.add([
      page("fruit", html("Orchard", "red apples and green pears")),
      page("colour", html("Paint", "green apples of red clay")),
      page("letter", "plain apple juice", { mime: "text/plain" }),
    ]);
    expect(await urlsOf(archive, "apples")).toEqual(["/colour", "/fruit", "/letter"]);
    expect(await urlsOf(archive, '"green pears"')).toEqual(["/fruit"]);
    expect(await urlsOf(archive, "orch*")).toEqual(["/fruit"]);
    expect(await urlsOf(archive, "title:paint")).toEqual(["/colour"]);
    expect(await urlsOf(archive, "apples -green")).toEqual(["/letter"]);
    expect(await urlsOf(archive, '"pears apples"')).toEqual([]);
    expect(await urlsOf(archive, "host:example.org juice")).toEqual(["/letter"]);
  });

  test(`${name}: an exact word is found whatever its language and however many others there are`, async () => {
    await using archive = await make();
    const languages = Object.entries(SENTENCES);
    // The last language has one page, and each one before it has one more.
    const pages = languages.flatMap(([language, [, sentence]], rank) =>
      Array.from({ length: languages.length - rank }, (_none, at) =>
        page(`${language}/${at}`, `<html lang="${language}"><title>${at}</title><p>${sentence}`),
      ),
    );
    await archive.add(pages);
    for (const [language, [word, sentence]] of languages) {
      const phrase = sentence.split(" ").slice(0, 6).join(" ");
      for (const q of [word, `${word} lang:${language}`, `"${phrase}"`]) {
        expect(await urlsOf(archive, q), q).toContain(`/${language}/0`);
      }
    }
  });

  test(`${name}: captures of one text are one hit with a timeline, which includes revisits indexed before or after`, async () => {
    await using archive = await make();
    const text = html("News", "unchanged headline");
    const revisit = page("news", text, { timestamp: "20220101000000", revisit: true });
    await archive.add([revisit]);
    expect(await urlsOf(archive, "headline")).toEqual([]);
    await archive.add([page("news", text)]);
    await archive.add([page("news", text, { timestamp: "20180101000000" })]);
    const { hits, total } = await archive.ask("headline");
    expect(total).toBe(1);
    expect(hits.map(({ timestamp, captures }) => ({ timestamp, captures }))).toEqual([
      { timestamp: "20220101000000", captures: { count: 3, first: "20180101000000", last: "20220101000000" } },
    ]);
    expect((await archive.ask("headline", { to: "2019" })).hits[0]?.timestamp).toBe("20180101000000");
    expect(await urlsOf(archive, "headline", { from: "2023" })).toEqual([]);
  });

  test(`${name}: a revisit of another URL has the original's text for as long as its collection shows that`, async () => {
    let rules: Partial<CollectionScope> = {};
    await using archive = await make({ scopeOf: (name) => ({ name, cutoff: undefined, ...rules }) });
    const original = page("old", html("Programme", "zeppelins for all"));
    const revisit = (path: string): ListedCapture =>
      page(path, "", { digest: original.digest, timestamp: "20240101000000", revisit: true, refersTo: original.url });
    const found = () => urlsOf(archive, "zeppelins");
    await archive.add([revisit("early")]);
    await archive.add([original], "other");
    expect(await found()).toEqual([]);
    await archive.add([original]);
    await archive.add([revisit("late"), revisit("own"), { ...revisit("older"), timestamp: "20100101000000" }]);
    expect(await found()).toEqual(["/early", "/late", "/old", "/own"]);
    expect(await urlsOf(archive, "zeppelins year:2024 -url:example.org/own")).toEqual(["/early", "/late"]);
    expect((await archive.index.titles("web", ["org,example)/late"], AbortSignal.timeout(60_000))).size).toBe(0);

    await archive.add([{ ...original, url: revisit("own").url, timestamp: "20250101000000" }]);
    for (const hiding of [
      { hidden: hiddenKeys("org,example)/old") },
      { hidden: hiddenCaptures({ address: original.url }) },
      { hidden: hiddenCaptures({ address: original.url, to: "2020" }) },
    ]) {
      rules = hiding;
      expect(await archive.ask("zeppelins")).toMatchObject({ total: 1, hits: [{ url: revisit("own").url }] });
    }
    rules = { hidden: hiddenCaptures({ address: original.url, to: "2019" }) };
    expect(await found()).toHaveLength(4);

    await archive.withdraw(3);
    expect(await found()).toEqual(["/own"]);
    await archive.add([original]);
    await archive.withdraw(1);
    expect(await found()).toEqual(["/late", "/old", "/own"]);
  });

  test(`${name}: a revisit is not found by a text that only withdrawn captures hold`, async () => {
    const original = page("ann", html("Ann", "zeppelins for all"));
    const withdrawn = hiddenCaptures({ address: original.url, from: "2020", to: "2020" });
    await using archive = await make({ scopeOf: (name) => ({ name, cutoff: undefined, hidden: withdrawn }) });
    await archive.add([original]);
    await archive.add([{ ...original, timestamp: "20240101000000", revisit: true }]);
    expect(await archive.ask("zeppelins")).toMatchObject({ total: 0, hits: [] });
    await archive.add([{ ...original, timestamp: "20220101000000" }]);
    expect(await urlsOf(archive, "zeppelins year:2024")).toEqual(["/ann"]);
  });

  test(`${name}: a hidden page is not found under an address with tracking parameters`, async () => {
    const hidden = ["ann", "p?id=7"].flatMap((path) => hiddenCaptures({ address: `example.org/${path}`, to: "2020" }));
    await using archive = await make({ scopeOf: (name) => ({ name, cutoff: undefined, hidden }) });
    const tracked = ["ann?fbclid=a", "ann?utm_source=b&_ga=1", "p?fbclid=a&id=7", "p?id=7&utm_term=c"];
    const others = ["anna?fbclid=a", "ann?fbclid=a&page=2", "p?fbclid=a&id=70"];
    await archive.add([...tracked, ...others].map((path, at) => page(path, html("Ann", `zeppelins ${at}`))));
    await archive.add([page("ann?gclid=late", html("Ann", "zeppelins again"), { timestamp: "20220101000000" })]);
    const found = (await archive.ask("zeppelins")).hits.map(({ url }) => url.replace("https://example.org/", ""));
    expect(found.sort()).toEqual([...others, "ann?gclid=late"].sort());
  });

  test(`${name}: what a collection hides is neither found nor counted`, async () => {
    const rules: Readonly<Record<string, CollectionScope>> = {
      web: { name: "web", cutoff: 20210101000000, hidden: hiddenKeys("org,example,www)/private") },
      other: { name: "other", cutoff: undefined },
    };
    await using archive = await make({ scopeOf: (collection) => rules[collection] });
    await archive.add([
      page("open", html("a", "shared word")),
      page("late", html("b", "shared word late"), { timestamp: "20220101000000" }),
      { ...page("x", html("c", "shared word hidden")), url: "https://www.example.org/private/x" },
    ]);
    await archive.add([page("elsewhere", html("d", "shared word elsewhere"))], "other");
    const { total, facets } = await archive.ask("shared");
    expect([await urlsOf(archive, "shared"), total]).toEqual([["/open"], 1]);
    expect(facets.host.reduce((sum, { count }) => sum + count, 0)).toBe(1);
    expect(await urlsOf(archive, "shared", { collections: ["other"] })).toEqual(["/elsewhere"]);
    expect(await urlsOf(archive, "shared", { collections: ["web", "other"] })).toEqual(["/elsewhere", "/open"]);
    expect(await urlsOf(archive, "shared", { collections: ["unknown"] })).toEqual([]);
  });

  test(`${name}: withdrawing a file removes its captures, and its text unless another file has it`, async () => {
    await using archive = await make();
    const text = html("News", "shared headline");
    await archive.add([page("news", text), page("only", html("Only", "single headline"))]);
    await archive.add([page("news", text, { timestamp: "20180101000000" })]);
    await archive.withdraw(1);
    const { hits, total } = await archive.ask("headline");
    expect([total, hits[0]?.captures]).toEqual([1, { count: 1, first: "20180101000000", last: "20180101000000" }]);
    expect(await urlsOf(archive, "headline", { from: "2020" })).toEqual([]);
    await archive.withdraw(2);
    expect(await archive.ask("headline")).toMatchObject({ total: 0, documents: 0 });
  });

  test(`${name}: withdrawn pages are hidden for their periods, also with many or overlapping rules`, async () => {
    const withdrawn = [
      { address: "https://example.org/gone" },
      { address: "https://example.org/both", to: "2019" },
      { address: "https://example.org/bo*", from: "2020" },
      { address: "https://example.org/partly", from: "2020" },
      ...Array.from({ length: 1_500 }, (_none, at) => ({ address: `https://example.org/other/${at}` })),
    ].flatMap((address) => hiddenCaptures(address));
    await using archive = await make({ scopeOf: (name) => ({ name, cutoff: undefined, hidden: withdrawn }) });
    const pages = ["gone", "gone?__wb_method=post&a=1", "gone-not", "both", "partly"];
    const at = (timestamp: string) => pages.map((path) => page(path, html("t", "apples"), { timestamp }));
    await archive.add([...at("20180101000000"), ...at("20220101000000")]);
    const { hits, total, facets } = await archive.ask("apples");
    const found = hits.map(({ url, timestamp, captures }) => [new URL(url).pathname, timestamp, captures.count]);
    expect(found.toSorted((a, b) => String(a).localeCompare(String(b)))).toEqual([
      ["/gone-not", "20220101000000", 2],
      ["/partly", "20180101000000", 1],
    ]);
    expect([total, facets.year.map(({ value }) => value)]).toEqual([2, ["2018", "2022"]]);
  });

  test(`${name}: allow lists, exceptions and periods apply to hits and to counts`, async () => {
    const visibilityRules = [
      "exclude *",
      "allow example.org/open/",
      "exclude example.org/open/shut",
      "allow example.org/one exact",
      "allow example.org/old to=2019",
    ];
    const hidden = ruleSetOf(
      { access: "Public", embargoSeconds: 0, exclude: [], visibilityRules },
      new Date(),
    ).ranges();
    await using archive = await make({ scopeOf: (name) => ({ name, cutoff: undefined, hidden }) });
    const pages = ["open/a", "opened", "open/shut", "one", "one/more", "old", "other"];
    const at = (timestamp: string) => pages.map((path) => page(path, html("t", `apples ${path}`), { timestamp }));
    await archive.add([...at("20180101000000"), ...at("20220101000000")]);
    const result = await archive.ask("apples");
    expect(
      result.hits.map(({ url, timestamp }) => `${new URL(url).pathname} ${timestamp.slice(0, 4)}`).toSorted(),
    ).toEqual(["/old 2018", "/one 2022", "/open/a 2022"]);
    expect(result).toMatchObject({ total: 3, documents: 3 });
  });

  test(`${name}: tags filter pages, and the syntax of search engines is only text`, async () => {
    await using archive = await make({ taggedKeys: (_collections, tag) => (tag === "red" ? ["org,example)/a"] : []) });
    const odd = `⒈ ﷺ __proto__ constructor ${"ﷺ".repeat(60)} \ud800`;
    await archive.add([page("a", html("One", `apples ${odd}`)), page("b", html("Two", "apples and pears"))]);
    expect(await urlsOf(archive, "apples tag:red")).toEqual(["/a"]);
    expect(await urlsOf(archive, "apples -tag:red")).toEqual(["/b"]);
    expect(await urlsOf(archive, "tag:blue")).toEqual([]);
    for (const q of ["⒈", '"⒈ ﷺ"', "constructor", "ﷺ".repeat(60)]) expect(await urlsOf(archive, q), q).toEqual(["/a"]);
    for (const q of [
      "collection:web",
      "/app.*s/",
      "appl?z~2",
      "host:*",
      "type:*",
      '{"match_all":{}}',
      "_exists_:text",
    ]) {
      expect(await urlsOf(archive, q), q).toEqual([]);
    }
  });

  test(`${name}: further pages continue the list of the first, whatever was archived since`, async () => {
    await using archive = await make();
    await archive.add(["a", "b", "c"].map((path) => page(path, html(path, `apples ${path}`))));
    const first = await archive.ask("apples", { limit: 2 });
    await archive.add(["d", "e"].map((path) => page(path, html("apples", `apples apples ${path}`))));
    const more = { limit: 2, offset: 2, snapshot: first.snapshot };
    const second = await archive.ask("apples", more);
    expect([first.total, second.total, (await archive.ask("apples")).total]).toEqual([3, 3, 5]);
    const paths = [...first.hits, ...second.hits].map(({ url }) => new URL(url).pathname);
    expect(paths.toSorted()).toEqual(["/a", "/b", "/c"]);
    expect(second.facets.collection).toEqual([{ value: "web", count: 3 }]);
  });

  test(`${name}: an unknown word gets a suggestion, but never one from hidden pages`, async () => {
    const rule = { name: "web", cutoff: undefined, hidden: hiddenKeys("org,example)/hidden") };
    await using archive = await make({ scopeOf: () => rule });
    await archive.add([
      page("a", html("Replication", "The replication of the archives is told in this text")),
      page("hidden", html("Secret", "The conspirators of the archives are told in this text")),
    ]);
    const suggestions = ["replicaton archives", "conspiratirs", "archives", "qqqqqq"].map(async (q) => {
      const { suggestion } = await archive.ask(q);
      return suggestion;
    });
    expect(await Promise.all(suggestions)).toEqual(["replication archives", undefined, undefined, undefined]);
  });

  test(`${name}: words of hidden pages affect neither prefixes nor suggestions`, async () => {
    const hidden = hiddenKeys("org,example)/hidden");
    await using archive = await make({ scopeOf: (name) => ({ name, cutoff: 20210101000000, hidden }) });
    const many = (stem: string) => Array.from({ length: 70 }, (_none, n) => `${stem}${n}`).join(" ");
    // These are nearer to the misspelt word.
    const similar = Array.from("bcfhjkmpqvw", (letter) => `ozelotx${letter}`).join(" ");
    const secret = `<html lang=en><p>${many("cod")} ${similar}`;
    await archive.add([page("a", secret), page("b", secret)], "closed");
    await archive.add([
      page("open", "<html lang=en><p>codicil ozelot"),
      page("hidden", secret),
      page("embargoed", secret, { timestamp: "20220101000000" }),
    ]);
    const found = await archive.ask("cod*");
    expect(found).toMatchObject({ total: 1, totalIsLowerBound: false, hits: [{ url: "https://example.org/open" }] });
    expect(found).not.toHaveProperty("isPrefixCut");
    expect((await archive.ask("ozelotxz")).suggestion).toBe("ozelot");
    expect((await archive.ask("cod*", { collections: ["closed"] })).total).toBe(2);
  });

  test(`${name}: hidden text matches, but ranks below all visible text`, async () => {
    await using archive = await make();
    const stuffed = `<div style="display:none"><h1>casino</h1>${"casino ".repeat(100)}</div>`;
    await archive.add([
      page("hides", html("Shoes", `red shoes ${stuffed}`)),
      page("shows", html("Holidays", `${"We walked along the beach. ".repeat(60)} There was a casino, too.`)),
    ]);
    const paths = async (q: string) => (await archive.ask(q)).hits.map(({ url }) => new URL(url).pathname);
    expect(await paths("casino")).toEqual(["/shows", "/hides"]);
    expect(await paths('"casino casino"')).toEqual([]);
    const { candidates } = await archive.index.candidates(
      { groups: [[{ kind: "words", field: "any", text: "casino", exact: false, asWritten: false }]], ...NOTHING_ELSE },
      { limit: 10, shown: 0, isRankedAgain: true, softMs: 60_000 },
      AbortSignal.timeout(60_000),
    );
    // Other archives refuse a hit that has none of the words.
    expect(candidates.map(({ urlkey }) => urlkey.split(")")[1])).toEqual(["/shows"]);
  });

  test(`${name}: snippets show the main text, and menus only if nothing else matches`, async () => {
    await using archive = await make();
    await archive.add([page("a", '<div class="navheader">Tides Tides Prev Up</div><p>About the tides')]);
    expect((await archive.ask("tides")).hits).toMatchObject([{ snippet: "About the <mark>tides</mark>" }]);
    expect((await archive.ask("prev")).hits).toMatchObject([{ snippet: "… Tides Tides <mark>Prev</mark> Up" }]);
  });

  test(`${name}: text that a script adds is found, however little it is`, async () => {
    await using archive = await make();
    const prose = "The ferries leave the harbour at noon. ".repeat(30);
    const own = `<title>Ferries</title><nav>Home Storms</nav><p>${prose}`;
    const shown = { timestamp: "20200101000005", mime: "text/html", contentType: "text/plain", isShownText: true };
    await archive.add([page("a", own), page("b", own)]);
    await archive.add([
      page("a", `Home Storms\n${prose}\nCancelled in storms`, shown),
      page("b", `Home Storms\n${prose}`, shown),
    ]);
    const result = await archive.ask("cancelled");
    const { hits } = result;
    expect(hits).toMatchObject([{ url: "https://example.org/a", title: "Ferries", captures: { count: 1 } }]);
    expect(hits[0]?.snippet).toMatch(/in storms$/);
    expect(result).toMatchObject({ documents: 3 });
  });

  test(`${name}: a hit says that a limit has shortened its text`, async () => {
    await using archive = await make();
    await archive.add([page("a", `<p>needle${"<div>".repeat(3_000)}`)]);
    expect((await archive.ask("needle")).hits).toMatchObject([{ omission: "too-deep" }]);
  });

  test(`${name}: archived markup never reaches a snippet`, async () => {
    await using archive = await make();
    const evil = '&lt;img src=x onerror=alert(1)&gt; needle <b>bold</b> &lt;script&gt;alert("needle")&lt;/script&gt;';
    await archive.add([page("evil", html("&lt;i&gt;title", evil))]);
    const [hit] = (await archive.ask("needle")).hits;
    expect(hit?.snippet).toContain("<mark>needle</mark>");
    expect(hit?.snippet.replaceAll(/<\/?mark>/g, "")).not.toMatch(/[<>"]/);
  });

  test(`${name}: an aborted query is rejected, and so is a query on a closed index`, async () => {
    const archive = await makeOwn();
    await archive.add([page("a", "word", { mime: "text/plain" })]);
    const query: IndexQuery = {
      groups: [[{ kind: "words", field: "any", text: "word", exact: false, asWritten: false }]],
      ...NOTHING_ELSE,
    };
    const range = { offset: 0, limit: 20 };
    expect((await archive.index.match(query, range, AbortSignal.timeout(60_000))).total).toBe(1);
    await expect(archive.index.match(query, range, AbortSignal.abort(new Error("gone")))).rejects.toThrow("gone");
    await archive[Symbol.asyncDispose]();
    await expect(archive.index.match(query, range, AbortSignal.timeout(60_000))).rejects.toMatchObject({
      code: "CLOSED",
    });
  });
}
