/**
 * Resumable uploads: from the archive's page in a browser, and with a tus client.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { mkdir, readdir, stat, writeFile } from "node:fs/promises";
import { createServer as createHttpServer, request } from "node:http";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { Upload } from "tus-js-client";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { hasBrowser, openBrowser } from "../../testkit/clients/browser.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive, sha256Of } from "../../testkit/clients/uploads.ts";
import { type ArchiveNodeProcess, startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { waczFile } from "../../testkit/samples/wacz-builder.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { type TempDir, tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT_MS = 30_000;
const MEGABYTE = 1024 ** 2;
const UPLOADS = "/api/v1/collections/default/uploads";

let dir: TempDir;
let node: ArchiveNodeProcess;

const fileOf = (page: string) => gzipEach([pageRecord(page, randomBytes(4 * MEGABYTE))]);

beforeAll(async () => {
  dir = await tempDir("uploads");
  node = await startArchiveNode({ dataDir: dir.path });
}, WAIT_MS);
afterAll(async () => {
  await node.stop();
  await dir.remove();
});

/** Whether the node has written a part of an upload to its volume. */
async function hasPart(): Promise<boolean> {
  const { uploads } = dataFiles(dir.path);
  const names = (await readdir(uploads).catch(() => [])).filter((name) => name.endsWith(".part"));
  const sizes = await Promise.all(names.map(async (name) => (await stat(join(uploads, name))).size));
  return sizes.some((size) => size > 0);
}

/**
 * A proxy between browser and node that breaks one connection, after the given number of bytes were sent and the node
 * has stored some.
 */
