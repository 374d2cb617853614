/** The condition `CrawlsFailed`, from the primary's report. Pure. */
import type { Condition } from "@archivestream/crds";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import { primaryResponse } from "../observed.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

interface CrawlsInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** @returns undefined while no crawl is known to have failed */
export function crawlsCondition({ node, observed }: CrawlsInput, before: readonly Condition[]): Decision | undefined {
  const status = primaryResponse(node, observed)?.status;
  if (status?.failedCrawls !== undefined) {
    const { count, message } = status.failedCrawls;
    return count === 0 ? undefined : verdict("CrawlsFailed", "True", "NothingCaptured", message);
  }
  const isAwaited = node.replicas > 0 && (status === undefined || status.phase === "Starting");
  const isStored = before.some(({ type }) => type === "CrawlsFailed");
  return isAwaited && isStored ? storedOrPending("CrawlsFailed", "waiting for the pod to report") : undefined;
}
