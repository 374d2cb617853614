/**
 * `node build/programs.mjs NAME...` bundles programs of this repository, each into the folder `dist` beside its sources. Those whose
 * sources are as they were the last time are left alone.
 */
import { readdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { buildOnce, ROOT } from "./build-once.mjs";
import { bundle } from "./bundle.mjs";

/** A dependency of the node, not of the build. */
const RUFFLE = dirname(createRequire(join(ROOT, "node/package.json")).resolve("@ruffle-rs/ruffle/package.json"));
/** Their names contain digests. Source maps are left out. */
const RUFFLE_FILES = readdirSync(RUFFLE).filter((name) => !name.endsWith(".map"));

const PROGRAMS = {
  node: {
    entries: { main: "node/src/main.ts", "in-process": "node/src/in-process.ts" },
    sources: "node/src",
    out: "node/dist",
    parts: {
      // `warc check` stays within its memory limit only without the code of other commands.
      arguments: /src\/cli\/command-line\.ts$/,
      warc: /src\/cli\/commands\/warc\.ts$/,
      // These need no schemas, which take longer to load than such a command takes to run.
      commands: {
        importedBy:
          /src\/cli\/commands\/(?:call|check|cite|files|peer|relay|serve|session|source|status|token|translation|trash|watch|withdrawals)\.ts$/,
      },
      schemas: { importedBy: /src\/cli\/commands\/(?:appearance|backup|crawl|export|search|upload)\.ts$/ },
      // A command that shares one module with a later part would load that part, and the server's parts before it.
      "command-imports": { importedBy: /src\/cli\/commands\/(?!import-pywb)/ },
      // Without a compile cache, parsing takes seven times the size of a file, and glibc keeps that of the largest one.
      http: /src\/web\/app\.ts$/,
      base: /src\/start\/base\.ts$/,
      peers: /src\/start\/primary\/peers\.ts$/,
      copies: /src\/start\/primary\/copies\.ts$/,
      serve: /src\/cli\/serve\.ts$/,
      // An archive that shows no pages loads these too, so they must not end up among the operations and routes.
      "feature-problems":
        /src\/features\/.+\/(?:.*problems|status-items|restriction-items|hollow-items|attention)\.ts$/,
      "group-tasks": /src\/(?:federation\/groups\/errors|features\/federate\/groups\/task-items)\.ts$/,
      "evidence-format": /src\/protocol\/evidence\.ts$/,
      "feature-operations": /src\/features\/.+\/operations\.ts$/,
      "feature-routes": /src\/features\/.+(?:routes|api)\.ts$/,
    },
    onDemand: [
      "undici",
      "ws",
      "re2js",
      "intl-messageformat",
      "tldts",
      "@orama/stemmers/[a-z]+",
      "light-my-request",
      "@fastify/ajv-compiler",
      "@fastify/fast-json-stringify-compiler",
    ],
    packageFiles: {
      "@embedpdf/pdfium": ["package.json", "dist/pdfium.wasm"],
      "@firecrawl/anydoc-wasm": ["anydoc_wasm_bg.wasm"],
      "@ruffle-rs/ruffle": RUFFLE_FILES,
      eld: [
        "src/entries/static.small.js",
        "src/ngrams/small.js",
        "src/avgScore.js",
        "src/dictionary.js",
        "src/regexPatterns.js",
      ],
      "fake-indexeddb": ["LICENSE", "build/esm/index.js", "build/cjs"],
      "playwright-core": [
        "package.json",
        "browsers.json",
        "index.js",
        "index.mjs",
        "LICENSE",
        "NOTICE",
        "ThirdPartyNotices.txt",
        "lib/bootstrap.js",
        "lib/coreBundle.js",
        "lib/package.js",
        "lib/serverRegistry.js",
        "lib/serverRegistry.js.LICENSE",
        "lib/utilsBundle.js",
        "lib/utilsBundle.js.LICENSE",
      ],
    },
  },
  browser: {
    entries: { main: "node/src/browser.ts" },
    sources: "node/src",
    out: "node/browser/dist",
  },
  operator: {
    entries: { main: "operator/src/main.ts", "smoke-test": "operator/src/smoke-test.ts" },
    sources: "operator/src",
    out: "operator/dist",
  },
  kubectl: {
    entries: { main: "kubectl/src/main.ts" },
    sources: "kubectl/src",
    out: "kubectl/dist",
    isOneFile: true,
    // It has the commands that call an archive, and nothing that opens a data folder or starts a server or a browser.
    replaced: [
      [/src\/web\/ui\/texts\/built-in\.ts$/, 'import text from "./en.arb"; export const readBuiltIn = () => text;'],
      [/src\/web\/ui\/texts\/en\.arb$/, commandTexts],
      [/src\/cli\/commands\/(?:serve|identity|import-pywb|warc)\.ts$/, "export const COMMANDS = {};"],
      [/src\/archive\/storage\/data-lock\.ts$/, "export const isLockedByOtherProcess = () => false;"],
      [
        /src\/(?:cli\/stopped\/.*|features\/operations|.*\/login-window)\.ts$/,
        'export {}; throw Object.assign(new Error("the plugin cannot do this; it needs the program archive-node"), { code: "BAD_USAGE" });',
      ],
    ],
  },
};

/** The part of a catalog that commands print. @param {string} path */
function commandTexts(path) {
  const entries = Object.entries(JSON.parse(readFileSync(path, "utf8")));
  const isPrinted = ([key]) =>
    /^@?(?:checks|copies|erasures|formats|groups|previews|takedownRecords|transfers)\./.test(key);
  return JSON.stringify(Object.fromEntries(entries.filter(isPrinted)));
}

/** @param {keyof typeof PROGRAMS} name */
export async function buildProgram(name) {
  const inRoot = (path) => join(ROOT, path);
  const { entries, sources, out, ...options } = PROGRAMS[name];
  const program = {
    ...options,
    entries: Object.fromEntries(Object.entries(entries).map(([entry, path]) => [entry, inRoot(path)])),
    sources: inRoot(sources),
    out: inRoot(out),
  };
  await buildOnce(program.out, () => bundle(program));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const name of process.argv.slice(2)) await buildProgram(name);
}
