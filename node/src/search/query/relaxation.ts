/**
 * Decides how much of a query must match. When few pages have all of its words, pages with fewer of them follow. These
 * levels mean the same in every index: an index that does not know a word only has no matches at the strictest level.
 * Pure.
 */
import type { Level } from "./index-query.ts";

/** Queries with this many plain words are tried with "all but one" before "any". */
const ALL_BUT_ONE = { least: 3, most: 8 } as const;

/** Levels of a query, strictest first. */
export function levelsOf({
  groups,
}: {
  readonly groups: readonly { readonly relaxable: boolean }[];
}): readonly Level[] {
  const plain = groups.filter(({ relaxable }) => relaxable).length;
  if (plain < 2) return [0];
  return plain >= ALL_BUT_ONE.least && plain <= ALL_BUT_ONE.most ? [0, 1, 2] : [0, 2];
}

/** Minimum number of plain words that a page must have. */
export function plainGroupsAt(level: Level, plain: number): number {
  if (level === 0) return plain;
  return level === 1 ? plain - 1 : 1;
}
