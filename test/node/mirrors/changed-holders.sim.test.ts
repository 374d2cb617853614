/**
 * The last record of a collection names holders that have changed their keys, or were removed, since it was signed.
 *
 * @module-tag system
 */
import { readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { addPeer } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";

const file = sampleFile({ name: "papers", pages: 1 });

test("a rebuilt owner recognises custodians under their new ids", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder, absent } = await MirrorArchive.startAll(cleanUp, "owner", "holder", "absent");
  const [oldHolder, oldAbsent] = [holder.id, absent.id];
  await owner.declare({ name: "papers", access: "Private", custodians: [oldHolder, oldAbsent] });
  await owner.upload("papers", file);
  await holder.addMirror("papers", owner);
  await holder.until("the copy", () => holder.stores(file));

  const { dataDir } = owner.place;
  await owner.restart(async () => {
    for (const name of await readdir(dataDir)) if (name !== "keys") await rm(join(dataDir, name), { recursive: true });
    for (const one of [holder, absent]) await one.restart(() => one.place.command("identity", "rotate"));
    await owner.declare({ name: "papers", access: "Private", custodians: [holder.id, absent.id] });
  });
  const addByOldId = async ({ node }: MirrorArchive, nodeId: string) => {
    await addPeer(owner.place, { url: node.url, nodeId });
    await owner.until("the key change", async () =>
      (await readFile(dataFiles(dataDir).journal, "utf8")).includes(`"new":"${node.nodeId}"`),
    );
  };
  await addByOldId(absent, oldAbsent);
  await owner.place.ask("peer-remove", { nodeId: oldAbsent });
  await addByOldId(holder, oldHolder);
  await owner.place.command("collection", "restore", holder.node.url);
  // A restore may follow another one, such as the one that the holder's first call starts.
  await owner.place.command("collection", "restore", holder.node.url);

  const restores = () => owner.place.ask("collection-restores", {});
  expect(await restores()).toMatchObject([{ holders: [{ nodeId: holder.id }, { nodeId: absent.id }] }]);
  await owner.until("the files", async () => (await restores())[0]?.state === "Restored");
  expect(await owner.stores(file)).toBe(true);
  expect((await restores())[0]?.holders).toMatchObject([
    { nodeId: holder.id, isTrusted: true },
    { nodeId: absent.id, isTrusted: false },
  ]);
  await owner.untilHolder("papers", absent, { role: "custodian" });
  await owner.place.addPeer(absent.place);
  await owner.until("the restore to end", async () => (await restores()).length === 0);
});

test("a removed holder does not count as admitted while no record can be signed", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await owner.place.ask("collection-add", { name: "papers", access: "Public" });
  await owner.upload("papers", file);
  await holder.addMirror("papers", owner);
  await owner.untilHolder("papers", holder, { enforcesRules: true });
  await holder.stop();
  // A copied data folder signs nothing until its holders have responded.
  await (await owner.snapshot())();

  const page = async () =>
    (await (await owner.user()).get(`/collection/holders?name=papers&admitted=${holder.id}`)).text;
  expect(await page()).toContain("is admitted");
  await owner.place.ask("peer-remove", { nodeId: holder.id });
  expect(await owner.place.ask("collection-restores", {})).toMatchObject([{ isClosed: true }]);
  expect((await owner.place.ask("decision-list", {})).decisions).toMatchObject([{ kind: "closed-collection" }]);
  expect(await page()).not.toContain("is admitted");
});
