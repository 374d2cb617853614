/** Checks the prerequisites of the machine (Go, disk space), and installs Debian packages. */
import { accessSync, constants, mkdirSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { logged, output } from "../scripts/command.mjs";
import { locked } from "../scripts/lock.mjs";
import { PlainError, step } from "../scripts/steps.mjs";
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

async function hostFacts() {
  mkdirSync(CACHE, { recursive: true });
  const { bavail, bsize } = statfsSync(CACHE);
  const goVersion = await output("go", ["env", "GOVERSION"], { env: { GOTOOLCHAIN: "local" } }).catch(() => undefined);
  return {
    mustCompile: mustCompile(),
    goVersion,
    freeBytes: bavail * bsize,
    cache: CACHE,
  };
}

/**
 * Checks Go and the disk before any work starts.
 *
 * @param {Pick<import("./host-problem.mjs").HostFacts, "isWarm" | "tools">} needs
 * @throws {PlainError} one line that says what to do
 */
export async function checkHost(needs) {
  const problem = hostProblem({ ...(await hostFacts()), ...needs });
  if (problem !== undefined) throw new PlainError(problem);
}

/**
 * Installs the Debian packages that are missing, and prints their names.
 *
 * @param {readonly string[]} packages
 * @throws {PlainError} some are missing, and this user or system cannot install them
 */
export async function installPackages(packages) {
  if (packages.length === 0) return;
  // apt-get update fails while another one runs.
  await step("Debian packages", () => locked("Debian packages", () => installMissing(packages)));
}

/**
 * Includes the names that installed packages provide. Docker's containerd.io provides containerd and runc, and installing those would
 * remove Docker.
 *
 * @param {string} listed by dpkg-query: the status, the name and the provided names of each package
 * @returns {Set<string>}
 */
export function installedPackages(listed) {
  const names = listed.split("\n").flatMap((line) => {
    const [status, ...provided] = line.split(",");
    return status.endsWith(" installed") ? provided.map((name) => name.trim().split(" ")[0]) : [];
  });
  return new Set(names);
}

/** @param {readonly string[]} packages */
async function installMissing(packages) {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: the placeholders are dpkg-query's
  const listed = await output("dpkg-query", ["-W", "-f", "${Status},${Package},${Provides}\\n"]).catch(() => "");
  const installed = installedPackages(listed);
  const missing = packages.filter((name) => !installed.has(name));
  if (missing.length === 0) return "cached";
  const names = missing.join(" ");
  if (!isOnPath("apt-get")) throw new PlainError(`This needs a system with apt-get, to install: ${names}`);
  if (process.getuid?.() !== 0) throw new PlainError(`Packages are missing. Run: sudo apt-get install ${names}`);
  const env = { DEBIAN_FRONTEND: "noninteractive" };
  await logged("apt-update", "apt-get", ["update"], { env });
  // A new machine may still be installing its automatic updates.
  const options = ["-y", "--no-remove", "--no-install-recommends", "-o", "DPkg::Lock::Timeout=300"];
  await logged("apt-install", "apt-get", ["install", ...options, ...missing], { env });
  return names;
}
