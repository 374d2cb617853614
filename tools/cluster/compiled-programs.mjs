/**
 * The cluster's programs compiled from Go modules: all of Kubernetes, kind and kubectl in one file (see kube/), or those two
 * alone. Helm is a program of its own, because it lags behind the libraries of Kubernetes. No dependencies.
 */
import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { logged, output } from "../scripts/command.mjs";
import { BIN } from "./cache-folder.mjs";
import { compiledProgram } from "./go-programs.mjs";
import { keyOf } from "./once.mjs";

const SOURCE = fileURLToPath(new URL("./kube/", import.meta.url));
const SOURCE_FILES = ["go.mod", "go.sum", "main.go", "cluster.go", "names.go"].map((name) => join(SOURCE, name));
/** Of Kubernetes; stands in kube/go.mod too. */
const VERSION = "v1.38.0";
/** 7.5 minutes on two cores with empty Go caches. */
const COLD_BUILD_MS = 450_000;
/** The same with the tools alone. */
const COLD_TOOLS_MS = 150_000;

const GO_ENV = { GOTOOLCHAIN: "local", CGO_ENABLED: "0", GOFLAGS: "-buildvcs=false" };
const NAMES = [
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
  "etcd",
];

/** @type {import("./programs.mjs").ProgramSource} */
export const COMPILED = {
  version: VERSION,
  key: keyOf([fileURLToPath(import.meta.url), ...SOURCE_FILES]),
  title: "cluster programs (Go)",
  expectedMs: COLD_BUILD_MS,
  names: NAMES,
  provide: () => build("kube", "providerless", NAMES), // providerless: without the cloud providers' code
};

/**
 * Those of kind, kubectl and helm that a machine lacks, which builds a cluster of published images.
 *
 * @param {string[]} names
 * @returns {import("./programs.mjs").ProgramSource}
 */
export function compiledTools(names) {
  return {
    ...COMPILED,
    key: keyOf([], COMPILED.key, ...names),
    title: `${names.join(", ")} (Go)`,
    expectedMs: COLD_TOOLS_MS,
    names,
    provide: () => build("kube-tools", "providerless,tools", names),
  };
}

/** Builds kube/ into BIN under a name, with these build tags, and gives it further names. */
async function build(fileName, tags, names) {
  const [major, minor] = VERSION.slice(1).split(".");
  const version = "k8s.io/component-base/version";
  // Without these the API server calls itself v0.0.0 and kubeadm refuses it.
  const flags = Object.entries({
    gitVersion: VERSION,
    gitMajor: major,
    gitMinor: minor,
    gitCommit: "local",
    gitTreeState: "clean",
  }).map(([name, value]) => `-X ${version}.${name}=${value}`);
  // Built aside and moved: a running server keeps its file, and a build cut short leaves the old one.
  const fresh = join(BIN, `${fileName}.new`);
  // -s -w: without symbols, 60 MB less.
  const args = ["build", "-trimpath", "-tags", tags, "-o", fresh, "-ldflags", `-s -w ${flags.join(" ")}`, "."];
  await logged("build-programs", "go", args, { cwd: SOURCE, env: GO_ENV });
  await output("mv", [fresh, join(BIN, fileName)]);
  for (const name of names) {
    rmSync(join(BIN, name), { force: true });
    symlinkSync(name === "helm" ? await compiledProgram("helm") : fileName, join(BIN, name));
  }
}
