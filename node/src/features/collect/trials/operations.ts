/** The operations that start, list, keep and discard trials. */
import Type, { type Static } from "typebox";
import { requireRole } from "../../../archive/access.ts";
import type { ChangeAction } from "../../../archive/edits/audit-log.ts";
import { StorageError } from "../../../archive/storage/errors.ts";
import { TrialError } from "../../../archive/trials/errors.ts";
import { CrawlError } from "../../../collect/crawl/errors.ts";
import { addressOfSite, parseSite } from "../../../contract/collections/site-address.ts";
import { needsAdministrator, type SiteRecord } from "../../../contract/collections/site-record.ts";
import { type Call, contributorOf, operationsWith } from "../../../operations/operation.ts";
import { TypedName } from "../../curate/collection-settings/schemas.ts";
import { changeableCrawl } from "../crawls/permissions.ts";
import type { FeatureNeeds } from "./needs.ts";
import { type Outcome, OutcomeSchema, SelectionSchema, type TrialView, TrialViewSchema } from "./schemas.ts";
import { trialsIn } from "./views.ts";

const operation = operationsWith<FeatureNeeds>();

const PATH = "/api/v1/collections/:collection/trials";
const ON_MANY = {
  input: SelectionSchema,
  output: OutcomeSchema,
  ...contributorOf("collection"),
  maxInputBytes: 8 * 1024 ** 2,
  timeoutMs: 600_000,
  audit: "by-service",
} as const;

type Selection = Static<typeof SelectionSchema>;

function siteNamed({ siteRecords }: FeatureNeeds, collection: string, name: string): SiteRecord | undefined {
  const { site } = parseSite(name);
  return site && siteRecords.get(collection, site);
}

/** The reason for a refusal that concerns only one site, crawl or trial. @throws any other error */
function problemOf(error: unknown): string {
  const isFull = error instanceof StorageError && error.code === "QUOTA_REACHED";
  if (isFull || error instanceof TrialError || error instanceof CrawlError) return error.message;
  throw error;
}

async function log({ changes }: FeatureNeeds, action: ChangeAction, collection: string, done: string[], call: Call) {
  const [first, ...more] = done;
  if (first === undefined) return;
  const subject = more.length === 0 ? first : `${first} (+${more.length})`;
  await changes.record(call.author, { action, collection, subject });
}

/** The undecided trials that have these names, and a refusal for each other name. */
async function selected(needs: FeatureNeeds, collection: string, names: readonly string[]) {
  // The name of a site or crawl means its latest trial, which comes first in the list.
  const all = (await trialsIn(needs, collection)).filter(({ stage }) => stage !== "discarded").toReversed();
  const byName = new Map(all.flatMap((one) => [[one.name, one] as const, [one.id ?? one.name, one] as const]));
  const find = (name: string) => {
    const { site } = parseSite(name);
    return byName.get(name) ?? (site && byName.get(addressOfSite(site)));
  };
  const problem = "it has no trial that waits for a decision";
  return {
    trials: new Set(names.flatMap((name) => find(name) ?? [])),
    refused: names.flatMap((name) => (find(name) === undefined ? { name, problem } : [])),
  };
}

/** @param decide - returns the reason if it refuses a trial */
async function decideEach(
  needs: FeatureNeeds,
  { collection, names }: Selection,
  call: Call,
  action: ChangeAction,
  decide: (trial: TrialView) => Promise<string | undefined>,
): Promise<Outcome> {
  const { trials, refused } = await selected(needs, collection, names);
  const outcome: Outcome = { done: [], refused };
  try {
    for (const trial of trials) {
      const problem = await decide(trial).catch(problemOf);
      if (problem === undefined) outcome.done.push(trial.name);
      else outcome.refused.push({ name: trial.name, problem });
      if (trial.kind === "crawl") await needs.crawls.settleTrial(trial.name);
    }
  } finally {
    await log(needs, action, collection, outcome.done, call);
  }
  await needs.siteRuns.trials.settle(collection);
  return outcome;
}

async function repeatCrawl(needs: FeatureNeeds, collection: string, id: string, call: Call) {
  const crawl = await needs.crawls.status(id);
  if (crawl?.collection !== collection || crawl.owner !== "user") return "the collection has no such site or crawl";
  await changeableCrawl(needs, id, "try", call.caller, call.isLocal);
  await needs.crawls.change(id, { action: "try" }, call.author);
  return undefined;
}

export const TRIAL_OPERATIONS = {
  "trial-list": operation.readOnly({
    summary: "The trials of a collection that are not decided, with what they have found",
    input: Type.Object({ collection: TypedName }),
    output: Type.Object({ trials: Type.Array(TrialViewSchema) }),
    ...contributorOf("collection"),
    run: async (needs, { collection }) => ({ trials: [...(await trialsIn(needs, collection))] }),
    http: `GET ${PATH}`,
  }),
  "trial-start": operation({
    ...ON_MANY,
    summary: "Start trials of listed sites and of crawls",
    description: "An earlier trial that is not decided goes into the trash. A crawl's schedule waits until Keep.",
    run: async (needs, { collection, names: typed }, call): Promise<Outcome> => {
      if (!needs.siteRuns.crawlsInto(collection)) throw new CrawlError("COLLECTION_UNKNOWN", { collection });
      const keys = new Map(needs.trials.list(collection).map(({ id, of }) => [id, of.key]));
      const names = [...new Set(typed.map((name) => keys.get(name) ?? name))];
      const found = names.map((name) => ({ name, site: siteNamed(needs, collection, name) }));
      const sites = [...new Map(found.flatMap(({ site }) => (site ? [[site.address, site] as const] : []))).values()];
      if (sites.some(needsAdministrator)) requireRole(call.caller, "administrator");
      await needs.siteRuns.trials.request(sites, call.author);
      const outcome: Outcome = { done: sites.map(({ address }) => address), refused: [] };
      try {
        for (const { name } of found.filter(({ site }) => site === undefined)) {
          const problem = await repeatCrawl(needs, collection, name, call).catch(problemOf);
          if (problem === undefined) outcome.done.push(name);
          else outcome.refused.push({ name, problem });
        }
      } finally {
        await log(needs, "start-trial", collection, outcome.done, call);
      }
      return outcome;
    },
    http: `POST ${PATH}/start`,
  }),
  "trial-keep": operation({
    ...ON_MANY,
    summary: "Add the captures of trials to their collection",
    description: "Nothing is crawled again. New sites are published, and they and crawls follow their schedules.",
    run: (needs, selection, call) =>
      decideEach(needs, selection, call, "keep-trial", async ({ id, stage, kind, name }) => {
        if (id === undefined || stage !== "ready") return "its trial has not ended yet";
        using _held = kind === "crawl" ? await needs.crawls.holdForKeep(name, id) : undefined;
        await needs.trials.keep(id, call.author, call.signal);
        return undefined;
      }),
    http: `POST ${PATH}/keep`,
  }),
  "trial-discard": operation({
    ...ON_MANY,
    summary: "Put the captures of trials into the trash",
    description: "A trial that still runs is ended. New sites and crawls stay on trial, and are not crawled.",
    run: (needs, selection, call) =>
      decideEach(needs, selection, call, "discard-trial", async ({ id, collection, name }) => {
        const site = siteNamed(needs, collection, name);
        if (id !== undefined) await needs.trials.discard(id, call.author);
        else if (site !== undefined) await needs.siteRuns.trials.cancel([site], call.author);
        return undefined;
      }),
    http: `POST ${PATH}/discard`,
  }),
};
