/**
 * A read replica returns while its primary is down.
 *
 * @module-tag system
 */
import { rm, writeFile } from "node:fs/promises";
import { get } from "node:http";
import { join } from "node:path";
import { expect, test } from "vitest";
import { getFrom } from "../../testkit/clients/get-from-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const file = sampleFile({ name: "town", pages: 2 });
const [hidden = "", kept = ""] = file.urls;

const statusAt = async ({ place }: OperatedMember, url = kept) =>
  (await getFrom(place.node, `/default/timemap/link/${url}`)).status;

const statusAtSiteHost = ({ webUrl }: OperatedMember) =>
  new Promise<number | undefined>((resolve, reject) => {
    const options = { headers: { host: "unknown.sites.example" }, agent: false };
    get(webUrl, options, (response) => resolve(response.resume().statusCode)).on("error", reject);
  });

/** Both members are down, and the replica lacks a takedown. */
async function stoppedArchive(cleanUp: AsyncDisposableStack) {
  const archivedSites = { url: "https://*.sites.example", archive: "https://archive.example.org" };
  const archive = cleanUp.use(await operatedArchive(2, { archivedSites }));
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [atZero] = await Promise.all([zero.start(), one.start()]);
  await atZero.upload(file.bytes);
  await world.pass("5s");
  await one.place.kill();
  await zero.place.ask("withdraw-page", { collection: "default", address: hidden, reason: "asked" });
  await zero.place.kill();
  return { archive, zero, one };
}

test("after a long absence it is not ready, and refuses readers through restarts until it has caught up", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { zero, one } = await stoppedArchive(cleanUp);
  await world.skip("6m");
  await one.start();
  const paths = [
    "/",
    `/default/2030id_/${hidden}`,
    `/default/cdx?url=${hidden}`,
    `/api/v1/search?q=${file.word}`,
    `/api/v1/collections/default/warcs/${file.sha256}/content`,
    `/api/v1/federation/captures?url=${hidden}`,
    `/default/timemap/link/${hidden}`,
    `/web/2030/${hidden}`,
    "/wasapi/v1/webdata",
    "/api/v1/federation/collections",
    "/api/v1/federation/sync/changes?collection=default",
    `/api/v1/federation/blob/${file.sha256}`,
  ];
  for (const path of paths) {
    const { status, headers } = await getFrom(one.place.node, path);
    expect([path, status, headers["retry-after"]]).toEqual([path, 503, "5"]);
  }
  expect((await fetch(`${one.webUrl}/default/2030/${hidden}`)).status).toBe(503);
  expect(await statusAtSiteHost(one)).toBe(503);
  expect((await getFrom(one.place.node, "/readyz")).status).toBe(503);
  await one.until("to report it", ({ problems }) => problems?.some(({ code }) => code === "replica-stale") === true);

  await world.pass("60s");
  await one.place.end();
  await one.start();
  expect(await statusAt(one)).toBe(503);
  await zero.start();
  await one.until("to catch up", ({ behind, message }) => behind === 0 && message === "");
  expect([await statusAt(one), await statusAt(one, hidden)]).toEqual([200, 404]);
  expect(await statusAtSiteHost(one)).toBe(404);
});

test("short absences add up, and the time without a primary does not count", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { one } = await stoppedArchive(cleanUp);
  await world.skip("3m");
  await one.start();
  await world.pass("6m");
  await one.place.kill();
  await one.start();
  expect(await statusAt(one)).toBe(200);
  await one.place.end();
  await world.skip("3m");
  await one.start();
  expect(await statusAt(one)).toBe(503);
});

test("a replica that was frozen for long refuses readers from the moment it wakes, until it has caught up", async () => {
  await using archive = await operatedArchive(2);
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const [atZero] = await Promise.all([zero.start(), one.start()]);
  await atZero.upload(file.bytes);
  await world.pass("5s");
  const wake = world.freeze(one.place);
  // The response to its open request waits for it, and lacks the takedown.
  await world.pass("1m");
  await zero.place.ask("withdraw-page", { collection: "default", address: hidden, reason: "asked" });
  await zero.place.kill();
  await world.pass("5m");
  wake();
  world.setClockOffset(one.place, "0s");
  expect(await statusAt(one, hidden)).toBe(503);
  await world.pass("60s");
  expect(await statusAt(one, hidden)).toBe(503);
  await zero.start();
  await one.until("to catch up", ({ behind, message }) => behind === 0 && message === "");
  expect([await statusAt(one), await statusAt(one, hidden)]).toEqual([200, 404]);

  // With a primary, a jump of the clock has no lasting effect.
  world.setClockOffset(one.place, "10m");
  await statusAt(one);
  await world.pass("1s");
  expect(await statusAt(one)).toBe(200);
});

test("a person can allow reads, and that outlasts a restart", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { one } = await stoppedArchive(cleanUp);
  await world.skip("6m");
  await one.start();
  expect(await statusAt(one)).toBe(503);
  await one.place.command("replica", "allow");
  expect(await statusAt(one)).toBe(200);
  await one.place.kill();
  await one.start();
  expect([await statusAt(one), await one.place.ask("replica-allow", {})]).toEqual([200, { changed: false }]);
});

test("it serves once it is promoted, and a primary that steps down serves on", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { archive, one } = await stoppedArchive(cleanUp);
  await world.skip("6m");
  await one.start();
  const primary = { term: 1, name: one.name, url: one.url };
  await archive.publish({ primary: { ...primary, state: "Starting" } });
  await one.until("to be the primary", ({ member, phase }) => member === "primary" && phase === "Serving");
  expect(await statusAt(one)).toBe(200);
  await world.pass("6m");
  await archive.publish({ primary: { ...primary, state: "Released" } });
  await one.until("to step down", ({ member, phase }) => member === "replica" && phase === "Serving");
  expect(await statusAt(one)).toBe(200);
});

test("a primary that has lost its volume recovers from it", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { zero, one } = await stoppedArchive(cleanUp);
  await rm(zero.place.dataDir, { recursive: true });
  await world.skip("6m");
  await one.start();
  await zero.start();
  await one.until("to catch up", ({ behind, message }) => behind === 0 && message === "");
  expect([await statusAt(zero), await statusAt(one)]).toEqual([200, 200]);
});

test("a cache replica confirms takedowns, is named while it is down, and refuses readers after a long absence", async () => {
  await using share = await tempDir("files");
  await writeFile(join(share.path, "archive-folder.txt"), "");
  await using archive = await operatedArchive(2, { objectStore: { folder: share.path, freePercent: 1 } });
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  await archive.publish({ members: [zero.name, one.name] });
  const atZero = await zero.start();
  await atZero.upload(file.bytes);
  await world.pass("20s");
  await one.start();
  const lacking = async (address: string) => {
    const body = { address, reason: "asked" };
    const { status, headers } = await atZero.send("POST", "/api/v1/collections/default/withdrawn-pages", body);
    return [status, headers["archive-lacking-replicas"]];
  };
  expect([await statusAt(one, hidden), await lacking(hidden), await statusAt(one, hidden)]).toEqual([
    200,
    [200, undefined],
    404,
  ]);

  await one.place.kill();
  expect(await lacking(kept)).toEqual([200, one.name]);
  await zero.place.kill();
  await world.skip("6m");
  await one.start();
  expect(await statusAt(one)).toBe(503);
  await zero.start();
  await one.until("to catch up", ({ behind, message }) => behind === 0 && message === "");
  expect(await statusAt(one)).toBe(404);
});
