/** Converts `spec.mirror` of a SyncPolicy to an entry of the settings model. Pure. */

import type { SyncPolicy } from "@archivestream/crds";
import {
  bareMinutesIn,
  CLOSED_RULES,
  dateProblemText,
  entryProblem,
  type MirrorSetting,
  minutesAdvice,
  parseBounds,
} from "@archivestream/node/contract";
import { durationMs } from "../cluster/duration.ts";
import { quotaOf } from "./amounts.ts";
import { bytesOf, given } from "./speed-limits.ts";

type Spec = SyncPolicy["spec"];
type MirrorSpec = NonNullable<Spec["mirror"]>;

export interface ResolvedMirror {
  /** Always valid, so that a mistake never holds back a restriction or removes the mirror. */
  readonly entry: Omit<MirrorSetting, "peer">;
  /** Names the invalid field, and says what applies instead. */
  readonly problem: string | undefined;
}

/** Stands in for the owner during validation. */
const ANY_PEER = "0".repeat(64);

/** An invalid mirror copies nothing and consents to nothing. If its rules are invalid, it also shows nothing. */
export function resolveMirror(mirror: MirrorSpec, { limits, suspend }: Spec): ResolvedMirror {
  const { name, collection, sites, divided, indexOnly, fullText, consent, takeOver } = mirror;
  // Even a stopped mirror is bound to its kind. Nor does a mistake start the indexing of all its files.
  const restricted = {
    name,
    collection,
    ...given("indexOnly", indexOnly || undefined),
    ...(fullText === false && divided !== true && indexOnly !== true && { fullText }),
    ...given("rules", mirror.rules && rulesOf(mirror.rules)),
  };
  const stopped = { ...restricted, suspend: true };
  const age = bareMinutesIn(mirror.rules ?? {});
  const ambiguous = age === undefined ? undefined : { path: "/rules", problem: minutesAdvice(age) };
  const ofRules = entryProblem("mirrors", { ...restricted, peer: ANY_PEER }) ?? ambiguous;
  if (ofRules !== undefined)
    return {
      entry: { ...stopped, rules: CLOSED_RULES },
      problem: `${problemText(ofRules)}; until that is corrected, the mirror shows nothing and copies nothing`,
    };
  const stoppedBy = (problem: string): ResolvedMirror => ({
    entry: stopped,
    problem: `${problem}; until that is corrected, the mirror copies nothing, but its rules apply`,
  });
  const period = parseBounds(mirror);
  if ("cause" in period) return stoppedBy(`spec.mirror.${period.bound}: ${dateProblemText(period)}`);
  const entry = {
    ...restricted,
    ...period,
    ...given("sites", sites?.toSorted()),
    ...given("divided", divided),
    ...given("indexOnly", indexOnly),
    ...given("fullText", fullText),
    ...given("consent", consent),
    ...given("bandwidth", bytesOf(limits?.bandwidth)),
    ...given("quota", quotaOf(mirror.quota)),
    ...given("suspend", suspend),
    ...given("takeOver", takeOver),
  };
  const found = entryProblem("mirrors", { ...entry, peer: ANY_PEER });
  return found === undefined ? { entry, problem: undefined } : stoppedBy(problemText(found));
}

function rulesOf({ access, embargo, exclude, visibilityRules }: NonNullable<MirrorSpec["rules"]>) {
  return {
    ...given("access", access),
    ...given("embargoSeconds", embargo === undefined ? undefined : Math.ceil(durationMs(embargo) / 1_000)),
    ...given("exclude", exclude && [...exclude]),
    ...given("visibilityRules", visibilityRules && [...visibilityRules]),
  };
}

function problemText({ path, problem }: { readonly path: string; readonly problem: string }): string {
  const field = path === "/bandwidth" ? "limits" : "mirror";
  return `spec.${field}${path.replace(/\/(\d+)/g, "[$1]").replaceAll("/", ".")}: ${problem}`;
}
