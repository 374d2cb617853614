/** Rules for the offers, definitions, seeds and reports of campaigns. Some need a campaign to which the visitor is invited. */
import Value from "typebox/value";
import { definitionFlaw } from "../../node/src/protocol/campaign.ts";
import {
  CAMPAIGN_DEFINITIONS,
  CampaignOffersSchema,
  DefinitionResponseSchema,
  SeedsResponseSchema,
} from "../../node/src/protocol/campaign-messages.ts";
import { CAMPAIGN_REPORTS, LogPageSchema, SummarySchema } from "../../node/src/protocol/campaign-report-messages.ts";
import {
  batchFlaw,
  SignedBatchSchema,
  SignedStatusSchema,
  statusFlaw,
} from "../../node/src/protocol/campaign-report-signatures.ts";
import { isValidBlock, seedBlockHash } from "../../node/src/protocol/campaign-seeds.ts";
import { CAMPAIGNS_FEATURE } from "../../node/src/protocol/limits.ts";
import type { ScriptedResponse } from "../testkit/federation/scripted-peer.ts";
import { must, mustBeProblem, NotApplicable, type Rule, type Visit } from "./rule.ts";

const { offersPath, definitionPath, seedsPath, waitPath } = CAMPAIGN_DEFINITIONS;
const NO_HASH = "0".repeat(64);
const { summaryPath, logPath } = CAMPAIGN_REPORTS;
const NO_ID = "0".repeat(32);
const UNKNOWN = [
  `${definitionPath}?`,
  `${seedsPath}?block=${NO_HASH}&`,
  `${summaryPath}?id=${NO_ID}&`,
  `${logPath}?id=${NO_ID}&member=${NO_HASH}&run=0&`,
].map((path) => `${path}owner=${NO_HASH}&campaign=web`);

async function get(visit: Visit, path: string, isAuthenticated = true): Promise<ScriptedResponse> {
  const { features } = (await visit.session()).answer.record.record;
  if (!features.includes(CAMPAIGNS_FEATURE)) throw new NotApplicable("the node has no such feature");
  return (await visit.connect()).get(path, isAuthenticated ? await visit.authorization() : {});
}

async function offeredDefinition(visit: Visit) {
  const { body: listed } = await get(visit, offersPath);
  must(Value.Check(CampaignOffersSchema, listed), "the offers do not have the right shape");
  const [offer] = listed.offers;
  if (offer === undefined) throw new NotApplicable("the node invites the visitor to no campaign");
  const ref = { owner: (await visit.session()).answer.node_id, campaign: offer.campaign };
  const query = `owner=${ref.owner}&campaign=${ref.campaign}`;
  const { status, body } = await get(visit, `${definitionPath}?${query}`);
  must(Value.Check(DefinitionResponseSchema, body), `the definition is answered with ${status}, or malformed`);
  must(body.signed !== undefined, "the response has no definition");
  return { ref, query, signed: body.signed };
}

async function offeredReports(visit: Visit) {
  const offered = await offeredDefinition(visit);
  const query = `${offered.query}&id=${offered.signed.definition.id}`;
  const { status, body } = await get(visit, `${summaryPath}?${query}`);
  must(Value.Check(SummarySchema, body), `the reports are answered with ${status}, or malformed`);
  return { query, summary: body };
}

export const CAMPAIGN_RULES: readonly Rule[] = [
  {
    id: "campaigns-authenticated",
    says: "Offers, definitions, seeds and reports of campaigns are only for authenticated peers",
    check: async (visit) => {
      for (const path of [offersPath, ...UNKNOWN, `${waitPath}?state=x`, `${CAMPAIGN_REPORTS.waitPath}?state=x`])
        mustBeProblem(await get(visit, path, false), [401]);
    },
  },
  {
    id: "campaigns-unknown",
    says: "An unknown campaign has no definition, seeds or reports",
    check: async (visit) => {
      for (const path of UNKNOWN) mustBeProblem(await get(visit, path), [404]);
    },
  },
  {
    id: "campaigns-definition",
    says: "An offered campaign has a valid definition that names the caller, and seeds with the hashes that it lists",
    check: async (visit) => {
      const { ref, query, signed } = await offeredDefinition(visit);
      const flaw = definitionFlaw(signed, Date.now());
      must(flaw === undefined, `the definition is invalid: ${flaw}`);
      const { owner, campaign, invited, seeds } = signed.definition;
      must(owner === ref.owner && campaign === ref.campaign, "the definition is of another campaign");
      must(invited.map(({ node_id }) => node_id).includes(visit.peer.nodeId), "it does not name the caller");
      for (const hash of seeds.blocks.slice(0, 3)) {
        const { body } = await get(visit, `${seedsPath}?${query}&block=${hash}`);
        must(Value.Check(SeedsResponseSchema, body), "a block does not have the right shape");
        must(seedBlockHash(body.block) === hash && isValidBlock(body.block), "a block is invalid");
      }
    },
  },
  {
    id: "campaigns-unchanged",
    says: "A definition that the caller has is not sent again, and a wait with an outdated state ends",
    check: async (visit) => {
      const { query, signed } = await offeredDefinition(visit);
      const { version } = signed.definition;
      const { status, body } = await get(visit, `${definitionPath}?${query}&after=${version}`);
      must(Value.Check(DefinitionResponseSchema, body), `it is answered with ${status}, or malformed`);
      must(body.signed?.definition.version !== version, "the same definition is sent again");
      const { state } = (await get(visit, `${waitPath}?state=outdated`)).body;
      must(typeof state === "string" && state !== "outdated", "the wait does not return the present state");
    },
  },
  {
    id: "campaigns-statuses",
    says: "The statuses of an offered campaign are signed by their members, and a wait with an outdated state ends",
    check: async (visit) => {
      for (const signed of (await offeredReports(visit)).summary.statuses) {
        must(Value.Check(SignedStatusSchema, signed), "a status does not have the right shape");
        const flaw = statusFlaw(signed, Date.now());
        must(flaw === undefined, `a status is invalid: ${flaw}`);
      }
      const { state } = (await get(visit, `${CAMPAIGN_REPORTS.waitPath}?state=outdated`)).body;
      must(typeof state === "string" && state !== "outdated", "the wait does not return the present state");
    },
  },
  {
    id: "campaigns-log",
    says: "A listed log has batches that its member has signed, and those up to a mark are not sent again",
    check: async (visit) => {
      const { query, summary } = await offeredReports(visit);
      const [head] = summary.logs;
      if (head === undefined) throw new NotApplicable("the campaign has no results");
      const page = async (marks: string) => {
        const { body } = await get(visit, `${logPath}?${query}&member=${head.member}&run=${head.run}${marks}`);
        must(Value.Check(LogPageSchema, body), "a page does not have the right shape");
        return body;
      };
      const { batches, mark } = await page("");
      must(batches.length > 0, "the log is empty");
      for (const signed of batches) {
        must(Value.Check(SignedBatchSchema, signed), "a batch does not have the right shape");
        must(signed.report.member === head.member && signed.report.run === head.run, "a batch is of another log");
        must(batchFlaw(signed, Date.now()) === undefined, "a batch is invalid");
      }
      const [next] = (await page(`&marks=${mark}`)).batches;
      must(JSON.stringify(next) !== JSON.stringify(batches[0]), "the same batch is sent again");
    },
  },
];
