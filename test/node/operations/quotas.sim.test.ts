/** A quota stops only its collection, says why, and copying and crawling resume when it is raised. */
import { randomBytes } from "node:crypto";
import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { startWebsite } from "../../testkit/servers/website.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder"));
});
afterAll(() => cleanUp.disposeAsync());

const filesOf = (name: string, count: number, bytes = 10_000): SampleFile[] =>
  Array.from({ length: count }, (_, at) => sampleFile({ name: `${name}${at}`, pages: 1, padding: randomBytes(bytes) }));
const stored = async (at: MirrorArchive, collection: string) => (await at.place.ask("file-list", { collection })).files;
const problemsOf = async (at: MirrorArchive) => (await at.place.ask("status", {})).problems;
const untilFiles = (at: MirrorArchive, collection: string, count: number) =>
  at.until(`${count} files`, async () => (await stored(at, collection)).length === count);

test("concurrent uploads fill a collection up to its quota, and no further", async () => {
  const name = "letters";
  const files = filesOf(name, 6);
  await owner.place.ask("collection-add", { name, access: "Public", quota: 35_000 });
  const responses = await Promise.all(files.map(({ bytes }) => owner.api.upload(bytes, name)));
  expect(responses.map(({ status }) => status).toSorted((a, b) => a - b)).toEqual([201, 201, 201, 507, 507, 507]);
  expect(responses.find(({ status }) => status === 507)?.text).toContain("quota-reached");
  const [kept, refused] = [201, 507].map((wanted) => files[responses.findIndex(({ status }) => status === wanted)]);
  if (kept === undefined || refused === undefined) return expect.unreachable();
  expect((await owner.api.upload(kept.bytes, name)).status).toBe(200);
  await owner.upload("default", refused);
  expect((await problemsOf(owner)).map(({ code }) => code)).not.toContain("storage-unwritable");

  await owner.place.ask("collection-set", { name, access: "Federation" });
  await owner.restart();
  expect((await owner.api.upload(refused.bytes, name)).status).toBe(507);
  await owner.place.ask("withdraw", { collection: name, hash: kept.sha256, erase: true });
  await owner.upload(name, refused);

  const token = await owner.place.ask("token-create", {
    name: "ada",
    role: "administrator",
    collection: name,
    days: 1,
  });
  const save = async (quota: number | "none") => {
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const request = { method: "PUT", headers, body: JSON.stringify({ quota }) };
    return (await fetch(`${owner.node.webUrl}/api/v1/collections/${name}`, request)).status;
  };
  expect([await save(36_000), await save("none"), await save(34_000)]).toEqual([403, 403, 200]);
  await owner.saveCollection(name, { quota: "1Mi" });
  expect(await owner.place.ask("collection-show", { name })).toMatchObject({ quota: 2 ** 20 });
  await owner.saveCollection(name, { quota: "" });
  expect(await owner.place.ask("collection-show", { name })).not.toHaveProperty("quota");
});

test("metrics have the bytes and the used quota of collections, and name only the public ones", async () => {
  await using node = await startTestNode({ metrics: true });
  await using api = new NodeArchive({ token: node.token, client: nodeClient(node.url, { ca: node.caPem }) });
  const save = async (name: string, settings: object) => {
    const headers = { authorization: `Bearer ${node.token}`, "content-type": "application/json" };
    const request = { method: "PUT", headers, body: JSON.stringify(settings) };
    const response = await fetch(`${node.webUrl}/api/v1/collections/${name}`, request);
    expect(response.ok, await response.text()).toBe(true);
  };
  const scrape = async () => (await (await fetch(`${node.metricsUrl}/metrics`)).text()).split("\n");
  const line = (metric: string, name: string, value: number) =>
    `archivestream_node_collection_${metric}{collection="${name}"} ${value}`;
  const [open, closed] = filesOf("measured", 2).map(({ bytes }) => bytes) as [Buffer, Buffer];
  await save("posters", { access: "Public", quota: 2 * open.length });
  await save("informants", { access: "Private", quota: closed.length });
  expect(await scrape()).toContain(line("bytes", "posters", 0));
  await api.upload(open, "posters");
  await api.upload(closed, "informants");
  expect((await api.upload(open, "informants")).status).toBe(507);
  expect(await scrape()).toEqual(
    expect.arrayContaining([
      line("bytes", "posters", open.length),
      line("quota_used_ratio", "posters", 0.5),
      line("bytes", "(others)", closed.length),
      line("quota_used_ratio", "(others)", 1),
      'archivestream_http_failures_total{code="quota-reached"} 1',
      'archivestream_http_failures_total{code="internal"} 0',
    ]),
  );
  await save("posters", { access: "Federation" });
  const lines = await scrape();
  expect(lines).toContain(line("bytes", "(others)", open.length + closed.length));
  expect(lines.filter((one) => /posters|informants/.test(one))).toEqual([]);
});

