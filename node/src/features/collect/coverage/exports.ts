/** The results of a coverage check as JSON, as CSV and as a list of seeds, for the API, pages and the command. Pure. */

import type { Static } from "typebox";
import { dashedDay } from "../../../model/captures/timestamp.ts";
import { skippedText } from "../../../platform/url-lists/url-list.ts";
import { csvLine } from "../../../web/responses/csv.ts";
import type { CheckSchema, CheckStatus, SiteResult, SiteSchema } from "./schemas.ts";

export type CheckMessage = Static<typeof CheckSchema>;

export function checkMessage(status: CheckStatus): CheckMessage {
  const { startedAt, skippedExamples, otherPeers, archives, ...same } = status;
  return {
    ...same,
    started_at: startedAt,
    skipped_examples: skippedExamples.map(skippedText),
    archives: archives.map(({ nodeId, ...archive }) => ({ node_id: nodeId, ...archive })),
    other_peers: otherPeers,
  };
}

export function siteMessage({ site, state, holdings, incomplete }: SiteResult): Static<typeof SiteSchema> {
  const holders = holdings.map(({ nodeId, isAtLeast, ...same }) => ({ node_id: nodeId, ...same, at_least: isAtLeast }));
  return { site, state, held_by: holders, incomplete };
}

export const CSV_HEADER = csvLine([
  "site",
  "state",
  "archives",
  "newest",
  "pages",
  "at_least",
  "held_by",
  "incomplete",
]);

/** `pages` are those of the archive that has most, because the pages of several archives overlap. */
export function csvLineOf({ site, state, holdings, incomplete }: SiteResult): string {
  return csvLine([
    site,
    state,
    String(holdings.length),
    dashedDay(holdings[0]?.newest ?? ""),
    String(Math.max(0, ...holdings.map(({ pages }) => pages))),
    String(holdings.some(({ isAtLeast }) => isAtLeast)),
    holdersText(holdings),
    String(incomplete),
  ]);
}

export function holdersText(holdings: SiteResult["holdings"]): string {
  const textOf = ({ name, pages, newest, isAtLeast }: SiteResult["holdings"][number]) =>
    `${name} (${isAtLeast ? "at least " : ""}${pages} ${pages === 1 ? "page" : "pages"}, ${dashedDay(newest)})`;
  return holdings.map(textOf).join("; ");
}

export const seedLineOf = ({ site }: SiteResult): string => `${site}\n`;
