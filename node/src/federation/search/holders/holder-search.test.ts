/**
 * Searches of real indexes that hold copies of each other's files, compared with asking every archive.
 *
 * @module-tag system
 */
import { hash } from "node:crypto";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import {
  type FederationOptions,
  federatedRequest,
  federationOf,
  leafPeer,
  type PeerHandler,
} from "../../../../../test/testkit/search/federation-in-process.ts";
import { type IndexInProcess, openIndexInProcess } from "../../../../../test/testkit/search/index-in-process.ts";
import { statuses } from "../../../../../test/testkit/search/one-page-archives.ts";
import { pageEntry } from "../../../../../test/testkit/search/page-entry.ts";
import { randomFrom } from "../../../../../test/testkit/seeded-random.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import type { FederatedRequest, FederatedResponse } from "../../../archive/archive.ts";
import { aborted } from "../../../platform/lifecycle/unless-aborted.ts";
import { withinPartLimit } from "../../../protocol/inventory.ts";
import type { SearchResponseMessage } from "../../../protocol/search-messages.ts";
import type { CollectionScope } from "../../../search/query/index-query.ts";

const SIGNAL = new AbortController().signal;
const COLLECTIONS = ["web", "news"];
const WORDS = ["fern", "moss", "lichen", "heather", "gorse"];
const open = new AsyncDisposableStack();
let folder = "";
let opened = 0;

beforeAll(async () => {
  folder = open.use(await tempDir("holders")).path;
});
afterAll(() => open.disposeAsync());

interface Holding {
  /** Even files are in `web`, odd ones in `news`. Each has one site. */
  readonly files: readonly number[];
  /** Of each file. */
  readonly pages?: number;
  readonly rules?: Partial<CollectionScope>;
  /** Both collections have all files. */
  readonly isDoubled?: boolean;
}

function archiveOf({ files, pages = 6, rules, isDoubled }: Holding): IndexInProcess {
  opened += 1;
  const scopeOf = (name: string) => ({ name, cutoff: undefined, ...rules });
  const index = open.use(openIndexInProcess(join(folder, `${opened}.db`), scopeOf));
  for (const file of files) {
    const random = randomFrom(file + 1);
    const entries = Array.from({ length: pages }, (_none, page) => {
      const words = Array.from({ length: 4 + page }, () => WORDS[Math.floor(random() * WORDS.length)]);
      const text = { body: `plant ${words.join(" ")}`, language: "en", timestamp: `${2000 + (page % 6)}0101000000` };
      return pageEntry(`https://site${file}.example/${page}`, text);
    });
    for (const name of isDoubled ? COLLECTIONS : [COLLECTIONS[file % 2]])
      index.add(entries, name, hash("sha256", `${file}`));
  }
  return index;
}

function handlerOf({ leaf }: IndexInProcess): PeerHandler {
  return (message, signal) => leafPeer(leaf, message.filters?.collections ?? COLLECTIONS)(message, signal);
}

interface Scenario extends FederationOptions {
  readonly own?: Holding;
  readonly hasNoEmptyCollections?: boolean;
  /** Whom all peers name as holders. Default: each other. */
  readonly holders?: readonly string[];
  /** The peer that lists each collection as one part. */
  readonly abridged?: string;
}

async function federation(holdings: Readonly<Record<string, Holding>>, scenario: Scenario = {}) {
  const own = archiveOf(scenario.own ?? { files: [] });
  const archives = Object.entries(holdings).map(([name, holding]) => [name, archiveOf(holding)] as const);
  const holders = [...(scenario.holders ?? Object.keys(holdings))];
  const inventoryOf = async (name: string, { leaf }: IndexInProcess) => ({
    collections: withinPartLimit(await leaf.inventory(COLLECTIONS, SIGNAL), name === scenario.abridged ? 0 : undefined)
      .filter(({ documents }) => documents > 0 || !scenario.hasNoEmptyCollections)
      .map((one) => ({ ...one, holders })),
  });
  const honest = Object.fromEntries(archives.map(([name, index]) => [name, handlerOf(index)]));
  const peers = { ...honest };
  const inventories = Object.fromEntries(archives.map(([name, index]) => [name, () => inventoryOf(name, index)]));
  const searchOf = (options: FederationOptions) => {
    const service = federationOf(own, options);
    return (q = "plant", more: Partial<FederatedRequest> = {}) =>
      service.search(federatedRequest(q, { collections: COLLECTIONS, ...more }), SIGNAL);
  };
  const search = searchOf({ ...scenario, peers, inventories });
  const searchAll = searchOf({ peers: honest });
  // The first search fetches the inventories, which needs no timers here.
  await Promise.all([search(), searchAll()]);
  await setImmediate();
  return { search, searchAll, peers };
}

