/**
 * Reports the state of the node's policies: without frequently changing numbers for the operator, and with them for the
 * command line.
 */
import type { PolicyEntry } from "../../contract/documents/documents.ts";
import {
  type AdminPolicies,
  type DryRun,
  MISSING_REASONS,
  type MissingReason,
  type NO_LIST,
  type SyncTarget,
} from "../../contract/reports/federation-reports.ts";
import type { PlannedTarget } from "./policies/plan.ts";

/** The current state of one collection of one peer. */
export interface ReportedTarget {
  readonly planned: PlannedTarget;
  /** Whether the peer's list has ever been read. If not, the counts are meaningless. */
  readonly isKnown: boolean;
  readonly counts: {
    readonly held: number;
    readonly missing: ReadonlyMap<MissingReason, number>;
    readonly total: number;
  };
  /**
   * `undefined` if there is nothing to report: the policy covers the collections that both sides have, and the peer
   * lacks this one.
   *
   * @param scope - `wanted` ignores the files that the filters of the policy skip
   */
  readonly report: (scope?: "wanted") => SyncTarget | undefined;
  readonly missing: (limit: number) => Promise<readonly { readonly hash: string; readonly reason: MissingReason }[]>;
  /** Bytes still to download, excluding the parts already downloaded. */
  readonly missingBytes: () => Promise<number>;
  readonly bytesInTransfer?: number;
  /** The peer's copies count, but it copies no file that is assigned to it: a mirror's owner, or a limited holder. */
  readonly takesNoShare?: boolean;
  /** Whether restrictions of the peer may stop the policy. */
  readonly mayBeRestricted?: boolean;
  /** When a run last left nothing to copy, epoch milliseconds; `undefined` if none has since the target started. */
  readonly succeededMs?: number | undefined;
  /** How the first run after the latest request ended; `undefined` until then. */
  readonly firstOutcome?: "complete" | typeof NO_LIST | MissingReason | undefined;
  /** Whether the present attempt has stored a file. */
  readonly hasStored?: boolean;
}

/**
 * A placeholder for a target that has not started.
 *
 * @param reason - why it cannot start, if it has failed to
 */
export function notStarted(planned: PlannedTarget, reason?: MissingReason): ReportedTarget {
  const { peer, collection } = planned;
  return {
    planned,
    isKnown: false,
    firstOutcome: reason,
    counts: { held: 0, missing: new Map(), total: 0 },
    report: () =>
      reason === undefined ? { peer, collection, state: "Pending" } : { peer, collection, state: "Failed", reason },
    missing: async () => [],
    missingBytes: async () => 0,
  };
}

/** One line of `archive-node policy list --json`. */
export interface PolicyLine {
  readonly name: string;
  readonly peer: string;
  readonly collection: string;
  /** Number of the peer's files that the policy covers; null until its list has been read. */
  readonly wanted: number | null;
  /** How many of these are stored here. */
  readonly held: number | null;
  /** At most 100; the total is `wanted` minus `held`. */
  readonly missing: readonly { readonly hash: string; readonly reason: MissingReason }[];
  /** Bytes still to download; absent if zero or unknown. */
  readonly missing_bytes?: number;
  /** Why the last run failed. */
  readonly problem?: string;
}

const LISTED_MISSING = 100;
const LISTED_TARGETS = 256;
const LISTED_POLICIES = 256;
/** Targets with a problem come first. */
const ORDER: Readonly<Record<SyncTarget["state"], number>> = {
  Failed: 0,
  Incomplete: 1,
  Syncing: 2,
  Pending: 3,
  Synced: 4,
};

/** @param targets - a policy that both pulls and announces has two targets per collection and peer */
export function adminPolicies(
  policies: readonly PolicyEntry[],
  targets: readonly Pick<ReportedTarget, "planned" | "report">[],
  dryRuns: readonly DryRun[] = [],
  hasCollection: (name: string) => boolean = () => true,
  isMirror: (name: string) => boolean = () => false,
): AdminPolicies {
  return {
    ...(dryRuns.length === 0 ? {} : { dryRuns: dryRuns.slice(0, LISTED_POLICIES) }),
    policies: policies.slice(0, LISTED_POLICIES).map(({ name, uid, include }) => {
      const all = targets
        .filter(({ planned }) => planned.mirror === undefined && planned.policy.name === name)
        .flatMap((target) => target.report() ?? [])
        .sort(bySeverity);
      const mirrors = include?.filter(isMirror) ?? [];
      const listed = all.slice(0, LISTED_TARGETS);
      return {
        name,
        ...(uid === undefined ? {} : { uid }),
        targets: listed,
        targetsOmitted: all.length - listed.length,
        ...(include === undefined ? {} : { missingCollections: include.filter((one) => !hasCollection(one)) }),
        ...(mirrors.length === 0 ? {} : { mirrors }),
      };
    }),
  };
}

export function bySeverity(a: SyncTarget, b: SyncTarget): number {
  if (a.state !== b.state) return ORDER[a.state] - ORDER[b.state];
  const left = `${a.peer}/${a.collection}`;
  const right = `${b.peer}/${b.collection}`;
  return left < right ? -1 : left > right ? 1 : 0;
}

export async function policyLines(targets: readonly ReportedTarget[]): Promise<readonly PolicyLine[]> {
  const shown = targets.filter((target) => target.planned.mirror === undefined && target.report() !== undefined);
  return Promise.all(
    shown.map(async (target) => {
      const { policy, peer, collection } = target.planned;
      const { held, total } = target.counts;
      if (!target.isKnown)
        return {
          name: policy.name,
          peer,
          collection,
          wanted: null,
          held: null,
          missing: [],
          ...problemOf(target.report()),
        };
      const missing = total === 0 ? [] : await target.missing(LISTED_MISSING);
      const missingBytes = total === 0 ? 0 : await target.missingBytes();
      const bytes = missingBytes === 0 ? {} : { missing_bytes: missingBytes };
      const counts = { wanted: held + total, held, missing, ...bytes };
      return { name: policy.name, peer, collection, ...counts, ...problemOf(target.report()) };
    }),
  );
}

/** The lines for the mirrors that policies name. */
export function mirroredLines({ policies }: AdminPolicies): readonly PolicyLine[] {
  const problem = "the collection is a mirror, into which no policy copies: remove it from the policy";
  return policies.flatMap(({ name, mirrors = [] }) =>
    mirrors.map((collection) => ({ name, peer: "all", collection, wanted: null, held: null, missing: [], problem })),
  );
}

/** Failures of a run that are not the peer's. */
const OWN_FAILURES: Readonly<Partial<Record<MissingReason, string>>> = {
  deadline: MISSING_REASONS.deadline,
  "bad-schedule": MISSING_REASONS["bad-schedule"],
  "disk-reserve": "the volume of this archive is full, so the peer's new files are not counted",
};

function restrictedProblem({ peer, collection, reason }: SyncTarget): string {
  const cause =
    reason === "access-wider"
      ? "the local collection has wider access than the peer's: restrict it, or"
      : "the peer restricts this collection, so policies cannot copy it: ask the peer to name this archive as a custodian, then";
  return `${cause} convert it without copying again: archive-node mirror add ${collection} --peer ${peer} --take-over`;
}

function problemOf(report: SyncTarget | undefined): Pick<PolicyLine, "problem"> {
  if (report?.isRestricted === true) return { problem: restrictedProblem(report) };
  if (report?.state !== "Failed") return {};
  const { reason = "failed" } = report;
  return {
    problem: OWN_FAILURES[reason] ?? `the peer's list cannot be read (${reason}), so its new files are not counted`,
  };
}
