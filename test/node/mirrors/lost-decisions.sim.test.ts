/**
 * A decision that one history lacks makes no recovery show more, and no holder erase by itself.
 *
 * @module-tag system
 */
import { describe, expect, test } from "vitest";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { entryOf, mirrored, remove, sample, untilStored } from "./recovery-steps.ts";

const [fern, moss] = [sample("fern"), sample("moss")];
const [shown = "", excluded = "", takenDown = ""] = fern.urls;

async function recover(owner: MirrorArchive, ...files: readonly string[]): Promise<void> {
  const input = { name: "news", ...(files.length > 0 && { files: [...files] }) };
  await owner.until("the recovery", () => owner.place.ask("collection-recover", input));
  await owner.untilShown("news", shown);
}

const entrust = (owner: MirrorArchive, ...holders: readonly MirrorArchive[]) =>
  owner.place.ask("collection-set", { name: "news", fields: { custodians: holders.map(({ id }) => id) } });

describe("a collection that is recovered after a stale deletion is private, with the later restrictions", () => {
  /** Leaves the holder stopped, and the owner in the state of the deletion. */
  async function loseRecovery(owner: MirrorArchive, holder: MirrorArchive, trash = false): Promise<void> {
    await owner.place.ask("collection-remove", { name: "news", trash, erase: !trash });
    await untilStored(owner, fern, trash);
    await holder.untilMirror("news", { state: "Closed" });
    const rollBack = await owner.snapshot();
    await recover(owner);
    await untilStored(owner, moss);
    if (!trash) await holder.consent("news", await holder.untilPending("news", { kind: "opening" }));
    await holder.untilShown("news", takenDown);
    await owner.api.withdraw(moss.sha256, "news");
    await owner.place.ask("collection-save", { name: "news", exclude: [excluded] });
    await owner.place.ask("withdraw-page", { collection: "news", address: takenDown, reason: "asked" });
    await holder.untilShown("news", takenDown, false);
    await holder.stop();
    await rollBack();
  }
  const restricted = (at: MirrorArchive) =>
    Promise.all([excluded, takenDown, moss.urls[0]].map((url) => at.shows("news", url)));

  test.each([
    { isCustodian: true, trash: false },
    { isCustodian: false, trash: false },
    { isCustodian: true, trash: true },
  ])("after a change of keys (custodian: $isCustodian, trash: $trash)", async ({ isCustodian, trash }) => {
    await using stack = new AsyncDisposableStack();
    const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
    await mirrored(owner, holder, "news", fern, moss);
    if (isCustodian) await entrust(owner, holder);
    await loseRecovery(owner, holder, trash);
    if (trash) await remove(owner, "news", fern, moss);
    await owner.restart(() => owner.place.command("identity", "rotate"));
    await holder.start();
    await holder.untilMirror("news", { state: "Closed" });
    await recover(owner);
    expect(await entryOf(owner, "news")).toMatchObject({ access: "Private", exclude: [excluded] });
    expect(await restricted(owner)).toEqual([false, false, false]);
  });

  test("while only an outdated holder responds", async () => {
    await using stack = new AsyncDisposableStack();
    const { owner, holder, stale } = await MirrorArchive.startAll(stack, "owner", "holder", "stale");
    await mirrored(owner, holder, "news", fern, moss);
    await stale.addMirror("news", owner);
    for (const file of [fern, moss]) await untilStored(stale, file);
    await stale.stop();
    await loseRecovery(owner, holder);
    await stale.start();
    await recover(owner);
    expect(await entryOf(owner, "news")).toMatchObject({ access: "Private" });
    await holder.start();
    await owner.until("the later restrictions", async () => !(await restricted(owner)).includes(true));
  });
});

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
    await stale.restart(() => recover(owner, ...named));
    await owner.api.withdraw(fern.sha256, "news");
    await untilStored(absent, fern, false);
  });
});

