/** Groups the problems that have one cause, so that a page says each thing once. Pure. */
import type { ProblemCode } from "../../../contract/admin/archive-problems.ts";
import type { Safety } from "../../../contract/reports/collection-safety.ts";
import type { Problem } from "./problems.ts";

export interface Cause {
  /** The problem whose remedy comes first. */
  readonly lead: Problem;
  readonly related: readonly Problem[];
}

/** Those that can stand for others, the most telling first. */
const LEADS: readonly ProblemCode[] = [
  "collection-orphaned",
  "takedown-unconfirmed",
  "copies-unattainable",
  "copies-too-few",
  "mirror-at-risk",
  "peer-unreachable",
  "group-space-missing",
];
/** These have the cause of their collection's state, if it is one of the given ones. */
const FOLLOWING: Readonly<Partial<Record<ProblemCode, RegExp>>> = {
  "copying-failed": /^(absence|damage|no-space) /,
  "mirror-not-following": /^absence /,
  "holder-full": /^no-space /,
};

export const absenceOf = (nodeId: string): string => `absence ${nodeId}`;
export const damageOf = (collection = ""): string => `damage ${collection}`;

export function originOf({ state, cause, actor }: Safety, collection: string | undefined): string {
  if (state === "damaged") return damageOf(collection);
  const isAbsence = state === "orphaned" || cause === "unreachable" || cause === "holder-lost";
  if (isAbsence && actor !== undefined) return absenceOf(actor.nodeId);
  return `${cause} ${cause === "stalled" ? collection : (actor?.nodeId ?? "")}`;
}

export function byCause(problems: readonly Problem[]): readonly Cause[] {
  const origins = new Map(
    problems.flatMap(({ collection, origin }) => (collection && origin ? [[collection, origin]] : [])),
  );
  const led = new Set(problems.flatMap(({ code, origin }) => (origin && LEADS.includes(code) ? origin : [])));
  const groups = Map.groupBy(problems, (problem) => {
    const inherited = origins.get(problem.collection ?? "") ?? "";
    const origin = problem.origin ?? (FOLLOWING[problem.code]?.test(inherited) ? inherited : "");
    return led.has(origin) ? origin : problem;
  });
  const rankOf = ({ code }: Problem) => (LEADS.includes(code) ? LEADS.indexOf(code) : LEADS.length);
  return [...groups.values()].flatMap((group) => {
    const [lead, ...related] = group.toSorted((one, other) => rankOf(one) - rankOf(other));
    return lead === undefined ? [] : { lead, related };
  });
}
