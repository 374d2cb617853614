/**
 * Renders `archive-node policy list --watch`: for each peer and collection, a progress bar since the command started,
 * the rate and the remaining time. Pure.
 */
import type { OperationResult } from "../../features/operations.ts";

export type PolicyRow = OperationResult<"policy-list">[number];

const BAR_CHARS = 20;
/** The rate is averaged over this period. */
const RATE_MS = 10_000;
const UNITS = ["B", "KiB", "MiB", "GiB", "TiB"] as const;
/** Transient reasons. They are not printed because the bar already shows them. */
const IN_PROGRESS: ReadonlySet<string> = new Set(["queued", "transferring", "verifying"]);

interface Seen {
  /** Bytes received since the first sample. */
  readonly done: number;
  readonly missing: number;
  readonly samples: readonly { readonly atMs: number; readonly done: number }[];
}

export class PolicyWatch {
  #seen: ReadonlyMap<string, Seen> = new Map();

  /** One line per row, without line terminators. */
  lines(rows: readonly PolicyRow[], nowMs: number): readonly string[] {
    const keyOf = ({ name, peer, collection }: PolicyRow) => `${name}/${peer}/${collection}`;
    this.#seen = new Map(rows.map((row) => [keyOf(row), next(this.#seen.get(keyOf(row)), row, nowMs)]));
    const pairs = alignedPairs(rows);
    return rows.map((row, at) => {
      const progress = progressOf(row, this.#seen.get(keyOf(row)) ?? next(undefined, row, nowMs));
      return `${pairs[at]}  ${progress}`;
    });
  }
}

/** The number of missing bytes can also grow, when more files become known. Only a decrease counts as progress. */
function next(before: Seen | undefined, { missing_bytes: missing = 0 }: PolicyRow, nowMs: number): Seen {
  const done = (before?.done ?? 0) + Math.max(0, (before?.missing ?? missing) - missing);
  const kept = (before?.samples ?? []).filter(({ atMs }) => nowMs - atMs <= RATE_MS);
  return { done, missing, samples: [...kept, { atMs: nowMs, done }] };
}

/** Policy, peer and collection of each row, padded to the same width so that the bars line up. */
function alignedPairs(rows: readonly PolicyRow[]): readonly string[] {
  const cells = rows.map(({ name, peer, peer_name, collection }) => [name, peer_name ?? peer.slice(0, 12), collection]);
  const widths = [0, 1, 2].map((column) => Math.max(...cells.map((cell) => cell[column]?.length ?? 0)));
  return cells.map((cell) => cell.map((text, column) => text.padEnd(widths[column] ?? 0)).join("  "));
}

function progressOf(row: PolicyRow, seen: Seen): string {
  const { wanted, held, problem } = row;
  if (problem !== undefined) return problem;
  if (wanted === null || held === null) return "its list has not been read yet";
  const reason = row.missing.find((file) => !IN_PROGRESS.has(file.reason))?.reason;
  const files = `${held} of ${wanted} files${reason === undefined ? "" : `, ${reason}`}`;
  if (held === wanted) return `${bar(1)}  ${files}`;
  if (seen.missing > 0) return `${bar(seen.done / (seen.done + seen.missing))}  ${files}${rateText(seen)}`;
  const areAll = (what: string) => row.missing.every((file) => file.reason === what);
  // No more files will be copied to this node.
  if (areAll("placed-elsewhere")) return `${bar(1)}  ${files}`;
  // All bytes have arrived, but files count only after verification.
  if (areAll("verifying")) return `${bar(0.99)}  ${files}, verifying`;
  return `${bar(held / wanted)}  ${files}`;
}

/** Empty while no data arrives. */
function rateText({ missing, samples }: Seen): string {
  const first = samples[0];
  const last = samples.at(-1);
  const elapsedMs = (last?.atMs ?? 0) - (first?.atMs ?? 0);
  const perSecond = elapsedMs === 0 ? 0 : (((last?.done ?? 0) - (first?.done ?? 0)) / elapsedMs) * 1_000;
  return perSecond === 0 ? "" : `  ${bytesText(perSecond)}/s  ${timeText(missing / perSecond)} left`;
}

function bar(share: number): string {
  const filled = Math.floor(share * BAR_CHARS);
  const percent = String(Math.floor(share * 100)).padStart(3);
  return `[${"#".repeat(filled)}${"-".repeat(BAR_CHARS - filled)}] ${percent} %`;
}

function bytesText(bytes: number): string {
  const power = Math.min(UNITS.length - 1, Math.max(0, Math.floor(Math.log2(bytes) / 10)));
  return `${(bytes / 1024 ** power).toFixed(1)} ${UNITS[power]}`;
}

function timeText(seconds: number): string {
  if (seconds < 59.5) return `${Math.max(1, Math.round(seconds))} s`;
  const minutes = Math.ceil(seconds / 60);
  return minutes < 60 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}
