/**
 * A source replaces a file that has grown. No mirror is left with neither version, and a takedown reaches both.
 *
 * @module-tag system
 */
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { exportedPackage } from "../../testkit/clients/exported-package.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { grown, sourceFolder } from "../../testkit/samples/source-folder.ts";

const short = sampleFile({ name: "short", pages: 1 });
const long = grown(short, "long");
const marker = sampleFile({ name: "marker", pages: 1 });
const ACCEPTING = { consent: { deletions: true } };

/** Lets the owner import the short file, and the holder copy it. */
async function mirrored(cleanUp: AsyncDisposableStack, owner: MirrorArchive, holder: MirrorArchive) {
  const folder = cleanUp.use(await sourceFolder(short));
  await owner.declare({ name: "city" });
  await owner.configure({ sources: [{ ...folder.source, collection: "city", inPlace: false }] });
  await owner.untilShown("city", short.urls[0]);
  await owner.upload("city", marker);
  await holder.addMirror("city", owner, ACCEPTING);
  for (const { urls } of [short, marker]) await holder.untilShown("city", urls[0]);
  const mirror = { name: "city", peer: owner.id, collection: "city", ...ACCEPTING };
  return {
    suspend: (suspend: boolean) => holder.place.ask("mirror-set", { ...mirror, suspend }),
    grow: async () => {
      await folder.put(long);
      await owner.place.ask("source-check", { name: "old" });
      await owner.until("the replacement", async () => !(await owner.stores(short)));
      // A later change, so that the holder is known to have applied the replacement.
      await owner.api.withdraw(marker.sha256, "city");
      await holder.until("the record", async () => !(await holder.stores(marker)));
    },
  };
}

test("a mirror keeps the shorter file until it has the longer one, and its exports say what it lacks", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const { suspend, grow } = await mirrored(cleanUp, owner, holder);
  const areComplete = async () => {
    const { text } = await holder.api.get("/api/v1/collections/city/export?rows=captures");
    const { description } = await exportedPackage(holder.node.webUrl, {}, "city");
    return [JSON.parse(text.trim().split("\n").at(-1) ?? "") as unknown, description].map(
      (one) => (one as { readonly complete: boolean }).complete,
    );
  };
  expect(await areComplete()).toEqual([true, true]);
  await suspend(true);
  await grow();
  await holder.restart();
  expect([await holder.shows("city", short.urls[0]), await holder.stores(long)]).toEqual([true, false]);
  expect(await areComplete()).toEqual([false, false]);

  await suspend(false);
  await holder.until("the shorter file to go", async () => !(await holder.stores(short)));
  expect(await holder.api.hashes("city")).toEqual([long.sha256]);
  expect(await areComplete()).toEqual([true, true]);

  await holder.place.ask("mirror-remove", { name: "city" });
  await owner.upload("city", sampleFile({ name: "later", pages: 1 }));
  await holder.until("incomplete exports", async () => !(await areComplete()).includes(true));
});

test("an owner that is lost with the longer file gets the shorter one back, and later withdraws both", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  const { suspend, grow } = await mirrored(cleanUp, owner, holder);
  await suspend(true);
  await grow();
  const keys = join(owner.place.dataDir, "keys");
  const key = await readFile(join(keys, "identity.key"));
  await owner.restart(async () => {
    await owner.configure({ sources: [] });
    await rm(owner.place.dataDir, { recursive: true });
    await mkdir(keys, { recursive: true, mode: 0o700 });
    await writeFile(join(keys, "identity.key"), key, { mode: 0o600 });
  });
  expect(await (await owner.user()).send("/restore", "/restore", { address: holder.node.url })).toBe(303);
  await owner.untilShown("city", short.urls[0]);

  await owner.upload("city", long);
  expect((await owner.api.withdraw(short.sha256, "city")).status).toBe(409);
  await owner.restart(() => owner.place.command("withdraw", long.sha256, "--erase", "--collection", "city"));
  expect(await owner.api.hashes("city")).toEqual([]);
});

test("in an adopted mirror, the withdrawal of a replaced file is refused too", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await (await mirrored(cleanUp, owner, holder)).grow();
  await holder.until("the shorter file to go", async () => !(await holder.stores(short)));
  await holder.place.ask("peer-block", { nodeId: owner.id });
  await holder.place.ask("mirror-adopt", { name: "city" });
  expect((await holder.api.withdraw(short.sha256, "city")).status).toBe(409);
});
