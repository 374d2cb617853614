/**
 * Text that is in the recorded bytes, though their headers or their length make it hard to reach.
 *
 * @module-tag system
 */

import { hash, randomBytes } from "node:crypto";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { brotliCompressSync, gunzipSync, gzipSync, zstdCompressSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { officeFile, pdfFile } from "../../testkit/samples/document-builder.ts";
import { officeSample } from "../../testkit/samples/office-samples.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { expectPagesFirst, MIXED_RECORDS, upgradeClasses } from "./class-upgrade.ts";
import { upgradeTexts } from "./text-upgrade.ts";

const MIB = 1024 ** 2;
let node: ArchiveNodeProcess;
let archive: NodeArchive;

beforeAll(async () => {
  node = await startArchiveNode({ web: true });
  archive = new NodeArchive(node);
});
afterAll(async () => {
  await archive[Symbol.asyncDispose]();
  await node.stop();
});

const recorded = (uri: string, headers: Readonly<Record<string, string>>, body: string | Uint8Array) =>
  warcRecord({ uri, block: httpResponse({ headers, body }) });

async function store(records: readonly Uint8Array[]): Promise<void> {
  const bytes = gzipEach(records);
  expect((await archive.upload(bytes)).status).toBe(201);
  await archive.searchable(sha256Of(bytes));
}

test("documents of more than 32 MiB have their text", { tags: "full" }, async () => {
  const site = "https://prints.example.org";
  const picture = randomBytes(33 * MIB);
  const pages = [["The wreck of the barquentine"], ["lies off the headland"]];
  const report = pdfFile({ pages, title: "Wrecks", picture });
  const minutes = await officeFile({
    "word/media/image1.png": picture,
    "word/document.xml": "<w:p><w:t>Minutes on the barquentine</w:t></w:p>",
  });
  await store([
    recorded(`${site}/report.pdf`, { "Content-Type": "application/pdf" }, report),
    recorded(`${site}/download?id=7`, { "Content-Type": "application/octet-stream" }, report),
    recorded(`${site}/minutes.docx`, { "Content-Type": "application/msword" }, minutes),
  ]);
  const found = await archive.search("barquentine");
  expect(found.toSorted()).toEqual([`${site}/download?id=7`, `${site}/minutes.docx`, `${site}/report.pdf`]);
  expect(await readdir(join(node.dataDir, "incoming"))).toEqual([]);
});

test("a backlog of pages between images and scripts is indexed completely", async () => {
  const site = "https://gallery.example.org";
  const comment = `<!--${"x".repeat(100_000)}-->`;
  const group = (n: number) => [
    recorded(
      `${site}/${n}/etching.jpg`,
      { "Content-Type": "image/jpeg" },
      randomBytes([200_000, 40_000, 9_000, 100][n % 4] ?? 0),
    ),
    recorded(`${site}/${n}/a`, { "Content-Type": "text/html" }, `${comment}<p>mezzotint ${n}`),
    recorded(`${site}/${n}/b`, { "Content-Type": "text/html" }, `${comment}<p>aquatint ${n}`),
    recorded(`${site}/${n}/etching.js`, { "Content-Type": "text/javascript" }, randomBytes(n % 3 === 0 ? 50 : 40_000)),
  ];
  await store(Array.from({ length: 40 }, (_none, n) => group(n)).flat());
  for (const word of ["etching", "mezzotint", "aquatint"]) expect(await archive.search(word), word).toHaveLength(40);
});

test("pages between images are found however the records are packed into gzip members", async () => {
  for (const size of [1, 3, 18]) {
    const site = `https://packed${size}.example.org`;
    const records = Array.from({ length: 18 }, (_none, n) =>
      n % 2 === 0
        ? recorded(`${site}/${n}/woodcut${size}.png`, { "Content-Type": "image/png" }, randomBytes(n * 1_000))
        : recorded(`${site}/${n}`, { "Content-Type": "text/html" }, `<p>linocut${size} ${n}`),
    );
    await store(
      Array.from({ length: 18 / size }, (_none, at) => Buffer.concat(records.slice(at * size, (at + 1) * size))),
    );
    for (const word of ["woodcut", "linocut"]) expect(await archive.search(word + size), word + size).toHaveLength(9);
  }
});

test("a revisit of another URL is found under its own, and is exported with its original", async () => {
  const [old, moved] = ["https://old.example.org/", "https://moved.example.org/"];
  const body = "<title>Programme</title>more zwiebelfisch";
  const fields = {
    "WARC-Profile": "http://netpreserve.org/warc/1.1/revisit/identical-payload-digest",
    "WARC-Payload-Digest": `sha1:${hash("sha1", body)}`,
    "WARC-Refers-To-Target-URI": old,
  };
  const headers = { "Content-Type": "text/html" };
  await store([warcRecord({ type: "revisit", uri: moved, fields, block: httpResponse({ headers, body: "" }) })]);
  await store([recorded(old, headers, body)]);
  expect(await archive.search("zwiebelfisch site:https://moved.example.org/")).toEqual([moved]);
  const warc = await (await fetch(`${node.webUrl}/search.warc.gz?q=zwiebelfisch`)).arrayBuffer();
  expect(gunzipSync(warc).toString()).toMatch(/WARC-Type: response.*zwiebelfisch.*WARC-Type: revisit/is);
});

test.each(["br", "gzip", "deflate", "zstd", "gzip, br"])(
  "a text that is only labelled %s is shown and found",
  async (coding) => {
    const site = `https://${coding.replace(", ", "-")}.labelled.example.org`;
    const headers = { "Content-Encoding": coding };
    const word = `labelled${coding.replace(", ", "")}`;
    await store([
      recorded(`${site}/`, headers, `<!doctype html><title>Press</title><p>${word}`),
      recorded(`${site}/plain.txt`, { ...headers, "Content-Type": "text/plain" }, `${word} in plain text`),
    ]);
    expect((await archive.search(word)).toSorted()).toEqual([`${site}/`, `${site}/plain.txt`]);
    for (const kind of ["mp_", "id_"]) {
      for (const path of ["/", "/plain.txt"]) {
        const answer = await fetch(`${node.webUrl}/default/20260102030405${kind}/${site}${path}`);
        expect(answer.headers.get("content-encoding")).toBe(kind === "mp_" && path === "/" ? "gzip" : null);
        expect(await answer.text()).toContain(word);
      }
    }
  },
);

test("staff and readers learn which captures are not fully searchable, and why", async () => {
  const site = "https://limits.example.org";
  const page = { "Content-Type": "text/html" };
  await store([
    recorded(`${site}/large`, page, `<p>limpets<!--${"x".repeat(8 * MIB)}--><p>unread`),
    recorded(`${site}/long`, { "Content-Type": "text/plain" }, `limpets${" ".repeat(1_000_000)}unread`),
    recorded(`${site}/limpets.pdf`, { "Content-Type": "application/pdf" }, officeSample("locked.pdf")),
    recorded(`${site}/whole`, page, "<p>limpets"),
  ]);
  const expected = { large: "too-large", long: "too-long", "limpets.pdf": "encrypted" };
  type Listed = readonly { readonly url: string; readonly omission?: string }[];
  const reasons = (listed: Listed) =>
    Object.fromEntries(listed.map((one) => [one.url.split("/")[3] ?? "", one.omission]));
  const { hits } = (await archive.get("/api/v1/search?q=limpets")).json as { hits: Listed };
  expect(reasons(hits)).toEqual({ ...expected, whole: undefined });
  const { json } = await archive.get("/api/v1/collections/default/omissions");
  expect(reasons((json as { captures: Listed }).captures)).toMatchObject(expected);
  const user = await logIn(node);
  expect((await user.get("/search?q=limpets")).text).toContain("not fully searchable: it is encrypted");
  expect((await user.get("/search?q=unread")).text).toContain("Some captures in default are not fully searchable");
  expect((await user.get("/_files?collection=default")).text).toContain(`${site}/long`);
  expect(await (await fetch(`${node.webUrl}/_files?collection=default`)).text()).not.toContain(`${site}/long`);
});

test("a response that broke off is reported, though its record does not say so", async () => {
  const site = "https://broken.example.org";
  const text = `<p>${Array.from({ length: 500 }, (_none, n) => n).join(" ")}`;
  const chunked = Buffer.from(`${text.length.toString(16)}\r\n${text}\r\n0\r\n\r\n`);
  const bodies = [
    [{ "Content-Length": String(text.length) }, Buffer.from(text)],
    [{ "Transfer-Encoding": "chunked" }, chunked],
    [{ "Content-Encoding": "gzip" }, gzipSync(text)],
    [{ "Content-Encoding": "br" }, brotliCompressSync(text)],
    [{ "Content-Encoding": "zstd" }, zstdCompressSync(text)],
  ] as const;
  const ranged = (path: string, range: string) =>
    warcRecord({
      uri: site + path,
      block: httpResponse({ status: 206, headers: { "Content-Range": range }, body: "part" }),
    });
  await store([
    ...bodies.flatMap(([headers, body], n) => [
      recorded(`${site}/whole/${n}`, headers, body),
      recorded(`${site}/cut/${n}`, headers, body.subarray(0, -100)),
    ]),
    // Decoded by the crawler. Data that cannot be compressed grows by five bytes for each block.
    recorded(`${site}/whole/6`, { "Content-Encoding": "gzip", "Content-Length": "300113" }, text.padEnd(300_000)),
    ranged("/whole/5", "bytes 0-3/4"),
    ranged("/cut/5", "bytes 0-3/9"),
  ]);
  type Rows = readonly { readonly url: string; readonly kind?: string }[];
  const urls = (rows: Rows) =>
    rows
      .map(({ url }) => url)
      .filter((url) => url.startsWith(site))
      .toSorted();
  const cut = [0, 1, 2, 3, 4, 5].map((n) => `${site}/cut/${n}`);
  const { json } = await archive.get("/api/v1/collections/default/omissions");
  expect(urls((json as { captures: Rows }).captures)).toEqual(cut);
  const exported = await (
    await fetch(`${node.webUrl}/api/v1/search/export?q=site:broken.example.org&rows=texts`)
  ).text();
  const rows = JSON.parse(`[${exported.trim().replaceAll("\n", ",")}]`) as Rows;
  expect(urls(rows.filter(({ kind }) => kind === "gap"))).toEqual(cut);
});

test("MHTML files are found by their text, also if they are sent as Word files", async () => {
  const file = `Subject: Export\r\nMIME-Version: 1.0\r\nContent-Type: multipart/related; boundary=b\r\n\r\n--b\r
Content-Type: text/html; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n<p>See=\r\nl=C3=B6wen\r\n--b--`;
  const types = ["application/msword", "message/rfc822", "application/octet-stream"];
  await store(types.map((type, n) => recorded(`https://wiki.example.org/export${n}`, { "Content-Type": type }, file)));
  expect(await archive.search("Seelöwen")).toHaveLength(3);
});

test("after an upgrade, stored captures get their new text", { tags: "full" }, () => upgradeTexts(undefined));

test("pages rank first, then resources, then errors, and notes are no hits", async () => {
  await store(MIXED_RECORDS);
  await expectPagesFirst(archive);
});

test("after an upgrade, pages rank first and notes are no hits", () => upgradeClasses(undefined));