async function breakingProxy(port: number, afterBytes: number) {
  let carried = 0;
  let isBroken = false;
  const server = createServer((caller) => {
    const target = connect(port, "127.0.0.1");
    caller.on("error", () => undefined).on("close", () => target.end());
    target.on("error", () => undefined).pipe(caller);
    caller.on("data", (chunk) => {
      carried += chunk.length;
      target.write(chunk);
      if (isBroken || carried < afterBytes) return;
      isBroken = true;
      caller.pause();
      void waitUntil("a part of the upload on the volume", hasPart, { deadlineMs: WAIT_MS }).finally(() =>
        caller.destroy(),
      );
    });
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}

/** Rejects larger requests with its own error page, as nginx does. */
async function limitingProxy(target: string, mostBytes: number) {
  const server = createHttpServer((incoming, outgoing) => {
    const { method, url = "/", headers } = incoming;
    if (Number(headers["content-length"] ?? 0) > mostBytes) {
      const refuse = () => outgoing.writeHead(413, { "content-type": "text/html" }).end("<h1>413</h1>");
      incoming.resume().on("end", refuse);
      return;
    }
    const passed = request(new URL(url, target), { method, headers }, (answer) => {
      outgoing.writeHead(answer.statusCode ?? 502, answer.headers);
      answer.pipe(outgoing);
    });
    incoming.pipe(passed);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}

describe.skipIf(!hasBrowser())("in Chromium", () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await openBrowser();
  });
  afterAll(() => browser.close());

  test("an upload resumes after a broken connection, and other files are rejected with their detected type", async () => {
    const proxy = await breakingProxy(Number(new URL(node.webUrl ?? "").port), 2 * MEGABYTE);
    const page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS);
    await page.goto(`http://localhost:${proxy.port}/login?next=/upload`);
    await page.getByLabel("Access token").fill(node.token);
    await page.getByRole("button", { name: "Log in" }).click();
    const buffer = fileOf("http://cut.example.org/");
    const files = [
      { name: "cut.warc.gz", mimeType: "application/gzip", buffer },
      { name: "notes.pdf", mimeType: "application/pdf", buffer: Buffer.from("%PDF-1.7\nnotes") },
    ];
    const offsets: number[] = [];
    page.on("request", (request) => void offsets.push(Number(request.headers()["upload-offset"] ?? 0)));
    await page.getByLabel("Choose files").setInputFiles(files);
    await page
      .getByRole("listitem")
      .filter({ hasText: /cut\.warc\.gz.*In the archive/ })
      .waitFor();
    await page
      .getByRole("listitem")
      .filter({ hasText: /notes\.pdf.*this is a PDF file/ })
      .waitFor();
    // What had arrived was not sent again.
    expect(offsets.some((offset) => offset > 0 && offset < buffer.length)).toBe(true);
    await using archive = new NodeArchive(node);
    expect((await archive.get(`/api/v1/collections/default/warcs/${sha256Of(buffer)}`)).json).toMatchObject({
      filename: "cut.warc.gz",
      captures: 1,
    });
    proxy.close();
  });

  test.each([
    ["late", "Uploaded: 1 of 1"],
    ["unanswered", "Uploaded: 0 of 1. With problems: 1"],
    ["forgotten", "Uploaded: 0 of 1. With problems: 1"],
  ])("a stored upload is not shown as cancelled if the cancellation is %s", async (how, summary) => {
    const page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS);
    await page.goto(`${node.webUrl}/login?next=/upload`);
    await page.getByLabel("Access token").fill(node.token);
    await page.getByRole("button", { name: "Log in" }).click();
    // Files that are chosen before the script has loaded are not sent.
    await page.waitForURL(({ pathname }) => pathname === "/upload");
    const stored = Promise.withResolvers<void>();
    const buffer = gzipEach([pageRecord(`http://${how}.example.org/`)]);
    // The page never gets the response to its last part.
    await page.route("**/uploads/*", async (route) => {
      const [method, url] = [route.request().method(), route.request().url()];
      if (method === "DELETE" && how === "unanswered") return route.abort();
      if (method === "DELETE" && how === "forgotten")
        return route.continue({ url: url.replace(/[^/]+$/, "00000000-0000-4000-8000-000000000000") });
      if (method !== "PATCH") return route.continue();
      await route.fetch({ postData: buffer });
      stored.resolve();
    });
    const file = { name: "late.warc.gz", mimeType: "application/gzip", buffer };
    await page.getByLabel("Choose files").setInputFiles([file]);
    await stored.promise;
    await page.getByRole("button", { name: "Cancel" }).click();
    await page.getByText(summary, { exact: true }).waitFor();
  });

  test("a dropped folder is uploaded with its subfolders and without hidden files", async () => {
    await using folder = await tempDir("dropped");
    await mkdir(join(folder.path, "2014"));
    await writeFile(join(folder.path, "2014", "a.warc.gz"), gzipEach([pageRecord("http://folder.example.org/")]));
    await writeFile(join(folder.path, ".DS_Store"), "hidden");
    const page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS);
    await page.goto(`${node.webUrl}/login?next=/upload`);
    await page.getByLabel("Access token").fill(node.token);
    await page.getByRole("button", { name: "Log in" }).click();
    await page.waitForURL(({ pathname }) => pathname === "/upload");
    const { x = 0, y = 0 } = (await page.locator("#drop").boundingBox()) ?? {};
    const session = await page.context().newCDPSession(page);
    const data = { items: [], files: [folder.path], dragOperationsMask: 1 };
    for (const type of ["dragEnter", "dragOver", "drop"] as const) {
      await session.send("Input.dispatchDragEvent", { type, x: x + 10, y: y + 10, data });
    }
    await page.getByText("Uploaded: 1 of 1", { exact: true }).waitFor();
  });

  test("a package with a rejected file is not shown as complete, and programs are told too", async () => {
    const page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS);
    await page.goto(`${node.webUrl}/login?next=/upload`);
    await page.getByLabel("Access token").fill(node.token);
    await page.getByRole("button", { name: "Log in" }).click();
    const good = fileOf("http://partly.example.org/");
    const buffer = await waczFile({ "archive/good.warc.gz": good, "archive/<b>bad.warc.gz": Buffer.from("notes") });
    const lastPart = page.waitForResponse((response) => response.request().method() === "PATCH");
    await page.getByLabel("Choose files").setInputFiles([{ name: "crawl.wacz", mimeType: "application/zip", buffer }]);
    expect((await lastPart).headers()["archive-upload-warnings"]).toBe("1");
    await page
      .getByRole("listitem")
      .filter({ hasText: /crawl\.wacz.*Stored only in part.*<b>bad\.warc\.gz was not stored: no WARC/ })
      .waitFor();
    await page.getByText("Uploaded: 0 of 1. With problems: 1", { exact: true }).waitFor();
  });

  test("chunks shrink until a proxy accepts them, and a proxy that accepts none is reported", async () => {
    const upload = async (mostBytes: number, outcome: RegExp) => {
      const proxy = await limitingProxy(node.webUrl ?? "", mostBytes);
      const page = await browser.newPage();
      page.setDefaultTimeout(WAIT_MS);
      await page.goto(`http://localhost:${proxy.port}/login?next=/upload`);
      await page.getByLabel("Access token").fill(node.token);
      await page.getByRole("button", { name: "Log in" }).click();
      const buffer = fileOf("http://small-parts.example.org/");
      await page
        .getByLabel("Choose files")
        .setInputFiles([{ name: "parts.warc.gz", mimeType: "application/gzip", buffer }]);
      await page.getByRole("listitem").filter({ hasText: outcome }).waitFor();
      proxy.close();
    };
    await upload(MEGABYTE, /In the archive/);
    await upload(MEGABYTE / 8, /A proxy in front of the archive refuses requests of 262\.1 KB/);
  });
});

test("tus-js-client resumes an upload that it had aborted", async () => {
  const file = fileOf("http://client.example.org/");
  const options = {
    endpoint: `${node.webUrl}${UPLOADS}`,
    headers: { authorization: `Bearer ${node.token}` },
    metadata: { filename: "client.warc.gz" },
    chunkSize: MEGABYTE,
  };
  const uploadUrl = await new Promise<string | null>((resolve, onError) => {
    const onChunkComplete = () => void first.abort().then(() => resolve(first.url));
    const first = new Upload(file, { ...options, onError, onChunkComplete });
    first.start();
  });
  const offsets: number[] = [];
  await new Promise((onSuccess, onError) => {
    const onChunkComplete = (_size: number, offset: number) => void offsets.push(offset);
    new Upload(file, { ...options, uploadUrl, onSuccess, onError, onChunkComplete }).start();
  });
  expect(offsets[0]).toBeGreaterThan(MEGABYTE);
  expect((await fetch(uploadUrl ?? "", { method: "DELETE", headers: options.headers })).status).toBe(409);
  const stored = await fetch(`${node.webUrl}/api/v1/collections/default/warcs/${sha256Of(file)}`);
  expect(await stored.json()).toMatchObject({ filename: "client.warc.gz", captures: 1 });
});

