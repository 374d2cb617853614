/** Finds the captures that the runs of a site have made, as far as the user may see them. */

import type { FastifyRequest } from "fastify";
import type { ViewReader } from "../../../../archive/reader.ts";
import type { ListedCapture } from "../../../../archive/services/raw-capture-service.ts";
import { failedAddresses } from "../../../../collect/site-care/failed-addresses.ts";
import { siteCrawlName } from "../../../../collect/site-care/site-crawl.ts";
import { type SiteRecord, startUrlOf } from "../../../../contract/collections/site-record.ts";
import { isRedirect } from "../../../../model/captures/is-redirect.ts";
import { timestampOf } from "../../../../model/captures/timestamp.ts";
import { findingOf, type SiteRun } from "../../../../model/sites/site-history.ts";
import type { SiteStatus } from "../../../../model/sites/site-status.ts";
import { requestSignal } from "../../../../web/requests/request-signal.ts";
import { comparePath } from "../../../../web/ui/paths.ts";
import type { TrialView } from "../../trials/schemas.ts";
import type { FeatureNeeds } from "../needs.ts";
import type { ShownRun } from "./run-items.ts";

const MAX_REDIRECTS = 10;
/** Redirects to another scheme or to `www` have the same key as their target, so one run can have several captures of an address. */
const CAPTURES_IN_RUN = 20;

type Period = Pick<SiteRun, "begunMs" | "endedMs">;

/** The run's capture of an address: a page rather than a redirect, and otherwise the last redirect. */
async function captureIn(view: ViewReader, url: string, { begunMs, endedMs }: Period, signal: AbortSignal) {
  const [from, to] = [timestampOf(new Date(begunMs)), timestampOf(new Date(endedMs))];
  const captures = await view.listLocal(url, { from, limit: CAPTURES_IN_RUN }, signal);
  const own = captures.filter(({ timestamp }) => timestamp <= to);
  return own.find((capture) => !isRedirect(capture)) ?? own.at(-1);
}

const targetOf = (capture: ListedCapture): string | undefined =>
  isRedirect(capture) && capture.redirect ? URL.parse(capture.redirect, capture.url)?.href : undefined;

export async function shownRuns(
  { readerFor, callerOf }: FeatureNeeds,
  request: FastifyRequest,
  record: SiteRecord,
  status: SiteStatus | undefined,
  trial: TrialView | undefined,
): Promise<readonly ShownRun[]> {
  const shown: ShownRun[] = [];
  const signal = requestSignal(request);
  const runs: readonly Omit<ShownRun, "crawl" | "failed" | "captured">[] = status?.recentRuns ?? [];
  const tried = trial?.stage === "ready" && trial.run && { ...findingOf(trial.run), run: trial.run, trialId: trial.id };
  for (const judged of tried ? [tried, ...runs] : runs) {
    const view = readerFor(callerOf(request)).view(judged.trialId ?? record.collection);
    const capture = await captureIn(view, startUrlOf(record), judged.run, signal);
    const failed = await failedAddresses(view, record, judged.run, signal);
    shown.push({ ...judged, crawl: siteCrawlName(record), failed, captured: capture?.timestamp });
  }
  return shown;
}

/**
 * The path of the comparison of a site's last good and latest capture. If the start page redirected in the good run, the
 * comparison is of the last address on that way which the latest run has captured too.
 *
 * @returns `undefined` if the runs have no page in common that the user may see
 */
export async function comparisonOf(
  { readerFor, callerOf, siteHistories }: FeatureNeeds,
  request: FastifyRequest,
  record: SiteRecord,
): Promise<string | undefined> {
  const {
    lastGood,
    runs: [latest],
  } = siteHistories.of(record);
  if (lastGood === undefined || latest === undefined || lastGood.begunMs === latest.begunMs) return undefined;
  const [view, signal] = [readerFor(callerOf(request)).view(record.collection), requestSignal(request)];
  let path: string | undefined;
  let url: string | undefined = startUrlOf(record);
  for (let step = 0; url !== undefined && step < MAX_REDIRECTS; step += 1) {
    const before: ListedCapture | undefined = await captureIn(view, url, lastGood, signal);
    if (before === undefined) break;
    const after = await captureIn(view, url, latest, signal);
    if (after !== undefined && !(isRedirect(before) && isRedirect(after)))
      path = comparePath(record.collection, url, before.timestamp, after.timestamp);
    url = targetOf(before);
  }
  return path;
}
