/** Checks the prerequisites of the machine (root, Go, disk space), and installs Debian packages. */
import { accessSync, constants, mkdirSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { logged, output, succeeds } from "../run/command.mjs";
import { PlainError, step } from "../run/steps.mjs";
import { CACHE } from "./cache-folder.mjs";
import { hostProblem } from "./host-problem.mjs";

export function isProgram(path) {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

export const isOnPath = (name) => (process.env.PATH ?? "").split(":").some((folder) => isProgram(join(folder, name)));

/** True where `micromamba` cannot install the cluster's programs, and where `ARCHIVE_KUBERNETES=compiled` selects compiled ones. */
export const mustCompile = () => process.env.ARCHIVE_KUBERNETES === "compiled" || !isOnPath("micromamba");

async function hostFacts(isWarm) {
  mkdirSync(CACHE, { recursive: true });
  const { bavail, bsize } = statfsSync(CACHE);
  const goVersion = await output("go", ["env", "GOVERSION"], { env: { GOTOOLCHAIN: "local" } }).catch(() => undefined);
  return {
    platform: process.platform,
    userId: process.getuid?.(),
    isWarm,
    mustCompile: mustCompile(),
    hasGit: await succeeds("git", ["--version"]),
    goVersion,
    freeBytes: bavail * bsize,
    cache: CACHE,
  };
}

/**
 * Checks root, Go and disk before any work starts. `isWarm`: the cluster's programs are there already.
 *
 * @throws {PlainError} one line that says what to do
 */
export async function checkHost({ isWarm }) {
  await step("this machine", async () => {
    const problem = hostProblem(await hostFacts(isWarm));
    if (problem !== undefined) throw new PlainError(problem);
  });
}

/** Installs the Debian packages that are missing, and prints their names. */
export async function installPackages(packages) {
  await step("Debian packages", async () => {
    const missing = [];
    for (const name of packages) {
      // biome-ignore lint/suspicious/noTemplateCurlyInString: the placeholder is dpkg-query's
      const status = await output("dpkg-query", ["-W", "-f", "${Status}", name]).catch(() => "");
      if (!status.endsWith(" installed")) missing.push(name);
    }
    if (missing.length === 0) return "cached";
    if (!(await succeeds("apt-get", ["--version"]))) {
      throw new PlainError(`Not found: ${missing.join(" ")}. apt-get is not available; install them manually.`);
    }
    const env = { DEBIAN_FRONTEND: "noninteractive" };
    await logged("apt-update", "apt-get", ["update"], { env });
    await logged("apt-install", "apt-get", ["install", "-y", "--no-install-recommends", ...missing], { env });
    return missing.join(" ");
  });
}
