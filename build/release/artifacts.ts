/** Packs files as a reproducible OCI artifact. */
import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { output } from "../../tools/scripts/command.mjs";
import type { Layout } from "./publish.ts";
import type { Release } from "./release-of.ts";
import { tool } from "./tools.ts";

interface Artifact {
  readonly name: string;
  /** In the folder of the release, each with its media type: `install.yaml:application/yaml`. */
  readonly files: readonly string[];
  readonly options: readonly string[];
}

export async function packArtifact(
  { version, epoch, folder }: Release,
  { name, files, options }: Artifact,
): Promise<Layout> {
  const path = join(CACHE, "release", "artifacts", name);
  rmSync(path, { recursive: true, force: true });
  mkdirSync(dirname(path), { recursive: true });
  const layout = `${path}:${version}`;
  const created = `org.opencontainers.image.created=${new Date(epoch * 1_000).toISOString()}`;
  const push = ["push", "--no-tty", "--oci-layout", "--annotation", created, ...options, layout, ...files];
  await output(tool("oras"), push, { cwd: folder });
  return layout;
}
