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
