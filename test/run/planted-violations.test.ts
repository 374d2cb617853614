/**
 * Proves that the dependency rules work: in a copy of the sources, each planted file breaks one rule, and that rule must
 * report it. A check that sees no files passes silently; this one cannot.
 *
 * @module-tag system
 */
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { ROOT, toolEnv } from "../../tools/scripts/dependencies.mjs";
import { tempDir } from "../testkit/temp-dir.ts";
import { cruise, LAYERED_FOLDERS } from "./layers.mjs";

/** Rule -> files whose import breaks it. */
const PLANTED: Record<string, Record<string, string>> = {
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
  "features-by-their-index": { "node/src/start/planted.ts": 'import "../features/read/watches/atom.ts";\n' },
  "index-for-the-composition": { "node/src/cli/planted.ts": 'import "../features/read/citations/index.ts";\n' },
  "create-for-the-primary": { "node/src/cli/planted-create.ts": 'import "../features/read/watches/create.ts";\n' },
  "feature-services-without-http": { "node/src/features/read/watches/planted.ts": 'import "fastify";\n' },
  "warc-by-its-index": { "node/src/replay/planted.ts": 'import "../archive/warc/members.ts";\n' },
  "peers-answer-locally": { "node/src/search/local-search.ts": 'import "../federation/search/peer-client.ts";\n' },
  "history-encoding": { "node/src/archive/trash-and-expiry/planted.ts": 'import "../history/stored-names.ts";\n' },
  "history-by-its-service": { "node/src/federation/planted.ts": 'import "../archive/history/encode.ts";\n' },
  "lifecycle-encoding": {
    "node/src/federation/planted-lifecycle.ts": 'import "../archive/lifecycle/stored-entry.ts";\n',
  },
  "sqlite-in-storage": { "node/src/archive/warc/planted-sql.ts": 'import "node:sqlite";\n' },
};

function copySources(root: string, copy: string): void {
  for (const path of [...LAYERED_FOLDERS, "package.json", ".dependency-cruiser.mjs"]) {
    const filter = (source: string) => !source.includes("node_modules");
    if (existsSync(join(root, path))) cpSync(join(root, path), join(copy, path), { recursive: true, filter });
  }
  symlinkSync(join(root, "node_modules"), join(copy, "node_modules"));
}

test("each planted violation is reported by its rule", async () => {
  await using copy = await tempDir("planted");
  copySources(ROOT, copy.path);
  const files = new Map(Object.values(PLANTED).flatMap((ofRule) => Object.entries(ofRule)));
  for (const [path, text] of files) {
    mkdirSync(dirname(join(copy.path, path)), { recursive: true });
    writeFileSync(join(copy.path, path), text);
  }
  const { summary } = await cruise(copy.path, toolEnv(), [...files.keys()]);
  const fired = new Set(summary.violations.map(({ rule }) => rule.name));
  expect(Object.keys(PLANTED).filter((rule) => !fired.has(rule))).toEqual([]);
});
