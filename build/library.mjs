/** Turns what other programs import from this repository into JavaScript with type declarations. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { rolldown } from "rolldown";
import ts from "typescript";
import { buildOnce, ROOT } from "./build-once.mjs";
import { NOTICES, noticesOf } from "./licences.mjs";

const CRDS = "@archivestream/crds";

/** `external` lists the dependencies that are not bundled. */
const LIBRARIES = {
  contract: { entry: "node/src/contract/index.ts", out: "node/dist/contract", format: "esm", external: [/^typebox/] },
  client: { entry: "node/src/client/index.ts", out: "node/dist/client", format: "esm", external: [] },
  pulumi: { entry: "pulumi/src/index.ts", out: "pulumi/dist", format: "cjs", external: [/^@pulumi\//] },
};

/** @param {keyof typeof LIBRARIES} name */
export async function buildLibrary(name) {
  const folder = join(ROOT, LIBRARIES[name].out);
  await buildOnce(folder, () => build({ ...LIBRARIES[name], folder }));
}

async function build({ entry, folder, format, external }) {
  const extension = format === "cjs" ? "cjs" : "js";
  rmSync(folder, { recursive: true, force: true });
  const bundle = await rolldown({ cwd: ROOT, input: { index: join(ROOT, entry) }, platform: "node", external });
  const { output } = await bundle.write({ dir: folder, format, entryFileNames: `[name].${extension}` });
  await bundle.close();
  writeFileSync(join(folder, NOTICES), noticesOf(output.flatMap((chunk) => chunk.moduleIds ?? [])));
  const { sources, declarations } = declarationsOf(join(ROOT, entry), extension);
  for (const [file, text] of declarations) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return { inputs: sources, files: readdirSync(folder) };
}

/** Declarations of an entry and of the files in and below its folder, by relative path; `sources` are the paths of all files that were read. */
function declarationsOf(entry, extension) {
  const { config } = ts.readConfigFile(join(ROOT, "tsconfig.json"), (path) => readFileSync(path, "utf8"));
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, ROOT);
  const program = ts.createProgram([entry], {
    ...options,
    noEmit: false,
    declaration: true,
    emitDeclarationOnly: true,
    // `npm run check` checks the types.
    noCheck: true,
  });
  const files = new Map();
  const write = (path, text) => {
    const name = relative(dirname(entry), path).replace(/\.ts$/, `.${extension === "cjs" ? "cts" : "ts"}`);
    files.set(
      name,
      text
        .replaceAll(/(?<=(?:from |import\()"\.\.?\/[^"]+)\.ts(?=")/g, `.${extension}`)
        .replaceAll(`"${CRDS}"`, `"./crds.${extension}"`),
    );
  };
  for (const source of program.getSourceFiles()) {
    if (!source.fileName.startsWith(`${dirname(entry)}/`)) continue;
    const [problem] = program.emit(source, write).diagnostics;
    if (problem) throw new Error(`${source.fileName}: ${ts.flattenDiagnosticMessageText(problem.messageText, " ")}`);
  }
  const text = [...files.values()].join("\n");
  if (text.includes(`"./crds.${extension}"`))
    files.set(`crds.d.${extension === "cjs" ? "cts" : "ts"}`, specTypes(program));
  return { declarations: files, sources: program.getSourceFiles().map(({ fileName }) => fileName) };
}

/** The resolved types of the CRDs, without the schemas that they are derived from. */
function specTypes(program) {
  const checker = program.getTypeChecker();
  const file = program.getSourceFiles().find(({ fileName }) => fileName.endsWith("/crds/src/index.ts"));
  const { NoTruncation, InTypeAlias, MultilineObjectLiterals, UseAliasDefinedOutsideCurrentScope } = ts.TypeFormatFlags;
  const flags = NoTruncation | InTypeAlias | MultilineObjectLiterals | UseAliasDefinedOutsideCurrentScope;
  const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(file));
  return exported
    .filter(({ name }) => name.endsWith("Spec"))
    .map((symbol) => {
      const declared = symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
      const type = checker.typeToString(checker.getDeclaredTypeOfSymbol(declared), undefined, flags);
      return `export type ${symbol.name} = ${type.replaceAll(/ {4,}/g, "\n$&")};\n`;
    })
    .join("");
}
