/**
 * An archive that was restored under a new node id has no backup to add its restrictions to.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

test("a takedown after a restore under a new id survives another loss before the scheduled backup", async () => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const file = sampleFile({ name: "fern", pages: 2 });
  const [address = "", other] = file.urls;
  await archive.upload("default", file);
  await archive.restart(() => archive.configure({ backup: { destination } }));
  await world.pass("20s");
  const loseVolume = async () => {
    await archive.restart(async () => {
      await rm(archive.place.dataDir, { recursive: true });
      await archive.configure({ backup: { destination, schedule: "0 0 1 7 *" }, restoreFrom: destination });
    });
    await archive.untilShown("default", other);
  };

  await loseVolume();
  await world.pass("20s");
  expect(await archive.place.ask("backup-list", {})).toHaveLength(1);
  await archive.place.ask("withdraw-page", { collection: "default", address, reason: "court order" });
  await world.pass("20s");
  expect(JSON.stringify(await archive.place.ask("status", {}))).not.toContain("backup-lacks-restrictions");
  await loseVolume();
  expect(await archive.shows("default", address)).toBe(false);
});
