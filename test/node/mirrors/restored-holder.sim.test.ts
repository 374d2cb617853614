/**
 * What a holder's backups keep of a mirror, beyond the combinations in test/node/losses.
 *
 * @module-tag system
 */
import { globSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { Volume } from "../losses/volume.ts";
import { mirrored, sample, untilStored, withdraw } from "./recovery-steps.ts";

const [taken, kept, later] = [sample("taken"), sample("kept"), sample("later")];

/** The holder has a first backup, and its volume is saved as `early`. */
async function backedUpHolder(stack: AsyncDisposableStack) {
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const volume = await Volume.of(holder.place.dataDir, stack.use(await tempDir("volume")).path);
  const folder = { folder: volume.backups };
  const loseOwner = await owner.snapshot();
  await holder.restart(() => holder.configure({ backup: { destination: folder, schedule: "0 0 1 7 *" } }));
  await mirrored(owner, holder, "town", taken, kept);
  await holder.place.command("backup");
  const [first] = await holder.place.ask("backup-list", {});
  await holder.restart(() => volume.save("early"));
  const restore = (restoreBackup?: string) =>
    holder.restart(() =>
      volume.keepOnlyKeys("early").then(() => holder.configure({ restoreFrom: folder, restoreBackup })),
    );
  return { owner, holder, volume, loseOwner, restore, first: first?.backup };
}

test.each([
  ["an older backup, when only a later one has the takedown", true],
  ["a snapshot and a restore into it, when only a later backup has the takedown", true],
  ["a snapshot that is older than the backup to which the takedown was added", false],
] as const)("a lost owner gets its takedown back from a holder after %s", async (how, isInBackup) => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, volume, loseOwner, restore, first } = await backedUpHolder(stack);
  await owner.upload("town", later);
  await untilStored(holder, later);
  await holder.place.command("backup");
  await withdraw(owner, "town", taken);
  await holder.untilShown("town", taken.urls[0], false);
  await (isInBackup ? holder.place.command("backup") : world.pass("5s"));
  await owner.stop();

  if (how.startsWith("an older")) await restore(first);
  else await holder.restart(() => volume.loadInPlace("early"));
  if (how.includes("restore into")) await holder.place.ask("restore-start", {});
  await holder.untilShown("town", taken.urls[0], false);
  await loseOwner();
  await owner.untilShown("town", kept.urls[0]);
  await world.pass("20s");
  expect((await owner.place.ask("collection-restores", {})).filter(({ isClosed }) => isClosed)).toEqual([]);
  expect(await owner.shows("town", taken.urls[0])).toBe(false);
  expect(await holder.stores(taken), "without its consent").toBe(true);
});

test("new files add nothing to the backup, and a restore keeps a withdrawn file and the consents as they were", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, volume, restore } = await backedUpHolder(stack);
  const added = async () => {
    await world.pass("5s");
    const files = globSync(join(volume.backups, "**/restrictions.ndjson"));
    return (await Promise.all(files.map((file) => readFile(file, "utf8")))).join("");
  };
  await owner.upload("town", later);
  await untilStored(holder, later);
  expect(await added()).toBe("");

  await withdraw(owner, "town", taken);
  await owner.place.ask("collection-set", { name: "town", access: "Private" });
  await holder.untilShown("town", kept.urls[0], false);
  await owner.place.ask("collection-set", { name: "town", access: "Public" });
  await holder.untilPending("town", { kind: "opening" });
  await owner.stop();
  expect(await added()).toContain("collection-record");
  await restore();
  expect(await holder.shows("town", kept.urls[0]), "the opening still waits").toBe(false);

  await holder.consent("town", await holder.untilPending("town", { kind: "opening" }));
  await added();
  await restore();
  await holder.untilShown("town", kept.urls[0]);
  await holder.untilPending("town", { kind: "deletions", files: 1 });
  expect([await holder.stores(taken), await holder.shows("town", taken.urls[0])]).toEqual([true, false]);
});
