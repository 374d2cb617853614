/**
 * Another history hides, and erases nothing until a person confirms it.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sha256Of } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { gzipEach, pageRecord } from "../../testkit/samples/warc-builder.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { erase, untilErasure } from "../archive/erasure-steps.ts";
import { refusal } from "../mirrors/recovery-steps.ts";

const collection = "town";
const [ANN, BOB, SECRET] = ["https://town.example/ann", "https://town.example/bob", "zqxjkvw"];
const bytes = gzipEach([pageRecord(ANN, `<p>${SECRET}`), pageRecord(BOB, "<p>Bob")]);
const hash = sha256Of(bytes);

const hasSecret = ({ place }: MirrorArchive) => filesWithWord([place.dataDir], SECRET).length > 0;
const decisionsAt = async ({ place }: MirrorArchive) => (await place.ask("decision-list", {})).decisions;

async function town(owner: MirrorArchive, holder?: MirrorArchive, deletions = false): Promise<void> {
  await owner.place.ask("collection-add", { name: collection, access: "Public" });
  await owner.api.upload(bytes, collection);
  await holder?.addMirror(collection, owner, { consent: { deletions, fewerCopies: false } });
  await holder?.untilShown(collection, ANN);
}

async function withBackups(stack: AsyncDisposableStack, owner: MirrorArchive): Promise<void> {
  const bucket = stack.use(await simulatedBucket());
  await owner.restart(() => owner.configure({ backup: { destination: bucket.secrets.all, schedule: "0 0 1 7 *" } }));
}

async function backUp({ place }: MirrorArchive): Promise<void> {
  await world.pass("2s");
  await place.command("backup");
}

/** The owner keeps only its keys. */
async function rebuild(owner: MirrorArchive, holder: MirrorArchive): Promise<void> {
  await owner.restart(async () => {
    const { journal, catalog, blobs } = dataFiles(owner.place.dataDir);
    for (const path of [journal, catalog, `${catalog}-wal`, `${catalog}-shm`, blobs])
      await rm(path, { force: true, recursive: true });
    await owner.configure({ backup: undefined });
  });
  await owner.place.ask("collection-restore", { address: holder.node.url, nodeId: holder.id, approve: [] });
  await world.pass("1m");
}

/** Expects that the page is hidden and stored, and that one choice erases it. */
async function confirmErasure(at: MirrorArchive): Promise<void> {
  const { choices } = await at.until("the decision", async () =>
    (await decisionsAt(at)).find(({ kind }) => kind === "erasure-inherited"),
  );
  await world.pass("10m");
  expect([await at.shows(collection, ANN), hasSecret(at)]).toEqual([false, true]);
  expect(await at.place.ask("erasure-list", { collection })).toMatchObject([{ state: "incomplete" }]);
  expect((await at.place.ask("erasure-list", { collection }))[0]?.files[0]?.takenDownAt).toBeUndefined();
  expect((await decisionsAt(at)).map(({ kind }) => kind).toSorted()).toEqual(["erasure-inherited", "trashed-file"]);
  const { stdout } = await runCommandInProcess(
    "erase-page",
    ANN,
    "--collection",
    collection,
    "--reason",
    "order",
    "--dry-run",
    "--data",
    at.place.dataDir,
  );
  expect(stdout).toMatch(/replaced by a copy without the page: 1/);
  await untilErasure(at, await at.place.ask("erase-page", choices[0]?.input as never), "complete");
  await world.pass("2m");
  expect([await at.shows(collection, BOB), hasSecret(at), await decisionsAt(at)]).toEqual([true, false, []]);
}

test.each(["stands", "was lifted"])("a snapshot from before an erasure that %s", async (withdrawal) => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await withBackups(stack, owner);
  await town(owner);
  await backUp(owner);
  const rollBack = await owner.snapshot();
  const { id } = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  if (withdrawal === "was lifted") await owner.place.ask("withdrawn-page-restore", { collection, id });
  await backUp(owner);
  await rollBack();
  expect(await owner.shows(collection, ANN)).toBe(false);
  expect(await owner.place.ask("trash-list", {})).toMatchObject([{ hash, isUnreviewed: true }]);
  if (withdrawal === "stands") await confirmErasure(owner);
});

