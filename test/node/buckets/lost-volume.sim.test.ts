/** The usual restore, for `npm test`. Its variants and faults are in the system tests of this folder. */
import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

test("a lost volume is restored from the key and the backup, with a takedown that came after the backup", async () => {
  await using stack = new AsyncDisposableStack();
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const [keys, savedKeys] = [join(archive.place.dataDir, "keys"), stack.use(await tempDir("keys")).path];
  await cp(keys, savedKeys, { recursive: true });
  const file = sampleFile({ name: "fern", pages: 2 });
  const [shown = "", withdrawn = ""] = file.urls;
  await archive.place.ask("collection-add", { name: "news", access: "Public" });
  await archive.upload("news", file);
  await archive.restart(() => archive.configure({ backup: { destination } }));
  await world.pass("20s");
  expect(await archive.place.ask("backup-list", {})).toHaveLength(1);
  await archive.place.ask("withdraw-page", { collection: "news", address: withdrawn, reason: "court order" });
  await world.pass("20s");

  await archive.restart(async () => {
    await rm(archive.place.dataDir, { recursive: true });
    await cp(savedKeys, keys, { recursive: true });
    await archive.configure({ restoreFrom: destination });
  });
  await archive.untilShown("news", shown);
  expect(await archive.shows("news", withdrawn)).toBe(false);
  expect(await archive.stores(file)).toBe(true);
});
