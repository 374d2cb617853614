/**
 * What the system tests need beyond npm dependencies. It is downloaded, built and started in parallel with
 * the tests that need less. Node 20, no dependencies.
 */
import { basename } from "node:path";
import { azuriteProgram } from "../../tools/cluster/azurite-program.mjs";
import { checkHost } from "../../tools/cluster/host.mjs";
import { provideImages } from "../../tools/cluster/images.mjs";
import { clusterDown, clusterUp } from "../../tools/cluster/kind.mjs";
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
 */
async function downloadForNodes(env) {
  const download = (name, path) => step(name, () => logged(basename(path, ".ts"), "node", [path], { cwd: ROOT, env }));
  const downloads = [
    download("Python programs", "test/interop/python-env.ts"),
    download("books for search", "test/testkit/search/documentation-corpus.ts"),
    s3Program(),
    azuriteProgram(),
    installReleases(),
    openSearchProgram(2),
    ...(env.ARCHIVE_TEST_FULL === "1" ? [openSearchProgram(3)] : []),
  ];
  for (const { reason } of await Promise.allSettled(downloads)) if (reason) process.stderr.write(`${reason.message}\n`);
}

/** The cluster of the end-to-end tests; with ARCHIVE_TEST_KUBECONFIG set they use that one and none is started. */
async function startCluster() {
  if (!process.env.ARCHIVE_TEST_KUBECONFIG) await provideImages(await clusterUp("archive-test"));
}

/** An idle cluster takes processor time from the remaining tests. Outside continuous integration it stays for the next run. */
export async function releaseCluster() {
  if (!process.env.CI || process.env.ARCHIVE_TEST_KUBECONFIG) return;
  await startBeside(() => clusterDown("archive-test")).catch(({ message }) => process.stderr.write(`${message}\n`));
}

/**
 * Checks the machine, and begins to prepare for these projects.
 *
 * @param {string[]} projects
 * @returns {Promise<(project: string) => Promise<void>>} call it before a project runs: resolves when all is there, and rejects when it
 *   cannot be had
 * @throws {PlainError} the machine cannot run such tests: one line that says what to do
 */
export async function prepareSystemTests(projects, env) {
  await installSystemPackages();
  await checkHost({ isWarm: programsAreBuilt() });
  const prepared = new Map();
  if (projects.includes("node"))
    prepared.set(
      "node",
      startBeside(() => downloadForNodes(env)),
    );
  if (projects.includes("integration") || projects.includes("e2e"))
    prepared.set(
      "integration",
      startBeside(() => Promise.all([buildPrograms(), prometheusPrograms()])),
    );
  return async (project) => {
    // The cluster starts no sooner than needed: it uses CPU even when idle.
    if (project === "e2e") await startBeside(() => prepared.get("integration").then(startCluster));
    else await prepared.get(project);
  };
}
