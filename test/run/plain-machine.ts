/** A minimal Debian 13 file tree with only Node 26 and git, in which an ordinary user runs commands. Making and entering it needs root. */
import { appendFile, copyFile, mkdir, rm, symlink } from "node:fs/promises";
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { installPackages } from "../../tools/cluster/host.mjs";
import { keyOf, once } from "../../tools/cluster/once.mjs";
import { logged, output } from "../../tools/scripts/command.mjs";
import { commitCopy } from "../testkit/copied-repository.ts";

const TREE = join(CACHE, "plain-machine");
const USER_ID = 4321;
const HOME = "/home/reader";
const CLONE = `${HOME}/my projects/archive operator`;
/** Where `npm test` leaves its reports, as seen from outside. */
export const PLAIN_REPORTS = join(TREE, HOME, ".cache/archive-operator/test-reports/standard");
const AUTHORITIES = "/etc/authorities.pem";
/** The mounts and all processes end with the command. */
const ISOLATED = ["unshare", "--mount", "--pid", "--fork", "--kill-child"];
const ENTER = `mount -t proc proc "$0/proc" && mount --rbind /dev "$0/dev" && mount --rbind /sys "$0/sys" && chroot --userspec=${USER_ID}:${USER_ID} "$0" "$@"; exit`;

async function makeTree(): Promise<void> {
  await installPackages(["mmdebstrap"]);
  await output("rm", ["-rf", "--one-file-system", TREE]);
  const mirror = process.env["DEBIAN_MIRROR"] || "http://deb.debian.org/debian";
  const options = ["--variant=essential", "--include=git,libstdc++6,libatomic1", "trixie", TREE, mirror];
  await logged("plain-machine", "unshare", ["--mount", "mmdebstrap", ...options]);
  // Debian's own npm would bring Python and a compiler's files along.
  const node = `node-linux-${process.arch}`;
  await logged("plain-node", "npm", ["install", "--no-save", "--prefix", join(TREE, "opt"), `${node}@26`, "npm@11"]);
  await symlink(`/opt/node_modules/${node}/bin/node`, join(TREE, "usr/bin/node"));
  await symlink("/opt/node_modules/npm/bin/npm-cli.js", join(TREE, "usr/bin/npm"));
  await appendFile(join(TREE, "etc/passwd"), `reader:x:${USER_ID}:${USER_ID}::${HOME}:/bin/sh\n`);
}

/** Gives the user a new home with a clone, whose path contains spaces. Its one commit also has the uncommitted changes. */
export async function preparePlainMachine(): Promise<void> {
  await once("plain-machine", keyOf([import.meta.filename]), makeTree);
  // The tree reaches the registry as this machine does.
  for (const path of ["/etc/hosts", "/etc/resolv.conf"]) await copyFile(path, join(TREE, path));
  await copyFile(process.env["NODE_EXTRA_CA_CERTS"] ?? "/etc/ssl/certs/ca-certificates.crt", join(TREE, AUTHORITIES));
  await rm(join(TREE, HOME), { recursive: true, force: true });
  await mkdir(join(TREE, HOME));
  await commitCopy(join(TREE, CLONE));
  await output("chown", ["-R", `${USER_ID}:${USER_ID}`, join(TREE, HOME)]);
}

/** The arguments of `env` that run a command as the user, in the clone. With `CI`, a missing snapshot fails its test. */
export function onPlainMachine(...command: readonly string[]): string[] {
  const variables = [`HOME=${HOME}`, "PATH=/usr/bin", "CI=true", `NODE_EXTRA_CA_CERTS=${AUTHORITIES}`];
  return [...ISOLATED, "bash", "-c", ENTER, TREE, "env", "-i", "-C", CLONE, ...variables, ...command];
}
