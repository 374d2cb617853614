/** The bases of the project's images: the published one, or stand-ins where no registry can be reached. No dependencies. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { logged, output, succeeds } from "../scripts/command.mjs";
import { nodePath, ROOT } from "../scripts/dependencies.mjs";
import { CACHE } from "./cache-folder.mjs";
import { inBuildStore } from "./containers.mjs";
import { keyOf, once } from "./once.mjs";

/** What the Dockerfiles name as their base; used where it can be pulled. */
const PUBLISHED_BASE = "docker.io/library/node:26-bookworm-slim";
const USER_ID = 65532;
/** The Debian packages of the libraries that the Node binary links to. */
const NODE_LIBRARIES = ["libc6", "libstdc++6", "libgcc-s1", "libatomic1"];
/** Of the libraries and certificates that are copied from this machine. */
const LICENCES = [
  ...[...NODE_LIBRARIES, "ca-certificates"].map((name) => `/usr/share/doc/${name}/copyright`),
  ...["LGPL-2.1", "GPL-2", "GPL-3", "MPL-2.0"].map((name) => `/usr/share/common-licenses/${name}`),
];

const nodeLicence = () => join(dirname(nodePath()), "../LICENSE");

/** The shared libraries of a program, according to the dynamic linker. */
async function librariesOf(program) {
  const lines = (await output("ldd", [program])).split("\n");
  return lines.map((line) => /(\/\S+) \(0x/.exec(line)?.[1]).filter((path) => path !== undefined);
}

/** Follows symbolic links. */
function copyInto(root, source, path) {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  copyFileSync(source, join(root, path));
}

/**
 * A base image of the Node binary, the C library and what that needs to resolve names and check certificates.
 * No shell, no package manager.
 */
async function packBase(archive) {
  const root = join(CACHE, "base-tree");
  rmSync(root, { recursive: true, force: true });
  for (const folder of ["usr/bin", "usr/lib", "usr/lib64", "etc", "home/nonroot"]) {
    mkdirSync(join(root, folder), { recursive: true });
  }
  for (const name of ["bin", "lib", "lib64"]) await output("ln", ["-s", `usr/${name}`, join(root, name)]);
  mkdirSync(join(root, "tmp"));
  await output("chmod", ["1777", join(root, "tmp")]); // regardless of the umask
  const node = nodePath();
  copyInto(root, node, "usr/local/bin/node");
  copyInto(root, nodeLicence(), "usr/local/LICENSE");
  for (const path of LICENCES.filter((one) => existsSync(one))) copyInto(root, path, path);
  const libraries = await librariesOf(node);
  // Loaded at run time by name look-ups, so the linker does not list them.
  const folder = dirname(libraries.find((path) => path.includes("libc.so")) ?? "");
  const lookups = readdirSync(folder).filter((name) => /^libnss_(files|dns)\.so|^libresolv\.so\.2$/.test(name));
  for (const path of [...libraries, ...lookups.map((name) => join(folder, name))]) {
    // The image has no `ld.so.cache`, so the linker would not find a library in a folder such as a compiler's own.
    const target = basename(path).startsWith("ld-") ? path : join(folder, basename(path));
    copyInto(root, existsSync(target) ? target : path, target.startsWith("/usr/") ? target : `/usr${target}`);
  }
  copyInto(root, "/etc/ssl/certs/ca-certificates.crt", "etc/ssl/certs/ca-certificates.crt");
  writeFileSync(join(root, "etc/nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files dns\n");
  writeFileSync(join(root, "etc/passwd"), `root:x:0:0::/:/\nnonroot:x:${USER_ID}:${USER_ID}::/home/nonroot:/\n`);
  writeFileSync(join(root, "etc/group"), `root:x:0:\nnonroot:x:${USER_ID}:\n`);
  await output("tar", ["-C", root, "-cf", archive, "--owner=0", "--group=0", "."]);
  rmSync(root, { recursive: true, force: true });
}

/**
 * Debian with the Node binary, as files of a base image. With `SOURCE_DATE_EPOCH` they are the same each time.
 *
 * @param {string} archive
 * @param {readonly string[]} packages
 */
export async function packDebianBase(archive, packages) {
  const args = [
    "--variant=essential",
    `--include=${[...NODE_LIBRARIES, ...packages].join(",")}`,
    "--skip=output/dev",
    "--dpkgopt=force-unsafe-io",
    ...["doc", "man", "locale"].map((name) => `--dpkgopt=path-exclude=/usr/share/${name}/*`),
    "--dpkgopt=path-include=/usr/share/doc/*/copyright",
    // Recreated on demand.
    '--customize-hook=rm -rf "$1"/var/cache/* "$1"/var/log/*',
    '--customize-hook=install "$NODE_FILE" "$1"/usr/local/bin && install -m644 "$NODE_LICENCE" "$1"/usr/local',
    "bookworm",
    archive,
    ...(process.env.DEBIAN_MIRROR ? [process.env.DEBIAN_MIRROR] : []),
  ];
  await logged("debian-base", "mmdebstrap", args, { env: { NODE_FILE: nodePath(), NODE_LICENCE: nodeLicence() } });
}

const browserPackages = () =>
  /^ARG PACKAGES="(.+)"$/m.exec(readFileSync(join(ROOT, "node/browser/Dockerfile"), "utf8"))[1].split(" ");

/** @param {string} archive */
export const packBrowserBase = (archive) => packDebianBase(archive, browserPackages());

/**
 * @param {import("./containers.mjs").Containers} containers
 * @param {{name: string, pack: (archive: string) => Promise<void>, inputs?: string[], title: string, expectedMs: number}} base
 * @returns {Promise<{image: string, key: string}>}
 */
async function provideBase(containers, { name, pack, inputs = [], ...progress }) {
  if (!containers.offline) return { image: PUBLISHED_BASE, key: PUBLISHED_BASE };
  const image = `localhost/archivestream/${name}:26`;
  const key = keyOf([fileURLToPath(import.meta.url), join(dirname(nodePath()), "../package.json")], ...inputs);
  const make = async () => {
    const archive = join(CACHE, `${name}.tar`);
    await pack(archive);
    await inBuildStore(containers, async ({ program, env }) => {
      await logged(`import-${name}`, program, ["import", archive, image], { env });
      // The version that had this tag before.
      await output(program, ["image", "prune", "--force"], { env });
    });
    rmSync(archive);
  };
  const present = () =>
    inBuildStore(containers, ({ program, env }) => succeeds(program, ["image", "exists", image], { env }));
  await once(`${name}-image`, key, make, { ...progress, present });
  return { image, key };
}

export const chooseBase = (containers) =>
  provideBase(containers, { name: "base", pack: packBase, title: "base image of Node 26", expectedMs: 5_000 });

export const chooseBrowserBase = (containers) =>
  provideBase(containers, {
    name: "browser-base",
    pack: packBrowserBase,
    inputs: browserPackages(),
    title: "base image of Chromium",
    expectedMs: 90_000,
  });
