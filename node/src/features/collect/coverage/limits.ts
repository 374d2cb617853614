/** The limits, scopes and states of coverage checks. */

export const LIST_LIMITS = { sites: 100_000, bytes: 16 * 1024 ** 2 } as const;

/** An archive of an earlier version gets one request for each site, up to this many. */
export const START_PAGES = 1_000;

/** Who gets the list besides this archive: trusted peers, all known peers, or nobody. */
export const CHECK_SCOPES = ["trusted", "all", "local"] as const;
export type CheckScope = (typeof CHECK_SCOPES)[number];

/**
 * - `held`: an archive has a page of it, from the given date or later
 * - `old`: all archives answered, and have only earlier captures
 * - `missing`: all archives answered, and none has a page
 * - `unknown`: not `held`, and an archive has not given a complete answer
 */
export const SITE_STATES = ["held", "old", "missing", "unknown"] as const;
export type SiteState = (typeof SITE_STATES)[number];

/** `gaps` are the sites that are `old` or `missing`; `not-held` adds those that are `unknown`. */
export const SITE_FILTERS = ["all", ...SITE_STATES, "gaps", "not-held"] as const;
export type SiteFilter = (typeof SITE_FILTERS)[number];

/**
 * - `start-pages`: it cannot summarise sites and has no CDX server, so only the listed addresses were looked up
 * - `not-asked`: there were too many archives
 */
export const ARCHIVE_STATES = ["asking", "answered", "start-pages", "failed", "not-asked"] as const;
export type ArchiveState = (typeof ARCHIVE_STATES)[number];
