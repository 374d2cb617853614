/**
 * Unpacks Debian packages into the cache instead of installing them, which would need root and could start a server. They come from a
 * named release of Debian, whatever the machine runs, and its own package lists stay as they are. No dependencies.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { logged, succeeds } from "../scripts/command.mjs";
import { locked } from "../scripts/lock.mjs";
import { PlainError } from "../scripts/steps.mjs";
import { BIN, CACHE } from "./cache-folder.mjs";

const KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg";

/** @returns {Promise<boolean>} */
export const canUnpackPackages = async () => existsSync(KEYRING) && (await succeeds("apt-get", ["--version"]));

/**
 * @param {{ packageName: string, suite?: string | undefined, path?: string }} source `path`: a file or folder in the package; default: all
 * @param {string} target appears in one step, when it is complete
 * @returns {Promise<void>}
 */
export async function unpackPackage({ packageName, suite = "bookworm", path = "" }, target) {
  if (!(await canUnpackPackages())) {
    throw new PlainError(`Downloading Debian's ${packageName} needs apt-get and the package debian-archive-keyring.`);
  }
  await locked(`apt ${suite}`, async () => {
    const folder = join(CACHE, "apt", suite);
    const options = aptOptions(folder, suite);
    const cwd = join(folder, "download");
    rmSync(cwd, { recursive: true, force: true });
    mkdirSync(cwd);
    const download = () => logged(`${packageName}-download`, "apt-get", [...options, "download", packageName], { cwd });
    // The package lists may be missing or outdated.
    await download().catch(() => logged(`${suite}-lists`, "apt-get", [...options, "update"]).then(download));
    await logged(`${packageName}-unpack`, "dpkg-deb", ["--extract", ...readdirSync(cwd), "tree"], { cwd });
    mkdirSync(dirname(target), { recursive: true });
    rmSync(target, { recursive: true, force: true });
    renameSync(join(cwd, "tree", path), target);
    rmSync(cwd, { recursive: true });
  });
}

/**
 * Puts one program of a package into BIN.
 *
 * @param {{ packageName: string, program: string, suite?: string }} source
 * @returns {Promise<void>}
 */
export const copyFromPackage = ({ packageName, program, suite }) =>
  unpackPackage({ packageName, suite, path: join("usr/bin", program) }, join(BIN, program));

/**
 * @param {string} folder receives all state of apt
 * @param {string} suite
 * @returns {string[]}
 */
function aptOptions(folder, suite) {
  for (const name of ["lists/partial", "cache/archives/partial"]) mkdirSync(join(folder, name), { recursive: true });
  const sources = join(folder, "sources.list");
  const mirror = process.env.DEBIAN_MIRROR || "http://deb.debian.org/debian";
  writeFileSync(sources, `deb [signed-by=${KEYRING}] ${mirror} ${suite} main\n`);
  return [
    `Dir::Etc::SourceList=${sources}`,
    "Dir::Etc::SourceParts=/dev/null",
    `Dir::State::Lists=${join(folder, "lists")}`,
    "Dir::State::Status=/dev/null", // apt would prefer a newer version that is installed, and find no source for it
    `Dir::Cache=${join(folder, "cache")}`,
    "Dir::Cache::pkgcache=pkgcache.bin",
    "Acquire::Languages=none",
    "Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false",
    "APT::Sandbox::User=root", // the folder may be closed to apt's own user
  ].flatMap((option) => ["-o", option]);
}
