/**
 * What an archive has signed with a wrong clock reaches its peers once the clock is corrected.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { DeclaredCampaign, startSites } from "../../testkit/federation/campaign-archives.ts";
import { formGroup, GROUP, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { mirrored, sample } from "./recovery-steps.ts";

const file = sample("fern");
const [first = "", second = ""] = file.urls;

const restartAt = (archive: MirrorArchive, offset: `${number}d`) =>
  archive.restart(async () => world.setClockOffset(archive.place, offset));

/** @returns the state of the holder */
async function takeDown(owner: MirrorArchive, address: string): Promise<string | undefined> {
  await owner.place.ask("withdraw-page", { collection: "news", address, reason: "court order" });
  await world.pass("20s");
  return (await owner.place.ask("collection-holders", { name: "news" })).holders[0]?.state;
}

test.each(["10d", "365d", "-10d", "-365d"] as const)("a takedown with a clock that is off by %s", async (offset) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await mirrored(owner, holder, "news", file);
  await restartAt(owner, offset);
  expect(await takeDown(owner, first)).toBe("not-confirmed");
  await restartAt(owner, "0d");
  await holder.untilShown("news", first, false);
  await owner.untilHolder("news", holder, { state: "confirmed" });
  await holder.untilShown("news", second);
});

test.each(["10d", "-10d"] as const)("a clock is off by %s, and corrected without a restart", async (offset) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await mirrored(owner, holder, "news", file);
  world.setClockOffset(owner.place, offset);
  expect(await takeDown(owner, first)).toBe("not-confirmed");
  world.setClockOffset(owner.place, "0d");
  await holder.untilShown("news", first, false);
  await owner.untilHolder("news", holder, { state: "confirmed" });
});

test("a holder that accepted the high version confirms nothing until the owner can exceed it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await mirrored(owner, holder, "news", file);
  for (const archive of [owner, holder]) await restartAt(archive, "10d");
  expect(await takeDown(owner, first)).toBe("confirmed");
  for (const archive of [owner, holder]) await restartAt(archive, "0d");
  expect(await takeDown(owner, second)).toBe("not-confirmed");
  expect(await holder.shows("news", first)).toBe(false);
  await world.skip("9d");
  await holder.untilShown("news", second, false);
  await owner.untilHolder("news", holder, { state: "confirmed" });
});

test.each(["10d", "-10d"] as const)("a member is removed with a clock that is off by %s", async (offset) => {
  await using stack = new AsyncDisposableStack();
  const { founder, member, removed } = await MirrorArchive.startApart(stack, ["founder", "member", "removed"]);
  await formGroup([founder, member, removed], { space: 2 ** 24 });
  await restartAt(founder, offset);
  await founder.place.ask("group-remove-member", { name: GROUP, member: removed.id });
  await restartAt(founder, "0d");
  await untilGroup(removed, { state: "Removed" });
});

test.each(["10d", "-10d"] as const)("a campaign is changed with a clock that is off by %s", async (offset) => {
  await using stack = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(stack, "owner", "partner");
  const campaign = new DeclaredCampaign(owner);
  const { name } = campaign;
  const url = "https://site.invalid/";
  const pending = async () => (await partner.place.ask("campaign-show", { name })).pending;
  await campaign.declare({ seeds: [url], campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner, { acceptChanges: false, capacity: 0 });
  await campaign.untilMembers(partner, [partner], "coordinating");
  await restartAt(owner, offset);
  await campaign.declare({ seeds: [url, "https://other.invalid/"], steps: [{ url, do: [{ click: "#more" }] }] });
  await world.pass("20s");
  await restartAt(owner, "0d");
  const { digest } = await partner.until("the change to arrive", pending);
  await partner.place.ask("campaign-approve", { name, digest });
  expect(await pending()).toBeUndefined();
});

test("a handover that is accepted while the owner's clock is ahead completes after the correction", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, heir } = await MirrorArchive.startApart(stack, ["owner", "heir"]);
  await formGroup([heir, owner], { space: 2 ** 24 });
  await owner.place.ask("collection-add", { name: "news", access: "Public" });
  await owner.upload("news", file);
  await owner.place.ask("collection-set", { name: "news", fields: { group: GROUP, minCopies: "2" } });
  await owner.place.ask("group-hand-over", { name: GROUP, collection: "news", member: heir.id });
  const mirror = `news-${owner.id.slice(0, 8)}`;
  await untilGroup(heir, { handovers: [{ local: mirror, state: "offered" }] });
  await heir.place.ask("group-accept", { name: GROUP, mirror });
  world.setClockOffset(owner.place, "10d");
  await world.pass("20s");
  world.setClockOffset(owner.place, "0d");
  await world.pass("11m");
  await untilGroup(heir, { handovers: [], collections: [{ collection: "news", owner: heir.id }] });
});

