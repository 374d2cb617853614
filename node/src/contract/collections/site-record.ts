/**
 * The record of a site, which is one entry in a collection's list of websites. The record joins the public description, such
 * as the title, and the part that only the staff sees, such as the crawl settings. Pure.
 */
import Type, { type Static } from "typebox";
import { SiteCareSchema, type SiteCareSetting, type SiteCrawl, SiteCrawlSchema } from "../settings/site-care.ts";
import { SiteNoteSchema, type SiteSetting } from "../settings/sites.ts";
import type { Site } from "./site-address.ts";

export const MAX_SITES = 10_000;

export const SiteFieldsSchema = Type.Object({ ...SiteNoteSchema.properties, ...SiteCareSchema.properties });
export type SiteFields = Static<typeof SiteFieldsSchema>;
export type SiteField = keyof SiteFields;

export const PUBLIC_SITE_FIELDS = Object.keys(SiteNoteSchema.properties) as readonly SiteField[];
export const PRIVATE_SITE_FIELDS = Object.keys(SiteCareSchema.properties) as readonly SiteField[];
export const SITE_CRAWL_FIELDS = Object.keys(SiteCrawlSchema.properties) as readonly SiteField[];

/** An absent field has its default: `frequency` is `never`, and `networks` is `public`. */
export interface SiteRecord extends SiteSetting, Omit<SiteCareSetting, "draft"> {
  /** Identifies the site in its collection: its host without `www.`, and its path if it has one. See `addressOfSite`. */
  readonly address: string;
  /** The site was added as a trial, and none of its trials has been kept. It has no ordinary runs, and only the staff knows it. */
  readonly isOnTrial?: true;
  /** On trial, and marked as private by its list. */
  readonly isHeld?: boolean;
}

type Patch<T> = { readonly [K in keyof T]?: T[K] | null | undefined };

/**
 * A change to the record of a site. A field that the patch leaves out keeps its value, and so does each member of `limits`
 * that it leaves out. `null`, `false` and empty values reset a field to its default.
 */
export type SitePatch = Patch<Omit<SiteFields, "limits"> & { limits: Patch<NonNullable<SiteFields["limits"]>> }>;

export function startUrlOf({ host, path = "/", url }: Site & Pick<SiteCrawl, "url">): string {
  return url ?? `https://${host}${path}`;
}

/**
 * Whether only an administrator may give a site these crawl settings. As for other crawls, that is so if they ignore
 * robots.txt, reach private networks, or have steps: scripted actions in a browser, which can change data on the live site.
 */
export function needsAdministrator({ ignoreRobots, networks = "public", steps = [] }: SiteCrawl): boolean {
  return ignoreRobots === true || steps.length > 0 || (networks !== "public" && networks.length > 0);
}
