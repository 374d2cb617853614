/**
 * An archive with its files in a bucket loses no acknowledged file, and keeps no erased one, when its primary is drained, killed
 * or frozen.
 *
 * @module-tag system
 * @module-tag gate
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ensureLocalIdentity } from "../../../node/src/federation/identity/local-identity.ts";
import { rotateIdentityKey } from "../../../node/src/federation/identity/rotate-identity.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { s3Proxy } from "../../testkit/servers/s3-proxy.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import {
  copied,
  failoverStage,
  file,
  freed,
  type Member,
  servedHash,
  start,
  startWithStock,
  until,
} from "./failover-stage.ts";

const newStage = async (options = {}) => failoverStage(await simulatedBucket(), options);
const changesBy = ({ proxy }: Member) => proxy.requests.filter((line) => !line.startsWith("GET"));
const [stock, erased, added] = [file("stock"), file("erased"), file("added")];

test("a drain moves the role there and back, and the new primary sends what the former one could not", async () => {
  await using stage = await newStage({ hasReader: true });
  const { zero, one } = stage;
  const unsent = file("unsent");
  await startWithStock(stage, stock, erased);
  for (const reader of stage.readers) await start(reader);
  for (const member of [zero, one]) await member.until("to say so", ({ role }) => role?.hasBucketFailover === true);
  zero.proxy.fault = (line) => (line.startsWith("GET") ? undefined : "hang");
  await stage.upload(zero, unsent);
  await stage.takeDown(zero, erased);
  await world.pass("20s");
  expect(isOnVolume(one.place.dataDir, unsent)).toBe(true);
  expect(changesBy(one)).toEqual([]);

  await stage.switchOver(zero, one);
  zero.proxy.release();
  await freed(one, unsent);
  await start(zero);
  await stage.chooseSuccessor(zero);
  await stage.upload(one, added);
  await stage.expectAsLogged();

  await stage.switchOver(one, zero);
  await stage.takeDown(zero, added);
  await stage.expectAsLogged([zero]);
  await start(one);
  await stage.expectAsLogged();
});

test("after a key change, the new primary continues in the folder of the first identity", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  await start(zero);
  await stage.upload(zero, stock, erased);
  await freed(zero, stock, erased);
  const first = zero.place.node.nodeId;
  await zero.place.end();
  const { keys } = stage.archive;
  await rotateIdentityKey(keys, new Date());
  await ensureLocalIdentity({ keys, accessTokenFile: join(keys, "../access/token") }, new Date());
  await start(zero);
  expect(zero.place.node.nodeId).not.toBe(first);
  await start(one);
  await world.pass("10s");
  await stage.switchOver(zero, one);
  await stage.upload(one, added);
  await stage.takeDown(one, erased);
  await stage.expectAsLogged([one]);
});

test("after a kill, only takedowns delete objects until the former primary has sent the files that it had freed", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  const [moved, shared, removed, byFormer] = [file("moved"), file("shared"), file("removed"), file("byformer")];
  await startWithStock(stage, stock, erased, moved, shared, removed, byFormer);
  await zero.place.ask("collection-add", { name: "other", access: "Private" });
  world.partition([zero.place], [one.place]);
  await stage.upload(zero, added);
  for (const { bytes } of [moved, shared]) expect((await zero.api.upload(bytes, "other")).status).toBe(201);
  await freed(zero, added, moved, shared);
  await stage.takeDown(zero, byFormer);
  await zero.place.kill();
  world.heal();

  await stage.failOver(zero, one);
  for (const each of [moved, removed]) await stage.remove(one, each);
  for (const each of [erased, shared]) await stage.takeDown(one, each);
  await world.pass("10s");
  await one.place.kill();
  await start(one);
  await world.pass("10s");
  const present = await Promise.all([moved, removed, added, erased, shared].map(stage.hasObject));
  expect(present).toEqual([true, true, true, false, false]);

  await stage.merge(zero, start);
  expect(await one.api.hashes("other")).toEqual([moved.sha256]);
  expect(await servedHash(one, moved, "other")).toBe(moved.sha256);
  const losses = (await one.place.ask("audit-list", {})).changes.filter(({ subject }) => subject.includes("is lost"));
  expect(losses.map(({ collection }) => collection)).toEqual(["other"]);
  expect(losses[0]?.subject).toContain(shared.sha256);
  await one.api.withdraw(moved.sha256, "other");
  await stage.expectAsLogged();
  expect(await one.place.ask("unknown-files", {})).toEqual([]);

  await stage.switchOver(one, zero);
  await stage.takeDown(zero, added);
  await stage.expectAsLogged([zero]);
});

test("neither a new replica, nor its promotion, nor the merge of the former primary reads the stock", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  const crawls = Array.from({ length: 6 }, () => file("site"));
  await startWithStock(stage, ...crawls);
  world.partition([zero.place], [one.place]);
  await stage.upload(zero, added);
  await zero.place.kill();
  world.heal();
  const before = zero.proxy.requests.length;
  await stage.failOver(zero, one);
  await stage.merge(zero, start);
  await zero.api.searchable(added.sha256);
  await world.pass("5s");
  for (const requests of [one.proxy.requests, zero.proxy.requests.slice(before)]) {
    const touched = crawls.filter(({ sha256 }) => requests.some((line) => line.includes(sha256)));
    expect(touched.length, "the list of sites reads one page of each site").toBeLessThanOrEqual(1);
  }
  expect(await zero.api.cdx(crawls[0]?.urls[0] ?? "")).toHaveLength(6);
  expect(await zero.api.search("wordsite")).not.toEqual([]);
});

test("a primary that wakes from a freeze deletes nothing, and its late upload of an erased file is removed", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  const [late, byWoken] = [file("late"), file("bywoken")];
  await startWithStock(stage, stock, erased);
  zero.proxy.fault = (line) => (line.startsWith("PUT") && line.includes(late.sha256) ? "late" : undefined);
  await stage.upload(zero, late);
  await copied(one, late);
  await until("the upload", () => zero.proxy.held.length > 0);
  const wake = world.freeze(zero.place);
  world.partition([zero.place], [one.place]);
  await world.pass("40s");
  await stage.failOver(zero, one);
  await stage.takeDown(one, late);
  await world.pass("5s");
  await zero.proxy.deliver();
  expect(await stage.hasObject(late)).toBe(true);
  await world.skip("61m", "65s");
  expect(await stage.hasObject(late), "an hour later").toBe(false);

  zero.proxy.release();
  wake();
  await stage.upload(zero, byWoken);
  await freed(zero, byWoken);
  await stage.takeDown(zero, erased);
  await world.pass("40s");
  expect(changesBy(zero).filter((line) => line.startsWith("DELETE"))).toEqual([]);
  expect(await servedHash(one, erased)).toBe(erased.sha256);
  expect(await stage.hasObject(late), "sent again by the former primary").toBe(true);

  world.heal();
  await stage.merge(zero);
  await stage.expectAsLogged();
});

test("a deletion that was under way in a failover does not cost a file that was added again", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  await startWithStock(stage, stock, added);
  zero.proxy.fault = (line) => (line.startsWith("DELETE") && line.includes(added.sha256) ? "late" : undefined);
  await stage.takeDown(zero, added);
  await until("the deletion", () => zero.proxy.held.length > 0);
  await zero.place.kill();
  await stage.failOver(zero, one);
  await stage.upload(one, added);
  await world.pass("20s");
  await zero.proxy.deliver();
  zero.proxy.release();
  expect(await stage.hasObject(added)).toBe(false);
  expect(await servedHash(one, added)).toBe(added.sha256);
  await stage.merge(zero, start);
  await stage.expectAsLogged();
});

test("the merge deletes the objects of files that only the former primary has added and withdrawn", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  await startWithStock(stage, stock);
  world.partition([zero.place], [one.place]);
  await stage.upload(zero, added, erased);
  await freed(zero, added, erased);
  await stage.remove(zero, added);
  await stage.takeDown(zero, erased);
  await zero.place.kill();
  world.heal();
  await stage.failOver(zero, one);
  expect(await Promise.all([added, erased].map(stage.hasObject))).toEqual([true, true]);
  await stage.merge(zero, start);
  await stage.expectAsLogged();
  expect(await one.place.ask("unknown-files", {})).toEqual([]);
});

test("an earlier takedown does not cost a file that only the former primary has added again", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  await startWithStock(stage, stock, erased);
  await stage.takeDown(zero, erased);
  await stage.expectAsLogged();
  world.partition([zero.place], [one.place]);
  await stage.upload(zero, erased, added);
  await freed(zero, added);
  await world.pass("5s");
  await zero.place.kill();
  world.heal();
  await stage.failOver(zero, one);
  await until("the deletion", async () => !(await stage.hasObject(erased)));
  await stage.merge(zero, start);
  await stage.expectAsLogged();
  // The next pass notices the merge. A deletion of the former primary may then arrive for 15 minutes.
  await world.pass("70s");
  await world.skip("16m");
  await freed(one, erased);
});

test("the backups get a file again that a former primary has deleted from them late", async () => {
  await using backups = await simulatedBucket();
  await using proxy = await s3Proxy(backups.endpoint);
  await writeFile(join(backups.secrets.all, "endpoint"), proxy.endpoint);
  await using stage = await newStage();
  const { zero, one } = stage;
  const backup = { destination: backups.secrets.all, schedule: "0 0 1 7 *", copies: 1 };
  for (const member of [zero, one]) await stage.configure(member, (config) => ({ ...config, backup }));
  const isBackedUp = () => [...backups.objects.keys()].some((key) => key.endsWith(added.sha256));
  await startWithStock(stage, stock, added);
  await zero.place.command("backup");
  await stage.remove(zero, added);
  await world.pass("5s");
  proxy.fault = (line) => (line.startsWith("DELETE") && line.includes(added.sha256) ? "late" : undefined);
  const expiring = zero.place.command("backup").catch(() => undefined);
  await until("the deletion", () => proxy.held.length > 0);
  await zero.place.kill();
  await expiring;
  await stage.failOver(zero, one);
  await stage.upload(one, added);
  await one.place.command("backup");
  await proxy.deliver();
  proxy.release();
  expect(isBackedUp()).toBe(false);
  await stage.merge(zero, start);
  await until("the file to be in the backups", isBackedUp);
});

test("a deletion waits until the successor has the withdrawal, also through a restart", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  await startWithStock(stage, stock, added, erased);
  await one.place.kill();
  await stage.remove(zero, added);
  await stage.takeDown(zero, erased);
  await zero.place.end();
  await start(zero);
  await world.pass("5s");
  expect(await stage.hasObject(erased), "nobody has confirmed the primary").toBe(true);
  await zero.place.ask("primary-confirm", {});
  await world.pass("5s");
  expect(await Promise.all([added, erased].map(stage.hasObject))).toEqual([true, false]);
  await start(one);
  await stage.expectAsLogged();
});

test("a failover and a merge succeed while the bucket is down", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  const [unsent, onlyInBucket, during] = [file("unsent"), file("onlyinbucket"), file("during")];
  await startWithStock(stage, stock, erased);
  const down = () => "reject" as const;
  zero.proxy.fault = (line) => (line.includes(unsent.sha256) ? "reject" : undefined);
  one.proxy.fault = down;
  await stage.upload(zero, unsent);
  await copied(one, unsent);
  world.partition([zero.place], [one.place]);
  zero.proxy.release();
  await stage.upload(zero, onlyInBucket);
  await freed(zero, onlyInBucket);
  zero.proxy.fault = down;
  await stage.upload(zero, added);
  await zero.place.kill();
  world.heal();

  const beginMs = performance.now();
  await stage.failOver(zero, one);
  await stage.upload(one, during);
  expect(performance.now() - beginMs).toBeLessThan(10_000);
  await stage.takeDown(one, erased);
  expect(await servedHash(one, unsent)).toBe(unsent.sha256);
  const merging = stage.merge(zero, start);
  await world.pass("25s");
  for (const { proxy } of [zero, one]) proxy.release();
  await merging;
  await stage.expectAsLogged();
});

test("when the former primary's volume is given up, deletions go on, and its last files are offered for import", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  await startWithStock(stage, stock, erased);
  world.partition([zero.place], [one.place]);
  await stage.upload(zero, added);
  await freed(zero, added);
  await zero.place.kill();
  await stage.failOver(zero, one);
  await stage.remove(one, erased);
  await stage.giveUpFormer();
  await until("the deletion", async () => !(await stage.hasObject(erased)));
  // They are listed at the end of the pass that has deleted the file.
  await until("the list", async () => (await one.place.ask("unknown-files", {})).length > 0);
  expect(await one.place.ask("unknown-files", {})).toMatchObject([{ hash: added.sha256 }]);
  await one.place.ask("unknown-files-import", { collection: "found" });
  expect(await servedHash(one, added, "found")).toBe(added.sha256);
});

test("an archive with replicas gets a bucket, first at the replica, which then takes over", async () => {
  await using stage = await newStage({ hasBucket: false });
  const { zero, one } = stage;
  await Promise.all([start(zero), start(one)]);
  await stage.upload(zero, stock, erased, added);
  await copied(one, added);
  await one.place.end();
  await stage.addBucket(one);
  await start(one);
  one.proxy.fault = (line) => (line.startsWith("PUT") && line.includes(added.sha256) ? "hang" : undefined);
  await stage.switchOver(zero, one);
  await stage.addBucket(zero);
  await start(zero);
  await freed(zero, stock, erased);
  expect(isOnVolume(zero.place.dataDir, added)).toBe(true);
  one.proxy.release();
  await stage.takeDown(one, erased);
  await stage.expectAsLogged();
});

test("a new replica fetches a file that its snapshot lists, but that the bucket lacks", async () => {
  await using stage = await newStage();
  const { zero, one } = stage;
  await start(zero);
  await stage.upload(zero, stock);
  await freed(zero, stock);
  const isHeld = (line: string) => line.startsWith("PUT") && /fulltext/.test(line);
  zero.proxy.fault = (line) => (isHeld(line) ? "hang" : undefined);
  const starting = start(one);
  await until("the snapshot to begin", () => zero.proxy.held.length > 0);
  const refuse = (line: string) => (line.startsWith("PUT") && line.includes(added.sha256) ? "reject" : undefined);
  zero.proxy.fault = refuse;
  await stage.upload(zero, added);
  await zero.api.searchable(added.sha256);
  zero.proxy.release();
  zero.proxy.fault = refuse;
  await world.pass("10s");
  await world.skip("11m");
  await starting;
  await zero.place.kill();
  await stage.failOver(zero, one);
  expect(await servedHash(one, added)).toBe(added.sha256);
  // The indexer tries again what it could not read from the bucket.
  await world.skip("16m");
  await stage.expectAsLogged([one]);
});
