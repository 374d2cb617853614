/** Stores where the files of a target are placed. Those that this node does not copy are postponed with a reason. */

import { LEFT_OUT, type TargetFiles } from "../target/target-files.ts";
import { type DueItem, NEVER_MS } from "../wanted/calls.ts";
import { type CopyCounts, GRACE_MS, type Placement } from "./placement.ts";

/** Places the files of a collection by their number of copies. See `PlacedFilesParts.decide`. */
export type PlaceFiles = (
  collection: string,
  items: readonly DueItem[],
  counts: CopyCounts,
) => Promise<readonly Placement[] | undefined>;

export interface PlacedFilesParts {
  /** One placement per file; `undefined` while there is too little information to decide. */
  readonly decide: (items: readonly DueItem[]) => Promise<readonly Placement[] | undefined>;
  /** Epoch milliseconds. */
  readonly nowMs: () => number;
}

const REVIEW_PAGE = 500;
/** Copies are recounted when a peer appears or disappears, and after this time in case something was missed. */
const RECOUNT_MS = 4 * GRACE_MS;

/**
 * Postpones the files that this node does not copy now.
 *
 * @returns the others, those with the fewest copies first
 * @throws {StorageError}
 */
export async function applyPlacements(
  files: Pick<TargetFiles, "place">,
  items: readonly DueItem[],
  placements: readonly Placement[],
  nowMs: number,
): Promise<readonly DueItem[]> {
  const sorted = items.map((item, at) => {
    const placement = placements[at] ?? ELSEWHERE;
    return {
      item,
      ...(placement.kind === "copy" ? placement : { copies: undefined, isSpare: false }),
      ...storedStateOf(item, placement, nowMs),
    };
  });
  const moved = sorted.filter(({ item, reason, dueMs }) => item.reason !== reason || item.dueMs !== dueMs);
  if (moved.length > 0) await files.place(moved);
  return sorted
    .flatMap(({ item, reason, copies, isSpare }) =>
      copies === undefined ? [] : [{ item: { ...item, reason, isSpare }, copies }],
    )
    .sort((one, other) => one.copies - other.copies)
    .map(({ item }) => item);
}

/**
 * Counts the copies of the files that stand by again, and ends the wait of those that have enough by now, or that are
 * now assigned to this node. The wait of the others is neither ended nor restarted.
 *
 * @throws {StorageError}
 */
export async function reviewStandingBy(
  files: Pick<TargetFiles, "standingBy" | "place">,
  { decide, nowMs }: PlacedFilesParts,
): Promise<void> {
  for (let after: string | undefined = ""; after !== undefined;) {
    const items: readonly DueItem[] = await files.standingBy(after, REVIEW_PAGE);
    const waiting = items.map((item) => ({ ...item, dueMs: 0 }));
    const placements = (await decide(waiting)) ?? [];
    const moved = waiting.flatMap((item, at) => {
      const placement = placements[at];
      if (placement === undefined || placement.kind === "stand-by") return [];
      return [{ item, ...storedStateOf(item, placement, nowMs()) }];
    });
    if (moved.length > 0) await files.place(moved);
    after = items.length < REVIEW_PAGE ? undefined : items.at(-1)?.hash;
  }
}

const ELSEWHERE: Placement = { kind: "elsewhere" };

/** The reason and due time to store for a placement. */
function storedStateOf(item: DueItem, placement: Placement, nowMs: number): Pick<DueItem, "reason" | "dueMs"> {
  if (placement.kind === "elsewhere") return { reason: "placed-elsewhere", dueMs: nowMs + RECOUNT_MS };
  if (placement.kind === "stand-by") return { reason: "standing-by", dueMs: nowMs + placement.waitMs };
  if (placement.kind === "left-out") {
    return { reason: placement.reason, dueMs: placement.waitMs === undefined ? NEVER_MS : nowMs + placement.waitMs };
  }
  const wasLeft = item.reason === "standing-by" || LEFT_OUT.includes(item.reason);
  return { reason: wasLeft ? "queued" : item.reason, dueMs: item.dueMs };
}
