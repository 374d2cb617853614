/** Records in segments, and records whose address has no scheme. */

import { createHash } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, test } from "vitest";
import { toBase32 } from "../../../node/src/archive/warc/digest.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

let node: TestNode;
let archive: NodeArchive;

beforeAll(async () => {
  node = await startTestNode({ web: true });
  archive = new NodeArchive(node);
});
afterAll(async () => {
  await archive[Symbol.asyncDispose]();
  await node.stop();
});

const replayed = (url: string) => archive.get(`/default/20260102030405id_/${url}`);

test("a record in segments is replayed as truncated, and each upload of its files warns", async () => {
  const [uri, body] = ["http://segments.example/", "first half, second half"];
  const whole = httpResponse({ body });
  const digest = `sha1:${toBase32(createHash("sha1").update(body).digest())}`;
  const id = "<urn:uuid:first>";
  const first = warcRecord({
    uri,
    block: whole.subarray(0, -13),
    fields: { "WARC-Record-ID": id, "WARC-Segment-Number": "1", "WARC-Payload-Digest": digest },
  });
  const last = warcRecord({
    type: "continuation",
    uri,
    block: whole.subarray(-13),
    fields: {
      "WARC-Segment-Origin-ID": id,
      "WARC-Segment-Number": "2",
      "WARC-Segment-Total-Length": `${whole.length}`,
    },
  });
  for (const file of [first, last, first]) {
    expect((await archive.upload(file)).json).toMatchObject({
      complete: false,
      warnings: ["segments of records, whose captures are truncated because segments are not joined: 1"],
    });
  }
  const { text, headers } = await replayed(uri);
  expect([text, headers["x-archive-orig-warc-truncated"]]).toEqual(["first half", "unspecified"]);
});

test("a record whose only segment is the whole is not truncated", async () => {
  const [uri, block] = ["http://one-segment.example/", httpResponse()];
  const fields = { "WARC-Segment-Number": "1", "WARC-Segment-Total-Length": `${block.length}` };
  expect((await archive.upload(warcRecord({ uri, block, fields }))).json).not.toHaveProperty("warnings");
  expect((await replayed(uri)).headers).not.toHaveProperty("x-archive-orig-warc-truncated");
});

const arcFile = (uri: string, body: string): Buffer => {
  const [head, block] = ["1 0 Test\nURL IP-address Archive-date Content-type Archive-length\n", httpResponse({ body })];
  const line = (url: string, type: string, length: number) => `${url} 0.0.0.0 20260102030405 ${type} ${length}\n`;
  return Buffer.from(
    `${line("filedesc://a.arc", "text/plain", head.length)}${head}\n${line(uri, "text/html", block.length)}${block.toString()}\n`,
  );
};
const resource = (uri: string, block: string) => warcRecord({ type: "resource", uri, contentType: "text/html", block });

test.each([
  ["heron", "www.heron.example/nest?a=http://b", "http://www.heron.example/nest?a=http://b", pageRecord],
  ["stork", "<stork.example>", "http://stork.example", pageRecord],
  ["crane", "//crane.example/", "http://crane.example/", pageRecord],
  ["egret", "egret.example:8080/", "http://egret.example:8080/", pageRecord],
  ["ibis", "ibis.example/a.html", "http://ibis.example/a.html", resource],
  ["swan", "swan.example/", "http://swan.example/", arcFile],
])("the page about the %s at %s is found and replayed", async (word, written, url, fileOf) => {
  const body = `<title>Birds</title><p>The ${word} wades.</p>`;
  const file = fileOf(written, body);
  await archive.upload(file);
  await archive.searchable(sha256Of(file));
  expect(await archive.search(word)).toEqual([url]);
  expect(await replayed(url)).toMatchObject({ status: 200, text: body });
});

test("a takedown hides a page without a scheme, and the records that name it", async () => {
  const fields = { "WARC-Record-ID": "<urn:uuid:owl>" };
  const file = Buffer.concat([
    warcRecord({ uri: "owl.example/secret", block: httpResponse({ body: "<p>The owl hoots.</p>" }), fields }),
    warcRecord({
      type: "resource",
      uri: "shots.d/1.png",
      block: "owl",
      fields: { "WARC-Refers-To": "<urn:uuid:owl>" },
    }),
  ]);
  await archive.upload(file);
  await archive.searchable(sha256Of(file));
  const shown = async () => [
    ...(await archive.search("hoots")),
    ...(await archive.cdx("owl.example/secret")),
    ...(await archive.cdx("shots.d/1.png")),
  ];
  expect(await shown()).toHaveLength(3);
  const withdrawal = { address: "https://owl.example/secret", reason: "private" };
  expect((await archive.send("POST", "/api/v1/collections/default/withdrawn-pages", withdrawal)).status).toBeLessThan(
    300,
  );
  expect(await shown()).toEqual([]);
});

test("a file that an earlier program has indexed without schemes is read again, and its takedowns stay", async () => {
  await using folder = await tempDir("schemes");
  const pages = ["open", "closed"].map((name) => pageRecord(`rook.example/${name}`, "<p>The rook caws.</p>"));
  {
    await using first = await startTestNode({ dataDir: folder.path });
    await using before = new NodeArchive(first);
    await before.upload(Buffer.concat(pages));
    const withdrawal = { address: "rook.example/closed", reason: "private" };
    await before.send("POST", "/api/v1/collections/default/withdrawn-pages", withdrawal);
  }
  {
    using catalog = new DatabaseSync(dataFiles(folder.path).catalog);
    catalog.exec(`UPDATE captures SET url = substr(url, 8), mime = '-', status = NULL;
      DROP INDEX blobs_outdated; ALTER TABLE blobs DROP COLUMN outdated`);
  }
  await using second = await startTestNode({ dataDir: folder.path });
  await using after = new NodeArchive(second);
  await expect
    .poll(() => after.cdx("rook.example/*"), { timeout: 20_000 })
    .toEqual([expect.stringContaining("http://rook.example/open")]);
  await expect.poll(() => after.search("caws"), { timeout: 20_000 }).toEqual(["http://rook.example/open"]);
});

test("an ARC file whose pages an earlier program took for damage is read again, once", async () => {
  await using folder = await tempDir("arc-schemes");
  const file = Buffer.concat([arcFile("jay.example/", "<p>The jay calls.</p>"), Buffer.from("real damage\n")]);
  const catalog = () => new DatabaseSync(dataFiles(folder.path).catalog);
  {
    await using first = await startTestNode({ dataDir: folder.path });
    await using before = new NodeArchive(first);
    await before.upload(file);
  }
  {
    using earlier = catalog();
    earlier.exec(`UPDATE captures SET url = 'http://jay.example/lost';
      DROP INDEX blobs_outdated; ALTER TABLE blobs DROP COLUMN outdated`);
  }
  {
    await using second = await startTestNode({ dataDir: folder.path });
    await using after = new NodeArchive(second);
    await expect
      .poll(() => after.cdx("jay.example/"), { timeout: 20_000 })
      .toEqual([expect.stringMatching(/http:..jay.example\/[" ]/)]);
  }
  using later = catalog();
  const files = () => later.prepare("SELECT sequence, outdated, damaged_ranges FROM blobs").all();
  const read = files();
  await (await startTestNode({ dataDir: folder.path })).stop();
  expect([read, files()]).toMatchObject([[{ outdated: 0, damaged_ranges: 1 }], read]);
}, 60_000);
