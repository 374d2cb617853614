/** Test projects: `unit` needs nothing but npm dependencies; the others name the real servers they start. */

import { availableParallelism } from "node:os";
import { join } from "node:path";
import { configDefaults, defineConfig } from "vitest/config";
import { FEWER_COLLECTIONS } from "./test/run/engine-flags.mjs";
import { LongFilesFirst } from "./test/run/long-files-first.ts";
import { SUITE_NAMES } from "./test/run/suites.mjs";
import { CACHE } from "./tools/cluster/cache-folder.mjs";

// biome-ignore lint/style/noProcessEnv: the environment chooses the size of a test run
const IS_FULL = process.env["ARCHIVE_TEST_FULL"] === "1";
// biome-ignore lint/style/noProcessEnv: as above
const IS_STANDARD = process.env["ARCHIVE_TEST_LEVEL"] === "standard";

/** Timeout of `expect.poll`: a browser on a busy machine needs more than the default of one second. */
const POLL = { poll: { timeout: 30_000 } };

/** For projects that start archive nodes or their threads. */
const BUNDLED_NODE = { setup: "test/testkit/setup/bundled-node.ts", env: { ARCHIVE_TEST_BUNDLE: "1" } };

const SIMULATED = "{node/src,test}/**/*.sim.test.ts";
/** They run twice: in `simulation`, and against Node's own modules in `unit`. */
const CONTRACTS = "test/testkit/simulation/contracts/*.test.ts";

/** The faults behind the alerts take minutes. */
const ALERT_TESTS = IS_FULL ? ["test/alerts/*.test.ts"] : [];
const INTEGRATION_TESTS = ["test/{integration,install}/**/*.test.ts", "charts/tests/**/*.test.ts", ...ALERT_TESTS];

/** For tests that wait for servers more than they compute. Vitest requires an order where the numbers of workers differ. */
const waitingTests = (groupOrder: number, maxWorkers: number) => ({ maxWorkers, sequence: { groupOrder } });

const project = (name: string, include: string[], timeoutMs: number, options = {}) => ({
  test: {
    name,
    include,
    exclude: [...configDefaults.exclude, SIMULATED],
    environment: "node" as const,
    // Hundreds of files load the same modules: sharing a process halves the CPU time of a unit test.
    isolate: false,
    // Node runs the sources itself, as it does outside tests. Vite would transform each module, and make each import a getter.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    testTimeout: timeoutMs,
    hookTimeout: timeoutMs,
    expect: POLL,
    setupFiles: [
      "test/run/record-processor-time.ts",
      "test/run/random-stalls.ts",
      "test/testkit/setup/buffer-equality.ts",
      "test/testkit/setup/bundled-threads.ts",
      "test/testkit/setup/seeded-properties.ts",
      "test/testkit/setup/well-formed-requests.ts",
    ],
    tags: [
      { name: "linux", description: "Needs /proc, GNU programs or loopback addresses other than 127.0.0.1." },
      { name: "system", description: "Runs in npm run test:system." },
      { name: "full", description: "Runs only in npm run test:full.", skip: !IS_FULL },
      ...SUITE_NAMES.map((suite) => ({ name: suite, description: `The file's system tests belong to "${suite}".` })),
    ],
    ...options,
  },
});

export default defineConfig({
  test: {
    // Each worker loads and optimizes the code anew, and two projects run at a time.
    maxWorkers: IS_STANDARD ? Math.min(2, Math.ceil(availableParallelism() / 2)) : 2,
    sequence: { sequencer: LongFilesFirst },
    // Two runs share the terminal in `npm test`, and would overwrite each other's live summary.
    reporters: [["default", { summary: false }]],
    // For the threads that tests start: without it each one strips the types of every module it loads.
    env: { NODE_COMPILE_CACHE: join(CACHE, "compiled") },
    projects: [
      project(
        "unit",
        [
          "{crds,demo,kube-runtime,kubectl,node,operator,pulumi,tools}/**/*.test.ts",
          "test/{attacks,bench,conformance,docs,status,testkit,run}/**/*.test.ts",
        ],
        // A test takes a second or less, but shared machines can be slow for minutes.
        120_000,
        { globalSetup: [BUNDLED_NODE.setup], env: { ARCHIVE_TEST_BUNDLE: "threads" }, execArgv: FEWER_COLLECTIONS },
      ),
      project("node", ["test/node/**/*.test.ts", "test/interop/**/*.test.ts", "test/fuzz/**/*.test.ts"], 300_000, {
        globalSetup: [
          BUNDLED_NODE.setup,
          "test/testkit/networks/closed-network.ts",
          "test/testkit/servers/s3-service.ts",
        ],
        env: BUNDLED_NODE.env,
        ...waitingTests(1, IS_STANDARD ? 2 : 4),
      }),
      project("simulation", [SIMULATED, CONTRACTS], 300_000, {
        exclude: configDefaults.exclude,
        setupFiles: [
          "test/run/record-processor-time.ts",
          "test/testkit/setup/buffer-equality.ts",
          "test/testkit/setup/well-formed-requests.ts",
        ],
        runner: "test/testkit/simulation/runner.ts",
        execArgv: FEWER_COLLECTIONS,
        env: { TZ: "UTC" },
      }),
      project("integration", INTEGRATION_TESTS, 180_000, {
        globalSetup: [
          BUNDLED_NODE.setup,
          "test/testkit/api-server/shared-api-server.setup.ts",
          "test/testkit/servers/s3-service.ts",
        ],
        env: BUNDLED_NODE.env,
        // Each worker loads the operator, which costs more than most files of `npm test`.
        ...waitingTests(2, IS_STANDARD ? 1 : 3),
        execArgv: FEWER_COLLECTIONS,
      }),
      project("e2e", ["test/e2e/**/*.test.ts"], 600_000, {
        // The other files are long scenarios.
        exclude: IS_FULL ? [] : ["test/e2e/!(smoke).test.ts"],
        globalSetup: "test/testkit/cluster/e2e-cluster.setup.ts",
        // Some of them measure speed, which concurrent tests would affect.
        maxWorkers: 1,
      }),
      project("machines", ["test/machines/*.test.ts"], IS_FULL ? 1_500_000 : 600_000, { maxWorkers: 1 }),
    ],
  },
});
