/** The state of a campaign. Every participant computes it from the same signed reports. Times are epoch milliseconds. */
import Type, { type Static } from "typebox";

const Count = Type.Integer({ minimum: 0 });
const Time = Type.Integer({ minimum: 0, description: "Epoch milliseconds." });
const NodeId = Type.String({ pattern: "^[0-9a-f]{64}$" });

/**
 * `waiting`: not started. `blocked`: no participant can take it. `stored`: crawled, but only its crawler has the files.
 * `done`: the owner or a second participant has them. `refused`: it stays so until a person assigns it or retries it.
 */
export const SITE_STATES = ["waiting", "blocked", "crawling", "stored", "done", "refused"] as const;
export type SiteState = (typeof SITE_STATES)[number];

/**
 * Why no participant can take a site. `participants`: none takes work. `approval`: none of those has approved it.
 * `browser`: none of those has a browser. `assignee`: the participant to which it is assigned cannot take it.
 */
const BLOCK_REASONS = ["participants", "approval", "browser", "assignee"] as const;
export type BlockReason = (typeof BLOCK_REASONS)[number];

export const SITE_REFUSALS = ["unreachable", "forbidden"] as const;
export type SiteRefusal = (typeof SITE_REFUSALS)[number];

const Problems = Type.Record(Type.String(), Count, {
  description:
    "Number of URLs, by the kinds of a crawl's report. `incomplete`: something was left out of them. `cut-short`: " +
    "those of them that the command `continue` captures again. `queue-full`: those whose links did not fit into the queue.",
});

export const CampaignSiteSchema = Type.Object({
  site: Type.String(),
  seed: Type.String({ description: "Its first seed." }),
  state: Type.Enum(SITE_STATES),
  crawler: Type.Optional(Type.String({ description: "Who crawls or crawled it. While it waits: who is expected to." })),
  assignedTo: Type.Optional(Type.String({ description: "The participant that a person chose." })),
  browser: Type.Boolean({ description: "It needs a browser." }),
  pages: Count,
  bytes: Count,
  failed: Type.Integer({
    minimum: 0,
    description: "URLs that could not be fetched, and resources with a 429 or a server error.",
  }),
  problems: Problems,
  refusal: Type.Optional(Type.Enum(SITE_REFUSALS)),
  detail: Type.Optional(
    Type.String({ description: "The crawler's description of the refusal, or why the owner lacks files." }),
  ),
  blocked: Type.Optional(Type.Enum(BLOCK_REASONS)),
  holders: Type.Array(NodeId, { description: "Participants that report having all its files: its copies." }),
  endedMs: Type.Optional(Time),
});
export type CampaignSite = Static<typeof CampaignSiteSchema>;

/**
 * Whether a site has ended without a page. One that only redirects to another site has no problem, and lacks nothing. Nor does
 * one whose seeds were taken down, which count as `pattern`. A seed that a real pattern excludes makes its site `refused`.
 */
export function lacksPage({ state, pages, problems }: Pick<CampaignSite, "state" | "pages" | "problems">): boolean {
  if (state !== "done" && state !== "stored") return state === "refused";
  return pages === 0 && Object.entries(problems).some(([kind, urls]) => kind !== "pattern" && urls > 0);
}

export const CampaignTotalsSchema = Type.Object({
  sites: Count,
  waiting: Count,
  blocked: Count,
  crawling: Count,
  stored: Count,
  done: Count,
  refused: Count,
  pages: Count,
  bytes: Count,
  failed: Type.Integer({
    minimum: 0,
    description: "URLs that could not be fetched, and resources with a 429 or a server error.",
  }),
  problems: Problems,
});
export type CampaignTotals = Static<typeof CampaignTotalsSchema>;

/**
 * `invited`: it has not joined. `ready`: it takes work, and has none. `coordinating`: its capacity is 0. `limit`: it
 * reached a limit of the run. `hindered`: it cannot crawl, for example for lack of a saved login. `silent`: it does
 * not respond. It keeps its sites until its lease expires.
 */
const PARTICIPANT_STATES = [
  "invited",
  "ready",
  "working",
  "coordinating",
  "suspended",
  "limit",
  "hindered",
  "silent",
  "left",
] as const;
export type ParticipantState = (typeof PARTICIPANT_STATES)[number];

export const CampaignParticipantSchema = Type.Object({
  nodeId: NodeId,
  isOwner: Type.Boolean(),
  state: Type.Enum(PARTICIPANT_STATES),
  capacity: Type.Integer({ minimum: 0, description: "Sites at a time." }),
  browser: Type.Boolean(),
  awaitsApproval: Type.Boolean({ description: "It has not approved the latest sites or scope." }),
  crawling: Count,
  sites: Type.Integer({ minimum: 0, description: "Sites that it has stored in this run." }),
  refused: Count,
  pages: Count,
  bytes: Count,
  unfetched: Type.Optional(
    Type.Integer({ minimum: 1, description: "URLs of its sites that a limit per host left out." }),
  ),
  incomplete: Type.Optional(
    Type.Integer({ minimum: 1, description: "Its URLs of which something was left out. Only it can list them." }),
  ),
  heardMs: Type.Optional(Time),
});
export type CampaignParticipant = Static<typeof CampaignParticipantSchema>;

