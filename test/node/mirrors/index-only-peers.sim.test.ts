/**
 * An archive with an index-only mirror takes work off a small owner. The tests share three archives.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { ALL_ARCHIVES } from "../../../node/src/contract/collections/replay-path.ts";
import { FEDERATION_PATH } from "../../../node/src/contract/identity/federation-url.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, httpResponse, warcRecord } from "../../testkit/samples/warc-builder.ts";

const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let index: MirrorArchive;
let reader: MirrorArchive;

const news = sampleFile({ name: "news", pages: 3 });

async function requestsToOwner(path: string): Promise<number> {
  const lines = (await (await fetch(`${owner.node.metricsUrl}/metrics`)).text()).split("\n");
  const counts = lines.filter((line) => line.includes("_count{") && line.includes(`route="${FEDERATION_PATH}${path}"`));
  return counts.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
}

async function restartWith(archive: MirrorArchive, members: object): Promise<void> {
  await archive.kill();
  await archive.configure(members);
  await archive.start();
}

const search = async () =>
  (await reader.api.get(`/api/v1/search?q=${news.word}&timeout_ms=10000&collapse=none`)).json as FederatedResponse;
const statusOf = ({ peers }: FederatedResponse, { id }: MirrorArchive) =>
  peers.find(({ node_id }) => node_id === id)?.status;

describe("an index archive", { tags: "full", timeout: 300_000 }, () => {
  beforeAll(async () => {
    ({ owner, index, reader } = await MirrorArchive.startAll(
      cleanUp,
      killable("owner"),
      killable("index"),
      killable("reader"),
    ));
    await Promise.all([
      reader.place.ask("peer-set", { nodeId: index.id, fields: { index: "true" } }),
      restartWith(index, { limits: { uploadBytes: 100_000 } }),
      owner.upload("default", news),
    ]);
    await index.addMirror("news", owner, { collection: "default", indexOnly: true });
    await index.untilShown("news", news.urls[0]);
  }, 300_000);
  afterAll(() => cleanUp.disposeAsync());

  test("does not take a capture of its index for the original of a revisit", async () => {
    const [uri = ""] = news.urls;
    const [digest = ""] = /[A-Z2-7]{32}/.exec((await index.api.get(`/news/cdx?url=${uri}`)).text) ?? [];
    const fields = { "WARC-Payload-Digest": `sha1:${digest}` };
    const date = "2026-06-01T00:00:00Z";
    const revisit = warcRecord({
      type: "revisit",
      uri,
      date,
      fields,
      contentType: "application/http",
      block: httpResponse({ body: "" }),
    });
    expect((await index.api.upload(gzipEach([revisit]))).status).toBe(201);
    await index.until("the owner's page", async () => {
      expect((await index.api.get(`/${ALL_ARCHIVES}/20260601000000id_/${uri}`)).text).toContain("<html>");
      return true;
    });
  });

  test("asks only once for an index that is too large", async () => {
    const [large, small] = [sampleFile({ name: "large", pages: 400 }), sampleFile({ name: "small", pages: 1 })];
    await owner.declare({ name: "sizes" });
    const before = await requestsToOwner("/sync/index");
    await owner.upload("sizes", large);
    await index.addMirror("sizes", owner, { indexOnly: true });
    await index.until("the request", async () => (await requestsToOwner("/sync/index")) > before);
    await owner.upload("sizes", small);
    await index.untilShown("sizes", small.urls[0]);
    expect(await requestsToOwner("/sync/index")).toBe(before + 2);

    await owner.api.withdraw(large.sha256, "sizes");
  });

  test("with the role index answers searches for the owner, who is asked again when it fails", async () => {
    const found = await reader.until("a search that leaves the owner out", async () => {
      const response = await search();
      return statusOf(response, owner) === "covered" && response;
    });
    expect(statusOf(found, index)).toBe("ok");
    expect(found).toMatchObject({ total: 3, totalIsLowerBound: false });
    expect(found.hits.map(({ url }) => url).sort()).toEqual(news.urls);
    expect(found.hits[0]?.sources).toEqual([owner.id, index.id].sort());
    expect(found.coverage.collections).toContainEqual({ node_id: owner.id, name: "default", answered_by: [index.id] });

    // One search in twenty also goes to the owner, as a check.
    const before = await requestsToOwner("/search");
    for (let round = 0; round < 20; round += 1) expect((await search()).total).toBe(3);
    expect((await requestsToOwner("/search")) - before).toBeLessThan(10);

    await index.kill();
    const without = await search();
    expect([statusOf(without, owner), without.total]).toEqual(["ok", 3]);
  });
});
