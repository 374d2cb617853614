/**
 * How members find each other when addresses are filtered or change, and after a failover.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { documentDigest } from "../../../node/src/contract/documents/sequenced-documents.ts";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { peersOf, sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { GROUP, joinGroup, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import type { TestNode } from "../../testkit/nodes/test-node.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const name = GROUP;
const space = 2 ** 30;

test("listed addresses pass the filter, a relay joins members that it has not approved, and a new address is listed", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { hub } = await MirrorArchive.startApart(cleanUp, ["hub"]);
  const folder = cleanUp.use(await tempDir("moving")).path;
  const [one, other] = [cleanUp.use(await startTestNode()), cleanUp.use(await startTestNode({ dataDir: folder }))];
  await hub.place.ask("relay-on", {});
  await hub.place.ask("group-create", { name, space });
  for (const { dataDir, nodeId } of [one, other]) {
    const { text: invitation } = await hub.place.ask("group-invite", { name });
    await sendNodeCommand(dataDir, "group-join", { invitation, space, approve: [] });
    await hub.place.ask("group-unapprove", { name, member: nodeId });
  }
  const rowOf = async (at: TestNode, { nodeId }: TestNode) =>
    (await peersOf(at)).find(({ node_id }) => node_id === nodeId);
  // Without the filter, the route would be direct.
  await hub.until("the relay", async () => (await rowOf(one, other))?.route === "relay");

  await other.stop();
  const moved = cleanUp.use(await startTestNode({ dataDir: folder }));
  await hub.until("the new address", async () => {
    const { members } = await sendNodeCommand(one.dataDir, "group-show", { name });
    return members
      .find(({ nodeId }) => nodeId === moved.nodeId)
      ?.addresses[0]?.includes(`:${new URL(moved.url).port}/`);
  });
});

test("a promoted replica has the members and the approvals, and goes on coordinating", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { member, later } = await MirrorArchive.startApart(cleanUp, ["member", "later"]);
  const archive = cleanUp.use(await operatedArchive(2));
  const [zero, one] = archive.members;
  if (zero === undefined || one === undefined) throw new Error("two members are expected");
  await archive.publish({});
  await Promise.all([zero.start(), one.start()]);
  const endpoints = [federationUrl(member.node.url) ?? ""];
  await one.place.ask("group-save", { name, space, members: [{ nodeID: member.id, endpoints }] });
  const joins = { nodeID: one.place.node.nodeId, endpoints: [federationUrl(one.url) ?? ""], group: name };
  await member.place.ask("group-save", { name, space, joins });
  await untilGroup(member, { state: "Member" });
  await one.place.ask("group-unapprove", { name, member: member.id });
  await one.place.end();
  await one.start();
  await zero.place.kill();
  await archive.publish({ primary: { term: 1, state: "Active", name: one.name, url: one.url } });
  const { text: invitation } = await member.until("the promotion", () => one.place.ask("group-invite", { name }));
  await later.place.ask("group-join", { invitation, space });
  await untilMember(member, later, { isApproved: false });
  const { members } = await one.place.ask("group-show", { name });
  const approvals = Object.fromEntries(members.map(({ nodeId, isApproved }) => [nodeId, isApproved]));
  expect(approvals).toMatchObject({ [member.id]: false, [later.id]: true });
});

test("where the entries of users are forbidden, so are their groups, but not declared ones", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { founder, managed } = await MirrorArchive.startApart(cleanUp, ["founder", "managed"]);
  await founder.place.ask("group-create", { name, space });
  await joinGroup(managed, founder);
  await managed.place.addPeer(founder.place);
  const trust = {
    node: "managed",
    mode: "Private",
    require: "Key",
    entries: [],
    revoked: [],
    userEntries: "Forbidden",
  };
  const issue = { sequence: 100, issuedAt: "2026-01-01T00:00:00Z", digest: documentDigest(trust) };
  await managed.restart(() =>
    writeFile(join(managed.place.dataDir, "trust.json"), JSON.stringify({ ...trust, ...issue })),
  );
  expect(await managed.place.ask("group-list", {})).toEqual([]);
  expect((await managed.place.ask("peer-list", {})).filter(({ admission }) => admission === "approved")).toEqual([]);
  await expect(managed.place.ask("group-create", { name: "other", space })).rejects.toThrow("managed externally");
  const joins = { nodeID: founder.id, endpoints: [federationUrl(founder.node.url)], group: name };
  await managed.configure({ groups: [{ name, space, joins }] });
  await untilGroup(managed, { state: "Member" });
  await untilMember(managed, founder, { isApproved: true, health: "connected" });
});
