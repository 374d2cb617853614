import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import {
  type SampleCapture,
  SampleCatalog,
  SampleList,
  writeEarlierSites,
} from "../../../../test/testkit/components/site-list-parts.ts";
import { tempDir } from "../../../../test/testkit/temp-dir.ts";
import { surt } from "../../archive/captures/surt.ts";
import { isVisible, scopeOf } from "../../archive/catalog/access.ts";
import { hiddenCaptures, hidingOf } from "../../archive/withdrawals/hidden-captures.ts";
import type { CollectionConfig } from "../../contract/settings/collections.ts";
import { PageStore } from "./page-store.ts";
import type { ViewInput } from "./site-view.ts";

const YEAR_MS = 365 * 86_400_000;
const timeOf = (year: number): number => Number(`${year}0304050607`);
const page = (url: string, year: number, text: string): SampleCapture => ({
  url,
  time: timeOf(year),
  kind: "html",
  text,
});
const setYear = (year: number) => vi.useFakeTimers({ toFake: ["Date"], now: Date.UTC(year, 6) });
const cardsOf = async (list: SampleList, q = "") =>
  (await list.list({ q, sort: "title" })).sites.map(
    ({ host, title, first, last, captures }) =>
      `${host} "${title}" ${first.slice(0, 4)}-${last.slice(0, 4)} ${captures}`,
  );

afterEach(() => void vi.useRealTimers());

/** The judge: what a scan of all captures finds, by the address of each site. */
function recount(catalog: SampleCatalog) {
  const config = JSON.parse(catalog.view.config) as CollectionConfig;
  const scope = scopeOf(config, new Date(), hidingOf(catalog.withdrawnPages));
  const repeated = catalog.reads.repeatedFiles();
  const addressOf = ({ url }: SampleCapture): string => {
    const { host, pathname, search } = new URL(url);
    const path = pathname + search.replace("_ga=1&", "");
    const record = catalog.records.find((one) => one.host === host && one.path && path.startsWith(one.path));
    return host + (record?.path ?? "");
  };
  const isShown = ({ url, time }: SampleCapture) => isVisible(scope, { urlkey: surt(url), timestamp: String(time) });
  const all = [...catalog.files].flatMap(([file, captures]) => (repeated.has(file) ? [] : captures));
  const shown = all.filter(isShown).sort((a, b) => a.time - b.time);
  const isPage = ({ kind }: SampleCapture) => kind === "html" || kind === "pdf";
  const counted = shown.filter(
    (one, at) =>
      isPage(one) ||
      (one.kind === "revisit" && shown.slice(0, at).some((other) => other.url === one.url && isPage(other))),
  );
  const sites = [...Map.groupBy(counted, addressOf)].filter(([, own]) => own.some(({ kind }) => kind === "html"));
  const totals = sites.map(([address, own]) => {
    const pages = new Set(own.map(({ url }) => url)).size;
    return [address, { pages, captures: own.length, first: `${own[0]?.time}`, last: `${own.at(-1)?.time}` }] as const;
  });
  const stored = catalog.records.map(({ host, path = "" }) => {
    return [host + path, all.filter((one) => addressOf(one) === host + path).length] as const;
  });
  const visible = [...catalog.files.values()].flat().filter(isShown);
  return { totals: new Map(totals), stored: new Map(stored), visible };
}

const HOSTS = ["a.example", "b.example", "c.example"];
const PATHS = [
  "/",
  "/",
  "/news",
  "/news?utm_source=x",
  "/news/1",
  "/club/a",
  "/club/b?id=1",
  "/club/b?_ga=1&id=1",
  "/2020",
];
const captures = fc
  .record({
    host: fc.constantFrom(...HOSTS),
    path: fc.constantFrom(...PATHS),
    year: fc.integer({ min: 2018, max: 2026 }),
    kind: fc.constantFrom("html", "html", "html", "revisit", "revisit", "image", "redirect", "pdf"),
    version: fc.nat(5),
  })
  .map(({ host, path, year, kind, version }): SampleCapture => {
    const url = `http://${host}${kind === "pdf" ? `/club/${version}.pdf` : path}`;
    return { url, time: timeOf(year), kind, text: kind === "redirect" ? `${PATHS[version]}` : `${url} v${version}` };
  });
