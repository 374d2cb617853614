/**
 * Sequences that few seeds have, after which the archives settle only if an administrator acts as the manual says.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { world } from "../../testkit/simulation/world.ts";
import { Consortium } from "./consortium.ts";
import { unsettledMaps } from "./copy-maps.ts";
import { keptName, OWNER } from "./mirror-steps.ts";
import { SHORT } from "./scenario.ts";
import { SIMULATED_SURROUNDINGS } from "./surroundings.ts";

test("a declared collection that was opened after its backup is opened again after the restore", async () => {
  await using consortium = new Consortium(SHORT, SIMULATED_SURROUNDINGS);
  await consortium.start();
  const news = { at: 1, collection: "news" } as const;
  await consortium.run({ kind: "upload", ...news, file: 0 });
  await consortium.run({ kind: "set-access", ...news, access: "Private" });
  await consortium.run({ kind: "back-up", at: 1 });
  await consortium.run({ kind: "set-access", ...news, access: "Public" });
  await consortium.run({ kind: "restore", at: 1 });
  const entries = await sendNodeCommand(consortium.member(1).dataDir, "collection-list", {});
  expect(entries.find(({ key }) => key === "news")?.value.access).toBe("Public");
});

test("other holders count a mirror that the owner has admitted again, once it is opened", async () => {
  await using consortium = new Consortium(SHORT, SIMULATED_SURROUNDINGS);
  await consortium.start();
  await consortium.run({ kind: "kept-upload", file: 0 });
  for (const at of [1, 2]) await consortium.run({ kind: "kept-mirror", at });
  // The first request starts the counting.
  await unsettledMaps(consortium);
  for (const kind of ["block", "approve"] as const) {
    await world.pass("20s");
    await consortium.run({ kind, at: OWNER, peer: 2 });
  }
  const differences = async () => {
    await world.pass("40s");
    await consortium.member(1).verify(keptName(1));
    await world.pass("10s");
    return unsettledMaps(consortium);
  };
  expect(await differences()).toEqual([
    "the map of kept-at-1 at archive 1 counts file 0 at [0,1], but it is at [0,1,2]",
  ]);
  expect(await differences()).toEqual([]);
});
