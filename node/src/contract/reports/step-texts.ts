/** How reports, pages and commands describe the steps of a crawl. Pure. */
import type { PageStep } from "../settings/crawls.ts";

export const STEP_VERDICTS = ["works", "lacks", "fails", "unmatched"] as const;
export type StepVerdict = (typeof STEP_VERDICTS)[number];
type VerdictTexts = Readonly<Record<Exclude<StepVerdict, "works"> | "allWork", (number: number) => string>>;

/** Without the typed text, which is only for administrators. */
export function stepName(step: PageStep): string {
  if ("wait" in step) return `wait ${step.wait}`;
  return "click" in step ? `click ${step.click}` : `type into ${step.into}`;
}

/** Such a step counts as a login. No other step can fill a password field. */
export const typesPassword = (step: PageStep): boolean =>
  "into" in step && /passw|pwd|\bpass\b|kennwort/i.test(step.into);

/** It names steps by number, because the check of a public page is public. */
export function stepsText(verdicts: readonly StepVerdict[], t: VerdictTexts): string {
  const faults = verdicts.flatMap((verdict, index) => (verdict === "works" ? [] : t[verdict](index + 1)));
  return faults.length === 0 ? t.allWork(verdicts.length) : faults.join(" ");
}
