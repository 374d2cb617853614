/** Tells the operator what each collection holds, whether its entry is in effect, and what needs attention. Pure. */
import type { CollectionTotals } from "../archive/collections/collection-totals.ts";
import { areRulesInDoubt } from "../archive/lifecycle/closing-reasons.ts";
import type { Lifecycle } from "../archive/lifecycle/describe-collection.ts";
import type { Settings } from "../archive/settings/settings.ts";
import { PROBLEM_KINDS, type ProblemSummary, SUMMARY_LIMITS } from "../contract/admin/archive-problems.ts";
import { type CollectionReport, COLLECTIONS_REPORT_LIMITS as LIMITS } from "../contract/reports/collections-report.ts";
import type { CopySummary } from "../contract/reports/copy-map.ts";
import { NAME } from "../contract/settings/fields.ts";

export interface CollectionFacts {
  readonly settings: Pick<Settings, "entries" | "get" | "of" | "problems">;
  /** `undefined` until they have been counted. */
  readonly totals: ReadonlyMap<string, CollectionTotals> | undefined;
  readonly copies: readonly CopySummary[];
  readonly problems: ReadonlyMap<string, readonly ProblemSummary[]>;
  readonly lifecycleOf: (name: string) => Lifecycle;
  readonly inheritedOf: (name: string) => string | undefined;
}

/** The trash and withdrawn files of mirrors are stored under names that no collection can have. */
const isName = (name: string): boolean => name.length <= NAME.maxLength && new RegExp(NAME.pattern).test(name);

export function collectionStates(facts: CollectionFacts): CollectionReport[] {
  const { settings, totals } = facts;
  const invalid = Map.groupBy(
    settings.problems().filter(({ owner }) => owner === "operator"),
    ({ kind, key, collection }) => (kind === "collections" ? key : kind === "sources" ? collection : undefined),
  );
  const written = [
    ...(settings.of("operator", "collections")?.keys() ?? []),
    ...[...invalid.values()].flat().flatMap(({ kind, key }) => (kind === "collections" ? key : [])),
  ];
  const entries = settings.entries("collections");
  const undeclared = [...(totals?.keys() ?? [])].filter((name) => facts.lifecycleOf(name).is === "absent");
  const names = new Set([...written, ...undeclared, ...entries.map(({ key }) => key)]);
  const copiesOf = new Map(facts.copies.map((summary) => [summary.collection, summary]));

  const stateOf = (name: string): string => {
    if (settings.get("collections", name) === undefined) return written.includes(name) ? "Refused" : "Hidden";
    return areRulesInDoubt(facts.lifecycleOf(name).reasons) ? "Closed" : "Active";
  };
  const reportOf = (name: string): CollectionReport => {
    const owner = settings.get("collections", name)?.owner;
    const { files = 0, bytes = 0 } = totals?.get(name) ?? {};
    const copies = copiesOf.get(name);
    const inherited = facts.inheritedOf(name);
    const mistakes = (invalid.get(name) ?? []).map(
      ({ kind, key, path, problem }) => `${key} in ${kind} is invalid at ${path || "/"}: ${problem}`,
    );
    return {
      name,
      state: stateOf(name),
      ...(owner && { owner }),
      ...(totals && { files, bytes }),
      ...(copies && { copies }),
      hasInheritedRules: inherited !== undefined,
      ...(inherited && { inherited }),
      problems: [...(mistakes.length > 0 ? [invalidSetting(mistakes)] : []), ...(facts.problems.get(name) ?? [])],
    };
  };
  return [...names].filter(isName).slice(0, LIMITS.collections).map(reportOf);
}

function invalidSetting(mistakes: readonly string[]): ProblemSummary {
  const message = mistakes.join("; ").slice(0, SUMMARY_LIMITS.messageChars).toWellFormed();
  return { code: "setting-invalid", severity: PROBLEM_KINDS["setting-invalid"].severity, message };
}
