/** The results of coverage checks. Routes and exports name their members in snake case, and operations in camel case. */
import Type, { type Static } from "typebox";
import { OTHER_PROTOCOLS } from "../../../contract/config/other-archive-names.ts";
import type { ValueOf } from "../../../contract/schemas/schema-fields.ts";
import { count } from "../../../contract/schemas/schema-fields.ts";
import type { Skipped } from "../../../platform/url-lists/url-list.ts";
import { ARCHIVE_STATES, CHECK_SCOPES, SITE_STATES } from "./limits.ts";

export const CheckId = Type.String({ maxLength: 64, description: "Id of the check" });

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

const HoldingSchema = Type.Object({
  node_id: Type.String(),
  name: Type.String(),
  pages: count("Distinct URLs"),
  newest: Type.String({ description: "The latest capture, `YYYYMMDDhhmmss` in UTC" }),
  at_least: Type.Boolean({ description: "There may be more pages, and newer ones" }),
});

export const SiteSchema = Type.Object({
  site: Type.String(),
  state: Type.Enum([...SITE_STATES]),
  held_by: Type.Array(HoldingSchema, { description: "The most recent first" }),
  incomplete: count("Archives that have not given a complete answer for this site"),
});

const { started_at, skipped_examples: _examples, other_peers, ...ofCheck } = CheckSchema.properties;
const { node_id, ...ofArchive } = ArchiveSchema.properties;
const { node_id: _holder, at_least, ...ofHolding } = HoldingSchema.properties;
const { held_by: _holders, ...ofSite } = SiteSchema.properties;

const CheckedArchiveSchema = Type.Object({ nodeId: node_id, ...ofArchive });
export type CheckedArchive = Readonly<Static<typeof CheckedArchiveSchema>>;

export const CheckStatusSchema = Type.Object({
  ...ofCheck,
  startedAt: started_at,
  otherPeers: other_peers,
  archives: Type.Array(CheckedArchiveSchema, { description: "This archive first" }),
  skippedExamples: Type.Array(
    Type.Object({
      line: Type.Optional(Type.Integer()),
      text: Type.String(),
      reason: Type.String(),
    }),
  ),
});
export interface CheckStatus extends ValueOf<typeof CheckStatusSchema> {
  readonly archives: readonly CheckedArchive[];
  readonly skippedExamples: readonly Skipped[];
}

const Holdings = Type.Array(Type.Object({ nodeId: node_id, ...ofHolding, isAtLeast: at_least }));
const SiteResultSchema = Type.Object({ ...ofSite, holdings: Holdings });
export type SiteResult = ValueOf<typeof SiteResultSchema>;
export type Holding = SiteResult["holdings"][number];

export const SitePageSchema = Type.Object({
  sites: Type.Array(SiteResultSchema, { description: "In the order of the list" }),
  matching: count("All sites that match the filter"),
});
export type SitePage = ValueOf<typeof SitePageSchema>;
