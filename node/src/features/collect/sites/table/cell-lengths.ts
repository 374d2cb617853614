/**
 * Refuses cells that are too long for their field, before they are normalised or split. The schema of a site's record has
 * the exact limits, which apply after spaces and control characters are removed. Pure.
 */
import { SITE_LIMITS } from "../../../../contract/settings/sites.ts";

/** The most that a spreadsheet program allows in one cell. */
export const MAX_CELL_CHARS = 32_767;

interface CellLimit {
  readonly chars?: number;
  readonly list?: { readonly item: RegExp; readonly most: number };
}

const LIMITS: Readonly<Record<string, CellLimit>> = {
  subjects: { list: { item: /[^;|\s][^;|\n]*/g, most: SITE_LIMITS.subjects.maxItems } },
  privateNetworks: { list: { item: /[^\s,;]+/g, most: 100 } },
  exclude: { chars: 1024 ** 2, list: { item: /\S.*/g, most: 1_000 } },
  step: { chars: 2 * 1024 ** 2 },
};

/** @returns why the cell is too long, or `undefined` */
export function lengthProblem(field: string, text: string): string | undefined {
  const { chars = MAX_CELL_CHARS, list } = LIMITS[field] ?? {};
  if (text.length > chars) return `the text is too long (${text.length.toLocaleString("en")} characters)`;
  const isOverfull = list !== undefined && (text.match(list.item)?.length ?? 0) > list.most;
  return isOverfull ? `use at most ${list.most} items` : undefined;
}
