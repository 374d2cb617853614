/**
 * The tables of what the load cost. Processor time and writes are those since the previous checkpoint, so a column that grows
 * shows something that grows faster than the data. Pure.
 */
import { table } from "../table.ts";
import { STYLES_PER_PAGE } from "./files.ts";
import type { Checkpoint, Progress, Step, Usage } from "./progress.ts";

/** Assumed prices in US dollars, about those of large cloud providers. */
const PRICES = { coreHour: 0.04, memoryGbMonth: 3.5, diskGbMonth: 0.08 };
/** Each shard has one replica, on a second server. */
const SERVERS = 2;
const POD_COUNTS = [1, 3];
const MILLION = 1e6;
const MB = 1e6;
const GB = 1e9;

type Part = Exclude<keyof Step, "from" | "to" | "isResumed">;

interface Interval extends Checkpoint {
  /** Per million pages. */
  readonly rate: (part: Part, field: keyof Usage) => number;
  readonly peakBytes: (part: Part) => number;
}

function intervalsOf({ steps, checkpoints }: Progress): readonly Interval[] {
  return checkpoints.map((checkpoint, at) => {
    const from = checkpoints[at - 1]?.pages ?? 0;
    const within = steps.filter((step) => step.from >= from && step.to <= checkpoint.pages && !step.isResumed);
    const total = (value: (step: Step) => number): number => within.reduce((sum, step) => sum + value(step), 0);
    return {
      ...checkpoint,
      rate: (part, field) => (MILLION * total((step) => step[part][field])) / total((step) => step.to - step.from),
      peakBytes: (part) => Math.max(0, ...within.map((step) => step[part].memoryBytes)),
    };
  });
}

function capturesRow({ captures, bytes, rate, peakBytes, restartCpuMs }: Interval): number[] {
  return [
    captures,
    rate("resources", "cpuMs") / STYLES_PER_PAGE / 1_000,
    rate("resources", "writtenBytes") / STYLES_PER_PAGE / GB,
    (bytes.catalog * MILLION) / captures / GB,
    Math.max(peakBytes("pages"), peakBytes("resources")) / MB,
    restartCpuMs.embedded / 1_000,
  ];
}

function pagesRows({ pages, bytes, rate, peakBytes }: Interval): (string | number)[][] {
  const perMillion = (value: number): number => (value * MILLION) / pages;
  const row = (engine: string, node: Part, podBytes: (pods: number) => number, hasServer: boolean) => {
    const ofServer = (value: number): number => (hasServer ? value : 0);
    const nodeS = rate(node, "cpuMs") / 1_000;
    const serverS = ofServer(rate("server", "cpuMs") / 1_000);
    const serverMemory = ofServer(peakBytes("server"));
    const serverDisk = ofServer(bytes.server);
    const monthly = (pods: number): number =>
      ((pods * peakBytes(node) + SERVERS * serverMemory) * PRICES.memoryGbMonth +
        (podBytes(pods) + SERVERS * serverDisk) * PRICES.diskGbMonth) /
      GB;
    return [
      ...[
        pages,
        engine,
        nodeS,
        serverS,
        rate(node, "writtenBytes") / GB,
        ofServer(rate("server", "writtenBytes") / GB),
      ],
      ...[peakBytes(node) / MB, serverMemory / MB],
      ...[podBytes(1), serverDisk].map((size) => perMillion(size) / GB),
      ((nodeS + SERVERS * serverS) / 3_600) * PRICES.coreHour,
      ...POD_COUNTS.map((pods) => perMillion(monthly(pods))),
    ];
  };
  return [
    row("embedded", "pages", (pods) => pods * bytes.embedded, false),
    row("OpenSearch", "exporter", () => bytes.ledger, true),
  ];
}

export function costTables(progress: Progress): string {
  const intervals = intervalsOf(progress);
  const captures = ["captures", "CPU s/M", "written GB/M", "catalog GB/M", "node MB", "restart CPU s"];
  const pages = [
    ...["pages", "index", "node CPU s/M", "server CPU s/M", "node writes GB/M", "server writes GB/M"],
    ...["node MB", "server MB", "volume GB/M", "server GB/M"],
    "indexing $/M",
    ...POD_COUNTS.map((pods) => `$/M a month, ${pods} pod${pods === 1 ? "" : "s"}`),
  ];
  return `${table(captures, intervals.map(capturesRow))}\n\n${table(pages, intervals.flatMap(pagesRows))}`;
}
