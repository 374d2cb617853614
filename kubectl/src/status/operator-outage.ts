/** Whether an operator serves an archive, and how its absence is shown beside the archive's other causes. Pure. */
import { awaitsFailover } from "@archivestream/crds";
import type { KubeObject } from "../cluster.ts";
import { OPERATOR } from "../listing.ts";
import type { Issue } from "./issue.ts";
import { namesDownMachine } from "./pod-issues.ts";

/** For a change of the leader, and for clocks that differ. */
const LEASE_GRACE_MS = 60_000;
/** With the chart's tolerations, the operator's pods leave a dead machine after about a minute. New ones then have to start. */
const RETURN_MS = 5 * 60_000;

/**
 * An operator writes no status at rest, so only its Lease shows that it runs.
 *
 * @param leases - undefined if they could not be read; the operator then counts as running
 * @returns `interrupted` if it stopped so recently that Kubernetes may still be replacing its pods
 */
export function operatorState(
  archive: KubeObject,
  leases: readonly KubeObject[] | undefined,
  nowMs: number,
): "running" | "interrupted" | "absent" {
  if (leases === undefined) return "running";
  const ends = leases
    .filter((lease) => isResponsible(lease, archive))
    .map(({ spec = {} }) => Date.parse(String(spec["renewTime"])) + Number(spec["leaseDurationSeconds"]) * 1_000);
  if (ends.some((endMs) => nowMs < endMs + LEASE_GRACE_MS)) return "running";
  return ends.some((endMs) => nowMs < endMs + RETURN_MS) ? "interrupted" : "absent";
}

function isResponsible({ metadata }: KubeObject, archive: KubeObject): boolean {
  const { className } = (archive.spec ?? {}) as { readonly className?: string };
  const watched = metadata.annotations?.["archivestream.io/watch-namespaces"]?.split(",");
  return (
    metadata.name === (className ? `${OPERATOR}-${className}` : OPERATOR) &&
    (watched?.includes(archive.metadata.namespace ?? "") ?? true)
  );
}

/**
 * An operator that stopped with a machine is part of that failure, and needs no step of its own until it is overdue.
 *
 * @param isReturning - a machine of some archive is down, and the operator is `interrupted`
 */
export function withStoppedOperator(causes: readonly Issue[], isReturning: boolean): readonly Issue[] {
  const operator = causes.find(({ reason }) => reason === "NoOperator");
  if (operator === undefined) return causes;
  const machine = causes.find(namesDownMachine);
  return causes.flatMap((cause) => {
    if (cause === machine) return { ...cause, message: `${cause.message}; ${operatorText(cause)}` };
    // Without an operator, the status cannot say more about these pods.
    if (cause.reason === "PodsNotReady" && !isReturning) return { ...cause, remedy: undefined };
    if (cause !== operator || !isReturning) return cause;
    if (machine !== undefined) return [];
    const message = `${cause.message}; a machine is down, and Kubernetes replaces an operator that ran there`;
    return { ...cause, message, remedy: undefined };
  });
}

function operatorText({ remedy }: Issue): string {
  return `the operator is down too${awaitsFailover(remedy) ? ", and the failover waits for it" : ""}`;
}
