/**
 * The owner and its only holder have both gone back in time.
 *
 * @module-tag system
 */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";

test("the owner closes a collection whose lost takedown a restored holder still applies", async () => {
  await using stack = new AsyncDisposableStack();
  const { secrets } = stack.use(await simulatedBucket());
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  const file = sampleFile({ name: "town", pages: 1 });
  const backUp = () => holder.place.ask("backup-start", {}).then(() => world.pass("5s"));
  await holder.restart(() => holder.configure({ backup: { destination: secrets.all, schedule: "0 0 1 7 *" } }));
  await owner.place.ask("collection-add", { name: "town", access: "Public" });
  await owner.upload("town", file);
  await holder.addMirror("town", owner);
  await holder.untilShown("town", file.urls[0]);
  const rollBack = await owner.snapshot();
  await backUp();
  const older = (await holder.place.ask("backup-list", {}))
    .map(({ backup }) => backup)
    .sort()
    .at(-1);
  await owner.place.ask("withdraw", { collection: "town", hash: file.sha256 });
  await holder.untilShown("town", file.urls[0], false);
  await backUp();

  await holder.restart(async () => {
    const { dataDir } = holder.place;
    for (const entry of await readdir(dataDir))
      if (entry !== "keys") await rm(join(dataDir, entry), { recursive: true });
    await holder.configure({ restoreFrom: secrets.all, restoreBackup: older });
    await rollBack();
  });
  await world.pass("30s");
  expect(await owner.place.ask("collection-restores", {})).toMatchObject([{ collection: "town", isClosed: true }]);

  await owner.place.ask("collection-reopen", { name: "town" });
  await owner.untilHolder("town", holder, { state: "confirmed", pending: ["opening"] });
  expect(await holder.shows("town", file.urls[0])).toBe(false);
});