const files = fc.array(captures, { minLength: 1, maxLength: 25, size: "max" });
const RULES = [
  "exclude * from=2024",
  "exclude * from=2020 to=2021",
  "exclude * newer=3y",
  "exclude * older=7y",
  "exclude b.example",
  "exclude a.example/club/",
  "allow b.example/news",
];
const WITHDRAWN = [
  { address: "http://a.example/" },
  { address: "http://a.example/news" },
  { address: "http://c.example/club/b?id=1" },
  { address: "http://c.example/", from: "2022" },
];
const RECORDS = [
  { host: "a.example", path: "/club/b?id=1" },
  { host: "a.example", path: "/club/" },
  { host: "a.example" },
  { host: "c.example" },
  { host: "b.example", goodUntil: "20210101000000" },
];
const step = <const T extends string, V>(type: T, value: fc.Arbitrary<V>) =>
  fc.record({ type: fc.constant(type), value });
const changes = fc.oneof(
  { weight: 4, arbitrary: step("add", files) },
  { weight: 2, arbitrary: step("withdraw", fc.nat()) },
  step("restore", fc.nat()),
  step("copy", fc.nat()),
  step("rules", fc.subarray(RULES, { maxLength: 3 })),
  step("embargo", fc.nat(6)),
  step("pages", fc.subarray(WITHDRAWN)),
  step("records", fc.subarray(RECORDS)),
  step("year", fc.constantFrom(1, 1, -1)),
  step("rebuild", fc.constant(0)),
);
type Change = typeof changes extends fc.Arbitrary<infer T> ? T : never;
/** What follows a change: the list is completed, or held up, or its node stops after this many writes. */
const sequels = fc.oneof(fc.constant("settle"), fc.constant("hold"), fc.integer({ min: 1, max: 60 }));

function applyChange(catalog: SampleCatalog, trash: (readonly SampleCapture[])[], change: Change): void {
  const [file, held] = [...catalog.files][Number(change.value) % catalog.files.size] ?? [];
  const actions: Record<Change["type"], () => void> = {
    add: () => change.type === "add" && catalog.add(change.value),
    withdraw: () => file && held && [trash.push(held), catalog.withdraw(file)],
    restore: () => trash.splice(Number(change.value) % trash.length, 1).map((one) => catalog.add(one)),
    copy: () => file && held && catalog.noteCopy(file, catalog.add(held.slice(1))),
    rules: () => change.type === "rules" && Object.assign(catalog.rules, { visibilityRules: change.value }),
    embargo: () => Object.assign(catalog.rules, { embargoSeconds: (Number(change.value) * YEAR_MS) / 1_000 }),
    pages: () =>
      change.type === "pages" &&
      Object.assign(catalog, { withdrawnPages: change.value.flatMap((one) => hiddenCaptures(one)) }),
    records: () => change.type === "records" && Object.assign(catalog, { records: change.value }),
    year: () => setYear(new Date().getUTCFullYear() + Number(change.value)),
    rebuild: () => catalog.rebuild(),
  };
  actions[change.type]();
}

/** @param before - the addresses that were listed before the change. @returns those that are listed now */
async function expectNothingHiddenOrLost(catalog: SampleCatalog, list: SampleList, before: readonly string[]) {
  const { totals, visible } = recount(catalog);
  const { sites } = await list.list();
  for (const { host, title, front, first, last } of sites) {
    const own = visible.filter(({ url }) => url.includes(host));
    expect(own.map(({ time }) => String(time))).toEqual(expect.arrayContaining([first, last]));
    const fronts = own.filter(({ url, time }) => url === front.url && String(time) === front.timestamp);
    expect(fronts.flatMap(({ text }) => [text, ""])).toContain(title);
  }
  const listed = sites.map(({ host, path = "" }) => host + path);
  expect(listed).toEqual(expect.arrayContaining(before.filter((address) => totals.has(address))));
  return listed;
}

