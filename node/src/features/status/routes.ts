/** `/state`: the status of the archive, and everything that needs action. */

import type { FastifyPluginAsync } from "fastify";
import type { ArchiveServices } from "../../archive/archive.ts";
import { hasInvalidDate } from "../../contract/address-in-time.ts";
import { failedCrawls } from "../../contract/crawl-requests.ts";
import type { IdentityExports } from "../../federation/identity/identity-exports.ts";
import { ADMINISTRATION } from "../../web/requests/declarations.ts";
import { pageRoute } from "../../web/requests/page-routes.ts";
import { requestSignal } from "../../web/requests/request-signal.ts";
import { sendPage } from "../../web/responses/send-page.ts";
import { allListed, type CampaignLists } from "../campaigns/listed.ts";
import type { CollectionOwner } from "../collection-settings/pages.ts";
import type { CopyService } from "../copies/service.ts";
import type { CrawlPagesOptions } from "../crawls/routes.ts";
import type { WithdrawalRequestPagesOptions } from "../withdrawal-requests/routes.ts";
import type { ArchiveState, DamagedFile, FederationState, StatePage } from "./archive-state.ts";
import { STATE_TEXTS } from "./archive-state.ts";
import { statePage } from "./pages.ts";

export interface StatePageOptions extends Pick<WithdrawalRequestPagesOptions, "withdrawalRequests"> {
  readonly services: Pick<ArchiveServices, "blobs" | "settings" | "collectionList" | "withdrawnPages">;
  readonly crawls: CrawlPagesOptions["crawls"];
  readonly campaigns: CampaignLists;
  readonly copies: Pick<CopyService, "summaries">;
  readonly owner: CollectionOwner;
  readonly identityExports: Pick<IdentityExports, "state">;
  readonly archiveState: () => Promise<ArchiveState>;
}

const SHOWN_DAMAGED_FILES = 20;

export const statePageRoutes: FastifyPluginAsync<StatePageOptions> = async (app, options) => {
  app.get(
    "/state",
    pageRoute({ ...ADMINISTRATION, card: { texts: STATE_TEXTS, section: "monitoring" } }),
    async (request, reply) => {
      const page = await readState(options, requestSignal(request));
      return sendPage(reply, (language) => statePage(page, language));
    },
  );
};

export async function readFederationState({
  archiveState,
  copies,
  owner,
  services,
}: StatePageOptions): Promise<FederationState> {
  const collections = services.collectionList.all().map(({ name }) => name);
  return { ...(await archiveState()), owner, collections, copySummaries: copies.summaries() };
}

export async function readState(options: StatePageOptions, signal: AbortSignal): Promise<StatePage> {
  const { crawls, withdrawalRequests } = options;
  const state = await readFederationState(options);
  const [allCrawls, sessions] = await Promise.all([crawls.all(), crawls.sessions.list()]);
  const damaged = state.damaged.slice(0, SHOWN_DAMAGED_FILES);
  return {
    ...state,
    damagedFiles: await Promise.all(damaged.map((hash) => locate(hash, options, signal))),
    undecidedRequests: withdrawalRequests.received.all().filter((request) => request.state === "received").length,
    campaigns: await allListed(options.campaigns, "ofOtherPages"),
    failedCrawls: failedCrawls(allCrawls).map(({ name }) => name),
    unusableSessions: sessions.filter(({ condition }) => condition !== "usable").map(({ name }) => name),
    misdatedWithdrawals: options.services.collectionList
      .all()
      .flatMap(({ name }) => options.services.withdrawnPages.of(name).filter(hasInvalidDate)),
    settingProblems: options.services.settings.problems(),
    identityExport: options.identityExports.state(),
    nowMs: Date.now(),
  };
}

async function locate(hash: string, { services }: StatePageOptions, signal: AbortSignal): Promise<DamagedFile> {
  const collections: string[] = [];
  let filename: string | undefined;
  let isMissing = false;
  for (const { name } of services.collectionList.all()) {
    const file = await services.blobs.blob(name, hash, signal);
    if (file === undefined) continue;
    collections.push(name);
    filename ??= file.filename;
    isMissing = file.fault === "missing";
  }
  return { hash, filename, isMissing, collections };
}
