/**
 * A decision that one history lacks makes no recovery show more, and no holder erase by itself.
 *
 * @module-tag system
 */
import { describe, expect, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { mirrored, remove, sample, untilStored } from "./recovery-steps.ts";

const [fern, moss] = [sample("fern"), sample("moss")];
const [shown = ""] = fern.urls;

async function recover(owner: MirrorArchive, ...files: readonly string[]): Promise<void> {
  const input = { name: "news", ...(files.length > 0 && { files: [...files] }) };
  await owner.until("the recovery", () => owner.place.ask("collection-recover", input));
  await owner.untilShown("news", shown);
}

const entrust = (owner: MirrorArchive, ...holders: readonly MirrorArchive[]) =>
  owner.place.ask("collection-set", { name: "news", fields: { custodians: holders.map(({ id }) => id) } });

describe("a holder that missed a recovery keeps the file, in spite of its consent in advance", () => {
  test.each([
    { what: "file", loss: "rebuild", from: "owner" },
    { what: "file", loss: "rebuild", from: "holder" },
    { what: "file", loss: "rollback", from: "owner" },
    { what: "collection", loss: "rollback", from: "owner" },
  ])("the removal of the $what comes from the $from after a $loss", async ({ what, loss, from }) => {
    await using stack = new AsyncDisposableStack();
    const { owner, stale, absent } = await MirrorArchive.startAll(stack, "owner", "stale", "absent");
    const rebuild = loss === "rebuild" ? await owner.snapshot() : undefined;
    await mirrored(owner, stale, "news", fern, moss);
    await entrust(owner, stale, absent);
    await absent.addMirror("news", owner, { consent: { deletions: true, opening: true } });
    await Promise.all([fern, moss].map((file) => untilStored(absent, file)));
    await stale.consent("news", await stale.untilPending("news", { kind: "custodians" }));
    await absent.stop();
    await (what === "file" ? owner.api.withdraw(fern.sha256, "news") : remove(owner, "news", fern, moss));
    await stale.untilPending("news", { kind: "deletions" });
    const [lose, forget] = [rebuild ?? (await owner.snapshot()), await stale.snapshot()];
    const named = what === "file" ? [fern.sha256] : [];
    await recover(owner, ...named);
    await owner.stop();
    await forget();
    await lose();
    await untilStored(owner, moss, what === "file");
    if (from === "holder") await owner.stop();

    await absent.start();
    await absent.untilShown("news", shown, false);
    if (from === "holder") await owner.start();
    await world.pass("20s");
    expect(await absent.stores(fern)).toBe(true);
    await absent.restart();
    await absent.untilPending("news", { kind: "deletions" });
    await stale.stop();
    await recover(owner, ...named);
    await owner.api.withdraw(fern.sha256, "news");
    await untilStored(absent, fern, false);
  });
});
