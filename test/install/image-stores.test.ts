/**
 * Image builds do not disturb each other, or a cluster that starts at the same time.
 *
 * @module-tag system
 */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { chooseContainers, PODMAN_PACKAGES } from "../../tools/cluster/containers.mjs";
import { installPackages } from "../../tools/cluster/host.mjs";
import { buildInto } from "../../tools/cluster/images.mjs";
import { output } from "../../tools/scripts/command.mjs";
import { tempDir } from "../testkit/temp-dir.ts";

test("concurrent builds of one image all succeed, and never appear in the store of the clusters", async () => {
  await installPackages(PODMAN_PACKAGES);
  const containers = await chooseContainers("podman");
  await using context = await tempDir("context");
  const dockerfile = join(context.path, "Dockerfile");
  await writeFile(dockerfile, "FROM scratch\nCOPY Dockerfile /\n");
  const image = "localhost/concurrent:1";
  const archives = [1, 2, 3, 4].map((number) => join(context.path, `${number}.tar`));
  const builds = archives.map(async (archive) => {
    await buildInto({ containers, base: "scratch", image, archive, dockerfile, context: context.path });
    // The other builds are still running.
    expect(await output("podman", ["images"], { env: containers.env })).not.toContain("concurrent");
    expect(await output("tar", ["-xOf", archive, "manifest.json"])).toContain(image);
  });
  await Promise.all(builds);
});
