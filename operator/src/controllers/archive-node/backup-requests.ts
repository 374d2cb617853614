/** The backup and restore requests in `spec.backup`: what is sent to the primary, and their status. Pure. */
import type { ArchiveNode, ArchiveNodeStatus } from "@archivestream/crds";
import type { BackupRequests, RestoreReport } from "@archivestream/node/contract";
import type { EffectiveNode } from "./effective.ts";
import type { ObservedState } from "./observed.ts";
import { primaryResponse } from "./observed.ts";
import { type Decision, storedOrPending, verdict } from "./status/verdict.ts";

type BackupStatus = NonNullable<ArchiveNodeStatus["backup"]>;

interface RequestsInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

interface Result {
  readonly request: string;
  readonly state: string;
}

function isDone(request: string, result: Result | undefined): boolean {
  return result?.request === request && (result.state === "Succeeded" || result.state === "Incomplete");
}

/**
 * A request is removed from the document when it is done, so that a promoted primary, or one with a new volume, does
 * not repeat it.
 */
export function openRequests({ spec, status }: ArchiveNode): BackupRequests | undefined {
  const { request, restore, supersede } = spec.backup ?? {};
  const requests = {
    ...(supersede === undefined ? {} : { supersede: [...supersede] }),
    ...(request === undefined || isDone(request, status?.backup?.requested) ? {} : { backup: request }),
    ...(restore === undefined || isDone(restore.request, status?.backup?.restore) ? {} : { restore }),
  };
  return Object.keys(requests).length === 0 ? undefined : requests;
}

export function requestResults(
  { node, observed }: RequestsInput,
  stored: BackupStatus = {},
): Pick<BackupStatus, "requested" | "restore"> {
  const { request, restore } = node.spec.backup ?? {};
  const reported = primaryResponse(node, observed)?.status;
  const progress = reported?.restore && progressOf(reported.restore);
  return {
    ...(request === undefined ? {} : { requested: latest(request, stored.requested, reported?.backup?.requested) }),
    ...(restore === undefined ? {} : { restore: latest(restore.request, stored.restore, progress) }),
  };
}

function latest<R extends Result>(request: string, stored: R | undefined, reported: R | undefined) {
  const results = isDone(request, stored) ? [stored] : [reported, stored];
  return results.find((result) => result?.request === request) ?? ({ request, state: "Pending" } as const);
}

/** Exact counts would cause a status write on every poll, for hours. */
function progressOf({
  message: _message,
  leftAtSources: _left,
  ...report
}: RestoreReport): NonNullable<BackupStatus["restore"]> {
  if (report.state !== "Running") return report;
  const { failed: _failed, withdrawn: _withdrawn, added, missing, ...rest } = report;
  const step = Math.max(1, Math.ceil(missing / 10));
  return { ...rest, missing, added: added - (added % step) };
}

/** @returns undefined when no restore is requested */
export function backupRestoredCondition(input: RequestsInput, stored: BackupStatus | undefined): Decision | undefined {
  const { restore } = requestResults(input, stored);
  if (restore === undefined) return undefined;
  const { request, state, backup = "", added = 0, missing = 0, withdrawn = 0, failed = 0 } = restore;
  const reported = primaryResponse(input.node, input.observed)?.status.restore;
  const left = reported?.request === request ? reported.leftAtSources : undefined;
  const note = left === undefined ? "" : `; ${left} files that stayed in place return when their source has been read`;
  const cause = reported?.request === request ? reported.message : undefined;
  const result = (status: "True" | "False", text: string) =>
    verdict("BackupRestored", status, state, `request ${request}: ${text}${note}`);
  if (state === "Pending") return verdict("BackupRestored", "Unknown", state, `request ${request}: not started yet`);
  if (state === "Running") return result("False", `${added} of ${missing} files added`);
  if (state === "Succeeded")
    return result("True", `${added} files of backup ${backup} added, ${withdrawn} withdrawn files skipped`);
  if (cause === undefined) return storedOrPending("BackupRestored", "waiting for the pod to report");
  if (state === "Failed") return result("False", `${cause}; it is retried within 10 minutes`);
  return result("False", `${failed} of ${missing} files of backup ${backup} could not be added; the first: ${cause}`);
}
