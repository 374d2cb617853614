/**
 * Collections that a stored value closes keep that value, and tell their administrator the step that reopens them.
 *
 * @module-tag system
 */
import { appendFile, readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { CLOSED_RULES } from "../../../node/src/contract/collections/collection-rules.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { formGroup, GROUP } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { mirrored, pageText, sample } from "./recovery-steps.ts";

const file = sample("town");
const journalOf = ({ place }: MirrorArchive) => dataFiles(place.dataDir).journal;

async function lastEdit(at: MirrorArchive, kind: string, name = "town") {
  const lines = (await readFile(journalOf(at), "utf8")).split("\n");
  return JSON.parse(lines.findLast((line) => line.includes(`"kind":"${kind}","key":"${name}"`)) ?? "") as {
    value: object;
  };
}

function restartWith(at: MirrorArchive, edit: object): Promise<void> {
  const line = () => JSON.stringify({ ...edit, editedAt: new Date().toISOString() });
  return at.restart(() => world.pass("1s").then(() => appendFile(journalOf(at), `${line()}\n`)));
}

test("a mirror's state that only a later release can read is not overwritten", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await mirrored(owner, holder, "town", file);
  const readable = await lastEdit(holder, "mirror-state");
  const later = { ...readable.value, show: "OfALaterRelease" };
  await restartWith(holder, { ...readable, value: later });
  const closed = { state: "Closed", message: expect.stringContaining("upgrade this archive") as unknown };
  expect(await holder.mirror("town")).toMatchObject(closed);
  expect(await holder.shows("town", file.urls[0])).toBe(false);

  await holder.configure({ mirrors: [{ name: "town", peer: owner.id, collection: "town", takeOver: true }] });
  await world.pass("10s");
  expect(await holder.mirror("town")).toMatchObject(closed);
  expect((await lastEdit(holder, "mirror-state")).value).toEqual(later);

  await restartWith(holder, readable);
  await holder.untilMirror("town", { state: "Following" });
  expect(await holder.shows("town", file.urls[0])).toBe(true);
});

test("a group neither drops nor replaces a copy whose state only a later release can read", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await formGroup([owner, holder]);
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.upload("town", file);
  await owner.place.command("collection", "set", "town", "--group", GROUP, "--min-copies", "2");
  await holder.until("the copy", () => holder.stores(file));
  const names = async () => (await holder.place.ask("mirror-list", {})).map(({ status }) => status.name);
  const [name = ""] = await names();
  const readable = await lastEdit(holder, "mirror-state", name);
  const later = { ...readable.value, show: "OfALaterRelease" };
  await restartWith(holder, { ...readable, value: later });
  for (const copies of ["1", "2"]) {
    await owner.place.command("collection", "set", "town", "--min-copies", "1", "--target-copies", copies);
    await world.pass("20s");
  }
  expect([await names(), (await lastEdit(holder, "mirror-state", name)).value]).toEqual([[name], later]);

  await restartWith(holder, readable);
  await holder.untilShown(name, file.urls[0]);
  expect(await names()).toEqual([name]);
});

const NOTICE = "its embargo is 365,000 days";
const hasNotice = async (at: MirrorArchive, name: string) =>
  (await pageText(at, `/collection?name=${name}`)).includes(NOTICE);
const decisionsAt = async ({ place }: MirrorArchive) => (await place.ask("decision-list", {})).decisions;

test("a collection whose stored rules hide everything waits for new rules, which reopening does not give it", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, "owner");
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.upload("town", file);
  const state = async () => [
    await hasNotice(owner, "town"),
    await decisionsAt(owner),
    await owner.shows("town", file.urls[0]),
  ];
  expect(await state()).toEqual([false, [], true]);
  const entry = await lastEdit(owner, "collection");
  await restartWith(owner, { ...entry, value: { ...entry.value, ...CLOSED_RULES } });
  const reopen = (name: string) => runCommandInProcess("collection", "reopen", name, "--data", owner.place.dataDir);
  expect(await owner.place.ask("collection-reopen", { name: "town" })).toBe(false);
  expect((await reopen("town")).stderr).toContain("shows nothing until you set");
  await owner.place.ask("collection-add", { name: "own", access: "Public" });
  expect((await reopen("own")).stderr).not.toContain("shows nothing");
  expect(await state()).toMatchObject([true, [{ kind: "unknown-rules", path: "/collection?name=town" }], false]);

  await owner.saveCollection("town", { access: "Public", embargo: "0" });
  expect(await state()).toEqual([false, [], true]);
  expect((await reopen("town")).stderr).not.toContain("shows nothing");
});

test("a declared embargo of the same length is not reported as the archive's doing", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, "owner");
  await owner.configure({ collections: [{ name: "town", ...CLOSED_RULES }] });
  await world.pass("10s");
  expect(await pageText(owner, "/collection?name=town")).toContain(String(CLOSED_RULES.embargoSeconds));
  expect([await hasNotice(owner, "town"), await decisionsAt(owner)]).toEqual([false, []]);
});
