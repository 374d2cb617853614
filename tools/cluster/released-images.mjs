/** Chart and images of the last release, built with its own scripts and kept in the cache. No dependencies. */
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { output } from "../scripts/command.mjs";
import { chooseBase } from "./base-images.mjs";
import { CACHE } from "./cache-folder.mjs";
import { buildInto } from "./images.mjs";
import { loadImage } from "./kind.mjs";
import { once } from "./once.mjs";
import { releasedFolder } from "./released-program.mjs";
import { LAST_RELEASE } from "./releases.mjs";

const MAKE_CONTEXT = '(await import("./build/image-files.mjs")).makeContext(process.env.NAME, process.env.TO);';

/**
 * Loads the images into the cluster.
 *
 * @param {import("./kind.mjs").Cluster} cluster
 */
export async function provideReleased(cluster) {
  const { containers } = cluster;
  const sources = await releasedFolder(LAST_RELEASE);
  const provide = async (name) => {
    const image = { repository: `localhost/archivestream/released-${name}`, tag: LAST_RELEASE };
    const context = join(CACHE, "released-images", `${name}-${LAST_RELEASE}`);
    const archive = `${context}.tar`;
    const build = async () => {
      rmSync(context, { recursive: true, force: true });
      const env = { NAME: name, TO: context };
      await output(process.execPath, ["--input-type=module", "-e", MAKE_CONTEXT], { cwd: sources, env });
      const { image: base } = await chooseBase(containers);
      const dockerfile = join(context, "Dockerfile");
      await buildInto({ containers, base, image: `${image.repository}:${image.tag}`, archive, dockerfile, context });
    };
    await once(`released-image-${name}`, LAST_RELEASE, build, { present: () => existsSync(archive) });
    await loadImage(cluster, archive, image);
    return image;
  };
  const images = { node: await provide("node"), operator: await provide("operator") };
  return { chart: join(sources, "charts/archive-operator"), images };
}
