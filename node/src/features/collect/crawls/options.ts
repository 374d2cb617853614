/** What the routes about crawls have in common: their options, the fields that several forms send, and refusals. */

import type { FastifyRequest } from "fastify";
import Type from "typebox";
import { CrawlError } from "../../../collect/crawl/errors.ts";
import type { SiteRuns } from "../../../collect/site-care/site-runs.ts";
import { OperationError } from "../../../operations/errors.ts";
import type { PerformServices } from "../../../web/requests/perform.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import type { CollectionOwner } from "../../curate/collection-settings/pages.ts";
import type { Services } from "../../services.ts";
import type { CampaignLists } from "../campaigns/listed.ts";
import type { CrawlNeeds } from "./operations.ts";
import { OF_CONTRIBUTORS } from "./permissions.ts";

export interface CrawlPagesOptions extends CrawlNeeds, Omit<PerformServices, "access" | "changes"> {
  readonly campaigns: CampaignLists;
  readonly siteRuns: Pick<SiteRuns, "active" | "sites">;
  readonly trials: Pick<Services["trials"], "get" | "shownIn">;
  /** Where the configuration is changed. */
  readonly owner: CollectionOwner;
}

export const CRAWLING = { ...OF_CONTRIBUTORS, runsOn: "primary" } as const;

/** @returns the reason, for showing a form again @throws other errors, and `bad-request` for a program */
export function crawlRefusal(error: unknown, { formToken }: FastifyRequest): string {
  const isRefusal =
    error instanceof CrawlError ||
    (error instanceof OperationError && (error.code === "BAD_PARAMETERS" || error.code === "LOCAL_ONLY"));
  if (!isRefusal) throw error;
  if (formToken === "") throw new HttpProblem("bad-request", error.message);
  return error.message;
}

export const ScheduleFields = {
  schedule: Type.Optional(Type.Enum(["none", "daily", "weekly", "monthly", "custom"])),
  cron: Type.Optional(Type.String({ maxLength: 128 })),
  timeZone: Type.Optional(Type.String({ maxLength: 64 })),
};

/** The non-empty lines of a text area. */
export function linesOf(text: string): readonly string[] {
  return text.split(/[\r\n]+/).flatMap((line) => line.trim() || []);
}
