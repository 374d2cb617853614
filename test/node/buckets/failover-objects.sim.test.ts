/**
 * No member relies on an object that a deletion may still remove, and objects that have vanished are noticed.
 *
 * @module-tag system
 * @module-tag gate
 */
import { expect, test, vi } from "vitest";
import { MEMBER_PATHS } from "../../../node/src/model/replicas/member-api.ts";
import { MemberConnection } from "../../../node/src/platform/outgoing/member-connection.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import {
  copied,
  failoverStage,
  file,
  freed,
  type Member,
  type Stage,
  servedHash,
  start,
  startWithStock,
  until,
} from "./failover-stage.ts";

const [stock, again] = [file("stock"), file("again")];
const request = Reflect.get(MemberConnection.prototype, "request");
const deletionOf = (line: string) => line.startsWith("DELETE") && line.includes(again.sha256);

test.for([
  { replica: "has no room", isBehind: false },
  { replica: "gets both changes at once", isBehind: true },
])("a file that is added during its deletion survives the primary if the replica $replica", async ({ isBehind }) => {
  await using stage = await failoverStage(await simulatedBucket());
  const { zero, one } = stage;
  await start(zero);
  await stage.upload(zero, stock, again);
  await freed(zero, stock, again);
  await start(one);
  if (isBehind) await one.place.end();
  zero.proxy.fault = (line) => (deletionOf(line) ? "late" : undefined);
  await stage.takeDown(zero, again);
  await until("the deletion", () => zero.proxy.held.length > 0);
  await stage.upload(zero, again);
  if (isBehind) await start(one);
  await copied(one, again);
  await world.pass("5s");
  await zero.place.kill();
  await zero.proxy.deliver();
  expect(await stage.hasObject(again)).toBe(false);

  await stage.failOver(zero, one);
  expect(await servedHash(one, again)).toBe(again.sha256);
  await stage.giveUpFormer();
  await stage.expectAsLogged([one]);
});

/** Takes the file down and adds it again. The deletion of its object arrives only when the proxy delivers it. */
async function addDuringDeletion(stage: Stage): Promise<void> {
  const { zero } = stage;
  zero.proxy.fault = (line) => (deletionOf(line) ? "late" : undefined);
  await stage.takeDown(zero, again);
  await until("the deletion", () => zero.proxy.held.length > 0);
  await stage.upload(zero, again);
  await world.pass("10s");
  zero.proxy.release();
}

const EVENTS = {
  "nothing else": async () => {},
  "a restart": async ({ zero }: Stage) => {
    await zero.place.kill();
    await start(zero);
  },
  "a switchover": async (stage: Stage) => {
    await stage.switchOver(stage.zero, stage.one);
    await start(stage.zero);
  },
  "a switchover with a late promotion": async (stage: Stage) => {
    await stage.switchOver(stage.zero, stage.one, () => world.pass("15s"));
    await start(stage.zero);
  },
};

test.for(Object.entries(EVENTS))(
  "both members keep such a file while a deletion without a response may still arrive after %s",
  async ([, happen]) => {
    await using stage = await failoverStage(await simulatedBucket());
    const { zero, one } = stage;
    await startWithStock(stage, stock, again);
    await addDuringDeletion(stage);
    await happen(stage);
    await world.pass("90s");
    await zero.proxy.deliver();
    expect(await stage.hasObject(again)).toBe(false);
    expect([zero, one].map(({ place }) => isOnVolume(place.dataDir, again))).toEqual([true, true]);
    await world.skip("16m");
    for (const member of [zero, one]) await freed(member, again);
    await stage.expectAsLogged();
  },
);

test.for([0, 2])(
  "a new replica gets its own copy of such a file after the snapshot and %i failures",
  async (failures) => {
    await using stage = await failoverStage(await simulatedBucket());
    const { zero, one } = stage;
    await start(zero);
    await stage.upload(zero, stock, again);
    await freed(zero, stock, again);
    await addDuringDeletion(stage);
    await world.pass("30s");
    using requests = vi.spyOn(MemberConnection.prototype, "request");
    let failuresLeft = failures;
    requests.mockImplementation(function (this: MemberConnection, call, signal) {
      const fails = failuresLeft > 0 && call.path.startsWith(`${MEMBER_PATHS.files}/${again.sha256}`);
      failuresLeft -= Number(fails);
      return fails ? Promise.reject(new Error("the connection was reset")) : request.call(this, call, signal);
    });
    await start(one);
    expect(failuresLeft).toBe(0);
    await zero.place.kill();
    await zero.proxy.deliver();
    expect(await stage.hasObject(again)).toBe(false);

    await stage.failOver(zero, one);
    expect(await servedHash(one, again)).toBe(again.sha256);
  },
);

