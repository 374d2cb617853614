/**
 * What real archives accept as evidence of a copy, and how the alarms of the copy map end. The tests share them.
 *
 * @module-tag system
 */
import { randomBytes } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { blobPath, dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { DeclaredCampaign, holdPage, startSites } from "../../testkit/federation/campaign-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { startWebsite } from "../../testkit/servers/website.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let partner: MirrorArchive;
let custodian: MirrorArchive;

beforeAll(async () => {
  ({ owner, partner, custodian } = await MirrorArchive.startAll(cleanUp, "owner", "partner", "custodian"));
});
afterAll(() => cleanUp.disposeAsync());

function untilMap(collection: string, members: object): Promise<boolean> {
  return owner.until(`the copy map ${JSON.stringify(members)}`, async () => {
    const map = await owner.place.ask("copies-show", { collection });
    expect(map, JSON.stringify(map)).toMatchObject(members);
    return true;
  });
}

test("a copy with unnoticed damage frees no other, and is replaced", async () => {
  const large = (name: string) => sampleFile({ name, pages: 1, padding: randomBytes(3 * 1024 ** 2) });
  const [rotten, scratched] = [large("rotten"), large("scratched")];
  await owner.declare({ name: "news", copies: { minCopies: 1 } });
  await owner.upload("news", rotten, scratched);
  await partner.addMirror("news", owner);
  await untilMap("news", { summary: { fewestCopies: 2 } });
  // The indexer would notice the damage.
  for (const { sha256 } of [rotten, scratched]) await partner.api.searchable(sha256, "news");
  await partner.place.end();
  const pathOf = (hash: string) => blobPath(dataFiles(partner.place.dataDir).blobs, hash);
  await writeFile(pathOf(rotten.sha256), Buffer.alloc(rotten.bytes.length));
  // The ranges of an audit miss this byte.
  await writeFile(pathOf(scratched.sha256), scratched.bytes.with(0, 0));
  await partner.start();
  await partner.until("the owner's list", async () => {
    return (await partner.place.ask("copies-show", { collection: "news" })).summary.fewestCopies === 2;
  });

  const free = (hash: string) => owner.place.command("free", hash, "--collection", "news");
  await expect(free(rotten.sha256)).rejects.toThrow("its copy differs");
  await expect(free(scratched.sha256)).rejects.toThrow("it does not promise");
  for (const file of [rotten, scratched]) await partner.until("the repair", () => partner.stores(file));
  await untilMap("news", { summary: { fewestCopies: 2 }, holders: [{}, { audits: { failedFiles: 0 } }] });
  await free(rotten.sha256);
  expect(await owner.stores(rotten)).toBe(false);
});

/** The file's ETag stays the same when its content changes. */
async function serveInPlace(name: string, content: () => Uint8Array): Promise<void> {
  const server = await startWebsite({
    "/a.warc.gz": ({ headers }, response) => {
      const bytes = content();
      const [start = 0, end = 0] = headers.range?.match(/\d+/g)?.map(Number) ?? [];
      response.writeHead(206, { etag: '"1"', "content-range": `bytes ${start}-${end}/${bytes.length}` });
      response.end(bytes.subarray(start, end + 1));
    },
  });
  await owner.declare({ name });
  const from = { urls: [`${cleanUp.use(server).url}/a.warc.gz`] };
  await owner.configure({ sources: [{ name, collection: name, inPlace: true, from }] });
  await untilMap(name, { summary: { files: 1 } });
}

test("verify finds damage at the end of a remote file", async () => {
  const file = sampleFile({ name: "long", pages: 1, padding: randomBytes(3 * 1024 ** 2) });
  let bytes: Uint8Array = file.bytes;
  await serveInPlace("long", () => bytes);
  await owner.api.searchable(file.sha256, "long");
  expect(await owner.place.ask("verify", {})).toMatchObject({ found: 0 });
  bytes = bytes.with(-1, 255);
  expect(await owner.place.ask("verify", {})).toMatchObject({ found: 1, damaged: [{ hash: file.sha256 }] });
});

test("a remote file that has just been verified is read from its server again", async () => {
  let bytes: Uint8Array = sampleFile({ name: "remote", pages: 1 }).bytes;
  await serveInPlace("remote", () => bytes);
  await owner.place.command("copies", "verify", "remote");
  bytes = Buffer.alloc(bytes.length);
  await owner.place.ask("copies-verify", { collection: "remote" });
  await untilMap("remote", { holders: [{ verification: { state: "done", damagedFiles: 1 } }] });
});

test("the owner fetches or withdraws the files that a deleted campaign left behind", { tags: "linux" }, async () => {
  await owner.declare({ name: "vote", copies: { minCopies: 2 } });
  const sites = await startSites(cleanUp, 2);
  const releases = sites.map((site) => holdPage(site, "/"));
  const campaign = new DeclaredCampaign(owner);
  const seeds = sites.map(({ seed }) => seed);
  await campaign.declare({ collection: "vote", seeds, campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner, { capacity: 2 });
  await partner.until("the requests", async () => sites.every(({ asked }) => asked.includes("/")));
  await owner.place.end();
  for (const [at, release] of releases.entries()) {
    release();
    await campaign.until([partner], { stored: at + 1 });
  }
  await owner.configure({ crawls: [] });
  await partner.configure({ participations: [] });
  await partner.untilMirror("rescue", { state: "Removed" });
  await owner.start();
  await untilMap("vote", { summary: { state: "TooFew", filesAtRisk: 2 } });

  const { files } = await owner.place.ask("copies-at-risk", { collection: "vote" });
  const [wanted = "", unwanted = ""] = files.map(({ hash }) => hash);
  const [user, page] = [await owner.user(), "/copies?collection=vote"];
  expect((await user.get(page)).text).toContain("This archive lacks the file");
  expect(await user.send(page, "/copies-fetch", { collection: "vote", hash: wanted })).toBe(303);
  expect(
    await user.send(page, "/withdraw", { collection: "vote", hash: unwanted, reason: "partial", trash: "false" }),
  ).toBe(303);
  await untilMap("vote", { summary: { state: "Enough", files: 1 } });

  const unknown = "0".repeat(64);
  expect((await owner.api.send("POST", `/api/v1/collections/vote/copies/files/${wanted}/fetch`)).status).toBe(204);
  expect((await owner.api.withdraw(unknown, "vote")).status).toBe(404);
  await expect(owner.place.command("copies", "fetch", "vote", unknown)).rejects.toThrow("no holder lists it");
  await expect(partner.place.command("copies", "fetch", "rescue", wanted)).rejects.toThrow("does not own");
});

test("a mirror passes the owner's audits after the collection has become private", async () => {
  const file = sampleFile({ name: "diary", pages: 1 });
  await owner.declare({ name: "diary" });
  await owner.upload("diary", file);
  await partner.addMirror("diary", owner);
  await partner.untilShown("diary", file.urls[0]);
  await owner.declare({ name: "diary", access: "Private" });
  await partner.untilShown("diary", file.urls[0], false);
  await untilMap("diary", { summary: { fewestCopies: 2 } });
  await owner.place.ask("copies-verify", { collection: "diary" });
  await untilMap("diary", { holders: [{}, { state: "current", audits: { confirmed: { files: 1 } } }] });
});

test("the copies of a policy's peer that refuses audits count only if the refusal is justified or ends", async () => {
  const files = ["one", "two", "three"].map((name) => sampleFile({ name, pages: 1 }));
  const addresses = files.flatMap(({ urls }) => urls);
  const withdrawal = { collection: "shared", reason: "asked", tellReaders: false };
  for (const archive of [owner, partner]) {
    await archive.declare({ name: "shared", copies: { minCopies: 2 } });
    await archive.upload("shared", ...files);
  }
  await owner.place.ask("policy-add", {
    name: "shared",
    intervalSeconds: 60,
    include: ["shared"],
    peers: [partner.id],
  });
  await untilMap("shared", { summary: { state: "Enough", files: 3 } });
  const audit = async (members: object): Promise<void> => {
    await owner.place.ask("copies-verify", { collection: "shared" });
    await untilMap("shared", members);
  };

  for (const address of addresses) await partner.place.ask("withdraw-page", { ...withdrawal, address });
  await audit({ summary: { filesAtRisk: 3 }, holders: [{}, { state: "unproven" }] });
  await owner.place.ask("withdraw-page", { ...withdrawal, address: addresses[0] ?? "" });
  await audit({ summary: { filesAtRisk: 2 }, holders: [{}, { state: "current" }] });
  await partner.declare({ name: "shared", custodians: [owner.id] });
  await audit({ summary: { state: "Enough" } });
});

test("a divided mirror's files with hidden captures go to a custodian that is named later", async () => {
  const filesOf = (kind: string) =>
    Array.from({ length: 12 }, (_, at) => sampleFile({ name: `${kind}${at}`, pages: 1 }));
  const [hidden, open] = [filesOf("hidden"), filesOf("open")];
  const divided = { name: "divided", copies: { minCopies: 1, targetCopies: 2, maxCopies: 2 } };
  await owner.declare(divided);
  for (const holder of [partner, custodian]) await holder.addMirror("divided", owner, { divided: true });
  await owner.upload("divided", ...open);
  await untilMap("divided", { summary: { holders: 3, files: 12, fewestCopies: 2 } });
  const restricted = { ...divided, exclude: hidden.flatMap(({ urls }) => urls) };
  await owner.declare(restricted);
  for (const holder of [partner, custodian]) await holder.untilMirror("divided", { dark: true });
  await owner.upload("divided", ...hidden);
  await untilMap("divided", { summary: { files: 24, fewestCopies: 1 } });

  await owner.declare({ ...restricted, custodians: [custodian.id] });
  for (const file of hidden) await custodian.until("a file with hidden captures", () => custodian.stores(file));
  await untilMap("divided", { summary: { files: 24, fewestCopies: 2 } });
  for (const file of hidden) expect(await partner.stores(file)).toBe(false);
});

test("a campaign's owner fetches a lost file again while it runs", { tags: "linux" }, async () => {
  await owner.declare({ name: "sealed", access: "Private" });
  const seeds = (await startSites(cleanUp, 1)).map(({ seed }) => seed);
  const campaign = new DeclaredCampaign(owner, "sealing");
  await campaign.declare({ collection: "sealed", seeds, campaign: { invite: [custodian.id], capacity: 0 } });
  await campaign.join(custodian, { capacity: 1 });
  await campaign.until([owner], { done: 1 });
  const [hash = ""] = await owner.api.hashes("sealed");
  const bytes = await owner.place.storedFile(hash);
  await rm(blobPath(dataFiles(owner.place.dataDir).blobs, hash));
  await owner.place.ask("copies-verify", { collection: "sealed" });
  await owner.until("the lost file", async () => bytes.equals(await owner.place.storedFile(hash)));
});

test("a holder that is gone leaves the map when its peer is removed", async () => {
  await partner.place.end();
  await owner.place.ask("copies-verify", { collection: "news" });
  await untilMap("news", { holders: [{ isSelf: true }, { state: "unreachable" }] });
  await owner.place.command("peer", "remove", partner.id);
  await untilMap("news", { holders: [{ isSelf: true }] });
});