const resultOf = ({ hits, total }: FederatedResponse) => ({
  total,
  hits: hits.map(({ url, score, sources, captures }) => ({ url, score, sources, captures })),
});
const withoutSources = ({ hits, total }: FederatedResponse) => ({ total, urls: hits.map(({ url }) => url) });

test.each([1, 2, 3, 4, 5, 6])("the results are those of asking every archive: seed %i", async (seed) => {
  const random = randomFrom(seed);
  const holding = (): Holding => ({
    files: [0, 1, 2, 3].filter(() => random() < 0.6),
    ...(random() < 0.15 && { pages: 3 }),
    ...(random() < 0.15 && { rules: { cutoff: 20030601000000 } }),
  });
  const holdings = { a: holding(), b: holding(), c: holding(), d: holding() };
  const { search, searchAll } = await federation(holdings, { own: holding(), random: () => 0.9 * random() });
  for (const q of ["plant", "fern moss", "gorse -heather"]) {
    for (const more of [{}, { offset: 10 }, { sort: "oldest" }] as const) {
      const found = await search(q, more);
      expect(withoutSources(found)).toEqual(withoutSources(await searchAll(q, more)));
      expect(Object.values(statuses(found))).toContain("covered");
    }
  }
});

test("each collection is searched once, so counts are exact, and hits still name all holders", async () => {
  const a: Holding = { files: [0, 1], pages: 170 };
  const b: Holding = { files: [1, 2], pages: 170 };
  const { search, searchAll } = await federation({ a, b, c: b }, { known: { c: { state: "suspect" } } });
  const [found, ofAll] = [await search(), await searchAll()];
  expect(statuses(found)).toEqual({ a: "ok", b: "ok", c: "covered" });
  expect(found).toMatchObject({ total: 510, totalIsLowerBound: false, coverage: { documents: 1 } });
  expect(ofAll.totalIsLowerBound).toBe(true);
  expect(resultOf(found).hits).toEqual(resultOf(ofAll).hits);
  const news = found.coverage.collections?.filter(({ name }) => name === "news") ?? [];
  expect(news.map(({ node_id }) => node_id).sort()).toEqual(["a", "b", "c"]);
  expect(new Set(news.flatMap(({ answered_by }) => answered_by)).size).toBe(1);
});

const OVERLAPPING = { a: { files: [0, 2], pages: 170 }, b: { files: [2, 4], pages: 170 } };

test.each([{}, { offset: 50 }, { offset: 90 }, { offset: 200 }, { sort: "oldest" }] as const)(
  "holders whose files overlap give an exact total, although they send only some matches: %o",
  async (more) => {
    const { search } = await federation(OVERLAPPING, { own: { files: [4, 6], pages: 100 } });
    const found = await search("plant", more);
    expect([found.total, found.totalIsLowerBound, found.totalEstimate]).toEqual([610, false, undefined]);
  },
);

test.each<[string, Scenario]>([
  ["this archive has restrictions", { hasRestrictions: true }],
  ["a holder is not trusted", { known: { b: { isTrusted: false } } }],
])("hashes of pages are not counted if %s", async (_what, scenario) => {
  const found = await (await federation(OVERLAPPING, scenario)).search();
  expect(found.totalIsLowerBound).toBe(true);
  expect(found.total).toBeLessThan(510);
});

