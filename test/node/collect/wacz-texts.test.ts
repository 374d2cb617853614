/**
 * Text that browsers rendered is searchable, even if the recorded bytes do not contain it.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { exportedPackage } from "../../testkit/clients/exported-package.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { waczFile } from "../../testkit/samples/wacz-builder.ts";
import { gzipEach, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";

const BARE = "<!doctype html><title>App</title><div id=root></div><script src=app.js></script>";
const listed = (url: string, title: string, text: string) =>
  JSON.stringify({ id: url, url, title, ts: "2026-01-02T03:04:09.123Z", text });

interface Found {
  readonly total: number;
  readonly hits: readonly {
    readonly url: string;
    readonly title: string;
    readonly captures: { readonly count: number };
  }[];
}

test("pages that scripts build are found by the text that a browser showed", async () => {
  await using node = await startTestNode({ web: true });
  await using archive = new NodeArchive(node);
  const app = "https://app.example/";
  const noted = "https://noted.example/";
  const plain = "https://plain.example/";
  const wacz = await waczFile({
    "archive/data.warc.gz": gzipEach([
      pageRecord(app, BARE),
      pageRecord(noted, BARE),
      pageRecord(plain, "<title>Plain</title><p>The seahorse is written in the page itself"),
      warcRecord({
        type: "resource",
        uri: `urn:text:${noted}`,
        date: "2026-01-02T03:04:11Z",
        contentType: "text/plain",
        block: "Noted: the seahorse swims",
      }),
    ]),
    "pages/pages.jsonl": Buffer.from(
      [
        '{"format":"json-pages-1.0","id":"pages","title":"All Pages","hasText":true}',
        listed(app, "Seahorses <live>", "Our <b> seahorse\nis shown by a script"),
        listed(plain, "Plain", "The seahorse is written in the page itself"),
      ].join("\n"),
    ),
  });
  const { json } = await archive.uploadWacz(wacz);
  const { files, refused } = json as {
    files: { filename: string; hash: string; captures: number }[];
    refused: unknown[];
  };
  expect(files.map(({ filename, captures }) => [filename, captures])).toEqual([
    ["data.warc.gz", 4],
    ["pages-texts.warc.gz", 2],
  ]);
  expect(refused).toEqual([]);
  await archive.searchable(files[1]?.hash ?? "");
  const answer = await fetch(`${node.webUrl}/api/v1/search?q=seahorse&scope=local`);
  const { total, hits } = (await answer.json()) as Found;
  expect(total).toBe(3);
  const shown = hits.map(({ url, title, captures }) => `${url} ${title} ${captures.count}`);
  expect(shown.toSorted()).toEqual([`${app} Seahorses <live> 1`, `${noted} App 1`, `${plain} Plain 1`]);
  // An export of the collection lists its pages for replay tools.
  const { pages } = await exportedPackage(node.webUrl);
  const names = pages
    .trim()
    .split("\n")
    .slice(1)
    .map((line) => (JSON.parse(line) as { title?: string }).title ?? "");
  expect(names.toSorted()).toEqual(["App", "App", "Plain"]);
  // Peers that check a hit read the text itself.
  const text = await fetch(`${node.webUrl}/default/20260102030411id_/urn:text:${noted}`);
  expect(text.headers.get("memento-datetime")).toBe("Fri, 02 Jan 2026 03:04:11 GMT");
  expect(await text.text()).toBe("Noted: the seahorse swims");
  // Uploading the same package again adds nothing.
  expect(await archive.uploadWacz(wacz)).toMatchObject({ status: 200 });
});

test("a rendered text is compared with its page when that arrives later", async () => {
  await using node = await startTestNode({ web: true });
  await using archive = new NodeArchive(node);
  const [app, plain] = ["https://app.example/?a=1", "https://plain.example/"];
  const shown = (uri: string) =>
    warcRecord({ type: "resource", uri, date: "2026-01-02T03:04:11Z", contentType: "text/plain", block: "seahorse" });
  const texts = gzipEach([shown(`urn:textFinal:${app}`), shown(`urn:text:${plain}`)]);
  for (const file of [texts, gzipEach([pageRecord(app, BARE), pageRecord(plain, "<title>Plain</title><p>seahorse")])]) {
    await archive.upload(file);
    await archive.searchable(sha256Of(file));
  }
  const { hits } = (await (await fetch(`${node.webUrl}/api/v1/search?q=seahorse&scope=local`)).json()) as Found;
  expect(hits.map(({ url, title }) => `${url} ${title}`).toSorted()).toEqual([`${app} App`, `${plain} Plain`]);
});

test("a package that is sent to the path of archive files keeps its texts too", async () => {
  await using node = await startTestNode();
  await using archive = new NodeArchive(node);
  const url = "https://timetable.example/";
  const wacz = await waczFile({
    "archive/data.warc.gz": gzipEach([pageRecord(url, BARE)]),
    "pages/pages.jsonl": Buffer.from(listed(url, "Harbour", "ferries leave at noon")),
  });
  const answer = await archive.upload(wacz, "default", "?filename=harbour.wacz");
  expect(answer).toMatchObject({
    status: 201,
    json: {
      hash: sha256Of(wacz),
      size: wacz.length,
      records: 2,
      captures: 2,
      damaged: [],
      refused: [],
      files: [{ filename: "data.warc.gz" }, { filename: "harbour-texts.warc.gz" }],
    },
  });
  const { files } = answer.json as { readonly files: readonly { readonly hash: string }[] };
  await archive.searchable(files[1]?.hash ?? "");
  expect(await archive.search("ferries")).toEqual([url]);
  expect((await archive.upload(wacz)).status).toBe(200);
});