async function expectFullRecount(catalog: SampleCatalog, list: SampleList): Promise<void> {
  const { totals, stored } = recount(catalog);
  const { sites, isUpdating } = await list.list();
  expect(isUpdating).toBe(false);
  // A short page does not show how many sites there are.
  expect((await list.list({ limit: 1 })).total).toBe(sites.length);
  const found = sites.map(
    ({ host, path = "", pages, captures, first, last }) => [host + path, { pages, captures, first, last }] as const,
  );
  // A PDF file makes a site only of one with a record.
  expect(new Map(found.filter(([address]) => totals.has(address) || !stored.has(address)))).toEqual(totals);
  const usage = await list.calls.usage({ view: catalog.view, days: undefined });
  expect(new Map(Array.from(usage.sites, ([address, amount]) => [address, amount.captures]))).toEqual(stored);
  using fresh = new SampleList(catalog);
  await fresh.settle();
  const rowsOf = ({ database }: SampleList) =>
    [
      "summaries ORDER BY site",
      "sites ORDER BY site",
      "pages ORDER BY urlkey",
      "page_order",
      "host_usage",
      "usage ORDER BY site",
    ].map((table) =>
      database
        .prepare(`SELECT * FROM ${table}`)
        .all()
        .map(({ json, ...row }) => [row, JSON.parse(String(json ?? 0)) as unknown]),
    );
  expect(rowsOf(list)).toEqual(rowsOf(fresh));
}

async function live(first: readonly SampleCapture[][], all: readonly [Change, "settle" | "hold" | number][]) {
  setYear(2027);
  await using folder = await tempDir("sites");
  const [catalog, trash] = [new SampleCatalog(), []];
  let list = new SampleList(catalog, folder.path);
  let listed: readonly string[] = [];
  const restart = () => {
    list[Symbol.dispose]();
    list = new SampleList(catalog, folder.path);
  };
  const interrupt = async (writes: number) => {
    list.failsAt = list.writes + writes;
    await list.settle().catch(() => undefined);
    restart();
  };
  for (const file of first) catalog.add(file);
  for (const [change, sequel] of all) {
    applyChange(catalog, trash, change);
    if (change.type === "rebuild") restart();
    if (typeof sequel === "number") await interrupt(sequel);
    list.holdFiles();
    listed = await expectNothingHiddenOrLost(catalog, list, listed);
    if (sequel !== "settle") continue;
    await list.settle();
    await expectFullRecount(catalog, list);
    listed = await expectNothingHiddenOrLost(catalog, list, listed);
  }
  await list.settle();
  await expectFullRecount(catalog, list);
  list[Symbol.dispose]();
}

test("after any changes and restarts, the list shows nothing hidden, loses no site, and ends as a full recount", {
  timeout: 300_000,
}, async () => {
  const steps = fc.array(fc.tuple(changes, sequels), { minLength: 4, maxLength: 16, size: "max" });
  const property = fc.property(fc.tuple(files, files), steps, live);
  await fc.assert(property, { seed: Number(process.env["ARCHIVE_TEST_SEED"] ?? 1), numRuns: 20, endOnFailure: true });
});

test.each([
  ['"Casino" 2022 latest, 3 captures', undefined, ""],
  ['"Choir" 2021 kept, 3 captures', 2021, ""],
  ['"Singers" 2020 kept, 2 captures', 2021, "from=2021 to=2021"],
  ['"" 2022 doubtful, 1 captures', 2021, "to=2021"],
  ['"Choir" 2021 latest, 2 captures', 2021, "from=2022"],
])("the card of a site that was taken over is %s", async (card, goodYear, hidden) => {
  const catalog = new SampleCatalog();
  catalog.add(["Singers", "Choir", "Casino"].map((title, at) => page("http://choir.example/", 2020 + at, title)));
  catalog.records = [{ host: "choir.example", goodUntil: (goodYear && String(timeOf(goodYear))) || undefined }];
  catalog.rules = { visibilityRules: hidden === "" ? [] : [`exclude * ${hidden}`] };
  using list = new SampleList(catalog);
  await list.settle();
  const { title, front, frontState = "latest", captures } = (await list.list()).sites[0] ?? expect.unreachable();
  expect(`"${title}" ${front.timestamp.slice(0, 4)} ${frontState}, ${captures} captures`).toBe(card);
});

