/**
 * A file is taken down at the last moment before its returning copy is stored.
 *
 * @module-tag system
 * @module-tag gate
 */
import { afterEach, expect, test, vi } from "vitest";
import { FileHistory } from "../../../node/src/archive/history/file-history.ts";
import { ItemFetch } from "../../../node/src/federation/sync/download/item-fetch.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { mirrored, remove, sample } from "./recovery-steps.ts";

const file = sample("town");

afterEach(() => vi.restoreAllMocks());

/** Runs `action` once: after a downloaded file has passed its last check, and before the archive gets it. */
function afterLastCheck(action: () => Promise<unknown>): void {
  const fetch = Reflect.get(ItemFetch.prototype, "fetch");
  const freedOf = Reflect.get(FileHistory.prototype, "freedOf");
  let isDownloaded = false;
  vi.spyOn(ItemFetch.prototype, "fetch").mockImplementation(function (this: ItemFetch, request, _phase, signal) {
    const note = (phase: string) => {
      isDownloaded = phase === "verifying";
    };
    return fetch.call(this, request, note, signal);
  });
  vi.spyOn(FileHistory.prototype, "freedOf").mockImplementation(async function (this: FileHistory, ...query) {
    const freed = await freedOf.apply(this, query);
    if (!isDownloaded) return freed;
    vi.restoreAllMocks();
    await action();
    return freed;
  });
}

test.each(["collection", "file"])("the takedown stands during the recovery of a %s", async (what) => {
  await using cleanUp = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(cleanUp, "owner", "holder");
  await mirrored(owner, holder, "town", file);
  const takeDown = vi.fn(() => owner.place.ask("withdraw", { collection: "town", hash: file.sha256, erase: true }));
  if (what === "collection") await remove(owner, "town", file);
  else await owner.place.ask("withdraw", { collection: "town", hash: file.sha256, erase: true });
  await holder.untilShown("town", file.urls[0], false);

  afterLastCheck(() => takeDown());
  await owner.place.ask("collection-recover", { name: "town", ...(what === "file" && { files: [file.sha256] }) });
  await world.pass("30s");
  expect(takeDown).toHaveResolvedTimes(1);
  expect([await owner.shows("town", file.urls[0]), await owner.stores(file)]).toEqual([false, false]);
  expect(await owner.place.ask("collection-restores", {})).toEqual([]);
});