test("a high version of a list that a member has accepted does not undo a later removal", async () => {
  await using stack = new AsyncDisposableStack();
  const all = await MirrorArchive.startApart(stack, ["founder", "ahead", "member", "early", "late"]);
  const { founder, ahead, member, early, late } = all;
  const remove = ({ id }: MirrorArchive) => founder.place.ask("group-remove-member", { name: GROUP, member: id });
  const listsLate = async ({ place }: MirrorArchive) =>
    (await place.ask("group-show", { name: GROUP })).members.some((one) => one.nodeId === late.id && !one.departure);
  await formGroup([founder, ahead, member, early, late], { space: 2 ** 24 });
  for (const archive of [founder, ahead]) await restartAt(archive, "10d");
  await remove(early);
  await untilMember(ahead, early, { departure: "removed" });
  for (const archive of [founder, ahead]) await restartAt(archive, "0d");
  await untilGroup(early, { state: "Removed" });
  await remove(late);
  await untilMember(member, late, { departure: "removed" });
  await founder.restart(async () => {
    await world.skip("8d");
    await world.pass("3m");
    expect(await listsLate(member)).toBe(false);
  });
  await untilMember(ahead, late, { departure: "removed" });
  expect([await listsLate(founder), await listsLate(member)]).toEqual([false, false]);
});

test("a coordinator whose clock is ahead keeps its role, because it could not sign the list again", async () => {
  await using stack = new AsyncDisposableStack();
  const { founder, heir } = await MirrorArchive.startApart(stack, ["founder", "heir"]);
  await formGroup([founder, heir], { space: 2 ** 24 });
  const handOver = () => founder.place.ask("group-coordinator", { name: GROUP, member: heir.id });
  world.setClockOffset(founder.place, "10d");
  await expect(handOver()).rejects.toThrow("correct the clock");
  await founder.restart();
  await expect(handOver()).rejects.toThrow("correct the clock");
  await restartAt(founder, "0d");
  await handOver();
  await untilGroup(heir, { coordinator: heir.id });
});

test("a rollback undoes no takedown whose version is still ahead", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await mirrored(owner, holder, "news", file);
  const rollBack = await owner.snapshot();
  await restartAt(owner, "1d");
  await restartAt(holder, "1d");
  expect(await takeDown(owner, first)).toBe("confirmed");
  for (const archive of [owner, holder]) await restartAt(archive, "0d");
  await rollBack();
  await world.pass("20s");
  await owner.restart();
  await owner.untilHolder("news", holder, { state: "confirmed" });
  expect([await owner.shows("news", first), await owner.shows("news", second)]).toEqual([false, true]);
});

test("the owner of a campaign reports its copies after its clock is set back", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, partner } = await MirrorArchive.startAll(stack, "owner", "partner");
  const seeds = (await startSites(stack, 2)).map(({ seed }) => seed);
  const campaign = new DeclaredCampaign(owner);
  await campaign.declare({ seeds: seeds.slice(0, 1), campaign: { invite: [partner.id], capacity: 0 } });
  await campaign.join(partner);
  await campaign.until([owner], { done: 1 });
  world.setClockOffset(owner.place, "1d");
  await owner.upload("default", file);
  await world.pass("1s");
  world.setClockOffset(owner.place, "0d");
  await campaign.declare({ seeds });
  await campaign.until([owner], { done: 2 });
});
