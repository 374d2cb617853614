/**
 * Exports the files of a commit to a separate folder and sets the release version, so that nothing else gets into the
 * release.
 */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { output } from "../../tools/scripts/command.mjs";
import { ROOT } from "../build-once.mjs";
import type { Release } from "./release-of.ts";

/** Programs and packages read their version from these files. */
const MANIFESTS = [
  "package.json",
  "node/package.json",
  "operator/package.json",
  "pulumi/package.json",
  "kubectl/package.json",
];
const CHART = "charts/archive-operator";

export async function exportSources({ version, commit, registry }: Release, folder: string): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const archive = `${folder}.tar`;
  await output("git", ["archive", "--format=tar", "-o", archive, commit], { cwd: ROOT });
  await output("tar", ["-xf", archive, "-C", folder]);
  rmSync(archive);
  // Hard links avoid copying several hundred megabytes.
  const modules = join(ROOT, "node_modules");
  await output("cp", ["-al", modules, folder]).catch(() => cpSync(modules, join(folder, "node_modules"), COPY));

  for (const path of MANIFESTS) replaceIn(join(folder, path), /"version": "[^"]*"/, `"version": "${version}"`);
  replaceIn(join(folder, CHART, "Chart.yaml"), /^version: .*$/m, `version: ${version}`);
  replaceIn(join(folder, CHART, "Chart.yaml"), /^appVersion: .*$/m, `appVersion: ${version}`);
  for (const name of ["archive-operator", "archive-node", "archive-browser"]) {
    const published = `ghcr.io/archivestream/${name}`;
    replaceIn(join(folder, CHART, "values.yaml"), published, `${registry}/${name}`);
  }
  // The default that applies after `helm upgrade --reuse-values` from a chart without browser pods.
  const addedValues = join(folder, CHART, "templates/_added-values.tpl");
  replaceIn(addedValues, "ghcr.io/archivestream/archive-browser", `${registry}/archive-browser`);
}

const COPY = { recursive: true, verbatimSymlinks: true } as const;

function replaceIn(path: string, found: string | RegExp, text: string): void {
  const before = readFileSync(path, "utf8");
  const after = before.replace(found, text);
  if (after === before) throw new Error(`${path} has no ${String(found)}`);
  writeFileSync(path, after);
}
