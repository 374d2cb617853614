/**
 * Changes of the list of collections publish no private files.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { publicCollections } from "../../testkit/clients/made-collection.ts";
import { sendNodeCommand } from "../../testkit/clients/running-node.ts";
import { sampleFile } from "../../testkit/clients/uploads.ts";
import { configOf, startedArchive, storeFile } from "../../testkit/components/archive-in-process.ts";
import { type ReconfiguredNode, startWithConfig } from "../../testkit/nodes/reconfigured-node.ts";
import { world } from "../../testkit/simulation/world.ts";
import { tempDir } from "../../testkit/temp-dir.ts";
import { waitUntil } from "../../testkit/wait-until.ts";

const WAIT = { deadlineMs: 120_000 };
const FILE = sampleFile({ name: "staff", pages: 2 });
const [PAGE = "", OTHER = ""] = FILE.urls;
const open = (name: string) => ({ name, access: "Public" });
const closed = (name: string) => ({ name, access: "Private" });

async function collectionOfSource({ archive }: ReconfiguredNode): Promise<string | undefined> {
  return /"collection":"(\w+)"/.exec((await archive.get("/api/v1/sources")).text)?.[1];
}

test("a source without a collection keeps its first one, and waits if that is removed", async () => {
  await using data = await tempDir("pins");
  await using folder = await tempDir("files");
  const options = { dataDir: data.path, args: ["--in-place", folder.path] };
  {
    await using node = await startWithConfig({ collections: [closed("staff"), open("news")] }, options);
    expect(await node.statusPage()).not.toContain("stays in the collection");
  }
  await writeFile(join(folder.path, "staff.warc.gz"), FILE.bytes);
  await using node = await startWithConfig({ collections: [open("news"), closed("staff")] }, options);
  expect(await collectionOfSource(node)).toBe("staff");
  expect(await node.statusPage()).toContain("stays in the collection staff");

  await node.configure({ collections: [open("news")] });
  await waitUntil("the report", async () => (await node.statusPage()).includes("waits for the collection staff"), WAIT);
  expect(await node.archive.hashes("news")).toEqual([]);
});

test("a new collection keeps the restrictions of an earlier one with its name, until it has been private", async () => {
  await using data = await tempDir("names");
  {
    // An archive by itself remembers no rules, like the node of an earlier release.
    const earlier = await startedArchive(
      configOf(data.path, [{ name: "old", access: "Private", embargoSeconds: 0, exclude: [] }]),
    );
    await storeFile(earlier, "old", FILE.bytes);
    await earlier.stop(AbortSignal.timeout(WAIT.deadlineMs));
  }
  let changes = 0;
  const change = async (node: ReconfiguredNode, ...collections: readonly object[]): Promise<readonly string[]> => {
    const mark = `change-${changes++}`;
    await node.configure({ collections: [...collections, open(mark)] });
    await waitUntil(mark, async () => (await publicCollections(node)).includes(mark), WAIT);
    await world.pass("1s");
    return (await publicCollections(node)).filter((name) => name !== mark);
  };
  const names = ["staff", "partly", "news", "made"];
  {
    const collections = [closed("staff"), { ...open("partly"), exclude: [PAGE] }, open("news"), closed("empty")];
    await using node = await startWithConfig({ collections }, { dataDir: data.path });
    await sendNodeCommand(data.path, "collection-add", { name: "made", access: "Private" });
    for (const name of names) expect((await node.archive.upload(FILE.bytes, name)).status).toBe(201);
    await change(node);
  }
  await using node = await startWithConfig(
    { collections: [...names, "empty", "old"].map(open) },
    { dataDir: data.path },
  );
  expect(await publicCollections(node)).toEqual(["partly", "news", "empty"]);
  expect([await node.shows("partly", PAGE), await node.shows("partly", OTHER)]).toEqual([false, true]);
  expect((await node.person.get("/_decisions")).text).toContain("“staff” had stricter rules");
  expect(await node.statusPage()).toMatch(/waits? for your decision/);

  await change(node, { name: "staff", access: "Pulbic" }, closed("old"));
  expect(await change(node, open("staff"), open("old"))).toEqual(["old"]);
  expect(await node.shows("old", PAGE)).toBe(true);
});
