/** The paths of the staff's pages about sites. Pure. */
import { NOTES_PATH } from "../../../read/site-list/paths.ts";

export const LISTS_PATH = "/_site/lists";
export const IMPORT_PATH = "/_site/import";
export const CHANGE_PATH = "/_site/change";
export const REMOVE_PATH = "/_site/remove";
export const COMPARISON_PATH = "/_site/compare";
export const HIDE_PATH = "/_site/hide";
export const FROM_CRAWL_PATH = "/_site/from-crawl";

/**
 * The URL of a collection's table of sites, or of another `path` that leads back to it. `view` becomes its query, without the
 * values that are `undefined`, `false` or "".
 */
export function tablePath(
  collection: string,
  view: Readonly<Record<string, string | number | boolean | undefined>>,
  path = NOTES_PATH,
): string {
  const params = new URLSearchParams({ collection });
  for (const [name, value] of Object.entries(view)) if (value || value === 0) params.set(name, String(value));
  return `${path}?${params.toString()}`;
}

/** @param path - of a page about one site, such as `COMPARISON_PATH` */
export const aboutSite = (path: string, collection: string, address: string): string =>
  `${path}?${new URLSearchParams({ collection, host: address }).toString()}`;

export const importPath = (collection: string): string => `${IMPORT_PATH}?collection=${collection}`;
export const exportPath = (collection: string): string => `/api/v1/collections/${collection}/site-records.csv`;
