/** Chart and images of a released commit, built with its own Dockerfiles and kept in the cache. No dependencies. */
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { output } from "../scripts/command.mjs";
import { chooseBase } from "./base-images.mjs";
import { CACHE } from "./cache-folder.mjs";
import { buildInto } from "./images.mjs";
import { loadImage } from "./kind.mjs";
import { once } from "./once.mjs";
import { installCommit, releasedFolder, UNBUNDLED } from "./released-program.mjs";

const PROGRAMS = ["node", "operator"];
const MAKE_CONTEXT = "(await import(process.env.SCRIPT)).makeContext(process.env.NAME, process.env.TO);";
/** Paths in the released commits. Those that have the first script also write the Dockerfile into the context. */
const CONTEXT_SCRIPTS = ["./build/image-files.mjs", "./test/cluster/images.mjs"];

const contextOf = (commit, folder, name) => (UNBUNDLED.has(commit) ? folder : join(folder, name));

/** The Dockerfiles of releases without a bundle copy the folders `sources` and `modules`. */
async function installUnbundled(commit, folder) {
  const sources = join(folder, "sources");
  await installCommit(commit, sources, ["--omit=dev", "--omit=optional", ...PROGRAMS.flatMap((name) => ["-w", name])]);
  renameSync(join(sources, "node_modules"), join(folder, "modules"));
}

/** Uses the scripts of that commit. */
async function copyBundles(commit, folder, sources) {
  const script = CONTEXT_SCRIPTS.find((path) => existsSync(join(sources, path)));
  for (const name of PROGRAMS) {
    const env = { SCRIPT: script, NAME: name, TO: contextOf(commit, folder, name) };
    await output(process.execPath, ["--input-type=module", "-e", MAKE_CONTEXT], { cwd: sources, env });
  }
}

/** @returns {Promise<string>} the folder with the commit's sources */
async function provideContexts(commit, folder) {
  const isBundled = !UNBUNDLED.has(commit);
  const sources = isBundled ? await releasedFolder(commit) : join(folder, "sources");
  const make = async () => {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder, { recursive: true });
    await (isBundled ? copyBundles(commit, folder, sources) : installUnbundled(commit, folder));
  };
  await once(`released-context-${commit}`, commit, make, { present: () => existsSync(folder) });
  return sources;
}

/**
 * Loads the images into the cluster.
 *
 * @param {import("./kind.mjs").Cluster} cluster
 * @param {string} commit
 */
export async function provideReleased(cluster, commit) {
  const { containers } = cluster;
  const context = join(CACHE, "released-images", commit);
  const sources = await provideContexts(commit, context);
  const provide = async (name) => {
    const image = { repository: `localhost/archivestream/released-${commit}-${name}`, tag: commit };
    const archive = `${context}-${name}.tar`;
    const build = async () => {
      const { image: base } = await chooseBase(containers);
      const dockerfile = [context, sources]
        .map((folder) => join(folder, name, "Dockerfile"))
        .find((path) => existsSync(path));
      await buildInto({
        containers,
        base,
        image: `${image.repository}:${commit}`,
        archive,
        dockerfile,
        context: contextOf(commit, context, name),
      });
    };
    await once(`released-${name}-${commit}`, commit, build, { present: () => existsSync(archive) });
    await loadImage(cluster, archive, image);
    return image;
  };
  const images = { node: await provide("node"), operator: await provide("operator") };
  return { chart: join(sources, "charts/archive-operator"), images };
}
