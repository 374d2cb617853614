/**
 * Finds the collections that other archives must not rely on this one to search: those without full text, and mirrors whose
 * index is catching up. A mirror that has only just received a file is not among them, because its inventory lacks that
 * file, so callers ask another archive for that part.
 */
import type { LeafSearchService } from "../archive/archive.ts";
import type { CaptureIndex } from "../archive/catalog/capture-index.ts";
import type { TextPlan } from "../archive/collections/text-plan.ts";
import { unlessAborted } from "../platform/lifecycle/unless-aborted.ts";

/**
 * A mirror counts as catching up once a file has waited this long. Readers are told that copies may lack the pages of the
 * last few minutes.
 */
export const GRACE_MS = 120_000;
/** The result is cached for this long, because every search of a peer needs it. */
const TTL_MS = 2_000;

export interface UnindexedDeps {
  readonly plan: Pick<TextPlan, "reasonOf" | "indexedMirrors">;
  readonly catalog: Pick<CaptureIndex, "read">;
  /** The indexer has seen the files up to this sequence number. */
  readonly listed: () => number;
  /** The sequence number of the first of those files that a collection still waits for. */
  readonly firstWaiting: (collection: string) => number | undefined;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
}

interface Checked {
  readonly mirrors: readonly string[];
  readonly atMs: number;
  readonly behind: Promise<readonly string[]>;
}

export function createUnindexed(deps: UnindexedDeps): LeafSearchService["unindexed"] {
  const { plan, nowMs } = deps;
  let checked: Checked | undefined;
  return async (collections, signal) => {
    const mirrors = plan.indexedMirrors();
    if (checked?.mirrors !== mirrors || Math.abs(nowMs() - checked.atMs) > TTL_MS) {
      // An index whose state is unknown does not count as complete.
      checked = { mirrors, atMs: nowMs(), behind: catchingUp(deps, mirrors).catch(() => mirrors) };
    }
    const behind = await unlessAborted(checked.behind, signal);
    return collections.filter((name) => plan.reasonOf(name) !== undefined || behind.includes(name));
  };
}

async function catchingUp(deps: UnindexedDeps, mirrors: readonly string[]): Promise<readonly string[]> {
  if (mirrors.length === 0) return [];
  const { catalog, firstWaiting, nowMs } = deps;
  const listed = deps.listed();
  const unseen = await catalog.read("withFilesAfter", { collections: mirrors, sequence: listed });
  const behind: string[] = [];
  for (const name of mirrors) {
    const first = firstWaiting(name) ?? (unseen.includes(name) ? listed + 1 : undefined);
    if (first === undefined) continue;
    const [file] = await catalog.read("blobsAfter", { sequence: first - 1, limit: 1 });
    if (file !== undefined && nowMs() - Date.parse(file.receivedAt) > GRACE_MS) behind.push(name);
  }
  return behind;
}
