/** WACZ files of browser-based crawlers are unpacked: their archive files are stored like any other upload. */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, test } from "vitest";
import { exportedPackage } from "../../testkit/clients/exported-package.ts";
import { NodeArchive, nothingIncoming, type SampleFile, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { fixturePath } from "../../testkit/samples/fixtures.ts";
import { waczFile } from "../../testkit/samples/wacz-builder.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { failingVolume } from "../../testkit/volumes/failing-volume.ts";
import { runsWithoutError } from "../../testkit/volumes/no-hard-links.ts";

const run = promisify(execFile);
const MIB = 1024 ** 2;
/** Nodes keep 256 MiB free. */
const VOLUME_BYTES = 1024 * MIB;
const onFailingDisk = test.skipIf(!runsWithoutError(() => failingVolume(VOLUME_BYTES)[Symbol.dispose]()));
const placeOf = (dataDir: string, { sha256 }: SampleFile) =>
  join(dataDir, "blobs/sha256", sha256.slice(0, 2), sha256.slice(2, 4), sha256);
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

interface Receipt {
  readonly files: readonly { readonly filename: string; readonly hash: string; readonly captures: number }[];
  readonly refused: readonly { readonly filename: string; readonly detail: string }[];
  readonly signature?: unknown;
}

test("its archive files are stored byte for byte under their names, and a second upload adds nothing", async () => {
  const one = sampleFile({ name: "waczone", pages: 2 });
  const two = sampleFile({ name: "wacztwo", pages: 1 });
  const pages = Buffer.from('{"format":"json-pages-1.0"}\n');
  const wacz = await waczFile({
    "archive/one.warc.gz": one.bytes,
    "archive/two.warc.gz": two.bytes,
    "pages/pages.jsonl": pages,
  });
  const files = [
    { filename: "one.warc.gz", hash: one.sha256, captures: 2 },
    { filename: "two.warc.gz", hash: two.sha256, captures: 1 },
  ];
  expect(await archive.uploadWacz(wacz)).toMatchObject({ status: 201, json: { files, refused: [] } });
  expect(await archive.uploadWacz(wacz)).toMatchObject({ status: 200, json: { files } });
  expect(await archive.cdx(two.urls[0] ?? "")).toHaveLength(1);
  await archive.searchable(one.sha256);
  expect(await archive.search(one.word)).toHaveLength(2);
  expect(await archive.hashes()).not.toContain(sha256Of(wacz));
  await nothingIncoming(node.dataDir);
});

test("lists of files show the name under which their package was uploaded", async () => {
  const { bytes, sha256 } = sampleFile({ name: "wacznamed", pages: 1 });
  const wacz = await waczFile({ "inner.wacz": await waczFile({ "archive/data.warc.gz": bytes }) });
  await archive.upload(wacz, "default", `?filename=${encodeURIComponent("<b> harbour.wacz")}`);
  expect((await archive.get(`/api/v1/collections/default/warcs/${sha256}`)).json).toMatchObject({
    filename: "data.warc.gz",
    origin: { kind: "upload", package: "<b> harbour.wacz" },
  });
  const page = await fetch(`${node.webUrl}/_files?collection=default`);
  expect(await page.text()).toContain("&lt;b&gt; harbour.wacz: data.warc.gz");

  await archive.send("PUT", "/api/v1/collections/closed", { access: "Public", exclude: ["https://a.example/"] });
  await archive.upload(wacz, "closed", "?filename=harbour.wacz");
  const listed = await (await fetch(`${node.webUrl}/api/v1/collections/closed/warcs`)).text();
  expect([sha256, "data.warc.gz", "harbour"].map((text) => listed.includes(text))).toEqual([true, false, false]);
});

test("nested packages are all imported", async () => {
  const one = sampleFile({ name: "innerone", pages: 1 });
  const two = sampleFile({ name: "innertwo", pages: 1 });
  const wacz = await waczFile({
    "crawler-0.wacz": await waczFile({ "archive/data.warc.gz": one.bytes }),
    "crawler-1.wacz": await waczFile({ "archive/data.warc.gz": two.bytes }),
  });
  const answer = await archive.uploadWacz(wacz);
  expect((answer.json as Receipt).files.map(({ hash }) => hash)).toEqual([one.sha256, two.sha256]);
});

test("a package that was zipped again with its folder, and a ZIP file of archive files, are accepted", async () => {
  const inner = sampleFile({ name: "rezipped", pages: 1 });
  const loose = sampleFile({ name: "loose", pages: 1 });
  const listed = { url: inner.urls[0], ts: "2026-01-02T03:04:05Z", title: "Again", text: "written on the page" };
  const zipped = await waczFile({
    "crawl/archive/data.warc.gz": inner.bytes,
    "crawl/pages/pages.jsonl": Buffer.from(JSON.stringify(listed)),
    "__MACOSX/crawl/archive/._data.warc.gz": Buffer.from("Mac OS X"),
  });
  expect(await archive.uploadWacz(zipped)).toMatchObject({
    json: { files: [{ hash: inner.sha256 }, { filename: "pages-texts.warc.gz" }], refused: [] },
  });
  const bare = await waczFile({ "my files/site.warc.gz": loose.bytes, "my files/notes.txt": Buffer.from("notes") });
  expect(await archive.upload(bare)).toMatchObject({ json: { files: [{ hash: loose.sha256 }], refused: [] } });
});

test("a file with a wrong hash in an unsigned package is accepted with a warning, unless it is damaged", async () => {
  const good = sampleFile({ name: "waczgood", pages: 1 });
  const cut = sampleFile({ name: "waczbad", pages: 2 }).bytes.subarray(0, -40);
  const plain = pageRecord("https://flipped.example/", "<p>unflipped</p>");
  const files = { "archive/good.warc.gz": good.bytes, "archive/cut.warc.gz": cut, "archive/flipped.warc": plain };
  const wacz = await waczFile(files, Object.fromEntries(Object.keys(files).map((path) => [path, "0".repeat(64)])));
  wacz.write("U", wacz.indexOf("unflipped"));
  const detail = expect.stringContaining("differs from what the package lists") as string;
  expect(await archive.uploadWacz(wacz)).toMatchObject({
    status: 201,
    json: {
      files: [{ hash: good.sha256 }],
      refused: [
        { filename: "cut.warc.gz", detail },
        { filename: "flipped.warc", detail },
      ],
      warnings: [detail, detail, expect.stringContaining("good.warc.gz: the package lists a wrong SHA-256")],
    },
  });
  expect(await archive.state(sha256Of(cut))).toBeUndefined();
});

test("a wrong hash is refused under any signature, also that of an outer package", async () => {
  const files = { "archive/a.warc.gz": sampleFile({ name: "waczsigned", pages: 1 }).bytes };
  const wrong = { "archive/a.warc.gz": "0".repeat(64) };
  const signature = { "datapackage-digest.json": Buffer.from('{"signedData": {}}') };
  const signed = await waczFile({ ...files, ...signature }, wrong);
  const outer = await waczFile({ "inner.wacz": await waczFile(files, wrong), ...signature });
  for (const wacz of [signed, outer]) expect((await archive.uploadWacz(wacz)).status).toBe(422);
});

test("files that a package lacks, has elsewhere, or has only in part are reported", async () => {
  const good = sampleFile({ name: "waczpresent", pages: 1 });
  const cut = sampleFile({ name: "waczshort", pages: 2 }).bytes.subarray(0, -40);
  const files = { "archive/good.warc.gz": good.bytes, "archive/cut.warc.gz": cut, "more/other.warc.gz": good.bytes };
  const { json } = await archive.upload(await waczFile(files, { "archive/absent.warc.gz": good.sha256 }));
  expect(json).toMatchObject({
    complete: false,
    refused: [{ filename: "other.warc.gz" }, { filename: "absent.warc.gz" }],
    warnings: [
      expect.stringContaining("more/other.warc.gz is not directly in the folder archive/"),
      expect.stringContaining("lists archive/absent.warc.gz, but the package lacks it"),
      expect.stringMatching(/^cut\.warc\.gz: \d+ bytes cannot be read/),
    ],
  });
  expect((await archive.upload(cut)).json).toMatchObject({ complete: false, warnings: [expect.any(String)] });
  expect((await archive.upload(good.bytes)).json).not.toHaveProperty("warnings");
});

test("an invalid, truncated or empty package is rejected and leaves nothing", async () => {
  const wacz = await waczFile({ "archive/data.warc.gz": sampleFile({ name: "waczcut", pages: 1 }).bytes });
  const empty = await waczFile({ "pages/pages.jsonl": Buffer.from("{}") });
  for (const body of [wacz.subarray(0, wacz.length - 30), empty, Buffer.alloc(0)]) {
    expect(await archive.uploadWacz(body)).toMatchObject({ status: 422, json: { code: "not-an-archive" } });
  }
  await nothingIncoming(node.dataDir);
});

test("a collection is exported as a package that other tools read and another archive imports completely", {
  tags: "system",
}, async () => {
  const one = sampleFile({ name: "exportone", pages: 3 });
  const two = sampleFile({ name: "exporttwo", pages: 1, padding: randomBytes(2 * MIB) });
  for (const { bytes } of [one, two]) await archive.upload(bytes, "default", "?filename=page.warc.gz");
  const answer = await fetch(`${node.webUrl}/api/v1/collections/default/wacz`);
  expect(answer.headers.get("content-disposition")).toBe('attachment; filename="default.wacz"');
  const wacz = Buffer.from(await answer.arrayBuffer());
  await using folder = await tempDir("wacz");
  const path = join(folder.path, "default.wacz");
  await writeFile(path, wacz);
  // Checks the CRC of each entry.
  await run("python3", ["-m", "zipfile", "-t", path]);
  await using other = await startTestNode();
  await using receiver = new NodeArchive(other);
  const receipt = (await receiver.uploadWacz(wacz)).json as Receipt;
  expect(receipt.refused).toEqual([]);
  expect((await receiver.hashes()).toSorted()).toEqual((await archive.hashes()).toSorted());
  for (const url of [...one.urls, ...two.urls]) expect(await receiver.cdx(url)).toHaveLength(1);
  // It identifies its creator, and modifications are detectable.
  expect(receipt.signature).toMatchObject({ isValid: true, nodeId: node.nodeId });
  for (const [change, reason] of Object.entries(CHANGES)) {
    const { json } = await receiver.uploadWacz(await changed(path, change));
    const warnings = expect.arrayContaining([expect.stringMatching(reason)]) as string[];
    const signature = { isValid: false, reason: expect.stringMatching(reason) as string };
    expect(json, change).toMatchObject({ signature, warnings });
  }
  expect(await receiver.uploadWacz(await changed(path, "folder"))).toMatchObject({
    json: { signature: { isValid: true } },
  });
  const outer = await waczFile({ "good.wacz": wacz, "bad.wacz": await changed(path, "pages") });
  expect((await receiver.uploadWacz(outer)).json).toMatchObject({
    signature: { isValid: false, reason: "in bad.wacz, pages/pages.jsonl was changed after the package was signed" },
    nested: [
      { filename: "good.wacz", signature: { isValid: true, nodeId: node.nodeId } },
      { filename: "bad.wacz", signature: { isValid: false } },
    ],
  });
  expect((await exportedPackage(node.webUrl)).verifiedRecords).toBeGreaterThanOrEqual(4);
});

test("a signed package whose only archive file was edited is rejected as changed, not as badly transferred", {
  tags: "system",
}, async () => {
  await using signer = await startTestNode({ web: true });
  await using files = new NodeArchive(signer);
  await files.upload(sampleFile({ name: "edited", pages: 1 }).bytes);
  await using folder = await tempDir("wacz");
  const path = join(folder.path, "signed.wacz");
  const exported = await fetch(`${signer.webUrl}/api/v1/collections/default/wacz`);
  await writeFile(path, Buffer.from(await exported.arrayBuffer()));
  const detail = expect.stringMatching(/differs from what the package lists.*signature is not valid/) as string;
  expect(await archive.uploadWacz(await changed(path, "swapped"))).toMatchObject({
    status: 422,
    json: { code: "digest-mismatch", detail },
  });
});

const CHANGES = {
  title: /datapackage\.json was changed after it was signed/,
  added: /archive\/added\.warc\.gz is not among the signed files/,
  pages: /pages\/pages\.jsonl was changed/,
  index: /indexes\/index\.idx was changed/,
  swapped: /\.warc\.gz was changed/,
  twice: /pages\/pages\.jsonl is in the package twice/,
  removed: /the signed file archive\/\w+\.warc\.gz is missing/,
  undescribed: /datapackage\.json is missing/,
};
const CHANGE = `
import sys, zipfile
with zipfile.ZipFile(sys.argv[1]) as old, zipfile.ZipFile(sys.argv[2], "w") as new:
    change = sys.argv[3]
    files = {name: old.read(name) for name in old.namelist()}
    first, second = old.namelist()[:2]
    if change == "title": files["datapackage.json"] = files["datapackage.json"].replace(b'"default"', b'"other"')
    if change == "added": files["archive/added.warc.gz"] = files[first]
    if change == "pages": files["pages/pages.jsonl"] += b"{}"
    if change == "index": files["indexes/index.idx"] += b" "
    if change == "swapped": files[first] = files[second]
    if change == "removed": del files[first]
    if change == "undescribed": del files["datapackage.json"]
    if change == "folder": files = {"crawl/": b"", **{"crawl/" + name: text for name, text in files.items()}}
    for name, text in files.items(): new.writestr(name, text)
    if change == "twice": new.writestr("pages/pages.jsonl", b"{}")
`;

import { pageRecord } from "../../testkit/samples/warc-builder.ts";

async function changed(path: string, change: string): Promise<Buffer> {
  await run("python3", ["-W", "ignore", "-c", CHANGE, path, `${path}.changed`, change]);
  return readFile(`${path}.changed`);
}

/** The export of a node that has lost one of its two files. */
async function expectOther(webUrl: string | undefined, lost: SampleFile, kept: SampleFile): Promise<void> {
  const { description, pages } = await exportedPackage(webUrl);
  expect(description).toMatchObject({
    missing: [{ name: `${lost.sha256}.warc.gz` }],
    resources: [{ name: `${kept.sha256}.warc.gz`, hash: `sha256:${kept.sha256}` }, {}, {}, {}],
  });
  expect(pages).toContain(kept.urls[0]);
  expect(pages).not.toContain(lost.urls[0]);
}

test("a file that the volume has damaged or lost is reported and does not block the export of the others", {
  tags: "system",
}, async () => {
  await using own = await startTestNode({ web: true });
  await using files = new NodeArchive(own);
  const lost = sampleFile({ name: "lost", pages: 1 });
  const kept = sampleFile({ name: "kept", pages: 1 });
  for (const { bytes } of [lost, kept]) await files.upload(bytes);
  await writeFile(placeOf(own.dataDir, lost), Buffer.alloc(lost.bytes.length));
  await expectOther(own.webUrl, lost, kept);
  await rm(placeOf(own.dataDir, lost));
  await expectOther(own.webUrl, lost, kept);
  await rm(placeOf(own.dataDir, kept));
  expect((await fetch(`${own.webUrl}/api/v1/collections/default/wacz`)).status).toBe(503);
});

onFailingDisk("so does one that the disk cannot read to its end", { tags: "system" }, async () => {
  using volume = failingVolume(VOLUME_BYTES);
  await using own = await startTestNode({ dataDir: join(volume.path, "data"), web: true });
  await using files = new NodeArchive(own);
  const kept = sampleFile({ name: "readable", pages: 1 });
  const lost = sampleFile({ name: "unreadable", pages: 1, padding: randomBytes(5 * MIB) });
  for (const { bytes } of [kept, lost]) await files.upload(bytes);
  volume.breakFile(placeOf(own.dataDir, lost), 2 * MIB);
  await expectOther(own.webUrl, lost, kept);
});

/** With their archive files, and one for each list of pages that has texts. */
const FIXTURES: readonly (readonly [string, number, object?])[] = [
  ["browsertrix/example.wacz", 2, { created: "2023-05-29T02:52:52.061Z" }],
  ["browsertrix/multi-wacz.wacz", 4],
  ["ipwb/my-collection.wacz", 3],
  ["pywb/valid_example_1.wacz", 1],
  ["py-wacz/valid_signed_example_1.wacz", 2, { domain: "btrix-sign-test.webrecorder.net" }],
];
for (const [name, files, signature] of FIXTURES) {
  const path = fixturePath(name);
  test.skipIf(path === undefined)(`fixture ${name} is imported completely`, async () => {
    const answer = await archive.uploadWacz(await readFile(path ?? ""));
    expect(answer).toMatchObject({ status: 201, json: { refused: [] } });
    const receipt = answer.json as Receipt;
    expect(receipt.files).toHaveLength(files);
    if (signature !== undefined) expect(receipt.signature).toMatchObject({ ...signature, isValid: true });
    for (const { captures } of receipt.files) expect(captures).toBeGreaterThan(0);
  });
}
