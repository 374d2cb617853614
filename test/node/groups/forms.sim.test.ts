/**
 * Administrators set up a group with nothing but the forms that its pages show, and few of them.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { Administrator, PAGE } from "../../testkit/federation/group-administrator.ts";
import { untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

async function startAdministrators(cleanUp: AsyncDisposableStack, count: number) {
  const names = Array.from({ length: count }, (_none, at) => `member${at}`);
  const archives = Object.values(await MirrorArchive.startApart(cleanUp, names));
  const [founder, ...others] = archives.map((archive) => new Administrator(archive));
  if (founder === undefined) throw new Error("no founder");
  await founder.open("/_groups");
  await founder.press("Create group", { name: "heritage", space: "1 GB" });
  return { founder, others };
}

async function keepInGroup(member: Administrator, collection: string, access: string): Promise<void> {
  await member.open(PAGE);
  await member.press("Keep in the group", { collection });
  if (access === "Private") await member.press("Confirm");
}

async function countForms(size: number, collections: readonly string[]): Promise<void> {
  await using cleanUp = new AsyncDisposableStack();
  const { founder, others } = await startAdministrators(cleanUp, size + 1);
  const members = [founder, ...others.slice(0, -1)];
  for (const member of members.slice(1)) await member.join(await founder.invite());
  for (const member of members) await member.approve(members);
  for (const [at, member] of members.entries()) {
    for (const [number, name] of collections.entries()) {
      const access = (at + number) % 3 === 0 ? "Private" : "Public";
      await member.archive.place.ask("collection-add", { name, access });
      await member.archive.upload(name, sampleFile({ name: `${name}${at}`, pages: 1 }));
      await keepInGroup(member, name, access);
    }
  }
  const safe = `All ${size * collections.length} collections have their copies.`;
  for (const member of members) await member.archive.until(safe, async () => (await member.open(PAGE)).includes(safe));
  const lists = await Promise.all(members.map((member) => member.open("/mirrors")));
  expect(lists.join("").match(/managed by the group/g)).toHaveLength(2 * size * collections.length);
  founder.forms -= size - 1;
  expect(Math.max(...members.map(({ forms }) => forms))).toBeLessThanOrEqual(8);

  const all = [founder, ...others];
  const invitation = await founder.invite();
  for (const member of all) member.forms = 0;
  await all.at(-1)?.join(invitation);
  for (const member of all) await member.approve(all);
  expect(all.map(({ forms }) => forms)).toEqual([0, ...members.slice(1).map(() => 1), 2]);
}

test("three members need few forms, and a fourth two", { timeout: 240_000 }, () => countForms(3, ["news"]));

test(
  "twelve members with three collections need at most 8 forms each, and member 13 two",
  { tags: "full", timeout: 900_000 },
  () => countForms(12, ["news", "minutes", "blogs"]),
);

test("a member decides on a newcomer, which changes its space and leaves", { timeout: 240_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { founder, others } = await startAdministrators(cleanUp, 3);
  const [member, newcomer] = others as [Administrator, Administrator];
  await member.open("/_groups");
  expect(await member.press("Continue", { invitation: "hello" }, 400)).toContain("This is not an invitation");
  await member.press("Continue", { invitation: await founder.invite() });
  expect(await member.press("Join group", { space: "500" }, 400)).toContain("Write the space as a size");
  await member.press("Join group", { space: "1,5 GB" });
  await untilGroup(member.archive, { members: [{ space: 1_500_000_000 }, { isApproved: true }] });

  const run = async ({ archive }: Administrator, ...words: string[]) =>
    (await runCommandInProcess("group", ...words, "--data", archive.node.dataDir)).stdout;
  const invitation = (await run(founder, "invite", "heritage")).trim();
  expect(await run(newcomer, "join", invitation, "--space", "500Gi", "--yes")).toContain("joined heritage");
  await untilMember(member.archive, newcomer.archive, { awaitsApproval: true, health: "connected" });
  expect(await member.open("/state")).not.toContain("waits for your approval");
  expect(await member.open("/_decisions")).toContain("waits for your approval");
  await member.open(PAGE);
  expect(await member.press("Do not approve")).not.toContain("waits for your approval");
  const { name: shown } = await untilMember(member.archive, newcomer.archive, { isApproved: false });
  expect(await run(member, "approve", "heritage", shown.replace(/ \(\w{8}\)$/, ""))).toContain("is approved");
  const { name: approved } = await untilMember(member.archive, newcomer.archive, { isApproved: true });
  for (const typed of [shown, newcomer.archive.id.slice(0, 8)])
    expect(await run(member, "approve", "heritage", typed)).toContain(`${approved} is approved`);
  await member.open(`${PAGE}&member=${newcomer.archive.id}`);
  expect(await member.press("Withdraw approval")).toContain("can then search and copy only public collections");
  await untilMember(member.archive, newcomer.archive, { isApproved: true });
  await member.press("Confirm");
  await untilMember(member.archive, newcomer.archive, { isApproved: false, awaitsApproval: false });

  await newcomer.open(PAGE);
  await newcomer.press("Save", { space: "2 TB" });
  await untilMember(founder.archive, newcomer.archive, { space: 2e12 });
  expect(await run(founder, "show", "heritage")).toMatch(/^No collection is in the group yet.*2\.0 TB/s);
  expect(await run(founder, "what-if", "heritage", "self")).toContain("owns and keeps no collection");
  expect(await run(newcomer, "leave", "heritage", "--dry-run")).toContain("nothing was changed");
  expect(await run(newcomer, "leave", "heritage")).toContain("has left heritage");
  expect(await run(newcomer, "show", "heritage")).toContain("this archive, left");
  await newcomer.open(PAGE);
  await newcomer.press("Remove group");
  expect(await newcomer.press("Confirm")).toContain("This archive is in no group yet.");

  await member.open(PAGE);
  await member.press("Leave group");
  await member.press("Confirm");
  await untilGroup(member.archive, { state: "Left" });
});
