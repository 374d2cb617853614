/**
 * Read replicas serve everything that the primary accepts, and keep serving while it is down.
 *
 * @module-tag system
 */

import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type IncomingMessage } from "node:http";
import { get } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { finished } from "node:stream/promises";
import { afterEach, expect, test } from "vitest";
import { DOCUMENT_FILES, KEY_FILES } from "../../../node/src/contract/documents/documents.ts";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { MEMBER_PATHS } from "../../../node/src/model/replicas/member-api.ts";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { certificateKey } from "../../../node/src/platform/outgoing/spki.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, type SampleFile, sampleFile, sha256Of } from "../../testkit/clients/uploads.ts";
import type { SyncNode } from "../../testkit/federation/sync-nodes.ts";
import { type ArchiveMembers, archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startArchiveNode } from "../../testkit/nodes/archive-node-process.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { gzipEach, httpResponse, pageRecord, warcRecord } from "../../testkit/samples/warc-builder.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 180_000 };
const KILLABLE = { isInProcess: false };
const LAG = "archivestream_replica_lag_files";
const cleanUp: AsyncDisposable[] = [];

afterEach(async () => {
  for (const one of cleanUp.splice(0).reverse()) await one[Symbol.asyncDispose]();
});

async function membersOf(
  count: number,
  options = { isInProcess: true },
): Promise<ArchiveMembers & { readonly primary: SyncNode; readonly replica: SyncNode }> {
  const members = await archiveMembers(count, {}, options);
  cleanUp.push(members);
  const [primary, replica] = members.places;
  if (primary === undefined || replica === undefined) throw new Error("an archive with replicas has two members");
  return { ...members, primary, replica };
}

function clientOf(node: TestNode): NodeArchive {
  const archive = new NodeArchive(node);
  cleanUp.push(archive);
  return archive;
}

const started = async (place: SyncNode) => clientOf(await place.start());
const newPrimary = async (members: ArchiveMembers) => clientOf(await members.startNewPrimary());

async function stored(archive: NodeArchive, ...files: readonly SampleFile[]): Promise<void> {
  for (const { bytes } of files) expect((await archive.upload(bytes)).status).toBe(201);
}

async function held(archive: NodeArchive, { sha256 }: SampleFile): Promise<void> {
  await waitUntil(`${sha256} to be held`, async () => (await archive.state(sha256)) !== undefined, SOON);
}

test("a file sent to the primary, or through a replica, is found at both, and withdrawn from both", async () => {
  const [early, late, through] = ["early", "late", "through"].map((name) => sampleFile({ name, pages: 3 })) as [
    SampleFile,
    SampleFile,
    SampleFile,
  ];
  const members = await membersOf(2);
  const primary = await newPrimary(members);
  await stored(primary, early);
  const replica = await started(members.replica);
  // A replica is ready when it has what the primary had.
  expect(await replica.state(early.sha256)).toBeDefined();
  await stored(primary, late);
  const sent = await replica.upload(through.bytes);
  expect([sent.status, sent.json]).toMatchObject([201, { hash: through.sha256, captures: 3 }]);
  for (const file of [early, late, through]) {
    const [url = ""] = file.urls;
    await held(replica, file);
    await replica.searchable(file.sha256);
    expect(await replica.cdx(url)).toEqual(await primary.cdx(url));
    expect((await replica.content(file.sha256)).status).toBe(200);
    expect(await replica.search(file.word)).toHaveLength(3);
  }
  expect((await replica.withdraw(late.sha256)).status).toBe(204);
  const isGone = async () => (await replica.state(late.sha256)) === undefined;
  await waitUntil("the withdrawal to reach the replica", isGone, SOON);
  expect(await replica.cdx(late.urls[0] ?? "")).toEqual([]);
  expect(await replica.hashes()).toEqual(await primary.hashes());
  await waitUntil("nothing to be missing", async () => (await members.replica.metric(LAG)) === 0, SOON);
});

