/**
 * Makes paths that are based on `import.meta` work in a bundle. A module that is started by its file name, such as a worker,
 * becomes a separate entry point; other files are copied.
 */
import { readdirSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";

const POSITIONS = fileURLToPath(new URL("source-positions.js", import.meta.url));
/** Placeholder for the bundle's `import.meta.url` while those of the sources are replaced. */
const HERE = "import.meta.bundle";
const IN_PACKAGE = /"((?:@[^"/]+\/)?[^"/]+)([^"]*)"/.source;
const SOURCE = {
  module: /new URL\(\s*"([^"]+\.ts)",\s*import\.meta\.url,?\s*\)/g,
  file: /new URL\(([^()]+), import\.meta\.url\)/g,
  packageUrl: new RegExp(`import\\.meta\\.resolve\\(${IN_PACKAGE}\\)`, "g"),
  packagePath: new RegExp(`createRequire\\(import\\.meta\\.url\\)\\.resolve\\(${IN_PACKAGE}\\)`, "g"),
  require: /^const require = createRequire\(import\.meta\.url\);$/m,
  other: /import\.meta\.(?:url|dirname|filename|resolve)/,
};

/**
 * @param {object} options
 * @param {string} options.sources the folder of the program
 * @param {readonly string[]} options.entries
 * @param {Readonly<Record<string, readonly string[]>>} options.packageFiles what the program reads from a package's folder: files and
 *   folders by package
 */
export function followFileUrls({ sources, entries, packageFiles }) {
  const copied = new Map();
  const started = new Set(entries);
  /** An expression for the URL of a file in a package. The listed files of that package are copied. */
  const inPackage = (name, path) => {
    if (packageFiles[name] === undefined) throw new Error(`list the files needed from ${name} in build/programs.mjs`);
    const folder = packageFolder(name);
    for (const file of packageFiles[name]) copied.set(join(folder, file), `packages/${name}/${file}`);
    const place = relative(folder, fileURLToPath(import.meta.resolve(name + path)));
    return `new URL("./packages/${name}/${place}", ${HERE})`;
  };
  /** @param {(module: string) => string} [fileOf] an expression for the file of a started module; default: one of this build */
  const plugin = (fileOf) => ({
    name: "files-by-url",
    transform: {
      filter: { id: /\.ts$/ },
      handler(source, id) {
        const code = source
          .replaceAll(SOURCE.module, (_, file) => {
            const module = join(dirname(id), file);
            started.add(module);
            if (fileOf !== undefined) return `new URL(${fileOf(module)}, ${HERE})`;
            return `new URL(import.meta.ROLLUP_FILE_URL_${this.emitFile({ type: "chunk", id: module })})`;
          })
          .replaceAll(SOURCE.file, (_, file) => {
            for (const [from, to] of filesOf(sources)) copied.set(from, to);
            return `new URL(${file}, new URL("./files/${relative(sources, id)}", ${HERE}))`;
          })
          .replaceAll(SOURCE.packageUrl, (_, name, path) => `${inPackage(name, path)}.href`)
          .replaceAll(
            SOURCE.packagePath,
            (_, name, path) => `process.getBuiltinModule("node:url").fileURLToPath(${inPackage(name, path)})`,
          )
          // The bundler follows calls of `require` by itself.
          .replace(SOURCE.require, "");
        const [other] = SOURCE.other.exec(code) ?? [];
        if (other !== undefined) throw new Error(`${id}: build/file-urls.mjs does not support this use of ${other}`);
        // On the first line, so that line numbers do not change.
        const first = started.has(id) ? `import ${JSON.stringify(POSITIONS)};` : "";
        return { code: first + code.replaceAll(HERE, "import.meta.url"), map: null };
      },
    },
  });
  return { plugin, files: () => copied };
}

/** All files except modules, because names may be computed at run time. */
function filesOf(sources) {
  const files = readdirSync(sources, { recursive: true }).filter((file) => /\.(?:js|css|html|svg|arb)$/.test(file));
  return files.map((file) => [join(sources, file), `files/${file}`]);
}

/** The folder of an installed package, regardless of its exports. */
function packageFolder(name) {
  const path = fileURLToPath(import.meta.resolve(name));
  const end = path.lastIndexOf(`/node_modules/${name}/`) + `/node_modules/${name}`.length;
  return path.slice(0, end);
}
