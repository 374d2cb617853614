/**
 * `npm run release -- --registry HOST/PATH`: builds a release of the commit that is checked out, and pushes it: images,
 * chart, a file with all manifests, and npm packages, all signed, and the images with an SBOM.
 *
 * The version is derived from the commit, so each release has its own, and the build is reproducible.
 */
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { chooseContainers, inBuildStore, PODMAN_PACKAGES } from "../../tools/cluster/containers.mjs";
import { installPackages } from "../../tools/cluster/host.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import { step } from "../../tools/scripts/steps.mjs";
import { packChart, pushChart, writeManifests } from "./chart.ts";
import { packPrograms, pushFiles } from "./files.ts";
import { buildImages, pushImages } from "./images.ts";
import { releaseOf } from "./release-of.ts";
import { createSigner, provideKey } from "./signer.ts";
import { exportSources } from "./sources.ts";
import { installTools } from "./tools.ts";

await runScript(async () => {
  const release = await releaseOf(process.argv.slice(2));
  const { version, registry, folder } = release;
  process.stdout.write(`release ${version} of commit ${release.commit.slice(0, 12)}\n`);
  await installPackages(PODMAN_PACKAGES);
  const podman = await chooseContainers("podman");
  await step("tools", installTools);
  await provideKey(release);
  const signer = createSigner(release);

  const sources = join(CACHE, "release", "sources");
  await step("sources", () => exportSources(release, sources));
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  // Debian's tools use this timestamp in their output.
  process.env["SOURCE_DATE_EPOCH"] = String(release.epoch);
  const images = await inBuildStore(podman, (containers) => buildImages({ release, containers, sources }));
  await step("packages", () => packPrograms(release, sources));
  const chart = await packChart(release, sources);
  await step("manifests", () => writeManifests(release, chart));

  await step("push images", () =>
    inBuildStore(podman, (containers) => pushImages({ release, containers, images, signer })),
  );
  await step("push chart", () => pushChart(release, sources, chart, signer));
  await step("push files", () => pushFiles(release, signer));
  process.stdout.write(`
helm install archive-operator oci://${registry}/charts/archive-operator --version ${version} -n archive-system --create-namespace
kubectl apply --server-side -f ${join(folder, "install.yaml")}
`);
});
