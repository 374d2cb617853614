/** Builds the chart in Helm's registry format, and a file with all manifests for installing without Helm. */
import { readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { parse } from "yaml";
import { output } from "../../tools/scripts/command.mjs";
import { packArtifact } from "./artifacts.ts";
import { publish } from "./publish.ts";
import type { Release } from "./release-of.ts";
import type { Signer } from "./signer.ts";
import { tool } from "./tools.ts";

const NAME = "archive-operator";
const NAMESPACE = "archive-system";
/** https://helm.sh/docs/topics/registries/ */
const CONFIG_TYPE = "application/vnd.cncf.helm.config.v1+json";
const CONTENT_TYPE = "application/vnd.cncf.helm.chart.content.v1.tar+gzip";

/** `helm package` would write the current time into the archive. @returns its path */
export async function packChart({ version, epoch, folder }: Release, sources: string): Promise<string> {
  const path = join(folder, `${NAME}-${version}.tgz`);
  const fixed = `--sort=name --owner=0 --group=0 --numeric-owner --mode=go=rX,u+rw --mtime=@${epoch}`;
  const pack = `tar ${fixed} --exclude=README.md -C "$1" -cf - ${NAME} | gzip -9n >"$2"`;
  await output("sh", ["-c", pack, "pack", join(sources, "charts"), path]);
  return path;
}

export async function writeManifests({ folder }: Release, chart: string): Promise<void> {
  const template = ["template", NAME, chart, "--namespace", NAMESPACE, "--skip-tests"];
  const namespace = `apiVersion: v1\nkind: Namespace\nmetadata:\n  name: ${NAMESPACE}\n`;
  writeFileSync(join(folder, "install.yaml"), `${namespace}${await output(tool("helm"), template)}\n`);
}

export async function pushChart(release: Release, sources: string, chart: string, signer: Signer): Promise<void> {
  const metadata: unknown = parse(readFileSync(join(sources, "charts", NAME, "Chart.yaml"), "utf8"));
  const config = join(sources, "chart-config.json");
  writeFileSync(config, JSON.stringify(metadata));
  const layout = await packArtifact(release, {
    name: "chart",
    files: [`${basename(chart)}:${CONTENT_TYPE}`],
    options: ["--disable-path-validation", "--config", `${config}:${CONFIG_TYPE}`],
  });
  await publish(release, layout, `${release.registry}/charts/${NAME}:${release.version}`, signer);
}
