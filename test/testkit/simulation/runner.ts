/** Vitest's runner for the project `simulation`. Each file gets a simulation, and each failure the command that repeats it. */
import "./install.ts";
import { relative } from "node:path";
import {
  expect,
  type RunnerTask,
  type RunnerTestCase,
  type RunnerTestFile,
  type RunnerTestSuite,
  TestRunner,
  vi,
} from "vitest";
import { shellLine } from "../../../tools/scripts/shell-line.mjs";
import { chosenSeed } from "../seeded-random.ts";
import { refuse } from "./builtins/replace.ts";
import { beginSimulation, endSimulation, type Simulation, simulation } from "./core/simulation.ts";
import { poll } from "./poll.ts";

/** Besides the seed, these decide what happens. */
const SETTINGS = ["ARCHIVE_TEST_FULL", "ARCHIVE_TEST_SEEDS", "ARCHIVE_TEST_STALLS"];

Object.assign(expect, { poll });
refuse(vi, ["waitFor", "waitUntil", "useFakeTimers"]);

// biome-ignore lint/style/noDefaultExport: Vitest requires it
export default class SimulationRunner extends TestRunner {
  #beforeTest: Simulation | undefined;

  /** A file may read the clock and draw random numbers while it loads. */
  override importFile(path: string, source: "collect" | "setup"): unknown {
    if (source === "collect") beginSimulation(chosenSeed());
    return super.importFile(path, source);
  }

  /** Virtual time must stand still while Vitest waits for its main process, as it does before and after a file. */
  override async onBeforeRunSuite(suite: RunnerTestSuite): Promise<void> {
    await super.onBeforeRunSuite(suite);
    simulation().loop.start();
  }

  override onBeforeRunTask(test: RunnerTask): Promise<void> {
    this.#beforeTest = simulation();
    return super.onBeforeRunTask(test);
  }

  override onAfterTryTask(test: RunnerTestCase): void {
    const [refusal] = simulation().refusals.splice(0);
    if (refusal !== undefined) throw refusal;
    super.onAfterTryTask(test);
  }

  override onAfterRunTask(test: RunnerTask): void {
    this.#explain(test, this.#beforeTest !== simulation());
    super.onAfterRunTask(test);
  }

  override onAfterRunSuite(suite: RunnerTestSuite): Promise<void> {
    this.#explain(suite, false);
    if (suite === suite.file) endSimulation();
    return super.onAfterRunSuite(suite);
  }

  override onAfterRunFiles(files: RunnerTestFile[]): void {
    endSimulation();
    super.onAfterRunFiles(files);
  }

  /** @param isIndependent - the test has reset the world, so the tests before it have had no effect on it */
  #explain({ name, file, result }: RunnerTask, isIndependent: boolean): void {
    const [error] = result?.errors ?? [];
    if (error === undefined) return;
    const { tagsFilter = [], testNamePattern } = this.config;
    const pattern = isIndependent ? `${name.replace(/[^\w ,:]/g, ".")}$` : testNamePattern?.source;
    const command = shellLine(
      `ARCHIVE_TEST_SEED=${chosenSeed()}`,
      ...SETTINGS.filter((one) => process.env[one] !== undefined).map((one) => `${one}=${process.env[one]}`),
      ...["npx", "vitest", "run", "--project", "simulation", relative(process.cwd(), file.filepath)],
      ...tagsFilter.flatMap((filter) => ["--tags-filter", filter]),
      ...(pattern === undefined ? [] : ["-t", pattern]),
    );
    error.message += `\n\nTrace ${simulation().trace.digest()}. To repeat it:\n${command}\n`;
  }
}
