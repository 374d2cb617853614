/**
 * The records of a page under other addresses, at a holder that does not know them and after an upgrade.
 *
 * @module-tag system
 */

import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { attachedRecords, SCREENSHOT, snapshotOf, videoOf } from "../../testkit/samples/attached-records.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const [ANN, BOB, NEWS] = ["https://town.example/ann", "https://town.example/bob", "https://town.example/news"];
const [collection, SECRET] = ["town", "zqxjkvw"];
const both = gzipEach([
  ...[pageRecord(ANN), ...attachedRecords(ANN, SECRET)],
  ...[pageRecord(BOB), ...attachedRecords(BOB, "ferns", "2026-01-02T03:05:00Z")],
]);

function listedAt({ api }: MirrorArchive): Promise<readonly number[]> {
  const listed = async (url: string) =>
    (await api.get(`/town/cdx?output=json&url=${encodeURIComponent(url)}`)).text.match(/"digest"/g)?.length ?? 0;
  return Promise.all([SCREENSHOT, videoOf(ANN), snapshotOf(ANN), videoOf(BOB)].map(listed));
}

test("a released custodian hides those that it has, and gets no others", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const released = killable("holder", await releasedProgram("8c160acfa"));
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", released);
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.saveCollection(collection, { custodian: holder.id });
  await owner.api.upload(both, collection);
  await holder.addMirror(collection, owner);
  await holder.untilShown(collection, ANN);

  const page = await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });
  await owner.untilHolder(collection, holder, { state: "confirmed" });
  expect(await listedAt(holder)).toEqual([1, 0, 0, 1]);
  // No withdrawal can name the record without an address.
  const record = await owner.place.ask("takedown-record", { collection, id: page?.id ?? "" });
  expect(record.holders).toMatchObject([{ state: "unknown" }]);

  const later = gzipEach(attachedRecords(ANN, "later", "2026-02-02T00:00:00Z"));
  await owner.api.upload(later, collection);
  await owner.api.upload(gzipEach([pageRecord(NEWS)]), collection);
  await holder.untilShown(collection, NEWS);
  expect(await holder.api.hashes(collection)).not.toContain(sha256Of(later));

  holder.place.program = undefined;
  await holder.restart();
  await holder.until("the withheld file", async () => (await holder.api.hashes(collection)).includes(sha256Of(later)));
  await holder.until("the other page's records", async () => (await listedAt(holder)).join() === "1,0,0,1");
});

test("a release's erasure hides them after the upgrade, and erases them when asked", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, killable("owner", await releasedProgram("8c160acfa")));
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.api.upload(both, collection);
  const erasure = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  expect(await listedAt(owner)).toEqual([2, 1, 1, 1]);

  owner.place.program = undefined;
  await owner.restart();
  const [screenshots, ...wrapped] = await listedAt(owner);
  expect([screenshots, ...wrapped.slice(0, 2)]).toEqual([expect.toBeOneOf([0, 1]), 0, 0]);
  await untilErasure(owner, erasure, "incomplete", "unconfirmed");
  expect(await listedAt(owner)).toEqual([1, 0, 0, 1]);
  expect(await owner.api.hashes(collection)).toEqual(erasure.files.map(({ copy }) => copy));

  const { decisions } = await owner.place.ask("decision-list", {});
  const [choice] = decisions.find(({ kind }) => kind === "erasure-attached")?.choices ?? [];
  const again = ["erase-page", ANN, "--collection", collection, "--reason", "court order"];
  const preview = await runCommandInProcess(...again, "--dry-run", "--data", owner.place.dataDir);
  expect(preview.stdout).toContain(`erased too: 4 (${SCREENSHOT}`);
  await owner.place.command("call", choice?.operation ?? "", JSON.stringify(choice?.input));
  await untilErasure(owner, erasure, "complete");
  expect(await listedAt(owner)).toEqual([1, 0, 0, 1]);
  expect(filesWithWord([owner.place.dataDir], SECRET)).toEqual([]);
});

test("they stay hidden after a rollback, also in the files that arrived meanwhile", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, killable("owner", await releasedProgram("8c160acfa")));
  const released = owner.place.program;
  const run = (program: typeof released) => {
    owner.place.program = program;
    return owner.restart();
  };
  await run(undefined);
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.api.upload(both, collection);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });

  await run(released);
  await owner.api.upload(gzipEach(attachedRecords(ANN, "later", "2026-02-02T00:00:00Z")), collection);
  await run(undefined);
  expect(await listedAt(owner)).toEqual([1, 0, 0, 1]);
});
