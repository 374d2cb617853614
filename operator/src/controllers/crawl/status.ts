/**
 * The status of a Crawl. A result counts only if it is about the entry of the present generation and seed lists, which
 * `status.applied` identifies while no pod reports. Pure.
 */

import type { Crawl, CrawlStatus } from "@archivestream/crds";
import { archiveNamed } from "@archivestream/crds";
import type { AdminCrawl } from "@archivestream/node/contract";
import { mergeConditions } from "../../model/kstatus.ts";
import { given } from "../../model/speed-limits.ts";
import {
  type CrawlVerdict,
  crawlVerdicts,
  pendingRun,
  type Rejection,
  type RunState,
  reportedRun,
} from "./conditions.ts";
import { participantsOf, sitesOf } from "./participants.ts";
import type { CrawlView } from "./view.ts";

export function crawlStatus(crawl: Crawl, view: CrawlView, now: Date): CrawlStatus {
  const { generation = 0 } = crawl.metadata;
  const stored = crawl.status ?? {};
  const rejection = rejectionOf(stored, view);
  const applied = appliedOf(crawl, view);
  const report = reportOf(stored, view, applied);
  const run = report ? reportedRun(crawl, report) : unreportedRun(stored, view, applied);
  const ofCampaign =
    view.kind === "crawl"
      ? undefined
      : participantsOf(view, report?.campaign?.participants ?? stored.participants ?? []);
  const verdicts = [...crawlVerdicts(crawl, run, rejection), ...(ofCampaign ? [ofCampaign.verdict] : [])];
  return {
    observedGeneration: generation,
    phase: run.phase,
    nameInArchive: view.entryName,
    ...ownerOf(stored, view),
    ...(applied && { applied }),
    ...(report ? figuresOf(report) : storedFigures(stored, view, applied !== undefined)),
    ...(report?.campaign && sitesOf(report.campaign, ofCampaign?.participants ?? [])),
    ...(ofCampaign && { participants: ofCampaign.participants }),
    conditions: mergeConditions(stored.conditions ?? [], verdicts, { generation, now }),
  };
}

/** An operator that has just started knows less than the stored status. */
export function isUndecided({ metadata, status }: Crawl, { owner }: CrawlView): boolean {
  if (owner === undefined || owner.refusal !== undefined || status?.observedGeneration !== metadata.generation)
    return false;
  return owner.version === undefined;
}

function rejectionOf(stored: CrawlStatus, { owner }: CrawlView): Rejection | "pending" | undefined {
  if (owner !== undefined) return owner.refusal ?? (owner.version === undefined ? "pending" : undefined);
  if (stored.campaign === undefined) return { reason: "NoMatchingNode", message: "spec.nodeSelector matches nothing" };
  const message = `ArchiveNode ${stored.owner?.name}, which owns the campaign, is gone or has another identity, so the seeds, terms and invitations cannot change; restore it, or create the Crawl again`;
  return { reason: "OwnerGone", message };
}

/** @returns undefined unless the owner is known to have applied what is wanted now */
function appliedOf({ metadata: { generation = 0 }, status }: Crawl, { owner }: CrawlView): CrawlStatus["applied"] {
  const { report, version } = owner ?? {};
  if (report !== undefined && version !== undefined) {
    return { generation, version, ...given("definition", report.campaign?.definition) };
  }
  const stored = status?.applied;
  return stored?.generation === generation && (version ?? stored.version) === stored.version ? stored : undefined;
}

/**
 * While the owner is away, that of a participant, unless it still has an earlier definition. Participants may lag behind,
 * so the one that knows most counts, and none takes back the end of a campaign.
 */
function reportOf(
  stored: CrawlStatus,
  { owner, others }: CrawlView,
  applied: CrawlStatus["applied"],
): AdminCrawl | undefined {
  if (owner?.refusal !== undefined) return undefined;
  if (owner?.report !== undefined) return owner.report;
  const definition = applied?.definition;
  if (definition === undefined || owner?.isDown === false || stored.phase === "Complete") return undefined;
  return others
    .flatMap(({ report }) => report ?? [])
    .filter(({ campaign }) => (campaign?.definition ?? -1) >= definition)
    .sort((a, b) => (b.begun ?? "").localeCompare(a.begun ?? "") || sitesDone(b) - sitesDone(a))[0];
}

const sitesDone = ({ campaign }: AdminCrawl): number => campaign?.sites.done ?? 0;

function unreportedRun(stored: CrawlStatus, { owner }: CrawlView, applied: CrawlStatus["applied"]): RunState {
  const { phase = "Pending", conditions = [] } = stored;
  const isUnavailable = owner === undefined || owner.isDown || owner.refusal !== undefined;
  const isKept = phase === "Complete" || phase === "Failed" || (phase !== "Pending" && !isUnavailable);
  if (applied !== undefined && (isKept || conditions.some(({ reason }) => reason === "Waiting" && !isUnavailable))) {
    const verdicts = conditions.filter(({ type }) => ["Ready", "Complete", "Failed"].includes(type));
    return { phase, verdicts: verdicts as readonly CrawlVerdict[] };
  }
  if (owner === undefined) return pendingRun("no ArchiveNode runs the crawl");
  return pendingRun(
    `${archiveNamed(owner.name)} ${owner.isDown ? "has no ready primary" : "has not applied the spec yet"}`,
  );
}

/** A campaign is bound to its owner once that has reported it. Only then do the other ArchiveNodes join. */
function ownerOf(stored: CrawlStatus, { kind, entryName, owner }: CrawlView): Pick<CrawlStatus, "owner" | "campaign"> {
  const { name, uid, nodeID } = owner ?? {};
  const isCampaign = stored.campaign !== undefined || (kind === "campaign" && owner?.report?.campaign !== undefined);
  const present = name && uid && nodeID ? { name, uid, nodeID } : undefined;
  const known = present ?? (stored.campaign === undefined ? undefined : stored.owner);
  return known ? { owner: known, ...(isCampaign && { campaign: entryName }) } : {};
}

function figuresOf({ pages, bytes, failures, begun, ended, nextRun }: AdminCrawl): CrawlStatus {
  return {
    pages,
    bytes,
    failures,
    ...(begun && { startTime: begun }),
    ...(ended && { completionTime: ended }),
    ...(nextRun && { nextRun }),
  };
}

const COUNTS = ["pages", "bytes", "failures", "startTime", "sites", "refusedSites"];

function storedFigures(stored: CrawlStatus, { entryName }: CrawlView, isCurrent: boolean): CrawlStatus {
  if (stored.nameInArchive !== entryName) return {};
  const kept = isCurrent ? [...COUNTS, "completionTime", "nextRun"] : COUNTS;
  return Object.fromEntries(Object.entries(stored).filter(([field]) => kept.includes(field)));
}

/** Equal for statuses that differ only in how far a run has come. */
export function withoutProgress({ phase, conditions = [], participants = [], owner, applied }: CrawlStatus): string {
  const verdicts = conditions.map((one) => [one.type, one.status, one.reason, one.observedGeneration]);
  const states = participants.map(({ name, state }) => [name, state]);
  return JSON.stringify([phase, verdicts, states, owner?.nodeID, applied?.version]);
}
