/** The search for hollow revisits checks only what a change can affect, and finds the same as a pass over all revisits. */
import { createHash } from "node:crypto";
import { cp, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { toBase32 } from "../../../node/src/archive/warc/digest.ts";
import { type CollectionConfig, DEFAULT_COLLECTION } from "../../../node/src/contract/settings/collections.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { RevisitCheck } from "../../../node/src/replay/hollow/revisit-check.ts";
import { configOf, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { randomFrom, testSeed } from "../../testkit/seeded-random.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const URIS = Array.from({ length: 210 }, (_, at) => `http://choir.example/${at}`);
const limit = () => AbortSignal.timeout(60_000);
const digestOf = (body: string) => ({
  "WARC-Payload-Digest": `sha1:${toBase32(createHash("sha1").update(body).digest())}`,
});
const response = (uri: string, date: string, body: string) =>
  warcRecord({ uri, date, block: httpResponse({ body }), fields: digestOf(body) });
const revisitAt = (uri: string, date: string, status: number, fields: Readonly<Record<string, string>> = {}) =>
  warcRecord({
    type: "revisit",
    uri,
    date,
    fields,
    contentType: "application/http; msgtype=response",
    block: httpResponse({ status }),
  });
const original = (uri: string) => response(uri, "2026-01-01T00:00:00Z", uri);
const revisit = (uri: string) => revisitAt(uri, "2026-02-01T00:00:00Z", 304);

async function started(folder: string, rules: Partial<CollectionConfig> = {}) {
  const archive = await startedArchive(configOf(folder, [{ ...DEFAULT_COLLECTION, ...rules }]));
  const { hollowRevisits, withdrawals, withdrawnPages } = archive.services;
  await hollowRevisits.start(limit());
  const summary = () => hollowRevisits.summaryOf("default") ?? { total: 0, latest: 0, examples: [] };
  return {
    summary,
    store: async (records: readonly Buffer[]) =>
      (await storeFile(archive, "default", Buffer.concat(records), undefined, { again: true })).hash,
    withdrawFile: (hash: string) => withdrawals.withdraw("default", hash, limit(), { cause: "takedown" }),
    withdrawPage: async (address: string, period = {}) =>
      (await withdrawnPages.withdraw("default", { address, ...period, reason: "a test", tellReaders: true }, "")).id,
    restorePage: (id: string) => withdrawnPages.restore("default", id, ""),
    wholePass: async () => {
      const { captures, next } = await hollowRevisits.page("default", undefined, limit());
      expect(next).toBeUndefined();
      return captures;
    },
    /** How many revisits the next runs check, and how many are hollow then. */
    outcome: async () => {
      const add = vi.spyOn(RevisitCheck.prototype, "add");
      onTestFinished(() => add.mockRestore());
      add.mockClear();
      await world.pass("150s");
      return { checked: add.mock.calls.flatMap(([revisits]) => revisits).length, hollow: summary().total };
    },
    [Symbol.asyncDispose]: () => hollowRevisits.stop(limit()).then(() => archive.stop(limit())),
  };
}

test("restarts and new files cause no new search", async () => {
  await using folder = await tempDir("hollow");
  const startWith = async (records: readonly Buffer[]) => {
    await using node = await started(folder.path);
    if (records.length > 0) await node.store(records);
    return { atStart: node.summary().latest, ...(await node.outcome()) };
  };
  expect(await startWith(URIS.map(revisit))).toEqual({ atStart: 0, checked: 210, hollow: 210 });
  expect(await startWith([])).toEqual({ atStart: 210, checked: 0, hollow: 210 });
  expect(await startWith([revisit("http://choir.example/new")])).toEqual({ atStart: 210, checked: 1, hollow: 211 });
  expect(await startWith(URIS.slice(0, 2).map(original))).toEqual({ atStart: 211, checked: 2, hollow: 209 });
  expect(await startWith(URIS.map(original))).toEqual({ atStart: 209, checked: 208, hollow: 1 });
});

test("a takedown is followed at once, by a check of the revisits that it can affect", async () => {
  await using folder = await tempDir("hollow");
  await using node = await started(folder.path);
  const [page, other] = ["http://band.example/", "http://copy.example/"];
  const refersToPage = { ...digestOf(page), "WARC-Refers-To-Target-URI": page };
  await node.store(URIS.map(original));
  await node.store([...[...URIS, page].map(revisit), revisitAt(other, "2026-02-01T00:00:00Z", 200, refersToPage)]);
  const file = await node.store([original(page)]);
  expect(await node.outcome()).toEqual({ checked: 212, hollow: 0 });
  const id = await node.withdrawPage(page);
  expect(await node.outcome()).toEqual({ checked: 1, hollow: 1 });
  await node.restorePage(id);
  expect(await node.outcome()).toEqual({ checked: 2, hollow: 0 });
  await node.withdrawFile(file);
  expect(await node.outcome()).toEqual({ checked: 2, hollow: 2 });
  await node.store([original(page)]);
  expect(await node.outcome()).toEqual({ checked: 2, hollow: 0 });
});

test.for(["a start", "a day"])("a revisit whose file was missing is checked again after %s", async (event) => {
  await using folder = await tempDir("hollow");
  await using first = new AsyncDisposableStack();
  let node = first.use(await started(folder.path));
  const [page, other] = ["http://band.example/", "http://copy.example/"];
  await node.store([original(page)]);
  const refersToPage = { ...digestOf(page), "WARC-Refers-To-Target-URI": page };
  const hash = await node.store([revisitAt(other, "2026-02-01T00:00:00Z", 200, refersToPage)]);
  const [path, away] = [blobPath(dataFiles(folder.path).blobs, hash), join(folder.path, "away")];
  await rename(path, away);
  expect(await node.outcome()).toEqual({ checked: 1, hollow: 0 });
  expect(await node.outcome()).toEqual({ checked: 0, hollow: 0 });
  await rename(away, path);
  await using second = new AsyncDisposableStack();
  if (event === "a day") await world.skip("24h");
  else {
    await first.disposeAsync();
    node = second.use(await started(folder.path));
  }
  await node.withdrawPage(page);
  expect((await node.outcome()).hollow).toBe(1);
});

test("changes of more keys than a batch has are followed completely", async () => {
  await using folder = await tempDir("hollow");
  await using node = await started(folder.path);
  const uris = Array.from({ length: 2_100 }, (_, at) => `http://band.example/${at}.css`);
  const file = await node.store(uris.map(original));
  await node.store(uris.map((uri) => revisitAt(uri, "2026-02-01T00:00:00Z", 200, digestOf(uri))));
  const settled = async () => {
    while ((await node.outcome()).checked > 0);
    return node.summary().total;
  };
  expect(await settled()).toBe(0);
  await node.withdrawFile(file);
  expect(await settled()).toBe(2_100);
  const id = await node.withdrawPage("http://band.example/*");
  expect(await settled()).toBe(0);
  await node.restorePage(id);
  expect(await settled()).toBe(2_100);
});

test("the revisits of changed keys are not held in memory together, and a failed check loses no finding", async () => {
  await using folder = await tempDir("hollow");
  await using node = await started(folder.path);
  const uris = URIS.slice(0, 150);
  const file = await node.store(uris.map(original));
  const revisitsIn = (year: number) => uris.map((uri) => revisitAt(uri, `${year}-02-01T00:00:00Z`, 200, digestOf(uri)));
  await node.store(Array.from({ length: 8 }, (_, at) => revisitsIn(2027 + at)).flat());
  while ((await node.outcome()).checked > 0);
  // A run is due now, and could begin its checks before `outcome` counts them.
  await world.pass("10s");
  await node.withdrawFile(file);
  expect(await node.outcome()).toEqual({ checked: 1_200, hollow: 1_200 });
  const add = vi.spyOn(RevisitCheck.prototype, "add");
  expect(Math.max(...add.mock.contexts.map((check) => (check as RevisitCheck).hollow.length))).toBeLessThan(1_200);
  await node.store(uris.map(original));
  add.mockRejectedValue(new Error("the bucket is away"));
  expect((await node.outcome()).hollow).toBe(1_200);
  add.mockReset();
  expect((await node.outcome()).hollow).toBe(0);
});

test("findings that are damaged, or are of another history of the catalog, are replaced", async () => {
  await using folder = await tempDir("hollow");
  const [data, earlier] = [join(folder.path, "data"), join(folder.path, "earlier")];
  const hollowWith = async (dataDir: string, uris: readonly string[]) => {
    await using node = await started(dataDir);
    await node.store(uris.map(revisit));
    return (await node.outcome()).hollow;
  };
  expect(await hollowWith(data, URIS.slice(0, 1))).toBe(1);
  await cp(data, earlier, { recursive: true });
  expect(await hollowWith(data, URIS.slice(1, 3))).toBe(3);
  await cp(dataFiles(data).hollowRevisits, dataFiles(earlier).hollowRevisits);
  expect(await hollowWith(earlier, URIS.slice(3, 7))).toBe(5);
  await rm(dataFiles(data).hollowRevisits);
  await writeFile(dataFiles(data).hollowRevisits, "damaged".repeat(1_000));
  expect(await hollowWith(data, URIS.slice(7, 8))).toBe(4);
});

test("after random changes, the findings are those of a pass over all revisits", async () => {
  const random = randomFrom(testSeed());
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)] as T;
  const pages = ["a", "b"].flatMap((host) => ["", "x", "x/y"].map((path) => `http://${host}.example/${path}`));
  const uris = [...pages, "http://a.example/x?fbclid=1", "http://b.example/?utm_source=z"];
  const date = () => `2026-0${pick([1, 2, 3, 4, 5, 6])}-01T00:00:00Z`;
  const body = () => pick(["one", "two", "three"]);
  const named = () => ({ "WARC-Refers-To-Target-URI": pick(uris), "WARC-Refers-To-Date": date() });
  const record = () =>
    pick([
      () => response(pick(uris), date(), body()),
      () => response(pick(uris), date(), body()),
      () => revisitAt(pick(uris), date(), 200, digestOf(body())),
      () => revisitAt(pick(uris), date(), 200, { ...digestOf(body()), ...named() }),
      () => revisitAt(pick(uris), date(), 304, pick([{}, named()])),
    ])();
  await using folder = await tempDir("hollow");
  let node = await started(folder.path);
  await using _last = { [Symbol.asyncDispose]: () => node[Symbol.asyncDispose]() };
  const files = Array.from({ length: 10 }, () => Array.from({ length: 4 }, record));
  const [held, withdrawn] = [new Set<string>(), new Set<string>()];
  const take = (from: Set<string>) => [pick([...from])].filter((one) => from.delete(one));
  const add = async () => held.add(await node.store(pick(files)));
  const changes = [
    ...[add, add, add, add],
    ...Array.from({ length: 2 }, () => () => Promise.all(take(held).map(node.withdrawFile))),
    async () => withdrawn.add(await node.withdrawPage(pick(pages) + pick(["", "", "*"]), pick([{}, { to: "202603" }]))),
    ...Array.from({ length: 2 }, () => () => Promise.all(take(withdrawn).map(node.restorePage))),
    async () => {
      await node[Symbol.asyncDispose]();
      node = await started(folder.path, { exclude: pick([[], [pick(pages)]]) });
    },
  ];
  const totals = new Set<number>();
  for (let round = 0; round < 60; round += 1) {
    for (let left = pick([1, 1, 3]); left > 0; left -= 1) await pick(changes)();
    await world.pass("150s");
    const all = await node.wholePass();
    const { total, latest, examples } = node.summary();
    const expected = { round, total: all.length, latest: all.filter(({ isLatest }) => isLatest).length };
    expect({ round, total, latest }).toEqual(expected);
    expect(all).toEqual(expect.arrayContaining([...examples]));
    expect(examples).toHaveLength(Math.min(20, total));
    totals.add(total);
  }
  expect(totals.size).toBeGreaterThan(2);
});
