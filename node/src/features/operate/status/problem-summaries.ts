/** What others than administrators learn of the problems, such as the readers of an ArchiveNode. Pure. */
import {
  PROBLEM_KINDS,
  type ProblemCode,
  type ProblemSummary,
  SUMMARY_LIMITS,
} from "../../../contract/admin/archive-problems.ts";
import { html, plainText } from "../../../web/ui/html.ts";
import type { Problem } from "./problems.ts";

/**
 * What may be said of the problems that features find. `state` leaves out a cause that can quote a URL, title or rule, or has
 * numbers that keep changing, because the operator writes every change. The subjects of other codes are files, pages or
 * strangers, or add nothing to the summary.
 */
const DISCLOSED: Readonly<Partial<Record<ProblemCode, "state" | "cause">>> = {
  "peer-unreachable": "cause",
  "copying-failed": "cause",
  "copying-stopped": "cause",
  "holder-full": "cause",
  "holder-too-old": "cause",
  "custodian-needed": "state",
  "consent-needed": "cause",
  "copies-limit-access": "cause",
  "copies-limit-peers": "cause",
  "copies-widened": "cause",
  "group-not-joined": "cause",
  "group-member-waiting": "cause",
  "group-removal-unconfirmed": "cause",
  "group-coordinator-lost": "cause",
  "group-handover-offered": "cause",
  "group-approval-missing": "cause",
  "group-substitutes-missing": "cause",
  "group-copies-too-few": "cause",
  "backup-failed": "cause",
  "backup-bucket-unusable": "cause",
  "collection-orphaned": "state",
  "takedown-unconfirmed": "state",
  "peer-banned": "state",
  "group-adoption-pending": "state",
  "copies-below-target": "state",
  "copies-too-few": "state",
  "copies-unattainable": "state",
  "mirror-at-risk": "state",
  "mirror-not-following": "state",
  "group-space-missing": "state",
  "campaign-blocked": "state",
  "campaign-cannot-crawl": "state",
  "campaign-files-missing": "state",
  "campaign-participant": "state",
  "campaign-limit": "state",
  "campaign-changed": "state",
  "other-archive-failing": "state",
  "site-login-unusable": "state",
  "watch-failing": "state",
  "backup-untested": "state",
  "backup-drill-failed": "state",
  "backup-uncontinued": "state",
  "certificate-expiring": "state",
  "certificate-expired": "state",
  "check-failed": "state",
};

const NAMED = 3;

/** One entry for each code. It does not depend on the order in which features find problems. */
export function summariesOf(problems: readonly Problem[]): ProblemSummary[] {
  return [...Map.groupBy(problems, ({ code }) => code)].map(([code, all]) => {
    const { severity, summary } = PROBLEM_KINDS[code];
    const described = [...new Set(all.flatMap((one) => one.sharedText ?? disclosedText(one) ?? []))].sort();
    const named = `${described.slice(0, NAMED).join(", ")}${described.length > NAMED ? ", and others" : ""}`;
    const message =
      [...all.flatMap(({ sharedCause }) => sharedCause ?? []), named].filter(Boolean).join("; ") || summary;
    return { code, severity, message: message.slice(0, SUMMARY_LIMITS.messageChars).toWellFormed() };
  });
}

function disclosedText({ code, subject, state, cause, sharedCause }: Problem): string | undefined {
  if (sharedCause !== undefined || DISCLOSED[code] === undefined) return undefined;
  const detail = DISCLOSED[code] === "cause" ? plainText(html`${cause}`).replace(/\.$/, "") : "";
  return `${subject} (${[state, detail].filter(Boolean).join(": ")})`;
}
