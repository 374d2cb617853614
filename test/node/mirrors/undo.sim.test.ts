/**
 * Returns from the owner's trash, at a holder that has consented to nothing.
 *
 * @module-tag system
 */
import { afterAll, beforeAll, expect, test } from "vitest";
import type { SampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { mirrored, recover, sample, untilStored } from "./recovery-steps.ts";

const cleanUp = new AsyncDisposableStack();
const [fern, moss] = [sample("fern"), sample("moss")];
let owner: MirrorArchive;
let holder: MirrorArchive;

beforeAll(async () => {
  ({ owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder"));
  await mirrored(owner, holder, "news", fern, moss);
});
afterAll(() => cleanUp.disposeAsync());

async function trash(name: string): Promise<void> {
  await owner.place.ask("collection-remove", { name, trash: true });
  await holder.untilMirror(name, { state: "Closed" });
}

async function trashFile({ sha256, urls }: SampleFile, name = "news"): Promise<void> {
  await owner.api.trash(sha256, name);
  await holder.untilShown(name, urls[0], false);
}

test("a collection and a file are shown again, and a takedown stays", async () => {
  await owner.place.ask("withdraw-page", { collection: "news", address: fern.urls[1] ?? "", reason: "asked" });
  await trashFile(moss);
  await trash("news");
  await holder.restart();
  await recover(owner, "news");
  await holder.untilShown("news", fern.urls[0]);
  for (const url of [fern.urls[1], moss.urls[0]]) expect(await holder.shows("news", url)).toBe(false);
  await recover(owner, "news", "--file", moss.sha256);
  await holder.untilShown("news", moss.urls[0]);
  await holder.untilMirror("news", { state: "Following", pending: [] });
});

test("a round through the trash does not end the takedown of a file", async () => {
  await owner.api.withdraw(moss.sha256, "news");
  await holder.untilShown("news", moss.urls[0], false);
  await owner.upload("news", moss);
  await holder.untilPending("news", { kind: "opening", files: 1 });
  await trashFile(moss);
  await holder.untilPending("news", { kind: "deletions" });
  await recover(owner, "news", "--file", moss.sha256);
  await holder.untilPending("news", { kind: "opening", files: 1 });
  expect(await holder.shows("news", moss.urls[0])).toBe(false);
});

test("a file that was erased from the trash returns only with consent", async () => {
  const [ash, yew] = [sample("ash"), sample("yew")];
  await mirrored(owner, holder, "erased", ash);
  await trashFile(ash, "erased");
  await owner.place.ask("trash-erase-file", { collection: "erased", hash: ash.sha256 });
  await owner.upload("erased", yew);
  await holder.untilShown("erased", yew.urls[0]);
  await holder.untilPending("erased", { kind: "deletions", files: 1 });
  await recover(owner, "erased", "--file", ash.sha256);
  await owner.untilShown("erased", ash.urls[0]);
  await holder.untilPending("erased", { kind: "opening", files: 1 });
  expect(await holder.shows("erased", ash.urls[0])).toBe(false);
});

test("a round through the trash does not publish a file of a private collection", async () => {
  const diary = sample("diary");
  await owner.declare({ name: "dark", access: "Private", custodians: [holder.id] });
  await holder.addMirror("dark", owner);
  await owner.upload("dark", diary);
  await untilStored(holder, diary);
  await mirrored(owner, holder, "open", sample("ivy"));
  await owner.upload("open", diary);
  await holder.untilPending("open", { kind: "opening", restrictedFiles: 1 });
  await trashFile(diary, "open");
  await holder.untilMirror("open", { pending: [] });
  await trash("open");
  await recover(owner, "open");
  await recover(owner, "open", "--file", diary.sha256);
  await holder.untilPending("open", { kind: "opening", restrictedFiles: 1 });
  expect(await holder.shows("open", diary.urls[0])).toBe(false);
});

test("after 30 days the holder is asked, and told what happened", async () => {
  const [oak, elm] = [sample("oak"), sample("elm")];
  await mirrored(owner, holder, "late", oak, elm);
  await trashFile(elm, "late");
  await trash("late");
  // The owner erases nothing within a week of such a jump.
  await world.skip("31d");
  await recover(owner, "late");
  await recover(owner, "late", "--file", elm.sha256);
  const change = await holder.untilPending("late", { kind: "opening", fromTrash: true, files: 1 });
  expect(change).toMatchObject({ from: { embargoSeconds: 0 } });
  expect(change.summary).toContain("from its trash");
  expect(await holder.shows("late", oak.urls[0])).toBe(false);
  await holder.consent("late", change);
  for (const { urls } of [oak, elm]) await holder.untilShown("late", urls[0]);
});
