/**
 * npm lifecycle scripts. A checkout runs its sources, so its manifests point to them; a package has JavaScript only. `publishConfig`
 * in a manifest overrides fields for the package.
 *
 * `prepack` and `postpack`, in the folder of a package: build it and swap in the published manifest, then restore the original.
 * `prepare`: builds the package of the whole repository, which npm installs from a git URL.
 */
import { spawnSync } from "node:child_process";
import { copyFileSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { UNFINISHED } from "../tools/scripts/dependencies.mjs";
import { LIST, ROOT } from "./build-once.mjs";

/** Build tools are imported lazily: `prepare` also runs where only production dependencies are installed. */
const buildLibrary = async (name) => (await import("./library.mjs")).buildLibrary(name);
const BUILDS = {
  node: async () => {
    const { buildProgram } = await import("./programs.mjs");
    await buildProgram("node");
    const dist = join(ROOT, "node/dist");
    const { files } = JSON.parse(readFileSync(join(dist, LIST), "utf8"));
    for (const name of readdirSync(dist)) {
      if (![...files, LIST, "contract", "client"].includes(name)) rmSync(join(dist, name), { recursive: true });
    }
    await buildLibrary("contract");
    await buildLibrary("client");
  },
  pulumi: () => buildLibrary("pulumi"),
};
const OPTIONS_OF_PACK = /^npm_config_(?:dry_run|json|workspaces?|local_prefix)$/i;
const NOT_PUBLISHED = ["private", "dependencies", "devDependencies", "scripts", "publishConfig"];

const STEPS = {
  prepack: async (folder) => {
    restoreManifest(folder);
    installBuildTools();
    await BUILDS[basename(folder)]();
    const manifest = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
    const kept = Object.entries(manifest).filter(([name]) => !NOT_PUBLISHED.includes(name));
    renameSync(join(folder, "package.json"), originalManifest(folder));
    const published = { ...Object.fromEntries(kept), ...manifest.publishConfig };
    writeFileSync(join(folder, "package.json"), `${JSON.stringify(published, undefined, 2)}\n`);
    copyFileSync(join(ROOT, "LICENSE"), join(folder, "LICENSE"));
  },
  postpack: restoreManifest,
  prepare: async (folder) => {
    // A checkout that installs its dependencies needs no package.
    const isCheckout =
      process.env.npm_command !== "pack" && !relative(folder, process.env.INIT_CWD ?? folder).startsWith("..");
    if (isCheckout) return;
    installBuildTools();
    for (const build of Object.values(BUILDS)) await build();
  },
};

/** A fresh clone has none. The standard output belongs to `npm pack`, which prints the name of the package there. */
function installBuildTools() {
  if (existsSync(join(ROOT, "node_modules/rolldown/package.json")) && !existsSync(UNFINISHED)) return;
  // The installation would inherit the options of `npm pack`.
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OPTIONS_OF_PACK.test(name)));
  const script = join(ROOT, "tools/scripts/install.mjs");
  const { status } = spawnSync(process.execPath, [script], { env, stdio: ["ignore", process.stderr, "inherit"] });
  if (status !== 0) process.exit(1);
}

/** A fixed path, so that it can be restored after an interrupted `npm pack`. */
function originalManifest(folder) {
  return join(folder, "package.json.checkout");
}

function restoreManifest(folder) {
  if (!existsSync(originalManifest(folder))) return;
  renameSync(originalManifest(folder), join(folder, "package.json"));
  rmSync(join(folder, "LICENSE"), { force: true });
}

await STEPS[process.argv[2]](process.cwd());
