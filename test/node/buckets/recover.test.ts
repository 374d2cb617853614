/**
 * One command brings a deleted collection back from backups in real storage services.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { isOnVolume } from "../../testkit/nodes/stored-files.ts";
import { startAzurite } from "../../testkit/servers/azurite.ts";
import { s3Bucket } from "../../testkit/servers/s3-bucket.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

test.each(["S3", "Azure"])("a collection that was deleted three backups ago comes back from %s", async (service) => {
  await using stack = new AsyncDisposableStack();
  const { secrets } =
    service === "S3" ? stack.use(await s3Bucket()) : await stack.use(await startAzurite()).container();
  await using archive = await operatedArchive(1, {
    backup: { destination: secrets.all, schedule: "0 0 29 2 *", copies: 4 },
  });
  const [member] = archive.members as [OperatedMember];
  const { place } = member;
  const api = await member.start();
  const file = sampleFile({ name: "minutes", pages: 2 });
  const shown = () => Promise.all(file.urls.map(async (url) => (await api.get(`/town/2026id_/${url}`)).status === 200));
  await place.ask("collection-add", { name: "town", access: "Public" });
  await api.upload(file.bytes, "town");
  await place.command("backup");
  await place.ask("withdraw-page", { collection: "town", address: file.urls[1] ?? "", reason: "court order" });
  await place.ask("collection-remove", { name: "town", erase: true });
  await waitUntil("the erasure", async () => !isOnVolume(place.dataDir, file), { deadlineMs: 60_000 });
  for (let made = 0; made < 3; made += 1) await place.command("backup");
  expect(await shown()).toEqual([false, false]);

  await place.command("collection", "recover", "town");
  expect(await shown()).toEqual([true, false]);
});
