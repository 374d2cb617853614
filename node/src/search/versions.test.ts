/** Pages that are crawled again and again: what the index stores, and which capture a hit opens. */
import { hash } from "node:crypto";
import { mkdirSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { randomNumbers } from "../../../test/bench/synthetic-pages.ts";
import { federatedRequest, federationOf, leafPeer } from "../../../test/testkit/search/federation-in-process.ts";
import { openIndexInProcess } from "../../../test/testkit/search/index-in-process.ts";
import { pageEntry } from "../../../test/testkit/search/page-entry.ts";
import { asReleasedIndex } from "../../../test/testkit/search/released-index.ts";
import { tempDir } from "../../../test/testkit/temp-dir.ts";
import { digestKey } from "../archive/warc/digest.ts";
import { type BatchEntry, IndexWriter } from "./index/index-writer.ts";
import { Ledger } from "./index/ledger.ts";
import { READER_VERSIONS } from "./index/reader-versions.ts";
import { lastStemOnlyDoc, openReader, openWriter } from "./index/schema.ts";
import type { CollectionScope, IndexQuery } from "./query/index-query.ts";
import { Matcher } from "./query/matcher.ts";
import { StoredCaptures } from "./query/stored-captures.ts";
import { parseQuery } from "./query-parser.ts";

const NEVER = new AbortController().signal;
const WEB: CollectionScope = { name: "web", cutoff: undefined };
const timeOf = (month: number): string => `2024${String(month).padStart(2, "0")}03000000`;
const monthOf = (time: number | string | undefined): number => Number(String(time).slice(4, 6));
const digestOf = (month: number, path = "a"): string => digestKey(`sha1:${hash("sha1", `${path} ${month}`)}`);
const blobOf = (sequence: number) => ({ sequence, hash: `file ${sequence}`, collection: "web" });

/** Its payload differs from those of all other months. */
function capture(month: number, body = "fern", path = "a"): BatchEntry {
  const entry = pageEntry(`https://${path}.example/`, { body, language: "en", timestamp: timeOf(month) });
  return { ...entry, digest: digestOf(month, path) };
}

function revisit(month: number, original: number): BatchEntry {
  return { ...capture(original), timestamp: timeOf(month), bringsText: false, document: undefined };
}

function hiding(month: number): CollectionScope {
  return { ...WEB, hidden: [{ keyFrom: "", keyTo: "~", timeFrom: timeOf(month), timeTo: timeOf(month) }] };
}

function openIndex(folder: string, readers = READER_VERSIONS) {
  const database = openWriter(`${folder}/fulltext.db`);
  const reader = openReader(`${folder}/fulltext.db`);
  const writer = new IndexWriter(database, undefined, readers);
  const matcher = new Matcher(reader, () => 0);
  const queryOf = (q: string, more: Partial<IndexQuery>) => ({ ...parseQuery(q, {}, [WEB]), ...more });
  const match = (q: string, more = {}) => matcher.match(queryOf(q, more), { offset: 0, limit: 10 }, 1);
  const list = (q: string, more = {}) => matcher.list(queryOf(q, more), { index: "", after: undefined }, 1).matches;
  return {
    ...{ database, writer, matcher, match, list },
    add: (blob: number, ...entries: BatchEntry[]) => writer.commit(blobOf(blob), entries),
    withdraw: (blob: number) => {
      while (!writer.remove({ sequence: blob, blob }));
      while (writer.purgeWithdrawn() === undefined);
    },
    months: (q: string, more: Partial<IndexQuery> = {}) => match(q, more).hits.map((hit) => monthOf(hit.timestamp)),
    documents: () => database.prepare("SELECT count(*) AS n FROM docs").get()?.["n"],
    [Symbol.dispose]: () => {
      reader.close();
      database.close();
    },
  };
}

test("equal texts are indexed once, and each capture keeps its digest, time and file", async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  for (const month of [2, 9, 5]) index.add(month, capture(month));
  expect(index.documents()).toBe(1);
  expect(index.match("fern").hits).toMatchObject([{ file: "file 9", captures: { count: 3 } }]);
  expect(index.months("fern", { from: Number(timeOf(3)), to: Number(timeOf(6)) })).toEqual([5]);
  expect(index.months("fern", { from: Number(timeOf(3)), to: Number(timeOf(4)) })).toEqual([]);
  expect(index.months("fern", { scopes: [{ ...WEB, cutoff: Number(timeOf(8)) }] })).toEqual([5]);
  expect(index.months("fern", { scopes: [hiding(9)] })).toEqual([5]);
  expect(index.months("fern", { order: "oldest" })).toEqual([2]);
  expect(index.list("fern").map(({ timestamp, digest }) => [monthOf(timestamp), digest])).toEqual(
    [9, 5, 2].map((month) => [month, digestOf(month)]),
  );
  expect(index.list("fern", { isFirstPerPage: true })).toMatchObject([{ since: Number(timeOf(2)) }]);
});

