/** Groups in the configuration file. The tests build on each other. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { federationUrl } from "../../../node/src/contract/identity/federation-url.ts";
import { GROUP, untilGroup, untilMember, untilNoMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const entry = { name: GROUP, space: 2 ** 30 };
const cleanUp = new AsyncDisposableStack();
let founder: MirrorArchive;
let listed: MirrorArchive;
let portless: MirrorArchive;
beforeAll(async () => {
  ({ founder, listed } = await MirrorArchive.startApart(cleanUp, ["founder", "listed"]));
  ({ portless } = await MirrorArchive.startApart(cleanUp, ["portless"], ["--advertise", "none"]));
});
afterAll(() => cleanUp.disposeAsync());

const joins = () => ({ nodeID: founder.id, endpoints: [federationUrl(founder.node.url)], group: GROUP });
const declare = (...members: MirrorArchive[]) =>
  founder.configure({ groups: [{ ...entry, members: members.map(({ id }) => ({ nodeID: id })) }] });

test("an archive joins once the founder declares it", async () => {
  await declare();
  await listed.configure({ groups: [{ ...entry, joins: joins() }] });
  await untilGroup(listed, { state: "Refused" });
  await declare(listed);
  await untilMember(listed, founder, { isApproved: true, health: "connected" });
  await untilMember(founder, listed, { isApproved: true, health: "connected" });
  const removal = founder.place.ask("group-remove-member", { name: GROUP, member: listed.id });
  await expect(removal).rejects.toThrow("remove it there");
});

test("an archive that is no longer declared learns that, although nobody admits it, and can return", async () => {
  await declare();
  await untilNoMember(founder, listed);
  await untilGroup(listed, { state: "Removed" });
  await declare(listed);
  await untilGroup(listed, { state: "Member" });
});

test("an archive without an incoming port joins with a file, and a member that has not approved it reaches it", async () => {
  const invitationFile = join(cleanUp.use(await tempDir("invitation")).path, "invitation");
  await portless.configure({ groups: [{ ...entry, name: "ours", invitationFile }] });
  await untilGroup(portless, { state: "Joining", message: expect.stringContaining("cannot be read") }, "ours");
  await writeFile(invitationFile, (await founder.place.ask("group-invite", { name: GROUP })).text);
  await untilMember(portless, listed, { isApproved: true, health: "connected" }, "ours");
  await untilMember(listed, portless, { isApproved: false, health: "connected", addresses: [] });
  await listed.place.ask("group-approve", { name: GROUP, member: portless.id });
  await portless.stop();
  await untilMember(listed, portless, { health: "away" });
  await portless.start();
  await untilMember(listed, portless, { isApproved: true, health: "connected" });
});

test("an entry confirms the removal of a member", async () => {
  const [gone, members] = ["a".repeat(64), [{ nodeID: listed.id }]];
  const ofGone = async () =>
    (await listed.place.ask("group-show", { name: GROUP })).members.find(({ nodeId }) => nodeId === gone);
  await founder.configure({ groups: [{ ...entry, members: [...members, { nodeID: gone }] }] });
  await expect.poll(ofGone).toBeDefined();
  await founder.configure({ groups: [{ ...entry, members }] });
  await expect.poll(ofGone).toMatchObject({ departure: "removed" });
  await listed.configure({ groups: [{ ...entry, joins: joins(), confirmRemovals: [gone] }] });
  await expect.poll(ofGone).toBeUndefined();
});

test("the lists of a blocked coordinator are ignored", async () => {
  await portless.place.ask("peer-block", { nodeId: founder.id });
  await founder.configure({ groups: [{ ...entry, members: [{ nodeID: listed.id }], graceSeconds: 14 * 86_400 }] });
  await untilGroup(portless, { graceSeconds: 7 * 86_400, message: expect.stringContaining("blocked") }, "ours");
  await portless.place.ask("peer-unblock", { nodeId: founder.id });
  await untilGroup(portless, { graceSeconds: 14 * 86_400 }, "ours");
});

test("a listed archive joins over the connection of a founder without an incoming port", async () => {
  const name = "theirs";
  const members = [{ nodeID: listed.id, endpoints: [federationUrl(listed.node.url)] }];
  const { hidden } = await MirrorArchive.startApart(cleanUp, ["hidden"], ["--advertise", "none"]);
  await hidden.configure({ groups: [{ ...entry, name, members }] });
  await listed.configure({ groups: [{ ...entry, name, joins: { nodeID: hidden.id, group: name } }] });
  await untilMember(listed, hidden, { isApproved: true, health: "connected" }, name);
});