test("a withdrawal cuts off a download that is running at a replica", async () => {
  // More than the buffers of a connection hold.
  const block = httpResponse({ headers: { "Content-Type": "video/mp4" }, body: randomBytes(24 * 1024 ** 2) });
  const bytes = warcRecord({ uri: "http://example.org/film", date: "2020-01-01T00:00:00Z", block });
  const hash = sha256Of(bytes);
  const members = await membersOf(2);
  const primary = await newPrimary(members);
  expect((await primary.upload(bytes)).status).toBe(201);
  const replica = await started(members.replica);
  const { url, caPem } = members.replica.node;
  const request = get(`${url}/api/v1/collections/default/warcs/${hash}/content`, { ca: caPem, agent: false });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  await primary.withdraw(hash);
  await waitUntil("the withdrawal to reach the replica", async () => (await replica.state(hash)) === undefined, SOON);
  await Promise.allSettled([finished(response.resume())]);
  expect([response.statusCode, response.complete]).toEqual([200, false]);
});

test("a replica forwards commands, and the primary accepts them from members only", async () => {
  const file = sampleFile({ name: "unwanted", pages: 1 });
  const members = await membersOf(2, KILLABLE);
  const primary = await newPrimary(members);
  await stored(primary, file);
  await members.replica.start();
  const run = (...args: readonly string[]) => runCommandInProcess(...args, "--data", members.replica.dataDir);
  expect(await run("token", "create", "robot", "--role", "reader")).toMatchObject({ exitCode: 0 });
  expect((await runCommandInProcess("token", "list", "--data", members.primary.dataDir)).stdout).toContain("robot");
  expect(await run("withdraw", file.sha256, "--erase")).toMatchObject({ exitCode: 0 });
  expect(await primary.state(file.sha256)).toBeUndefined();
  expect(await run("token", "revoke", "none")).toMatchObject({
    exitCode: 1,
    stderr: "archive-node: there is no token none; see archive-node token list\n",
  });

  const report = await waitUntil(
    "the report about copies",
    async () => (await run("copies", "report", "default", "--format", "csv")).stdout || undefined,
    SOON,
  );
  expect(report).toMatch(/^"type",.*\r\n"signature",/s);

  // A crawl is followed until it ends.
  await using site = createServer((_request, response) => response.setHeader("content-type", "text/html").end("hello"));
  await once(site.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(site.address() as AddressInfo).port}/`;
  expect(await run("crawl", url)).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(url) as unknown });
  expect(await primary.cdx(url)).toHaveLength(1);

  // The seeds of a campaign exceed the usual limit of a request. Without capacity, nothing is fetched.
  const seeds = Array.from({ length: 1_000 }, (_, at) => `https://site.invalid/${at}/${"x".repeat(1_500)}`);
  const creation = { name: "rescue", capacity: 0 };
  expect(await members.replica.ask("campaign-create", { creation, seeds })).toMatchObject({ added: 1_000 });

  const { node } = members.primary;
  await using client = nodeClient(node.url, { ca: node.caPem });
  const headers = { authorization: `Bearer ${node.token}`, "content-type": "application/json" };
  const body = JSON.stringify({ name: "token-list", params: {} });
  expect((await client.call(MEMBER_PATHS.commands, { method: "POST", headers, body })).status).toBe(401);

  await members.replica.kill();
  // The folder remains that of a replica.
  expect(await run("rebuild")).toMatchObject({ exitCode: 0 });
  for (const args of [
    ["withdraw", file.sha256, "--erase"],
    ["peer", "block", file.sha256],
    ["crawl", url],
  ]) {
    expect((await run(...args)).stderr).toContain("stopped read replica");
  }
});

test("a replica forwards resumable uploads, also with an overridden method", async () => {
  const { bytes, sha256 } = sampleFile({ name: "resumed", pages: 1 });
  const members = await membersOf(2);
  const primary = await newPrimary(members);
  const replica = await members.replica.start();
  await using client = nodeClient(replica.url, { ca: replica.caPem });
  const uploads = "/api/v1/collections/default/uploads";
  expect((await client.call(uploads, { method: "OPTIONS" })).headers["tus-version"]).toBe("1.0.0");
  const headers = { authorization: `Bearer ${replica.token}`, "tus-resumable": "1.0.0" };
  const creation = { ...headers, "upload-length": String(bytes.length) };
  const location = String((await client.call(uploads, { method: "POST", headers: creation })).headers["location"]);
  const as = (method: string) => ({ ...headers, "x-http-method-override": method });
  expect((await client.call(location, { method: "POST", headers: as("HEAD") })).headers["upload-offset"]).toBe("0");
  const part = { ...as("PATCH"), "upload-offset": "0", "content-type": "application/offset+octet-stream" };
  expect((await client.call(location, { method: "POST", headers: part, body: bytes })).status).toBe(204);
  expect(await primary.state(sha256)).toBeDefined();
});