test("a site that comes back unchanged gets its title back", async () => {
  const catalog = new SampleCatalog();
  const at = (year: number, title: string) => page("http://choir.example/", year, title);
  catalog.add([at(2020, "Choir"), at(2021, "Maintenance"), { ...at(2022, "Choir"), kind: "revisit" }]);
  using list = new SampleList(catalog);
  await list.settle();
  expect((await list.list()).sites).toMatchObject([
    { title: "Choir", front: { timestamp: "20200304050607" }, captures: 3 },
  ]);
});

test("all sites stay listed while a withdrawal is applied, and no filter finds its titles", async () => {
  const catalog = new SampleCatalog();
  const fileOf = (year: number, title: string) =>
    Array.from({ length: 300 }, (_none, at) => page(`http://s${at}.example/`, year, title));
  catalog.add(fileOf(2010, "Early"));
  const late = catalog.add([...fileOf(2020, "Late"), page("http://z.example/", 2020, "Late")]);
  using list = new SampleList(catalog);
  await list.settle();
  // The counting is held up at this file, so the readers must do without it.
  list.holdFiles();
  catalog.add([page("http://new.example/", 2021, "New")]);
  await vi.waitUntil(
    async () =>
      (await list.list({ limit: 1 })).isUpdating &&
      list.database.prepare("SELECT 1 FROM pages WHERE urlkey LIKE '%new)%'").get(),
  );
  catalog.withdraw(late);
  expect(await list.list({ q: "late", limit: 5, offset: 2 })).toMatchObject({ sites: [], total: 0 });
  const cards = await cardsOf(list);
  expect(cards).toHaveLength(300);
  expect(cards.filter((card) => !card.endsWith('"" 2010-2010 2'))).toEqual([]);
  await list.settle();
  expect(await cardsOf(list, "early")).toHaveLength(300);
});

test("a site stays listed when its file is replaced while the cards are being made", async () => {
  const catalog = new SampleCatalog();
  const pages = [page("http://town.example/", 2020, "Town")];
  const replaced = catalog.add(pages);
  using list = new SampleList(catalog);
  await list.settle();
  list.holdFiles();
  catalog.add([page("http://new.example/", 2021, "New")]);
  await list.list();
  await vi.waitUntil(() => list.database.prepare("SELECT 1 FROM followed WHERE file > 2").get());
  catalog.add(pages);
  catalog.withdraw(replaced);
  list.database.exec(
    `CREATE TEMP TRIGGER lost BEFORE DELETE ON summaries BEGIN SELECT raise(ABORT, 'lost a card'); END`,
  );
  await list.settle();
  expect(await cardsOf(list)).toEqual(['new.example "New" 2021-2021 1', 'town.example "Town" 2020-2020 1']);
});

test("an erased collection leaves no address or title in the files", async () => {
  await using folder = await tempDir("sites");
  const catalog = new SampleCatalog();
  const files = [2020, 2021].map((year) => catalog.add([page("http://secret.example/club/", year, "Secret")]));
  catalog.records = [{ host: "secret.example", path: "/club/" }];
  const filesWithText = () =>
    readdirSync(folder.path).filter((name) => /secret/i.test(readFileSync(join(folder.path, name), "latin1")));
  const follow = async (list: SampleList, views: readonly ViewInput[]) => {
    list.calls.update(views);
    await vi.waitUntil(() => list.calls.scrub(undefined), { timeout: 30_000 });
  };
  {
    using list = new SampleList(catalog, folder.path);
    await list.settle();
    // A collection that is only left out of the updates keeps its sites.
    await follow(list, []);
    expect(list.database.prepare("SELECT 1 FROM summaries").all()).toHaveLength(1);
  }
  expect(filesWithText()).toEqual(["sites.db"]);
  for (const file of files) catalog.withdraw(file);
  using list = new SampleList(catalog, folder.path);
  await follow(list, []);
  expect(filesWithText()).toEqual([]);
});

