import { chmod, mkdir, readdir, rm, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { tempDir } from "../../../../../test/testkit/temp-dir.ts";
import { DRAFTS, MARKER } from "../../locations/folders/object-names.ts";
import { FULL_ACCESS } from "../access.ts";
import { initializeFolder, openBucket, openBucketOfSecret } from "../open-bucket.ts";

const { signal } = new AbortController();

async function folderBucket() {
  const dir = await tempDir("folder");
  await initializeFolder(dir.path, signal);
  const bucket = await openBucket({ folder: dir.path }, FULL_ACCESS);
  return {
    ...dir,
    bucket,
    write: (key: string) => bucket.write(key, Readable.from([Buffer.from(key)]), signal),
    keys: () =>
      Readable.from(bucket.list("", signal))
        .map(({ key }: { key: string }) => key)
        .toArray() as Promise<string[]>,
  };
}

test("without its marker, a folder is neither empty nor written, and no object counts as lost or deleted", async () => {
  await using folder = await folderBucket();
  const { bucket, path, write, keys } = folder;
  await write("one");
  const object = (await bucket.find("one", signal))!;
  for (const name of await readdir(path)) await rm(join(path, name), { recursive: true });
  for (const use of [
    keys,
    () => write("two"),
    () => bucket.find("one", signal),
    () => text(bucket.read(object, signal)),
    () => bucket.delete("one", signal),
  ]) {
    await expect(use()).rejects.toMatchObject({ code: "NO_MARKER" });
  }
  await expect(initializeFolder(join(path, "absent"), signal)).rejects.toMatchObject({ code: "FOLDER_FAILED" });
  expect(await readdir(path)).toEqual([]);
});

test("keys stay inside the folder, in key order, under names that SMB accepts", async () => {
  await using folder = await folderBucket();
  const many = Array.from({ length: 40 }, (_none, at) => `many/${at}`);
  const keys = ["../up", "/root", ".incoming/x", "a-b", "a/b", "a0", "b/02:30/x.", "b/02%3A30/x ", "c\\d\0", ...many];
  for (const key of keys) await folder.write(key);
  expect(await folder.keys()).toEqual(keys.toSorted());
  expect((await readdir(folder.path, { recursive: true })).filter((name) => /[:\\]|[. ]$/.test(name))).toEqual([]);
});

test("a backup that was copied from a bucket is found, and leaves no folder when it is deleted", async () => {
  await using folder = await folderBucket();
  await mkdir(join(folder.path, "backups/id/02:30"), { recursive: true });
  await writeFile(join(folder.path, "backups/id/02:30/journal"), "");
  await folder.write("backups/id/02:30/restrictions");
  const keys = await folder.keys();
  expect(keys).toEqual(["backups/id/02:30/journal", "backups/id/02:30/restrictions"]);
  for (const key of keys) await folder.bucket.delete(key, signal);
  expect(await readdir(join(folder.path, "backups/id"))).toEqual([]);
});

test("the drafts of a crash are removed, but not those that another node is writing", async () => {
  await using folder = await folderBucket();
  const drafts = join(folder.path, DRAFTS);
  await mkdir(drafts);
  for (const name of ["old", "new"]) await writeFile(join(drafts, name), name);
  await utimes(join(drafts, "old"), 0, 0);
  await folder.write("one");
  expect((await readdir(folder.path, { recursive: true })).sort()).toEqual([DRAFTS, `${DRAFTS}/new`, MARKER, "one"]);
});

test.each([
  ["777", "770", "660"],
  ["750", "750", "640"],
  ["700", "700", "600"],
])("below a folder with mode %s, folders get %s and files %s", async (top, ofFolder, ofFile) => {
  await using folder = await folderBucket();
  await chmod(folder.path, top);
  await folder.write("a/b/c");
  const modeOf = async (name: string) => ((await stat(join(folder.path, name))).mode & 0o777).toString(8);
  expect(await Promise.all([DRAFTS, "a", "a/b", "a/b/c"].map(modeOf))).toEqual([ofFolder, ofFolder, ofFolder, ofFile]);
});

test("a plain path still means the settings of a bucket, and the error says how to name a folder", async () => {
  await using folder = await folderBucket();
  await expect(openBucketOfSecret(folder.path, FULL_ACCESS)).rejects.toThrow(`{"folder":"${folder.path}"}`);
});
