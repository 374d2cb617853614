/** Counts the current problems. The labels come from the table of codes, so they are bounded and name nothing. */
import { Gauge, type Registry } from "prom-client";
import { PROBLEM_KINDS } from "../../../contract/admin/archive-problems.ts";
import type { ProblemList } from "./problem-list.ts";

export function createProblemMetrics(registry: Registry, list: Pick<ProblemList, "polled">): void {
  new Gauge({
    name: "archivestream_node_problems",
    help: "Current problems, by their code; no samples while the node starts or stops",
    labelNames: ["code", "severity"],
    registers: [registry],
    async collect() {
      const problems = await list.polled();
      this.reset();
      if (problems === undefined) return;
      for (const [code, { severity }] of Object.entries(PROBLEM_KINDS)) this.set({ code, severity }, 0);
      for (const { code, severity } of problems) this.inc({ code, severity });
    },
  });
}
