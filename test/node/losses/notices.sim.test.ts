/**
 * An owner is rebuilt from a record that lacks a restriction, and the only witness has just the notice that closed its copy.
 *
 * @module-tag system
 */
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { mirrored, sample, untilStored } from "../mirrors/recovery-steps.ts";
import { KEPT, PAGE, RESTRICTED, servedPaths } from "./readers.ts";

async function keepOnlyKeys(dataDir: string): Promise<void> {
  const paths = (await readdir(dataDir)).map((name) => join(dataDir, name));
  for (const path of paths) if (path !== dataFiles(dataDir).keys) await rm(path, { recursive: true });
}

test("a notice closes the rebuilt collection, and only until an administrator has reopened it", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, closed, other } = await MirrorArchive.startAll(stack, "owner", "closed", "other");
  await mirrored(owner, closed, "town", RESTRICTED, KEPT);
  await other.addMirror("town", owner);
  await other.untilShown("town", PAGE);
  await closed.place.ask("mirror-set", {
    name: "town",
    peer: owner.id,
    collection: "town",
    consent: { opening: true },
  });
  await world.pass("5s");
  const rollBack = await owner.snapshot();
  await other.stop();
  await owner.place.ask("collection-save", { name: "town", access: "Private", embargoSeconds: 0, holders: [] });
  await closed.untilMirror("town", { state: "Refused" });
  const returnToNotice = await closed.snapshot();
  await closed.stop();

  await rollBack();
  await other.start();
  await owner.place.ask("collection-reopen", { name: "town" });
  const later = sample("later");
  await owner.upload("town", later);
  await untilStored(other, later);
  await owner.restart(() => keepOnlyKeys(owner.place.dataDir));
  await owner.place.ask("collection-restore", { address: other.node.url, nodeId: other.id });
  await owner.untilShown("town", PAGE);

  await closed.start();
  await world.pass("30s");
  for (const archive of [owner, closed]) expect(await servedPaths(archive, "town")).toEqual([]);
  expect(await owner.place.ask("collection-restores", {})).toMatchObject([{ collection: "town", isClosed: true }]);
  await owner.place.ask("collection-reopen", { name: "town" });
  await closed.untilPending("town", { kind: "opening", mayBeLost: true });

  // Whoever keeps the notice can show it again after each start of the owner.
  await owner.stop();
  await returnToNotice();
  await owner.start();
  await world.pass("30s");
  expect(await servedPaths(owner, "town")).not.toEqual([]);
});
