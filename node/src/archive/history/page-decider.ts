/** How the journal says whose decision the takedown of a page was. Pure. */
import type { Decider } from "./file-state.ts";

/** Releases without `by` recognise the owner's takedowns by this reason, so its wording is a format. */
const OWNERS_REASON = "Withdrawn by the owner of the collection";

interface StoredDecision {
  readonly reason: string;
  readonly by?: Decider | undefined;
}

export function decodeDecider({ reason, by }: StoredDecision): Decider {
  return (by === undefined ? reason === OWNERS_REASON : by === "owner") ? "owner" : "archive";
}

/** The owner does not tell holders its reasons. */
export function encodeDecider({ reason, by = "archive" }: StoredDecision): StoredDecision {
  return { reason: by === "owner" ? OWNERS_REASON : reason, by };
}
