/**
 * `GET /crawls/{campaign}`: a node's progress in a crawl that several nodes share. The campaign is a digest of the
 * crawl's defining settings, so a caller that knows it has the same crawl.
 */

import { hash } from "node:crypto";
import Type, { type Static } from "typebox";
import { zoneOf } from "../contract/config/time-zone.ts";
import { canonicalJson } from "../contract/cryptography/canonical-json.ts";
import type { CrawlConfig } from "../contract/settings/crawls.ts";
import { captureTermsOf } from "../model/crawls/capture-terms.ts";

export const SHARED_CRAWL = { path: "/crawls", responseBytes: 1024 * 1024, responseMs: 10_000 } as const;

const Sites = Type.Array(Type.String({ minLength: 1, maxLength: 255 }), { maxItems: 1_000 });

export const SharedCrawlSchema = Type.Object({
  /** When the run after this one is to begin, epoch milliseconds; empty before the first one, `once` without a schedule. */
  round: Type.String({ maxLength: 32 }),
  /** Sites that the node has crawled in this run, and whose files are in its archive. */
  done: Sites,
  /** Those of `done` from which it got nothing, so that another node should try. Absent: it does not try such sites of others. */
  failed: Type.Optional(Sites),
  /** Sites that it is crawling. */
  open: Sites,
  /** False when a limit of its crawl is reached. */
  takes_more: Type.Boolean(),
});
export type SharedCrawl = Static<typeof SharedCrawlSchema>;

export function campaignOf(crawl: CrawlConfig): string {
  const { collection, seeds, scope, schedule, timeZone } = crawl;
  const zone = zoneOf({ schedule, timeZone });
  const same = {
    collection,
    seeds: seeds.toSorted(),
    scope,
    // Released versions include it even if it is not set.
    depth: null,
    schedule: schedule ?? null,
    ...captureTermsOf(crawl),
  };
  return hash("sha256", `asfp-v1/crawl\n${canonicalJson(zone === undefined ? same : { ...same, time_zone: zone })}`);
}
