/** What each member of a campaign reports: its status, and a log of its results for each run. */
import Type, { type Static } from "typebox";
import { Sha256Hex } from "../contract/cryptography/sha256.ts";
import { SITE } from "../contract/settings/campaign.ts";

export const REPORT_LIMITS = {
  claims: 2_048,
  detailChars: 300,
  problemKinds: 32,
  /** Files of one site, and hashes of one entry. */
  files: 2_000,
  /** Runs of one member whose logs are kept. */
  runs: 12,
  /** Present and former members whose logs are kept. */
  signers: 256,
  /** In canonical form. */
  statusBytes: 128 * 1024,
  batchBytes: 224 * 1024,
  /** Of one log, and more for each site that the reader has approved. */
  logBytes: 4 * 1024 ** 2,
  logBytesPerSite: 2 * 1024,
} as const;

const KEPT = { mostRuns: 10, leastRuns: 3, results: 300_000 };

/** Including the current one. The results of kept runs are in memory, so a large campaign keeps fewer. */
export const keptRuns = (sites: number): number =>
  Math.max(KEPT.leastRuns, Math.min(KEPT.mostRuns, Math.floor(KEPT.results / sites)));

export const Count = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
/** Epoch milliseconds. Versions and runs are such times too. */
export const Time = Type.Integer({ minimum: 0, maximum: 8.64e15 });
const Site = Type.String(SITE);

/** A site that the member is crawling, or whose files it is storing. */
const ClaimSchema = Type.Object({ site: Site, at: Time, pages: Count, bytes: Count });
export type Claim = Static<typeof ClaimSchema>;

export const MemberStatusSchema = Type.Object({
  /** Of the definition on which it acts. */
  version: Time,
  /** The last version that it has approved. */
  approved: Count,
  /** Sites at a time. */
  capacity: Type.Integer({ minimum: 0, maximum: REPORT_LIMITS.claims }),
  browser: Type.Boolean(),
  state: Type.Enum(["active", "suspended", "limit", "hindered", "left"]),
  /** The run to which the claims belong. */
  run: Type.Optional(Time),
  /** Only the owner reports this: the bytes that are left of its collection's quota. */
  quota_left: Type.Optional(Count),
  /** It gets the withdrawals of the collection, and fetches none of those with `skip_in_crawls`. */
  skips: Type.Optional(Type.Boolean()),
  claims: Type.Array(ClaimSchema, { maxItems: REPORT_LIMITS.claims }),
});
export type MemberStatus = Static<typeof MemberStatusSchema>;

/** It replaces the member's earlier entry for the site in this run. The member holds the files. */
const SiteEntrySchema = Type.Object({
  kind: Type.Literal("site"),
  site: Site,
  /** Of the definition whose seeds were crawled. */
  version: Time,
  /** A browser was used. */
  browser: Type.Optional(Type.Boolean()),
  result: Type.Enum(["stored", "unreachable", "forbidden", "robots", "limited", "interrupted"]),
  pages: Count,
  bytes: Count,
  /** URLs that could not be fetched. */
  failed: Count,
  /** Numbers of URLs, by the kinds of a crawl's report. */
  problems: Type.Record(Type.String(), Count, {
    maxProperties: REPORT_LIMITS.problemKinds,
    propertyNames: { pattern: "^[a-z][a-z-]{0,31}$" },
  }),
  detail: Type.Optional(Type.String({ maxLength: REPORT_LIMITS.detailChars })),
  files: Type.Array(Type.Object({ hash: Sha256Hex, size: Count }), { maxItems: REPORT_LIMITS.files }),
  ended: Time,
});
export type SiteEntry = Static<typeof SiteEntrySchema>;

/** The member has these files of the run, or no longer has them. */
const FilesEntrySchema = Type.Object({
  kind: Type.Enum(["held", "dropped"]),
  hashes: Type.Array(Sha256Hex, { maxItems: REPORT_LIMITS.files }),
});

/** Only of the owner: the files of the crawler's result with this `ended` have no capture of the site. */
const RejectedEntrySchema = Type.Object({
  kind: Type.Literal("rejected"),
  site: Site,
  crawler: Sha256Hex,
  ended: Time,
});

export const LogEntrySchema = Type.Union([SiteEntrySchema, FilesEntrySchema, RejectedEntrySchema]);
export type LogEntry = Static<typeof LogEntrySchema>;
