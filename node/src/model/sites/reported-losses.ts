/** The ways in which the report says that a site was lost. A site that moved or blocks the crawler still exists. Pure. */
import type { SiteState } from "./site-history.ts";

export const LOSSES = ["disappeared", "moved", "blocked"] as const;
export type Loss = (typeof LOSSES)[number];

/** @returns `undefined` for a site that was not lost in the report's period */
export function lossOf({
  state,
  goneSince,
}: {
  readonly state: SiteState;
  readonly goneSince?: string;
}): Loss | undefined {
  if (goneSince === undefined) return undefined;
  return state === "moved" || state === "blocked" ? state : "disappeared";
}
