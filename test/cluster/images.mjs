/**
 * Builds the project's images from their Dockerfiles and loads them into a cluster. As a script: `node test/cluster/images.mjs NAME`, for a
 * cluster that kind.mjs brought up, or `node test/cluster/images.mjs browser` for a file with the image of browser pods. Node 20, no
 * dependencies.
 *
 * An image holds the bundle from `build/programs.mjs`, and Node. The tag is a hash of the content: unchanged
 * sources are neither built nor loaded again, and changed ones reach the pods as a new version.
 */
import { createHash } from "node:crypto";
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { logged, output, succeeds } from "../run/command.mjs";
import { node24Path } from "../run/dependencies.mjs";
import { locked } from "../run/lock.mjs";
import { runScript } from "../run/script.mjs";
import { PlainError, step } from "../run/steps.mjs";
import { CACHE } from "./cache-folder.mjs";
import { chooseContainers, inBuildStore } from "./containers.mjs";
import { installPackages } from "./host.mjs";
import { clusterUp, containersOf, loadImage, packagesFor } from "./kind.mjs";
import { keyOf, once } from "./once.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const BROWSER_DOCKERFILE = join(ROOT, "node/browser/Dockerfile");
const CONTEXTS = join(CACHE, "image-contexts");
const ARCHIVES = join(CACHE, "images");
/** The archive of an earlier version stays so long, because another run may be about to load it. */
const KEPT_MS = 60 * 60_000;
/** What the Dockerfiles name as their base; used where it can be pulled. */
const PUBLISHED_BASE = "docker.io/library/node:24-bookworm-slim";
const USER_ID = 65532;

const IMAGES = {
  node: { repository: "localhost/archivestream/archive-node", folder: "node", programs: ["main"] },
  operator: {
    repository: "localhost/archivestream/archive-operator",
    folder: "operator",
    programs: ["main", "smoke-test"],
  },
  browser: { repository: "localhost/archivestream/archive-browser", folder: "node/browser", programs: [] },
};
/** Without Chromium, which takes a minute and half a gigabyte, and which few tests need. */
const USUAL = ["node", "operator"];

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
 * A base image of the Node 24 binary, the C library and what that needs to resolve names and check certificates.
 * No shell, no package manager.
 */
