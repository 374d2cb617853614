/** The condition `ProblemFree`, from the problems that the pods report. Pure. */
import { type Condition, problemsMessage, problemText } from "@archivestream/crds";
import type { EffectiveNode } from "../effective.ts";
import { type ObservedState, podResponses, primaryResponse, reportOf } from "../observed.ts";
import { type Decision, storedOrPending, verdict } from "./verdict.ts";

const TYPE = "ProblemFree";
/** Problems beyond this length are named by their codes only. */
const DETAIL_CHARS = 600;

interface ProblemsInput {
  readonly node: EffectiveNode;
  readonly observed: ObservedState;
}

/** @returns undefined without pods, and until a primary has reported a list */
export function problemsCondition(
  { node, observed }: ProblemsInput,
  before: readonly Condition[],
): Decision | undefined {
  const primary = primaryResponse(node, observed)?.status;
  const isStored = before.some(({ type }) => type === TYPE);
  if (node.replicas === 0 || (primary?.problems === undefined && !isStored)) return undefined;
  const ready = observed.pods.filter((pod) => pod.ready);
  // After a restart of the operator, the pods report one by one.
  if (ready.some((pod) => reportOf(observed, pod) === undefined))
    return storedOrPending(TYPE, "waiting for the pods to report");
  const problems = problemsOf(observed);
  const errors = problems.filter(({ severity }) => severity !== "warning");
  const message = messageOf([...errors, ...problems.filter(({ severity }) => severity === "warning")]);
  if (errors.length > 0) return verdict(TYPE, "False", "ProblemsFound", message);
  const silent = ready.find((pod) => reportOf(observed, pod)?.state !== "answered");
  if (primary?.problems === undefined || silent !== undefined) {
    const who = silent === undefined ? "the primary" : `pod ${silent.name}`;
    return verdict(TYPE, "Unknown", "NotReported", `${who} does not report its problems; see the Available condition`);
  }
  return problems.length > 0
    ? verdict(TYPE, "True", "OnlyWarnings", message)
    : verdict(TYPE, "True", "NoProblems", "nothing needs attention");
}

function problemsOf(observed: ObservedState) {
  const ofPods = podResponses(observed).flatMap(({ pod, report }) =>
    (report.status.problems ?? []).map((problem) => ({ ...problem, pod })),
  );
  const browsers = (observed.browser?.pods ?? [])
    .filter(({ ready, problem }) => !ready && problem !== "")
    .map(({ name, problem }) => ({ code: "browser-pod-failing", severity: "error", message: problem, pod: name }));
  return [...ofPods, ...browsers].sort((one, other) => one.pod.localeCompare(other.pod, "en"));
}

/** Each code appears once, with the first pod that has it. */
function messageOf(problems: ReturnType<typeof problemsOf>): string {
  let chars = 0;
  const parts = problems
    .filter(({ code }, index) => problems.findIndex((one) => one.code === code) === index)
    .map(({ code, pod, message }) => {
      chars += message.length;
      return chars > DETAIL_CHARS ? code : problemText(code, pod, message);
    });
  return problemsMessage(parts);
}
