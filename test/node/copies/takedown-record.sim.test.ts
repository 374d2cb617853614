/** What a source's record of a takedown says about the holders of copies, and what only their administrators can do. */
import { expect, test } from "vitest";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { world } from "../../testkit/simulation/world.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";
import { choose, decisionsOf, holderState, savePolicy } from "./steps.ts";

const collection = "default";
const FILE = sampleFile({ name: "ann", pages: 2 });
const [PAGE = "", SIBLING = ""] = FILE.urls;

async function withCopy(cleanUp: AsyncDisposableStack) {
  const { source, holder } = await MirrorArchive.startAll(cleanUp, "source", "holder");
  await source.upload(collection, FILE);
  await savePolicy(holder, "copies", { peers: [source.id] });
  await holder.untilShown(collection, PAGE);
  await world.pass("10s");
  /** After the seconds within which a holder follows. */
  const seen = async (id: string) => {
    await world.pass("15s");
    const record = await holderState(source, { collection, id }, holder);
    return { record, shows: await holder.shows(collection, PAGE), stores: await holder.stores(FILE) };
  };
  return { source, holder, seen };
}

async function decide(at: MirrorArchive, kind: string, choice: string): Promise<void> {
  const decisions = await decisionsOf(at, kind);
  expect(decisions).toHaveLength(1);
  await choose(at, decisions[0], choice);
}

test("an erasure completes while the holder is away, which then hides the page, and erases it when it consents", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { source, holder, seen } = await withCopy(cleanUp);
  await holder.stop();
  const { id } = await erase(source, PAGE);
  await untilErasure(source, { collection, id }, "complete");
  expect(await holderState(source, { collection, id }, holder)).toBe("unknown");

  await holder.start();
  expect(await seen(id)).toEqual({ record: "hidden", shows: false, stores: true });
  await savePolicy(holder, "copies", { peers: [source.id] });
  await world.pass("15s");
  await decide(holder, "consent-deletions", "accept");
  expect(await seen(id)).toEqual({ record: "reportedly-erased", shows: false, stores: false });
  expect(await holder.shows(collection, SIBLING)).toBe(true);
});

test("a holder that declines keeps a withdrawn file hidden, and one that restores it has overruled the source", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { source, holder, seen } = await withCopy(cleanUp);
  const hash = FILE.sha256;
  await source.place.ask("withdraw", { collection, hash, erase: true });
  expect(await seen(hash)).toEqual({ record: "hidden", shows: false, stores: true });
  await decide(holder, "consent-deletions", "decline");
  expect(await seen(hash)).toEqual({ record: "hidden", shows: false, stores: true });

  const preview: unknown = await holder.place.ask("trash-restore-file.preview" as never, { collection, hash } as never);
  expect(preview).toHaveProperty("notes.0.code", "source-overruled");
  await holder.place.ask("trash-restore-file", { collection, hash });
  await savePolicy(holder, "copies", { peers: [source.id] });
  expect(await seen(hash)).toEqual({ record: "overruled", shows: true, stores: true });
});

test("a holder that restores a withdrawn page has overruled the source, and is unknown once it is blocked", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { source, holder, seen } = await withCopy(cleanUp);
  const { id } = await source.place.ask("withdraw-page", { collection, address: PAGE, reason: "court order" });
  expect(await seen(id)).toEqual({ record: "hidden", shows: false, stores: true });

  const pages = await holder.place.ask("withdrawn-page-list", { collection });
  expect(JSON.stringify(pages), "the holder never learns the reason").not.toContain("court order");
  for (const page of pages) await holder.place.ask("withdrawn-page-restore", { collection, id: page.id });
  await savePolicy(holder, "copies", { peers: [source.id] });
  expect(await seen(id)).toEqual({ record: "overruled", shows: true, stores: true });

  await source.place.ask("peer-block", { nodeId: holder.id });
  expect(await seen(id)).toEqual({ record: "unknown", shows: true, stores: true });
});

test("a holder that declines an opening keeps the page hidden", async () => {
  await using cleanUp = new AsyncDisposableStack();
  const { source, holder } = await withCopy(cleanUp);
  const { id } = await source.place.ask("withdraw-page", { collection, address: PAGE, reason: "court order" });
  await holder.untilShown(collection, PAGE, false);
  await source.place.ask("withdrawn-page-restore", { collection, id });
  await world.pass("15s");
  await decide(holder, "consent-opening", "decline");
  await savePolicy(holder, "copies", { peers: [source.id] });
  await world.pass("15s");
  expect([await holder.shows(collection, PAGE), await holder.shows(collection, SIBLING)]).toEqual([false, true]);
  expect(await decisionsOf(holder, "consent-opening")).toEqual([]);
});
