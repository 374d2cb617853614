/** Errors of campaigns. Codes are log-stable: add, never rename. */
import { type CodedErrorOf, errorKind } from "../../contract/coded-error.ts";
import type { ProblemCode } from "../../web/responses/problem.ts";

export interface CampaignErrorDetails {
  readonly CAMPAIGN_UNKNOWN: { readonly name: string };
  /** A crawl or a campaign has the name, or this archive takes part already. */
  readonly CAMPAIGN_EXISTS: { readonly name: string };
  /** What a user entered is invalid, or exceeds a limit. */
  readonly CAMPAIGN_INVALID: { readonly reason: string };
  /** Its state, this archive's role or the owner of its entry does not allow the change. */
  readonly CAMPAIGN_REFUSED: { readonly reason: string };
  /** It is no longer what the user saw. */
  readonly CAMPAIGN_CHANGED: { readonly name: string };
  readonly CAMPAIGN_NOT_OFFERED: { readonly name: string };
  /** A peer did not respond, or its response is invalid. */
  readonly CAMPAIGN_UNAVAILABLE: { readonly reason: string };
}

const HTTP_PROBLEMS: Readonly<Record<keyof CampaignErrorDetails, ProblemCode>> = {
  CAMPAIGN_UNKNOWN: "not-found",
  CAMPAIGN_NOT_OFFERED: "not-found",
  CAMPAIGN_INVALID: "bad-request",
  CAMPAIGN_EXISTS: "campaign-conflict",
  CAMPAIGN_REFUSED: "campaign-conflict",
  CAMPAIGN_CHANGED: "campaign-conflict",
  CAMPAIGN_UNAVAILABLE: "inviter-unavailable",
};

export const CampaignError = errorKind<CampaignErrorDetails>(
  "CampaignError",
  {
    CAMPAIGN_UNKNOWN: ({ name }) => `this archive has no campaign "${name}"`,
    CAMPAIGN_EXISTS: ({ name }) => `this archive already has the crawl or campaign "${name}"`,
    CAMPAIGN_INVALID: ({ reason }) => reason,
    CAMPAIGN_REFUSED: ({ reason }) => reason,
    CAMPAIGN_CHANGED: ({ name }) => `the seeds or the scope of "${name}" have changed meanwhile: review them again`,
    CAMPAIGN_NOT_OFFERED: ({ name }) => `the peer has no campaign "${name}" for this archive: ask it for an invitation`,
    CAMPAIGN_UNAVAILABLE: ({ reason }) => `the campaign cannot be fetched: ${reason}`,
  },
  HTTP_PROBLEMS,
);
export type CampaignError = CodedErrorOf<CampaignErrorDetails>;

export const invalid = (reason: string) => new CampaignError("CAMPAIGN_INVALID", { reason });
