/**
 * The trials of ordinary crawls. While a crawl's definition has `trial`, each run gets a trial of its own, and its schedule
 * waits. Keeping one of them removes `trial` from the definition.
 *
 * A crawl is *held* while it has a login, but neither a private collection nor `publish`. Its schedule goes on, and its runs
 * share one trial, which does not expire. Keeping that publishes only what it has.
 */
import { isDeepStrictEqual } from "node:util";
import type { Trial } from "../../../archive/trials/trial-list.ts";
import type { Trials } from "../../../archive/trials/trials.ts";
import type { CrawlSettings } from "../crawl-service.ts";
import { type CrawlRecord, withNewRun } from "./crawl-record.ts";

export type TrialStore = Pick<Trials, "get" | "list" | "open" | "discard">;

export const hasWaitingTrial = (trials: TrialStore, record: CrawlRecord | undefined): boolean =>
  trials.get(record?.trial?.id ?? "")?.state === "waiting";

/** A trial that a user has asked for stops the schedule, and is replaced by the next run. */
export const hasRequestedTrial = (trials: TrialStore, record: CrawlRecord | undefined): boolean =>
  hasWaitingTrial(trials, record) && trials.get(record?.trial?.id ?? "")?.isHeld !== true;

/** Notes whether the crawl may have stored pages when it was first held. @returns `record` itself if nothing changes */
export function withHold(record: CrawlRecord, isHeld: boolean): CrawlRecord {
  if (isHeld === (record.hold !== undefined)) return record;
  const hasPublished = record.round > 1 || (record.trial === undefined && (record.progress?.pages ?? 0) > 0);
  return { ...record, hold: isHeld ? { hasPublished } : undefined };
}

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
  const isHeld = isOnTrial !== true && record.hold !== undefined && !record.isOver;
  if ((isOnTrial === true || isHeld) && lacksTrial(record)) {
    const of = { kind: "crawl", key: name } as const;
    const { id } = await (isHeld ? heldTrial(trials, collection, of) : trials.open({ collection, of }, ""));
    const hasBegun = record.isOver || record.progress !== undefined;
    return { ...(hasBegun ? withNewRun(record, record.runKey, nowMs) : record), trial: { id } };
  }
  const isFutile = record.trial !== undefined && !record.isOver && !hasWaitingTrial(trials, record);
  return isFutile && !record.isStopped ? { ...record, isStopped: true } : record;
}

/** All runs of a held crawl share one trial. */
async function heldTrial(trials: TrialStore, collection: string, of: Trial["of"]): Promise<Trial> {
  const isShared = (one: Trial) => one.isHeld === true && one.state === "waiting" && isDeepStrictEqual(one.of, of);
  return trials.list(collection).find(isShared) ?? trials.open({ collection, of, isHeld: true }, "");
}

/** A trial that is still undecided goes into the trash when its crawl begins another run. */
export async function discardReplaced(trials: TrialStore, before: CrawlRecord | undefined, next: CrawlRecord) {
  const id = before?.trial?.id;
  if (id !== undefined && id !== next.trial?.id && hasRequestedTrial(trials, before)) await trials.discard(id, "");
}
