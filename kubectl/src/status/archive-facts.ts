/** What `kubectl archive why` says about an archive: the causes and steps of `status`, then the other conditions. Pure. */
import type { KubeObject } from "../cluster.ts";
import { conditionOf, isOutdated, isUnhealthy, otherProblems, remedyOf } from "../conditions.ts";
import { assess, type Surroundings } from "./assessment.ts";
import { type Issue, overdueStep, whyStep } from "./issue.ts";
import { operatorState } from "./operator-outage.ts";
import { podIssue } from "./pod-issues.ts";

export function factText({ condition, reason, message, remedy }: Omit<Issue, "severity">): string {
  const summary =
    condition === undefined
      ? `${reason}: ${message}`
      : `${condition}: ${reason}${message === "" ? "" : `, ${message}`}`;
  return remedy === undefined ? summary : `${summary}\n→ ${remedy}`;
}

/** @returns nothing if the archive is ready, and an operator keeps its status current */
export function archiveFacts(archive: KubeObject, surroundings: Surroundings): readonly string[] {
  const unhealthy = (archive.status?.conditions ?? []).filter((one) => isUnhealthy(archive, one));
  const problems = otherProblems(archive);
  const pods = surroundings.podsOf(archive);
  const isUnreported = pods !== undefined && podIssue(archive, pods, surroundings.nowMs) !== undefined;
  const isStale = isOutdated(archive) || operatorState(archive, surroundings.leases, surroundings.nowMs) !== "running";
  if (unhealthy.length + problems.length === 0 && !isUnreported && !isStale) return [];

  const causes = assess([archive], surroundings).flatMap((one) => one.causes);
  const hasProblem = causes.some(({ severity }) => severity === "Problem");
  const messages = causes.flatMap(({ condition = "" }) => conditionOf(archive, condition)?.message || []);
  const others = unhealthy
    .filter(({ type }) => !causes.some(({ condition }) => condition === type))
    // It only summarises the other conditions.
    .filter(({ type }) => type !== "Ready" || unhealthy.length === 1)
    .map((one) => {
      const { type, reason = "", message = "" } = one;
      const isRepeated = messages.some((shown) => message.startsWith(shown));
      const remedy = hasProblem || isRepeated ? undefined : remedyOf(archive, one);
      return { condition: type, reason, message: isRepeated ? "" : message, remedy };
    });
  const otherCodes = problems
    .filter(({ code }) => !causes.some(({ reason }) => reason === code))
    .map(({ code, message }) => ({ reason: code, message, remedy: undefined }));
  return [...causes.map((cause) => inFull(archive, cause)), ...others, ...otherCodes].map(factText);
}

/** With the problems that `status` leaves out, and without a step that is this command. */
function inFull(archive: KubeObject, cause: Issue): Issue {
  const all = cause.condition === "ProblemFree" ? conditionOf(archive, "ProblemFree")?.message : undefined;
  const isCircular = cause.remedy === whyStep(archive) || cause.remedy === overdueStep(archive);
  return { ...cause, message: all ?? cause.message, remedy: isCircular ? undefined : cause.remedy };
}
