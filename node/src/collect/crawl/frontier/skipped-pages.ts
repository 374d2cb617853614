/** The pages that a crawl skips because they were taken down, and how its database and its report mark them. */
import type { DatabaseSync } from "node:sqlite";
import { surt } from "../../../archive/captures/surt.ts";
import { erasedCaptures } from "../../../archive/erasure/page-scope.ts";
import { hiddenCaptures, hidingOf } from "../../../archive/withdrawals/hidden-captures.ts";
import { isSkippedIn } from "./problem-facts.ts";

/** Not a kind of its own: after a rollback, the earlier version would discard the crawl's record. */
export const SKIPPED = {
  kind: "pattern",
  detail: "the page was taken down, so crawls skip it",
  facts: { isSkipped: true },
} as const;

/** SQL: the URL is a seed, or the end of a seed's redirects, and was skipped. */
export const isSkippedStart = (database: DatabaseSync): string =>
  `depth = 0 AND level = 0 AND origin IS NULL AND ${isSkippedIn(database)}`;

export interface SkippedPage {
  readonly address: string;
  /**
   * A curator of this archive has asked crawls to leave it out, which covers all that its withdrawal hides. Otherwise they
   * skip only what an erasure would remove, so that `/ann/*` does not cost the captures of `/anna`.
   */
  readonly isAsked: boolean;
}

export function skippedMatcher(pages: readonly SkippedPage[]): (url: string) => boolean {
  if (pages.length === 0) return () => false;
  const { hides } = hidingOf(
    pages.flatMap(({ address, isAsked }) => (isAsked ? hiddenCaptures : erasedCaptures)({ address })),
  );
  return (url) => hides(surt(url), undefined);
}
