import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { output } from "../../tools/scripts/command.mjs";
import { tempDir } from "../testkit/temp-dir.ts";
import { affectedTests, changedFiles } from "./changed-files.mjs";

const CODE = {
  "crds/src/index.ts": 'export * from "./kinds.ts";',
  "crds/src/kinds.ts": "",
  "node/src/search/words.ts": "",
  "node/src/search/words.test.ts": 'import { words } from "./words.ts";',
  "node/src/search/words.worker.ts": 'import { words } from "./words.ts";',
  "node/src/web/answer.test.ts": 'new Worker(new URL("../search/words.worker.ts", import.meta.url));',
  "operator/src/plan.test.ts": 'import { KINDS } from "@archivestream/crds";',
  "test/testkit/node-process.ts": 'spawn(resolve(import.meta.dirname, "../../node/bin/archive-node"));',
  "test/node/search/words.test.ts": 'import { start } from "../../testkit/node-process.ts";',
  "test/node/web/answer.test.ts": 'import { start } from "../../testkit/node-process.ts";',
  "test/e2e/cluster.test.ts": 'import { start } from "../testkit/node-process.ts";',
  "charts/tests/values.test.ts": 'const CHART = "charts/archive-operator";',
};
const OTHERS = ["node/bin/archive-node", "charts/archive-operator/values.yaml", "README.md"];

test.each([
  [
    "imports, also by way of threads",
    "node/src/search/words.worker.ts",
    ["node/src/web/answer", "test/node/search/words"],
  ],
  ["of the tests of whole nodes those about the folder", "node/src/web/gone.ts", ["test/node/web/answer"]],
  [
    "all that start a program which changed",
    "node/bin/archive-node",
    ["test/node/search/words", "test/node/web/answer"],
  ],
  ["the same for the bundler", "build/bundle.mjs", ["test/node/search/words", "test/node/web/answer"]],
  ["imports between packages", "crds/src/kinds.ts", ["operator/src/plan"]],
  ["files of a folder that a test names", "charts/archive-operator/values.yaml", ["charts/tests/values"]],
  ["a test itself", "test/node/web/answer.test.ts", ["test/node/web/answer"]],
  ["nothing", "README.md", []],
])("a change affects %s", (_name, changed, expected) => {
  const affected = affectedTests([changed], [...Object.keys(CODE), ...OTHERS], new Map(Object.entries(CODE)));
  expect(affected.toSorted()).toEqual(expected.map((path) => `${path}.test.ts`));
});

test("a change of the dependencies affects every test except those in a cluster", () => {
  const affected = affectedTests(["package-lock.json"], Object.keys(CODE), new Map(Object.entries(CODE)));
  expect(affected).toEqual(Object.keys(CODE).filter((path) => /^(?!test\/e2e).*\.test\.ts$/.test(path)));
});

test("changed files include the branch's commits, uncommitted changes and new files", async () => {
  await using folder = await tempDir("changed-files");
  const git = (...args: string[]) =>
    output("git", ["-c", "user.name=Test", "-c", "user.email=test@example.org", ...args], { cwd: folder.path });
  const write = (name: string, text: string) => writeFile(join(folder.path, name), text);
  const commit = async () => {
    await git("add", ".");
    await git("commit", "--quiet", "--message", "Change files");
  };
  await git("init", "--quiet", "--initial-branch=main");
  for (const name of ["same", "committed", "edited"]) await write(name, "before");
  await commit();
  await git("switch", "--quiet", "--create", "branch");
  await write("committed", "after");
  await commit();
  await write("edited", "after");
  await write("new", "");
  expect((await changedFiles(folder.path)).toSorted()).toEqual(["committed", "edited", "new"]);
});
