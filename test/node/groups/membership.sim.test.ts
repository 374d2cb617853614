/** The life of a group's list among real archives. The tests build on each other. */
import { rm } from "node:fs/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { formatInvitation } from "../../../node/src/contract/identity/invitation.ts";
import { readInvitation } from "../../../node/src/federation/invitations/errors.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { GROUP, joinGroup, untilGroup, untilMember, untilNoMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const name = GROUP;
const space = 2 ** 30;
const cleanUp = new AsyncDisposableStack();
let a: MirrorArchive;
let b: MirrorArchive;
let c: MirrorArchive;
let d: MirrorArchive;
beforeAll(async () => {
  ({ a, b, c, d } = await MirrorArchive.startApart(cleanUp, ["a", "b", "c", "d"]));
});
afterAll(() => cleanUp.disposeAsync());

const admissionOf = async (at: MirrorArchive, { id }: MirrorArchive) =>
  (await at.place.ask("peer-list", {})).find(({ node_id }) => node_id === id);

test("an invitation is only for what it was made for, and inspecting it uses nothing up", async () => {
  await a.place.ask("group-create", { name, space });
  const { text: invitation } = await a.place.ask("group-invite", { name });
  await expect(b.place.ask("peer-accept", { text: invitation })).rejects.toThrow("group join");
  const { text: ofPeer } = await a.place.ask("peer-invite", {});
  await expect(b.place.ask("group-join", { invitation: ofPeer, space })).rejects.toThrow("peer accept");
  // A release without groups ignores that member of the invitation.
  const { group: _group, ...asReleased } = readInvitation(invitation);
  await expect(b.place.ask("peer-accept", { text: formatInvitation(asReleased) })).rejects.toThrow("refuses");
  const inspected = await b.place.ask("group-inspect", { invitation });
  expect(inspected).toMatchObject({ suggestedName: name, coordinator: a.id, members: [{ nodeId: a.id }] });
  expect(await a.place.ask("peer-list", {})).toEqual([]);

  for (const _time of [1, 2])
    expect(await b.place.ask("group-join", { invitation, space })).toMatchObject({ name, state: "Member" });
  await expect(c.place.ask("group-join", { invitation, space })).rejects.toThrow("already been used");
  await untilMember(a, b, { isApproved: true, health: "connected" });
  await untilMember(b, a, { isApproved: true, health: "connected", isCoordinator: true });
  await expect(b.place.ask("group-invite", { name })).rejects.toThrow("only the coordinator");
});

test("a later member is searched and searches, and takes one click to be trusted", async () => {
  const [atB, atC] = [sampleFile({ name: "second", pages: 1 }), sampleFile({ name: "third", pages: 1 })];
  await b.upload("default", atB);
  await c.upload("default", atC);
  await joinGroup(c, a, { approve: [a.id] });
  await untilMember(b, c, { isApproved: false, health: "connected" });
  await untilMember(c, b, { isApproved: false, health: "connected" });
  for (const [at, { word, urls }] of [
    [b, atC],
    [c, atB],
  ] as const) {
    await at.until("a hit of the other member", async () =>
      (await at.api.get(`/api/v1/search?q=${word}`)).text.includes(urls[0] ?? ""),
    );
  }
  expect(await admissionOf(b, c)).toMatchObject({ origin: "authored", admission: "pending" });
  await b.place.ask("group-approve", { name, member: c.id });
  expect(await admissionOf(b, c)).toMatchObject({ admission: "approved" });
  await b.place.ask("group-unapprove", { name, member: c.id });
  await b.restart();
  await untilMember(b, c, { isApproved: false, health: "connected" });
});

test("a block and another entry of the peer win", async () => {
  await b.place.ask("peer-block", { nodeId: c.id });
  await untilMember(b, c, { health: "blocked" });
  await expect(b.place.ask("group-approve", { name, member: c.id })).rejects.toThrow("blocked");
  await b.place.ask("peer-unblock", { nodeId: c.id });
  await b.place.addPeer(c.place);
  await untilMember(b, c, { isApproved: true });
  await expect(b.place.ask("group-unapprove", { name, member: c.id })).rejects.toThrow("its entry as a peer");
  await b.place.ask("peer-remove", { nodeId: c.id });
  await untilMember(b, c, { isApproved: false, health: "connected" });
});

