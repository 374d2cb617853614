/**
 * The settings `siteCare`: the private part of a site's record, with the staff's note and how the site is crawled. Readers and
 * mirrors never get them.
 */

import Type, { type Static } from "typebox";
import { isInSite, SITE_URL } from "../collections/site-address.ts";
import { CAPTURE_SCHEMAS } from "./capture-options.ts";
import { patternsProblem } from "./crawl-patterns.ts";
import { CrawlConfigSchema, CrawlNetworksSchema } from "./crawls.ts";
import type { EntryKind, FieldProblem } from "./entry-kind.ts";
import { urlProblem } from "./fields.ts";
import { hiddenWhileOnTrial } from "./hidden-while-on-trial.ts";
import { SITE_LIMITS, SITES, SiteIdSchema, SiteNoteSchema, sitePathProblem } from "./sites.ts";

export const SITE_FREQUENCIES = ["never", "once", "daily", "weekly", "monthly", "quarterly", "yearly"] as const;
export type SiteFrequency = (typeof SITE_FREQUENCIES)[number];

const { browser, exclude, steps, contact } = CrawlConfigSchema.properties;
const limit = (description: string, maximum: number) =>
  Type.Optional(Type.Integer({ minimum: 1, maximum, description, "x-absent": "the default of crawls" }));

/** The fields that decide what is fetched. Changing one needs the right to crawl. */
export const SiteCrawlSchema = Type.Object({
  url: Type.Optional(
    Type.String({
      ...SITE_URL,
      description: "The page of the site at which crawls start.",
      "x-absent": "`https://`, host and path",
    }),
  ),
  frequency: Type.Optional(
    Type.Enum(SITE_FREQUENCIES, {
      type: "string",
      description: "How often the site is crawled.",
      "x-absent": "`never`",
    }),
  ),
  browser,
  ...CAPTURE_SCHEMAS,
  exclude,
  limits: Type.Optional(
    Type.Object(
      { pages: limit("Pages.", 1e9), bytes: limit("Bytes received.", 1e15), seconds: limit("Duration.", 3.6e8) },
      { description: "Limits for one crawl of the site.", "x-absent": "the defaults of crawls" },
    ),
  ),
  ignoreRobots: Type.Optional(
    Type.Boolean({
      description: "Ignore the `robots.txt` of the site's host. Only for administrators.",
      "x-absent": "`false`",
    }),
  ),
  networks: Type.Optional(
    Type.Union([CrawlNetworksSchema, Type.Literal("public"), Type.Literal("private")], {
      description:
        "Networks in which the site may be, besides the public Internet, such as `10.1.0.0/16`. `private`: all private ones. Only for administrators.",
      "x-absent": "`public`: none",
    }),
  ),
  steps,
});
export type SiteCrawl = Static<typeof SiteCrawlSchema>;

export const SiteCareSchema = Type.Object({
  privateNote: Type.Optional(
    Type.String({ ...SITE_LIMITS.privateNote, description: "A note for the staff.", "x-absent": "none" }),
  ),
  ...SiteCrawlSchema.properties,
});

export const SiteCareSettingSchema = Type.Object({
  ...SiteIdSchema.properties,
  ...SiteCareSchema.properties,
  contact,
  delayMs: Type.Optional(
    Type.Integer({
      minimum: 0,
      description: "Delay between two requests, in milliseconds.",
      "x-absent": "that of crawls",
    }),
  ),
  addedAt: Type.Optional(
    Type.String({
      pattern: "^\\d{4}-\\d\\d-\\d\\dT[0-9:.]{8,12}Z$",
      description: "When the site was added to the list, for reports. RFC 3339, in UTC.",
      "x-absent": "unknown",
    }),
  ),
  isHeld: Type.Optional(
    Type.Boolean({
      description:
        "Set by the archive for a site on trial that its list marks as private. Its trial is kept only by name.",
      "x-absent": "false",
    }),
  ),
  draft: Type.Optional(
    Type.Object(SiteNoteSchema.properties, {
      description:
        "Set by the archive for a new site on trial: its public fields, which readers get only when a trial is kept.",
      "x-absent": "the site is not on trial",
    }),
  ),
});
export type SiteCareSetting = Static<typeof SiteCareSettingSchema>;

export const SITE_CARE: EntryKind<SiteCareSetting> = {
  schema: SiteCareSettingSchema,
  editKind: "site-care",
  keyOf: SITES.keyOf,
  stored: hiddenWhileOnTrial((care) => care.draft !== undefined),
  collectionOf: ({ collection }) => collection,
  problemOf: (care) => sitePathProblem(care) ?? startProblem(care) ?? patternsProblem(care.exclude ?? []),
  // While a site's settings are invalid, the last valid ones apply, but without scheduled crawls. The invalid change may have
  // been meant to narrow the crawl, so the old settings could fetch too much.
  fallback: (lastValid) => lastValid && { ...lastValid, frequency: "never" },
};

function startProblem({ url, ...site }: SiteCareSetting): FieldProblem | undefined {
  if (url === undefined) return undefined;
  const outside = { path: "/url", problem: "use a page of this site, or add the other address as a site" };
  return urlProblem("/url", url) ?? (isInSite(site, url) ? undefined : outside);
}
