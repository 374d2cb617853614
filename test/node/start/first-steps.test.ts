/** First contact with curl or a browser: the root page, file names, and messages that suggest the right flag. */
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type NodeClient, nodeClient } from "../../testkit/clients/node-client.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";

const WARCS = "/api/v1/collections/default/warcs";
const warcType = { "content-type": "application/warc" };
let node: ArchiveNodeProcess;
let client: NodeClient;
let bearer: { readonly authorization: string };

beforeAll(async () => {
  node = await startArchiveNode();
  client = nodeClient(node.url, { ca: node.caPem });
  bearer = { authorization: `Bearer ${node.token}` };
});
afterAll(async () => {
  await client[Symbol.asyncDispose]();
  await node.stop();
});

test("the root page describes the archive to users and programs", async () => {
  const program = await client.call("/");
  expect(program.json).toMatchObject({ api: "/api/v1/openapi.json", lookUps: ["/default/cdx?url=example.org"] });
  const person = await client.call("/", { headers: { accept: "text/html,application/xhtml+xml,*/*;q=0.8" } });
  expect(person.headers["content-type"]).toBe("text/html; charset=utf-8");
  expect(person.text).toMatch(/<form [^>]*action="\/search"[\s\S]*<a href="\/default\/">default<\/a>/);
  for (const { headers } of [program, person]) expect(String(headers["vary"]).split(", ")).toContain("Accept");
});

test.each(["/", "/api/v1/collections", "/nothing"])("the JSON of %s ends with a newline", async (path) => {
  const { text, headers } = await client.call(path);
  expect(text).toMatch(/\}\n$/);
  expect(headers["content-length"]).toBe(String(Buffer.byteLength(text)));
});

test("a multipart form upload is rejected with instructions", async () => {
  const answer = await client.call(WARCS, {
    method: "POST",
    body: "WARC/1.1\r\n",
    headers: { ...bearer, "content-type": "multipart/form-data; boundary=x" },
  });
  expect(answer.json).toMatchObject({
    status: 415,
    code: "media-type-unsupported",
    detail: expect.stringMatching(/-T FILE -X POST/) as string,
  });
});

test.each(["application/x-www-form-urlencoded", "text/plain", "application/json", "no/such-type"])(
  "an archive file that is sent as %s is accepted",
  async (type) => {
    const page = `http://types.example.org/${type}`;
    for (const path of [WARCS, "/api/v1/collections/default/wacz"]) {
      const answer = await client.call(path, {
        method: "POST",
        body: gzipEach([pageRecord(page)]),
        headers: { ...bearer, "content-type": type },
      });
      expect(answer.status).toBe(path === WARCS ? 201 : 200);
    }
    expect((await client.call(`/default/cdx?url=${page}`)).text.trim().split("\n")).toHaveLength(1);
  },
);

test.each([
  [
    "a tar file",
    Buffer.concat([Buffer.alloc(257), Buffer.from("ustar"), Buffer.alloc(250)]),
    /this is a tar file: unpack/,
  ],
  ["a file that was gzipped twice", gzipSync(gzipEach([pageRecord("http://twice.example.org/")])), /gunzip/],
  ["an empty file", Buffer.alloc(0), /empty file/],
  ["text", Buffer.from("filename=page.warc.gz"), /check what was sent/],
])("%s is rejected with its detected type", async (_name, body, hint) => {
  const answer = await client.call(WARCS, { method: "POST", body, headers: { ...bearer, ...warcType } });
  expect(answer.json).toMatchObject({
    status: 422,
    code: "not-an-archive",
    detail: expect.stringMatching(hint) as string,
  });
});

test.each([
  ["/tmp/page.warc.gz", { "content-disposition": 'attachment; filename="../up/named.warc"' }, "", "named.warc"],
  ["unicode", { "content-disposition": "attachment; filename*=UTF-8''%e2%82%ac.warc" }, "", "€.warc"],
  ["both", { "content-disposition": "attachment; filename=header.warc" }, "?filename=query.warc", "query.warc"],
  ["nothing that is a name", { "content-disposition": ";;;" }, "", undefined],
  ["a control", { "content-disposition": "attachment; filename*=UTF-8''a%0Ab.warc" }, "", undefined],
])("a file sent with %s keeps the sender's file name", async (uri, headers, query, name) => {
  const page = `http://names.example.org/${encodeURIComponent(uri)}`;
  const body = gzipEach([pageRecord(page)]);
  const answer = await client.call(`${WARCS}${query}`, {
    method: "POST",
    body,
    headers: { ...bearer, ...warcType, ...(headers as Record<string, string>) },
  });
  expect(answer.status).toBe(201);
  const { hash } = answer.json as { hash: string };
  expect((await client.call(`${WARCS}/${hash}`)).json).toMatchObject(name === undefined ? {} : { filename: name });
  const lookUp = `/default/cdx?output=json&url=${encodeURIComponent(page)}`;
  const capture = (await client.call(lookUp)).json as { filename: string; replay: string };
  expect(capture.filename).toBe(name ?? `${hash}.warc.gz`);
  expect((await client.call(capture.replay)).status).toBe(200);
});
