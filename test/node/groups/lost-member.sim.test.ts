/**
 * Administrators deal with a lost member, with nothing but the forms that the group's page shows.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { Administrator, PAGE } from "../../testkit/federation/group-administrator.ts";
import { formGroup, GROUP, untilGroup, untilMember, untilNoMember } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

const POLL = { timeout: 60_000, interval: 2_000 };
const name = GROUP;
const files = { news: sampleFile({ name: "news", pages: 1 }), diaries: sampleFile({ name: "diaries", pages: 1 }) };

/** The library coordinates, and all three keep both collections of the town. */
async function startGroup(cleanUp: AsyncDisposableStack) {
  const { library, museum, town } = await MirrorArchive.startApart(cleanUp, ["library", "museum", "town"]);
  await formGroup([library, museum, town], { graceSeconds: 5 });
  for (const [collection, file] of Object.entries(files)) {
    await town.place.ask("collection-add", { name: collection, access: collection === "news" ? "Public" : "Private" });
    await town.upload(collection, file);
    await town.place.ask("collection-set", { name: collection, fields: { group: name, minCopies: "3" } });
  }
  await untilGroup(town, { collections: [{ verifiedCopies: 3 }, { verifiedCopies: 3 }] });
  return { library, museum, town, mirror: `news-${town.id.slice(0, 8)}` };
}

async function seeing(archive: MirrorArchive, text: RegExp): Promise<Administrator> {
  const administrator = new Administrator(archive);
  const read = async () => (await administrator.open(PAGE)).split("<main")[1]?.replaceAll(/<[^>]*>/g, "");
  await expect.poll(read, POLL).toMatch(text);
  return administrator;
}

async function press(archive: MirrorArchive, text: RegExp, ...labels: readonly string[]): Promise<void> {
  const administrator = await seeing(archive, text);
  for (const label of labels) await administrator.press(label);
}

const untilOwned = (at: MirrorArchive, { id: owner }: MirrorArchive) =>
  untilGroup(at, { lostMembers: [], collections: [{ owner }, { owner }] });

test("a removal names what closes and offers adoption, which is still possible afterwards", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum, town, mirror } = await startGroup(cleanUp);
  await town.stop();
  const coordinator = await seeing(library, /is lost\. Without an owner/);
  await coordinator.open(`${PAGE}&member=${town.id}`);
  const preview = await coordinator.press("Remove from the group");
  for (const text of [/news[^<]*” closes/, /diaries[^<]*” closes/, />Adopt</]) expect(preview).toMatch(text);
  await coordinator.press("Confirm");
  await library.untilShown(mirror, files.news.urls[0], false);

  const run = (...args: string[]) => runCommandInProcess("group", ...args, "--data", library.place.dataDir);
  const command = /archive-node group (adopt .*)/.exec((await run("show", name)).stdout)?.[1]?.split(" ") ?? [];
  expect((await run(...command, "--dry-run")).stdout).toContain("becomes the owner of");
  expect((await run("adopt", name, museum.id)).exitCode).not.toBe(0);
  await press(library, /Without an owner/, "Adopt", "Confirm");
  const holder = await seeing(museum, /has adopted/);
  expect(holder.page).toContain("An adoption waits for your decision.");
  expect(holder.page).not.toContain("Confirm removal");
  await holder.press("Confirm and remove the lost member");
  await holder.press("Confirm");
  for (const archive of [library, museum]) {
    await untilOwned(archive, library);
    await untilNoMember(archive, town);
    await archive.untilShown(mirror, files.news.urls[0]);
  }
}, 180_000);

test("until a holder confirms, it lists the collection once, and the adopter says what it waits for", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum, city, town } = await MirrorArchive.startApart(cleanUp, [
    "library",
    "museum",
    "city",
    "town",
  ]);
  await formGroup([library, museum, city, town], { graceSeconds: 5 });
  await town.place.ask("collection-add", { name: "diaries", access: "Private" });
  await town.upload("diaries", files.diaries);
  await town.place.ask("collection-set", { name: "diaries", fields: { group: name, minCopies: "3" } });
  await untilGroup(town, { collections: [{ verifiedCopies: 3 }] });
  await town.stop();
  await untilGroup(museum, { collections: [{ verifiedCopies: 3, safety: { state: "orphaned" } }] });
  await press(museum, /Without an owner/, "Adopt", "Confirm");
  await untilGroup(museum, { collections: [{ safety: { state: "copying", cause: "adoption-pending" } }] });
  await world.pass("5s");
  await untilGroup(library, { collections: [{ owner: town.id }] });
  const holder = await seeing(library, /has adopted/);
  expect(await holder.open("/state")).toContain("do not apply here yet");
  expect(await holder.open(`/mirror?name=diaries-${town.id.slice(0, 8)}`)).not.toContain("are being adopted");
}, 180_000);

test("an owner that returns is told, and the confirmation of its removal lapses", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { library, museum, town } = await startGroup(cleanUp);
  await town.stop();
  await press(museum, /Without an owner/, "Adopt and remove the lost member", "Confirm");
  await press(library, /has adopted/, "Confirm adoption", "Confirm");
  await untilOwned(library, museum);
  await untilMember(museum, town, { isGivenUp: true });
  expect(await new Administrator(museum).open("/state")).toContain("You have agreed to remove it.");

  await town.start();
  await press(town, /has adopted .* also has as its own/, "Accept adoption", "Confirm");
  await untilOwned(town, museum);
  await untilMember(museum, town, { health: "connected" });
  await library.place.ask("group-remove-member", { name, member: town.id });
  await world.pass("10s");
  await seeing(museum, /Confirm removal/);
}, 180_000);

test("an archive that is restored without its key is led to join and to adopt", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const destination = cleanUp.use(await simulatedBucket()).secrets.all;
  const { library, museum, town } = await startGroup(cleanUp);
  const former = { id: town.id };
  await town.restart(() => town.configure({ backup: { destination }, restoreFrom: destination }));
  await world.pass("20s");
  await town.restart(() => rm(town.place.dataDir, { recursive: true }));

  const restored = await seeing(town, /restored without its key/);
  await restored.press("Continue", { invitation: await new Administrator(library).invite() });
  await restored.press("Join group", { space: "1 GB" });
  await press(museum, /waits for your approval/, "Approve");
  await press(town, /former identity of this archive/, "Adopt and remove the lost member", "Confirm");
  for (const holder of [library, museum])
    await press(holder, /has adopted/, "Confirm and remove the lost member", "Confirm");
  for (const archive of [library, museum, town]) {
    await untilOwned(archive, town);
    await untilNoMember(archive, former);
  }
}, 180_000);
