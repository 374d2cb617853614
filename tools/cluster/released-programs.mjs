/**
 * The cluster's programs as others release them: Kubernetes, CoreDNS, kind and Helm of conda-forge, etcd of Debian. Installing them
 * takes seconds, compiling them (compiled-programs.mjs) minutes. No dependencies.
 */
import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { logged } from "../scripts/command.mjs";
import { BIN, CACHE } from "./cache-folder.mjs";
import { canUnpackPackages, copyFromPackage } from "./debian-package.mjs";
import { goProgram } from "./go-module.mjs";
import { keyOf } from "./once.mjs";

/** The oldest is the chart's `kubeVersion`. Newer versions than conda-forge's are compiled. */
const KUBERNETES = process.env.ARCHIVE_KUBERNETES === "oldest" ? "1.32.3" : "1.34.3";
/** kubectl may differ by one minor version from the image that this kind uses, which has Kubernetes 1.35. */
const TOOL_PACKAGES = [`kubernetes-client=${KUBERNETES}`, "kubernetes-helm=4.2.0", "kubernetes-kind=0.31.0"];
const CONDA_PACKAGES = [`kubernetes-server=${KUBERNETES}`, ...TOOL_PACKAGES, "coredns=1.8.4"];
const CONDA_PROGRAMS = [
  "kube-apiserver",
  "kube-controller-manager",
  "kube-scheduler",
  "kube-proxy",
  "kubelet",
  "kubeadm",
  "kubectl",
  "helm",
  "kind",
  "coredns",
];
/** conda-forge's etcd is 3.4, which lacks what the API server needs to answer lists from its cache; this suite has 3.5. */
const DEBIAN_SUITE = "trixie";
const INSTALL_MS = 20_000;

/** @type {import("./programs.mjs").ProgramSource} */
export const RELEASED = {
  version: `v${KUBERNETES}`,
  key: keyOf([], DEBIAN_SUITE, ...CONDA_PACKAGES),
  title: `Kubernetes ${KUBERNETES} and etcd`,
  expectedMs: INSTALL_MS,
  names: [...CONDA_PROGRAMS, "etcd"],
  provide: async () => {
    await Promise.all([installFromConda("kubernetes", CONDA_PACKAGES, CONDA_PROGRAMS), installEtcd()]);
  },
};

/**
 * kind, kubectl and helm alone, for a cluster whose servers are in kind's published image.
 *
 * @param {string[]} names those that the machine lacks
 * @returns {import("./programs.mjs").ProgramSource}
 */
export const releasedTools = (names) => ({
  version: RELEASED.version,
  key: keyOf([], ...TOOL_PACKAGES),
  title: names.join(", "),
  expectedMs: 10_000,
  names,
  provide: () => installFromConda("cluster-tools", TOOL_PACKAGES, names),
});

/**
 * @param {string} folderName in the cache
 * @param {string[]} packages
 * @param {string[]} programs are linked into BIN
 */
async function installFromConda(folderName, packages, programs) {
  const prefix = join(CACHE, folderName);
  const downloads = join(CACHE, "conda-downloads");
  rmSync(prefix, { recursive: true, force: true });
  const folders = ["--root-prefix", downloads, "--prefix", prefix];
  const args = ["create", "--yes", "--quiet", ...folders, "--override-channels", "-c", "conda-forge", ...packages];
  await logged(`install-${folderName}`, "micromamba", args);
  rmSync(downloads, { recursive: true, force: true });
  for (const name of programs) {
    rmSync(join(BIN, name), { force: true });
    symlinkSync(join(prefix, "bin", name), join(BIN, name));
  }
}

/** Where Debian's package cannot be had, etcd alone is compiled, in the version that kube/ names. */
async function installEtcd() {
  if (await canUnpackPackages()) {
    await copyFromPackage({ packageName: "etcd-server", program: "etcd", suite: DEBIAN_SUITE });
    return;
  }
  const program = join(BIN, "etcd");
  rmSync(program, { force: true });
  await logged("build-etcd", await goProgram(), ["build", "-o", program, "go.etcd.io/etcd/server/v3"], {
    cwd: fileURLToPath(new URL("./kube/", import.meta.url)),
    env: { CGO_ENABLED: "0", GOFLAGS: "-buildvcs=false" },
  });
}