test("a withdrawn title leaves the files although new files keep the builder running", async () => {
  await using folder = await tempDir("sites");
  const catalog = new SampleCatalog();
  const secret = catalog.add([page("http://town.example/", 2020, "Secret")]);
  const hasTitle = () =>
    readdirSync(folder.path).some((name) => readFileSync(join(folder.path, name), "latin1").includes("Secret"));
  using list = new SampleList(catalog, folder.path);
  await list.settle();
  expect(hasTitle()).toBe(true);

  // Each front page that is read brings the next file.
  let isStreaming = true;
  const addNext = () => catalog.add([page(`http://site${catalog.bytes.size}.example/`, 2021, "News")]);
  list.onOpen = () => isStreaming && addNext();
  catalog.withdraw(secret);
  addNext();
  list.calls.update([catalog.view]);
  await vi.waitUntil(() => list.calls.scrub(undefined), { timeout: 30_000 });
  expect([hasTitle(), list.calls.isRunning(undefined)]).toEqual([false, true]);
  isStreaming = false;
  await list.settle();
});

test("a change writes as many rows for a large site as for a small one", async () => {
  const writesFor = async (pages: number): Promise<number[]> => {
    setYear(2027);
    const catalog = new SampleCatalog();
    catalog.add(Array.from({ length: pages }, (_none, at) => page(`http://news.example/${at}`, 2010, "Article")));
    catalog.rules = { embargoSeconds: (2 * YEAR_MS) / 1_000 };
    using list = new SampleList(catalog);
    await list.settle();
    const writes: number[] = [];
    for (const change of [
      () => catalog.add([page("http://news.example/", 2020, "News"), page("http://news.example/", 2026, "Later")]),
      () => setYear(2029),
      () => Object.assign(catalog, { withdrawnPages: hiddenCaptures({ address: "http://news.example/" }) }),
      () => catalog.withdraw(2),
      () => Object.assign(catalog, { records: [{ host: "news.example" }] }),
    ]) {
      const before = list.writes;
      change();
      await list.settle();
      writes.push(list.writes - before);
    }
    return writes;
  };
  expect(await writesFor(1_000)).toEqual(await writesFor(20));
});

const usageOf = async (catalog: SampleCatalog, list: SampleList) => {
  const { sites } = await list.calls.usage({ view: catalog.view, days: undefined });
  return Object.fromEntries(Array.from(sites, ([address, { captures }]) => [address, captures]));
};

test("a record reads no capture for a host, and only those below a path", async () => {
  const host = "town.example";
  const catalog = new SampleCatalog();
  for (let file = 0; file < 70; file += 1) catalog.add([page(`http://${host}/clubs/${file}`, 2020, "Town")]);
  catalog.add(["", "a", "chess/", "a/..%2f..%2fb"].map((path) => page(`http://${host}/club/${path}`, 2020, "Club")));
  using list = new SampleList(catalog);
  await list.settle();
  const read = vi.spyOn(catalog.reads, "captureOf");
  const counted = vi.spyOn(PageStore.prototype, "update");
  const costOf = async (paths: readonly string[]) => {
    for (const spy of [read, counted]) spy.mockClear();
    catalog.records = [{ host }, ...paths.map((path) => ({ host, path }))];
    await list.settle();
    const pages = counted.mock.calls.flatMap(([, keys]) => [...keys]).length;
    return [read.mock.calls.length, pages, await usageOf(catalog, list)];
  };
  const [club, chess] = [`${host}/club/`, `${host}/club/chess/`];
  expect(await costOf([])).toEqual([0, 0, { [host]: 74 }]);
  expect(await costOf(["/club/"])).toEqual([3, 3, { [host]: 71, [club]: 3 }]);
  expect(await costOf(["/club/", "/club/chess/"])).toEqual([4, 1, { [host]: 71, [club]: 2, [chess]: 1 }]);
  expect(await costOf(["/club/chess/"])).toEqual([0, 3, { [host]: 73, [chess]: 1 }]);
  counted.mockRestore();
});

