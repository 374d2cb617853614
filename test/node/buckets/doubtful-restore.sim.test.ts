/**
 * An archive comes back with a configuration that lacks rules, or without its key.
 *
 * @module-tag system
 * @module-tag gate
 */
import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { groupPath } from "../../../node/src/features/federate/groups/paths.ts";
import { runCommandInProcess } from "../../testkit/clients/node-command.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { simulatedBucket } from "../../testkit/simulation/bucket.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";

const file = sampleFile({ name: "fern", pages: 4 });
const [open = "", early = "", late = "", withdrawn = ""] = file.urls;
const declaring = (...exclude: string[]) => ({ collections: [{ name: "default", access: "Public", exclude }] });

async function backedUp(stack: AsyncDisposableStack) {
  const destination = stack.use(await simulatedBucket()).secrets.all;
  const { archive } = await MirrorArchive.startAll(stack, "archive");
  const [keys, saved] = [join(archive.place.dataDir, "keys"), stack.use(await tempDir("keys")).path];
  await cp(keys, saved, { recursive: true });
  await archive.upload("default", file);
  await archive.restart(() =>
    archive.configure({ ...declaring(early), backup: { destination }, restoreFrom: destination }),
  );
  await world.pass("20s");
  return {
    archive,
    lose: async (hasKey: boolean, config: object = {}) => {
      await archive.restart(async () => {
        await rm(archive.place.dataDir, { recursive: true });
        if (hasKey) await cp(saved, keys, { recursive: true });
        await archive.configure(config);
      });
      await world.pass("20s");
    },
    status: async () => JSON.stringify(await archive.place.ask("status", {})),
  };
}

test("exclusions that the configuration lacks survive two restores, until one step lifts them", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, lose, status } = await backedUp(stack);
  const shown = () => Promise.all([open, early, late, withdrawn].map((url) => archive.shows("default", url)));
  await archive.configure(declaring(early, late));
  await archive.place.ask("withdraw-page", { collection: "default", address: withdrawn, reason: "court order" });
  await world.pass("20s");
  for (const _loss of [1, 2]) {
    await lose(true, declaring());
    expect(await shown()).toEqual([true, false, false, false]);
    expect(await status()).toContain("removed exclusions: 2");
  }
  expect(await archive.place.ask("collection-inherited", { name: "default" })).toMatchObject({
    rules: { exclude: [early, late] },
  });
  expect(await archive.place.ask("collection-lift", { name: "default" })).toEqual({ lifted: "removed exclusions: 2" });
  await archive.restart();
  expect(await shown()).toEqual([true, true, true, false]);
  expect(await status()).not.toMatch(/collection-rules|identity-missing/);
});

test("a missing key is reported until it is back, or its backup is superseded", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, lose, status } = await backedUp(stack);
  const missing = async () => (await archive.place.ask("backup-status", {})).last.missingKey;
  const { id } = archive;
  expect(await status()).toContain("identity-not-exported");
  // Each new identity makes a backup at once.
  for (const _loss of [1, 2]) {
    await lose(false);
    expect(await missing()).toMatchObject({ archive: id });
  }
  expect(await status()).toContain("identity-missing");
  await lose(true);
  expect(await status()).not.toMatch(/identity-missing|backup-uncontinued/);

  await lose(false, { restoreFrom: undefined });
  expect(await missing()).toMatchObject({ archive: id });
  await archive.place.ask("backup-start", { supersede: [(await missing())?.backup ?? ""] });
  await world.pass("20s");
  expect(await missing()).toBeUndefined();
  await archive.restart();
  await world.pass("20s");
  expect(await status()).not.toContain("identity-missing");
});

test("an archive that only restores reports a missing key too, and nothing as safe", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, lose, status } = await backedUp(stack);
  const printed = async (...args: readonly string[]) =>
    (await runCommandInProcess(...args, "--data", archive.place.dataDir)).stdout;
  const doubts = async () => {
    const user = await archive.user();
    const texts = [await printed("copies", "default"), await printed("group", "show", "heritage")];
    for (const path of ["/copies", groupPath("heritage")]) texts.push((await user.get(path)).text);
    return texts.map((text) => text.includes("copies cannot be confirmed"));
  };
  await lose(false, { backup: undefined });
  await printed("group", "create", "heritage", "--space", "1GB");
  await world.pass("20s");
  expect(await status()).toContain("keep the new identity by removing restoreFrom");
  expect(await doubts()).toEqual([true, true, true, true]);
  await archive.restart(() => archive.configure({ restoreFrom: undefined }));
  await world.pass("20s");
  expect(await status()).not.toContain("identity-missing");
  expect(await doubts()).toEqual([false, false, false, false]);
});

test("with its key but without its files, an archive reports nothing as safe until it is restored", async () => {
  await using stack = new AsyncDisposableStack();
  const { archive, lose } = await backedUp(stack);
  const printed = async (line: string) =>
    (await runCommandInProcess(...line.split(" "), "--data", archive.place.dataDir)).stdout;
  const lines = ["copies default", "group show heritage", `group what-if heritage ${archive.id}`];
  await lose(true, { restoreFrom: undefined });
  await printed("group create heritage --space 1GB");
  await world.pass("20s");
  for (const line of lines) expect(await printed(line), line).toContain("copies cannot be confirmed");
  await printed("restore");
  await world.pass("20s");
  for (const line of lines) expect(await printed(line), line).not.toContain("copies cannot be confirmed");
});
