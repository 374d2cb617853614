/**
 * Bench `regression`: the processor time and peak memory of the checkout and of a released commit, measured alternately.
 * It fails if the checkout is clearly worse.
 */
import { resolve } from "node:path";
import { releasedFolder } from "../../tools/cluster/released-program.mjs";
import { LAST_RELEASE } from "../../tools/cluster/releases.mjs";
import { crawledFile } from "./crawled-files.ts";
import { measureRound, type Work } from "./regression/round.ts";
import { compare, type Round, STEPS } from "./regression/verdict.ts";
import { makePage, randomNumbers, usualWords } from "./synthetic-pages.ts";
import { table } from "./table.ts";

/** The median discards the first round, which may have to fill the compile cache. */
const ROUNDS = 3;
const COMMANDS = 3;
const FILES = 2;
const CAPTURES_PER_FILE = 100;
const QUERIES = 60;
/** Every fourth capture is a page. */
const PAGES = (FILES * CAPTURES_PER_FILE) / 4;
const ROOT = resolve(import.meta.dirname, "../..");

function createWork(): Work {
  const random = randomNumbers(1);
  return {
    commands: COMMANDS,
    files: Array.from({ length: FILES }, (_none, file) => crawledFile(file, CAPTURES_PER_FILE)),
    queries: Array.from({ length: QUERIES }, () => usualWords(random, 1)),
    pages: Array.from({ length: PAGES }, (_none, page) => makePage(page * 4).url),
  };
}

export async function run(commit: string = LAST_RELEASE): Promise<void> {
  const folders = { released: await releasedFolder(commit), checkout: ROOT };
  const work = createWork();
  const rounds = { released: [] as Round[], checkout: [] as Round[] };
  for (let round = 0; round < ROUNDS; round++) {
    for (const name of ["released", "checkout"] as const) rounds[name].push(await measureRound(folders[name], work));
  }
  const rows = STEPS.map((step) => {
    const [time, memory] = [compare(step, "processorMs", rounds), compare(step, "peakBytes", rounds)];
    const worse = [...(time.isWorse ? ["processor time"] : []), ...(memory.isWorse ? ["memory"] : [])];
    if (worse.length > 0) process.exitCode = 1;
    return [
      step,
      ...[time.released, time.checkout, time.checkout / time.released],
      ...[memory.released / 1e6, memory.checkout / 1e6, memory.checkout / memory.released],
      worse.length === 0 ? "ok" : `more ${worse.join(" and ")}`,
    ];
  });
  const head = ["step", `CPU ms, ${commit}`, "checkout", "ratio", `peak MB, ${commit}`, "checkout", "ratio", "verdict"];
  console.log(table(head, rows));
}
