/**
 * The report on the operator's crawls and campaigns that a primary serves on the admin port. It is constant while
 * nothing runs.
 */
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../documents/documents.ts";

export const CRAWLS_REPORT_LIMITS = { crawls: 1_024, participants: 128, refusedSites: 20, messageChars: 512 } as const;

/** Begins the entries of Crawl objects. Names in `spec.crawl` have no underscore, so a Crawl cannot replace one. */
export const CRAWL_OBJECT_PREFIX = "k8s_";
/** The name of the Crawl, for an entry whose name also has a part of its UID. */
export const crawlObjectOf = (name: string): string | undefined => /^k8s_([^_]+)_[^_]+$/.exec(name)?.[1];
export const isCrawlObject = (name: string): boolean => name.startsWith(CRAWL_OBJECT_PREFIX);

const Count = Type.Integer({ minimum: 0 });
/** RFC 3339, whole seconds. */
const Time = Type.String({ maxLength: 32 });

const CampaignReportSchema = Type.Object({
  /** Version of the definition that the report is about. Absent while that does not reflect the entry. */
  definition: Type.Optional(Count),
  sites: Type.Object({ total: Count, done: Count, refused: Count }),
  /** The first few. */
  refusedSites: Type.Array(Type.Object({ site: Type.String({ maxLength: 300 }), nodeID: NodeIdSchema }), {
    maxItems: CRAWLS_REPORT_LIMITS.refusedSites,
  }),
  participants: Type.Array(
    Type.Object({
      nodeID: NodeIdSchema,
      state: Type.Enum(["Invited", "Active", "Away"]),
      /** It responds, but cannot crawl. Its state is `Away`, because earlier operators refuse any other. */
      isHindered: Type.Optional(Type.Boolean()),
      sites: Count,
    }),
    { maxItems: CRAWLS_REPORT_LIMITS.participants },
  ),
});

/** The figures are those of the current or last run; in a campaign, of all participants. */
const AdminCrawlSchema = Type.Object({
  /** Of its entry in `crawls` or `participations`. */
  name: Type.String({ maxLength: 63 }),
  /** Its member of `crawlVersions` in the settings document, once the report is about that version. */
  version: Type.Optional(Type.String({ maxLength: 71 })),
  /** `Scheduled`: it waits for its first run. Between later runs, the phase is the result of the last one. */
  phase: Type.Enum(["Waiting", "Scheduled", "Running", "Paused", "Complete", "Failed"]),
  /** For `Complete` and `Failed`. */
  result: Type.Optional(Type.Enum(["Finished", "LimitReached", "SitesRefused", "NothingCaptured", "Stopped"])),
  /** What it waits for, or why it failed. */
  message: Type.Optional(Type.String({ maxLength: CRAWLS_REPORT_LIMITS.messageChars })),
  pages: Count,
  bytes: Count,
  /** URLs that could not be fetched. */
  failures: Count,
  begun: Type.Optional(Time),
  ended: Type.Optional(Time),
  nextRun: Type.Optional(Time),
  campaign: Type.Optional(CampaignReportSchema),
});
export type AdminCrawl = Static<typeof AdminCrawlSchema>;

export const AdminCrawlsSchema = Type.Object({
  crawls: Type.Array(AdminCrawlSchema, { maxItems: CRAWLS_REPORT_LIMITS.crawls }),
});
export type AdminCrawls = Static<typeof AdminCrawlsSchema>;
