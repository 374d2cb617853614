/**
 * Small files arrive in batches with their names, and a crash of the receiver loses none that it has reported.
 *
 * @module-tag system
 */
import { readdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { createFileBlobStore } from "../../../node/src/archive/storage/file-blob-store.ts";
import { BLOB_BATCH, frameHead } from "../../../node/src/protocol/blob-batch.ts";
import { NodeArchive, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import { CALLERS, storeFile } from "../../testkit/components/archive-in-process.ts";
import {
  DEADLINE_MS,
  holder,
  missingFor,
  puller,
  scriptedServer,
  sendJson,
  stopArchives,
  UNRESTRICTED,
  untilPolicyLine,
} from "../../testkit/components/pulling-archive.ts";
import { startNodePair, stopNodes, untilCopied, upload } from "../../testkit/federation/sync-nodes.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const FILES = Array.from({ length: 40 }, (_, at) => sampleFile({ name: `small ${at}`, pages: 1 }));

afterEach(async () => {
  await stopArchives();
  await stopNodes();
});

test("forty files arrive in at most two requests, indexed and named as if fetched individually", async () => {
  const a = await holder();
  for (const [at, { bytes }] of FILES.entries()) await storeFile(a.archive, "default", bytes, `${at}.warc.gz`);
  const b = await puller({ address: () => a.url });
  await untilPolicyLine(b, ({ held }) => held === FILES.length);
  const blobCalls = b.calls.made.filter((call) => call.includes(" /blob"));
  expect(new Set(blobCalls)).toEqual(new Set(["POST /blobs"]));
  expect(blobCalls.length).toBeLessThanOrEqual(2);
  const signal = AbortSignal.timeout(DEADLINE_MS);
  const copy = await b.archive.services.blobs.blob("default", FILES[7]?.sha256 ?? "", signal);
  expect(copy).toMatchObject({ filename: "7.warc.gz", captures: 1, size: FILES[7]?.bytes.length });
  expect(await b.registry.metrics()).toContain(`archivestream_sync_files_total{direction="received"} ${FILES.length}`);
});

test("a file that its holder lost does not block the others", async () => {
  const a = await holder();
  const [lost, ...others] = FILES.slice(0, 4).map(({ sha256 }) => sha256) as [string, ...string[]];
  for (const { bytes } of FILES.slice(0, 4)) await storeFile(a.archive, "default", bytes);
  await rm(join(a.dir, "blobs", "sha256", lost.slice(0, 2), lost.slice(2, 4), lost));
  const b = await puller({ address: () => a.url });
  // The holder notices the loss, and stops listing the file.
  await untilPolicyLine(b, ({ held, wanted }) => held === others.length && wanted === held);
  expect(a.archive.services.stored.damaged.hashes).toEqual([lost]);
  expect(b.calls.made.filter((call) => call.includes(" /blob/") && !call.includes(lost))).toEqual([]);
});

test("a peer that sends endless unrequested data is cut off", async () => {
  const [first, second, strange] = FILES as [(typeof FILES)[number], (typeof FILES)[number], (typeof FILES)[number]];
  const items = [first, second].map(({ sha256: hash, bytes }, at) => ({
    seq: at + 1,
    op: "have",
    hash,
    size: bytes.length,
    t: 0,
    media: "application/gzip",
  }));
  const frame = Buffer.concat([
    frameHead({ hash: strange.sha256, filename: undefined, bytes: strange.bytes }),
    strange.bytes,
  ]);
  const url = await scriptedServer((path, response) => {
    if (path === "/collections") sendJson(response, { collections: [{ name: "default", access: "Public" }] });
    else if (path.startsWith("/sync/changes")) {
      sendJson(response, { epoch: "e", items: path.includes("since=") ? [] : items, next: "e:2", more: false });
    } else if (path === "/blobs") {
      response.writeHead(200, { "content-type": BLOB_BATCH.type });
      const sending = setInterval(() => response.write(frame), 10);
      response.once("close", () => clearInterval(sending));
    } else response.end([first, second].find(({ sha256 }) => path.endsWith(sha256))?.bytes);
  });
  const b = await puller({ address: () => url });
  await untilPolicyLine(b, ({ held }) => held === 2);
});

test("the route serves the files that the caller may copy, and names those that it omits", async () => {
  const a = await holder([
    { name: "default", access: "Public", ...UNRESTRICTED },
    { name: "hidden", access: "Private", ...UNRESTRICTED },
  ]);
  const [shown, hidden] = FILES as [(typeof FILES)[number], (typeof FILES)[number]];
  await storeFile(a.archive, "default", shown.bytes);
  await storeFile(a.archive, "hidden", hidden.bytes);
  const hashes = [hidden.sha256, shown.sha256, "0".repeat(64)];
  const answer = await fetch(`${a.url}/api/v1/federation/blobs`, {
    method: "POST",
    headers: { ...CALLERS.trusted, "content-type": "application/json" },
    body: JSON.stringify({ hashes }),
  });
  const bytes = Buffer.from(await answer.arrayBuffer());
  expect([answer.status, bytes.length]).toEqual([200, 3 * 38 + shown.bytes.length]);
  expect(bytes.includes(hidden.bytes)).toBe(false);
});

test("files damaged by a power failure are restored from the pack at the next start", async () => {
  await using dir = await tempDir("packs");
  const open = () => createFileBlobStore({ dataDir: dir.path, reserveBytes: 0 });
  const first = open();
  await first.prepare();
  const files = ["one", "two", "three"].map((text) => ({
    hash: sha256Of(Buffer.from(text)),
    bytes: Buffer.from(text),
  }));
  await first.keepAll(files);
  await first.stop();
  const [torn = "", lost = ""] = files.map(({ hash }) => first.pathOf(hash));
  await writeFile(torn, "on");
  await rm(lost);
  const second = open();
  await second.prepare();
  for (const { hash, bytes } of files) {
    await using source = await second.open(hash);
    expect(await source.read(0, 100)).toEqual(bytes);
  }
  expect((await second.unsettled()).map(({ hash }) => hash).toSorted()).toEqual(
    files.map(({ hash }) => hash).toSorted(),
  );
  expect((await readdir(join(dir.path, "incoming"))).filter((name) => name.endsWith(".pack"))).toEqual([]);
});

test("a receiver that is killed right after receiving small files has them all after a restart", async () => {
  const { a, b } = await startNodePair();
  for (const [at, file] of FILES.slice(0, 8).entries()) await upload(a, file, `${at}.warc.gz`);
  await b.command("policy", "add", "copies", "--peer", a.node.nodeId, "--interval", "1s");
  await untilCopied(b, 8);
  await b.kill();
  await b.start();
  await using archive = new NodeArchive(b.node);
  for (const { urls, sha256 } of FILES.slice(0, 8)) {
    expect(await archive.cdx(urls[0] ?? "")).toHaveLength(1);
    expect((await archive.content(sha256)).status).toBe(200);
  }
});

test("a file with a withdrawn page is reported as refused, and stays unknown to strangers", async () => {
  const a = await holder();
  const [restricted] = FILES as [(typeof FILES)[number]];
  for (const { bytes } of FILES.slice(0, 3)) await storeFile(a.archive, "default", bytes);
  const page = { address: restricted.urls[0] ?? "", reason: "asked", tellReaders: true };
  await a.archive.services.withdrawnPages.withdraw("default", page, "");
  const b = await puller({ address: () => a.url });
  const line = await untilPolicyLine(b, (row) => row.held === 2 && missingFor("refused")(row));
  expect(line.missing).toEqual([{ hash: restricted.sha256, reason: "refused" }]);
  expect((await fetch(`${a.url}/api/v1/federation/blob/${restricted.sha256}`)).status).toBe(404);
});
