/**
 * The pages and counts of CDX listings, which come from the blocks of the catalog, against a list of what was stored.
 *
 * @module-tag gate
 */

import { readFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import type { AttachedRecord } from "../../../node/src/archive/captures/attached-records.ts";
import { surt } from "../../../node/src/archive/captures/surt.ts";
import { type AccessScope, isVisible, scopeOf } from "../../../node/src/archive/catalog/access.ts";
import { captureCounter } from "../../../node/src/archive/catalog/blocks/capture-counter.ts";
import { catalogFiles } from "../../../node/src/archive/catalog/calls.ts";
import { CaptureIndex } from "../../../node/src/archive/catalog/capture-index.ts";
import { COMPARED_FILE } from "../../../node/src/archive/catalog/file-copies.ts";
import { MIGRATIONS } from "../../../node/src/archive/catalog/schema.ts";
import type { CaptureRange, StoredCapture } from "../../../node/src/archive/catalog/stored-capture.ts";
import { deleteBlob, recordWithdrawal } from "../../../node/src/archive/catalog/withdrawal.ts";
import { openForWriting } from "../../../node/src/archive/storage/database.ts";
import type { CaptureRow } from "../../../node/src/archive/warc/index.ts";
import { hiddenCaptures, hidingOf } from "../../../node/src/archive/withdrawals/hidden-captures.ts";
import type { CollectionRules } from "../../../node/src/contract/collections/collection-rules.ts";
import { timestampOf } from "../../../node/src/model/captures/timestamp.ts";
import { compareLines } from "../../../node/src/replay/cdx-queries/cdxj.ts";
import { joinCaptures, openScope } from "../../../node/src/replay/cdx-queries/joined-captures.ts";
import { keyRange } from "../../../node/src/replay/cdx-queries/pywb/range.ts";
import { waybackResponse } from "../../../node/src/replay/cdx-queries/wayback/dialect.ts";
import { writeResumeKey } from "../../../node/src/replay/cdx-queries/wayback/resume-key.ts";
import { randomFrom, testSeed } from "../../testkit/seeded-random.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const NOW = new Date("2026-06-15T12:30:00Z");
const AT = "2026-01-02T03:04:05Z";
const NAMES = ["one", "two", "three"];
const HOSTS = ["a.example", "b.a.example", "c.a.example", "d.example"];
const signal = new AbortController().signal;

interface TestFile {
  readonly hash: string;
  readonly rows: readonly CaptureRow[];
  readonly attached?: readonly AttachedRecord[];
  /** Why its reading ended early. */
  readonly reason?: string;
}

function row(url: string, timestamp: string, offset: number, more: Partial<CaptureRow> = {}): CaptureRow {
  const request = { method: undefined, requestBody: undefined, redirect: undefined };
  const content = { mime: "text/html", status: 200, digest: "-", type: "response" };
  const place = { offset, length: 1, skip: 0 };
  return { urlkey: surt(url), timestamp, url, place, ...content, ...request, ...more };
}

class Catalog {
  index: CaptureIndex;
  readonly #dir: string;
  #files = 0;

  constructor(dir: string) {
    this.#dir = dir;
    this.index = this.#newIndex();
  }

  #newIndex(): CaptureIndex {
    return new CaptureIndex({ files: catalogFiles(this.#dir), readers: 1, onDamage: () => {} });
  }

  newHash(): string {
    this.#files += 1;
    return String(this.#files).padStart(16, "0").padEnd(64, "0");
  }

  async add(collection: string, { hash, rows, attached = [], reason }: TestFile): Promise<void> {
    const form = { format: "warc", compression: "gzip" } as const;
    await this.index.commit({
      entry: { collection, hash, filename: undefined, size: 1, receivedAt: AT },
      reading: { ...form, records: rows.length, damaged: [], digests: undefined, reason, attached },
      rows,
      spool: undefined,
      captures: rows.length,
      journalEnd: undefined,
    });
  }

  async withdraw(collection: string, hash: string): Promise<void> {
    await this.index.withdraw({ withdrawal: { collection, hash, withdrawnAt: AT }, journalEnd: undefined });
  }

  /** @param change - what another program does to the catalog in the meantime */
  async restart(change: (database: ReturnType<typeof openForWriting>) => void = () => {}): Promise<void> {
    await this.index.close();
    {
      using database = openForWriting(catalogFiles(this.#dir).database, MIGRATIONS);
      change(database);
    }
    this.index = this.#newIndex();
    await this.index.open(signal);
  }

  async finishCounting(): Promise<void> {
    for (let isDone = false; !isDone;) isDone = await this.index.countBlocks();
  }

  async ask(scopes: readonly AccessScope[], query: string): Promise<readonly string[]> {
    const reading = { captures: joinCaptures(this.index, scopes), counter: captureCounter(this.index, scopes) };
    const params = new URLSearchParams(`${query}&fl=urlkey,timestamp,filename,offset`);
    const { lines } = await waybackResponse({ ...reading, scope: openScope(""), now: NOW }, params, signal);
    let text = "";
    for await (const part of lines) text += part;
    return text.split("\n").slice(0, -1);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.index.close();
  }
}

function removeBlocks(database: ReturnType<typeof openForWriting>): void {
  const triggers = database.prepare("SELECT name FROM sqlite_master WHERE name GLOB 'blocks_of_*'").all();
  for (const { name } of triggers) database.exec(`DROP TRIGGER ${String(name)}`);
  database.exec("DROP TABLE capture_blocks; DROP TABLE counted_files; DROP TABLE changed_files");
}

function generators(seed: number) {
  const random = randomFrom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const pick = <T>(items: readonly T[]): T => items[below(items.length)] as T;
  const some = <T>(most: number, make: () => T): T[] => Array.from({ length: below(most + 1) }, make);
  const page = (host = pick(HOSTS)) =>
    `http://${host}/${pick(["", "m", "w?p=1", `n/${below(40)}`, `w?p=${below(40)}`])}`;
  const year = () => String(2019 + below(7));

  /** Most files are of one kind and one year, so that there are blocks which only that kind makes uncertain. */
  function file(hash: string): TestFile {
    const [host, first, count] = [pick(HOSTS), year(), pick([5, 700, 2_000, 3_200])];
    const kind = pick(["pages", "pages", "hosts", "same", "tracked", "posts", "wrapped", "attached", "unknown"]);
    const isSpread = below(3) === 0;
    const time = () => `${isSpread ? year() : first}0${1 + below(9)}1${below(10)}120000`;
    const form = `http://${host}/w?p=1`;
    const makers: Readonly<Record<string, (offset: number) => CaptureRow>> = {
      pages: (offset) => row(page(host), time(), offset),
      hosts: (offset) => row(page(), time(), offset),
      same: (offset) => row(`http://${host}/m`, `${first}0101000000`, offset),
      tracked: (offset) => row(`http://${host}/m?fbclid=${below(900)}`, time(), offset),
      wrapped: (offset) => row(`screenshot:${page(host)}`, time(), offset),
      posts: (offset) =>
        row(form, time(), offset, { urlkey: surt(`${form}&__wb_method=POST&a=${below(900)}`), method: "POST" }),
    };
    const make = makers[kind] ?? ((offset) => row(`metadata://${host}/${kind}/${offset}`, time(), offset));
    const rows = Array.from({ length: count }, (_none, offset) => make(offset));
    if (kind === "unknown") return { hash, rows, reason: "the storage did not answer" };
    if (kind !== "attached") return { hash, rows };
    const pagesOf = (timestamp: string) => [{ urlkey: surt(page()), timestamp }];
    return { hash, rows, attached: rows.map(({ place, timestamp }) => ({ ...place, pages: pagesOf(timestamp) })) };
  }

  function scope(name: string): AccessScope {
    const address = () => pick([`${pick(HOSTS)}/m`, `${pick(HOSTS)}/w?p=1`, `${pick(HOSTS)}/n*`, `*.${pick(HOSTS)}`]);
    const rule = () => `${pick(["exclude", "exclude", "allow"])} ${address()}${pick(["", ` from=${year()}`])}`;
    const embargoSeconds = pick([0, 0, below(2_000) * 86_400]);
    const isOpen = below(3) === 0;
    const withdrawn = some(isOpen ? 0 : 3, () => hiddenCaptures({ address: address() })).flat();
    const rules = {
      access: "Public",
      embargoSeconds,
      exclude: [],
      visibilityRules: some(isOpen ? 0 : 2, rule),
    } satisfies CollectionRules;
    return scopeOf({ name, ...rules }, NOW, withdrawn.length > 0 ? hidingOf(withdrawn) : undefined);
  }

  function query(): { readonly text: string; readonly range: CaptureRange } {
    const host = pick(HOSTS);
    const [url, matchType] = pick([
      ["example", "domain"],
      ["example", "domain"],
      ["a.example", "domain"],
      [host, "host"],
      [`${host}/${pick(["m", "m?fb", "w", "w?__wb"])}`, "prefix"],
      [`${host}/m`, "exact"],
      ["screenshot:http", "prefix"],
    ] as const);
    const [from, to] = below(4) === 0 ? [year(), `${year()}05`] : [];
    const times = { timeFrom: from?.padEnd(14, "0"), timeTo: to?.padEnd(14, "9") };
    const text = new URLSearchParams({ url, matchType, from: from ?? "", to: to ?? "" }).toString();
    return { text, range: { ...keyRange(url, matchType), ...times, descending: false } };
  }
  return { below, pick, file, scope, query };
}

const ALL = { keyFrom: "", keyTo: "\x7f", timeFrom: undefined, timeTo: undefined, descending: false };
const lineOf = ({ urlkey, timestamp, filename, place }: StoredCapture) =>
  `${urlkey} ${timestamp} ${filename} ${place.offset}`;

/** Every capture of the catalog, in the order of a listing. */
async function storedIn({ index }: Catalog) {
  const stored: { name: string; capture: StoredCapture; line: string }[] = [];
  for (const name of NAMES)
    for await (const batch of index.scan(name, ALL, signal))
      stored.push(...batch.map((capture) => ({ name, capture, line: lineOf(capture) })));
  return stored.sort(
    ({ capture: one }, { capture: other }) =>
      compareLines(one.urlkey, other.urlkey) || Number(one.timestamp) - Number(other.timestamp),
  );
}

function expectedLines(stored: Awaited<ReturnType<typeof storedIn>>, scopes: AccessScope[], range: CaptureRange) {
  const { keyFrom, keyTo = `${keyFrom} `, timeFrom = "", timeTo = "a" } = range;
  const isInside = ({ urlkey, timestamp }: StoredCapture) =>
    urlkey >= keyFrom && urlkey < keyTo && timestamp >= timeFrom && timestamp <= timeTo;
  const shown = stored.filter(
    ({ name, capture }) =>
      isInside(capture) && scopes.some((scope) => scope.name === name && isVisible(scope, capture)),
  );
  return [...new Set(shown.map(({ line }) => line))];
}

async function comparePages(catalog: Catalog, scopes: AccessScope[], query: string, expected: readonly string[]) {
  const pages = Number(await catalog.ask(scopes, `${query}&pageSize=1&showNumPages=true`));
  const listed: string[] = [];
  for (let page = 0; page <= pages; page += 1)
    listed.push(...(await catalog.ask(scopes, `${query}&pageSize=1&page=${page}`)));
  expect(pages).toBe(Math.ceil(expected.length / 3_000));
  expect(listed.join("\n") === expected.join("\n"), `all pages of ${query}`).toBe(true);
}

test("pages and counts are those of the whole list, whatever happens to the catalog", {
  tags: "system",
  timeout: 300_000,
}, async () => {
  await using dir = await tempDir("pages");
  await using catalog = new Catalog(dir.path);
  await catalog.index.open(signal);
  const { below, pick, file, scope, query } = generators(testSeed());
  const held: { readonly collection: string; readonly file: TestFile }[] = [];
  const add = async (collection: string, one: TestFile) => {
    held.push({ collection, file: one });
    await catalog.add(collection, one);
  };
  const addNew = () => add(pick(NAMES), file(catalog.newHash()));
  const changes: readonly (() => Promise<unknown>)[] = [
    addNew,
    () => add(pick(NAMES), pick(held).file),
    () => {
      const { hash, rows } = pick(held).file;
      return add(pick(NAMES), { hash, rows: rows.slice(1), reason: "the storage did not answer" });
    },
    () => {
      const { collection, file: one } = pick(held);
      return catalog.withdraw(collection, one.hash);
    },
    async () => {
      const { collection, file: original } = pick(held);
      const copy = { ...original, hash: catalog.newHash(), rows: original.rows.slice(2) };
      await add(collection, copy);
      const value = { copy: { hash: copy.hash, receivedAt: AT, arrival: { heldSince: AT }, added: [] } };
      const edit = { kind: COMPARED_FILE, key: `${collection}/${original.hash}`, collection, author: "", editedAt: AT };
      await catalog.index.edit({ edits: [{ ...edit, value }], journalEnd: undefined });
      if (below(2) === 0) await catalog.withdraw(collection, original.hash);
    },
  ];
  const otherPrograms: readonly Parameters<Catalog["restart"]>[0][] = [
    undefined,
    removeBlocks,
    (database) => {
      const sequence = Number(database.prepare("SELECT min(sequence) AS first FROM blobs").get()?.["first"]);
      deleteBlob(
        database,
        sequence,
        recordWithdrawal(database, 0, { collection: "", hash: "", withdrawnAt: AT }, sequence),
      );
    },
    (database) => database.exec("DELETE FROM edits; UPDATE blobs SET attached = attached"),
  ];

  async function compare(queries: number, isCounted: boolean): Promise<void> {
    const stored = await storedIn(catalog);
    for (let left = queries; left > 0; left -= 1) {
      const scopes = pick([NAMES, NAMES, NAMES.slice(1), [pick(NAMES)]]).map(scope);
      const { text, range } = query();
      const expected = expectedLines(stored, scopes, range);
      const count = await captureCounter(catalog.index, scopes).count(range, signal);
      expect(isCounted ? count : (count ?? expected.length), text).toBe(expected.length);
      if (left % 3 !== 1) continue;
      const offset = 1 + below(expected.length + 1);
      expect(await catalog.ask(scopes, `${text}&offset=${offset}&limit=50`)).toEqual(
        expected.slice(offset, offset + 50),
      );
      if (left === 1) await comparePages(catalog, scopes, text, expected);
    }
  }

  for (let files = 0; files < 9; files += 1) await addNew();
  for (const otherProgram of otherPrograms) {
    for (const change of changes) await change();
    await compare(15, true);
    await catalog.restart(otherProgram);
    await pick(changes)();
    await compare(1, otherProgram === undefined);
    await catalog.index.countBlocks();
    await addNew();
    await catalog.finishCounting();
  }
  await compare(15, true);
});

/** Each of the two addresses has 4,000 captures, two in each second. */
function busyRows(path = (offset: number): string => (offset < 4_000 ? "a" : "b")): readonly CaptureRow[] {
  const timeOf = (offset: number) =>
    timestampOf(new Date(Date.UTC(2020, 0, 1) + Math.floor((offset % 4_000) / 2) * 1_000));
  return Array.from({ length: 8_000 }, (_none, offset) =>
    row(`http://a.example/${path(offset)}`, timeOf(offset), offset),
  );
}

test("a file that two releases have read differently is listed completely", { timeout: 120_000 }, async () => {
  await using dir = await tempDir("readings");
  await using catalog = new Catalog(dir.path);
  await catalog.index.open(signal);
  const hash = catalog.newHash();
  await catalog.add("one", { hash, rows: busyRows() });
  await catalog.add("two", { hash, rows: busyRows((offset) => (offset < 4_000 ? "a" : "c")) });
  const scopes = NAMES.map(openScope);
  const expected = expectedLines(await storedIn(catalog), scopes, ALL);
  expect(expected).toHaveLength(12_000);
  await comparePages(catalog, scopes, "url=a.example/*", expected);
});

test("a resume key continues within an address of a prefix, without reading its earlier captures", {
  timeout: 120_000,
}, async () => {
  await using dir = await tempDir("resume");
  await using catalog = new Catalog(dir.path);
  await catalog.index.open(signal);
  const rows = busyRows();
  const [first, second] = [rows.filter((_row, at) => at % 2 === 0), rows.filter((_row, at) => at % 2 === 1)];
  await catalog.add("one", { hash: catalog.newHash(), rows: first });
  await catalog.add("two", { hash: catalog.newHash(), rows: second });
  const scopes = NAMES.map(openScope);
  const stored = await storedIn(catalog);
  const all = stored.map(({ line }) => line);
  const scan = vi.spyOn(catalog.index, "scan");
  const after = (at: number, more: string) =>
    catalog.ask(scopes, `url=a.example/*&resumeKey=${writeResumeKey(stored[at]?.capture as StoredCapture)}&${more}`);

  // Within a second, at its end, and at the end of an address and of the list.
  for (const at of [0, 3_000, 3_001, 3_999, 7_998, 7_999])
    expect(await after(at, "limit=3")).toEqual(all.slice(at + 1, at + 4));
  // The next address begins before the time of the key.
  expect(await after(3_000, "collapse=urlkey")).toEqual([all[4_000]]);
  expect(await after(3_000, "from=20200101002600&limit=2")).toEqual(all.slice(3_120, 3_122));
  expect(await after(3_000, "from=20200101000001&to=20200101000001")).toEqual(all.slice(4_002, 4_004));

  scan.mockClear();
  await after(3_001, "limit=1");
  const [collection = "", range = ALL] = scan.mock.calls[0] ?? [];
  const { value: batch } = await catalog.index.scan(collection, range, signal).next();
  expect(batch?.[0]).toEqual(stored[3_000]?.capture);
});

const bytesRead = (): number => Number(/rchar: (\d+)/.exec(readFileSync("/proc/self/io", "utf8"))?.[1]);

test.runIf(process.platform === "linux")(
  "a late page and the number of pages read little of a large site",
  { timeout: 120_000 },
  async () => {
    await using dir = await tempDir("late");
    await using catalog = new Catalog(dir.path);
    await catalog.index.open(signal);
    const path = (number: number) => `http://a.example/${String(number).padStart(6, "0")}/${"long-name-".repeat(8)}`;
    for (const [at, year] of ["2020", "2021", "2026"].entries()) {
      const rows = Array.from({ length: 40_000 }, (_none, number) => row(path(number), `${year}0101000000`, number));
      const file = { hash: catalog.newHash(), rows };
      for (const name of NAMES.slice(0, at === 0 ? 2 : 1)) await catalog.add(name, file);
    }
    const rules = {
      access: "Public",
      embargoSeconds: 365 * 86_400,
      exclude: ["a.example/01*", "a.example/02*"],
    } satisfies CollectionRules;
    const withdrawn = hidingOf(hiddenCaptures({ address: path(7) }));
    const scopes = NAMES.map((name) => scopeOf({ name, ...rules }, NOW, withdrawn));
    await catalog.restart();
    await catalog.index.read("lastSequence", undefined as never);
    const before = bytesRead();
    expect(await catalog.ask(scopes, "url=a.example/*&pageSize=1&showNumPages=true")).toEqual(["14"]);
    expect(await catalog.ask(scopes, "url=a.example/*&pageSize=1&page=6")).toHaveLength(3_000);
    expect(await catalog.ask(scopes, "url=a.example/*&pageSize=1&page=13")).toHaveLength(998);
    // The index alone has 20 MB.
    expect(bytesRead() - before).toBeLessThan(8e6);
  },
);
