/**
 * Proves that the dependency rules work: in a copy of the sources, each planted file breaks one rule, and that rule must
 * report it. A check that sees no files passes silently; this one cannot.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { output } from "../../tools/scripts/command.mjs";
import { PlainError } from "../../tools/scripts/steps.mjs";

export const LAYERED_FOLDERS = ["crds", "kube-runtime", "kubectl", "node", "operator", "test"];

/** Rule -> files whose import breaks it. */
const PLANTED = {
  "operator-sees-contract-only": { "operator/src/planted.ts": 'import "../../node/src/archive/archive.ts";\n' },
  "plugin-sees-exports-only": { "kubectl/src/planted.ts": 'import "../../node/src/archive/archive.ts";\n' },
  "pure-files": { "operator/src/controllers/planted/plan.ts": 'import "node:fs";\n' },
  "node-never-operator": {
    "node/src/archive/warc/planted.ts": 'import "../../../../operator/src/planted-target.ts";\n',
    "operator/src/planted-target.ts": "export const target = 1;\n",
  },
  "no-cycles": {
    "node/src/archive/warc/planted-a.ts": 'import "./planted-b.ts";\n',
    "node/src/archive/warc/planted-b.ts": 'import "./planted-a.ts";\n',
  },
  "node-layer-archive": { "node/src/archive/planted-layer.ts": 'import "../search/local-search.ts";\n' },
  "operator-layer-model": { "operator/src/model/planted-layer.ts": 'import "../wiring/wiring.ts";\n' },
  "kube-runtime-alone": { "kube-runtime/src/runtime/planted.ts": 'import "../../../crds/src/index.ts";\n' },
  "fastify-in-web": { "node/src/archive/warc/planted-web.ts": 'import "fastify";\n' },
  "features-by-their-index": { "node/src/start/planted.ts": 'import "../features/watches/atom.ts";\n' },
  "index-for-the-composition": { "node/src/cli/planted.ts": 'import "../features/citations/index.ts";\n' },
  "feature-services-without-http": { "node/src/features/watches/planted.ts": 'import "fastify";\n' },
  "peers-answer-locally": { "node/src/search/local-search.ts": 'import "../federation/search/peer-client.ts";\n' },
  "sqlite-in-storage": { "node/src/archive/warc/planted-sql.ts": 'import "node:sqlite";\n' },
};

/** What dependency-cruiser finds in these files and folders and what they import, as it reports it. */
export async function cruise(root, env, paths = LAYERED_FOLDERS) {
  const args = [...paths, "--config", ".dependency-cruiser.mjs", "--output-type", "json"];
  // Its exit code is the number of violations; the report is printed regardless.
  const script = '"$@" || true';
  return JSON.parse(await output("bash", ["-c", script, "bash", "depcruise", ...args], { cwd: root, env }));
}

function copySources(root, copy) {
  for (const path of [...LAYERED_FOLDERS, "package.json", "tsconfig.json", ".dependency-cruiser.mjs"]) {
    const filter = (source) => !source.includes("node_modules");
    if (existsSync(join(root, path))) cpSync(join(root, path), join(copy, path), { recursive: true, filter });
  }
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"));
}

/** @throws {PlainError} a planted violation went unnoticed */
export async function plantedViolationsFire(root, env) {
  const copy = mkdtempSync(join(tmpdir(), "archive-planted-"));
  try {
    copySources(root, copy);
    for (const [path, text] of Object.values(PLANTED).flatMap(Object.entries)) {
      mkdirSync(dirname(join(copy, path)), { recursive: true });
      writeFileSync(join(copy, path), text);
    }
    const { summary } = await cruise(copy, env, Object.values(PLANTED).flatMap(Object.keys));
    const fired = new Set(summary.violations.map((one) => one.rule.name));
    const silent = Object.keys(PLANTED).filter((rule) => !fired.has(rule));
    if (silent.length > 0) throw new PlainError(`Planted violations that no rule reported: ${silent.join(", ")}`);
    return `${Object.keys(PLANTED).length} rules`;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}
