/**
 * Two real nodes: a restriction stops a policy, and a mirror takes over its files.
 *
 * @module-tag system
 */
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { blobPath } from "../../../node/src/platform/config/data-files.ts";
import { type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const RECEIVED = 'archivestream_sync_files_total{direction="received"}';

const pathOf = ({ place }: MirrorArchive, { sha256 }: SampleFile) => blobPath(join(place.dataDir, "blobs"), sha256);

const untilStored = (archive: MirrorArchive, file: SampleFile) =>
  archive.until(`the file ${file.word}`, () => archive.stores(file));

async function untilReported(archive: MirrorArchive): Promise<string> {
  const row = await archive.until("the row of the stopped policy", async () =>
    (await archive.place.ask("policy-list", {})).find(({ problem }) => problem?.includes("--take-over")),
  );
  expect(row.collection).toBe("news");
  const { text } = await (await archive.user()).get("/state");
  expect(text).toContain("Stopped by restrictions");
  expect(text).not.toContain("Nothing needs your attention");
  return text;
}

test("both sides report a stopped policy, its conversion copies no file again, and each repairs the other", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const first = sampleFile({ name: "first", pages: 1 });
  const second = sampleFile({ name: "second", pages: 1 });
  await Promise.all([owner.declare({ name: "news" }), holder.declare({ name: "news" })]);
  await owner.upload("news", first);
  await holder.place.ask("policy-add", { name: "copies", intervalSeconds: 1 });
  await untilStored(holder, first);

  await owner.declare({ name: "news", access: "Private" });
  expect(await untilReported(holder)).toContain(`archive-node mirror add news --peer ${owner.id} --take-over`);
  await untilReported(owner);

  await owner.upload("news", second);
  await owner.declare({ name: "news", access: "Private", custodians: [holder.id] });
  await holder.until("the offer", () => holder.addMirror("news", owner, { takeOver: true }).then(() => true));
  await untilStored(holder, second);
  await holder.until("the count", async () => (await holder.place.metric(RECEIVED)) >= 2);
  expect([await holder.stores(first), await holder.place.metric(RECEIVED)]).toEqual([true, 2]);
  await owner.until("the end of the report", async () => (await owner.place.ask("policy-list", {})).length === 0);
  expect((await holder.place.ask("policy-list", {})).map(({ collection }) => collection)).not.toContain("news");

  await rm(pathOf(owner, first));
  await writeFile(pathOf(holder, second), Buffer.alloc(second.bytes.length));
  for (const { place } of [owner, holder]) await place.ask("verify", {});
  await Promise.all([untilStored(owner, first), untilStored(holder, second)]);
});