test.each<[string, (hashes: string) => string | undefined]>([
  ["none", () => undefined],
  ["too few", (hashes) => hashes.slice(8)],
  ["too many", (hashes) => `${hashes}AAAAAAAA`],
  ["an incomplete one", (hashes) => hashes.slice(1)],
])("the total is a lower bound if a holder sends %s of the hashes of its pages", async (_what, change) => {
  const { search, peers } = await federation(OVERLAPPING);
  const honest = handlerOf(archiveOf(OVERLAPPING.b));
  peers["b"] = async (message, signal) => {
    const body = (await honest(message, signal)).body as SearchResponseMessage;
    const levels = body.levels?.map((level) => ({ ...level, page_hashes: change(level.page_hashes ?? "") }));
    return { status: 200, body: { ...body, levels } };
  };
  expect((await search()).totalIsLowerBound).toBe(true);
});

test("hidden pages are not among the hashes", async () => {
  const rules = { cutoff: 20040601000000 };
  const { search } = await federation({ a: { ...OVERLAPPING.a, rules }, b: { ...OVERLAPPING.b, rules } });
  expect(await search()).toMatchObject({ total: 3 * 142, totalIsLowerBound: false });
});

const HIDDEN = { keyFrom: "example,site0)/1", keyTo: "example,site0)/2", timeFrom: "0", timeTo: "99999999999999" };

test.each<[string, Holding]>([
  ["other files under the same name", { files: [4, 6] }],
  ["a part of the files", { files: [0] }],
  ["an index that lags", { files: [0, 2], pages: 5 }],
  ["a longer embargo", { files: [0, 2], rules: { cutoff: 20030601000000 } }],
  ["an exclusion", { files: [0, 2], rules: { hidden: [HIDDEN] } }],
  ["nothing to show", { files: [0, 2], rules: { cutoff: 0 } }],
])("an archive with %s does not answer for the owner", async (_what, holding) => {
  const known = { holder: { roles: ["search", "index"] } };
  const { search } = await federation({ holder: holding, owner: { files: [0, 2] } }, { own: holding, known });
  expect(statuses(await search())).toMatchObject({ owner: "ok" });
});

const FILES = { files: [0, 1] };

test("this archive answers for peers only from collections that the user may read", async () => {
  const { search } = await federation({ owner: FILES }, { own: FILES });
  expect(statuses(await search())).toEqual({ owner: "covered" });
  const found = await search("plant", { collections: ["web"] });
  expect([statuses(found), found.total]).toEqual([{ owner: "ok" }, 12]);
});

test("a holder that has lost its complete index since its inventory is replaced, and does not count", async () => {
  const known = { holder: { roles: ["search", "index"] } };
  const { search, peers } = await federation({ holder: FILES, owner: FILES }, { known });
  expect(statuses(await search())).toMatchObject({ owner: "covered" });
  const honest = handlerOf(archiveOf(FILES));
  const unindexed = [{ name: "web", owner: "owner", collection: "web", title: "Web" }];
  peers["holder"] = async (message, signal) => ({
    status: 200,
    body: { ...((await honest(message, signal)).body as SearchResponseMessage), unindexed },
  });
  const found = await search();
  expect([statuses(found)["owner"], found.total]).toEqual(["ok", 12]);
  const web = found.coverage.collections?.filter(({ name }) => name === "web");
  expect(web?.flatMap(({ answered_by }) => answered_by)).not.toContain("holder");
});

test("a peer that claims the files of another answers for it only if that one names it, or by the role index", async () => {
  const holdings = { claimant: FILES, owner: FILES };
  const unnamed = await federation(holdings, { holders: [] });
  expect(statuses(await unnamed.search())).toEqual({ claimant: "ok", owner: "ok" });
  const byRole = await federation(holdings, { holders: [], known: { claimant: { roles: ["search", "index"] } } });
  expect(statuses(await byRole.search())).toEqual({ claimant: "ok", owner: "covered" });
  const untrusted = await federation(holdings, { known: { claimant: { isTrusted: false } } });
  expect(statuses(await untrusted.search())).toMatchObject({ owner: "ok" });
});

