/**
 * A withdrawn capture does not come back through a peer's copy.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { createWithheld } from "../../../node/src/archive/withdrawals/withheld.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { configOf, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const DATE = "2020-01-02T03:04:05Z";
const PAGE = { urlkey: "example,gone)/", timestamp: "20200102030405" };
const MS = 60_000;

test("a withdrawn file's capture is withheld, even from another file of a peer, until the file is ingested again", async () => {
  await using dir = await tempDir("withheld");
  const config = configOf(dir.path, [{ name: "default", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const archive = await startedArchive(config);
  const signal = AbortSignal.timeout(MS);
  try {
    const record = warcRecord({ uri: "https://gone.example/", date: DATE, block: httpResponse({ body: "gone" }) });
    const file = gzipEach([record]);
    const { holdings, history, withdrawals } = archive.services;
    const captures = [
      { ...PAGE, file: "f".repeat(64) },
      { ...PAGE, timestamp: "20210102030405" },
      { urlkey: "example,other)/", file: sha256Of(file) },
    ];
    const search = createWithheld({
      collections: async () => config.collections,
      holdings,
      history,
      withdrawnPages: { hidden: [], hiddenIn: () => undefined },
      signedOf: async () => new Set(),
    });
    const withheld = async () => [...(await search(captures, signal))];
    await storeFile(archive, "default", file);
    expect(await withheld()).toEqual([]);
    // A peer that does not name the file is matched by URL and time.
    const closed = config.collections.map((collection) => ({ ...collection, access: "Private" as const }));
    const whenPrivate = createWithheld({
      collections: async () => closed,
      holdings,
      history,
      withdrawnPages: { hidden: [], hiddenIn: () => undefined },
      signedOf: async () => new Set(),
    });
    expect([...(await whenPrivate([...captures, PAGE], signal))]).toEqual([captures[2], PAGE]);
    await withdrawals.withdraw("default", sha256Of(file), signal, { cause: "takedown" });
    expect(await withheld()).toEqual([captures[0], captures[2]]);
    await history.readmit("default", [sha256Of(file)]);
    expect(await withheld()).toEqual([]);
    await withdrawals.withdraw("default", sha256Of(file), signal, { cause: "deleted" });
    expect(await withheld()).toEqual([captures[0], captures[2]]);
    await storeFile(archive, "default", file, undefined, { again: true });
    expect(await withheld()).toEqual([]);
  } finally {
    await archive.stop(AbortSignal.timeout(MS));
  }
});
