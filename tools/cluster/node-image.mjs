/** Builds the offline node image once; node-image.sh does the work. No dependencies. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { logged, succeeds } from "../scripts/command.mjs";
import { CACHE } from "./cache-folder.mjs";
import { moduleFolder } from "./go-module.mjs";
import { keyOf, once } from "./once.mjs";
import { buildPrograms, programSource } from "./programs.mjs";

const SCRIPT = fileURLToPath(new URL("./node-image.sh", import.meta.url));
const FILES = ["storage-class.yaml", "Corefile", "coredns-patch.json"].map((name) =>
  fileURLToPath(new URL(`./${name}`, import.meta.url)),
);
/** Entrypoint, units and settings of a node; the same in all versions of kind that are used here. */
const KIND_MODULE = "sigs.k8s.io/kind@v0.31.0";

/**
 * The parts of a cluster: an image in podman's store, and the matching folder with the Kubernetes binaries. Both are
 * named by their content, so that a running cluster keeps its own.
 */
export function nodeImage() {
  const { key, version } = programSource();
  const content = keyOf([SCRIPT, ...FILES], key, KIND_MODULE);
  return {
    content,
    image: `localhost/kind-node:${version}-${content}`,
    components: join(CACHE, `components-${content}`),
  };
}

/**
 * @param {import("./containers.mjs").Containers} containers
 * @param {Promise<void>} packages their installation: meanwhile, other programs are downloaded
 */
export async function makeNodeImage(containers, packages) {
  await Promise.all([packages, buildPrograms()]);
  const { content, image, components } = nodeImage();
  const make = async () => {
    const kindFiles = join(await moduleFolder(KIND_MODULE), "images/base/files");
    const names = {
      CACHE,
      VERSION: programSource().version,
      COMPONENTS: components,
      KIND_FILES: kindFiles,
      KIND_IMAGE: image,
    };
    await logged("node-image", SCRIPT, ["make"], { env: { ...containers.env, ...names } });
  };
  await once("node-image", content, make, {
    title: "cluster node image",
    expectedMs: 40_000,
    present: async () =>
      existsSync(components) && (await succeeds("podman", ["image", "exists", image], { env: containers.env })),
  });
}
