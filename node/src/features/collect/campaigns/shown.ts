/** Gathers what several routes about campaigns show. */

import type { FastifyReply, FastifyRequest } from "fastify";
import { hasRole } from "../../../archive/caller.ts";
import type { CampaignSiteQuery } from "../../../model/crawls/campaign-view.ts";
import type { CampaignStatus } from "../../../protocol/campaign-status.ts";
import { csvStart } from "../../../web/responses/csv.ts";
import { sendText } from "../../../web/responses/stream-reply.ts";
import type { Download } from "../../downloads.ts";
import { asCsvDownload } from "../crawls/results-routes.ts";
import type { ListedSeed } from "./campaign-service.ts";
import type { CampaignConsole } from "./console/campaign-console.ts";
import { sitesCsv } from "./downloads.ts";
import { CampaignError } from "./errors.ts";
import type { CampaignForm } from "./forms.ts";
import type { FeatureNeeds } from "./needs.ts";

const SHOWN_SEEDS = 20;

export async function formOf(
  { callerOf, crawls, federation }: FeatureNeeds,
  request: FastifyRequest,
): Promise<Omit<CampaignForm, "values">> {
  const caller = callerOf(request);
  const isAdministrator = hasRole(caller, "administrator");
  const sessions = hasRole(caller, "contributor") ? await crawls.sessions.list() : [];
  const trusted = isAdministrator ? federation.peers.list().filter(({ admission }) => admission === "approved") : [];
  return {
    isAdministrator,
    formToken: request.formToken,
    groups: isAdministrator ? federation.settings.groups.map(({ key }) => key) : [],
    sessions: sessions.map(({ name }) => name),
    peers: trusted.map(({ node_id }) => [node_id, federation.names.of(node_id)] as const),
  };
}

/** @returns the reason, for showing a form again @throws other errors, and every error for a program */
export function reasonOf(error: unknown, { formToken }: FastifyRequest): string {
  if (formToken === "" || !(error instanceof CampaignError)) throw error;
  return error.message;
}

export async function firstSeeds(pages: AsyncIterable<readonly ListedSeed[]>): Promise<readonly ListedSeed[]> {
  const seeds: ListedSeed[] = [];
  for await (const page of pages) {
    seeds.push(...page.slice(0, SHOWN_SEEDS - seeds.length));
    if (seeds.length === SHOWN_SEEDS) break;
  }
  return seeds;
}

export function sendSeeds(reply: FastifyReply, { fileName, parts }: Download) {
  const headers = { "content-disposition": `attachment; filename="${fileName}"`, "cache-control": "no-store" };
  return sendText(reply, parts, () => void reply.type("text/plain; charset=utf-8").headers(headers));
}

export function sendSitesCsv(
  reply: FastifyReply,
  campaigns: CampaignConsole,
  status: CampaignStatus,
  filter: Omit<CampaignSiteQuery, "limit" | "after">,
) {
  // A run that begins meanwhile must not continue the list.
  const run = filter.run ?? status.progress?.run;
  const lines = sitesCsv(
    (page) => campaigns.sites(status.name, { ...filter, run, ...page }),
    status,
    csvStart(reply.request.headers),
  );
  return sendText(reply, lines, () => void asCsvDownload(reply, `${status.name}-sites`));
}
