/** The Debian packages that the system tests need. As a script it installs them. No dependencies. */
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { installPackages, isOnPath } from "../../tools/cluster/host.mjs";
import { runScript } from "../../tools/scripts/script.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";

/**
 * gcc and libc6-dev build one program; tests start the others. The Redis server is in redis-tools: Debian's package redis-server would
 * also start one on this machine.
 */
const PACKAGES = [
  "bindfs",
  "gcc",
  "libc6-dev",
  "debian-archive-keyring",
  "iproute2",
  "wget",
  "openssl",
  "python3-venv",
  "procps",
  "tinyproxy-bin",
  "util-linux",
  "curl",
  "jq",
  "redis-tools",
  "unzip",
];
/** Tests that need these are skipped where they are unavailable. */
const OPTIONAL_PACKAGES = ["haproxy", "nginx", "nftables"];
/** Also optional. Each package has a program of its name. */
const BROWSERS = ["chromium", "firefox-esr"];
const OS_RELEASE = "/etc/os-release";

/**
 * Ubuntu has no Firefox ESR. Its Chromium is a snap, which cannot read the tests' temporary folders.
 *
 * @param {string} osRelease the text of /etc/os-release
 * @param {(program: string) => boolean} isInstalled
 * @returns {string[]} packages
 */
export const browsersToInstall = (osRelease, isInstalled) =>
  /^ID="?ubuntu"?$/m.test(osRelease) ? [] : BROWSERS.filter((name) => !isInstalled(name));

/**
 * @returns {Promise<void>}
 * @throws {PlainError} this user or system cannot run the system tests
 */
export async function installSystemPackages() {
  if (process.platform !== "linux" || process.getuid() !== 0) {
    throw new PlainError(
      "These tests need root on Linux: they install Debian packages, mount file systems and start a cluster. npm test needs none of that.",
    );
  }
  await installPackages(PACKAGES);
  const osRelease = existsSync(OS_RELEASE) ? readFileSync(OS_RELEASE, "utf8") : "";
  for (const name of [...OPTIONAL_PACKAGES, ...browsersToInstall(osRelease, isOnPath)]) {
    await installPackages([name]).catch(({ message }) => process.stderr.write(`${message}\n`));
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await runScript(installSystemPackages);