test("texts of another URL, status or payload of the same second stay apart", async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  const insecure = pageEntry("http://a.example/", { body: "fern", language: "en", timestamp: timeOf(2) });
  index.add(1, capture(1), { ...capture(1), digest: "same second" }, insecure, { ...capture(3), status: 404 });
  expect(index.documents()).toBe(4);
  expect(index.months("fern")).toEqual([2]);
});

test("a revisit is hidden and withdrawn with its own payload, although another has the same text", async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  index.add(1, revisit(7, 2));
  index.add(2, capture(1));
  expect(index.months("fern")).toEqual([1]);
  index.add(3, capture(2));
  expect(index.months("fern")).toEqual([7]);
  expect(index.months("fern", { scopes: [hiding(1)] })).toEqual([7]);
  expect(index.months("fern", { scopes: [hiding(2)] })).toEqual([1]);
  expect(index.list("fern", { scopes: [hiding(2)] })).toMatchObject([{ digest: digestOf(1) }]);
  expect(index.matcher.inventory(hiding(2), "", 1).inventory?.parts).toHaveLength(1);
  index.withdraw(3);
  expect(index.match("fern").hits).toMatchObject([{ file: "file 2", captures: { count: 1 } }]);
  index.add(4, capture(2));
  index.withdraw(2);
  expect(index.list("fern")).toMatchObject([{ digest: digestOf(2), timestamp: Number(timeOf(7)) }]);
});

test("a revisit of another URL borrows from the capture with its digest, among those with the same text", async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  const other = { url: "https://b.example/", target: capture(1).urlkey };
  const borrower = { ...capture(5, "fern", "b"), digest: digestOf(2), bringsText: false };
  index.add(1, capture(1));
  index.add(2, capture(2));
  index.add(3, { ...borrower, document: undefined, other });
  const { revisits } = index.writer;
  const resolved = revisits.resolve(revisits.nextDue(0) ?? expect.unreachable()) ?? expect.unreachable();
  expect(resolved.original).toMatchObject({ timestamp: timeOf(2), blob: { sequence: 2 } });
  index.writer.addBorrowed(resolved, borrower);
  index.writer.flush();
  const months = (scope: CollectionScope) => index.months("fern", { scopes: [scope], order: "newest" });
  expect([months(hiding(1)), months(hiding(2))]).toEqual([[5, 2], [1]]);
  index.withdraw(2);
  expect(months(WEB)).toEqual([1]);
});

test("a peer also gets the texts of a page that other weights could prefer", async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  const bodies = ["fern fern fern moss", "fern moss moss moss", "fern moss ash elm"];
  index.add(1, ...bodies.map((body, at) => capture(at + 1, body)));
  const range = { limit: 150, shown: 1, isRankedAgain: true };
  const { candidates, rest } = index.matcher.candidates(parseQuery("fern moss", {}, [WEB]), range, 1);
  expect([rest, ...candidates.map(({ digest }) => digest)]).toEqual([0, digestOf(2), digestOf(1)]);
});

test("the payloads of a page with hundreds of captures are all known, until they are withdrawn", async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  const entry = capture(1);
  const many = Array.from({ length: 300 }, (_none, at) => ({
    ...entry,
    timestamp: String(Number(entry.timestamp) + at),
    digest: digestOf(at),
  }));
  const held = () => many.filter(({ urlkey, digest }) => index.writer.texts.holds("web", urlkey, digest)).length;
  const hints = () => index.database.prepare("SELECT count(*) AS n FROM digest_times").get()?.["n"];
  index.add(1, ...many.slice(0, 280));
  expect([held(), hints()]).toEqual([280, 280]);
  index.add(2, ...many.slice(280));
  index.withdraw(1);
  expect([held(), hints()]).toEqual([20, 0]);
});

/** Adds a revisit for each of the seconds after the first capture of a document. */
const revisitsOf = (doc: number, count: number): string => `
  WITH RECURSIVE n(at) AS (SELECT 1 UNION ALL SELECT at + 1 FROM n WHERE at < ${count})
  INSERT INTO sightings SELECT page, timestamp + at, doc, blob, 0, digest FROM sightings, n WHERE doc = ${doc};
  UPDATE docs SET last = last + ${count} WHERE id = ${doc}`;

test("a list of pages reads none of their other captures, and a list of payloads only so many in one part", {
  tags: "system",
}, async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  index.add(1, capture(1, "fern", "b"), capture(1));
  index.database.exec(revisitsOf(2, 100_000));
  const readAll = vi.spyOn(StoredCaptures.prototype, "of");
  onTestFinished(() => readAll.mockRestore());
  const first = Number(timeOf(1));
  expect(index.list("fern", { isFirstPerPage: true })).toMatchObject([
    { since: first, timestamp: first + 100_000 },
    {},
  ]);
  expect(readAll).not.toHaveBeenCalled();
  const { matches, next } = index.matcher.list(parseQuery("fern", {}, [WEB]), { index: "", after: undefined }, 1);
  expect([matches.length, next?.doc]).toEqual([1, 2]);
});