test("a mirror stops at its quota, holder and owner see why, and a higher quota resumes it", {
  tags: "system",
}, async () => {
  const name = "town";
  await owner.declare({ name });
  await owner.upload(name, ...filesOf(name, 5), ...filesOf("large", 1, 3_000_000));
  await holder.addMirror(name, owner, { quota: 25_000 });
  await owner.untilHolder(name, holder, { shortage: "collection-quota" });
  await untilFiles(holder, name, 2);
  expect((await holder.place.ask("mirror-show", { name })).copying).toMatchObject({ reason: "collection-quota" });
  expect(JSON.stringify(await problemsOf(holder))).toContain("has reached its quota");
  expect((await problemsOf(owner)).map(({ code }) => code)).toContain("holder-full");
  await owner.until("the copy map to say why", async () => {
    const { holders } = await owner.place.ask("copies-show", { collection: name });
    return holders.some(({ shortage }) => shortage === "collection-quota");
  });

  const startMs = performance.now();
  await holder.place.ask("mirror-save", { name, peer: owner.id, collection: name, quota: 2 ** 23 });
  await untilFiles(holder, name, 6);
  expect(performance.now() - startMs).toBeLessThan(10_000);
  await owner.until("no problem", async () => (await problemsOf(owner)).every(({ code }) => code !== "holder-full"));
});

test("a crawl pauses at the quota, keeps what it has captured, and continues", { tags: "system" }, async () => {
  const name = "web";
  const links = Array.from({ length: 20 }, (_, at) => `/${at}`);
  await using site = await startWebsite({
    "/": links.map((path) => `<a href="${path}">a</a>`).join(""),
    ...Object.fromEntries(links.map((path) => [path, `<p>${randomBytes(5_000).toString("hex")}</p>`])),
  });
  await holder.declare({ name, quota: 10_000 });
  await holder.configure({ crawls: [{ name: "site", collection: name, seeds: [site.url], delayMs: 400 }] });
  const crawl = () => holder.place.ask("crawl-status", { id: "site" });
  await holder.until("a pause", async () => (await crawl()).obstacle?.kind === "quota");
  await untilFiles(holder, name, 1);
  expect(await crawl()).toMatchObject({ isOver: false });
  await holder.until("the page", async () => (await (await holder.user()).get("/crawls")).text.includes("its quota"));
  await holder.declare({ name });
  await holder.until("the end", async () => (await crawl()).isOver);
  for (const path of links) expect(await holder.shows(name, site.url + path)).toBe(true);
});

test("copies leave the last space of the volume to the archive's own files", async () => {
  const name = "village";
  const { bavail, blocks, bsize } = statfsSync(tmpdir());
  const reserveBytes = Math.floor(bavail * bsize - Math.min(0.025 * blocks * bsize, 5 * 1024 ** 3));
  await holder.restart(() => holder.configure({ limits: { reserveBytes }, crawls: [] }));
  await owner.declare({ name });
  await owner.upload(name, ...filesOf(name, 1));
  await holder.addMirror(name, owner);
  await owner.untilHolder(name, holder, { shortage: "disk-reserve" });
  await holder.upload("default", ...filesOf("own", 1));
  expect(await stored(holder, name)).toEqual([]);
  expect((await problemsOf(holder)).map(({ code }) => code)).not.toContain("storage-unwritable");
});
