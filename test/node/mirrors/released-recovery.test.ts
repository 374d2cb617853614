/**
 * What an owner has deleted or lost, at a mirror that runs a released program.
 *
 * @module-tag system
 */
import { rm } from "node:fs/promises";
import { expect, test } from "vitest";
import { exportIdentity, importIdentity } from "../../../node/src/federation/identity/identity-exports.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { formGroup, GROUP, untilMember } from "../../testkit/federation/group-archives.ts";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { mirrored, recover, refusal, remove, sample, untilReported, untilStored, withdraw } from "./recovery-steps.ts";

test("a holder of a release gives a collection back, and a file after its consent", { timeout: 600_000 }, async () => {
  await using stack = new AsyncDisposableStack();
  const program = await releasedProgram("9619e632");
  const { current, released } = await MirrorArchive.startAll(stack, "current", killable("released", program));
  const file = sample("old");
  await mirrored(current, released, "old", file);
  await remove(current, "old", file);
  await released.untilShown("old", file.urls[0], false);
  await untilReported(current, "old", 1);
  await recover(current, "old");
  await released.consent("old", await released.untilPending("old", { kind: "opening" }));
  await released.untilShown("old", file.urls[0]);

  await withdraw(current, "old", file);
  await released.untilPending("old", { kind: "deletions" });
  expect(await refusal(current, "recover", "old", "--file", file.sha256)).toContain("accepted the opening");
  await released.consent("old", await released.untilPending("old", { kind: "opening" }));
  await current.untilShown("old", file.urls[0]);
});

test("a holder of a release applies withdrawals with causes, and passes the causes on", {
  timeout: 600_000,
}, async () => {
  await using stack = new AsyncDisposableStack();
  const program = await releasedProgram("9619e632");
  const { owner, released, late } = await MirrorArchive.startAll(stack, "owner", killable("released", program), "late");
  const [trashed, takenDown] = [sample("trashed"), sample("libel")];
  await mirrored(owner, released, "wrong", trashed, takenDown);
  await mirrored(owner, released, "right", trashed, takenDown);
  await owner.api.withdraw(`${trashed.sha256}?trash=true`, "wrong");
  await owner.api.withdraw(takenDown.sha256, "wrong");
  await released.untilPending("wrong", { kind: "deletions", files: 2 });
  await owner.stop();

  await late.addMirror("wrong", owner);
  await late.untilMirror("wrong", { state: "OwnerUnreachable" });
  await late.addMirror("right", owner);
  await late.untilShown("right", trashed.urls[0]);
  await late.untilPending("right", { kind: "opening", examples: [`${takenDown.sha256} (wrong)`] });
});

test("a rebuilt founder gets its group back from a release that names no memberships", {
  timeout: 600_000,
}, async () => {
  await using stack = new AsyncDisposableStack();
  const program = await releasedProgram("39c6209b");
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
