/**
 * The page list of an exported collection contains only pages that replay tools can open.
 *
 * @module-tag system
 */
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { exportedPackage } from "../../testkit/clients/exported-package.ts";
import { NodeArchive } from "../../testkit/clients/uploads.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import {
  arcHeader,
  arcRecord,
  gzipEach,
  httpResponse,
  pageRecord,
  zstdEach,
} from "../../testkit/samples/warc-builder.ts";

const url = (name: string) => `http://${name}.example/`;
const page = (name: string) => pageRecord(url(name), name);

test("pages of ARC files, of files packed by zstd and inside one compressed member are not listed", async () => {
  await using node = await startTestNode({ web: true });
  await using archive = new NodeArchive(node);
  const files = [
    gzipEach([page("each"), page("both")]),
    gzipSync(Buffer.concat([page("first"), page("inside")])),
    Buffer.concat([arcHeader(), arcRecord(url("arc"), httpResponse({ body: "arc" }))]),
    Buffer.concat([arcHeader(), arcRecord(url("both"), httpResponse({ body: "both" }))]),
    zstdEach([page("zstd")]),
    page("plain"),
  ];
  for (const bytes of files) expect((await archive.upload(bytes)).status).toBe(201);
  const { pages } = await exportedPackage(node.webUrl);
  const listed = [...pages.matchAll(/"url": "http:\/\/(\w+)/g)].map(([, name]) => name);
  expect(new Set(listed)).toEqual(new Set(["both", "each", "first", "plain"]));
});