test.for(Object.entries(EVENTS).slice(0, 3))(
  "an upload that arrives after its file's takedown and %s is deleted",
  async ([, happen]) => {
    await using stage = await failoverStage(await simulatedBucket());
    const { zero } = stage;
    await startWithStock(stage, stock);
    zero.proxy.fault = (line) => (line.startsWith("PUT") && line.includes(again.sha256) ? "late" : undefined);
    await stage.upload(zero, again);
    await until("the upload", () => zero.proxy.held.length > 0);
    zero.proxy.release();
    await until("its repetition", () => stage.hasObject(again));
    await stage.takeDown(zero, again);
    await stage.expectAsLogged();
    await happen(stage);
    await world.pass("70s");
    await zero.proxy.deliver();
    expect(await stage.hasObject(again)).toBe(true);
    await world.skip("16m");
    await stage.expectAsLogged();
  },
);

const lastPassOf = async ({ place }: Member) => (await place.ask("status", {})).lastFixityAt;

/** A primary with one file, and the URL of its object. */
async function withObject(stored: typeof stock) {
  const bucket = await simulatedBucket();
  const stage = await failoverStage(bucket);
  await start(stage.zero);
  await stage.upload(stage.zero, stored);
  const key = await until("the object", () => [...bucket.objects.keys()].find((one) => one.endsWith(stored.sha256)));
  await world.pass("5s");
  return { ...stage, url: `${bucket.endpoint}/${bucket.name}/${key}` };
}

test("verify and the fixity pass send a file on the volume again if its object is gone or differs", async () => {
  const small = sampleFile({ name: "small", pages: 1 });
  await using stage = await withObject(small);
  const { zero, url } = stage;
  expect(isOnVolume(zero.place.dataDir, small)).toBe(true);
  for (const change of [
    { method: "DELETE" },
    { method: "PUT", body: "cut" },
    { method: "PUT", body: Buffer.alloc(small.bytes.length) },
  ]) {
    await fetch(url, change);
    expect(await zero.place.ask("verify", {})).toMatchObject({ checked: 1, found: 1, damaged: [] });
    await stage.expectAsLogged([zero]);
  }
  expect(await zero.place.ask("verify", {})).toMatchObject({ found: 0 });

  await fetch(url, { method: "DELETE" });
  zero.proxy.fault = (line) => (line.startsWith("PUT") ? "reject" : undefined);
  await expect(zero.place.ask("verify", {})).rejects.toThrow(small.sha256);
  await world.skip("11m", "60s");
  expect(await lastPassOf(zero)).toBeUndefined();
  zero.proxy.release();
  await world.skip("2h", "10s");
  expect(await stage.hasObject(small)).toBe(true);
  expect(await lastPassOf(zero)).toBeDefined();
});

test("a promoted replica has the time of the last complete fixity pass, and reports when that is too old", async () => {
  await using stage = await failoverStage(await simulatedBucket());
  const { zero, one } = stage;
  const isOverdue = async ({ place }: Member) =>
    (await place.ask("status", {})).problems.some(({ code }) => code === "fixity-overdue");
  await startWithStock(stage, stock);
  await world.skip("11m", "15s");
  const completed = await until("a complete pass", () => lastPassOf(zero));
  await stage.switchOver(zero, one);
  expect([await lastPassOf(one), await isOverdue(one)]).toEqual([completed, false]);

  one.proxy.fault = (line) => (line.includes(stock.sha256) ? "reject" : undefined);
  await world.skip("11m", "60s");
  await world.skip("61d", "60s");
  await world.skip("2d", "10s");
  expect(await isOverdue(one)).toBe(true);
  await start(zero);
  await world.pass("15s");
  await stage.switchOver(one, zero);
  expect([await lastPassOf(zero), await isOverdue(zero)]).toEqual([completed, true]);
});

test.for([{ method: "DELETE" }, { method: "PUT", body: Buffer.alloc(stock.bytes.length) }])(
  "an object that a $method has destroyed is logged once, and sent again after the repair of its file",
  async (change) => {
    await using stage = await withObject(stock);
    const { zero, one, url } = stage;
    await freed(zero, stock);
    await start(one);
    await fetch(url, change);
    for (const { place } of [zero, one])
      expect(await place.ask("verify", {})).toMatchObject({ found: 1, damaged: [{ hash: stock.sha256 }] });
    await world.pass("2s");
    const warnings = () =>
      [zero, one].flatMap(({ place }) => place.node.log().match(/"level":"(warn|error)".*/g) ?? []);
    const before = warnings();
    await world.pass("2m");
    expect(warnings()).toEqual(before);

    await zero.place.end();
    await stage.configure(zero, (config) => ({
      ...config,
      ...(config.objectStore && { objectStore: { ...config.objectStore, freePercent: 1 } }),
    }));
    await start(zero);
    await world.pass("10s");
    await zero.api.upload(stock.bytes);
    await world.pass("5s");
    expect(isOnVolume(zero.place.dataDir, stock)).toBe(true);
    await stage.expectAsLogged([zero]);
  },
);
