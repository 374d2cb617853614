/** Requests and responses by which the members of a campaign exchange their reports. */
import Type, { type Static } from "typebox";
import { NodeIdSchema } from "../contract/documents/documents.ts";
import { CAMPAIGN_LIMITS } from "../contract/settings/campaign.ts";
import { CAMPAIGN_OF_REPORTS } from "./campaign-report-signatures.ts";
import { Count, REPORT_LIMITS, Time } from "./campaign-reports.ts";
import { CursorSchema } from "./document-messages.ts";

export const CAMPAIGN_REPORTS = {
  summaryPath: "/campaigns/reports",
  logPath: "/campaigns/log",
  waitPath: "/campaigns/reports/wait",
  summaryBytes: 10 * 1024 ** 2,
  /** A page ends with the batch that reaches this size. */
  pageBytes: 256 * 1024,
  pageBatches: 128,
  /** Hex digits of the hash by which a request names a status. */
  tagChars: 12,
  digestChars: 32,
  marks: 32,
} as const;

const MEMBERS = CAMPAIGN_LIMITS.invited + 1;
const { tagChars, digestChars, marks } = CAMPAIGN_REPORTS;

/** `COUNT-DIGEST`: identifies the first batches of a log. */
const MARK = `\\d{1,9}-[0-9a-f]{${digestChars}}`;
const Mark = Type.String({ pattern: `^${MARK}$` });
const listOf = (item: string, most: number, description: string) =>
  Type.Optional(Type.String({ pattern: `^${item}(\\.${item}){0,${most - 1}}$`, description }));

export const SummaryQuerySchema = Type.Object({
  ...CAMPAIGN_OF_REPORTS,
  since: Type.Optional(Type.String({ maxLength: 64, description: "The `state` of the last response" })),
  have: listOf(`[0-9a-f]{${tagChars}}`, MEMBERS, "The tags of the caller's statuses, joined by dots"),
});
export type SummaryQuery = Static<typeof SummaryQuerySchema>;

const LogHeadSchema = Type.Object({ member: NodeIdSchema, run: Time, mark: Mark });
export type LogHead = Static<typeof LogHeadSchema>;

export const SummarySchema = Type.Object({
  ...CursorSchema.properties,
  /** Each is checked by itself, so that an invalid one does not hide the others. */
  statuses: Type.Array(Type.Unknown(), { maxItems: MEMBERS }),
  logs: Type.Array(LogHeadSchema, { maxItems: (REPORT_LIMITS.signers + 1) * REPORT_LIMITS.runs }),
  /** The version of the caller's own status that the responding archive has. */
  seen: Count,
});
export type Summary = Static<typeof SummarySchema>;

export const LogQuerySchema = Type.Object({
  ...CAMPAIGN_OF_REPORTS,
  member: NodeIdSchema,
  run: Time,
  marks: listOf(MARK, marks, "Marks of what the caller has, joined by dots"),
});
export type LogQuery = Static<typeof LogQuerySchema>;

export const LogPageSchema = Type.Object({
  batches: Type.Array(Type.Unknown(), { maxItems: CAMPAIGN_REPORTS.pageBatches }),
  /** Of the log up to the end of this page. */
  mark: Mark,
});
export type LogPage = Static<typeof LogPageSchema>;

export const countOf = (mark: string): number => Number.parseInt(mark, 10);
export const tagOf = ({ hash }: { readonly hash: string }): string => hash.slice(0, tagChars);
