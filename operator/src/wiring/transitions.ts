/**
 * Turns changes of conditions into Events: those that a person waits for or must act on, by the rules of each kind.
 * Pure.
 */
import type { Condition } from "@archivestream/crds";
import type { EventNote } from "@archivestream/kube-runtime/runtime/event-recorder.ts";

export interface Conditioned {
  readonly conditions?: readonly Condition[] | undefined;
}

/** What is announced of one kind. */
export interface AnnouncedConditions {
  /** The types whose messages stay out of Events. */
  readonly unquoted?: readonly string[];
  readonly types: readonly string[];
  /** Condition types that are unhealthy when True. Others are unhealthy when False. */
  readonly badWhenTrue: ReadonlySet<string>;
  /** Changes that need no Event, such as intermediate steps. */
  readonly isQuiet: (was: Condition | undefined, is: Condition) => boolean;
}

export function notesOf(
  { types, badWhenTrue, isQuiet, unquoted = [] }: AnnouncedConditions,
  before: Conditioned | undefined,
  after: Conditioned,
): EventNote[] {
  return types.flatMap((type) => {
    const was = before?.conditions?.find((condition) => condition.type === type);
    const is = after.conditions?.find((condition) => condition.type === type);
    if (is === undefined || is.status === "Unknown" || isSame(was, is) || isQuiet(was, is)) return [];
    const isBad = badWhenTrue.has(type) === (is.status === "True");
    return [
      {
        type: isBad ? "Warning" : "Normal",
        reason: is.reason,
        action: "Reconcile",
        note: unquoted.includes(type) ? `see the ${type} condition` : `${type}: ${is.message}`,
      } as const,
    ];
  });
}

function isSame(was: Condition | undefined, is: Condition): boolean {
  return was?.status === is.status && was.reason === is.reason;
}

/** For kinds that only report. States that are in progress, were requested, or await a decision get no Event. */
export function notesOfReport(badWhenTrue: readonly string[], waiting: readonly string[]) {
  return (before: Conditioned | undefined, after: Conditioned): EventNote[] => {
    const isInProgress = after.conditions?.some(({ type }) => type === "Reconciling") ?? false;
    const isQuiet = (_was: Condition | undefined, { type, status, reason }: Condition) =>
      waiting.includes(reason) || (type === "Ready" && status === "False" && isInProgress);
    return notesOf({ types: ["Ready", ...badWhenTrue], badWhenTrue: new Set(badWhenTrue), isQuiet }, before, after);
  };
}

/** Whether a condition has one of these types and reasons, each written as `Type/Reason`. */
export function hasReason({ conditions = [] }: Conditioned, wanted: readonly string[]): boolean {
  return conditions.some(({ type, reason }) => wanted.includes(`${type}/${reason}`));
}
