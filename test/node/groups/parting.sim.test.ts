/**
 * What stays protected when members block each other, lose an approval or leave.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import {
  formGroup,
  GROUP,
  joinGroup,
  untilGroup,
  untilMember,
  untilNoMember,
} from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { scriptedPeer } from "../../testkit/federation/scripted-peer.ts";
import { world } from "../../testkit/simulation/world.ts";

const name = GROUP;
const SLOW = { timeout: 180_000 };
const file = sampleFile({ name: "first", pages: 2 });

async function place(owner: MirrorArchive, holder: MirrorArchive, access: "Public" | "Private"): Promise<string> {
  await owner.place.ask("collection-add", { name: "news", access });
  await owner.upload("news", file);
  await owner.place.command("collection", "set", "news", "--group", GROUP, "--min-copies", "2");
  await holder.until("the copy", () => holder.stores(file));
  return `news-${owner.id.slice(0, 8)}`;
}

test(
  "the copy of an owner that has left is closed until they are peers, and neither waits for the other's approval",
  SLOW,
  async () => {
    await using cleanUp = new AsyncDisposableStack();
    const { holder, owner } = await MirrorArchive.startApart(cleanUp, ["holder", "owner"]);
    await formGroup([holder, owner]);
    const local = await place(owner, holder, "Public");
    await owner.place.ask("group-leave", { name, collections: "Keep" });
    await untilNoMember(holder, owner);
    await untilGroup(owner, { members: [{ isSelf: true }] });
    await world.pass("10s");
    for (const archive of [holder, owner]) expect(await archive.place.ask("peer-list", {})).toEqual([]);
    await holder.untilShown(local, file.urls[0], false);
    expect(await holder.stores(file)).toBe(true);

    await owner.place.addPeer(holder.place);
    await holder.place.addPeer(owner.place);
    await holder.untilShown(local, file.urls[0]);
    await owner.place.ask("withdraw-page", { collection: "news", address: file.urls[0] ?? "", reason: "a request" });
    await holder.untilShown(local, file.urls[0], false);
  },
);

test("a holder that removes the group closes the copies of an owner that it cannot reach", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder } = await MirrorArchive.startApart(cleanUp, ["holder"]);
  const { owner } = await MirrorArchive.startApart(cleanUp, ["owner"], ["--advertise", "none"]);
  await formGroup([holder, owner]);
  const local = await place(owner, holder, "Public");
  const [first = ""] = file.urls;
  await owner.upload("default", file);
  await holder.addMirror("by-hand", owner, { collection: "default" });
  for (const mirror of [local, "by-hand"]) await holder.untilShown(mirror, first);
  await owner.untilHolder("news", holder, { state: "confirmed" });

  await holder.place.ask("group-remove", { name });
  for (const mirror of [local, "by-hand"]) await holder.untilShown(mirror, first, false);
  await holder.restart();
  await owner.place.ask("withdraw-page", { collection: "news", address: first, reason: "a request" });
  await owner.untilHolder("news", holder, { state: "not-confirmed" });
  await holder.untilMirror(local, { message: expect.stringContaining("kept and hidden") });
  expect([await holder.shows(local, first), await holder.stores(file)]).toEqual([false, true]);
});

test("a mirror that moves from a member to another owner no longer depends on ties to its owner", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, owner, other } = await MirrorArchive.startApart(cleanUp, ["holder", "owner", "other"]);
  await formGroup([holder, owner]);
  for (const archive of [owner, other]) await archive.upload("default", file);
  await holder.addMirror("moved", owner, { collection: "default" });
  await holder.untilShown("moved", file.urls[0]);
  await holder.place.ask("mirror-remove", { name: "moved", files: "keep" });
  await holder.place.addPeer(other.place);
  await other.place.addPeer(holder.place);
  await holder.addMirror("moved", other, { collection: "default", takeOver: true });
  await other.untilHolder("default", holder, { state: "confirmed" });

  await holder.place.ask("peer-remove", { nodeId: other.id });
  await holder.place.ask("mirror-remove", { name: "moved", files: "keep" });
  expect(await holder.shows("moved", file.urls[0])).toBe(true);
});

test("a holder without its cache of peers gets the notice of an owner that has removed the group", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, owner } = await MirrorArchive.startApart(cleanUp, ["holder", "owner"]);
  await formGroup([holder, owner]);
  await holder.place.ask("group-unapprove", { name, member: owner.id });
  const local = await place(owner, holder, "Public");
  await holder.untilShown(local, file.urls[0]);
  await holder.restart(async () => {
    await rm(dataFiles(holder.place.dataDir).peers, { force: true });
    await owner.place.ask("group-remove", { name });
    await owner.saveCollection("news", { access: "Private" });
  });
  await holder.untilShown(local, file.urls[0], false);
});

test("a holder that blocks the owner does not name its private collection to other members", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, owner } = await MirrorArchive.startApart(cleanUp, ["holder", "owner"]);
  const other = cleanUp.use(await scriptedPeer());
  await formGroup([holder, owner]);
  await place(owner, holder, "Private");
  const { id } = await holder.place.ask("group-save", { name, space: 2 ** 30, members: [{ nodeID: other.nodeId }] });
  await untilMember(holder, { id: other.nodeId }, {});
  await holder.place.ask("peer-block", { nodeId: owner.id });
  const { body, connection } = await other.handshake(holder.node.url, holder.id);
  cleanUp.use(connection);
  const headers = { authorization: `ASFP ${(body["session"] as { token: string }).token}` };
  const status = async () => (await connection.get(`/groups/status?id=${id}`, headers)).text;
  await holder.until("the release", async () => (await status()).includes("released"));
  expect(await status()).not.toContain("news");
});

test("custody ends with the approval, although the owner was removed and shares another group", SLOW, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder, owner } = await MirrorArchive.startApart(cleanUp, ["holder", "owner"]);
  for (const group of [GROUP, "city"]) await formGroup([holder, owner], { name: group });
  await place(owner, holder, "Private");
  await owner.untilHolder("news", holder, { role: "custodian" });
  await holder.place.ask("group-remove-member", { name, member: owner.id });
  await untilGroup(owner, { state: "Removed" });
  await owner.place.ask("group-unapprove", { name, member: holder.id });
  await owner.untilHolder("news", holder, { role: expect.not.stringMatching("custodian") as "holder" });
});

test("a trusted peer cannot be deselected, because it would be approved all the same", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { founder, partner } = await MirrorArchive.startApart(cleanUp, ["founder", "partner"]);
  await founder.place.ask("group-create", { name, space: 0 });
  await partner.place.addPeer(founder.place);
  await expect(joinGroup(partner, founder, { approve: [] })).rejects.toThrow("its entry as a peer");
  await untilGroup(founder, { members: [{ isSelf: true }] });
});
