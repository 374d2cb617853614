/** The results of `spec.crawl` in the status of an ArchiveNode, and the Events for them. Pure. */
import type { ArchiveNodeStatus } from "@archivestream/crds";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";
import type { AdminCrawl } from "@archivestream/node/contract";
import { boundedBytes } from "../../../model/amounts.ts";
import { primaryPod } from "../../../model/primary-record.ts";
import { given } from "../../../model/speed-limits.ts";
import type { EffectiveNode } from "../effective.ts";
import type { ObservedState } from "../observed.ts";
import type { PeeringInput } from "./peering.ts";

type CrawlResult = NonNullable<ArchiveNodeStatus["crawls"]>[number];
export type CrawlResults = Pick<ArchiveNodeStatus, "crawls">;

interface ResultsInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
  readonly peering: Pick<PeeringInput, "node" | "reports">;
}

/** The poller reads the report every ten seconds at most, which limits the writes while a crawl runs. */
export function crawlResultsOf({ node, observed, peering }: ResultsInput): CrawlResults {
  const isRunning = observed.pods.some(({ name, ready }) => ready && name === primaryPod(node));
  const reported = isRunning ? peering.reports.find(({ crawls }) => crawls)?.crawls?.crawls : undefined;
  const crawls = (node.spec.crawl ?? []).flatMap(({ name }) => {
    const report = reported?.find((one) => one.name === name);
    if (report !== undefined) return [resultOf(report)];
    const stored = peering.node.status?.crawls?.find((one) => one.name === name);
    if (stored === undefined) return [];
    return [stored.phase === "Running" && !isRunning ? { ...stored, phase: "Unknown" as const } : stored];
  });
  return crawls.length === 0 ? {} : { crawls };
}

function resultOf({ name, phase, result, message, pages, bytes, failures, ...times }: AdminCrawl): CrawlResult {
  return {
    name,
    phase,
    ...given("result", result),
    ...given("message", message),
    pages: boundedBytes(pages),
    bytes: boundedBytes(bytes),
    failures: boundedBytes(failures),
    ...given("startTime", times.begun),
    ...given("completionTime", times.ended),
    ...given("nextRun", times.nextRun),
  };
}

/** One Event when a run is first seen in progress, and one when it has ended. */
export function crawlNotes(before: CrawlResults | undefined, after: CrawlResults): EventNote[] {
  return (after.crawls ?? []).flatMap((is) => {
    const was = before?.crawls?.find(({ name }) => name === is.name);
    const isNewRun = was?.startTime !== is.startTime;
    if (is.phase === "Running") return isNewRun ? [note("Normal", "CrawlStarted", `crawl ${is.name} has started`)] : [];
    const hasEnded = is.phase === "Complete" || is.phase === "Failed";
    const isNews = isNewRun || was?.phase !== is.phase || was.completionTime !== is.completionTime;
    return hasEnded && isNews ? [endNote(is)] : [];
  });
}

function endNote({ name, phase, result, message, pages, bytes, failures }: CrawlResult): EventNote {
  const figures = `pages: ${pages}, bytes: ${bytes}, failures: ${failures}`;
  const text = `crawl ${name} has ended (${result ?? phase}); ${figures}${message ? `; ${message}` : ""}`;
  return phase === "Failed" ? note("Warning", "CrawlFailed", text) : note("Normal", "CrawlCompleted", text);
}

function note(type: EventNote["type"], reason: string, text: string): EventNote {
  return { type, reason, action: "Crawl", note: text };
}
