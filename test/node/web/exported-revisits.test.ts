/** Every kind of export has the originals of its revisits, as far as the caller may read them, or says that it lacks them. */
import { rm } from "node:fs/promises";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { exportedPackage } from "../../testkit/clients/exported-package.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import {
  PLAIN_FILE,
  PUBLIC_PLACES,
  REVISIT_TIME,
  revisitText,
  revisitUrl,
  startRevisitArchive,
} from "../../testkit/nodes/revisit-archive.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";

const cleanUp = new AsyncDisposableStack();
let node: TestNode;

const get = (path: string, isStaff = false) =>
  fetch(`${node.webUrl}${path}`, { headers: isStaff ? { authorization: `Bearer ${node.token}` } : {} });
const textsIn = (bytes: string) => (bytes.match(/otters of \w+/g) ?? []).sort();

async function warcOf(query: string) {
  const answer = await get(`/search.warc.gz?${query}`);
  return { text: gunzipSync(await answer.arrayBuffer()).toString(), lacks: answer.headers.get("results-incomplete") };
}

async function rowsOf(rows: string, isStaff = false) {
  const lines = (await (await get(`/api/v1/collections/default/export?rows=${rows}`, isStaff)).text()).trim();
  const all = lines.split("\n").map((line) => JSON.parse(line) as Record<string, unknown>);
  return new Map(all.filter(({ timestamp }) => timestamp === REVISIT_TIME).map((row) => [row["url"], row]));
}

beforeAll(async () => {
  node = await startRevisitArchive(cleanUp);
}, 240_000);
afterAll(() => cleanUp.disposeAsync());

test("search results of a period have the earlier originals, from files of any format, each once", async () => {
  const inCollection = PUBLIC_PLACES.filter((place) => place !== "other").map(revisitText);
  const { text, lacks } = await warcOf("q=otters&from=202606");
  expect([textsIn(text), lacks]).toEqual([inCollection.toSorted(), null]);
  expect(text.match(/(?<=WARC-Type: )\w+/g)).toEqual(inCollection.flatMap(() => ["response", "revisit"]));
  expect(textsIn((await warcOf("q=otters&collection=default")).text)).toEqual(inCollection.toSorted());
});

test("a package has the originals from other collections that the caller may read, and lists the other revisits", {
  tags: "system",
}, async () => {
  const { description, pages, verifiedRecords } = await exportedPackage(node.webUrl);
  const lacking = (["excluded", "nowhere", "private"] as const).map((place) => ({
    url: revisitUrl(place),
    timestamp: REVISIT_TIME,
  }));
  expect(description).toMatchObject({
    complete: false,
    revisitsWithoutOriginal: { count: 3, first: lacking },
    unindexedCaptures: 1,
    unplayableCaptures: 2,
    resources: expect.arrayContaining([expect.objectContaining({ name: "originals.warc.gz" })]) as unknown,
  });
  // The revisits, the four originals that the index can address, and four copies.
  expect(verifiedRecords).toBe(17);
  expect(pages).toContain(revisitUrl("other"));
  const { description: ofStaff } = await exportedPackage(node.webUrl, { authorization: `Bearer ${node.token}` });
  expect(ofStaff).toMatchObject({ revisitsWithoutOriginal: { count: 2, first: lacking.slice(0, 2) } });
});

test("rows name the originals and have their texts, if the caller may read them", async () => {
  const [captures, texts] = [await rowsOf("captures"), await rowsOf("texts")];
  for (const place of PUBLIC_PLACES) {
    const collection = place === "other" ? place : "default";
    expect(captures.get(revisitUrl(place)), place).toMatchObject({ original: { collection } });
    expect(texts.get(revisitUrl(place)), place).toMatchObject({ text: revisitText(place) });
  }
  for (const place of ["private", "excluded", "nowhere"] as const) {
    expect(captures.get(revisitUrl(place)), place).toMatchObject({ original: null });
    expect(texts.get(revisitUrl(place)), place).toMatchObject({ kind: "gap", reason: "original-missing" });
  }
  expect((await rowsOf("texts", true)).get(revisitUrl("private"))).toMatchObject({ text: revisitText("private") });
});

test("search results say in their header and in their last record what a lost file had", async () => {
  await rm(blobPath(dataFiles(node.dataDir).blobs, sha256Of(PLAIN_FILE)));
  const { text, lacks } = await warcOf("q=otters&collection=default");
  expect([textsIn(text), lacks]).toEqual([(["arc", "member", "zstd"] as const).map(revisitText), "3-without-content"]);
  expect(text).toContain("results-incomplete: 3-without-content\r\n");
  expect(text).toContain(`revisit-without-payload: ${REVISIT_TIME} ${revisitUrl("file")}\r\n`);
  expect(text).toContain("record-left-out: 20260102030405 http://first.example/address\r\n");
});
