/** Errors of campaigns. Codes are log-stable: add, never rename. */
import { errorKind } from "../../../contract/coded-error.ts";
import type { ProblemCode } from "../../../web/responses/problem.ts";

const HTTP_PROBLEMS = {
  CAMPAIGN_UNKNOWN: "not-found",
  CAMPAIGN_NOT_OFFERED: "not-found",
  CAMPAIGN_INVALID: "bad-request",
  CAMPAIGN_EXISTS: "campaign-conflict",
  CAMPAIGN_REFUSED: "campaign-conflict",
  CAMPAIGN_CHANGED: "campaign-conflict",
  CAMPAIGN_UNAVAILABLE: "inviter-unavailable",
} as const satisfies Record<string, ProblemCode>;

export const CampaignError = errorKind(
  "CampaignError",
  {
    CAMPAIGN_UNKNOWN: ({ name }: { name: string }) => `this archive has no campaign "${name}"`,
    /** A crawl or a campaign has the name, or this archive takes part already. */
    CAMPAIGN_EXISTS: ({ name }: { name: string }) => `this archive already has the crawl or campaign "${name}"`,
    /** What a user entered is invalid, or exceeds a limit. */
    CAMPAIGN_INVALID: ({ reason }: { reason: string }) => reason,
    /** Its state, this archive's role or the owner of its entry does not allow the change. */
    CAMPAIGN_REFUSED: ({ reason }: { reason: string }) => reason,
    /** It is no longer what the user saw. */
    CAMPAIGN_CHANGED: ({ name }: { name: string }) =>
      `the seeds or the scope of "${name}" have changed meanwhile: review them again`,
    CAMPAIGN_NOT_OFFERED: ({ name }: { name: string }) =>
      `the peer has no campaign "${name}" for this archive: ask it for an invitation`,
    /** A peer did not respond, or its response is invalid. */
    CAMPAIGN_UNAVAILABLE: ({ reason }: { reason: string }) => `the campaign cannot be fetched: ${reason}`,
  },
  HTTP_PROBLEMS,
);
export type CampaignError = typeof CampaignError.prototype;

export const invalid = (reason: string) => new CampaignError("CAMPAIGN_INVALID", { reason });
