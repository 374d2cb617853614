/** kind, kubectl and helm of conda-forge, for a cluster whose servers are in kind's published image. Node 20, no dependencies. */
import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { logged } from "../run/command.mjs";
import { BIN, CACHE } from "./cache-folder.mjs";
import { keyOf } from "./once.mjs";

/** kubectl may differ by one minor version from the image that this kind uses, which has Kubernetes 1.35. */
const KUBECTL = "1.34.3";
const PACKAGES = ["kubernetes-kind=0.31.0", `kubernetes-client=${KUBECTL}`, "kubernetes-helm=4.2.0"];
const FOLDER = join(CACHE, "cluster-tools");

/**
 * @param {string[]} names those that the machine lacks
 * @returns {import("./programs.mjs").ProgramSource}
 */
export const releasedTools = (names) => ({
  version: `v${KUBECTL}`,
  key: keyOf([], ...PACKAGES),
  title: names.join(", "),
  expectedMs: 10_000,
  names,
  provide: async () => {
    rmSync(FOLDER, { recursive: true, force: true });
    const prefix = join(FOLDER, "installed");
    const options = ["--root-prefix", FOLDER, "--prefix", prefix, "--override-channels", "-c", "conda-forge"];
    await logged("install-tools", "micromamba", ["create", "--yes", "--quiet", ...options, ...PACKAGES]);
    for (const name of names) {
      rmSync(join(BIN, name), { force: true });
      symlinkSync(join(prefix, "bin", name), join(BIN, name));
    }
  },
});
