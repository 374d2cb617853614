/**
 * Unpacks packages of several Debian releases into a folder, without installing them. apt gets sources and lists of its
 * own there, so those of the machine do not change. Node 20, no dependencies.
 */
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { logged } from "../run/command.mjs";

const SOURCE = "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian";

/**
 * @param {string} release a code name, such as `bookworm`
 * @param {string[]} packages
 * @param {string} folder new or empty
 * @returns {Promise<string>} the folder that stands for `/`
 * @throws {PlainError} the release or a package is not available
 */
export async function unpackRelease(release, packages, folder) {
  const run = (program, ...args) => logged(`demo-sites-${release}`, program, args, { cwd: folder });
  mkdirSync(join(folder, "lists/partial"), { recursive: true });
  writeFileSync(join(folder, "sources.list"), `${SOURCE} ${release} main\n`);
  const options = [
    `Dir::Etc::SourceList=${folder}/sources.list`,
    "Dir::Etc::SourceParts=-",
    `Dir::State::Lists=${folder}/lists`,
    `Dir::Cache=${folder}`,
    "Acquire::Languages=none",
    "Acquire::IndexTargets::deb::DEP-11::DefaultEnabled=false",
    "Acquire::Retries=3",
  ].flatMap((option) => ["-o", option]);
  await run("apt-get", ...options, "update");
  await run("apt-get", ...options, "download", ...packages.map((name) => `${name}/${release}`));
  for (const name of readdirSync(folder)) if (name.endsWith(".deb")) await run("dpkg-deb", "-x", name, "root");
  return join(folder, "root");
}
