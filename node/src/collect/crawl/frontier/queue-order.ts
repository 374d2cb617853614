/** The order in which the queued URLs of a host are fetched. */

/** A stage has its turn when the earlier ones are empty. `main` has the URLs of all other origins. */
export const STAGES = ["main", "linked", "unused", "iiif"] as const;
export type Stage = (typeof STAGES)[number];

/** SQL: the stage of a URL. */
export const STAGE = "CASE WHEN origin IN ('linked', 'unused', 'iiif') THEN origin ELSE 'main' END";

/**
 * Resources of started pages come first, then the pages nearest to a seed. The target of a redirect takes the turn of
 * its link, so that a limit does not leave redirects that lead nowhere. Links from duplicate pages come last.
 */
const ORDER = "level DESC, chain > 0, depth, hops = 0 OR origin IS 'sitemap', id";

/** It is no migration, so that an earlier version can open the database. */
export const QUEUE_INDEX = `CREATE INDEX IF NOT EXISTS stages ON urls (host, ${STAGE}, ${ORDER}) WHERE state = 'waiting'`;

export const FIRST_IN_STAGE = `SELECT * FROM urls INDEXED BY stages
  WHERE state = 'waiting' AND host = :host AND ${STAGE} = :stage ORDER BY ${ORDER} LIMIT 1`;
