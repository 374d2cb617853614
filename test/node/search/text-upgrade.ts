/** Release 9619e632 indexes some captures, and the current version finds more in the same folder. */
import { join } from "node:path";
import { expect } from "vitest";
import type { OpenSearchConfig } from "../../../node/src/contract/config/opensearch.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { pdfFile } from "../../testkit/samples/document-builder.ts";
import { officeSample } from "../../testkit/samples/office-samples.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { PATIENTLY, setOpenSearch } from "./opensearch/searching-node.ts";

const SITE = "https://town.example.org";
const PROSE = "The ferries leave at noon. ".repeat(30);
const sample = (name: string, type: string) =>
  warcRecord({
    uri: `${SITE}/${name}`,
    block: httpResponse({ headers: { "Content-Type": type }, body: officeSample(name) }),
  });
const FILE = gzipEach([
  pageRecord(`${SITE}/note`, `<div class="navheader">Prev Up</div><p>The quay<sup>1</sup> of the ferries`),
  pageRecord(`${SITE}/app`, `<p>${PROSE}`),
  warcRecord({
    type: "resource",
    uri: `urn:text:${SITE}/app`,
    contentType: "text/plain",
    block: `${PROSE}\nCancelled`,
  }),
  pageRecord(`${SITE}/same`, `<p>${PROSE}`),
  warcRecord({ type: "resource", uri: `urn:text:${SITE}/same`, contentType: "text/plain", block: PROSE }),
  sample("letter.doc", "application/msword"),
  sample("letter.odt", "application/vnd.oasis.opendocument.text"),
  sample("objects.xls", "application/vnd.ms-excel"),
  warcRecord({
    uri: `${SITE}/pinned.pdf`,
    block: httpResponse({
      headers: { "Content-Type": "application/pdf" },
      body: pdfFile({ pages: [["cover"]], pinned: Buffer.from("enclosure") }),
    }),
  }),
  sample("locked.pdf", "application/pdf"),
]);

export async function upgradeTexts(openSearch: OpenSearchConfig | undefined): Promise<void> {
  await using folder = await tempDir("text-upgrade");
  const dataDir = join(folder.path, "data");
  await using configured = await configuredNode({ dataDir });
  await setOpenSearch(configured.configFile, openSearch);
  const place = { dataDir, args: ["--config", configured.configFile] };
  const counts = (archive: NodeArchive, words: string) =>
    Promise.all(words.split(" ").map(async (word) => (await archive.search(word)).length));
  {
    await using released = await startArchiveNode({ ...place, program: await releasedProgram("9619e632") });
    await using archive = new NodeArchive(released);
    await archive.upload(FILE);
    await archive.searchable(sha256Of(FILE));
    await expect.poll(() => counts(archive, "ferries quay cancelled letterhead"), PATIENTLY).toEqual([3, 0, 0, 0]);
    await expect.poll(() => counts(archive, "cover enclosure lamprey"), PATIENTLY).toEqual([1, 0, 0]);
  }
  await using node = await startArchiveNode(place);
  await using archive = new NodeArchive(node);
  await expect.poll(() => counts(archive, "ferries quay cancelled letterhead"), PATIENTLY).toEqual([3, 1, 1, 2]);
  await expect.poll(() => counts(archive, "cover enclosure lamprey"), PATIENTLY).toEqual([1, 1, 1]);
  const found = async (q: string) => (await archive.get(`/api/v1/search?q=${q}`)).json;
  await expect.poll(() => found("locked"), PATIENTLY).toMatchObject({ hits: [{ omission: "encrypted" }] });
  expect(await found("quay")).toMatchObject({
    hits: [{ snippet: "The <mark>quay</mark> 1 of the ferries", captures: { count: 1 } }],
    coverage: { local: { documents: 9 } },
    partlyIndexed: ["default"],
  });
}
