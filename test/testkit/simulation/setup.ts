/** Runs before each file of the project `simulation`, and gives that file a simulation of its own. */
import "./install.ts";
import { relative } from "node:path";
import { aroundAll, expect, type RunnerTask } from "vitest";
import { chosenSeed } from "../seeded-random.ts";
import { beginSimulation, endSimulation, simulation } from "./core/simulation.ts";
import { poll } from "./poll.ts";

/** Besides the seed, these decide what runs. */
const SETTINGS = ["ARCHIVE_TEST_FULL", "ARCHIVE_TEST_STALLS"];

const withChildren = (task: RunnerTask): RunnerTask[] => [
  task,
  ...("tasks" in task ? task.tasks.flatMap(withChildren) : []),
];

function repeatCommand(path: string): string {
  const settings = SETTINGS.filter((name) => process.env[name] === "1").map((name) => `${name}=1`);
  const command = `npx vitest run --project simulation ${relative(process.cwd(), path)}`;
  return [`ARCHIVE_TEST_SEED=${simulation().seed}`, ...settings, command].join(" ");
}

Object.assign(expect, { poll });
// The file may read the clock and draw random numbers while it loads.
endSimulation();
beginSimulation(chosenSeed());

// biome-ignore lint/correctness/noEmptyPattern: Vitest reads the names of fixtures from this pattern
aroundAll(async (runFile, {}, file) => {
  simulation().loop.start();
  try {
    await runFile();
  } finally {
    if (withChildren(file).some(({ result }) => result?.state === "fail"))
      console.error(`Trace ${simulation().trace.digest()}. To repeat it:\n${repeatCommand(file.file.filepath)}`);
    endSimulation();
  }
});
