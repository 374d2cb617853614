/** The results of a coverage check as JSON, as CSV and as a list of seeds, for the API, pages and the command. Pure. */
import Type, { type Static } from "typebox";
import { ARCHIVE_STATES, CHECK_SCOPES, SITE_STATES } from "../../contract/coverage.ts";
import { OTHER_PROTOCOLS } from "../../contract/settings/other-archives.ts";
import type { CheckStatus, SiteResult } from "../../federation/coverage/coverage-service.ts";
import { skippedText } from "../../platform/url-lists/url-list.ts";
import { csvLine } from "../../web/responses/csv.ts";

const count = (description: string) => Type.Integer({ minimum: 0, description });

const ArchiveSchema = Type.Object({
  node_id: Type.String(),
  name: Type.String(),
  trust: Type.Enum(["self", "trusted", "untrusted"]),
  protocol: Type.Optional(
    Type.Enum([...OTHER_PROTOCOLS], {
      description: "Of an archive that does not speak ASFP; `node_id` is then its id",
    }),
  ),
  state: Type.Enum([...ARCHIVE_STATES], {
    description:
      "`start-pages`: it cannot summarise sites and has no CDX server, so only the listed addresses were looked up",
  }),
  answered: count("Sites for which it has answered"),
  held: count("Sites of which it has pages"),
  problem: Type.Optional(Type.String({ description: "Why it failed" })),
});

export const CheckSchema = Type.Object({
  id: Type.String(),
  state: Type.Enum(["running", "finished", "outdated"], {
    description: "`outdated`: access was restricted after the check began, so it has no results",
  }),
  started_at: Type.String({ description: "RFC 3339" }),
  scope: Type.Enum([...CHECK_SCOPES]),
  sites: count("Distinct sites in the list"),
  skipped: count("Entries that are not web addresses"),
  skipped_examples: Type.Array(Type.String(), { description: "The first 20" }),
  archives: Type.Array(ArchiveSchema, { description: "This archive first" }),
  other_peers: count("Known peers that are outside the scope, or are not used for searches"),
  totals: Type.Object({
    held: count("Sites of which an archive has a page from `since` or later"),
    old: count("Sites with only earlier captures"),
    missing: count("Sites of which no archive has a page"),
    unknown: count("Sites that are not held, and for which an archive has not given a complete answer"),
  }),
});
export type CheckMessage = Static<typeof CheckSchema>;

export const SiteSchema = Type.Object({
  site: Type.String(),
  state: Type.Enum([...SITE_STATES]),
  held_by: Type.Array(
    Type.Object({
      node_id: Type.String(),
      name: Type.String(),
      pages: count("Distinct URLs"),
      newest: Type.String({ description: "The latest capture, `YYYYMMDDhhmmss` in UTC" }),
      at_least: Type.Boolean({ description: "There may be more pages, and newer ones" }),
    }),
    { description: "The most recent first" },
  ),
  incomplete: count("Archives that have not given a complete answer for this site"),
});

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

/** @param timestamp - 14 digits */
export const dayOf = (timestamp: string): string => timestamp.replace(/^(\d{4})(\d\d)(\d\d).*/, "$1-$2-$3");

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
    dayOf(holdings[0]?.newest ?? ""),
    String(Math.max(0, ...holdings.map(({ pages }) => pages))),
    String(holdings.some(({ isAtLeast }) => isAtLeast)),
    holdersText(holdings),
    String(incomplete),
  ]);
}

export function holdersText(holdings: SiteResult["holdings"]): string {
  const textOf = ({ name, pages, newest, isAtLeast }: SiteResult["holdings"][number]) =>
    `${name} (${isAtLeast ? "at least " : ""}${pages} ${pages === 1 ? "page" : "pages"}, ${dayOf(newest)})`;
  return holdings.map(textOf).join("; ");
}

export const seedLineOf = ({ site }: SiteResult): string => `${site}\n`;
