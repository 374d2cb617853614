/**
 * Copies without a full-text index: private ones, and those for which the holder has switched it off.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { DatabaseSync } from "node:sqlite";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { FederatedResponse } from "../../../node/src/archive/archive.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { nodeClient } from "../../testkit/clients/node-client.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { formGroup, GROUP } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

const SLOW = { timeout: 600_000 };
const cleanUp = new AsyncDisposableStack();
let owner: MirrorArchive;
let holder: MirrorArchive;
let other: MirrorArchive;

const sample = (name: string) => sampleFile({ name, pages: 2 });
const search = async (at: MirrorArchive, { word }: SampleFile, more = "") =>
  (await at.api.get(`/api/v1/search?q=${word}&collapse=none&timeout_ms=10000${more}`)).json as FederatedResponse;
const untilResult = (at: MirrorArchive, file: SampleFile, more: string, members: object) =>
  at.until("the result", async () => {
    const response = await search(at, file, more);
    expect(response, JSON.stringify(response)).toMatchObject(members);
    return response;
  });
const fileAt = async (at: MirrorArchive, name: string, { sha256 }: SampleFile) =>
  (await at.api.get(`/api/v1/collections/${name}/warcs/${sha256}`)).json;

function documentsAt({ place }: MirrorArchive): number {
  using index = new DatabaseSync(dataFiles(place.dataDir).fullText, { readOnly: true });
  return Number(index.prepare("SELECT count(*) AS count FROM docs").get()?.["count"]);
}

beforeAll(async () => {
  ({ owner, holder, other } = await MirrorArchive.startAll(cleanUp, "owner", "holder", "other"));
}, SLOW.timeout);
afterAll(() => cleanUp.disposeAsync());

test("a private copy is indexed only once it is opened or adopted", SLOW, async () => {
  const files = { opened: sample("opened"), adopted: sample("adopted") };
  for (const [name, file] of Object.entries(files)) {
    await owner.place.ask("collection-add", { name, access: "Private" });
    await owner.place.command("collection", "set", name, "--custodian", holder.id);
    await owner.upload(name, file);
    await holder.addMirror(name, owner, { consent: { opening: true } });
    await holder.until("the copy", () => holder.stores(file));
  }
  await world.pass("30s");
  expect(documentsAt(holder)).toBe(0);
  for (const at of [holder, other]) expect(await search(at, files.opened)).not.toHaveProperty("unindexed");

  await owner.saveCollection("opened", { access: "Public" });
  await untilResult(holder, files.opened, "&scope=local", { total: 2 });
  expect(documentsAt(holder)).toBe(2);

  await owner.stop();
  await holder.place.ask("mirror-adopt", { name: "adopted" });
  await untilResult(holder, files.adopted, "&scope=local", { total: 2 });
  await owner.start();
});

test("a mirror without full text replays, leaves searches to others, and says when nobody answers", SLOW, async () => {
  const file = sample("news");
  const named = "&collection=news";
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", file);
  await holder.place.command("mirror", "add", "news", "--peer", owner.id, "--full-text", "off");
  await holder.untilShown("news", file.urls[0]);
  await holder.restart();
  expect(await holder.mirror("news")).toMatchObject({ fullText: "Off" });
  expect(await fileAt(holder, "news", file)).toMatchObject({ state: "captured" });
  expect((await holder.api.get(`/news/2026id_/${file.urls[0]}`)).text).toContain(file.word);
  const set = ["mirror", "set", "news", "--divided", "true", "--data", holder.place.dataDir];
  expect((await runCommandInProcess(...set)).stderr).toContain("a divided mirror needs its full text");

  for (const [at, more] of [
    [holder, ""],
    [holder, named],
    [other, ""],
    [other, named],
  ] as const) {
    const response = await untilResult(at, file, more, { total: 2, hits: [{ sources: [owner.id] }, {}] });
    expect(response).not.toHaveProperty("unindexed");
    expect(response).not.toHaveProperty("withoutFullText");
    expect(response.coverage.collections ?? []).not.toContainEqual(
      expect.objectContaining({ name: "news", node_id: holder.id }),
    );
  }

  await owner.stop();
  const missing = { total: 0, totalIsLowerBound: true, unindexed: [{ title: "news", owner: owner.id }] };
  for (const at of [holder, other]) {
    for (const more of ["", named]) await untilResult(at, file, more, missing);
    expect((await (await at.user()).get(`/search?q=${file.word}`)).text).toContain("Results from news may be missing");
  }

  await owner.start();
  await other.addMirror("news", owner);
  await untilResult(other, file, "&scope=local", { total: 2 });
  await holder.untilMirror("news", { holders: [{}, { nodeID: other.id }] });
  await owner.stop();
  // The other holder's summary says that it has all files, so it also answers where it has no match.
  await world.pass("2m");
  await holder.until("the summary", async () => !("unindexed" in (await search(holder, sample("absent")))));
  for (const more of ["", named])
    expect(await untilResult(holder, file, more, { total: 2 })).not.toHaveProperty("unindexed");

  // An archive that hides the collection does not name it because of another holder.
  await other.place.command("mirror", "set", "news", "--access", "Private");
  expect(await search(other, file)).not.toHaveProperty("unindexed");

  const user = await holder.user();
  expect((await user.get("/mirror?name=news")).text).toContain('<option value="off" selected>');
  expect(await user.send("/mirror?name=news", "/mirror", { name: "news", fullText: "on" })).toBe(303);
  await untilResult(holder, file, "&scope=local", { total: 2, totalIsLowerBound: false });

  // Text that is already indexed is no longer searched, also after the entry is gone.
  await holder.place.command("mirror", "set", "news", "--full-text", "off");
  const shown = await runCommandInProcess("mirror", "show", "news", "--data", holder.place.dataDir);
  expect(shown.stdout).toMatch(/^option: +--full-text off$/m);
  await holder.place.ask("mirror-remove", { name: "news" });
  const notice = expect.stringContaining("search the other archives too") as string;
  await untilResult(holder, file, "&scope=local", { total: 0, unindexed: [{ local: "news" }], notice });
});

test.each([
  ["a site", { sites: ["early.example.org"] }],
  ["a period", { to: "2010" }],
])("neither a holder of %s nor an owner that does not know the name hides the notice", SLOW, async (_part, limit) => {
  await using stack = new AsyncDisposableStack();
  const { origin, keeper, partial } = await MirrorArchive.startAll(stack, "origin", "keeper", "partial");
  const [file, later] = [sampleFile({ name: "early", pages: 2, date: "2005-01-01T00:00:00Z" }), sample("later")];
  await origin.upload("default", file);
  await keeper.addMirror("kept", origin, { collection: "default", fullText: false });
  await keeper.untilShown("kept", file.urls[0]);
  const missing = { totalIsLowerBound: true, unindexed: [{ owner: origin.id }] };
  await untilResult(partial, file, "&collection=kept", { total: 0, ...missing });
  // Released callers refuse a name that no peer confirms.
  const asked = { query: file.word, filters: { collections: ["kept"] } };
  expect((await keeper.api.send("POST", "/api/v1/federation/search", asked)).json).toMatchObject({
    collections: ["kept"],
  });

  await partial.addMirror("part", origin, { collection: "default", ...limit });
  await untilResult(partial, file, "&scope=local", { total: 2 });
  await origin.upload("default", later);
  await keeper.untilShown("kept", later.urls[0]);
  await world.pass("2m");
  expect(await partial.stores(later)).toBe(false);
  await origin.stop();
  await search(keeper, file);
  await world.pass("1m");
  for (const at of [keeper, partial]) await untilResult(at, file, "", { total: 2, ...missing });
});

test("a restored mirror stays without full text, until that is switched on", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const { origin, keeper } = await MirrorArchive.startAll(stack, "origin", "keeper");
  const [copied, own] = [sample("copied"), sample("own")];
  await origin.upload("default", copied);
  await keeper.addMirror("kept", origin, { collection: "default", fullText: false });
  await keeper.untilShown("kept", copied.urls[0]);
  await keeper.upload("default", own);
  await keeper.restart(() => keeper.configure({ backup: { destination, schedule: "0 0 1 7 *", copies: 1 } }));
  await keeper.place.command("backup");
  await keeper.restart(async () => {
    await rm(keeper.place.dataDir, { recursive: true });
    await keeper.configure({ backup: undefined, restoreFrom: destination });
  });
  await untilResult(keeper, own, "&scope=local", { total: 2 });
  await world.pass("30s");
  expect([await keeper.stores(copied), documentsAt(keeper)]).toEqual([true, 2]);
  expect(await keeper.mirror("kept")).toMatchObject({ fullText: "Off" });
  await untilResult(keeper, copied, "&scope=local", { total: 0, unindexed: [{ local: "kept" }] });
  await keeper.place.command("mirror", "set", "kept", "--full-text", "on");
  await untilResult(keeper, copied, "&scope=local", { total: 2 });
});

test("a group's setting applies to its copies, until one is divided", SLOW, async () => {
  await using stack = new AsyncDisposableStack();
  const { founder, first, second } = await MirrorArchive.startApart(stack, ["founder", "first", "second"]);
  const [file, ...more] = Array.from({ length: 12 }, (_, at) => sampleFile({ name: `part${at}`, pages: 1 }));
  if (file === undefined) throw new Error("no file");
  const space = Math.floor(0.9 * more.reduce((sum, { bytes }) => sum + bytes.length, 0));
  const local = `films-${founder.id.slice(0, 8)}`;
  await formGroup([founder, first, second], { space: 0 });
  await first.place.command("group", "set", GROUP, "--space", String(space), "--full-text", "off");
  await founder.place.ask("collection-add", { name: "films", access: "Public" });
  await founder.upload("films", file);
  await founder.place.command("collection", "set", "films", "--group", GROUP, "--min-copies", "2");
  await first.untilShown(local, file.urls[0]);
  await first.untilMirror(local, { fullText: "Off" });
  await world.pass("10s");
  expect(documentsAt(first)).toBe(0);

  // The copy is not listed on the holder's site.
  await using anonymous = nodeClient(first.node.url, { ca: first.node.caPem });
  const { json } = await anonymous.call(`/api/v1/search?q=${file.word}&scope=local`);
  expect(json).toMatchObject({ unindexed: [], notice: expect.not.stringContaining("films") as string });

  await second.place.ask("group-set", { name: GROUP, space });
  await founder.upload("films", ...more);
  await first.untilMirror(local, { fullText: "Required" });
  await first.until("the index", async () => documentsAt(first) > 0);
});
