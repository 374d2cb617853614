/**
 * Options of `npm run release` that are refused before anything is built or deleted.
 *
 * @module-tag system
 */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { releaseOf } from "../../build/release/release-of.ts";
import { tempDir } from "../testkit/temp-dir.ts";

const REGISTRY = ["--registry", "localhost:5000/archives"];

test("a folder with anything but an earlier release is not emptied", async () => {
  await using folder = await tempDir("release");
  const release = () => releaseOf([...REGISTRY, "--key", "archives.key", "--out", folder.path]);
  for (const name of ["SHA256SUMS", "archive-operator-0.1.7.tgz", "archivestream-node-0.1.7.tgz", "thesis.tgz"])
    await writeFile(join(folder.path, name), "");
  await expect(release()).rejects.toThrow("holds thesis.tgz, which is not part of a release");
  await mkdir(join(folder.path, "install.yaml"));
  await expect(release()).rejects.toThrow("holds install.yaml");
});

test("a key needs the ending that cosign gives it, and a place outside the release", async () => {
  await expect(releaseOf([...REGISTRY, "--key", "archives"])).rejects.toThrow("must end in .key");
  await expect(releaseOf([...REGISTRY, "--key", "out/a.key", "--out", "out"])).rejects.toThrow("keep the key outside");
});
