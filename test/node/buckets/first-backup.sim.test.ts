/**
 * An archive that was restored under a new node id saves its restrictions before its scheduled backup.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

test.each([
  { into: "a new archive", isRunning: false, hasNewBucket: false },
  { into: "a running archive", isRunning: true, hasNewBucket: false },
  { into: "an archive with another bucket", isRunning: false, hasNewBucket: true },
])("takedowns after a restore into $into survive another loss", async ({ isRunning, hasNewBucket }) => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const file = sampleFile({ name: "fern", pages: 2 });
  const [address = "", other] = file.urls;
  const erased = sampleFile({ name: "moss", pages: 1 });
  for (const one of [file, erased]) await archive.upload("default", one);
  await archive.restart(() => archive.configure({ backup: { destination } }));
  await world.pass("20s");
  const next = hasNewBucket ? stack.use(await simulatedBucket()).secrets.all : destination;
  const loseVolume = (restoreFrom: string | undefined) =>
    archive.restart(async () => {
      await rm(archive.place.dataDir, { recursive: true });
      await archive.configure({
        backup: { destination: next, schedule: "0 0 1 7 *" },
        ...(restoreFrom && { restoreFrom }),
      });
    });

  await loseVolume(isRunning ? undefined : destination);
  if (isRunning) await archive.place.ask("restore-start", {});
  await archive.untilShown("default", other);
  await world.pass("20s");
  await archive.place.ask("withdraw-page", { collection: "default", address, reason: "court order" });
  await archive.place.ask("withdraw", { collection: "default", hash: erased.sha256, erase: true });
  await world.pass("20s");
  expect(await archive.place.ask("backup-list", {})).toHaveLength(1);
  expect(JSON.stringify(await archive.place.ask("status", {}))).not.toMatch(
    /backup-lacks-restrictions|backup-uncontinued/,
  );
  await loseVolume(next);
  await archive.untilShown("default", other);
  for (const url of [address, ...erased.urls]) expect(await archive.shows("default", url)).toBe(false);
});
