/** @module-tag system */
import { expect, test } from "vitest";
import { sampleFile } from "../../../../../test/testkit/clients/uploads.ts";
import {
  configOf,
  localWebApp,
  startedArchive,
  storeFile,
} from "../../../../../test/testkit/components/archive-in-process.ts";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { waitUntil } from "../../../../../test/testkit/wait-until.ts";
import { AccessPolicy } from "../../../archive/access.ts";

test.each(["warc.gz", "csv"])("search.%s is not sent if a page is withdrawn while the search runs", async (suffix) => {
  await using open = new AsyncDisposableStack();
  const dir = open.use(await tempDir("results"));
  const config = configOf(dir.path, [{ name: "web", access: "Public", embargoSeconds: 0, exclude: [] }]);
  const archive = open.adopt(await startedArchive(config), (started) => started.stop(AbortSignal.timeout(60_000)));
  const file = sampleFile({ name: "found", pages: 1 });
  await storeFile(archive, "web", file.bytes);
  const { collectionList, withdrawals, withdrawnPages } = archive.services;
  let afterSearch = async (): Promise<unknown> => undefined;
  const app = open.use(
    await localWebApp(archive, config, undefined, ({ federated }) => ({
      access: new AccessPolicy(collectionList.all, withdrawals.countsIn),
      federated: {
        ...federated,
        search: async (...query) => {
          const response = await federated.search(...query);
          await afterSearch();
          return response;
        },
      },
    })),
  );
  const url = `${await app.listen({ host: "127.0.0.1", port: 0 })}/search.${suffix}?q=${file.word}`;
  const download = async () => (await (await fetch(url.replace(".csv", ".warc.gz"))).arrayBuffer()).byteLength;
  await waitUntil("the page to be found", async () => (await download()) > 0, { deadlineMs: 60_000 });

  afterSearch = () =>
    withdrawnPages.withdraw("web", { address: file.urls[0] ?? "", reason: "asked", tellReaders: false }, "");
  await expect(fetch(url)).rejects.toThrow("fetch failed");
});
