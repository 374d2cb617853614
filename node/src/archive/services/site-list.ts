/**
 * The interface for listing the sites of a collection: the hosts of which it shows pages. Results describe only visible
 * captures, and are the same for everyone who may read the collection. Callers check that permission.
 */
import type { SiteOrder } from "../../contract/site-orders.ts";

export interface SitePage {
  readonly url: string;
  /** 14 digits. */
  readonly timestamp: string;
}

export interface ListedSite {
  /** With the port, if the URL has one. */
  readonly host: string;
  /** The curator's, or that of the front page; empty if there is neither. */
  readonly title: string;
  /** The curator's. */
  readonly description: string;
  readonly featured: boolean;
  /** The latest full capture of the page that is nearest to the root. */
  readonly front: SitePage;
  /** Times of the first and last capture of a page, 14 digits. */
  readonly first: string;
  readonly last: string;
  /** Distinct URLs of HTML pages and PDF files. */
  readonly pages: number;
  /** Successful captures of these pages. */
  readonly captures: number;
}

export interface SiteDetails {
  /** Ascending; only years with captures. */
  readonly years: readonly { readonly year: number; readonly captures: number }[];
  /** Captures of the front page with different content, spread over its period; oldest first. */
  readonly versions: readonly SitePage[];
  /** The latest full captures of the pages that are nearest to the root. A title is empty if it is unknown. */
  readonly mainPages: readonly (SitePage & { readonly title: string; readonly captures: number })[];
}

export interface SiteQuery {
  /** Default: `featured`, which lists the other sites by their number of captures. */
  readonly sort?: SiteOrder | undefined;
  /** Words that must all be in the host, title or description. */
  readonly q?: string | undefined;
  readonly year?: number | undefined;
  readonly offset?: number | undefined;
  readonly limit: number;
}

export interface SiteListing {
  readonly sites: readonly ListedSite[];
  /** Sites that match. */
  readonly total: number;
  /** The years of the first and last capture of all sites; absent if there are none. */
  readonly period: { readonly from: number; readonly to: number } | undefined;
  /** Sites may be missing, or have more captures than listed. */
  readonly isUpdating: boolean;
}

export interface FoundSite {
  readonly site: (ListedSite & SiteDetails) | undefined;
  readonly isUpdating: boolean;
}

export interface FrontPages {
  readonly collection: string;
  /** In the default order of sites. */
  readonly pages: readonly SitePage[];
}

/** Its methods throw `ThreadError` and `StorageError`. */
export interface SiteListService {
  list(collection: string, query: SiteQuery, signal: AbortSignal): Promise<SiteListing>;
  find(collection: string, host: string, signal: AbortSignal): Promise<FoundSite>;
  /** For background work: the front pages of the first sites, once the list is up to date. */
  frontPages(collections: readonly string[], limit: number, signal: AbortSignal): Promise<readonly FrontPages[]>;
}
