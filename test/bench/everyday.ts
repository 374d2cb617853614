/**
 * Bytes that everyday jobs read and write in archives of different sizes: `npm run bench -- everyday`. Exits with 1 if a job
 * misses the target. The README describes its settings.
 */
import { join } from "node:path";
import { CACHE } from "../../tools/cluster/cache-folder.mjs";
import { allJobs } from "./everyday/all-jobs.ts";
import { coreJobs, FIRST_JOB } from "./everyday/core-jobs.ts";
import { type Job, type Measurement, type Measurements, measure, missOf } from "./everyday/job.ts";
import { load, readSteps, type Step } from "./everyday/load.ts";
import { CAPTURES_PER_FILE } from "./everyday/stock.ts";
import { copyStock, evictDatabases, Subject, type SubjectOptions } from "./everyday/subject.ts";
import { selected } from "./selected.ts";
import { memoryLimit } from "./soak/memory-limit.ts";
import { table } from "./table.ts";

const setting = (name: string): string | undefined => process.env[`BENCH_EVERYDAY_${name}`];
const SIZES = (setting("SIZES") ?? "200000,2000000").split(",").map(Number);
const FOLDER = setting("DIR") ?? join(CACHE, "everyday");
const MEMORY_MB = setting("MEMORY_MB");
const PROGRAM = setting("PROGRAM");
const ONLY = new RegExp(setting("ONLY") ?? "");
const IS_PROFILED = setting("PROFILE") === "1";
/** Smaller amounts are left out of the table, unless the job misses the target. */
const SHOWN_BYTES = 5_000_000;

const megabytes = (bytes: number): number => Math.round(bytes / 1e5) / 10;
const LOAD_HEAD = [
  "captures",
  "uploaded/s",
  "searchable/s",
  "CPU µs each",
  "files kB each",
  "written kB each",
  "to storage kB each",
  "from storage kB each",
  "catalog MB",
  "text index MB",
];

function loadRow(step: Step): readonly number[] {
  const count = step.to - step.from;
  const each = [step.fileBytes, step.written, step.storageWritten, step.storageRead].map(
    (bytes) => bytes / count / 1e3,
  );
  const speeds = [step.uploadMs, step.ms].map((ms) => (count / ms) * 1e3);
  return [step.to, ...speeds, (step.cpuMs / count) * 1e3, ...each, step.catalogBytes / 1e6, step.textBytes / 1e6];
}

async function measureSize(size: number, jobs: readonly Job[], options: SubjectOptions): Promise<Measurements> {
  const folder = join(FOLDER, `copy-${size}-${process.pid}`);
  await using subject = new Subject(folder, { ...options, isProfiled: IS_PROFILED });
  await copyStock(join(FOLDER, String(size)), folder);
  if (options.launcher !== undefined) await evictDatabases(folder);
  return await measure(subject, jobs, ({ name }, { read, written, ms, statements, failure = "" }) => {
    const bytes = `${megabytes(read)} MB read, ${megabytes(written)} MB written`;
    console.error([`${size}: ${name}: ${bytes}, ${Math.round(ms)} ms ${failure}`, ...statements].join("\n"));
  });
}

function printJobs(jobs: readonly Job[], results: readonly Measurements[]): void {
  const rows = jobs.map(({ name, exempt }) => {
    const all = results.flatMap((one) => one.get(name) ?? []);
    const [small, large] = [all[0], all.at(-1)] as [Measurement, Measurement];
    const miss = missOf(small, large);
    const isMissed = miss !== undefined && (exempt === undefined || miss.startsWith("failed"));
    const bytes = [
      ...all.map((one) => one.read),
      ...all.map((one) => one.written),
      large.storageRead,
      large.storageWritten,
    ];
    const verdict = isMissed
      ? `**${miss.startsWith("failed") ? miss : "missed"}**`
      : exempt
        ? `exempt: ${exempt}`
        : "met";
    const isShown = isMissed || bytes.some((amount) => amount >= SHOWN_BYTES);
    return { isMissed, isShown, cells: [name, ...bytes.map(megabytes), Math.round(large.ms), verdict] };
  });
  const sized = ["read", "written"].flatMap((kind) => SIZES.map((size) => `MB ${kind} at ${size / 1e6} M`));
  const shown = rows.filter(({ isShown }) => isShown).map(({ cells }) => cells);
  console.log(table(["job", ...sized, "from storage", "to storage", "ms", "target"], shown));
  const missed = rows.filter(({ isMissed }) => isMissed).length;
  console.log(
    `\n${missed} of ${rows.length} jobs miss the target. The ${rows.length - shown.length} that are not shown stay below 5 MB.`,
  );
  if (missed > 0) process.exitCode = 1;
}

async function nodeOptions(cleanUp: AsyncDisposableStack): Promise<SubjectOptions> {
  const program = PROGRAM === undefined ? {} : { program: PROGRAM };
  if (MEMORY_MB === undefined) return program;
  const limit = cleanUp.use(await memoryLimit(`everyday-${process.pid}`, Number(MEMORY_MB) * 1e6));
  if (limit === undefined) throw new Error("this machine does not allow a control group for the memory limit");
  return { ...program, launcher: limit.launcher };
}

export async function run(): Promise<void> {
  if (SIZES.some((size) => !(size >= 10 * CAPTURES_PER_FILE && size % CAPTURES_PER_FILE === 0)))
    throw new Error(`BENCH_EVERYDAY_SIZES must be multiples of ${CAPTURES_PER_FILE}, from ${10 * CAPTURES_PER_FILE}`);
  const parts = selected("BENCH_EVERYDAY_JOBS", ["core", "all"]);
  await using cleanUp = new AsyncDisposableStack();
  const options = await nodeOptions(cleanUp);
  for (const size of SIZES) {
    const stock = join(FOLDER, String(size));
    await load(stock, size, options, (step) => console.error(table(LOAD_HEAD, [loadRow(step)])));
    console.log(`${table(LOAD_HEAD, (await readSteps(stock)).map(loadRow))}\n`);
  }
  if (parts.length === 0) return;
  const plan = parts.includes("all")
    ? await allJobs(cleanUp)
    : { jobs: [FIRST_JOB, ...coreJobs(1_000)], unmeasured: {} };
  const jobs = plan.jobs.filter((job) => job === FIRST_JOB || ONLY.test(job.name));
  const results: Measurements[] = [];
  // Nodes that run together would share the memory limit.
  if (MEMORY_MB) for (const size of SIZES) results.push(await measureSize(size, jobs, options));
  else results.push(...(await Promise.all(SIZES.map((size) => measureSize(size, jobs, options)))));
  printJobs(jobs, results);
  for (const [reason, names] of Object.entries(plan.unmeasured))
    console.log(`- Not measured (${reason}): ${names.join(", ")}`);
}
