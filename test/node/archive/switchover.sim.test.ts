/**
 * A primary that is told to stop hands its role over first. The tests act as the operator and the kubelet.
 *
 * @module-tag gate
 */
import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { ADMIN_PATHS } from "../../../node/src/contract/admin/admin-api.ts";
import type { PrimaryAssignment } from "../../../node/src/contract/admin/primary-assignment.ts";
import { incoming, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { keepReading } from "../../testkit/nodes/continuous-reads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
/** Only the primary can answer it. */
const PRIMARY_READ = "/api/v1/status";
const file = (name: string) => sampleFile({ name, pages: 2 });
const first = file("first");

const serves = (member: OperatedMember, role: "primary" | "replica") =>
  member.until(`to serve as ${role}`, (status) => status.member === role && status.phase === "Serving");

/** The third member is not started. */
async function startPair() {
  const archive = await operatedArchive(3);
  onTestFinished(async () => archive[Symbol.asyncDispose]());
  const [zero, one, two] = archive.members as [OperatedMember, OperatedMember, OperatedMember];
  const [atZero, atOne] = await Promise.all([zero.start(), one.start()]);
  expect((await atZero.upload(first.bytes)).status).toBe(201);
  await waitUntil("the copy", () => atOne.state(first.sha256), SOON);
  const assign = ({ name, url }: OperatedMember, term: number, state: PrimaryAssignment["state"]) =>
    archive.publish({ primary: { term, state, name, url, isSwitchover: true } });
  const complete = async (successor = one) => {
    const { role } = await serves(zero, "replica");
    await successor.until("to have caught up", (status) => status.role?.journalBytes === role?.journalBytes);
    await assign(successor, 1, "Starting");
    await serves(successor, "primary");
    await assign(successor, 1, "Active");
  };
  const release = () => assign(zero, 0, "Released");
  return { archive, zero, one, two, atZero, atOne, release, complete };
}

async function* pausing({ bytes }: SampleFile, until: Promise<unknown>): AsyncGenerator<Uint8Array> {
  yield bytes.subarray(0, 100);
  await until;
  yield bytes.subarray(100);
}

const isReceiving = ({ place }: OperatedMember) =>
  waitUntil("the upload to begin", async () => (await incoming(place.dataDir)).length > 0, SOON);

async function askForStop({ client }: OperatedMember, isPodDeleted: boolean): Promise<unknown> {
  const request = { method: "POST", headers: { "content-type": "application/json" } } as const;
  return (await client.call(ADMIN_PATHS.stopNotice, { ...request, body: JSON.stringify({ isPodDeleted }) })).json;
}

test("a long upload ends and pauses no other, every read is answered, and the former primary then exits", async () => {
  const { zero, one, two, atZero, atOne, release, complete } = await startPair();
  const atTwo = await two.start();
  await atTwo.searchable(first.sha256);
  const [long, during, after] = [file("long"), file("during"), file("after")];
  const stopReading = keepReading([one, two].map(({ webUrl }) => `${webUrl}/search?q=${first.word}`));
  const resumed = Promise.withResolvers<void>();
  const uploading = atZero.upload(pausing(long, resumed.promise));
  await isReceiving(zero);
  await release();
  const exited = zero.place.process.stop();
  await delay(5_000);
  expect((await atTwo.upload(during.bytes)).status).toBe(201);
  resumed.resolve();
  expect((await uploading).status).toBe(201);

  await serves(zero, "replica");
  const forwarded = Promise.all([atZero, atOne, atTwo].map((at) => at.send("GET", PRIMARY_READ)));
  expect((await atTwo.upload(after.bytes)).status).toBe(503);
  await complete();
  expect((await forwarded).map(({ status }) => status)).toEqual([200, 200, 200]);
  expect(await exited).toBe(0);
  expect(zero.place.process.log()).not.toContain("switchover is not complete");
  expect((await atTwo.upload(after.bytes)).status).toBe(201);
  expect(await atOne.hashes()).toEqual([after, long, during, first].map(({ sha256 }) => sha256));
  expect((await stopReading()).failures).toEqual([]);
});

test("an upload that outlasts the wait is not acknowledged, and does not prevent the switchover", {
  tags: "system",
}, async () => {
  const { zero, atZero, atOne, release, complete } = await startPair();
  const { bytes } = sampleFile({ name: "endless", pages: 1, padding: crypto.getRandomValues(new Uint8Array(65_000)) });
  async function* endless(): AsyncGenerator<Uint8Array> {
    for (;;) yield await delay(1_000, bytes);
  }
  const uploading = atZero.upload(endless()).catch(() => "cut off");
  await isReceiving(zero);
  await release();
  const exited = zero.place.process.stop();
  await complete();
  expect([await uploading, await exited]).toEqual(["cut off", 0]);
  expect(zero.place.process.log()).not.toContain("switchover is not complete");
  expect(await atOne.hashes()).toEqual([first.sha256]);
});

test("a primary with a successor tells the operator and waits for it, and one without does not", {
  tags: "system",
}, async () => {
  const { archive, zero, one, release, complete } = await startPair();
  expect(await zero.place.process.stop()).toBe(0);
  expect(zero.place.process.log()).not.toContain("switchover");

  const fencing = { choice: 1, successor: { name: one.name, url: one.url } };
  await archive.publish({ primary: { term: 0, state: "Active", name: zero.name, url: zero.url, fencing } });
  await zero.start();
  expect(await zero.place.process.stop()).toBe(0);
  expect(zero.place.process.log()).not.toContain("switchover is not complete");

  await zero.start();
  const notice = askForStop(zero, false);
  expect(await Promise.race([notice, delay(500, "no response")])).toBe("no response");
  const exited = zero.place.process.stop();
  expect(await notice).toEqual({ isStopping: true });
  await zero.until("to serve on", ({ phase, role }) => phase === "Serving" && role?.isStopping === true);
  await release();
  await complete();
  expect(await exited).toBe(0);
});

test.each([
  ["is cut off, because the machine may be shutting down", false, "cut off"],
  ["may end if the pod is being deleted", true, 201],
])("without a switchover, a long upload %s", { tags: "system" }, async (_case, isPodDeleted, outcome) => {
  const { archive, zero, one, atZero } = await startPair();
  const fencing = { choice: 1, successor: { name: one.name, url: one.url } };
  await archive.publish({ primary: { term: 0, state: "Active", name: zero.name, url: zero.url, fencing } });
  const resumed = Promise.withResolvers<void>();
  const uploading = atZero.upload(pausing(file("long"), resumed.promise)).then(
    ({ status }) => status,
    () => "cut off",
  );
  await isReceiving(zero);
  const exited = zero.place.process.stop();
  await askForStop(zero, isPodDeleted);
  await Promise.race([exited, delay(15_000)]);
  resumed.resolve();
  expect([await uploading, await exited]).toEqual([outcome, 0]);
});

test("if the operator fails midway, reads stop waiting, the primary exits, and its next process completes the switchover", {
  tags: "system",
}, async () => {
  const { zero, atOne, release, complete } = await startPair();
  await release();
  const exited = zero.place.process.stop();
  await serves(zero, "replica");
  expect((await atOne.send("GET", PRIMARY_READ)).status).toBe(503);
  expect(await exited).toBe(0);
  expect(zero.place.process.log()).toContain("switchover is not complete");
  await zero.start();
  await complete();
  expect((await atOne.upload(file("later").bytes)).status).toBe(201);
});

test("a primary that gets its role back, because its successor was evicted too, exits with it", {
  tags: "system",
}, async () => {
  const { zero, one, release, complete } = await startPair();
  await release();
  const exited = Promise.all([zero, one].map(({ place }) => place.process.stop()));
  await complete(zero);
  expect(await exited).toEqual([0, 0]);
  for (const { place } of [zero, one]) expect(place.process.log()).not.toContain("switchover is not complete");
});
