/** The requests for the reports of campaigns. */
import { documentCalls, routeOf } from "../../../../federation/documents/document-calls.ts";
import type { PeerCalls } from "../../../../federation/peers/peer-calls.ts";
import {
  CAMPAIGN_REPORTS,
  type LogPage,
  LogPageSchema,
  type LogQuery,
  type Summary,
  type SummaryQuery,
  SummarySchema,
} from "../../../../protocol/campaign-report-messages.ts";
import { CampaignError } from "../errors.ts";

/** All resolve to `undefined` if the peer has no such campaign for this archive, and throw `PeerError` or `CampaignError`. */
export interface ReportCalls {
  readonly summary: (peer: string, query: SummaryQuery, signal: AbortSignal) => Promise<Summary | undefined>;
  readonly page: (peer: string, query: LogQuery, signal: AbortSignal) => Promise<LogPage | undefined>;
}

const { summaryPath, logPath, summaryBytes, pageBytes } = CAMPAIGN_REPORTS;
const SUMMARY = routeOf(summaryPath, SummarySchema, summaryBytes);
const PAGE = routeOf(logPath, LogPageSchema, 4 * pageBytes);

export function reportCalls(links: Pick<PeerCalls, "json">): ReportCalls {
  const get = documentCalls(links, (reason) => new CampaignError("CAMPAIGN_UNAVAILABLE", { reason }));
  return {
    summary: (peer, query, signal) => get(peer, SUMMARY, query, signal),
    page: (peer, query, signal) => get(peer, PAGE, query, signal),
  };
}
