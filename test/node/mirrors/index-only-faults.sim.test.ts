/**
 * Index files are not taken for copies, and recover from damage and from a stolen key. The tests share two archives.
 *
 * @module-tag system
 */
import { cp, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ALL_ARCHIVES } from "../../../node/src/contract/collections/replay-path.ts";
import { checkCoverage } from "../../testkit/clients/coverage-checks.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let index: MirrorArchive;

const besideOwner = (name: string) => join(owner.place.dataDir, "..", name);
const sample = (name: string) => sampleFile({ name, pages: 1 });
const [news, shared] = [sample("news"), sample("shared")];

describe("an archive with an index-only mirror", { tags: "full", timeout: 300_000 }, () => {
  beforeAll(async () => {
    [{ owner }, { index }] = await Promise.all([
      MirrorArchive.startAll(cleanUp, killable("owner")),
      MirrorArchive.startAll(cleanUp, "index"),
    ]);
    // An identity must have its recovery key before it first runs.
    await owner.kill();
    await owner.place.command("identity", "rotate");
    await owner.place.command("identity", "protect", besideOwner("recovery.pem"));
    await owner.start();
    await owner.place.addPeer(index.place);
    await index.place.addPeer(owner.place);
    await owner.upload("default", news, shared);
    await index.addMirror("news", owner, { collection: "default", indexOnly: true });
    for (const { urls } of [news, shared]) await index.untilShown("news", urls[0]);
  }, 300_000);
  afterAll(() => cleanUp.disposeAsync());

  test("does not take an upload for an index file because of its name", async () => {
    const { bytes, sha256, urls, word } = sample("named");
    const [uri = ""] = urls;
    const claimed = "ab".repeat(32);
    expect((await index.api.upload(bytes, "default", `?filename=${claimed}.index.warc.gz`)).status).toBe(201);
    await index.api.searchable(sha256);
    const copied = await fetch(`${index.node.webUrl}/search.warc.gz?q=${word}`);
    expect(gunzipSync(await copied.arrayBuffer()).toString()).toContain("<html>");

    const [digest = ""] = /[A-Z2-7]{32}/.exec((await index.api.get(`/default/cdx?url=${uri}`)).text) ?? [];
    const fields = { "WARC-Payload-Digest": `sha1:${digest}` };
    const block = httpResponse({ body: "" });
    const date = "2026-06-01T00:00:00Z";
    const revisit = warcRecord({ type: "revisit", uri, date, fields, contentType: "application/http", block });
    expect((await index.api.upload(gzipEach([revisit]))).status).toBe(201);
    expect((await index.api.get(`/default/20260601000000id_/${uri}`)).text).toContain(word);
  });

  test("does not count an indexed site as archived, neither for its users nor for peers", async () => {
    for (const { node } of [index, owner]) {
      const [site] = await (await checkCoverage(node, "news.example.org")).sites();
      expect(site?.held_by.map(({ node_id }) => node_id)).toEqual([owner.id]);
    }
  });

  test("fetches a damaged index file again", async () => {
    const file = sample("damaged");
    await owner.declare({ name: "damaged" });
    await owner.upload("damaged", file);
    await index.addMirror("damaged", owner, { indexOnly: true });
    await index.untilShown("damaged", file.urls[0]);
    const [hash = ""] = await index.api.hashes("damaged");
    const bytes = await index.place.storedFile(hash);
    const path = join(index.place.dataDir, "blobs", "sha256", hash.slice(0, 2), hash.slice(2, 4), hash);
    await writeFile(path, Buffer.from(bytes).fill(0, 100, 120));
    // It fails if it reports the damage before the repair.
    await index.place.command("verify").catch(() => undefined);
    // A new record saves the wait for the next pass.
    await owner.upload("damaged", sample("later"));
    await index.until("the repair", async () => (await index.place.storedFile(hash)).equals(bytes));
    await index.place.command("verify");
  });

  test("asks for consent to reopen a file that only a stolen key has withdrawn", async () => {
    const saved = besideOwner("saved");
    await owner.kill();
    await cp(owner.place.dataDir, saved, { recursive: true, filter: (path) => !path.endsWith(".sock") });
    await owner.start();
    await owner.api.withdraw(news.sha256);
    await index.untilShown("news", news.urls[0], false);

    await owner.kill();
    await rm(owner.place.dataDir, { recursive: true });
    await rename(saved, owner.place.dataDir);
    await owner.place.command("identity", "recover", besideOwner("recovery.pem"));
    await owner.start();
    // The owner cannot tell the thief's record from one that it has lost, so its administrator decides.
    await owner.until("the refusal of that record", async () =>
      owner.node.log().includes("cannot restore a collection"),
    );
    await owner.place.ask("collection-reopen", { name: "default" });
    const change = await index.untilPending("news", { kind: "opening", files: 1 });
    expect(await index.shows("news", news.urls[0])).toBe(false);
    await index.consent("news", change);
    await index.untilShown("news", news.urls[0]);
  });

  test("replays its own copy of an indexed capture while no holder responds", async () => {
    await owner.kill();
    await index.declare({ name: "own" });
    for (const [collection, file] of [
      ["default", news],
      ["own", shared],
    ] as const) {
      await index.upload(collection, file);
      for (const time of ["1999", "2030"]) {
        const { text } = await index.api.get(`/${ALL_ARCHIVES}/${time}id_/${file.urls[0]}`);
        expect(text, `${collection} ${time}`).toContain(file.word);
      }
    }
  });
});
