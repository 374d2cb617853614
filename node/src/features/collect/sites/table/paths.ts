/** The paths of the staff's pages about sites. Pure. */
import { NOTES_PATH } from "../../../read/site-list/paths.ts";

export const LISTS_PATH = "/_site/lists";
export const IMPORT_PATH = "/_site/import";
export const CHANGE_PATH = "/_site/change";
export const REMOVE_PATH = "/_site/remove";
export const FROM_CRAWL_PATH = "/_site/from-crawl";

/** The URL of a collection's table of sites. `view` becomes its query, without the values that are `undefined`, `false` or "". */
export function tablePath(
  collection: string,
  view: Readonly<Record<string, string | number | boolean | undefined>>,
): string {
  const params = new URLSearchParams({ collection });
  for (const [name, value] of Object.entries(view)) if (value || value === 0) params.set(name, String(value));
  return `${NOTES_PATH}?${params.toString()}`;
}

export const importPath = (collection: string): string => `${IMPORT_PATH}?collection=${collection}`;
export const exportPath = (collection: string): string => `/api/v1/collections/${collection}/site-records.csv`;