test("a replica's host for an archived site serves captures that only a peer has", async () => {
  const { startNewPrimary, replica, configFile, federation } = await membersOf(2);
  await using peer = await startTestNode();
  await using ofPeer = new NodeArchive(peer);
  const image = (name: string, status: number, date = "2026-01-02T03:04:05Z") =>
    warcRecord({ uri: `https://town.example/${name}.png`, date, block: httpResponse({ status, body: `${status}` }) });
  const retried = ["theirs", "ours"].map((name) => image(name, 200, "2026-01-02T03:09:00Z"));
  const home = pageRecord("https://town.example/", "held by the peer");
  await ofPeer.upload(gzipEach([home, image("theirs", 500), ...retried]));
  const issue = (path: string, content: object) => {
    const issued = { sequence: 1, issuedAt: "2026-01-01T00:00:00Z", digest: documentDigest(content) };
    return writeFile(path, JSON.stringify({ ...content, ...issued }));
  };
  const nodeID = peer.nodeId;
  const trusting = { mode: "Public", require: "Key", entries: [{ nodeID, pins: [] }], revoked: [] };
  await issue(join(federation, "../trust", DOCUMENT_FILES.trust), { node: "library", ...trusting });
  const peers = [{ nodeID, endpoints: [federationUrl(peer.url)] }];
  await issue(join(federation, DOCUMENT_FILES.federation), { node: "library", peers, policies: [] });
  const primary = await startNewPrimary();
  await addPeer(peer, primary);
  await using ofPrimary = new NodeArchive(primary);
  await ofPrimary.upload(gzipEach([image("ours", 500), image("broken", 500)]));
  const member = { dataDir: replica.dataDir, args: ["--config", configFile], env: { ARCHIVE_MEMBER: "library-1" } };
  await using reader = await startArchiveNode({ ...member, web: true });
  await using client = nodeClient(reader.webUrl ?? "");
  const capture = (path = "", headers = {}) =>
    client.call(`/.archivestream/capture?for=part&url=https://town.example/${path}`, {
      headers: { host: "20260102030405---town-example---s443---memento.localhost", ...headers },
    });
  await waitUntil("the peer's page", async () => (await capture()).text === "held by the peer", SOON);
  const { etag, "cache-control": caching } = (await capture()).headers;
  expect([caching, (await capture("", { "if-none-match": etag })).status]).toEqual([
    expect.stringMatching(/^public/),
    304,
  ]);
  expect((await capture("unknown")).status).toBe(404);
  // An error gives way to a working capture, as on the primary.
  const local = () => client.call("/default/2026id_/https://town.example/ours.png");
  await waitUntil("the primary's file", async () => (await local()).text === "500", SOON);
  for (const name of ["theirs", "ours"]) expect((await capture(`${name}.png`)).text, name).toBe("200");
  expect((await capture("broken.png")).text).toBe("500");
  const exact = await client.call("/memento/20260102030405id_/https://town.example/theirs.png");
  expect([exact.status, exact.text]).toEqual([500, "500"]);
  // An administrator's block applies although the documents trust the peer.
  expect(await runCommandInProcess("peer", "block", nodeID, "--data", replica.dataDir)).toMatchObject({ exitCode: 0 });
  await waitUntil("the block", async () => (await capture("", { "if-none-match": etag })).status === 404, SOON);
});

