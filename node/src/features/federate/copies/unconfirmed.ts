/** An archive that lacks files or the identity key of its backups counts only what it still knows, which proves nothing. */
import type { CopySummary } from "../../../contract/reports/copy-map.ts";
import { lacksCopies } from "../../../model/collections/read-safety.ts";

/** Too few copies are still reported. */
export function doubted(summary: CopySummary): CopySummary {
  return lacksCopies(summary) ? summary : { ...summary, state: "Unknown", isUnconfirmed: true };
}
