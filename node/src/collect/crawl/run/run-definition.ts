/** The settings that identify a run. A run cannot continue with other values. Pure. */

import { hash } from "node:crypto";
import { CAPTURE_DECLARATIONS, CAPTURE_OPTIONS, captureOptionsOf } from "../../../contract/settings/capture-options.ts";
import type { CrawlTask, FinishedCrawlFile } from "./crawl-calls.ts";

/** Longer lists of seeds are represented by their digest. */
const LONG_LIST = 1_000;

const DEFINING = CAPTURE_OPTIONS.filter((name) => CAPTURE_DECLARATIONS[name].definesRun);

type RunSettings = Omit<CrawlTask, "campaign">;

/** The collection that gets the run's files. The definition never names a trial's parent, to which a release would add them. */
export const targetOf = ({ collection, trialId }: RunSettings): string => trialId ?? collection;

/** Stored in the database of the crawl, so the text must stay the same as in released versions. */
export function runDefinition(task: RunSettings): string {
  const { seedsDigest: seedsFile, scope, depth, share, browser, session } = task;
  const collection = targetOf(task);
  const seeds = task.seeds.length > LONG_LIST ? hash("sha256", task.seeds.join("\n")) : task.seeds;
  const round = task.round === 0 ? undefined : task.round;
  // `depth` keeps its position, and later options follow the round.
  const options = captureOptionsOf(task, DEFINING);
  return JSON.stringify({ collection, seeds, seedsFile, scope, depth, share, browser, session, round, ...options });
}

/** Seeds and scope may change during the run of a campaign. */
export function definitionOf(task: CrawlTask): string {
  const { collection, campaign } = task;
  return campaign === undefined ? runDefinition(task) : JSON.stringify({ collection, campaign });
}

type RunTarget = Pick<CrawlTask, "collection" | "campaign">;

export function readRunDefinition(definition: string): RunTarget {
  return JSON.parse(definition) as RunTarget;
}

/** How the archive stores the files of the run with this definition. */
export function destinationOf(crawl: string, definition: string): Pick<FinishedCrawlFile, "collection" | "origin"> {
  const { collection, campaign } = readRunDefinition(definition);
  return {
    collection,
    origin: { kind: "crawl", crawl: campaign?.name ?? crawl, ...(campaign && { campaign: campaign.id }) },
  };
}

/** A short form of the definition, without the round. */
export function runKeyOf(task: RunSettings): string {
  return hash("sha256", runDefinition({ ...task, round: 0 }), "base64url");
}