test("an approval does not pass to another group", async () => {
  await b.place.ask("group-create", { name: "city", space });
  await joinGroup(c, b, { name: "city" });
  await untilMember(b, c, { isApproved: true }, "city");
  await untilMember(b, c, { isApproved: false });
  for (const archive of [b, c]) await archive.place.ask("group-remove", { name: "city" });
  expect(await admissionOf(b, c)).toMatchObject({ admission: "pending" });
});

test("new keys of a member and of the coordinator reach the list, and approvals follow them", async () => {
  for (const [rotated, at] of [
    [b, a],
    [a, b],
  ] as const) {
    await rotated.restart(() => rotated.place.command("identity", "rotate"));
    await untilMember(at, rotated, { isApproved: true, health: "connected" });
    await untilMember(c, rotated, { isApproved: rotated === a, health: "connected" });
  }
  const { members } = await untilGroup(c, { coordinator: a.id });
  expect(members.map(({ departure }) => departure)).toEqual([undefined, undefined, undefined]);
});

test("a coordinator with an older data folder catches up before it signs", async () => {
  const restore = await a.snapshot();
  await joinGroup(d, a);
  for (const archive of [b, c]) await untilMember(archive, d, { health: "connected" });
  for (const archive of [b, c, d]) await archive.stop();
  await restore();
  await a.restart(() => rm(dataFiles(a.place.dataDir).invitationEpoch));
  await expect(a.place.ask("group-invite", { name })).rejects.toThrow("may be outdated");
  for (const archive of [b, c, d]) await archive.start();
  await a.place.ask("group-set", { name, graceSeconds: 14 * 86_400 });
  const { members } = await untilGroup(d, { graceSeconds: 14 * 86_400, state: "Member" });
  expect(members).toHaveLength(4);
});

test("a member accepts no shorter grace period than it has agreed to", async () => {
  await a.place.ask("group-set", { name, graceSeconds: 3_600 });
  await untilGroup(d, { graceSeconds: 7 * 86_400 });
  await d.place.ask("group-set", { name, graceSeconds: 60 });
  await untilGroup(d, { graceSeconds: 3_600 });
});

test("a removal changes nothing until each administrator confirms it", async () => {
  await b.place.ask("group-approve", { name, member: d.id });
  await expect(b.place.ask("group-remove-member", { name, member: d.id })).rejects.toThrow("only the coordinator");
  await a.place.ask("group-remove-member", { name, member: d.id });
  await untilGroup(d, { state: "Removed" });
  await untilMember(b, d, { departure: "removed", isApproved: true });
  await b.restart();
  await untilMember(b, d, { departure: "removed", isApproved: true });
  for (const archive of [b, c]) {
    await untilMember(archive, d, { departure: "removed" });
    await archive.place.ask("group-remove-member", { name, member: d.id });
    await untilNoMember(archive, d);
    expect((await admissionOf(archive, d))?.admission).not.toBe("approved");
  }
  await joinGroup(d, a);
  await untilMember(b, d, { isApproved: false, health: "connected" });
});

test("a successor of a lost coordinator is accepted by each member, and hands the role on", async () => {
  await expect(b.place.ask("group-coordinator", { name, member: b.id })).rejects.toThrow("responds");
  await a.stop();
  await untilMember(b, a, { health: "away" });
  await expect(c.place.ask("group-coordinator", { name, member: b.id })).rejects.toThrow("has not offered");
  await b.place.ask("group-coordinator", { name, member: b.id });
  await a.start();
  for (const archive of [a, c, d]) {
    await untilGroup(archive, { coordinator: a.id, successors: [b.id] });
    await archive.place.ask("group-coordinator", { name, member: b.id });
  }
  await b.place.ask("group-coordinator", { name, member: c.id });
  for (const archive of [a, b, c, d]) await untilGroup(archive, { coordinator: c.id, successors: [] });
});

test("a coordinator that leaves hands its role over, and is removed without a confirmation", async () => {
  await untilMember(c, a, { health: "connected" });
  await c.place.ask("group-leave", { name, collections: "Keep" });
  for (const archive of [a, b, d]) await untilNoMember(archive, c);
  await untilGroup(b, { coordinator: a.id });
  await untilGroup(c, { state: "Left", members: [{ isSelf: true }] });
  await c.restart();
  await untilGroup(c, { state: "Left" });
  expect((await admissionOf(c, a))?.admission).not.toBe("approved");
});
