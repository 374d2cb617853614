/** What a problem is, and how a feature reports one. Pure. */
import { PROBLEM_KINDS, type ProblemCode, type Severity } from "../../../contract/admin/archive-problems.ts";
import type { ReportedProblem } from "../../../platform/lifecycle/node-state.ts";
import type { Part } from "../../../web/ui/html.ts";
import { inEnglish, type Language } from "../../../web/ui/language.ts";
import { type FederationState, isProblem, STATE_TEXTS, type StateItem } from "./archive-state.ts";

export interface Problem
  extends Pick<
    StateItem,
    | "collection"
    | "label"
    | "origin"
    | "state"
    | "facts"
    | "path"
    | "command"
    | "alternativeCommand"
    | "notice"
    | "sharedText"
  > {
  readonly code: ProblemCode;
  readonly severity: Severity;
  readonly subject: string;
  readonly cause: Part;
  readonly remedy: Part;
  /** The cause that a component has reported, if it may leave the archive. */
  readonly sharedCause?: string;
  /** It is about restrictions that the collection has inherited. */
  readonly isInherited?: true;
}

interface ProblemQuery {
  readonly language: Language;
  readonly signal: AbortSignal;
  /** Read once for all sources. */
  readonly state: () => FederationState;
}

/**
 * Describes the things of one feature. Those whose `level` is a code are its problems. It is polled, so it reads what is
 * known already, and calls no other server.
 */
export type ProblemSource<Needs> = (
  needs: Needs,
  query: ProblemQuery,
) => readonly StateItem[] | Promise<readonly StateItem[]>;

export function problemsAmong(items: readonly StateItem[]): readonly Problem[] {
  return items.flatMap(({ level: code, name: subject, reason: cause, nextStep, ...rest }) => {
    if (!isProblem(code)) return [];
    const { severity, remedy } = PROBLEM_KINDS[code];
    return { ...rest, code, severity, subject, cause, remedy: nextStep ?? inEnglish(remedy) };
  });
}

export function reportedProblem({ code, cause, ...about }: ReportedProblem, language: Language): Problem {
  const { severity, area, remedy } = PROBLEM_KINDS[code];
  const { areas, severities } = STATE_TEXTS[language];
  return {
    ...{ code, severity, subject: areas[area], state: severities[severity] },
    ...{ cause: inEnglish(cause), remedy: inEnglish(remedy) },
    ...about,
    // That one has a percentage, which keeps changing.
    ...(code !== "opensearch-copying" && { sharedCause: cause }),
  };
}
