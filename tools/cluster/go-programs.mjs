/**
 * Programs of other projects that are only available as Go modules, compiled for `npm run test:full` and kept in the cache.
 * No dependencies.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { logged, output } from "../scripts/command.mjs";
import { CACHE } from "./cache-folder.mjs";
import { goProgram } from "./go-module.mjs";
import { keyOf, once } from "./once.mjs";

/** `module`: a folder beside this file. `versionFlag`: for programs that check their own version. */
const PROGRAMS = {
  helm: { module: "helm", main: "helm.sh/helm/v4/cmd/helm" },
  kstatus: { module: "kstatus" },
  "kustomize-controller": { module: "flux", main: "github.com/fluxcd/kustomize-controller" },
  "source-controller": { module: "flux", main: "github.com/fluxcd/source-controller" },
  "network-policies": { module: "network-policies" },
  pulumi: {
    module: "pulumi",
    main: "github.com/pulumi/pulumi/pkg/v3/cmd/pulumi",
    versionFlag: "-X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=v3.215.0",
  },
  "pulumi-resource-kubernetes": {
    module: "pulumi",
    versionFlag: "-X github.com/pulumi/pulumi-kubernetes/provider/v4/pkg/version.Version=v4.24.1",
  },
};
const GO_ENV = { GOTOOLCHAIN: "local", CGO_ENABLED: "0", GOFLAGS: "-buildvcs=false" };
/** Without optimisation and debug information: compiling takes far longer than the tests run. */
const FAST_BUILD = ["-trimpath", "-gcflags=all=-N -l -dwarf=false"];

/** @param {string} module */
const folderOf = (module) => fileURLToPath(new URL(`./${module}/`, import.meta.url));

/**
 * @param {keyof typeof PROGRAMS} name
 * @returns {Promise<string>} path of the program; all of them are in one folder
 */
export async function compiledProgram(name) {
  const { module, main = ".", versionFlag = "" } = PROGRAMS[name];
  const source = folderOf(module);
  const inputs = ["go.mod", "go.sum", "main.go"].map((file) => join(source, file)).filter((file) => existsSync(file));
  const path = join(CACHE, "go-programs/bin", name);
  const args = ["build", ...FAST_BUILD, "-ldflags", `-s -w ${versionFlag}`, "-o", path, main];
  const build = async () => logged(`build-${name}`, await goProgram(), args, { cwd: source, env: GO_ENV });
  await once(`go-${name}`, keyOf(inputs, versionFlag), build, {
    title: `${name} (Go)`,
    present: () => existsSync(path),
  });
  return path;
}

/**
 * @param {keyof typeof PROGRAMS} name
 * @returns {Promise<string>} the read-only folder with the sources of a compiled program
 */
export async function sourcesOf(name) {
  const { module, main = "." } = PROGRAMS[name];
  return await output(await goProgram(), ["list", "-f", "{{.Dir}}", main], { cwd: folderOf(module), env: GO_ENV });
}