test("an index-only mirror answers only for its owner, and for those that name its owner", async () => {
  const known = { index: { roles: ["search", "index"] } };
  const indexOf = (owner: string) => ({ ...FILES, rules: { indexOf: owner } });
  const ofOwner = await federation(
    { index: indexOf("owner"), owner: FILES, copy: FILES },
    { known, holders: ["owner"] },
  );
  expect(statuses(await ofOwner.search())).toEqual({ index: "ok", owner: "covered", copy: "covered" });
  const ofOther = await federation(
    { index: indexOf("claimant"), owner: FILES },
    { known, holders: [], own: indexOf("claimant") },
  );
  expect(statuses(await ofOther.search())).toMatchObject({ owner: "ok" });
});

test("a search that names a collection asks one holder of each different collection of that name", async () => {
  const holdings = { a: FILES, b: FILES, namesake: { files: [3] }, without: { files: [2] } };
  const scenario = { known: { b: { state: "suspect" } }, hasNoEmptyCollections: true } as const;
  const { search, searchAll } = await federation(holdings, scenario);
  const news = { named: ["news"], collections: ["news"] };
  const found = await search("plant", news);
  expect(statuses(found)).toEqual({ a: "ok", b: "covered", namesake: "ok", without: "covered" });
  expect(found).toMatchObject({ total: 12, totalIsLowerBound: false, coverage: { documents: 1 } });
  expect(resultOf(found)).toEqual(resultOf(await searchAll("plant", news)));
  expect(found.coverage.collections?.map(({ name }) => name)).toEqual(["news", "news", "news"]);
  expect((await search("plant", { named: ["new"], collections: [] })).coverage.peers.selected).toBe(4);
});

test("equivalent holders share the searches", async () => {
  const random = randomFrom(1);
  const { search } = await federation({ a: FILES, b: FILES, c: FILES }, { random: () => 0.9 * random() });
  const asked: string[] = [];
  for (let round = 0; round < 30; round += 1) {
    asked.push(...(await search()).peers.flatMap(({ node_id, status }) => (status === "ok" ? node_id : [])));
  }
  expect(asked).toHaveLength(30);
  for (const name of ["a", "b", "c"]) expect(asked.filter((one) => one === name).length).toBeGreaterThan(4);
});

test("pages up to result 1,000 form one list while the holders change", async () => {
  const random = randomFrom(2);
  const [a, b, c] = [{ files: [0, 1, 2, 3] }, { files: [2, 3, 4, 5] }, { files: [4, 5, 0, 1] }];
  const holdings = { a: { ...a, pages: 170 }, b: { ...b, pages: 170 }, c: { ...c, pages: 170 } };
  const { search } = await federation(holdings, { random: () => 0.9 * random() });
  const urls = new Set<string>();
  for (let offset = 0; offset < 1_000; offset += 100) {
    for (const { url } of (await search("plant fern", { offset, limit: 100, timeoutMs: 60_000 })).hits) urls.add(url);
  }
  expect(urls.size).toBe(1_000);
}, 120_000);

const PREFERRED = { known: { first: { roles: ["search", "index"] } } };

test.each<[string, () => PeerHandler]>([
  ["fails", () => async () => ({ status: 500, body: undefined })],
  ["does not respond", () => (_message, signal) => aborted(signal).then(() => ({ status: 504, body: undefined }))],
  ["has lost a file", () => handlerOf(archiveOf({ files: [0] }))],
])("another holder answers when the chosen one %s", async (_what, handler) => {
  const { search, searchAll, peers } = await federation({ first: FILES, second: FILES }, PREFERRED);
  peers["first"] = handler();
  const found = await search("plant", { timeoutMs: 6_000 });
  expect(statuses(found)).toEqual({ first: "covered", second: "ok" });
  expect(resultOf(found)).toEqual(resultOf(await searchAll()));
});

test("when all holders fail, nothing counts as covered", async () => {
  const { search, peers } = await federation({ first: FILES, second: FILES });
  for (const name of ["first", "second"]) peers[name] = async () => ({ status: 500, body: undefined });
  const found = await search();
  expect(Object.values(statuses(found))).toEqual(["unreachable", "unreachable"]);
  expect(found).toMatchObject({ totalIsLowerBound: true, coverage: { collections: [] } });
});

