/**
 * The files of a release: manifests and npm packages, which users download or a workflow attaches to a release on
 * GitHub.
 */
import { createHash } from "node:crypto";
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { logged } from "../../tools/scripts/command.mjs";
import { packArtifact } from "./artifacts.ts";
import { publish } from "./publish.ts";
import type { Release } from "./release-of.ts";
import type { Signer } from "./signer.ts";

const CHECKSUMS = "SHA256SUMS";
const MERGE_SCHEMA = "kustomize-schema.yaml";
const EXECUTABLE = 0o755;

/** Packs what users install: the node with its CLI, the Pulumi components, the kubectl plugin, and Kustomize's schema. */
export async function packPrograms({ folder }: Release, sources: string): Promise<void> {
  await logged("release-plugin", process.execPath, [join(sources, "build/programs.mjs"), "kubectl"], { cwd: sources });
  const plugin = join(folder, "kubectl-archive");
  const program = readFileSync(join(sources, "kubectl/dist/main.js"), "utf8");
  writeFileSync(plugin, `#!/usr/bin/env node\n${program}`, { mode: EXECUTABLE });
  copyFileSync(join(sources, "deploy/kustomize", MERGE_SCHEMA), join(folder, MERGE_SCHEMA));
  for (const name of ["node", "pulumi"]) {
    await logged("release-npm", "npm", ["pack", "--pack-destination", folder], { cwd: join(sources, name) });
  }
}

export async function pushFiles(release: Release, signer: Signer): Promise<void> {
  const { folder, registry, version } = release;
  const names = readdirSync(folder).toSorted();
  const sums = names.map((name) => {
    const digest = createHash("sha256")
      .update(readFileSync(join(folder, name)))
      .digest("hex");
    return `${digest}  ${name}\n`;
  });
  writeFileSync(join(folder, CHECKSUMS), sums.join(""));
  const layout = await packArtifact(release, {
    name: "files",
    files: [...names, CHECKSUMS].map((name) => `${name}:application/octet-stream`),
    options: ["--artifact-type", "application/vnd.archivestream.release"],
  });
  await publish(release, layout, `${registry}/release:${version}`, signer);
  await signer.signFile(join(folder, CHECKSUMS));
}
