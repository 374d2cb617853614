/** Extracts a program from a Debian package, because installing the package could start a server. Node 20, no dependencies. */
import { copyFileSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { logged } from "../run/command.mjs";
import { BIN } from "./cache-folder.mjs";

/**
 * @param {{ packageName: string, program: string, folder: string, options?: readonly string[] }} source `folder`: for the download, removed
 *   at the end; `options`: of apt-get
 */
export async function copyFromPackage({ packageName, program, folder, options = [] }) {
  const asRoot = ["-o", "APT::Sandbox::User=root"]; // apt's own user may have no access to the folder
  await logged(`${packageName}-download`, "apt-get", [...asRoot, ...options, "download", packageName], { cwd: folder });
  const archive = readdirSync(folder).find((name) => name.endsWith(".deb"));
  await logged(`${packageName}-unpack`, "dpkg-deb", ["--extract", join(folder, archive), join(folder, "tree")]);
  mkdirSync(BIN, { recursive: true });
  rmSync(join(BIN, program), { force: true });
  copyFileSync(join(folder, "tree/usr/bin", program), join(BIN, program));
  rmSync(folder, { recursive: true, force: true });
}
