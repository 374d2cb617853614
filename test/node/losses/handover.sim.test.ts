/**
 * An owner loses a takedown, and hands the collection over before the informed holder returns.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { place, withdraw } from "../../testkit/federation/adoption-steps.ts";
import { formGroup, GROUP, untilGroup } from "../../testkit/federation/group-archives.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { sample, untilStored } from "../mirrors/recovery-steps.ts";
import { KEPT, KEPT_PAGE, PAGE, RESTRICTED, servedPaths } from "./readers.ts";
import { Volume } from "./volume.ts";

test.each([1, 2])(
  "the new owner gets a takedown that the former one lacks (losses: %i)",
  async (losses) => {
    await using stack = new AsyncDisposableStack();
    const { owner, heir, holder } = await MirrorArchive.startApart(stack, ["owner", "heir", "holder"]);
    await formGroup([heir, owner, holder]);
    const volume = await Volume.of(owner.place.dataDir, stack.use(await tempDir("volume")).path);
    await owner.restart(() => volume.save("empty"));
    const local = await place(owner, "town", "Public", RESTRICTED, KEPT);
    await world.pass("5s");
    const rollBack = await owner.snapshot();
    await heir.stop();
    await withdraw(owner, "town", PAGE);
    await holder.untilShown(local, PAGE, false);
    await holder.stop();
    await rollBack();
    await heir.start();
    await owner.place.ask("collection-reopen", { name: "town" });
    if (losses === 2) {
      const later = sample("later");
      await owner.upload("town", later);
      await untilStored(heir, later);
      await owner.restart(() => volume.loadInPlace("empty"));
      await owner.untilShown("town", later.urls[0]);
      await world.pass("30s");
    }

    await owner.place.ask("group-hand-over", { name: GROUP, collection: "town", member: heir.id });
    await untilGroup(heir, { handovers: [{ local, state: "offered" }] });
    const { collection } = await heir.place.ask("group-accept", { name: GROUP, mirror: local });
    await world.pass("30s");
    expect(await servedPaths(heir, collection)).not.toEqual([]);

    await holder.start();
    await holder.untilPending(local, { kind: "handover" });
    await world.pass("10s");
    const names = [
      [heir, collection],
      [owner, "town"],
      [holder, local],
    ] as const;
    for (const [at, name] of names) expect(await servedPaths(at, name)).toEqual([]);
    await heir.untilShown(collection, KEPT_PAGE);
  },
  300_000,
);
