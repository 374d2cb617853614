/**
 * Turns a program of this repository into few JavaScript files that need no other package: its modules, its threads, and the files
 * that it finds by `import.meta.url`. A start takes less than half of the processor time that the sources need.
 */
import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { rolldown } from "rolldown";
import { escapeHtmlTemplates } from "./ascii-templates.mjs";
import { ROOT } from "./build-once.mjs";
import { loadBuiltinsQuickly } from "./builtin-imports.mjs";
import { followFileUrls } from "./file-urls.mjs";
import { NOTICES, noticesOf } from "./licences.mjs";
import { loadOnDemand } from "./on-demand.mjs";
import { separateThreads } from "./threads.mjs";
import { omitTypeBoxLocales } from "./typebox-locales.mjs";

/** Code of an earlier bundle stays so long, because a program that still runs may load it. */
const KEPT_MS = 24 * 60 * 60_000;
const CHUNK_NAMES = "[name]-[hash].js";
const CHUNK = /-[\w-]{8}\.js(?:\.map)?$/;
const EXPECTED_WARNINGS = [
  // Lines stay where they are, and columns tell nothing that a reader of a stack trace needs.
  "SOURCEMAP_BROKEN",
  // The module is in a part with its importer. From the sources, it is still loaded on demand.
  "INEFFECTIVE_DYNAMIC_IMPORT",
];

/** @typedef {RegExp | {readonly importedBy: RegExp}} Part the modules that match, or the others that those import */

/**
 * @typedef {object} Program
 * @property {Readonly<Record<string, string>>} entries files to start or import, by the name of what is made of them
 * @property {string} sources the folder whose files other than modules belong to the program
 * @property {string} out
 * @property {Readonly<Record<string, readonly string[]>>} [packageFiles] see `followFileUrls`
 * @property {readonly string[]} [onDemand] see `loadOnDemand`
 * @property {Readonly<Record<string, Part>>} [parts] modules that become one file with all that they import, except for what an
 *   earlier part has. Node loads a few large files much faster than many small ones
 * @property {boolean} [isOneFile] modules that are imported on demand are in it too, and still run only on demand
 * @property {readonly (readonly [RegExp, string | ((path: string) => string)])[]} [replaced] modules that are left out, and the code in their place
 */

/**
 * Names have a digest of the content in them, except for those of `entries`. So a bundle can be made anew while programs run from the
 * one before.
 *
 * @param {Program} program
 * @returns {Promise<{readonly inputs: readonly string[], readonly files: readonly string[]}>} paths of all that went into it, and what
 *   there is now in `out`, files and folders
 */
export async function bundle({ entries, sources, out, packageFiles = {}, onDemand = [], parts = {}, ...options }) {
  const { isOneFile = false, replaced = [] } = options;
  const urls = followFileUrls({ sources, packageFiles, entries: Object.values(entries) });
  const threads = separateThreads((modules) =>
    write(modules, [urls.plugin(), loadOnDemand(onDemand)], { dir: out, entryFileNames: CHUNK_NAMES }),
  );
  const groups = Object.entries(parts).map(([name, part], index, all) => ({
    name: (id, graph) => (isInPart(part, graph.getModuleInfo(id)) ? name : undefined),
    debugName: name,
    priority: all.length - index,
  }));
  const replacing = replaced.map(([id, code]) => ({
    name: "replaced",
    load: { filter: { id }, handler: typeof code === "string" ? () => code : code },
  }));
  const plugins = [...replacing, urls.plugin(threads.fileOf), threads.plugin, loadOnDemand(onDemand)];
  const program = await write(entries, plugins, {
    dir: out,
    entryFileNames: "[name].js",
    codeSplitting: isOneFile ? false : { groups },
  });
  const output = [...program, ...(await threads.output())];
  if (isOneFile && output.filter(({ type }) => type === "chunk").length > 1)
    throw new Error(`${out} must be one file, but has a thread: replace its module in build/programs.mjs`);
  const files = new Set(output.map(({ fileName }) => fileName));
  for (const [from, to] of urls.files()) {
    files.add(to.split("/")[0]);
    mkdirSync(dirname(join(out, to)), { recursive: true });
    cpSync(from, join(out, to), { recursive: true });
  }
  const modules = output.flatMap((chunk) => chunk.moduleIds ?? []).filter((id) => existsSync(id));
  const inputs = [...modules, ...urls.files().keys()];
  writeFileSync(join(out, NOTICES), noticesOf(inputs));
  for (const name of readdirSync(out)) {
    const isOld = CHUNK.test(name) && !files.has(name) && Date.now() - statSync(join(out, name)).mtimeMs > KEPT_MS;
    if (isOld) rmSync(join(out, name));
  }
  removeFormerPackages(join(out, "packages"), packageFiles);
  return { inputs, files: [...files, NOTICES] };
}

/** Images and npm packages take this folder as a whole, and would have no notices for what an earlier build left in it. */
function removeFormerPackages(folder, packageFiles) {
  const names = (existsSync(folder) ? readdirSync(folder) : []).flatMap((name) =>
    name.startsWith("@") ? readdirSync(join(folder, name)).map((inner) => `${name}/${inner}`) : [name],
  );
  for (const name of names) if (!(name in packageFiles)) rmSync(join(folder, name), { recursive: true, force: true });
}

/** @param {Part} part */
function isInPart(part, module) {
  const { id = "", importers = [] } = module ?? {};
  if (part instanceof RegExp) return part.test(id);
  return !part.importedBy.test(id) && importers.some((importer) => part.importedBy.test(importer));
}

async function write(input, plugins, options) {
  const build = await rolldown({
    cwd: ROOT,
    input,
    platform: "node",
    moduleTypes: { ".arb": "text" },
    // It takes calls such as `decodeURIComponent(url)` for useless when only their exception counts, and removes them.
    treeshake: false,
    plugins: [...plugins, escapeHtmlTemplates(), omitTypeBoxLocales(), loadBuiltinsQuickly()],
    onLog: (level, log, show) => {
      if (!EXPECTED_WARNINGS.includes(log.code)) show(level, log);
    },
  });
  const { output } = await build.write({
    ...options,
    chunkFileNames: CHUNK_NAMES,
    sourcemap: "hidden",
    sourcemapExcludeSources: true,
    comments: false,
    // Names stay, for stack traces and for `error.name`. Node decodes a file faster if it is all ASCII, and keeps it
    // with one byte per character.
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: true, asciiOnly: true } },
  });
  await build.close();
  return output;
}
