/**
 * The records of a page under other addresses, after an upgrade from a release that did not hide them.
 *
 * @module-tag system
 */

import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { attachedRecords, SCREENSHOT, snapshotOf, videoOf } from "../../testkit/samples/attached-records.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";

const [ANN, BOB] = ["https://town.example/ann", "https://town.example/bob"];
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

test("a release's takedown hides them after the upgrade, also in later files", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(cleanUp, killable("owner", await releasedProgram("8c160acfa")));
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.api.upload(both, collection);
  await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "asked" });

  await owner.api.upload(gzipEach(attachedRecords(ANN, "later", "2026-02-02T00:00:00Z")), collection);
  await owner.upgrade();
  expect(await listedAt(owner)).toEqual([1, 0, 0, 1]);
});
