/**
 * Mirrors with a read replica, and with an owner of an earlier release.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { NodeArchive, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { plainPeer } from "../../testkit/federation/plain-peer.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";

test("a read replica shows a mirror under the rules in force", { tags: "full" }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, "owner");
  const members = cleanUp.use(await archiveMembers(2));
  const [primary, second] = members.places;
  if (primary === undefined || second === undefined) throw new Error("the archive has two members");
  const { nodeId } = await members.startNewPrimary();
  await primary.addPeer(owner.place);
  await owner.place.addPeer(primary);
  const [kept, withdrawn] = [sampleFile({ name: "kept", pages: 2 }), sampleFile({ name: "withdrawn", pages: 1 })];
  await owner.declare({ name: "news", custodians: [nodeId] });
  await owner.upload("news", kept, withdrawn);
  const ofStranger = { name: "theirs", peer: "a".repeat(64), collection: "news" };
  await expect(primary.ask("mirror-add", ofStranger)).rejects.toThrow("is known here");
  await primary.ask("mirror-add", { name: "theirs", peer: owner.id, collection: "news" });
  const replica = cleanUp.use(new NodeArchive(await second.start()));
  const untilShown = (url = "", lines: number) =>
    owner.until(`${lines} captures of ${url}`, async () => (await replica.cdx(url, "theirs")).length === lines);
  for (const url of [kept.urls[0], withdrawn.urls[0]]) await untilShown(url, 1);

  await owner.api.withdraw(withdrawn.sha256, "news");
  await owner.declare({ name: "news", custodians: [nodeId], exclude: kept.urls.slice(0, 1) });
  for (const url of [kept.urls[0], withdrawn.urls[0]]) await untilShown(url, 0);
  await untilShown(kept.urls[1], 1);
  expect(await second.storedFile(withdrawn.sha256)).toEqual(withdrawn.bytes);
});

test("a plain peer cannot be mirrored, and the message says so", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { holder } = await MirrorArchive.startAll(cleanUp, "holder");
  const plain = cleanUp.use(await plainPeer());
  await addPeer(holder.place, { url: plain.endpoint, nodeId: plain.nodeId });
  const entry = { name: "old", peer: plain.nodeId, collection: "default" };
  const message = "runs a release that cannot be mirrored";
  await expect(holder.place.ask("mirror-add", entry)).rejects.toThrow(message);

  await holder.configure({ mirrors: [entry] });
  await holder.untilMirror("old", { state: "Refused", message: expect.stringContaining(message) });
  // It never had a record, so nothing is left of it.
  await holder.configure({ mirrors: [] });
  await holder.until("the mirror to go", async () => (await holder.place.ask("mirror-list", {})).length === 0);
  await holder.saveCollection("old", { new: "true", access: "Public" });
});