async function makeBase(containers, tag) {
  const root = join(CACHE, "base-tree");
  rmSync(root, { recursive: true, force: true });
  for (const folder of ["usr/bin", "usr/lib", "usr/lib64", "etc", "home/nonroot"]) {
    mkdirSync(join(root, folder), { recursive: true });
  }
  for (const name of ["bin", "lib", "lib64"]) await output("ln", ["-s", `usr/${name}`, join(root, name)]);
  mkdirSync(join(root, "tmp"));
  await output("chmod", ["1777", join(root, "tmp")]); // regardless of the umask
  const node = node24Path();
  copyInto(root, node, "usr/bin/node");
  const libraries = await librariesOf(node);
  // Loaded at run time by name look-ups, so the linker does not list them.
  const folder = dirname(libraries.find((path) => path.includes("libc.so")) ?? "");
  const lookups = readdirSync(folder).filter((name) => /^libnss_(files|dns)\.so|^libresolv\.so\.2$/.test(name));
  for (const path of [...libraries, ...lookups.map((name) => join(folder, name))]) {
    const inUsr = path.startsWith("/usr/") ? path : `/usr${path}`;
    copyInto(root, path, inUsr);
  }
  copyInto(root, "/etc/ssl/certs/ca-certificates.crt", "etc/ssl/certs/ca-certificates.crt");
  writeFileSync(join(root, "etc/nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files dns\n");
  writeFileSync(join(root, "etc/passwd"), `root:x:0:0::/:/\nnonroot:x:${USER_ID}:${USER_ID}::/home/nonroot:/\n`);
  writeFileSync(join(root, "etc/group"), `root:x:0:\nnonroot:x:${USER_ID}:\n`);
  const archive = join(CACHE, "base.tar");
  await output("tar", ["-C", root, "-cf", archive, "--owner=0", "--group=0", "."]);
  rmSync(root, { recursive: true, force: true });
  await importBase(containers, archive, tag);
}

async function importBase(containers, archive, tag) {
  await inBuildStore(containers, async ({ program, env }) => {
    await logged("import-base", program, ["import", archive, tag], { env });
    // The version that had this tag before.
    await output(program, ["image", "prune", "--force"], { env });
  });
  rmSync(archive);
}

const hasBase = (containers, tag) =>
  inBuildStore(containers, ({ program, env }) => succeeds(program, ["image", "exists", tag], { env }));

/** Debian's Chromium and the Node 24 binary, as files of a base image. With `SOURCE_DATE_EPOCH` they are the same each time. */
export async function packBrowserBase(archive) {
  const [, packages = ""] = /^ARG PACKAGES="(.+)"$/m.exec(readFileSync(BROWSER_DOCKERFILE, "utf8")) ?? [];
  await logged("browser-base", "mmdebstrap", [
    "--variant=essential",
    `--include=${packages.replaceAll(" ", ",")}`,
    "--skip=output/dev",
    "--dpkgopt=force-unsafe-io",
    "--dpkgopt=path-exclude=/usr/share/{doc,man,locale}/*",
    // Recreated on demand.
    '--customize-hook=rm -rf "$1"/var/cache/* "$1"/var/log/*',
    `--customize-hook=copy-in ${node24Path()} /usr/bin`,
    "bookworm",
    archive,
    ...(process.env.DEBIAN_MIRROR ? [process.env.DEBIAN_MIRROR] : []),
  ]);
}

async function makeBrowserBase(containers, tag) {
  const archive = join(CACHE, "browser-base.tar");
  await packBrowserBase(archive);
  await importBase(containers, archive, tag);
}

async function chooseBrowserBase(containers) {
  if (!containers.offline) return { image: PUBLISHED_BASE, key: PUBLISHED_BASE };
  const tag = "localhost/archivestream/browser-base:24";
  const runtime = readFileSync(join(dirname(node24Path()), "../package.json"), "utf8");
  const inputs = keyOf([BROWSER_DOCKERFILE], runtime);
  await once("browser-base-image", inputs, () => makeBrowserBase(containers, tag), {
    title: "base image of Chromium",
    expectedMs: 90_000,
    present: () => hasBase(containers, tag),
  });
  return { image: tag, key: inputs };
}

export async function chooseBase(containers) {
  if (!containers.offline) return { image: PUBLISHED_BASE, key: PUBLISHED_BASE };
  const tag = "localhost/archivestream/node-base:24";
  const runtime = readFileSync(join(dirname(node24Path()), "../package.json"), "utf8");
  const inputs = keyOf([fileURLToPath(import.meta.url)], runtime);
  await once("base-image", inputs, () => makeBase(containers, tag), {
    title: "base image of Node 24",
    expectedMs: 5_000,
    present: () => hasBase(containers, tag),
  });
  return { image: tag, key: inputs };
}

/** The build context: the bundle, and a stub at each path by which commands in pods start the program. */
export function makeContext(name, context = join(CONTEXTS, name)) {
  const app = join(context, "app");
  rmSync(context, { recursive: true, force: true });
  const { folder, programs } = IMAGES[name];
  const bundle = join(folder, "dist");
  for (const file of JSON.parse(readFileSync(join(ROOT, bundle, "build.json"), "utf8")).files) {
    cpSync(join(ROOT, bundle, file), join(app, bundle, file), { recursive: true });
  }
  for (const file of ["package.json", "LICENSE"]) cpSync(join(ROOT, file), join(app, file));
  mkdirSync(join(app, folder, "src"));
  for (const program of programs) {
    writeFileSync(join(app, folder, `src/${program}.ts`), `import "../dist/${program}.js";\n`);
  }
  return context;
}

/** Names and contents of all files below a folder. */
function treeKey(folder) {
  const hash = createHash("sha256");
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  const paths = files.map((entry) => join(entry.parentPath ?? entry.path, entry.name)).sort();
  for (const path of paths)
    hash
      .update(`${relative(folder, path)}\0`)
      .update(readFileSync(path))
      .update("\0");
  return hash.digest("hex");
}

/** The path for the archive of this version. Deletes those of other versions that are no longer used. */
function reserveArchive(name, tag) {
  const folder = join(ARCHIVES, name);
  const archive = join(folder, `${tag}.tar`);
  mkdirSync(folder, { recursive: true });
  for (const path of readdirSync(folder).map((file) => join(folder, file))) {
    if (path === archive) utimesSync(path, new Date(), new Date());
    else if (Date.now() - statSync(path).mtimeMs > KEPT_MS) rmSync(path);
  }
  return archive;
}

/**
 * Builds one image and saves it as an archive for `kind load image-archive`.
 *
 * @param {keyof typeof IMAGES} name
 * @returns {Promise<{repository: string, tag: string, archive: string}>}
 */
async function buildImage(containers, base, name) {
  const { repository, folder } = IMAGES[name];
  const dockerfile = join(ROOT, folder, "Dockerfile");
  return await locked(`bundle of the ${name}`, async () => {
    await logged(`bundle-${name}`, process.execPath, [join(ROOT, "build/programs.mjs"), name]);
    const context = makeContext(name);
    const tag = `dev-${keyOf([dockerfile], base.key, treeKey(context))}`;
    const archive = reserveArchive(name, tag);
    const parts = { containers, base: base.image, image: `${repository}:${tag}`, archive, dockerfile, context };
    await step(`image ${repository}`, () => (existsSync(archive) ? "cached" : buildInto(parts)), {
      expectedMs: 10_000,
    });
    return { repository, tag, archive };
  });
}

export async function buildInto({ containers, base, image, archive, dockerfile, context }) {
  // Without a network, because podman's firewall rules are removed with the last cluster.
  const offline = containers.offline ? ["--pull=never", "--network=none"] : [];
  const args = ["build", ...offline, "--build-arg", `BASE=${base}`, "-t", image, "-f", dockerfile, context];
  const log = `image-${basename(image).split(":")[0]}`;
  const partial = `${archive}.partial`;
  await inBuildStore(containers, async ({ program, env }) => {
    await logged(log, program, args, { env });
    rmSync(partial, { force: true });
    await logged(`${log}-save`, program, ["save", "-o", partial, image], { env });
    renameSync(partial, archive);
    // Clusters load the archive, so old versions need not accumulate in the store.
    await output(program, ["rmi", image], { env });
  });
}

/**
 * Builds the images of node and operator; needs no cluster.
 *
 * @param {import("./containers.mjs").Containers} containers
 */
export async function buildImages(containers) {
  const base = await chooseBase(containers);
  const images = {};
  for (const name of USUAL) images[name] = await buildImage(containers, base, name);
  return images;
}

/**
 * Builds both images and loads them into the cluster.
 *
 * @param {import("./kind.mjs").Cluster} cluster
 * @param {ReturnType<typeof buildImages>} building a build that was started before the cluster was up
 * @returns {Promise<Record<"node" | "operator", {repository: string, tag: string}>>} values for the chart
 */
export async function provideImages(cluster, building = buildImages(cluster.containers)) {
  const images = {};
  for (const [name, { archive, ...image }] of Object.entries(await building)) {
    await loadImage(cluster, archive, image);
    images[name] = image;
  }
  return images;
}

/** Brings a cluster up with both images, which are built while it starts. */
export async function clusterWithImages(name) {
  const containers = await containersOf(name);
  const packages = installPackages(packagesFor(containers));
  const building = packages.then(() => buildImages(containers));
  const [cluster] = await Promise.all([clusterUp(name, { packages }), building]);
  return { cluster, images: await provideImages(cluster, building) };
}

/** Builds the image of browser pods; needs no cluster. */
export async function buildBrowserImage(containers) {
  return await buildImage(containers, await chooseBrowserBase(containers), "browser");
}

/**
 * Builds the image of browser pods and loads it into the cluster.
 *
 * @param {import("./kind.mjs").Cluster} cluster
 * @returns {Promise<{repository: string, tag: string}>} values for the chart
 */
export async function provideBrowserImage(cluster, building = buildBrowserImage(cluster.containers)) {
  const { archive, ...image } = await building;
  await loadImage(cluster, archive, image);
  return image;
}

async function printBrowserImage() {
  const { repository, tag, archive } = await buildBrowserImage(await chooseContainers());
  process.stdout.write(`${repository}:${tag} in ${archive}\n`);
}

async function provideAndPrint(name) {
  const { cluster, images } = await clusterWithImages(name);
  const names = [images.node, images.operator].map(({ repository, tag }) => `${repository}:${tag}`).join(",");
  process.stdout.write(`export ARCHIVE_TEST_KUBECONFIG=${cluster.kubeconfig} ARCHIVE_TEST_IMAGES=${names}\n`);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const [, , name = "archive-test"] = process.argv;
  await runScript(() => (name === "browser" ? printBrowserImage() : provideAndPrint(name)));
}