test("a record for a home page with a query reads no other page of its host", async () => {
  const host = "town.example";
  const catalog = new SampleCatalog();
  const paths = ["/?id=7", "/?a=1&id=7", "//?ID=7", "/?id=8", "/", "/news", "/news?id=7", "/2020"];
  catalog.add(paths.map((path) => page(`http://${host}${path}`, 2020, "Town")));
  using list = new SampleList(catalog);
  await list.settle();
  const read = vi.spyOn(catalog.reads, "captureOf");
  catalog.records = [{ host }, { host, path: "/?id=7" }];
  await list.settle();
  expect(await usageOf(catalog, list)).toEqual({ [host]: 5, [`${host}/?id=7`]: 3 });
  expect(read).toHaveBeenCalledTimes(5);
});

test("a page of the list counts no sites unless it has a filter", async () => {
  const catalog = new SampleCatalog();
  catalog.add(HOSTS.map((host) => page(`http://${host}/`, 2020, "Town")));
  using list = new SampleList(catalog);
  await list.settle();
  list.database.exec("UPDATE totals SET listed = 1000");
  const totalOf = async (q: string) => (await list.list({ q, limit: 1 })).total;
  expect([await totalOf(""), await totalOf("town")]).toEqual([1000, 3]);
});

test("a host with only PDF files is a site while it has a record", async () => {
  const catalog = new SampleCatalog();
  catalog.add([{ ...page("http://papers.example/a.pdf", 2020, ""), kind: "pdf" }]);
  using list = new SampleList(catalog);
  for (const records of [[], [{ host: "papers.example" }], []]) {
    catalog.records = records;
    await list.settle();
    expect((await list.list()).sites).toMatchObject(records);
  }
});

test("the usage of hosts and the number of sites are added to a database of format 6", async () => {
  await using folder = await tempDir("sites");
  const catalog = new SampleCatalog();
  catalog.add(["town", "club"].map((name) => page(`http://${name}.example/`, 2020, name)));
  catalog.records = [{ host: "town.example" }];
  {
    using earlier = new SampleList(catalog, folder.path);
    await earlier.settle();
    for (const change of ["added", "changed", "removed"]) earlier.database.exec(`DROP TRIGGER site_${change}`);
    earlier.database.exec("DROP TABLE host_usage; DROP TABLE totals; PRAGMA user_version = 6");
  }
  using list = new SampleList(catalog, folder.path);
  catalog.records = [{ host: "town.example" }, { host: "club.example" }];
  await list.settle();
  await expectFullRecount(catalog, list);
});

test.each([1, 4, 5])("the cards of format %i stay listed while the files are read again", async (format) => {
  await using folder = await tempDir("sites");
  const catalog = new SampleCatalog();
  const url = "http://town.example/";
  catalog.add([page(url, 2010, "Early")]);
  const file = catalog.add([page(url, 2020, "Late")]);
  const position = { epoch: catalog.reads.epoch, file, hash: catalog.reads.hashOf(file) ?? "" };
  const card = { collection: "default", url, timestamp: String(timeOf(2020)), title: "Late" };
  writeEarlierSites(join(folder.path, "sites.db"), format, card, position);
  using list = new SampleList(catalog, folder.path);
  expect(list.database.prepare("SELECT * FROM pragma_page_size, pragma_journal_mode").get()).toEqual({
    page_size: 1_024,
    journal_mode: "wal",
  });
  list.holdFiles();
  expect(await cardsOf(list)).toEqual(['town.example "Late" 2020-2020 1']);
  catalog.withdraw(file);
  expect(await cardsOf(list)).toEqual(['town.example "" 2010-2010 1']);
  await list.settle();
  expect(await cardsOf(list)).toEqual(['town.example "Early" 2010-2010 1']);
});
