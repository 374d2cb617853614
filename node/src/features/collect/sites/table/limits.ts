/**
 * The sort orders, filters and import limits of the table in which the staff manages a collection's sites. Operations, pages
 * and commands share them.
 */
import { SITE_STATES } from "../../../../model/sites/site-history.ts";

export const SITE_TABLE_ORDERS = ["state", "title", "frequency", "last-good", "next-crawl", "bytes"] as const;
export const SITE_TABLE_FILTERS = ["attention", ...SITE_STATES] as const;
/** How a site appears in the public list of a collection's sites: at the top, as usual, or not at all. */
export const SHOWN = ["featured", "listed", "unlisted"] as const;

export const MAX_IMPORT_BYTES = 16 * 1024 ** 2;
export const IMPORT_TOO_LARGE = `the file is larger than ${MAX_IMPORT_BYTES / 1024 ** 2} MiB: import it in parts`;
