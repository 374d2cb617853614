/**
 * Builds the project's images from their Dockerfiles and loads them into a cluster. As a script: `node tools/cluster/images.mjs NAME`, for a
 * cluster that kind.mjs brought up, or `node tools/cluster/images.mjs browser` for a file with the image of browser pods.
 * No dependencies.
 *
 * An image holds the bundle from `build/programs.mjs`, and Node. The tag is a hash of the content: unchanged
 * sources are neither built nor loaded again, and changed ones reach the pods as a new version.
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, utimesSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { makeContext } from "../../build/image-files.mjs";
import { logged, output } from "../scripts/command.mjs";
import { nodePath } from "../scripts/dependencies.mjs";
import { locked } from "../scripts/lock.mjs";
import { runScript } from "../scripts/script.mjs";
import { step } from "../scripts/steps.mjs";
import { chooseBase, chooseBrowserBase } from "./base-images.mjs";
import { CACHE } from "./cache-folder.mjs";
import { chooseContainers, inBuildStore } from "./containers.mjs";
import { installPackages } from "./host.mjs";
import { clusterUp, containersOf, loadImage, packagesFor } from "./kind.mjs";
import { keyOf } from "./once.mjs";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const CONTEXTS = join(CACHE, "image-contexts");
const ARCHIVES = join(CACHE, "images");
/** The archive of an earlier version is kept for this time, because another run may be about to load it. */
const KEPT_MS = 60 * 60_000;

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
 * Runs the bundler on the installed Node. In a fresh clone this process runs on the user's, on which the bundler may not load.
 *
 * @param {string} name of a program in `build/programs.mjs`
 * @returns {Promise<void>}
 */
export async function bundleProgram(name) {
  await logged(`bundle-${name}`, nodePath(), [join(ROOT, "build/programs.mjs"), name]);
}

/**
 * Builds one image and saves it as an archive for `kind load image-archive`.
 *
 * @param {import("../../build/image-files.mjs").ImageName} name
 * @returns {Promise<{repository: string, tag: string, archive: string}>}
 */
async function buildImage(containers, base, name) {
  const repository = `localhost/archivestream/archive-${name}`;
  return await locked(`bundle of the ${name}`, async () => {
    await bundleProgram(name);
    const context = makeContext(name, join(CONTEXTS, name));
    const dockerfile = join(context, "Dockerfile");
    const tag = `dev-${keyOf([], base.key, treeKey(context))}`;
    const archive = reserveArchive(name, tag);
    const parts = { containers, base: base.image, image: `${repository}:${tag}`, archive, dockerfile, context };
    await step(`image ${repository}`, () => (existsSync(archive) ? "cached" : buildInto(parts)), {
      expectedMs: 10_000,
    });
    return { repository, tag, archive };
  });
}

export async function buildInto({ containers, base, image, archive, dockerfile, context }) {
  // Without a network, because podman's firewall rules are removed with the last cluster. One layer for each stage is faster.
  const offline = containers.offline ? ["--pull=never", "--network=none", "--layers=false"] : [];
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
  return { node: await buildImage(containers, base, "node"), operator: await buildImage(containers, base, "operator") };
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
