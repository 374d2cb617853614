/**
 * Finds the collections for which other archives must not rely on this one's search results: those without a full-text index,
 * and mirrors whose index is still catching up with their files. A mirror that has only just received a file is not listed.
 * Its inventory, which tells peers what is indexed, lacks that file, so they ask another archive for that part.
 */
import type { LeafSearchService } from "../archive/archive.ts";
import type { CaptureIndex } from "../archive/catalog/capture-index.ts";
import type { TextPlan } from "../archive/collections/text-plan.ts";
import { unlessAborted } from "../platform/lifecycle/unless-aborted.ts";

/**
 * A mirror's index counts as incomplete once one of its files has waited this long to be indexed. A shorter delay is
 * acceptable, because readers are told that results from copies may lack the pages of the last few minutes.
 */
export const GRACE_MS = 120_000;
/** How long the list of mirrors with an incomplete index is cached, because every search from a peer needs it. */
const TTL_MS = 2_000;

export interface UnindexedDeps {
  readonly plan: Pick<TextPlan, "reasonOf" | "indexedMirrors">;
  readonly catalog: Pick<CaptureIndex, "read">;
  /** The sequence number of the last file that the indexer has noticed. Files up to it may still wait to be indexed. */
  readonly listed: () => number;
  /** The sequence number of the collection's first file that the indexer has noticed, but not yet indexed, if there is one. */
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
      // If the check fails, all mirrors count as incompletely indexed, which is the safe assumption.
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
