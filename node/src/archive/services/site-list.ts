/**
 * The interface for listing the sites of a collection: the hosts of which it shows pages. Results describe only visible
 * captures, and are the same for everyone who may read the collection. Callers check that permission.
 */
import Type from "typebox";
import type { ValueOf } from "../../contract/schema-fields.ts";
import type { SiteOrder } from "../../contract/site-orders.ts";

const time = (description: string) => Type.String({ description: `${description}, 14 digits` });

const Page = Type.Object({
  url: Type.String({ description: "As it was captured" }),
  timestamp: time("Time of the capture"),
});
export type SitePage = ValueOf<typeof Page>;

export const ListedSiteSchema = Type.Object({
  host: Type.String({ description: "With the port, if its URLs have one" }),
  title: Type.String({ description: "The curator's, or that of the front page. It can be empty" }),
  description: Type.String({ description: "The curator's. It can be empty" }),
  featured: Type.Boolean({ description: "Whether curators feature it" }),
  front: Type.Object(Page.properties, { description: "The latest full capture of its front page" }),
  first: time("Time of the first capture of a page"),
  last: time("Time of the last one"),
  pages: Type.Integer({ description: "Distinct URLs of HTML pages and PDF files" }),
  captures: Type.Integer({ description: "Successful captures of these pages" }),
});
export type ListedSite = ValueOf<typeof ListedSiteSchema>;

const captures = Type.Integer({ description: "Successful captures" });
const title = Type.String({ description: "Empty if the page has none, or could not be read in time" });
/** Years and versions are ascending. Versions are spread over the period of the front page. */
export const SiteDetailsSchema = Type.Object({
  years: Type.Array(Type.Object({ year: Type.Integer({ description: "In UTC" }), captures }), {
    description: "The years with captures",
  }),
  versions: Type.Array(Page, { description: "Up to 12 different captures of the front page" }),
  mainPages: Type.Array(Type.Object({ ...Page.properties, title, captures }), {
    description: "Up to 12 pages, from the root down",
  }),
});
export type SiteDetails = ValueOf<typeof SiteDetailsSchema>;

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