test("while the primary is down, a replica serves reads and asks writers to retry later", async () => {
  const file = sampleFile({ name: "kept", pages: 2 });
  const next = sampleFile({ name: "next", pages: 1 });
  const members = await membersOf(2, KILLABLE);
  await stored(await newPrimary(members), file);
  const replica = await started(members.replica);
  await replica.searchable(file.sha256);
  await members.primary.kill();
  const refused = await replica.upload(next.bytes);
  expect([refused.status, refused.json]).toMatchObject([503, { code: "primary-unavailable", retryable: true }]);
  expect(await replica.cdx(file.urls[0] ?? "")).toHaveLength(1);
  const asked = await replica.get(`/api/v1/search?q=${file.word}&collapse=none`);
  expect(asked.json).toMatchObject({ total: 2, notice: expect.stringContaining("its primary") as unknown });
  const local = await replica.get(`/api/v1/search?q=${file.word}&scope=local`);
  expect(local.json).not.toHaveProperty("notice");
  expect(await runCommandInProcess("token", "list", "--data", members.replica.dataDir)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining("the primary that runs its commands is unavailable") as unknown,
  });
  expect(await runCommandInProcess("verify", "--data", members.replica.dataDir)).toEqual({
    exitCode: 0,
    stdout: "1 files checked, 0 found missing or damaged\n",
    stderr: expect.stringContaining("only the files of this read replica") as unknown,
  });
  // It becomes ready without the primary, because it has caught up before.
  await members.replica.kill();
  const again = await started(members.replica);
  expect(await again.cdx(file.urls[0] ?? "")).toHaveLength(1);
  await started(members.primary);
  await stored(again, next);
  await held(again, next);
});

/** Files that are uploaded concurrently. */
const WAVE = process.env["ARCHIVE_TEST_FULL"] === "1" ? 250 : 30;

test("every file arrives once, although either member is killed during the uploads", { tags: "full" }, async () => {
  const files = Array.from({ length: 2 * WAVE }, (_none, at) => sampleFile({ name: `small${at}`, pages: 1 }));
  const members = await membersOf(2, KILLABLE);
  let primary = await newPrimary(members);
  let replica = await started(members.replica);
  // The first half is uploaded while the replica is killed, the second while the primary is.
  for (const [half, place] of [members.replica, members.primary].entries()) {
    const isPrimary = place === members.primary;
    const before = (await replica.hashes()).length;
    const wave = files.slice(half * WAVE, (half + 1) * WAVE);
    const sending = Promise.allSettled(wave.map(({ bytes }) => primary.upload(bytes)));
    await waitUntil("some of them to be at the replica", async () => (await replica.hashes()).length > before, SOON);
    await place.kill();
    await sending;
    if (isPrimary) primary = await started(place);
    else replica = await started(place);
    // What the killed primary did not acknowledge is sent again.
    for (const { bytes } of wave) expect((await primary.upload(bytes)).status).toBeLessThan(300);
  }
  await waitUntil("all to be at the replica", async () => (await replica.hashes()).length === files.length, SOON);
  expect(await replica.hashes()).toEqual(await primary.hashes());
  const last = files.at(-1)?.sha256 ?? "";
  await replica.searchable(last);
  expect(await replica.search(`wordsmall${files.length - 1}`)).toHaveLength(1);
  const journals = members.places.map(({ dataDir }) => readFile(dataFiles(dataDir).journal, "utf8"));
  const [one, other] = await Promise.all(journals);
  expect(other).toBe(one);
});

test("a replica keeps following the primary after keys and token change", async () => {
  const before = sampleFile({ name: "before", pages: 1 });
  const after = sampleFile({ name: "after", pages: 1 });
  const members = await membersOf(2);
  const primary = await newPrimary(members);
  const replica = await started(members.replica);
  await stored(primary, before);
  await held(replica, before);
  const certificate = () => readFile(join(members.keys, KEY_FILES.tlsCert), "utf8");
  const former = certificateKey(await certificate());
  await rm(join(members.keys, KEY_FILES.tlsKey));
  await rm(members.tokenFile);
  await ensureLocalIdentity({ keys: members.keys, accessTokenFile: members.tokenFile }, new Date());
  const caPem = await certificate();
  expect(certificateKey(caPem)).not.toBe(former);
  const token = (await readFile(members.tokenFile, "utf8")).trim();
  const [renewed, follower] = [members.primary, members.replica].map(({ node }) => {
    const archive = new NodeArchive({ url: node.url, caPem, token });
    cleanUp.push(archive);
    return archive;
  }) as [NodeArchive, NodeArchive];
  const isStored = async () => (await renewed.upload(after.bytes)).status < 300;
  await waitUntil("the primary to take the new keys and token", isStored, SOON);
  await held(follower, after);
});

