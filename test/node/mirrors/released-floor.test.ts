/**
 * The last program below the floor, as the partner of an archive that is upgraded first.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type CampaignWebsite, DeclaredCampaign, startSites } from "../../testkit/federation/campaign-archives.ts";
import { formGroup, GROUP, joinGroup } from "../../testkit/federation/group-archives.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { mirrored, sample, untilStored } from "./recovery-steps.ts";

const SLOW = { timeout: 600_000 };

async function startOld(cleanUp: AsyncDisposableStack, commit = "8c160acfa") {
  const program = await releasedProgram(commit);
  return MirrorArchive.startAll(cleanUp, killable("current", program), killable("old", program));
}

const untilCopies = (at: MirrorArchive, collection: string, members: object) =>
  at.until(`the copies of ${collection}`, async () => {
    const map = await at.place.ask("copies-show", { collection });
    expect(map, JSON.stringify(map)).toMatchObject(members);
    return true;
  });

const hasProblem = async ({ place }: MirrorArchive): Promise<boolean> =>
  (await place.ask("status", {})).problems.some(({ code }) => code === "holder-too-old");

test("a holder is closed, still gets takedowns, and counts again after its upgrade", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { current, old } = await startOld(cleanUp);
  const [kept, libel, later] = [sample("kept"), sample("libel"), sample("later")];
  await mirrored(current, old, "town", kept, libel);
  await current.saveCollection("town", { custodian: old.id, access: "Public" });

  await current.upgrade();
  await old.untilShown("town", kept.urls[0], false);
  await current.untilHolder("town", old, { state: "closed" });
  await untilCopies(current, "town", { summary: { fewestCopies: 1, holders: 1 }, holders: [{}, { state: "too-old" }] });
  expect(await hasProblem(current)).toBe(true);

  await current.upload("town", later);
  await current.api.withdraw(libel.sha256, "town");
  await old.consent("town", await old.untilPending("town", { kind: "deletions", files: 1 }));
  await old.until("the file to be erased", async () => !(await old.stores(libel)));
  await old.untilMirror("town", { state: "Refused", reason: "revoked" });
  // The record with the takedown also signs the later file, which is public. The holder may copy it before it is closed again.
  expect([await old.shows("town", kept.urls[0]), await old.shows("town", later.urls[0])]).toEqual([false, false]);
  expect(await old.stores(kept)).toBe(true);

  await old.upgrade();
  await old.consent("town", await old.untilPending("town", { kind: "opening" }));
  await old.untilShown("town", later.urls[0]);
  expect([await old.shows("town", kept.urls[0]), await old.shows("town", libel.urls[0])]).toEqual([true, false]);
  await untilCopies(current, "town", { summary: { fewestCopies: 2 } });
  expect(await hasProblem(current)).toBe(false);
});

test("a holder of the first release with mirrors is closed too, and still gets takedowns", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { current, old } = await startOld(cleanUp, "9619e632");
  const [kept, libel] = [sample("kept"), sample("libel")];
  await current.place.ask("collection-add", { name: "town", access: "Public" });
  for (const file of [kept, libel]) await current.upload("town", file);
  await old.addMirror("town", current);
  for (const file of [kept, libel]) await old.untilShown("town", file.urls[0]);

  await current.upgrade();
  await old.untilShown("town", kept.urls[0], false);
  await current.api.withdraw(libel.sha256, "town");
  await old.consent("town", await old.untilPending("town", { kind: "deletions", files: 1 }));
  await old.until("the file to be erased", async () => !(await old.stores(libel)));
  await old.untilMirror("town", { state: "Refused", message: expect.stringContaining("no longer lets") });
  expect([await old.shows("town", kept.urls[0]), await old.stores(kept)]).toEqual([false, true]);
});

test("a mirror of such an owner goes on, and no new role begins on either side", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { current, old } = await startOld(cleanUp);
  const file = sampleFile({ name: "theirs", pages: 2 });
  await mirrored(old, current, "theirs", file);
  await current.upgrade();
  await old.place.ask("withdraw-page", { collection: "theirs", address: file.urls[0] ?? "", reason: "asked" });
  await current.untilShown("theirs", file.urls[0], false);
  expect(await current.shows("theirs", file.urls[1])).toBe(true);

  await current.place.ask("collection-add", { name: "ours", access: "Public" });
  await expect(current.addMirror("new", old, { collection: "default" })).rejects.toThrow("upgrade");
  await expect(current.place.ask("collection-admit", { name: "ours", peer: old.id })).rejects.toThrow("upgrade");
  const custody = { name: "ours", access: "Public", custodians: [old.id] } as const;
  await expect(current.place.ask("collection-save", custody)).rejects.toThrow("too old");
  await expect(old.addMirror("ours", current)).rejects.toThrow();
  await old.configure({ mirrors: [{ name: "ours", peer: current.id, collection: "ours" }] });
  await old.untilMirror("ours", { state: "Waiting", message: expect.stringContaining("426") });
  expect((await current.place.ask("collection-holders", { name: "ours" })).holders).toEqual([]);

  for (const [name, coordinator, newcomer] of [
    ["ours", current, old],
    ["theirs", old, current],
  ] as const) {
    await coordinator.place.ask("group-create", { name, space: 2 ** 30 });
    await expect(joinGroup(newcomer, coordinator, { name })).rejects.toThrow("upgrade");
  }
});

test("a group places its copy elsewhere, and a campaign goes on without it", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram("8c160acfa");
  const { current, old, spare } = await MirrorArchive.startAll(
    cleanUp,
    killable("current", program),
    killable("old", program),
    "spare",
  );
  await formGroup([current, old]);
  const file = sample("diary");
  await current.place.ask("collection-save", {
    name: "diaries",
    access: "Public",
    group: GROUP,
    copies: { minCopies: 2 },
  });
  await current.upload("diaries", file);
  await untilStored(old, file);
  const [site] = (await startSites(cleanUp, 1)) as [CampaignWebsite];
  const campaign = new DeclaredCampaign(current);
  await campaign.declare({ seeds: [site.seed], campaign: { capacity: 0, invite: [old.id] } });
  await campaign.join(old);
  await campaign.until([current, old], { done: 1 }, { state: "complete" });

  await current.upgrade();
  await joinGroup(spare, current);
  await untilStored(spare, file);
  const endedAt = async (archive: MirrorArchive) =>
    (await archive.place.ask("campaign-show", { name: campaign.name })).ended;
  await old.until("the end of its part", async () => (await endedAt(old)) === "uninvited");

  await old.upgrade();
  await old.until("its invitation", async () => (await endedAt(old)) === undefined);
});
