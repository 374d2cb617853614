/** The metrics of the fixity pass. */
import type { Registry } from "prom-client";
import { addReading } from "../../platform/observability/metric-kinds.ts";
import type { FixityPass } from "./fixity-pass.ts";

export function createFixityMetrics(registry: Registry, pass: Pick<FixityPass, "completedMs" | "checkedShare">): void {
  addReading(registry, {
    name: "archivestream_fixity_last_complete_timestamp_seconds",
    help: "When the last fixity pass that checked all files ended; 0: never",
    read: () => Math.floor((pass.completedMs ?? 0) / 1_000),
  });
  addReading(registry, {
    name: "archivestream_fixity_checked_ratio",
    help: "The estimated share of the files that the current or last fixity pass has checked",
    read: () => pass.checkedShare,
  });
}
