/**
 * A campaign that invites a group, and what the partners of an archive see after it has changed its key.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import { formGroup, GROUP, joinGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const cleanUp = new AsyncDisposableStack();
let a: MirrorArchive;
let b: MirrorArchive;
let c: MirrorArchive;
beforeAll(async () => {
  ({ a, b, c } = await MirrorArchive.startApart(cleanUp, ["a", "b", "c"]));
  await formGroup([a, b]);
});
afterAll(() => cleanUp.disposeAsync());

test("a campaign invites the approved members of a group, also later ones, and names the others", async () => {
  const name = "rescue";
  const create = (group: string) =>
    b.place.command("campaign", "create", name, "https://example.org/", "--group", group, "--capacity", "0");
  await expect(create("unknown")).rejects.toThrow("no group");
  await create(GROUP);
  const until = (invited: readonly MirrorArchive[], leftOut: readonly MirrorArchive[]) =>
    b.until("the invitations", async () => {
      const { definition, group } = await b.place.ask("campaign-show", { name });
      expect(new Set(definition?.invited)).toEqual(new Set(invited.map(({ id }) => id)));
      expect(group?.leftOut).toEqual(leftOut.map(({ id }) => ({ nodeId: id, reason: "not-approved" })));
      return true;
    });
  await until([a], []);
  await joinGroup(c, a);
  await untilMember(b, c, { isApproved: false, health: "connected" });
  await until([a], [c]);
  expect((await (await b.user()).get(`/campaign?name=${name}`)).text).toContain("not approved here");
  await b.place.ask("group-approve", { name: GROUP, member: c.id });
  await until([a, c], []);
  await c.until("the offer", async () => (await c.place.ask("campaign-offers", { peer: b.id })).offers.length === 1);
  const command = { action: "uninvite" as const, peers: [c.id] };
  await expect(b.place.ask("campaign-change", { name, command })).rejects.toThrow("as a member");
  await b.place.ask("group-unapprove", { name: GROUP, member: c.id });
  await b.restart();
  await until([a], [c]);
  await b.place.ask("campaign-set", { name, options: { group: null } });
  expect(await b.place.ask("campaign-show", { name })).toMatchObject({ definition: { invited: [] } });
  await b.place.ask("campaign-delete", { name });
});

test("partners list an archive once after it has changed its key, also one that was offline", async () => {
  await b.place.addPeer(a.place);
  await b.place.ask("peer-set", { nodeId: a.id, fields: { name: "Town archive" } });
  const formerId = a.id;
  await b.stop();
  await a.restart(() => a.place.command("identity", "rotate"));
  await b.start();
  for (const partner of [b, c]) await untilMember(partner, a, { health: "connected" });
  // Adding it again changes its entry.
  await b.place.addPeer(a.place);
  for (const partner of [b, c]) {
    await partner.until("one row", async () => {
      const rows = (await partner.place.ask("peer-list", {})).filter(({ node_id }) =>
        [formerId, a.id].includes(node_id),
      );
      expect(rows).toMatchObject([{ state: "alive", admission: "approved" }]);
      return true;
    });
    const { problems } = await partner.place.ask("status", {});
    expect(problems.filter(({ code }) => code.startsWith("peer-"))).toEqual([]);
  }
  expect((await (await b.user()).get("/state")).text.split("Town archive</a>")).toHaveLength(2);
});
