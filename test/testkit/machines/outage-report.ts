/** Prints the outages of a scenario, and keeps its evidence in the cache. */
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { OPERATOR_NAMESPACE } from "../../../demo/kubernetes/release.mjs";
import { table } from "../../bench/table.ts";
import { reportsOf } from "../../run/reports.mjs";
import {
  type ClientLog,
  countWarnings,
  hasSucceeded,
  isWrite,
  outageOf,
  requestsIn,
  searchesIn,
} from "./client-log.ts";
import type { MachineArchives } from "./machine-archives.ts";

const HEAD = [
  "archive",
  "acknowledged writes",
  "with a warning",
  "longest pause of writes, s",
  "reads",
  "failed",
  "first to last, s",
];

/** Outages are those of the Services, which is what users see. */
function outageTable(names: readonly string[], log: ClientLog): string {
  const rows = names.map((name) => {
    const requests = requestsIn(log).filter(({ archive }) => archive === name);
    const atServices = requests.filter(({ pod }) => pod === undefined);
    const reads = atServices.filter((request) => !isWrite(request));
    const { failed, failingMs } = outageOf(reads);
    const { longestGapMs } = outageOf(atServices.filter(isWrite));
    const acknowledged = requests.filter(isWrite).filter(hasSucceeded).length;
    return [name, acknowledged, countWarnings(requests), longestGapMs / 1_000, reads.length, failed, failingMs / 1_000];
  });
  return table(HEAD, rows);
}

/** For each outcome, how many searches had it, and the time from the first of them to the last. */
function searchTable(log: ClientLog): readonly string[] {
  const groups = Map.groupBy(searchesIn(log), ({ archive, outcome }) => `${archive}: ${outcome}`);
  const rows = [...groups].map(([name, all]) => [
    name,
    all.length,
    ((all.at(-1)?.sentMs ?? 0) - (all[0]?.sentMs ?? 0)) / 1_000,
  ]);
  return rows.length === 0 ? [] : [table(["searches", "number", "first to last, s"], rows)];
}

export async function reportOutages(scenario: string, archives: MachineArchives, log: ClientLog): Promise<void> {
  const folder = join(reportsOf("machines"), scenario);
  const outages = [outageTable(archives.names, log), ...searchTable(log)].join("\n\n");
  process.stdout.write(`\n${scenario}, with logs in ${folder}\n\n${outages}\n\n`);
  const printed = (...args: string[]) => archives.kubectl(...args).catch(String);
  const logs = ["logs", "--selector=app.kubernetes.io/instance", "--prefix", "--tail=2000", "--ignore-errors"];
  const files = {
    "outages.md": outages,
    "client.ndjson": log.map((entry) => JSON.stringify(entry)).join("\n"),
    "objects.yaml": await printed("get", "archivenodes,pods,events", "-o", "yaml"),
    "archives.log": await printed(...logs),
    "operator.log": await printed(...logs, "-n", OPERATOR_NAMESPACE),
  };
  await mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), `${text}\n`);
}
