/** Lists the captures of a page for comparing their texts. */

import type { FastifyRequest } from "fastify";
import type { ViewReader } from "../../../archive/reader.ts";
import type { TextHistory } from "../../../archive/services/capture-text-service.ts";
import type { ListedCapture } from "../../../archive/services/raw-capture-service.ts";
import { isRedirect } from "../../../model/captures/is-redirect.ts";
import { withScheme } from "../../../web/requests/archived-url.ts";
import { deadlineSignal } from "../../../web/requests/request-signal.ts";
import { requestedView } from "../../../web/requests/requested-view.ts";
import { HttpProblem } from "../../../web/responses/problem.ts";
import type { ConsoleRoutesOptions } from "../../services.ts";

/** The size limit of the lists that peers send. */
const PART = 10_000;
const MAX_PARTS = 10;
/** Captures that are kept of the part before, as the predecessors of the first ones. */
const OVERLAP = 100;
export const LATEST = "99991231235959";

export interface PageQuery {
  readonly collection: string;
  readonly url: string;
  /** 14 digits. Of a very long history, the part around this time is read. */
  readonly around: string;
  /** For reading texts. */
  readonly budgetMs: number;
}

export interface PageCaptures {
  readonly view: ViewReader;
  /** As recorded. */
  readonly url: string;
  readonly history: TextHistory;
  /** Oldest first, one for each second in which the history has no capture. */
  readonly redirects: readonly ListedCapture[];
  /** There are more captures than were listed. */
  readonly isCut: boolean;
  /** Time of the first capture after those that were listed. */
  readonly later: string | undefined;
  readonly signal: AbortSignal;
}

/** @throws {HttpProblem} `capture-unknown` if the view has no captures other than redirects */
export async function pageCaptures(
  request: FastifyRequest,
  { collection, url, around, budgetMs }: PageQuery,
  options: ConsoleRoutesOptions,
): Promise<PageCaptures> {
  const view = requestedView(request, collection, options);
  const signal = deadlineSignal(request, options.deadlineMs);
  const list = (from?: string) => view.listAll(withScheme(url), { from, limit: PART }, signal);
  let found = await list();
  let earlier: readonly ListedCapture[] = [];
  for (let part = 1; part < MAX_PARTS && found.next !== undefined && found.next <= around; part += 1) {
    earlier = found.captures.slice(-OVERLAP);
    found = await list(found.next);
  }
  const history = view.history([...earlier, ...found.captures], budgetMs, signal);
  const latest = history.captures.at(-1);
  if (latest === undefined) throw new HttpProblem("capture-unknown", "this URL has no captures to compare");
  const isCut = found.next !== undefined || earlier.length > 0;
  const redirects = new Map(found.captures.filter(isRedirect).map((capture) => [capture.timestamp, capture]));
  for (const { timestamp } of history.captures) redirects.delete(timestamp);
  return {
    view,
    url: latest.url,
    history,
    redirects: [...redirects.values()],
    isCut,
    later: found.next,
    signal,
  };
}

/** The position of the capture with exactly this time. @throws {HttpProblem} `capture-unknown` */
export function positionOf({ captures }: TextHistory, timestamp: string): number {
  const at = captures.findIndex((capture) => capture.timestamp === timestamp);
  if (at < 0) throw new HttpProblem("capture-unknown", `this URL has no capture at ${timestamp} that can be compared`);
  return at;
}
