/** Administrators delete collections: the files are freed everywhere, and the name is never used again. */
import { readdir } from "node:fs/promises";
import { expect, test } from "vitest";
import { DELETED_COLLECTION } from "../../../node/src/contract/collections/collection-rules.ts";
import { dataFiles } from "../../../node/src/platform/config/data-files.ts";
import { logIn } from "../../testkit/clients/logged-in.ts";
import { makeCollection, publicCollections, returnCollection } from "../../testkit/clients/made-collection.ts";
import { NodeArchive, type SampleFile, sampleFile } from "../../testkit/clients/uploads.ts";
import { configOf, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { archiveMembers } from "../../testkit/nodes/archive-members.ts";
import { startTestNode } from "../../testkit/nodes/node-in-process.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const SOON = { deadlineMs: 60_000 };
const OPEN = { access: "Public" as const, embargoSeconds: 0, exclude: [] };
const [only, both] = [sampleFile({ name: "only", pages: 1 }), sampleFile({ name: "both", pages: 1 })];

async function isStored(dataDir: string, { sha256 }: SampleFile): Promise<boolean> {
  return (await readdir(dataFiles(dataDir).blobs, { recursive: true })).some((path) => path.includes(sha256));
}

test("a deletion needs the name, frees what no other collection has, and continues after a crash", async () => {
  await using dir = await tempDir("deleted");
  const left = sampleFile({ name: "left", pages: 1 });
  // What a crash leaves right after a deletion was stored.
  const stopped = await startedArchive(configOf(dir.path, [{ name: "default", ...OPEN }]));
  await stopped.services.collectionList.save("crashed", OPEN, "");
  await storeFile(stopped, "crashed", left.bytes);
  await stopped.services.settings.remove("collections", "crashed", "");
  await stopped.stop(AbortSignal.timeout(30_000));

  await using node = await startTestNode({ dataDir: dir.path });
  await using archive = new NodeArchive(node);
  await waitUntil("the file of the crashed deletion to go", async () => !(await isStored(dir.path, left)), SOON);
  const person = await logIn(node);
  const create = () => person.send("/collection", "/collection", { name: "news", new: "true", access: "Public" });
  const remove = (name: string, confirm = name) =>
    person.send("/collection", "/collection/delete", { name, confirm, trash: "false" });
  expect(await remove("default")).toBe(400);
  expect(await create()).toBe(303);
  await archive.upload(both.bytes);
  for (const { bytes } of [only, both]) await archive.upload(bytes, "news");
  const isCounted = async () => (await person.get("/collection/delete?name=news")).text.includes("<li>2 files (");
  await waitUntil("the confirmation to count the files", isCounted, SOON);
  expect(await remove("news", "new")).toBe(400);
  expect(await publicCollections(node)).toEqual(["default", "news"]);

  expect(await remove("news")).toBe(303);
  expect(await publicCollections(node)).toEqual(["default"]);
  expect((await archive.upload(only.bytes, "news")).status).toBe(404);
  await waitUntil("the file to go", async () => !(await isStored(dir.path, only)), SOON);
  expect((await archive.content(both.sha256)).status).toBe(200);
  expect(await create()).toBe(400);
  expect((await person.get("/changes")).text).toContain("Collection deleted");
});

test("a deletion that a former primary returns wins, reaches replicas, and is not undone by older values", {
  tags: "full",
}, async () => {
  await using members = await archiveMembers(2);
  const [, second] = members.places;
  if (second === undefined) throw new Error("there are two members");
  await using node = await members.startNewPrimary();
  await using primary = new NodeArchive(node);
  const replica = await second.start();
  await makeCollection(node, "news", "Public");
  await primary.upload(only.bytes, "news");
  await waitUntil("the copy at the replica", () => isStored(second.dataDir, only), SOON);

  await returnCollection(node, "news", DELETED_COLLECTION);
  await makeCollection(node, "news", "Public");
  for (const member of [node, replica]) {
    await waitUntil("the file to go", async () => !(await isStored(member.dataDir, only)), SOON);
    expect(await publicCollections(member)).toEqual(["default"]);
  }
  expect((await primary.get("/api/v1/collections/news/warcs")).status).toBe(404);
});
