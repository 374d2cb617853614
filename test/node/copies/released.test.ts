/**
 * Copies that the last release has made, through the upgrades of their holder and their source.
 *
 * @module-tag system
 */
import { expect, test } from "vitest";
import { releasedProgram } from "../../../tools/cluster/released-program.mjs";
import { killable, MirrorArchive } from "../../testkit/federation/mirror-archives.ts";
import { collection, declare, files, isPublic, pages, pair, problemsOf, shown } from "./chain.ts";

test("they count as their peer's, at the level of their collection", { timeout: 600_000 }, async () => {
  await using cleanUp = new AsyncDisposableStack();
  const program = await releasedProgram("52d0ad522");
  const names = [killable("A", program), killable("B", program), killable("C")];
  const { A, B, C } = await MirrorArchive.startApart(cleanUp, names);
  await pair(A, B);
  await pair(B, C);
  for (const archive of [A, B, C]) await declare(archive, "Federation");
  await A.upload(collection, files.target, files.other);
  await B.place.ask("policy-add", { name: "copies", peers: [A.id], intervalSeconds: 1 });
  for (const { url } of [pages.target, pages.other]) await B.untilShown(collection, url);
  await A.place.ask("withdraw-page", { collection, address: pages.target.url, reason: "order" });

  await B.upgrade();
  await B.until("the report", async () => (await problemsOf(B)).includes("copies-limit-peers"));
  await declare(B, "Public");
  expect(await isPublic(B, pages.other)).toBe(false);
  await B.upload(collection, files.late);
  await C.place.ask("policy-add", { name: "copies", peers: [B.id], intervalSeconds: 1, includeCopies: true });
  await C.untilShown(collection, pages.late.url);
  expect(await C.stores(files.other)).toBe(false);

  await A.upgrade();
  await B.untilShown(collection, pages.target.url, false);
  expect(await shown(B, pages.sibling, pages.other)).toEqual([true, true]);

  B.place.program = program;
  await B.restart();
  expect(await shown(B, pages.target, pages.sibling)).toEqual([false, true]);
});