test("a confirmation does not bring back the original of a copy that was taken down", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner } = await MirrorArchive.startAll(stack, "owner");
  await withBackups(stack, owner);
  await town(owner);
  await backUp(owner);
  const rollBack = await owner.snapshot();
  const { files } = await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await owner.place.ask("withdraw", { collection, hash: files[0]?.copy ?? "", trash: true });
  await backUp(owner);
  await rollBack();
  await erase(owner, ANN, { collection });
  await world.pass("1m");
  expect([await owner.shows(collection, ANN), await owner.shows(collection, BOB)]).toEqual([false, false]);
});

test.each([false, true])(
  "a file in review goes to no backup, and no holder is asked to delete it until a person decides; rebuilt: %s",
  async (isRebuilt) => {
    await using stack = new AsyncDisposableStack();
    const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
    await withBackups(stack, owner);
    await town(owner, holder, true);
    await backUp(owner);
    const rollBack = await owner.snapshot();
    await holder.stop();
    await owner.place.ask("withdraw", { collection, hash, erase: true });
    await world.pass("10s");
    await rollBack();
    await holder.start();
    await holder.untilShown(collection, ANN, false);
    await world.pass("10m");
    await backUp(owner);
    expect((await owner.place.ask("backup-list", {})).map(({ files }) => files).toSorted((a, b) => a - b)).toEqual([
      0, 1,
    ]);
    expect([hasSecret(owner), hasSecret(holder), (await holder.mirror(collection)).pending]).toEqual([true, true, []]);
    if (isRebuilt) await rebuild(owner, holder);
    const { choices = [] } = (await decisionsAt(owner)).find(({ kind }) => kind === "trashed-file") ?? {};
    expect(hasSecret(holder)).toBe(true);
    await owner.place.ask(choices[0]?.operation as "withdraw", choices[0]?.input as never);
    await world.pass("5m");
    expect([hasSecret(owner), hasSecret(holder)]).toEqual([false, false]);
  },
);

test("a rebuilt owner knows an erasure, and does not recover the original", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await town(owner, holder);
  await untilErasure(owner, await erase(owner, ANN, { collection }), "complete");
  await holder.untilPending(collection, { kind: "deletions" });
  await rebuild(owner, holder);
  await owner.untilShown(collection, BOB);
  expect(await owner.place.ask("erasure-list", { collection })).toMatchObject([{ address: ANN, files: [{ hash }] }]);
  expect(await refusal(owner, "recover", collection, "--file", hash)).toMatch(/erased/);
  expect([hasSecret(owner), hasSecret(holder)]).toEqual([false, true]);
});

test("an adopter keeps a pending erasure, and shows the original to nobody", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await town(owner, holder);
  await erase(owner, ANN, { collection });
  await holder.untilPending(collection, { kind: "deletions" });
  await owner.stop();
  await holder.place.ask("mirror-adopt", { name: collection });
  expect((await holder.collections()).toSorted()).toEqual(["default", collection]);
  await confirmErasure(holder);
});

test("a restarted holder asks the owner before it shows its mirror, but not for long", async () => {
  await using stack = new AsyncDisposableStack();
  const { owner, holder } = await MirrorArchive.startAll(stack, "owner", "holder");
  await town(owner, holder);
  await holder.restart(async () => {
    await owner.place.ask("withdraw-page", { collection, address: ANN, reason: "court order" });
  });
  expect(await holder.shows(collection, ANN)).toBe(false);

  await holder.stop();
  using _frozen = { [Symbol.dispose]: world.freeze(owner.place) };
  await holder.start();
  const startMs = performance.now();
  expect((await holder.api.get("/readyz")).status).toBe(200);
  await holder.shows("default", BOB);
  expect(performance.now() - startMs).toBeLessThan(1_000);
  expect(await holder.shows(collection, BOB)).toBe(true);
  expect(performance.now() - startMs).toBeLessThan(4_000);
});
