/** The search for hollow revisits does not repeat its work. */
import { expect, onTestFinished, test, vi } from "vitest";
import { CaptureIndex } from "../../../node/src/archive/catalog/capture-index.ts";
import { DEFAULT_COLLECTION } from "../../../node/src/contract/settings/collections.ts";
import { configOf, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const URIS = Array.from({ length: 210 }, (_, at) => `http://choir.example/${at}`);
const original = (uri: string) => warcRecord({ uri, date: "2026-01-01T00:00:00Z", block: httpResponse({ body: uri }) });
const revisit = (uri: string) =>
  warcRecord({
    type: "revisit",
    uri,
    date: "2026-02-01T00:00:00Z",
    contentType: "application/http; msgtype=response",
    block: Buffer.from("HTTP/1.1 304 Not Modified\r\n\r\n"),
  });
/** With 10,000 captures, a new search waits for 500 seconds. */
const padding = () =>
  Array.from({ length: 10_000 }, (_, at) =>
    warcRecord({
      uri: `http://band.example/${at}.css`,
      block: httpResponse({ headers: { "Content-Type": "text/css" } }),
    }),
  );

test("restarts and new files cause no new search, until all known revisits are repaired", async () => {
  await using folder = await tempDir("hollow");
  const reads = vi.spyOn(CaptureIndex.prototype, "read");
  onTestFinished(() => reads.mockRestore());
  const startWith = async (records: readonly Buffer[]) => {
    await using cleanUp = new AsyncDisposableStack();
    const archive = await startedArchive(configOf(folder.path, [DEFAULT_COLLECTION]));
    cleanUp.defer(() => archive.stop(AbortSignal.timeout(60_000)));
    if (records.length > 0) await storeFile(archive, "default", gzipEach([...records]));
    const { hollowRevisits } = archive.services;
    reads.mockClear();
    await hollowRevisits.start(AbortSignal.timeout(60_000));
    cleanUp.defer(() => hollowRevisits.stop(AbortSignal.timeout(60_000)));
    await world.pass("150s");
    const pages = reads.mock.settledResults.filter((_, at) => reads.mock.calls[at]?.[0] === "revisits");
    const searched = pages.flatMap(({ value }) => (value as { readonly captures: readonly unknown[] }).captures).length;
    return { searched, hollow: hollowRevisits.summaryOf("default")?.latest };
  };
  expect(await startWith(URIS.map(revisit))).toEqual({ searched: 210, hollow: 210 });
  expect(await startWith([])).toEqual({ searched: 0, hollow: 210 });
  expect(await startWith([revisit("http://choir.example/new")])).toEqual({ searched: 1, hollow: 211 });
  expect(await startWith(URIS.slice(0, 2).map(original))).toEqual({ searched: 0, hollow: 209 });
  expect(await startWith(URIS.map(original))).toEqual({ searched: 211, hollow: 1 });
});

test("a large collection is searched again once for all withdrawals of a period, also after a restart", async () => {
  await using folder = await tempDir("hollow");
  const reads = vi.spyOn(CaptureIndex.prototype, "read");
  onTestFinished(() => reads.mockRestore());
  const limit = () => AbortSignal.timeout(60_000);
  const start = async () => {
    const archive = await startedArchive(configOf(folder.path, [DEFAULT_COLLECTION]));
    const { hollowRevisits } = archive.services;
    await hollowRevisits.start(limit());
    const after = async (period: "150s" | "400s") => {
      reads.mockClear();
      await world.pass(period);
      const pages = reads.mock.settledResults.filter((_, at) => reads.mock.calls[at]?.[0] === "revisits");
      const searched = pages.flatMap(({ value }) => (value as { readonly captures: readonly unknown[] }).captures);
      return { searched: searched.length, hollow: hollowRevisits.summaryOf("default")?.examples.map(({ url }) => url) };
    };
    return {
      archive,
      after,
      [Symbol.asyncDispose]: () => hollowRevisits.stop(limit()).then(() => archive.stop(limit())),
    };
  };
  const [first = "", second = "", third = ""] = URIS;
  {
    await using node = await start();
    const store = (records: readonly Buffer[]) => storeFile(node.archive, "default", Buffer.concat(records));
    await store([...padding(), revisit(first), revisit(second)]);
    const files = [await store([original(first)]), await store([original(second)]), await store([revisit(third)])];
    expect(await node.after("150s")).toEqual({ searched: 3, hollow: [third] });
    for (const { hash } of files)
      await node.archive.services.withdrawals.withdraw("default", hash, limit(), { cause: "takedown" });
    expect(await node.after("150s")).toEqual({ searched: 0, hollow: [] });
  }
  await using node = await start();
  expect(await node.after("150s")).toEqual({ searched: 0, hollow: [] });
  expect(await node.after("400s")).toEqual({ searched: 2, hollow: [first, second] });
  expect(await node.after("400s")).toEqual({ searched: 0, hollow: [first, second] });
});

test("a warning does not wait for the planned search when all its examples are withdrawn", async () => {
  await using folder = await tempDir("hollow");
  await using cleanUp = new AsyncDisposableStack();
  const limit = () => AbortSignal.timeout(60_000);
  const archive = await startedArchive(configOf(folder.path, [DEFAULT_COLLECTION]));
  cleanUp.defer(() => archive.stop(limit()));
  const { hollowRevisits, withdrawals } = archive.services;
  const store = (records: readonly Buffer[]) => storeFile(archive, "default", Buffer.concat(records));
  const examples = await store(URIS.slice(0, 200).map(revisit));
  await store([...padding(), ...URIS.slice(200).map(revisit)]);
  await hollowRevisits.start(limit());
  cleanUp.defer(() => hollowRevisits.stop(limit()));
  await world.pass("150s");
  expect(hollowRevisits.summaryOf("default")?.total).toBe(210);
  await withdrawals.withdraw("default", examples.hash, limit(), { cause: "takedown" });
  await world.pass("150s");
  expect(hollowRevisits.summaryOf("default")?.total).toBe(10);
});