test("a file that the primary cannot read does not block the others, and is replicated after it is uploaded again", {
  tags: "full",
}, async () => {
  const lost = sampleFile({ name: "lost", pages: 1 });
  const other = sampleFile({ name: "other", pages: 1 });
  const members = await membersOf(2);
  const primary = await newPrimary(members);
  await stored(primary, lost, other);
  const { blobs } = dataFiles(members.primary.dataDir);
  await rm(join(blobs, "sha256", lost.sha256.slice(0, 2), lost.sha256.slice(2, 4), lost.sha256));
  const replica = await started(members.replica);
  expect(await replica.state(other.sha256)).toBeDefined();
  expect(await replica.state(lost.sha256)).toBeUndefined();
  expect((await primary.upload(lost.bytes)).status).toBe(200);
  await held(replica, lost);
  expect(await replica.cdx(lost.urls[0] ?? "")).toHaveLength(1);

  // Each member repairs a file from the other. A new primary learns of its replicas at its next start.
  await members.primary.end();
  const restarted = await started(members.primary);
  for (const [place, archive] of [
    [members.replica, replica],
    [members.primary, restarted],
  ] as const) {
    await writeFile(blobPath(dataFiles(place.dataDir).blobs, other.sha256), Buffer.alloc(other.bytes.length));
    expect((await archive.content(other.sha256)).status).toBe(503);
    await waitUntil("the repair", async () => (await archive.content(other.sha256)).status === 200, SOON);
    expect(await place.storedFile(other.sha256)).toEqual(other.bytes);
  }
});

test("a primary that lost its volume and started first recovers everything once the replica runs", {
  tags: "full",
}, async () => {
  const file = sampleFile({ name: "outlasts", pages: 2 });
  const members = await membersOf(2, KILLABLE);
  await stored(await newPrimary(members), file);
  await held(await started(members.replica), file);
  await members.primary.kill();
  await members.replica.kill();
  await rm(members.primary.dataDir, { recursive: true });
  const primary = await started(members.primary);
  expect(await primary.hashes()).toEqual([]);
  await started(members.replica);
  // It cannot be reached for a moment while it restarts.
  const isBack = () =>
    primary.hashes().then(
      (hashes) => hashes.includes(file.sha256),
      () => false,
    );
  await waitUntil("the files to be recovered", isBack, SOON);
});

test("a primary that lost its volume and stored a file since stops serving once the replica runs", {
  tags: "full",
}, async () => {
  const members = await membersOf(2, KILLABLE);
  const old = ["first", "second"].map((name) => sampleFile({ name, pages: 1 }));
  await stored(await newPrimary(members), ...old);
  const hashes = await (await started(members.replica)).hashes();
  await members.primary.kill();
  await members.replica.kill();
  await rm(members.primary.dataDir, { recursive: true });
  const primary = await started(members.primary);
  await stored(primary, sampleFile({ name: "since", pages: 1 }));
  const replica = await started(members.replica);
  const hasStopped = () => members.primary.node.log().includes("has stored others since");
  await waitUntil("the primary to report both journals", hasStopped, SOON);
  await expect(primary.hashes()).rejects.toThrow();
  expect(await replica.hashes()).toEqual(hashes);
  expect(hashes).toHaveLength(old.length);
});

test("a primary that lost its volume recovers everything from a replica before it serves requests", async () => {
  const early = sampleFile({ name: "survives", pages: 2 });
  const late = sampleFile({ name: "afterwards", pages: 1 });
  const members = await membersOf(2, KILLABLE);
  const primary = await newPrimary(members);
  await stored(primary, early);
  const replica = await started(members.replica);
  await held(replica, early);
  await members.primary.kill();
  await rm(members.primary.dataDir, { recursive: true });
  const again = await started(members.primary);
  expect(await again.hashes()).toEqual([early.sha256]);
  expect(await again.cdx(early.urls[0] ?? "")).toHaveLength(1);
  // Both continue with the same journal.
  await stored(again, late);
  await held(replica, late);
});
