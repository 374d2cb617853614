/** The paths of the pages about sites. Pure. */
import type { SiteQuery } from "../../../archive/services/site-list.ts";
import { collectionPath } from "../../../web/ui/paths.ts";

export const SITE_PATH = "/_site";
export const SITE_REPORT_PATH = "/_site/report";
export const NOTES_PATH = "/_site/notes";

export interface SitesLink extends Pick<SiteQuery, "q" | "sort" | "year"> {
  /** From 1. */
  readonly page: number;
}

/** The permanent link of a site. @param address - a host, followed by the path of a prefix */
export function sitePath(collection: string, address: string): string {
  return `${SITE_PATH}?${new URLSearchParams({ collection, host: address }).toString()}`;
}

export const siteReportPath = (collection: string): string => `${SITE_REPORT_PATH}?collection=${collection}`;

export const packagePath = (collection: string): string => `/api/v1/collections/${collection}/wacz`;

export const dublinCorePath = (collection: string): string => `/api/v1/collections/${collection}/sites.xml`;

/** @param host - the form for this site; absent: the table of all sites */
export function notesPath(collection: string, host?: string): string {
  return `${NOTES_PATH}?${new URLSearchParams({ collection, ...(host !== undefined && { host }) }).toString()}`;
}

/** Parameters with default values are omitted. */
export function sitesPath(collection: string, { q, sort, year, page }: SitesLink): string {
  const params = new URLSearchParams({
    ...(q && { q }),
    ...(year !== undefined && { year: String(year) }),
    ...(sort !== undefined && sort !== "featured" && { sort }),
    ...(page > 1 && { page: String(page) }),
  });
  return `${collectionPath(collection)}${params.size === 0 ? "" : `?${params.toString()}`}#sites`;
}
