/**
 * Members of a group that have lost everything but their keys.
 *
 * @module-tag system
 * @module-tag gate
 */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { exportIdentity, importIdentity } from "../../../node/src/federation/identity/identity-exports.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { formGroup, GROUP, joinGroup, untilGroup, untilMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { collection, pageText, sample, untilStored } from "../mirrors/recovery-steps.ts";

const passphrase = "a long passphrase";
const space = 2 ** 30;
const named = ({ id, node }: MirrorArchive) => ({ nodeID: id, endpoints: [`${node.url}/api/v1/federation`] });

/** @returns the exported key */
async function loseDisk(archive: MirrorArchive, importsKey = true, survivingLines?: string): Promise<string> {
  const { keys, journal } = dataFiles(archive.place.dataDir);
  const { text } = await exportIdentity(keys, passphrase);
  await archive.restart(async () => {
    await rm(archive.place.dataDir, { recursive: true });
    if (importsKey) await importIdentity(keys, text, passphrase, new Date());
    if (survivingLines !== undefined) await writeFile(journal, survivingLines);
  });
  return text;
}

async function expectCopied(owner: MirrorArchive, name: string, holder: MirrorArchive, word: string) {
  const file = sample(word);
  await owner.upload(name, file);
  await untilStored(holder, file);
  return file;
}

async function keep(owner: MirrorArchive, name: string, holder: MirrorArchive, access: "Public" | "Private") {
  const custody = { group: GROUP, copies: { minCopies: 2 }, holders: [holder.id] };
  await owner.place.ask("collection-save", { name, access, ...custody });
  return expectCopied(owner, name, holder, name);
}

describe("in a group that users have formed", () => {
  const cleanUp = new AsyncDisposableStack();
  let library: MirrorArchive;
  let museum: MirrorArchive;
  let city: MirrorArchive;

  beforeAll(async () => {
    ({ library, museum, city } = await MirrorArchive.startApart(cleanUp, ["library", "museum", "city"]));
    await library.place.command("peer", "set", library.id, "--name", "Town Library");
    await museum.place.command("peer", "set", museum.id, "--name", "Town Museum");
    await formGroup([library, museum, city], { graceSeconds: 86_400 });
  });
  afterAll(() => cleanUp.disposeAsync());

  test("the founder returns with one form", async () => {
    const files = [await keep(library, "diaries", museum, "Private"), await keep(museum, "art", library, "Private")];
    const { id } = library;
    const key = await loseDisk(library, false);
    const user = await library.user();
    const fields = { key: new Blob([key]), passphrase, address: museum.node.url, space: "1 GB" };
    for (const wrong of [{ passphrase: "another" }, { key: new Blob(["x"]) }, { key: new Blob([]) }, { space: "5" }])
      expect(await user.send("/restore", "/restore", { ...fields, ...wrong })).toBe(400);
    expect(await user.send("/restore", "/restore", fields)).toBe(303);
    await untilMember(library, { id }, { name: "Town Library", isSelf: true, isCoordinator: true, space: 1e9 });
    expect(await pageText(library, "/")).toContain("Town Library");
    await untilGroup(library, { graceSeconds: 86_400 });
    await untilMember(library, museum, { isApproved: true });
    await untilMember(library, city, { awaitsApproval: true });
    const box = `approve.${GROUP}.${city.id}`;
    expect(await pageText(library, "/restore?rebuilt=true")).toContain(box);
    expect(await pageText(library, "/restore?rebuilt=true")).toContain("<summary>Restore from another mirror");
    expect(await user.send("/restore", "/restore/approve", { [box]: "on" })).toBe(303);
    await untilMember(library, city, { isApproved: true, health: "connected" });
    for (const file of files) await untilStored(library, file);
    await expectCopied(library, "diaries", museum, "next");
    await museum.untilMirror(`diaries-${id.slice(0, 8)}`, { state: "Following", pending: [] });
    await expect
      .poll(async () => (await library.api.get("/api/v1/status")).json, { timeout: 120_000, interval: 2_000 })
      .toMatchObject({ problems: [] });
    await expect(library.place.ask("identity-import", { key, passphrase })).rejects.toThrow("no files");
    await library.restart();
    expect(library.id).toBe(id);
  });

  test("a member returns by command, and does not approve the holder that it names", async () => {
    await museum.place.ask("group-unapprove", { name: GROUP, member: city.id });
    const file = await keep(museum, "posters", city, "Public");
    await loseDisk(museum);
    const restore = (...options: string[]) =>
      collection(museum, "restore", city.node.url, "--space", "1Gi", ...options);
    // Only the library has the collection that shows its approval, and that record could be an old one.
    expect((await restore()).stderr).toMatch(/"art": Town Library.* is not approved/);
    await untilMember(museum, library, { awaitsApproval: true });
    const { stdout, stderr } = await restore("--approve", library.id);
    expect(stdout, stderr).toContain(`member of the group ${GROUP}`);
    expect(stderr).toContain(`group approve ${GROUP} ${city.id}`);
    await untilMember(museum, museum, { name: "Town Museum", isCoordinator: false });
    await untilStored(museum, file);
    await untilMember(museum, library, { isApproved: true });
    await untilMember(museum, city, { isApproved: false });
    await expectCopied(museum, "art", library, "more");
  });

  test("the form continues the restore with the members that are approved in it", async () => {
    await loseDisk(museum);
    const [user, fields] = [await museum.user(), { address: city.node.url, space: "1 GB" }];
    expect(await user.send("/restore", "/restore", fields)).toBe(400);
    const ticked = { ...fields, [`approve.${GROUP}.${library.id}`]: "on" };
    expect(await user.send("/restore", "/restore/approve", ticked)).toBe(303);
    await expectCopied(museum, "art", library, "most");
    await untilMember(museum, city, { isApproved: false });
  });

  test("a restart during the rebuild does not leave the named holder trusted", async () => {
    const restore = () => collection(museum, "restore", city.node.url, "--space", "1Gi", "--approve", library.id);
    // The journal of the last rebuild, as a crash after the first step would have left it.
    const lines = await readFile(dataFiles(museum.place.dataDir).journal, "utf8");
    expect(lines).toContain('"kind":"peer"');
    await loseDisk(museum, true, lines.slice(0, lines.indexOf("\n", lines.indexOf('"kind":"peer"')) + 1));
    expect(await restore()).toMatchObject({ exitCode: 0 });
    await untilMember(museum, city, { isApproved: false });
  });

  test("a member without collections returns, and offers no space unless it says so", async () => {
    await loseDisk(city);
    expect(await collection(city, "restore", museum.node.url, "--approve", library.id)).toMatchObject({ exitCode: 0 });
    await untilMember(city, library, { isApproved: true });
    await untilMember(library, city, { health: "connected", space: 0 });
  });

  test("a removed member needs an invitation", async () => {
    await library.place.ask("group-remove-member", { name: GROUP, member: museum.id });
    await untilMember(city, museum, { departure: "removed" });
    await loseDisk(museum);
    for (const { node } of [city, library]) await collection(museum, "restore", node.url);
    expect(await museum.place.ask("group-list", {})).toEqual([]);
    await joinGroup(museum, library);
    expect((await collection(museum, "restore", library.node.url)).stdout).toContain("art");
    await expectCopied(museum, "art", library, "again");
  });
});

