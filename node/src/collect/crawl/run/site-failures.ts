import { messageOf } from "../../../contract/coded-error.ts";
import { fieldOf } from "../../../model/captures/header-field.ts";
import { requestedWaitMs } from "../../../model/crawls/retry-after.ts";
import { PeerError, siteAdvice } from "../../../platform/outgoing/errors.ts";
import { CrawlError } from "../errors.ts";
import type { FetchedPage } from "../fetch/fetched-page.ts";
import { isGatewayError, isTemporaryError } from "../fetch/temporary-errors.ts";
import type { ProblemFacts } from "../frontier/problem-facts.ts";
import { MAX_ATTEMPTS, type QueuedTarget, type Target } from "../frontier/targets.ts";
import { unread } from "../report/omissions.ts";

export interface Failure {
  readonly detail: string;
  readonly facts: ProblemFacts;
  readonly isRefused: boolean;
  readonly isOfGateway: boolean;
  readonly retryAfterMs: number;
}

export function failureOf(error: unknown): Failure {
  const response = error instanceof CrawlError && error.code === "SITE_BUSY" ? error.details : undefined;
  return {
    ...(response === undefined ? describe(error) : { detail: messageOf(error), facts: { status: response.status } }),
    isRefused: error instanceof PeerError && error.code === "ADDRESS_FORBIDDEN",
    isOfGateway: response !== undefined && isGatewayError(response.status),
    retryAfterMs: response?.retryAfterMs ?? 0,
  };
}

/** The text of a failed request begins with the code of its cause. The report names the URL. */
function describe(error: unknown): Pick<Failure, "detail" | "facts"> {
  const failed = (connection: string, text: string) => ({ detail: `${connection}: ${text}`, facts: { connection } });
  if (!(error instanceof PeerError)) return { detail: messageOf(error), facts: {} };
  if (error.code === "ADDRESS_FORBIDDEN") return failed("address-filtered", error.details.reason);
  if (error.code !== "UNREACHABLE" || error.details.siteCause === undefined)
    return { detail: error.message, facts: {} };
  const { siteCause, reason } = error.details;
  return failed(siteCause, `${reason}; ${siteAdvice(siteCause)}`);
}

export const missingList = ({ isListed }: Target) => unread("list-unread", isListed === true);

export const isLastAttempt = ({ attempts }: QueuedTarget): boolean => attempts + 1 >= MAX_ATTEMPTS;

export const isBusy = ({ status }: FetchedPage): boolean => isTemporaryError(status);

export function busy(page: FetchedPage): CrawlError {
  const retryAfterMs = requestedWaitMs(fieldOf(page.headers, "retry-after"), page.date.getTime()) ?? 0;
  return new CrawlError("SITE_BUSY", { url: page.url, status: page.status, retryAfterMs });
}
