/**
 * The interface for listing the sites of a collection: the hosts and prefixes of which it shows pages. Apart from
 * `usage` and `relations`, results describe only visible captures, and are the same for everyone who may read the collection.
 * Callers check that permission.
 */
import Type, { type Static } from "typebox";
import type { Site } from "../../contract/collections/site-address.ts";
import type { ValueOf } from "../../contract/schemas/schema-fields.ts";
import type { SiteOrder } from "../../model/sites/site-orders.ts";

const time = (description: string) => Type.String({ description: `${description}, 14 digits` });

const Page = Type.Object({
  url: Type.String({ description: "As it was captured" }),
  timestamp: time("Time of the capture"),
});
export type SitePage = ValueOf<typeof Page>;

const RelatedSiteSchema = Type.Object({
  collection: Type.String({ description: "The collection that lists it" }),
  address: Type.String({ description: "Its host, and the path of a prefix" }),
  title: Type.String({ description: "It can be empty" }),
  first: time("Time of the first capture of a page"),
  last: time("Time of the last one"),
});
export type RelatedSite = Static<typeof RelatedSiteSchema>;

export const ListedSiteSchema = Type.Object({
  host: Type.String({ description: "With the port, if its URLs have one" }),
  path: Type.Optional(Type.String({ description: "The part of the host, such as `/club/`. Absent for a whole host" })),
  title: Type.String({ description: "The curator's, or that of the front page. It can be empty" }),
  description: Type.String({ description: "The curator's. It can be empty" }),
  creator: Type.Optional(Type.String({ description: "Who publishes the site" })),
  subjects: Type.Optional(Type.Array(Type.String(), { description: "Its topics" })),
  language: Type.Optional(Type.String({ description: "As the curator wrote it" })),
  rights: Type.Optional(Type.String({ description: "A statement of rights, or a licence" })),
  featured: Type.Boolean({ description: "Whether curators feature it" }),
  front: Type.Object(Page.properties, { description: "The latest full capture of its front page" }),
  frontState: Type.Optional(
    Type.Enum(["kept", "doubtful"], {
      description:
        "Present if the latest captures may not show this site. `kept`: `front` is the last good capture. `doubtful`: no good capture is visible",
    }),
  ),
  first: time("Time of the first capture of a page"),
  last: time("Time of the last one"),
  pages: Type.Integer({ description: "Distinct URLs of HTML pages and PDF files" }),
  captures: Type.Integer({ description: "Successful captures of these pages" }),
  continuesAt: Type.Optional(
    Type.Object(RelatedSiteSchema.properties, {
      description: "Its latest address that you may read, if that is another",
    }),
  ),
  continues: Type.Optional(Type.Array(RelatedSiteSchema, { description: "Its earlier addresses that you may read" })),
});
export type ListedSite = Static<typeof ListedSiteSchema>;
export type SiteRelations = Pick<ListedSite, "continuesAt" | "continues">;

export const MatchingSiteSchema = Type.Object({
  collection: Type.String({ description: "The collection that lists it" }),
  ...ListedSiteSchema.properties,
});
export type MatchingSite = Static<typeof MatchingSiteSchema>;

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
  /** Words that must all be in the address, title, creator, subjects or description. */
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

export interface SiteMatches {
  readonly sites: readonly MatchingSite[];
  /** A list was being updated, or could not be read in time. */
  readonly isIncomplete: boolean;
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

/** Inclusive, as 8 digits in UTC. A type, not an interface: it is passed as the parameters of statements. */
export type Days = { readonly from: string; readonly to: string };

export interface StoredAmount {
  readonly captures: number;
  readonly bytes: number;
}

export interface SiteUsage {
  /** The sites that have a record, by address. A site is absent until it has been counted. */
  readonly sites: ReadonlyMap<string, StoredAmount>;
  /** All files of the collection. Only for a period. */
  readonly total: StoredAmount | undefined;
  readonly isUpdating: boolean;
}

/** Its methods throw `ThreadError` and `StorageError`. */
export interface SiteListService {
  list(collection: string, query: SiteQuery, signal: AbortSignal): Promise<SiteListing>;
  /** @param address - a host, followed by the path of a prefix */
  find(collection: string, address: string, signal: AbortSignal): Promise<FoundSite>;
  /** The listed sites whose descriptions match a search, the best first. @throws {SearchError} */
  matching(collections: readonly string[], q: string, limit: number, signal: AbortSignal): Promise<SiteMatches>;
  /** The listed sites that have a record. `undefined` if some may be missing because the list is being updated. */
  described(collection: string, signal: AbortSignal): Promise<readonly ListedSite[] | undefined>;
  /** The sites that have a record, also those that are not listed yet. One with a path is no part of its host's site. */
  recorded(collection: string): readonly Site[];
  /** The earlier and later addresses of each of these sites, for one reader. Empty if no site has any. */
  relations(
    collection: string,
    addresses: readonly string[],
    isReadable: (collection: string) => boolean,
    signal: AbortSignal,
  ): Promise<readonly SiteRelations[]>;
  /** Waits a few seconds at most for the list to be up to date. */
  settled(collection: string, signal: AbortSignal): Promise<void>;
  /** For the staff: captures of any type, also hidden ones. @param days - on which their files arrived */
  usage(collection: string, days: Days | undefined, signal: AbortSignal): Promise<SiteUsage>;
  /** The titles and texts of the files that were withdrawn up to this sequence are overwritten on the volume. */
  readonly scrubbedUpTo: number;
  /** Rewrites its database, whatever its size, so that no fragment of these is left. @returns false while that is not done */
  rewrite(signal: AbortSignal): Promise<boolean>;
  /** For background work: the front pages of the first sites, once the list is up to date. */
  frontPages(collections: readonly string[], limit: number, signal: AbortSignal): Promise<readonly FrontPages[]>;
}