test("a holder that withholds matches is found out, and the other archive is asked again", async () => {
  const { search, peers } = await federation({ first: FILES, second: FILES }, { ...PREFERRED, random: () => 0.99 });
  const honest = handlerOf(archiveOf(FILES));
  peers["first"] = (message, signal) => honest({ ...message, query: "absent" }, signal);
  expect((await search()).total).toBe(0);
  await expect.poll(async () => (await search()).total, { timeout: 20_000 }).toBe(12);
});

const INDEX_ROLE = { roles: ["search", "index"] };

test.each<[string, Scenario]>([
  ["is dead", { known: { index: INDEX_ROLE, owner: { state: "dead" } } }],
  ["has the weight 0", { known: { index: INDEX_ROLE, owner: { weight: 0 } } }],
  ["exceeds maxPeers", { known: { index: INDEX_ROLE, owner: { weight: 1_000 } }, maxPeers: 1 }],
])("a peer that %s is covered if its files were searched elsewhere", async (_what, scenario) => {
  const { search, peers } = await federation({ index: FILES, owner: FILES }, { ...scenario, holders: [] });
  const found = await search();
  expect(statuses(found)).toEqual({ index: "ok", owner: "covered" });
  expect(found).toMatchObject({ total: 12, totalIsLowerBound: false, ranking: "exact", coverage: { documents: 1 } });
  expect(found.coverage.collections).toContainEqual({ node_id: "owner", name: "web", answered_by: ["index"] });
  peers["index"] = handlerOf(archiveOf({ files: [0] }));
  const lacking = await search();
  expect([statuses(lacking)["owner"] === "covered", lacking.totalIsLowerBound]).toEqual([false, true]);
});

test("a skipped peer is not covered by a partial copy, or by one that may not answer for it", async () => {
  const owner = { state: "dead" } as const;
  const partial = await federation({ index: { files: [0] }, owner: FILES }, { known: { index: INDEX_ROLE, owner } });
  expect(statuses(await partial.search())).toEqual({ index: "ok", owner: "dead" });
  const unnamed = await federation({ claimant: FILES, owner: FILES }, { known: { owner }, holders: [] });
  expect(statuses(await unnamed.search())).toEqual({ claimant: "ok", owner: "dead" });
});

test.each(["web", "news"])(
  "an archive with two equal collections is searched fully after it has lost %s",
  async (lost) => {
    const { search, peers } = await federation({ owner: { files: [0], isDoubled: true } });
    peers["owner"] = handlerOf(archiveOf({ files: [lost === "web" ? 1 : 0] }));
    expect(await search()).toMatchObject({ total: 6, totalIsLowerBound: false });
  },
);

test.each(["index", "owner"])("a collection that the %s lists as one part equals the same files", async (abridged) => {
  const scenario = { known: { index: INDEX_ROLE }, holders: [], abridged };
  const owner = { files: [0, 2, 4] };
  const whole = await federation({ index: { files: [0, 1, 2, 4] }, owner }, scenario);
  const found = await whole.search();
  expect(statuses(found)).toEqual({ index: "ok", owner: "covered" });
  expect(resultOf(found)).toEqual(resultOf(await whole.searchAll()));
  const partial = await federation({ index: { files: [0, 1, 2] }, owner }, scenario);
  expect(statuses(await partial.search())).toMatchObject({ owner: "ok" });
});

test("an archive whose equal collections have shrunk is asked again while another one is silent", async () => {
  const { search, peers } = await federation({ owner: { files: [0], isDoubled: true }, silent: { files: [2] } });
  peers["owner"] = handlerOf(archiveOf({ files: [0], pages: 5, isDoubled: true }));
  peers["silent"] = (_message, signal) => aborted(signal).then(() => ({ status: 504, body: undefined }));
  const found = await search("plant", { timeoutMs: 2_000 });
  expect([statuses(found), found.total]).toEqual([{ owner: "ok", silent: "timeout" }, 5]);
});

test("a download has the pages that have reached a peer since its last inventory", async () => {
  const { search, peers } = await federation({ owner: FILES }, { own: FILES });
  peers["owner"] = handlerOf(archiveOf({ files: [0, 1, 2] }));
  const found = await search("plant", { limit: 100, needsListing: true });
  expect([statuses(found), found.listing?.all?.length]).toEqual([{ owner: "ok" }, 18]);
});