/**
 * `scheduled`: the first run is not due yet. `blocked`: only sites that nobody can take are left. `complete`: every site
 * is done or refused. `stopped`: a person has ended the run, or the campaign is over for this archive.
 */
const CAMPAIGN_STATES = ["scheduled", "running", "paused", "blocked", "stopped", "complete"] as const;
export type CampaignState = (typeof CAMPAIGN_STATES)[number];

/** Whether all sites that a participant has ended yielded no page. */
export function hasOnlyFailed({ sites, refused, pages }: CampaignParticipant): boolean {
  return pages === 0 && sites + refused > 0;
}

const CAMPAIGN_RESULTS = ["captured", "sites-cut-off", "sites-missing", "nothing-captured"] as const;
export type CampaignResult = (typeof CAMPAIGN_RESULTS)[number];

export const CampaignRunSchema = Type.Object({
  run: Type.Integer({ minimum: 0, description: "Identifies the run: when it was due, in epoch milliseconds." }),
  endedMs: Type.Optional(Time),
  totals: CampaignTotalsSchema,
});
export type CampaignRun = Static<typeof CampaignRunSchema>;

export const CampaignProgressSchema = Type.Object({
  state: Type.Enum(CAMPAIGN_STATES),
  result: Type.Optional(
    Type.Enum(CAMPAIGN_RESULTS, { description: "With the state `complete`, which only says that the run has ended." }),
  ),
  sitesWithoutPage: Type.Optional(
    Type.Integer({ minimum: 1, description: "Sites that are refused, or have ended with problems and no page." }),
  ),
  sitesCutOff: Type.Optional(
    Type.Integer({
      minimum: 1,
      description: "Sites of which a limit per host left URLs out: the problem `host-limit`.",
    }),
  ),
  sitesToContinue: Type.Optional(
    Type.Integer({ minimum: 1, description: "Those of them that may have room again, because a limit was raised." }),
  ),
  version: Type.Integer({ minimum: 0, description: "Of the definition from which it was computed." }),
  run: Type.Optional(CampaignRunSchema.properties.run),
  endedMs: Type.Optional(Time),
  nextMs: Type.Optional(Time),
  remainingSeconds: Type.Optional(Type.Integer({ minimum: 0, description: "An estimate. Absent while unknown." })),
  totals: CampaignTotalsSchema,
  participants: Type.Array(CampaignParticipantSchema),
  earlierRuns: Type.Array(CampaignRunSchema, { description: "The newest first." }),
});
export type CampaignProgress = Static<typeof CampaignProgressSchema>;

/** Whether the run goes on only if a limit is raised. Who has not approved the latest terms reports about earlier ones. */
export function isBlockedByLimit({ state, participants }: Pick<CampaignProgress, "state" | "participants">): boolean {
  const limited = state === "blocked" ? participants.filter((one) => one.state === "limit") : [];
  return limited.length > 0 && !limited.some(({ awaitsApproval }) => awaitsApproval);
}

/** The number of URLs that are incomplete, or that a limit per host left out. */
export const omittedUrls = (problems: CampaignTotals["problems"]): number =>
  (problems["incomplete"] ?? 0) + (problems["host-limit"] ?? 0);

export interface SiteOmissions {
  /** As in {@link omittedUrls}. */
  readonly urls: number;
  /** The hashes of the site's files, which tell one crawl of it from another. */
  readonly files: readonly string[];
}

export interface CampaignSiteQuery {
  /** Absent: the current run. */
  readonly run?: number | undefined;
  readonly state?: SiteState | undefined;
  /** Node id. */
  readonly crawler?: string | undefined;
  /** Part of the site's name. */
  readonly text?: string | undefined;
  /** Only sites that are refused or blocked, or have problems or failed URLs. */
  readonly hasProblems?: boolean | undefined;
  /** Only sites that sort after this one. Unlike `offset`, it skips nothing while states change. */
  readonly after?: string | undefined;
  readonly offset?: number | undefined;
  readonly limit: number;
}

export interface CampaignSitePage {
  /** Sites that match the filters, whatever `after` and `offset` are. */
  readonly total: number;
  /** Sorted by site. */
  readonly sites: readonly CampaignSite[];
}

/** Campaigns are named by their local entry: that of `crawls` at the owner, and of `participations` elsewhere. */
export interface CampaignViews {
  /** @returns `undefined` if there is no such campaign, or its definition has not arrived */
  readonly progress: (name: string) => CampaignProgress | undefined;
  /** @returns `undefined` likewise, and for an unknown run */
  readonly sites: (name: string, query: CampaignSiteQuery) => Promise<CampaignSitePage | undefined>;
  /** What this participant has reported of one site; `undefined` if no report of it counts. */
  readonly incompleteOf: (name: string, crawler: string, site: string) => SiteOmissions | undefined;
  /** Called after the progress of a campaign has changed. @returns unsubscribes */
  readonly onChange: (listener: () => void) => () => void;
}
