/** The catalog's state of files follows the journal, whichever program wrote it. */
import { rm, writeFile } from "node:fs/promises";
import { DatabaseSync } from "node:sqlite";
import { expect, test } from "vitest";
import type { ArchiveServices } from "../../../node/src/archive/archive.ts";
import type { Decision } from "../../../node/src/archive/history/file-history.ts";
import { CopyKeeping, type CopyKeepingParts } from "../../../node/src/federation/sync/replication/copy-keeping.ts";
import { WantedStore } from "../../../node/src/federation/sync/wanted/store.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { configOf, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const FILES = ["a", "b", "c"].map((body) =>
  gzipEach([
    warcRecord({ uri: `https://${body}.example/`, date: "2020-01-02T03:04:05Z", block: httpResponse({ body }) }),
  ]),
);
const HASHES = FILES.map((file) => sha256Of(file));
const [A = "", B = "", C = ""] = HASHES;

async function open(folder: string) {
  const archive = await startedArchive(
    configOf(folder, [{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]),
  );
  const services: ArchiveServices = archive.services;
  return {
    services,
    fill: async () => {
      for (const file of FILES) await storeFile(archive, "web", file, "crawl.warc.gz");
    },
    withdraw: (hash: string, decision: Decision) =>
      services.withdrawals.withdraw("web", hash, AbortSignal.abort(), decision),
    causes: async () => Array.from((await services.history.states("web", HASHES)).values(), ({ cause }) => cause),
    [Symbol.asyncDispose]: () => archive.stop(AbortSignal.timeout(60_000)),
  };
}

test("causes only get stricter, and are the same in a catalog that lacked them or is new", async () => {
  await using dir = await tempDir("history");
  const { catalog } = dataFiles(dir.path);
  {
    await using archive = await open(dir.path);
    const { withdraw, causes } = archive;
    await archive.fill();
    await withdraw(A, { cause: "replaced", successor: B });
    await withdraw(B, { cause: "freed" });
    await withdraw(C, { cause: "trashed" });
    expect(await causes()).toEqual(["replaced", "freed", "trashed"]);
    expect(await archive.services.history.everywhere([A])).toMatchObject([
      { hiddenBy: undefined, mayCopyElsewhere: true },
    ]);
    await withdraw(B, { cause: "takedown", isDateUnknown: true });
    expect(await withdraw(B, { cause: "freed" })).toMatchObject({ isDateUnknown: true });
  }
  const check = async () => {
    await using archive = await open(dir.path);
    const { history, withdrawals } = archive.services;
    expect(await archive.causes()).toEqual(["replaced", "takedown", "trashed"]);
    expect(await history.everywhere([A])).toMatchObject([{ hiddenBy: "takedown", mayCopyElsewhere: false }]);
    expect(await history.everywhere([C])).toMatchObject([{ collection: "web", hasBytes: true }]);
    expect([...(await withdrawals.namesIn("web")).keys()]).toEqual(HASHES);
    await expect(
      archive.services.uploads.upload(
        ReadableStream.from(FILES.slice(1, 2)),
        { collection: "web", filename: undefined, sizeBytes: undefined, sha256: undefined, again: false },
        new AbortController().signal,
      ),
    ).rejects.toThrow("at an unknown time");
  };
  await check();
  {
    using database = new DatabaseSync(catalog);
    database.exec(`DROP TABLE file_history; DROP TABLE collection_history; DROP TABLE former_files;
      DELETE FROM meta WHERE name = 'history_bytes'`);
  }
  await check();
  await rm(catalog);
  await check();
});

test("a copy that an early release listed as freed stays freed, unless it was taken down since", async () => {
  await using dir = await tempDir("history");
  const { journal, wanted } = dataFiles(dir.path);
  const lines = [{ hash: A }, { hash: B, cause: "takedown" }, { hash: C }];
  await writeFile(
    journal,
    lines
      .map((one) => `${JSON.stringify({ collection: "web", ...one, withdrawnAt: "2026-01-01T00:00:00Z" })}\n`)
      .join(""),
  );
  await using archive = await open(dir.path);
  await using stack = new AsyncDisposableStack();
  const store = stack.adopt(new WantedStore(wanted, () => undefined), (one) => one.close());
  for (const hash of [A, B])
    await store.call("freed", { collection: "web", hash, size: 1, atMs: 0, holders: [], onlyCopy: false });
  await new CopyKeeping({ archive: archive.services, store } as unknown as CopyKeepingParts).journalEarlyFreed();
  expect(await archive.causes()).toEqual(["freed", "takedown", "takedown"]);
  expect(await store.call("earlyFreed", undefined)).toEqual([]);
});
