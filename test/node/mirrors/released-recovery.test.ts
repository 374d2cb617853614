/**
 * What an owner has lost, at a mirror that runs the last release.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { exportIdentity, importIdentity } from "../../../node/src/federation/identity/identity-exports.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../../tools/cluster/releases.mjs";
import { formGroup, GROUP, untilMember } from "../../testkit/federation/group-archives.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { sample, untilStored } from "./recovery-steps.ts";

test("a rebuilt founder gets its group back from a member that runs the last release", {
  timeout: 600_000,
}, async () => {
  await using stack = new AsyncDisposableStack();
  const program = await releasedProgram(LAST_RELEASE);
  const { owner, released } = await MirrorArchive.startApart(stack, ["owner", killable("released", program)]);
  await formGroup([owner, released]);
  await owner.place.ask("collection-save", {
    name: "diaries",
    access: "Private",
    group: GROUP,
    copies: { minCopies: 2 },
  });
  const [first, next] = [sample("first"), sample("next")];
  await owner.upload("diaries", first);
  await untilStored(released, first);
  const [{ keys }, passphrase] = [dataFiles(owner.place.dataDir), "a long passphrase"];
  const { text } = await exportIdentity(keys, passphrase);
  await owner.restart(async () => {
    await rm(owner.place.dataDir, { recursive: true });
    await importIdentity(keys, text, passphrase, new Date());
  });
  expect(await owner.place.ask("collection-restore", { address: released.node.url })).toEqual(["diaries"]);
  await untilMember(owner, owner, { isCoordinator: true });
  await untilStored(owner, first);
  await owner.upload("diaries", next);
  await untilStored(released, next);
});
