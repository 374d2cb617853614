/** The record of a site as the staff sees it: its public note and its private part together. Pure. */
import Type, { type Static } from "typebox";
import { SiteCareSchema, type SiteCareSetting, type SiteCrawl, SiteCrawlSchema } from "./settings/site-care.ts";
import { SiteNoteSchema, type SiteSetting } from "./settings/sites.ts";
import type { Site } from "./site-address.ts";

export const MAX_SITES = 10_000;

export const SiteFieldsSchema = Type.Object({ ...SiteNoteSchema.properties, ...SiteCareSchema.properties });
export type SiteFields = Static<typeof SiteFieldsSchema>;
export type SiteField = keyof SiteFields;

export const PUBLIC_SITE_FIELDS = Object.keys(SiteNoteSchema.properties) as readonly SiteField[];
export const PRIVATE_SITE_FIELDS = Object.keys(SiteCareSchema.properties) as readonly SiteField[];
export const SITE_CRAWL_FIELDS = Object.keys(SiteCrawlSchema.properties) as readonly SiteField[];

/** An absent field has its default: `frequency` is `never`, and `networks` is `public`. */
export interface SiteRecord extends SiteSetting, SiteCareSetting {
  /** See `addressOfSite`. */
  readonly address: string;
}

type Patch<T> = { readonly [K in keyof T]?: T[K] | null | undefined };

/** An absent field stays as it is, and so does an absent limit. `null`, `false` and empty values restore the default. */
export type SitePatch = Patch<Omit<SiteFields, "limits"> & { limits: Patch<NonNullable<SiteFields["limits"]>> }>;

export function startUrlOf({ host, path = "/", url }: Site & Pick<SiteCrawl, "url">): string {
  return url ?? `https://${host}${path}`;
}

/**
 * Whether only an administrator may set this crawl, as for other crawls: it ignores robots.txt, has steps, which can change
 * a site, or reaches private networks.
 */
export function needsAdministrator({ ignoreRobots, networks = "public", steps = [] }: SiteCrawl): boolean {
  return ignoreRobots === true || steps.length > 0 || (networks !== "public" && networks.length > 0);
}