describe("a recovery does not show a page that was taken down while only erased files had it", () => {
  test.each([
    { what: "file", isIndexRebuilt: false },
    { what: "file", isIndexRebuilt: true },
    { what: "collection", isIndexRebuilt: false },
  ])("a peer asks after the $what was erased (index rebuilt: $isIndexRebuilt)", async ({ what, isIndexRebuilt }) => {
    await using stack = new AsyncDisposableStack();
    const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
    await mirrored(owner, holder, "news", fern);
    await (what === "file" ? owner.api.withdraw(fern.sha256, "news") : remove(owner, "news", fern));
    if (isIndexRebuilt) await owner.restart(() => owner.place.command("rebuild"));
    await holder.place.ask("withdraw-page", { collection: "default", address: takenDown, reason: "a", askPeers: true });
    await acceptRequest(owner, holder);
    await recover(owner, ...(what === "file" ? [fern.sha256] : []));
    expect(await owner.shows("news", takenDown)).toBe(false);
  });

  test("a peer asks for a file of an erased collection", async () => {
    await using stack = new AsyncDisposableStack();
    const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
    await mirrored(owner, holder, "news", fern, moss);
    await remove(owner, "news", fern, moss);
    await holder.upload("default", moss);
    await holder.place.ask("withdraw", {
      collection: "default",
      hash: moss.sha256,
      reason: "a",
      askPeers: true,
      erase: true,
    });
    await acceptRequest(owner, holder);
    expect(await owner.place.ask("collection-recover", { name: "news" })).toEqual({ withdrawnFiles: 1 });
  });

  test("the collection with the takedown is erased too", async () => {
    await using stack = new AsyncDisposableStack();
    const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
    await mirrored(owner, holder, "news", fern, moss);
    await owner.place.ask("collection-add", { name: "trial", access: "Public" });
    await owner.upload("trial", fern, moss);
    await remove(owner, "news");
    await owner.place.ask("withdraw-page", { collection: "trial", address: takenDown, reason: "asked" });
    await owner.api.withdraw(moss.sha256, "trial");
    await remove(owner, "trial", fern, moss);
    await recover(owner);
    await world.pass("5s");
    expect([await owner.shows("news", takenDown), await owner.stores(moss)]).toEqual([false, false]);
  });

  test("the archive was rebuilt after the takedown in another collection", async () => {
    await using stack = new AsyncDisposableStack();
    const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
    const rebuild = await owner.snapshot();
    await mirrored(owner, holder, "news", fern);
    await mirrored(owner, holder, "trial", moss);
    await remove(owner, "news", fern);
    await holder.untilMirror("news", { state: "Closed" });
    await owner.place.ask("withdraw-page", { collection: "trial", address: takenDown, reason: "asked" });
    await world.pass("20s");
    await rebuild();
    await untilStored(owner, moss);
    await recover(owner);
    expect(await owner.shows("news", takenDown)).toBe(false);
  });

  async function acceptRequest(owner: MirrorArchive, peer: MirrorArchive): Promise<void> {
    const { request, answer } = await peer.until("the response", async () => {
      await peer.place.ask("withdrawal-request-refresh", {});
      return (await peer.place.ask("withdrawal-request-list-sent", {})).find((one) => one.answer !== undefined);
    });
    expect(answer).toEqual({ state: "received" });
    await owner.place.ask("withdrawal-request-decide", { peer: peer.id, id: request.id, decision: "accept" });
  }
});

test("a lost record that was given up before a deletion does not make the recovered collection private", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await mirrored(owner, holder, "news", fern);
  const rollBack = await owner.snapshot();
  await owner.place.ask("collection-save", { name: "news", exclude: [excluded] });
  await world.pass("5s");
  const forget = await holder.snapshot();
  await holder.stop();
  await rollBack();
  await owner.restart(() => owner.place.command("identity", "rotate"));
  await holder.start();
  await world.pass("20s");
  await owner.place.ask("collection-reopen", { name: "news" });
  await world.pass("5s");
  await remove(owner, "news", fern);
  await world.pass("5s");
  await owner.restart(forget);
  await recover(owner);
  expect(await entryOf(owner, "news")).toMatchObject({ access: "Public" });
});

test("a deletion that has replaced a lost record reaches a holder after a change of keys", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder, absent } = await MirrorArchive.startAll(stack, "owner", "holder", "absent");
  await mirrored(owner, holder, "news", fern);
  await absent.addMirror("news", owner);
  await absent.untilShown("news", shown);
  await absent.stop();
  const rollBack = await owner.snapshot();
  await remove(owner, "news", fern);
  await holder.untilShown("news", shown, false);
  await rollBack();
  await world.pass("10s");
  await remove(owner, "news", fern);
  await holder.restart();
  await world.pass("10s");
  await owner.restart(() => owner.place.command("identity", "rotate"));
  await absent.start();
  await absent.untilShown("news", shown, false);
});

test("a holder is asked about a file that it never had, once the owner has given up its withdrawal", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await mirrored(owner, holder, "news", fern);
  await holder.stop();
  await owner.upload("news", moss);
  await world.pass("2s");
  const rollBack = await owner.snapshot();
  await owner.api.withdraw(moss.sha256, "news");
  await holder.start();
  await owner.untilHolder("news", holder, { state: "confirmed" });
  await holder.stop();
  await rollBack();
  await owner.restart(() => owner.place.command("identity", "rotate"));
  await owner.place.ask("collection-reopen", { name: "news" });
  await holder.start();
  await holder.consent("news", await holder.untilPending("news", { kind: "opening", files: 1 }));
  await holder.untilShown("news", moss.urls[0]);
});