test("the inventory of a page with 100,000 captures and a hidden one takes linear time", {
  tags: "system",
}, async () => {
  // Each scope gets its own index, because a second inventory does not read the captures again.
  const cpuOf = async (scope: CollectionScope): Promise<number> => {
    await using dir = await tempDir("versions");
    using index = openIndex(dir.path);
    index.add(1, capture(1));
    index.database.exec(revisitsOf(1, 100_000));
    index.add(2, capture(2));
    const before = process.threadCpuUsage();
    expect(index.matcher.inventory(scope, "", 1).inventory?.documents).toBe(1);
    return process.threadCpuUsage(before).user;
  };
  expect(await cpuOf(hiding(2))).toBeLessThan(4 * (await cpuOf(WEB)));
});

test("a hit opens the newest of equally good texts, in whatever order they arrived", async () => {
  const crawls = [
    capture(1, "fern ash"),
    capture(4, "fern elm"),
    capture(3, "fern oak"),
    capture(6, "fern ash elm oak yew"),
  ];
  for (const entries of [crawls, crawls.toReversed()]) {
    await using dir = await tempDir("versions");
    using index = openIndex(dir.path);
    index.add(1, ...entries);
    expect([index.months("fern"), index.months("fern", { scopes: [hiding(4)] })]).toEqual([[4], [3]]);
  }
});

test("ten texts of one page do not take away the pages that lack a word", async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  const texts = Array.from({ length: 12 }, (_none, at) => capture(at + 1, `fern moss issue${at}`));
  index.add(1, capture(1, "fern", "b"), ...texts);
  expect(index.months("fern moss")).toEqual([12, 1]);
});

test("a period between two crawls is decided for more than 10,000 pages", { tags: "system" }, async () => {
  await using dir = await tempDir("versions");
  using index = openIndex(dir.path);
  const paths = Array.from({ length: 10_050 }, (_none, at) => `p${at}`);
  for (const month of [1, 5, 9]) index.add(month, ...paths.map((path) => capture(month, "fern", path)));
  const may = { from: Number(timeOf(4)), to: Number(timeOf(6)) };
  expect(index.match("fern", may)).toMatchObject({ total: paths.length, totalIsLowerBound: false });
});

test("the documents of a released program merge when they are replaced, and keep their place and inventory", async () => {
  await using dir = await tempDir("versions");
  {
    using released = openIndex(dir.path);
    released.add(1, capture(1, "fern one"), capture(1, "fern", "b"));
    released.add(2, capture(2, "fern two"), revisit(3, 1));
    asReleasedIndex(released.database);
    expect(lastStemOnlyDoc(released.database)).toBe(Number.POSITIVE_INFINITY);
    expect(released.list("one")).toMatchObject([{ digest: digestOf(1), timestamp: Number(timeOf(3)) }]);
  }
  using index = openIndex(dir.path);
  const parts = () => index.matcher.inventory(WEB, "", 1).inventory?.parts;
  const before = parts();
  expect(lastStemOnlyDoc(index.database)).toBe(3);
  index.writer.replace(3, capture(2).document ?? expect.unreachable());
  index.add(1, capture(1), capture(1, "fern", "b"));
  expect(index.database.prepare("SELECT id FROM docs ORDER BY id").all()).toEqual([{ id: 4 }, { id: 5 }]);
  expect(index.list("fern").map(({ digest }) => digest)).toEqual([digestOf(1, "b"), digestOf(1), digestOf(2)]);
  expect([4, 5].map((doc) => index.matcher.columns.arrivals.fileOf(doc))).toEqual([0, 0]);
  expect(parts()).toEqual(before);
});

test("a list by file has the same order however the files were indexed, and continues after any position", async () => {
  const files = [
    [capture(1), capture(1, "fern", "b")],
    [capture(2, "fern", "c")],
    [capture(3), capture(3, "fern ash", "b"), capture(3, "fern", "d")],
  ];
  for (const order of [
    [1, 2, 3],
    [3, 1, 2],
    [3, 2, 1],
  ]) {
    await using dir = await tempDir("versions");
    using index = openIndex(dir.path);
    for (const file of order) {
      index.add(file, ...(files[file - 1] ?? []));
      index.matcher.refresh();
    }
    const query = { ...parseQuery("fern", {}, [WEB]), isFirstPerPage: true, isByFile: true };
    const hosts = (file?: number) => {
      const after = file === undefined ? undefined : ({ index: "", level: 0, file, doc: 0 } as const);
      return index.matcher
        .list(query, { index: "", after }, 1)
        .matches.map(({ url }) => new URL(url).host[0])
        .join("");
    };
    expect([hosts(), hosts(3), hosts(2)]).toEqual(["dcba", "cba", "ba"]);
  }
});

