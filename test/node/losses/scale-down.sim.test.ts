/**
 * Each restriction while a pod is scaled away, whose volume stays.
 *
 * @module-tag system
 */
import { readFile, writeFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { type OperatedMember, operatedArchive } from "../../testkit/nodes/operated-archive.ts";
import { world } from "../../testkit/simulation/world.ts";
import { filesWithWord } from "../../testkit/volumes/word-scan.ts";
import { untilErasure } from "../archive/erasure-steps.ts";
import { KEPT, KEPT_PAGE, PAGE, RESTRICTED } from "./readers.ts";

const collection = "town";
const CLAIM = "data-library-1";
const takedown = { collection, address: PAGE, reason: "court order" };

async function scaledDown(stack: AsyncDisposableStack) {
  const archive = stack.use(await operatedArchive(2));
  const [zero, one] = archive.members as [OperatedMember, OperatedMember];
  const both = { members: [zero.name, one.name] };
  await archive.publish(both);
  const [atZero, atOne] = await Promise.all([zero.start(), one.start()]);
  await zero.place.ask("collection-add", { name: collection, access: "Public" });
  for (const { bytes } of [RESTRICTED, KEPT]) await atZero.upload(bytes, collection);
  await world.pass("5s");
  expect(await atOne.cdx(PAGE, collection)).toHaveLength(1);
  await Promise.all([zero.place.end(), one.place.end()]);
  // In a cluster, the name of the pod no longer resolves.
  await writeFile(zero.configFile, (await readFile(zero.configFile, "utf8")).replace(`"${one.url}"`, ""));
  await archive.publish({ members: [zero.name], spareVolumes: [CLAIM] });
  await zero.start();
  return { archive, zero, one, scaleUp: () => archive.publish(both) };
}

test.each([
  ["page", "withdraw-page", takedown],
  ["file", "withdraw", { collection, hash: RESTRICTED.sha256, erase: true }],
  ["erasure", "erase-page", takedown],
  ["exclusion", "collection-save", { name: collection, access: "Public", embargoSeconds: 0, exclude: [PAGE] }],
  ["private", "collection-set", { name: collection, access: "Private" }],
  ["trash", "collection-remove", { name: collection, trash: true }],
] as const)("%s: the returning pod never shows the page", async (_restriction, operation, input) => {
  await using stack = new AsyncDisposableStack();
  const { zero, one, scaleUp } = await scaledDown(stack);
  await zero.place.ask(operation, input as never);
  await world.pass("1m");
  await scaleUp();
  await one.start();
  const { status } = await fetch(`${one.webUrl}/${collection}/2030id_/${PAGE}`, { redirect: "manual" });
  expect(status).toBeGreaterThanOrEqual(400);
});

test.each(["catches up", "is deleted"])("an erasure names the volume, and is complete when it %s", async (end) => {
  await using stack = new AsyncDisposableStack();
  const { archive, zero, one, scaleUp } = await scaledDown(stack);
  const erasure = await zero.place.ask("erase-page", takedown);
  await world.pass("10m");
  const { obstacles } = await untilErasure(zero, erasure, "incomplete", "spare-volume");
  expect(obstacles).toMatchObject([{ subject: CLAIM }]);
  if (end === "is deleted") await archive.publish({ members: [zero.name] });
  else {
    await scaleUp();
    await untilErasure(zero, erasure, "waiting", "replica");
    expect(await (await one.start()).cdx(KEPT_PAGE, collection)).toHaveLength(1);
  }
  await untilErasure(zero, erasure, "complete");
  const isOriginal = (path: string) => path.includes(RESTRICTED.sha256.slice(-32));
  expect(filesWithWord([one.place.dataDir], RESTRICTED.word).some(isOriginal)).toBe(end === "is deleted");
});
