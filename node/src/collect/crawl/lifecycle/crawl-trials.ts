/**
 * The trials of ordinary crawls. While a crawl's definition has `trial`, each run gets a trial of its own, and its schedule
 * waits. Keeping one of them removes `trial` from the definition.
 */
import type { Trials } from "../../../archive/trials/trials.ts";
import type { CrawlSettings } from "../crawl-service.ts";
import { type CrawlRecord, withNewRun } from "./crawl-record.ts";

export type TrialStore = Pick<Trials, "get" | "open" | "discard">;

export const hasWaitingTrial = (trials: TrialStore, record: CrawlRecord | undefined): boolean =>
  trials.get(record?.trial?.id ?? "")?.state === "waiting";

/** Whether the run has no trial, or only one from which the crawl has been released. */
export const lacksTrial = ({ trial }: CrawlRecord): boolean => trial === undefined || trial.isKept === true;

/** Whether the trial of the last run has been kept, and the crawl has not been released from it yet. */
export const isJustKept = (trials: TrialStore, { trial }: CrawlRecord): boolean =>
  trial !== undefined && trial.isKept !== true && trials.get(trial.id)?.state === "kept";

/**
 * Opens a trial for a run that needs one, and stops a run whose trial was discarded.
 *
 * @returns `record` itself if nothing changes
 */
export async function withTrial(
  trials: TrialStore,
  { name, collection, trial: isOnTrial }: CrawlSettings,
  record: CrawlRecord,
  nowMs: number,
): Promise<CrawlRecord> {
  if (isOnTrial === true && lacksTrial(record)) {
    const { id } = await trials.open({ collection, of: { kind: "crawl", key: name } }, "");
    const hasBegun = record.isOver || record.progress !== undefined;
    return { ...(hasBegun ? withNewRun(record, record.runKey, nowMs) : record), trial: { id } };
  }
  const isFutile = record.trial !== undefined && !record.isOver && !hasWaitingTrial(trials, record);
  return isFutile && !record.isStopped ? { ...record, isStopped: true } : record;
}

/** A trial that is still undecided goes into the trash when its crawl begins another run. */
export async function discardReplaced(trials: TrialStore, before: CrawlRecord | undefined, next: CrawlRecord) {
  const id = before?.trial?.id;
  if (id !== undefined && id !== next.trial?.id && hasWaitingTrial(trials, before)) await trials.discard(id, "");
}
