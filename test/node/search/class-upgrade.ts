/** Records of every class, and an index that release 39c6209b made of them. */
import { join } from "node:path";
import { expect } from "vitest";
import type { OpenSearchConfig } from "../../../node/src/contract/config/opensearch.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { configuredNode } from "../../testkit/nodes/node-config.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { PATIENTLY, setOpenSearch } from "./opensearch/searching-node.ts";

const SITE = "https://classes.example";
const response = (path: string, status: number, body: string, type = "text/html") =>
  warcRecord({ uri: `${SITE}/${path}`, block: httpResponse({ status, headers: { "Content-Type": type }, body }) });
const GONE = "<title>Wexcombe</title><p>Nothing of Wexcombe is here";

export const MIXED_RECORDS = [
  response("page", 200, `<title>Welcome</title><p>Wexcombe. ${"The boats leave at noon. ".repeat(80)}`),
  warcRecord({ type: "metadata", uri: `${SITE}/page`, contentType: "text/anvl", block: "outlink: zebrafinch" }),
  response("resource/wexcombe.png", 200, "\x89PNG", "image/png"),
  response("resource/wexcombe.json", 200, '{"wexcombe":"sloop ketch yawl"}', "application/json"),
  response("error/gone", 404, GONE),
  response("error/soft", 200, "<title>Page not found | Wexcombe</title><p>Sorry"),
  response("error/check", 403, "<title>Wexcombe</title>"),
  warcRecord({
    type: "resource",
    uri: `urn:text:${SITE}/error/check`,
    date: "2026-01-02T03:04:20Z",
    block: "Wexcombe examines its visitors",
  }),
];

export async function expectPagesFirst(archive: NodeArchive): Promise<void> {
  const classes = async (q: string) => (await archive.search(q)).map((url) => url.split("/")[3]).join(" ");
  for (const q of ["wexcombe", "host:classes.example"])
    await expect.poll(() => classes(q), PATIENTLY).toBe("page resource resource error error error");
  expect(await archive.search("zebrafinch")).toEqual([]);
}

export async function upgradeClasses(openSearch: OpenSearchConfig | undefined): Promise<void> {
  await using folder = await tempDir("class-upgrade");
  const dataDir = join(folder.path, "data");
  await using configured = await configuredNode({ dataDir });
  await setOpenSearch(configured.configFile, openSearch);
  const place = { dataDir, args: ["--config", configured.configFile] };
  {
    await using released = await startArchiveNode({ ...place, program: await releasedProgram("39c6209b") });
    await using archive = new NodeArchive(released);
    await archive.upload(gzipEach(MIXED_RECORDS));
    await expect.poll(() => archive.search("zebrafinch"), PATIENTLY).toHaveLength(1);
    await expect.poll(() => archive.search("examines"), PATIENTLY).toHaveLength(1);
  }
  await using node = await startArchiveNode(place);
  await using archive = new NodeArchive(node);
  await expectPagesFirst(archive);

  // A text is a page for as long as one of its captures succeeded.
  const working = gzipEach([response("error/gone", 200, GONE)]);
  await archive.upload(working);
  await expect.poll(async () => (await archive.search("wexcombe"))[0], PATIENTLY).toBe(`${SITE}/error/gone`);
  await archive.withdraw(sha256Of(working));
  await expectPagesFirst(archive);
}