test("the server follows the core protocol of tus", async () => {
  const call = (method: string, path: string, more: Record<string, string> = {}, body: string | null = null) => {
    const headers = { authorization: `Bearer ${node.token}`, "tus-resumable": "1.0.0", ...more };
    return fetch(`${node.webUrl}${path}`, { method, headers, body: body === null ? null : Buffer.from(body) });
  };
  const seen = ({ status, headers }: Response, name: string) => [status, headers.get(name)];
  const old = { "tus-resumable": "0.2.2" };
  const metadata = "filename YS53YXJj,is_confidential";
  const creation = { "upload-length": "10", "upload-metadata": metadata };
  expect(seen(await call("POST", UPLOADS, { ...creation, ...old }), "tus-version")).toEqual([412, "1.0.0"]);
  const upload = (await call("POST", UPLOADS, creation)).headers.get("location") ?? "";
  for (const path of [UPLOADS, upload]) {
    expect(seen(await call("OPTIONS", path, old), "tus-version")).toEqual([204, "1.0.0"]);
  }
  const part = { "upload-offset": "0", "content-type": "application/offset+octet-stream" };
  expect((await call("PATCH", upload, { ...part, ...old }, "WARC")).status).toBe(412);
  expect((await call("DELETE", upload, old)).status).toBe(412);
  expect((await call("PATCH", upload, { ...part, "content-type": "text/plain" }, "WARC")).status).toBe(415);
  expect((await call("PATCH", upload, { "upload-offset": "0" }, "WARC")).status).toBe(415);
  expect(seen(await call("HEAD", upload, { authorization: "Bearer no" }), "tus-resumable")).toEqual([401, "1.0.0"]);
  expect(seen(await call("PUT", upload), "tus-resumable")).toEqual([405, "1.0.0"]);

  const as = (method: string) => ({ "x-http-method-override": method });
  expect(seen(await call("POST", upload, { ...part, ...as("PATCH") }, "WARC"), "upload-offset")).toEqual([204, "4"]);
  const progress = await call("POST", upload, as("HEAD"));
  expect(seen(progress, "upload-metadata")).toEqual([200, metadata]);
  expect(await progress.json()).toEqual({ offset: 4, size: 10 });
  expect((await call("POST", upload, as("DELETE"))).status).toBe(204);
  expect(seen(await call("HEAD", upload), "upload-offset")).toEqual([404, null]);
  // Other paths ignore the header.
  expect((await call("POST", "/api/v1/collections", as("GET"))).status).toBe(405);
});

test("an upload resumes after a restart, and is acknowledged when the file is in the archive", async () => {
  const file = fileOf("http://restart.example.org/");
  const half = 2 * MEGABYTE;
  const headers = () => ({ authorization: `Bearer ${node.token}`, "tus-resumable": "1.0.0" });
  const part = (offset: number) => ({
    ...headers(),
    "upload-offset": String(offset),
    "content-type": "application/offset+octet-stream",
  });
  let location: string;
  {
    await using client = nodeClient(node.url, { ca: node.caPem });
    const begun = await client.call(UPLOADS, {
      method: "POST",
      headers: { ...headers(), "upload-length": String(file.length), "upload-metadata": "filename YS53YXJjLmd6" },
    });
    location = String(begun.headers["location"]);
    const sent = await client.call(location, { method: "PATCH", headers: part(0), body: file.subarray(0, half) });
    expect([sent.status, sent.headers["upload-offset"]]).toEqual([204, String(half)]);
  }
  await node.stop();
  node = await startArchiveNode({ dataDir: dir.path });
  await using client = nodeClient(node.url, { ca: node.caPem });
  const status = await client.call(location, { method: "HEAD", headers: headers() });
  expect([status.status, status.headers["upload-offset"]]).toEqual([200, String(half)]);
  expect(status.headers["upload-metadata"]).toBe("filename YS53YXJjLmd6");
  const wrong = await client.call(location, { method: "PATCH", headers: part(1), body: file.subarray(1) });
  expect(wrong.json).toMatchObject({ status: 409, code: "upload-offset" });
  const rest = await client.call(location, { method: "PATCH", headers: part(half), body: file.subarray(half) });
  expect([rest.status, rest.headers["upload-offset"]]).toEqual([204, String(file.length)]);
  const stored = await client.call(`/api/v1/collections/default/warcs/${sha256Of(file)}`);
  expect(stored.json).toMatchObject({ filename: "a.warc.gz", captures: 1 });
});
