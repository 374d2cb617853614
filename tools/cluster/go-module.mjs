/** Downloads published Go modules for the other files that they contain. No dependencies. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { logged, output, succeeds } from "../scripts/command.mjs";
import { CACHE } from "./cache-folder.mjs";
import { once } from "./once.mjs";

const PACKAGE = "go-nocgo=1.26.3";
const FOLDER = join(CACHE, "go");
const PROGRAM = join(FOLDER, "bin", "go");

/** Any Go version can download modules. If there is none, conda-forge's is installed. */
export async function goProgram() {
  if (await succeeds("go", ["version"])) return "go";
  const args = ["create", "--yes", "--quiet", "--prefix", FOLDER, "--override-channels", "-c", "conda-forge", PACKAGE];
  await once("go", PACKAGE, () => logged("install-go", "micromamba", args), {
    title: "Go, to download modules",
    present: () => existsSync(PROGRAM),
  });
  return PROGRAM;
}

/**
 * Downloads a module; the folder that holds it is read-only.
 *
 * @param {string} module with its version, for instance `sigs.k8s.io/kind@v0.31.0`
 */
export async function moduleFolder(module) {
  // Outside of the project: its go.mod must not be used.
  const env = { GOTOOLCHAIN: "local", GOFLAGS: "-buildvcs=false" };
  return JSON.parse(await output(await goProgram(), ["mod", "download", "-json", module], { cwd: CACHE, env })).Dir;
}
