/** The requests for the reports of campaigns. */
import { pathOf, type Query } from "../../../federation/mirrors/records/record-calls.ts";
import type { PeerCalls } from "../../../federation/peers/peer-calls.ts";
import { lazyValidator } from "../../../platform/lazy-validator.ts";
import {
  CAMPAIGN_REPORTS,
  type LogPage,
  LogPageSchema,
  type LogQuery,
  type Summary,
  type SummaryQuery,
  SummarySchema,
} from "../../../protocol/campaign-report-messages.ts";
import { StateSchema } from "../../../protocol/collection-messages.ts";
import { CampaignError } from "../errors.ts";

/** All resolve to `undefined` if the peer has no such campaign for this archive, and throw `PeerError` or `CampaignError`. */
export interface ReportCalls {
  readonly summary: (peer: string, query: SummaryQuery, signal: AbortSignal) => Promise<Summary | undefined>;
  readonly page: (peer: string, query: LogQuery, signal: AbortSignal) => Promise<LogPage | undefined>;
  /** Waits until the peer's state differs from this one, or for some seconds. */
  readonly nextState: (peer: string, state: string, signal: AbortSignal) => Promise<string | undefined>;
}

const CALL_MS = 45_000;
const { summaryPath, logPath, waitPath, summaryBytes, pageBytes } = CAMPAIGN_REPORTS;
const SUMMARY = { path: summaryPath, maxBytes: summaryBytes, isValid: lazyValidator(SummarySchema) };
const PAGE = { path: logPath, maxBytes: 4 * pageBytes, isValid: lazyValidator(LogPageSchema) };
const WAIT = { path: waitPath, maxBytes: 1_024, isValid: lazyValidator(StateSchema) };

interface Route<Body> {
  readonly path: string;
  readonly maxBytes: number;
  readonly isValid: (body: unknown) => body is Body;
}

export function reportCalls(links: Pick<PeerCalls, "json">): ReportCalls {
  const caller =
    <Body>({ path, maxBytes, isValid }: Route<Body>) =>
    async (peer: string, query: Query, signal: AbortSignal): Promise<Body | undefined> => {
      const limits = { maxBytes, signal: AbortSignal.any([signal, AbortSignal.timeout(CALL_MS)]) };
      const { status, body } = await links.json(peer, { method: "GET", path: pathOf(path, query) }, limits);
      if (status === 404 || status === 501) return undefined;
      if (status === 200 && isValid(body)) return body;
      const reason = status === 200 ? "its reports have the wrong shape" : `the peer responded with status ${status}`;
      throw new CampaignError("CAMPAIGN_UNAVAILABLE", { reason });
    };
  return {
    summary: caller(SUMMARY),
    page: caller(PAGE),
    nextState: async (peer, state, signal) => (await caller(WAIT)(peer, { state }, signal))?.state,
  };
}
