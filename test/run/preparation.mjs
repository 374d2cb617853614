/**
 * What the system tests need beyond npm dependencies. It is downloaded, built and started in parallel with
 * the tests that need less. No dependencies.
 */
import { basename } from "node:path";
import { azuriteProgram } from "../../tools/cluster/azurite-program.mjs";
import { checkHost } from "../../tools/cluster/host.mjs";
import { clusterWithImages } from "../../tools/cluster/images.mjs";
import { clusterDown } from "../../tools/cluster/kind.mjs";
import { openSearchProgram } from "../../tools/cluster/opensearch-program.mjs";
import { buildPrograms, programsAreBuilt } from "../../tools/cluster/programs.mjs";
import { prometheusPrograms } from "../../tools/cluster/prometheus-programs.mjs";
import { installReleases } from "../../tools/cluster/released-program.mjs";
import { s3Program } from "../../tools/cluster/s3-program.mjs";
import { logged } from "../../tools/scripts/command.mjs";
import { ROOT } from "../../tools/scripts/dependencies.mjs";
import { startBeside, step } from "../../tools/scripts/steps.mjs";
import { installSystemPackages } from "./system-packages.mjs";

/**
 * Everything that node tests would download, because they run without a network. A failed download does not stop the
 * run; the tests that need it fail and name it.
 *
 * @param {string[]} files of the tests
 */
async function downloadForNodes(files, env) {
  const download = (name, path) => step(name, () => logged(basename(path, ".ts"), "node", [path], { cwd: ROOT, env }));
  const downloads = [
    download("Python programs", "test/interop/python-env.ts"),
    download("books for search", "test/testkit/search/documentation-corpus.ts"),
    ...(files.some((path) => path.includes("test/node/applications/"))
      ? [download("web applications", "test/testkit/applications/installation.ts")]
      : []),
    ...(files.some((path) => path.includes("test/interop/player/"))
      ? [download("ReplayWeb.page and Heritrix", "test/interop/player/programs.ts")]
      : []),
    s3Program(),
    azuriteProgram(),
    installReleases(),
    openSearchProgram(2),
    ...(env.ARCHIVE_TEST_FULL === "1" ? [openSearchProgram(3)] : []),
  ];
  for (const { reason } of await Promise.allSettled(downloads)) if (reason) process.stderr.write(`${reason.message}\n`);
}

/**
 * With ARCHIVE_TEST_KUBECONFIG, no cluster is started.
 *
 * @type {Record<string, string>}
 */
const CLUSTER_OF_PROJECT = process.env.ARCHIVE_TEST_KUBECONFIG
  ? {}
  : { e2e: "archive-test", machines: "archive-machines" };

/**
 * An idle cluster takes processor time from the remaining tests. Outside continuous integration, that of the end-to-end
 * tests stays for the next run.
 *
 * @param {string} project has ended
 */
export async function releaseCluster(project) {
  const name = CLUSTER_OF_PROJECT[project];
  if (name === undefined || (project === "e2e" && !process.env.CI)) return;
  await startBeside(() => clusterDown(name)).catch(({ message }) => process.stderr.write(`${message}\n`));
}

/**
 * Checks the machine, and begins to prepare for these projects.
 *
 * @param {Map<string, string[]>} files of each project
 * @returns {Promise<(project: string) => Promise<void>>} call it before a project runs: resolves when all is there, and rejects when it
 *   cannot be had
 * @throws {PlainError} the machine cannot run such tests: one line that says what to do
 */
export async function prepareSystemTests(files, env) {
  const projects = [...files.keys()];
  await installSystemPackages();
  await checkHost({ isWarm: programsAreBuilt() });
  const prepared = new Map();
  if (projects.includes("node"))
    prepared.set(
      "node",
      startBeside(() => downloadForNodes(files.get("node"), env)),
    );
  if (projects.includes("integration") || projects.includes("e2e"))
    prepared.set(
      "integration",
      startBeside(() => Promise.all([buildPrograms(), prometheusPrograms()])),
    );
  return async (project) => {
    await prepared.get(project === "e2e" ? "integration" : project);
    // The cluster starts no sooner than needed: it uses CPU even when idle.
    if (project in CLUSTER_OF_PROJECT) await startBeside(() => clusterWithImages(CLUSTER_OF_PROJECT[project]));
  };
}
