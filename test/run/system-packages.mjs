/** The Debian packages that the system tests need. As a script it installs them. Node 20, no dependencies. */
import { fileURLToPath } from "node:url";
import { installPackages } from "../../tools/cluster/host.mjs";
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
const OPTIONAL_PACKAGES = ["haproxy", "nginx", "nftables", "chromium", "firefox-esr"];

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
  for (const name of OPTIONAL_PACKAGES) {
    await installPackages([name]).catch(({ message }) => process.stderr.write(`${message}\n`));
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await runScript(installSystemPackages);
