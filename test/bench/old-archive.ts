/** Bench `old-archive`: the same tasks on an archive with one year of history, and on one with ten. */
import { loadavg } from "node:os";
import { tempDir } from "../testkit/temp-dir.ts";
import { oldArchive } from "./old-archive/members.ts";
import { STEPS } from "./old-archive/steps.ts";
import { table } from "./table.ts";

const WEEKS = (process.env["BENCH_OLD_WEEKS"] ?? "52,520").split(",").map(Number);
const CHOSEN = process.env["BENCH_OLD_STEPS"]?.split(",") ?? Object.keys(STEPS);

export async function run(): Promise<void> {
  const unknown = CHOSEN.filter((name) => !Object.hasOwn(STEPS, name));
  if (unknown.length > 0) throw new Error(`no step ${unknown.join(", ")}, only ${Object.keys(STEPS).join(", ")}`);
  await using temporary = await tempDir("old-archive");
  const root = process.env["BENCH_OLD_DIR"] ?? temporary.path;
  const rows = new Map<string, number[]>();
  for (const [column, weeks] of WEEKS.entries()) {
    await using archive = await oldArchive(root, weeks);
    for (const name of CHOSEN) {
      await STEPS[name]?.(archive, (measure, value) => {
        console.error(`${weeks} weeks, ${measure} ${value.toFixed(2)}`);
        rows.set(measure, (rows.get(measure) ?? WEEKS.map(() => Number.NaN)).with(column, value));
      });
    }
  }
  const ratio = (values: readonly number[]): number => (values.at(-1) ?? 0) / (values[0] ?? 0);
  const head = ["measure", ...WEEKS.map((weeks) => `${weeks} weeks`), "ratio"];
  console.log(
    table(
      head,
      Array.from(rows, ([measure, values]) => [measure, ...values, ratio(values)]),
    ),
  );
  console.log(`\nload average ${loadavg()[0]?.toFixed(1)}`);
}
