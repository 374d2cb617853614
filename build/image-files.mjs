/**
 * The files that our images add to their base. `node build/image-files.mjs NAME FOLDER` writes them from the bundle of
 * `programs.mjs`. No dependencies.
 */
import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { LIST, ROOT } from "./build-once.mjs";

/** `programs`: pods start them by the paths of their sources. */
const IMAGES = {
  node: { folder: "node", programs: ["main"] },
  operator: { folder: "operator", programs: ["main", "smoke-test"] },
  browser: { folder: "node/browser", programs: [] },
};
/** @typedef {keyof typeof IMAGES} ImageName */

/** Applies unless another configuration is mounted over it, as in pods. */
const DEFAULT_CONFIG = {
  name: "archive",
  dataDir: "/var/lib/archive-node",
  listen: { federation: "0.0.0.0:8443", web: "0.0.0.0:8080" },
  behindProxy: false,
};
const COMMAND = "root/usr/local/bin/archive-node";
const BUILD_STAGE = /^FROM \S+ AS build\n.*?(?=^FROM )/ms;

/**
 * @param {ImageName} name
 * @param {string} out receives `root`, and for the node `state`, which the image's user will own
 */
function writeImageFiles(name, out) {
  const { folder, programs } = IMAGES[name];
  const write = (path, text) => {
    mkdirSync(dirname(join(out, path)), { recursive: true });
    writeFileSync(join(out, path), text);
  };
  const { files } = JSON.parse(readFileSync(join(ROOT, folder, "dist", LIST), "utf8"));
  for (const path of ["package.json", "LICENSE", ...files.map((file) => join(folder, "dist", file))]) {
    cpSync(join(ROOT, path), join(out, "root/app", path), { recursive: true });
  }
  for (const program of programs) write(`root/app/${folder}/src/${program}.ts`, `import "../dist/${program}.js";\n`);
  if (name === "node") {
    write("root/etc/archive-node/config/config.json", `${JSON.stringify(DEFAULT_CONFIG, undefined, 2)}\n`);
    // The base of releases has neither a shell nor `env`.
    write(COMMAND, '#!/usr/local/bin/node\nimport("/app/node/dist/main.js");\n');
    mkdirSync(join(out, "state/archive-node"), { recursive: true });
  }
  // The image's user must be able to read everything, whatever the umask of the checkout is.
  for (const path of readdirSync(out, { recursive: true })) {
    chmodSync(join(out, path), path === COMMAND || statSync(join(out, path)).isDirectory() ? 0o755 : 0o644);
  }
}

/**
 * Replaces a folder by a build context for a checkout that has the bundle already: the files, and the image's Dockerfile without
 * the stage that makes them. `--build-context` would do the same, but Docker has that option only with the buildx plugin.
 *
 * @param {ImageName} name
 * @param {string} context
 * @returns {string} the folder
 */
export function makeContext(name, context) {
  rmSync(context, { recursive: true, force: true });
  writeImageFiles(name, context);
  const dockerfile = readFileSync(join(ROOT, IMAGES[name].folder, "Dockerfile"), "utf8");
  writeFileSync(
    join(context, "Dockerfile"),
    dockerfile.replace(BUILD_STAGE, "").replaceAll("--from=build /image/", ""),
  );
  return context;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) writeImageFiles(process.argv[2], process.argv[3]);
