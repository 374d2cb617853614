/** Damage in the journals of a primary and its read replica. The tests build on each other. */
import { rm } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { type NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedArchive, type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { world } from "../../testkit/simulation/world.ts";
import { damageJournal, journalIn, overwriteJournal } from "../../testkit/volumes/damaged-journal.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 120_000 };
const TAKEDOWN = 'withdrawn-page","key"';
const { bytes, urls } = sampleFile({ name: "fern", pages: 6 });
let archive: OperatedArchive;
let zero: OperatedMember;
let one: OperatedMember;
let atOne: NodeArchive;

const hide = (page: number) =>
  zero.place.ask("withdraw-page", { collection: "default", address: urls[page]!, reason: "court order" });

async function expectIntactCopies(hiddenPage: number): Promise<void> {
  await waitUntil("equal journals", async () => (await journalIn(zero.place)).equals(await journalIn(one.place)), SOON);
  await world.pass("10s");
  expect(await atOne.cdx(urls[hiddenPage]!)).toEqual([]);
  expect(await atOne.cdx(urls[5]!)).toHaveLength(1);
  for (const { place } of [zero, one])
    expect(await runCommandInProcess("verify", "--data", place.dataDir)).toMatchObject({ exitCode: 0 });
}

async function review({ place }: OperatedMember): Promise<void> {
  const { damage } = await place.ask("journal-repair", {});
  expect(await place.ask("journal-accept", { id: damage!.id })).toMatchObject({ restated: 1 });
}

beforeAll(async () => {
  archive = await operatedArchive(2);
  [zero, one] = archive.members as [OperatedMember, OperatedMember];
  [, atOne] = await Promise.all([zero.start(), one.start()]);
  await atOne.upload(bytes);
  await hide(0);
  await expectIntactCopies(0);
});
afterAll(() => archive[Symbol.asyncDispose]());

test.each([
  ["primary", 1],
  ["replica", 2],
])("a new restriction is replicated after damage at the end of the %s's journal", async (role, page) => {
  await damageJournal((role === "primary" ? zero : one).place, TAKEDOWN);
  await hide(page);
  await expectIntactCopies(page);
  expect(String(await journalIn(one.place))).not.toContain("###");
});

test("a replica does not copy a damaged line, and serves no readers until it is reviewed", async () => {
  await one.place.kill();
  await hide(3);
  await damageJournal(zero.place, TAKEDOWN);
  const starting = one.start();
  await world.pass("30s");
  await one.until("to be closed", (status) => JSON.stringify(status).includes("replica-outdated"));
  expect(String(await journalIn(one.place))).not.toContain("###");
  await review(zero);
  atOne = await starting;
  await expectIntactCopies(3);
});

test("journal repair in a replica's pod also repairs the replica's journal", async () => {
  await damageJournal(one.place, TAKEDOWN);
  await one.place.ask("journal-repair", {});
  expect(await journalIn(one.place)).toEqual(await journalIn(zero.place));
});

test("a primary that has lost its volume waits until the replica's damaged lines are reviewed", async () => {
  await zero.place.kill();
  await rm(zero.place.dataDir, { recursive: true });
  await overwriteJournal(one.place, 0, Buffer.from("###"));
  await damageJournal(one.place, TAKEDOWN);
  const starting = zero.start();
  await world.pass("30s");
  await zero.until("to name the step", (status) => JSON.stringify(status).includes("journal repair in its pod"));
  const { damage } = await one.place.ask("journal-repair", {});
  await one.place.ask("journal-accept", { id: damage!.id });
  expect(await (await starting).cdx(urls[3]!)).toEqual([]);
  await expectIntactCopies(3);
});

test("a former primary hands over a damaged takedown after a review, and its rewound journal is intact", async () => {
  await one.place.kill();
  await hide(4);
  await zero.place.kill();
  await damageJournal(zero.place, TAKEDOWN);
  atOne = await one.start();
  const primary = { term: 1, name: one.name, url: one.url };
  await archive.publish({ primary: { ...primary, state: "Starting" } });
  await one.until("to be promoted", ({ member, phase }) => member === "primary" && phase === "Serving");
  await archive.publish({ primary: { ...primary, state: "Active" } });
  await atOne.upload(sampleFile({ name: "later", pages: 1 }).bytes);
  const starting = zero.start();
  await world.pass("10s");
  await review(zero);
  await starting;
  await expectIntactCopies(4);
});
