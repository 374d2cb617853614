/** The current version searches and upgrades the index that release f827afeb has made. */
import { join } from "node:path";
import { expect, test } from "vitest";
import { openOpenSearchIndex } from "../../../../node/src/search/opensearch/search-pool.ts";
import { parseQuery } from "../../../../node/src/search/query-parser.ts";
import { releasedProgram } from "../../../../tools/cluster/released-program.mjs";
import { NodeArchive, sha256Of } from "../../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../../testkit/nodes/node-config.ts";
import { gzipEach, pageRecord } from "../../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../../testkit/temp-dir.ts";
import { indexesOf, type OpenSearchUnderTest, PATIENTLY, setOpenSearch } from "./searching-node.ts";

const PROSE = {
  en: "We walked through the mountains for three days and slept under the open sky.",
  de: "Wir gingen zwischen den alten Häusern durch die Stadt und suchten einen Bäcker.",
  da: "Vi købte huset ved søen, fordi børnene gerne ville bade hver dag om sommeren.",
};
const page = (path: string, words: string, language: keyof typeof PROSE = "en") =>
  pageRecord(`https://example.org/${path}`, `<html lang="${language}"><p>${PROSE[language]} ${words}`);
const FILE = gzipEach([
  page("b", "communism and education"),
  page("c", "community, add to cart"),
  page("d", "", "de"),
  page("e", "", "da"),
]);
const pathsOf = (urls: readonly string[]): string =>
  urls
    .map((url) => url.split("/")[3] ?? "")
    .toSorted()
    .join(" ");

export function releasedIndexCases({ server, newIndex }: OpenSearchUnderTest): void {
  test("a withdrawal that a release has made covers its documents with tracking parameters", {
    timeout: 600_000,
  }, async () => {
    await using folder = await tempDir("released-variants");
    const dataDir = join(folder.path, "data");
    await using configured = await configuredNode({ dataDir });
    await setOpenSearch(configured.configFile, { ...newIndex(), embeddedIndex: "Delete" });
    const place = { dataDir, args: ["--config", configured.configFile] };
    const file = gzipEach(["ann", "ann?fbclid=1", "ann?page=2"].map((path) => page(path, `zeppelins ${path}`)));
    {
      await using node = await startArchiveNode({ ...place, program: await releasedProgram("f827afeb") });
      await using archive = new NodeArchive(node);
      await archive.upload(file);
      await archive.searchable(sha256Of(file));
      await expect.poll(configured.status, PATIENTLY).toMatchObject({ openSearch: { embeddedIndex: "Deleted" } });
      await archive.send("POST", "/api/v1/collections/default/withdrawn-pages", {
        address: "example.org/ann",
        reason: "asked",
      });
    }
    await using node = await startArchiveNode(place);
    await using archive = new NodeArchive(node);
    // The first response counts, because the upgrade then rewrites the documents.
    let found: readonly string[] = [];
    const search = async () => {
      found = await archive.search("zeppelins");
      return found.length;
    };
    await expect.poll(search, PATIENTLY).toBeGreaterThan(0);
    expect(pathsOf(found)).toBe("ann?page=2");
  });

  test("the index of a release gets written forms in place", async () => {
    await using folder = await tempDir("released-opensearch");
    const dataDir = join(folder.path, "data");
    await using configured = await configuredNode({ dataDir });
    const direct = newIndex();
    await setOpenSearch(configured.configFile, { ...direct, embeddedIndex: "Delete" });
    const place = { dataDir, args: ["--config", configured.configFile] };
    const released = { ...place, program: await releasedProgram("f827afeb") };

    // What a read replica of the current version finds.
    const replica = openOpenSearchIndex(direct, { readers: 1, queue: 10, softMs: 20_000, hardMs: 60_000 });
    await using _replica = { [Symbol.asyncDispose]: () => replica.close() };
    const found = async (q: string) => {
      const query = parseQuery(q, {}, [{ name: "default", cutoff: undefined }]);
      const { hits, isInexact } = await replica.match(query, { offset: 0, limit: 10 }, AbortSignal.timeout(60_000));
      expect(hits.filter(({ snippet, score }) => score === 0 || !snippet.includes("<mark>"))).toEqual([]);
      return `${pathsOf(hits.map(({ url }) => url))}${isInexact === true ? "?" : ""}`;
    };
    const all = () => Promise.all(["communism", '"communism"', "edu*", "educati*", "Carter"].map(found));
    {
      await using node = await startArchiveNode(released);
      await using archive = new NodeArchive(node);
      await archive.upload(FILE);
      await archive.searchable(sha256Of(FILE));
      await expect.poll(configured.status, PATIENTLY).toMatchObject({ openSearch: { embeddedIndex: "Deleted" } });
    }
    expect(await all()).toEqual(["b c", "b c?", "b?", "?", ""]);
    const indexes = await indexesOf(server(), direct);
    await using _node = await startArchiveNode(place);
    await expect.poll(all, PATIENTLY).toEqual(["b c", "b", "b", "b", ""]);
    expect(await indexesOf(server(), direct)).toEqual(indexes);
  });
}