test("the payloads of one text move to a new one without scanning each other", { tags: "system" }, async () => {
  await using dir = await tempDir("versions");
  const timed = (entry: BatchEntry, at: number) => ({
    ...entry,
    timestamp: String(Number(entry.timestamp) + at),
    digest: digestOf(at),
  });
  const [before, after] = [capture(1), capture(1, "fern moss")];
  const cpuOf = (count: number, name: string): number => {
    const payloads = (entry: BatchEntry) => Array.from({ length: count }, (_none, at) => timed(entry, at));
    const folder = mkdirSync(`${dir.path}/${name}`, { recursive: true }) ?? "";
    {
      using former = openIndex(folder);
      former.add(1, ...payloads(before));
    }
    using index = openIndex(folder, { ...READER_VERSIONS, html: 1_000 });
    const entries = payloads(after);
    const started = process.threadCpuUsage();
    index.add(1, ...entries);
    const { user, system } = process.threadCpuUsage(started);
    expect([index.documents(), index.match("moss").hits[0]?.captures.count]).toEqual([1, count]);
    return (user + system) / count;
  };
  const few = cpuOf(400, "few");
  expect(cpuOf(6_400, "many")).toBeLessThan(3 * few);
});

test("a newer reader splits a document whose payloads turn out to have different texts", async () => {
  await using dir = await tempDir("versions");
  {
    using former = openIndex(dir.path);
    former.add(1, capture(1), capture(2), revisit(3, 2));
  }
  using index = openIndex(dir.path, { ...READER_VERSIONS, html: 1_000 });
  index.add(1, capture(1));
  expect(index.writer.texts.holds("web", capture(2).urlkey, digestOf(2), true)).toBe(false);
  index.add(1, capture(2, "fern moss"));
  expect([index.documents(), index.months("moss"), index.months("fern -moss")]).toEqual([2, [3], [1]]);
});

test("a ledger exports an equal text once, with the digest of each capture", async () => {
  await using dir = await tempDir("versions");
  using ledger = new Ledger(`${dir.path}/ledger.db`, "source", { encode: () => Buffer.from("{}"), onFlush: () => {} });
  ledger.writer.commit(blobOf(1), [capture(1)]);
  ledger.acknowledge([...ledger.changes(10)]);
  ledger.writer.commit(blobOf(2), [capture(2), revisit(3, 1)]);
  const sightings = [1, 2, 1].map((month) => ({ digest: digestOf(month) }));
  expect([...ledger.changes(10)]).toMatchObject([{ doc: 1, document: { json: undefined, sightings } }]);
});

test("archives with different crawls of the same pages give the first ten hits of a single index", async () => {
  await using dir = await tempDir("versions");
  const open = (name: string) => openIndexInProcess(`${dir.path}/${name}.db`);
  using single = open("single");
  using self = open("self");
  using one = open("one");
  using two = open("two");
  const random = randomNumbers(7);
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)] as T;
  const words = ["fern", "fern", "fern", "moss", "moss", "ivy", "ash", "elm"];
  const text = () => Array.from({ length: pick([3, 4, 6]) }, () => pick(words)).join(" ");
  const pages = Array.from({ length: 90 }, (_none, at) => ({ path: `p${at}`, texts: [text(), text()] }));
  for (let month = 1; month <= 12; month += 1) {
    const crawled = pages.filter(() => random() < 0.5).map(({ path, texts }) => capture(month, pick(texts), path));
    crawled.push(capture(month, `rare yew issue${month}`, "news"), capture(month, "yew", "trees"));
    for (const index of [single, [self, one, two][month % 3]]) index?.add(crawled);
  }
  const federation = federationOf(self, { peers: { one: leafPeer(one.leaf), two: leafPeer(two.leaf) } });
  const whole = federationOf(single, {});
  for (const q of ["fern", "ivy", "fern moss", "moss ivy elm", '"fern moss"', "rare yew", "ash -fern"]) {
    for (const more of [{}, { to: "202407" }, { sort: "newest" }, { sort: "oldest" }] as const) {
      const request = federatedRequest(q, more);
      const [found, wanted] = [await federation.search(request, NEVER), await whole.search(request, NEVER)];
      const shown = ({ hits }: typeof found) => hits.map(({ url, timestamp }) => `${url} ${timestamp}`);
      expect(shown(found), `${q} ${JSON.stringify(more)}`).toEqual(shown(wanted));
      expect(found.total).toBe(wanted.total);
    }
  }
});