test("a declared founder returns to its group by itself, instead of keeping a new one", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum } = await MirrorArchive.startApart(cleanUp, ["library", "museum"]);
  await library.configure({ groups: [{ name: GROUP, space, members: [named(museum)] }] });
  await museum.configure({ groups: [{ name: GROUP, space, joins: { ...named(library), group: GROUP } }] });
  await untilMember(library, museum, { health: "connected" });
  await library.declare({ name: "diaries", access: "Private", group: GROUP, copies: { minCopies: 2 } });
  const file = await expectCopied(library, "diaries", museum, "fern");
  await loseDisk(library);
  await untilStored(library, file);
  await untilMember(library, museum, { health: "connected", space });
  await expectCopied(library, "diaries", museum, "moss");
});

test("a declared member does not approve again whom its records do not show", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum, city } = await MirrorArchive.startApart(cleanUp, ["library", "museum", "city"]);
  await library.configure({ groups: [{ name: GROUP, space, members: [museum, city].map(named) }] });
  for (const one of [museum, city])
    await one.configure({ groups: [{ name: GROUP, space, joins: { ...named(library), group: GROUP } }] });
  await untilMember(museum, city, { health: "connected", isApproved: true });
  await museum.place.ask("group-unapprove", { name: GROUP, member: city.id });
  await museum.declare({ name: "diaries", access: "Private", group: GROUP, copies: { minCopies: 3 } });
  const file = await expectCopied(museum, "diaries", library, "fern");
  await loseDisk(museum);
  for (const one of [library, city]) await untilMember(museum, one, { awaitsApproval: true });
  await expect
    .poll(async () => JSON.stringify(await collection(museum, "restores")), { timeout: 60_000, interval: 1_000 })
    .toContain("approve a holder");
  await museum.place.ask("group-approve", { name: GROUP, member: library.id });
  await untilStored(museum, file);
  await untilMember(museum, city, { awaitsApproval: true });
  await expectCopied(museum, "diaries", library, "moss");
  expect(await city.place.ask("mirror-list", {})).toEqual([]);
});

test("a declared member learns from another member that it returns, if the coordinator has forgotten it", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum, city } = await MirrorArchive.startApart(cleanUp, ["library", "museum", "city"]);
  await library.configure({ groups: [{ name: GROUP, space, members: [museum, city].map(named) }] });
  for (const one of [museum, city])
    await one.configure({ groups: [{ name: GROUP, space, joins: { ...named(library), group: GROUP } }] });
  await untilMember(city, museum, { health: "connected", isApproved: true });
  await library.restart(async () => {
    await rm(dataFiles(library.place.dataDir).groupStatuses);
    await loseDisk(museum);
  });
  for (const one of [library, city]) await untilMember(museum, one, { awaitsApproval: true });
});

test("a member with an invitation file asks for its approvals again, and signs nothing over a public copy", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum } = await MirrorArchive.startApart(cleanUp, ["library", "museum"]);
  await library.configure({ groups: [{ name: GROUP, space }] });
  await untilGroup(library, { state: "Member" });
  const invitationFile = join(cleanUp.use(await tempDir("invitation")).path, "invitation");
  await writeFile(invitationFile, (await library.place.ask("group-invite", { name: GROUP })).text);
  await museum.configure({ groups: [{ name: GROUP, space, invitationFile }] });
  await untilMember(museum, library, { isApproved: true });
  await untilMember(library, museum, { health: "connected" });
  await loseDisk(museum);
  await untilMember(museum, library, { awaitsApproval: true });
  await museum.declare({ name: "posters", access: "Public", group: GROUP, copies: { minCopies: 2 } });
  const file = await expectCopied(museum, "posters", library, "fern");
  await loseDisk(museum);
  await untilMember(museum, library, { awaitsApproval: true, health: "connected" });
  await expect
    .poll(async () => JSON.stringify(await collection(museum, "restores")), { timeout: 60_000, interval: 1_000 })
    .toContain("approve a holder");
  await museum.place.ask("group-approve", { name: GROUP, member: library.id });
  await untilStored(museum, file);
});
