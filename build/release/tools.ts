/** Programs that only a release needs, from conda-forge. */
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { isOnPath } from "../../tools/cluster/host.mjs";
import { keyOf, once } from "../../tools/cluster/once.mjs";
import { logged } from "../../tools/scripts/command.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";

const PACKAGES = ["cosign=3.0.4", "syft=1.44.0", "oras=1.2.3", "kubernetes-helm=4.2.0"];
const FOLDER = join(CACHE, "release-tools");

/** Path of an installed program. */
export function tool(name: "cosign" | "syft" | "oras" | "helm"): string {
  return join(FOLDER, "bin", name);
}

export async function installTools(): Promise<void> {
  if (!isOnPath("micromamba")) {
    throw new PlainError(
      "micromamba is not on the PATH; it installs what signs and uploads the release: https://mamba.readthedocs.io",
    );
  }
  await once("release-tools", keyOf([], ...PACKAGES), async () => {
    const folders = ["--root-prefix", join(CACHE, "conda-downloads"), "--prefix", FOLDER];
    const from = ["--override-channels", "-c", "conda-forge"];
    await logged("release-tools", "micromamba", ["create", "--yes", "--quiet", ...folders, ...from, ...PACKAGES]);
  });
}
