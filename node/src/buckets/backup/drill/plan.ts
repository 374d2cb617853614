/** When a drill is due, and which files it reads. Pure. */
import type { DrillReport } from "../../../contract/reports/backup-drill.ts";
import { DAY_MS } from "../../../contract/time-units.ts";

const DEFAULT_DAYS = 30;
export const SAMPLE = { files: 20, bytes: 2 * 1024 ** 3 } as const;

interface Timing {
  readonly last: DrillReport | undefined;
  /** Start of the last successful backup. */
  readonly lastBackup: string | undefined;
  readonly drillDays?: number | undefined;
  readonly nowMs: number;
}

export function isDrillDue({ last, lastBackup, drillDays = DEFAULT_DAYS, nowMs }: Timing): boolean {
  if (drillDays === 0 || lastBackup === undefined) return false;
  if (last === undefined) return true;
  const ageMs = nowMs - Date.parse(last.time);
  // The real age of a drill that is dated in the future is unknown.
  if (ageMs < 0) return true;
  // The first backup of a new archive is empty, and says nothing about the files that follow.
  if (last.lastSuccess?.files === 0 && lastBackup > last.time) return true;
  return last.result !== "Succeeded" ? lastBackup > last.time || ageMs >= DAY_MS : ageMs >= drillDays * DAY_MS;
}

interface Sampling {
  readonly budgetBytes: number;
  /** Hash of a file to begin with. */
  readonly first: string | undefined;
  readonly random: () => number;
}

/** Random files within the budget. The first is `oversized` if it exceeds that, so that every file has a chance. */
export function chooseSample<F extends { readonly sizeBytes: number }>(
  files: ReadonlyMap<string, F>,
  { budgetBytes, first, random }: Sampling,
): { readonly restored: ReadonlyMap<string, F>; readonly oversized: ReadonlyMap<string, F> } {
  const [restored, oversized] = [new Map<string, F>(), new Map<string, F>()];
  const hashes = [...files.keys()];
  let leftBytes = budgetBytes;
  while (hashes.length > 0 && restored.size < SAMPLE.files) {
    const isFirst = hashes.length === files.size;
    const at = isFirst && first && files.has(first) ? hashes.indexOf(first) : Math.floor(random() * hashes.length);
    const hash = hashes[at] as string;
    hashes[at] = hashes.at(-1) as string;
    hashes.pop();
    const file = files.get(hash) as F;
    if (file.sizeBytes <= leftBytes) {
      restored.set(hash, file);
      leftBytes -= file.sizeBytes;
    } else if (isFirst) oversized.set(hash, file);
  }
  return { restored, oversized };
}
